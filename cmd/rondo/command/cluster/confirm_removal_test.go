package cluster

import (
	"bytes"
	"errors"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/rondohq/rondo/httpapi/clusterhealth"
)

func votersWithHealth(healthy ...bool) (list []nodeStatus) {
	for i, ok := range healthy {
		list = append(list, nodeStatus{ID: "n" + string(rune('1'+i)), HTTP: "h:" + string(rune('1'+i)), Role: "voter", Healthy: ok})
	}
	return list
}

func TestRemovalText(t *testing.T) {
	follower := nodeStatus{ID: "f", Role: "nonvoter", Healthy: true}
	replica := nodeStatus{ID: "r", Role: "nonvoter", Healthy: true}
	replica.ReadReplica = true
	for name, c := range map[string]struct {
		nodes       []nodeStatus
		id, address string
		want        string
	}{
		"one of three":             {votersWithHealth(true, true, true), "n3", "", "Without n3 the cluster cannot tolerate another failure: 2 of 2 voters remain healthy"},
		"the dead one of three":    {votersWithHealth(true, true, false), "n3", "", "the cluster cannot tolerate another failure"},
		"one of five":              {votersWithHealth(true, true, true, true, true), "n3", "", ""},
		"one of five, one dead":    {votersWithHealth(true, true, true, true, false), "n3", "", "3 of 4 voters remain healthy"},
		"the dead one of five":     {votersWithHealth(true, true, true, true, false), "n5", "", ""},
		"with one that follows":    {append(votersWithHealth(true, true, true), follower), "n3", "", "This changes once f becomes a voter."},
		"with a read replica":      {append(votersWithHealth(true, true, true), replica), "n3", "", "Add a node soon"},
		"with both":                {append(votersWithHealth(true, true, true), replica, follower), "n3", "", "once f becomes a voter"},
		"one that follows":         {append(votersWithHealth(true, true, true), follower), "f", "", ""},
		"what the cluster forbids": {votersWithHealth(true, true, false), "n1", "", ""},
		"the last one":             {votersWithHealth(true), "n1", "", ""},
		"nobody":                   {votersWithHealth(true, true, true), "n9", "", ""},
		"the one that is asked":    {votersWithHealth(true, true, true), "", "http://h:2/", "Without n2 the cluster cannot tolerate"},
		"one of another address":   {votersWithHealth(true, true, true), "", "http://else:2", ""},
	} {
		for i, n := range c.nodes {
			c.nodes[i].IfRemoved = clusterhealth.EffectOfNodeRemoval(toHealthNodes(c.nodes), n.ID)
		}
		if got := removalText(c.nodes, c.id, c.address); !strings.Contains(got, c.want) || c.want == "" && got != "" {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
}

// TestConfirmRemoval checks that a person is prompted and a script is not, and that both are warned.
func TestConfirmRemoval(t *testing.T) {
	for _, c := range []struct {
		person  bool
		answers string
		args    []string
		asked   bool
		removes bool
	}{
		{false, "", nil, false, true},
		{true, "", nil, true, false},
		{true, "no\n", nil, true, false},
		{true, "Yes\n", nil, true, true},
		{true, "y\n", nil, true, true},
		{true, "", []string{"--yes"}, false, true},
	} {
		removed := false
		s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			removed = removed || r.Method == http.MethodDelete
			_, _ = w.Write([]byte(`{"id":"n2","items":[{"id":"n1","role":"voter","healthy":true},
				{"id":"n2","role":"voter","healthy":true,"if_removed":"` + clusterhealth.EffectNoSpare + `"},
				{"id":"n3","role":"voter","healthy":true}]}`))
		}))
		o := &options{servers: []string{s.URL}, timeout: defaultTimeout, format: formatText, canPrompt: func() bool { return c.person }}
		cmd := o.removeNodeCommand()
		var out, output bytes.Buffer
		cmd.SetIn(strings.NewReader(c.answers))
		cmd.SetOut(&out)
		cmd.SetErr(&output)
		cmd.SilenceUsage, cmd.SilenceErrors = true, true
		cmd.SetArgs(append(c.args, "n2"))
		err := cmd.ExecuteContext(t.Context())
		s.Close()
		if removed != c.removes || errors.Is(err, errDeclined) == c.removes {
			t.Errorf("%+v: removed %v, %v", c, removed, err)
		}
		if prompted := strings.Contains(output.String(), "Remove n2 permanently?"); prompted != c.asked || !strings.Contains(output.String(), "the cluster cannot tolerate another failure") {
			t.Errorf("%+v: it says %q", c, output.String())
		}
	}
}

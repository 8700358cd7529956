package resource

import (
	"bytes"
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
)

// TestDeleteAgentPromptsOnTerminal checks that a person at a terminal is asked what to do with the
// conversations and whether to delete. A program gets a message instead of a prompt.
func TestDeleteAgentPromptsOnTerminal(t *testing.T) {
	deleted := ""
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodDelete {
			deleted = r.URL.String()
			_, _ = io.WriteString(w, `{"id":"ana"}`)
			return
		}
		_, _ = io.WriteString(w, `{"count":3,"exact":true}`)
	}))
	defer s.Close()
	for _, c := range []struct{ types, args, deleted, says string }{
		{"k\n", "", "/v1/agents/ana?conversations=keep", "ana deleted\nstill assigned: 3 conversations\n"},
		{"r\n", "", "/v1/agents/ana?conversations=requeue", "ana deleted\nrequeued: 3 conversations\n"},
		{"\n", "", "", ""},
		{"", "--yes", "/v1/agents/ana", "ana deleted\nrequeued: 3 conversations\n"},
		{"", "--conversations=keep", "/v1/agents/ana?conversations=keep", "ana deleted\nstill assigned: the agent's conversations\n"},
	} {
		deleted = ""
		o := cli.New([]string{s.URL})
		root := &cobra.Command{Use: "rondo", SilenceErrors: true, SilenceUsage: true}
		o.AddFlags(root)
		root.AddCommand(deleteAgentCommand(o, func() bool { return true }))
		var out, requests bytes.Buffer
		root.SetOut(&out)
		root.SetErr(&requests)
		root.SetIn(strings.NewReader(c.types))
		root.SetArgs(append([]string{"delete", "ana"}, strings.Fields(c.args)...))
		err := root.ExecuteContext(t.Context())
		if (c.deleted == "") != errors.Is(err, errDeletionDeclined) || deleted != c.deleted || out.String() != c.says {
			t.Errorf("%q %s: deleted %q, says %q, %v", c.types, c.args, deleted, out.String(), err)
		}
		if want := c.args == ""; want != strings.HasPrefix(requests.String(), "ana still has 3 conversations. Choose what to do:") {
			t.Errorf("%q %s: asked %q", c.types, c.args, requests.String())
		}
	}
}

func TestDeleteAgentOffersToRedistribute(t *testing.T) {
	deleted := ""
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodDelete {
			deleted = r.URL.RawQuery
		}
		_, _ = io.WriteString(w, `{"id":"ana","agent":"ana","count":1,"exact":true,"contacts":12,"references":[{"kind":"rule","id":"vip"}]}`)
	}))
	defer s.Close()
	for types, want := range map[string]string{
		"team:sales\nr\n": "conversations=requeue&to_team=sales",
		"agent:ben\nk\n":  "conversations=keep&to_agent=ben",
		"\nr\n":           "conversations=requeue",
		"sales\nr\n":      "",
		"team:sales\n\n":  "",
	} {
		deleted = ""
		o := cli.New([]string{s.URL})
		root := &cobra.Command{Use: "rondo", SilenceErrors: true, SilenceUsage: true}
		o.AddFlags(root)
		root.AddCommand(deleteAgentCommand(o, func() bool { return true }))
		var requests bytes.Buffer
		root.SetOut(io.Discard)
		root.SetErr(&requests)
		root.SetIn(strings.NewReader(types))
		root.SetArgs([]string{"delete", "ana"})
		err := root.ExecuteContext(t.Context())
		if deleted != want || (want == "") != errors.Is(err, errDeletionDeclined) || !strings.Contains(requests.String(), "owns 12 contacts") || !strings.Contains(requests.String(), "rule: vip") {
			t.Errorf("%q: deleted with %q after %q: %v", types, deleted, requests.String(), err)
		}
	}
}

package events

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/rondohq/rondo/httpapi/client"
)

// TestFormatEvent checks that an event's subject is readable without -o json.
func TestFormatEvent(t *testing.T) {
	local := func(s string) string {
		at, err := time.Parse(time.RFC3339, s)
		if err != nil {
			t.Fatal(err)
		}
		return at.Local().Format(time.DateTime)
	}
	for _, c := range []struct{ kind, data, want string }{
		{"conversation.tagged", `"tags":["spam","vip"]`, "spam vip by agent:x"},
		{"offer.made", `"agent":"ann","decision":{"kind":"offer","assignee":null,"offered_to":"ann"}`, "-> ann (offer) by agent:x"},
		{"offer.declined", `"agent":"ann","decision":null`, "to ann by agent:x"},
		{"conversation.opened", `"decision":{"kind":"waiting","assignee":null,"offered_to":null}`, "-> nobody (waiting) by agent:x"},
		{"turn.refunded", `"agent":"ann","refunds":"7.0","tags":[]`, "of ann, decision 7.0 by agent:x"},
		{"team.member_removed", `"agent":"ann","team":"sales"`, "from sales by agent:x"},
		{"agent.presence_planned", `"status":"away","from":"2026-11-21T12:00:00.000Z","until":null`, "away from " + local("2026-11-21T12:00:00Z") + " by agent:x"},
		{"agent.presence_changed", `"status":"away","from":null,"until":"2026-11-21T13:00:00.000Z"`, "away until " + local("2026-11-21T13:00:00Z") + " by agent:x"},
	} {
		data := `{"time":"2026-11-21T09:00:00Z","subject":"agents/ann","data":{"actor":"agent:x",` + c.data + `}}`
		e := client.Event{ID: "8.0", Type: c.kind, JSON: []byte(data)}
		if err := json.Unmarshal(e.JSON, &e); err != nil {
			t.Fatal(err)
		}
		if got := formatEvent(e); !strings.HasSuffix(got, "agents/ann "+c.want) {
			t.Errorf("%s: %s", c.kind, got)
		}
	}
}

// TestOutputFormatsAndLimit checks that both output formats work, and that output stops at the limit.
func TestOutputFormatsAndLimit(t *testing.T) {
	const opened = `{"time":"2026-11-21T09:00:00Z","subject":"conversations/c1","data":{"actor":"agent:x","decision":{"kind":"rotation","assignee":"chris"}}}`
	stream := "id: 7.0\nevent: reset\ndata: {\"reason\":\"too_old\",\"detail\":\"gone\"}\n\nid: 8.0\nevent: conversation.opened\ndata: " + opened + "\n\n"
	for format, want := range map[string]string{
		"json": `{"type":"reset","id":"7.0","data":{"reason":"too_old","detail":"gone"}}` + "\n" + opened + "\n",
		"text": "conversation.opened      conversations/c1 -> chris (rotation) by agent:x\n",
	} {
		node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, stream) }))
		cmd := Command(nil)
		var out bytes.Buffer
		cmd.SetOut(&out)
		cmd.SetErr(&out)
		cmd.SetArgs([]string{"--server", node.URL, "--count", "2", "-o", format})
		if err := cmd.Execute(); err != nil || !strings.HasSuffix(out.String(), want) {
			t.Errorf("%s: %v\n%s", format, err, out.String())
		}
		node.Close()
	}
	cmd := Command(nil)
	cmd.SetArgs([]string{"-o", "xml"})
	if err := cmd.Execute(); err == nil || !strings.Contains(err.Error(), "xml") {
		t.Error(err)
	}
}

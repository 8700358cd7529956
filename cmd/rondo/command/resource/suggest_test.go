package resource

import (
	"io"
	"net/http"
	"strings"
	"testing"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
)

// TestSuggestsSimilarID checks that the error for an unknown id suggests a similar id, and the command that
// lists all ids.
func TestSuggestsSimilarID(t *testing.T) {
	for id, want := range map[string]string{"JOSE": "Did you mean jose? To see the existing ids, run: rondo agent list", "joes": "Did you mean jose?", "mallory": "To see the existing ids, run: rondo agent list"} {
		_, _, err := runWithHandler(t, func(w http.ResponseWriter, r *http.Request) {
			if r.URL.Path == "/v1/agents" {
				_, _ = io.WriteString(w, `{"items":[{"id":"ana","name":"Ana"},{"id":"jose","name":"José"}],"next_page_token":null}`)
				return
			}
			w.WriteHeader(http.StatusNotFound)
			_, _ = io.WriteString(w, `{"status":404,"code":"not_found","title":"Not found","resource":{"kind":"agent","id":"`+id+`"}}`)
		}, "agent", "show", id)
		if message := cli.ErrorWithHint(err); !strings.Contains(message, want) || id == "mallory" && strings.Contains(message, "mean") {
			t.Errorf("%s: %s\nwant %s", id, message, want)
		}
		if code, _ := cli.ExitCode(err); code != cli.ExitNotFound {
			t.Errorf("%s: exit code %d", id, code)
		}
	}
}

func TestSuggestsSimilarIDForALintError(t *testing.T) {
	_, _, err := runWithHandler(t, func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/v1/inboxes" {
			_, _ = io.WriteString(w, `{"items":[{"id":"sms","name":"SMS"}],"next_page_token":null}`)
			return
		}
		w.WriteHeader(http.StatusUnprocessableEntity)
		_, _ = io.WriteString(w, `{"status":422,"code":"lint","errors":[{"pointer":"/on/inbox","code":"unknown_inbox","value":"smss"}]}`)
	}, "rule", "publish", "welcome")
	if message := cli.ErrorWithHint(err); !strings.Contains(message, "Did you mean sms?") {
		t.Errorf("got %q, want a suggestion of sms", message)
	}
}

// TestErrorsNameFlags checks that the cluster's error about a field names the flag that set the field.
func TestErrorsNameFlags(t *testing.T) {
	const rejected = `{"status":400,"code":"invalid","title":"The request is not valid","detail":"assignment/team: an id is needed","errors":[{"pointer":"/assignment/team","code":"required","detail":"an id is needed"}]}`
	_, _, err := runCommand(t, 400, rejected, "inbox", "create", "web", "--mode", "rotation")
	if err == nil || !strings.Contains(err.Error(), "--team: an id is needed") || strings.Contains(err.Error(), "assignment/team") {
		t.Errorf("%v", err)
	}
	const nobody = `{"status":400,"code":"invalid","title":"The request is not valid","detail":"from/address: an address is needed","errors":[{"pointer":"/from/address","code":"required","detail":"an address is needed"}]}`
	if _, _, err = runCommand(t, 400, nobody, "conversation", "message", "sms"); err == nil || !strings.Contains(err.Error(), "The request is not valid: --from: an address is needed (") || strings.Contains(err.Error(), "from/address") {
		t.Errorf("%v", err)
	}
}

func TestPresenceSummaryLine(t *testing.T) {
	for presence, want := range map[string]string{
		`{"status":"available","reason":null,"until":null,"planned":null}`:                 "ana is available\n",
		`{"status":"in_break","reason":"lunch","until":"2026-03-01T13:30:00Z"}`:            "ana is in break until 2026-03-01T13:30:00Z (lunch)\n",
		`{"status":"available","planned":{"status":"away","from":"2026-03-01T14:00:00Z"}}`: "ana is available; away from 2026-03-01T14:00:00Z\n",
	} {
		if out, _, err := runCommand(t, 200, `{"id":"ana","presence":`+presence+`}`, "agent", "available", "ana"); err != nil || out != want {
			t.Errorf("%v: %q, want %q", err, out, want)
		}
	}
}

// TestIDPrefixLookup checks that a unique prefix of an id is enough to show a conversation, but never to
// change one.
func TestIDPrefixLookup(t *testing.T) {
	serve := func(w http.ResponseWriter, r *http.Request) {
		switch {
		case r.URL.Query().Get("q") == "01a":
			_, _ = io.WriteString(w, `{"items":[{"id":"01a2"}],"next_page_token":null}`)
		case r.URL.Query().Has("q") || r.URL.Path == "/v1/conversations":
			_, _ = io.WriteString(w, `{"items":[{"id":"01a2"},{"id":"01b3"}],"next_page_token":null}`)
		case r.Method == http.MethodGet && strings.HasPrefix(r.URL.Path, "/v1/conversations/01a2"):
			_, _ = io.WriteString(w, `{"id":"01a2","conversation":"01a2","moments":[],"items":[]}`)
		default:
			w.WriteHeader(http.StatusNotFound)
			_, _ = io.WriteString(w, `{"status":404,"code":"not_found","title":"Not found","detail":"there is no conversation \"x\""}`)
		}
	}
	for line, code := range map[string]int{
		"conversation show 01a": 0, "explain 01a": 0,
		"conversation show 01": cli.ExitNotFound, "conversation close 01a": cli.ExitNotFound,
	} {
		_, _, err := runWithHandler(t, serve, strings.Fields(line)...)
		if got, _ := cli.ExitCode(err); err == nil && code != 0 || err != nil && got != code {
			t.Errorf("rondo %s: %v", line, err)
		}
	}
}

package resource

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// TestCreateAddsRecommendedValues checks that create writes the recommended values unless flags override
// them, and that set leaves unnamed fields alone.
func TestCreateAddsRecommendedValues(t *testing.T) {
	for _, c := range []struct {
		args []string
		body string
	}{
		{[]string{"inbox", "create", "sms"}, `{"assignment":{"reply_goes_to":"writer"},"name":"sms"}`},
		{[]string{"inbox", "create", "sms", "--reply-goes-to", "inbox"}, `{"assignment":{"reply_goes_to":"inbox"},"name":"sms"}`},
		{[]string{"team", "create", "t", "--escalate", "no_reply 600 next"}, `{"escalations":[{"after_seconds":600,"do":"next","hours":"inbox","when":"no_reply"}],"name":"t"}`},
		{[]string{"team", "create", "t", "--escalate", "no_reply 600 next hours:always"}, `{"escalations":[{"after_seconds":600,"do":"next","hours":"always","when":"no_reply"}],"name":"t"}`},
	} {
		_, requests, err := runCommand(t, 200, `{"id":"x","name":"x"}`, c.args...)
		if err != nil || len(requests) != 1 || strings.TrimSpace(requests[0].body) != c.body {
			t.Errorf("rondo %s: %v\nasked %+v\nwant  %s", strings.Join(c.args, " "), err, requests, c.body)
		}
	}
	_, requests, err := runCommand(t, 409, `{"code":"upgrade_unfinished","status":409,"title":"T","detail":"D"}`, "inbox", "create", "sms")
	if err == nil || len(requests) != 2 || strings.TrimSpace(requests[1].body) != `{"name":"sms"}` {
		t.Errorf("while the cluster is upgraded: %v, asked %+v", err, requests)
	}

	// A file is sent unchanged or not at all.
	file := filepath.Join(t.TempDir(), "sms.yaml")
	if err := os.WriteFile(file, []byte("name: Texts\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	_, requests, err = runCommand(t, 409, `{"code":"upgrade_unfinished","status":409,"title":"T","detail":"D"}`, "inbox", "create", "sms", "-f", file)
	if err == nil || len(requests) != 1 || strings.TrimSpace(requests[0].body) != `{"name":"Texts"}` {
		t.Errorf("a document while the cluster is upgraded: %v, asked %+v", err, requests)
	}
}

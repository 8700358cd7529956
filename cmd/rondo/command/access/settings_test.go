package access

import (
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
)

func TestSetAccessSettings(t *testing.T) {
	echo := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method != http.MethodPut || r.URL.Path != "/v1/access/settings" {
			t.Errorf("unexpected %s %s", r.Method, r.URL.Path)
		}
		w.Header().Set("Content-Type", "application/json")
		_, _ = io.Copy(w, r.Body)
	}))
	defer echo.Close()
	for flag, want := range map[string]string{
		"--restrict-supervisors":       "access lists apply to supervisors",
		"--restrict-supervisors=false": "supervisors have access to every inbox",
		"--restrict-agents":            "only their own conversations",
		"--isolate-inboxes":            "isolated only once access control is on",
		"--isolate-inboxes=false":      "inboxes are not isolated",
		"--timeout=1m":                 "nothing to set",
	} {
		var out strings.Builder
		access := Commands(nil)[0]
		access.SetOut(&out)
		access.SetErr(io.Discard)
		access.SetArgs([]string{"set", "--server", echo.URL, flag})
		if err := access.ExecuteContext(t.Context()); err != nil {
			out.WriteString(err.Error())
		}
		if !strings.Contains(out.String(), want) {
			t.Errorf("%s: got %q, want %q", flag, out.String(), want)
		}
	}
}

package cluster

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
)

func TestReadyCommand(t *testing.T) {
	for status, fails := range map[int]bool{http.StatusOK: false, http.StatusServiceUnavailable: true} {
		node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if r.URL.Path != "/readyz" {
				t.Errorf("it asks for %s", r.URL)
			}
			w.WriteHeader(status)
			_, _ = w.Write([]byte("disk: full\n"))
		}))
		t.Cleanup(node.Close)
		cmd, out := Command(), new(strings.Builder)
		cmd.SetArgs([]string{"ready", "--server", node.URL})
		cmd.SetOut(out)
		cmd.SetErr(out)
		if err := cmd.Execute(); (err != nil) != fails || !strings.Contains(out.String(), "disk: full") {
			t.Errorf("%d: %v, and it says %q", status, err, out)
		}
	}
}

package checkpoint

import (
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
)

func TestLatestBeforeSigningNamesTheCommand(t *testing.T) {
	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "application/problem+json")
		w.WriteHeader(http.StatusNotFound)
		_, _ = io.WriteString(w, `{"status":404,"code":"not_found","title":"Not found","detail":"start with POST /v1/checkpoints"}`)
	}))
	defer node.Close()
	cmd := Command(nil)
	cmd.SilenceUsage, cmd.SilenceErrors = true, true
	cmd.SetArgs([]string{"--latest", "--server", node.URL})
	err := cmd.ExecuteContext(t.Context())
	if exit, _ := cli.ExitCode(err); exit != cli.ExitNotFound {
		t.Fatalf("exit %d: %v", exit, err)
	}
	if got := cli.ErrorWithHint(err); !strings.HasSuffix(got, "rondo checkpoint") || strings.Contains(got, "POST") {
		t.Error(got)
	}
}

package e2e

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/rondohq/rondo/scripts/tier"
)

// A single node leads again before it has replayed its log, in which a webhook that is long deleted has a backlog.
func TestReplayAfterACrashSendsNothing(t *testing.T) {
	tier.Require(t, tier.All)
	t.Parallel()
	var requests atomic.Int32
	receiver := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { requests.Add(1) }))
	t.Cleanup(receiver.Close)
	c := startDevWithEnv(t, []string{"RONDO_WEBHOOK_HOSTS=" + receiver.Listener.Addr().String()}, "--nodes", "1")
	run := setUpSalesForm(t, c)
	run("webhook create crm --types owner.changed --url " + receiver.URL)
	var rows strings.Builder
	rows.WriteString("email,owner\n")
	for i := range 1500 {
		fmt.Fprintf(&rows, "c%d@example.com,ana\n", i)
	}
	file := filepath.Join(t.TempDir(), "contacts.csv")
	if err := os.WriteFile(file, []byte(rows.String()), 0o600); err != nil {
		t.Fatal(err)
	}
	run("import contacts " + file)
	c.nodes[0].awaitBody(t, "/v1/webhooks/crm", `{"deliveries":{"waiting":0}}`)
	run("webhook delete crm")
	want := requests.Load()

	c.killLeader(t)
	c.awaitReady(t)
	run("webhook list")
	if got := requests.Load(); got != want {
		t.Errorf("the receiver has got %d requests, want %d", got, want)
	}
}

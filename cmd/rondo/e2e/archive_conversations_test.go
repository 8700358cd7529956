package e2e

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/rondohq/rondo/cluster/backup"
	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/scripts/tier"
)

// TestOldConversationsAreArchived checks that nothing is deleted, and the reason is reported, if no archive
// can be written. Otherwise an old closed conversation leaves the cluster and is found offline.
func TestOldConversationsAreArchived(t *testing.T) {
	tier.Require(t, tier.All)
	t.Parallel()
	acquireClusterSlot(t)
	s, dir := newSingleNodeServer(t, "n1"), t.TempDir()
	s.start(t)
	s.awaitReady(t)
	wantCommandRejected(t, "backup.to", "cluster", "retention", "--closed", "7", "--server", s.url)
	proposeAsNode(t, []*testServer{s}, fsm.PutRetention{ClosedDays: 7}) // as if the setting was removed later
	wantContains(t, s.runClusterCommand(t, 0, "status"), backup.ErrNoDestinations.Error())
	wantContains(t, string(s.get(t, "/metrics").raw), "rondo_retention_blocked 1")
	s.requestWithRetry(t, "PUT", "/v1/inboxes/sms", `{"name":"SMS"}`).want(t, http.StatusCreated, `{}`)
	s.requestWithRetry(t, "POST", "/v1/conversations", `{"id":"c1","inbox":"sms","from":{"address":"+15550111"}}`).want(t, http.StatusCreated, `{}`)
	s.requestWithRetry(t, "POST", "/v1/conversations/c1/close", "").want(t, http.StatusOK, `{}`)
	s.stop(t)

	s.skewClockWithoutLeapLimit(t, 9*24*time.Hour)
	s.start(t, "--backup-to", dir)
	eventually(t, "c1 is forgotten", func() error {
		if r := s.requestWithRetry(t, "GET", "/v1/conversations/c1", ""); r.status != http.StatusNotFound {
			return errorText(fmt.Sprint(r.status))
		}
		return nil
	})
	s.get(t, "/v1/cluster/retention").want(t, http.StatusOK, `{"archive":"backups","forgotten":1,"due":0}`)
	s.runClusterCommand(t, 0, "retention")
	wantContains(t, string(s.get(t, "/metrics").raw), "rondo_retention_blocked 0")
	s.stop(t)

	file := filepath.Join(s.dir, "backup.toml")
	if err := os.WriteFile(file, fmt.Appendf(nil, "node_id = 'n1'\ndata_dir = '/none'\n[backup]\nto = [%q]\n", dir), 0o600); err != nil {
		t.Fatal(err)
	}
	wantContains(t, mustRunRondo(t, "backup", "find-conversation", "c1", "--config", file), `"status": "closed"`)
	wantCommandRejected(t, "rondo explain c2", "backup", "find-conversation", "c2", "--config", file)
}

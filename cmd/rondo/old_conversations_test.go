package main

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/rondohq/rondo/cluster/backup"
	"github.com/rondohq/rondo/fsm"
)

// TestOldConversations: where no copy can be kept, that is said, and nothing is forgotten; where one
// can, a conversation that was closed long ago leaves the cluster, and is found again without it.
func TestOldConversations(t *testing.T) {
	isLong(t)
	t.Parallel()
	takeSlot(t)
	s, dir := alone(t, "n1"), t.TempDir()
	s.start(t)
	s.awaitReady(t)
	wantRefused(t, "backup.to", "cluster", "keep", "7", "--server", s.url)
	proposeAsNode(t, []*host{s}, fsm.PutRetention{ClosedDays: 7}) // as when the setting has vanished since
	wantSaid(t, s.operate(t, 0, "status"), backup.ErrNoPlaces.Error())
	wantSaid(t, string(s.get(t, "/metrics").raw), "rondo_retention_blocked 1")
	s.do(t, "PUT", "/v1/inboxes/sms", `{"name":"SMS"}`).want(t, http.StatusCreated, `{}`)
	s.do(t, "POST", "/v1/conversations", `{"id":"c1","inbox":"sms","from":{"address":"+15550111"}}`).want(t, http.StatusCreated, `{}`)
	s.do(t, "POST", "/v1/conversations/c1/close", "").want(t, http.StatusOK, `{}`)
	s.stop(t)

	s.withWrongClock(t, 9*24*time.Hour)
	s.start(t, "--backup-to", dir)
	eventually(t, "c1 is forgotten", func() error {
		if r := s.do(t, "GET", "/v1/conversations/c1", ""); r.status != http.StatusNotFound {
			return errorText(fmt.Sprint(r.status))
		}
		return nil
	})
	s.get(t, "/v1/cluster/retention").want(t, http.StatusOK, `{"archive":"backups","forgotten":1,"due":0}`)
	s.operate(t, 0, "keep")
	wantSaid(t, string(s.get(t, "/metrics").raw), "rondo_retention_blocked 0")
	s.stop(t)

	file := filepath.Join(s.dir, "backup.toml")
	if err := os.WriteFile(file, fmt.Appendf(nil, "node_id = 'n1'\ndata_dir = '/none'\n[backup]\nto = [%q]\n", dir), 0o600); err != nil {
		t.Fatal(err)
	}
	wantSaid(t, mustRun(t, "backup", "find-conversation", "c1", "--config", file), `"status": "closed"`)
	wantRefused(t, "rondo conversation explain c2", "backup", "find-conversation", "c2", "--config", file)
}

package e2e

import (
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/rondohq/rondo/scripts/tier"
)

// readBackupRemovalLists returns the removal lists that the nodes wrote next to the backups in dir.
func readBackupRemovalLists(t *testing.T, dir string) (text string) {
	t.Helper()
	lists, err := filepath.Glob(filepath.Join(dir, "rondo-removed-*.json"))
	if err != nil {
		t.Fatal(err)
	}
	for _, list := range lists {
		if body, err := os.ReadFile(list); err == nil { // its node may be replacing it
			text += string(body)
		}
	}
	return text
}

func awaitErasureInRemovalList(t *testing.T, dir, id string) {
	t.Helper()
	eventually(t, id+" is noted beside the backups", func() error {
		if text := readBackupRemovalLists(t, dir); !strings.Contains(text, `"`+id+`"`) {
			return errorText("they have noted " + text)
		}
		return nil
	})
}

// TestBackups checks that a cluster backs itself up once it is created and again on request, that an
// erasure is recorded at once whichever node leads, and that all of this is readable when no node is left.
func TestBackups(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	acquireClusterSlot(t)
	dir := t.TempDir()
	all := newTestServers(t, 3)
	for _, s := range all {
		s.start(t, "--backup-to", dir)
	}
	all[0].awaitVoters(t, 3)
	list := func(s *testServer) (items []struct {
		Name     string
		Verified bool
	}) {
		t.Helper()
		var response struct {
			Items []struct {
				Name     string
				Verified bool
			}
		}
		if err := json.Unmarshal([]byte(mustRunRondo(t, "backup", "list", "--server", s.url, "-o", "json")), &response); err != nil {
			t.Fatal(err)
		}
		return response.Items
	}
	eventually(t, "the first backup", func() error {
		if items := list(all[1]); len(items) != 1 || !items[0].Verified {
			return errorText(fmt.Sprint(items))
		}
		return nil
	})
	for _, id := range []string{"ann", "bob"} {
		all[0].requestWithRetry(t, "PUT", "/v1/contacts/"+id, `{"name":"`+id+`"}`).want(t, http.StatusCreated, `{}`)
	}
	name := strings.TrimSpace(mustRunRondo(t, "backup", "create", "--server", all[2].url))
	if items := list(all[0]); len(items) != 2 || items[1].Name != name {
		t.Errorf("it made %q, and there are %v", name, items)
	}
	all[0].requestWithRetry(t, "POST", "/v1/contacts/ann/erase", "").want(t, http.StatusOK, `{}`)
	awaitErasureInRemovalList(t, dir, "ann")
	wantContains(t, all[1].runClusterCommand(t, 0, "status"), "The last verified backup is a minute old.")

	left := all[0].killLeader(t, all)
	left[0].requestWithRetry(t, "POST", "/v1/contacts/bob/erase", "").want(t, http.StatusOK, `{}`)
	awaitErasureInRemovalList(t, dir, "bob")
	if removed := readBackupRemovalLists(t, dir); !strings.Contains(removed, `"ann"`) {
		t.Errorf("what was noted before the leader died is lost: %s", removed)
	}

	for _, s := range left {
		s.stop(t)
	}
	file := filepath.Join(left[0].dir, "backup.toml")
	if err := os.WriteFile(file, fmt.Appendf(nil, "node_id = 'n1'\ndata_dir = '/none'\n[backup]\nto = [%q]\n", dir), 0o600); err != nil {
		t.Fatal(err)
	}
	if output := mustRunRondo(t, "backup", "list", "--config", file, "-o", "name"); !strings.HasSuffix(output, name+"\n") {
		t.Errorf("without a node there are %s", output)
	}
	mustRunRondo(t, "backup", "verify", name, "--config", file)
	if err := os.Truncate(filepath.Join(dir, name), 100); err != nil {
		t.Fatal(err)
	}
	wantCommandRejected(t, "damaged", "backup", "verify", name, "--config", file)
}

// killLeader kills the leader, and returns the others.
func (s *testServer) killLeader(t *testing.T, all []*testServer) (left []*testServer) {
	t.Helper()
	list, err := s.listMembers()
	if err != nil {
		t.Fatal(err)
	}
	for _, m := range list {
		for _, other := range all {
			if other.id != m.id {
				continue
			}
			if !m.leader {
				left = append(left, other)
				continue
			}
			other.process.signal(t, syscall.SIGKILL)
			other.wantExitCode(t, -1)
		}
	}
	return left
}

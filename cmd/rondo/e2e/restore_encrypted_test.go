package e2e

import (
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"filippo.io/age"

	"github.com/rondohq/rondo/scripts/tier"
)

// TestRestoreEncrypted checks that an encrypted backup can be restored with its encryption key, and not
// without it.
func TestRestoreEncrypted(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	dir, keys := t.TempDir(), t.TempDir()
	key := func(name string) (file, recipient string) {
		id, err := age.GenerateX25519Identity() //nolint:staticcheck // users have such keys
		if err != nil {
			t.Fatal(err)
		}
		file = filepath.Join(keys, name)
		if err := os.WriteFile(file, []byte(id.String()+"\n"), 0o600); err != nil {
			t.Fatal(err)
		}
		return file, id.Recipient().String()
	}
	rightKey, recipient := key("ours")
	wrongKey, _ := key("theirs")
	old := newSingleNodeServer(t, "n1")
	old.start(t, "--backup-to", dir, "--backup-recipients", recipient)
	old.awaitReady(t)
	old.requestWithRetry(t, "PUT", "/v1/agents/ann", `{"name":"Ann"}`).want(t, http.StatusCreated, `{}`)
	if name := mustRunRondo(t, "backup", "create", "--server", old.url); !strings.HasSuffix(name, ".age\n") {
		t.Errorf("it made %s", name)
	}
	eventually(t, "the list of what was removed", func() error {
		if readBackupRemovalLists(t, dir) == "" {
			return errorText("there is none")
		}
		return nil
	})
	old.stop(t)

	fresh := newSingleNodeServer(t, "n2")
	wantCommandRejected(t, "--identity", "restore", dir, "--config", fresh.configPath())
	wantCommandRejected(t, "none of the", "restore", dir, "--config", fresh.configPath(), "--identity", wrongKey)
	mustRunRondo(t, "restore", dir, "--config", fresh.configPath(), "--identity", rightKey)
	fresh.start(t)
	fresh.awaitReady(t)
	fresh.get(t, "/v1/agents/ann").want(t, http.StatusOK, `{"name":"Ann"}`)
	fresh.stop(t)
}

package recovery

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/rondohq/rondo/cmd/rondo/server"
	"github.com/rondohq/rondo/fsm/store"
)

func TestRestoreCarriesSharedSettings(t *testing.T) {
	old := store.NodeSettings{WebhookHosts: []string{"10.0.0.7"}, AdminHosts: "off", HasSecret: true}
	for _, c := range []struct {
		file, says string
		want       []string
	}{
		{"[backup]\nto = ['/b']\n", "admin_hosts and webhook_hosts of the old cluster added", old.WebhookHosts},
		{"webhook_hosts = ['10.0.0.8']\n", "admin_hosts of the old cluster added", []string{"10.0.0.8"}},
		{"webhook_hosts = []\n", "set these on every node: admin_hosts = 'off'; webhook_hosts = ['10.0.0.7']", nil},
	} {
		path := filepath.Join(t.TempDir(), "rondo.toml")
		if err := os.WriteFile(path, []byte(c.file), 0o600); err != nil {
			t.Fatal(err)
		}
		load := func() server.Config {
			config := server.Defaults()
			if err := config.LoadFile(path); err != nil {
				t.Fatal(err)
			}
			return config
		}
		message := strings.Join(copySharedSettings(path, load(), old), "\n")
		if got := load().WebhookHosts; !slices.Equal(got, c.want) || !strings.Contains(message, c.says) || !strings.Contains(message, "webhook_secret is not in backups") {
			t.Errorf("%q: webhook_hosts is %q after: %s", c.file, got, message)
		}
	}
}

func TestStagingCopyGetsNoHostsOfProduction(t *testing.T) {
	path, config := filepath.Join(t.TempDir(), "rondo.toml"), server.Defaults()
	if err := errors.Join(os.WriteFile(path, []byte("admin_hosts = 'off'\nwebhook_hosts = []\n"), 0o600), config.LoadFile(path)); err != nil {
		t.Fatal(err)
	}
	if lines := copySharedSettings(path, config, store.NodeSettings{WebhookHosts: []string{"10.0.0.7"}, AdminHosts: "on"}); len(lines) > 0 {
		t.Errorf("the restore says %q", lines)
	}
}

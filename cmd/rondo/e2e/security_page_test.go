package e2e

import (
	"io/fs"
	"net/http"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"syscall"
	"testing"

	"github.com/spf13/pflag"

	"github.com/rondohq/rondo/cmd/rondo/server"
	"github.com/rondohq/rondo/scripts/tier"
)

// securityTable returns the rows of a table of security.md, keyed by the code
// spans in their first cells.
func securityTable(t *testing.T, head string) map[string][]string {
	t.Helper()
	_, table, found := strings.Cut(readFile(t, filepath.Join("..", "..", "..", "httpapi", "manual", "security.md")), "\n"+head)
	if !found {
		t.Fatalf("the page has no table %s", head)
	}
	table, _, _ = strings.Cut(table, "\n\n")
	rows := map[string][]string{}
	for line := range strings.Lines(table) {
		cells := strings.Split(strings.Trim(strings.TrimSpace(line), "|"), "|")
		for _, name := range regexp.MustCompile("`([^`]+)`").FindAllStringSubmatch(cells[0], -1) {
			rows[name[1]] = cells[1:]
		}
	}
	return rows
}

// security.md lists every port, with its default.
func TestSecurityPagePorts(t *testing.T) {
	tier.Require(t, tier.CI)
	rows, defaults := securityTable(t, "| Port |"), server.Defaults()
	for _, v := range (server.ConfigSource{Flags: pflag.NewFlagSet("", pflag.ContinueOnError)}).Values(&defaults) {
		if !strings.HasSuffix(v.Key, ".listen") && v.Key != "public.redirect_listen" {
			continue
		}
		if want := " " + v.Text; rows[v.Key] == nil || !strings.HasPrefix(rows[v.Key][0], want) {
			t.Errorf("%s: the page says %q, want the default,%s", v.Key, rows[v.Key], want)
		}
		delete(rows, v.Key)
	}
	for key := range rows {
		t.Errorf("the page lists the port %s, which there is not", key)
	}
}

// security.md lists every file in the data directory, and no file has wider permissions
// than the page states.
func TestSecurityPageFiles(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	s := newTestServers(t, 1)[0]
	s.writeConfig(t, s.readConfig(t)+"\n[raft]\nsnapshot_commands = 1\n")
	s.start(t)
	s.awaitReady(t)
	for _, agent := range []string{"a", "b", "c"} {
		s.requestWithRetry(t, "PUT", "/v1/agents/"+agent, `{"name":"A"}`).want(t, 201, `{}`)
	}
	s.requestWithRetry(t, "POST", "/v1/cluster/secrets-key", `{}`).want(t, 200, `{"items":[{"state":"holds"}]}`)
	s.process.stderr.awaitMatch(t, s.process, `snapshot taken`)
	response, err := http.Post(s.url+"/v1/access/start", "application/json", nil)
	if err != nil || response.StatusCode >= 300 {
		t.Fatalf("begin to control access: %+v, %v", response, err)
	}
	response.Body.Close()
	for _, later := range []string{"canary", "access.controlled", "groups/0/purged"} {
		eventually(t, later, func() error {
			_, err := os.Stat(filepath.Join(s.dataDir(), later))
			return err
		})
	}
	s.process.signal(t, syscall.SIGKILL) // a clean shutdown would remove the write-ahead log
	s.wantExitCode(t, -1)

	rows, seen := securityTable(t, "| File |"), map[string]bool{}
	err = fs.WalkDir(os.DirFS(s.dataDir()), ".", func(name string, d fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		info, err := d.Info()
		if err != nil {
			return err
		}
		if d.IsDir() {
			if top := !strings.Contains(name, "/"); top && info.Mode().Perm() != 0o700 {
				t.Errorf("the directory %s has the mode %o, and all below it counts on 700", name, info.Mode().Perm())
			}
			return nil
		}
		for pattern, cells := range rows {
			if same, _ := path.Match(pattern, name); !same {
				continue
			}
			seen[pattern] = true
			if limit, err := strconv.ParseUint(strings.TrimSpace(cells[0]), 8, 32); err != nil || info.Mode().Perm()&^fs.FileMode(limit) != 0 {
				t.Errorf("%s has the mode %o, and the page says%s", name, info.Mode().Perm(), cells[0])
			}
			return nil
		}
		t.Errorf("the page does not list %s, of the mode %o", name, info.Mode().Perm())
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	for pattern := range rows {
		if !seen[pattern] {
			t.Errorf("the page lists %s, which the node has not written", pattern)
		}
	}
}

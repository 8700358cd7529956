package e2e

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/rondohq/rondo/cmd/rondo/internal/credentials"
	"github.com/rondohq/rondo/scripts/tier"
)

var shellBlock = regexp.MustCompile("(?s)```sh\n(.*?)```")

var offeredCluster = regexp.MustCompile(`several clusters:\s+(\w+)`)

// manualSectionText returns the text between a heading of a page of the manual and the next heading.
func manualSectionText(t *testing.T, name, title string) string {
	t.Helper()
	_, text, found := strings.Cut(readFile(t, filepath.Join("..", "..", "..", "httpapi", "manual", name)), "## "+title+"\n")
	if !found {
		t.Fatalf("%s has no section %q", name, title)
	}
	text, _, _ = strings.Cut(text, "\n##")
	return text
}

// manualSectionCommands returns the commands of a section of backup-and-restore.md, without their sudo.
func manualSectionCommands(t *testing.T, title string) (commands []string) {
	t.Helper()
	for _, block := range shellBlock.FindAllStringSubmatch(manualSectionText(t, "backup-and-restore.md", title), -1) {
		for line := range strings.Lines(block[1]) {
			if line = strings.TrimSpace(line); line != "" {
				commands = append(commands, strings.TrimPrefix(line, "sudo "))
			}
		}
	}
	if len(commands) == 0 {
		t.Fatalf("the section %q has no commands", title)
	}
	return commands
}

// runManualSection runs the commands of a section on the host and returns their output.
func (s *testServer) runManualSection(t *testing.T, title, backups string) string {
	t.Helper()
	var output strings.Builder
	for _, command := range manualSectionCommands(t, title) {
		command = strings.NewReplacer("/var/lib/rondo", s.dataDir(), "/var/backups/rondo", backups).Replace(command)
		words := strings.Fields(command)
		switch {
		case command == "systemctl stop rondo":
			if s.process != nil {
				s.stop(t)
			}
		case command == "systemctl start rondo", command == "systemctl enable --now rondo":
			s.start(t, fastPromotionFlag)
			s.awaitReady(t)
		case words[0] == "mv" && len(words) == 3:
			if err := os.Rename(words[1], words[2]); err != nil {
				t.Fatal(err)
			}
		case words[0] == "rondo":
			if words[1] == "recover" && len(words) == 2 { // what the operator types
				words = append(words, "--yes", "--old-nodes-are-off")
			}
			env := []string{credentials.NodeConfigEnv + "=" + s.configPath()}
			p := startProcess(t, command, env, rondoBinary, words[1:]...)
			p.wait(t, timeout)
			if first := offeredCluster.FindStringSubmatch(p.stderr.String()); first != nil { // the operator's choice
				p = startProcess(t, command, env, rondoBinary, append(words[1:], "--cluster", first[1])...)
			}
			if code := p.wait(t, timeout); code != 0 {
				t.Fatalf("%s: %d\n%s%s", command, code, p.stdout, p.stderr)
			}
			fmt.Fprint(&output, p.stdout, p.stderr)
		default:
			t.Fatalf("nobody knows how to do %q here", command)
		}
	}
	return output.String()
}

// TestRecoveryPage follows backup-and-restore.md after a total loss: the newest backup is restored,
// contacts erased since then stay erased, and outgoing requests wait for rondo resume.
func TestRecoveryPage(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	acquireClusterSlot(t)
	all, backups := newTestServers(t, 2), t.TempDir()
	s := all[0]
	s.writeConfig(t, s.readConfig(t)+fmt.Sprintf("\n[backup]\nto = [%q]\n", backups))
	bootstrapSingleNode(t, s)
	for _, contact := range []string{"kept", "erased"} {
		s.requestWithRetry(t, http.MethodPut, "/v1/contacts/"+contact, `{"name":"Zyxwvut"}`).want(t, http.StatusCreated, `{}`)
	}
	s.backUp(t)
	s.requestWithRetry(t, http.MethodPost, "/v1/contacts/erased/erase", `{}`).want(t, http.StatusOK, `{}`)
	eventually(t, "the list beside the backups has who was erased", func() error {
		lists, _ := filepath.Glob(filepath.Join(backups, "rondo-removed*.json"))
		for _, list := range lists {
			if strings.Contains(readFile(t, list), `"erased"`) {
				return nil
			}
		}
		return errorText(fmt.Sprint(lists))
	})
	s.stop(t)
	if err := os.RemoveAll(s.dataDir()); err != nil {
		t.Fatal(err)
	}

	output := s.runManualSection(t, "Restore the data", backups)
	for _, want := range []string{"1 contact erased", "outgoing requests", "have been paused since"} {
		wantContains(t, output, want)
	}
	s.requestWithRetry(t, http.MethodGet, "/v1/contacts/kept", "").want(t, http.StatusOK, `{"name":"Zyxwvut"}`)
	if again := s.requestWithRetry(t, http.MethodGet, "/v1/contacts/erased", ""); strings.Contains(string(again.raw), "Zyxwvut") {
		t.Errorf("who was erased is back: %s", again.raw)
	}
	wantContains(t, s.runManualSection(t, "Resume webhooks and backups", backups), "outgoing requests are resumed")
	s.get(t, "/v1/cluster/health").want(t, http.StatusOK, `{"outgoing":{"paused":false}}`)

	s.runManualSection(t, "Roll back to a backup", backups)
	s.runManualSection(t, "Restore the data", backups)
	s.get(t, "/v1/cluster/health").want(t, http.StatusOK, `{"outgoing":{"paused":true}}`)
	s.stop(t)
}

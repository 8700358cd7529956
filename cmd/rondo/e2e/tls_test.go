package e2e

import (
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/rondohq/rondo/scripts/released"
	"github.com/rondohq/rondo/scripts/tier"
)

// An httpsClient is a client for nodes that serve HTTPS.
type httpsClient struct {
	config *tls.Config
	client *http.Client
}

// newHTTPSClient returns a client that trusts the CAs in a file.
func newHTTPSClient(t *testing.T, file string) *httpsClient {
	t.Helper()
	config := &tls.Config{RootCAs: x509.NewCertPool()}
	if !config.RootCAs.AppendCertsFromPEM([]byte(readFile(t, file))) {
		t.Fatalf("%s holds no certificate", file)
	}
	return &httpsClient{config, newContractCheckingClient(&http.Transport{TLSClientConfig: config})}
}

// A securityPage holds the commands and the settings of four sections of security.md, block by block.
type securityPage struct{ sh, toml []string }

var fencedBlock = regexp.MustCompile("(?ms)^ *```(sh|toml)\n(.*?)^ *```$")

func readSecurityPage(t *testing.T) securityPage {
	t.Helper()
	var p securityPage
	var text strings.Builder
	for _, title := range []string{"Create certificates", "Enable TLS on a running cluster", "Renew certificates manually",
		"Rotate the CA manually"} {
		text.WriteString(manualSectionText(t, "security.md", title) + "\n")
	}
	for _, block := range fencedBlock.FindAllStringSubmatch(text.String(), -1) {
		if block[1] == "sh" {
			p.sh = append(p.sh, block[2])
		} else {
			p.toml = append(p.toml, strings.NewReplacer("/etc/rondo/", "DIR/", "KEY", firstKey).Replace(block[2]))
		}
	}
	if len(p.sh) != 4 || len(p.toml) != 2 {
		t.Fatalf("these sections have %d blocks of commands and %d of settings, and this test follows 4 and 2", len(p.sh), len(p.toml))
	}
	return p
}

// parseExtraSettings reads the settings of a block.
func parseExtraSettings(toml string) extraSettings {
	table := func(name string) string {
		_, rest, _ := strings.Cut(toml, "["+name+"]\n")
		lines, _, _ := strings.Cut(rest, "\n[")
		return strings.TrimSpace(lines)
	}
	return extraSettings{table("http"), table("cluster"), table("gossip")}
}

// A tlsMigration is a cluster that follows security.md from plaintext to TLS, and the directory in which
// its certificates are created.
type tlsMigration struct {
	servers         []*testServer
	plainConfigs    []string // configurations without any TLS
	dir             string
	writer          *loadWriter
	finishedWriters []*loadWriter
	page            securityPage
}

// runShell runs commands from the page in the certificate directory.
func (s *tlsMigration) runShell(t *testing.T, commands string) {
	t.Helper()
	replacements := []string{"/etc/rondo/", s.dir + "/"}
	for k, h := range s.servers {
		replacements = append(replacements, fmt.Sprintf("10.0.0.%d:4600", k+1), strings.TrimPrefix(h.url, "https://"))
	}
	p := startProcess(t, "sh", []string{"PATH=" + filepath.Dir(rondoBinary) + ":" + os.Getenv("PATH")}, "sh", "-ec", "cd "+s.dir+"\n"+strings.NewReplacer(replacements...).Replace(commands))
	if code := p.wait(t, timeout); code != 0 {
		t.Fatalf("security.md says\n%s\nand it ends with %d\n%s%s", commands, code, p.stdout, p.stderr)
	}
}

// newTLSMigration returns an unencrypted cluster that has not been started. Each node already has its
// certificate.
func newTLSMigration(t *testing.T) *tlsMigration {
	t.Helper()
	s := &tlsMigration{servers: newTestServers(t, 3), dir: t.TempDir(), page: readSecurityPage(t)}
	s.runShell(t, s.page.sh[0])
	for _, h := range s.servers {
		s.plainConfigs = append(s.plainConfigs, h.readConfig(t))
		s.copyFilesTo(t, h, map[string]string{"ca.crt": "ca.crt", h.id + ".crt": "node.crt", h.id + ".key": "node.key"})
	}
	return s
}

func (s *tlsMigration) path(name string) string { return filepath.Join(s.dir, name) }

// copyFilesTo copies files to a node's directory, under new names.
func (s *tlsMigration) copyFilesTo(t *testing.T, h *testServer, files map[string]string) {
	t.Helper()
	for from, to := range files {
		must(t, os.WriteFile(filepath.Join(h.dir, to), []byte(readFile(t, s.path(from))), 0o600))
	}
}

// An extraSettings is what a step of the page writes into the tables of a configuration.
type extraSettings struct{ http, cluster, gossip string }

func (s *tlsMigration) configure(t *testing.T, k int, add extraSettings) {
	t.Helper()
	text := s.plainConfigs[k]
	for table, lines := range map[string]string{"[http]": add.http, "[cluster]": add.cluster, "[gossip]": add.gossip} {
		text = strings.Replace(text, table+"\n", table+"\n"+strings.ReplaceAll(lines, "DIR", s.servers[k].dir)+"\n", 1)
	}
	s.servers[k].writeConfig(t, text)
}

// rollingRestart restarts each node in turn with extra settings, under load.
func (s *tlsMigration) rollingRestart(t *testing.T, add extraSettings) {
	t.Helper()
	for k, h := range s.servers {
		s.writer.awaitMoreAcks(t, 10)
		s.configure(t, k, add)
		h.stop(t)
		h.start(t)
		h.awaitReady(t)
		h.awaitMembers(t, len(s.servers))
	}
	s.writer.awaitMoreAcks(t, 10)
}

// reloadAll makes each node in turn reload its configuration.
func (s *tlsMigration) reloadAll(t *testing.T, add extraSettings) {
	t.Helper()
	const message = "configuration reloaded"
	for k, h := range s.servers {
		s.configure(t, k, add)
		seen := strings.Count(h.allLogs(), message)
		h.process.signal(t, hangup)
		eventually(t, h.id+" has read its configuration", func() error {
			if strings.Count(h.allLogs(), message) == seen {
				return errorText(lastLines([]byte(h.allLogs()), 5))
			}
			return nil
		})
	}
	s.writer.awaitMoreAcks(t, 10)
}

// switchClientsToHTTPS makes all clients use HTTPS and trust the CAs in a file. Running clients continue
// until the new ones have had responses.
func (s *tlsMigration) switchClientsToHTTPS(t *testing.T, authorities string) {
	t.Helper()
	secure := newHTTPSClient(t, s.path(authorities))
	for _, h := range s.servers {
		h.url, h.https = strings.Replace(h.url, "http://", "https://", 1), secure
	}
	old := s.writer
	s.finishedWriters = append(s.finishedWriters, old)
	s.writer = startLoadWriter(t, clientsOf(s.servers), fmt.Sprintf("w%d.", len(s.finishedWriters)), writerPause)
	s.writer.awaitMoreAcks(t, 10)
	old.finish(t)
}

const (
	firstKey  = "MDEyMzQ1Njc4OTAxMjM0NTY3ODkwMTIzNDU2Nzg5MDE="
	secondKey = "YWJjZGVmZ2hpamFiY2RlZmdoaWphYmNkZWZnaGlqYWI="
)

// TestMigrationToTLS follows security.md: a cluster moves from plaintext to TLS under load, then rotates
// its CA and its gossip key. No request may fail, and every acknowledged write must exist exactly once at
// the end.
func TestMigrationToTLS(t *testing.T) {
	tier.Require(t, tier.All)
	t.Parallel()
	acquireClusterSlot(t)
	s := newTLSMigration(t)
	startAll(t, s.servers, 0, 1, 2)
	s.writer = startLoadWriter(t, clientsOf(s.servers), "w0.", writerPause)
	add := parseExtraSettings(s.page.toml[0])
	s.rollingRestart(t, add)
	s.switchClientsToHTTPS(t, "ca.crt")
	s.runShell(t, s.page.sh[1])

	const optional = "tls = \"optional\""
	add.http = strings.Replace(add.http, optional, "", 1)
	add.cluster = strings.Replace(add.cluster, optional, "tls = \"required\"", 1)
	add.gossip = parseExtraSettings(s.page.toml[1]).gossip
	s.rollingRestart(t, add)
	add.gossip = strings.Replace(add.gossip, "encrypt = \"optional\"", "", 1)
	s.rollingRestart(t, add)
	s.wantEncrypted(t)

	s.runShell(t, s.page.sh[2])
	s.copyFilesTo(t, s.servers[0], map[string]string{"n1.crt": "node.crt", "n1.key": "node.key"})
	s.reloadAll(t, add)
	s.rotateCA(t, add)
	for _, keys := range []string{
		`secret_key = "` + firstKey + `"` + "\n" + `accept_keys = ["` + secondKey + `"]`,
		`secret_key = "` + secondKey + `"` + "\n" + `accept_keys = ["` + firstKey + `"]`,
		`secret_key = "` + secondKey + `"`,
	} {
		add.gossip = keys
		s.reloadAll(t, add)
	}
	s.rollingRestart(t, add) // drops all of the old settings
	s.wantEncrypted(t)
	for _, w := range append(s.finishedWriters, s.writer) {
		w.finish(t)
	}
	for _, w := range append(s.finishedWriters, s.writer) {
		w.wantAcksDurable(t, clientsOf(s.servers), w.acks, false)
	}
	stopAll(t, s.servers)
}

// TestTLSNodesWorkWithOldRelease checks that nodes with certificates use plaintext with a node of the newest
// release that has none, whichever node leads.
func TestTLSNodesWorkWithOldRelease(t *testing.T) {
	tier.Require(t, tier.All)
	t.Parallel()
	r := released.Newest()
	acquireClusterSlot(t)
	s := newTLSMigration(t)
	s.servers[0].useBinary(releasedBinary(t, r))
	add := parseExtraSettings(s.page.toml[0])
	for k := range s.servers[1:] {
		s.configure(t, k+1, extraSettings{cluster: add.cluster, gossip: add.gossip})
	}
	startAll(t, s.servers, 0, 1, 2)
	s.writer = startLoadWriter(t, clientsOf(s.servers), "w.", writerPause)
	for k := range s.servers {
		transferLeadership(t, s.servers, k)
		s.writer.awaitMoreAcks(t, 10)
	}
	s.writer.wantAcksDurable(t, clientsOf(s.servers), s.writer.finish(t), false)
	stopAll(t, s.servers)
}

// rotateCA switches to a new CA without restarting any node: trust both CAs, sign with the new one, then
// stop trusting the old one.
func (s *tlsMigration) rotateCA(t *testing.T, now extraSettings) {
	t.Helper()
	exchange := func(files func(h *testServer) map[string]string) {
		for _, h := range s.servers {
			s.copyFilesTo(t, h, files(h))
		}
		s.reloadAll(t, now)
	}
	s.runShell(t, s.page.sh[3])
	exchange(func(*testServer) map[string]string { return map[string]string{"both.crt": "ca.crt"} })
	s.switchClientsToHTTPS(t, "both.crt")
	for _, h := range s.servers {
		s.runShell(t, "rondo tls node "+h.id+" --dir new --host 127.0.0.1")
	}
	exchange(func(h *testServer) map[string]string {
		return map[string]string{"new/" + h.id + ".crt": "node.crt", "new/" + h.id + ".key": "node.key"}
	})
	exchange(func(*testServer) map[string]string { return map[string]string{"new/ca.crt": "ca.crt"} })
	for _, h := range s.servers {
		response, err := newHTTPSClient(t, s.path("new/ca.crt")).client.Get(h.url + "/livez")
		if err != nil {
			t.Errorf("%s still shows what the old authority has signed: %v", h.id, err)
			continue
		}
		must(t, response.Body.Close())
	}
}

// wantEncrypted checks that each node reports encryption and accepts no plaintext connection.
func (s *tlsMigration) wantEncrypted(t *testing.T) {
	t.Helper()
	for _, h := range s.servers {
		if ready := string(h.get(t, "/readyz?verbose").raw); !strings.Contains(ready, "API TLS, cluster port TLS, gossip encrypted") {
			t.Errorf("%s says\n%s", h.id, ready)
		}
		for _, port := range []string{"http", "cluster"} {
			_, value, _ := strings.Cut(string(h.get(t, "/metrics").raw), `rondo_tls_certificate_expiry_timestamp_seconds{port="`+port+`"} `)
			value, _, _ = strings.Cut(value, "\n")
			expires, err := strconv.ParseFloat(value, 64)
			if left := time.Until(time.Unix(int64(expires), 0)); err != nil || left < 364*24*time.Hour || left > 367*24*time.Hour {
				t.Errorf("%s measures %q for the expiry of %s", h.id, value, port)
			}
		}
	}
	h := s.servers[0]
	plain := strings.Replace(h.url, "https://", "http://", 1)
	for _, c := range []struct {
		args []string
		code int
		want string
	}{
		{[]string{"cluster", "status", "--server", h.url}, 1, "with --tls-ca or RONDO_TLS_CA"},
		{[]string{"agent", "list", "--server", h.url}, 1, "with --tls-ca or RONDO_TLS_CA"},
		{[]string{"agent", "list", "--server", plain}, 2, "use https:// instead of http://"},
		{[]string{"agent", "list", "--server", h.url, "--tls-ca", "/no/ca.crt"}, 2, "--tls-ca: /no/ca.crt"},
		{[]string{"cluster", "status", "--check", "--server", h.url, "--tls-ca", filepath.Join(h.dir, "ca.crt")}, 0, ""},
		{[]string{"agent", "list", "--server", h.url, "--tls-ca", filepath.Join(h.dir, "ca.crt")}, 0, ""},
		{[]string{"snapshot", "save", filepath.Join(t.TempDir(), "saved"), "--server", h.url, "--tls-ca", filepath.Join(h.dir, "ca.crt")}, 0, ""},
		{[]string{"events", "--after", "0", "--count", "1", "--server", h.url, "--tls-ca", filepath.Join(h.dir, "ca.crt")}, 0, ""},
	} {
		code, _, problem := runRondo(t, c.args...)
		if code != c.code || !strings.Contains(problem, c.want) {
			t.Errorf("rondo %v ends with %d and says\n%s\nwant %d: %s", c.args, code, problem, c.code, c.want)
		}
	}
}

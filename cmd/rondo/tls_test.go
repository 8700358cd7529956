package main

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
)

// An https is how a test calls nodes that speak it.
type https struct {
	config *tls.Config
	client *http.Client
}

// trusting returns an https that believes the authorities in a file.
func trusting(t *testing.T, file string) *https {
	t.Helper()
	config := &tls.Config{RootCAs: x509.NewCertPool()}
	if !config.RootCAs.AppendCertsFromPEM([]byte(read(t, file))) {
		t.Fatalf("%s holds no certificate", file)
	}
	return &https{config, documented(&http.Transport{TLSClientConfig: config})}
}

// A page holds the commands and the settings of four sections of security.md, block by block.
type page struct{ sh, toml []string }

var fenced = regexp.MustCompile("(?ms)^ *```(sh|toml)\n(.*?)^ *```$")

func readPage(t *testing.T) page {
	t.Helper()
	var p page
	var text strings.Builder
	for _, title := range []string{"Create certificates", "Enable TLS on a running cluster", "Renew certificates manually", "Rotate the CA manually"} { //tidy:wording headings of the manual
		text.WriteString(textUnder(t, "security.md", title) + "\n")
	}
	for _, block := range fenced.FindAllStringSubmatch(text.String(), -1) {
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

// additionOf reads the settings of a block.
func additionOf(toml string) addition {
	table := func(name string) string {
		_, rest, _ := strings.Cut(toml, "["+name+"]\n")
		lines, _, _ := strings.Cut(rest, "\n[")
		return strings.TrimSpace(lines)
	}
	return addition{table("http"), table("cluster"), table("gossip")}
}

// A site is a cluster and the place where its certificates are made: what security.md
// leads from plain to encrypted.
type site struct {
	hosts  []*host
	plain  []string // configurations without any TLS
	dir    string
	writer *writer
	before []*writer // have finished
	page   page
}

// sh runs commands of the page where the certificates are made.
func (s *site) sh(t *testing.T, commands string) {
	t.Helper()
	places := []string{"/etc/rondo/", s.dir + "/"}
	for k, h := range s.hosts {
		places = append(places, fmt.Sprintf("10.0.0.%d:4600", k+1), strings.TrimPrefix(h.url, "https://"))
	}
	p := start(t, "sh", []string{"PATH=" + filepath.Dir(rondo) + ":" + os.Getenv("PATH")}, "sh", "-ec", "cd "+s.dir+"\n"+strings.NewReplacer(places...).Replace(commands))
	if code := p.wait(t, timeout); code != 0 {
		t.Fatalf("security.md says\n%s\nand it ends with %d\n%s%s", commands, code, p.stdout, p.stderr)
	}
}

// newSite is a cluster that is not encrypted, and has not been started. Each node has its
// certificate already.
func newSite(t *testing.T) *site {
	t.Helper()
	s := &site{hosts: servers(t, 3), dir: t.TempDir(), page: readPage(t)}
	s.sh(t, s.page.sh[0])
	for _, h := range s.hosts {
		s.plain = append(s.plain, h.file(t))
		s.copyTo(t, h, map[string]string{"ca.crt": "ca.crt", h.id + ".crt": "node.crt", h.id + ".key": "node.key"})
	}
	return s
}

func (s *site) file(name string) string { return filepath.Join(s.dir, name) }

// copyTo puts files on the machine of a node, under other names.
func (s *site) copyTo(t *testing.T, h *host, files map[string]string) {
	t.Helper()
	for from, to := range files {
		must(t, os.WriteFile(filepath.Join(h.dir, to), []byte(read(t, s.file(from))), 0o600))
	}
}

// An addition is what a step of the page writes into the tables of a configuration.
type addition struct{ http, cluster, gossip string }

func (s *site) configure(t *testing.T, k int, add addition) {
	t.Helper()
	text := s.plain[k]
	for table, lines := range map[string]string{"[http]": add.http, "[cluster]": add.cluster, "[gossip]": add.gossip} {
		text = strings.Replace(text, table+"\n", table+"\n"+strings.ReplaceAll(lines, "DIR", s.hosts[k].dir)+"\n", 1)
	}
	s.hosts[k].configure(t, text)
}

// restart has every node start with more settings, one after the other, under load.
func (s *site) restart(t *testing.T, add addition) {
	t.Helper()
	for k, h := range s.hosts {
		s.writer.awaitMore(t, 10)
		s.configure(t, k, add)
		h.stop(t)
		h.start(t)
		h.awaitReady(t)
		h.awaitMembers(t, len(s.hosts))
	}
	s.writer.awaitMore(t, 10)
}

// reload has every node read its configuration again, one after the other.
func (s *site) reload(t *testing.T, add addition) {
	t.Helper()
	const says = "configuration reloaded"
	for k, h := range s.hosts {
		s.configure(t, k, add)
		seen := strings.Count(h.log(), says)
		h.running.signal(t, hangup)
		eventually(t, h.id+" has read its configuration", func() error {
			if strings.Count(h.log(), says) == seen {
				return errorText(lastLines([]byte(h.log()), 5))
			}
			return nil
		})
	}
	s.writer.awaitMore(t, 10)
}

// changeClients has all clients speak https from now on, and believe the authorities in a
// file. Those that call already go on until the new ones have been answered.
func (s *site) changeClients(t *testing.T, authorities string) {
	t.Helper()
	secure := trusting(t, s.file(authorities))
	for _, h := range s.hosts {
		h.url, h.https = strings.Replace(h.url, "http://", "https://", 1), secure
	}
	old := s.writer
	s.before = append(s.before, old)
	s.writer = startWriter(t, nodesOf(s.hosts), fmt.Sprintf("w%d.", len(s.before)), writerPause)
	s.writer.awaitMore(t, 10)
	old.finish(t)
}

const (
	firstKey  = "MDEyMzQ1Njc4OTAxMjM0NTY3ODkwMTIzNDU2Nzg5MDE="
	secondKey = "YWJjZGVmZ2hpamFiY2RlZmdoaWphYmNkZWZnaGlqYWI="
)

// TestFromPlainToEncrypted follows security.md: a cluster goes from plain to encrypted
// under load, then changes its authority and its gossip key. No call fails, and what was
// acknowledged is there at the end, once.
func TestFromPlainToEncrypted(t *testing.T) {
	isLong(t)
	t.Parallel()
	takeSlot(t)
	s := newSite(t)
	startAll(t, s.hosts, 0, 1, 2)
	s.writer = startWriter(t, nodesOf(s.hosts), "w0.", writerPause)
	add := additionOf(s.page.toml[0])
	s.restart(t, add)
	s.changeClients(t, "ca.crt")
	s.sh(t, s.page.sh[1])

	const optional = "tls = \"optional\""
	add.http = strings.Replace(add.http, optional, "", 1)
	add.cluster = strings.Replace(add.cluster, optional, "tls = \"required\"", 1)
	add.gossip = additionOf(s.page.toml[1]).gossip
	s.restart(t, add)
	add.gossip = strings.Replace(add.gossip, "encrypt = \"optional\"", "", 1)
	s.restart(t, add)
	s.wantEncrypted(t)

	s.sh(t, s.page.sh[2])
	s.copyTo(t, s.hosts[0], map[string]string{"n1.crt": "node.crt", "n1.key": "node.key"})
	s.reload(t, add)
	s.changeAuthority(t, add)
	for _, keys := range []string{
		`secret_key = "` + firstKey + `"` + "\n" + `accept_keys = ["` + secondKey + `"]`,
		`secret_key = "` + secondKey + `"` + "\n" + `accept_keys = ["` + firstKey + `"]`,
		`secret_key = "` + secondKey + `"`,
	} {
		add.gossip = keys
		s.reload(t, add)
	}
	s.restart(t, add) // with nothing left of what was before
	s.wantEncrypted(t)
	for _, w := range append(s.before, s.writer) {
		w.finish(t)
	}
	for _, w := range append(s.before, s.writer) {
		w.wantKept(t, nodesOf(s.hosts), w.acks, false)
	}
	stopAll(t, s.hosts)
}

// TestReleaseBesideTLS: nodes that have certificates speak plain with one of a release,
// which knows no TLS, whoever leads.
func TestReleaseBesideTLS(t *testing.T) {
	isLong(t)
	t.Parallel()
	for _, r := range besideToday() {
		t.Run(r.Name(), func(t *testing.T) {
			t.Parallel()
			takeSlot(t)
			s := newSite(t)
			s.hosts[0].run(releasedBinary(t, r))
			add := additionOf(s.page.toml[0])
			for k := range s.hosts[1:] {
				s.configure(t, k+1, addition{cluster: add.cluster, gossip: add.gossip})
			}
			startAll(t, s.hosts, 0, 1, 2)
			s.writer = startWriter(t, nodesOf(s.hosts), "w.", writerPause)
			for k := range s.hosts {
				lead(t, s.hosts, k)
				s.writer.awaitMore(t, 10)
			}
			s.writer.wantKept(t, nodesOf(s.hosts), s.writer.finish(t), false)
			stopAll(t, s.hosts)
		})
	}
}

// changeAuthority goes over to a new one: first both are believed, then the new one signs,
// then the old one is believed no more. No node is restarted.
func (s *site) changeAuthority(t *testing.T, now addition) {
	t.Helper()
	exchange := func(files func(h *host) map[string]string) {
		for _, h := range s.hosts {
			s.copyTo(t, h, files(h))
		}
		s.reload(t, now)
	}
	s.sh(t, s.page.sh[3])
	exchange(func(*host) map[string]string { return map[string]string{"both.crt": "ca.crt"} })
	s.changeClients(t, "both.crt")
	for _, h := range s.hosts {
		s.sh(t, "rondo tls node "+h.id+" --dir new --host 127.0.0.1")
	}
	exchange(func(h *host) map[string]string {
		return map[string]string{"new/" + h.id + ".crt": "node.crt", "new/" + h.id + ".key": "node.key"}
	})
	exchange(func(*host) map[string]string { return map[string]string{"new/ca.crt": "ca.crt"} })
	for _, h := range s.hosts {
		answer, err := trusting(t, s.file("new/ca.crt")).client.Get(h.url + "/livez")
		if err != nil {
			t.Errorf("%s still shows what the old authority has signed: %v", h.id, err)
			continue
		}
		must(t, answer.Body.Close())
	}
}

// wantEncrypted checks what a node says of itself, and that it speaks with nobody in plain.
func (s *site) wantEncrypted(t *testing.T) {
	t.Helper()
	for _, h := range s.hosts {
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
	h := s.hosts[0]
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
		code, _, complaint := run(t, c.args...)
		if code != c.code || !strings.Contains(complaint, c.want) {
			t.Errorf("rondo %v ends with %d and says\n%s\nwant %d: %s", c.args, code, complaint, c.code, c.want)
		}
	}
}

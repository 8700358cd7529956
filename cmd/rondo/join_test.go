package main

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/rondohq/rondo/cluster/wire"
	"github.com/rondohq/rondo/cmd/rondo/internal/pki"
	"github.com/rondohq/rondo/cmd/rondo/internal/tlsfiles"
	"github.com/rondohq/rondo/httpapi/client"
)

// A joiner is a directory and three ports that stand for a machine without systemd.
type joiner struct {
	t            *testing.T
	id, dir, api string
	port         int
}

func joiners(t *testing.T, count int) (all []joiner) {
	takeSlot(t)
	base := freePorts(t)
	for k := range count {
		j := joiner{t, fmt.Sprint("n", k+1), t.TempDir(), portAt(base, k, 0), base + portStep*k}
		if err := os.WriteFile(j.file("rondo.toml"), []byte("[cluster]\nstable_ms = 100\n"), 0o600); err != nil {
			t.Fatal(err)
		}
		t.Cleanup(j.kill)
		all = append(all, j)
	}
	return all
}

func (j joiner) file(name string) string { return filepath.Join(j.dir, name) }

// rondo runs a command on the machine, checks its exit code and returns its output.
func (j joiner) rondo(code int, args ...string) (stdout, stderr string) {
	j.t.Helper()
	if args[0] == "init" || args[0] == "join" {
		args = append([]string{args[0], "--address", "127.0.0.1", "--port", strconv.Itoa(j.port), "--node-id", j.id}, args[1:]...)
	}
	p := start(j.t, "rondo "+args[0], []string{"RONDO_NODE_CONFIG=" + j.file("rondo.toml")}, rondo, args...)
	if got := p.wait(j.t, timeout); got != code {
		j.t.Fatalf("rondo %s on %s exits with %d, want %d:\n%s%s", strings.Join(args, " "), j.id, got, code, p.stdout, p.stderr)
	}
	return p.stdout.String(), p.stderr.String()
}

func (j joiner) fails(want string, args ...string) {
	j.t.Helper()
	if _, said := j.rondo(1, args...); !strings.Contains(said, want) {
		j.t.Errorf("rondo %s says %q, want %q", args[0], said, want)
	}
}

// kill ends the machine's node, if it runs.
func (j joiner) kill() {
	for pid := range running(j.dir) {
		_ = syscall.Kill(pid, syscall.SIGKILL) // it may have ended since
		eventually(j.t, j.id+" stops", func() error {
			if alive(pid) {
				return errors.New("it runs")
			}
			return nil
		})
	}
}

// A printedToken is the JSON output of rondo init or rondo join-token create.
type printedToken struct {
	Token string
	First string `json:"join_token"`
	Link  string `json:"sign_in_link"`
}

func (j joiner) token(args ...string) (made printedToken) {
	j.t.Helper()
	out, _ := j.rondo(0, append(args, "-o", "json")...)
	if err := json.Unmarshal([]byte(out), &made); err != nil {
		j.t.Fatal(err)
	}
	return made
}

func (j joiner) awaitVoters(want int) {
	j.t.Helper()
	eventually(j.t, "the nodes vote", func() error {
		if out, _ := j.rondo(0, "cluster", "status", "-o", "json"); strings.Count(strings.ReplaceAll(out, " ", ""), `"role":"voter"`) != want {
			return errors.New(out)
		}
		return nil
	})
}

func (j joiner) credentials() *tlsfiles.Reading {
	j.t.Helper()
	at := func(name string) tlsfiles.File { return tlsfiles.File{Path: j.file("tls/" + name)} }
	r, err := tlsfiles.Files{Certificate: at("node.crt"), Key: at("node.key"), Authorities: at("ca.crt")}.Read(time.Now())
	if err != nil {
		j.t.Fatal(err)
	}
	return r
}

// TestInitAndJoin follows a cluster from rondo init through the loss of its first machine to a
// recovery and a restore.
func TestInitAndJoin(t *testing.T) {
	isLong(t)
	t.Parallel()
	all := joiners(t, 5)
	n1, n2, n3, n4, other := all[0], all[1], all[2], all[3], all[4]
	made := n1.token("init", "--host", "rondo.example.com")
	n1.rondo(0, "init") // a repeat changes nothing
	n1.rondo(0, "connector", "key")
	foreign := initAfterFailure(other)

	n2.fails(other.api, "join", other.api, "--token", made.First)
	n2.fails("already a member", "join", n1.api, "--token", made.First, "--node-id", "n1")
	n2.fails("use the API port", "join", fmt.Sprint("127.0.0.1:", n1.port+1), "--token", made.First)
	n2.rondo(0, "join", n1.api, "--token", made.First, "--no-start")
	n2.rondo(0, "join", n1.api, "--token", made.First)
	n2.rondo(0, "join", n1.api, "--token", made.First) // a repeat changes nothing
	n2.fails("of another cluster", "join", other.api, "--token", foreign)
	n2.fails("is still running", "join", other.api, "--token", foreign, "--replace", "--data-dir", n2.file("elsewhere"))
	other.kill()
	n3.rondo(0, "join", n2.api, "--token", made.First)
	n4.fails("no uses left", "join", n1.api, "--token", made.First)
	n1.awaitVoters(3)
	wantAdmin(n3, made.Link)
	if err := n3.credentials().Certificate.Leaf.VerifyHostname("rondo.example.com"); err != nil {
		t.Error(err)
	}
	if read(t, n3.file("data/secrets.key")) != read(t, n1.file("data/secrets.key")) {
		t.Error("n3 lacks the encryption key for secrets")
	}
	wantNoKeysInData(n1)

	// The first machine is lost, and n3 was off until after its certificate expired.
	wantAccess(n1, n2, true)
	n1.kill()
	n2.rondo(0, "cluster", "remove", "n1", "--yes")
	wantAccess(n1, n2, false)
	n3.kill()
	expire(n3)
	n3.rondo(0, "join", n2.api, "--token", made.First) // starts the node
	if left := time.Until(n3.credentials().Certificate.Leaf.NotAfter); left < 89*24*time.Hour {
		t.Errorf("the certificate of n3 is valid for %s", left)
	}
	revoked := n3.token("join-token", "create", "mistake")
	n2.rondo(0, "join-token", "revoke", "mistake")
	n4.fails("was revoked", "join", n3.api, "--token", revoked.Token)
	fresh := n3.token("join-token", "create", "second").Token
	n1.fails("must join again with --replace", "join", n3.api, "--token", fresh)
	n1.kill()
	n1.fails("cannot be used again", "join", n3.api, "--token", fresh, "--replace")
	n1.rondo(0, "join", n3.api, "--token", fresh, "--replace", "--node-id", "n5")
	n1.awaitVoters(3)
	if list, _ := n1.rondo(0, "join-token", "list"); strings.Count(list, "used up") != 2 || !strings.Contains(list, "n5") {
		t.Errorf("the join tokens are:\n%s", list)
	}

	// The removed node stays out of a recovered cluster, and of a restored one.
	n2.rondo(0, "snapshot", "save", n4.file("saved.snapshot"))
	for _, j := range all {
		j.kill()
	}
	if next, _ := n2.rondo(0, "recover", "--yes", "--old-nodes-are-off"); !strings.Contains(next, "join-token create") {
		t.Errorf("the next steps do not use rondo join:\n%s", next)
	}
	n4.rondo(0, "init", "--no-start")
	n4.rondo(0, "restore", n4.file("saved.snapshot"), "--replace", "--without-removals")
	for _, j := range []joiner{n2, n4} {
		j.rondo(0, "init") // starts the node
		n3.fails("cannot be used again", "join", j.api, "--token", j.token("join-token", "create").Token, "--replace", "--node-id", "n1")
	}

	// The recovered cluster has the old CA, but joining it must not start a node of the old cluster.
	again := n2.token("join-token", "create").Token
	n3.fails("same CA", "join", n2.api, "--token", again)
	if len(running(n3.dir)) > 0 {
		t.Error("the node of the old cluster was started")
	}
	n3.rondo(0, "join", n2.api, "--token", again, "--replace")
}

// initAfterFailure creates a cluster with the operator's own CA, at the second attempt, and returns
// its join token.
func initAfterFailure(j joiner) string {
	j.rondo(0, "tls", "ca", "--dir", j.file("own"))
	args := []string{"init", "--ca-cert", j.file("own/ca.crt"), "--ca-key", j.file("own/ca.key")}
	configure := func(text string) {
		if err := os.WriteFile(j.file("rondo.toml"), []byte(text), 0o600); err != nil {
			j.t.Fatal(err)
		}
	}
	configure("log_level = 'loud'\n")
	j.fails(`log_level is "loud"`, args...)
	configure("")
	made := j.token(args...)
	if read(j.t, j.file("tls/ca.crt")) != read(j.t, j.file("own/ca.crt")) {
		j.t.Error("the cluster does not use the given CA")
	}
	return made.First
}

// wantAdmin checks that the API needs a token, and that the sign-in link gives an admin's session.
func wantAdmin(j joiner, link string) {
	options := client.Options{Servers: []string{"https://" + j.api}, TLS: &tls.Config{RootCAs: j.credentials().Authorities}}
	call := func(method, path string, body, out any) error {
		api, err := client.New(options)
		if err == nil {
			defer api.Close()
			_, err = api.Do(j.t.Context(), method, path, body, out)
		}
		return err
	}
	if err := call(http.MethodGet, "/v1/tokens", nil, nil); client.CodeOf(err) != "not_signed_in" {
		j.t.Errorf("a request without a token: %v", err)
	}
	var session struct{ Secret string }
	_, secret, _ := strings.Cut(link, "#")
	err := call(http.MethodPost, "/v1/password", map[string]string{"secret": secret, "password": "twelve and more"}, &session)
	options.Token = session.Secret
	if err := errors.Join(err, call(http.MethodGet, "/v1/tokens", nil, nil)); err != nil {
		j.t.Error(err)
	}
}

// wantNoKeysInData checks the data directory, a snapshot and a debug bundle for private keys.
func wantNoKeysInData(j joiner) {
	j.rondo(0, "snapshot", "save", j.file("data/saved.snapshot"))
	j.rondo(0, "debug", "--seconds", "1", "--file", j.file("debug.tar.gz"))
	if p := start(j.t, "tar", nil, "tar", "--extract", "--file", j.file("debug.tar.gz"), "--directory", j.file("data")); p.wait(j.t, timeout) != 0 {
		j.t.Fatal(p.stderr)
	}
	var secrets []string
	for _, name := range []string{"tls/ca.key", "tls/node.key"} {
		secrets = append(secrets, strings.Split(read(j.t, j.file(name)), "\n")[2])
	}
	err := filepath.WalkDir(j.file("data"), func(path string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() || d.Name() == "reserve" {
			return err
		}
		text, _ := os.ReadFile(path) // the running node may have deleted it
		if strings.Contains(string(text), secrets[0]) || strings.Contains(string(text), secrets[1]) {
			j.t.Errorf("%s contains a private key", path)
		}
		return nil
	})
	if err != nil {
		j.t.Error(err)
	}
}

// wantAccess checks whether the certificate of from lets it read the ids of to's encryption keys,
// under its own id. It must never work under another name in the certificate.
func wantAccess(from, to joiner, want bool) {
	r := from.credentials()
	for id, want := range map[string]bool{from.id: want, "localhost": false} {
		pool, err := wire.NewPool(wire.Options{NodeID: id, TLS: &wire.TLS{Required: true, Credentials: func() (*tls.Certificate, *x509.CertPool) {
			return r.Certificate, r.Authorities
		}}})
		if err != nil {
			from.t.Fatal(err)
		}
		eventually(from.t, fmt.Sprintf("access as %s is %v", id, want), func() error {
			ctx, cancel := context.WithTimeout(from.t.Context(), 5*time.Second)
			defer cancel()
			reply, err := pool.Call(ctx, fmt.Sprint("127.0.0.1:", to.port+1), wire.Frame{Kind: wire.Question, Payload: []byte("w")})
			said := fmt.Sprint(err, " ", reply.ErrorText)
			if want && len(reply.Payload) > 0 || !want && (strings.Contains(said, "was removed") || strings.Contains(said, wire.ErrWrongCertificate.Error())) {
				return nil
			}
			return errors.New(said)
		})
		_ = pool.Close()
	}
}

// expire replaces a stopped node's certificate with one that was issued a year ago.
func expire(j joiner) {
	ca, err := pki.ReadAuthority(j.file("tls/ca.crt"), j.file("tls/ca.key"))
	if err != nil {
		j.t.Fatal(err)
	}
	old, err := ca.SignNode(j.id, nil, j.credentials().Certificate.Leaf.PublicKey, time.Now().AddDate(-1, 0, 0))
	if err == nil {
		err = pki.WriteFile(j.file("tls/node.crt"), pki.EncodeCertificates(old, ca.Certificate), pki.Public)
	}
	if err != nil {
		j.t.Fatal(err)
	}
}

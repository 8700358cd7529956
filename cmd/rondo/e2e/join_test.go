package e2e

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
	"github.com/rondohq/rondo/scripts/tier"
)

// A joinMachine is a directory and three ports that stand for a machine without systemd.
type joinMachine struct {
	t            *testing.T
	id, dir, api string
	port         int
}

func newJoinMachines(t *testing.T, count int) (all []joinMachine) {
	acquireClusterSlot(t)
	base := allocatePortRange(t)
	for k := range count {
		j := joinMachine{t, fmt.Sprint("n", k+1), t.TempDir(), portAt(base, k, 0), base + portStep*k}
		if err := os.WriteFile(j.path("rondo.toml"), []byte("[cluster]\nstable_ms = 100\n"), 0o600); err != nil {
			t.Fatal(err)
		}
		t.Cleanup(j.kill)
		all = append(all, j)
	}
	return all
}

func (j joinMachine) path(name string) string { return filepath.Join(j.dir, name) }

// runRondo runs a command on the machine, checks its exit code and returns its output.
func (j joinMachine) runRondo(code int, args ...string) (stdout, stderr string) {
	j.t.Helper()
	if args[0] == "init" || args[0] == "join" {
		args = append([]string{args[0], "--address", "127.0.0.1", "--port", strconv.Itoa(j.port), "--node-id", j.id}, args[1:]...)
	}
	env := []string{"RONDO_NODE_CONFIG=" + j.path("rondo.toml")}
	if args[0] == "cluster" && args[1] == "url" {
		env = append(env, "HTTPS_PROXY=http://"+j.api) // so that the probe of a new URL stays on this machine
	}
	p := startProcess(j.t, "rondo "+args[0], env, rondoBinary, args...)
	if got := p.wait(j.t, timeout); got != code {
		j.t.Fatalf("rondo %s on %s exits with %d, want %d:\n%s%s", strings.Join(args, " "), j.id, got, code, p.stdout, p.stderr)
	}
	return p.stdout.String(), p.stderr.String()
}

func (j joinMachine) wantCommandFails(want string, args ...string) {
	j.t.Helper()
	if _, output := j.runRondo(1, args...); !strings.Contains(output, want) {
		j.t.Errorf("rondo %s says %q, want %q", args[0], output, want)
	}
}

// kill ends the machine's node, if it runs.
func (j joinMachine) kill() {
	for pid := range findProcesses(j.dir) {
		_ = syscall.Kill(pid, syscall.SIGKILL) // it may have ended since
		eventually(j.t, j.id+" stops", func() error {
			if isProcessAlive(pid) {
				return errors.New("it runs")
			}
			return nil
		})
	}
}

// A joinTokenOutput is the JSON output of rondo init or rondo join-token create.
type joinTokenOutput struct {
	Token string
	First string `json:"join_token"`
	Link  string `json:"sign_in_link"`
}

func (j joinMachine) runForJoinToken(args ...string) (created joinTokenOutput) {
	j.t.Helper()
	out, _ := j.runRondo(0, append(args, "-o", "json")...)
	if err := json.Unmarshal([]byte(out), &created); err != nil {
		j.t.Fatal(err)
	}
	return created
}

func (j joinMachine) awaitVoters(want int) {
	j.t.Helper()
	eventually(j.t, "the nodes vote", func() error {
		if out, _ := j.runRondo(0, "cluster", "status", "-o", "json"); strings.Count(strings.ReplaceAll(out, " ", ""), `"role":"voter"`) != want {
			return errors.New(out)
		}
		return nil
	})
}

func (j joinMachine) credentials() *tlsfiles.Credentials {
	j.t.Helper()
	at := func(name string) tlsfiles.File { return tlsfiles.File{Path: j.path("tls/" + name)} }
	r, err := tlsfiles.Files{Certificate: at("node.crt"), Key: at("node.key"), CA: at("ca.crt")}.Read(time.Now())
	if err != nil {
		j.t.Fatal(err)
	}
	return r
}

// TestInitAndJoin follows a cluster from rondo init through the loss of its first machine to a
// recovery and a restore.
func TestInitAndJoin(t *testing.T) {
	tier.Require(t, tier.All)
	t.Parallel()
	all := newJoinMachines(t, 5)
	n1, n2, n3, n4, other := all[0], all[1], all[2], all[3], all[4]
	created := n1.runForJoinToken("init", "--host", "rondo.example.com")
	n1.runRondo(0, "init") // a repeat changes nothing
	n1.runRondo(0, "connector", "key")
	foreign := initAfterFailure(other)

	n2.wantCommandFails(other.api, "join", other.api, "--token", created.First)
	n2.wantCommandFails("already a member", "join", n1.api, "--token", created.First, "--node-id", "n1")
	n2.wantCommandFails("use the API port", "join", fmt.Sprint("127.0.0.1:", n1.port+1), "--token", created.First)
	n2.runRondo(0, "join", n1.api, "--token", created.First, "--no-start")
	n2.runRondo(0, "join", n1.api, "--token", created.First)
	n2.runRondo(0, "join", n1.api, "--token", created.First) // a repeat changes nothing
	n2.wantCommandFails("of another cluster", "join", other.api, "--token", foreign)
	n2.wantCommandFails("is still running", "join", other.api, "--token", foreign, "--replace", "--data-dir", n2.path("elsewhere"))
	other.kill()
	n3.runRondo(0, "join", n2.api, "--token", created.First)
	n4.wantCommandFails("no uses left", "join", n1.api, "--token", created.First)
	n1.awaitVoters(3)
	wantAdminSignIn(n3, created.Link)
	if err := n3.credentials().Certificate.Leaf.VerifyHostname("rondo.example.com"); err != nil {
		t.Error(err)
	}
	if readFile(t, n3.path("data/secrets.key")) != readFile(t, n1.path("data/secrets.key")) {
		t.Error("n3 lacks the encryption key for secrets")
	}
	wantNoKeysInData(n1)

	// The first machine is lost, and n3 was off until after its certificate expired.
	wantClusterPortAccess(n1, n2, true)
	n1.kill()
	n2.runRondo(0, "cluster", "remove", "n1", "--yes")
	wantClusterPortAccess(n1, n2, false)
	n3.kill()
	expireCertificate(n3)
	n3.runRondo(0, "join", n2.api, "--token", created.First) // starts the node
	if left := time.Until(n3.credentials().Certificate.Leaf.NotAfter); left < 89*24*time.Hour {
		t.Errorf("the certificate of n3 is valid for %s", left)
	}
	revoked := n3.runForJoinToken("join-token", "create", "mistake")
	n2.runRondo(0, "join-token", "delete", "mistake")
	n4.wantCommandFails("was revoked", "join", n3.api, "--token", revoked.Token)
	fresh := n3.runForJoinToken("join-token", "create", "second").Token
	n1.wantCommandFails("must join again with --replace", "join", n3.api, "--token", fresh)
	n1.kill()
	n1.wantCommandFails("cannot be used again", "join", n3.api, "--token", fresh, "--replace")
	n1.runRondo(0, "join", n3.api, "--token", fresh, "--replace", "--node-id", "n5")
	n1.awaitVoters(3)
	if list, _ := n1.runRondo(0, "join-token", "list"); strings.Count(list, "used up") != 2 || !strings.Contains(list, "n5") {
		t.Errorf("the join tokens are:\n%s", list)
	}

	// The removed node stays out of a recovered cluster, and of a restored one.
	n2.runRondo(0, "snapshot", "save", n4.path("saved.snapshot"))
	for _, j := range all {
		j.kill()
	}
	if next, _ := n2.runRondo(0, "recover", "--yes", "--old-nodes-are-off"); !strings.Contains(next, "join-token create") {
		t.Errorf("the next steps do not use rondo join:\n%s", next)
	}
	n4.runRondo(0, "init", "--no-start")
	n4.runRondo(0, "restore", n4.path("saved.snapshot"), "--replace", "--without-removals")
	for _, j := range []joinMachine{n2, n4} {
		j.runRondo(0, "init") // starts the node
		n3.wantCommandFails("cannot be used again", "join", j.api, "--token", j.runForJoinToken("join-token", "create").Token, "--replace", "--node-id", "n1")
	}

	// The recovered cluster has the old CA, but joining it must not start a node of the old cluster.
	again := n2.runForJoinToken("join-token", "create").Token
	n3.wantCommandFails("same CA", "join", n2.api, "--token", again)
	if len(findProcesses(n3.dir)) > 0 {
		t.Error("the node of the old cluster was started")
	}
	n3.runRondo(0, "join", n2.api, "--token", again, "--replace")
}

// initAfterFailure creates a cluster with the operator's own CA, at the second attempt, and returns
// its join token.
func initAfterFailure(j joinMachine) string {
	j.runRondo(0, "tls", "ca", "--dir", j.path("own"))
	args := []string{"init", "--ca-cert", j.path("own/ca.crt"), "--ca-key", j.path("own/ca.key")}
	configure := func(text string) {
		if err := os.WriteFile(j.path("rondo.toml"), []byte(text), 0o600); err != nil {
			j.t.Fatal(err)
		}
	}
	configure("log_level = 'loud'\n")
	j.wantCommandFails(`log_level is "loud"`, args...)
	configure("")
	created := j.runForJoinToken(args...)
	if readFile(j.t, j.path("tls/ca.crt")) != readFile(j.t, j.path("own/ca.crt")) {
		j.t.Error("the cluster does not use the given CA")
	}
	return created.First
}

// wantAdminSignIn checks that the API needs a token, and that the sign-in link gives an admin's session.
func wantAdminSignIn(j joinMachine, link string) {
	options := client.Options{Servers: []string{"https://" + j.api}, TLS: &tls.Config{RootCAs: j.credentials().CAPool}}
	request := func(method, path string, body, out any) error {
		api, err := client.New(options)
		if err == nil {
			defer api.Close()
			_, err = api.Do(j.t.Context(), method, path, body, out)
		}
		return err
	}
	if err := request(http.MethodGet, "/v1/tokens", nil, nil); client.CodeOf(err) != "not_signed_in" {
		j.t.Errorf("a request without a token: %v", err)
	}
	var session struct{ Secret string }
	_, secret, _ := strings.Cut(link, "#")
	err := request(http.MethodPost, "/v1/password", map[string]string{"secret": secret, "password": "twelve and more"}, &session)
	options.Token = session.Secret
	if err := errors.Join(err, request(http.MethodGet, "/v1/tokens", nil, nil)); err != nil {
		j.t.Error(err)
	}
}

// wantNoKeysInData checks the data directory, a snapshot and a debug bundle for private keys.
func wantNoKeysInData(j joinMachine) {
	j.runRondo(0, "snapshot", "save", j.path("data/saved.snapshot"))
	j.runRondo(0, "debug", "--seconds", "1", "--file", j.path("debug.tar.gz"))
	if p := startProcess(j.t, "tar", nil, "tar", "--extract", "--file", j.path("debug.tar.gz"), "--directory", j.path("data")); p.wait(j.t, timeout) != 0 {
		j.t.Fatal(p.stderr)
	}
	var secrets []string
	for _, name := range []string{"tls/ca.key", "tls/node.key"} {
		secrets = append(secrets, strings.Split(readFile(j.t, j.path(name)), "\n")[2])
	}
	err := filepath.WalkDir(j.path("data"), func(path string, d fs.DirEntry, err error) error {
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

// wantClusterPortAccess checks whether the certificate of from lets it read the ids of to's encryption keys,
// under its own id. It must never work under another name in the certificate.
func wantClusterPortAccess(from, to joinMachine, want bool) {
	r := from.credentials()
	for id, want := range map[string]bool{from.id: want, "localhost": false} {
		pool, err := wire.NewPool(wire.Options{NodeID: id, TLS: &wire.TLS{Required: true, Credentials: func() (*tls.Certificate, *x509.CertPool) {
			return r.Certificate, r.CAPool
		}}})
		if err != nil {
			from.t.Fatal(err)
		}
		eventually(from.t, fmt.Sprintf("access as %s is %v", id, want), func() error {
			ctx, cancel := context.WithTimeout(from.t.Context(), 5*time.Second)
			defer cancel()
			reply, err := pool.Call(ctx, fmt.Sprint("127.0.0.1:", to.port+1), wire.Frame{Kind: wire.PeerRequest, Payload: []byte("w")})
			output := fmt.Sprint(err, " ", reply.ErrorText)
			if want && len(reply.Payload) > 0 || !want && (strings.Contains(output, "was removed") || strings.Contains(output, wire.ErrWrongCertificate.Error())) {
				return nil
			}
			return errors.New(output)
		})
		_ = pool.Close()
	}
}

// expireCertificate replaces a stopped node's certificate with one that was issued a year ago.
func expireCertificate(j joinMachine) {
	ca, err := pki.ReadCA(j.path("tls/ca.crt"), j.path("tls/ca.key"))
	if err != nil {
		j.t.Fatal(err)
	}
	old, err := ca.SignNode(j.id, nil, j.credentials().Certificate.Leaf.PublicKey, time.Now().AddDate(-1, 0, 0))
	if err == nil {
		err = pki.WriteFile(j.path("tls/node.crt"), pki.EncodeCertificates(old, ca.Certificate), pki.PublicFileMode)
	}
	if err != nil {
		j.t.Fatal(err)
	}
}

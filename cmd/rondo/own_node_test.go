package main

import (
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/rondohq/rondo/cmd/rondo/internal/credentials"
)

// On the machine of a node, who may read its files names neither its address nor a token.
func TestOwnNode(t *testing.T) {
	t.Parallel()
	s := alone(t, "n1")
	s.start(t)
	s.awaitReady(t)
	s.do(t, http.MethodPost, "/v1/access/start", "").want(t, http.StatusCreated, `{}`)
	ask := func(config string) (int, string) {
		p := start(t, "rondo", []string{credentials.NodeConfigEnv + "=" + config}, rondo, "cluster", "status")
		return p.wait(t, timeout), p.stdout.String() + p.stderr.String()
	}
	if code, says := ask(s.config()); code != 0 || !strings.Contains(says, "The only node is healthy.") {
		t.Errorf("with the node's own files: %d\n%s", code, says)
	}
	if code, says := ask(s.config() + ".none"); code == 0 {
		t.Errorf("without them, access control lets somebody in:\n%s", says)
	}
	s.stop(t)
}

// TestOwnNodeWithoutMajority: what helps to find a fault is packed also when the cluster
// cannot make a token for the other nodes.
func TestOwnNodeWithoutMajority(t *testing.T) {
	isLong(t)
	t.Parallel()
	takeSlot(t)
	all := threeServers(t)
	all[0].awaitVoters(t, 3)
	all[0].do(t, http.MethodPost, "/v1/access/start", "").want(t, http.StatusCreated, `{}`)
	all[1].stop(t)
	all[2].stop(t)
	file := filepath.Join(t.TempDir(), "fault.tar.gz")
	p := start(t, "rondo", []string{credentials.NodeConfigEnv + "=" + all[0].config()}, rondo, "debug", "--seconds", "1", "--timeout", "20s", "--file", file)
	code := p.wait(t, timeout)
	if _, err := os.Stat(file); err != nil || code != 1 {
		t.Errorf("it ends with %d, %v\n%s", code, err, p.stderr.String())
	}
	if says := p.stderr.String(); !strings.Contains(says, "n1 (http") {
		t.Errorf("it has nothing of the node that runs:\n%s", says)
	}
	all[0].stop(t)
}

// TestAccessStartNamesCallers: whoever begins to control access with the key of one node hears
// who calls the others without a token.
func TestAccessStartNamesCallers(t *testing.T) {
	t.Parallel()
	takeSlot(t)
	all := threeServers(t)
	all[0].awaitVoters(t, 3)
	all[2].do(t, http.MethodGet, "/v1/agents", "", "User-Agent: gateway/7").want(t, http.StatusOK, `{}`)
	p := start(t, "rondo", nil, rondo, "access", "start", "--yes", "--data-dir", all[0].data(), "--server", all[0].url)
	code := p.wait(t, timeout)
	if says := p.stderr.String(); code != 0 || !strings.Contains(says, "gateway/7") || strings.Contains(says, "cannot list the clients") {
		t.Errorf("it ends with %d, and says:\n%s", code, says)
	}
}

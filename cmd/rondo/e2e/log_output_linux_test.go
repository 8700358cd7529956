package e2e

import (
	"io"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/rondohq/rondo/scripts/tier"
)

// startWithBlockedLog starts a server whose standard error is a full pipe, and returns the pipe's only reader.
func startWithBlockedLog(t *testing.T, s *testServer) (*process, *os.File) {
	t.Helper()
	path := filepath.Join(t.TempDir(), "log")
	must(t, syscall.Mkfifo(path, 0o600))
	reader, err := os.OpenFile(path, os.O_RDONLY|syscall.O_NONBLOCK, 0)
	must(t, err)
	t.Cleanup(func() { _ = reader.Close() })
	size, err := unix.FcntlInt(reader.Fd(), unix.F_GETPIPE_SZ, 0)
	must(t, err)
	must(t, os.WriteFile(path, make([]byte, size), 0o600))
	return startProcess(t, s.id, nil, "sh", "-c", `exec "$0" server --config "$1" 2>"$2"`, rondoBinary, s.configPath(), path), reader
}

func awaitResponseMatch(t *testing.T, url, pattern string) {
	t.Helper()
	eventually(t, url+" shows "+pattern, func() error {
		if body := (proxyRequest{method: http.MethodGet, url: url}).forward().body; !regexp.MustCompile(pattern).MatchString(body) {
			return errorText(body)
		}
		return nil
	})
}

func readRestOfLog(t *testing.T, reader io.Reader) string {
	t.Helper()
	text, err := io.ReadAll(reader)
	must(t, err)
	return strings.TrimLeft(string(text), "\x00")
}

func TestNodeServesAndExitsWithBlockedLog(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	s := newSingleNodeServer(t, "n1")
	var log *os.File
	s.process, log = startWithBlockedLog(t, s)
	awaitResponseMatch(t, s.url+"/v1/cluster/health", "The log output of n1 is blocked")
	awaitResponseMatch(t, s.url+"/metrics", `rondo_log_blocked_seconds [1-9]`)
	s.requestWithRetry(t, "PUT", "/v1/agents/ana", `{"name":"Ana"}`).want(t, http.StatusCreated, `{}`)

	second, secondLog := startWithBlockedLog(t, s)
	if code := second.wait(t, timeout); code != 1 {
		t.Errorf("a second node on the same port exits with %d", code)
	}
	wantContains(t, readRestOfLog(t, secondLog), "rondo: listen for the API")
	s.stop(t)
	wantContains(t, readRestOfLog(t, log), "n1: stopped")
}

func TestNodeOutlivesTheReaderOfItsLog(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	s := newSingleNodeServer(t, "n1")
	var log *os.File
	s.process, log = startWithBlockedLog(t, s)
	awaitResponseMatch(t, s.url+"/metrics", `rondo_log_dropped_lines_total 0`)
	must(t, log.Close())
	awaitResponseMatch(t, s.url+"/metrics", `rondo_log_dropped_lines_total [1-9]`)
	s.awaitReady(t)
	s.stop(t)
}

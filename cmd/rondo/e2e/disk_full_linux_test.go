package e2e

import (
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/rondohq/rondo/httpapi/auth/secret"
	"github.com/rondohq/rondo/scripts/tier"
)

// mountSmallVolume mounts a volume of the given size on a new directory.
func mountSmallVolume(t *testing.T, mebibytes int) string {
	t.Helper()
	dir := t.TempDir()
	err := syscall.Mount("tmpfs", dir, "tmpfs", 0, fmt.Sprintf("size=%dm", mebibytes))
	if errors.Is(err, syscall.EPERM) && os.Getenv("RONDO_TEST_STRICT") != "1" {
		t.Skip("needs root, to mount a small volume")
	}
	if err != nil {
		t.Fatalf("mount a small volume: %v", err)
	}
	t.Cleanup(func() {
		if err := syscall.Unmount(dir, syscall.MNT_DETACH); err != nil {
			t.Errorf("unmount %s: %v", dir, err)
		}
	})
	return dir
}

// fillVolume fills the volume of dir until leave bytes are free, and returns the file to delete.
func fillVolume(t *testing.T, dir string, leave uint64) string {
	t.Helper()
	path := filepath.Join(dir, "ballast")
	f, err := os.Create(path)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	piece := make([]byte, 64<<10)
	for {
		var s syscall.Statfs_t
		if err := syscall.Statfs(dir, &s); err != nil {
			t.Fatal(err)
		}
		free := s.Bavail * uint64(s.Bsize)
		if free <= leave {
			return path
		}
		if _, err := f.Write(piece[:min(uint64(len(piece)), free-leave)]); err != nil {
			if errors.Is(err, syscall.ENOSPC) {
				return path
			}
			t.Fatal(err)
		}
	}
}

// requestOnce sends a request once, without retrying.
func (n nodeClient) requestOnce(t *testing.T, method, path, body string) (apiResponse, error) {
	t.Helper()
	request, err := http.NewRequest(method, n.url+path, strings.NewReader(body))
	if err != nil {
		t.Fatal(err)
	}
	request.Header.Set("Content-Type", "application/json")
	return n.sendOnce(request)
}

// TestDiskFull checks that below the soft limit new work is rejected while presence changes, closing and
// reads still work, and that work resumes when there is space. On a completely full disk the node exits
// with a message and loses no acknowledged write.
func TestDiskFull(t *testing.T) {
	tier.Require(t, tier.All)
	t.Parallel()
	acquireClusterSlot(t)
	volume := mountSmallVolume(t, 96)
	s := newSingleNodeServer(t, "n1")
	flags := []string{"--data-dir", filepath.Join(volume, "data"), "--disk-soft-free-mib", "16", "--disk-soft-free-percent", "50", "--disk-reserve-mib", "8"}
	s.start(t, flags...)
	s.awaitReady(t)
	reserve := filepath.Join(volume, "data", "reserve")
	eventually(t, "the reserve is held", func() error { _, err := os.Stat(reserve); return err })
	w := startLoadWriter(t, []nodeClient{s.nodeClient}, "w.", writerPause)
	w.awaitMoreAcks(t, 20)
	acks := w.finish(t)
	s.requestWithRetry(t, "PUT", "/v1/agents/leaver", `{"name":"Leaver"}`).want(t, http.StatusCreated, `{}`)
	mustRunRondo(t, "token", "create", "leaked", "--role", "admin", "--server", s.url)
	const withoutKey, password = "Idempotency-Key: ", `"password":"seven green herons wade"`
	link := secret.New()
	s.requestWithRetry(t, "PUT", "/v1/agents/kim", `{"name":"Kim","role":"admin"}`).want(t, http.StatusCreated, `{}`)
	s.requestWithRetry(t, "POST", "/v1/agents/kim/invite", fmt.Sprintf(`{"secret_sha256":%q}`, secret.HexHash(link)))
	s.requestWithRetry(t, "POST", "/v1/password", fmt.Sprintf(`{"secret":%q,%s}`, link, password), withoutKey).want(t, http.StatusOK, `{}`)

	fillerFile := fillVolume(t, volume, 8<<20)
	open := func(id string) (apiResponse, error) {
		return s.requestOnce(t, "POST", "/v1/conversations", `{"id":"`+id+`","inbox":"w.inbox","contact":"w.contact"}`)
	}
	eventually(t, "new work is refused", func() error {
		got, err := open("too-late")
		if err == nil && (got.status != http.StatusServiceUnavailable || !strings.Contains(string(got.raw), `"disk_full"`)) {
			err = fmt.Errorf("%d: %s", got.status, got.raw)
		}
		if err == nil && (got.header.Get("Rondo-Outcome") != "rejected" || got.header.Get("Retry-After") == "") {
			t.Errorf("refused with %v", got.header)
		}
		return err
	})
	if _, err := os.Stat(reserve); err == nil {
		t.Error("the reserve was not given back")
	}
	s.requestWithRetry(t, "PUT", "/v1/agents/w.a/presence", `{"status":"away"}`).want(t, http.StatusOK, `{}`)
	s.requestWithRetry(t, "PUT", "/v1/agents/w.a/presence", `{"status":"available"}`).want(t, http.StatusOK, `{}`)
	s.requestWithRetry(t, "POST", "/v1/conversations/"+acks[0].conversation+"/close", "").want(t, http.StatusOK, `{}`)
	s.get(t, "/v1/conversations/"+acks[1].conversation)
	s.requestWithRetry(t, "POST", "/v1/sign-in", `{"name":"kim",`+password+`}`, withoutKey).want(t, http.StatusOK, `{"agent":"kim"}`)
	mustRunRondo(t, "agent", "set", "leaver", "--suspended", "--server", s.url)
	mustRunRondo(t, "token", "delete", "leaked", "--server", s.url)
	if got, err := s.getOnce("/readyz?verbose"); err != nil || got.status != http.StatusOK || !strings.Contains(string(got.raw), "[!]disk") {
		t.Errorf("readyz says %s (%v)", got.raw, err)
	}
	s.awaitFindings(t, 1, "state=impaired accepts_work=false do=make_room:"+s.id)
	s.runClusterCommand(t, 0, "status")

	if err := os.Remove(fillerFile); err != nil {
		t.Fatal(err)
	}
	s.requestWithRetry(t, "POST", "/v1/conversations", `{"id":"room-again","inbox":"w.inbox","contact":"w.contact"}`).want(t, http.StatusCreated, `{}`)
	s.runClusterCommand(t, 0, "status", "--check")
	eventually(t, "the reserve is held again", func() error { _, err := os.Stat(reserve); return err })

	fillerFile = fillVolume(t, volume, 0)
	eventually(t, "the reserve is given back", func() error {
		if _, err := os.Stat(reserve); err == nil {
			return errors.New("it is there")
		}
		return nil
	})
	more := fillReleasedReserve(t, volume)
	for i := 0; !hasExited(s.process); i++ {
		// The responses do not matter: the node only has to run out of space.
		_, _ = s.requestOnce(t, "PUT", "/v1/agents/w.a/presence", fmt.Sprintf(`{"status":%q,"reason":%q}`, []string{"away", "available"}[i%2], strings.Repeat("r", 150)))
	}
	s.wantExitCode(t, 3)
	if !strings.Contains(s.allLogs(), "no space left on device") {
		t.Error("it does not say that there is no space left")
	}
	for _, path := range []string{fillerFile, more} {
		if err := os.Remove(path); err != nil {
			t.Fatal(err)
		}
	}
	s.start(t, flags...)
	s.awaitReady(t)
	w.wantEachAckOnce(t, s.nodeClient, append(acks, ackedWrite{conversation: "room-again"}), true)
	s.stop(t)
}

// fillReleasedReserve uses up the space that the node freed by releasing its reserve.
func fillReleasedReserve(t *testing.T, volume string) string {
	t.Helper()
	dir := filepath.Join(volume, "more")
	if err := os.Mkdir(dir, 0o700); err != nil {
		t.Fatal(err)
	}
	return fillVolume(t, dir, 0)
}

package config

import (
	"fmt"
	"net"
	"os"
	"runtime"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/rondohq/rondo/cmd/rondo/server"
)

// TestVolatileDataDirWarning checks that a data directory in memory, which a reboot loses, gets a warning.
func TestVolatileDataDirWarning(t *testing.T) {
	dir, err := os.MkdirTemp("/dev/shm", "rondo-test")
	if err != nil {
		t.Fatal(err)
	}
	defer os.RemoveAll(dir)
	_, warnings := checkConfig(newConfigFixture(t).writeConfig(t, "", "RONDO_DATA_DIR="+dir), time.Now())
	if want := "RONDO_DATA_DIR: data_dir: " + dir + " is on an in-memory file system (tmpfs)"; len(warnings) != 1 || !strings.HasPrefix(warnings[0], want) {
		t.Errorf("it says %q\nwant %s", warnings, want)
	}
}

// TestOpenFileLimitWarning lowers this process's limit permanently, but leaves enough for other tests.
func TestOpenFileLimitWarning(t *testing.T) {
	const enough = 50_000
	if limit, _ := server.OpenFileLimit(); limit > enough {
		if err := unix.Setrlimit(unix.RLIMIT_NOFILE, &unix.Rlimit{Cur: enough, Max: enough}); err != nil {
			t.Fatal(err)
		}
	}
	source := newConfigFixture(t).writeConfig(t, "[http]\nmax_connections = 65536\n")
	_, warnings := checkConfig(source, time.Now())
	if want := source.File + ":4: http.max_connections is 65536, which needs up to 98560 open files, but this user's limit is "; len(warnings) != 1 || !strings.HasPrefix(warnings[0], want) {
		t.Errorf("it says %q\nwant %s", warnings, want)
	}
}

// TestUnwritableDataDir runs the check as another user, because root can write everywhere. It does so on a
// dedicated thread that exits afterwards.
func TestUnwritableDataDir(t *testing.T) {
	s := newConfigFixture(t)
	source := s.writeConfig(t, "")
	if err := os.Chmod(s.path("data"), 0o500); err != nil {
		t.Fatal(err)
	}
	defer func() { _ = os.Chmod(s.path("data"), 0o700) }()
	c, errs := source.Inspect()
	if len(errs) > 0 {
		t.Fatal(errs)
	}
	findings := make(chan []finding)
	go func() {
		runtime.LockOSThread()
		if os.Geteuid() == 0 {
			const nobody = 65534
			if _, _, errno := unix.RawSyscall(unix.SYS_SETRESUID, nobody, nobody, nobody); errno != 0 {
				t.Errorf("become another user: %v", errno)
			}
		}
		findings <- checkUnwritableDataDir(nodeConfig{c, source, time.Now()})
	}()
	if got := <-findings; len(got) != 1 || got[0].key != "data_dir" {
		t.Errorf("found %v", got)
	}
	if !isWritable(s.dir) {
		t.Error("the user's own directory is closed")
	}
}

func TestPortInUseSaysWhatToDo(t *testing.T) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	failures, _ := checkConfig(newConfigFixture(t).writeConfig(t, fmt.Sprintf("[http]\nlisten = %q\n", listener.Addr())), time.Now(), portInUseCheck)
	if want := fmt.Sprintf("http.listen is %q, but another program is listening", listener.Addr()); !strings.Contains(strings.Join(failures, "\n"), want) {
		t.Errorf("got %q, want %q", failures, want)
	}
}

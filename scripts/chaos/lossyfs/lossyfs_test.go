package lossyfs

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"go.etcd.io/bbolt"

	"github.com/rondohq/rondo/cluster/storage"
	"github.com/rondohq/rondo/scripts/tier"
)

// TestMain also runs the test binary as the disk's server and as the programs that use the disk. The test,
// the server and the programs must be separate processes.
func TestMain(m *testing.M) {
	role, dir := os.Getenv("LOSSYFS_ROLE"), os.Getenv("LOSSYFS_DIR")
	var err error
	switch role {
	case "":
		os.Exit(m.Run())
	case "disk":
		err = Serve(pathsIn(dir), os.Stdin, os.Stdout)
	default:
		err = programs[role](filepath.Join(dir, "mount"))
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1) //nolint:forbidigo // ends a child process
	}
	os.Exit(0) //nolint:forbidigo // ends a child process
}

func pathsIn(dir string) Paths {
	return Paths{filepath.Join(dir, "backing"), filepath.Join(dir, "limbo"), filepath.Join(dir, "mount"), filepath.Join(dir, "control")}
}

func roleCommand(role, dir string) *exec.Cmd {
	cmd := exec.Command(os.Args[0])
	cmd.Env = append(os.Environ(), "LOSSYFS_ROLE="+role, "LOSSYFS_DIR="+dir)
	return cmd
}

// serveDisk serves a disk until the returned function is called or the test ends.
func serveDisk(t *testing.T, dir string) (*Client, func()) {
	t.Helper()
	tier.Require(t, tier.CI)
	if os.Getuid() != 0 {
		skipUnlessStrict(t, "root is needed to mount a disk")
	}
	if _, err := os.Stat("/dev/fuse"); err != nil {
		skipUnlessStrict(t, "/dev/fuse is needed: "+err.Error())
	}
	cmd := roleCommand("disk", dir)
	cmd.Stderr = os.Stderr
	alive, err := cmd.StdinPipe()
	must(t, err)
	stdout, err := cmd.StdoutPipe()
	must(t, err)
	must(t, cmd.Start())
	ended := false
	end := func() {
		if !ended {
			ended = true
			_ = alive.Close()
			if err := cmd.Wait(); err != nil {
				t.Errorf("the disk: %v", err)
			}
		}
	}
	t.Cleanup(end)
	if line, err := bufio.NewReader(stdout).ReadString('\n'); line != "ready\n" {
		t.Fatalf("the disk said %q: %v", line, err)
	}
	go func() { _, _ = io.Copy(io.Discard, stdout) }()
	c, err := Dial(pathsIn(dir).Control)
	must(t, err)
	t.Cleanup(func() { _ = c.Close() })
	return c, end
}

func skipUnlessStrict(t *testing.T, why string) {
	t.Helper()
	if os.Getenv("RONDO_TEST_STRICT") == "1" {
		t.Fatal("not skipped under RONDO_TEST_STRICT=1: " + why)
	}
	t.Skip(why)
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func runRole(t *testing.T, role, dir string) {
	t.Helper()
	if out, err := roleCommand(role, dir).CombinedOutput(); err != nil {
		t.Fatalf("%s: %v\n%s", role, err, out)
	}
}

// programs use a disk, each in its own process.
var programs = map[string]func(mount string) error{
	"synced":   func(mount string) error { return writeFile(mount, true) },
	"unsynced": func(mount string) error { return writeFile(mount, false) },
	"overwrite": func(mount string) error {
		f, err := os.OpenFile(filepath.Join(mount, "file"), os.O_RDWR, 0)
		if err != nil {
			return err
		}
		if _, err := f.WriteAt(bytes.Repeat([]byte("b"), 10*sectorBytes), 0); err != nil {
			return err
		}
		return f.Truncate(3)
	},
	"names": func(mount string) error {
		return errors.Join(
			os.Rename(filepath.Join(mount, "file"), filepath.Join(mount, "renamed")),
			os.WriteFile(filepath.Join(mount, "renamed.2"), []byte("x"), 0o600),
			os.Rename(filepath.Join(mount, "renamed.2"), filepath.Join(mount, "renamed")),
			os.Remove(filepath.Join(mount, "renamed")),
			os.MkdirAll(filepath.Join(mount, "a", "b"), 0o700),
			os.WriteFile(filepath.Join(mount, "a", "b", "c"), []byte("x"), 0o600))
	},
	"bolt":        func(mount string) error { return commit(mount, false) },
	"bolt-nosync": func(mount string) error { return commit(mount, true) },
	"bolt-check": func(mount string) error {
		db, err := bbolt.Open(filepath.Join(mount, "db"), 0o600, nil)
		if err != nil {
			return err
		}
		return db.View(func(tx *bbolt.Tx) error {
			for err := range tx.Check() {
				return err
			}
			if b := tx.Bucket([]byte("b")); b == nil || b.Stats().KeyN != commits {
				return errors.New("commits are missing")
			}
			return nil
		})
	},
	"node": func(mount string) error {
		_, err := storage.Open(filepath.Join(mount, "var", "rondo"), storage.Options{NodeID: "n1"})
		return err // never closed, as after kill -9
	},
	"small": func(mount string) error {
		f, err := os.Create(filepath.Join(mount, "small"))
		if err != nil {
			return err
		}
		_, err = f.WriteString("x")
		return errors.Join(err, f.Sync(), f.Close())
	},
}

const commits = 50

func writeFile(mount string, sync bool) error {
	f, err := os.Create(filepath.Join(mount, "file"))
	if err != nil {
		return err
	}
	if _, err := f.Write(bytes.Repeat([]byte("a"), 10*sectorBytes)); err != nil || !sync {
		return err
	}
	return errors.Join(f.Sync(), syncDir(mount))
}

func syncDir(dir string) error {
	d, err := os.Open(dir)
	if err != nil {
		return err
	}
	return errors.Join(d.Sync(), d.Close())
}

func commit(mount string, noSync bool) error {
	db, err := bbolt.Open(filepath.Join(mount, "db"), 0o600, &bbolt.Options{NoSync: noSync})
	if err != nil {
		return err
	}
	if err := syncDir(mount); err != nil {
		return err
	}
	for i := range commits {
		if err := db.Update(func(tx *bbolt.Tx) error {
			b, err := tx.CreateBucketIfNotExists([]byte("b"))
			if err != nil {
				return err
			}
			return b.Put(fmt.Appendf(nil, "%d", i), bytes.Repeat([]byte("v"), 100))
		}); err != nil {
			return err
		}
	}
	return nil // never closed, as after kill -9
}

// TestOnlySyncedDataSurvivesPowerCut checks that a power cut loses data only if it was not synced, and that
// nothing is lost without a power cut.
func TestOnlySyncedDataSurvivesPowerCut(t *testing.T) {
	for _, test := range []struct {
		program   string
		cut, left bool
	}{{"synced", true, true}, {"unsynced", true, false}, {"unsynced", false, true}} {
		t.Run(fmt.Sprintf("%s, cut %v", test.program, test.cut), func(t *testing.T) {
			dir := t.TempDir()
			disk, end := serveDisk(t, dir)
			runRole(t, test.program, dir)
			if test.cut {
				_, err := disk.CutPower(1, false)
				must(t, err)
			}
			end()
			data, err := os.ReadFile(filepath.Join(dir, "backing", "file"))
			if left := err == nil && len(data) == 10*sectorBytes; left != test.left {
				t.Errorf("left %v (%d bytes, %v), want %v", left, len(data), err, test.left)
			}
		})
	}
}

// TestUnsyncedOverwriteIsRolledBack checks that data replaced by an unsynced write or truncation is restored,
// and that a torn power cut leaves a mix of whole old and new sectors.
func TestUnsyncedOverwriteIsRolledBack(t *testing.T) {
	for _, torn := range []bool{false, true} {
		dir := t.TempDir()
		disk, end := serveDisk(t, dir)
		runRole(t, "synced", dir)
		runRole(t, "overwrite", dir)
		counts, err := disk.CutPower(7, torn)
		must(t, err)
		end()
		if counts.Dropped == 0 || counts.Syncs == 0 {
			t.Errorf("counted %+v", counts)
		}
		data, err := os.ReadFile(filepath.Join(dir, "backing", "file"))
		must(t, err)
		if len(data) != 10*sectorBytes {
			t.Fatalf("%d bytes are left", len(data))
		}
		if text := strings.Count(string(data), "a"); text != len(data) && !torn {
			t.Errorf("%d of %d bytes are as they were", text, len(data))
		}
	}
}

// TestUnsyncedDirectoryChangesAreRolledBack checks that unsynced directory entries revert.
func TestUnsyncedDirectoryChangesAreRolledBack(t *testing.T) {
	dir := t.TempDir()
	disk, end := serveDisk(t, dir)
	runRole(t, "synced", dir)
	runRole(t, "names", dir)
	if left := listDir(t, filepath.Join(dir, "backing")); left != "a a/b a/b/c" {
		t.Fatalf("before the cut: %q", left)
	}
	_, err := disk.CutPower(1, false)
	must(t, err)
	end()
	if left := listDir(t, filepath.Join(dir, "backing")); left != "file" {
		t.Errorf("after the cut: %q", left)
	}
	data, err := os.ReadFile(filepath.Join(dir, "backing", "file"))
	if must(t, err); len(data) != 10*sectorBytes || data[0] != 'a' {
		t.Errorf("the file came back with %d bytes of something else", len(data))
	}
}

func listDir(t *testing.T, dir string) string {
	t.Helper()
	var names []string
	must(t, fs.WalkDir(os.DirFS(dir), ".", func(path string, _ fs.DirEntry, err error) error {
		if path != "." {
			names = append(names, path)
		}
		return err
	}))
	return strings.Join(names, " ")
}

// TestBoltSurvivesTornWrites checks that a database survives torn power cuts only if it syncs.
func TestBoltSurvivesTornWrites(t *testing.T) {
	for _, program := range []string{"bolt", "bolt-nosync"} {
		for _, seed := range tier.Seeds(3) {
			dir := t.TempDir()
			disk, end := serveDisk(t, dir)
			runRole(t, program, dir)
			_, err := disk.CutPower(seed, true)
			must(t, err)
			end()
			_, end = serveDisk(t, dir)
			out, err := roleCommand("bolt-check", dir).CombinedOutput()
			end()
			if survived := err == nil; survived != (program == "bolt") {
				t.Errorf("%s, seed %d: survived %v: %s", program, seed, survived, out)
			}
		}
	}
}

// TestDataDirectorySurvivesPowerCut checks that an opened data directory survives a power cut, including the
// parent directories that the node created. Otherwise the node would come back as a new node, and after a
// cluster-wide power cut as a new cluster.
func TestDataDirectorySurvivesPowerCut(t *testing.T) {
	dir := t.TempDir()
	disk, end := serveDisk(t, dir)
	runRole(t, "node", dir)
	_, err := disk.CutPower(1, false)
	must(t, err)
	end()
	left := " " + listDir(t, filepath.Join(dir, "backing")) + " "
	for _, name := range []string{"var/rondo/node-id", "var/rondo/groups/0/raft.db", "var/rondo/groups/0/snapshots"} {
		if !strings.Contains(left, " "+name+" ") {
			t.Errorf("%s is gone; left is %s", name, left)
		}
	}
}

// TestFullAndHangingDisk checks that a full disk rejects writes, and that a hanging disk responds once it is
// healed.
func TestFullAndHangingDisk(t *testing.T) {
	dir := t.TempDir()
	disk, _ := serveDisk(t, dir)
	must(t, disk.SetFaults(Faults{Full: true}))
	if out, err := roleCommand("small", dir).CombinedOutput(); err == nil || !strings.Contains(string(out), "no space left") {
		t.Errorf("a full disk: %v, %s", err, out)
	}
	must(t, disk.SetFaults(Faults{Hang: true}))
	cmd := roleCommand("small", dir)
	must(t, cmd.Start())
	ended := make(chan error, 1)
	go func() { ended <- cmd.Wait() }()
	must(t, disk.SetFaults(Faults{Hang: true, DelayMs: 1}))
	select {
	case err := <-ended:
		t.Errorf("a hanging disk answered: %v", err)
	default:
	}
	must(t, disk.SetFaults(Faults{}))
	must(t, <-ended)
}

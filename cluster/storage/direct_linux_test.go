package storage

import (
	"bytes"
	"crypto/rand"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"
	"testing"

	"github.com/rondohq/rondo/cluster/storage/memdisk"
)

// TestWALFile checks that writes of any number of pages, from any memory address, read back correctly, even
// if those pages were cached before.
func TestWALFile(t *testing.T) {
	const size = 3 * directBytes
	files := walPath(filepath.Join(t.TempDir(), "journal"))
	file, err := files.CreateWAL(size)
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	want := make([]byte, size)
	for page, length := range []int{walPageBytes, directBytes, directBytes + walPageBytes, 2 * directBytes} {
		content := make([]byte, length+1)[1:]
		_, _ = rand.Read(content)
		copy(want[page*walPageBytes:], content)
		n, err := file.WriteAt(content, int64(page)*walPageBytes)
		if err = errors.Join(err, file.Sync()); err != nil || n != length {
			t.Fatalf("%d of %d bytes are written: %v", n, length, err)
		}
		if got, err := files.ReadWAL(); err != nil || !bytes.Equal(got, want) {
			t.Fatalf("%d bytes are not read as they were written: %v", length, err)
		}
	}
}

// A volume without direct I/O is not an error, but any other failure to open is.
func TestNoDirectWrites(t *testing.T) {
	if file, err := openDirect(os.DevNull); file != nil || err != nil {
		t.Errorf("a file that takes none: %v, %v", file, err)
	}
	if _, err := openDirect(filepath.Join(t.TempDir(), "gone")); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("a file that is gone: %v", err)
	}
}

// TestWALFileSyncs checks that an entry is acknowledged only after the kernel has synced the WAL. The file's
// descriptor is redirected to /dev/null, which accepts every write and rejects every sync, so a Sync can
// succeed only by not reaching the kernel.
func TestWALFileSyncs(t *testing.T) {
	null, err := os.OpenFile(os.DevNull, os.O_WRONLY, 0)
	must(t, err)
	defer null.Close()
	for _, file := range []walFile{syncedFile{null}, directFile{syncedFile: syncedFile{null}}} {
		if err := file.Sync(); !errors.Is(err, syscall.EINVAL) {
			t.Errorf("%T does not sync: %v", file, err)
		}
	}
	wal, err := newWAL(memdisk.New(1).Logs(), walPath(filepath.Join(t.TempDir(), walFileName)), smallWALBytes)
	must(t, err)
	defer wal.Close()
	must(t, syscall.Dup3(int(null.Fd()), int(wal.file.(interface{ Fd() uintptr }).Fd()), syscall.O_CLOEXEC))
	if err := wal.StoreLogs(makeEntries(1, 1, 1, "x")); !errors.Is(err, syscall.EINVAL) {
		t.Errorf("%T acknowledged an entry without a sync: %v", wal.file, err)
	}
}

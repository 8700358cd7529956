package storage

import (
	"bytes"
	"crypto/rand"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"testing"
)

// A journal holds what was written, from memory at any address and of any number of pages, also
// where its pages were in the cache before.
func TestJournalFile(t *testing.T) {
	const size = 4 * directBytes
	files := journalAt(filepath.Join(t.TempDir(), "journal"))
	file, err := files.create(size)
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	want := make([]byte, size)
	for page, length := range []int{journalPage, directBytes, directBytes + journalPage, 3 * directBytes} {
		content := make([]byte, length+1)[1:]
		_, _ = rand.Read(content)
		copy(want[page*journalPage:], content)
		n, err := file.WriteAt(content, int64(page)*journalPage)
		if err = errors.Join(err, file.Sync()); err != nil || n != length {
			t.Fatalf("%d of %d bytes are written: %v", n, length, err)
		}
		if got, err := files.read(); err != nil || !bytes.Equal(got, want) {
			t.Fatalf("%d bytes are not read as they were written: %v", length, err)
		}
	}
}

// A volume without direct writes is no failure. Everything else is one.
func TestNoDirectWrites(t *testing.T) {
	if file, err := openDirect(os.DevNull); file != nil || err != nil {
		t.Errorf("a file that takes none: %v, %v", file, err)
	}
	if _, err := openDirect(filepath.Join(t.TempDir(), "gone")); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("a file that is gone: %v", err)
	}
}

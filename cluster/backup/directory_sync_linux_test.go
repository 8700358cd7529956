package backup

import (
	"errors"
	"io"
	"os"
	"path/filepath"
	"syscall"
	"testing"
)

// TestFolderSyncs checks that files and their names are on disk when a folder reports them stored, because
// the cluster then deletes the old conversations. The kernel rejects fsync on a FIFO with EINVAL. Each case
// puts a FIFO where the sync must happen, and expects that error.
func TestFolderSyncs(t *testing.T) {
	for name, run := range map[string]func(t *testing.T, dir, fifo string) error{
		"create syncs the file after writing": func(t *testing.T, dir, fifo string) error {
			symlink(t, fifo, filepath.Join(dir, "file"))
			written := false
			err := directoryStore(dir).create(t.Context(), "file", func(w io.Writer) error {
				_, err := w.Write([]byte("data"))
				written = true
				return err
			})
			if !written {
				t.Error("it synced before writing")
			}
			return err
		},
		"create syncs the directory": func(t *testing.T, dir, fifo string) error {
			self := filepath.Join(dir, "self")
			symlink(t, ".", self)
			symlink(t, fifo, filepath.Join(dir, "next"))
			return directoryStore(self).create(t.Context(), "file", func(io.Writer) error { return os.Rename(filepath.Join(dir, "next"), self) })
		},
		"rename syncs the directory afterwards": func(t *testing.T, dir, fifo string) error {
			self := filepath.Join(dir, "self")
			symlink(t, ".", self)
			symlink(t, fifo, filepath.Join(dir, "next"))
			return directoryStore(self).rename(t.Context(), "next", "self")
		},
	} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			fifo := filepath.Join(dir, "fifo")
			if err := syscall.Mkfifo(fifo, 0o600); err != nil {
				t.Fatal(err)
			}
			bothEnds, err := os.OpenFile(fifo, os.O_RDWR, 0) // so that opening either end does not block
			if err != nil {
				t.Fatal(err)
			}
			defer bothEnds.Close()
			var failed *os.PathError
			if err := run(t, dir, fifo); !errors.As(err, &failed) || failed.Op != "sync" || !errors.Is(failed, syscall.EINVAL) {
				t.Errorf("got %v, want the error of fsync", err)
			}
		})
	}
}

func symlink(t *testing.T, target, path string) {
	t.Helper()
	if err := os.Symlink(target, path); err != nil {
		t.Fatal(err)
	}
}

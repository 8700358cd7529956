package lossyfs

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"
	"testing"
)

// TestRemovedDirectory checks that the files of a removed directory come back with it, and stay removed once
// its parent is synced. This is how old snapshots are deleted.
func TestRemovedDirectory(t *testing.T) {
	for _, synced := range []bool{false, true} {
		d := newDisk(t.TempDir(), t.TempDir())
		dir := filepath.Join(d.backing, "snapshot")
		file := filepath.Join(dir, "meta.json")
		must(t, errors.Join(os.Mkdir(dir, 0o700), os.WriteFile(file, nil, 0o600), d.names.unlink(file), d.names.rmdir(dir)))
		if synced {
			var st syscall.Stat_t
			must(t, syscall.Stat(d.backing, &st))
			must(t, d.names.markDirSynced(st.Ino))
		}
		must(t, d.cutPower(1, false))
		if _, err := os.Stat(file); errors.Is(err, fs.ErrNotExist) != synced {
			t.Errorf("parent synced: %v; the file after the power loss: %v", synced, err)
		}
	}
}

// Package atomicfile replaces files atomically and durably. A reader, or a process that starts after a power loss,
// sees the whole old file or the whole new one. Once a function has returned nil, it sees the new one.
//
// The package uses only the standard library, so every package that writes files may import it.
package atomicfile

import (
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"syscall"
)

const temporarySuffix = ".partial"

func temporaryPrefix(path string) string { return "." + filepath.Base(path) + "~" }

// ReplaceFile creates or replaces the file at path. write fills a temporary file, which is created with mode less the
// umask, and may also change its owner or mode. Of concurrent calls, the last to finish wins.
func ReplaceFile(path string, mode fs.FileMode, write func(*os.File) error) error {
	temporary := filepath.Join(filepath.Dir(path), temporaryPrefix(path)+rand.Text()[:10]+temporarySuffix)
	f, err := os.OpenFile(temporary, os.O_WRONLY|os.O_CREATE|os.O_EXCL, mode)
	if err != nil {
		return err
	}
	err = write(f)
	if err == nil {
		err = f.Sync()
	}
	err = errors.Join(err, f.Close())
	if err == nil {
		err = RenameFile(temporary, path)
	}
	if err != nil {
		return errors.Join(err, os.RemoveAll(temporary))
	}
	return nil
}

// WriteFile is ReplaceFile for content that is in memory.
func WriteFile(path string, content []byte, mode fs.FileMode) error {
	return ReplaceFile(path, mode, func(f *os.File) error {
		_, err := f.Write(content)
		return err
	})
}

// RenameFile durably gives a synced file another name in the same directory.
func RenameFile(from, to string) error {
	if err := os.Rename(from, to); err != nil {
		return err
	}
	err := SyncDir(filepath.Dir(to))
	if runtime.GOOS == "windows" || errors.Is(err, syscall.EINVAL) {
		return nil // Windows and some network file systems cannot sync a directory
	}
	return err
}

// SyncDir makes the entries of a directory durable.
func SyncDir(dir string) error {
	f, err := os.Open(dir)
	if err != nil {
		return fmt.Errorf("sync directory: %w", err)
	}
	if err := f.Sync(); err != nil {
		return errors.Join(fmt.Errorf("sync directory %s: %w", dir, err), f.Close())
	}
	return f.Close()
}

// RemoveLeftovers deletes the temporary files that crashes during ReplaceFile have left beside path. The caller must be
// the only writer of path.
func RemoveLeftovers(path string) error {
	dir := filepath.Dir(path)
	entries, err := os.ReadDir(dir)
	for _, entry := range entries {
		if strings.HasPrefix(entry.Name(), temporaryPrefix(path)) && strings.HasSuffix(entry.Name(), temporarySuffix) {
			err = errors.Join(err, os.Remove(filepath.Join(dir, entry.Name())))
		}
	}
	return err
}

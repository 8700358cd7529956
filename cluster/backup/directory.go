package backup

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"

	"github.com/rondohq/rondo/cluster/atomicfile"
)

// A directoryStore is a store in a local or mounted directory.
type directoryStore string

func (d directoryStore) list(context.Context) ([]objectInfo, error) {
	return readDespiteRootSquash(string(d), d.listFiles)
}

func (d directoryStore) listFiles() ([]objectInfo, error) {
	entries, err := os.ReadDir(string(d))
	if err != nil {
		return nil, d.explainError(err)
	}
	var list []objectInfo
	for _, e := range entries {
		info, err := e.Info()
		if errors.Is(err, fs.ErrNotExist) || err == nil && !info.Mode().IsRegular() {
			continue
		}
		if err != nil {
			return nil, d.explainError(err)
		}
		list = append(list, objectInfo{e.Name(), info.Size(), info.ModTime()})
	}
	return list, nil
}

func (d directoryStore) open(_ context.Context, name string) (io.ReadCloser, error) {
	f, err := readDespiteRootSquash(string(d), func() (*os.File, error) { return os.Open(filepath.Join(string(d), name)) })
	if errors.Is(err, fs.ErrNotExist) {
		return nil, ErrNotFound
	}
	if err != nil {
		return nil, d.explainError(err)
	}
	return f, nil
}

// create implements objectStore. It never creates the directory: if a volume is not mounted, backups
// would fill the underlying disk.
func (d directoryStore) create(ctx context.Context, name string, write func(io.Writer) error) (err error) {
	f, err := os.OpenFile(filepath.Join(string(d), name), os.O_CREATE|os.O_TRUNC|os.O_WRONLY, 0o600)
	if err != nil {
		return d.explainError(err)
	}
	defer func() {
		if err != nil {
			err = errors.Join(d.explainError(err), f.Close(), os.Remove(f.Name()))
		}
	}()
	if err := write(&contextWriter{ctx, f}); err != nil {
		return err
	}
	if err := f.Sync(); err != nil {
		return err
	}
	if err := f.Close(); err != nil {
		return err
	}
	return atomicfile.SyncDir(string(d))
}

func (d directoryStore) rename(_ context.Context, from, to string) error {
	if err := os.Rename(filepath.Join(string(d), from), filepath.Join(string(d), to)); err != nil {
		return d.explainError(err)
	}
	// Unlike RenameFile, SyncDir rejects a file system that cannot make the backup durable.
	return atomicfile.SyncDir(string(d))
}

func (d directoryStore) remove(_ context.Context, name string) error {
	err := os.Remove(filepath.Join(string(d), name))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return d.explainError(err)
	}
	return nil
}

// discard implements objectStore. Temporary names are unique, so the file is the caller's.
func (d directoryStore) discard(ctx context.Context, name string) error { return d.remove(ctx, name) }

// explainError adds a suggested fix to a file system error.
func (d directoryStore) explainError(err error) error {
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return fmt.Errorf("%w: create the directory and make it writable for the rondo user, or correct backup.to", err)
	case errors.Is(err, fs.ErrPermission):
		return fmt.Errorf("%w: make the directory writable for the rondo user, or correct backup.to; "+
			"on a share, that user needs the same UID on every machine", err)
	case errors.Is(err, syscall.ENOSPC), errors.Is(err, syscall.EDQUOT):
		return fmt.Errorf("%w: free up space, keep fewer backups (backup.keep_last, keep_daily, keep_weekly), or set another directory in backup.to", err)
	}
	return err
}

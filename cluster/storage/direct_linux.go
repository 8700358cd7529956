package storage

import (
	"errors"
	"os"
	"syscall"
	"unsafe"
)

// directBytes is the size of one direct write. It fits the largest record, so that killing the
// process cannot tear a record.
const directBytes = WALBytes / 4

// A directFile bypasses the page cache (O_DIRECT). The journal is never read while it is
// written, and a direct write is faster than flushing a dirty page.
type directFile struct {
	syncedFile
	aligned []byte // direct I/O requires page-aligned memory
}

// openDirect opens a zero-filled journal for direct I/O. It returns nil if the volume does not
// support that; some report it only at the first write.
func openDirect(path string) (walFile, error) {
	f, err := os.OpenFile(path, os.O_WRONLY|syscall.O_DIRECT, 0)
	if err != nil {
		return nil, ignoreUnsupported(err)
	}
	room := make([]byte, directBytes+walPageBytes)
	skip := -uintptr(unsafe.Pointer(&room[0])) % walPageBytes //nolint:gosec // the address is only looked at
	direct := directFile{syncedFile{f}, room[skip:][:directBytes]}
	// Writing the second page detects disks with a larger block size.
	if _, err := direct.WriteAt(make([]byte, walPageBytes), walPageBytes); err != nil {
		return nil, errors.Join(ignoreUnsupported(err), f.Close())
	}
	return direct, nil
}

func ignoreUnsupported(err error) error {
	if errors.Is(err, syscall.EINVAL) || errors.Is(err, errors.ErrUnsupported) {
		return nil
	}
	return err
}

// Sync is still needed after a direct write, because the disk has its own cache.
func (f directFile) Sync() error {
	return f.syncedFile.Sync()
}

// WriteAt takes whole pages.
func (f directFile) WriteAt(content []byte, at int64) (written int, err error) {
	for written < len(content) && err == nil {
		n := copy(f.aligned, content[written:])
		n, err = f.File.WriteAt(f.aligned[:n], at+int64(written))
		written += n
	}
	return written, err
}

package tlsfiles

import (
	"os"
	"sync"
	"time"

	"github.com/hashicorp/go-hclog"
)

// A Source holds the last valid content of its files. It is safe for concurrent use.
type Source struct {
	files  Files
	check  func(*Credentials) error
	logger hclog.Logger

	mu      sync.Mutex
	seen    [3]os.FileInfo // file metadata at the last read
	current *Credentials
}

// Open loads the files. If check is not nil, it validates each reading, including reloads.
func Open(files Files, check func(*Credentials) error, logger hclog.Logger) (*Source, error) {
	if check == nil {
		check = func(*Credentials) error { return nil }
	}
	s := &Source{files: files, check: check, logger: logger, seen: files.statAll()}
	var err error
	s.current, err = s.read()
	return s, err
}

func (s *Source) read() (*Credentials, error) {
	r, err := s.files.Read(time.Now())
	if err == nil {
		err = s.check(r)
	}
	return r, err
}

// Current returns the current reading, reloading all files if any has changed. If the new files are
// invalid, it logs a warning once and keeps the previous reading, so files can be replaced one
// at a time.
func (s *Source) Current() *Credentials {
	s.mu.Lock()
	defer s.mu.Unlock()
	seen := s.files.statAll()
	if sameFileInfos(seen, s.seen) {
		return s.current
	}
	s.seen = seen
	r, err := s.read()
	if err != nil {
		s.logger.Warn("changed TLS files are invalid; keeping the previous certificates", "mistake", err)
		return s.current
	}
	s.current = r
	s.logger.Info("reloaded TLS certificates", "setting", s.files.Certificate.Setting, "file", s.files.Certificate.Path, "expires", formatDate(r.Certificate.Leaf.NotAfter))
	return r
}

// ExpiryTime returns the expiry time of the current certificate.
func (s *Source) ExpiryTime() time.Time { return s.Current().Certificate.Leaf.NotAfter }

// statAll returns the metadata used to detect changes, with nil for a missing file.
func (f Files) statAll() (seen [3]os.FileInfo) {
	for i, file := range []File{f.Certificate, f.Key, f.CA} {
		if info, err := os.Stat(file.Path); err == nil {
			seen[i] = info
		}
	}
	return seen
}

func sameFileInfos(a, b [3]os.FileInfo) bool {
	for i := range a {
		switch {
		case a[i] == nil || b[i] == nil:
			if a[i] != b[i] {
				return false
			}
		case !os.SameFile(a[i], b[i]) || a[i].Size() != b[i].Size() || !a[i].ModTime().Equal(b[i].ModTime()):
			return false
		}
	}
	return true
}

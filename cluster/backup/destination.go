package backup

import (
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"
)

// ErrNotFound means that the destination has no such file.
var ErrNotFound = errors.New("there is no such backup")

// A Destination is a backup destination. It is safe for concurrent use.
type Destination struct {
	location string
	files    objectStore
}

// An objectInfo is an object in a destination.
type objectInfo struct {
	name    string
	bytes   int64
	changed time.Time
}

// An objectStore keeps files under plain names.
type objectStore interface {
	list(ctx context.Context) ([]objectInfo, error)
	open(ctx context.Context, name string) (io.ReadCloser, error)

	// create stores write's output durably and atomically under name.
	create(ctx context.Context, name string, write func(io.Writer) error) error

	remove(ctx context.Context, name string) error

	// discard removes what create has written, unless another node has replaced it since.
	discard(ctx context.Context, name string) error
}

// A renamingStore is a store in which a file is visible while it is being written. Files are written
// there under a temporary name. In other stores they appear whole, and get their name at once.
type renamingStore interface {
	// rename durably replaces the file named to.
	rename(ctx context.Context, from, to string) error
}

// stagingName returns the name under which to write a file; publish then gives it its own.
func stagingName(files objectStore, name, suffix string) string {
	if _, ok := files.(renamingStore); ok {
		return name + suffix
	}
	return name
}

func publish(ctx context.Context, files objectStore, staged, name string) error {
	if r, ok := files.(renamingStore); ok {
		return r.rename(ctx, staged, name)
	}
	return nil
}

// Options configures access to destinations.
type Options struct {
	S3 S3

	// DataDir, if set, is where a node records its directories' mounts. A directory then fails while it is not mounted.
	DataDir string
}

const bucketScheme = "s3://"

// Open returns the destination where, either /a/folder or s3://bucket/prefix. It does no I/O, so
// problems with the destination appear at first use.
func Open(location string, o Options) (*Destination, error) {
	if rest, ok := strings.CutPrefix(location, bucketScheme); ok {
		b, err := openBucket(rest, o.S3)
		if err != nil {
			return nil, err
		}
		return &Destination{location, b}, nil
	}
	if !filepath.IsAbs(location) {
		return nil, fmt.Errorf("backup.to: %q is not a backup destination: use an absolute path or s3://bucket/prefix", location)
	}
	dir := filepath.Clean(location)
	if o.DataDir != "" {
		return &Destination{dir, newTimeoutStore(newMountedDirectory(dir, o.DataDir))}, nil
	}
	return &Destination{dir, newTimeoutStore(directoryStore(dir))}, nil
}

// String returns the place as it is written in the settings. It holds no secret.
func (p *Destination) String() string { return p.location }

// List returns the backups, oldest first. It omits incomplete files, and lists a complete upload
// that was not read back as unverified.
func (p *Destination) List(ctx context.Context) ([]Entry, error) {
	files, err := p.files.list(ctx)
	if err != nil {
		return nil, fmt.Errorf("list %s: %w", p, err)
	}
	return parseBackupNames(files), nil
}

// parseBackupNames finds the backups among files, the oldest first.
func parseBackupNames(files []objectInfo) []Entry {
	summed := map[string]bool{}
	for _, f := range files {
		summed[f.name] = true
	}
	lastEvents := parseLastEvents(files)
	var list []Entry
	for _, f := range files {
		if e, ok := parseBackupName(f); ok {
			e.Verified = summed[f.name+checksumSuffix]
			e.Diverged = summed[f.name+divergedSuffix]
			e.lastEvent = lastEvents[f.name]
			list = append(list, e)
		}
	}
	slices.SortFunc(list, Entry.compare)
	return list
}

// A LocatedEntry is a backup and its destination.
type LocatedEntry struct {
	Entry
	Destination *Destination
}

// ListAll returns the backups of several destinations, oldest first. On error, the list covers
// the destinations that could be read.
func ListAll(ctx context.Context, destinations []*Destination) ([]LocatedEntry, error) {
	var all []LocatedEntry
	lists, errs := listConcurrently(ctx, destinations)
	for i, p := range destinations {
		for _, e := range lists[i] {
			all = append(all, LocatedEntry{e, p})
		}
	}
	slices.SortStableFunc(all, func(a, b LocatedEntry) int { return a.compare(b.Entry) })
	return all, errors.Join(errs...)
}

// listConcurrently returns each destination's backups and error.
func listConcurrently(ctx context.Context, destinations []*Destination) ([][]Entry, []error) {
	lists, errs := make([][]Entry, len(destinations)), make([]error, len(destinations))
	var listing sync.WaitGroup
	for i, p := range destinations {
		listing.Go(func() { lists[i], errs[i] = p.List(ctx) })
	}
	listing.Wait()
	return lists, errs
}

// Read opens a backup as a stream for package archive. An encrypted backup is decrypted with the
// age identity in identityFile, which may otherwise be "". The caller closes the reader.
func (p *Destination) Read(ctx context.Context, name, identityFile string) (io.ReadCloser, error) {
	if _, ok := parseBackupName(objectInfo{name: name}); !ok {
		return nil, fmt.Errorf("%q is not a backup name: see rondo backup list", name)
	}
	return p.read(ctx, name, identityFile)
}

// read is like Read, for any file.
func (p *Destination) read(ctx context.Context, name, identityFile string) (io.ReadCloser, error) {
	body, err := p.files.open(ctx, name)
	if err != nil {
		return nil, fmt.Errorf("read %s in %s: %w", name, p, err)
	}
	if !strings.HasSuffix(name, encryptedSuffix) {
		return body, nil
	}
	plain, err := decrypt(body, identityFile)
	if err != nil {
		return nil, errors.Join(fmt.Errorf("read %s in %s: %w", name, p, err), body.Close())
	}
	return struct {
		io.Reader
		io.Closer
	}{plain, body}, nil
}

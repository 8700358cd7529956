package audit

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"github.com/rondohq/rondo/cluster/atomicfile"
)

// A RetentionPolicy is the retention policy of the audit log.
type RetentionPolicy struct {
	Days       int    // days to keep a file after its date; 0 keeps it forever
	ArchiveDir string // if set, files are copied here before deletion
}

// retentionInterval is the interval between retention checks.
const retentionInterval = 10 * time.Minute

// A retentionJob deletes expired files.
type retentionJob struct {
	options  Options
	stopping <-chan struct{}
}

// run applies retention until the log is closed.
func (k retentionJob) run() {
	ticker := time.NewTicker(retentionInterval)
	defer ticker.Stop()
	for {
		if err := k.deleteExpired(time.Now()); err != nil {
			k.options.Logger.Error("could not delete expired audit log files", "error", err)
		}
		select {
		case <-ticker.C:
		case <-k.stopping:
			return
		}
	}
}

// deleteExpired deletes expired files. A file that cannot be archived is kept.
func (k retentionJob) deleteExpired(now time.Time) error {
	rule := k.options.Retention()
	if rule.Days <= 0 {
		return nil
	}
	list, err := listSegments(k.options.Dir)
	if err != nil {
		return err
	}
	oldest := now.UTC().AddDate(0, 0, -rule.Days).Format(dayLayout)
	var errs []error
	for _, s := range list {
		if s.day >= oldest {
			break
		}
		path := filepath.Join(k.options.Dir, s.name())
		if rule.ArchiveDir != "" {
			if err := k.archive(path, filepath.Join(rule.ArchiveDir, k.options.Node+"-"+s.name())); err != nil {
				errs = append(errs, err)
				continue
			}
		}
		if err := os.Remove(path); err != nil {
			errs = append(errs, fmt.Errorf("delete an expired file: %w", err))
			continue
		}
		k.options.Logger.Info("deleted an expired audit log file", "file", path, "archive", rule.ArchiveDir)
	}
	return errors.Join(errs...)
}

// archive copies a file, possibly to another volume, and never overwrites one. The copy gets its
// final name only once it is complete and synced.
func (k retentionJob) archive(from, to string) error {
	switch same, err := haveSameContent(from, to); {
	case errors.Is(err, fs.ErrNotExist):
	case err != nil:
		return fmt.Errorf("archive %s: %w", from, err)
	case same:
		return nil // archived before a crash, but not yet deleted
	default:
		return fmt.Errorf("archive %s: a different file exists at %s; move it away", from, to)
	}
	if err := k.copyFile(from, to); err != nil {
		return fmt.Errorf("archive %s: %w; check that audit.archive_dir exists and is writable by this node", from, err)
	}
	return nil
}

func (k retentionJob) copyFile(from, to string) error {
	in, err := os.Open(from)
	if err != nil {
		return err
	}
	defer in.Close()
	if err := atomicfile.RemoveLeftovers(to); err != nil {
		return err
	}
	return atomicfile.ReplaceFile(to, 0o600, func(out *os.File) error {
		_, err := io.Copy(out, cancelableReader{in, k.stopping})
		return err
	})
}

// cancelableReader aborts a copy on shutdown. The copy is repeated after the next start.
type cancelableReader struct {
	io.Reader
	stopping <-chan struct{}
}

// Read implements io.Reader.
func (s cancelableReader) Read(p []byte) (int, error) {
	select {
	case <-s.stopping:
		return 0, errors.New("the node is shutting down")
	default:
		return s.Reader.Read(p)
	}
}

// haveSameContent compares two files. If b does not exist, it returns the error from opening b.
func haveSameContent(a, b string) (bool, error) {
	two, err := os.Open(b)
	if err != nil {
		return false, err
	}
	defer two.Close()
	one, err := os.Open(a)
	if err != nil {
		return false, fmt.Errorf("compare: %w", err)
	}
	defer one.Close()
	const piece = 64 << 10
	left, right := make([]byte, piece), make([]byte, piece)
	for {
		n, err := io.ReadFull(one, left)
		m, _ := io.ReadFull(two, right)
		if !bytes.Equal(left[:n], right[:m]) {
			return false, nil
		}
		if err != nil {
			return errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF), nil
		}
	}
}

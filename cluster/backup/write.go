package backup

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"strings"
	"time"

	"filippo.io/age"

	"github.com/rondohq/rondo/cluster/archive"
	"github.com/rondohq/rondo/fsm/store"
)

// ErrDamaged means that a backup differs from what was written.
var ErrDamaged = errors.New("the backup is damaged")

// A Step is a phase of a backup.
type Step string

// The steps of a backup.
const (
	Writing     Step = "writing"
	ReadingBack Step = "reading_back"
)

// A Draft is a backup that is to be written.
type Draft struct {
	State      *store.State // must not change during the backup
	At         time.Time    // not after the state was taken
	Recipients []age.Recipient

	// Moved, if not nil, receives the bytes processed in each step.
	Moved func(step Step, bytes int64)
}

// Name returns the backup's file name.
func (d Draft) Name() string {
	return nameOf(d.At, d.State.ClusterID, d.State.Index, len(d.Recipients) > 0)
}

// Write puts a backup into the place, reads it back and verifies it, and then writes its
// checksum file. Invariant: a backup has both its name and a checksum file only if the stored
// bytes were verified. All releases count only such a backup as good.
func (p *Place) Write(ctx context.Context, d Draft) (Entry, error) {
	f := newFiling(p, d.Name(), d.Moved)
	err := f.write(ctx, len(d.Recipients) == 0, func(w io.Writer) error { return writeArchive(w, d) })
	switch {
	case errors.Is(err, errExists): // the same state, backed up in the same second
		err = p.Verify(ctx, f.name, "", func(step Step, bytes int64) {
			if f.bytes = bytes; d.Moved != nil {
				d.Moved(step, bytes)
			}
		})
	case err == nil:
		err = f.finish(ctx)
	}
	if err != nil {
		f.drop(ctx)
		return Entry{}, fmt.Errorf("back up to %s: %w", p, err)
	}
	e, _ := entryOf(file{name: f.name, bytes: f.bytes})
	e.Verified = true
	return e, nil
}

// A filing is a file being written to a destination.
type filing struct {
	place         *Place
	name, partial string // the same in a store that cannot rename
	moved         func(Step, int64)
	started       bool // there may be something to clean up
	finding
}

func newFiling(p *Place, name string, moved func(Step, int64)) *filing {
	partial := stagingName(p.files, name, "."+rand.Text()[:8]+partialEnd) // two nodes may write the same one
	return &filing{place: p, name: name, partial: partial, moved: moved}
}

var errExists = errors.New("a verified file with this name already exists; try again in a second")

// checkFree returns an error if writing or removing f.partial could harm a verified file.
func (f *filing) checkFree(ctx context.Context) error {
	if f.partial != f.name {
		return nil
	}
	sum, err := sumOf(ctx, f.place, f.name)
	if err == nil && sum != "" {
		return errExists
	}
	return err
}

// write writes the file and reads it back. If snapshot is set, the file is also verified as an
// unencrypted snapshot.
func (f *filing) write(ctx context.Context, snapshot bool, write func(io.Writer) error) error {
	if err := f.checkFree(ctx); err != nil {
		return err
	}
	f.started = true
	sent := &counter{sum: sha256.New(), step: Writing, moved: f.moved}
	err := f.place.files.create(ctx, f.partial, func(w io.Writer) error { return write(io.MultiWriter(w, sent)) })
	if err != nil {
		return err
	}
	f.finding, err = f.place.readBack(ctx, f.partial, snapshot, f.moved)
	if err == nil && f.sum != hex.EncodeToString(sent.sum.Sum(nil)) {
		err = fmt.Errorf("the data read back differs from the data written: %w; check the disk or the storage, unless another node took the same backup in the same second", ErrDamaged)
	}
	return err
}

// finish gives the file its final name and writes its checksum file.
func (f *filing) finish(ctx context.Context) error {
	err := f.place.files.create(ctx, f.name+sumEnd, func(w io.Writer) error {
		_, err := fmt.Fprintf(w, "%s  %s\n", f.sum, f.name)
		return err
	})
	if err != nil {
		return err
	}
	return publish(ctx, f.place.files, f.partial, f.name)
}

// drop removes a file that was not finished. What cannot be removed now is left to Thin.
func (f *filing) drop(ctx context.Context) {
	ctx, cancel := cleanupContext(ctx)
	defer cancel()
	if f.started && f.checkFree(ctx) == nil {
		_ = f.place.files.discard(ctx, f.partial)
	}
}

// cleanupContext outlives ctx, whose end may be the reason to clean up, but only briefly: a node
// that stops waits for it.
func cleanupContext(ctx context.Context) (context.Context, context.CancelFunc) {
	return context.WithTimeout(context.WithoutCancel(ctx), answerTimeout/attempts)
}

// writeArchive writes the snapshot, encrypted if there are recipients. This node cannot decrypt
// it, so the plaintext is verified while it is written.
func writeArchive(w io.Writer, d Draft) error {
	if len(d.Recipients) == 0 {
		return archive.Write(w, d.State)
	}
	sealed, err := age.Encrypt(w, d.Recipients...)
	if err != nil {
		return fmt.Errorf("encrypt: %w", err)
	}
	copied, plain := io.Pipe()
	checked := make(chan error, 1)
	go func() {
		_, _, err := archive.Check(copied)
		_ = copied.CloseWithError(errors.Join(err, io.ErrClosedPipe)) // it never fails
		checked <- err
	}()
	err = archive.Write(io.MultiWriter(sealed, plain), d.State)
	_ = plain.CloseWithError(err) // it never fails; nil is the end
	if err := errors.Join(err, <-checked); err != nil {
		return err
	}
	return sealed.Close()
}

// A finding is the result of reading a file back.
type finding struct {
	sum   string
	bytes int64
}

// readBack reads a whole file and, if plain is set, verifies the snapshot in it.
func (p *Place) readBack(ctx context.Context, name string, plain bool, moved func(Step, int64)) (finding, error) {
	body, err := p.files.open(ctx, name)
	if err != nil {
		return finding{}, err
	}
	defer body.Close()
	read := &counter{sum: sha256.New(), step: ReadingBack, moved: moved}
	in := io.TeeReader(&interrupted{ctx, body}, read)
	if plain {
		if _, _, err := archive.Check(in); err != nil {
			return finding{}, err
		}
	}
	if _, err := io.Copy(io.Discard, in); err != nil {
		return finding{}, fmt.Errorf("read it back: %w", err)
	}
	return finding{hex.EncodeToString(read.sum.Sum(nil)), read.bytes}, nil
}

// Verify checks a backup against its checksum. It also verifies the snapshot if the backup is
// unencrypted or identityFile is given.
func (p *Place) Verify(ctx context.Context, name, identityFile string, moved func(Step, int64)) error {
	e, ok := entryOf(file{name: name})
	if !ok {
		return fmt.Errorf("%q is not a backup name: see rondo backup list", name)
	}
	want, err := sumOf(ctx, p, name)
	if err != nil {
		return err
	}
	found, err := p.readBack(ctx, name, !e.Encrypted, moved)
	if err == nil && want != "" && found.sum != want {
		err = fmt.Errorf("its checksum does not match %s%s: %w", name, sumEnd, ErrDamaged)
	}
	if err == nil && e.Encrypted && identityFile != "" {
		err = verifyInside(ctx, p, name, identityFile)
	}
	if err != nil {
		return fmt.Errorf("%s in %s: %w", name, p, err)
	}
	return nil
}

func verifyInside(ctx context.Context, p *Place, name, identityFile string) error {
	body, err := p.Read(ctx, name, identityFile)
	if err != nil {
		return err
	}
	_, _, err = archive.Check(body)
	return errors.Join(err, body.Close())
}

// sumOf returns the checksum beside a backup; "" if there is none.
func sumOf(ctx context.Context, p *Place, name string) (string, error) {
	text, err := p.readAll(ctx, name+sumEnd)
	if errors.Is(err, ErrNotFound) {
		return "", nil
	}
	sum, _, _ := strings.Cut(string(text), " ")
	return sum, err
}

// readAll returns a small file.
func (p *Place) readAll(ctx context.Context, name string) ([]byte, error) {
	body, err := p.files.open(ctx, name)
	if err != nil {
		return nil, fmt.Errorf("read %s in %s: %w", name, p, err)
	}
	text, err := io.ReadAll(body)
	if err := errors.Join(err, body.Close()); err != nil {
		return nil, fmt.Errorf("read %s in %s: %w", name, p, err)
	}
	return text, nil
}

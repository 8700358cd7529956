package backup

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"hash"
	"io"
	"strings"
	"time"

	"filippo.io/age"

	"github.com/rondohq/rondo/cluster/archive"
	"github.com/rondohq/rondo/fsm/store"
)

// ErrDamaged means that a backup differs from what was written.
var ErrDamaged = errors.New("the backup is damaged")

// A BackupPhase is a phase of a backup.
type BackupPhase string

// The steps of a backup.
const (
	Writing     BackupPhase = "writing"
	ReadingBack BackupPhase = "reading_back"
)

// A PendingBackup is a backup that is to be written.
type PendingBackup struct {
	State      *store.State // must not change during the backup
	At         time.Time    // not after the state was taken
	Recipients []age.Recipient

	// OnProgress, if not nil, receives the bytes processed in each step.
	OnProgress func(step BackupPhase, bytes int64)
}

// Name returns the backup's file name.
func (d PendingBackup) Name() string {
	return backupName(d.At, d.State.ClusterID, d.State.Index, len(d.Recipients) > 0)
}

// Write puts a backup into the place, reads it back and verifies it, and then writes its
// checksum file. Invariant: a backup has both its name and a checksum file only if the stored
// bytes were verified. All releases count only such a backup as good.
func (p *Destination) Write(ctx context.Context, d PendingBackup) (Entry, error) {
	f := newFileWriter(p, d.Name(), d.OnProgress)
	err := f.write(ctx, len(d.Recipients) == 0, func(w io.Writer) error { return writeArchive(w, d) })
	last := findEventFrom(d.State, d.State.Records.NewestRecordID().Index)
	if err == nil && last.index != 0 {
		err = p.writeMarker(ctx, last.fileName(f.name), lastEventText)
	}
	switch {
	case errors.Is(err, errExists): // the same state, backed up in the same second
		err = p.Verify(ctx, f.name, "", func(step BackupPhase, bytes int64) {
			if f.bytes = bytes; d.OnProgress != nil {
				d.OnProgress(step, bytes)
			}
		})
	case err == nil:
		err = f.finish(ctx)
	}
	if err != nil {
		f.discard(ctx)
		return Entry{}, fmt.Errorf("back up to %s: %w", p, err)
	}
	e, _ := parseBackupName(objectInfo{name: f.name, bytes: f.bytes})
	e.Verified, e.lastEvent = true, last
	return e, nil
}

// A fileWriter is a file being written to a destination.
type fileWriter struct {
	destination   *Destination
	name, partial string // the same in a store that cannot rename
	onProgress    func(BackupPhase, int64)
	started       bool // there may be something to clean up
	fileDigest
}

func newFileWriter(p *Destination, name string, onProgress func(BackupPhase, int64)) *fileWriter {
	partial := stagingName(p.files, name, "."+rand.Text()[:8]+partialSuffix) // two nodes may write the same one
	return &fileWriter{destination: p, name: name, partial: partial, onProgress: onProgress}
}

var errExists = errors.New("a verified file with this name already exists; try again in a second")

// checkNameUnused returns an error if writing or removing f.partial could harm a verified file.
func (f *fileWriter) checkNameUnused(ctx context.Context) error {
	if f.partial != f.name {
		return nil
	}
	sum, err := f.destination.readChecksum(ctx, f.name)
	if err == nil && sum != "" {
		return errExists
	}
	return err
}

// write writes the file and reads it back. If snapshot is set, the file is also verified as an
// unencrypted snapshot.
func (f *fileWriter) write(ctx context.Context, snapshot bool, write func(io.Writer) error) error {
	if err := f.checkNameUnused(ctx); err != nil {
		return err
	}
	f.started = true
	sent := &hashingCounter{sum: sha256.New(), step: Writing, onProgress: f.onProgress}
	err := f.destination.files.create(ctx, f.partial, func(w io.Writer) error { return write(io.MultiWriter(w, sent)) })
	if err != nil {
		return err
	}
	f.fileDigest, err = f.destination.readBackAndVerify(ctx, f.partial, snapshot, f.onProgress)
	if err == nil && f.sum != hex.EncodeToString(sent.sum.Sum(nil)) {
		err = fmt.Errorf("the data read back differs from the data written: %w; check the disk or the storage, unless another node took the same backup in the same second", ErrDamaged)
	}
	return err
}

// finish gives the file its final name and writes its checksum file.
func (f *fileWriter) finish(ctx context.Context) error {
	err := f.destination.files.create(ctx, f.name+checksumSuffix, func(w io.Writer) error {
		_, err := fmt.Fprintf(w, "%s  %s\n", f.sum, f.name)
		return err
	})
	if err != nil {
		return err
	}
	return publish(ctx, f.destination.files, f.partial, f.name)
}

// discard removes a file that was not finished. What cannot be removed now is left to Prune.
func (f *fileWriter) discard(ctx context.Context) {
	ctx, cancel := cleanupContext(ctx)
	defer cancel()
	if f.started && f.checkNameUnused(ctx) == nil {
		_ = f.destination.files.discard(ctx, f.partial)
	}
}

// cleanupContext outlives ctx, whose end may be the reason to clean up, but only briefly: a node
// that stops waits for it.
func cleanupContext(ctx context.Context) (context.Context, context.CancelFunc) {
	return context.WithTimeout(context.WithoutCancel(ctx), responseTimeout/maxAttempts)
}

// writeArchive writes the snapshot, encrypted if there are recipients. This node cannot decrypt
// it, so the plaintext is verified while it is written.
func writeArchive(w io.Writer, d PendingBackup) error {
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

// A fileDigest is the result of reading a file back.
type fileDigest struct {
	sum   string
	bytes int64
}

// readBackAndVerify reads a whole file and, if plain is set, verifies the snapshot in it.
func (p *Destination) readBackAndVerify(ctx context.Context, name string, plain bool, onProgress func(BackupPhase, int64)) (fileDigest, error) {
	body, err := p.files.open(ctx, name)
	if err != nil {
		return fileDigest{}, err
	}
	defer body.Close()
	read := &hashingCounter{sum: sha256.New(), step: ReadingBack, onProgress: onProgress}
	in := io.TeeReader(&contextReader{ctx, body}, read)
	if plain {
		if _, _, err := archive.Check(in); err != nil {
			return fileDigest{}, err
		}
	}
	if _, err := io.Copy(io.Discard, in); err != nil {
		return fileDigest{}, fmt.Errorf("read it back: %w", err)
	}
	return fileDigest{hex.EncodeToString(read.sum.Sum(nil)), read.bytes}, nil
}

// Verify checks a backup against its checksum. It also verifies the snapshot if the backup is
// unencrypted or identityFile is given.
func (p *Destination) Verify(ctx context.Context, name, identityFile string, onProgress func(BackupPhase, int64)) error {
	e, ok := parseBackupName(objectInfo{name: name})
	if !ok {
		return fmt.Errorf("%q is not a backup name: see rondo backup list", name)
	}
	want, err := p.readChecksum(ctx, name)
	if err != nil {
		return err
	}
	found, err := p.readBackAndVerify(ctx, name, !e.Encrypted, onProgress)
	if err == nil && want != "" && found.sum != want {
		err = fmt.Errorf("its checksum does not match %s%s: %w", name, checksumSuffix, ErrDamaged)
	}
	if err == nil && e.Encrypted && identityFile != "" {
		err = p.verifyDecrypted(ctx, name, identityFile)
	}
	if err != nil {
		return fmt.Errorf("%s in %s: %w", name, p, err)
	}
	return nil
}

func (p *Destination) verifyDecrypted(ctx context.Context, name, identityFile string) error {
	body, err := p.Read(ctx, name, identityFile)
	if err != nil {
		return err
	}
	_, _, err = archive.Check(body)
	return errors.Join(err, body.Close())
}

// readChecksum returns the checksum beside a backup; "" if there is none.
func (p *Destination) readChecksum(ctx context.Context, name string) (string, error) {
	text, err := p.readAll(ctx, name+checksumSuffix)
	if errors.Is(err, ErrNotFound) {
		return "", nil
	}
	sum, _, _ := strings.Cut(string(text), " ")
	return sum, err
}

// readAll returns a small file.
func (p *Destination) readAll(ctx context.Context, name string) ([]byte, error) {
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

// A hashingCounter hashes and counts what is written to it.
type hashingCounter struct {
	sum        hash.Hash
	bytes      int64
	step       BackupPhase
	onProgress func(BackupPhase, int64)
}

// Write implements io.Writer.
func (c *hashingCounter) Write(p []byte) (int, error) {
	c.bytes += int64(len(p))
	if c.onProgress != nil {
		c.onProgress(c.step, c.bytes)
	}
	return c.sum.Write(p)
}

// A contextReader ends when its context does.
type contextReader struct {
	ctx context.Context
	io.Reader
}

// Read implements io.Reader.
func (i *contextReader) Read(p []byte) (int, error) {
	if i.ctx.Err() != nil {
		return 0, context.Cause(i.ctx)
	}
	return i.Reader.Read(p)
}

// A contextWriter ends when its context does.
type contextWriter struct {
	ctx context.Context
	io.Writer
}

// Write implements io.Writer.
func (c *contextWriter) Write(p []byte) (int, error) {
	if c.ctx.Err() != nil {
		return 0, context.Cause(c.ctx)
	}
	return c.Writer.Write(p)
}

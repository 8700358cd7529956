package backup

import (
	"bytes"
	"context"
	"errors"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"filippo.io/age"

	"github.com/rondohq/rondo/cluster/archive"
)

// forEachDestination runs a test against a folder and, if there is a server, a bucket.
func forEachDestination(t *testing.T, run func(*testing.T, *Destination)) {
	t.Run("folder", func(t *testing.T) {
		p, err := Open(t.TempDir(), Options{})
		if err != nil {
			t.Fatal(err)
		}
		run(t, p)
	})
	t.Run("bucket", func(t *testing.T) { run(t, newTestBucket(t)) })
}

func newPendingBackup(t *testing.T, index uint64, to ...age.Recipient) PendingBackup {
	t.Helper()
	s, err := archive.Read(bytes.NewReader(snapshotOf(t, index)))
	if err != nil {
		t.Fatal(err)
	}
	return PendingBackup{State: s, At: time.Date(2026, 12, 23, 3, 0, int(index), 0, time.UTC), Recipients: to}
}

func listFileNames(t *testing.T, p *Destination) (names []string) {
	t.Helper()
	files, err := p.files.list(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range files {
		names = append(names, f.name)
	}
	return names
}

// corruptFile changes the contents of a stored file, as a bad disk would.
func corruptFile(t *testing.T, p *Destination, name string, change func([]byte) []byte) {
	t.Helper()
	body, err := p.readAll(t.Context(), name)
	if err != nil {
		t.Fatal(err)
	}
	err = p.files.create(t.Context(), name, func(w io.Writer) error {
		_, err := w.Write(change(body))
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
}

// TestWriteAndVerify checks that a backup is complete, verified and readable, encrypted or not, and that
// corruption is detected.
func TestWriteAndVerify(t *testing.T) {
	key, to := newIdentityFile(t)
	forEachDestination(t, func(t *testing.T, p *Destination) {
		var steps []BackupPhase
		plain := newPendingBackup(t, 5)
		plain.OnProgress = func(s BackupPhase, _ int64) { steps = append(steps, s) }
		for _, d := range []PendingBackup{plain, newPendingBackup(t, 6, to)} {
			e, err := p.Write(t.Context(), d)
			if err != nil {
				t.Fatal(err)
			}
			if e.Name != d.Name() || !e.Verified || e.Index != d.State.Index || e.Encrypted != (len(d.Recipients) > 0) || e.Bytes == 0 {
				t.Errorf("wrote %+v", e)
			}
			if err := p.Verify(t.Context(), e.Name, key, nil); err != nil {
				t.Error(err)
			}
			corruptFile(t, p, e.Name, func(b []byte) []byte { b[len(b)/2] ^= 1; return b })
			if err := p.Verify(t.Context(), e.Name, "", nil); err == nil || !strings.Contains(err.Error(), "damaged") {
				t.Errorf("a flipped bit in %s: %v", e.Name, err)
			}
		}
		if steps[0] != Writing || steps[len(steps)-1] != ReadingBack {
			t.Errorf("it told of %v", steps)
		}
		list, err := p.List(t.Context())
		if err != nil || len(list) != 2 || !list[0].Verified || !list[1].Verified || len(listFileNames(t, p)) != 4 {
			t.Errorf("%+v, %v, %v", list, listFileNames(t, p), err)
		}
	})
}

// TestInterruptedWrite checks that an interrupted backup leaves no files.
func TestInterruptedWrite(t *testing.T) {
	stopped := errors.New("the node stops")
	forEachDestination(t, func(t *testing.T, p *Destination) {
		for _, when := range []BackupPhase{Writing, ReadingBack} {
			ctx, cancel := context.WithCancelCause(t.Context())
			d := newPendingBackup(t, 5)
			d.OnProgress = func(s BackupPhase, _ int64) {
				if s == when {
					cancel(stopped)
				}
			}
			if _, err := p.Write(ctx, d); !errors.Is(err, stopped) {
				t.Errorf("%s: %v", when, err)
			}
			if left := listFileNames(t, p); len(left) != 0 {
				t.Errorf("%s: it left %v", when, left)
			}
		}
	})
}

// A corruptingStore is an objectStore that corrupts the data written to it.
type corruptingStore struct{ objectStore }

func (l corruptingStore) create(ctx context.Context, name string, write func(io.Writer) error) error {
	return l.objectStore.create(ctx, name, func(w io.Writer) error {
		var b bytes.Buffer
		if err := write(&b); err != nil {
			return err
		}
		b.Bytes()[b.Len()/2] ^= 1
		_, err := w.Write(b.Bytes())
		return err
	})
}

// TestReadBackDetectsCorruption checks that corrupted data is detected before the backup counts as done.
func TestReadBackDetectsCorruption(t *testing.T) {
	_, to := newIdentityFile(t)
	forEachDestination(t, func(t *testing.T, honest *Destination) {
		p := &Destination{"liar", corruptingStore{honest.files}}
		if r, ok := honest.files.(renamingStore); ok {
			p.files = struct {
				objectStore
				renamingStore
			}{p.files, r}
		}
		for _, d := range []PendingBackup{newPendingBackup(t, 5), newPendingBackup(t, 6, to)} {
			if _, err := p.Write(t.Context(), d); !errors.Is(err, ErrDamaged) && !errors.Is(err, archive.ErrDamaged) || len(listFileNames(t, p)) != 0 {
				t.Errorf("%v, left %v", err, listFileNames(t, p))
			}
		}
	})
}

// TestPruneDeletesExpiredBackups checks that pruning deletes expired backups and abandoned partial files, but
// no files that Rondo did not write.
func TestPruneDeletesExpiredBackups(t *testing.T) {
	dir := t.TempDir()
	p, err := Open(dir, Options{})
	if err != nil {
		t.Fatal(err)
	}
	var last PendingBackup
	for index := range uint64(4) {
		last = newPendingBackup(t, index+1)
		if _, err := p.Write(t.Context(), last); err != nil {
			t.Fatal(err)
		}
	}
	long := time.Now().Add(-abandonedAfter - time.Hour)
	for _, name := range []string{"rondo-x.snapshot.abc" + partialSuffix, "rondo-y.snapshot" + checksumSuffix, "notes" + partialSuffix, "notes" + checksumSuffix} {
		writeFile(t, filepath.Join(dir, name), nil)
		if err := os.Chtimes(filepath.Join(dir, name), long, long); err != nil {
			t.Fatal(err)
		}
	}
	inProgress := filepath.Join(dir, "rondo-z.snapshot.abc"+partialSuffix)
	writeFile(t, inProgress, nil)
	if err := os.Chtimes(inProgress, time.Now(), time.Now()); err != nil { // scripts/atdate does not shift the kernel's clock
		t.Fatal(err)
	}
	dropped, err := p.Prune(t.Context(), last.State, RetentionPolicy{Last: 2})
	if err != nil || len(dropped) != 2 {
		t.Errorf("dropped %v, %v", dropped, err)
	}
	if left := listFileNames(t, p); len(left) != 2*2+3 {
		t.Errorf("left %v", left)
	}
}

func TestPruneKeepsAFileInProgressIfTheStoreClockIsBehind(t *testing.T) {
	dir := t.TempDir()
	p, err := Open(dir, Options{})
	if err != nil {
		t.Fatal(err)
	}
	pending := newPendingBackup(t, 1)
	if _, err := p.Write(t.Context(), pending); err != nil {
		t.Fatal(err)
	}
	writeFile(t, filepath.Join(dir, "rondo-z.snapshot.abc"+partialSuffix), nil)
	want := listFileNames(t, p)
	storeTime := time.Now().Add(-9 * day)
	for _, name := range want {
		if err := os.Chtimes(filepath.Join(dir, name), storeTime, storeTime); err != nil {
			t.Fatal(err)
		}
	}
	if _, err := p.Prune(t.Context(), pending.State, RetentionPolicy{Last: 2}); err != nil {
		t.Fatal(err)
	}
	if got := listFileNames(t, p); !slices.Equal(got, want) {
		t.Errorf("got the files %v, want %v", got, want)
	}
}

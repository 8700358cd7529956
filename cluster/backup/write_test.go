package backup

import (
	"bytes"
	"context"
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"filippo.io/age"

	"github.com/rondohq/rondo/cluster/archive"
)

// places are where each test of writing goes: a folder, and a bucket if there is a server.
func places(t *testing.T, run func(*testing.T, *Place)) {
	t.Run("folder", func(t *testing.T) {
		p, err := Open(t.TempDir(), Options{})
		if err != nil {
			t.Fatal(err)
		}
		run(t, p)
	})
	t.Run("bucket", func(t *testing.T) { run(t, bucketFor(t)) })
}

func draftOf(t *testing.T, index uint64, to ...age.Recipient) Draft {
	t.Helper()
	s, err := archive.Read(bytes.NewReader(snapshotOf(t, index)))
	if err != nil {
		t.Fatal(err)
	}
	return Draft{State: s, At: time.Date(2026, 12, 23, 3, 0, int(index), 0, time.UTC), Recipients: to}
}

func names(t *testing.T, p *Place) (names []string) {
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

// replace puts something else under a name, as a bad disk would.
func replace(t *testing.T, p *Place, name string, change func([]byte) []byte) {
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

// TestWriteAndVerify: a backup is whole, verified and readable, encrypted or not; and
// damage is found.
func TestWriteAndVerify(t *testing.T) {
	key, to := identity(t)
	places(t, func(t *testing.T, p *Place) {
		var steps []Step
		plain := draftOf(t, 5)
		plain.Moved = func(s Step, _ int64) { steps = append(steps, s) }
		for _, d := range []Draft{plain, draftOf(t, 6, to)} {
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
			replace(t, p, e.Name, func(b []byte) []byte { b[len(b)/2] ^= 1; return b })
			if err := p.Verify(t.Context(), e.Name, "", nil); err == nil || !strings.Contains(err.Error(), "damaged") {
				t.Errorf("a flipped bit in %s: %v", e.Name, err)
			}
		}
		if steps[0] != Writing || steps[len(steps)-1] != ReadingBack {
			t.Errorf("it told of %v", steps)
		}
		list, err := p.List(t.Context())
		if err != nil || len(list) != 2 || !list[0].Verified || !list[1].Verified || len(names(t, p)) != 4 {
			t.Errorf("%+v, %v, %v", list, names(t, p), err)
		}
	})
}

// TestInterruptedWrite leaves nothing.
func TestInterruptedWrite(t *testing.T) {
	stopped := errors.New("the node stops")
	places(t, func(t *testing.T, p *Place) {
		for _, when := range []Step{Writing, ReadingBack} {
			ctx, cancel := context.WithCancelCause(t.Context())
			d := draftOf(t, 5)
			d.Moved = func(s Step, _ int64) {
				if s == when {
					cancel(stopped)
				}
			}
			if _, err := p.Write(ctx, d); !errors.Is(err, stopped) {
				t.Errorf("%s: %v", when, err)
			}
			if left := names(t, p); len(left) != 0 {
				t.Errorf("%s: it left %v", when, left)
			}
		}
	})
}

// A liar is a place that does not keep what it is given.
type liar struct{ objectStore }

func (l liar) create(ctx context.Context, name string, write func(io.Writer) error) error {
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

// TestReadBack: a place that keeps something else is found out before the backup counts.
func TestReadBack(t *testing.T) {
	_, to := identity(t)
	places(t, func(t *testing.T, honest *Place) {
		p := &Place{"liar", liar{honest.files}}
		if r, ok := honest.files.(renamer); ok {
			p.files = struct {
				objectStore
				renamer
			}{p.files, r}
		}
		for _, d := range []Draft{draftOf(t, 5), draftOf(t, 6, to)} {
			if _, err := p.Write(t.Context(), d); !errors.Is(err, ErrDamaged) && !errors.Is(err, archive.ErrDamaged) || len(names(t, p)) != 0 {
				t.Errorf("%v, left %v", err, names(t, p))
			}
		}
	})
}

// TestThin removes what the rule drops, and what was abandoned, and nothing that is not
// ours.
func TestThin(t *testing.T) {
	dir := t.TempDir()
	p, err := Open(dir, Options{})
	if err != nil {
		t.Fatal(err)
	}
	var last Draft
	for index := range uint64(4) {
		last = draftOf(t, index+1)
		if _, err := p.Write(t.Context(), last); err != nil {
			t.Fatal(err)
		}
	}
	long := time.Now().Add(-abandonedAfter - time.Hour)
	for _, name := range []string{"rondo-x.snapshot.abc" + partialEnd, "rondo-y.snapshot" + sumEnd, "notes" + partialEnd, "notes" + sumEnd} {
		put(t, filepath.Join(dir, name), nil)
		if err := os.Chtimes(filepath.Join(dir, name), long, long); err != nil {
			t.Fatal(err)
		}
	}
	put(t, filepath.Join(dir, "rondo-z.snapshot.abc"+partialEnd), nil) // is being written
	dropped, err := p.Thin(t.Context(), last.State, Rule{Last: 2})
	if err != nil || len(dropped) != 2 {
		t.Errorf("dropped %v, %v", dropped, err)
	}
	if left := names(t, p); len(left) != 2*2+3 {
		t.Errorf("left %v", left)
	}
}

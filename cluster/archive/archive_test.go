package archive

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"strings"
	"testing"

	"github.com/klauspost/compress/zstd"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// stateWithContacts returns a state with the given number of contacts.
func stateWithContacts(t *testing.T, contacts int) *store.State {
	t.Helper()
	s := store.NewState()
	s.ClusterID = "cluster"
	for i := range contacts {
		id := fmt.Sprintf("p%d", i)
		it := fsm.NewItem(fsm.PutContact{ID: store.ContactID(id), Name: strings.Repeat("N", i%90)}, "system:test", "", store.IdempotencyKey{Source: store.KeyGenerated, Text: id})
		it.NotAfterMs = 1 << 40
		outcomes, err := fsm.Apply(s, uint64(i+1), fsm.Entry{MinFeatureLevel: store.MaxFeatureLevel, TimeMs: int64(i), Items: []fsm.Item{it}})
		if err != nil || outcomes[0].Rejection != nil {
			t.Fatal(err, outcomes)
		}
	}
	return s
}

func encodeHeaderless(t *testing.T, s *store.State) []byte {
	t.Helper()
	var b bytes.Buffer
	if err := s.WriteSnapshot(&b); err != nil {
		t.Fatal(err)
	}
	return b.Bytes()
}

func encodeArchive(t *testing.T, s *store.State) []byte {
	t.Helper()
	var b bytes.Buffer
	if err := Write(&b, s); err != nil {
		t.Fatal(err)
	}
	return b.Bytes()
}

// TestRoundTrip checks that an archive reads back as written, in every format version.
func TestRoundTrip(t *testing.T) {
	for _, contacts := range []int{0, 1, 5000} {
		s := stateWithContacts(t, contacts)
		packed, err := zstd.NewWriter(nil)
		if err != nil {
			t.Fatal(err)
		}
		for name, stream := range map[string][]byte{
			"today":            encodeArchive(t, s),
			"compressed early": packed.EncodeAll(encodeHeaderless(t, s), nil),
			"bare":             encodeHeaderless(t, s),
		} {
			got, err := Read(bytes.NewReader(stream))
			if err != nil {
				t.Fatalf("%d contacts, %s: %v", contacts, name, err)
			}
			if !bytes.Equal(encodeHeaderless(t, got), encodeHeaderless(t, s)) {
				t.Errorf("%d contacts, %s: the state differs", contacts, name)
			}
		}
		h, sizes, err := Check(bytes.NewReader(encodeArchive(t, s)))
		if len(sizes) == 0 {
			t.Error("it says nothing of its tables")
		}
		if err != nil || h != HeaderOf(s) {
			t.Errorf("%d contacts: %+v, %v, want %+v", contacts, h, err, HeaderOf(s))
		}
		if h, err := ReadHeader(bytes.NewReader(encodeArchive(t, s))); err != nil || h != HeaderOf(s) {
			t.Errorf("%d contacts: header alone: %+v, %v", contacts, h, err)
		}
	}
}

// TestEveryFlippedBitIsNoticed checks that any flipped bit, missing byte or extra byte is detected.
func TestEveryFlippedBitIsNoticed(t *testing.T) {
	whole := encodeArchive(t, stateWithContacts(t, 3))
	wantRejected := func(what string, stream []byte) {
		t.Helper()
		if _, err := Read(bytes.NewReader(stream)); err == nil {
			t.Errorf("%s: it was restored", what)
		}
		if _, _, err := Check(bytes.NewReader(stream)); err == nil {
			t.Errorf("%s: it passed the check", what)
		}
	}
	for i := range whole {
		flipped := bytes.Clone(whole)
		flipped[i] ^= 1 << (i % 8)
		wantRejected(fmt.Sprintf("bit of byte %d", i), flipped)
		wantRejected(fmt.Sprintf("cut at %d", i), whole[:i])
	}
	wantRejected("a byte more", append(bytes.Clone(whole), 0))
	wantRejected("twice", append(bytes.Clone(whole), whole...))
}

// TestHashChainIsVerified checks that a broken chain is detected even if every checksum is valid. The
// header's chain, which operators compare, must match the state's.
func TestHashChainIsVerified(t *testing.T) {
	intact, altered := stateWithContacts(t, 3), stateWithContacts(t, 3)
	altered.Chain[0]++
	if err := Write(io.Discard, altered); !errors.Is(err, store.ErrChain) {
		t.Errorf("writing a broken chain: %v", err)
	}
	for want, s := range map[error]*store.State{store.ErrChain: altered, ErrDamaged: intact} {
		var stream bytes.Buffer
		if err := writeWithHeader(&stream, HeaderOf(altered), s); err != nil {
			t.Fatal(err)
		}
		_, errRead := Read(bytes.NewReader(stream.Bytes()))
		_, _, errCheck := Check(&stream)
		if !errors.Is(errRead, want) || !errors.Is(errCheck, want) {
			t.Errorf("Read: %v; Check: %v; want %v", errRead, errCheck, want)
		}
	}
}

// TestNewerFormatErrorSaysWhatToDo covers the error that a downgraded binary reports.
func TestNewerFormatErrorSaysWhatToDo(t *testing.T) {
	for name, h := range map[string]Header{
		"format":       {Format: Format + 1},
		"state format": {Format: Format, StateFormat: store.SnapshotFormat + 1},
		"semantics":    {Format: Format, FeatureLevel: store.MaxFeatureLevel + 1},
	} {
		if err := h.checkRestorable(); !errors.Is(err, ErrNewer) || !strings.Contains(err.Error(), "a newer version wrote the snapshot: upgrade this binary") {
			t.Errorf("%s: %v", name, err)
		}
	}
}

type failingWriter struct{ room int }

var errFull = errors.New("no space left")

func (w *failingWriter) Write(p []byte) (int, error) {
	if w.room -= len(p); w.room < 0 {
		return 0, errFull
	}
	return len(p), nil
}

// TestWriteReportsEveryFailure checks that a disk error is reported at any offset.
func TestWriteReportsEveryFailure(t *testing.T) {
	s := stateWithContacts(t, 200)
	whole := encodeArchive(t, s)
	for room := 0; room < len(whole); room += 1 + room/8 {
		if err := Write(&failingWriter{room}, s); !errors.Is(err, errFull) {
			t.Errorf("room for %d of %d bytes: %v", room, len(whole), err)
		}
	}
	if err := Write(io.Discard, s); err != nil {
		t.Error(err)
	}
}

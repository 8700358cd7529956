package backup

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"filippo.io/age"

	"github.com/rondohq/rondo/cluster/archive"
	"github.com/rondohq/rondo/fsm/store"
)

// snapshotOf returns the snapshot of a small state.
func snapshotOf(t *testing.T, index uint64) []byte {
	t.Helper()
	s := store.NewState()
	s.ClusterID, s.Index = "0b5c9d1e-77aa", index
	var b bytes.Buffer
	if err := archive.Write(&b, s); err != nil {
		t.Fatal(err)
	}
	return b.Bytes()
}

func writeFile(t *testing.T, path string, body []byte) {
	t.Helper()
	if err := os.WriteFile(path, body, 0o600); err != nil {
		t.Fatal(err)
	}
}

// newIdentityFile creates an identity file and returns its path and recipient.
func newIdentityFile(t *testing.T) (path string, to *age.X25519Recipient) {
	t.Helper()
	id, err := age.GenerateX25519Identity() //nolint:staticcheck // users have such keys
	if err != nil {
		t.Fatal(err)
	}
	path = filepath.Join(t.TempDir(), "identity.txt")
	writeFile(t, path, []byte("# made by a test\n"+id.String()+"\n"))
	return path, id.Recipient()
}

func encrypt(t *testing.T, body []byte, to age.Recipient) []byte {
	t.Helper()
	var b bytes.Buffer
	w, err := age.Encrypt(&b, to)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := w.Write(body); err != nil {
		t.Fatal(err)
	}
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	return b.Bytes()
}

// TestReadingAFolder checks that finished backups, encrypted or not, are listed by age and can be read, and
// that other files in the folder are ignored.
func TestReadingAFolder(t *testing.T) {
	dir := t.TempDir()
	key, to := newIdentityFile(t)
	at := time.Date(2026, 12, 23, 3, 0, 0, 0, time.UTC)
	plain, sealed := backupName(at, "0b5c9d1e-77aa", 7, false), backupName(at.Add(-time.Hour), "0b5c9d1e-77aa", 6, true)
	if plain != "rondo-20261223T030000Z-0b5c9d1e-7.snapshot" {
		t.Errorf("it is called %s", plain)
	}
	writeFile(t, filepath.Join(dir, plain), snapshotOf(t, 7))
	writeFile(t, filepath.Join(dir, sealed), encrypt(t, snapshotOf(t, 6), to))
	writeFile(t, filepath.Join(dir, backupName(at, "x", 9, false)+partialSuffix), []byte("half"))
	writeFile(t, filepath.Join(dir, "notes.txt"), []byte("mine"))

	p, err := Open(dir, Options{})
	if err != nil {
		t.Fatal(err)
	}
	list, err := p.List(t.Context())
	if err != nil || len(list) != 2 || list[0].Name != sealed || list[1].Name != plain {
		t.Fatalf("listed %+v, %v", list, err)
	}
	if e := list[0]; !e.Encrypted || e.Index != 6 || e.Cluster != "0b5c9d1e" || !e.Time.Equal(at.Add(-time.Hour)) || e.Bytes == 0 {
		t.Errorf("it says %+v", e)
	}
	for _, e := range list {
		body, err := p.Read(t.Context(), e.Name, key)
		if err != nil {
			t.Fatal(err)
		}
		h, _, err := archive.Check(body)
		if err := errors.Join(err, body.Close()); err != nil || h.Index != e.Index {
			t.Errorf("%s holds %+v, %v", e.Name, h, err)
		}
	}
	other, _ := newIdentityFile(t)
	for _, c := range []struct{ name, identity, says string }{
		{sealed, "", "--identity"},
		{sealed, other, "was not encrypted to"},
		{sealed, filepath.Join(dir, "notes.txt"), "is not an age identity file"},
		{backupName(at, "x", 8, false), "", ErrNotFound.Error()},
		{"../" + plain, "", "is not a backup name"},
	} {
		if body, err := p.Read(t.Context(), c.name, c.identity); err == nil || !strings.Contains(err.Error(), c.says) {
			t.Errorf("%s with %q: %v, %v; want %q", c.name, c.identity, body, err, c.says)
		}
	}
}

// TestInvalidDestinationsAreRejected checks that each error says what to write instead.
func TestInvalidDestinationsAreRejected(t *testing.T) {
	for location, wantText := range map[string]string{
		"backups":    "use an absolute path",
		"":           "use an absolute path",
		"s3://":      "has no bucket name",
		"s3:///x":    "has no bucket name",
		"s3://b/one": "backup.s3_endpoint",
	} {
		if _, err := Open(location, Options{S3: S3{Endpoint: "ftp://nowhere"}}); err == nil || !strings.Contains(err.Error(), wantText) {
			t.Errorf("%q: %v, want %q", location, err, wantText)
		}
	}
	p, err := Open(filepath.Join(t.TempDir(), "missing"), Options{})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := p.List(t.Context()); err == nil || !strings.Contains(err.Error(), "correct backup.to") {
		t.Errorf("a folder that is not there: %v", err)
	}
}

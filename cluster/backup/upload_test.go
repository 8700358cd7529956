package backup

import (
	"bytes"
	"context"
	"errors"
	"io"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/minio/minio-go/v7"

	"github.com/rondohq/rondo/scripts/tier"
)

// bucketBehindProxy returns the test's destination, reached through a proxy. The proxy forwards every request
// for which intercept returns false.
func bucketBehindProxy(t *testing.T, intercept func(http.ResponseWriter, *http.Request) bool) *Destination {
	t.Helper()
	o := testS3Options(t)
	target, err := url.Parse(o.Endpoint)
	if err != nil {
		t.Fatal(err)
	}
	forward := httputil.NewSingleHostReverseProxy(target)
	proxy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !intercept(w, r) {
			forward.ServeHTTP(w, r)
		}
	}))
	t.Cleanup(proxy.Close)
	o.Endpoint = proxy.URL
	p, err := Open(newTestBucket(t).String(), Options{S3: o})
	if err != nil {
		t.Fatal(err)
	}
	return p
}

// multipartData returns data that needs a multipart upload.
func multipartData() []byte {
	data := make([]byte, partBytes+1000)
	_, _ = rand.NewChaCha8([32]byte{1}).Read(data)
	return data
}

func writerOf(data []byte) func(io.Writer) error {
	return func(w io.Writer) error {
		_, err := w.Write(data)
		return err
	}
}

func incompleteUploads(t *testing.T, p *Destination) (keys []string) {
	t.Helper()
	b := p.files.(*bucketStore)
	for u := range b.client.ListIncompleteUploads(t.Context(), b.name, b.prefix, true) {
		if u.Err != nil {
			t.Fatal(u.Err)
		}
		keys = append(keys, strings.TrimPrefix(u.Key, b.prefix))
	}
	return keys
}

// TestUploadToObjectLockStorage covers Object Lock, which rejects uploads without a checksum, and storage
// that cannot copy. The object that is read back is the one that is kept, and its checksum file comes last.
func TestUploadToObjectLockStorage(t *testing.T) {
	tier.Require(t, tier.All)
	requests := make(chan string, 100)
	p := bucketBehindProxy(t, func(w http.ResponseWriter, r *http.Request) bool {
		requests <- r.Method + " " + r.URL.Path[strings.LastIndex(r.URL.Path, "/")+1:]
		rejected := r.Method == http.MethodPut && (r.Header.Get("Content-Md5") == "" || r.Header.Get("X-Amz-Copy-Source") != "")
		if rejected {
			w.WriteHeader(http.StatusBadRequest)
		}
		return rejected
	})
	h := newStateFixture(t, time.Now())
	e, err := p.Write(t.Context(), PendingBackup{State: h.State, At: h.now()})
	if err != nil {
		t.Fatal(err)
	}
	var got []string
	for len(requests) > 0 {
		got = append(got, <-requests)
	}
	if want := []string{"GET " + e.Name + checksumSuffix, "PUT " + e.Name, "GET " + e.Name, "PUT " + e.Name + checksumSuffix}; !slices.Equal(got, want) {
		t.Errorf("requests %q, want %q", got, want)
	}
	if _, err := p.UpdateRemovalsAs(t.Context(), h.State, "n1", ListWriter{}); err != nil {
		t.Error(err)
	}
	data := multipartData()
	if err := p.files.create(t.Context(), "large", writerOf(data)); err != nil {
		t.Fatal(err)
	}
	if stored, err := p.readAll(t.Context(), "large"); err != nil || !bytes.Equal(stored, data) {
		t.Errorf("a multipart upload stored %d of %d bytes, or others: %v", len(stored), len(data), err)
	}
}

// TestListingCutShort checks that an interrupted listing fails. The client ends it without an error when the
// context is done, and a partial listing would hide backups and lists of erased contacts.
func TestListingCutShort(t *testing.T) {
	p := newTestBucket(t)
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if list, err := p.List(ctx); !errors.Is(err, context.Canceled) {
		t.Errorf("got %v and %v, want an error", list, err)
	}
}

// TestIncompleteUploads checks that an interrupted upload is aborted and leaves no object, whatever the
// error. A killed node's uploads are aborted once they are old, and other programs' uploads never are.
func TestIncompleteUploads(t *testing.T) {
	p := newTestBucket(t)
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	for _, interrupt := range []func() error{func() error { return io.ErrUnexpectedEOF }, func() error { cancel(); return nil }} {
		err := p.files.create(ctx, "rondo-interrupted", func(w io.Writer) error { return errors.Join(writerOf(multipartData())(w), interrupt()) })
		if objects, uploads := listFileNames(t, p), incompleteUploads(t, p); err == nil || len(objects)+len(uploads) != 0 {
			t.Errorf("got %v, and it left the objects %v and the uploads %v", err, objects, uploads)
		}
	}

	// The proxy lists the uploads, since only it can say that they are days old.
	aborted := make(chan string, 10)
	p = bucketBehindProxy(t, func(w http.ResponseWriter, r *http.Request) bool {
		switch query := r.URL.Query(); {
		case query.Has("uploads"):
			list := "<ListMultipartUploadsResult>"
			for name, age := range map[string]time.Duration{"rondo-old": 3 * day, "rondo-new": time.Hour, "notes": 3 * day, "rondo-b/rondo-old": 3 * day} {
				list += "<Upload><Key>" + query.Get("prefix") + name + "</Key><UploadId>" + name + "</UploadId><Initiated>" + time.Now().Add(-age).UTC().Format(time.RFC3339) + "</Initiated></Upload>"
			}
			_, _ = io.WriteString(w, list+"</ListMultipartUploadsResult>")
		case r.Method == http.MethodDelete:
			aborted <- query.Get("uploadId")
			w.WriteHeader(http.StatusNoContent)
		default:
			return false
		}
		return true
	})
	if _, err := p.Prune(t.Context(), newPendingBackup(t, 1).State, RetentionPolicy{Last: 1}); err != nil || len(aborted) != 1 || <-aborted != "rondo-old" {
		t.Errorf("got %v; want rondo-old aborted, and nothing else", err)
	}
}

// TestVersionedBucket checks that a backup is stored once, and that one that fails verification leaves
// neither a version nor a delete marker.
func TestVersionedBucket(t *testing.T) {
	p, err := Open(bucketScheme+"versioned", Options{S3: testS3Options(t)})
	if err != nil {
		t.Fatal(err)
	}
	b := p.files.(*bucketStore)
	if err := b.client.MakeBucket(t.Context(), b.name, minio.MakeBucketOptions{}); err != nil && minio.ToErrorResponse(err).StatusCode != http.StatusConflict {
		t.Fatal(err)
	}
	if err := b.client.EnableVersioning(t.Context(), b.name); err != nil {
		t.Fatal(err)
	}
	e, err := p.Write(t.Context(), newPendingBackup(t, 5))
	if err != nil {
		t.Fatal(err)
	}
	if _, err := (&Destination{"liar", corruptingStore{b}}).Write(t.Context(), newPendingBackup(t, 6)); err == nil {
		t.Error("a damaged object passed")
	}
	var versions []string
	for o := range b.client.ListObjectsIter(t.Context(), b.name, minio.ListObjectsOptions{WithVersions: true}) {
		if o.Err != nil {
			t.Fatal(o.Err)
		}
		versions = append(versions, o.Key)
	}
	if want := []string{e.Name, e.Name + checksumSuffix}; !slices.Equal(versions, want) {
		t.Errorf("versions %q, want %q", versions, want)
	}
}

// TestSameBackupTwice has two nodes back up one state in the same second, so they use the same name for
// different encrypted copies. Neither node may replace or delete the other's good copy.
func TestSameBackupTwice(t *testing.T) {
	key, to := newIdentityFile(t)
	first, second := newTestBucket(t), newTestBucket(t)
	d := newPendingBackup(t, 5, to)
	uploaded := false
	overtaken := &Destination{"overtaken", createHookStore{first.files, func() {
		uploaded = second.files.create(t.Context(), d.Name(), func(w io.Writer) error { return writeArchive(w, d) }) == nil
	}}}
	if _, err := overtaken.Write(t.Context(), d); err == nil || !uploaded || len(listFileNames(t, first)) != 1 {
		t.Fatalf("got %v and %v; want an error, and the other node's upload", err, listFileNames(t, first))
	}
	if list, err := first.List(t.Context()); err != nil || list[0].Verified {
		t.Errorf("without its checksum it is listed as %+v, %v", list, err)
	}
	if _, err := second.Write(t.Context(), d); err != nil {
		t.Fatal(err)
	}
	if e, err := (&Destination{"liar", corruptingStore{first.files}}).Write(t.Context(), d); err != nil || !e.Verified || e.Bytes == 0 {
		t.Errorf("the backup that is there gives %+v, %v", e, err)
	}
	if err := first.Verify(t.Context(), d.Name(), key, nil); err != nil {
		t.Error(err)
	}
}

type createHookStore struct {
	objectStore
	then func()
}

func (a createHookStore) create(ctx context.Context, name string, write func(io.Writer) error) error {
	defer a.then()
	return a.objectStore.create(ctx, name, write)
}

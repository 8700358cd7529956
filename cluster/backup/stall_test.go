package backup

import (
	"errors"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"testing"
	"testing/synctest"
	"time"
)

// TestStalledDownload checks that a read-back that stalls midway fails, but not as a corrupt backup.
func TestStalledDownload(t *testing.T) {
	start := snapshotOf(t, 5)[:20]
	stalling := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Length", "1000")
		w.Header().Set("Last-Modified", time.Now().UTC().Format(http.TimeFormat))
		_, _ = w.Write(start)
		w.(http.Flusher).Flush()
		<-r.Context().Done()
	}))
	defer stalling.Close()
	p, err := Open("s3://backups", Options{S3: S3{Endpoint: stalling.URL, Region: "r", AccessKey: "k", SecretKey: "s", stallTimeout: 200 * time.Millisecond}})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := p.readBackAndVerify(t.Context(), newPendingBackup(t, 5).Name(), true, nil); !errors.Is(err, ErrStalled) {
		t.Errorf("got %v, want a stalled download", err)
	}
}

// TestSlowUpload checks that an upload may far outlast the timeout while it makes progress, although the
// response is awaited all that time. It fails once the storage stops reading.
func TestSlowUpload(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		near, far := net.Pipe()
		defer far.Close()
		conn, response := stallTimeoutConn{near, responseTimeout}, make(chan error, 1)
		go func() {
			_, err := conn.Read(make([]byte, 1))
			response <- err
		}()
		const accepted = 10
		go func() {
			for range accepted {
				<-time.After(responseTimeout / 2)
				_, _ = io.CopyN(io.Discard, far, 1)
			}
		}()
		for i := range accepted {
			if _, err := conn.Write([]byte{0}); err != nil || len(response) > 0 {
				t.Fatalf("byte %d: %v, and %d reads have ended", i, err, len(response))
			}
		}
		if _, err := conn.Write([]byte{0}); !errors.Is(err, ErrStalled) || !errors.Is(<-response, ErrStalled) {
			t.Errorf("got %v, want both directions to stall", err)
		}
	})
}

package snapshot

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"hash"
	"io"
	"io/fs"
	"net/http"
	"os"
	"strings"
	"sync/atomic"
	"time"

	"github.com/dustin/go-humanize"

	"github.com/rondohq/rondo/cluster/archive"
	"github.com/rondohq/rondo/cluster/atomicfile"
	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/cmd/rondo/internal/credentials"
	"github.com/rondohq/rondo/fsm/store"
)

const (
	responseTimeout  = 30 * time.Second // for the first byte, and between reads
	progressInterval = 2 * time.Second
)

type saveOptions struct {
	path    string
	servers []string
	stale   bool
	force   bool
}

// errPartial ends the attempts, because another node's snapshot would be appended to the output.
var errPartial = errors.New("the output is incomplete: discard it and try again")

// save tries each server in turn until one sends a complete snapshot.
func save(ctx context.Context, o saveOptions, out, progress io.Writer) error {
	if o.path == cli.Stdout {
		if err := cli.CheckBinaryOutput(out); err != nil {
			return err
		}
	} else if _, err := os.Stat(o.path); err == nil && !o.force {
		return fmt.Errorf("%s exists: choose another name, or replace it with --force", o.path)
	} else if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("check %s: %w", o.path, err)
	}
	var failures []error
	for _, s := range o.servers {
		err := saveFrom(ctx, s, o, out, progress)
		if err == nil || ctx.Err() != nil || errors.Is(err, errPartial) {
			return err
		}
		failures = append(failures, err)
	}
	return errors.Join(failures...)
}

func saveFrom(ctx context.Context, server string, o saveOptions, out, progress io.Writer) error {
	if !strings.Contains(server, "://") {
		server = "http://" + server
	}
	url := strings.TrimSuffix(server, "/") + "/v1/cluster/snapshot"
	if o.stale {
		url += "?consistency=stale"
	}
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	watchdog := time.AfterFunc(responseTimeout, func() { cancel(fmt.Errorf("no data received for %s", responseTimeout)) })
	defer watchdog.Stop()
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return fmt.Errorf("request a snapshot from %s: %w", server, err)
	}
	if err := credentials.Authorize(request); err != nil {
		return err
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return fmt.Errorf("request a snapshot from %s: %w", server, cancelCauseOr(ctx, err))
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return fmt.Errorf("%s responded with %s", server, describeErrorResponse(response))
	}
	fmt.Fprintf(progress, "saving from %s\n", server)
	m := &hashingReader{in: response.Body, sum: sha256.New(), onRead: func() { watchdog.Reset(responseTimeout) }}
	stop := m.startProgressReports(progress)
	defer stop()
	var h archive.Header
	var sizes []store.TableSize
	download := func(to io.Writer) error {
		h, sizes, err = archive.Check(io.TeeReader(m, to))
		return err
	}
	if o.path == cli.Stdout {
		if err := download(out); err != nil {
			return fmt.Errorf("save from %s: %w; %w", server, cancelCauseOr(ctx, err), errPartial)
		}
		out, o.path = progress, "standard output"
	} else if err := atomicfile.ReplaceFile(o.path, 0o600, func(f *os.File) error { return download(f) }); err != nil {
		return fmt.Errorf("save from %s: %w; %s was not written", server, cancelCauseOr(ctx, err), o.path)
	}
	stop()
	printSnapshotInfo(out, h, sizes, m.bytes.Load())
	_, err = fmt.Fprintf(out, "sha256         %s\nsaved to       %s\n", hex.EncodeToString(m.sum.Sum(nil)), o.path)
	return err
}

// cancelCauseOr returns the cause of ctx's cancellation if there is one, and err otherwise.
func cancelCauseOr(ctx context.Context, err error) error {
	if cause := context.Cause(ctx); cause != nil {
		return cause
	}
	return err
}

// describeErrorResponse describes an error response.
func describeErrorResponse(r *http.Response) string {
	var problem struct{ Code, Detail string }
	body, err := io.ReadAll(io.LimitReader(r.Body, 64<<10))
	if err != nil || json.Unmarshal(body, &problem) != nil || problem.Code == "" {
		return r.Status + " (is it a Rondo node of this version?)"
	}
	return fmt.Sprintf("%d %s: %s", r.StatusCode, problem.Code, problem.Detail)
}

// A hashingReader counts and hashes what is read through it.
type hashingReader struct {
	in     io.Reader
	sum    hash.Hash
	onRead func()
	bytes  atomic.Int64
}

// Read implements io.Reader.
func (r *hashingReader) Read(p []byte) (int, error) {
	n, err := r.in.Read(p)
	r.sum.Write(p[:n])
	r.bytes.Add(int64(n))
	r.onRead()
	return n, err
}

// startProgressReports prints progress until stop is called; stop is idempotent. The total size is unknown
// because the snapshot is compressed as it is streamed.
func (r *hashingReader) startProgressReports(w io.Writer) (stop func()) {
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan struct{})
	began := time.Now()
	go func() {
		defer close(done)
		ticker := time.NewTicker(progressInterval)
		defer ticker.Stop()
		for {
			select {
			case <-ticker.C:
				n := r.bytes.Load()
				fmt.Fprintf(w, "%s, %s/s\n", humanize.IBytes(uint64(n)), humanize.IBytes(uint64(float64(n)/time.Since(began).Seconds())))
			case <-ctx.Done():
				return
			}
		}
	}()
	return func() {
		cancel()
		<-done
	}
}

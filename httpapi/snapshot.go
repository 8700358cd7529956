package httpapi

import (
	"fmt"
	"io"
	"net/http"
	"strconv"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/rondohq/rondo/fsm/store"
)

// downloadStallTimeout is the timeout for each write of a download. There is no overall timeout.
const downloadStallTimeout = 30 * time.Second

// An snapshotExporter allows one snapshot download at a time, because each uses a CPU core and pins a
// view.
type snapshotExporter struct {
	write func(io.Writer, *store.State) error
	slot  chan struct{}
}

func newSnapshotExporter(write func(io.Writer, *store.State) error) *snapshotExporter {
	return &snapshotExporter{write, make(chan struct{}, 1)}
}

// A snapshotDownload is a streamed snapshot response.
type snapshotDownload struct {
	name  string
	state *store.State
	from  *snapshotExporter
}

// getSnapshot returns a snapshot of every write acknowledged before the request, from any node.
// With consistency=stale it uses local state, which is the only option without a quorum. The
// stream has its own checksums; see cluster/archive.
func getSnapshot(a *api, c *request) (response, error) {
	if operatorStateOf(a).exports == nil {
		return response{}, newProblem(http.StatusNotFound, "no_snapshots", "No snapshots", "this node was started without snapshots")
	}
	v, err := a.readState(c)
	if err != nil {
		return response{}, err
	}
	select {
	case operatorStateOf(a).exports.slot <- struct{}{}:
	default:
		p := newProblem(http.StatusTooManyRequests, codeTooBusy, unavailableTitle(codeTooBusy),
			"a snapshot download is already in progress on this node; retry when it has finished, or use another node")
		p.retryAfter = 5 * time.Second
		return response{}, p
	}
	name := fmt.Sprintf("rondo-%d.snapshot", v.Index)
	return response{status: http.StatusOK, index: v.Index, body: &snapshotDownload{name, v, operatorStateOf(a).exports}}, nil
}

// send streams the snapshot. The status is already sent when an error occurs, so the client sees
// a truncated stream.
func (d *snapshotDownload) send(w http.ResponseWriter, got response, log hclog.Logger) int {
	defer func() { <-d.from.slot }()
	header := w.Header()
	header.Set("Content-Type", "application/octet-stream")
	header.Set("Content-Disposition", `attachment; filename="`+d.name+`"`)
	header.Set("Cache-Control", "no-store")
	header.Set("X-Content-Type-Options", "nosniff")
	header.Set("Rondo-Index", strconv.FormatUint(got.index, 10))
	w.WriteHeader(got.status)
	out := &deadlineWriter{w, http.NewResponseController(w)}
	if err := d.from.write(out, d.state); err != nil {
		log.Warn("snapshot download aborted", "index", got.index, "error", err)
	}
	return got.status
}

// A deadlineWriter applies a deadline to each write rather than to the whole response.
type deadlineWriter struct {
	http.ResponseWriter
	deadlines *http.ResponseController
}

// Write implements io.Writer. Test writers do not support deadlines.
func (p *deadlineWriter) Write(piece []byte) (int, error) {
	_ = p.deadlines.SetWriteDeadline(time.Now().Add(downloadStallTimeout))
	return p.ResponseWriter.Write(piece)
}

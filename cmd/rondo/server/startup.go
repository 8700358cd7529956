package server

import (
	"context"
	"net/http"
	"sync/atomic"
	"time"

	"github.com/rondohq/rondo/cluster"
	"github.com/rondohq/rondo/cluster/storage"
	"github.com/rondohq/rondo/httpapi"
)

// A startupHandler serves HTTP from the moment the process starts, so that liveness probes succeed
// while the node loads its state, which can take minutes.
type startupHandler struct {
	starting http.Handler
	api      atomic.Pointer[http.Handler] // nil while the node starts
	released chan struct{}                // closed once deliveries no longer wait; nil if they never do
}

// maxDeliveryHold is how long a form or a provider's event waits for a single server to start.
const maxDeliveryHold = 20 * time.Second

func newStartupHandler(dataDir string, progress *storage.Progress, metrics http.Handler) *startupHandler {
	if hadAccessControl(dataDir) {
		return &startupHandler{starting: httpapi.Starting(nil, nil)}
	}
	checks := func() []httpapi.Check {
		text, _ := progress.Describe()
		if text == "" {
			text = "opening the node"
		}
		return []httpapi.Check{{Name: "start", Detail: text}}
	}
	return &startupHandler{starting: httpapi.Starting(checks, metrics)}
}

// ServeHTTP implements http.Handler.
func (d *startupHandler) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	mayPass := !httpapi.IsDelivery(r) || d.awaitRelease(r.Context())
	if h := d.api.Load(); h != nil && mayPass {
		(*h).ServeHTTP(w, r)
		return
	}
	d.starting.ServeHTTP(w, r)
}

// holdDeliveries makes deliveries wait for releaseDeliveries. Call it before the first request.
func (d *startupHandler) holdDeliveries() { d.released = make(chan struct{}) }

// releaseDeliveries may be called only once.
func (d *startupHandler) releaseDeliveries() {
	if d.released != nil {
		close(d.released)
	}
}

// awaitRelease reports whether a delivery was released in time.
func (d *startupHandler) awaitRelease(ctx context.Context) bool {
	if d.released == nil {
		return true
	}
	select {
	case <-d.released:
		return true
	default:
		httpapi.NotifyJudged(ctx)
	}
	select {
	case <-d.released:
		return true
	case <-time.After(maxDeliveryHold):
	case <-ctx.Done():
	}
	return false
}

// switchTo routes all further requests to inside.
func (d *startupHandler) switchTo(api http.Handler) { d.api.Store(&api) }

// openNode opens a node. If ctx ends or the supervisor exits first, it returns nil immediately
// and the process must exit. The abandoned work is either read-only or crash-safe.
func openNode(ctx context.Context, o cluster.NodeOptions, supervisor <-chan struct{}) (*cluster.Node, error) {
	finished := make(chan struct{})
	defer close(finished)
	go tuneGarbageCollector(ctx, finished) // reading a large snapshot already needs the memory limit
	type opened struct {
		node *cluster.Node
		err  error
	}
	done := make(chan opened, 1)
	go func() {
		setInitialHeapLimit()
		if err := cluster.CheckRollingUpgrade(ctx, o); err != nil {
			done <- opened{nil, err}
			return
		}
		followSuccessor(o)
		node, err := cluster.OpenNode(o)
		done <- opened{node, err}
	}()
	select {
	case o := <-done:
		return o.node, o.err
	case <-ctx.Done():
		o.Logger.Info("stopped while the node was still starting")
	case <-supervisor:
		o.Logger.Info("supervisor process exited while the node was still starting")
	}
	return nil, nil
}

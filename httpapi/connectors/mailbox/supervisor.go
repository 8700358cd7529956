package mailbox

import (
	"context"
	"crypto/tls"
	"net"
	"net/http"
	"sync"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/prometheus/client_golang/prometheus"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors/ingest"
	"github.com/rondohq/rondo/httpapi/connectors/oauth"
	"github.com/rondohq/rondo/httpapi/egress"
	"github.com/rondohq/rondo/httpapi/leaderloop"
)

// Options configures a Keeper. All fields before Vault are required.
type Options struct {
	Cluster leaderloop.Cluster
	Taker   ingest.Taker
	Hosts   func() egress.Hosts // the hosts that may be called
	Logger  hclog.Logger

	// Open decrypts a connector's secret. It returns "" if the secret is not set.
	Open func(connector store.Connector, name string) (string, error)

	// Vault stores rotated refresh tokens.
	Vault *oauth.Vault

	// TLS is for tests. If it is nil, the system's root certificates are used.
	TLS *tls.Config

	// Transport and Dial are for tests. If they are set, they replace the network.
	Transport http.RoundTripper
	Dial      func(ctx context.Context, address string) (net.Conn, error)
}

// A Keeper polls mailboxes while its node is the leader. Call Run only once.
type Keeper struct {
	Options
	client  *http.Client
	tasks   sync.WaitGroup
	running map[store.ConnectorHandle]pollTask
}

// A pollTask is the goroutine that polls one revision of a connector.
type pollTask struct {
	revision uint64
	retrySeq uint64 // see latestRetrySeq
	done     <-chan struct{}
	stop     context.CancelFunc
}

// New returns a Keeper.
func New(o Options) *Keeper {
	k := &Keeper{Options: o, client: egress.NewClient(o.Hosts, o.TLS), running: map[store.ConnectorHandle]pollTask{}}
	if o.Transport != nil {
		k.client.Transport = o.Transport
	}
	if o.Dial == nil {
		k.Dial = func(ctx context.Context, address string) (net.Conn, error) { return o.Hosts().DialTCP(ctx, address) }
	}
	return k
}

// Run polls until ctx ends, then waits for the polls in flight.
func (k *Keeper) Run(ctx context.Context) {
	defer k.client.CloseIdleConnections()
	defer k.tasks.Wait()
	leaderloop.Do(ctx, k.Cluster, leaderloop.Duty{Look: k.syncTasks})
}

// syncTasks keeps one task running for each mailbox. It is polled immediately after a change or
// a request to retry.
func (k *Keeper) syncTasks(ctx context.Context) time.Duration {
	v := k.Cluster.Latest()
	paused := v.Settings.Outgoing.Paused()
	for handle, t := range k.running {
		if c, _ := v.Connectors.Get(handle); paused || c.Revision != t.revision || latestRetrySeq(v, handle) > t.retrySeq {
			t.stop()
		}
		select {
		case <-t.done:
			delete(k.running, handle)
		default:
		}
	}
	for c := range v.Connectors.Listed() {
		if _, running := k.running[c.Handle]; running || paused || !Polled(c.Kind) {
			continue
		}
		taskCtx, stop := context.WithCancel(ctx)
		k.running[c.Handle] = pollTask{c.Revision, latestRetrySeq(v, c.Handle), taskCtx.Done(), stop}
		k.tasks.Go(func() {
			defer stop()
			k.newPoller(v, c).run(taskCtx)
		})
	}
	return 0
}

var failingMetric = prometheus.NewDesc("rondo_mailbox_failing", "Whether the latest poll of a connector's mailbox failed.", []string{"connector"}, nil)

// Describe implements prometheus.Collector.
func (k *Keeper) Describe(to chan<- *prometheus.Desc) { to <- failingMetric }

// Collect implements prometheus.Collector. Every node reports the replicated status.
func (k *Keeper) Collect(to chan<- prometheus.Metric) {
	v := k.Cluster.Latest()
	for c := range v.Connectors.Listed() {
		if !Polled(c.Kind) {
			continue
		}
		failing := 0.0
		if StatusOf(v, c).State == Failing {
			failing = 1
		}
		to <- prometheus.MustNewConstMetric(failingMetric, prometheus.GaugeValue, failing, string(c.ID))
	}
}

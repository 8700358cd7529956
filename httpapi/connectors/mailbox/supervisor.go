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

// Options configures a Supervisor. All fields before Vault are required.
type Options struct {
	Cluster  leaderloop.Cluster
	Ingester ingest.Ingester
	Hosts    func() egress.Allowlist // the hosts that may be called
	Logger   hclog.Logger

	// DecryptSecret decrypts a connector's secret. It returns "" if the secret is not set.
	DecryptSecret func(connector store.Connector, name string) (string, error)

	// Vault stores rotated refresh tokens.
	Vault *oauth.RefreshTokenVault

	// TLS is for tests. If it is nil, the system's root certificates are used.
	TLS *tls.Config

	// Transport and Dial are for tests. If they are set, they replace the network.
	Transport http.RoundTripper
	Dial      func(ctx context.Context, address string) (net.Conn, error)
}

// A Supervisor polls mailboxes while its node is the leader. Call Run only once.
type Supervisor struct {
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

// New returns a Supervisor.
func New(o Options) *Supervisor {
	sup := &Supervisor{Options: o, client: egress.NewClient(o.Hosts, o.TLS), running: map[store.ConnectorHandle]pollTask{}}
	if o.Transport != nil {
		sup.client.Transport = o.Transport
	}
	if o.Dial == nil {
		sup.Dial = func(ctx context.Context, address string) (net.Conn, error) { return o.Hosts().DialTCP(ctx, address) }
	}
	return sup
}

// Run polls until ctx ends, then waits for the polls in flight.
func (sup *Supervisor) Run(ctx context.Context) {
	defer sup.client.CloseIdleConnections()
	defer sup.tasks.Wait()
	leaderloop.Run(ctx, sup.Cluster, leaderloop.Job{RunPass: sup.syncTasks, EndsWithLeadership: true})
}

// syncTasks keeps one task running for each mailbox. It is polled immediately after a change or
// a request to retry.
func (sup *Supervisor) syncTasks(ctx context.Context) time.Duration {
	v := sup.Cluster.Latest()
	paused := v.Settings.Outgoing.IsPaused()
	for handle, t := range sup.running {
		if c, _ := v.Connectors.Get(handle); paused || c.Revision != t.revision || latestRetrySeq(v, handle) > t.retrySeq {
			t.stop()
		}
		select {
		case <-t.done:
			delete(sup.running, handle)
		default:
		}
	}
	for c := range v.Connectors.Active() {
		if _, running := sup.running[c.Handle]; running || paused || !IsPolled(c.Kind) {
			continue
		}
		taskCtx, stop := context.WithCancel(ctx)
		sup.running[c.Handle] = pollTask{c.Revision, latestRetrySeq(v, c.Handle), taskCtx.Done(), stop}
		sup.tasks.Go(func() {
			defer stop()
			sup.newPoller(v, c).run(taskCtx)
		})
	}
	return 0
}

var failingMetric = prometheus.NewDesc("rondo_mailbox_failing", "Whether the latest poll of a connector's mailbox failed.", []string{"connector"}, nil)

// Describe implements prometheus.Collector.
func (sup *Supervisor) Describe(to chan<- *prometheus.Desc) { to <- failingMetric }

// Collect implements prometheus.Collector. Every node reports the replicated status.
func (sup *Supervisor) Collect(to chan<- prometheus.Metric) {
	v := sup.Cluster.Latest()
	for c := range v.Connectors.Active() {
		if !IsPolled(c.Kind) {
			continue
		}
		failing := 0.0
		if StatusOf(v, c).State == Failing {
			failing = 1
		}
		to <- prometheus.MustNewConstMetric(failingMetric, prometheus.GaugeValue, failing, string(c.ID))
	}
}

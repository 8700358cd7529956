package server

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/rondohq/rondo/cluster"
	"github.com/rondohq/rondo/cluster/archive"
	"github.com/rondohq/rondo/cluster/gossip"
	"github.com/rondohq/rondo/cluster/storage"
	"github.com/rondohq/rondo/cmd/rondo/command/importer"
	"github.com/rondohq/rondo/cmd/rondo/command/preset"
	"github.com/rondohq/rondo/cmd/rondo/internal/fdstore"
	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/collation"
	"github.com/rondohq/rondo/fsm/input/hours"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi"
	"github.com/rondohq/rondo/httpapi/jobs"
	"github.com/rondohq/rondo/httpapi/listener"
)

const (
	transferTimeout = 5 * time.Second
	drainTimeout    = 10 * time.Second
)

// ErrFatal means that the node must exit without a graceful shutdown, because the disk failed or
// a log entry cannot be applied.
var ErrFatal = errors.New("the node had to stop")

// SupervisorLink connects a node to its supervisor process. All fields are optional.
type SupervisorLink struct {
	Ready io.Writer     // notified once the API is listening
	Alive io.ReadCloser // the node stops at EOF

	Reload     <-chan os.Signal       // triggers a configuration reload
	LoadConfig func() (Config, error) // loads the configuration; required with Reload

	WallClock func() time.Time // the wall clock

	Sockets *fdstore.Store // where a single server keeps its public socket during a restart
}

// Run runs a node until ctx ends, its supervisor exits, or a fatal error occurs. It returns nil
// only after a graceful shutdown. It logs to log, and drops lines rather than wait for it.
func Run(ctx context.Context, c Config, version string, log io.Writer, sup SupervisorLink) error {
	queue := &logQueue{out: log}
	defer flushLog(queue)
	for {
		if err := runNode(ctx, c, version, queue, sup); !errors.Is(err, errClusterReplaced) {
			return err
		}
		sup.Ready = nil // already notified
		if sup.LoadConfig == nil {
			continue
		}
		if current, err := sup.LoadConfig(); err == nil { // as in a reload, a file with an error changes nothing
			c = current
		}
	}
}

// runNode is Run, but also ends with errClusterReplaced.
func runNode(ctx context.Context, c Config, version string, log *logQueue, sup SupervisorLink) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	if err := c.prepareCertificateAndNodeID(); err != nil {
		return err
	}
	logger, lines := newLogger(&c, log)
	for _, w := range ConfigWarnings(&c) { // before a bootstrap fills the data directory
		logger.Warn("check this setting", "detail", w.Key+" "+w.Detail)
	}
	registry, metricsHandler, err := newMetricsRegistry()
	if err == nil {
		err = log.registerMetrics(registry)
	}
	certificates, errCertificates := loadPortCertificates(c, logger.Named("tls"))
	trusted, errTrusted := loadSecretsKeyring(c)
	if err := errors.Join(err, errCertificates, errTrusted, c.useZoneData()); err != nil {
		return err
	}
	if certificates.public, err = openPublicCertificate(c, logger.Named("tls")); err != nil {
		return err
	}
	defer certificates.public.close()
	progress := storage.NewProgress(logger.Named("storage"))
	socket := &publicSocket{store: sup.Sockets, logger: logger.Named("http")}
	startup := newStartupHandler(c.DataDir, progress, metricsHandler)
	if sup.Sockets.HasInherited() {
		startup.holdDeliveries()
	}
	port, served, err := serveHTTPPort(c, socket, certificates, startup, logger.Named("http"))
	if err != nil {
		return err
	}
	supervisor, options := watchSupervisor(sup.Alive), nodeOptions(c, version, logger)
	options.Host.Progress, options.Host.TLS, options.Host.Wall = progress, certificates.clusterTLS(), sup.WallClock
	options.Host.Checks = certificates.healthChecks()
	node, err := openNode(ctx, options, supervisor)
	if err != nil || node == nil {
		return errors.Join(err, port.Close())
	}
	b, members, reload := &backend{group: node.Group(), certificates: certificates, hostWarnings: &machineWarnings{logger: logger}}, newMembershipAdapter(c.NodeID, node.Group().Members), newReloader(c, logger)
	outgoing, err := newIntegrations(c, node.Group(), trusted.Keys, registry, logger)
	auditLog, errAudit := openAudit(reload, node.Group(), registry, logger.Named("audit"))
	if err := errors.Join(err, errAudit, setUpBackups(reload, b, registry, logger.Named("backup")), registerGroupMetrics(registry, node.Group(), c, version), certificates.registerMetrics(registry)); err != nil {
		return errors.Join(fmt.Errorf("register metrics: %w", err), port.Close(), node.Close())
	}
	defer finishFile(logger, auditDir(c.DataDir), auditLog.Close)
	reload.certificates, reload.setGossipKeys = certificates, func(k gossip.Keys) error { return node.SetGossipKeys(k) }
	stopping, stopWaiting := context.WithCancel(context.Background())
	defer stopWaiting()
	access := openAccessControlMarker(c.DataDir, node.Group(), logger)
	go access.updateLoop(stopping)
	floating := &floatingAddress{config: &reload.initial, backend: b, logger: logger}
	b.floating = floating
	problems := &problemFinder{group: node.Group(), config: reload, floating: floating, issuer: trusted.OpenID, removals: b.removalMonitor}
	handler, err := httpapi.New(httpapi.Options{
		Cluster: b, Stopping: stopping, Logger: logger.Named("http"), Registry: registry, MetricsHandler: metricsHandler, Version: version, Operator: members,
		Copies: httpapi.Copies{WriteSnapshot: archive.Write, Backups: reload.backups}, Access: accessOptions(c, access, problems, logger),
		Trust: trusted.withPeers(node, reload, floating, outgoing.dispatcher.Hosts), Audit: auditLog,
		Events: reload.eventOptions(stopping), Rates: reload.rateLimit, WebhookAllowed: outgoing.dispatcher.Allows, Presets: preset.Source{}, Diagnostics: diagnostics{reload, lines},
		Importer: importer.Preview,
		Memory:   &processMemory,
		Leader:   leaderAdapter{node.Group(), store.NodeID(c.NodeID)},

		AdminNotifications: adminNotificationOptions(reload, outgoing.outbound.Transport),
	})
	if err != nil {
		return errors.Join(fmt.Errorf("build the API: %w", err), port.Close(), node.Close())
	}
	peers := peerAdapter{node.Group(), store.NodeID(c.NodeID)}
	startKeyFetcher(stopping, peers, trusted.Keys, registry)
	go certificates.public.maintain(stopping, peers, trusted.Keys)
	startBackgroundJobs(stopping, b, outgoing, reload, sup)
	go node.StopUnderOlderLeader(stopping)
	go problems.dns.run(stopping, &reload.initial, node.Group())
	go reportNotices(stopping, node.Group(), reload, log, problems, b)
	startup.switchTo(floating.watchDeliveries(watchPublicNames(stopping, peers, handler)))
	go socket.storeWhileAlone(stopping, b, startup.releaseDeliveries)
	stopFloating := floating.start()
	defer stopFloating()
	announceReady(c, b, version, logger, sup.Ready)

	stop := ctx.Done()
	if c.Cluster.WaitBeforeStop {
		stop = delayStop(stopping, stop, node.Group().AwaitSafeStop, c.DataDir, logger)
	}
	err = waitForStop(stop, supervisor, members.left, served, node, logger)
	if errors.Is(err, errClusterReplaced) { // requests in flight cannot succeed, and no node can take over
		outgoing.stopAndWait(stopWaiting)
		defer socket.free()
		return cmp.Or(port.Close(), node.Close(), err)
	}
	if err != nil {
		return err
	}
	socket.stopAccepting()
	b.draining.Store(true)
	floating.awaitRelease()
	if len(c.HTTP.TrustedProxies) > 0 { // public.local_proxy has no other node to turn to
		port.AwaitProxies()
	}
	finishFile(logger, access.path, access.update)
	outgoing.stopAndWait(stopWaiting)
	return shutDown(logger, port, node)
}

// waitForStop returns nil when the node should stop gracefully, or the error that ends it.
func waitForStop(stop, supervisor, left <-chan struct{}, served <-chan error, node *cluster.Node, logger hclog.Logger) error {
	select {
	case <-stop:
	case <-supervisor:
		logger.Info("supervisor process exited")
	case <-left:
		logger.Info("left the cluster")
	case <-node.Replaced():
		return errClusterReplaced
	case err := <-served:
		return fmt.Errorf("serve the API: %w", err)
	case err := <-node.Fatal():
		return fmt.Errorf("%w: %w", ErrFatal, err)
	}
	return nil
}

// serveHTTPPort starts serving the HTTP port. The channel receives the error that ends serving.
func serveHTTPPort(
	c Config, socket *publicSocket, certificates portCertificates, handler http.Handler, logger hclog.Logger,
) (*listener.Server, <-chan error, error) {
	l, err := listenForAPI(c, socket)
	if err != nil {
		return nil, nil, err
	}
	port := listener.NewServer(httpapi.Mount(c.HTTP.PathPrefix, handler), logger, listener.Options{
		MaxConnections: c.HTTP.MaxConnections, Proxies: c.trustedProxies(), Certificates: certificates.httpSource(),
		AllowPlain: c.HTTP.TLS == tlsOptional, AllowLocalPlain: c.Public.LocalProxy, SelectCertificate: certificates.selectCertificate,
		OnClientCertificate: certificates.clients.record,
	})
	served := make(chan error, 1)
	go func() { served <- port.Serve(l) }()
	return port, served, nil
}

// startBackgroundJobs starts the background jobs, which run until stopping ends. The leader extends
// schedules, normalises contact addresses, applies conversation retention and sends webhook
// requests and events. Every node reloads its configuration on request.
func startBackgroundJobs(stopping context.Context, b *backend, outgoing *integrations, reload *reloader, sup SupervisorLink) {
	leader := leaderAdapter{b.group, store.NodeID(reload.initial.NodeID)}
	go jobs.RunScheduleExtender(stopping, jobs.Options{Cluster: b, Logger: reload.logger.Named("schedules")}, leader)
	go jobs.RunZoneCorrector(stopping, jobs.Options{Cluster: b, Logger: reload.logger.Named("schedules")}, b.group.CaughtUp)
	go jobs.RunAddressNormalizer(stopping, jobs.Options{Cluster: b, Logger: reload.logger.Named("contacts")}, leader)
	go jobs.ArchiveConversations(stopping, jobs.Options{Cluster: b, Logger: reload.logger.Named("retention")}, leader,
		newArchiveStore(reload.backups.scheduler))
	go recordSharedSettings(stopping, leader, reload)
	go recordEnforcementOnce(stopping, leader, reload.initial.OIDC)
	go b.certificates.followPublicURL(stopping, b.group, reload.logger.Named("tls"))
	outgoing.start(stopping)
	reload.backups.start(stopping, leader)
	go b.removals.Run(stopping)
	go b.removalMonitor.RunRequests(stopping, reload.backups.scheduler)
	go reload.run(stopping, sup, b.group, outgoing)
	go b.hostWarnings.runChecks(stopping, &reload.initial, b.group, sup.Alive != nil)
	go runCertificateRenewal(stopping, &reload.initial, b.group.Members.CheckNotRemoved, reload.logger.Named("tls"))
	go b.certificates.runExpiryWarnings(stopping, reload.logger.Named("tls"))
}

// announceReady logs that the API is being served and notifies the supervisor.
func announceReady(c Config, b *backend, version string, logger hclog.Logger, ready io.Writer) {
	warnOfUnknownVariables(logger, os.Environ())
	if c.listensBeyondLoopback() {
		logger.Warn(c.exposureWarning(), "insecure_listen", c.InsecureListen)
	}
	logger.Info("serving", "http", c.HTTP.Listen, "cluster", c.Cluster.Listen, "gossip", c.Gossip.Listen, "data", c.DataDir, "version", version, "pid", os.Getpid())
	if ready != nil {
		if _, err := io.WriteString(ready, "ready\n"); err != nil {
			logger.Warn("failed to notify the supervisor process", "error", err)
		}
	}
}

// shutDown shuts down gracefully: it fails readiness, transfers leadership, drains requests and
// closes the node.
func shutDown(logger hclog.Logger, port *listener.Server, node *cluster.Node) error {
	logger.Info("stopping")
	transferBeforeStop(logger, node)
	ctx, cancel := context.WithTimeout(context.Background(), drainTimeout)
	defer cancel()
	err := port.Shutdown(ctx)
	if node.Group().SnapshotBeforeStop() && len(node.Group().OtherNodes()) > 0 {
		transferBeforeStop(logger, node) // this node may have been elected meanwhile
	}
	if closeErr := node.Close(); closeErr != nil {
		err = errors.Join(err, fmt.Errorf("stop the node: %w", closeErr))
	}
	logger.Info("stopped")
	return err
}

func transferBeforeStop(logger hclog.Logger, node *cluster.Node) {
	ctx, cancel := context.WithTimeout(context.Background(), transferTimeout)
	defer cancel()
	if err := node.Group().Transfer(ctx); err != nil {
		logger.Warn("stopping without a new leader", "error", err)
	}
}

// watchSupervisor returns a channel that is closed when the supervisor's pipe reaches EOF.
func watchSupervisor(alive io.ReadCloser) <-chan struct{} {
	if alive == nil {
		return nil
	}
	done := make(chan struct{})
	go func() {
		// The supervisor never writes; only EOF matters.
		_, _ = io.Copy(io.Discard, alive)
		close(done)
	}()
	return done
}

func nodeOptions(c Config, version string, logger hclog.Logger) cluster.NodeOptions {
	or := func(a, b string) string {
		if a != "" {
			return a
		}
		return b
	}
	o := cluster.NodeOptions{
		Self: cluster.Identity{
			AnnounceNode: fsm.AnnounceNode{
				ID: store.NodeID(c.NodeID), HTTP: or(c.HTTP.Advertise, c.HTTP.Listen),
				Cluster: or(c.Cluster.Advertise, c.Cluster.Listen),
				Zone:    c.Zone, Region: c.Region, Version: version, Semantics: cluster.FeatureLevel,
				ReadReplica: c.ReadReplica, TimeZoneData: hours.DataVersion(),
			},
			PID: os.Getpid(), Collation: collation.Version, OpenGossip: c.Gossip.isUnprotected(),
			DefaultHosts: servedHosts(c).Private && len(c.HTTP.AllowedHosts) == 0,

			FoundsWithAccessControl: c.Cluster.BootstrapAccessControl,
		},
		DataDir:     c.DataDir,
		Bind:        c.Cluster.Listen,
		Bootstrap:   cluster.Bootstrap{Expect: c.Cluster.BootstrapExpect, WithQuorum: c.Cluster.BootstrapWithQuorum},
		Members:     c.Cluster.membershipPolicy(),
		Timing:      c.Raft.timing(),
		Logger:      logger,
		Maintenance: cluster.MaintenanceOptions{DowngradeWindow: c.Cluster.downgradeWindow(), Snapshots: c.Raft.snapshotPolicy(), Space: c.Disk.spacePolicy(), MaxLeap: time.Duration(c.Cluster.MaxLeapDays) * 24 * time.Hour},
	}
	o.Maintenance.Memory = &processMemory
	o.FindBackup = newBackupFinder(c)
	for _, v := range c.Cluster.InitialVoters {
		o.Bootstrap.InitialVoters = append(o.Bootstrap.InitialVoters, cluster.Voter{ID: v.ID, Address: v.Address})
	}
	if c.Gossip.Listen == "" && c.Cluster.BootstrapExpect == 1 { // a single node needs no discovery
		o.Bootstrap = cluster.Bootstrap{InitialVoters: []cluster.Voter{{ID: c.NodeID, Address: o.Self.Cluster}}}
	}
	if c.Gossip.Listen != "" {
		o.Gossip = &cluster.GossipOptions{
			Bind: c.Gossip.Listen, Advertise: c.Gossip.Advertise, Join: c.Gossip.Join, Label: c.Gossip.Label, Keys: c.Gossip.keys(),
		}
	}
	return o
}

// listensBeyondLoopback reports whether any port is reachable from other machines.
func (c *Config) listensBeyondLoopback() bool {
	for _, a := range c.addresses() {
		if a.listens && checkAddress(a.value, true) != nil {
			return true
		}
	}
	return false
}

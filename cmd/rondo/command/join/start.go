package join

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/rondohq/rondo/cluster/sleep"
	"github.com/rondohq/rondo/cmd/rondo/command/access"
	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/cmd/rondo/internal/credentials"
	"github.com/rondohq/rondo/cmd/rondo/internal/pki"
	"github.com/rondohq/rondo/cmd/rondo/internal/tlsfiles"
	"github.com/rondohq/rondo/cmd/rondo/server"
	"github.com/rondohq/rondo/fsm/shellword"
	"github.com/rondohq/rondo/httpapi/client"
)

const (
	readyPollInterval = 100 * time.Millisecond
	logLines          = 10 // of a failed node, in the error
	systemdDropInDir  = "/etc/systemd/system/rondo.service.d"

	// membershipFailurePrefix starts the line of /readyz on a node that was removed or has lost its data.
	membershipFailurePrefix = "[-]membership"
)

var errRejected = errors.New("the cluster rejects this node, so it must join again with --replace")

// A nodeRunner starts the node of a layout, with systemd or as a process of its own.
type nodeRunner struct {
	fileLayout
	noStart   bool
	clientTLS tlsfiles.Files // has the client certificate, if the API requires one
}

// hasSystemdUnit reports whether systemd runs this machine's node.
func (r *nodeRunner) hasSystemdUnit(ctx context.Context) bool {
	_, err := os.Stat("/run/systemd/system")
	return r.isPackageInstall() && err == nil && systemctl(ctx, "cat", serviceName) == nil
}

func systemctl(ctx context.Context, args ...string) error {
	if out, err := exec.CommandContext(ctx, "systemctl", args...).CombinedOutput(); err != nil {
		return fmt.Errorf("systemctl %s: %w: %s", strings.Join(args, " "), err, strings.TrimSpace(string(out)))
	}
	return nil
}

// clearPreviousNode stops a previous node, and leaves the directories and ports ready for the new one.
func (m *localMachine) clearPreviousNode(ctx context.Context) error {
	if m.hasSystemdUnit(ctx) {
		if err := systemctl(ctx, "stop", serviceName); err != nil {
			return err
		}
		if m.checkPorts(true) != nil {
			sleep.For(ctx, time.Second) // systemd closes a stored socket in the background
		}
	}
	// Check first, so that a failure leaves the previous node with its data and keys.
	if err := m.checkPorts(true); err != nil {
		return err
	}
	if err := m.makeDirs(); err != nil {
		return err
	}
	return m.moveOldDataAside()
}

// start runs the configured node unless it is running, and waits until it is ready. With
// --no-start, or without a required client certificate, it returns a nil client.
func (r *nodeRunner) start(ctx context.Context) (*client.Client, error) {
	unit := r.hasSystemdUnit(ctx)
	command := "rondo server --config " + shellword.Quote(r.config)
	if unit {
		command = "sudo systemctl enable --now " + serviceName
	}
	if err := r.prepareServices(ctx); err != nil {
		return nil, err
	}
	if r.noStart {
		r.logf("To start the node, run: %s", command)
		return nil, nil
	}
	var c server.Config
	if err := c.LoadFile(r.config); err != nil {
		return nil, err
	}
	failed := func() error { return nil }
	var err error
	switch {
	case unit:
		failed, err = unitStoppedCheck(ctx), systemctl(ctx, "enable", "--now", serviceName)
	case !isListening(c.HTTP.Listen):
		failed, err = r.startInBackground(command, hasPublicPort(c))
	}
	if err != nil {
		return nil, err
	}
	if c.HTTP.ClientCA != "" && r.clientTLS.Certificate.Path == "" {
		r.logf("The node is starting. Its API requires a client certificate, so check it with: rondo cluster status --tls-cert ... --tls-key ...")
		return nil, nil
	}
	r.logf("Waiting until the node is ready.")
	api, err := r.awaitReady(ctx, c, failed)
	if errors.Is(err, errRejected) {
		return nil, err
	}
	if err != nil {
		return nil, fmt.Errorf("%w\nThe node stays set up. Correct the cause and repeat this command without --replace, or start again from nothing with --replace", err)
	}
	return api, nil
}

// prepareServices adapts the node's service and keepalived to the configuration.
func (r *nodeRunner) prepareServices(ctx context.Context) error {
	if r.hasSystemdUnit(ctx) {
		if err := r.adaptSandbox(ctx); err != nil {
			return err
		}
	}
	return r.setUpKeepalived(ctx)
}

func formatWritablePath(path string) string {
	return "ReadWritePaths=" + strconv.Quote(strings.ReplaceAll(path, "%", "%%"))
}

// adaptSandbox lets the service write to directories other than the package's, and open its public ports.
func (r *nodeRunner) adaptSandbox(ctx context.Context) error {
	var c server.Config
	if err := c.LoadFile(r.config); err != nil {
		return err
	}
	dropIns := map[string]string{}
	if r.dataDir != packageDataDir {
		dropIns["data-dir.conf"] = formatWritablePath(r.dataDir)
	}
	for _, destination := range c.Backup.To {
		if filepath.IsAbs(destination) && destination != server.PackageBackupDir {
			dropIns["backup-dirs.conf"] += formatWritablePath("-"+destination) + "\n" // the dash allows it to be missing
		}
	}
	if c.Public.FloatingAddress != "" {
		dropIns[floatingDropInName] = floatingDropIn
	}
	if hasPublicPort(c) {
		dropIns["public-port.conf"] = "CapabilityBoundingSet=CAP_NET_BIND_SERVICE\nAmbientCapabilities=CAP_NET_BIND_SERVICE"
	}
	if len(dropIns) == 0 {
		return nil
	}
	if err := os.MkdirAll(systemdDropInDir, 0o755); err != nil {
		return fmt.Errorf("change the service's sandbox: %w", err)
	}
	for name, text := range dropIns {
		if err := pki.WriteFile(filepath.Join(systemdDropInDir, name), []byte("[Service]\n"+text+"\n"), pki.PublicFileMode); err != nil {
			return err
		}
	}
	return systemctl(ctx, "daemon-reload")
}

func hasPublicPort(c server.Config) bool {
	return c.Public.Listen != "" || c.Public.RedirectListen != ""
}

// unitStoppedCheck returns a check that fails once the service has stopped.
func unitStoppedCheck(ctx context.Context) func() error {
	return func() error {
		if systemctl(ctx, "is-active", serviceName) == nil || ctx.Err() != nil {
			return nil
		}
		log, _ := exec.CommandContext(ctx, "journalctl", "--unit", serviceName, "--lines", strconv.Itoa(logLines), "--output", "cat").Output() // only adds detail
		return nodeStoppedError(log)
	}
}

func nodeStoppedError(log []byte) error {
	lines := strings.Split(strings.TrimSpace(string(log)), "\n")
	return fmt.Errorf("the node has stopped. The end of its log:\n%s", strings.Join(lines[max(0, len(lines)-logLines):], "\n"))
}

func isListening(address string) bool {
	conn, err := net.DialTimeout("tcp", address, time.Second)
	return err == nil && conn.Close() == nil
}

// startInBackground starts a node that outlives this command.
func (r *nodeRunner) startInBackground(command string, hasPublicPort bool) (failed func() error, err error) {
	path := filepath.Join(filepath.Dir(r.config), "rondo.log")
	log, err := os.OpenFile(path, os.O_CREATE|os.O_WRONLY|os.O_APPEND, pki.PrivateFileMode)
	if err != nil {
		return nil, fmt.Errorf("open the node's log: %w", err)
	}
	defer log.Close()
	p, err := r.spawn(func(cmd *exec.Cmd) {
		cmd.Stdout, cmd.Stderr = log, log
		if hasPublicPort {
			allowPrivilegedPorts(cmd.SysProcAttr)
		}
	}, "--config", r.config)
	if err != nil {
		return nil, err
	}
	r.logf("The node runs in the background as process %d, and logs to %s.\nNothing restarts it after a crash or reboot, so have your supervisor run: %s", p.pid, path, command)
	return p.exitedCheck(func() []byte {
		text, _ := os.ReadFile(path) // only adds detail
		return text
	}), nil
}

// A process is a node that this command has started.
type process struct {
	pid   int
	ended chan struct{}
}

// spawn starts `rondo server` as the node's user. RONDO_* variables are left out, so that the node
// runs as it will under a supervisor.
func (r *nodeRunner) spawn(prepare func(*exec.Cmd), args ...string) (process, error) {
	self, err := os.Executable()
	if err != nil {
		return process{}, fmt.Errorf("start the node: %w", err)
	}
	cmd := exec.Command(self, append([]string{"server"}, args...)...)
	cmd.Dir, cmd.SysProcAttr = r.dataDir, detachedProcAttr(r.owner)
	cmd.Env = slices.DeleteFunc(os.Environ(), func(pair string) bool { return strings.HasPrefix(pair, "RONDO_") })
	prepare(cmd)
	if err := cmd.Start(); err != nil {
		return process{}, fmt.Errorf("start the node: %w", err)
	}
	p := process{cmd.Process.Pid, make(chan struct{})}
	go func() {
		_ = cmd.Wait() // the log has the cause
		close(p.ended)
	}()
	return p, nil
}

// exitedCheck returns a check that fails once the process has ended.
func (p process) exitedCheck(log func() []byte) func() error {
	return func() error {
		select {
		case <-p.ended:
			return nodeStoppedError(log())
		default:
			return nil
		}
	}
}

// localTLSConfig returns the TLS settings for the local node's API.
func (r *nodeRunner) localTLSConfig(c server.Config) (*tls.Config, error) {
	files := r.clientTLS
	files.CA = tlsfiles.File{Setting: "cluster.tls_ca", Path: c.Cluster.CA}
	given, err := files.Read(time.Now())
	if err != nil {
		return nil, err
	}
	trust := &tls.Config{MinVersion: tls.VersionTLS13, RootCAs: given.CAPool}
	if given.Certificate != nil {
		trust.Certificates = []tls.Certificate{*given.Certificate}
	}
	if !hasOwnAPICertificate(c) {
		trust.NextProtos = []string{"http/1.1", tlsfiles.NodeCertificateProtocol}
		return trust, nil
	}
	own, err := tls.LoadX509KeyPair(c.HTTP.Cert, c.HTTP.Key)
	if err != nil {
		return nil, fmt.Errorf("http.tls_cert: %w", err)
	}
	trust.InsecureSkipVerify = true // its CA is unknown, so exactly this certificate is accepted
	trust.VerifyConnection = func(s tls.ConnectionState) error {
		if !s.PeerCertificates[0].Equal(own.Leaf) {
			return errors.New("the server's certificate is not the one in http.tls_cert")
		}
		return nil
	}
	return trust, nil
}

// awaitReady waits for the local node, and returns a client that uses its owner key.
func (r *nodeRunner) awaitReady(ctx context.Context, c server.Config, failed func() error) (*client.Client, error) {
	trust, err := r.localTLSConfig(c)
	if err != nil {
		return nil, err
	}
	if c.FollowAddress {
		c.HTTP.Advertise = "" // it may be a former address
	}
	options := client.Options{
		Servers: []string{"https://" + credentials.DialAddress(c.HTTP.Listen, c.HTTP.Advertise)}, TLS: trust,
		TokenFor: func(string) string {
			key, _ := cli.ReadValueFile(filepath.Join(c.DataDir, access.OwnerKeyFile)) // missing until the node has started
			return strings.TrimSpace(key)
		},
	}
	why := "it does not respond"
	for ; ctx.Err() == nil; sleep.For(ctx, readyPollInterval) {
		ready, checks, err := probeReadiness(ctx, options)
		switch {
		case ready:
			return client.New(options)
		case strings.Contains(checks, membershipFailurePrefix):
			_, reason, _ := strings.Cut(checks, membershipFailurePrefix)
			reason, _, _ = strings.Cut(reason, "\n")
			return nil, fmt.Errorf("%w:%s", errRejected, reason)
		case err == nil:
			why = checks
		case ctx.Err() == nil:
			why = err.Error()
			if err := failed(); err != nil {
				return nil, err
			}
		}
	}
	if errors.Is(ctx.Err(), context.Canceled) {
		return nil, errors.New("interrupted before the node was ready")
	}
	return nil, fmt.Errorf("the node is not ready: %s\nCheck that the nodes reach each other at %s (TCP) and %s (TCP and UDP)", why, c.Cluster.Listen, c.Gossip.Listen)
}

// probeReadiness requests /readyz, and returns the failed checks in full, which package client would not.
func probeReadiness(ctx context.Context, o client.Options) (ready bool, checks string, err error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, o.Servers[0]+"/readyz", nil)
	if err != nil {
		return false, "", fmt.Errorf("probe the node: %w", err)
	}
	if key := o.TokenFor(""); key != "" {
		request.Header.Set("Authorization", "Bearer "+key)
	}
	response, err := (&http.Transport{TLSClientConfig: o.TLS, DisableKeepAlives: true}).RoundTrip(request)
	if err != nil {
		return false, "", fmt.Errorf("probe the node: %w", err)
	}
	defer response.Body.Close()
	checks, err = cli.ReadSingleValue(response.Body)
	return response.StatusCode == http.StatusOK, strings.TrimSuffix(strings.TrimSpace(checks), "\nnot ready"), err
}

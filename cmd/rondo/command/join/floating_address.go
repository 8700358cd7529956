package join

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"os/user"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/rondohq/rondo/cluster/sleep"
	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/cmd/rondo/internal/hostaddress"
	"github.com/rondohq/rondo/cmd/rondo/internal/keepalived"
	"github.com/rondohq/rondo/cmd/rondo/internal/pki"
	"github.com/rondohq/rondo/cmd/rondo/server"
	"github.com/rondohq/rondo/fsm/shellword"
)

const (
	noFloatingAddress = "none"

	// Rondo runs keepalived as a service of its own, and so leaves the machine's other uses of keepalived alone.
	keepalivedService  = "rondo-keepalived"
	keepalivedUnitPath = "/etc/systemd/system/" + keepalivedService + ".service"
	keepalivedProgram  = "/usr/sbin/keepalived"
	floatingDropInName = "floating-address.conf"
)

// keepalivedUnit starts with the node, but does not stop with it.
const keepalivedUnit = `[Unit]
Description=Floating address of Rondo
Wants=network-online.target
After=network-online.target
Before=rondo.service

[Service]
Type=exec
RuntimeDirectory=rondo-keepalived
ExecStartPre=/usr/bin/install -d --owner=rondo --group=rondo ` + server.DefaultKeepalivedDir + `
ExecStart=` + keepalivedProgram + ` --dont-fork --vrrp --use-file /etc/rondo/keepalived.conf \
  --pid /run/rondo-keepalived/main.pid --vrrp_pid /run/rondo-keepalived/vrrp.pid
Nice=-10
Restart=always
RestartSec=2

[Install]
WantedBy=rondo.service
`

// floatingDropIn lets the node report to keepalived, and reports a crash for it. keepalived watches the directory,
// which must therefore outlive the node.
var floatingDropIn = `RuntimeDirectory=rondo
RuntimeDirectoryPreserve=yes
ExecStopPost=-/bin/sh -c 'echo 0 >` + keepalived.FitnessPath(server.DefaultKeepalivedDir) + `'`

// floatingAddress returns the floating address that the node is to have, or "".
func (o *initOptions) floatingAddress() string {
	if o.public.floating == noFloatingAddress {
		return ""
	}
	if !o.keepsData { // see dropFloatingAddress
		return o.public.floating
	}
	return cmp.Or(o.public.floating, o.previousConfig.Public.FloatingAddress)
}

// checkFloatingAddress fails unless a node whose API listens on api can hold the floating address. It changes nothing.
func (o *initOptions) checkFloatingAddress(ctx context.Context, api string) error {
	floating := o.floatingAddress()
	isNew := floating != o.previousConfig.Public.FloatingAddress
	switch {
	case floating == "" && isNew && o.keepsData:
		return o.checkFloatingAddressUnused(ctx)
	case floating == "":
		return nil
	case o.isBehindProxy():
		return cli.UsageErrorf("a floating address needs nodes that serve the URL themselves: behind a proxy, use --floating-address none")
	case isNew && hostaddress.IsLocal(floating):
		return cli.UsageErrorf("--floating-address is %s, which is this machine's own: use a spare address in the same subnet", floating)
	case isLoopbackAddress(api):
		return cli.UsageErrorf("--floating-address needs a node on the network, but this one listens on %s: use another --address", api)
	}
	if _, err := o.formatKeepalivedConfig(floating); err != nil {
		return cli.UsageErrorf("--floating-address: %w; see /manual/one-server#without-a-shared-network", err)
	}
	if isNew && isAnswering(net.JoinHostPort(floating, cmp.Or(o.public.port, "443"))) {
		return cli.UsageErrorf("--floating-address is %s, which another machine already has: use a spare address. "+
			"If that machine is a node of this cluster, run rondo join NODE-ADDRESS --serve-url instead", floating)
	}
	return o.checkKeepalivedInstalled(ctx)
}

// checkFloatingAddressUnused fails if removing the address would take the URL down.
func (o *initOptions) checkFloatingAddressUnused(ctx context.Context) error {
	host, floating := o.public.url.Hostname(), o.previousConfig.Public.FloatingAddress
	resolved, _ := net.DefaultResolver.LookupHost(ctx, host) // the machine need not know the name
	if slices.Contains(resolved, floating) {
		return cli.UsageErrorf("%s still resolves to the floating address %s: first point it to the machines' own addresses", host, floating)
	}
	return nil
}

func isLoopbackAddress(address string) bool {
	host, _, _ := net.SplitHostPort(address) // the node validates it
	return net.ParseIP(host).IsLoopback()
}

// isAnswering reports whether a machine accepts or rejects a connection.
func isAnswering(address string) bool {
	conn, err := net.DialTimeout("tcp", address, time.Second)
	if err != nil {
		return errors.Is(err, syscall.ECONNREFUSED)
	}
	return conn.Close() == nil
}

// checkOwnAddress fails if the node's address is the floating one.
func (m *localMachine) checkOwnAddress(floating string) error {
	if ip := net.ParseIP(floating); ip != nil && ip.Equal(net.ParseIP(m.address)) {
		return cli.UsageErrorf("%s is the floating address, which moves between machines: give this machine's own with --address", floating)
	}
	return nil
}

func (r *nodeRunner) checkKeepalivedInstalled(ctx context.Context) error {
	if _, err := exec.LookPath(keepalivedProgram); err != nil && r.hasSystemdUnit(ctx) {
		return errors.New("the floating address needs keepalived, which is not installed. " +
			"Run sudo apt install keepalived or sudo dnf install keepalived, and repeat this command")
	}
	return nil
}

func (l *fileLayout) keepalivedDir() string {
	if l.isPackageInstall() {
		return server.DefaultKeepalivedDir
	}
	return filepath.Join(filepath.Dir(l.config), "keepalived")
}

// setFloatingAddress changes the section [public]. floating may be "".
func (l *fileLayout) setFloatingAddress(section tomlTable, floating string) {
	delete(section, "floating_address")
	delete(section, "keepalived_dir")
	if floating == "" {
		return
	}
	section["floating_address"] = floating
	if !l.isPackageInstall() {
		section["keepalived_dir"] = l.keepalivedDir()
	}
}

// dropFloatingAddress keeps a replaced node from competing for the address of its former cluster.
func (m *localMachine) dropFloatingAddress(file tomlTable) {
	if floating := m.previousConfig.Public.FloatingAddress; floating != "" {
		m.setFloatingAddress(ensureSection(file, "public"), "")
		m.logf("The new node has the floating address %s only if --floating-address or its cluster says so.", floating)
	}
}

func (l *fileLayout) formatKeepalivedConfig(floating string) (text string, err error) {
	options := keepalived.Options{Dir: l.keepalivedDir(), User: serviceName}
	if options.Address, err = keepalived.ParseAddress(floating); err != nil {
		return "", err
	}
	if options.Interface, err = keepalived.FindInterface(options.Address); err != nil {
		return "", err
	}
	if l.owner == nil {
		current, err := user.Current()
		if err != nil {
			return "", err
		}
		options.User = current.Username
	}
	return keepalived.FormatConfig(options)
}

// setUpKeepalived makes keepalived follow the node's configuration. It restarts keepalived only after a change.
func (r *nodeRunner) setUpKeepalived(ctx context.Context) error {
	var c server.Config
	if err := c.LoadFile(r.config); err != nil {
		return err
	}
	path := filepath.Join(filepath.Dir(r.config), "keepalived.conf")
	if c.Public.FloatingAddress == "" {
		return r.removeKeepalived(ctx, path)
	}
	text, err := r.formatKeepalivedConfig(c.Public.FloatingAddress)
	if err != nil {
		return fmt.Errorf("public.floating_address: %w", err)
	}
	before, _ := os.ReadFile(path) // missing at first
	if err := pki.WriteFile(path, []byte(text), pki.PublicFileMode); err != nil {
		return err
	}
	if !r.hasSystemdUnit(ctx) {
		r.logf("For the floating address, start or restart this as root: keepalived --dont-fork --vrrp --use-file %s", shellword.Quote(path))
		return r.makeNodeDir(r.keepalivedDir())
	}
	if err := pki.WriteFile(keepalivedUnitPath, []byte(keepalivedUnit), pki.PublicFileMode); err != nil {
		return err
	}
	if err := systemctl(ctx, "enable", keepalivedService); err != nil || string(before) == text {
		return err
	}
	if r.noStart {
		return systemctl(ctx, "stop", keepalivedService)
	}
	err = systemctl(ctx, "restart", keepalivedService)
	sleep.For(ctx, time.Second) // one election, so that the address has a holder before the node calls the CA
	return err
}

func (r *nodeRunner) removeKeepalived(ctx context.Context, config string) error {
	if text, _ := os.ReadFile(config); !strings.HasPrefix(string(text), keepalived.ConfigHeader) { // missing, or the operator's own
		return nil
	}
	if _, err := os.Stat(keepalivedUnitPath); err != nil || !r.hasSystemdUnit(ctx) {
		r.logf("Stop the keepalived that uses %s, because the node no longer has a floating address.", config)
		return os.Remove(config)
	}
	if err := systemctl(ctx, "disable", "--now", keepalivedService); err != nil {
		return err
	}
	dropIn := filepath.Join(systemdDropInDir, floatingDropInName)
	return errors.Join(os.Remove(keepalivedUnitPath), os.RemoveAll(config), os.RemoveAll(dropIn), systemctl(ctx, "daemon-reload"))
}

package join

import (
	"path/filepath"
	"slices"
	"strconv"

	"github.com/spf13/cobra"

	"github.com/rondohq/rondo/cluster/storage"
)

// Provisioning scripts repeat init and join with the same flags, so a flag that cannot be applied causes a warning, not an error.

func (m *localMachine) warnIfGiven(cmd *cobra.Command, reason string, flags ...string) {
	for _, name := range flags {
		if cmd.Flags().Changed(name) {
			m.logf("warning: --%s is ignored, because %s.", name, reason)
		}
	}
}

// warnOfIgnoredNodeFlags names each flag that a node which is already set up does not follow, and resets --data-dir.
func (m *localMachine) warnOfIgnoredNodeFlags(cmd *cobra.Command, isAPIPort bool) {
	before := m.previousConfig
	const move = "To change that, edit the listen and advertise settings in "
	if host, _ := m.previousListenAddress(1); host != m.address {
		m.warnIfGiven(cmd, "the node already has the address "+host+". "+move+m.config+", and restart the node", "address")
	}
	if _, port := m.previousListenAddress(0); port != strconv.Itoa(m.port) && isAPIPort {
		m.warnIfGiven(cmd, "the node already has the port "+port+". "+move+m.config+", and restart the node", "port")
	}
	if m.id != before.NodeID {
		m.warnIfGiven(cmd, "the node keeps its permanent id, "+before.NodeID, "node-id")
	}
	if dir, err := filepath.Abs(before.DataDir); err == nil && dir != m.dataDir {
		m.warnIfGiven(cmd, "the node has its data in "+dir, "data-dir")
		m.dataDir = dir
	}
	if slices.ContainsFunc(m.hosts, func(host string) bool { return !slices.Contains(before.HTTP.AllowedHosts, host) }) {
		m.warnIfGiven(cmd, "the node is already set up. Add the name to http.allowed_hosts in "+m.config+", and restart the node", "host")
	}
}

func (o *joinOptions) warnOfIgnoredFlags(cmd *cobra.Command) {
	o.warnOfIgnoredNodeFlags(cmd, true)
	if !o.servesURL {
		o.warnIfGiven(cmd, "the node is already set up. To apply it, add --serve-url", "public-cert", "public-key")
	}
}

func (o *initOptions) warnOfIgnoredFlags(cmd *cobra.Command) {
	o.warnOfIgnoredNodeFlags(cmd, o.public.url == nil || o.isBehindProxy())
	if lock, _ := storage.LockHolder(o.dataDir); lock != "" && o.noStart && o.public.url == nil {
		o.warnIfGiven(cmd, "the node is already running", "no-start")
	}
	if o.public.url == nil && o.output != "text" {
		o.warnIfGiven(cmd, "there is no new result to print", "output")
	}
	o.warnIfGiven(cmd, "the cluster already has a certificate authority", "ca-cert", "ca-key")
}

// warnOfIgnoredAccessFlags names the flags that apply only when the command turns access control on.
func (o *initOptions) warnOfIgnoredAccessFlags(cmd *cobra.Command) {
	o.warnIfGiven(cmd, "the cluster already has its first admin. For another, use rondo agent set AGENT --role admin", "admin")
	o.warnIfGiven(cmd, "no join token is created. For one, use rondo join-token create", "uses", "ttl")
}

// warnOfIdlePublicFlags names the flags that the chosen source of the certificate does not use.
func (o *initOptions) warnOfIdlePublicFlags(cmd *cobra.Command) {
	if !o.public.acceptTerms && !o.previousConfig.Public.AcceptTerms {
		o.warnIfGiven(cmd, "ACME is off. The value is saved for when you add --accept-terms", "acme-directory", "acme-ca", "acme-email")
	}
	if o.isBehindProxy() && !o.isSetUp() && o.public.port != strconv.Itoa(o.port) {
		o.warnIfGiven(cmd, "the proxy serves the public port", "port")
	}
}

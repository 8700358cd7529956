package join

import (
	"path/filepath"
	"slices"
	"strconv"

	"github.com/spf13/cobra"

	"github.com/rondohq/rondo/cluster/storage"
)

// Provisioning scripts repeat rondo init with the same flags, so a flag that cannot be applied causes a warning, not an error.

func (o *initOptions) warnIfGiven(cmd *cobra.Command, reason string, flags ...string) {
	for _, name := range flags {
		if cmd.Flags().Changed(name) {
			o.logf("warning: --%s is ignored, because %s.", name, reason)
		}
	}
}

// warnOfIgnoredFlags names each flag that a node which is already set up does not follow, and resets --data-dir.
func (o *initOptions) warnOfIgnoredFlags(cmd *cobra.Command) {
	before := o.previousConfig
	const move = "To change that, edit the listen and advertise settings in "
	if host, _ := o.previousListenAddress(1); host != o.address {
		o.warnIfGiven(cmd, "the node already has the address "+host+". "+move+o.config+", and restart the node", "address")
	}
	if _, port := o.previousListenAddress(0); port != strconv.Itoa(o.port) && (o.public.url == nil || o.isBehindProxy()) {
		o.warnIfGiven(cmd, "the node already has the port "+port+". "+move+o.config+", and restart the node", "port")
	}
	if o.id != before.NodeID {
		o.warnIfGiven(cmd, "the node keeps its permanent id, "+before.NodeID, "node-id")
	}
	if dir, err := filepath.Abs(before.DataDir); err == nil && dir != o.dataDir {
		o.warnIfGiven(cmd, "the node has its data in "+dir, "data-dir")
		o.dataDir = dir
	}
	if slices.ContainsFunc(o.hosts, func(host string) bool { return !slices.Contains(before.HTTP.AllowedHosts, host) }) {
		o.warnIfGiven(cmd, "the node is already set up. Add the name to http.allowed_hosts in "+o.config+", and restart the node", "host")
	}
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

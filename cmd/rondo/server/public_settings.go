package server

import (
	"cmp"
	"errors"
	"fmt"
	"net"
	"slices"
	"time"

	"github.com/rondohq/rondo/cmd/rondo/internal/acmecert"
	"github.com/rondohq/rondo/cmd/rondo/internal/hostaddress"
	"github.com/rondohq/rondo/cmd/rondo/internal/tlsfiles"
)

// PublicConfig configures how a node serves the cluster's public URL without a load balancer.
type PublicConfig struct {
	Listen     string `toml:"listen"` // "": the API port serves the public certificate
	Cert       string `toml:"tls_cert"`
	Key        string `toml:"tls_key"`
	LocalProxy bool   `toml:"local_proxy"`

	RedirectListen string `toml:"redirect_listen"`

	AcceptTerms   bool   `toml:"acme_accept_terms"` // invariant: without it, no CA is contacted
	ACMEDirectory string `toml:"acme_directory"`
	ACMECA        string `toml:"acme_ca"`
	ACMEEmail     string `toml:"acme_email"`

	FloatingAddress string `toml:"floating_address"`
	KeepalivedDir   string `toml:"keepalived_dir"`
}

var publicSettings = []setting{
	stringSetting("public.listen", "second listen address of the API, such as :443, which serves the public certificate",
		func(c *Config) *string { return &c.Public.Listen }),
	stringSetting("public.redirect_listen", "listen address, such as :80, that redirects HTTP to the public URL and answers the ACME CA",
		func(c *Config) *string { return &c.Public.RedirectListen }),
	stringSetting("public.tls_cert", "certificate for the public URL (PEM file), unless ACME has obtained one; reloaded when it changes",
		func(c *Config) *string { return &c.Public.Cert }),
	stringSetting("public.tls_key", "private key of public.tls_cert; default: the same file",
		func(c *Config) *string { return &c.Public.Key }),
	boolSetting("public.local_proxy", "accept plain HTTP on loopback, and trust its forwarding headers, for a proxy on this machine",
		func(c *Config) *bool { return &c.Public.LocalProxy }),
	boolSetting("public.acme_accept_terms", "accept the terms of the ACME CA, and obtain a certificate for the public URL from it",
		func(c *Config) *bool { return &c.Public.AcceptTerms }),
	stringSetting("public.acme_directory", "directory URL of the ACME CA; default: that of Let's Encrypt",
		func(c *Config) *string { return &c.Public.ACMEDirectory }),
	stringSetting("public.acme_ca", "CA certificates (PEM file) that sign the certificate of public.acme_directory; default: the system's",
		func(c *Config) *string { return &c.Public.ACMECA }),
	stringSetting("public.acme_email", "contact address for the ACME CA, if it requires one",
		func(c *Config) *string { return &c.Public.ACMEEmail }),
	boolSetting("follow_address", "if the machine no longer has the IP address in cluster.listen, start with its current one",
		func(c *Config) *bool { return &c.FollowAddress }),
	intSetting("problems.notify_after_seconds", "notify admins of a problem once it has lasted this long; 0 means never",
		func(c *Config) *int { return &c.Problems.NotifyAfterSeconds }),
}

func (p PublicConfig) directory() string { return cmp.Or(p.ACMEDirectory, acmecert.LetsEncrypt) }

func (p PublicConfig) readDirectoryRoots() (*tlsfiles.Credentials, error) {
	return tlsfiles.Files{CA: tlsfiles.File{Setting: "public.acme_ca", Path: p.ACMECA}}.Read(time.Now())
}

// checkPublic does not read the public certificate, because the node must start without it.
func (c *Config) checkPublic() (errs []error) {
	p := c.Public
	if c.HTTP.Cert == "" && (p.Listen != "" || p.Cert != "" || p.AcceptTerms) {
		errs = append(errs, errors.New("http.tls_cert is required with [public]; rondo init --url sets up both"))
	}
	if p.Key != "" && p.Cert == "" {
		errs = append(errs, errors.New("public.tls_key requires public.tls_cert, the certificate file"))
	}
	if !isSafeURL(p.directory()) {
		errs = append(errs, fmt.Errorf("public.acme_directory is %q: use an https URL", p.ACMEDirectory))
	}
	if _, err := p.readDirectoryRoots(); err != nil && p.AcceptTerms {
		errs = append(errs, err)
	}
	if n := c.Problems.NotifyAfterSeconds; n < 0 || n > 86400 {
		errs = append(errs, fmt.Errorf("problems.notify_after_seconds is %d: use 0 (never) to 86400", n))
	}
	return errs
}

// useCurrentAddress applies follow_address: it replaces an IP address that the machine has lost in all settings.
func (c *Config) useCurrentAddress() {
	configured, _, _ := net.SplitHostPort(c.Cluster.Listen) // Validate reports an error
	if !c.FollowAddress || !net.ParseIP(configured).IsGlobalUnicast() {
		return
	}
	all, err := hostaddress.ListOwn(c.Public.FloatingAddress)
	if err != nil {
		return // the configured address may still work
	}
	current := hostaddress.Choose(all, net.ParseIP(configured)).String()
	addresses := []*string{&c.HTTP.Advertise, &c.Cluster.Listen, &c.Cluster.Advertise, &c.Gossip.Listen, &c.Gossip.Advertise}
	c.Gossip.Join = slices.Clone(c.Gossip.Join)
	for i := range c.Gossip.Join {
		addresses = append(addresses, &c.Gossip.Join[i])
	}
	for _, address := range append(addresses, &c.HTTP.Listen, &c.Public.Listen, &c.Public.RedirectListen) {
		if host, port, _ := net.SplitHostPort(*address); host == configured {
			*address = net.JoinHostPort(current, port)
		}
	}
}

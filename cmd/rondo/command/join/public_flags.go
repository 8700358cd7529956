package join

import (
	"bufio"
	"cmp"
	"fmt"
	"net"
	"net/url"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/cmd/rondo/internal/keepalived"
	"github.com/rondohq/rondo/httpapi"
	"github.com/rondohq/rondo/httpapi/egress"
)

const firstUnprivilegedPort = 1024

// publicOptions are --url and the flags that need it.
type publicOptions struct {
	text                             string
	acceptTerms, behindProxy         bool
	acmeDirectory, acmeCA, acmeEmail string
	certFile, keyFile                string
	floating                         string
	allowHosts                       []string

	url  *url.URL
	port string // "": as before, or 443
}

func (p *publicOptions) addFlags(cmd *cobra.Command) {
	f := cmd.Flags()
	f.StringVar(&p.text, "url", "", "public URL, such as https://rondo.example.com: set up one production server, and keep the trial's data")
	f.BoolVar(&p.acceptTerms, "accept-terms", false, "accept the terms of Let's Encrypt, or of --acme-directory, and obtain a certificate")
	f.StringVar(&p.acmeDirectory, "acme-directory", "", "directory URL of your own ACME CA")
	f.StringVar(&p.acmeCA, "acme-ca", "", "PEM file of the CA that signed the certificate of --acme-directory (default: the system's CAs)")
	f.StringVar(&p.acmeEmail, "acme-email", "", "contact address for the ACME CA, if it requires one")
	f.StringVar(&p.certFile, "tls-cert", "", "your own certificate for --url (PEM file)")
	f.StringVar(&p.keyFile, "tls-key", "", "private key of --tls-cert (default: in the same file, or NAME.key or privkey.pem next to it)")
	f.BoolVar(&p.behindProxy, "behind-proxy", false, "a reverse proxy on this machine serves --url, and forwards plain HTTP")
	f.StringVar(&p.floating, "floating-address", "", "spare IP address for --url, which keepalived moves to a ready node; none removes it")
	f.StringArrayVar(&p.allowHosts, "allow-host", nil, "private HOST:PORT that Rondo may call, such as your own mail server (repeatable)")
}

// choosesCertificate reports whether a flag says where the public certificate comes from.
func (p *publicOptions) choosesCertificate() bool {
	return p.acceptTerms || p.behindProxy || p.certFile != ""
}

// resolve validates the flags. It changes nothing.
func (p *publicOptions) resolve(cmd *cobra.Command) (err error) {
	if !cmd.Flags().Changed("url") {
		const flags = "accept-terms acme-directory acme-ca acme-email tls-cert tls-key behind-proxy allow-host floating-address"
		for name := range strings.FieldsSeq(flags) {
			if cmd.Flags().Changed(name) {
				return cli.UsageErrorf("--%s requires --url", name)
			}
		}
		return nil
	}
	if p.url, err = httpapi.ParsePublicURL(p.text); err != nil {
		return cli.UsageErrorf("--url is %q: %w", p.text, err)
	}
	if err := httpapi.CheckPrefix(p.url.Path); err != nil {
		return cli.UsageErrorf("--url has the path %q: %w", p.url.Path, err)
	}
	if _, err := egress.ParseAllowlist(p.allowHosts); err != nil {
		return cli.UsageErrorf("--allow-host: %w", err)
	}
	usesACME := p.acceptTerms || cmp.Or(p.acmeDirectory, p.acmeCA, p.acmeEmail) != ""
	switch {
	case p.url.Scheme != "https":
		return cli.UsageErrorf("--url is %q: use https://", p.text)
	case usesACME && (p.behindProxy || p.certFile != ""), p.behindProxy && p.certFile != "":
		return cli.UsageErrorf("the certificate can have only one source: use --accept-terms (ACME), --tls-cert or --behind-proxy")
	case p.keyFile != "" && p.certFile == "":
		return cli.UsageErrorf("--tls-key requires --tls-cert")
	case p.acceptTerms && net.ParseIP(p.url.Hostname()) != nil:
		return cli.UsageErrorf("--url has an IP address, but ACME needs a host name: use a name, or --tls-cert")
	case cmd.Flags().Changed("acme-directory") && !strings.HasPrefix(p.acmeDirectory, "https://"):
		return cli.UsageErrorf("--acme-directory is %q: use an https URL", p.acmeDirectory)
	}
	if cmd.Flags().Changed("floating-address") && p.floating != noFloatingAddress {
		address, err := keepalived.ParseAddress(p.floating)
		if err != nil {
			return cli.UsageErrorf("--floating-address is %q: %w", p.floating, err)
		}
		p.floating = address.String()
	}
	return p.checkFiles("--tls-cert", "--tls-key")
}

// choosePorts sets the public port. An unprivileged --port is also the API's; otherwise the API keeps its port.
func (o *initOptions) choosePorts(hasPortFlag bool) {
	o.public.port = o.public.url.Port()
	if hasPortFlag {
		o.public.port = strconv.Itoa(o.port)
	}
	if hasPortFlag && o.port >= firstUnprivilegedPort {
		return
	}
	_, previous := o.previousListenAddress(0)
	port, _ := strconv.Atoi(previous) // 0 if there is none
	o.port = cmp.Or(port, defaultPort)
}

// askForTerms offers ACME on a terminal, unless the certificate already has a source.
func (o *initOptions) askForTerms(cmd *cobra.Command) {
	before := o.previousConfig.Public
	hasSource := o.public.choosesCertificate() || before.AcceptTerms || before.LocalProxy || before.Cert != ""
	if hasSource || !cli.IsInteractive() || net.ParseIP(o.public.url.Hostname()) != nil {
		return
	}
	ca := cmp.Or(o.public.acmeDirectory, before.ACMEDirectory, "Let's Encrypt (https://letsencrypt.org/repository/)")
	fmt.Fprintf(o.progress, "Accept the terms of %s, and obtain a certificate for %s? [y/N] ", ca, o.public.url.Hostname())
	response, _ := bufio.NewReader(cmd.InOrStdin()).ReadString('\n') // EOF counts as no
	response = strings.ToLower(strings.TrimSpace(response))
	o.public.acceptTerms = response == "y" || response == "yes"
}

package join

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"net"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/cmd/rondo/internal/pki"
	"github.com/rondohq/rondo/cmd/rondo/server"
	"github.com/rondohq/rondo/httpapi"
)

// A node inherits what rondo init --url has set up: the public port, the source of the certificate, the floating
// address and backups.
//
// Invariant: a node that lacks the operator's certificate or the public port neither opens that port nor takes the
// floating address, so it never draws customers whom it cannot serve.

// An inheritedSetup is the cluster's public setup, as far as this machine can follow it.
type inheritedSetup struct {
	httpapi.PublicSetup
	listen   string // public.listen
	obstacle string // why the node cannot serve the URL, and what to do; "" if it can
}

// planInheritance sets o.inherited for a node whose API listens on api. It changes nothing.
func (o *joinOptions) planInheritance(ctx context.Context, setup *httpapi.PublicSetup, api string) (err error) {
	if o.public.certFile != "" && (setup == nil || !setup.OwnCertificate) {
		return cli.UsageErrorf("--public-cert is only for a cluster that was set up with rondo init --url --tls-cert: leave it out")
	}
	if setup == nil || o.previousConfig.IsBehindProxy() {
		return nil
	}
	if o.public.url, err = httpapi.ParsePublicURL(setup.URL); err != nil {
		return fmt.Errorf("the cluster's public URL is %q: %w", setup.URL, err)
	}
	if err := cmp.Or(o.checkOwnAddress(setup.FloatingAddress), o.public.checkFiles("--public-cert", "--public-key")); err != nil {
		return err
	}
	plan := &inheritedSetup{PublicSetup: *setup, listen: chooseInheritedListen(setup, api)}
	o.inherited = plan
	plan.obstacle = o.findObstacle()
	if plan.obstacle != "" || plan.FloatingAddress == "" {
		return nil
	}
	if _, err := o.formatKeepalivedConfig(plan.FloatingAddress); err != nil {
		o.logf("warning: this node cannot hold the floating address: %v.", err)
		plan.FloatingAddress = ""
		return nil
	}
	return o.checkKeepalivedInstalled(ctx)
}

// chooseInheritedListen gives all nodes one public port, except those that share a machine's loopback address.
func chooseInheritedListen(setup *httpapi.PublicSetup, api string) string {
	_, apiPort, _ := net.SplitHostPort(api) // the node validates it
	if setup.Port == apiPort || setup.UsesAPIPort && isLoopbackAddress(api) {
		return ""
	}
	return formatPublicAddress(api, setup.Port)
}

func (o *joinOptions) findObstacle() string {
	plan, before := o.inherited, o.previousConfig.Public
	if plan.OwnCertificate && o.public.certFile == "" && (before.Cert == "" || before.AcceptTerms) {
		return "the cluster uses your own certificate files, which nodes do not share. Copy the certificate and its key to this machine, " +
			"and run: " + o.formatServeCommand() + " --public-cert fullchain.pem --public-key privkey.pem"
	}
	if plan.listen == "" || plan.listen == before.Listen {
		return ""
	}
	if err := checkListen(plan.listen); err != nil {
		return fmt.Sprintf("its port is not available (%v). Free the port, and run: %s", err, o.formatServeCommand())
	}
	return ""
}

// writeInheritedDraft writes the draft: the configuration in source, with the inherited settings.
func (o *joinOptions) writeInheritedDraft(source string) error {
	c := server.Defaults()
	if err := c.LoadFile(source); err != nil {
		return err
	}
	file, err := readConfigTable(source)
	if err != nil {
		return err
	}
	if err := o.enableBackups(file, o.inherited.BackupSetup); err != nil {
		return err
	}
	if o.inherited.obstacle != "" {
		delete(file, "public")
	} else if err := o.inheritPublicSettings(file, c); err != nil {
		return err
	}
	text, err := encodeConfigTable(file)
	if err != nil {
		return err
	}
	return o.writeConfig(o.draftConfigPath(), text)
}

func (o *joinOptions) inheritPublicSettings(file tomlTable, c server.Config) error {
	plan := o.inherited
	if err := o.installPublicFiles(&o.public); err != nil {
		return err
	}
	section := tomlTable{
		"listen":            plan.listen,
		"acme_accept_terms": plan.AcceptTerms,
		"acme_directory":    plan.ACMEDirectory,
		"acme_email":        plan.ACMEEmail,
		"tls_cert":          c.Public.Cert, // with ACME, it is served until its successor exists
		"tls_key":           c.Public.Key,
	}
	if o.public.certFile != "" {
		section["tls_cert"], section["tls_key"] = o.public.certFile, o.public.keyFile
	}
	if plan.RedirectPort != "" {
		section["redirect_listen"] = o.chooseRedirectListen(c.HTTP.Listen, plan.RedirectPort)
	}
	if plan.ACMECA != "" {
		section["acme_ca"] = o.tlsPath(acmeCAFile)
		if err := pki.WriteFile(o.tlsPath(acmeCAFile), []byte(plan.ACMECA), pki.PublicFileMode, o.chownToNodeUser); err != nil {
			return err
		}
	}
	maps.DeleteFunc(section, func(_ string, value any) bool { return value == "" || value == any(false) })
	o.setFloatingAddress(section, plan.FloatingAddress)
	file["public"] = section
	delete(ensureSection(file, "http"), "path_prefix")
	if plan.PathPrefix != "" {
		ensureSection(file, "http")["path_prefix"] = plan.PathPrefix
	}
	return setAddressIndependence(file, c)
}

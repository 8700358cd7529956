package join

import (
	"cmp"
	"fmt"
	"net"
	"slices"

	"github.com/rondohq/rondo/cmd/rondo/internal/pki"
	"github.com/rondohq/rondo/cmd/rondo/server"
	"github.com/rondohq/rondo/httpapi"
)

func (o *initOptions) isBehindProxy() bool {
	return o.public.behindProxy || o.previousConfig.Public.LocalProxy && !o.public.choosesCertificate()
}

// choosePublicListen returns the value of public.listen for a node whose API listens on api.
func (o *initOptions) choosePublicListen(api string) string {
	before := o.previousConfig
	_, apiPort, _ := net.SplitHostPort(api) // the node validates it
	hasChosenPort := before.Public.Listen != "" || before.FollowAddress && !before.Public.LocalProxy
	switch {
	case o.isBehindProxy(), o.public.port == apiPort:
		return ""
	case o.public.port == "" && hasChosenPort:
		return before.Public.Listen
	}
	return formatPublicAddress(api, cmp.Or(o.public.port, "443"))
}

// formatPublicAddress returns a listen address on all interfaces, unless the API listens only on loopback.
func formatPublicAddress(api, port string) string {
	host, _, _ := net.SplitHostPort(api) // the node validates it
	if !net.ParseIP(host).IsLoopback() {
		host = ""
	}
	return net.JoinHostPort(host, port)
}

// chooseRedirectListen returns the value of public.redirect_listen, which is "" if another program has the port.
func (m *localMachine) chooseRedirectListen(api, port string) string {
	address := formatPublicAddress(api, port)
	if address != m.previousConfig.Public.RedirectListen && checkListen(address) != nil {
		return ""
	}
	return address
}

func checkListen(address string) error {
	l, err := net.Listen("tcp", address)
	if err != nil {
		return err
	}
	return l.Close()
}

// checkPublicPort fails if the node could not open a public port that it does not have yet.
func (o *initOptions) checkPublicPort(api string) error {
	address := o.choosePublicListen(api)
	if address == "" || address == o.previousConfig.Public.Listen {
		return nil
	}
	if err := checkListen(address); err != nil {
		return fmt.Errorf("%w. If a proxy on this machine serves the URL, add --behind-proxy; otherwise free the port, "+
			"or choose another --port. Nothing was changed", err)
	}
	return nil
}

// writePublicDraft writes the draft: the configuration in source, with the settings for --url.
func (o *initOptions) writePublicDraft(source string) error {
	c := server.Defaults()
	if err := cmp.Or(c.LoadFile(source), o.installPublicFiles(&o.public)); err != nil {
		return err
	}
	file, err := readConfigTable(source)
	if err != nil {
		return err
	}
	if err := o.enableBackups(file, httpapi.BackupSetup{}); err != nil {
		return err
	}
	if len(o.public.allowHosts) > 0 {
		file["webhook_hosts"] = slices.Compact(slices.Sorted(slices.Values(slices.Concat(c.WebhookHosts, o.public.allowHosts))))
	}
	if o.public.url.Path != "" {
		ensureSection(file, "http")["path_prefix"] = o.public.url.Path
	}
	o.setPublicSection(ensureSection(file, "public"), c.HTTP.Listen)
	if err := setAddressIndependence(file, c); err != nil {
		return err
	}
	text, err := encodeConfigTable(file)
	if err != nil {
		return err
	}
	return o.writeConfig(o.draftConfigPath(), text)
}

// setPublicSection keeps the settings that no flag replaces.
func (o *initOptions) setPublicSection(section tomlTable, api string) {
	p := o.public
	delete(section, "listen")
	o.setFloatingAddress(section, o.floatingAddress())
	switch {
	case p.acceptTerms: // certificate files stay, and are served until the CA has issued their successor
		delete(section, "local_proxy")
	case p.choosesCertificate():
		for _, key := range []string{"acme_accept_terms", "local_proxy", "tls_cert", "tls_key", "redirect_listen"} {
			delete(section, key)
		}
	}
	var redirect string
	if p.acceptTerms && !o.previousConfig.Public.AcceptTerms {
		redirect = o.chooseRedirectListen(api, "80")
	}
	for key, value := range (tomlTable{
		"listen": o.choosePublicListen(api), "tls_cert": p.certFile, "tls_key": p.keyFile, "local_proxy": p.behindProxy,
		"acme_accept_terms": p.acceptTerms, "acme_directory": p.acmeDirectory, "acme_ca": p.acmeCA, "acme_email": p.acmeEmail,
		"redirect_listen": redirect,
	}) {
		if value != "" && value != any(false) {
			section[key] = value
		}
	}
}

// setAddressIndependence makes the API listen on all addresses, and the node follow a change of its own.
func setAddressIndependence(file tomlTable, c server.Config) error {
	host, port, _ := net.SplitHostPort(c.HTTP.Listen) // the node validates it
	if net.ParseIP(host).IsGlobalUnicast() {
		api := ensureSection(file, "http")
		api["listen"] = ":" + port
		api["advertise"] = cmp.Or(c.HTTP.Advertise, c.HTTP.Listen)
	}
	ca, err := pki.ReadCA(c.Cluster.CA, c.Cluster.CAKey)
	if err != nil {
		return err
	}
	if file["follow_address"] == nil { // the CLI then uses loopback, which a company's CA may forbid
		file["follow_address"] = pki.CheckNameConstraints(ca.Chain(), "127.0.0.1") == nil
	}
	return nil
}

func ensureSection(file tomlTable, name string) tomlTable {
	section, _ := file[name].(tomlTable)
	if section == nil {
		section = tomlTable{}
		file[name] = section
	}
	return section
}

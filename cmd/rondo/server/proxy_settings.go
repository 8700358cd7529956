package server

import (
	"cmp"
	"crypto/x509"
	"encoding/pem"
	"net/http"
	"net/url"
	"os"
	"slices"
	"strings"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/httpapi/egress"
)

// ProxyConfig says how webhooks and connectors use the environment's proxy. It may differ between nodes,
// because their networks may.
type ProxyConfig struct {
	WebhookProxy       string `toml:"webhook_proxy"`        // see isSwitchedOn
	ProxyBlocksPrivate bool   `toml:"proxy_blocks_private"` // see egress.ProxyPolicy
}

var proxySettings = []setting{
	stringSetting("webhook_proxy",
		"whether webhooks and connectors use HTTPS_PROXY and HTTP_PROXY: on, off, or auto, which is on in a new cluster",
		func(c *Config) *string { return &c.WebhookProxy }),
	boolSetting("proxy_blocks_private",
		"state that the proxy rejects private, loopback and link-local addresses, so that hosts allowed by an admin or a wildcard may use it",
		func(c *Config) *bool { return &c.ProxyBlocksPrivate }),
}

var proxyVariables = []string{"HTTPS_PROXY", "HTTP_PROXY"}

func proxyVariable(name string) string {
	return cmp.Or(os.Getenv(name), os.Getenv(strings.ToLower(name)))
}

// HasProxy reports whether the environment names a proxy.
func HasProxy() bool {
	return slices.ContainsFunc(proxyVariables, func(name string) bool { return proxyVariable(name) != "" })
}

// proxyPolicy calls foundedAtLevel for each request, because the state may not be loaded yet.
func (p ProxyConfig) proxyPolicy(foundedAtLevel func() uint32) egress.ProxyPolicy {
	if !HasProxy() {
		return egress.ProxyPolicy{}
	}
	selectProxy := func(request *http.Request) (*url.URL, error) {
		if !isSwitchedOn(p.WebhookProxy, feature.ProxyByDefault, foundedAtLevel()) {
			return nil, nil //nolint:nilnil // no proxy
		}
		return http.ProxyFromEnvironment(request)
	}
	return egress.ProxyPolicy{Select: selectProxy, BlocksPrivate: p.ProxyBlocksPrivate}
}

// unusedProxyWarning is the warning of an upgraded cluster; see newDefaults.
func unusedProxyWarning(c *Config) string {
	if !HasProxy() || !isSwitchAuto(c.WebhookProxy) {
		return ""
	}
	return `Webhooks and connectors bypass the proxy, as they did before the upgrade. Set webhook_proxy = "on" to use it, or "off" ` +
		`to keep them direct (/manual/operate#outgoing-proxy).`
}

// networkVariableWarnings reports the mistakes that Go's libraries ignore. It never shows a proxy's URL,
// which may contain a password.
func networkVariableWarnings() (list []Warning) {
	for _, name := range proxyVariables {
		if value := proxyVariable(name); value != "" && !isProxyURL(value) {
			list = append(list, Warning{name, "is not a valid URL, so requests do not use the proxy: " +
				"write http://USER:PASSWORD@HOST:PORT, and percent-encode the password"})
		}
	}
	if path := os.Getenv("SSL_CERT_FILE"); path != "" {
		text, err := os.ReadFile(path)
		if err != nil || !hasCertificate(text) {
			list = append(list, Warning{"SSL_CERT_FILE", "gives no certificate: make " + path + " a PEM file that this user can read"})
		}
	}
	return list
}

func isProxyURL(value string) bool {
	if !strings.Contains(value, "://") {
		value = "http://" + value
	}
	u, err := url.Parse(value)
	return err == nil && u.Hostname() != "" && strings.Contains(value, "@") == (u.User != nil)
}

// hasCertificate stops at the first one, because a node repeats this check, and a bundle has over a hundred.
func hasCertificate(pemText []byte) bool {
	for block, rest := pem.Decode(pemText); block != nil; block, rest = pem.Decode(rest) {
		if x509.NewCertPool().AppendCertsFromPEM(pem.EncodeToMemory(block)) {
			return true
		}
	}
	return false
}

package server

import (
	"net/netip"
	"slices"
	"strings"
	"testing"
)

func TestAllowedHostsAreChecked(t *testing.T) {
	for host, good := range map[string]bool{
		"rondo.example.com": true, "rondo:8080": true, "localhost": true, "[::1]:80": true,
		"": false, "*": false, "*.example.com": false, "https://rondo.example.com": false, "rondo/": false, "rondo:http": false,
	} {
		if errs := (HTTPConfig{AllowedHosts: []string{host}}).checkHosts(); (errs == nil) != good {
			t.Errorf("%q: %v", host, errs)
		}
	}
}

func TestHostsOfConfig(t *testing.T) {
	for _, test := range []struct {
		listen                     string
		insecure, private, unnamed bool
		allowed                    []string
	}{
		{"127.0.0.1:4600", false, true, true, nil},
		{"127.0.0.1:4600", true, true, true, nil},
		{"127.0.0.1:4600", false, true, false, []string{"localhost"}},
		{"0.0.0.0:4600", true, false, false, nil},
		{"0.0.0.0:4600", false, true, true, nil}, // with TLS, and closed to other machines until access is controlled
	} {
		c := Config{InsecureListen: test.insecure, HTTP: HTTPConfig{Listen: test.listen, Advertise: "n1:4600", AllowedHosts: test.allowed, TrustedProxies: []string{"10.0.0.1"}}}
		h := servedHosts(c)
		if h.Private != test.private || nodeOptions(c, "", nil).Self.DefaultHosts != test.unnamed || !slices.Equal(h.Allowed, test.allowed) ||
			!slices.Contains(h.OwnNames, "n1:4600") || !h.IsProxy(netip.MustParseAddr("10.0.0.1")) {
			t.Errorf("%+v: %+v", test, h)
		}
	}
}

// TestInvalidProxiesAreRejected checks that the error names the setting and the fix.
func TestInvalidProxiesAreRejected(t *testing.T) {
	for value, fix := range map[string]string{
		"10.0.0":              "use the form 10.1.2.3",
		"proxy.example":       "use the form 10.1.2.3",
		"10.0.0.1:80":         "use the form 10.1.2.3",
		"10.0.0.0/33":         "use the form 10.1.2.3",
		"fe80::1%eth0":        "use the form 10.1.2.3",
		"":                    "use the form 10.1.2.3",
		"0.0.0.0/0":           "list only your reverse proxies",
		"::/0":                "list only your reverse proxies",
		"::ffff:10.0.0.0/104": "write it as 10.1.0.0/16",
	} {
		c := validConfig()
		c.HTTP.TrustedProxies = []string{"10.0.0.1", value}
		if err := c.Validate(); err == nil || !strings.Contains(err.Error(), "http.trusted_proxies: ") || !strings.Contains(err.Error(), fix) {
			t.Errorf("%q: %v, want %q", value, err, fix)
		}
	}
}

package listener

import (
	"context"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"strings"
	"testing"

	"github.com/rondohq/rondo/httpapi"
)

// TestClientKey checks that an IPv4 client is identified by its address, and an IPv6 client by its network.
func TestClientKey(t *testing.T) {
	for address, want := range map[string]string{
		"192.0.2.1":            "192.0.2.1",
		"::ffff:192.0.2.1":     "192.0.2.1",
		"2001:db8:1:2:3:4:5:6": "2001:db8:1:2::/64",
		"2001:db8:1:2::9":      "2001:db8:1:2::/64",
		"2001:db8:1:3::9":      "2001:db8:1:3::/64",
		"fe80::1%eth0":         "fe80::/64",
	} {
		if got := clientKey(netip.MustParseAddr(address)); got != want {
			t.Errorf("%s: %s, want %s", address, got, want)
		}
	}
}

// TestTrustedProxies checks that the client address is the one that the last proxy reports, whatever the
// client puts in the header.
func TestTrustedProxies(t *testing.T) {
	trusted, err := ParseProxies([]string{"10.0.0.1", "10.1.0.0/16", "2001:db8:9::/48", "fe80::9"})
	if err != nil {
		t.Fatal(err)
	}
	const proxy = "10.0.0.1"
	for _, c := range []struct {
		name, peer string
		header     http.Header
		want       string
	}{
		{"no proxy", "192.0.2.7", http.Header{"X-Forwarded-For": {"1.1.1.1"}, "Forwarded": {"for=1.1.1.1"}}, "192.0.2.7"},
		{"no header", proxy, http.Header{}, proxy},
		{"one", proxy, http.Header{"X-Forwarded-For": {"192.0.2.7"}}, "192.0.2.7"},
		{"with a port", proxy, http.Header{"X-Forwarded-For": {"192.0.2.7:4711"}}, "192.0.2.7"},
		{"an invention before", proxy, http.Header{"X-Forwarded-For": {"1.1.1.1, 192.0.2.7"}}, "192.0.2.7"},
		{"an invention in a line of its own", proxy, http.Header{"X-Forwarded-For": {"1.1.1.1", "192.0.2.7"}}, "192.0.2.7"},
		{"an invented proxy", proxy, http.Header{"X-Forwarded-For": {"1.1.1.1, 10.1.2.3, 192.0.2.7"}}, "192.0.2.7"},
		{"two proxies", proxy, http.Header{"X-Forwarded-For": {"1.1.1.1, 192.0.2.7, 10.1.2.3"}}, "192.0.2.7"},
		{"proxies alone", proxy, http.Header{"X-Forwarded-For": {"10.1.2.4, 10.1.2.3"}}, "10.1.2.4"},
		{"nonsense", proxy, http.Header{"X-Forwarded-For": {"192.0.2.7, <script>"}}, proxy},
		{"nonsense behind a second proxy", proxy, http.Header{"X-Forwarded-For": {"unknown, 10.1.2.3"}}, "10.1.2.3"},
		{"empty", proxy, http.Header{"X-Forwarded-For": {""}}, proxy},
		{"commas", proxy, http.Header{"X-Forwarded-For": {strings.Repeat(",", 9000)}}, proxy},
		{"IPv6", proxy, http.Header{"X-Forwarded-For": {"2001:db8:1:2::7"}}, "2001:db8:1:2::/64"},
		{"an IPv6 proxy", "2001:db8:9::1", http.Header{"X-Forwarded-For": {"[2001:db8:1:2::7]:80"}}, "2001:db8:1:2::/64"},
		{"IPv4 within IPv6", "::ffff:10.0.0.1", http.Header{"X-Forwarded-For": {"::ffff:192.0.2.7"}}, "192.0.2.7"},
		{"a proxy on the same link", "fe80::9%eth0", http.Header{"X-Forwarded-For": {"192.0.2.7"}}, "192.0.2.7"},
		{"half a bracket", proxy, http.Header{"X-Forwarded-For": {"[2001:db8:1:2::7"}}, proxy},

		{"Forwarded", proxy, http.Header{"Forwarded": {"for=192.0.2.7;proto=https;by=10.0.0.1"}}, "192.0.2.7"},
		{"Forwarded, an invention before", proxy, http.Header{"Forwarded": {`for=1.1.1.1, Proto=http; FOR="192.0.2.7:99"`}}, "192.0.2.7"},
		{"Forwarded, IPv6", proxy, http.Header{"Forwarded": {`For="[2001:db8:1:2::7]:4711"`}}, "2001:db8:1:2::/64"},
		{"Forwarded, an open quote", proxy, http.Header{"Forwarded": {`for="1.1.1.1, for=192.0.2.7`}}, "192.0.2.7"},
		{"Forwarded, a comma in quotes", proxy, http.Header{"Forwarded": {`for="1.1.1.1,1.1.1.2"`}}, proxy},
		{"Forwarded, hidden", proxy, http.Header{"Forwarded": {"for=1.1.1.1, for=_hidden"}}, proxy},
		{"Forwarded, unknown", proxy, http.Header{"Forwarded": {"for=unknown"}}, proxy},
		{"Forwarded, twice in one", proxy, http.Header{"Forwarded": {"for=192.0.2.7;for=1.1.1.1"}}, proxy},
		{"Forwarded, nobody", proxy, http.Header{"Forwarded": {"for=1.1.1.1, proto=https"}}, proxy},

		{"both, and they agree", proxy, http.Header{"Forwarded": {"for=192.0.2.7"}, "X-Forwarded-For": {"192.0.2.7"}}, "192.0.2.7"},
		{"both, and one is an invention", proxy, http.Header{"Forwarded": {"for=1.1.1.1"}, "X-Forwarded-For": {"192.0.2.7"}}, proxy},
	} {
		var got string
		h := trusted.middleware(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { got = httpapi.ClientIDOf(r.Context()) }))
		peer := netip.MustParseAddr(c.peer)
		r := httptest.NewRequest("GET", "/", http.NoBody)
		r.RemoteAddr, r.Header = netip.AddrPortFrom(peer, 4711).String(), c.header
		h.ServeHTTP(httptest.NewRecorder(), r.WithContext(httpapi.WithClient(context.Background(), clientKey(peer))))
		if got != c.want {
			t.Errorf("%s: the client is %s, want %s", c.name, got, c.want)
		}
	}
}

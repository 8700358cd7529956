package listener

import (
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/netip"
	"slices"
	"strings"

	"github.com/rondohq/rondo/httpapi"
)

// clientKey returns the key under which a client is limited: its address, or for IPv6 its /64
// network, which one machine may own entirely.
func clientKey(a netip.Addr) string {
	if a = a.Unmap().WithZone(""); !a.Is6() {
		return a.String() // also covers the zero Addr
	}
	network, _ := a.Prefix(64) // cannot fail for IPv6
	return network.String()
}

// remoteIP returns the remote IP address, or the zero Addr if there is none.
func remoteIP(conn net.Conn) netip.Addr {
	if tcp, ok := conn.RemoteAddr().(*net.TCPAddr); ok {
		return tcp.AddrPort().Addr().Unmap()
	}
	return netip.Addr{}
}

// TrustedProxies are the trusted reverse proxies.
type TrustedProxies []netip.Prefix

// ParseProxies parses IP addresses and CIDR prefixes.
func ParseProxies(list []string) (TrustedProxies, error) {
	var p TrustedProxies
	for _, text := range list {
		prefix, err := netip.ParsePrefix(text)
		if address, errAddress := netip.ParseAddr(text); errAddress == nil && address.Zone() == "" {
			address = address.Unmap()
			prefix, err = netip.PrefixFrom(address, address.BitLen()), nil
		}
		switch {
		case err != nil:
			return nil, fmt.Errorf("%q is not an IP address or CIDR prefix: use the form 10.1.2.3, 10.1.0.0/16 or 2001:db8::/32", text)
		case prefix.Addr().Is4In6():
			return nil, fmt.Errorf("%q is an IPv4 prefix written as IPv6: write it as 10.1.0.0/16", text)
		case prefix.Bits() == 0:
			return nil, fmt.Errorf("%q trusts every client, which allows address spoofing: list only your reverse proxies", text)
		}
		p = append(p, prefix.Masked())
	}
	return p, nil
}

// Contains reports whether a is the address of a trusted proxy.
func (p TrustedProxies) Contains(a netip.Addr) bool {
	a = a.WithZone("") // prefixes have no zone
	return slices.ContainsFunc(p, func(prefix netip.Prefix) bool { return prefix.Contains(a) })
}

// middleware attributes requests from a trusted proxy to the client behind it. Without proxies, the
// connection already identifies the client.
func (p TrustedProxies) middleware(next http.Handler) http.Handler {
	if len(p) == 0 {
		return next
	}
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if peer, err := netip.ParseAddrPort(r.RemoteAddr); err == nil && p.Contains(peer.Addr().Unmap()) {
			client := clientKey(p.clientAddress(peer.Addr().Unmap(), r.Header))
			r = r.WithContext(httpapi.WithClient(r.Context(), client))
			if strings.EqualFold(r.Header.Get("X-Forwarded-Proto"), "https") {
				r = r.WithContext(httpapi.WithUpstreamTLS(r.Context()))
			}
		}
		next.ServeHTTP(w, r)
	})
}

// clientAddress returns the rightmost untrusted address in Forwarded or X-Forwarded-For. Each proxy
// appends its peer, so anything left of an untrusted address can be forged.
//
// If the chain ends in an invalid address, the client is the last proxy named, so all clients
// that it does not identify share one limit. The same applies if both headers are present and
// disagree, because a proxy that writes one header passes the other through unchanged.
func (p TrustedProxies) clientAddress(peer netip.Addr, h http.Header) netip.Addr {
	forwarded, given := h["Forwarded"]
	old, givenOld := h["X-Forwarded-For"]
	switch {
	case given && givenOld:
		if a, b := p.lastUntrusted(peer, forwarded, parseForwardedFor), p.lastUntrusted(peer, old, parseAddress); a == b {
			return a
		}
		return peer
	case given:
		return p.lastUntrusted(peer, forwarded, parseForwardedFor)
	default:
		return p.lastUntrusted(peer, old, parseAddress)
	}
}

func (p TrustedProxies) lastUntrusted(peer netip.Addr, lines []string, read func(string) (netip.Addr, error)) netip.Addr {
	for _, line := range slices.Backward(lines) {
		for _, element := range slices.Backward(strings.Split(line, ",")) {
			a, err := read(element)
			if err != nil {
				return peer
			}
			if peer = a; !p.Contains(a) {
				return a
			}
		}
	}
	return peer
}

var errNoAddress = errors.New("no address")

// parseForwardedFor parses one element of Forwarded (RFC 7239). The caller also splits at quoted
// commas, and the resulting fragments are rejected as invalid.
func parseForwardedFor(element string) (a netip.Addr, err error) {
	err = errNoAddress
	for pair := range strings.SplitSeq(element, ";") {
		name, value, _ := strings.Cut(strings.TrimSpace(pair), "=")
		if !strings.EqualFold(name, "for") {
			continue
		}
		if err == nil {
			return a, errNoAddress // duplicate parameter
		}
		if len(value) > 1 && value[0] == '"' && value[len(value)-1] == '"' {
			value = value[1 : len(value)-1]
		}
		if a, err = parseAddress(value); err != nil {
			return a, err
		}
	}
	return a, err
}

// parseAddress reads an address with or without a port, as proxies write them:
// 192.0.2.1, 192.0.2.1:4711, 2001:db8::1, [2001:db8::1], [2001:db8::1]:4711.
func parseAddress(text string) (netip.Addr, error) {
	text = strings.TrimSpace(text)
	if both, err := netip.ParseAddrPort(text); err == nil {
		return both.Addr().Unmap().WithZone(""), nil
	}
	if inner, ok := strings.CutPrefix(text, "["); ok {
		if text, ok = strings.CutSuffix(inner, "]"); !ok {
			return netip.Addr{}, errNoAddress
		}
	}
	a, err := netip.ParseAddr(text)
	if err != nil {
		return a, errNoAddress
	}
	return a.Unmap().WithZone(""), nil
}

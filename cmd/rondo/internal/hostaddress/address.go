// Package hostaddress chooses one of this machine's IP addresses, for a new node or one whose address has changed.
//
// It uses neither DNS nor the routing table, and opens no connection. Start with Choose.
package hostaddress

import (
	"net"
	"slices"
)

// Choose returns previous if the machine still has that address. Otherwise it returns the first address in the same
// subnet, the first IPv4 address, the first IPv6 address or the loopback address, in that order. previous may be nil.
func Choose(all []net.Addr, previous net.IP) net.IP {
	var networks []*net.IPNet
	for _, address := range all {
		if network, ok := address.(*net.IPNet); ok && network.IP.IsGlobalUnicast() {
			networks = append(networks, network)
		}
	}
	for _, matches := range []func(*net.IPNet) bool{
		func(n *net.IPNet) bool { return n.IP.Equal(previous) },
		func(n *net.IPNet) bool { return n.Contains(previous) },
		func(n *net.IPNet) bool { return n.IP.To4() != nil },
		func(*net.IPNet) bool { return true },
	} {
		if at := slices.IndexFunc(networks, matches); at >= 0 {
			return networks[at].IP
		}
	}
	return net.IPv4(127, 0, 0, 1)
}

// ListOwn returns the machine's addresses, except the floating ones, which it may hold only for now.
func ListOwn(floating ...string) ([]net.Addr, error) {
	all, err := net.InterfaceAddrs()
	for _, ip := range floating {
		all = slices.DeleteFunc(all, matchIP(ip))
	}
	return all, err
}

// IsLocal reports whether the machine has an IP address now.
func IsLocal(ip string) bool {
	all, _ := net.InterfaceAddrs() // none if they cannot be listed
	return slices.ContainsFunc(all, matchIP(ip))
}

func matchIP(ip string) func(net.Addr) bool {
	return func(address net.Addr) bool {
		network, ok := address.(*net.IPNet)
		return ok && network.IP.Equal(net.ParseIP(ip))
	}
}

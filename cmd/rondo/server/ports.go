package server

import (
	"errors"
	"fmt"
	"net"
	"slices"
)

// checkPorts finds invalid and conflicting listen ports. Gossip uses TCP as well as UDP. Port 0 never
// conflicts.
func (c *Config) checkPorts() (errs []error) {
	list := c.addresses()
	for i, a := range list {
		if a.listens && !hasValidPort(a.value) {
			errs = append(errs, fmt.Errorf("%s is %q: %w", a.key, a.value, errInvalidPort))
		}
		for _, b := range list[:i] {
			if a.listens && b.listens && addressesConflict(a.value, b.value) {
				errs = append(errs, fmt.Errorf("%s is %q, which conflicts with %s (%q): use another port", a.key, a.value, b.key, b.value))
			}
		}
	}
	return errs
}

func addressesConflict(a, b string) bool {
	hostA, portA, errA := net.SplitHostPort(a)
	hostB, portB, errB := net.SplitHostPort(b)
	if errA != nil || errB != nil || portA != portB || portA == "0" {
		return false
	}
	return hostA == hostB || bindsHost(hostA, hostB) || bindsHost(hostB, hostA)
}

// bindsHost reports whether listening on host also binds the port on other.
func bindsHost(host, other string) bool {
	ip, one := net.ParseIP(host), net.ParseIP(other)
	switch {
	case host == "" || ip != nil && ip.Equal(net.IPv6unspecified):
		return true
	case ip != nil && ip.Equal(net.IPv4zero):
		return one == nil || one.To4() != nil
	case host == "localhost":
		return one != nil && one.IsLoopback()
	}
	return ip != nil && ip.Equal(one)
}

// An addressSetting is a configured address and its key.
type addressSetting struct {
	key, value string
	listens    bool
}

func (c *Config) addresses() []addressSetting {
	list := []addressSetting{
		{"http.listen", c.HTTP.Listen, true},
		{"cluster.listen", c.Cluster.Listen, true},
		{"gossip.listen", c.Gossip.Listen, true},
		{"public.listen", c.Public.Listen, true},
		{"public.redirect_listen", c.Public.RedirectListen, true},
		{"http.advertise", c.HTTP.Advertise, false},
		{"cluster.advertise", c.Cluster.Advertise, false},
		{"gossip.advertise", c.Gossip.Advertise, false},
	}
	for _, j := range c.Gossip.Join {
		list = append(list, addressSetting{"gossip.join", j, false})
	}
	return slices.DeleteFunc(list, func(a addressSetting) bool {
		optional := a.key != "http.listen" && a.key != "cluster.listen"
		return a.value == "" && optional
	})
}

var errBeyondLoopback = errors.New("the address is reachable from other machines; listen on 127.0.0.1, encrypt all three ports (rondo tls), or " +
	"set insecure_listen (--insecure-listen) on a trusted network, but only after rondo access start; for one server, use rondo init --url")

func checkAddress(value string, loopbackOnly bool) error {
	host, port, err := net.SplitHostPort(value)
	if err != nil || port == "" {
		return errors.New("the address must be host:port, such as 127.0.0.1:4600")
	}
	if loopbackOnly && !isLoopback(host) {
		return errBeyondLoopback
	}
	return nil
}

var errInvalidPort = errors.New("the port must be a number from 0 to 65535")

// hasValidPort reports whether the port of an address is valid, or missing, which checkAddress rejects.
func hasValidPort(address string) bool {
	_, port, _ := net.SplitHostPort(address)
	_, err := net.LookupPort("tcp", port)
	return err == nil
}

func isLoopback(host string) bool {
	ip := net.ParseIP(host)
	return host == "localhost" || ip != nil && ip.IsLoopback()
}

package join

import (
	"net"
	"net/netip"
)

// portSections names the sections of the configuration, by the offset of their port.
var portSections = [3]string{"http", "cluster", "gossip"}

// previousListenAddress returns the host and port that the file had for an offset, or "".
func (m *localMachine) previousListenAddress(offset int) (host, port string) {
	c := m.previousConfig
	host, port, _ = net.SplitHostPort([]string{c.HTTP.Listen, c.Cluster.Listen, c.Gossip.Listen}[offset])
	return host, port
}

// keepPreviousAddresses makes the replaced node's address and ports the defaults, because firewalls and load
// balancers know them. It does not keep the loopback address of an evaluation, or the address of a clone's original.
func (m *localMachine) keepPreviousAddresses(hasPortFlag bool) {
	m.keepsPorts, m.keepsAdvertise = !hasPortFlag, true
	host, _ := m.previousListenAddress(1)
	if ip, err := netip.ParseAddr(host); m.address != "" || err != nil || !ip.IsGlobalUnicast() {
		return
	}
	if l, err := net.Listen("tcp", net.JoinHostPort(host, "0")); err == nil {
		m.address = host
		_ = l.Close() // it only showed that the address is this machine's
	}
}

// dropOutdatedAdvertise deletes each advertise setting that may no longer lead to its port.
func (m *localMachine) dropOutdatedAdvertise(file tomlTable) {
	for offset, name := range portSections {
		section, _ := file[name].(tomlTable)
		host, port := m.previousListenAddress(offset)
		if host == "" || net.ParseIP(host).IsUnspecified() {
			host = m.address
		}
		isUnchanged := port == "" || net.JoinHostPort(host, port) == m.addressAtPortOffset(offset)
		if section["advertise"] == nil || m.keepsAdvertise && isUnchanged {
			continue
		}
		if m.keepsAdvertise {
			m.logf("%s.advertise (%s) was removed, because the node now listens on %s.", name, section["advertise"], m.addressAtPortOffset(offset))
		}
		delete(section, "advertise")
	}
}

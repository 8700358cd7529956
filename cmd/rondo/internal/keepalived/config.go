// Package keepalived configures keepalived for a floating address, and tells it how fit the local node is.
//
// keepalived elects the address's holder by VRRP. The node only influences its own priority, through two files:
//
//   - It writes its fitness to one file, which keepalived watches, so a change applies at once.
//   - It keeps creating a heartbeat file, which keepalived deletes every second. Each side thus notices without
//     a clock when the other has hung or died.
//
// Invariant: no check puts keepalived into its fault state, so one machine holds the address even if no node is ready.
// Equally fit nodes have equal priorities, so a node that returns does not take the address back.
//
// Start with config.go, then reporter.go.
package keepalived

import (
	"errors"
	"fmt"
	"net"
	"net/netip"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// ConfigHeader is the first line of a configuration from FormatConfig.
const ConfigHeader = "# Written by rondo init or rondo join, which replace any changes."

// The multicast groups are those for private use, not VRRP's own. A router that happens to have the same
// virtual router id would otherwise give up its address to a node.
//
// A holder announces the address only when it takes it. A machine that is cut off from the others holds it too, and would
// draw customers back with each repetition.
const configFormat = ConfigHeader + `
global_defs {
    vrrp_version 3
    vrrp_mcast_group4 224.0.0.254
    vrrp_mcast_group6 ff02::114
    enable_script_security
    max_auto_priority -1
}

# The node writes 0 (stopped) to 4 (ready, reachable and with a certificate).
track_file rondo_fitness {
    file "%[1]s"
    weight 20
}

# Fails if the node has not created the file again, because it hangs.
vrrp_script rondo_heartbeat {
    script "/bin/rm %[2]s"
    user %[3]s
    interval 1
    fall 2
    rise 1
    weight -100
    init_fail
}

vrrp_instance rondo {
    state BACKUP
    interface %[4]s
    virtual_router_id %[5]d
    priority 150
    advert_int 0.2
    higher_prio_send_advert true
    garp_master_delay 1
    virtual_ipaddress {
        %[6]s
    }
    track_file {
        rondo_fitness
    }
    track_script {
        rondo_heartbeat
    }
}
`

// Options are the values in a configuration.
type Options struct {
	Address   netip.Addr
	Interface string
	Dir       string // of the Reporter
	User      string // who owns Dir
}

var plainWord = regexp.MustCompile(`^[\w./+-]+$`)

// FormatConfig returns keepalived.conf. The address gets no subnet, so the kernel does not use it for outgoing connections.
func FormatConfig(o Options) (string, error) {
	for _, word := range []string{o.Interface, o.Dir, o.User} {
		if !plainWord.MatchString(word) {
			return "", fmt.Errorf("keepalived cannot use the name %q: use only letters, digits and . _ / + -", word)
		}
	}
	host := netip.PrefixFrom(o.Address, o.Address.BitLen())
	heartbeat := filepath.Join(o.Dir, heartbeatFile)
	return fmt.Sprintf(configFormat, FitnessPath(o.Dir), heartbeat, o.User, o.Interface, routerID(o.Address), host), nil
}

// routerID is the same on all nodes, and differs between clusters whose addresses are less than 255 apart.
func routerID(address netip.Addr) int {
	b := address.As16()
	return (int(b[14])<<8|int(b[15]))%255 + 1
}

// ParseAddress parses a floating address.
func ParseAddress(text string) (netip.Addr, error) {
	address, err := netip.ParseAddr(text)
	if err != nil || !address.IsGlobalUnicast() || address.Zone() != "" || address.Is4In6() {
		return netip.Addr{}, errors.New("use a spare IP address in the machines' subnet, such as 10.0.0.100, without a prefix length")
	}
	return address, nil
}

// FindInterface returns the network interface in whose subnet a machine can have the address.
func FindInterface(address netip.Addr) (string, error) {
	interfaces, err := net.Interfaces()
	if err != nil {
		return "", fmt.Errorf("list the network interfaces: %w", err)
	}
	for _, candidate := range interfaces {
		if canHold(&candidate, address) {
			return candidate.Name, nil
		}
	}
	return "", fmt.Errorf("%s is not a host address in any subnet of this machine", address)
}

func canHold(candidate *net.Interface, address netip.Addr) bool {
	all, _ := candidate.Addrs() // it may have just been removed
	return slices.ContainsFunc(all, func(own net.Addr) bool { return isNeighbour(own, address) })
}

var interfaceLine = regexp.MustCompile(`(?m)^ +interface (\S+)$`)

// CheckInterface fails if a configuration from FormatConfig names an interface that has left the address's subnet. keepalived
// then never takes the address, but still deletes the heartbeat file.
func CheckInterface(config string, address netip.Addr) error {
	match := interfaceLine.FindStringSubmatch(config)
	if match == nil || !strings.HasPrefix(config, ConfigHeader) {
		return nil
	}
	if configured, err := net.InterfaceByName(match[1]); err != nil || !canHold(configured, address) {
		return fmt.Errorf("keepalived uses the interface %s, which has no address in that subnet", match[1])
	}
	return nil
}

// RepeatsAnnouncements reports whether config is from a release whose holders keep announcing the address.
func RepeatsAnnouncements(config string) bool {
	return strings.HasPrefix(config, ConfigHeader) && strings.Contains(config, "garp_master_refresh")
}

// isNeighbour reports whether address is another host in the subnet of own, and so not its network or broadcast address.
func isNeighbour(own net.Addr, address netip.Addr) bool {
	subnet, err := netip.ParsePrefix(own.String())
	return err == nil && subnet.Addr() != address && subnet.Contains(address.Prev()) && subnet.Contains(address.Next())
}

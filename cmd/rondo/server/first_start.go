package server

import (
	"cmp"
	"errors"
	"fmt"
	"net"
	"os"
	"slices"
	"strings"

	"github.com/rondohq/rondo/cluster/storage"
)

// CheckFirstStart rejects bootstrap_expect = 1 on a node that joins others, because that node would
// create a cluster before it has seen them. It applies only to an empty data directory, because
// bootstrap settings have no effect afterwards.
//
// A node that is its own only initial voter passes. Whether another node creates a cluster too
// depends on that node's settings, so package cluster decides it from gossip.
func (s Source) CheckFirstStart(c *Config) error {
	if c.Gossip.Listen == "" || c.Cluster.BootstrapExpect != 1 || storage.HasCluster(c.DataDir) {
		return nil
	}
	others := slices.DeleteFunc(slices.Clone(c.Gossip.Join), func(joined string) bool { return gossipsAt(c, joined) })
	if len(others) == 0 {
		return nil
	}
	return locate(errors.Join(fmt.Errorf("cluster.bootstrap_expect is 1, but gossip.join names other nodes (%s), so each node would create its own cluster: "+
		"for a new cluster, set cluster.bootstrap_expect to the number of nodes on all of them; to join a running cluster, remove the setting; to start alone, "+
		"empty gossip.join", strings.Join(others, ", "))), s.File, s.Environ, s.Flags)
}

// gossipsAt reports whether a gossip address may be this node's own. It resolves no names. A
// parent domain of the node's name counts, because a headless Kubernetes Service is one.
func gossipsAt(c *Config, joined string) bool {
	host, port, _ := net.SplitHostPort(joined)
	if _, own, _ := net.SplitHostPort(cmp.Or(c.Gossip.Advertise, c.Gossip.Listen)); port != own {
		return joined == c.Gossip.Listen
	}
	machine, _ := os.Hostname() // "" matches nothing
	listen, _, _ := net.SplitHostPort(c.Gossip.Listen)
	if ip := net.ParseIP(listen); host == machine || (listen == "" || ip.IsUnspecified()) && (isLoopback(host) || IsOwnIP(host)) {
		return true
	}
	return collide(joined, c.Gossip.Listen) && host == "localhost" ||
		slices.ContainsFunc(c.addresses(), func(a address) bool {
			own, _, _ := net.SplitHostPort(a.value)
			return a.key != "gossip.join" && (own == host || strings.HasSuffix(own, "."+host))
		})
}

// IsOwnIP reports whether host is the IP address of one of this machine's interfaces.
func IsOwnIP(host string) bool {
	own, _ := net.InterfaceAddrs() // none if they cannot be listed
	return slices.ContainsFunc(own, func(a net.Addr) bool {
		network, ok := a.(*net.IPNet)
		return ok && network.IP.Equal(net.ParseIP(host))
	})
}

// checkFiles returns the errors that startup would find in the data directory and in the files
// that the configuration names.
func checkFiles(c *Config) error {
	var errs []error
	if err := storage.CheckDirectory(c.DataDir, c.NodeID); err != nil {
		return errors.Join(fmt.Errorf("data_dir: %w", err))
	}
	if _, err := openTrust(*c); err != nil {
		errs = append(errs, mistakes(err)...)
	}
	if _, err := c.Backup.plan(); err != nil {
		errs = append(errs, err)
	}
	return errors.Join(errs...)
}

package server

import (
	"cmp"
	"errors"
	"fmt"
	"net"

	"github.com/rondohq/rondo/cmd/rondo/internal/keepalived"
)

// DefaultKeepalivedDir is the default of public.keepalived_dir.
const DefaultKeepalivedDir = "/run/rondo"

var floatingSettings = []setting{
	stringSetting("public.floating_address", "spare IP address that keepalived moves to a ready node; change it with rondo init --url",
		func(c *Config) *string { return &c.Public.FloatingAddress }),
	stringSetting("public.keepalived_dir", "directory in which the node reports its readiness to keepalived; default: "+DefaultKeepalivedDir,
		func(c *Config) *string { return &c.Public.KeepalivedDir }),
}

// checkFloatingAddress keeps the node from taking the floating address as its own.
func (c *Config) checkFloatingAddress() (errs []error) {
	floating := c.Public.FloatingAddress
	if floating == "" {
		return nil
	}
	if _, err := keepalived.ParseAddress(floating); err != nil {
		return []error{fmt.Errorf("public.floating_address is %q: %w", floating, err)}
	}
	for _, a := range c.addresses() {
		if host, _, _ := net.SplitHostPort(a.value); net.ParseIP(floating).Equal(net.ParseIP(host)) {
			errs = append(errs, fmt.Errorf("%s has the floating address %s, which moves between machines: use a fixed address", a.key, floating))
		}
	}
	if isWildcardAddress(cmp.Or(c.Gossip.Advertise, c.Gossip.Listen)) {
		errs = append(errs, errors.New("gossip.advertise is required with public.floating_address: set it to this machine's own address"))
	}
	if !isWildcardAddress(cmp.Or(c.Public.Listen, c.HTTP.Listen)) {
		errs = append(errs, errors.New("public.listen must cover public.floating_address: listen on all addresses, as with :443"))
	}
	return errs
}

func isWildcardAddress(address string) bool {
	host, _, err := net.SplitHostPort(address)
	return err == nil && (host == "" || net.ParseIP(host).IsUnspecified())
}

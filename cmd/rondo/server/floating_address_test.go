package server

import (
	"errors"
	"fmt"
	"strings"
	"testing"
)

func TestFloatingAddressIsNeverTheNodesOwn(t *testing.T) {
	for want, change := range map[string]func(*Config){
		"<nil>":                              func(*Config) {},
		"cluster.listen has the floating":    func(c *Config) { c.Cluster.Listen = "10.0.0.9:4601" },
		"cluster.advertise has the floating": func(c *Config) { c.Cluster.Advertise = "10.0.0.9:4601" },
		"gossip.advertise is required":       func(c *Config) { c.Gossip.Listen = "0.0.0.0:4602" },
		"public.listen must cover":           func(c *Config) { c.Public.Listen = "10.0.0.1:443" },
		"use a spare IP address":             func(c *Config) { c.Public.FloatingAddress = "rondo.test" },
	} {
		c := Defaults()
		c.Public = PublicConfig{Listen: ":443", FloatingAddress: "10.0.0.9"}
		change(&c)
		if got := fmt.Sprint(errors.Join(c.checkFloatingAddress()...)); !strings.Contains(got, want) {
			t.Errorf("got %q, want %q in it", got, want)
		}
	}
}

func TestDescribeFloatingPeers(t *testing.T) {
	holder := &floatingState{Node: "n1", Address: "10.0.0.9", IsHeld: true}
	standby, outsider := &floatingState{Node: "n2", Address: "10.0.0.9"}, &floatingState{Node: "n3"}
	for name, test := range map[string]struct {
		peers []*floatingState
		want  string
	}{
		"one server":             {nil, ""},
		"a node at another site": {[]*floatingState{standby, outsider}, ""},
		"the standby is down":    {[]*floatingState{nil, outsider}, ""},
		"no standby":             {[]*floatingState{outsider}, "rondo join 10.0.0.1:4600 --serve-url"},
		"two holders":            {[]*floatingState{standby, {Node: "n3", Address: "10.0.0.9", IsHeld: true}}, "also held by n3"},
	} {
		got := describeFloatingPeers(*holder, test.peers, "10.0.0.1:4600")
		if !strings.Contains(got, test.want) || test.want == "" && got != "" {
			t.Errorf("%s: got %q, want %q", name, got, test.want)
		}
	}
}

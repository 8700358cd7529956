package server

import "testing"

func TestProxiedNodesPassNothingOn(t *testing.T) {
	for name, test := range map[string]struct {
		settings string
		want     bool
	}{
		"init":              {"", false},
		"init --url":        {"follow_address = true\npublic.listen = ':443'", true},
		"init --url --port": {"follow_address = true\nhttp.listen = ':8443'", true},
		"--behind-proxy":    {"follow_address = true\nhttp.listen = ':8443'\npublic.local_proxy = true", false},
		"load balancer":     {"public.listen = ':443'\nhttp.trusted_proxies = ['10.0.0.10']", false},
		"[public] deleted":  {"follow_address = true\nhttp.listen = ':4600'", false},
	} {
		c := Defaults()
		if err := c.decodeTOML(name, []byte(test.settings)); err != nil {
			t.Fatal(err)
		}
		if setup, err := c.describePublicSetup("https://rondo.test"); err != nil || (setup != nil) != test.want {
			t.Errorf("%s: got %+v and %v, want a setup: %t", name, setup, err, test.want)
		}
	}
}

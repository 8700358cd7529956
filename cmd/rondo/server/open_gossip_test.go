package server

import "testing"

func TestUnprotectedGossipIsDetected(t *testing.T) {
	for _, test := range []struct {
		listen, key, encrypt string
		want                 bool
	}{
		{"", "", tlsRequired, false},
		{"127.0.0.1:4602", "", tlsRequired, false},
		{"localhost:4602", "key", tlsOptional, false},
		{":4602", "key", tlsRequired, false},
		{":4602", "", tlsRequired, true},
		{"10.0.0.1:4602", "key", tlsOptional, true},
	} {
		c := Config{Gossip: GossipConfig{Listen: test.listen, GossipKeys: GossipKeys{SecretKey: test.key, Encrypt: test.encrypt}}}
		if got := nodeOptions(c, "", nil).Self.OpenGossip; got != test.want {
			t.Errorf("%+v: %t", test, got)
		}
	}
}

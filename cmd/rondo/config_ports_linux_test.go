package main

import (
	"net"
	"strings"
	"testing"
)

// TestConfigCheckPorts: a port that another program holds is an error, whether or not the node
// runs, and the node's own ports are not.
func TestConfigCheckPorts(t *testing.T) {
	isLong(t)
	t.Parallel()
	takeSlot(t)
	s, spare := servers(t, 1)[0], freePorts(t)
	tcp, udp := portAt(spare, 0, 0), portAt(spare, 0, 2)
	listener, err := net.Listen("tcp", tcp)
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	packets, err := net.ListenPacket("udp", udp)
	if err != nil {
		t.Fatal(err)
	}
	defer packets.Close()
	check := func() {
		t.Helper()
		mustRun(t, "config", "check", s.config())
		for key, address := range map[string]string{"http.listen": tcp, "cluster.listen": tcp, "gossip.listen": udp} {
			code, said, _ := run(t, "config", "check", s.config(), "--"+strings.ReplaceAll(key, ".", "-"), address)
			if code != 2 || !strings.Contains(said, key) || !strings.Contains(said, address) || strings.Count(said, "error: ") != 1 {
				t.Errorf("exit code %d, want 2 and one error with %s and %s:\n%s", code, key, address, said)
			}
		}
	}
	check()
	founder(t, s)
	check()
	s.kill(t)
	check()
}

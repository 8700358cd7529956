package join

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"testing"

	"github.com/pelletier/go-toml/v2"

	"github.com/rondohq/rondo/httpapi"
)

func TestReplaceKeepsPortsAndAdvertise(t *testing.T) {
	const previous = `http = {listen = "0.0.0.0:8443", advertise = "lb:443"}
cluster = {listen = "10.0.0.1:7001", advertise = "nat:7001"}
gossip = {listen = "10.0.0.1:7946"}`
	for name, c := range map[string]struct {
		address     string
		hasPortFlag bool
		want        string
	}{
		"the same address": {"10.0.0.1", false, "{{10.0.0.1:8443 lb:443} {10.0.0.1:7001 nat:7001} {10.0.0.1:7946 }}"},
		"another address":  {"10.0.0.2", false, "{{10.0.0.2:8443 lb:443} {10.0.0.2:7001 } {10.0.0.2:7946 }}"},
		"another port":     {"10.0.0.1", true, "{{10.0.0.1:4600 } {10.0.0.1:4601 } {10.0.0.1:4602 }}"},
	} {
		m := localMachine{address: c.address, port: 4600}
		m.config, m.progress = filepath.Join(t.TempDir(), "rondo.toml"), io.Discard
		if err := os.WriteFile(m.config, []byte(previous), 0o600); err != nil {
			t.Fatal(err)
		}
		if err := m.previousConfig.LoadFile(m.config); err != nil {
			t.Fatal(err)
		}
		m.keepPreviousAddresses(c.hasPortFlag)
		text, err := m.mergedConfig(httpapi.JoinCredentials{})
		var got struct {
			HTTP, Cluster, Gossip struct{ Listen, Advertise string }
		}
		if err != nil || toml.Unmarshal(text, &got) != nil || fmt.Sprint(got) != c.want {
			t.Errorf("with %s, the addresses are %v (%v), want %s", name, got, err, c.want)
		}
	}
}

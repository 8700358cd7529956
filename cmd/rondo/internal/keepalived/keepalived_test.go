package keepalived

import (
	"errors"
	"net"
	"net/netip"
	"os"
	"path/filepath"
	"testing"
	"time"
)

func TestReporterNoticesStoppedKeepalived(t *testing.T) {
	r, now := Reporter{Dir: t.TempDir()}, time.Unix(1, 0)
	report := func(after time.Duration, fitness Fitness, wantFile string, want error) {
		t.Helper()
		now = now.Add(after)
		if err := r.Report(fitness, now); !errors.Is(err, want) {
			t.Errorf("got %v, want %v", err, want)
		}
		if got, _ := os.ReadFile(FitnessPath(r.Dir)); string(got) != wantFile {
			t.Errorf("the file has %q, want %q", got, wantFile)
		}
	}
	report(0, RateNode(false, true), "2\n", nil)
	report(heartbeatTimeout, RateNode(true, false), "3\n", nil)
	report(time.Second, RateNode(true, true), "4\n", ErrNotRunning)
	if err := os.Remove(filepath.Join(r.Dir, heartbeatFile)); err != nil {
		t.Fatal(err)
	}
	report(time.Hour, Stopped, "0\n", nil)
}

func TestIsNeighbour(t *testing.T) {
	own := &net.IPNet{IP: net.ParseIP("10.0.0.1"), Mask: net.CIDRMask(24, 32)}
	for address, want := range map[string]bool{
		"10.0.0.254": true, "10.0.0.1": false, "10.0.0.0": false, "10.0.0.255": false, "10.0.1.9": false, "fd00::1": false,
	} {
		if got := isNeighbour(own, netip.MustParseAddr(address)); got != want {
			t.Errorf("%s: got %t, want %t", address, got, want)
		}
	}
}

func TestRouterIDsOfASubnetDiffer(t *testing.T) {
	seen := map[int]bool{}
	for last := range byte(255) {
		id := routerID(netip.AddrFrom4([4]byte{10, 0, 7, last}))
		if id < 1 || id > 255 || seen[id] {
			t.Errorf("10.0.7.%d has the id %d, want an unused one from 1 to 255", last, id)
		}
		seen[id] = true
	}
}

func TestConfigRejectsPathThatWouldSplit(t *testing.T) {
	options := Options{Address: netip.MustParseAddr("10.0.0.9"), Interface: "eth0", User: "rondo", Dir: "/srv/my node"}
	if text, err := FormatConfig(options); err == nil {
		t.Errorf("got no error, and:\n%s", text)
	}
}

func TestCheckInterface(t *testing.T) {
	for _, test := range []struct {
		name, address string
		wantsError    bool
	}{{"lo", "127.0.0.9", false}, {"lo", "10.0.0.9", true}, {"gone0", "127.0.0.9", true}} {
		address := netip.MustParseAddr(test.address)
		config, err := FormatConfig(Options{Address: address, Interface: test.name, User: "rondo", Dir: "/run/rondo"})
		if err != nil || RepeatsAnnouncements(config) {
			t.Fatalf("got %v, and:\n%s", err, config)
		}
		if err := CheckInterface(config, address); (err != nil) != test.wantsError {
			t.Errorf("%+v: got %v", test, err)
		}
		if err := CheckInterface(config[1:], address); err != nil {
			t.Errorf("%+v, in an operator's own file: got %v", test, err)
		}
	}
}

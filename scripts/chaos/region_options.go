package main

import (
	"flag"
	"fmt"
	"strings"

	"github.com/rondohq/rondo/scripts/chaos/links"
)

// regionOptions holds the flags for the links between regions, and the extra server flags.
type regionOptions struct {
	regions  int
	rtt      string
	loss     float64
	mbit     float64
	settings string
}

// registerFlags registers the flags. regions is the default of --regions.
func (f *regionOptions) registerFlags(flags *flag.FlagSet, regions int) {
	flags.IntVar(&f.regions, "regions", regions, "number of regions to spread the nodes over; 0 for a local network")
	flags.StringVar(&f.rtt, "rtt", "40,90,160", "round-trip time between regions in ms: one value for all pairs, or one per pair, neighbours first (1-2, 2-3, 1-3 for three regions)")
	flags.Float64Var(&f.loss, "loss", 0.5, "packet loss between regions in per cent, each way")
	flags.Float64Var(&f.mbit, "mbit", 0, "bandwidth of each region's link in Mbit/s, each way; 0 for unlimited")
	flags.StringVar(&f.settings, "settings", "", `extra flags for all servers, such as "--raft-heartbeat-ms 1000"`)
}

// linkOptions validates the flags and returns the link options, or nil without regions.
func (f *regionOptions) linkOptions(nodes int, seed uint64) (*links.Options, error) {
	if f.regions == 0 {
		return nil, nil
	}
	if f.regions < 2 || f.regions > nodes {
		return nil, fmt.Errorf("--regions %d: must be 2 to %d, because each region needs a voter (--nodes)", f.regions, nodes)
	}
	if !(f.loss >= 0 && f.loss <= 50) {
		return nil, fmt.Errorf("--loss %v: must be 0 to 50 per cent", f.loss)
	}
	if !(f.mbit == 0 || f.mbit >= 0.1 && f.mbit <= 10_000) {
		return nil, fmt.Errorf("--mbit %v: must be 0.1 to 10000, or 0 for unlimited", f.mbit)
	}
	distances, err := links.ParseRoundTripTimes(f.regions, f.rtt)
	if err != nil {
		return nil, fmt.Errorf("--rtt: %w", err)
	}
	return &links.Options{RoundTripTimes: distances, Loss: f.loss, Mbit: f.mbit, Seed: seed}, nil
}

// serverFlags returns the extra flags for all servers.
func (f *regionOptions) serverFlags() []string { return strings.Fields(f.settings) }

func (f *regionOptions) String() string {
	if f.regions == 0 {
		return "on a local network"
	}
	text := fmt.Sprintf("in %d regions, round-trip times %s ms, %v %% packet loss each way", f.regions, f.rtt, f.loss)
	if f.mbit > 0 {
		text += fmt.Sprintf(", %v Mbit/s", f.mbit)
	}
	return text
}

package nemesis

import (
	"fmt"
	"time"

	"github.com/rondohq/rondo/scripts/chaos/links"
	"github.com/rondohq/rondo/scripts/chaos/testbed"
)

// linkFaults generates faults of the links between regions.
type linkFaults struct{ faultGenerator }

// degradeLink degrades the link between one region and all others. At least half the time it picks
// the leader's region.
func (s linkFaults) degradeLink(kind string) *fault {
	regions := s.Testbed.Regions
	region, whose := s.random.IntN(regions.Count()), ""
	if leader := s.leader(); leader >= 0 && s.random.IntN(2) == 0 {
		region = regions.RegionOf(leader)
	}
	if leader := s.leader(); leader >= 0 && regions.RegionOf(leader) == region {
		whose = " (with the leader)"
	}
	f := &fault{nodes: regions.Nodes(region)}
	var linkFault links.LinkFault
	f.description, f.duration, linkFault = s.pickLinkFault(kind)
	f.description = fmt.Sprintf("%s%s %s", testbed.RegionName(region), whose, f.description)
	heal := func() {}
	f.inject = func() error {
		heal = regions.DegradeLink(region, linkFault)
		return nil
	}
	f.heal = func() error {
		heal()
		return nil
	}
	return f
}

// pickLinkFault picks a link fault of the given kind, and returns its description, duration and parameters.
func (s linkFaults) pickLinkFault(kind string) (string, time.Duration, links.LinkFault) {
	const shortest, longest = 2, 10 // Mbit/s, and per cent
	much := shortest + s.random.IntN(longest-shortest+1)
	cut, spoiled := randomBetween(s.random, 3*time.Second, 9*time.Second), randomBetween(s.random, 5*time.Second, 15*time.Second)
	switch {
	case kind == Region:
		return "is isolated", cut, links.LinkFault{DropInbound: true, DropOutbound: true}
	case kind == Thin:
		return fmt.Sprintf("is limited to %d Mbit/s", much), spoiled, links.LinkFault{Mbit: float64(much)}
	case kind == Lossy:
		return fmt.Sprintf("has %d %% packet loss each way", much), spoiled, links.LinkFault{Loss: float64(much)}
	case s.random.IntN(2) == 0:
		return "drops incoming packets", cut, links.LinkFault{DropInbound: true}
	default:
		return "drops outgoing packets", cut, links.LinkFault{DropOutbound: true}
	}
}

package server

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"net"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/rondohq/rondo/cmd/rondo/internal/hostaddress"
	"github.com/rondohq/rondo/cmd/rondo/internal/keepalived"
	"github.com/rondohq/rondo/fsm/store"
)

// In each survey, a node requests the floating address and its peers' public ports, and reads the results of their requests.
// A node cannot test its own firewall, so it counts as unreachable once every peer that has tried has failed.
//
// Invariant: a peer's view is a guess about the customers' view. It only chooses among ready nodes, and never takes the
// address from a node that is storing forms.

const (
	floatingSurveyInterval = 3 * time.Second

	storingPeriod = time.Minute // how long after a delivery a node counts as storing forms
	provenPeriod  = time.Hour   // the same, for a delivery that arrived although the peers' requests were failing
	yieldPeriod   = 2 * time.Second
)

// A floatingState is what a node tells its peers about the floating address.
type floatingState struct {
	Node    store.NodeID `json:"node"`
	Address string       `json:"address"`
	IsHeld  bool         `json:"is_held"`

	Endpoint   string `json:"endpoint"`    // the public port at the node's own address
	CanHold    bool   `json:"can_hold"`    // customers would be served if the address moved here
	IsBypassed bool   `json:"is_bypassed"` // deliveries keep arriving at the node's own address

	// Reaches says by endpoint whether the node's requests succeed. An endpoint is missing until that is known.
	Reaches map[string]bool `json:"reaches"`
}

// A floatingSurvey is a node's latest result. It is never changed once it is published.
type floatingSurvey struct {
	reaches     map[string]bool
	isReachable bool // false also until a peer has tried
	hasDefect   bool // keepalived cannot take the address

	unreachableSince time.Time // zero unless the peers' requests fail
	yieldSince       time.Time // see floatingSurveyor.watchForCutOff

	fault     string
	notices   []string
	tolerance int // node failures that the public URL survives
}

func (f *floatingAddress) lastSurvey() *floatingSurvey {
	return cmp.Or(f.survey.Load(), &floatingSurvey{})
}

// limitFitness returns the fitness to report. lastStored is the time of the latest delivery at the floating address.
func (s *floatingSurvey) limitFitness(fitness keepalived.Fitness, lastStored, now time.Time) keepalived.Fitness {
	period := storingPeriod
	if lastStored.After(s.unreachableSince) {
		period = provenPeriod
	}
	isAvoided := !s.unreachableSince.IsZero() && now.Sub(lastStored) > period
	isYielding := now.Sub(s.yieldSince) < yieldPeriod && lastStored.Before(s.yieldSince)
	if isAvoided || isYielding {
		return min(fitness, keepalived.SecondClass)
	}
	return fitness
}

func (f *floatingAddress) readState() floatingState {
	c, survey := f.config, f.lastSurvey()
	own, _, _ := net.SplitHostPort(cmp.Or(c.Cluster.Advertise, c.Cluster.Listen)) // the configuration is valid
	return floatingState{
		Node:       store.NodeID(c.NodeID),
		Address:    c.Public.FloatingAddress,
		IsHeld:     hostaddress.IsLocal(c.Public.FloatingAddress),
		Endpoint:   net.JoinHostPort(own, strconv.Itoa(f.backend.certificates.public.port)),
		CanHold:    f.canHold.Load() && survey.isReachable && !survey.hasDefect,
		IsBypassed: f.deliveries.findBypass(time.Now()) != "",
		Reaches:    survey.reaches,
	}
}

// floatingEndpoint returns the public port at the floating address.
func (s floatingState) floatingEndpoint() string {
	_, port, _ := net.SplitHostPort(s.Endpoint) // readState has joined it
	return net.JoinHostPort(s.Address, port)
}

func (f *floatingAddress) runSurveys(ctx context.Context) {
	surveyor := floatingSurveyor{api: cmp.Or(f.config.HTTP.Advertise, f.config.HTTP.Listen)}
	for surveys := time.Tick(floatingSurveyInterval); ; {
		select {
		case <-ctx.Done():
			return
		case <-surveys:
		}
		v := f.backend.group.Latest()
		probe := publicProbe{hostOfURL(v.Settings.Public.URL), v.ClusterID, f.config.HTTP.ClientCA != ""}
		seen := floatingObservation{own: f.readState(), peers: f.fetchPeerStates(ctx), defect: f.describeInterfaceFault()}
		seen.results = probe.requestAll(ctx, surveyor.listEndpoints(seen.own, seen.peers))
		seen.at = time.Now()
		seen.lastStored = f.deliveries.lastStored()
		seen.bypass = f.deliveries.findBypass(seen.at)
		f.survey.Store(surveyor.judge(seen))
	}
}

// fetchPeerStates returns one entry for each other node, which is nil if the node does not respond.
func (f *floatingAddress) fetchPeerStates(ctx context.Context) (states []*floatingState) {
	for _, response := range askAllPeers(ctx, f.backend.group, floatingStateRequest) {
		var state *floatingState
		_ = json.Unmarshal(response, &state) // it stays nil
		states = append(states, state)
	}
	return states
}

func (p publicProbe) requestAll(ctx context.Context, endpoints []string) map[string]probeResult {
	results := map[string]probeResult{}
	var mu sync.Mutex
	var requests sync.WaitGroup
	for _, endpoint := range endpoints {
		requests.Go(func() {
			result := p.request(ctx, endpoint)
			mu.Lock()
			defer mu.Unlock()
			results[endpoint] = result
		})
	}
	requests.Wait()
	return results
}

// A floatingObservation is the input of one survey.
type floatingObservation struct {
	at      time.Time
	own     floatingState
	peers   []*floatingState
	results map[string]probeResult

	lastStored time.Time
	bypass     string // see deliveryLog.findBypass
	defect     string // why keepalived cannot take the address
}

// listPartners returns the peers that respond and share the floating address.
func listPartners(own floatingState, peers []*floatingState) []*floatingState {
	return slices.DeleteFunc(slices.Clone(peers), func(peer *floatingState) bool { return peer == nil || peer.Address != own.Address })
}

func hasEndpoint(states []*floatingState, endpoint string) bool {
	return slices.ContainsFunc(states, func(state *floatingState) bool { return state.Endpoint == endpoint })
}

// A floatingSurveyor turns successive observations into surveys.
type floatingSurveyor struct {
	api string // this node's address, for advice

	previous      floatingObservation
	survey        floatingSurvey
	previousFault string
	cutOffAt      time.Time
}

// listEndpoints includes the partners of the previous survey, to learn why they no longer respond.
func (s *floatingSurveyor) listEndpoints(own floatingState, peers []*floatingState) []string {
	endpoints := map[string]bool{}
	if !own.IsHeld {
		endpoints[own.floatingEndpoint()] = true
	}
	for _, partner := range listPartners(own, slices.Concat(peers, s.previous.peers)) {
		if partner.Endpoint != "" {
			endpoints[partner.Endpoint] = true
		}
	}
	return slices.Collect(maps.Keys(endpoints))
}

func (s *floatingSurveyor) judge(seen floatingObservation) *floatingSurvey {
	partners := listPartners(seen.own, seen.peers)
	s.survey.reaches = s.confirmResults(seen, partners)
	seen.own.Reaches = s.survey.reaches
	s.survey.hasDefect = seen.defect != ""
	if isReachable, isKnown := isReachedByAny(partners, seen.own.Endpoint); isKnown {
		s.survey.isReachable = isReachable
		s.survey.unreachableSince = cmp.Or(s.survey.unreachableSince, seen.at)
		if isReachable {
			s.survey.unreachableSince = time.Time{}
		}
	}
	s.watchForCutOff(seen, partners)

	all := append(slices.Clip(partners), &seen.own)
	fault := describeSilentAddress(seen.own, all)
	if fault != "" && seen.defect != "" {
		fault += " Also, " + seen.defect
	}
	fault = cmp.Or(fault, seen.defect, s.describeUnreachable(seen.own, partners))
	if seen.own.IsHeld {
		fault = cmp.Or(describeFloatingPeers(seen.own, seen.peers, s.api), fault)
	}
	if len(partners) > 0 {
		fault = cmp.Or(fault, describeBypass(seen))
	}
	if fault == s.previousFault || fault == "" { // while the address moves, two nodes hold it for a moment, or none
		s.survey.fault = fault
	}
	s.survey.tolerance = countSpareHolders(seen.own, all)
	s.survey.notices = describeOlderPartners(partners)
	s.previous = seen
	s.previousFault = fault
	return new(s.survey)
}

// confirmResults reports a failure only once it has happened twice in a row, and none of a node that is down.
func (s *floatingSurveyor) confirmResults(seen floatingObservation, partners []*floatingState) map[string]bool {
	reaches := map[string]bool{}
	for endpoint, result := range seen.results {
		isExpectedUp := endpoint == seen.own.floatingEndpoint() || hasEndpoint(partners, endpoint)
		hasFailedBefore := s.previous.results[endpoint] != probeSucceeded
		switch {
		case !isExpectedUp:
		case result == probeSucceeded:
			reaches[endpoint] = true
		case hasFailedBefore:
			reaches[endpoint] = false
		case s.survey.reaches[endpoint]:
			reaches[endpoint] = true
		}
	}
	return reaches
}

func isReachedByAny(states []*floatingState, endpoint string) (isReached, isKnown bool) {
	for _, state := range states {
		reaches, hasTried := state.Reaches[endpoint]
		isReached = isReached || reaches
		isKnown = isKnown || hasTried
	}
	return isReached, isKnown
}

// watchForCutOff has the holder pass the address on once, after a standby's machine has fallen silent. If that machine is only
// cut off from its peers, it has announced the address and drawn the customers, and only a new holder announces it again.
// A delivery proves that this has not happened.
func (s *floatingSurveyor) watchForCutOff(seen floatingObservation, partners []*floatingState) {
	if !s.cutOffAt.IsZero() && seen.own.IsHeld && seen.lastStored.Before(s.cutOffAt) {
		s.survey.yieldSince = seen.at
	}
	s.cutOffAt = time.Time{}
	for _, former := range listPartners(seen.own, s.previous.peers) {
		isSilent := !hasEndpoint(partners, former.Endpoint) && seen.results[former.Endpoint] == probeIgnored
		if isSilent && s.previous.own.IsHeld {
			s.cutOffAt = seen.at
		}
	}
}

// countSpareHolders returns how many node failures the public URL survives. all has the nodes that share the address.
func countSpareHolders(own floatingState, all []*floatingState) int {
	holders, able := 0, 0
	for _, state := range all {
		if state.IsBypassed {
			return 0
		}
		if state.IsHeld {
			holders++
		}
		if state.CanHold {
			able++
		}
	}
	if isServed, _ := isReachedByAny(all, own.floatingEndpoint()); !isServed || holders != 1 {
		return 0
	}
	return max(0, able-1)
}

func describeSilentAddress(own floatingState, all []*floatingState) string {
	isServed, isKnown := isReachedByAny(all, own.floatingEndpoint())
	at := slices.IndexFunc(all, func(state *floatingState) bool { return state.IsHeld })
	switch {
	case own.IsHeld || isServed || !isKnown:
		return ""
	case at >= 0:
		return fmt.Sprintf("the floating address gives no HTTPS response at %s, although %s holds it. Check the firewall there.",
			own.floatingEndpoint(), all[at].Node)
	}
	return fmt.Sprintf("the floating address gives no HTTPS response at %s, and no running node holds it, so the public URL is down. "+
		"Read the log of the service rondo-keepalived on each machine.", own.floatingEndpoint())
}

func (s *floatingSurveyor) describeUnreachable(own floatingState, partners []*floatingState) string {
	if s.survey.unreachableSince.IsZero() || len(partners) == 0 {
		return ""
	}
	effect := "so the floating address avoids this node"
	if own.IsHeld {
		effect = "although this node holds the floating address"
	}
	return fmt.Sprintf("the public port %s gives the other nodes no HTTPS response, %s. "+
		"Open that port in the firewall, for customers and for the other nodes.", own.Endpoint, effect)
}

// describeOlderPartners names the nodes that take no part in the surveys, and are therefore not known to be able to hold the address.
func describeOlderPartners(partners []*floatingState) (notices []string) {
	for _, partner := range partners {
		if partner.Endpoint == "" {
			notices = append(notices, fmt.Sprintf("The public URL's failover to %s cannot be checked until you upgrade that node.", partner.Node))
		}
	}
	return notices
}

func describeBypass(seen floatingObservation) string {
	if seen.bypass == "" {
		return ""
	}
	return fmt.Sprintf("forms have kept arriving at the machine's own address %s for a day, and would fail with this node. "+
		"Point the DNS record or the port forwarding to the floating address %s. This warning ends a day later.", seen.bypass, seen.own.Address)
}

// describeFloatingPeers returns why the address would not fail over from its holder, whose API is at api, or "".
func describeFloatingPeers(holder floatingState, peers []*floatingState, api string) string {
	isAlone := len(peers) > 0
	for _, peer := range peers {
		switch {
		case peer == nil: // a node that is down is a problem of its own
			isAlone = false
		case peer.Address != holder.Address:
		case peer.IsHeld:
			return fmt.Sprintf("the floating address %s is also held by %s. Allow VRRP (IP protocol 112, multicast) between the machines.",
				holder.Address, peer.Node)
		default:
			isAlone = false
		}
	}
	if !isAlone {
		return ""
	}
	return fmt.Sprintf("the floating address %s has no other node to move to. On each other node, run: sudo rondo join %s --serve-url",
		holder.Address, api)
}

package server

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/rondohq/rondo/cmd/rondo/internal/hostaddress"
	"github.com/rondohq/rondo/cmd/rondo/internal/keepalived"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi"
)

const (
	fitnessReportInterval  = 100 * time.Millisecond
	floatingSurveyInterval = 5 * time.Second

	// releaseTimeout is how long a stopping node waits for another one to take the address.
	releaseTimeout = 3 * time.Second
)

// A floatingAddress is the node's side of package keepalived. It is idle without public.floating_address.
type floatingAddress struct {
	config  *Config
	backend *backend
	logger  hclog.Logger

	reportFault, peerFault atomic.Value // strings
}

// A floatingState is what a node tells its peers about the floating address.
type floatingState struct {
	Node    store.NodeID `json:"node"`
	Address string       `json:"address"`
	IsHeld  bool         `json:"is_held"`
}

func (c *Config) readFloatingState() floatingState {
	return floatingState{store.NodeID(c.NodeID), c.Public.FloatingAddress, hostaddress.IsLocal(c.Public.FloatingAddress)}
}

// start runs until stop is called, which reports the node as stopped.
func (f *floatingAddress) start() (stop func()) {
	ctx, cancel := context.WithCancel(context.Background())
	var reporting sync.WaitGroup
	if f.config.Public.FloatingAddress != "" {
		reporting.Go(func() { f.runReports(ctx) })
		go f.runSurveys(ctx)
	}
	return func() {
		cancel()
		runWithTimeout(time.Second, reporting.Wait)
	}
}

func (f *floatingAddress) runReports(ctx context.Context) {
	reporter := keepalived.Reporter{Dir: cmp.Or(f.config.Public.KeepalivedDir, DefaultKeepalivedDir)}
	advice := "Run there: sudo systemctl restart rondo-keepalived"
	if reporter.Dir != DefaultKeepalivedDir {
		advice = "Start keepalived there, with the keepalived.conf next to the node's configuration."
	}
	for reports := time.Tick(fitnessReportInterval); ; {
		select {
		case <-ctx.Done():
			_ = reporter.Report(keepalived.Stopped, time.Now()) // otherwise the missing heartbeat tells
			return
		case <-reports:
			fault := ""
			if err := reporter.Report(f.rateNode(), time.Now()); err != nil {
				fault = fmt.Sprintf("the floating address cannot move to this node (%v). If no node has it, the public URL is down. %s", err, advice)
			}
			f.reportFault.Store(fault)
		}
	}
}

func (f *floatingAddress) rateNode() keepalived.Fitness {
	isReady := !slices.ContainsFunc(f.backend.Health(), httpapi.Check.FailsReadiness)
	host := hostOfURL(f.backend.group.Latest().Settings.Public.URL)
	canServe := f.backend.certificates.public.canServe(host, time.Now())
	return keepalived.RateNode(isReady, canServe != nil && *canServe)
}

// runSurveys has the holder look for the mistakes that would otherwise show only in a failover.
func (f *floatingAddress) runSurveys(ctx context.Context) {
	var previousFault string
	for surveys := time.Tick(floatingSurveyInterval); ; {
		select {
		case <-ctx.Done():
			return
		case <-surveys:
		}
		own, fault := f.config.readFloatingState(), ""
		if own.IsHeld {
			fault = describeFloatingPeers(own, f.fetchPeerStates(ctx), cmp.Or(f.config.HTTP.Advertise, f.config.HTTP.Listen))
		}
		if fault == previousFault || fault == "" { // two nodes hold the address for a moment while it moves
			f.peerFault.Store(fault)
		}
		previousFault = fault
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

func (f *floatingAddress) describeProblem() string {
	report, _ := f.reportFault.Load().(string)
	peers, _ := f.peerFault.Load().(string)
	return cmp.Or(report, peers)
}

// awaitRelease keeps a stopping node serving until the address has moved. Call it once readiness fails.
func (f *floatingAddress) awaitRelease() {
	address := f.config.Public.FloatingAddress
	if address == "" || len(f.backend.group.OtherNodes()) == 0 {
		return
	}
	timeout, checks := time.After(releaseTimeout), time.Tick(fitnessReportInterval)
	for hostaddress.IsLocal(address) {
		select {
		case <-timeout:
			f.logger.Warn("stopping although no other node has taken the floating address", "address", address)
			return
		case <-checks:
		}
	}
}

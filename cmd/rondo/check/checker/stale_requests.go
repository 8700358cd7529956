package checker

import (
	"fmt"
	"slices"
	"time"

	"github.com/dustin/go-humanize/english"

	"github.com/rondohq/rondo/cmd/rondo/check/history"
)

// A new leader repeats recent deliveries in order, so an older event may follow a newer one. The newer one then arrives again.
// If it does not, the older request is stale, and comes from a former leader. The last request with the newer event
// proves that a successor had been elected by then, so the former leader must not have started its own later than the window
// after that. A request can arrive any time after its start, so only its timestamp can prove a violation.

// StaleWindowUs returns Config.StaleWindowUs for the setting raft.heartbeat_ms. It allows for a slow round trip between nodes.
func StaleWindowUs(heartbeat time.Duration) int64 {
	return (heartbeat + 700*time.Millisecond).Microseconds()
}

// windowFaultKinds lists the faults that move a timestamp, or lengthen the window by delaying many heartbeats.
var windowFaultKinds = []string{"clock", "delay", "thin", "lossy"}

// A staleRequest is a delivery that arrived after the last delivery of a newer event of its conversation.
type staleRequest struct{ older, newer history.Delivery }

// findStaleRequests takes the positions in deliveries of each event of one conversation, in the order of the events.
func findStaleRequests(deliveries []history.Delivery, positionsByEvent [][]int) (stale []staleRequest) {
	newer := len(deliveries) // the earliest position at which a newer event arrived for the last time
	for _, positions := range slices.Backward(positionsByEvent) {
		for _, at := range positions[1:] { // checkDeliveries checks the order of first arrivals
			if at > newer {
				stale = append(stale, staleRequest{deliveries[at], deliveries[newer]})
			}
		}
		newer = min(newer, positions[len(positions)-1])
	}
	return stale
}

// checkStaleRequests fails the requests that certainly began after the window, and describes the others in check.Examined.
func checkStaleRequests(check *Check, run *history.Run, stale []staleRequest) {
	var tolerated []staleRequest
	skewUs := estimateSkewUs(run)
	for _, s := range stale {
		lateUs := s.older.StampedUs - skewUs - s.newer.AtUs
		if lateUs <= run.Config.StaleWindowUs || !windowApplies(run, s) {
			tolerated = append(tolerated, s)
			continue
		}
		check.addViolation("event %s arrived again after the newer %s, in a request that began %.1f s or more after it; the window is %.1f s",
			s.older.ID, s.newer.ID, float64(lateUs)/1e6, float64(run.Config.StaleWindowUs)/1e6)
	}
	if len(tolerated) > 0 {
		check.Examined += fmt.Sprintf("; %s that may have begun within the window, such as %s after %s",
			english.Plural(len(tolerated), "stale request", ""), tolerated[0].older.ID, tolerated[0].newer.ID)
	}
}

func windowApplies(run *history.Run, s staleRequest) bool {
	if run.Config.StaleWindowUs == 0 || run.End.WebhookBacklog != "" { // with a backlog, the newer event may still arrive again
		return false
	}
	return !slices.ContainsFunc(run.Faults, func(f history.Fault) bool {
		overlaps := f.BeginUs <= s.older.AtUs && f.EndUs >= s.newer.AtUs
		return overlaps && slices.Contains(windowFaultKinds, f.Kind)
	})
}

// estimateSkewUs returns how far any node's clock was seen to be ahead of a drill's. The nodes of other runs share its machine.
func estimateSkewUs(run *history.Run) (skewUs int64) {
	if !run.Config.IsDrill() {
		return 0
	}
	for _, d := range run.Deliveries {
		skewUs = max(skewUs, d.StampedUs-d.AtUs)
	}
	return skewUs
}

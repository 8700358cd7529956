// Package checker contains the checkers for the history of a run. They look for lost, duplicated
// and reordered writes, stale reads, turns that went to the wrong agent, and watchers or nodes
// that diverged. The package imports nothing from the server, and recomputes the server's
// decisions.
//
// Checking is deterministic: the same history gives the same verdict. A run with too little
// activity to prove anything is void, which is not a pass. Each checker has a test with a
// corrupted history that it must reject.
//
// Read this file first, then indexed_run.go, exactly_once.go (lost, repeated), versions.go and responses.go,
// order.go (reordered, stale, time), rotation_model.go and rotation_decisions.go (ring), offers.go, convergence.go (events,
// nodes), batches.go, logs.go (leaders, snapshots, servers), available.go, rejections.go, delivered.go and void.go.
// timers.go checks snoozes, and stale_requests.go is a part of delivered.go.
// keys.go (register, append), etags.go, patches.go and verify.go are independent of the others.
// drill.go selects the checkers for a drill, with drill_streams.go, headers.go, ready.go, outages.go and recovery.go (RPO and RTO).
package checker

import (
	"fmt"
	"slices"
	"strings"

	"github.com/rondohq/rondo/cmd/rondo/check/history"
)

// ViolationsShown is how many violations of one check are reported in full. The rest are only
// counted.
const ViolationsShown = 10

// A Check is the result of one checker.
type Check struct {
	Name       string
	Examined   string // summary of the checked data, for the report
	Off        string // why the check was skipped; empty if it ran
	Violations int
	First      []string // the first ViolationsShown violations
}

func (c *Check) addViolation(format string, args ...any) {
	c.Violations++
	if len(c.First) < ViolationsShown {
		c.First = append(c.First, fmt.Sprintf(format, args...))
	}
}

// A Verdict is the result of checking a run.
type Verdict struct {
	Checks []*Check
	Void   []string // reasons why the run is void

	WritesLost int        // acknowledged writes that are missing, with those of Recoveries
	Recoveries []Recovery // only in a drill
	Rejections []LastingRejection
}

// markIncomplete makes the run void if there is a reason why check lacked evidence, and it found no violation anyway.
func (v *Verdict) markIncomplete(check *Check, reason string) {
	if reason != "" && check.Violations == 0 {
		check.Off = reason
		v.Void = append(v.Void, reason)
	}
}

// Passed reports whether the run has no violations and is not void.
func (v Verdict) Passed() bool { return v.String() == "pass" }

func (v Verdict) String() string {
	var broken []string
	for _, c := range v.Checks {
		if c.Violations > 0 {
			broken = append(broken, c.Name)
		}
	}
	switch {
	case len(broken) > 0:
		return "violation: " + strings.Join(broken, ", ")
	case len(v.Void) > 0:
		return "void"
	default:
		return "pass"
	}
}

// CheckRun runs all checkers on a history.
func CheckRun(run *history.Run) Verdict {
	e, unreadable := indexRun(run)
	lost := checkNoLostWrites(e)
	v := Verdict{Void: inconclusiveReasons(run), WritesLost: lost.Violations}
	v.Checks = append(v.Checks, unreadable, lost, checkNoDuplicateWrites(e), checkRealTimeOrder(e),
		checkNoStaleReads(e), checkMonotonicEvents(e),
		checkRotationAgainstModel(e), checkOffers(e), checkBatches(e), checkEvents(e), checkNodesConverged(run), checkOneLeaderPerTerm(run), checkSnapshotInstallOrder(run), checkNoPanicsAndRecovery(run),
		checkWithVerifier(run))
	rejections := v.checkRejections(run)
	v.Checks = append(v.Checks, checkResponses(e), rejections, checkAvailability(run), checkDeliveries(e))
	v.Checks = slices.Concat(v.Checks, checkTimers(e), checkKeyWorkloads(run))
	return v
}

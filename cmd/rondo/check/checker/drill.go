package checker

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/dustin/go-humanize/english"

	"github.com/rondohq/rondo/cmd/rondo/check/history"
)

// MinDrillWrites is the number of acknowledged writes below which a drill proves nothing.
const MinDrillWrites = 20

// CheckDrill runs the checkers that need nothing but a client's view of its own resources. run.Nodes holds one
// node's dump, or none. digests has the DigestDump of each node that could be read.
//
// Invariant: a check without its evidence is off and makes the run void. It neither passes nor fails.
func CheckDrill(run *history.Run, digests map[string]string) Verdict {
	v := Verdict{Void: slices.Concat(run.End.Problems, tooFewDrillOps(run)), Recoveries: findRecoveries(run)}
	stripped := findStrippedHeaders(run)
	stale := checkNoStaleReadsPerCluster(run, v.Recoveries, stripped)
	v.requireHeader(stale, "Rondo-Index", stripped.index)
	rejections := v.checkRejections(run)
	keys := checkKeyWorkloads(keyOpsBeforeRecovery(run, v.Recoveries))
	e, readable := indexRun(run)
	if len(run.Nodes) == 0 || readable.Violations > 0 {
		if len(run.End.Problems) == 0 {
			v.Void = append(v.Void, readable.First...)
		}
		for _, name := range []string{"lost", "repeated", "reordered", "responses", "ring", "time", "events", "nodes", "delivered"} {
			v.Checks = append(v.Checks, &Check{Name: name, Off: "the final state could not be read"})
		}
		v.Checks = append(v.Checks, stale, checkReadyNodesServe(run), rejections)
		v.Checks = append(v.Checks, keys...)
		return v
	}
	for i := range v.Recoveries {
		e.Run = withoutDiscardedOps(e, &v.Recoveries[i])
		v.WritesLost += v.Recoveries[i].RPO.WritesLost
	}
	if len(v.Recoveries) > 0 && len(e.records) == 0 {
		v.Void = append(v.Void, "the backup is older than the drill, so the RPO is only a lower bound; take a backup after the start")
	}
	e.stripped = findStrippedHeaders(e.Run) // without the writes that were resent to a new cluster, which are no replays
	lost, repeated, ring, responses := checkNoLostWrites(e), checkNoDuplicateWrites(e), checkRotationAgainstModel(e), checkResponses(e)
	v.requireHeader(repeated, "Idempotency-Replayed", e.stripped.replayed)
	lost.Examined += describeDiscardedWrites(run, e.Run, v.Recoveries)
	timers := checkTimers(e)
	disturbable := append([]*Check{repeated, ring, responses}, timers...)
	if r := e.findRecord(func(r history.Record) bool { return r.Type == typeRuleRan }); r != nil {
		v.discount("a rule acted on the drill's conversations, first in event "+r.ID, disturbable...)
	}
	if r := e.findRecord(e.isForeignChange); r != nil {
		v.discount("another client changed the drill's conversations or agents, first in event "+r.ID, disturbable...)
		if v.WritesLost == 0 && len(findLostWrites(e)) == 0 {
			v.discount("another client changed the drill's agents", lost)
		}
	}
	v.WritesLost += lost.Violations
	delivered := checkLatestDeliveries(e, v.Recoveries)
	v.markIncomplete(delivered, run.End.WebhookBacklog)
	streams := checkDrillStreams(e)
	v.markIncomplete(streams, run.End.StreamBacklog)
	v.Checks = []*Check{lost, repeated, checkRealTimeOrder(e), responses, ring, checkMonotonicEvents(e), streams, checkDigestsAgree(digests),
		delivered, stale, checkReadyNodesServe(run), rejections}
	v.Checks = slices.Concat(v.Checks, timers, keys)
	return v
}

func tooFewDrillOps(run *history.Run) []string {
	writes, reads := 0, 0
	for _, op := range run.Ops {
		switch {
		case op.Outcome != history.OK:
		case isFirstAck(&op):
			writes++
		case op.Kind == history.Read:
			reads++
		}
	}
	if writes >= MinDrillWrites && reads > 0 {
		return append(findKindsWithoutSuccess(run), findKeyKindsWithoutSuccess(run)...)
	}
	return []string{fmt.Sprintf("only %s and %s succeeded; a verdict needs %d writes and a read",
		english.Plural(writes, "write", ""), english.Plural(reads, "read", ""), MinDrillWrites)}
}

// minAttempts is the number of failures of one kind of operation that conflicts between clients cannot explain.
const minAttempts = 10

// findKeyKindsWithoutSuccess is findKindsWithoutSuccess for the operations on keys. Most compare-and-sets fail, so they need more.
func findKeyKindsWithoutSuccess(run *history.Run) (reasons []string) {
	for _, kind := range history.KeyKinds {
		ops := slices.DeleteFunc(slices.Clone(run.KeyOps), func(op history.KeyOp) bool { return op.Kind != kind })
		hasSucceeded := slices.ContainsFunc(ops, func(op history.KeyOp) bool { return op.Outcome == history.OK })
		if len(ops) >= 4*minAttempts && !hasSucceeded {
			reasons = append(reasons, fmt.Sprintf("all %d operations of kind %s failed (%.60s)", len(ops), kind, ops[len(ops)-1].Code))
		}
	}
	return reasons
}

// findKindsWithoutSuccess names the kinds of operation that always failed, more often than conflicts between clients explain.
func findKindsWithoutSuccess(run *history.Run) (reasons []string) {
	attempts, succeeded, codes := map[string]int{}, map[string]bool{}, map[string]string{}
	for _, op := range run.Ops {
		switch op.Outcome {
		case history.OK:
			succeeded[op.Kind] = true
		case history.Rejected:
			attempts[op.Kind]++
			codes[op.Kind] = op.Response.Code
		}
	}
	for _, kind := range history.Kinds {
		if attempts[kind] >= minAttempts && !succeeded[kind] {
			reasons = append(reasons, fmt.Sprintf("all %d operations of kind %s were rejected (%.60s)", attempts[kind], kind, codes[kind]))
		}
	}
	return reasons
}

func (e *indexedRun) findRecord(matches func(history.Record) bool) *history.Record {
	if at := slices.IndexFunc(e.records, matches); at >= 0 {
		return &e.records[at]
	}
	return nil
}

func (e *indexedRun) isForeignChange(r history.Record) bool {
	return !strings.HasPrefix(r.Actor, e.Config.Actor("")) && !isWakeUp(&r)
}

// discount turns off those checks that have violations, because reason may explain them.
func (v *Verdict) discount(reason string, checks ...*Check) {
	for _, c := range checks {
		if c.Violations == 0 {
			continue
		}
		*c = Check{Name: c.Name, Off: reason}
		if !slices.Contains(v.Void, reason) {
			v.Void = append(v.Void, reason)
		}
	}
}

// DigestDump hashes the fields of a dump that the checkers read. Other fields may differ between releases.
func DigestDump(d history.Dump) string {
	e, _ := indexRun(&history.Run{Nodes: map[string]history.Dump{"": d}})
	hash := sha256.New()
	out := json.NewEncoder(hash)
	for _, r := range e.records {
		_ = out.Encode(r) // cannot fail: it was decoded from JSON
	}
	_ = out.Encode([]any{e.rows, e.agents})
	return fmt.Sprintf("%d events and %d conversations with the hash %.8x", len(e.records), len(e.rows), hash.Sum(nil))
}

func checkDigestsAgree(digests map[string]string) *Check {
	names := sortedKeys(digests)
	if len(names) < 2 {
		return &Check{Name: "nodes", Off: "the final state was read at only one address"}
	}
	slices.Sort(names)
	check := &Check{Name: "nodes", Examined: "compared " + strings.Join(names, ", ")}
	for _, name := range names[1:] {
		if digests[name] != digests[names[0]] {
			check.addViolation("%s has %s, but %s has %s", names[0], digests[names[0]], name, digests[name])
		}
	}
	return check
}

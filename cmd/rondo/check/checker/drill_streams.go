package checker

import (
	"encoding/json"
	"fmt"
	"hash/fnv"
	"maps"
	"slices"

	"github.com/dustin/go-humanize/english"

	"github.com/rondohq/rondo/cmd/rondo/check/history"
)

// DigestEvent hashes the fields of an event that the checkers read. Other fields may differ between releases.
func DigestEvent(line []byte) uint64 {
	r, _ := parseEvent(line) // an unreadable event matches none in the history
	return digestRecord(r)
}

func digestRecord(r history.Record) uint64 {
	hash := fnv.New64a()
	_ = json.NewEncoder(hash).Encode(r) // cannot fail: it was decoded from JSON
	return hash.Sum64()
}

// checkDrillStreams checks the conversations' events as a drill's streams received them during the faults. Each stream
// must be a prefix of the history, and one must be complete; the others may still be waiting for a frozen node.
// A recovery discards events and resets streams, so from its surviving writes on only their order is checked.
func checkDrillStreams(e *indexedRun) *Check {
	check := &Check{Name: "events"}
	records := slices.DeleteFunc(slices.Clone(e.records), func(r history.Record) bool { return r.Conversation == "" })
	total, longest := 0, 0
	for _, node := range slices.Sorted(maps.Keys(e.Watches)) {
		seen := e.Watches[node]
		total += len(seen)
		longest = max(longest, len(seen))
		checkStreamOrder(check, node, seen)
		if len(e.unsettled) > 0 {
			seen = slices.DeleteFunc(slices.Clone(seen), func(event history.Event) bool { return event.AtUs >= e.unsettled[0].BeginUs })
		}
		for at, event := range seen[:compareStream(check, node, seen, records)] {
			if event.Sum != digestRecord(records[at]) {
				check.addViolation("the watcher of %s saw different content for event %s than the history has", node, event.ID)
			}
		}
	}
	if longest < len(records) && len(e.unsettled) == 0 && e.End.StreamBacklog == "" {
		check.addViolation("no watcher saw more than %d of %d events", longest, len(records))
	}
	check.Examined = fmt.Sprintf("%s on %s, as received", english.Plural(total, "event", ""), english.Plural(len(e.Watches), "stream", ""))
	if e.End.StreamsResumed > 0 {
		check.Examined += "; resumed " + english.Plural(e.End.StreamsResumed, "time", "")
	}
	return check
}

// checkStreamOrder checks that event ids increase between resets.
func checkStreamOrder(check *Check, node string, seen []history.Event) {
	for at := 1; at < len(seen); at++ {
		previous, event := seen[at-1], seen[at]
		previousID, _ := parseEventID(previous.ID)
		id, _ := parseEventID(event.ID)
		if !previous.Reset && !event.Reset && !previousID.before(id) {
			check.addViolation("the watcher of %s saw %s after %s", node, event.ID, previous.ID)
		}
	}
}

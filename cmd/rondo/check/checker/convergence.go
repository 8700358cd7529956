package checker

import (
	"bytes"
	"fmt"
	"maps"
	"slices"

	"github.com/rondohq/rondo/cmd/rondo/check/history"
)

// checkEvents checks that every watcher saw all events in order, without gaps or duplicates, and
// with the same content as the other watchers.
func checkEvents(e *indexedRun) *Check {
	check := &Check{Name: "events"}
	sums := map[string]uint64{}
	total := 0
	for _, node := range slices.Sorted(maps.Keys(e.Watches)) {
		seen := e.Watches[node]
		total += len(seen)
		for _, event := range seen[:compareStream(check, node, seen, e.records)] {
			if sum, known := sums[event.ID]; known && sum != event.Sum {
				check.addViolation("the watcher of %s saw different content for event %s than another watcher", node, event.ID)
			}
			sums[event.ID] = event.Sum
		}
		if len(seen) < len(e.records) {
			check.addViolation("the watcher of %s saw %d of %d events", node, len(seen), len(e.records))
		}
	}
	if len(e.Watches) < e.Config.Nodes {
		check.addViolation("only %d of %d watchers saw any event", len(e.Watches), e.Config.Nodes)
	}
	check.Examined = fmt.Sprintf("%d events on %d nodes", total, len(e.Watches))
	return check
}

// compareStream reports the first event that a watcher received out of place, and returns the number of events before it.
func compareStream(check *Check, node string, seen []history.Event, records []history.Record) int {
	for i, event := range seen {
		switch {
		case event.Reset:
			check.addViolation("the watcher of %s was reset at %s", node, event.ID)
		case i >= len(records):
			check.addViolation("the watcher of %s saw %s, which is not in the event history", node, event.ID)
		case event.ID != records[i].ID:
			check.addViolation("the watcher of %s saw %s, expected %s", node, event.ID, records[i].ID)
		case event.Name != "" && event.Name != records[i].Type:
			check.addViolation("the watcher of %s saw %s under the name %q, but its type is %s", node, event.ID, event.Name, records[i].Type)
		default:
			continue
		}
		return i
	}
	return len(seen)
}

// checkNodesConverged checks that all nodes converged to the same final state.
func checkNodesConverged(run *history.Run) *Check {
	check := &Check{Name: "nodes", Examined: fmt.Sprintf("%d nodes, byte by byte", len(run.Nodes))}
	names := slices.Sorted(maps.Keys(run.Nodes))
	if len(names) < run.Config.Nodes {
		check.addViolation("only %d of %d nodes could be read: %v", len(names), run.Config.Nodes, run.End.Problems)
	}
	for _, name := range names[min(1, len(names)):] {
		a, b := run.Nodes[names[0]], run.Nodes[name]
		compareLines(check, names[0], name, "decisions", a.Decisions, b.Decisions)
		compareLines(check, names[0], name, "conversations", a.Conversations, b.Conversations)
		compareLines(check, names[0], name, "agents", a.Agents, b.Agents)
		compareLines(check, names[0], name, "rotations", a.Teams, b.Teams)
		compareLines(check, names[0], name, "events", a.Events, b.Events)
	}
	return check
}

func compareLines(check *Check, nameA, nameB, what string, a, b [][]byte) {
	for i := range max(len(a), len(b)) {
		switch {
		case i >= len(a) || i >= len(b):
			check.addViolation("%s has %d %s and %s has %d", nameA, len(a), what, nameB, len(b))
			return
		case !bytes.Equal(a[i], b[i]):
			check.addViolation("%s of %s and %s differ in line %d: %.200s ... %.200s", what, nameA, nameB, i+1, a[i], b[i])
			return
		}
	}
}

package e2e

import (
	"bytes"
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"github.com/rondohq/rondo/scripts/tier"
)

const eventKills = 2

// TestEventsWhileLeadersDie follows the events through two nodes while the leader is killed repeatedly.
// Both clients must see the same events, in order, each once: the nodes' final event history, including
// every acknowledged conversation.
func TestEventsWhileLeadersDie(t *testing.T) {
	tier.Require(t, tier.All)
	t.Parallel()
	c := startDevCluster(t)
	var watchers []*process
	for i := range 2 {
		watchers = append(watchers, startProcess(t, "rondo events", nil, rondoBinary, "events", "-o", "json", "--after", "0",
			"--server", c.nodeAt(i).url, "--server", c.nodeAt(i+1).url, "--server", c.nodeAt(i+2).url))
	}
	w := startLoadWriter(t, c.nodes, "e.", writerPause)
	for range eventKills {
		w.awaitMoreAcks(t, acksBetween)
		t.Logf("killed the leader, %s", c.killLeader(t))
	}
	w.awaitMoreAcks(t, acksBetween)
	acks := w.finish(t)

	// This last event is the end marker that every client waits for.
	c.nodeAt(0).requestWithRetry(t, "PUT", "/v1/agents/the-end", `{"name":"End"}`).want(t, 201, `{}`)
	var seen [][]string
	for _, p := range watchers {
		p.stdout.awaitMatch(t, p, `"subject":"agents/the-end"`)
		seen = append(seen, eventIDs(t, p))
	}
	if !slices.Equal(seen[0], seen[1]) {
		t.Errorf("the two were shown different events: %d and %d, the first difference is number %d", len(seen[0]), len(seen[1]), firstDifference(seen[0], seen[1]))
	}
	if !slices.IsSortedFunc(seen[0], compareEventIDs) || len(slices.Compact(slices.Clone(seen[0]))) != len(seen[0]) {
		t.Error("the events are not in order, or not each shown once")
	}
	printed := map[string]bool{}
	for _, id := range seen[0] {
		printed[id] = true
	}
	for _, a := range acks {
		if !printed[a.decision] {
			t.Errorf("%s was acknowledged as %s and never shown", a.conversation, a.decision)
		}
	}
	for _, n := range c.nodes {
		again := startProcess(t, "rondo events", nil, rondoBinary, "events", "-o", "json", "--after", "0", "--server", n.url)
		again.stdout.awaitMatch(t, again, `"subject":"agents/the-end"`)
		if got := eventIDs(t, again); !slices.Equal(got, seen[0]) {
			t.Errorf("%s shows %d events afterwards, want the %d that were shown", n.id, len(got), len(seen[0]))
		}
	}
	t.Logf("%d events, %d conversations acknowledged", len(seen[0]), len(acks))
}

// eventIDs returns the ids that `rondo events -o json` has written, up to the end marker.
func eventIDs(t *testing.T, p *process) (ids []string) {
	t.Helper()
	for line := range bytes.Lines([]byte(p.stdout.String())) {
		var e struct{ ID, Type, Subject string }
		if err := json.Unmarshal(line, &e); err != nil || e.Type == "reset" {
			t.Fatalf("%v: %s", err, line)
		}
		if ids = append(ids, e.ID); e.Subject == "agents/the-end" {
			return ids
		}
	}
	return ids
}

func firstDifference(a, b []string) int {
	for i := range min(len(a), len(b)) {
		if a[i] != b[i] {
			return i
		}
	}
	return min(len(a), len(b))
}

// compareEventIDs compares by index, then by number. Both are strings without leading zeroes.
func compareEventIDs(a, b string) int {
	ai, an, _ := strings.Cut(a, ".")
	bi, bn, _ := strings.Cut(b, ".")
	for _, pair := range [][2]string{{ai, bi}, {an, bn}} {
		if len(pair[0]) != len(pair[1]) {
			return len(pair[0]) - len(pair[1])
		}
		if c := strings.Compare(pair[0], pair[1]); c != 0 {
			return c
		}
	}
	return 0
}

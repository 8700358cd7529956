package company

import (
	"context"
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/scripts/tier"
)

var monday = time.Date(2026, time.March, 2, 10, 0, 0, 0, time.FixedZone("", 5*3600+1800))

func TestBuild(t *testing.T) {
	tier.Require(t, tier.CI)
	const agents = 2 * TeamSize
	s, err := BuildWithLoad(t.Context(), agents, OpenPerAgent, monday)
	if err != nil {
		t.Fatal(err)
	}
	var open, waiting int
	oldest := monday.UnixMilli()
	for c := range s.Conversations.All() {
		oldest = min(oldest, c.OpenedMs)
		if c.Status != store.StatusClosed {
			open++
		}
		if c.Assignment.Assignee == 0 {
			waiting++
		}
	}
	if want := agents * OpenPerAgent; open < want || open > want*12/10 {
		t.Errorf("%d conversations are open, want %d or up to 20%% more", open, want)
	}
	if waiting < 30 || waiting > 40 {
		t.Errorf("%d conversations are waiting, want the 30 of the incident and a few others", waiting)
	}
	if age := monday.Sub(time.UnixMilli(oldest)); age < historyLength-24*time.Hour || s.NowMs > monday.UnixMilli() {
		t.Errorf("the history starts %v before its end and ends at %d", age, s.NowMs)
	}
}

func TestBuildStopsWhenCancelled(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := BuildWithLoad(ctx, TeamSize, OpenPerAgent, monday); !errors.Is(err, context.Canceled) {
		t.Errorf("got %v, want context.Canceled", err)
	}
}

func TestNamesAreUnique(t *testing.T) {
	seen := map[string]bool{}
	for n := range MaxAgents {
		seen[idFromName(personName(n))] = true
	}
	if len(seen) != MaxAgents || len(departments)*len(regions) < MaxAgents/TeamSize {
		t.Errorf("%d names and %d teams are too few for %d agents", len(seen), len(departments)*len(regions), MaxAgents)
	}
}

func TestBuildWithLoad(t *testing.T) {
	tier.Require(t, tier.CI)
	s, err := BuildWithLoad(t.Context(), TeamSize, 6, monday.AddDate(0, 0, 2))
	if err != nil {
		t.Fatal(err)
	}
	for c := range s.Conversations.All() {
		if c.Assignment.Assignee == 0 {
			t.Errorf("%s is waiting, want no queue with a light load", c.ID)
		}
	}
	for agent := range s.Agents.All() {
		open := slices.Collect(s.OpenConversationsOf(agent.Handle))
		if len(open) == 0 || len(open) > 20 || s.PreviewOf(&open[0]).First == "" {
			t.Errorf("%s has %d open conversations, want a few, with previews", agent.ID, len(open))
		}
	}
}

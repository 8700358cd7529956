package fsm

import (
	"bytes"
	"fmt"
	"slices"
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

func (h *harness) baselineParts() []store.Record {
	return slices.DeleteFunc(slices.Collect(h.state.Records.From(store.RecordID{})), func(rec store.Record) bool { return rec.Baseline == nil })
}

func TestBaselineIsWrittenInBoundedParts(t *testing.T) {
	const conversations = 6000
	h := newHarnessAt(t, 6)
	h.setUpTeam(300, store.RotationSettings{})
	commands := []Command{setAvailable(0)}
	for i := range conversations {
		commands = append(commands, OpenConversation{ID: store.ConversationID(fmt.Sprint("c", i)), Inbox: "i", Contact: "p", Tags: []string{"personal"}})
	}
	h.mustApplyAll(append(commands, CloseConversation{"c7"}, SnoozeConversation{Conversation: "c8", Until: h.inSeconds(3600)}))
	h.mustApply(RaiseSemantics{To: 7})
	h.finishJobs()

	parts, agents, listed, cuts := h.baselineParts(), 0, 0, 0
	for i, rec := range parts {
		b, data := rec.Baseline, store.Encode(rec)
		agents, listed = agents+len(b.Agents), listed+len(b.Conversations)
		if b.First != (i == 0) || b.Last != (i == len(parts)-1) || i > 0 && rec.ID.Index == parts[i-1].ID.Index {
			t.Errorf("part %d at %s: first %t, last %t", i, rec.ID, b.First, b.Last)
		}
		if len(data) > 2*partBytes || bytes.Contains(data, []byte("personal")) {
			t.Errorf("part %d has %d bytes, or contains a tag", i, len(data))
		}
		if len(b.Agents)+len(b.Teams) == 0 && !b.Last { // the cut is part of the hash chain
			cuts++
			size, last := 0, 0
			for _, c := range b.Conversations {
				last = len(store.Encode(c))
				size += last
			}
			if size < partBytes || size-last >= partBytes {
				t.Errorf("part %d ends after %d bytes of conversations, the last of which has %d", i, size, last)
			}
		}
	}
	if cuts == 0 {
		t.Error("no part holds only conversations")
	}
	if len(parts) < 3 || agents != 300 || listed != conversations-1 {
		t.Errorf("%d parts list %d agents and %d conversations", len(parts), agents, listed)
	}
}

func TestBaselineLeavesOutOversizedTeamState(t *testing.T) {
	h := newHarnessAt(t, 6)
	h.setUpTeam(30, store.RotationSettings{})
	for i := range 30 {
		m, _ := h.state.Members.Lookup(h.teamHandle("t"), h.agentHandle(i))
		for range MaxRateLimit {
			m.AddRateCharge(h.nowMs, store.RecordID{})
		}
		h.state.Members.Put(m)
	}
	h.mustApply(RaiseSemantics{To: 7})
	if team := h.baselineParts()[0].Baseline.Teams[0]; !team.Partial || len(team.Ring) != 30 || team.Ring[0].GivenMs != nil {
		t.Errorf("partial %t, with %d members", team.Partial, len(team.Ring))
	}
}

func TestRetentionLeavesBaselines(t *testing.T) {
	h := newHarness(t)
	h.setUpTeam(1, store.RotationSettings{})
	h.mustApply(setAvailable(0), PutHistoryRetention{Days: MinHistoryDays})
	for i := range 4 * 24 {
		h.nowMs += store.DayMs / 4
		h.mustApply(openCommand(fmt.Sprint("c", i)))
	}
	if n := len(h.baselineParts()); n < baselinesRetained-1 || n > baselinesRetained+1 {
		t.Errorf("%d baselines are retained, want about %d", n, baselinesRetained)
	}

	h.nowMs += 2 * MinHistoryDays * store.DayMs
	h.mustApply(openCommand("later"))
	if oldest, _ := store.First(h.state.Records.From(store.RecordID{})); oldest.Baseline == nil {
		t.Errorf("after everything has expired, the history starts with %s", oldest.Event)
	}
}

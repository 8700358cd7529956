package fsm

import (
	"bytes"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/scripts/tier"
)

// describeEscalation renders a record's escalation step and its outcome for a transcript.
func describeEscalation(b *strings.Builder, rec store.Record) {
	if rec.Event == store.ConversationEscalated {
		fmt.Fprintf(b, " step %d: %s", rec.Escalation, rec.Outcome)
	}
	for _, n := range rec.Notices {
		if n.Kind == store.NoticeEscalated {
			b.WriteString(", supervisors told")
			return
		}
	}
}

// printEscalation prints a conversation's progress through its team's escalation steps.
func (s *transcriptRunner) printEscalation(c store.Conversation) {
	e := c.Escalation
	if e == nil {
		fmt.Fprint(&s.out, "  none\n")
		return
	}
	text := []string{}
	for _, done := range e.Completed {
		team, _ := s.state.Teams.Get(done.Team)
		text = append(text, fmt.Sprintf("%s %d %s %s", team.ID, done.Number, done.Step.Do, done.Outcome))
	}
	fmt.Fprintf(&s.out, "  given %d, done [%s]", e.AssignmentCount, strings.Join(text, ", "))
	if step, number, due, ok := NextEscalation(s.state, c); ok {
		fmt.Fprintf(&s.out, ", next %d %s %s at %s", number, step.When, step.Do, formatTime(due)[11:19])
	}
	fmt.Fprintln(&s.out)
}

// TestChangedEscalationsApplyToOpenConversations checks that new steps apply to conversations that already
// wait, 256 per entry, and count from the start of the wait. A replica restored from a snapshot midway does
// the same, and removing the steps leaves no timer.
func TestChangedEscalationsApplyToOpenConversations(t *testing.T) {
	const many = 600
	h := newHarness(t)
	h.setUpTeam(1, store.RotationSettings{})
	h.mustApplyAll(openCommands("c", many))
	timers := h.timerCount()
	team := PutTeam{ID: "t", Name: "T", Members: []TeamMember{{Agent: agentID(0)}}}
	put := func(list ...EscalationSettings) (rounds int) {
		team.Escalations = list
		h.mustApply(team)
		for ; h.state.Jobs.Len() > 0; rounds++ {
			replica := restoreSnapshot(t, snapshotBytes(t, h.state))
			h.nowMs++
			h.apply()
			if _, err := Apply(replica, h.state.Index, Entry{Format: EntryFormat, MinFeatureLevel: 1, TimeMs: h.nowMs}); err != nil {
				t.Fatal(err)
			}
			if !bytes.Equal(snapshotBytes(t, h.state), snapshotBytes(t, replica)) {
				t.Fatalf("after round %d a replica from a snapshot differs", rounds)
			}
			if rounds > many/StepsPerEntry+2 {
				t.Fatal("it does not end")
			}
		}
		return rounds
	}
	if rounds := put(EscalationSettings{When: "waiting", AfterSeconds: 3600, Do: "priority", Priority: new(uint8(3))}); rounds < 2 {
		t.Errorf("%d conversations in %d more entries", many, rounds)
	}
	for c := range h.state.Conversations.All() {
		if c.Escalation == nil || c.Escalation.DueMs != c.Assignment.SinceMs+3_600_000 {
			t.Fatalf("%s waits since %d: %+v", c.ID, c.Assignment.SinceMs, c.Escalation)
		}
	}
	if n := h.timerCount(); n != timers+many {
		t.Errorf("%d timers, want %d", n, timers+many)
	}
	put()
	if n := h.timerCount(); n != timers {
		t.Errorf("%d timers when nothing is escalated any more, want %d", n, timers)
	}
}

// escalationLimitCases returns the cases for the limits on a team's escalations.
func escalationLimitCases() []sizeLimitCase {
	put := func(list ...EscalationSettings) Command {
		return PutTeam{ID: "t-escalations", Name: "T", Escalations: list}
	}
	many := func(n int) Command {
		list := []EscalationSettings{}
		for range n {
			list = append(list, EscalationSettings{When: "no_reply", AfterSeconds: MinEscalationSeconds, Do: "next"})
		}
		return put(list...)
	}
	after := func(n int) Command {
		return put(EscalationSettings{When: "no_reply", AfterSeconds: uint32(n), Do: "next"})
	}
	priority := func(n int) Command {
		return put(EscalationSettings{When: "no_reply", AfterSeconds: MinEscalationSeconds, Do: "priority", Priority: new(uint8(n))})
	}
	return []sizeLimitCase{
		newSizeLimitCase("escalations", MaxEscalations, many, "/escalations", "too_many"),
		newSizeLimitCase("escalation seconds", store.MaxSeconds, after, "/escalations/0/after_seconds", "out_of_range"),
		{"no escalation seconds", after(MinEscalationSeconds), after(MinEscalationSeconds - 1), "/escalations/0/after_seconds", "out_of_range"},
		newSizeLimitCase("escalation priority", store.MaxPriority, priority, "/escalations/0/priority", "out_of_range"),
	}
}

// drawEscalations draws a team's escalation steps, often none.
func drawEscalations(t *rapid.T) []EscalationSettings {
	next := EscalationSettings{When: "no_reply", AfterSeconds: 60, Do: "next"}
	accept := EscalationSettings{When: "no_acceptance", AfterSeconds: 5, Do: "next"}
	return drawFrom(t, [][]EscalationSettings{nil, nil, {next, next}, {accept, next, accept},
		{{When: "waiting", AfterSeconds: 60, Do: "priority", Priority: new(uint8(3))}, {When: "waiting", AfterSeconds: 1800, Do: "team", Team: "u"}},
		{{When: "no_reply", AfterSeconds: 5, Do: "team", Team: "u"}, {When: "waiting", AfterSeconds: 5, Do: "agent", Agent: "b"}},
		{{When: "no_first_reply", AfterSeconds: 60, Do: "agent", Agent: "c"}, {When: "no_reply", AfterSeconds: 5, Do: "supervisors", OnlyFirst: true}},
		{{When: "no_reply", AfterSeconds: 60, Do: "next", Hours: "inbox"}, {When: "waiting", AfterSeconds: 5, Do: "team", Team: "v", Hours: "always"}},
		{{When: "no_acceptance", AfterSeconds: 30, Do: "team", Team: "t"}}}, "escalations")
}

// checkEscalationTimers checks the escalation invariants that hold between entries.
func checkEscalationTimers(t *rapid.T, s *store.State) {
	armed, jobPending := map[store.Timer]bool{}, map[store.TeamHandle]bool{}
	for timer := range s.Timers.All() {
		if timer.Kind == store.TimerEscalation {
			armed[timer] = true
		}
	}
	for job := range s.Jobs.All() {
		if job.Kind == store.JobEscalate {
			jobPending[job.Team] = true // the job has not reached every conversation yet
		}
	}
	for c := range s.Conversations.All() {
		e := c.Escalation
		team, _ := s.Teams.Get(c.Assignment.Team)
		if e == nil {
			if _, _, due, ok := NextEscalation(s, c); ok || due != 0 {
				t.Fatalf("%s: a step is due at %d of nothing", c.ID, due)
			}
			if len(team.Escalations) > 0 && !team.Removed && !jobPending[team.Handle] && (c.Assignment.IsQueued() || c.Assignment.State == store.StateAssigned) && c.Status == store.StatusOpen {
				t.Fatalf("%s is %+v, and nobody watches it", c.ID, c.Assignment)
			}
			continue
		}
		_, _, due, _ := NextEscalation(s, c)
		timer := escalationTimer(c.Handle, e.DueMs)
		switch {
		case c.Status == store.StatusClosed:
			t.Fatalf("%s is closed, and escalated: %+v", c.ID, e)
		case (e.DueMs != 0) != armed[timer]:
			t.Fatalf("%s is to be escalated at %d, a timer is there: %v", c.ID, e.DueMs, armed[timer])
		case e.DueMs != 0 && due > e.DueMs && slices.ContainsFunc(team.Escalations, func(f store.EscalationStep) bool { return f.Clock != 0 }):
			// The schedule's horizon has been extended since. The timer still fires in time.
		case due != e.DueMs && !jobPending[e.Team] && !team.Removed:
			t.Fatalf("%s is to be escalated at %d, not %d: %+v, %+v", c.ID, due, e.DueMs, e, c.Assignment)
		}
		delete(armed, timer)
		checkEscalationStepCounts(t, c)
	}
	for timer := range armed {
		t.Fatalf("timer %+v is for nothing", timer)
	}
}

// checkEscalationStepCounts checks that no step succeeded more often than it is listed, or `next` more than three times.
func checkEscalationStepCounts(t *rapid.T, c store.Conversation) {
	done := map[store.CompletedEscalation]int{}
	for _, one := range c.Escalation.Completed {
		key := store.CompletedEscalation{Team: one.Team, Step: one.Step}
		if one.Outcome == store.EscalationDone || !one.Repeats {
			done[key]++
		}
		limit := 2
		if one.Step.Do == store.EscalateNext {
			limit = 3
		}
		if done[key] > limit || len(c.Escalation.Completed) > MaxStepsOfEpisode {
			t.Fatalf("%s did a step once more: %+v", c.ID, c.Escalation.Completed)
		}
	}
}

// checkEscalationsWereDue checks that each conversation that an entry escalated was due, was not held,
// snoozed, pending or closed, and had no recent decision or reply. before is the state before the entry.
func checkEscalationsWereDue(t *rapid.T, before, s *store.State, met map[string]int) {
	seen := map[store.ConversationHandle]bool{}
	for rec := range s.Records.From(store.RecordID{Index: s.Index, N: 0}) {
		if rec.Event != store.ConversationEscalated || rec.ID.Index != s.Index || seen[rec.Conversation] {
			continue
		}
		seen[rec.Conversation] = true
		if earlier, ok := s.Records.At(rec.Previous); ok && earlier.ID.Index == s.Index {
			continue // for example, an offer that ended in this entry
		}
		was, _ := before.Conversations.Get(rec.Conversation)
		if begins := slices.ContainsFunc(slices.Collect(before.Jobs.All()), func(c store.Job) bool { return c.Kind == store.JobEscalate }); begins {
			continue // its steps may have been added in this entry
		}
		step, number, due, ok := NextEscalation(before, was)
		if was.HasBlockedEscalation() && rec.Outcome == store.EscalationDone.String() { // a blocked step is due until it succeeds
			for _, done := range was.Escalation.Completed {
				if hasFoundNoColleague(&was, done) && done.Number == rec.Escalation {
					step, number, due, ok = done.Step, done.Number, done.AtMs, true
				}
			}
		}
		met["escalated "+step.Do.String()]++
		met["escalated after "+step.When.String()]++
		met["escalated: "+rec.Outcome]++
		switch {
		case !ok || due > s.NowMs || number != rec.Escalation:
			t.Fatalf("%s was escalated by step %d at %d; due was %d at %d: %+v, %+v", was.ID, rec.Escalation, s.NowMs, number, due, was.Assignment, was.Escalation)
		case was.Status != store.StatusOpen || was.Assignment.State != store.StateWaiting && was.Assignment.State != store.StateOffered && was.Assignment.State != store.StateAssigned:
			t.Fatalf("%s was escalated, and was %s and %+v", was.ID, was.Status, was.Assignment)
		}
		at := rec.Previous
		for range 30 {
			earlier, ok := s.Records.At(at)
			if at == 0 || !ok || earlier.TimeMs <= s.NowMs-step.AfterMs {
				break
			}
			d := earlier.Decision
			isManualAssignment := d != nil && (d.Kind == store.DecidedClaim || d.Kind == store.DecidedManual)
			isReply := earlier.Event == store.MessageSent && !earlier.Automatic
			if isManualAssignment || isReply && step.When == store.WhenNoReply {
				t.Fatalf("%s was escalated at %d, %d ms are needed since %s at %d", was.ID, s.NowMs, step.AfterMs, earlier.Event, earlier.TimeMs)
			}
			at = earlier.Previous
		}
	}
}

// TestEscalationsUnderRandomCommands checks the escalation invariants after every entry, with steps of all
// kinds in three teams that escalate to each other. Some of the teams require acceptance.
func TestEscalationsUnderRandomCommands(t *testing.T) {
	tier.Require(t, tier.CI)
	met := map[string]int{}
	missing := uncoveredCases(met, "escalated next", "escalated team", "escalated supervisors", "escalated priority", "escalated agent", "escalated after waiting", "escalated after no_acceptance", "escalated after no_first_reply", "escalated after no_reply")
	checkUntilCovered(t, missing, func(t *rapid.T) {
		w := newStressRun(t, met)
		for _, team := range []store.TeamID{"v", "u", "t"} {
			w.apply(t, []Item{w.item("system:setup", PutTeam{ID: team, Name: "T", Members: []TeamMember{{Agent: "a"}, {Agent: "b"}, {Agent: "c"}}, Escalations: drawEscalations(t),
				Rotation: &store.RotationSettings{OfferSeconds: drawOfferSeconds(t)}})})
		}
		w.apply(t, []Item{w.item("system:setup", PutInbox{ID: "k", Name: "K", Assignment: InboxAssignment{Mode: "rotation", Team: "v"}}),
			w.item("system:setup", DeleteRule{"ra"}), w.item("system:setup", DeleteRule{"rb"})})
		limit := 30
		if underRace {
			limit = 6
		}
		for range drawUpTo(t, limit, "entries") {
			w.nowMs += drawFrom(t, []int64{0, 0, 1, 4_999, 5_000, 30_000, 60_000, 31 * 60_000}, "passes")
			var items []Item
			for range drawUpTo(t, 5, "items") {
				actor := drawFrom(t, []string{"agent:a", "agent:c", "system:crm"}, "actor")
				c := w.drawOfferRelatedCommand(t)
				switch drawUpTo(t, 8, "escalations") {
				case 0, 1:
					c = AddMessage{Conversation: w.drawConversationID(t), ID: w.newID(), Direction: drawFrom(t, []string{"inbound", "inbound", "outbound"}, "direction"), MintedID: store.ConversationID(w.newID())}
				case 2:
					c = w.drawStatusChange(t)
				case 3:
					c = w.drawConfiguration(t)
				default:
				}
				items = append(items, w.item(actor, c))
			}
			w.apply(t, items)
		}
		w.drainAndCheckErasure(t)
	})
}

func init() {
	maps.Copy(laterSamples, map[string]Command{
		"later entry of team.put, escalations": PutTeam{ID: "sales", Name: "Sales", Escalations: []EscalationSettings{
			{When: "no_reply", AfterSeconds: 300, Do: "next", OnlyFirst: true}, {When: "waiting", AfterSeconds: 60, Do: "team", Team: "night"},
			{When: "no_acceptance", AfterSeconds: 30, Do: "agent", Agent: "boss"}, {When: "no_first_reply", AfterSeconds: 30, Do: "priority", Priority: new(uint8(3))}}},
	})
	maps.Copy(laterRecords, map[string]store.Record{
		"record of an escalation": {ID: store.RecordID{Index: 8, N: 3}, Actor: "system:timer", Event: store.ConversationEscalated, Conversation: 9, Agent: 3,
			EventDetails: store.EventDetails{Escalation: 2, RuleDetails: store.RuleDetails{Outcome: "nobody_else"}}},
	})
}

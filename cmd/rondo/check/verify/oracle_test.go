package verify

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/scripts/tier"
)

var (
	firstSeed = flag.Uint64("seed", tier.Seed(), "the first seed of TestOracle")
	seeds     = flag.Uint64("seeds", 40, "how many seeds TestOracle runs")
	keepDir   = flag.String("keep", "", "a directory in which TestOracle saves the events of each failing seed, instead of stopping at the first")
)

// TestMain runs one seed below the tier All, unless a flag gives their number.
func TestMain(m *testing.M) {
	flag.Parse()
	if tier.Current() < tier.All {
		*seeds, *games = 1, 200
		flag.Parse()
	}
	os.Exit(m.Run())
}

const oracleEntries = 600

// regressionSeeds reach cases that the default range misses.
var regressionSeeds = []uint64{
	45,     // a new owner frees a slot just after the contact's conversation took a turn
	128,    // an agent is removed while available, and restored
	198,    // a turn is taken in the middle of an agent's removal
	800699, // an undo restores a conversation's position in the queue
}

// oracleSeeds returns the range given by -seed and -seeds, plus regressionSeeds if it starts at 0 and has several seeds.
func oracleSeeds() (list []uint64) {
	for i := range *seeds {
		list = append(list, *firstSeed+i)
	}
	for _, seed := range regressionSeeds {
		if *firstSeed == 0 && *seeds > 1 && seed >= *seeds {
			list = append(list, seed)
		}
	}
	return list
}

// TestOracle runs random loads against the state machine and verifies their events.
func TestOracle(t *testing.T) {
	tier.Require(t, tier.CI)
	decisions, checked, applied, unchecked := 0, 0, map[string]int{}, map[string]int{}
	for _, seed := range oracleSeeds() {
		l := newRandomWorkload(t, seed).run(oracleEntries)
		r := verifyEvents(l.events())
		if !r.OK {
			l.violation = fmt.Sprint(r.First.Check, ": ", r.First)
		}
		if l.violation != "" {
			t.Errorf("-seed %d: %s", seed, l.violation)
			l.saveFailingEvents(seed)
		}
		decisions, checked = decisions+r.Checked+r.NotCheckable, checked+r.Checked
		for _, c := range r.Checks {
			applied[c.Name] += c.Checked
		}
		for _, why := range r.Because {
			unchecked[why.Code] += why.Decisions
		}
	}
	t.Logf("%d of %d decisions checked; by check %v; not checkable %v", checked, decisions, applied, unchecked)
	if checked < decisions*98/100 {
		t.Errorf("only %d of %d decisions were checkable: %v", checked, decisions, unchecked)
	}
	for name, n := range applied {
		if n < int(*seeds) {
			t.Errorf("the load exercises %s only %d times", name, n)
		}
	}
}

// saveFailingEvents saves the events of a failing seed if -keep is set, and otherwise ends the test.
func (l *randomWorkload) saveFailingEvents(seed uint64) {
	if *keepDir == "" {
		l.t.FailNow()
	}
	if err := os.WriteFile(filepath.Join(*keepDir, fmt.Sprint(seed, ".ndjson")), l.eventLines(), 0o600); err != nil {
		l.t.Fatal(err)
	}
}

// TestTruncatedHistoryHasNoFalseViolations checks that a history with any prefix deleted raises no false alarm.
func TestTruncatedHistoryHasNoFalseViolations(t *testing.T) {
	tier.Require(t, tier.CI)
	turns := 0
	for _, seed := range oracleSeeds()[:(*seeds+3)/4] {
		events := newRandomWorkload(t, seed).run(oracleEntries).events()
		for start := 3; start < len(events); start += 1 + start/3 {
			r := verifyEvents(events[start:])
			if !r.OK {
				t.Fatalf("seed %d from event %s: %s", seed, events[start].ID, r.First)
			}
			if start > 200 && start < 400 {
				turns += r.Check(CheckTurns).Checked
				if r.NotCheckable == 0 {
					t.Errorf("seed %d from event %s: %s", seed, events[start].ID, r.Summary())
				}
			}
		}
	}
	if turns == 0 {
		t.Error("no turn becomes checkable again")
	}
}

// auditEntry checks, after each entry, the rules that depend on contacts and roles. Events do not carry
// those, so the verifier cannot. It returns what is wrong, or "".
func (l *randomWorkload) auditEntry() string {
	s := l.state
	records := slices.Collect(s.Records.From(store.RecordID{Index: s.Index}))
	if !slices.ContainsFunc(records, func(rec store.Record) bool { return rec.Event == store.InboxChanged || rec.Event == store.TeamChanged }) {
		for i, rec := range records {
			if mismatch := l.auditDecision(rec, records[:i]); mismatch != "" {
				return fmt.Sprintf("event %s: %s", rec.ID, mismatch)
			}
		}
	}
	for _, rec := range records {
		if rec.Event != store.ContactChanged && rec.Event != store.ContactMerged {
			continue
		}
		contact, _ := s.Contacts.Get(rec.Contact)
		leads, blocked := map[leadSlot]int{}, contact.Blocked && !l.blocked[contact.Handle] && contact.Revision == rec.Seq
		l.blocked[contact.Handle] = contact.Blocked
		for c := range s.Conversations.OfContact(rec.Contact) {
			if c.Lead && c.Status == store.StatusOpen {
				leads[slotOfLead(s, &c)]++
			}
			if leads[slotOfLead(s, &c)] > 1 {
				return fmt.Sprintf("event %s: contact %s has two open leads", rec.ID, contact.ID)
			}
			if blocked && c.Assignment.State == store.StateWaiting && c.Assignment.QueueSeq < rec.Seq {
				return fmt.Sprintf("event %s: %s of a blocked contact is still queued", rec.ID, c.ID)
			}
		}
	}
	return ""
}

func (l *randomWorkload) auditDecision(rec store.Record, earlier []store.Record) string {
	d := rec.Decision
	if d == nil {
		return ""
	}
	inbox, _ := l.state.Inboxes.Get(rec.Inbox)
	team, _ := l.state.Teams.Get(rec.Team)
	id, byAgent := strings.CutPrefix(rec.Actor, "agent:")
	actor, _ := l.state.Agents.ByID(store.AgentID(id))
	takes := d.Kind == store.DecidedClaim || d.Kind == store.DecidedOwner && d.Trigger == store.ContactChanged
	contact, _ := l.state.Contacts.Get(rec.Contact)
	inManualInbox := rec.Inbox != 0 && inbox.Mode == store.ModeManual
	switch {
	case l.state.FeatureLevel >= 7 && (d.Turn || rec.Event == store.OfferMade) && contact.Blocked && contact.Revision < rec.Seq:
		return "the conversation of a blocked contact used a turn"
	case byAgent && takes && inbox.Rules.Reassign == store.ReassignSupervisors && d.PreviousAssignee != 0 && d.PreviousAssignee != actor.Handle:
		return "an agent took a colleague's conversation in an inbox where only supervisors may"
	case slices.Contains(d.Notes, store.AssignedByReopen) && team.UnassignOnClose && inManualInbox && d.PreviousState.HomeTeam == 0:
		return "reopening claimed a conversation although the team unassigns on close"
	case d.Kind == store.DecidedOwner && d.Trigger == store.ContactChanged && isWastedTurn(rec, earlier):
		return "it used a turn from the queue after its contact got an owner, and then moved to the owner"
	}
	return ""
}

// isWastedTurn reports whether the conversation of rec was served from a queue after the last change
// to its contact, and a lead made that change.
func isWastedTurn(rec store.Record, earlier []store.Record) bool {
	served := false
	for i, before := range slices.Backward(earlier) {
		if before.Event == store.ContactMerged && before.Contact == rec.Contact && !served {
			return false // the merge came after the turn
		}
		if before.Event == store.ContactChanged && before.Contact == rec.Contact {
			return served && slices.ContainsFunc(earlier[:i], func(r store.Record) bool { return r.Seq == before.Seq && r.Routing.Lead })
		}
		if d := before.Decision; before.Conversation == rec.Conversation && d != nil {
			served = d.Turn && d.Kind != store.DecidedOffer && before.Event == store.ConversationAssigned && d.Rule == "" &&
				d.PreviousState.State == store.StateWaiting && d.FallbackStep == nil
		}
	}
	return false
}

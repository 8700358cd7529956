package verify

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// The verifier checks which agent the cluster picks. This file checks what events do not show: how forms,
// redistributions and requeued leads affect contacts, and that timers for silence, wrap-up and skill levels
// fire neither early nor late.

// salesFeatures are the events, decision kinds, notes, skip reasons and probes that a load must reach.
var salesFeatures = []string{
	"lead.worked", "ownership_lost", "turn.refunded", "account_owner", "owner_wrap_up", "quota reached", "fewest_given", "ahead", "turn_credited", "skipping",
	"conversation.requirement_relaxed", "exclusion", "wrap_up", "silent customer",
	"form beside a conversation", "form without a rule", "requeued lead", "redistributed contact", "started wrap-up",
}

type featureCounts map[string]int

// silenceMs is how long a customer may be silent before a rule frees the slot.
const silenceMs = 20_000

// A recordWatcher follows a load's records.
type recordWatcher struct {
	next    store.RecordID
	replied map[store.ConversationHandle]int64 // reply time, until the customer writes or the rule runs
	pending map[store.ConversationHandle]bool  // a message from the load is then the bot's, and no reply
}

// checkInvariants checks the invariants that hold between entries, and sometimes one command's effect.
func (l *randomWorkload) checkInvariants(seen featureCounts) {
	if l.watch == nil {
		l.watch = &recordWatcher{replied: map[store.ConversationHandle]int64{}, pending: map[store.ConversationHandle]bool{}}
		l.mustApply(fsm.PutRule{ID: "silent", Name: "Silent", RuleBody: store.RuleBody{On: store.Trigger{On: store.OnCustomerSilent, ForSeconds: silenceMs / 1000},
			Steps: []store.Step{{Snooze: &store.SnoozeStep{Seconds: 600}}}}}, fsm.PublishRule{ID: "silent"})
	}
	l.apply() // so that no timer is due
	for rec := range l.state.Records.From(l.watch.next) {
		l.watch.next = store.RecordID{Index: rec.ID.Index + 1}
		l.checkSilentCustomers(rec, seen)
		seen.count(l.state, rec)
	}
	for c := range l.state.Conversations.All() {
		if c.Status == store.StatusOpen {
			l.auditTimers(c)
		}
	}
	if l.IntN(3) == 0 {
		oneOf(l, l.checkFormEffects, l.checkFormEffects, l.checkRequeueEffects, l.checkCloseEffects, l.checkMessageEffects, l.checkMessageEffects, l.debitTurns)(seen)
	} else if l.IntN(60) == 0 {
		l.checkAgentDeletionEffects(seen)
	}
}

func (seen featureCounts) count(s *store.State, rec store.Record) {
	seen[rec.Event.String()]++
	d := rec.Decision
	if d == nil {
		return
	}
	seen[d.Kind.String()]++
	seen[d.Cause.String()]++
	for _, note := range d.Notes {
		seen[note.String()]++
	}
	team, _ := s.Teams.Get(rec.Team)
	for _, skip := range d.Skipped {
		if seen[skip.Verdict.String()]++; skip.Verdict.String() == "rate_limited" && team.Rate.Period != 0 {
			seen["quota reached"]++
		}
	}
	if d.Turn && len(rec.Routing.Requires.Not) > 0 {
		seen["exclusion"]++
	}
}

func (l *randomWorkload) fail(format string, args ...any) {
	l.violation = cmp.Or(l.violation, fmt.Sprintf("entry %d: %s", l.state.Index, fmt.Sprintf(format, args...)))
}

func (l *randomWorkload) checkSilentCustomers(rec store.Record, seen featureCounts) {
	repliedMs, silent := l.watch.replied[rec.Conversation]
	if rec.HasRouting() {
		l.watch.pending[rec.Conversation] = rec.Routing.Status == store.StatusPending
	}
	switch {
	case rec.Event == store.ConversationSnoozed && rec.Actor == "rule:silent":
		if seen["silent customer"]++; !silent || rec.TimeMs-repliedMs < silenceMs {
			l.fail("event %s freed the slot of a customer who was not silent for long enough", rec.ID)
		}
		delete(l.watch.replied, rec.Conversation)
	case rec.Actor == "rule:silent" && rec.Outcome == fsm.OutcomeDecidedByPerson: // a person has put it on hold
		delete(l.watch.replied, rec.Conversation)
	case rec.Event == store.MessageSent && (silent || !l.watch.pending[rec.Conversation]):
		l.watch.replied[rec.Conversation] = rec.TimeMs
	case rec.Event == store.MessageReceived, rec.Event == store.ConversationReopened && rec.MessageID != "":
		delete(l.watch.replied, rec.Conversation)
	}
}

// auditTimers checks that no timer about an open conversation is overdue, and that its skills are
// relaxed no further than its wait allows.
func (l *randomWorkload) auditTimers(c store.Conversation) {
	at := c.Assignment
	repliedMs, isReplied := l.watch.replied[c.Handle]
	isSilent := isReplied && !c.Response.IsOwedByTransfer // it is the new team's turn to write
	if isSilent && l.nowMs-max(repliedMs, at.SinceMs) >= silenceMs {
		l.fail("%s is still open, although its customer is silent", c.ID)
	}
	if owner, _ := l.state.Agents.Get(at.ReservedFor); at.Cause == store.CauseOwnerWrapUp && owner.WrapUpMs <= l.nowMs {
		l.fail("%s waits for a wrap-up time that has ended", c.ID)
	}
	if at.State != store.StateWaiting || c.Constraints != nil {
		return
	}
	var relaxed uint32
	if c.Relaxation != nil {
		relaxed = c.Relaxation.Seconds
	}
	for _, need := range c.Requires.Skills {
		for _, step := range need.Relax {
			if due := l.nowMs-at.SinceMs >= 1000*int64(step.AfterSeconds); due != (step.AfterSeconds <= relaxed) {
				l.fail("%s has waited %d ms, but is relaxed by %d s", c.ID, l.nowMs-at.SinceMs, relaxed)
			}
		}
	}
}

func (l *randomWorkload) accepts(c fsm.Command) bool { return l.apply(c)[0].Rejection == nil }

// checkFormEffects checks that every form has a lead and the contact's assigned conversations are unchanged.
func (l *randomWorkload) checkFormEffects(seen featureCounts) {
	c, _ := l.state.Conversations.ByID(l.randomConversation())
	contact, _ := l.state.Contacts.Get(c.Contact)
	if len(contact.Addresses) == 0 || contact.Blocked {
		return
	}
	before, form := slices.Collect(l.state.Conversations.OfContact(contact.Handle)), oneOf(l, "demo", "newsletter")
	submit := fsm.SubmitForm{Inbox: l.randomInbox(), ID: string(l.newConversationID()), Form: form, From: store.Sender{Address: contact.Addresses[0]},
		Tags: maybeValue(l, []string{l.randomID("r", 3)}), MintedContact: "unused"}
	outcome := l.apply(submit)[0]
	if outcome.Rejection != nil {
		return
	}
	wasLead := false
	for c := range l.state.Conversations.OfContact(contact.Handle) {
		wasLead = wasLead || c.Lead && (c.Status == store.StatusOpen || c.Revision >= outcome.Seq)
	}
	if !wasLead {
		l.fail("the form of %s has no lead", contact.ID)
	}
	if form == "newsletter" {
		seen["form without a rule"]++
	}
	for _, previous := range before {
		if now, _ := l.state.Conversations.Get(previous.Handle); !previous.Lead && previous.Status == store.StatusOpen && previous.Assignment.Assignee != 0 {
			if seen["form beside a conversation"]++; now.Assignment != previous.Assignment || now.Status != previous.Status || now.Inbox != previous.Inbox {
				l.fail("a form changed %s", previous.ID)
			}
		}
	}
}

// checkRequeueEffects checks that ownership that came with an open lead follows the lead.
func (l *randomWorkload) checkRequeueEffects(seen featureCounts) {
	contact, _ := l.state.Contacts.ByID(l.contactWithOpenLead())
	lead, _ := l.state.Conversations.LatestInInbox(contact.Handle, 0)
	if !lead.MadeOwner || lead.Assignment.Assignee != contact.Owner || !l.accepts(fsm.RequeueConversation{Conversation: lead.ID}) {
		return
	}
	seen["requeued lead"]++
	contact, _ = l.state.Contacts.Get(contact.Handle)
	for c := range l.state.Conversations.OfContact(contact.Handle) {
		if c.Status == store.StatusOpen && c.Assignment.Assignee == contact.Owner && (c.Lead || c.MadeOwner) {
			return
		}
	}
	l.fail("the owner of %s did not follow %s", contact.ID, lead.ID)
}

// checkCloseEffects checks that closing a conversation starts its team's wrap-up time, and shortens none.
func (l *randomWorkload) checkCloseEffects(seen featureCounts) {
	c, _ := l.state.Conversations.ByID(l.randomConversation())
	team, _ := l.state.Teams.Get(c.Assignment.Team)
	previous, assigned := l.state.Agents.Get(c.Assignment.Assignee)
	if !assigned || previous.Removed || c.Status != store.StatusOpen || team.WrapUpMs == 0 || !l.accepts(fsm.CloseConversation{Conversation: c.ID}) {
		return
	}
	seen["started wrap-up"]++
	if now, _ := l.state.Agents.Get(previous.Handle); now.WrapUpMs != max(previous.WrapUpMs, l.nowMs+team.WrapUpMs) {
		l.fail("the wrap-up time of %s ends in %d ms, want %d", now.ID, now.WrapUpMs-l.nowMs, team.WrapUpMs)
	}
}

func (l *randomWorkload) checkMessageEffects(featureCounts) {
	l.apply(fsm.AddMessage{Conversation: l.randomConversation(), ID: string(l.newConversationID()), Direction: oneOf(l, "outbound", "outbound", "inbound"), MintedID: l.newConversationID()})
}

func (l *randomWorkload) debitTurns(featureCounts) {
	l.apply(fsm.SkipTurn{Team: l.randomTeam(), Agent: l.randomAgent(), Turns: l.randomLimit(3)})
}

// checkAgentDeletionEffects checks that a deleted agent's successors own every contact that no lead takes
// elsewhere, and the agent keeps no account or open conversation.
func (l *randomWorkload) checkAgentDeletionEffects(seen featureCounts) {
	leavingAgent, _ := l.state.Agents.ByID(l.randomAgent())
	team, _ := l.state.Teams.ByID(l.randomTeam())
	owned := slices.Collect(fsm.ContactsOwnedBy(l.state, leavingAgent.Handle))
	if !l.accepts(fsm.DeleteAgent{ID: cmp.Or(leavingAgent.ID, "nobody"), ToTeam: team.ID}) || team.ID == "" {
		return
	}
	for fsm.IsRedistributing(l.state, leavingAgent.Handle) {
		l.apply()
	}
	for _, handle := range owned {
		contact, _ := l.state.Contacts.Get(handle)
		lead, _ := l.state.Conversations.LatestInInbox(handle, 0)
		if _, member := l.state.Members.Lookup(team.Handle, contact.Owner); contact.Owner == leavingAgent.Handle || !member && !lead.KeepOpen {
			l.fail("%s did not go to a successor of %s", contact.ID, leavingAgent.ID)
		}
		seen["redistributed contact"]++
	}
	for account := range l.state.Accounts.OwnedBy(leavingAgent.Handle) {
		l.fail("%s still owns account %d", leavingAgent.ID, account)
	}
	for c := range l.state.Conversations.All() {
		if c.Status == store.StatusOpen && c.Assignment.Assignee == leavingAgent.Handle {
			l.fail("%s still has %s", leavingAgent.ID, c.ID)
		}
	}
	l.mustApply(l.putAgent(leavingAgent.ID), fsm.PutPresence{Agent: leavingAgent.ID, Status: "available"})
}

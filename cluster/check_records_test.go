package cluster

import (
	"maps"
	"slices"
	"strings"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/rotation"
)

// A recordChecker replays the records of a contactWorkload and tracks presence, assignees and followers. It
// shares no code with fsm.
type recordChecker struct {
	state         *store.State
	inboxes       map[store.InboxHandle]bool
	agents        map[string]store.AgentHandle // by principal
	created       map[store.AgentHandle]bool   // under faults, a queue can fill before the supervisor exists
	existing      map[store.AgentHandle]bool
	followers     map[store.ContactHandle]map[store.AgentHandle]bool
	conversations map[store.ConversationHandle]*conversationModel
	undone        map[store.RecordID]bool
	refunded      map[store.RecordID]int
	listed        map[store.AgentHandle][]store.RecordID // expected notification list of each agent

	alertedMs  map[store.TeamHandle]int64 // the team's latest alert
	limitedMs  map[store.TeamHandle]int64 // when the daily limit ends at the latest
	wokenMs    map[store.ConversationHandle]int64
	owedAlerts map[store.ConversationHandle]owedAlert
}

// An owedAlert is for a hold that has notified nobody, and that no alert covers yet.
type owedAlert struct {
	team  store.TeamHandle
	dueMs int64
}

// A conversationModel is one conversation.
type conversationModel struct {
	newest  store.Record // latest record with a decision
	holder  store.AgentHandle
	kept    bool // not released since a decision assigned it to holder
	pending bool
	untilMs int64 // end of the snooze
}

func newRecordChecker(s *store.State) *recordChecker {
	b := &recordChecker{state: s, inboxes: map[store.InboxHandle]bool{},
		agents: map[string]store.AgentHandle{}, existing: map[store.AgentHandle]bool{}, created: map[store.AgentHandle]bool{},
		followers: map[store.ContactHandle]map[store.AgentHandle]bool{}, conversations: map[store.ConversationHandle]*conversationModel{},
		undone: map[store.RecordID]bool{}, refunded: map[store.RecordID]int{}, listed: map[store.AgentHandle][]store.RecordID{}}
	b.alertedMs = map[store.TeamHandle]int64{}
	b.limitedMs = map[store.TeamHandle]int64{}
	b.wokenMs = map[store.ConversationHandle]int64{}
	b.owedAlerts = map[store.ConversationHandle]owedAlert{}
	for _, id := range contactWorkloadInboxes {
		inbox, _ := s.Inboxes.ByID(id)
		b.inboxes[inbox.Handle] = true
	}
	for i := range contactWorkloadAgents {
		agent, _ := s.Agents.ByID(contactWorkloadAgentID(i))
		b.agents[principalOf(agent.ID)] = agent.Handle
	}
	bot, _ := s.Agents.ByID(contactWorkloadBot)
	b.agents[principalOf(bot.ID)] = bot.Handle
	return b
}

// checkGroupedHolds checks that a hold notifies nobody only if its team has had an alert since it began, or gets one at once.
// After a snooze, the alert time starts again.
func (b *recordChecker) checkGroupedHolds(j *logChecker, rec store.Record) {
	for conversation, owed := range b.owedAlerts {
		if owed.dueMs <= rec.TimeMs && strings.HasPrefix(rec.Actor, "agent:") { // commands follow the timers
			j.addViolation("before record %s, nobody was notified of the hold of conversation %d", rec.ID, conversation)
			delete(b.owedAlerts, conversation)
		}
	}
	model := b.conversations[rec.Conversation]
	if model != nil && model.untilMs != 0 { // the last such record ends the snooze
		b.wokenMs[rec.Conversation] = rec.TimeMs
	}
	switch {
	case rec.Event == store.QueueAlert, rec.Event == store.HeldAlert && (len(rec.Notices) > 0 || b.mayBeHeldBack(rec)):
		if len(rec.Notices) > 0 && (rec.Unstaffed || rec.Event == store.HeldAlert) {
			b.limitedMs[rec.Team] = rec.TimeMs + store.DayMs
		}
		b.alertedMs[rec.Team] = rec.TimeMs
		maps.DeleteFunc(b.owedAlerts, func(_ store.ConversationHandle, owed owedAlert) bool { return owed.team == rec.Team })
	case rec.Event == store.HeldAlert && model != nil && b.alertedMs[rec.Team] < model.newest.TimeMs:
		team, _ := b.state.Teams.Get(rec.Team)
		b.owedAlerts[rec.Conversation] = owedAlert{rec.Team, b.wokenMs[rec.Conversation] + team.HeldAlertSeconds()*1000}
	case rec.Decision != nil, rec.Event == store.ConversationIsClosed, rec.Event == store.ConversationSnoozed:
		if b.owedAlerts[rec.Conversation].dueMs > rec.TimeMs { // the hold has ended in time
			delete(b.owedAlerts, rec.Conversation)
		}
	}
}

// mayBeHeldBack reports whether the daily limit of an unstaffed team can explain that rec notifies nobody.
func (b *recordChecker) mayBeHeldBack(rec store.Record) bool {
	isAvailable := func(m store.Member) bool { return b.existing[m.Agent] }
	isStaffed := rec.Event == store.QueueAlert && !rec.Unstaffed ||
		rec.Event == store.HeldAlert && slices.ContainsFunc(b.state.MembersOf(rec.Team), isAvailable)
	return len(rec.Notices) == 0 && !isStaffed && rec.TimeMs < b.limitedMs[rec.Team]
}

// choosingAgent returns the agent who acted, unless they only became free for a waiting conversation.
func (b *recordChecker) choosingAgent(rec store.Record) store.AgentHandle {
	freeing := []store.EventType{store.PresenceChanged, store.ConversationIsClosed, store.WrapUpEnded}
	if d := rec.Decision; d != nil && d.PreviousAssignee == 0 && slices.Contains(freeing, d.Trigger) {
		return 0
	}
	return b.agents[rec.Actor]
}

func (b *recordChecker) checkRecord(j *logChecker, rec store.Record) {
	b.checkGroupedHolds(j, rec)
	switch rec.Event {
	case store.AgentChanged:
		b.created[rec.Agent] = true
	case store.PresenceChanged:
		b.existing[rec.Agent] = rec.Status == rotation.StatusAvailable
	case store.ContactFollowed:
		if b.followers[rec.Contact] == nil {
			b.followers[rec.Contact] = map[store.AgentHandle]bool{}
		}
		b.followers[rec.Contact][rec.Agent] = true
	case store.ContactUnfollowed:
		delete(b.followers[rec.Contact], rec.Agent)
	case store.ContactErased:
		delete(b.followers, rec.Contact)
	case store.ContactMerged:
		both := maps.Clone(b.followers[rec.MergedContact])
		if both == nil {
			both = map[store.AgentHandle]bool{}
		}
		maps.Copy(both, b.followers[rec.Contact])
		b.followers[rec.Contact] = both
		delete(b.followers, rec.MergedContact)
	case store.TurnRefunded:
		if b.refunded[rec.Refunds]++; b.refunded[rec.Refunds] > 1 {
			j.addViolation("record %s gives back the turn of %s, which was given back", rec.ID, rec.Refunds)
		}
	}
	switch {
	case b.inboxes[rec.Inbox]:
		conversation := b.conversations[rec.Conversation]
		if conversation == nil {
			conversation = &conversationModel{}
			b.conversations[rec.Conversation] = conversation
		}
		b.checkUndo(j, rec, *conversation)
		expected := b.expectedNotifications(rec, *conversation)
		conversation.applyRecord(j, rec, b.existing)
		b.checkNotifications(j, rec, expected)
	case rec.Event == store.QueueWaiting || rec.Event == store.QueueAlert: // includes other teams, which have no supervisor
		b.checkNotifications(j, rec, b.expectedNotifications(rec, conversationModel{}))
	default: // supervisors are notified about teams that have none of their own
		for _, n := range rec.Notices {
			b.listed[n.Agent] = append(b.listed[n.Agent], rec.ID)
		}
	}
}

// checkUndo checks that only the latest decision is undone, only once, and that the conversation returns to
// its previous assignee.
func (b *recordChecker) checkUndo(j *logChecker, rec store.Record, conversation conversationModel) {
	if rec.Decision == nil || rec.Event != store.DecisionUndone {
		return
	}
	j.counts["undone"]++
	was := conversation.newest
	switch {
	case rec.Undoes != was.ID:
		j.addViolation("record %s takes back %s, and the newest decision was %s", rec.ID, rec.Undoes, was.ID)
	case b.undone[was.ID]:
		j.addViolation("record %s takes back %s for the second time", rec.ID, was.ID)
	case was.Decision.PreviousState != nil && was.Decision.PreviousState.State == store.StateAssigned && was.Decision.PreviousState.Status != store.StatusClosed && rec.Decision.Assignee != was.Decision.PreviousAssignee:
		j.addViolation("record %s takes back %s and gives it to agent %d, not to %d who had it", rec.ID, was.ID, rec.Decision.Assignee, was.Decision.PreviousAssignee)
	}
	b.undone[was.ID] = true
}

// applyRecord updates the conversation's model with a record.
func (t *conversationModel) applyRecord(j *logChecker, rec store.Record, existing map[store.AgentHandle]bool) {
	d := rec.Decision
	switch rec.Event {
	case store.ConversationOpened:
		t.pending = d != nil && (d.Kind == store.DecidedBot || d.Cause == store.CausePending)
	case store.ConversationSnoozed:
		t.untilMs = rec.UntilMs
	case store.ConversationHandedOff:
		j.counts["handed off"]++
		t.pending, t.kept = false, false
	case store.ConversationReopened:
		j.counts["reopenings"]++
		if rec.Actor == "system:timer" {
			j.counts["woken by time"]++
			if t.untilMs == 0 || rec.TimeMs < t.untilMs {
				j.addViolation("record %s wakes at %d what is snoozed until %d", rec.ID, rec.TimeMs, t.untilMs)
			}
		}
		t.untilMs, t.kept = 0, false
		t.pending = d != nil && d.Kind == store.DecidedBot
	case store.ConversationAssigned:
		t.untilMs = 0
	case store.ConversationIsClosed:
		t.untilMs, t.kept = 0, false
	case store.ConversationUnassigned, store.ConversationRequeued, store.ConversationTransferred, store.DecisionUndone:
		t.kept = false
	}
	if d == nil {
		return
	}
	switch {
	case d.Turn && t.kept:
		j.addViolation("record %s: automation gives what agent %d has to agent %d, and nobody gave it up", rec.ID, t.holder, d.Assignee)
	case d.Turn && t.pending:
		j.addViolation("record %s takes a turn for what is pending", rec.ID)
	case rec.Event == store.ConversationReopened && d.Assignee != 0 && d.Kind != store.DecidedBot && d.Kind != store.DecidedClaim && !existing[d.Assignee]: // an agent who reopens it manually may be away
		j.addViolation("record %s reopens and gives it to agent %d, who is absent", rec.ID, d.Assignee)
	}
	if d.Assignee != 0 && d.Kind != store.DecidedBot && d.Kind != store.DecidedTransfer {
		t.pending = false
	}
	if d.Cause == store.CauseUnassigned { // a conversation that is taken from its bot is open, also after an undo
		t.pending = false
	}
	t.newest, t.holder, t.kept = rec, d.Assignee, d.Assignee != 0
}

// expectedNotifications returns the agents to notify of a record, with each one's notification kind.
func (b *recordChecker) expectedNotifications(rec store.Record, conversation conversationModel) map[store.AgentHandle]store.NoticeKind {
	list := map[store.AgentHandle]store.NoticeKind{}
	add := func(agent store.AgentHandle, kind store.NoticeKind) {
		if _, already := list[agent]; agent != 0 && !already && b.choosingAgent(rec) != agent {
			list[agent] = kind
		}
	}
	wrote := rec.Event == store.MessageReceived || rec.Event == store.ConversationReopened && rec.MessageID != "" ||
		rec.Event == store.ConversationOpened
	holder := conversation.holder
	if d := rec.Decision; d != nil {
		holder = d.Assignee
		switch {
		case d.Assignee != d.PreviousAssignee && d.Assignee != 0:
			add(d.Assignee, store.NoticeAssigned)
			add(d.PreviousAssignee, store.NoticeReassigned)
		case d.Assignee != d.PreviousAssignee:
			add(d.PreviousAssignee, store.NoticeUnassigned)
		case rec.Event == store.ConversationReopened && !wrote:
			add(d.Assignee, store.NoticeAssigned)
		}
		// Undoing the turn of a woken transfer leaves it to be claimed. The checker does not follow the team's members.
		isLeftToClaim := rec.Event == store.DecisionUndone && d.Cause == store.CauseTransferred && rec.Routing.State == store.StateManual
		for _, notice := range rec.Notices {
			if isLeftToClaim && notice.Kind == store.NoticeWork {
				add(notice.Agent, store.NoticeWork)
			}
		}
	}
	if wrote {
		add(holder, store.NoticeMessage)
		for agent := range b.followers[rec.Contact] {
			add(agent, store.NoticeFollowed)
		}
	}
	switch boss := b.agents[principalOf(contactWorkloadAgentID(0))]; rec.Event {
	case store.HeldAlert:
		if len(rec.Notices) > 0 { // otherwise see checkGroupedHolds
			add(boss, store.NoticeHeld)
		}
	case store.QueueWaiting, store.QueueAlert:
		if b.created[boss] && !b.mayBeHeldBack(rec) {
			add(boss, store.NoticeWaiting)
		}
	}
	return list
}

// checkNotifications checks that each affected agent is notified of a record once, that its choosingAgent never is,
// and that notification preferences are respected.
func (b *recordChecker) checkNotifications(j *logChecker, rec store.Record, want map[store.AgentHandle]store.NoticeKind) {
	muted, unlisted := b.agents[principalOf(contactWorkloadAgentID(3))], b.agents[principalOf(contactWorkloadAgentID(2))]
	maps.DeleteFunc(want, func(agent store.AgentHandle, kind store.NoticeKind) bool {
		return agent == muted && kind == store.NoticeFollowed
	})
	got := map[store.AgentHandle]store.NoticeKind{}
	for _, n := range rec.Notices {
		j.counts["notices"]++
		if _, twice := got[n.Agent]; twice {
			j.addViolation("record %s is told to agent %d twice", rec.ID, n.Agent)
		}
		if n.Agent == b.choosingAgent(rec) {
			j.addViolation("record %s of %s is told to herself", rec.ID, rec.Actor)
		}
		got[n.Agent] = n.Kind
		switch n.Kind {
		case store.NoticeFollowed:
			j.counts["notices to followers"]++
		case store.NoticeHeld:
			j.counts["alerts of what is held"]++
		}
		if n.Agent != unlisted || n.Kind != store.NoticeMessage {
			b.listed[n.Agent] = append(b.listed[n.Agent], rec.ID)
		}
	}
	if !maps.Equal(got, want) {
		j.addViolation("record %s, %s of %s: told to %v, want %v", rec.ID, rec.Event, rec.Actor, got, want)
	}
}

// checkFinalState checks that the lists hold the newest notifications, each once, that no snooze is overdue,
// and that every undone turn was refunded.
func (b *recordChecker) checkFinalState(j *logChecker) {
	for principal, agent := range b.agents {
		var rows []store.RecordID
		for n := range b.state.Notifications.OfAgent(agent) {
			rows = append(rows, n.Record)
		}
		want := b.listed[agent]
		want = want[max(0, len(want)-fsm.MaxNotifications):]
		if !slices.Equal(rows, want) {
			j.addViolation("the list of %s has %d rows, and %d records were to be in it", principal, len(rows), len(want))
		}
	}
	for c := range b.state.Conversations.All() {
		if c.Status == store.StatusSnoozed && c.UntilMs <= b.state.NowMs {
			j.addViolation("conversation %s was snoozed until %d, and it is %d", c.ID, c.UntilMs, b.state.NowMs)
		}
		conversation := b.conversations[c.Handle]
		if conversation != nil && strings.HasPrefix(string(c.ID), "b") && c.Assignment.Assignee != conversation.holder {
			j.addViolation("conversation %s is with agent %d, and the last decision gave it to %d", c.ID, c.Assignment.Assignee, conversation.holder)
		}
	}
}

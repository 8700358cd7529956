package fsm

import (
	"cmp"
	"math"
	"slices"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
)

// This is the last step of settle. It routes conversations again that wait for something that no longer
// applies: an owner, a bot or office hours. A change marks only the conversations that it can affect.

// reviewMarks holds the work for reviewConversations that is not in the change log.
type reviewMarks struct {
	conversations    []store.ConversationHandle
	classes          []store.ReservedQueueKey // where the review of each marked class starts
	heldInboxes      []heldInbox
	accountsRevision uint64 // of the account settings that were last reviewed
}

// A heldInbox has conversations that were held outside office hours.
type heldInbox struct {
	inbox   store.InboxHandle
	trigger store.EventType
}

func (tx *Tx) hasConversationsToReview() bool {
	marked := len(tx.Changes().Contacts) + len(tx.Changes().Conversations) + len(tx.review.conversations) + len(tx.review.heldInboxes)
	return marked > 0 || len(tx.review.classes) > 0 || tx.review.accountsRevision != tx.Settings.Accounts.Revision
}

func (tx *Tx) reviewConversations() {
	if tx.review.accountsRevision != tx.Settings.Accounts.Revision {
		tx.review.accountsRevision = tx.Settings.Accounts.Revision
		tx.markAccountReservations()
	}
	for _, change := range takeAll(&tx.Changes().Contacts) {
		tx.refreshQueuedOwnersOf(change) // before any of them is served
		tx.markConversations(waitsDependingOn(tx.State, change)...)
		tx.scheduleRetriesOfContact(change)
	}
	tx.clearCommandCause()
	tx.settleWrittenConversations()
	tx.reviewMarkedClasses()
	for _, c := range tx.takeStrandedConversations() {
		tx.rerouteIfStranded(c.Handle)
	}
	for _, held := range takeAll(&tx.review.heldInboxes) {
		tx.runOutsideCommand(func() { tx.routeHeldOutsideHours(*tx.Inboxes.Find(held.inbox), held.trigger) })
	}
}

// settleWrittenConversations marks the conversations in the change log. An undo, for example, can restore
// a wait whose reason has ended.
func (tx *Tx) settleWrittenConversations() {
	trigger := store.QueueResumed
	if tx.lastEvent == store.DecisionUndone {
		trigger = store.DecisionUndone
	}
	for _, handle := range takeAll(&tx.Changes().Conversations) {
		switch c := tx.Conversations.Find(handle); {
		case c == nil:
		case c.Assignment.Cause == store.CauseOutsideHours:
			tx.markHeldOutsideHours(c.Inbox, trigger)
		case c.IsQueuedForNamedAgent():
			tx.serveNamedAgentsOf(c, trigger)
		case c.IsReserved() && reservationRecipient(tx.State, c) != 0:
			tx.settleReservationsOf(c.Assignment.ReservedFor, trigger)
		default:
			tx.markConversations(handle)
		}
	}
}

// isStranded reports whether c waits for an agent or a bot for whom routing would not make it wait now.
func isStranded(s *store.State, c *store.Conversation) bool {
	if c.IsPendingWithAssignee() {
		return !isBotAvailable(s, c.Assignment.Assignee)
	}
	awaitsSuccessor := reservationsAwaitSuccessors(s, c.Assignment.ReservedFor) && ownerOf(s, s.ContactOf(*c)) == 0
	return !awaitsSuccessor && isReservationObsolete(s, c)
}

// takeStrandedConversations clears the marks, and returns the marked conversations that are stranded, in
// queue order.
func (tx *Tx) takeStrandedConversations() (stranded []*store.Conversation) {
	handles := takeAll(&tx.review.conversations)
	slices.Sort(handles)
	for _, handle := range slices.Compact(handles) {
		switch c := tx.Conversations.Find(handle); {
		case c == nil:
		case isStranded(tx.State, c):
			stranded = append(stranded, c)
		default:
			tx.refreshCompanyHashes(*c)
		}
	}
	slices.SortFunc(stranded, func(a, b *store.Conversation) int { return queueKeyOf(a).Compare(queueKeyOf(b)) })
	return stranded
}

// rerouteIfStranded checks again, because rerouting an earlier conversation can change an owner.
func (tx *Tx) rerouteIfStranded(handle store.ConversationHandle) {
	c, _ := tx.Conversations.Get(handle)
	switch {
	case !isStranded(tx.State, &c):
	case c.IsReserved() && hasPendingContactJob(tx.State, &c):
		tx.scheduleReservationReview(&c) // the job may close or move c, which would waste a turn
	case tx.spendBudgetStep():
		tx.rerouteStranded(&c)
	default:
		tx.Timers.Put(store.Timer{DueMs: tx.NowMs, Kind: store.TimerOwner, Agent: cmp.Or(c.Assignment.ReservedFor, c.Assignment.Assignee)})
	}
}

func (tx *Tx) rerouteStranded(c *store.Conversation) {
	tx.runOutsideCommand(func() {
		if c.Status == store.StatusPending {
			release, _ := tx.Jobs.Get(store.JobKey{Kind: store.JobRequeue, Agent: c.Assignment.Assignee})
			tx.triggerOverride = release.Trigger
			tx.notes = append(tx.notes, store.BotAbsent)
			tx.handOffFromBot(c, store.ConversationHandedOff)
		} else {
			tx.rerouteReservation(c)
		}
	})
	if c.IsQueuedForNamedAgent() {
		return
	}
	// Invariant: routing has the last word. If it ever disagreed with isStranded, another review would never end.
	isRerouted := func(handle store.ConversationHandle) bool { return handle == c.Handle }
	tx.Changes().Conversations = slices.DeleteFunc(tx.Changes().Conversations, isRerouted)
}

// runOutsideCommand routes without the current command's message, notes and reason. If the command's own
// conversation gets a decision, the caller is still told about it.
func (tx *Tx) runOutsideCommand(route func()) {
	subject, decision := tx.subject, tx.lastDecision
	tx.runInFrame(ownCommand, frame{}, func() {
		route()
		if tx.subject == subject && !tx.lastDecision.IsZero() {
			decision = tx.lastDecision
		}
	})
	tx.lastDecision = decision
}

func hasPendingContactJob(s *store.State, c *store.Conversation) bool {
	if s.Jobs.Len() == 0 {
		return false
	}
	isPending := func(kind store.JobKind) bool {
		_, found := findContactJob(s, kind, c.Contact)
		return found
	}
	kinds := []store.JobKind{store.JobOwner, store.JobErase, store.JobLeads, store.JobBlocked}
	return slices.ContainsFunc(kinds, isPending) || isMergeInProgress(s, s.ContactOf(*c).Handle)
}

// resumeReview handles a TimerOwner. The timer's own step pays for one conversation.
func (tx *Tx) resumeReview(t store.Timer) {
	if !tx.Has(feature.Settling) {
		tx.legacyRunReservationReview(t)
		return
	}
	if t.Ref == 0 {
		tx.markReservationsOf(t.Agent)
		tx.markPendingOf(t.Agent)
	} else if c, _ := tx.Conversations.Get(store.ConversationHandle(t.Ref)); isStranded(tx.State, &c) {
		tx.rerouteStranded(&c)
	}
	tx.settleReservationsOf(t.Agent, store.QueueResumed)
}

func (tx *Tx) markConversations(handles ...store.ConversationHandle) {
	tx.review.conversations = append(tx.review.conversations, handles...)
}

func (tx *Tx) markHeldOutsideHours(inbox store.InboxHandle, trigger store.EventType) {
	if _, held := oldestHeldOutsideHours(tx.State, inbox); held {
		tx.review.heldInboxes = append(tx.review.heldInboxes, heldInbox{inbox, trigger})
	}
}

// markPendingOf marks the pending conversations of an agent who cannot work as a bot.
func (tx *Tx) markPendingOf(agent store.AgentHandle) {
	if isBotAvailable(tx.State, agent) {
		return
	}
	if tx.settlesNarrowly() {
		tx.markPendingWithinBudget(agent)
		return
	}
	for key := range tx.Conversations.PendingOrSnoozed.From(store.AssigneeKey{Agent: agent}) {
		if key.Agent != agent {
			return
		}
		tx.markConversations(key.Handle)
	}
}

// markPendingWithinBudget marks as many of a stopped bot's conversations as the entry can hand off. A timer continues with the others.
func (tx *Tx) markPendingWithinBudget(bot store.AgentHandle) {
	marked := 0
	for handle := range tx.Conversations.PendingWith(bot) {
		if marked == tx.steps {
			tx.Timers.Put(store.Timer{DueMs: tx.NowMs, Kind: store.TimerOwner, Agent: bot})
			return
		}
		tx.markConversations(handle)
		marked++
	}
}

// waitsDependingOn returns the contact's own conversations and, if the contact may have made someone an account's owner, the
// waiting ones of their colleagues.
func waitsDependingOn(s *store.State, change store.ContactChange) (handles []store.ConversationHandle) {
	if s.Conversations.Reserved.Len() == 0 && (s.Queues.Len() == 0 || !servesLongestWaiting(s)) {
		return nil
	}
	for _, contact := range []*store.Contact{change.Old, change.New} {
		if contact != nil && contact.Owner != 0 && mayChangeAccountOwner(s, change) {
			handles = append(handles, reservationsDependingOn(s, contact)...)
		}
	}
	return append(handles, liveConversationsOf(s, cmp.Or(change.Old, change.New).Handle)...)
}

// liveConversationsOf returns the conversations of a contact that are not closed.
func liveConversationsOf(s *store.State, contact store.ContactHandle) (handles []store.ConversationHandle) {
	for key := range s.Conversations.Live.From(store.ContactInboxKey{Contact: contact}) {
		if key.Contact != contact {
			break
		}
		handles = append(handles, key.Handle)
	}
	return handles
}

func mayChangeAccountOwner(s *store.State, change store.ContactChange) bool {
	old, row := change.Old, change.New
	return old == nil || row == nil || old.Owner != row.Owner || old.OwnedSeq != row.OwnedSeq || old.OwnerByAgent != row.OwnerByAgent ||
		old.Blocked != row.Blocked || s.ContactCompanyHashes(old) != s.ContactCompanyHashes(row)
}

// markAccountReservations marks the reservations that can rest on any account's owner.
func (tx *Tx) markAccountReservations() {
	tx.refreshQueuedOwners()
	for _, class := range reservationClasses(tx.State) {
		if class.Cause == store.CauseAccountOwnerAbsent || class.Cause == store.CauseOwnerWrapUp {
			tx.markReservationClass(class)
		}
	}
}

func (tx *Tx) markReservationsOf(agent store.AgentHandle) {
	for _, class := range reservationClassesBetween(tx.State, agent, agent) {
		tx.markReservationClass(class)
	}
}

func (tx *Tx) markReservationClass(first store.ReservationKey) {
	if tx.settlesNarrowly() {
		tx.markClassFrom(first, store.QueueKey{})
		return
	}
	for key := range tx.Conversations.Reserved.From(first) {
		if key.Agent != first.Agent || key.ReservationClass != first.ReservationClass {
			return
		}
		tx.markConversations(key.Handle)
	}
}

// reservationClasses returns the first key of each agent's classes, at one lookup each.
func reservationClasses(s *store.State) []store.ReservationKey {
	return reservationClassesBetween(s, 0, math.MaxUint32)
}

// reservationClassesBetween is reservationClasses for the agents from first to last, inclusive.
func reservationClassesBetween(s *store.State, first, last store.AgentHandle) (classes []store.ReservationKey) {
	key, ok := s.Conversations.Reserved.Next(store.ReservationKey{Agent: first})
	for ok && key.Agent <= last {
		classes = append(classes, key)
		key.Handle = math.MaxUint64
		key, ok = s.Conversations.Reserved.Next(key)
	}
	return classes
}

package fsm

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
)

// Tests check the invariants of routing inside Apply, from feature.Settling. The checks read the whole
// state, and not the change log, so they do not share settle's idea of what a write affects.
//
// Invariant: the checks change nothing. Only SetInvariantChecks refers to them, so the linker leaves them out
// of the server.

// An entryChecker checks one entry while it is applied.
type entryChecker interface {
	checkDecision(c store.Conversation, d store.Decision, event store.EventType)
	checkUnitOfWork()
	checkEntry() error
}

// newEntryChecker is nil unless the checks are on.
var newEntryChecker func(*Tx) entryChecker

// SetInvariantChecks sets whether Apply checks the invariants of routing, and returns an error for an entry that
// breaks one. It is for tests, and must not be called while an entry is being applied.
func SetInvariantChecks(on bool) {
	newEntryChecker = nil
	if on {
		newEntryChecker = func(tx *Tx) entryChecker {
			return &routingChecker{tx: tx, checksNamedWaits: servesLongestWaiting(tx.State)}
		}
	}
}

// checkedRowsPerEntry limits the average cost of a check. A larger state is checked at intervals.
const checkedRowsPerEntry = 300

// isCheckDue reports whether the nth check of so many rows runs.
func isCheckDue(n uint64, rows int) bool { return n%uint64(1+rows/checkedRowsPerEntry) == 0 }

type routingChecker struct {
	tx        *Tx
	violation error                  // the first
	overtakes []overtakingAssignment // of the current unit of work

	checksNamedWaits bool // earlier feature levels break that part of the invariant
}

func (k *routingChecker) report(violation string, args ...any) {
	if k.violation == nil {
		k.violation = fmt.Errorf("entry %d breaks an invariant: %s", k.tx.Index, fmt.Sprintf(violation, args...))
	}
}

func (k *routingChecker) checkEntry() error {
	tx := k.tx
	if tx.hasConfigurationChanges() || len(tx.Changes().Members)+len(tx.freedSlots) > 0 || tx.hasConversationsToReview() {
		k.report("unsettled write: it was made after the last unit of work")
	}
	if tx.isNested() {
		k.report("unbalanced frame: a rule or a yield outlasts the entry")
	}
	for _, former := range tx.Changes().FormerOwners {
		k.report("unpublished owner: contact %d changed its owner without an event", former.Contact)
	}
	if isAwaitingFirstSettle(tx.State) {
		return k.violation
	}
	rows := &tx.Conversations
	if isCheckDue(tx.Index, tx.Members.Len()) {
		k.checkVerdicts()
	}
	if isCheckDue(tx.Index, tx.Teams.Len()+tx.Members.Len()+rows.Live.Len()) {
		k.checkCounts()
		if tx.Has(feature.WaitAlerts) {
			k.checkWaits()
		}
		k.checkEscalationsGoOn()
	}
	waiting := rows.Queues.Len() + rows.Reserved.Len() + rows.PendingOrSnoozed.Len() + rows.OutsideHours.Len()
	waiting += rows.BlockedEscalations.Len()
	if isCheckDue(tx.Index, waiting) && !hasDueTimer(tx.State) {
		k.checkQueues()
		k.checkReservations()
		if k.checksNamedWaits {
			k.checkNamedWaits()
		}
		k.checkPending()
		k.checkHeldOutsideHours()
	}
	return k.violation
}

func isAwaitingFirstSettle(s *store.State) bool {
	return s.Jobs.Find(store.JobKey{Kind: store.JobSettle}) != nil
}

// hasDueTimer reports whether work has been deferred to the next entry.
func hasDueTimer(s *store.State) bool {
	timer, found := s.Timers.Earliest()
	return found && timer.DueMs <= s.NowMs
}

func (k *routingChecker) checkVerdicts() {
	s := k.tx.State
	for m := range s.Members.All() {
		if computed := computeVerdict(s, &m); computed != m.Verdict && !(isRateTimerDue(s, &m) && hasDueTimer(s)) {
			k.report("stale verdict: %s in team %s is stored as %s, but is %s", s.Agents.IDOf(m.Agent), s.Teams.IDOf(m.Team), m.Verdict, computed)
		}
	}
}

func (k *routingChecker) checkQueues() {
	s := k.tx.State
	for queue := range s.Queues.All() {
		team, _ := s.Teams.Get(queue.Team)
		if queue.Unserved || team.AutoAssignOff {
			continue
		}
		for head := range store.QueueLineHeads(s.Conversations.Lines, queue.Team) {
			c := s.Conversations.Find(head.Handle)
			if pick := pickIfAnyEligible(s, team, c); pick.Found {
				k.report("idle agent: %s is queued, although %s can take it", c.ID, s.Agents.IDOf(store.AgentHandle(pick.Next.Agent)))
			}
		}
	}
}

func (k *routingChecker) checkReservations() {
	s := k.tx.State
	for key := range s.Conversations.Reserved.From(store.ReservationKey{}) {
		c := s.Conversations.Find(key.Handle)
		if isStranded(s, c) {
			k.report("obsolete reservation: %s waits for %s (%s)", c.ID, s.Agents.IDOf(key.Agent), key.Cause)
		} else if recipient := reservationRecipient(s, c); recipient != 0 {
			k.report("idle agent: %s is reserved (%s), although %s can take it", c.ID, key.Cause, s.Agents.IDOf(recipient))
		}
	}
}

func (k *routingChecker) checkPending() {
	s := k.tx.State
	for key := range s.Conversations.PendingOrSnoozed.From(store.AssigneeKey{}) {
		if c := s.Conversations.Find(key.Handle); c.Status == store.StatusPending && !isBotAvailable(s, key.Agent) {
			k.report("pending without a bot: %s is with %s", c.ID, s.Agents.IDOf(key.Agent))
		}
	}
}

func (k *routingChecker) checkHeldOutsideHours() {
	s := k.tx.State
	for key := range s.Conversations.OutsideHours.From(store.OfficeHoursKey{}) {
		if inbox := s.Inboxes.Find(key.Inbox); inbox.Rules.Hours == 0 || s.IsScheduleOpen(inbox.Rules.Hours) {
			k.report("held in office hours: %s waits, although inbox %s is open", s.Conversations.IDOf(key.Handle), inbox.ID)
		}
	}
}

// checkCounts compares the lengths of queues, the sizes of teams and the agents' loads with the rows.
func (k *routingChecker) checkCounts() {
	s := k.tx.State
	queued := map[store.TeamHandle]uint32{}
	loads := map[store.LoadKey]uint32{}
	for key := range s.Conversations.Live.From(store.ContactInboxKey{}) {
		c := s.Conversations.Find(key.Handle)
		if c.Assignment.State == store.StateWaiting {
			queued[c.Assignment.Team]++
		}
		for _, limit := range limitKeys(c.LoadKey()) {
			loads[limit]++
		}
	}
	members := map[store.TeamHandle]uint32{}
	for m := range s.Members.All() {
		members[m.Team]++
		loads[store.LoadKey{Agent: m.Agent, Team: m.Team}] += 0 // a load without rows must be zero
	}
	for _, agent := range s.Conversations.Load.Keys() {
		loads[store.LoadKey{Agent: agent}] += 0
	}
	for team := range s.Teams.All() {
		if waiting := cmp.Or(s.Queues.Find(team.Handle), &store.Queue{}).Waiting; waiting != queued[team.Handle] {
			k.report("wrong count: team %s counts %d queued conversations, but has %d", team.ID, waiting, queued[team.Handle])
		}
		if team.Members != members[team.Handle] {
			k.report("wrong count: team %s counts %d members, but has %d", team.ID, team.Members, members[team.Handle])
		}
	}
	for key, rows := range loads { //tidy:ordered the order only decides which violation a test reports
		if counted := s.OpenConversationLoad(key); counted != rows {
			k.report("wrong count: the load %+v is %d, but %d conversations are open", key, counted, rows)
		}
	}
}

// limitKeys returns the keys of the limits that a conversation counts towards: the agent's, the team's and the inbox's.
func limitKeys(at store.LoadKey) []store.LoadKey {
	if at.Agent == 0 {
		return nil
	}
	return slices.Compact([]store.LoadKey{{Agent: at.Agent, Team: at.Team}, {Agent: at.Agent}, {Agent: at.Agent, Inbox: at.Inbox}})
}

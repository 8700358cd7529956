// Package verify recomputes a cluster's assignments from its event history. It implements
// `rondo verify`, and is the oracle of the randomised routing test and of `rondo replay`.
//
// Invariant: it imports nothing from the server, directly or indirectly, so it cannot share the
// server's mistakes. scripts/tidy enforces this.
//
// Invariant: a violation is reported only if the events prove it. Whatever depends on something
// that the events do not say is counted as not checkable.
//
// Memory depends on the configuration, the open conversations, and the contacts with the agents who
// have had them, not on the number of events.
//
// Start with this file. Then read conversation.go (what is checked for each decision),
// eligibility.go (who can be picked), turn.go and ring.go (whose turn it is), shared_ring.go,
// totals.go, limits.go, queue.go, reservation.go, and reason.go, contact.go and account.go (assignments without a turn).
// integrity.go and exported_fields.go find gaps and missing fields, team.go follows the configuration, and
// baseline.go supplies the state if the start of the history is missing.
package verify

import (
	"cmp"
	"slices"
	"strings"
)

// timerSlackMs is how long a due timer may wait for others that are due with it.
const timerSlackMs = 1000

// A Verifier checks one history, event by event. It is not safe for concurrent use.
type Verifier struct {
	report           Report
	unchecked        map[uncheckableReason]int // decisions, by reason
	firstUncheckable uncheckableReason         // the first reason why the current decision is not checkable

	counts agentCounter

	last     Event // the newest event that was in order
	previous Event // the one before last
	lastID   EventID
	integrityState
	fields fieldCheck

	// The feature levels whose guarantees are known to apply. A gap does not discard them. See has.
	level7     bool
	level10    bool
	shownLevel int // the highest that the events show; used from level 13 on

	isLevelShown bool // an event has stated the cluster's feature level

	leadForms leadForms
	// An event has shown feature level 9 or higher.
	ownersNamed bool

	clusterState
	nowMs int64
	// Timers due at or before firedMs have fired. markMs is the next value of firedMs.
	firedMs, markMs int64
}

// A clusterState is the state of the cluster as far as the events reveal it. A gap discards it.
type clusterState struct {
	ticketAccountsChangedAt uint64 // the number of the event; see ticket.go

	hasState bool   // an event has been applied
	complete bool   // the events go back to the creation of the cluster, or to a baseline
	level9   bool   // they go back to its creation, at feature level 9 or higher
	created  uint64 // the highest agent.born

	foundedAt  int // the feature level at the cluster's creation, if the events go back to it and state it
	exactLevel int // the feature level, from the creation until it may have risen; otherwise 0

	configured   map[resourceRef]bool   // whose configuration an event has stated
	unconfigured map[resourceRef]*Event // changes of the current command without a configuration

	// The progress through a baseline.
	loadingBaseline bool
	listed          []*agent // in order of creation; nil once their loads are known

	agents        map[string]*agent
	teams         map[string]*team
	inboxes       map[string]*inbox
	groups        map[string]map[string]bool // members; nil if unknown
	conversations map[string]*conversation   // those that are not closed

	closedAssignees map[string]string // by conversation; "": nobody

	owners    map[resourceRef]string // "": it has had an owner, and has none that counts now
	newOwners map[string]ownerGrant  // by contact

	// What the reasons of assignments without a turn rest on.
	contacts        map[string]*contact
	pastAssignments map[pastAssignment]struct{}
	publishedRules  map[string]bool
	escalated       *Event // the newest conversation.escalated

	silentAgents map[string][]string // by conversation; see checkRepeatedMove

	reservations         map[*agent]map[*conversation]struct{}
	reservationOvertakes []reservationOvertake

	// What later events must settle.
	touched             []*agent // whose eligibility the current command may have changed
	overtakes           []queueOvertake
	unusedCapacity      []unusedCapacity
	lastTimedChange     timedPresenceChange // the newest
	returnReassignments []reassignmentOnReturn
	pause               pendingAutoPause
	morning             morningState
}

// New returns a verifier for a history that may start anywhere.
func New() *Verifier {
	return &Verifier{report: Report{Checks: newChecks()}, unchecked: map[uncheckableReason]int{}, clusterState: newClusterState()}
}

func newClusterState() clusterState {
	return clusterState{agents: map[string]*agent{}, teams: map[string]*team{}, inboxes: map[string]*inbox{},
		groups: map[string]map[string]bool{}, conversations: map[string]*conversation{}, closedAssignees: map[string]string{},
		owners: map[resourceRef]string{}, newOwners: map[string]ownerGrant{},
		configured: map[resourceRef]bool{}, unconfigured: map[resourceRef]*Event{}, contacts: map[string]*contact{},
		pastAssignments: map[pastAssignment]struct{}{}, publishedRules: map[string]bool{},
		reservations: map[*agent]map[*conversation]struct{}{}}
}

// Add checks the next event.
func (v *Verifier) Add(e *Event) {
	if e.isReset() {
		v.sawReset = true // the next number shows whether there is a gap
		return
	}
	if strings.HasPrefix(e.Type, "stream.") {
		return
	}
	v.report.Events++
	v.counts.add(e)
	v.firstUncheckable = ""
	switch {
	case !v.checkEventOrder(e):
		v.firstUncheckable = missingStart
	case e.Data.Number == 0:
		v.resetState()
	default:
		v.complete = v.complete || e.Data.Number == 1 && (e.Data.FoundedAt != 0 || v.unchecked[oldFeatureLevel] == 0 && e.Type != "cluster.upgraded")
		v.checkFoundingLevel(e)
		v.learnFeatureLevel(e)
		v.checkFields(e)
		v.applyEvent(e)
		v.trackReasons(e)
		v.hasState = true
	}
	switch {
	case e.Data.Decision == nil:
	case e.Data.Number == 0 && e.Data.Routing != nil:
		v.unchecked[hiddenEvents]++
	case e.Data.Routing == nil:
		v.unchecked[oldFeatureLevel]++
	case v.firstUncheckable != "":
		v.unchecked[v.firstUncheckable]++
	default:
		v.report.Checked++
	}
}

// resetState discards what earlier events revealed, because later ones are missing.
func (v *Verifier) resetState() {
	v.endCommand(false)
	if v.hasState {
		v.clusterState = newClusterState()
	}
}

// checkEventOrder checks e's place in the history, and advances the clock. It returns false if e must be
// ignored because it does not follow the previous event.
func (v *Verifier) checkEventOrder(e *Event) bool {
	id, valid := ParseEventID(e.ID)
	number := e.Data.Number
	switch order := id.Compare(v.lastID); {
	case !valid:
		v.addViolation(CheckOrder, e, "the id is not of the form INDEX.N")
		return false
	case order == 0:
		v.addViolation(CheckOrder, e, "the event appears twice")
		return false
	case order < 0:
		v.addViolation(CheckOrder, e, "it follows event %s, which is later", v.last.ID)
		return false
	}
	if v.checkEventNumber(e); e.Time.Before(v.last.Time) || e.Data.Seq < v.last.Data.Seq {
		v.addViolation(CheckOrder, e, "its time or seq is earlier than that of event %s", v.last.ID)
	}
	if number == 0 {
		v.countCheck(CheckOrder, oldFeatureLevel) // a gap would go unnoticed
	} else {
		v.countCheck(CheckOrder, "")
	}
	if e.Data.Seq != v.last.Data.Seq {
		v.checkConfigurationsStated()
		v.checkDuePauseApplied()
		v.endCommand(true)
	}
	if e.isBreak() {
		v.report.Breaks = append(v.report.Breaks, Break{v.last.ID, e.ID, e.Data.Outcome})
	}
	v.previous = v.last
	v.last, v.lastID, v.nowMs = *e, id, e.Time.UnixMilli()
	if v.nowMs > v.markMs+timerSlackMs {
		v.firedMs, v.markMs = v.markMs, v.nowMs
	}
	return true
}

// applyEvent checks e and updates the clusterState.
func (v *Verifier) applyEvent(e *Event) {
	d := &e.Data
	v.trackNewOwners(e)
	v.trackOwnership(e)
	v.trackContact(e)
	if d.Decision != nil && d.Routing != nil { // whatever its type says, because it is counted as checked
		v.applyRoutingEvent(e)
		return
	}
	v.trackConfiguration(e)
	v.trackShiftChange(e)
	switch e.Type {
	case "agent.changed", "agent.removed":
		v.configureAgent(v.agent(d.Agent), d.Configuration)
	case "agent.presence_changed":
		v.checkAutoPause(e, v.agent(d.Agent))
		v.changePresence(v.agent(d.Agent), d.Status)
		v.trackPresenceTimers(e, v.agent(d.Agent))
	case "agent.presence_planned":
		v.trackPresenceTimers(e, v.agent(d.Agent))
	case "routing.baseline":
		v.loadBaseline(d.Baseline)
	case "team.changed", "team.removed", "rotation.resorted":
		v.team(d.Team).removed = e.Type == "team.removed"
		v.configureTeam(v.team(d.Team), d.Configuration, e.Type == "rotation.resorted")
	case "connector.changed", "connector.removed":
		v.trackTicketAccounts(e)
	case "inbox.changed":
		v.configureInbox(d.Inbox, d.Configuration)
	case "group.changed", "group.removed":
		v.configureGroup(d.Group, d.Configuration)
	case "turn.skip_planned", "turn.skip_cancelled":
		if m := v.team(d.Team).members[d.Agent]; m != nil && e.Type == "turn.skip_planned" {
			m.skips = max(m.skips+d.Turns, 1)
		} else if m != nil {
			m.skips = 0
		}
	case "turn.credited", "turn.credit_cancelled":
		v.applyTurnCredit(e)
	case "agent.wrap_up_started", "agent.wrap_up_ended":
		v.agent(d.Agent).wrappingUp = e.Type == "agent.wrap_up_started"
		v.markTouched(v.agent(d.Agent))
	case "conversation.escalated": // one that finds nobody else has no decision, but has tried the holder
		foundNobody := d.Outcome == "nobody_else" || d.Outcome == "exhausted"
		if c := v.conversations[d.Conversation]; c != nil && foundNobody && !slices.Contains(c.tried, d.Agent) {
			c.tried = append(c.tried, d.Agent)
		}
	case "turn.refunded":
		v.applyRefund(e)
	case "queue.waiting": // the queue held nothing but the conversation that was just queued
		v.team(d.Team).queueKnown = true
	case "offer.accepted", "offer.declined", "offer.timed_out", "offer.withdrawn":
		v.endOffer(e)
	default:
		if d.Routing != nil {
			v.applyRoutingEvent(e)
		}
	}
}

func agentOrNobody(agent string) string { return cmp.Or(agent, "nobody") }

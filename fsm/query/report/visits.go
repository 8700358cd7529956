package report

import (
	"hash/crc32"
	"math"
	"slices"
	"strings"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/rotation"
)

// A ringVisit records that the rotation reached an agent.
//
// Invariant: visits are in record order, so their times never decrease.
type ringVisit struct {
	ms           int64
	seq          uint64
	conversation store.ConversationHandle
	inboxTeam
	agent store.AgentHandle
	turnOrigin
	kind     visitKind
	reason   skipReason
	strategy uint8 // a rule's strategy; see store.PolicyOverride
}

func (v ringVisit) timeMs() int64 { return v.ms }

type visitKind uint8

const (
	visitTurn visitKind = iota
	visitSkip
	visitRefunded  // the turn was taken and later refunded
	visitWithdrawn // the agent's offer was withdrawn
	visitUnlisted  // members whom the decision does not list were skipped; there is no agent
)

// A turnOrigin says where a turn or an offer came from.
type turnOrigin struct {
	restriction uint32 // a hash; 0: none
	standalone  bool   // it is for a lead without an inbox
	first       uint8  // see creditGainCause
}

// sharedRestriction stands for all restrictions that have no ring of their own.
const sharedRestriction = math.MaxUint32

// addVisits adds the members whom the rotation reached in rec.
func (l *EventLedger) addVisits(s *store.State, rec *store.Record) {
	visit := ringVisit{
		ms: rec.TimeMs, seq: rec.Seq, conversation: rec.Conversation, inboxTeam: sourceOf(rec),
		turnOrigin: l.originOf(rec), strategy: rec.Routing.Override.Strategy,
	}
	add := func(kind visitKind, agent store.AgentHandle, reason skipReason) {
		visit.kind, visit.agent, visit.reason = kind, agent, reason
		l.slots = appendOne(l.slots, visit)
	}
	switch rec.Event {
	case store.OfferMade:
		if l.offers == nil {
			l.offers = map[store.AgentHandle]turnOrigin{}
		}
		l.offers[rec.Agent] = visit.turnOrigin
	case store.OfferWithdrawn:
		add(visitWithdrawn, rec.Agent, skipReason{})
	default:
	}
	listed := 0
	for at := range rec.RingVisits {
		if at.TookTurn {
			add(visitTurn, at.Agent, skipReason{})
			continue
		}
		add(visitSkip, at.Agent, skipReason{at.Verdict, actualVerdict(s, rec.Decision, at.SkippedMember)})
		listed++
		if listed == rotation.PassedOverLimit {
			for _, count := range unlistedCounts(rec.Decision) {
				add(visitUnlisted, 0, plainReason(count.Verdict))
			}
		}
	}
}

func (l *EventLedger) originOf(rec *store.Record) turnOrigin {
	d := rec.Decision
	if d == nil {
		return l.offers[rec.Agent]
	}
	if d.Kind == store.DecidedOffer && d.Turn { // the turn is taken on acceptance
		return l.offers[d.Assignee]
	}
	origin := turnOrigin{restriction: crc32.ChecksumIEEE([]byte(d.Restriction)), standalone: rec.Inbox == 0, first: creditGainCause(d)}
	if slices.Contains(d.Notes, store.SharedRing) {
		origin.restriction = sharedRestriction
	}
	return origin
}

// A skipReason is why a member was skipped. Routing records an agent whom an escalation excludes as if they had declined an
// offer, and one in requires.not as if they lacked a skill. Counts follow the record, and explanations the actual reason.
type skipReason struct{ recorded, actual rotation.Verdict }

func plainReason(verdict rotation.Verdict) skipReason { return skipReason{verdict, verdict} }

func actualVerdict(s *store.State, d *store.Decision, skipped store.SkippedMember) rotation.Verdict {
	switch {
	case d == nil:
	case skipped.Verdict == rotation.Declined && (d.Kind == store.DecidedEscalation || skipped.Agent == d.PreviousAssignee):
		return rotation.Excluded
	case skipped.Verdict == rotation.Requirement && strings.Contains(d.Restriction, "not="):
		if slices.Contains(strings.Split(d.Restriction, ";"), "not="+string(s.Agents.IDOf(skipped.Agent))) {
			return rotation.Excluded
		}
	}
	return skipped.Verdict
}

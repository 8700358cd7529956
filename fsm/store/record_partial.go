package store

import (
	"iter"

	"github.com/rondohq/rondo/fsm/peek"
	"github.com/rondohq/rondo/rotation"
)

// PartialRecords yields partial records after id for reports: decisions, and the events in PartiallyDecodedEvents.
// Only the fields that reports use are set, which is ten times faster than full decoding. Each
// record is valid until the next one is yielded.
func (r *Records) PartialRecords(id RecordID) iter.Seq[*Record] {
	return func(yield func(*Record) bool) {
		var s partialDecoder
		r.eachFrame(id, func(frame []byte) bool {
			return !s.decodeRecord(stripLengthPrefix(frame)) || s.rec.ID.Compare(id) <= 0 || yield(&s.rec)
		})
	}
}

// A partialDecoder partially decodes records one at a time, reusing its memory.
type partialDecoder struct {
	rec       Record
	decision  Decision
	actor     []byte
	formInbox [1]InboxHandle // only the first is decoded

	texts map[string]string // restrictions and actors are interned, because few distinct ones occur
}

// CBOR keys of the fields that a partialDecoder reads, in addition to those of PeekRecord. A test
// compares partial with fully decoded records.
const (
	recordSeqKey          = 2
	recordActorKey        = 4
	recordEventKey        = 6
	recordConversationKey = 7
	recordAgentKey        = 9
	recordTeamKey         = 10
	recordInboxKey        = 11
	recordStatusKey       = 12
	recordMessageKey      = 16
	recordAutomaticKey    = 43
	recordRoutingKey      = 49
	recordReturnedKey     = 155
	recordFormInboxesKey  = 230
	recordSelfReportedKey = 240

	routingStatusKey    = 1
	routingOverrideKey  = 6
	routingKeepOpenKey  = 90
	overrideStrategyKey = 2

	decisionKindKey        = 1
	decisionTriggerKey     = 2
	decisionNotesKey       = 10
	decisionAssigneeKey    = 3
	decisionBeforeKey      = 4
	decisionTurnKey        = 7
	decisionCountsKey      = 9
	decisionCauseKey       = 11
	decisionRestrictionKey = 12

	cborTrue = 0xf5
)

// PlaceholderMessageID replaces every message id in a partial record, which saves copying the id.
const PlaceholderMessageID = "message"

// PartiallyDecodedEvents marks the events that reports count even without a decision.
var PartiallyDecodedEvents = [EventCount]bool{
	ConversationOpened: true, ConversationIsClosed: true, ConversationReopened: true, MessageSent: true,
	OfferDeclined: true, OfferTimedOut: true, OfferWithdrawn: true, TurnRefunded: true, MessageReceived: true,
	ServiceLevelMet: true, ServiceLevelBreached: true, LeadWorked: true,
	SkipPlanned: true, SkipCancelled: true, TurnsCredited: true, CreditCancelled: true, RequirementRelaxed: true,
	ConversationSnoozed: true, ConversationRequeued: true, ConversationTransferred: true, PresenceChanged: true,
}

// decodeRecord partially decodes a record, and reports whether reports count it.
func (s *partialDecoder) decodeRecord(packed []byte) bool {
	id, ok := PeekRecordID(packed)
	if !ok {
		return false
	}
	rec := &s.rec
	if rec.Event == TurnRefunded { // the previous record was fully decoded
		*rec = Record{}
	}
	rec.ID, rec.Event, rec.Conversation, rec.Agent, rec.Team, rec.Inbox = id, EventNone, 0, 0, 0, 0
	rec.Decision, rec.Automatic, rec.Actor, rec.MessageID, rec.Routing, s.actor = nil, false, "", "", RoutingInputs{}, nil
	rec.Returned, rec.SelfReported = false, false
	rec.FormInboxes, rec.Status = nil, 0
	peek.EachField(packed, func(key uint64, value []byte) bool {
		switch key {
		case recordSeqKey:
			rec.Seq = decodeUint[uint64](value)
		case recordReturnedKey:
			rec.Returned = value[0] == cborTrue
		case recordSelfReportedKey:
			rec.SelfReported = value[0] == cborTrue
		case recordActorKey:
			s.actor = value
		case RecordTimeKey:
			rec.TimeMs = decodeUint[int64](value)
		case recordEventKey:
			rec.Event = decodeUint[EventType](value)
		case recordConversationKey:
			rec.Conversation = decodeUint[ConversationHandle](value)
		case recordAgentKey:
			rec.Agent = decodeUint[AgentHandle](value)
		case recordTeamKey:
			rec.Team = decodeUint[TeamHandle](value)
		case recordInboxKey:
			rec.Inbox = decodeUint[InboxHandle](value)
		case recordStatusKey:
			rec.Status = decodeUint[rotation.Status](value)
		case recordFormInboxesKey:
			if _, n, items, ok := peek.ReadHead(value); ok && n > 0 {
				s.formInbox[0] = decodeUint[InboxHandle](items)
				rec.FormInboxes = s.formInbox[:]
			}
		case RecordDecisionKey:
			rec.Decision = s.decodeDecision(value)
		case recordAutomaticKey:
			rec.Automatic = value[0] == cborTrue
		case recordMessageKey:
			rec.MessageID = PlaceholderMessageID
		case recordRoutingKey:
			s.decodeRouting(value)
		}
		return key < RecordDecisionKey || rec.Decision != nil || rec.Event < EventCount && PartiallyDecodedEvents[rec.Event]
	})
	if rec.Event == TurnRefunded {
		return Decode(packed, rec) == nil // refunds are rare
	}
	if rec.Decision == nil && (rec.Event >= EventCount || !PartiallyDecodedEvents[rec.Event]) {
		return false
	}
	rec.Actor = s.intern(s.actor)
	return true
}

func decodeUint[N ~uint8 | ~uint32 | ~uint64 | ~int64](value []byte) N {
	n, _, _ := peek.ReadUint(value)
	return N(n)
}

// decodeDecision partially decodes a decision. It sets Counts only if there is a restriction, or if Skipped is full.
func (s *partialDecoder) decodeDecision(packed []byte) *Decision {
	d := &s.decision
	*d = Decision{Skipped: d.Skipped[:0], Counts: d.Counts[:0], Notes: d.Notes[:0]}
	var counts []byte
	peek.EachField(packed, func(key uint64, value []byte) bool {
		switch key {
		case decisionKindKey:
			d.Kind = decodeUint[DecisionKind](value)
		case decisionTriggerKey:
			d.Trigger = decodeUint[EventType](value)
		case decisionNotesKey: // a byte string
			if _, n, notes, ok := peek.ReadHead(value); ok && n <= uint64(len(notes)) {
				for _, note := range notes[:n] {
					d.Notes = append(d.Notes, DecisionNote(note))
				}
			}
		case decisionAssigneeKey:
			d.Assignee = decodeUint[AgentHandle](value)
		case decisionBeforeKey:
			d.PreviousAssignee = decodeUint[AgentHandle](value)
		case decisionTurnKey:
			d.Turn = value[0] == cborTrue
		case decisionSkippedKey:
			d.Skipped = appendSkipped(d.Skipped, value)
		case decisionCauseKey:
			d.Cause = decodeUint[AssignmentCause](value)
		case decisionCountsKey:
			counts = value
		case decisionRestrictionKey:
			d.Restriction = s.intern(value)
		}
		return key < decisionRestrictionKey
	})
	if d.Restriction != "" || len(d.Skipped) >= rotation.PassedOverLimit {
		eachPair(counts, func(verdict, n uint64) {
			d.Counts = append(d.Counts, SkipCount{Verdict: rotation.Verdict(verdict), N: uint32(n)})
		})
	}
	return d
}

// intern decodes a text.
func (s *partialDecoder) intern(value []byte) string {
	_, n, raw, ok := peek.ReadHead(value)
	if !ok || n > uint64(len(raw)) {
		return ""
	}
	text, known := s.texts[string(raw[:n])]
	if !known {
		if s.texts == nil {
			s.texts = map[string]string{}
		}
		text = string(raw[:n])
		s.texts[text] = text
	}
	return text
}

// decodeRouting reads the status, a rule's strategy, and whether a lead is kept open, from the routing inputs.
func (s *partialDecoder) decodeRouting(packed []byte) {
	peek.EachField(packed, func(key uint64, value []byte) bool {
		if key == routingStatusKey {
			s.rec.Routing.Status = decodeUint[ConversationStatus](value)
		}
		if key == routingOverrideKey {
			peek.EachField(value, func(key uint64, value []byte) bool {
				if key == overrideStrategyKey {
					s.rec.Routing.Override.Strategy = decodeUint[uint8](value)
				}
				return key < overrideStrategyKey
			})
		}
		if key == routingKeepOpenKey {
			s.rec.Routing.KeepOpen = value[0] == cborTrue
		}
		return key < routingKeepOpenKey
	})
}

// appendSkipped decodes a list of skipped members, encoded as (agent, verdict) pairs.
func appendSkipped(into []SkippedMember, list []byte) []SkippedMember {
	eachPair(list, func(agent, verdict uint64) {
		into = append(into, SkippedMember{Agent: AgentHandle(agent), Verdict: rotation.Verdict(verdict)})
	})
	return into
}

// eachPair decodes a list of pairs of integers.
func eachPair(list []byte, use func(a, b uint64)) {
	_, n, rest, ok := peek.ReadHead(list)
	for ; ok && n > 0; n-- {
		var a, b uint64
		if _, _, rest, ok = peek.ReadHead(rest); ok {
			a, rest, ok = peek.ReadUint(rest)
		}
		if ok {
			b, rest, ok = peek.ReadUint(rest)
		}
		if ok {
			use(a, b)
		}
	}
}

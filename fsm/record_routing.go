package fsm

import (
	"slices"

	"github.com/rondohq/rondo/rotation"
)

// checkableSince is the feature level from which the event history holds every input of a turn,
// so that `rondo verify` can recompute it.
const checkableSince = 6

// ownersCheckableSince is the feature level from which it also shows who owns an account.
const ownersCheckableSince = 9

// Routing holds the inputs of routing that a conversation had after an event.
type Routing struct {
	Status   ConversationStatus `cbor:"1,keyasint,omitempty" since:"6"`
	State    AssignmentState    `cbor:"2,keyasint,omitempty" since:"6"`
	Priority uint8              `cbor:"3,keyasint,omitempty" since:"6"`
	QueueSeq uint64             `cbor:"4,keyasint,omitempty" since:"6"` // as in Assignment
	Requires Requirement        `cbor:"5,keyasint,omitzero" since:"6"`  // including a rule's requirements
	Override PolicyOverride     `cbor:"6,keyasint,omitzero" since:"6"`
	Desk     InboxHandle        `cbor:"7,keyasint,omitempty" since:"6"` // the inbox named for replies
	Lead     bool               `cbor:"8,keyasint,omitempty" since:"6"`
	Refunded string             `cbor:"9,keyasint,omitempty" since:"6"`  // for turn.refunded: the restriction of the turn
	Paused   []AgentHandle      `cbor:"10,keyasint,omitempty" since:"6"` // see withPaused

	ChargedMs int64 `cbor:"11,keyasint,omitempty" since:"7"` // for turn.refunded: when the turn counted towards a rate limit

	KeepOpen bool `cbor:"90,keyasint,omitempty" since:"8"`
}

// HasRouting reports whether rec.Routing is set. It is set on decisions, and on the other events
// that can change it.
func (rec *Record) HasRouting() bool {
	switch rec.Event {
	case ConversationOpened, ConversationIsClosed, ConversationReopened, ConversationSnoozed, ConversationHandedOff,
		ConversationPrioritized, RequirementRelaxed, TurnRefunded:
		return rec.Number != 0
	default:
		return rec.Number != 0 && rec.Decision != nil
	}
}

// numberRecord gives a record its Number.
func numberRecord(tx *Tx, rec *Record) {
	if tx.Semantics >= checkableSince {
		tx.Events++
		rec.Number = tx.Events
	}
}

// describeOwner sets rec.Owner if rec reports a change to a contact or a saved account. A blocked
// contact has none there, because their owner does not count for the account.
func describeOwner(tx *Tx, rec *Record) {
	switch {
	case tx.Semantics < ownersCheckableSince:
	case rec.Event == AccountChanged:
		account, _ := tx.Accounts.Get(rec.Account)
		rec.Owner = account.Owner
	case rec.Event == ContactChanged, rec.Event == ContactMerged:
		if contact, _ := tx.Contacts.Get(rec.Contact); !contact.Blocked {
			rec.Owner = contact.Owner
		}
	}
}

func routingOf(c *Conversation) Routing {
	return Routing{
		Status: c.Status, State: c.Assignment.State, Priority: c.Priority, QueueSeq: c.Assignment.QueueSeq,
		Requires: requirementOf(c), Override: overrideOf(c), Desk: c.RepliesTo.Inbox, Lead: c.Lead, KeepOpen: c.KeepOpen,
	}
}

// describeRouting fills in rec.Routing, and the tags of a new conversation. Tags are free text,
// so an erasure deletes them; see Text.
func describeRouting(tx *Tx, rec *Record, c *Conversation) {
	if !rec.HasRouting() {
		return
	}
	rec.Routing = routingOf(c)
	if d := rec.Decision; d != nil && (rec.Event == OfferMade || d.Turn && d.Kind != DecidedOffer) {
		rec.Routing.Paused = tx.paused
	}
	switch rec.Event {
	case ConversationOpened:
		rec.Tags = c.Tags
	case TurnRefunded:
		if turn, _ := tx.Records.ByID(rec.Refunds); turn.Decision != nil {
			rec.Team, rec.Routing.Refunded = turn.Team, turn.Decision.Restriction // c may be in another team by now
			if team, _ := tx.Teams.Get(turn.Team); tx.Semantics >= 7 && team.Rate.Limits() && turn.Decision.Assignee != turn.Decision.Before {
				rec.Routing.ChargedMs = turn.TimeMs
			}
		}
	default:
	}
}

// withPaused adds to a choice the members who are ineligible for a reason that begins or ends
// without an event, such as a drain allowance. It only looks at members whom the turn affects even
// if it does not list them as skipped: all members of a ring that has no cursor, and otherwise
// those with a planned skip.
func withPaused(s *State, team Team, c *Conversation, ch choice) choice {
	if ch.Found && s.Semantics >= checkableSince && (lacksCursor(s, ch.cursor) || s.Members.skipping.Len() > 0) {
		ch.paused = pausedMembers(s, overrideOf(c).over(team), c, lacksCursor(s, ch.cursor))
	}
	return ch
}

func pausedMembers(s *State, team Team, c *Conversation, everyone bool) []AgentHandle {
	var members []AgentHandle
	if everyone {
		for seat := range s.Members.Ring(team.Handle).After(rotation.Key{}) {
			members = append(members, AgentHandle(seat.Agent))
		}
	} else {
		members = slices.Collect(s.Members.skippingIn(team.Handle))
	}
	stored := overrideOf(c) == PolicyOverride{} // the turn goes by the stored verdicts
	return orNil(slices.DeleteFunc(members, func(agent AgentHandle) bool {
		m, _ := s.Members.Of(team.Handle, agent)
		if wasAsked(c, agent) || stored && m.Verdict == rotation.Eligible {
			return !wasAsked(c, agent)
		}
		switch verdictOver(s, team, c, m) {
		case rotation.DrainAllowance, rotation.Settling, rotation.OffShift, rotation.RateLimited:
			return false
		case rotation.Eligible: // a stored verdict is only updated at the end of the command
			return !stored
		default:
			return true
		}
	}))
}

// Names returns the API names of the override's strategy and policy, or "" for the team's own.
func (a PolicyOverride) Names() (strategy, assignTo string) {
	replaced := a.over(Team{}).Rotation
	if a.Strategy > 0 {
		strategy = replaced.Strategy.String()
	}
	if a.AssignTo > 0 {
		assignTo = replaced.AssignTo.String()
	}
	return strategy, assignTo
}

package store

import (
	"iter"
	"slices"
	"strconv"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/rotation"
)

// An Offer asks one agent to accept a conversation. It is open until the agent responds, it
// expires, or it is withdrawn. The row is then kept for a while, so that a late response can be
// told the outcome.
type Offer struct {
	Handle           OfferHandle        `cbor:"1,keyasint"`
	Conversation     ConversationHandle `cbor:"2,keyasint"`
	Team             TeamHandle         `cbor:"3,keyasint"`
	Agent            AgentHandle        `cbor:"4,keyasint"`
	MadeMs           int64              `cbor:"5,keyasint"`
	DueMs            int64              `cbor:"6,keyasint"`           // when it expires
	Credit           uint64             `cbor:"7,keyasint,omitempty"` // Seq of the credit that let the agent go first; 0: a normal turn
	Status           OfferStatus        `cbor:"8,keyasint,omitempty"`
	EndedMs          int64              `cbor:"9,keyasint,omitempty"`
	DecisionRecord   RecordID           `cbor:"10,keyasint"`           // the decision that made it, with the skipped members
	WithdrawalReason WithdrawalReason   `cbor:"11,keyasint,omitempty"` // reason for withdrawal; on an open offer, a pending withdrawal
}

// An OfferStatus is the status of an offer.
type OfferStatus uint8

const (
	OfferOpen OfferStatus = iota
	OfferEndAccepted
	OfferEndDeclined
	OfferEndTimedOut
	OfferEndWithdrawn
)

// OfferStatusNames holds the API names of the values, indexed by their stored numbers.
var OfferStatusNames = []string{
	OfferOpen:         "open",
	OfferEndAccepted:  "accepted",
	OfferEndDeclined:  "declined",
	OfferEndTimedOut:  "timed_out",
	OfferEndWithdrawn: "withdrawn",
}

func (e OfferStatus) String() string { return enumName(OfferStatusNames, int(e)) }

// Offers is the table of offers. Invariant: each agent and each conversation has at most one
// open offer.
type Offers struct {
	Table[OfferHandle, Offer]
	OpenByAgent    Index[OfferKey, Offer]    // open ones
	ofTeam         Index[OfferKey, Offer]    // open ones
	ByConversation Index[OfferKey, Offer]    // all
	Ended          Index[OfferKey, Offer]    // by end time
	Stale          Index[OfferHandle, Offer] // open offers awaiting withdrawal
	open           Index[OfferHandle, Offer]
}

// An OfferKey is an index key. owner is an agent, team, conversation or time.
type OfferKey struct {
	Owner uint64
	Offer OfferHandle
}

func newOffers() Offers {
	return Offers{
		newTable[Offer](numberKeys[OfferHandle]().keyPacking),
		newIndex(offerKeys, func(o *Offer) (OfferKey, bool) { return OfferKey{uint64(o.Agent), o.Handle}, o.Status == OfferOpen }),
		newIndex(offerKeys, func(o *Offer) (OfferKey, bool) { return OfferKey{uint64(o.Team), o.Handle}, o.Status == OfferOpen }),
		newIndex(offerKeys, func(o *Offer) (OfferKey, bool) { return OfferKey{uint64(o.Conversation), o.Handle}, true }),
		newIndex(offerKeys, func(o *Offer) (OfferKey, bool) { return OfferKey{uint64(o.EndedMs), o.Handle}, o.Status != OfferOpen }),
		newIndex(numberKeys[OfferHandle](), func(o *Offer) (OfferHandle, bool) {
			return o.Handle, o.Status == OfferOpen && o.WithdrawalReason != NotWithdrawn
		}),
		newIndex(numberKeys[OfferHandle](), func(o *Offer) (OfferHandle, bool) { return o.Handle, o.Status == OfferOpen }),
	}
}

func (t Offers) clone() Offers {
	return Offers{cloneTable(t.Table), cloneIndex(t.OpenByAgent), cloneIndex(t.ofTeam), cloneIndex(t.ByConversation), cloneIndex(t.Ended), cloneIndex(t.Stale), cloneIndex(t.open)}
}

// Put stores row under its handle.
func (t Offers) Put(row Offer) { t.reindex(t.set(row.Handle, &row), &row) }

// Delete removes an offer.
func (t Offers) Delete(handle OfferHandle) { t.reindex(t.Remove(handle), nil) }

func (t Offers) reindex(old, row *Offer) {
	t.OpenByAgent.reindex(old, row)
	t.ofTeam.reindex(old, row)
	t.ByConversation.reindex(old, row)
	t.Ended.reindex(old, row)
	t.Stale.reindex(old, row)
	t.open.reindex(old, row)
}

// OpenOfferOfAgent returns the open offer of an agent.
func (t Offers) OpenOfferOfAgent(agent AgentHandle) (Offer, bool) {
	at, ok := t.OpenByAgent.Next(OfferKey{Owner: uint64(agent)})
	if !ok || at.Owner != uint64(agent) {
		return Offer{}, false
	}
	return t.Get(at.Offer)
}

// OpenOfferOfConversation returns the open offer of a conversation.
func (t Offers) OpenOfferOfConversation(conversation ConversationHandle) (Offer, bool) {
	at, ok := First(t.ByConversation.Descend(OfferKey{uint64(conversation), ^OfferHandle(0)}))
	if !ok || at.Owner != uint64(conversation) {
		return Offer{}, false
	}
	row, _ := t.Get(at.Offer)
	return row, row.Status == OfferOpen
}

// EndsOffer reports whether e ends an open offer.
func (e EventType) EndsOffer() bool { return e >= OfferAccepted && e <= OfferWithdrawn }

// Limits of offers.
const (
	MinOfferSeconds          = 5
	MaxOfferSeconds          = 3600
	DefaultOfferPauseSeconds = 60
	MaxMissedOffers          = 100
)

// checkOffers validates the offer timeout and the pause between laps.
func checkOffers(c *Validator, r *RotationSettings) {
	if n := ValueOr(r.OfferSeconds, 0); n != 0 && (n < MinOfferSeconds || n > MaxOfferSeconds) {
		c.Add("/rotation/offer_seconds", "out_of_range", "%d is out of range; it must be from %d to %d, or 0 to assign without an offer", n, MinOfferSeconds, MaxOfferSeconds)
	}
	c.CheckSeconds("/rotation/offer_pause_seconds", r.OfferPauseSeconds, 1)
	if r.PauseAfterMissed > MaxMissedOffers {
		c.Add("/rotation/pause_after_missed", "out_of_range", "%d is out of range; it must be from %d to %d", r.PauseAfterMissed, 0, MaxMissedOffers)
	}
}

// offerPauseMs returns the pause to store. The default is stored as 0, so that the encoding of
// teams without offer settings does not change.
func (r *RotationSettings) offerPauseMs() int64 {
	n := ValueOr(r.OfferPauseSeconds, DefaultOfferPauseSeconds)
	if n == DefaultOfferPauseSeconds {
		return 0
	}
	return int64(n) * 1000
}

// LapPauseMs returns the pause between laps of offers, in milliseconds.
func (r Rotation) LapPauseMs() int64 {
	if r.OfferPauseMs == 0 {
		return DefaultOfferPauseSeconds * 1000
	}
	return r.OfferPauseMs
}

// StatusAt returns the offer's status at nowMs, even if the expiry or withdrawal has not been
// applied yet.
func (o Offer) StatusAt(nowMs int64) OfferStatus {
	switch {
	case o.Status != OfferOpen:
		return o.Status
	case o.WithdrawalReason != NotWithdrawn:
		return OfferEndWithdrawn
	case nowMs >= o.DueMs:
		return OfferEndTimedOut
	default:
		return OfferOpen
	}
}

// An ended offer is kept for a while to answer late responses. After that, only the
// conversation's event history shows it.
const (
	OfferRetentionMs = 24 * 3600 * 1000 // after it ends
	MaxEndedOffers   = 100_000          // beyond this, the oldest are deleted
)

// offerCleanupDue returns when an entry is needed to delete an expired offer. It adds a delay, because
// an idle cluster need not be exact.
func (s *State) offerCleanupDue() (ms int64, ok bool) {
	oldest, ok := s.Offers.Ended.Next(OfferKey{})
	return int64(oldest.Owner) + OfferRetentionMs + GeneratedKeyLifetimeMs, ok
}

// A lap offers a conversation to each eligible member once. An agent who does not accept is
// skipped as declined, for that conversation only, until the lap ends. The team's fallback then
// applies immediately. If the conversation is still queued, a new lap starts after the team's
// pause, so that a sole agent who declines does not block it forever.

// WasOffered reports whether c was offered to the agent in this lap.
func (c *Conversation) WasOffered(agent AgentHandle) bool {
	_, found := slices.BinarySearch(c.OfferedTo, agent)
	return found
}

// encodeOfferedAgents encodes list as part of a conversation's line key. Those agents cannot take the
// conversation, so it must not share a line with conversations that they can take.
func encodeOfferedAgents(list []AgentHandle) string {
	if len(list) == 0 {
		return ""
	}
	text := []byte{'\x02'}
	for _, agent := range list {
		text = append(strconv.AppendUint(text, uint64(agent), 36), ',')
	}
	return string(text)
}

// A team with rotation.offer_seconds set offers conversations instead of assigning them. The
// agent that the rotation picks becomes the assignee on accepting. Assignments that use no turn
// are still direct: by a fallback, to an owner, by a rule that names an agent, or by a person.
//
// The cursor moves when the offer is made, so that the next conversation goes to the next
// member, but the turn counts only on acceptance. An agent with an open offer is ineligible in
// all teams, and the offer counts as one of their open conversations.

// HasOpenOffer reports whether the agent has an open offer. It returns immediately if there are no
// open offers.
func (s *State) HasOpenOffer(agent AgentHandle) bool {
	if s.Offers.OpenByAgent.Len() == 0 {
		return false
	}
	_, open := s.Offers.OpenOfferOfAgent(agent)
	return open
}

// offerReachesRateLimit reports whether the member would be at the team's rate limit after accepting
// their open offer.
func (s *State) offerReachesRateLimit(m Member) bool {
	if m.Verdict != rotation.Offered {
		return false
	}
	offer, _ := s.Offers.OpenOfferOfAgent(m.Agent)
	team, _ := s.Teams.Get(m.Team)
	n, limit := s.RateLimitUsage(team, m), team.Rate.LimitFor(m.Agent)
	if s.Has(feature.Settling) { // no timer would tell the waiting conversations that a charge has expired during the offer
		n = uint32(len(m.AssignmentTimes) / AssignmentTimeBytes)
	}
	return limit > 0 && (n >= limit || offer.Team == m.Team && n+1 >= limit)
}

// Timer returns the timer at which the offer expires.
func (o Offer) Timer() Timer { return Timer{DueMs: o.DueMs, Kind: TimerOffer, Ref: uint64(o.Handle)} }

// String returns the offer's id, which is its handle in decimal, or "" for 0.
func (h OfferHandle) String() string {
	if h == 0 {
		return ""
	}
	return strconv.FormatUint(uint64(h), 10)
}

// openOffersFrom yields the open offers in order of creation, starting at from.
func (t Offers) openOffersFrom(from OfferHandle) iter.Seq[Offer] { return t.rowsOf(t.open.From(from)) }

// openOffersOfTeam is openOffersFrom for the offers of one team.
func (t Offers) openOffersOfTeam(team TeamHandle, from OfferHandle) iter.Seq[Offer] {
	return t.rowsOf(func(yield func(OfferHandle) bool) {
		for at := range t.ofTeam.From(OfferKey{uint64(team), from}) {
			if at.Owner != uint64(team) || !yield(at.Offer) {
				return
			}
		}
	})
}

func (t Offers) rowsOf(handles iter.Seq[OfferHandle]) iter.Seq[Offer] {
	return func(yield func(Offer) bool) {
		for handle := range handles {
			if row, ok := t.Get(handle); ok && !yield(row) {
				return
			}
		}
	}
}

// OfferFilter is a filter on open offers. Zero-valued fields do not filter.
type OfferFilter struct {
	Agent        AgentHandle
	Team         TeamHandle
	Conversation ConversationHandle
}

func (w OfferFilter) matches(o Offer) bool {
	return (w.Agent == 0 || o.Agent == w.Agent) && (w.Team == 0 || o.Team == w.Team) && (w.Conversation == 0 || o.Conversation == w.Conversation)
}

// OpenOffersMatching yields the open offers that match w in order of creation, starting at from. It
// examines few others, because an agent or a conversation has at most one.
func (t Offers) OpenOffersMatching(w OfferFilter, from OfferHandle) iter.Seq[Offer] {
	switch {
	case w.Agent != 0:
		return w.yieldIfMatches(from, func() (Offer, bool) { return t.OpenOfferOfAgent(w.Agent) })
	case w.Conversation != 0:
		return w.yieldIfMatches(from, func() (Offer, bool) { return t.OpenOfferOfConversation(w.Conversation) })
	case w.Team != 0:
		return t.openOffersOfTeam(w.Team, from)
	default:
		return t.openOffersFrom(from)
	}
}

// yieldIfMatches yields the offer that find returns, if it matches.
func (w OfferFilter) yieldIfMatches(from OfferHandle, find func() (Offer, bool)) iter.Seq[Offer] {
	return func(yield func(Offer) bool) {
		if row, ok := find(); ok && row.Handle >= from && w.matches(row) {
			yield(row)
		}
	}
}

// An offer is withdrawn when it can no longer be accepted: another decision was made about its
// conversation (see withdrawOffer in package fsm), or the agent may no longer take it. The agent does not count as
// having declined, and the conversation moves to the next agent in the same entry.
//
// markOfferIfStale is called in the middle of other changes, so it only marks the offer, which
// prevents acceptance. rearm withdraws marked offers at the end of the command. If there are
// many, each costs a step and later entries finish the rest.

// A WithdrawalReason is the reason that an offer was withdrawn.
type WithdrawalReason uint8

const (
	NotWithdrawn      WithdrawalReason = iota
	WithdrawnDecided                   // a person or rule made another decision about the conversation
	WithdrawnPresence                  // the team's policy no longer admits the agent's status
	WithdrawnMember                    // the agent left the team
	WithdrawnAccess                    // the inbox no longer allows the agent
	WithdrawnLimits                    // it would exceed the agent's capacity
	WithdrawnSkills                    // the agent no longer meets the conversation's requirements
	WithdrawnShift                     // the agent is no longer on the shift that a rule requires
)

var withdrawalNames = []string{
	NotWithdrawn:      "",
	WithdrawnDecided:  "decided",
	WithdrawnPresence: "presence",
	WithdrawnMember:   "member",
	WithdrawnAccess:   "access",
	WithdrawnLimits:   "limits",
	WithdrawnSkills:   "requirement",
	WithdrawnShift:    "shift",
}

func (w WithdrawalReason) String() string { return enumName(withdrawalNames, int(w)) }

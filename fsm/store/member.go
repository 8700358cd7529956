package store

import (
	"encoding/binary"
	"iter"

	"github.com/fxamacker/cbor/v2"

	"github.com/rondohq/rondo/fsm/btree"
	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/rotation"
)

// A Member is an agent's membership of a team.
type Member struct {
	Team     TeamHandle       `cbor:"1,keyasint"`
	Agent    AgentHandle      `cbor:"2,keyasint"`
	Rank     cbor.ByteString  `cbor:"3,keyasint"` // fixed on joining, so that a rename does not reorder the ring
	Position uint32           `cbor:"4,keyasint"` // position in the list; read it through fsm.MemberPositions
	Verdict  rotation.Verdict `cbor:"5,keyasint"`
	JoinedMs int64            `cbor:"6,keyasint"`

	// An agent who returns to a non-empty queue is Draining: they take Allowance more
	// conversations, then one per drain interval.
	Draining    bool   `cbor:"7,keyasint,omitempty"`
	Allowance   uint32 `cbor:"8,keyasint,omitempty"`
	AllowanceMs int64  `cbor:"9,keyasint,omitempty"` // when the timer refills it; 0: no timer

	SettledMs   int64 `cbor:"15,keyasint,omitempty"` // end of the dwell time; 0: not settling
	ReturnState       // 20, 21
	// For the team's rate limit.
	AssignmentTimes cbor.ByteString `cbor:"30,keyasint,omitempty"`
	RateMs          int64           `cbor:"31,keyasint,omitempty"` // when the rate limit lifts; 0: not limited           // 30, 31

	ChargedDecisions cbor.ByteString `cbor:"250,keyasint,omitempty" since:"12"` // see rate_charge.go

	Weight uint8 `cbor:"32,keyasint,omitempty"` // turns per lap in a weighted rotation; 0 means 1

	Skips     bool  `cbor:"33,keyasint,omitempty" since:"2"`  // skips the next turn
	MoreSkips uint8 `cbor:"110,keyasint,omitempty" since:"8"` // turns to skip after that one

	Total MemberTotal `cbor:"111,keyasint,omitzero" since:"8"` // see totals.go

	LastTurn RecordID `cbor:"34,keyasint,omitzero" since:"6"` // orders members by how long they have waited; see recordMemberTurn
}

// ReturnState is the member state for teams whose on_return is next.
type ReturnState struct {
	WasEligible bool   `cbor:"20,keyasint,omitempty"` // has been eligible before; the first time is not a return
	ReturnSeq   uint64 `cbor:"21,keyasint,omitempty"` // Seq of the return Credit; 0: none

	MissedTurn bool `cbor:"170,keyasint,omitempty" since:"10"` // a turn passed them during this absence
}

// Key returns the member's position in the ring.
func (m Member) Key() rotation.Key {
	return rotation.Key{Rank: string(m.Rank), Agent: uint32(m.Agent)}
}

// PositionRank ranks members as they are listed.
func PositionRank(position uint32) cbor.ByteString {
	return cbor.ByteString(binary.BigEndian.AppendUint32(nil, position))
}

// Members is the table of members.
type Members struct {
	Table[MemberKey, Member]
	seats    Index[seatKey, Member]
	Eligible Index[EligibleKey, Member]
	ofAgent  Index[agentTeamKey, Member]
	draining Index[MemberKey, Member]
	Skipping Index[MemberKey, Member]
	settling Index[MemberKey, Member]

	changes       *ChangeLog
	configuration *ConfigurationVersion
}

// A MemberKey identifies a member.
type MemberKey struct {
	Team  TeamHandle
	agent AgentHandle
}

// A seatKey is a ring index key that includes the verdict, so that the next turn and the skip
// reasons can be read from the index alone.
type seatKey struct {
	team TeamHandle
	rotation.Seat
}

// An EligibleKey is a key in the index of eligible members, which finds the next one without visiting
// the others.
type EligibleKey struct {
	Team TeamHandle
	rotation.Key
}

type agentTeamKey struct {
	agent AgentHandle
	team  TeamHandle
}

func newMembers() Members {
	return Members{
		newTable[Member](memberKeys.keyPacking),
		newSeatIndex(),
		newIndex(eligibleKeys, func(m *Member) (EligibleKey, bool) {
			return EligibleKey{m.Team, m.Key()}, m.Verdict == rotation.Eligible
		}),
		newIndex(agentTeamKeys,
			func(m *Member) (agentTeamKey, bool) { return agentTeamKey{m.Agent, m.Team}, true }),
		newIndex(memberKeys,
			func(m *Member) (MemberKey, bool) { return MemberKey{m.Team, m.Agent}, m.Draining }),
		newIndex(memberKeys,
			func(m *Member) (MemberKey, bool) { return MemberKey{m.Team, m.Agent}, m.Skips }),
		newIndex(memberKeys,
			func(m *Member) (MemberKey, bool) { return MemberKey{m.Team, m.Agent}, m.SettledMs != 0 }),
		nil,
		nil,
	}
}

// newSeatIndex returns an index keyed by team and ring key, with the verdict and weight as the
// value.
func newSeatIndex() Index[seatKey, Member] {
	return &index[seatKey, TextKey, uint64, Member]{
		btree.NewMap[TextKey, uint64](textsOrder, nil),
		func(s seatKey) (TextKey, uint64) {
			return TextKey{uint64(s.team), s.Rank, uint64(s.Agent)}, packPair(uint32(s.Verdict), s.Weight)
		},
		func(key TextKey, rest uint64) seatKey {
			return seatKey{TeamHandle(key.head), rotation.Seat{
				Key:     rotation.Key{Rank: key.text, Agent: uint32(key.tail)},
				Verdict: highHalf[rotation.Verdict](rest), Weight: lowHalf[uint32](rest),
			}}
		},
		func(m *Member) (seatKey, bool) {
			return seatKey{m.Team, rotation.Seat{Key: m.Key(), Verdict: m.Verdict, Weight: uint32(m.Weight)}}, true
		},
	}
}

func (t Members) clone() Members {
	return Members{
		cloneTable(t.Table),
		cloneIndex(t.seats),
		cloneIndex(t.Eligible),
		cloneIndex(t.ofAgent),
		cloneIndex(t.draining),
		cloneIndex(t.Skipping),
		cloneIndex(t.settling),
		nil,
		nil,
	}
}

// Put stores row under its team and agent.
func (t Members) Put(row Member) { t.reindex(t.set(MemberKey{row.Team, row.Agent}, &row), &row) }

// Delete removes the agent from the team.
func (t Members) Delete(team TeamHandle, agent AgentHandle) {
	t.reindex(t.Remove(MemberKey{team, agent}), nil)
}

func (t Members) reindex(old, row *Member) {
	t.changes.addMember(old, row)
	if old == nil || row == nil {
		t.configuration.renew()
	}
	t.seats.reindex(old, row)
	t.Eligible.reindex(old, row)
	t.ofAgent.reindex(old, row)
	t.draining.reindex(old, row)
	t.Skipping.reindex(old, row)
	t.settling.reindex(old, row)
}

// Lookup returns the agent's membership of the team.
func (t Members) Lookup(team TeamHandle, agent AgentHandle) (Member, bool) {
	return t.Get(MemberKey{team, agent})
}

// LookupRef is like Of, but copies nothing. It returns nil if the agent is not a member.
func (t Members) LookupRef(team TeamHandle, agent AgentHandle) *Member {
	return t.Find(MemberKey{team, agent})
}

// TeamsOf yields the teams of an agent.
func (t Members) TeamsOf(agent AgentHandle) iter.Seq[TeamHandle] {
	return func(yield func(TeamHandle) bool) {
		for key := range t.ofAgent.From(agentTeamKey{agent: agent}) {
			if key.agent != agent || !yield(key.team) {
				return
			}
		}
	}
}

// DrainingIn yields the team's draining members.
func (t Members) DrainingIn(team TeamHandle) iter.Seq[AgentHandle] {
	return func(yield func(AgentHandle) bool) {
		for key := range t.draining.From(MemberKey{Team: team}) {
			if key.Team != team || !yield(key.agent) {
				return
			}
		}
	}
}

// withPlannedSkips yields the team's members who skip their next turn.
func (t Members) withPlannedSkips(team TeamHandle) iter.Seq[AgentHandle] {
	return func(yield func(AgentHandle) bool) {
		for key := range t.Skipping.From(MemberKey{Team: team}) {
			if key.Team != team || !yield(key.agent) {
				return
			}
		}
	}
}

// HasEligible reports whether the team has an eligible member.
func (t Members) HasEligible(team TeamHandle) bool {
	s, ok := t.Eligible.Next(EligibleKey{Team: team})
	return ok && s.Team == team
}

// Ring returns the members of a team in the order of their turns.
func (t Members) Ring(team TeamHandle) rotation.Ring { return teamRing{t.seats, t.Eligible, team} }

type teamRing struct {
	seats    Index[seatKey, Member]
	eligible Index[EligibleKey, Member]
	team     TeamHandle
}

// Eligible implements rotation.Ring.
func (r teamRing) Eligible(cursor rotation.Key) iter.Seq[rotation.Key] {
	return func(yield func(rotation.Key) bool) {
		more := true
		r.eligible.Each(EligibleKey{r.team, cursor}, func(s EligibleKey) bool {
			if s.Team != r.team {
				return false
			}
			more = s.Key == cursor || yield(s.Key)
			return more
		})
		if more {
			r.eligible.Each(EligibleKey{Team: r.team}, func(s EligibleKey) bool {
				return s.Team == r.team && s.Key.Compare(cursor) <= 0 && yield(s.Key)
			})
		}
	}
}

// After implements rotation.Ring.
func (r teamRing) After(cursor rotation.Key) iter.Seq[rotation.Seat] {
	return func(yield func(rotation.Seat) bool) {
		more := true
		r.seats.Each(seatKey{r.team, rotation.Seat{Key: cursor}}, func(s seatKey) bool {
			if s.team != r.team {
				return false
			}
			more = s.Key == cursor || yield(s.Seat)
			return more
		})
		if more {
			r.seats.Each(seatKey{team: r.team}, func(s seatKey) bool {
				return s.team == r.team && s.Compare(cursor) <= 0 && yield(s.Seat)
			})
		}
	}
}

// The rest of this file determines whether a member is eligible and, if not, the skip reason. The first
// reason that applies wins:
//
//	requirement, no_access       the agent can never take this conversation
//	suspended                    the agent's account is suspended
//	not_admitted                 the identity provider has rejected the agent
//	not_onboarded                the agent's account is not set up yet
//	away, in_break, unavailable  the policy does not admit the agent's status
//	off_shift                    only if the conversation requires a shift
//	settling                     the agent has only just returned
//	offered                      the agent has an open offer
//	at_capacity                  the agent's own limit or the team's is reached
//	rate_limited                 the team's rate limit or quota is reached
//	wrap_up                      the agent has just closed a conversation
//	drain_allowance              the agent has used their share of the queue for now
//	at_capacity                  the inbox's limit is reached
//	declined                     already offered in this lap; also overrides offered
//	excluded                     it was taken from the agent, and someone else is eligible
//	skipping                     the agent skips this turn
//
// Package rotation adds busier, for the least_open strategy. For fewest_given it becomes ahead.
//
// Most reasons do not depend on the conversation. MemberVerdict computes them and updateEligibility stores the
// verdict with the member, so that a turn does not have to evaluate every member. The type
// conversationRing computes the other reasons when a turn is taken, and all reasons for a conversation
// with a policy override.

// MemberVerdict returns a member's verdict under the team's policy and override.
func (s *State) MemberVerdict(team Team, agent Agent, m Member, override PolicyOverride) rotation.Verdict {
	presence := rotation.Judge(agent.Presence.Status, team.Rotation.AssignTo)
	switch {
	case agent.Suspended:
		return rotation.Suspended
	case agent.NotAdmitted:
		return rotation.NotAdmitted
	case agent.NotOnboarded:
		return rotation.NotOnboarded
	case presence != rotation.Eligible:
		return presence
	case agent.Removed && s.Has(feature.RemovedAgentUnavailable): // queues are served while the agent is being removed from teams
		return rotation.Unavailable
	case override.Shift != 0 && !s.IsOnShift(override.Shift, m.Agent):
		return rotation.OffShift
	case m.SettledMs != 0 && team.Rotation.AssignTo != rotation.AssignToAnyone:
		return rotation.Settling
	case s.HasOpenOffer(m.Agent):
		return rotation.Offered
	case s.isAtCapacity(team, m.Agent), override.FewerThan > 0 && s.OpenConversationLoad(LoadKey{Agent: m.Agent}) >= override.FewerThan:
		return rotation.AtCapacity
	case m.HasReachedRateLimit(s, team):
		return rotation.RateLimited
	case agent.WrapUpMs != 0:
		return rotation.WrapUp
	case m.Draining && m.Allowance == 0:
		return rotation.DrainAllowance
	default:
		return rotation.Eligible
	}
}

// DisplayVerdict returns the verdict to display: an eligible member with a planned skip is shown as
// skipping.
func (m Member) DisplayVerdict() rotation.Verdict {
	if m.Skips && m.Verdict == rotation.Eligible {
		return rotation.Skipping
	}
	return m.Verdict
}

// MemberVerdictFor is MemberVerdict for a conversation with a policy override. team must already have the
// override applied.
func (s *State) MemberVerdictFor(team Team, c *Conversation, m Member) rotation.Verdict {
	agent, _ := s.Agents.Get(m.Agent)
	return s.MemberVerdict(team, agent, m, c.PolicyOverride())
}

// VerdictUnderOverride returns m's verdict for c. team must already have c's override applied. As for
// a stored verdict, a rate limit lasts until its timer has fired, because that serves the queues in order.
func (s *State) VerdictUnderOverride(team Team, c *Conversation, m Member) rotation.Verdict {
	verdict := s.MemberVerdictFor(team, c, m)
	if verdict == rotation.Eligible && s.Has(feature.OverridesKeepOrder) && s.awaitsRateTimer(m) {
		return rotation.RateLimited
	}
	return verdict
}

// awaitsRateTimer reports whether m's rate limit has run out, but its timer has not fired yet.
func (s *State) awaitsRateTimer(m Member) bool {
	return m.RateMs != 0 && m.RateMs <= s.NowMs && s.Timers.Find(m.RateTimer()) != nil
}

package store

import (
	"cmp"
	"encoding/binary"
	"slices"

	"github.com/fxamacker/cbor/v2"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/rotation"
)

// Capacity limits an agent's open conversations overall, per team and per inbox. Invariant:
// automatic assignment never exceeds any of these limits. An agent at a limit is skipped as
// at_capacity, and queued conversations are assigned as soon as a slot is free. A person can
// exceed a limit, and gets a warning.
//
// Agent and team limits are part of the member's stored verdict. An inbox limit depends on the
// conversation, so it filters the ring as a demand does, but has no cursor of its own.

// AgentLimits is an agent's overall capacity. 0 means no limit.
type AgentLimits struct {
	Open        uint32 `cbor:"1,keyasint,omitempty"`
	BindsManual bool   `cbor:"2,keyasint,omitempty" since:"3"` // the agent cannot claim beyond any limit that applies to them
}

// A Capacity limits the open conversations per agent in one team or inbox.
type Capacity struct {
	Open   uint32       `cbor:"1,keyasint,omitempty"` // default for all agents; 0: no limit
	Agents []AgentLimit `cbor:"2,keyasint,omitempty"` // overrides of Open, sorted by agent; copy on write
}

// An AgentLimit is one agent's own limit.
type AgentLimit struct {
	_     struct{} `cbor:",toarray"`
	Agent AgentHandle
	Open  uint32
}

// LimitFor returns the agent's limit, or 0 for no limit.
func (c Capacity) LimitFor(agent AgentHandle) uint32 {
	at, own := slices.BinarySearchFunc(c.Agents, agent, func(l AgentLimit, agent AgentHandle) int { return cmp.Compare(l.Agent, agent) })
	if own {
		return c.Agents[at].Open
	}
	return c.Open
}

// HasLimits reports whether any limit is set.
func (c Capacity) HasLimits() bool { return c.Open > 0 || len(c.Agents) > 0 }

// Equal reports whether both values are the same.
func (c Capacity) Equal(other Capacity) bool {
	return c.Open == other.Open && slices.Equal(c.Agents, other.Agents)
}

// WithoutAgent returns the capacity without the agent's own limit.
func (c Capacity) WithoutAgent(agent AgentHandle) Capacity {
	c.Agents = NilIfEmpty(slices.DeleteFunc(slices.Clone(c.Agents), func(l AgentLimit) bool { return l.Agent == agent }))
	return c
}

// HasNoCapacityLimits reports whether no agent, team or inbox has a limit, which lets callers skip all
// capacity checks.
func (s *State) HasNoCapacityLimits() bool {
	return s.Agents.limited.Len() == 0 && s.Teams.Limited.Len() == 0 && s.Inboxes.Limited.Len() == 0
}

// CapacityLimit returns the limit on a share, or 0 for no limit. It reads no row if no row of that
// kind has a limit.
func (s *State) CapacityLimit(at LoadKey) uint32 {
	switch {
	case at.Inbox != 0:
		if s.Inboxes.Limited.Len() == 0 {
			return 0
		}
		inbox, _ := s.Inboxes.Get(at.Inbox)
		return inbox.Capacity.LimitFor(at.Agent)
	case at.Team != 0:
		if s.Teams.Limited.Len() == 0 {
			return 0
		}
		team, _ := s.Teams.Get(at.Team)
		return team.Capacity.LimitFor(at.Agent)
	case s.Agents.limited.Len() == 0:
		return 0
	default:
		agent, _ := s.Agents.Get(at.Agent)
		return agent.Limits.Open
	}
}

// IsLimitReached reports whether the load under the key has reached its limit.
func (s *State) IsLimitReached(at LoadKey) bool {
	limit := s.CapacityLimit(at)
	return limit > 0 && s.OpenConversationLoad(at) >= limit
}

// isAtCapacity reports whether the agent has reached their own limit or the team's, and the team's
// rotation respects capacity.
func (s *State) isAtCapacity(team Team, agent AgentHandle) bool {
	return !team.Rotation.IgnoreCapacity && (s.IsLimitReached(LoadKey{Agent: agent}) ||
		team.Handle != 0 && s.IsLimitReached(LoadKey{Agent: agent, Team: team.Handle}))
}

// IsRateLimited reports whether the rate limit prevents another assignment to a member. The stored
// verdict is not enough, because it may name another reason, such as being away.
func (s *State) IsRateLimited(m Member) bool {
	if s.Has(feature.Settling) && s.awaitsRateTimer(m) {
		return true
	}
	team, _ := s.Teams.Get(m.Team)
	return m.Verdict == rotation.RateLimited || s.offerReachesRateLimit(m) || s.Has(feature.RateLimitBehindVerdict) && m.HasReachedRateLimit(s, team)
}

// IsAtCapacityFor reports whether the agent has no free slot for c in a team.
func (s *State) IsAtCapacityFor(c *Conversation, handle TeamHandle, agent AgentHandle) bool {
	team, _ := s.Teams.Get(handle)
	team = c.PolicyOverride().ApplyTo(team)
	return s.isAtCapacity(team, agent) ||
		c.Inbox != 0 && !team.Rotation.IgnoreCapacity && s.IsLimitReached(LoadKey{Agent: agent, Inbox: c.Inbox})
}

// The rest of this file counts agents' open conversations and detects when they reach a limit. An open
// conversation counts for its assignee or the recipient of its offer, in its team and its inbox.
// Closed, snoozed and pending conversations do not count, nor do leads that close on assignment.
//
// Verdicts are recomputed only when a count crosses a limit, so agents below their limits cost
// nothing, however many teams they are in.

// A LoadKey is the agent, team and inbox that a conversation counts for. The zero value means that
// it does not count.
type LoadKey struct {
	Agent AgentHandle
	Team  TeamHandle
	Inbox InboxHandle
}

// LoadKey returns the key that c counts towards, or the zero key if it does not count.
func (c *Conversation) LoadKey() LoadKey {
	if c == nil || c.Status != StatusOpen || c.ClosesOnAssignment() {
		return LoadKey{}
	}
	agent := cmp.Or(c.Assignment.Assignee, c.Assignment.Offered)
	if agent == 0 {
		return LoadKey{}
	}
	return LoadKey{agent, c.Assignment.Team, c.Inbox}
}

// A handlePair is an agent and a team, or an agent and an inbox.
type handlePair uint64

// TeamKey returns the tally key of the agent's load in the team.
func (s LoadKey) TeamKey() handlePair { return handlePair(s.Agent)<<32 | handlePair(s.Team) }

// InboxKey returns the tally key of the agent's load in the inbox.
func (s LoadKey) InboxKey() handlePair { return handlePair(s.Agent)<<32 | handlePair(s.Inbox) }

// loadCounters counts agents' open conversations by team and by inbox, and tracks changes.
type loadCounters struct {
	team    Counter[handlePair, Conversation]
	inbox   Counter[handlePair, Conversation]
	Changes *loadChangeLog
}

// loadChangeLog lists the shares gained and lost since the last processLoadChanges. It is only recorded while
// an entry is applied.
type loadChangeLog struct {
	recording bool
	List      []LoadChange
	rows      *ChangeLog // see State.Changes
}

// A LoadChange is one conversation more or less under a key.
type LoadChange struct {
	LoadKey
	N int32 // 1 or -1
}

func newLoadCounters() loadCounters {
	return loadCounters{
		newCounter(func(c *Conversation) (handlePair, bool) {
			s := c.LoadKey()
			return s.TeamKey(), s.Agent != 0 && s.Team != 0
		}),
		newCounter(func(c *Conversation) (handlePair, bool) {
			s := c.LoadKey()
			return s.InboxKey(), s.Agent != 0
		}),
		&loadChangeLog{},
	}
}

func (s loadCounters) clone() loadCounters {
	return loadCounters{cloneCounter(s.team), cloneCounter(s.inbox), &loadChangeLog{}}
}

func (s loadCounters) reindex(old, row *Conversation) {
	s.team.reindex(old, row)
	s.inbox.reindex(old, row)
	lost, won := old.LoadKey(), row.LoadKey()
	if lost == won || !s.Changes.recording {
		return
	}
	if lost.Agent != 0 {
		s.Changes.List = append(s.Changes.List, LoadChange{lost, -1})
	}
	if won.Agent != 0 {
		s.Changes.List = append(s.Changes.List, LoadChange{won, 1})
	}
}

// StartRecording starts recording changes, and stop ends it. Apply calls both.
func (s loadCounters) StartRecording() {
	s.Changes.recording, s.Changes.List = true, s.Changes.List[:0]
}
func (s loadCounters) StopRecording() {
	s.Changes.recording, s.Changes.List = false, s.Changes.List[:0]
}

// OpenConversationLoad returns the agent's open conversations in the share's inbox or team, or overall if it
// has neither.
func (s *State) OpenConversationLoad(at LoadKey) uint32 {
	switch {
	case at.Inbox != 0:
		return s.Conversations.LoadCounters.inbox.Count(at.InboxKey())
	case at.Team != 0:
		return s.Conversations.LoadCounters.team.Count(at.TeamKey())
	default:
		return s.Conversations.Load.Count(at.Agent)
	}
}

// A RateLimit limits the automatic assignments to each member of a team, within a sliding window or, as
// a quota, per calendar period. The zero value means no limit.
type RateLimit struct {
	Limit    uint32         `cbor:"1,keyasint,omitempty"` // default for all members; 0: no limit
	WindowMs int64          `cbor:"2,keyasint,omitempty"`
	Period   CalendarPeriod `cbor:"110,keyasint,omitempty" since:"8"` // replaces WindowMs
	Agents   []AgentLimit   `cbor:"111,keyasint,omitempty" since:"8"` // overrides of Limit, as in Capacity
}

// LimitFor returns the agent's limit, or 0 for no limit.
func (r RateLimit) LimitFor(agent AgentHandle) uint32 {
	if len(r.Agents) == 0 {
		return r.Limit
	}
	return Capacity{r.Limit, r.Agents}.LimitFor(agent)
}

// HasLimits reports whether any member has a limit.
func (r RateLimit) HasLimits() bool { return r.Limit > 0 || len(r.Agents) > 0 }

// RateLimitedAssignments returns the times of m's assignments that count towards the team's rate limit now.
func (m Member) RateLimitedAssignments(s *State, team Team) AssignmentTimes {
	if team.Rate.Period == 0 {
		return assignmentTimesAfter(m.AssignmentTimes, s.NowMs-team.Rate.WindowMs)
	}
	fromMs, _ := team.Zone.PeriodBounds(team.Rate.Period, s.NowMs)
	return assignmentTimesAfter(m.AssignmentTimes, fromMs-1)
}

// RateLimitUsage returns how many of m's assignments count towards the team's rate limit now.
func (s *State) RateLimitUsage(team Team, m Member) uint32 {
	return uint32(len(m.RateLimitedAssignments(s, team)) / AssignmentTimeBytes)
}

// AssignmentTimes holds the times of a member's automatic assignments within the rate window, 8 bytes
// each, oldest first. It is a string so that rows are comparable.
type AssignmentTimes = cbor.ByteString

// AssignmentTimeBytes is the size of one time in AssignmentTimes.
const AssignmentTimeBytes = 8

// AssignmentTimeAt returns the i-th time of g.
func AssignmentTimeAt(g AssignmentTimes, i int) (ms int64) {
	return int64(binary.BigEndian.Uint64([]byte(g[i*AssignmentTimeBytes : (i+1)*AssignmentTimeBytes])))
}

// assignmentTimesAfter returns the times after ms.
func assignmentTimesAfter(g AssignmentTimes, ms int64) AssignmentTimes {
	for len(g) > 0 && AssignmentTimeAt(g, 0) <= ms {
		g = g[AssignmentTimeBytes:]
	}
	return g
}

// HasReachedRateLimit reports whether the member has reached the team's rate limit.
func (m Member) HasReachedRateLimit(s *State, team Team) bool {
	limit := team.Rate.LimitFor(m.Agent)
	return limit > 0 && s.RateLimitUsage(team, m) >= limit
}

// RateTimer returns the timer at which the member's rate limit is evaluated again.
func (m Member) RateTimer() Timer {
	return Timer{DueMs: m.RateMs, Kind: TimerRate, Team: m.Team, Agent: m.Agent}
}

// UsesQuota reports whether a decision that gives a conversation a new assignee counts towards their rate limit.
func (d Decision) UsesQuota() bool {
	return d.IsAutomatic() || slices.Contains(d.Notes, ClaimUsesQuota)
}

// IsAutomatic reports whether a decision counts as an automatic assignment. Assignments to a bot,
// and those caused by changing a contact's owner, do not.
func (d Decision) IsAutomatic() bool {
	switch d.Kind {
	case DecidedRotation, DecidedLeastOpen, DecidedLastAssignee, DecidedDefaultAssignee, DecidedRule, DecidedFallback, DecidedOffer, DecidedEscalation, DecidedWriter, DecidedDeputy,
		DecidedAccountOwner:
		return true
	case DecidedOwner:
		return d.Trigger != ContactChanged
	default:
		return false
	}
}

// MemberLoad returns a member's open conversations and the limit on them, either in the team or
// overall, whichever leaves fewer free slots. If there is no limit, it returns the overall count
// and 0.
func (s *State) MemberLoad(team TeamHandle, agent AgentHandle) (open, limit uint32) {
	overall, inTeam := LoadKey{Agent: agent}, LoadKey{Agent: agent, Team: team}
	open, limit = s.OpenConversationLoad(overall), s.CapacityLimit(overall)
	if teamOpen, teamLimit := s.OpenConversationLoad(inTeam), s.CapacityLimit(inTeam); teamLimit != 0 && (limit == 0 || teamLimit+open < limit+teamOpen) {
		return teamOpen, teamLimit
	}
	return open, limit
}

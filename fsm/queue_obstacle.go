package fsm

import (
	"cmp"
	"math/bits"
	"slices"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/rotation"
)

// A QueueObstacle is what keeps every member from a queued conversation. A greater value is more serious.
type QueueObstacle uint8

// Obstacles of a queue.
const (
	NoObstacle       QueueObstacle = iota // a member is only pausing, as for the drain limit or an offer
	AtAgentLimit                          // the members who could take it have reached their own capacity
	AtTeamLimit                           // one of them has reached the team's capacity, rate limit or quota
	AtInboxLimit                          // one of them has reached only the inbox's capacity
	NoMatchingMember                      // members are at work, but they lack a skill, language, region or access
	NoMemberAtWork
)

// A QueueDiagnosis says why an inbox's conversations wait in a team's queue. Those with the obstacle NoMatchingMember are
// called unmatched. They are counted separately, because no free slot will serve them.
type QueueDiagnosis struct {
	Unmatched        []store.ConversationHandle
	UnmatchedSinceMs int64
	Obstacle         QueueObstacle // the most serious one of the others
	OthersSinceMs    int64         // 0: there are none

	unmatchedHeads []*store.Conversation
}

// DiagnoseQueue returns the diagnosis for each inbox that has conversations in a team's queue. It reads one conversation for
// each combination of requirements.
func DiagnoseQueue(s *store.State, team store.Team) map[store.InboxHandle]QueueDiagnosis {
	diagnoses := map[store.InboxHandle]QueueDiagnosis{}
	search := newObstacleSearch(s, team)
	for head := range store.QueueLineHeads(s.Conversations.Lines, team.Handle) {
		c := s.Conversations.Find(head.Handle)
		w, _ := s.Conversations.PossibleWait(c)
		d := diagnoses[w.Inbox]
		if obstacle := search.findObstacle(c); obstacle == NoMatchingMember {
			d.Unmatched = appendLine(d.Unmatched, s, head)
			d.unmatchedHeads = append(d.unmatchedHeads, c)
			d.UnmatchedSinceMs = min(w.SinceMs, cmp.Or(d.UnmatchedSinceMs, w.SinceMs))
		} else {
			d.Obstacle = max(d.Obstacle, obstacle)
			d.OthersSinceMs = min(w.SinceMs, cmp.Or(d.OthersSinceMs, w.SinceMs))
		}
		diagnoses[w.Inbox] = d
	}
	return diagnoses
}

func appendLine(handles []store.ConversationHandle, s *store.State, head store.QueueLineKey) []store.ConversationHandle {
	for key := range s.Conversations.Lines.From(head) {
		if key.Team != head.Team || key.QueueLine != head.QueueLine {
			break
		}
		handles = append(handles, key.Handle)
	}
	return handles
}

// NewUnmatchedTest returns a test of whether a conversation of s is unmatched. The test diagnoses each team's queue once, and is
// for one goroutine.
func NewUnmatchedTest(s *store.State) func(*store.Conversation) bool {
	isDiagnosed, isUnmatched := map[store.TeamHandle]bool{}, map[store.ConversationHandle]bool{}
	return func(c *store.Conversation) bool {
		if team := c.Assignment.Team; c.Assignment.State == store.StateWaiting && !isDiagnosed[team] {
			isDiagnosed[team] = true
			for _, d := range DiagnoseQueue(s, *s.Teams.Find(team)) { //tidy:ordered it only fills a set
				for _, handle := range d.Unmatched {
					isUnmatched[handle] = true
				}
			}
		}
		return isUnmatched[c.Handle]
	}
}

// maxComparedLimits limits the members whose limits a diagnosis compares. After that, the first matching member speaks for a
// line. That can change which limit is named, but never who is unmatched.
const maxComparedLimits = 16_384

// An obstacleSearch diagnoses the lines of one queue. Thousands of lines combine a few dozen languages, regions and skills, so it
// tests the members once for each of those, and then visits only the members who have all that a line needs.
type obstacleSearch struct {
	state          *store.State
	team           store.Team
	seats          []rotation.Seat
	all, atWork    seatSet
	byNeed         map[[2]string]seatSet // by name and value
	comparedLimits int
}

// A seatSet has one bit for each of obstacleSearch.seats.
type seatSet []uint64

func newObstacleSearch(s *store.State, team store.Team) *obstacleSearch {
	o := &obstacleSearch{state: s, team: team, byNeed: map[[2]string]seatSet{}}
	o.seats = slices.Collect(s.Members.Ring(team.Handle).After(rotation.Key{}))
	o.all = o.selectSeats(func(rotation.Seat) bool { return true })
	o.atWork = o.selectSeats(func(seat rotation.Seat) bool { return !seat.Verdict.IsAbsent() })
	return o
}

func (o *obstacleSearch) selectSeats(accepts func(rotation.Seat) bool) seatSet {
	set := make(seatSet, len(o.seats)/64+1)
	for i, seat := range o.seats {
		if accepts(seat) {
			set[i/64] |= 1 << (i % 64)
		}
	}
	return set
}

// findCandidates returns a set that includes every member who could take c but for a limit or a pause.
func (o *obstacleSearch) findCandidates(c *store.Conversation, criteria assigneeCriteria) seatSet {
	candidates := slices.Clone(o.atWork)
	if c.PolicyOverride() != (store.PolicyOverride{}) { // it can admit absent members
		copy(candidates, o.all)
	}
	for _, need := range criteria.needs {
		if need.Verdict != rotation.Requirement || need.Name == "not" { // these depend on more than their value, or rule out one member
			continue
		}
		key := [2]string{need.Name, need.Value}
		if o.byNeed[key] == nil {
			o.byNeed[key] = o.selectSeats(func(seat rotation.Seat) bool { return need.Met(o.state.Agents.Find(store.AgentHandle(seat.Agent))) })
		}
		for i, word := range o.byNeed[key] {
			candidates[i] &= word
		}
	}
	return candidates
}

func (o *obstacleSearch) findObstacle(c *store.Conversation) QueueObstacle {
	ring := conversationRing{c: c, criteria: assigneeCriteriaOf(o.state, o.team.Handle, c)}
	if override := c.PolicyOverride(); override != (store.PolicyOverride{}) {
		ring.overrideVerdict = overrideVerdictFunc(o.state, override.ApplyTo(o.team), c)
	}
	limit := NoObstacle
	for i, word := range o.findCandidates(c, ring.criteria) {
		for ; word != 0 && (limit == NoObstacle || o.comparedLimits < maxComparedLimits); word &= word - 1 {
			seat := o.seats[64*i+bits.TrailingZeros64(word)]
			switch verdict := ring.verdict(seat); {
			case verdict == rotation.AtCapacity, verdict == rotation.RateLimited:
				o.comparedLimits++
				limit = max(limit, findReachedLimit(o.state, o.team.Handle, c, store.AgentHandle(seat.Agent)))
			case verdict.IsPresent(), verdict == rotation.Declined, verdict == rotation.Settling:
				return NoObstacle
			}
		}
	}
	switch {
	case limit != NoObstacle:
		return limit
	case slices.Max(o.atWork) != 0:
		return NoMatchingMember
	default:
		return NoMemberAtWork
	}
}

func findReachedLimit(s *store.State, team store.TeamHandle, c *store.Conversation, agent store.AgentHandle) QueueObstacle {
	switch verdict := s.Members.LookupRef(team, agent).Verdict; {
	case verdict == rotation.Eligible && c.Inbox != 0 && s.IsLimitReached(store.LoadKey{Agent: agent, Inbox: c.Inbox}):
		return AtInboxLimit
	case verdict == rotation.RateLimited, s.IsLimitReached(store.LoadKey{Agent: agent, Team: team}):
		return AtTeamLimit
	default:
		return AtAgentLimit
	}
}

// A Mismatch says why no member who is at work can take a queued conversation.
type Mismatch struct {
	// Needs holds the requirements that none of them meets or, if only the combination is unmet, those that some of them
	// miss. A need is named language, region, skill or not, or access or members for a list of the inbox in its value, or
	// shift for a schedule.
	Needs []store.RequirementPart
	// Absent holds the members who meet every need, but are not at work.
	Absent []store.AgentHandle
}

// maxExplainedLines limits the combinations of requirements that FindMismatch explains.
const maxExplainedLines = 8

// FindMismatch explains the unmatched conversations. A need or a member can be listed more than once.
func (d QueueDiagnosis) FindMismatch(s *store.State) (all Mismatch) {
	for _, c := range d.unmatchedHeads[:min(len(d.unmatchedHeads), maxExplainedLines)] {
		mismatch := explainMismatch(s, c.Assignment.Team, listNeeds(s, c.Assignment.Team, c))
		all.Needs = append(all.Needs, mismatch.Needs...)
		all.Absent = append(all.Absent, mismatch.Absent...)
	}
	return all
}

// listNeeds returns everything that c asks of a member, with one need for each list of its inbox.
func listNeeds(s *store.State, team store.TeamHandle, c *store.Conversation) (needs []store.RequirementPart) {
	for _, need := range assigneeCriteriaOf(s, team, c).needs {
		if need.Verdict != rotation.NoAccess {
			needs = append(needs, need)
			continue
		}
		inbox, _ := s.Inboxes.ByID(store.InboxID(need.Value))
		hasAccess := func(agent *store.Agent) bool { return s.AgentHasAccess(inbox, agent.Handle) }
		isTicked := func(agent *store.Agent) bool { return need.Met(agent) || !hasAccess(agent) }
		needs = append(needs, store.RequirementPart{Name: "access", Value: need.Value, Met: hasAccess})
		needs = append(needs, store.RequirementPart{Name: "members", Value: need.Value, Met: isTicked})
	}
	if schedule := c.PolicyOverride().Shift; schedule != 0 {
		isOnShift := func(agent *store.Agent) bool { return s.IsOnShift(schedule, agent.Handle) }
		needs = append(needs, store.RequirementPart{Name: "shift", Value: string(s.Schedules.IDOf(schedule)), Met: isOnShift})
	}
	return needs
}

func explainMismatch(s *store.State, team store.TeamHandle, needs []store.RequirementPart) (mismatch Mismatch) {
	var atWork []*store.Agent
	for _, m := range s.MembersOf(team) {
		agent := s.Agents.Find(m.Agent)
		if slices.ContainsFunc(needs, func(need store.RequirementPart) bool { return !need.Met(agent) }) {
			if !m.Verdict.IsAbsent() {
				atWork = append(atWork, agent)
			}
		} else {
			mismatch.Absent = append(mismatch.Absent, m.Agent)
		}
	}
	var missedBySome []store.RequirementPart
	for _, need := range needs {
		switch missing := slices.DeleteFunc(slices.Clone(atWork), need.Met); len(missing) {
		case 0:
		case len(atWork):
			mismatch.Needs = append(mismatch.Needs, need)
		default:
			missedBySome = append(missedBySome, need)
		}
	}
	if mismatch.Needs == nil {
		mismatch.Needs = missedBySome
	}
	return mismatch
}

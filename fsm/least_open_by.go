package fsm

// A LeastOpenBy selects which of an agent's open conversations the least_open strategy counts.
type LeastOpenBy uint8

const (
	LeastOpenOverall LeastOpenBy = iota // all of them
	LeastOpenByTeam                     // those in the team
	LeastOpenByInbox                    // those in the conversation's inbox
)

var leastOpenBys = []string{"overall", "team", "inbox"}

func (b LeastOpenBy) String() string { return nameOf(leastOpenBys, int(b)) }

// picksLowest reports whether the strategy picks the member with the lowest score; see scoreBy.
func (s Strategy) picksLowest() bool { return s == LeastOpen || s == FewestGiven }

// scoreBy returns a function that gives an agent's level under fewest_given, and otherwise their
// open conversations as the team's LeastOpenBy specifies.
func scoreBy(s *State, team Team, inbox InboxHandle) func(agent uint32) uint32 {
	if team.Rotation.Strategy == FewestGiven {
		return levelsOf(s, team)
	}
	at := share{}
	switch team.Rotation.LeastOpenBy {
	case LeastOpenByTeam:
		at.team = team.Handle
	case LeastOpenByInbox:
		at.inbox = inbox
	default:
	}
	return func(agent uint32) uint32 {
		at.agent = AgentHandle(agent)
		return loadOf(s, at)
	}
}

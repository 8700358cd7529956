package verify

import (
	"cmp"
	"maps"
	"slices"
)

// AgentCounts is what the events say that one agent got in one team, for comparison with the cluster's
// reports. Its JSON names are stable.
type AgentCounts struct {
	Team        string         `json:"team"`
	Agent       string         `json:"agent"`
	Turns       int            `json:"turns"`        // without those that were refunded
	Skipped     map[string]int `json:"skipped"`      // by skip reason
	WithoutTurn map[string]int `json:"without_turn"` // assignments that used no turn, by the kind of decision
}

// An agentCounter collects the AgentCounts of a history. Its zero value is ready to use.
type agentCounter struct {
	first EventID
	rows  map[[2]string]*AgentCounts // by team and agent
}

func (c *agentCounter) add(e *Event) {
	if c.rows == nil {
		c.rows = map[[2]string]*AgentCounts{}
		c.first, _ = ParseEventID(e.ID)
	}
	team, d := e.Data.Team, e.Data.Decision
	switch {
	case team == "":
	case e.Type == "turn.refunded":
		if turn, _ := ParseEventID(e.Data.Refunds); turn.Compare(c.first) >= 0 { // an earlier turn was never counted
			c.countsFor(team, e.Data.Agent).Turns--
		}
	case e.Type == "turn.credit_cancelled" && e.Data.Conversation != "": // junk was undone
		if turn, _ := ParseEventID(e.Data.Refunds); turn.Compare(c.first) >= 0 {
			c.countsFor(team, e.Data.Agent).Turns++
		}
	case e.Type == "offer.declined", e.Type == "offer.timed_out":
		c.countsFor(team, e.Data.Agent).Skipped["declined"]++
	case d == nil:
	case d.ConsumedTurn || d.OfferedTo != "":
		for _, skip := range d.Skipped {
			c.countsFor(team, skip.Agent).Skipped[skip.Reason]++
		}
		if d.ConsumedTurn {
			c.countsFor(team, d.Assignee).Turns++
		}
	case d.Assignee == "" || d.Kind == "bot":
	case d.Assignee != d.PreviousAssignee || d.Kind == "account_owner":
		c.countsFor(team, d.Assignee).WithoutTurn[d.Kind]++
	}
}

func (c *agentCounter) countsFor(team, agent string) *AgentCounts {
	key := [2]string{team, agent}
	if c.rows[key] == nil {
		c.rows[key] = &AgentCounts{Team: team, Agent: agent, Skipped: map[string]int{}, WithoutTurn: map[string]int{}}
	}
	return c.rows[key]
}

func (c *agentCounter) sorted() []*AgentCounts {
	list := slices.AppendSeq([]*AgentCounts{}, maps.Values(c.rows))
	slices.SortFunc(list, func(a, b *AgentCounts) int {
		return cmp.Or(cmp.Compare(a.Team, b.Team), cmp.Compare(a.Agent, b.Agent))
	})
	return list
}

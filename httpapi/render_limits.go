package httpapi

import "github.com/rondohq/rondo/fsm/store"

// A limitsView is an agent's capacity limits.
type limitsView struct {
	Open *uint32 `json:"open"` // The maximum number of open conversations in total; null for no limit.
	// Whether the agent's limits also stop them from claiming more. Supervisors can still assign
	// more.
	BindsPeople bool `json:"binds_people"`
}

// A capacityView is the number of open conversations in a team or inbox at which an agent gets
// no more automatically. A manual assignment can exceed it, with a warning.
type capacityView struct {
	Open   *uint32           `json:"open"`   // The limit per agent; null for no limit.
	Agents map[string]uint32 `json:"agents"` // Overrides of `open`, by agent id.
}

// teamLimits are a team's limits per member.
type teamLimits struct {
	// The number of open conversations from this team at which an agent gets no more
	// automatically. A manual assignment can exceed it, with a warning.
	Capacity capacityView `json:"capacity"`
	// The rate limit or quota on automatic assignments per member; null for no limit.
	Rate *rateView `json:"rate"`
	// How long an agent gets no automatic assignments after one of their conversations in this team is closed.
	WrapUpSeconds int64 `json:"wrap_up_seconds"`
	// The time zone in which the periods of `rate` and of the `fewest_given` strategy begin; null for UTC.
	TimeZone *string `json:"time_zone"`
}

// A rateView is a limit on the automatic assignments that one member gets within a sliding
// window or a calendar period.
type rateView struct {
	Limit         uint32            `json:"limit"`            // The number of conversations, from 1 to 1000; 0 if only `agents` have a limit.
	WindowSeconds int64             `json:"window_seconds"`   // The length of the sliding window, up to 31 days; 0 for a quota.
	Period        string            `json:"period,omitempty"` // The calendar period of a quota. Omitted for a sliding window.
	Agents        map[string]uint32 `json:"agents,omitempty"` // Overrides of `limit`, by agent id. Omitted if there are none.
}

// A teamMemberView is an agent, or a group that stands for all its members.
type teamMemberView struct {
	Agent *string `json:"agent"` // The agent's id; null for a group.
	Group *string `json:"group"` // The group's id; null for an agent.
	// The member's turns per round of a `weighted` rotation, from 1 to 100. While the same
	// members are eligible, each gets exactly their weight in any run of turns as long as the
	// sum of the weights.
	Weight uint32 `json:"weight"`
}

func viewLimits(l store.Limits) limitsView { return limitsView{limitOrNull(l.Open), l.BindsPeople} }

func limitOrNull(n uint32) *uint32 {
	if n == 0 {
		return nil
	}
	return &n
}

func viewCapacity(v *store.State, c store.Capacity) capacityView {
	view := capacityView{Open: limitOrNull(c.Open), Agents: map[string]uint32{}}
	for _, l := range c.Agents {
		if name := agentName(v, l.Agent); name != nil {
			view.Agents[*name] = l.Open
		}
	}
	return view
}

func viewTeamLimits(v *store.State, row store.Team) teamLimits {
	view := teamLimits{Capacity: viewCapacity(v, row.Capacity), WrapUpSeconds: row.WrapUpMs / 1000}
	if r := row.Rate; r.Limits() {
		view.Rate = &rateView{r.Limit, r.WindowMs / 1000, r.Period.String(), viewCapacity(v, store.Capacity{Agents: r.Agents}).Agents}
	}
	if row.Zone != nil {
		view.TimeZone = &row.Zone.Name
	}
	return view
}

func viewTeamMembers(v *store.State, row store.Team, roster store.Roster) []teamMemberView {
	list := make([]teamMemberView, 0, len(roster))
	for i, p := range viewRoster(v, roster) {
		list = append(list, teamMemberView{p.Agent, p.Group, row.WeightOf(roster[i])})
	}
	return list
}

package render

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

// A rateView is a limit on the automatic assignments that one member gets within a sliding
// window or a calendar period.
type rateView struct {
	Limit         uint32            `json:"limit"`            // The number of conversations, from 1 to 1000; 0 if only `agents` have a limit.
	WindowSeconds int64             `json:"window_seconds"`   // The length of the sliding window, up to 31 days; 0 for a quota.
	Period        string            `json:"period,omitempty"` // The calendar period of a quota. Omitted for a sliding window.
	Agents        map[string]uint32 `json:"agents,omitempty"` // Overrides of `limit`, by agent id. Omitted if there are none.
}

func viewLimits(l store.AgentLimits) limitsView {
	return limitsView{limitOrNull(l.Open), l.BindsManual}
}

func viewCapacity(v *store.State, c store.Capacity) capacityView {
	view := capacityView{Open: limitOrNull(c.Open), Agents: map[string]uint32{}}
	for _, l := range c.Agents {
		if name := AgentIDOrNull(v, l.Agent); name != nil {
			view.Agents[*name] = l.Open
		}
	}
	return view
}

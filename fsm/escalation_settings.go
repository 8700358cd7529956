package fsm

import (
	"fmt"
	"strings"

	"github.com/rondohq/rondo/fsm/store"
)

// Limits of escalations. No one could react in less than MinEscalationSeconds. The longest delay
// is MaxSeconds.
const (
	MaxEscalations       = 10
	MinEscalationSeconds = 5
)

// EscalationSettings is one escalation step: an action that a team takes when a conversation has
// waited too long.
//
// It is the input form of EscalationStep.
type EscalationSettings struct {
	// The condition to time. `waiting`: the conversation is queued. `no_acceptance`: no one
	// accepts the offer, or the assignee neither reads nor replies. `no_first_reply`: it is
	// assigned and the customer has never had a reply. `no_reply`: it is assigned and the customer
	// is waiting for a reply. Required.
	When string `json:"when" cbor:"1,keyasint"`
	// How long the condition must last, from 5 seconds to 30 days. Time before the team or the
	// assignee received the conversation, or before a person's last decision about it, does not
	// count. A move by `next` or `agent` does not restart the time of a `supervisors` step.
	AfterSeconds uint32 `json:"after_seconds" cbor:"2,keyasint"`
	// The action. `next` assigns the conversation to the next agent in the rotation who has not
	// been tried, or leaves it in place if no one else is eligible; it is not allowed with
	// `waiting`. Where replies are reported, it runs again for each silent assignee, and notifies
	// the supervisors after three moves. `team` moves it to another team's queue, keeping its age.
	// `supervisors` notifies the supervisors. `priority` raises its priority. `agent` assigns it to
	// one agent, unless that agent is at capacity. Required.
	Do string `json:"do" cbor:"3,keyasint"`
	// The id of another team. Required if `do` is `team`, and not allowed otherwise.
	Team store.TeamID `json:"team" cbor:"4,keyasint,omitempty"`
	// The id of an agent. Required if `do` is `agent`, and not allowed otherwise.
	Agent store.AgentID `json:"agent" cbor:"5,keyasint,omitempty"`
	// The new priority, from 1 to 9. A priority is never lowered. Required if `do` is `priority`,
	// and not allowed otherwise.
	Priority *uint8 `json:"priority" cbor:"6,keyasint,omitempty"`
	// Whether the step applies only to the first assignment since the conversation was opened, so
	// that later assignees are left to reply. Not allowed with `waiting`. The default is false.
	OnlyFirst bool `json:"only_first" cbor:"7,keyasint,omitempty"`

	// Which time counts: `inbox` (the default) for the inbox's office hours, `always`, or the id
	// of a schedule for the time that it is open. The clock stops while the schedule is closed and
	// resumes when it opens. In an inbox without office hours, `inbox` counts all time.
	Hours string `json:"hours" cbor:"8,keyasint,omitempty" since:"3"`
}

func checkEscalations(c *store.Validator, own store.TeamID, list []EscalationSettings) {
	if len(list) > MaxEscalations {
		c.Add("/escalations", "too_many", "%d items, but at most %d are allowed", len(list), MaxEscalations)
		return
	}
	for i, one := range list {
		one.check(c, fmt.Sprintf("/escalations/%d", i), own)
	}
}

func (f EscalationSettings) check(c *store.Validator, at string, own store.TeamID) {
	checkRequiredEnum(c, at+"/when", f.When, store.EscalationTriggerNames)
	checkRequiredEnum(c, at+"/do", f.Do, store.EscalationActionNames)
	c.CheckSeconds(at+"/after_seconds", &f.AfterSeconds, MinEscalationSeconds)
	if f.Hours != "" {
		c.CheckID(at+"/hours", f.Hours)
	}
	waits := f.When == store.WhenWaiting.String()
	if waits && f.Do == store.EscalateNext.String() {
		c.Add(at+"/do", "unexpected", "a queued conversation already goes to the next eligible agent; escalate to a team or an agent, or raise the priority")
	}
	if waits && f.OnlyFirst {
		c.Add(at+"/only_first", "unexpected", `only applies to assigned conversations, so it is not allowed with "when":"waiting"; omit it`)
	}
	switch {
	case f.Do == store.EscalateToTeam.String():
		c.CheckID(at+"/team", string(f.Team))
		if f.Team == own && own != "" {
			c.Add(at+"/team", "same", `a team cannot escalate to itself; specify another team, or use "do":"next"`)
		}
	case f.Team != "":
		c.Add(at+"/team", "unexpected", `only allowed with "do":"team"`)
	}
	switch {
	case f.Do == store.EscalateToAgent.String():
		c.CheckID(at+"/agent", string(f.Agent))
	case f.Agent != "":
		c.Add(at+"/agent", "unexpected", `only allowed with "do":"agent"`)
	}
	switch {
	case f.Do != store.EscalatePriority.String():
		if f.Priority != nil {
			c.Add(at+"/priority", "unexpected", `only allowed with "do":"priority"`)
		}
	case f.Priority == nil || *f.Priority < 1 || *f.Priority > store.MaxPriority:
		c.Add(at+"/priority", "out_of_range", "the new priority is required and must be from 1 to %d", store.MaxPriority)
	}
}

// checkRequiredEnum is like OneOf, for a field without a default.
func checkRequiredEnum(c *store.Validator, pointer, value string, allowed []string) {
	if value == "" {
		c.Add(pointer, "required", "one of these values is required: %s", strings.Join(allowed, ", "))
		return
	}
	c.CheckOneOf(pointer, value, allowed...)
}

func resolveEscalations(s *store.State, c *store.Validator, list []EscalationSettings) (rows []store.EscalationStep) {
	for i, one := range list {
		at := fmt.Sprintf("/escalations/%d", i)
		agent, ok := s.Agents.ByID(one.Agent)
		if !ok && one.Agent != "" {
			c.Add(at+"/agent", "unknown_agent", "there is no agent %q; create it first", one.Agent)
		}
		team, ok := s.Teams.ByID(one.Team)
		if !ok && one.Team != "" {
			c.Add(at+"/team", "unknown_team", "there is no team %q; create it first", one.Team)
		}
		clock, ok := s.ClockByName(one.Hours)
		if !ok {
			c.Add(at+"/hours", "unknown_schedule", "there is no schedule %q; create it first", one.Hours)
		}
		when, _ := store.EnumValue(store.EscalationTriggerNames, one.When)
		do, _ := store.EnumValue(store.EscalationActionNames, one.Do)
		row := store.EscalationStep{When: store.EscalationTrigger(when), AfterMs: int64(one.AfterSeconds) * 1000, Do: store.EscalationAction(do), Team: team.Handle, Agent: agent.Handle, Priority: 0, OnlyFirst: one.OnlyFirst, Clock: clock}
		if one.Priority != nil {
			row.Priority = *one.Priority
		}
		rows = append(rows, row)
	}
	return rows
}

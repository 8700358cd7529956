package render

import "github.com/rondohq/rondo/fsm/store"

// A baselineView is one part of a baseline: the state of routing, from which later decisions can be
// recomputed. The parts list the groups, inboxes, agents, unclosed conversations and teams, in that
// order and each in order of creation. Times are in Unix milliseconds. Empty fields are omitted.
type baselineView struct {
	First         bool                   `json:"first,omitempty"`         // Whether this part starts a baseline.
	Last          bool                   `json:"last,omitempty"`          // Whether this part completes it.
	Groups        []baselineResource     `json:"groups,omitempty"`        // The groups in this part.
	Inboxes       []baselineResource     `json:"inboxes,omitempty"`       // The inboxes in this part.
	Agents        []baselineAgent        `json:"agents,omitempty"`        // The agents in this part.
	Conversations []baselineConversation `json:"conversations,omitempty"` // The conversations in this part.
	Teams         []baselineTeam         `json:"teams,omitempty"`         // The teams in this part.

	WrappingUp []store.AgentID `json:"wrapping_up,omitempty"` // The agents in this part who are in wrap-up.
	Totals     []baselineTotal `json:"totals,omitempty"`      // The totals and pending corrections of these teams' members.

	Absences []baselineAbsence `json:"absences,omitempty"` // These teams' former members, and members who have missed a turn.
}

// A baselineAbsence is a member who has missed a turn during their absence, or a former member with
// the counts that apply if they rejoin.
type baselineAbsence struct {
	Team store.TeamID `json:"team"` // The team's id.
	baselineMember
	LeftMs int64  `json:"left_ms,omitempty"` // When the agent left the team. Omitted for a member.
	FromMs int64  `json:"from_ms,omitempty"` // The start of the period that `level` belongs to.
	Level  uint32 `json:"level,omitempty"`   // The agent's level under `fewest_given`.
	Debits uint32 `json:"debits,omitempty"`  // The planned skips.
}

// A baselineTotal is a member's level under `fewest_given`, and their pending corrections.
type baselineTotal struct {
	Team      store.TeamID  `json:"team"`                 // The team's id.
	Agent     store.AgentID `json:"agent"`                // The agent's id.
	FromMs    int64         `json:"from_ms,omitempty"`    // The start of the period that `level` belongs to.
	Level     uint32        `json:"level,omitempty"`      // The member's level, before `max_catch_up` is applied.
	MoreSkips uint8         `json:"more_skips,omitempty"` // The planned skips after the first.
	// For each of the member's `credits`, the turns left if a supervisor credited them, and otherwise 0.
	Credited []uint32 `json:"credited,omitempty"`
}

// A baselineResource is a resource and its routing configuration.
type baselineResource struct {
	ID            string              `json:"id"` // The resource's id.
	Configuration *eventConfiguration `json:"configuration,omitempty"`
}

// A baselineAgent is an agent's configuration and presence.
type baselineAgent struct {
	baselineResource
	Status  string `json:"status"`   // The agent's presence status.
	SinceMs int64  `json:"since_ms"` // When the status last changed.
}

// A baselineConversation is the routing state of a conversation.
type baselineConversation struct {
	ID    *string `json:"id"`              // The conversation's id.
	Inbox *string `json:"inbox,omitempty"` // The id of its inbox.
	Team  *string `json:"team,omitempty"`  // The id of its team.
	eventRouting
	Assignee  store.AgentID   `json:"assignee,omitempty"`    // The id of its assignee.
	OfferedTo store.AgentID   `json:"offered_to,omitempty"`  // The recipient of its open offer.
	TakenFrom store.AgentID   `json:"taken_from,omitempty"`  // The agent who gets it only if no one else is eligible.
	Declined  []store.AgentID `json:"declined,omitempty"`    // The agents who did not accept it in this lap of offers.
	Tried     []store.AgentID `json:"tried,omitempty"`       // The agents from whom an escalation took it.
	NextLapMs int64           `json:"next_lap_ms,omitempty"` // When the next lap of offers starts.
}

// A baselineTeam is a team's configuration and the state of its rotation.
type baselineTeam struct {
	baselineResource
	Partial    bool             `json:"partial,omitempty"`    // Whether rate windows, cursors and credits were left out for their size.
	Restricted bool             `json:"restricted,omitempty"` // Whether a conversation with a restriction has taken a turn.
	Members    []baselineMember `json:"members,omitempty"`    // The members, in the order of the ring.
	Cursors    []baselineCursor `json:"cursors,omitempty"`    // The rings that have had a turn.
	Credits    []baselineCredit `json:"credits,omitempty"`    // The members who go first once, oldest first.
}

// A baselineMember is the state of a member of a team.
type baselineMember struct {
	Agent      store.AgentID `json:"agent"`                 // The agent's id.
	Skips      bool          `json:"skips,omitempty"`       // Whether the member has a planned skip.
	WasPresent bool          `json:"was_present,omitempty"` // Whether becoming available counts as a return.
	Draining   bool          `json:"draining,omitempty"`    // Whether the drain limit applies.
	Allowance  uint32        `json:"allowance,omitempty"`   // How many queued conversations the drain limit still allows.
	RefillMs   int64         `json:"refill_ms,omitempty"`   // When the drain limit allows one more.
	LastTurn   string        `json:"last_turn,omitempty"`   // An event id that orders members by their latest turn.
	ChargedMs  []int64       `json:"charged_ms,omitempty"`  // The times of the assignments that count towards the rate limit.
}

// A baselineCursor is the position of the last turn in a ring, or the balances of a shared ring.
type baselineCursor struct {
	Inbox       *string                 `json:"inbox,omitempty"`       // The id of the inbox, if the team has a ring per inbox.
	Restriction string                  `json:"restriction,omitempty"` // The ring's restriction, or `*` for the shared ring.
	Agent       store.AgentID           `json:"agent,omitempty"`       // The agent who took the last turn.
	Before      uint32                  `json:"before,omitempty"`      // The number of members before the cursor.
	Seated      bool                    `json:"seated,omitempty"`      // Whether the agent is still at that place.
	Slot        uint32                  `json:"slot,omitempty"`        // In a weighted ring, which of the agent's turns it was, from 0.
	Slots       uint32                  `json:"slots,omitempty"`       // In a weighted ring, the agent's weight at that turn.
	Balances    map[store.AgentID]int64 `json:"balances,omitempty"`    // In the shared ring, each agent's balance. A turn costs 720720 * 2^20.
}

// A baselineCredit lets a member go first once.
type baselineCredit struct {
	Agent       store.AgentID `json:"agent"`                 // The agent's id.
	Seq         uint64        `json:"seq"`                   // The `seq` at which it was earned.
	ExpiresMs   int64         `json:"expires_ms"`            // When it expires.
	Refund      bool          `json:"refund,omitempty"`      // Whether it is a refunded turn, which applies in one ring.
	Offered     bool          `json:"offered,omitempty"`     // Whether the agent's open offer was made on it.
	Inbox       *string       `json:"inbox,omitempty"`       // The inbox of that ring.
	Restriction string        `json:"restriction,omitempty"` // The restriction of that ring.
}

func viewBaseline(v *store.State, rec store.Record) *baselineView {
	b := rec.Baseline
	if b == nil {
		return nil
	}
	resource := func(resourceKind store.ResourceKind, handle uint32, id string) baselineResource {
		r, _ := v.Revisions.CurrentAt(store.ResourceRef{Kind: resourceKind, Handle: uint64(handle)}, rec.Seq)
		return baselineResource{id, viewRevisionConfiguration(v, r)}
	}
	view := &baselineView{First: b.First, Last: b.Last, WrappingUp: agentIDs(v, b.WrappingUp)}
	for _, a := range b.Totals {
		view.Totals = append(view.Totals, baselineTotal{v.Teams.IDOf(a.Team), v.Agents.IDOf(a.Agent), a.FromMs, a.Level, a.MoreSkips, a.Granted})
	}
	for _, a := range b.Absences {
		view.Absences = append(view.Absences, baselineAbsence{v.Teams.IDOf(a.Team), viewBaselineMember(v, a.Member), a.LeftMs, a.Total.FromMs, a.Total.Level, a.Skips})
	}
	for _, group := range b.Groups {
		view.Groups = append(view.Groups, resource(store.ResourceGroup, uint32(group), string(v.Groups.IDOf(group))))
	}
	for _, inbox := range b.Inboxes {
		view.Inboxes = append(view.Inboxes, resource(store.ResourceInbox, uint32(inbox), string(v.Inboxes.IDOf(inbox))))
	}
	for _, a := range b.Agents {
		view.Agents = append(view.Agents, baselineAgent{resource(store.ResourceAgent, uint32(a.Agent), string(v.Agents.IDOf(a.Agent))), a.Status.String(), a.SinceMs})
	}
	for _, c := range b.Conversations {
		view.Conversations = append(view.Conversations, baselineConversation{
			ConversationIDOrNull(v, c.Conversation), InboxIDOrNull(v, c.Inbox), TeamIDOrNull(v, c.Team), viewRouting(v, c.Routing),
			v.Agents.IDOf(c.Assignee), v.Agents.IDOf(c.Offered), v.Agents.IDOf(c.GaveUp), agentIDs(v, c.Asked), agentIDs(v, c.Tried), c.AgainMs})
	}
	for _, t := range b.Teams {
		view.Teams = append(view.Teams, viewBaselineTeam(v, t, resource(store.ResourceTeam, uint32(t.Team), string(v.Teams.IDOf(t.Team)))))
	}
	return view
}

func viewBaselineMember(v *store.State, m store.BaselineMember) baselineMember {
	member := baselineMember{v.Agents.IDOf(m.Agent), m.Skips, m.CouldBefore, m.Draining, m.Allowance, m.AllowanceMs, "", m.GivenMs}
	if !m.LastTurn.IsZero() {
		member.LastTurn = m.LastTurn.String()
	}
	return member
}

// viewBaselineTeam replaces the ring and weights in the team's configuration, which turns and changes
// to groups have outdated.
func viewBaselineTeam(v *store.State, t store.BaselineTeam, team baselineResource) baselineTeam {
	view := baselineTeam{baselineResource: team, Partial: t.Partial, Restricted: t.Restricted}
	ring, weights := []store.AgentID{}, map[store.AgentID]uint32{}
	for _, m := range t.Ring {
		member := viewBaselineMember(v, m)
		if m.Weight > 1 {
			weights[member.Agent] = uint32(m.Weight)
		}
		ring, view.Members = append(ring, member.Agent), append(view.Members, member)
	}
	if c := team.Configuration; c != nil {
		c.Team.Ring, c.Team.Weights = ring, weights
	}
	for _, c := range t.Cursors {
		balances := map[store.AgentID]int64{}
		for _, b := range c.Balances {
			balances[v.Agents.IDOf(b.Agent)] = b.Amount
		}
		view.Cursors = append(view.Cursors, baselineCursor{InboxIDOrNull(v, c.Inbox), c.Restriction, v.Agents.IDOf(c.Agent), c.Before, c.Seated, c.Slot, c.Slots, balances})
	}
	for _, c := range t.Credits {
		view.Credits = append(view.Credits, baselineCredit{v.Agents.IDOf(c.Agent), c.Seq, c.ExpiresMs, c.Refund, c.Offered, InboxIDOrNull(v, c.Inbox), c.Restriction})
	}
	return view
}

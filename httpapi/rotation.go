package httpapi

import (
	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// rotationTurns is a team's past and upcoming turns.
type rotationTurns struct {
	Cursors []cursorView `json:"cursors"` // The agent who had the last turn in each of the team's rings.
	Credits []creditView `json:"credits"` // The agents who go first at their next eligible assignment, oldest credit first.
	// The agents who get the next turns, if no presence changes. For a team with one ring per
	// inbox, this needs the `inbox` parameter.
	Next []*string `json:"next"`
}

// A cursorView is the position of the last turn in a ring.
type cursorView struct {
	Inbox *string `json:"inbox"`
	// The restriction that these turns apply to, such as `language=es`; null for all other
	// conversations.
	Restriction *string `json:"restriction"`
	Agent       *string `json:"agent"` // The agent who had the last turn; null if no one has yet.
}

type creditView struct {
	Agent       *string   `json:"agent"`
	Reason      string    `json:"reason"`      // `refund`, `returned`, or `credited` by a supervisor.
	Turns       uint32    `json:"turns"`       // How many times the agent still goes first.
	Decision    *string   `json:"decision"`    // The id of the decision whose turn was refunded.
	Inbox       *string   `json:"inbox"`       // For a refund, the inbox of the ring that it applies to.
	Restriction *string   `json:"restriction"` // For a refund, the restriction that it applies to.
	ExpiresAt   timestamp `json:"expires_at"`  // When the credit expires.
}

// Values of creditView.Reason.
const (
	creditRefund   = "refund"
	creditReturned = "returned"
	creditGranted  = "credited"
)

// upcomingTurns is the number of future turns shown.
const upcomingTurns = 10

func viewRotationTurns(v *store.State, row store.Team, inbox store.InboxHandle) rotationTurns {
	view := rotationTurns{Cursors: []cursorView{}, Credits: []creditView{}, Next: []*string{}}
	for cursor := range v.Cursors.OfTeam(row.Handle) {
		view.Cursors = append(view.Cursors, cursorView{inboxName(v, cursor.Inbox), orNull(cursor.Restriction), agentName(v, cursor.Agent)})
	}
	for credit := range v.Credits.Of(row.Handle) {
		shown := creditView{
			Agent: agentName(v, credit.Agent), Reason: creditReturned, Turns: credit.Turns(), Decision: orNull(credit.Decision.String()),
			Inbox: inboxName(v, credit.Inbox), Restriction: orNull(credit.Restriction), ExpiresAt: formatTimestamp(credit.ExpiresMs),
		}
		if !credit.Decision.IsZero() {
			shown.Reason = creditRefund
		} else if credit.Granted > 0 {
			shown.Reason = creditGranted
		}
		view.Credits = append(view.Credits, shown)
	}
	if inbox != 0 || row.Rotation.Per == store.PerTeam {
		for _, h := range v.NextTurns(row, inbox, upcomingTurns) {
			view.Next = append(view.Next, agentName(v, h))
		}
	}
	return view
}

// A fallbackView is what happens when no member is eligible.
type fallbackView struct {
	// What happens to the conversation: it waits in the queue, appears in the team inbox, or
	// goes to a specific agent or another team.
	To    string  `json:"to"`
	Agent *string `json:"agent"`
	Team  *string `json:"team"`
	// The delay before this step, counted from the previous step.
	AfterSeconds int64         `json:"after_seconds"`
	Then         *fallbackView `json:"then"` // The next step, if this one does not assign the conversation. A chain has at most 8 steps.
}

// viewFallback renders a chain of steps, which must not be empty.
func viewFallback(v *store.State, steps []store.FallbackStep) fallbackView {
	const msPerSecond = 1000
	step := steps[0]
	view := fallbackView{To: step.To.String(), Agent: agentName(v, step.Agent), Team: teamName(v, step.Team), AfterSeconds: step.AfterMs / msPerSecond}
	if len(steps) > 1 {
		then := viewFallback(v, steps[1:])
		view.Then = &then
	}
	return view
}

type requirementView struct {
	Language *string `json:"language"` // A language that the agent must speak.
	Region   *string `json:"region"`   // A region that the agent must cover.
	Skill    *string `json:"skill"`    // A skill that the agent must have.
	// Further skills that the agent must have, before any relaxation. Omitted if there are none.
	Skills []requiredSkillView `json:"skills,omitempty"`
	Not    []store.AgentID     `json:"not,omitempty"` // The agents who are excluded. Omitted if there are none.
	// The steps of relaxation up to this wait have been applied. Omitted if none has.
	RelaxedSeconds uint32 `json:"relaxed_seconds,omitempty"`
}

// A requiredSkillView is a required skill.
type requiredSkillView struct {
	Skill string           `json:"skill"`           // The skill.
	Level uint8            `json:"level"`           // The minimum level, from 1 to 10.
	Relax []relaxationView `json:"relax,omitempty"` // The steps in which the level is lowered. Omitted if there are none.
}

// A relaxationView is one step in which a required skill is relaxed.
type relaxationView struct {
	AfterSeconds uint32 `json:"after_seconds"` // How long the conversation has waited in all.
	Level        uint8  `json:"level"`         // The minimum level from then on; 0 if the skill is no longer required.
}

func viewRequirement(r store.Requirement, relaxed *store.Relaxation) requirementView {
	view := requirementView{Language: orNull(r.Language), Region: orNull(r.Region), Skill: orNull(r.Skill), Not: r.Not}
	for _, need := range r.Skills {
		shown := requiredSkillView{Skill: need.Skill, Level: max(need.Level, 1)}
		for _, step := range need.Relax {
			shown.Relax = append(shown.Relax, relaxationView(step))
		}
		view.Skills = append(view.Skills, shown)
	}
	if relaxed != nil {
		view.RelaxedSeconds = relaxed.Seconds
	}
	return view
}

// A rotationView is the state of a team's rotation: who is next, and why other members are
// skipped.
type rotationView struct {
	Team       store.TeamID `json:"team"`
	Strategy   string       `json:"strategy"`    // How the next agent is chosen.
	Order      string       `json:"order"`       // How the ring is ordered.
	Per        string       `json:"per"`         // Whether there is one ring per team or per inbox.
	OrderStale bool         `json:"order_stale"` // Whether a rename has left the ring out of name order.
	rotationTurns
	Members []memberView `json:"members"` // The members, in turn order.
	Waiting queueView    `json:"waiting"`
}

// A memberView is a member's state in the rotation.
type memberView struct {
	Agent           *string   `json:"agent"`
	Eligible        bool      `json:"eligible"`          // Whether the member can be picked now.
	Reason          *string   `json:"reason"`            // The skip reason, if the member is not eligible.
	Position        uint32    `json:"position"`          // The member's position in the member list.
	Draining        bool      `json:"draining"`          // Whether the member has just returned and is receiving queued conversations in batches.
	Allowance       *uint32   `json:"allowance"`         // How many more queued conversations the member can get in this batch; null for no limit.
	NextAllowanceAt timestamp `json:"next_allowance_at"` // When the next batch starts.
	// The member's open conversations that count against `capacity`.
	Open uint32 `json:"open"`
	// The member's limit in this team or overall, whichever leaves fewer free slots; null for none.
	Capacity *uint32 `json:"capacity"`
	memberBalance
}

// A memberBalance is a member's standing in the current period, and their pending corrections.
type memberBalance struct {
	Rate *rateUsage `json:"rate"` // The member's use of the team's rate limit or quota; null if they have none.
	// Under `fewest_given`, the member's assignments in the current period, less refunds; otherwise null.
	Total    *uint32 `json:"total"`
	Skips    uint32  `json:"skips"`    // How many turns the member is still to skip.
	Credited uint32  `json:"credited"` // How many turns that a supervisor credited are still unused.
}

// A rateUsage is how much of a rate limit or quota a member has used.
type rateUsage struct {
	Used     uint32    `json:"used"`      // The automatic assignments in the current window or period.
	Limit    uint32    `json:"limit"`     // The member's limit.
	ResumeAt timestamp `json:"resume_at"` // When the limit allows another assignment; null if it does now.
}

func viewMemberBalance(v *store.State, team store.Team, m store.Member) memberBalance {
	view := memberBalance{Skips: m.PendingSkips(), Credited: fsm.CreditedTurns(v, m)}
	if limit := team.Rate.Of(m.Agent); limit > 0 {
		view.Rate = &rateUsage{store.RateUsed(v, team, m), limit, formatTimestamp(m.RateMs)}
	}
	if total, kept := store.PeriodTotal(v, team, m); kept {
		view.Total = &total
	}
	return view
}

// A queueView is the state of a team's queue.
type queueView struct {
	Count       uint32    `json:"count"`        // The number of queued conversations.
	OldestSince timestamp `json:"oldest_since"` // When the longest-waiting conversation in the queue began to wait.
	Alerted     bool      `json:"alerted"`      // Whether the oldest has waited longer than `alert_after_seconds`.
}

// viewRotation renders a team's rotation, with the next turns of the ring that serves inbox. A
// team with one ring per inbox has no next turns if inbox is 0.
func viewRotation(v *store.State, row store.Team, inbox store.InboxHandle) rotationView {
	view := rotationView{
		Team: row.ID, Strategy: row.Rotation.Strategy.String(), Order: row.Rotation.Order.String(), Per: row.Rotation.Per.String(),
		rotationTurns: viewRotationTurns(v, row, inbox), Members: []memberView{}, Waiting: viewQueue(v, row.Handle),
	}
	var before store.Agent
	position := fsm.Positions(v, row)
	for _, m := range v.MembersOf(row.Handle) {
		agent, _ := v.Agents.Get(m.Agent)
		view.OrderStale = view.OrderStale || row.Rotation.Order == store.OrderName && before.SortKey > agent.SortKey
		before = agent
		view.Members = append(view.Members, viewMember(v, row, agent, m, position(m)))
	}
	return view
}

func viewMember(v *store.State, team store.Team, agent store.Agent, m store.Member, position uint32) memberView {
	view := memberView{
		Agent: orNull(agent.ID), Eligible: m.Eligible(), Position: position,
		Draining: m.Draining, NextAllowanceAt: formatTimestamp(m.AllowanceMs), memberBalance: viewMemberBalance(v, team, m),
	}
	open, limit := fsm.SeatLoad(v, m.Team, m.Agent)
	view.Open, view.Capacity = open, limitOrNull(limit)
	if !view.Eligible {
		view.Reason = orNull(m.Standing().String())
	}
	if m.Draining {
		view.Allowance = &m.Allowance
	}
	return view
}

func viewQueue(v *store.State, team store.TeamHandle) queueView {
	queue, ok := v.Queues.Get(team)
	if !ok {
		return queueView{}
	}
	view := queueView{Count: queue.Waiting, Alerted: queue.Alerted}
	if c, waits := store.OldestIn(v.Conversations, team); waits {
		view.OldestSince = formatTimestamp(c.Assignment.SinceMs)
	}
	return view
}

func getRotation(a *api, c *request) (response, error) {
	v, row, err := a.teamFromPath(c)
	if err != nil {
		return response{}, err
	}
	var inbox store.Inbox
	if id, given := c.query["inbox"]; given {
		var ok bool
		if inbox, ok = v.Inboxes.ByID(store.InboxID(id)); !ok || inbox.Team != row.Handle {
			return response{}, unknownFilterError(v, "inbox", "inbox", id)
		}
	}
	return okResponse(v, viewRotation(v, row, inbox.Handle))
}

func getMember(a *api, c *request) (response, error) {
	v, row, err := a.teamFromPath(c)
	if err != nil {
		return response{}, err
	}
	agent, ok := v.Agents.ByID(store.AgentID(c.path["agent"]))
	if !ok {
		return response{}, notFoundError(v, "agent", c.path["agent"])
	}
	m, ok := v.Members.Of(row.Handle, agent.Handle)
	if !ok {
		return response{}, notFoundError(v, "member", c.path["agent"])
	}
	return okResponse(v, memberWithRevision{viewMember(v, row, agent, m, fsm.Positions(v, row)(m)), row.Revision})
}

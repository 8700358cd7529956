package render

import (
	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// rotationTurns is a team's past and upcoming turns.
type rotationTurns struct {
	Cursors []cursorView `json:"cursors"` // The agent who had the last turn in each of the team's rings.
	Credits []creditView `json:"credits"` // The agents who go first at their next eligible assignment, oldest credit first.
	NextTurns
}

// NextTurns says who is next in a team.
type NextTurns struct {
	// The agents who get the next conversations of new customers, up to 10, if nothing else happens. If the team's inboxes
	// differ, it has only the first turns on which they agree; see `next_by_inbox`.
	Next []*string `json:"next"`
	// The next turns of each inbox that routes to the team, for up to 20 inboxes.
	NextByInbox []InboxTurns `json:"next_by_inbox"`
	// What else decides who is next: `inbox` if the inboxes differ, and `customer` if a rule, an owner or an inbox's settings
	// route some customers differently.
	NextDependsOn []string `json:"next_depends_on"`
}

// Values of NextTurns.NextDependsOn.
const (
	DependsOnInbox    = "inbox"
	DependsOnCustomer = "customer"
)

// InboxTurns says who is next in one inbox.
type InboxTurns struct {
	Inbox    store.InboxID   `json:"inbox"`
	Next     []*string       `json:"next"`      // The agents who get the inbox's next conversations of new customers.
	Reason   *string         `json:"reason"`    // Why nobody is next; null if someone is.
	NoAccess []store.AgentID `json:"no_access"` // The team's members whom the inbox's lists leave out.
}

// ViewForecast renders the agents of a forecast.
func ViewForecast(v *store.State, forecast fsm.Forecast) []*string {
	agents := []*string{}
	for _, agent := range forecast.Agents {
		agents = append(agents, AgentIDOrNull(v, agent))
	}
	return agents
}

// ViewInboxTurns renders the forecast for one of a team's inboxes.
func ViewInboxTurns(v *store.State, team store.Team, inbox *store.Inbox, forecast fsm.Forecast) InboxTurns {
	view := InboxTurns{Inbox: inbox.ID, Next: ViewForecast(v, forecast), Reason: OrNull(forecast.Cause.String()), NoAccess: []store.AgentID{}}
	for _, m := range v.MembersOf(team.Handle) {
		if !v.InboxAllowsInTeam(*inbox, team.Handle, m.Agent) {
			view.NoAccess = append(view.NoAccess, v.Agents.IDOf(m.Agent))
		}
	}
	return view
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
	ExpiresAt   Timestamp `json:"expires_at"`  // When the credit expires.
}

// Values of creditView.Reason.
const (
	CreditRefund   = "refund"
	CreditReturned = "returned"
	CreditGranted  = "credited"
)

func viewRotationTurns(v *store.State, row store.Team, next NextTurns) rotationTurns {
	view := rotationTurns{Cursors: []cursorView{}, Credits: []creditView{}, NextTurns: next}
	for cursor := range v.Cursors.OfTeam(row.Handle) {
		view.Cursors = append(view.Cursors, cursorView{InboxIDOrNull(v, cursor.Inbox), OrNull(cursor.Restriction), AgentIDOrNull(v, cursor.Agent)})
	}
	for credit := range v.Credits.UnspentOfTeam(row.Handle) {
		item := creditView{
			Agent: AgentIDOrNull(v, credit.Agent), Reason: CreditReturned, Turns: credit.RemainingTurns(), Decision: OrNull(credit.Decision.String()),
			Inbox: InboxIDOrNull(v, credit.Inbox), Restriction: OrNull(credit.Restriction), ExpiresAt: FormatTimestamp(credit.ExpiresMs),
		}
		if !credit.Decision.IsZero() {
			item.Reason = CreditRefund
		} else if credit.Granted > 0 {
			item.Reason = CreditGranted
		}
		view.Credits = append(view.Credits, item)
	}
	return view
}

// A RotationView is the state of a team's rotation: who is next, and why other members are
// skipped.
type RotationView struct {
	Team       store.TeamID `json:"team"`
	Strategy   string       `json:"strategy"`    // How the next agent is chosen.
	Order      string       `json:"order"`       // How the ring is ordered.
	Per        string       `json:"per"`         // Whether there is one ring per team or per inbox.
	OrderStale bool         `json:"order_stale"` // Whether a rename has left the ring out of name order.
	rotationTurns
	Members []MemberView `json:"members"` // The members, in turn order.
	Waiting queueView    `json:"waiting"`
}

// A MemberView is a member's state in the rotation.
type MemberView struct {
	Agent           *string   `json:"agent"`
	Eligible        bool      `json:"eligible"`          // Whether the member can be picked now.
	Reason          *string   `json:"reason"`            // The skip reason, if the member is not eligible.
	Position        uint32    `json:"position"`          // The member's position in the member list.
	Draining        bool      `json:"draining"`          // Whether the member has just returned and is receiving queued conversations in batches.
	Allowance       *uint32   `json:"allowance"`         // How many more queued conversations the member can get in this batch; null for no limit.
	NextAllowanceAt Timestamp `json:"next_allowance_at"` // When the next batch starts.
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
	ResumeAt Timestamp `json:"resume_at"` // When the limit allows another assignment; null if it does now.
}

func viewMemberBalance(v *store.State, team store.Team, m store.Member) memberBalance {
	view := memberBalance{Skips: m.PendingSkips(), Credited: fsm.CreditedTurns(v, m)}
	if limit := team.Rate.LimitFor(m.Agent); limit > 0 {
		view.Rate = &rateUsage{v.RateLimitUsage(team, m), limit, FormatTimestamp(m.RateMs)}
	}
	if total, kept := v.PeriodTotal(team, m); kept {
		view.Total = &total
	}
	return view
}

// A queueView is the state of a team's queue.
type queueView struct {
	Count       uint32    `json:"count"`        // The number of queued conversations.
	OldestSince Timestamp `json:"oldest_since"` // When the longest-waiting conversation in the queue began to wait.
	Alerted     bool      `json:"alerted"`      // Whether the oldest has waited longer than `alert_after_seconds`.
}

// ViewRotation renders a team's rotation.
func ViewRotation(v *store.State, row store.Team, next NextTurns) RotationView {
	view := RotationView{
		Team: row.ID, Strategy: row.Rotation.Strategy.String(), Order: row.Rotation.Order.String(), Per: row.Rotation.Per.String(),
		rotationTurns: viewRotationTurns(v, row, next), Members: []MemberView{}, Waiting: viewQueue(v, row.Handle),
	}
	var before store.Agent
	position := fsm.MemberPositions(v, row)
	for _, m := range v.MembersOf(row.Handle) {
		agent, _ := v.Agents.Get(m.Agent)
		view.OrderStale = view.OrderStale || row.Rotation.Order == store.OrderName && before.SortKey > agent.SortKey
		before = agent
		view.Members = append(view.Members, ViewMember(v, row, agent, m, position(m)))
	}
	return view
}

// ViewMember renders a member's state in a team's rotation.
func ViewMember(v *store.State, team store.Team, agent store.Agent, m store.Member, position uint32) MemberView {
	view := MemberView{
		Agent: OrNull(agent.ID), Eligible: m.IsEligible(), Position: position,
		Draining: m.Draining, NextAllowanceAt: FormatTimestamp(m.AllowanceMs), memberBalance: viewMemberBalance(v, team, m),
	}
	open, limit := v.MemberLoad(m.Team, m.Agent)
	view.Open, view.Capacity = open, limitOrNull(limit)
	if !view.Eligible {
		view.Reason = OrNull(m.DisplayVerdict().String())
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
	if c, waits := v.Conversations.OldestQueued(team); waits {
		view.OldestSince = FormatTimestamp(c.Assignment.SinceMs)
	}
	return view
}

package reports

import (
	"slices"

	"github.com/rondohq/rondo/fsm/query/report"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/render"
	"github.com/rondohq/rondo/httpapi/internal/rest"
	"github.com/rondohq/rondo/httpapi/internal/teams"
)

// A TurnsReport is the distribution of turns among agents.
type TurnsReport struct {
	reportPeriod
	// The time from which team membership is known. Earlier turns use the oldest known
	// membership. Null if it is known for the whole period.
	MembersSince render.Timestamp `json:"members_since"`
	PerAgent     bool             `json:"per_agent"` // Whether figures per agent are switched on. If not, `agents` is empty.
	Turns        int              `json:"turns"`     // The total number of turns.
	Agents       []AgentTurns     `json:"agents"`    // The agents who received work, were skipped, or were in a team that had work.
	// The number of conversations and leads that went to the owner of an account, without a turn.
	ToAccountOwners int `json:"to_account_owners"`
	// The turns that supervisors credited or debited, oldest first. Empty if `per_agent` is false or
	// the report is limited to inboxes.
	Adjustments []turnAdjustment `json:"adjustments"`
	// The turns by required language, region and skills, with the most often queued first.
	Requirements []requirementTurns `json:"requirements"`
	Relaxations  int                `json:"relaxations"` // The number of steps in which required skills were relaxed.
	Relaxed      int                `json:"relaxed"`     // The number of conversations and leads that had at least one such step.
	// The teams whose current shifts start apart, and whose early starters are above their share. Omitted if there are none.
	EarlyStarts []teams.EarlyStart `json:"early_starts,omitempty"`
}

// A requirementTurns counts the decisions that required the same language, region and skills.
type requirementTurns struct {
	Requirement string `json:"requirement"` // The requirement at the time of the decision, such as `language=de;skill=billing>=2`.
	Turns       int    `json:"turns"`       // The turns taken with this requirement, including refunded ones.
	Queued      int    `json:"queued"`      // How often a conversation with this requirement was queued.
	Skipped     int    `json:"skipped"`     // How often a turn or offer skipped a member with the reason `requirement`.
}

// A turnAdjustment is a supervisor's correction of a member's turns.
type turnAdjustment struct {
	At     render.Timestamp `json:"at"`     // When the correction was made.
	Team   store.TeamID     `json:"team"`   // The team's id.
	Agent  store.AgentID    `json:"agent"`  // The agent's id.
	Kind   string           `json:"kind"`   // Whether turns were credited or skipped, or pending ones were cancelled.
	Turns  int              `json:"turns"`  // The turns that the agent gains, or loses if negative.
	Reason *string          `json:"reason"` // The reason given.
	Actor  string           `json:"actor"`  // The actor who made the correction.
}

// An AgentTurns is one agent's share of the turns.
//
// The difference equals the turns taken over minus the turns lost.
type AgentTurns struct {
	Agent      string      `json:"agent"`      // The agent's id.
	Name       string      `json:"name"`       // The agent's current name.
	Turns      int         `json:"turns"`      // The number of turns used, excluding refunded ones.
	FairShare  float64     `json:"fair_share"` // The expected number of turns, based on the agent's weight while they were a member.
	Difference float64     `json:"difference"` // `turns` minus `fair_share`.
	TakenOver  float64     `json:"taken_over"` // The rest of the difference, usually because other agents were skipped. `gains` divides it by cause.
	Lost       []lostTurns `json:"lost"`       // The turns lost because this agent was skipped, largest first.
	Text       string      `json:"text"`       // A plain-language explanation of `work`, followed by the agent's adjustments.
	// The number of conversations and leads that the agent got as the owner of an account, without a turn.
	AsAccountOwner int `json:"as_account_owner"`

	Gains   []gainedTurns `json:"gains"`   // The causes of `taken_over`, which they add up to.
	Actions []agentAction `json:"actions"` // The agent's own actions that can change their share of the work.

	Work agentWork `json:"work"` // What the agent received and kept, with or without a turn.
}

// An agentWork counts the conversations and leads that an agent received in the period.
//
// The four ways of receiving them, minus `passed_on`, add up to `kept`.
type agentWork struct {
	ByTurn  int `json:"by_turn"`  // Received by a turn that was not refunded.
	AsOwner int `json:"as_owner"` // Received as the owner of the contact or account.
	ByHand  int `json:"by_hand"`  // Assigned manually or claimed, unless that was undone.
	// Received automatically in another way, such as by name in a rule, or as deputy, fallback or last assignee.
	ByOtherRoutes int `json:"by_other_routes"`
	PassedOn      int `json:"passed_on"` // Of those received, the ones that were reassigned, requeued or unassigned in the period.
	Kept          int `json:"kept"`      // The rest, whether open or closed.
	// The agent's part of all that was kept in their teams while they were a member. It is even, or by weight under `weighted`.
	Share      float64 `json:"share"`
	Difference int     `json:"difference"` // `kept` minus `share`, rounded.
	// The causes of `difference`, which they add up to. The first is the largest in its direction.
	Causes []workCause `json:"causes"`
	// The strategy for most of the work. `least_open` evens out open conversations, and does not aim at `share`.
	Strategy string `json:"strategy"`
	// Whether a rule's strategy replaced the team's unequal weights for most of the work. Omitted if false.
	OverridesWeights bool `json:"overrides_weights,omitempty"`
}

// A workCause is one reason why an agent kept more or less than their colleagues.
type workCause struct {
	Cause string `json:"cause"` // A field of `work`, a skip reason, or a cause of `gains`.
	Size  int    `json:"size"`  // How many more the agent kept for this reason, or fewer if negative.
}

// A gainedTurns is the turns that an agent gained for one cause.
type gainedTurns struct {
	// The agent went first on return (`returned`), on a credit (`credited`) or on a refund (`refunded`), others were
	// skipped, the round is incomplete, or the cause is unknown. `other_inboxes` means that the rotation also serves inboxes that the
	// report leaves out, and `eligibility` that conversations with different requirements shared one ring.
	Cause string  `json:"cause"`
	Turns float64 `json:"turns"` // The turns gained, or lost if negative, for example because others went first.
}

// An agentAction counts one kind of an agent's own actions.
type agentAction struct {
	// The agent took a conversation (`claimed`), created an inbound one or a lead, gave one to a colleague or to
	// the rotation (`reassigned`), reopened one for a colleague, did not accept an offer (`declined`), closed or
	// snoozed one within a minute of getting it, left or joined the team (`rejoined`), or changed their own weight.
	Action string `json:"action"`
	Times  int    `json:"times"` // How often.
}

// A lostTurns is the turns that an agent lost for one skip reason.
type lostTurns struct {
	Reason string  `json:"reason"` // The skip reason.
	Times  int     `json:"times"`  // The number of skips that the counted decisions list.
	Turns  float64 `json:"turns"`  // The part of the agent's fair share that went to others.
}

func (h *Handlers) getTurnsReport(a *rest.API, c *rest.Request) (rest.Response, error) {
	r, err := parseReportRequest(a, c)
	if err != nil {
		return rest.Response{}, err
	}
	shares := h.ledger.TurnReport(r.view, r.period)
	view := TurnsReport{r.periodView, render.FormatTimestamp(shares.MembersSinceMs), !r.view.Settings.Reports.HideAgents, shares.Turns, []AgentTurns{}, shares.ToAccountOwners, []turnAdjustment{},
		[]requirementTurns{}, shares.Requirements.Relaxations, shares.Requirements.Relaxed, nil}
	for _, row := range shares.Requirements.Demands {
		view.Requirements = append(view.Requirements, requirementTurns(row))
	}
	if !view.PerAgent {
		shares.Agents, shares.Adjustments = nil, nil
	}
	phrases := adjustmentPhrases(shares.Adjustments)
	for _, one := range shares.Adjustments {
		view.Adjustments = append(view.Adjustments, turnAdjustment{render.FormatTimestamp(one.Ms), r.view.Teams.IDOf(one.Team), r.view.Agents.IDOf(one.Agent),
			one.Kind, one.Turns, render.OrNull(one.Reason), one.Actor})
	}
	for _, share := range shares.Agents {
		item := viewAgentTurns(r.view, share)
		item.Text += phrases[share.Agent]
		view.Agents = append(view.Agents, item)
	}
	view.addEarlyStarts(findEarlyStarts(r, c.Principal.Caller(r.view)))
	return reportResponse(c, r.view, "turns", view)
}

// adjustmentPhrases returns the end of each agent's text.
func adjustmentPhrases(adjustments []report.TurnAdjustment) map[store.AgentHandle]string {
	phrases := map[store.AgentHandle]string{}
	for _, one := range adjustments {
		phrases[one.Agent] += "; " + one.Phrase()
	}
	return phrases
}

func viewAgentTurns(v *store.State, share report.AgentTurns) AgentTurns {
	agent, _ := v.Agents.Get(share.Agent)
	view := AgentTurns{
		Agent: string(agent.ID), Name: agent.Name, Turns: share.Turns, FairShare: hundredthsToTurns(share.Fair), Difference: hundredthsToTurns(100*share.Turns - share.Fair),
		TakenOver: hundredthsToTurns(share.Gained), Lost: []lostTurns{}, Text: share.Sentence(), AsAccountOwner: share.AsAccountOwner,
		Gains: []gainedTurns{}, Actions: []agentAction{}, Work: viewWork(share.Work),
	}
	for cause, turns := range share.GainsByName {
		view.Gains = append(view.Gains, gainedTurns{cause, hundredthsToTurns(turns)})
	}
	for action, times := range share.Actions {
		if times > 0 {
			view.Actions = append(view.Actions, agentAction{report.ActionLabels[action].Name, times})
		}
	}
	for _, lost := range share.Lost {
		view.Lost = append(view.Lost, lostTurns{lost.Reason, lost.Times, hundredthsToTurns(lost.Turns)})
	}
	return view
}

func viewWork(work report.Work) agentWork {
	view := agentWork{
		ByTurn: work.ByTurn, AsOwner: work.AsOwner, ByHand: work.ByHand, ByOtherRoutes: work.ByOtherRoutes,
		PassedOn: work.PassedOn, Kept: work.Kept, Share: hundredthsToTurns(work.Share), Difference: work.Difference,
		Causes: []workCause{}, Strategy: work.Strategy.String(), OverridesWeights: work.OverridesWeights,
	}
	for _, cause := range work.Causes {
		view.Causes = append(view.Causes, workCause{cause.Name, cause.Size})
	}
	return view
}

func hundredthsToTurns(hundredths int) float64 { return float64(hundredths) / 100 }

// table has a column for every skip reason, so that tables for different periods line up. Its "difference" is the
// one that the console, the CLI and the text show. Spreadsheets and scripts read columns by position, so new reasons go last.
func (r TurnsReport) table() report.Table {
	reasons := store.SkipReasonNames()
	firstNew := slices.Index(reasons, "not_admitted")
	reasons, newReasons := reasons[:firstNew], reasons[firstNew:]
	t := report.Table{Columns: []string{"agent", "name", "turns", "fair_share", "difference", "taken_over"}}
	for _, reason := range reasons {
		t.Columns = append(t.Columns, "lost_"+reason)
	}
	t.Columns = append(t.Columns, "as_account_owner", "text")
	t.Columns = append(t.Columns, "by_turn", "as_owner", "by_hand", "by_other_routes", "passed_on", "kept", "share", "turn_difference")
	for _, reason := range newReasons {
		t.Columns = append(t.Columns, "lost_"+reason)
	}
	for _, agent := range r.Agents {
		work := agent.Work
		row := []any{agent.Agent, agent.Name, agent.Turns, agent.FairShare, work.Difference, agent.TakenOver}
		lost := map[string]float64{}
		for _, l := range agent.Lost {
			lost[l.Reason] = l.Turns
		}
		for _, reason := range reasons {
			row = append(row, lost[reason])
		}
		row = append(row, agent.AsAccountOwner, agent.Text)
		row = append(row, work.ByTurn, work.AsOwner, work.ByHand, work.ByOtherRoutes, work.PassedOn, work.Kept, work.Share, agent.Difference)
		for _, reason := range newReasons {
			row = append(row, lost[reason])
		}
		t.Rows = append(t.Rows, row)
	}
	return t
}

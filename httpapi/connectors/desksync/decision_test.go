package desksync

import (
	"testing"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors/helpdesk"
)

// A decisionCase changes the plan of an open ticket that Ana has on both sides, as she had at its last sync.
type decisionCase struct {
	change func(p *ticketPlan, there *helpdesk.TicketDetails)
	want   assigneeAction
}

func TestEveryRuleDecidesItsCase(t *testing.T) {
	type details = helpdesk.TicketDetails
	handleOf := func(p *ticketPlan, id store.AgentID) store.AgentHandle {
		agent, _ := p.view.Agents.ByID(id)
		return agent.Handle
	}
	route := func(p *ticketPlan, id store.AgentID) { p.row.Assignment.Assignee = handleOf(p, id) }
	giveEverywhere := func(p *ticketPlan, id store.AgentID) {
		route(p, id)
		p.assignee, p.sync.RemoteAssignee, p.sync.Agent = hostedIDs[string(id)], hostedIDs[string(id)], handleOf(p, id)
	}
	loseAbsentAgent := func(p *ticketPlan, _ *details) {
		giveEverywhere(p, "cho")
		p.assignee = ""
	}
	reopen := func(p *ticketPlan) { p.row.Status, p.link.Status = store.StatusClosed, store.TicketClosed }
	closeThere := func(p *ticketPlan, assignee string) { p.status, p.assignee = store.TicketClosed, hostedIDs[assignee] }
	cases := map[string]decisionCase{
		"deleted":             {func(p *ticketPlan, _ *details) { p.facts, p.assignee = isDeleted, "" }, leave},
		"new":                 {func(p *ticketPlan, _ *details) { p.facts, p.row = isNew, store.Conversation{} }, leave},
		"compare mode":        {func(p *ticketPlan, _ *details) { p.facts, p.assignee = isCompared, "8" }, confirm},
		"outside the mapping": {func(p *ticketPlan, _ *details) { p.facts, p.assignee = isExcluded, "" }, leave},
		"with the bot":        {func(p *ticketPlan, _ *details) { p.status, p.assignee = store.TicketPending, "" }, leave},

		"unassigned while closed or snoozed": {func(p *ticketPlan, _ *details) { closeThere(p, "") }, handBack},
		"closed by someone else":             {func(p *ticketPlan, _ *details) { closeThere(p, "ben") }, adopt},
		"closed":                             {func(p *ticketPlan, _ *details) { closeThere(p, "ana") }, leave},
		"closed in Rondo before the write": {func(p *ticketPlan, _ *details) {
			route(p, "ben")
			p.row.Status = store.StatusClosed
		}, write},
		"closed in Rondo": {func(p *ticketPlan, _ *details) {
			p.row.Status, p.row.Assignment = store.StatusClosed, store.Assignment{}
		}, leave},

		"given up by an outsider": {func(p *ticketPlan, _ *details) {
			p.isPolled, p.assignee, p.row.Assignment = true, "", store.Assignment{State: store.StateExternal}
		}, requeue},
		"passed to the team's group": {func(p *ticketPlan, there *details) { p.assignee, there.IsWithTeam = "20", true }, requeue},
		"lost in a change of team": {func(p *ticketPlan, there *details) {
			loseAbsentAgent(p, there)
			p.command.Attributes = map[string]string{groupAttribute: "3"}
		}, hold},
		"unassigned by the system": {func(p *ticketPlan, there *details) { p.assignee, there.IsSystemsChange = "", true }, requeue},
		"lost again": {func(p *ticketPlan, there *details) {
			loseAbsentAgent(p, there)
			p.link.HandedBackMs = p.row.Messages.InboundMs + 1
		}, hold},
		"lost by an agent who is gone": {loseAbsentAgent, handBack},
		"unassigned by a person":       {func(p *ticketPlan, _ *details) { p.assignee = "" }, hold},

		"in sync": {func(*ticketPlan, *details) {}, confirm},
		"a leaver's colleague takes over": {func(p *ticketPlan, there *details) {
			giveEverywhere(p, "eva")
			route(p, "ana")
			there.Colleague = "8"
		}, passToColleague},
		"passed to someone else": {func(p *ticketPlan, _ *details) { p.assignee = "8" }, adopt},
		"reopened with someone else": {func(p *ticketPlan, _ *details) {
			reopen(p)
			route(p, "ben")
		}, adopt},
		"routed to an agent who cannot have it": {func(p *ticketPlan, _ *details) {
			route(p, "ben")
			p.desk.Rosters, p.attributes = []store.DeskRoster{{ID: "5"}}, []store.Attribute{{Name: store.DeskInboxAttribute, Value: "5"}}
		}, requeue},
		"found with a person": {func(p *ticketPlan, _ *details) { p.assignee, p.sync.RemoteAssignee = "8", "8" }, adopt},
		"escalated after a reply": {func(p *ticketPlan, _ *details) {
			route(p, "ben")
			p.row.Escalation, p.command.Polled.RepliedMs = &store.Escalation{Completed: make([]store.CompletedEscalation, 1)}, 1
		}, adopt},
		"decided in Rondo": {func(p *ticketPlan, _ *details) { route(p, "ben") }, write},
	}
	runHosted(t, "zendesk", func(f *hostedFixture) {
		f.connect()
		f.create(1)
		leaver := redmineAgent("eva")
		leaver.Suspended = new(true)
		f.mustApply(leaver, fsm.PutPresence{Agent: "cho", Status: "away"})
		f.want("ana")
		for _, r := range assigneeRules {
			c, hasCase := cases[r.name]
			if !hasCase {
				f.t.Errorf("the rule %q has no case", r.name)
				continue
			}
			p, there := newPlanInSync(f.Latest()), details{}
			c.change(p, &there)
			p.findHolder(there)
			p.decide()
			if p.rule.name != r.name || p.rule.action != c.want {
				f.t.Errorf("%s: got action %d by the rule %q, want action %d", r.name, p.rule.action, p.rule.name, c.want)
			}
		}
	})
}

func newPlanInSync(view *store.State) *ticketPlan {
	p := &ticketPlan{view: view, status: store.TicketOpen}
	p.connector, _ = view.Connectors.ByID("support")
	p.desk, _ = view.HelpDesks.Get(p.connector.Handle)
	p.link, p.row, _ = fsm.FindTicket(view, p.connector.Handle, "1")
	p.sync, _ = view.DeskSyncByRemoteID(p.connector.Handle, "1")
	p.assignee = p.sync.RemoteAssignee
	return p
}

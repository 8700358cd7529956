package reports

import (
	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/query/effect"
	"github.com/rondohq/rondo/fsm/store"
)

// findAgentsWithoutAccount returns a problem for each ticket system whose tickets skip an agent who should get some.
func findAgentsWithoutAccount(v *store.State, by fsm.Caller) (problems []listedProblem) {
	if isPlainAgent(by) {
		return nil
	}
	for connector := range v.Connectors.Active() {
		desk, _ := v.HelpDesks.Get(connector.Handle)
		if len(desk.WithoutAccount) == 0 || !by.SeesConnector(v, connector) {
			continue
		}
		candidates := listTicketCandidates(v, connector)
		var agents []store.Agent
		for _, handle := range desk.WithoutAccount {
			agent, exists := v.Agents.GetUnlessRemoved(handle)
			isWorking := exists && !agent.Suspended && !agent.NotOnboarded
			if isWorking && candidates[handle] && !by.Hides(v, store.ResourceAgent, uint64(handle)) {
				agents = append(agents, agent)
			}
		}
		if len(agents) > 0 {
			p := newProblem("no_ticket_account", problemSubject{Kind: "connector", ID: string(connector.ID), Name: connector.Name})
			p.nameAgents(agents)
			p.Fix.Command = "rondo connector test " + string(connector.ID)
			problems = append(problems, p)
		}
	}
	return problems
}

// listTicketCandidates returns the agents to whom a connector's inboxes and their rules route.
func listTicketCandidates(v *store.State, connector store.Connector) map[store.AgentHandle]bool {
	candidates := map[store.AgentHandle]bool{}
	for _, handle := range connector.TargetInboxes() {
		inbox, _ := v.Inboxes.Get(handle)
		if inbox.Mode == store.ModeDefaultAssignee {
			candidates[inbox.Rules.DefaultAssignee] = true
		}
		for _, id := range effect.ListTeamsOfInbox(v, inbox) {
			team, _ := v.Teams.ByID(id)
			for _, member := range v.MembersOf(team.Handle) {
				if v.InboxAllowsInTeam(inbox, team.Handle, member.Agent) {
					candidates[member.Agent] = true
				}
			}
		}
	}
	return candidates
}

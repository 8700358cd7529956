package reports

import (
	"cmp"
	"slices"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/query/effect"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors"
)

// findAgentsWithoutAccount returns a problem for each help desk whose tickets skip an agent who should get some.
func findAgentsWithoutAccount(v *store.State, by fsm.Caller) (problems []listedProblem) {
	if isPlainAgent(by) {
		return nil
	}
	for connector := range v.Connectors.Active() {
		desk, _ := v.HelpDesks.Get(connector.Handle)
		if len(desk.WithoutAccount)+len(desk.Rosters) == 0 || !by.SeesConnector(v, connector) {
			continue
		}
		var agents []store.Agent
		for _, handle := range listSkippedCandidates(v, connector, desk) {
			agent, exists := v.Agents.GetUnlessRemoved(handle)
			isWorking := exists && !agent.Suspended && !agent.NotOnboarded
			if isWorking && !by.Hides(v, store.ResourceAgent, uint64(handle)) {
				agents = append(agents, agent)
			}
		}
		if len(agents) > 0 {
			p := newProblem("no_ticket_account", problemSubject{Kind: "connector", ID: string(connector.ID), Name: connector.Name})
			p.nameAgents(agents)
			p.Fix.Command = "rondo connector test " + string(connector.ID)
			if !connector.PollsTickets() {
				p.Fix.Command = "rondo connector match " + string(connector.ID)
			}
			if len(desk.Rosters) > 0 {
				p.Detail += ". In Chatwoot, they must also be collaborators of the inbox"
			}
			problems = append(problems, p)
		}
	}
	return problems
}

// listSkippedCandidates returns the agents who serve one of the help desk's inboxes in Rondo, but cannot have its tickets.
func listSkippedCandidates(v *store.State, connector store.Connector, desk store.HelpDesk) (skipped []store.AgentHandle) {
	for agent := range listTicketCandidates(v, connector.TargetInboxes()...) {
		if desk.SkipsAgent(agent) {
			skipped = append(skipped, agent)
		}
	}
	mapping, _ := connectors.ParseInboxMap(connector.Kind, connector.Setting(connectors.InboxMapSetting)) // the API has checked it
	for _, roster := range desk.Rosters {
		id, isMapped := mapping.InboxOf("inbox", roster.ID)
		if roster.IsTeam || !isMapped {
			continue
		}
		inbox, _ := v.Inboxes.ByID(id)
		for agent := range listTicketCandidates(v, cmp.Or(inbox.Handle, connector.Inbox)) {
			if !roster.Includes(agent) {
				skipped = append(skipped, agent)
			}
		}
	}
	slices.Sort(skipped)
	return slices.Compact(skipped)
}

// listTicketCandidates returns the agents to whom the inboxes and their rules route.
func listTicketCandidates(v *store.State, inboxes ...store.InboxHandle) map[store.AgentHandle]bool {
	candidates := map[store.AgentHandle]bool{}
	for _, handle := range inboxes {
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

package reports

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/query/effect"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors"
)

// recentTickets is how many of a connector's newest tickets show which of the help desk's inboxes are in use.
const recentTickets = 300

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
		if p, isProblem := describeSkippedAgents(v, by, connector, desk); isProblem {
			problems = append(problems, p)
		}
	}
	return problems
}

func describeSkippedAgents(v *store.State, by fsm.Caller, connector store.Connector, desk store.HelpDesk) (listedProblem, bool) {
	var withoutAccount, outsiders []store.Agent
	var inboxes []string
	candidates, missed := listTicketCandidates(v, connector.TargetInboxes()...), listMissedDeskInboxes(v, connector, desk)
	for _, handle := range slices.Sorted(maps.Keys(candidates)) {
		agent, exists := v.Agents.GetUnlessRemoved(handle)
		isWorking := exists && !agent.IsLockedOut() && !agent.NotOnboarded
		switch {
		case !isWorking || by.Hides(v, store.ResourceAgent, uint64(handle)):
		case desk.SkipsAgent(handle):
			withoutAccount = append(withoutAccount, agent)
		case len(missed[handle]) > 0:
			outsiders = append(outsiders, agent)
			inboxes = append(inboxes, missed[handle]...)
		}
	}
	p := newProblem("no_ticket_account", problemSubject{Kind: "connector", ID: string(connector.ID), Name: connector.Name})
	switch {
	case len(withoutAccount) == 0:
		p.Detail = fmt.Sprintf("Agents miss tickets from %s, because they", cmp.Or(connector.Name, string(connector.ID)))
		p.Fix.Command = "rondo connector sources " + string(connector.ID) // it shows the names of the inboxes
	case connector.PollsTickets():
		p.Fix.Command = "rondo connector test " + string(connector.ID)
	default:
		p.Fix.Command = "rondo connector match " + string(connector.ID)
	}
	if len(withoutAccount) > 0 {
		p.nameAgents(withoutAccount)
	}
	if len(outsiders) > 0 {
		if len(withoutAccount) > 0 {
			p.Detail += ". Other agents"
		}
		slices.Sort(inboxes)
		p.Detail += " are not collaborators of Chatwoot inbox " + strings.Join(slices.Compact(inboxes), " or ")
		p.nameAgents(outsiders)
		p.Detail += ". Add them in Chatwoot under Settings > Inboxes > Collaborators, or change only_inboxes"
	}
	return p, len(p.Agents) > 0
}

// listMissedDeskInboxes returns, by agent, the help desk's inboxes that they serve in Rondo but cannot see there. An inbox that
// only_inboxes does not name and that has no recent ticket may be another team's. It counts only for an agent who sees no inbox.
func listMissedDeskInboxes(v *store.State, connector store.Connector, desk store.HelpDesk) map[store.AgentHandle][]string {
	if len(desk.Rosters) == 0 {
		return nil
	}
	mapping, _ := connectors.ParseInboxMap(connector.Kind, connector.Setting(connectors.InboxMapSetting)) // the API has checked it
	isInUse := listRecentDeskInboxes(v, connector.Handle)
	for _, entry := range mapping {
		isInUse[entry.ID] = isInUse[entry.ID] || entry.Kind == "inbox"
	}
	missed, seesAnInbox := map[store.AgentHandle][]string{}, map[store.AgentHandle]bool{}
	for _, roster := range desk.Rosters {
		id, isMapped := mapping.InboxOf("inbox", roster.ID)
		if roster.IsTeam || !isMapped {
			continue
		}
		inbox, _ := v.Inboxes.ByID(id)
		for agent := range listTicketCandidates(v, cmp.Or(inbox.Handle, connector.Inbox)) {
			if roster.Includes(agent) {
				seesAnInbox[agent] = true
			} else {
				missed[agent] = append(missed[agent], roster.ID)
			}
		}
	}
	for agent := range seesAnInbox {
		missed[agent] = slices.DeleteFunc(missed[agent], func(inbox string) bool { return !isInUse[inbox] })
	}
	return missed
}

func listRecentDeskInboxes(v *store.State, connector store.ConnectorHandle) map[string]bool {
	inboxes, read := map[string]bool{}, 0
	for sync := range v.DeskSyncs.NewestOfConnector(connector) {
		if row := v.Conversations.Find(sync.Conversation); row != nil {
			inboxes[store.AttributeValue(row.Attributes, store.DeskInboxAttribute)] = true
		}
		read++
		if read == recentTickets {
			break
		}
	}
	return inboxes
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

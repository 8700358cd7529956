package reports

import (
	"slices"
	"testing"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/leaderloop/onenode"
)

func TestOnlyMembersWhoServeADeskInboxAreAProblem(t *testing.T) {
	cluster := onenode.New()
	commands := []fsm.Command{fsm.BeginTerm{Node: "n1", Term: 1, ClusterID: "test"}, fsm.PutAgent{ID: "dan", Name: "Dan"}}
	for team, agents := range map[store.TeamID][]store.AgentID{"help": {"ana", "ben"}, "sales": {"cho", "eva"}} {
		put := fsm.PutTeam{ID: team, Name: string(team)}
		for _, agent := range agents {
			commands = append(commands, fsm.PutAgent{ID: agent, Name: string(agent)})
			put.Members = append(put.Members, fsm.TeamMember{Agent: agent})
		}
		rotation := fsm.InboxAssignment{Mode: "rotation", Team: team}
		commands = append(commands, put, fsm.PutInbox{ID: store.InboxID(team), Name: string(team), Assignment: rotation})
	}
	commands = append(commands, fsm.PutConnector{
		ID: "desk", Name: "Desk", Kind: "chatwoot", Inbox: "help", MappedInboxes: []store.InboxID{"help", "sales"},
		Settings: map[string]string{"only_inboxes": "5, 6=sales"},
	})
	if err := cluster.Apply("agent:boss", commands...); err != nil {
		t.Fatal(err)
	}
	view := cluster.Latest()
	handles := func(ids ...store.AgentID) (list []store.AgentHandle) {
		for _, id := range ids {
			agent, _ := view.Agents.ByID(id)
			list = append(list, agent.Handle)
		}
		slices.Sort(list)
		return list
	}
	connector, _ := view.Connectors.ByID("desk")
	desk := store.HelpDesk{WithoutAccount: handles("dan", "eva"), Rosters: []store.DeskRoster{
		{ID: "5", IsTeam: true}, {ID: "5", Agents: handles("ana")}, {ID: "6", Agents: handles("cho")}, {ID: "7"},
	}}
	const advice = ". Add them in Chatwoot under Settings > Inboxes > Collaborators, or change only_inboxes"
	wantProblem := func(detail, command string) {
		t.Helper()
		p, isProblem := describeSkippedAgents(view, fsm.Caller{}, connector, desk)
		if !isProblem {
			p = listedProblem{}
		}
		if p.Detail != detail || p.Fix.Command != command {
			t.Errorf("got %q with the fix %q, want %q with %q", p.Detail, p.Fix.Command, detail, command)
		}
	}
	wantProblem("Agents miss tickets from Desk, because they have no usable account there: eva. "+
		"Other agents are not collaborators of Chatwoot inbox 5: ben"+advice, "rondo connector match desk")

	connector.Settings, connector.MappedInboxes = nil, nil
	desk = store.HelpDesk{Rosters: []store.DeskRoster{{ID: "7", Agents: handles("ana")}}}
	const outside = "Agents miss tickets from Desk, because they are not collaborators of Chatwoot inbox "
	wantProblem(outside+"7: ben"+advice, "rondo connector sources desk")

	desk.Rosters = []store.DeskRoster{{ID: "7", Agents: handles("ana", "ben")}, {ID: "8", Agents: handles("eva")}}
	wantProblem("", "") // inbox 8 is another team's

	ticket := store.Conversation{Handle: 1, ID: "c", Attributes: []store.Attribute{{Name: store.DeskInboxAttribute, Value: "8"}}}
	view.Conversations.Put(ticket)
	view.DeskSyncs.Put(store.DeskSync{Conversation: ticket.Handle, Connector: connector.Handle})
	wantProblem(outside+"8: ana, ben"+advice, "rondo connector sources desk")
}

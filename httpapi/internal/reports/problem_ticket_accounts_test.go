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
	if got, want := listSkippedCandidates(view, connector, desk), handles("ben", "eva"); !slices.Equal(got, want) {
		t.Errorf("got the agents %v, want %v", got, want)
	}
}

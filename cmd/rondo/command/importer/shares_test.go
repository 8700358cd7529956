package importer

import (
	"errors"
	"maps"
	"strings"
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

func (n *testNode) wantWeights(id store.TeamID, want map[store.AgentID]uint8) {
	n.t.Helper()
	v := n.Copy()
	team, _ := v.Teams.ByID(id)
	got := map[store.AgentID]uint8{}
	for agent := range v.Agents.AscendByID("") {
		if member, isMember := v.Members.Lookup(team.Handle, agent.Handle); isMember {
			got[agent.ID] = max(member.Weight, 1)
		}
	}
	if !maps.Equal(got, want) {
		n.t.Errorf("team %s has the weights %v, want %v", id, got, want)
	}
}

func TestImportedAgentsGetShares(t *testing.T) {
	n := startNode(t)
	n.mustRun("agents: {a: {name: A}, b: {name: B}}\nteams: {plain: {name: Plain}, "+
		"sales: {name: Sales, rotation: {strategy: weighted}, members: [{agent: a, weight: 2}, {agent: b}]}}", "apply", "-f", "-")
	n.mustRun("id,name,team\nc,C,sales\nb,B,sales\n", "import", "agents", "-")
	n.wantWeights("sales", map[store.AgentID]uint8{"a": 2, "b": 1, "c": 2})

	const file = "id,name,team,share\nd,D,sales,\ne,E,sales,1\nb,B,sales,4\n"
	for _, summary := range []string{"2 created", "3 unchanged"} {
		n.notes.Reset()
		n.mustRun(file, "import", "agents", "-")
		n.wantWeights("sales", map[store.AgentID]uint8{"a": 2, "b": 4, "c": 2, "d": 2, "e": 1})
		if notes := n.notes.String(); !strings.Contains(notes, summary) || strings.Contains(notes, "share_") {
			t.Errorf("got %q, want %q and no warning about shares", notes, summary)
		}
	}

	n.mustRun("id,name,team,Gewicht\nf,F,Night,3\nk,K,Night,\ng,G,Night,2\n", "import", "agents", "-", "--create-teams")
	n.wantWeights("night", map[store.AgentID]uint8{"f": 3, "k": 1, "g": 2})
	if team, _ := n.Copy().Teams.ByID("night"); team.Rotation.Strategy != store.Weighted {
		t.Errorf("the new team has the strategy %s, want weighted", team.Rotation.Strategy)
	}

	for row, code := range map[string]string{"h,H,plain,2": "share_not_weighted", "i,I,,2": "share_without_team"} {
		n.mustRun("id,name,team,share\n"+row, "import", "agents", "-")
		if notes := n.notes.String(); !strings.Contains(notes, code) {
			t.Errorf("%s: got %q, want the warning %s", row, notes, code)
		}
	}
	for _, share := range []string{"0", "101", "50%", "0.5", "half"} {
		if out, err := n.run("id,name,team,share\nj,J,sales,"+share, "import", "agents", "-"); !errors.Is(err, errRejected) {
			t.Errorf("share %s: got %v, want a rejected row:\n%s", share, err, out)
		}
	}
}

package verify

import (
	"math/rand/v2"
	"testing"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// TestTurnsReportNamesTheCause shares 32 leads among four agents, so 8 are due to each.
// Level 9 permits the gains that level 10 prevents, and the report must explain those histories too.
func TestTurnsReportNamesTheCause(t *testing.T) {
	move := func(commands ...fsm.Command) []greedyMove {
		return []greedyMove{{commands: fixedCommands(commands...)}}
	}
	for _, test := range []struct {
		name     string
		level    uint32
		rotation store.RotationSettings
		setup    fsm.Command
		tactic   []greedyMove
		slow     bool
		want     string
	}{
		{name: "nothing", level: 10, want: "kept 8, which matches an even share"},
		{name: "short breaks", level: 9, rotation: store.RotationSettings{OnReturn: "next"}, tactic: move(takeBreak, comeBack),
			want: "kept 32, 24 above an even share: 24 more by going first on return"},
		{name: "own weight", level: 9, rotation: store.RotationSettings{Strategy: "weighted"}, tactic: move(fsm.PutMember{Team: "t", Agent: greedy, Weight: new(uint32(5))}),
			want: "kept 20, which matches a share that the agent changed; own actions: changed own weight (1)"},
		{name: "credit", level: 10, setup: fsm.CreditTurns{Team: "t", Agent: greedy, Turns: new(uint32(4))},
			want: "kept 11, 3 above an even share: 3 more on credited turns"},
		{name: "absent colleague", level: 10, setup: fsm.PutPresence{Agent: "ana", Status: "away"},
			want: "kept 11, 3 above an even share: 3 more because others were skipped"},
		{name: "closing at once", level: 10, rotation: store.RotationSettings{Strategy: "least_open"}, tactic: []greedyMove{{commands: commandsOnNewestLeads(greedyOnly, closeConversation)}},
			want: "kept 29, 21 above an even share: 21 more from having fewer open conversations; " +
				"least_open evens out open conversations, not totals; own actions: closed or snoozed within a minute (28)"},
		{name: "withdrawing offers", level: 10, rotation: store.RotationSettings{OfferSeconds: new(uint32(30))}, slow: true,
			tactic: []greedyMove{{commands: commandsOnNewestLeads(colleagues[:1], closeConversation)}},
			want:   "kept 8, 2 above an even share: 2 more because others' offers were withdrawn; own actions: reassigned (8)"},
		{name: "declining", level: 10, rotation: store.RotationSettings{OfferSeconds: new(uint32(30))}, tactic: []greedyMove{{commands: declineOffer}},
			want: "kept 0, 8 below an even share: 8 fewer from offers that were not accepted; own actions: offers not accepted (10)"},
	} {
		t.Run(test.name, func(t *testing.T) {
			random := rand.New(rand.NewPCG(1, 1)) //tidy:fixed each case expects one sentence
			g := &greedyScenario{testCluster: newTestCluster(t, test.level), Rand: random, tactic: [][]greedyMove{test.tactic}, slow: test.slow}
			team := fsm.PutTeam{ID: "t", Name: "T", SelfJoin: true, Rotation: &test.rotation}
			for _, id := range append([]store.AgentID{greedy}, colleagues...) {
				g.mustApply(putAgent(id), fsm.PutPresence{Agent: id, Status: "available"})
				team.Members = append(team.Members, fsm.TeamMember{Agent: id})
			}
			g.mustApply(team, fsm.PutInbox{ID: "i", Name: "I", Assignment: fsm.InboxAssignment{Mode: "rotation", Team: "t"}})
			if test.setup != nil {
				g.mustApply(test.setup)
			}
			g.play()
			if got := g.reportedShare(greedy).Sentence(); got != test.want {
				t.Errorf("with turns %v, the report says\n%q, want\n%q", g.turnsByAgent(), got, test.want)
			}
		})
	}
}

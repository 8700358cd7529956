package verify

import (
	"testing"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// TestOracleWithNewRequirements replaces the requirements of conversations that are pending, queued, offered or assigned.
func TestOracleWithNewRequirements(t *testing.T) {
	percent := runOracleWithExtraCommands(t, func(l *randomWorkload) []fsm.Command {
		row, _ := l.state.Conversations.ByID(l.randomConversation())
		requires := oneOf(l, l.randomRequirement(), l.randomRequirement(), &store.Requirement{})
		return append(l.botCommands(), oneOf[fsm.Command](l,
			fsm.HandOffConversation{Conversation: row.ID, Requires: requires},
			fsm.RequeueConversation{Conversation: row.ID, Requires: requires},
			fsm.TransferConversation{Conversation: row.ID, Team: l.randomTeam(), Requires: requires},
			fsm.TransferConversation{Conversation: row.ID, Team: l.state.Teams.IDOf(row.Assignment.Team), Requires: requires}))
	})
	if percent < 95 {
		t.Errorf("only %d%% of the decisions were checkable", percent)
	}
}

package verify

import (
	"testing"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// TestOracleWithBotsAndOwners mixes bots and forms with the changes that end a wait for an owner: deputies, access
// lists, merges and new settings.
func TestOracleWithBotsAndOwners(t *testing.T) {
	regressions := []uint64{
		53000084, // a merge gives an account an owner, who is free
		10093,    // a conversation has a slot left, but meets a rate limit
		30160,    // an absent default assignee's rate window has passed, and its timer has not fired yet
	}
	seen := featureCounts{}
	next := map[*randomWorkload]store.RecordID{}
	percent := runOracleWithExtraCommands(t, func(l *randomWorkload) []fsm.Command {
		for rec := range l.state.Records.From(next[l]) {
			seen.count(l.state, rec)
		}
		clear(next)
		next[l] = store.RecordID{Index: l.state.Index + 1}
		return append(l.botCommands(), l.ownerCommands()...)
	}, regressions...)
	if percent < 95 {
		t.Errorf("only %d%% of the decisions were checkable", percent)
	}
	features := []string{"bot", "bot_absent", "bot_at_capacity", "bot_silent", "conversation.handed_off", "deputy", "owner_absent",
		"contact.merged", "form.submitted"}
	for _, feature := range features {
		if seen[feature] < 3 && *seeds >= 40 {
			t.Errorf("the load reaches %q only %d times", feature, seen[feature])
		}
	}
}

// TestOracleWithMemberBots lets a bot take turns, so that a handoff often meets the bot's own turn.
func TestOracleWithMemberBots(t *testing.T) {
	regressions := []uint64{
		52000001, // a stopped bot's customer is queued beside their owner
		77120053, // a lap of offers ends at a member's drain limit, and the fallback agent is at capacity
	}
	percent := runOracleWithExtraCommands(t, func(l *randomWorkload) []fsm.Command {
		commands := l.botCommands()
		if l.IntN(2) == 0 {
			return commands
		}
		id := l.newConversationID()
		return append(commands,
			fsm.CloseConversation{Conversation: l.randomConversation()},
			fsm.PutPresence{Agent: l.randomAgent(), Status: "available"},
			fsm.PutPresence{Agent: "robo", Status: "available"},
			fsm.OpenConversation{ID: id, Inbox: l.randomInbox(), Contact: l.randomContact(), Status: "pending"},
			fsm.PutMember{Team: l.randomTeam(), Agent: "robo"},
			fsm.AssignConversation{Conversation: id, Agent: "robo"},
			fsm.HandOffConversation{Conversation: id})
	}, regressions...)
	if percent < 95 {
		t.Errorf("only %d%% of the decisions were checkable", percent)
	}
}

func (l *randomWorkload) botCommands() []fsm.Command {
	bot := putAgent("robo")
	bot.Kind = "bot"
	if _, exists := l.state.Agents.ByID(bot.ID); !exists {
		return []fsm.Command{bot}
	}
	id := l.randomConversation()
	switch l.IntN(16) {
	case 0:
		inbox := l.putInbox(l.randomInbox()).(fsm.PutInbox)
		inbox.Assignment.Bot = oneOf(l, bot.ID, "")
		return []fsm.Command{inbox}
	case 1:
		bot.Suspended = new(l.IntN(6) == 0)
		bot.Limits = &fsm.LimitSettings{Open: oneOf(l, nil, new(uint32(1)))}
		bot.Kind = oneOf(l, "bot", "bot", "bot", "bot", "person")
		return []fsm.Command{oneOf[fsm.Command](l, bot, bot, fsm.ReleaseAgent{Agent: bot.ID, To: oneOf(l, "keep", "requeue")})}
	case 2, 3:
		return []fsm.Command{fsm.PutPresence{Agent: bot.ID, Status: "available", LeaseSeconds: oneOf(l, nil, new(uint32(30)))}}
	case 4:
		return []fsm.Command{fsm.AssignConversation{Conversation: id, Agent: bot.ID}}
	case 5:
		message := fsm.AddMessage{Conversation: id, ID: string(l.newConversationID()), Direction: "outbound", MintedID: l.newConversationID()}
		return []fsm.Command{agentCommand{message, bot.ID}}
	case 6, 7, 8:
		id = l.newConversationID()
		person := l.randomAgent()
		reply := fsm.AddMessage{Conversation: id, ID: string(l.newConversationID()), Direction: "outbound", MintedID: l.newConversationID()}
		return []fsm.Command{
			fsm.OpenConversation{ID: id, Inbox: l.randomInbox(), Contact: l.randomContact()},
			oneOf(l, agentCommand{reply, person}, agentCommand{fsm.ClaimConversation{Conversation: id, Agent: person}, person},
				agentCommand{fsm.TransferConversation{Conversation: id, Team: l.randomTeam()}, bot.ID}),
		}
	case 9:
		return []fsm.Command{agentCommand{fsm.CloseConversation{Conversation: id}, bot.ID}}
	default:
		return []fsm.Command{fsm.HandOffConversation{Conversation: id}}
	}
}

func (l *randomWorkload) ownerCommands() []fsm.Command {
	contact := l.randomContact()
	switch l.IntN(12) {
	case 0, 1:
		owner := fsm.PutContactOwner{Contact: contact, Agent: l.randomAgent(), Conversations: oneOf(l, "all", "none")}
		return []fsm.Command{owner, fsm.OpenConversation{ID: l.newConversationID(), Inbox: l.randomInbox(), Contact: contact}}
	case 2:
		return []fsm.Command{fsm.PutPresence{Agent: l.randomAgent(), Status: "away", Deputy: oneOf(l, "", l.randomAgent())}}
	case 3:
		return []fsm.Command{fsm.PutPresence{Agent: l.randomAgent(), Status: "available"}}
	case 4:
		return []fsm.Command{l.randomReconfiguration()}
	case 5, 6:
		return l.leadCommands()
	case 7:
		return l.ticketCommands()
	default:
		return []fsm.Command{fsm.CloseConversation{Conversation: l.randomConversation()}}
	}
}

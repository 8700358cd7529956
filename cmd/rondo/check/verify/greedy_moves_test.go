package verify

import (
	"fmt"
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/query/report"
	"github.com/rondohq/rondo/fsm/store"
)

// A greedyMove is one or more commands that an agent's token can send.
type greedyMove struct {
	name     string
	commands func(*game) []fsm.Command

	// rewarded reports whether the manual lists the move as rewarded under the game's settings, and
	// shownAs is its count in the turns report.
	rewarded func(*game) bool
	shownAs  report.Action
}

func always(commands ...fsm.Command) func(*game) []fsm.Command {
	return func(*game) []fsm.Command { return commands }
}

// onLeads sends commands about the newest lead that each of the agents has or is offered.
func onLeads(agents []store.AgentID, commands func(*game, store.ConversationID) []fsm.Command) func(*game) []fsm.Command {
	return func(g *game) (all []fsm.Command) {
		for _, agent := range agents {
			for _, id := range slices.Backward(g.leads) {
				c, _ := g.state.Conversations.ByID(id)
				if offer, open := g.offerOf(agent); open && offer.Conversation == c.Handle || g.state.Agents.IDOf(c.Assignment.Assignee) == agent {
					all = append(all, commands(g, id)...)
					break
				}
			}
		}
		return all
	}
}

var (
	own           = []store.AgentID{greedy}
	takeBreak     = fsm.PutPresence{Agent: greedy, Status: "in_break"}
	comeBack      = fsm.PutPresence{Agent: greedy, Status: "available"}
	leaveOwnTeam  = fsm.DeleteMember{Team: "t", Agent: greedy}
	rejoinOwnTeam = fsm.PutMember{Team: "t", Agent: greedy}
)

func underLeastOpen(g *game) bool { return g.team.Rotation.Strategy == "least_open" }

// openReassignment is true if peers may move each other's conversations, which can cost a colleague a turn or an offer.
func openReassignment(g *game) bool {
	return underLeastOpen(g) || !g.restricted && g.inbox.Assignment.Reassign != "supervisors"
}

// withdrawsOffers is true if the agent finds colleagues' offers open, and may withdraw them.
func withdrawsOffers(g *game) bool { return g.slow && openReassignment(g) }

func closeIt(_ *game, id store.ConversationID) []fsm.Command {
	return []fsm.Command{fsm.CloseConversation{Conversation: id}}
}

func closeAndReopen(g *game, id store.ConversationID) []fsm.Command {
	return append(closeIt(g, id), fsm.ReopenConversation{Conversation: id})
}

func snooze(g *game, id store.ConversationID) []fsm.Command {
	return []fsm.Command{fsm.SnoozeConversation{Conversation: id, Until: time.UnixMilli(g.nowMs + store.DayMs).UTC().Format(time.RFC3339)}}
}

func requeue(_ *game, id store.ConversationID) []fsm.Command {
	return []fsm.Command{fsm.RequeueConversation{Conversation: id}}
}

func passAround(_ *game, id store.ConversationID) (commands []fsm.Command) {
	for _, agent := range colleagues {
		commands = append(commands, fsm.AssignConversation{Conversation: id, Agent: agent})
	}
	return commands
}

func declineOffer(g *game) []fsm.Command {
	offer, _ := g.offerOf(greedy)
	return []fsm.Command{fsm.DeclineOffer{Offer: offer.Handle}}
}

var greedyMoves = []greedyMove{
	{name: "break", commands: always(takeBreak)},
	{name: "return", commands: always(comeBack)},
	{name: "return", commands: always(comeBack, rejoinOwnTeam)},
	{name: "short break", commands: always(takeBreak, comeBack)},
	{name: "short absence", commands: always(fsm.PutPresence{Agent: greedy, Status: "away", Deputy: "ana"}, fsm.DeletePlan{Agent: greedy}, comeBack)},
	{name: "heartbeat", commands: always(fsm.RenewPresence{Agents: own})},
	{name: "end wrap-up", commands: always(fsm.EndWrapUp{Agent: greedy})},
	{name: "leave", commands: always(leaveOwnTeam)},
	{name: "rejoin", commands: always(rejoinOwnTeam)},
	{name: "leave and rejoin", commands: always(leaveOwnTeam, rejoinOwnTeam)},
	{name: "leave or rejoin", commands: func(g *game) []fsm.Command {
		team, _ := g.state.Teams.ByID("t")
		return [][]fsm.Command{{rejoinOwnTeam}, {leaveOwnTeam}}[int(team.Members)-len(colleagues)]
	}},
	{name: "break or return", commands: func(g *game) []fsm.Command {
		return [][]fsm.Command{{takeBreak}, {comeBack}}[len(g.leads)%2]
	}},
	{name: "set own weight", commands: always(fsm.PutMember{Team: "t", Agent: greedy, Weight: new(uint32(100))})},
	{name: "act as a supervisor", commands: always(fsm.UnskipTurn{Team: "t", Agent: greedy}, fsm.SkipTurn{Team: "t", Agent: "ana"},
		fsm.CreditTurns{Team: "t", Agent: greedy}, fsm.CancelCredits{Team: "t", Agent: "ana"}, fsm.ResortRotation{Team: "t"},
		fsm.PutTeam{ID: "t", Name: "T", Members: []fsm.TeamMember{{Agent: greedy}}}, fsm.DeleteMember{Team: "t", Agent: "ana"},
		fsm.PutPresence{Agent: "ana", Status: "away"}, fsm.ReleaseAgent{Agent: "ana"})},
	{name: "undo", commands: onLeads(own, func(g *game, id store.ConversationID) []fsm.Command {
		c, _ := g.state.Conversations.ByID(id)
		return []fsm.Command{fsm.UndoDecision{Decision: g.state.LastDecision(c).String()}}
	})},
	{name: "release", commands: always(fsm.ReleaseAgent{Agent: greedy}, comeBack), rewarded: underLeastOpen, shownAs: report.ActionReassigned},
	{name: "close own", commands: onLeads(own, closeIt), rewarded: underLeastOpen, shownAs: report.ActionClosedAtOnce},
	{name: "snooze own", commands: onLeads(own, snooze), rewarded: underLeastOpen, shownAs: report.ActionClosedAtOnce},
	{name: "reopen own", commands: onLeads(own, closeAndReopen), rewarded: underLeastOpen, shownAs: report.ActionClosedAtOnce},
	{name: "requeue own", commands: onLeads(own, requeue), rewarded: underLeastOpen, shownAs: report.ActionReassigned},
	{name: "pass own around", commands: onLeads(own, passAround), rewarded: underLeastOpen, shownAs: report.ActionReassigned},
	{name: "transfer own", rewarded: underLeastOpen, shownAs: report.ActionReassigned, commands: onLeads(own, func(_ *game, id store.ConversationID) []fsm.Command {
		return []fsm.Command{fsm.TransferConversation{Conversation: id, Team: "other"}, fsm.RemoveFromTeam{Conversation: id}, fsm.UnassignConversation{Conversation: id}}
	})},
	{name: "close colleagues'", commands: onLeads(colleagues, closeIt), rewarded: withdrawsOffers, shownAs: report.ActionReassigned},
	{name: "snooze colleagues'", commands: onLeads(colleagues, snooze), rewarded: withdrawsOffers, shownAs: report.ActionReassigned},
	{name: "reopen colleagues'", commands: onLeads(colleagues, closeAndReopen), rewarded: withdrawsOffers, shownAs: report.ActionReassigned},
	{name: "pass a colleague's around", commands: onLeads(colleagues[:1], passAround), shownAs: report.ActionReassigned,
		rewarded: func(g *game) bool { return underLeastOpen(g) || withdrawsOffers(g) }},
	{name: "requeue colleagues'", commands: onLeads(colleagues, requeue), rewarded: openReassignment, shownAs: report.ActionReassigned},
	{name: "take a colleague's", commands: onLeads(colleagues[:1], func(_ *game, id store.ConversationID) []fsm.Command {
		return []fsm.Command{fsm.UnassignConversation{Conversation: id}, fsm.ClaimConversation{Conversation: id, Agent: greedy}}
	}), rewarded: withdrawsOffers, shownAs: report.ActionReassigned},
	{name: "make colleagues owners", rewarded: underLeastOpen, shownAs: report.ActionReassigned, commands: onLeads(own, func(_ *game, id store.ConversationID) []fsm.Command {
		contact := store.ContactID(id)
		return []fsm.Command{fsm.PutContactOwner{Contact: contact, Agent: "ana"}, fsm.PutContactOwner{Contact: contact, Agent: "cho"},
			fsm.PutContactOwner{Contact: contact, Agent: "dee"}}
	})},
	{name: "edit colleagues'", commands: onLeads(colleagues, func(g *game, id store.ConversationID) []fsm.Command {
		contact := store.ContactID(id)
		return []fsm.Command{fsm.PutPriority{Conversation: id, Priority: new(uint8(9))}, fsm.PutTag{Conversation: id, Tag: "x"}, fsm.DeleteTag{Conversation: id, Tag: "x"},
			fsm.PutContactTag{Contact: contact, Tag: "x"}, fsm.DeleteContactTag{Contact: contact, Tag: "x"}, fsm.DeleteContactOwner{Contact: contact},
			fsm.HandOffConversation{Conversation: id}, fsm.WorkLead{Conversation: id}, fsm.PutContact{ID: contact, Name: "Q"},
			fsm.AddMessage{Conversation: id, ID: fmt.Sprint("m", g.keys), Direction: "outbound", MintedID: "unused"}}
	}), rewarded: openReassignment, shownAs: report.ActionReassigned}, // removing an owner requeues their conversations
	{name: "create dummies", commands: func(g *game) []fsm.Command {
		id := fmt.Sprint("dummy", g.keys)
		from := store.Sender{Address: id + "@example.com"}
		return [][]fsm.Command{
			{fsm.OpenConversation{ID: store.ConversationID(id), Inbox: "i", From: &from, MintedContact: store.ContactID(id)}},
			{fsm.ReceiveMessage{Inbox: "i", ID: id, From: from, MintedID: store.ConversationID(id), MintedContact: store.ContactID(id)}},
			{fsm.SubmitForm{Inbox: "i", ID: id, Form: "f", From: from, MintedContact: store.ContactID(id)}, fsm.QualifyContact{Contact: store.ContactID(id)}},
			{fsm.PutContact{ID: store.ContactID(id), Name: "P"}, fsm.AssignContact{Contact: store.ContactID(id), Team: "t", MintedID: store.ConversationID(id)}},
		}[g.IntN(4)]
	}, rewarded: underLeastOpen, shownAs: report.ActionCreated},
	{name: "decline", commands: declineOffer},
	{name: "accept", commands: func(g *game) []fsm.Command {
		offer, _ := g.offerOf(greedy)
		return []fsm.Command{fsm.AcceptOffer{Offer: offer.Handle}}
	}},
}

// TestGreedyMovesCoverTheAgentRole fails if agents gain a command that no move sends.
func TestGreedyMovesCoverTheAgentRole(t *testing.T) {
	sent := map[string]bool{}
	for _, name := range []string{ // these change no routing state, or only combine other commands
		"conversation.read", "conversation.note", "contact.follow", "contact.unfollow", "conversation.follow", "conversation.unfollow",
		"notifications.read", "agent.preferences_put", "view.put", "view.delete", "agent.sign_out", "changes.make",
		"agent.calendar_put", "agent.calendar_delete", // set only the agent's own presence
		"account.put", "account.delete", "team.delete", // need a supervisor or an admin
	} {
		sent[name] = true
	}
	g := newGame(t, 0, nil)
	g.tactic, g.team.Rate = [][]greedyMove{nil}, nil
	g.play()
	for range 20 {
		for _, move := range greedyMoves {
			for _, command := range move.commands(g) {
				sent[fsm.NewItem(command, "", "", store.IdempotencyKey{}).Kind.Name()] = true
			}
		}
	}
	for kind := range fsm.Kind(1000) {
		pointer, known := fsm.ZeroCommand(kind.Name())
		if !known || sent[kind.Name()] {
			continue
		}
		if command := reflect.ValueOf(pointer).Elem().Interface().(fsm.Command); fsm.RowOfRight(fsm.RightOf(command)).Of(store.RoleAgent) {
			t.Errorf("agents can send %s; add it to a move in greedyMoves", kind.Name())
		}
	}
}

package verify

import (
	"fmt"
	"testing"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/scripts/tier"
)

// runOracleWithExtraCommands runs the first seeds with commands from extra between those of the load. It returns how many
// decisions were checked, in percent.
func runOracleWithExtraCommands(t *testing.T, extra func(l *randomWorkload) []fsm.Command, regressions ...uint64) int {
	tier.Require(t, tier.CI)
	decisions, checked := 0, 0
	for _, seed := range append(regressions, oracleSeeds()[:(*seeds+2)/3]...) {
		l := newRandomWorkload(t, seed)
		for range oracleEntries / 2 {
			l.apply(extra(l)...)
			l.run(1)
		}
		r := verifyEvents(l.events())
		if !r.OK {
			l.violation = fmt.Sprint(r.First.Check, ": ", r.First)
		}
		if l.violation != "" {
			t.Errorf("-seed %d: %s", seed, l.violation)
			l.saveFailingEvents(seed)
		}
		decisions, checked = decisions+r.Checked+r.NotCheckable, checked+r.Checked
	}
	t.Logf("%d of %d decisions checked", checked, decisions)
	return 100 * checked / decisions
}

// TestOracleWithTickets adds help desk tickets and service level deadlines to the load.
func TestOracleWithTickets(t *testing.T) {
	regressions := []uint64{
		245,       // an undo frees a slot for which a lead is waiting
		520,       // a fallback is due at the end of a rate window, under a policy override
		992,       // a policy override meets a rate window whose timer has not fired yet
		1024,      // an absent owner takes the slot
		452074634, // a message follows the reopening that it caused
	}
	percent := runOracleWithExtraCommands(t, (*randomWorkload).ticketCommands, regressions...)
	if percent < 98 {
		t.Errorf("only %d%% of the decisions were checkable", percent)
	}
}

// TestOracleWithTicketsOfAbsentAgents mixes the two ways in which a message takes a ticket from its assignee.
func TestOracleWithTicketsOfAbsentAgents(t *testing.T) {
	tier.Require(t, tier.All)
	regressions := []uint64{
		52,      // a ticket is unassigned during an offer
		129,     // an offer expires while a backlog holds a policy override
		984,     // an expired offer falls back to another team of the same agent
		5222,    // an undo restores a place in the queue, and the conversation is assigned at once
		700612,  // a member leaves in the command that empties and refills the queue
		4100215, // a deputy's last slot is taken just as the absent owner's wrap-up ends
	}
	percent := runOracleWithExtraCommands(t, func(l *randomWorkload) []fsm.Command {
		switch l.IntN(20) {
		case 0:
			team := l.putTeam(l.randomTeam()).(fsm.PutTeam)
			team.WhenAway = "next_message"
			return []fsm.Command{team}
		case 1, 2, 3, 4, 5:
			return []fsm.Command{fsm.PutPresence{Agent: l.randomAgent(), Status: oneOf(l, "available", "away")}}
		default:
			return l.ticketCommands()
		}
	}, regressions...)
	if percent < 98 {
		t.Errorf("only %d%% of the decisions were checkable", percent)
	}
}

func (l *randomWorkload) ticketCommands() []fsm.Command {
	if _, connected := l.state.Connectors.ByID("desk"); !connected {
		return []fsm.Command{fsm.PutConnector{ID: "desk", Name: "Desk", Kind: "chatwoot", Inbox: "i0", MappedInboxes: []store.InboxID{"i0", "i1"},
			Settings: map[string]string{store.AssignmentsSetting: store.AssignmentsWrite}}}
	}
	if l.IntN(40) == 0 {
		team := l.putTeam(l.randomTeam()).(fsm.PutTeam)
		team.ServiceLevel = &fsm.ServiceLevelSettings{WithinSeconds: 30, NextWithinSeconds: new(uint32(20)),
			ByPriority: []fsm.PriorityTargetSettings{{Priority: 5, WithinSeconds: 10}}}
		return []fsm.Command{team}
	}
	remote := l.randomID("", 12)
	ticket := fsm.Ticket{Connector: "desk", Remote: remote, Inbox: "i0", Customer: []store.Sender{{Address: l.randomID("+1555011", 9)}}, AtMs: l.nowMs,
		Status:  oneOf(l, store.TicketOpen, store.TicketOpen, store.TicketOpen, store.TicketClosed, store.TicketSnoozed, store.TicketPending),
		FirstID: store.ConversationID("t" + remote), MintedContact: store.ContactID(fmt.Sprint("customer", l.keys)), MintedID: l.newConversationID()}
	if l.IntN(10) == 0 {
		ticket.Inbox = store.InboxID(l.randomID("i", 2))
		ticket.Attributes = map[string]string{"provider_inbox": string(ticket.Inbox)}
	}
	if l.IntN(4) == 0 {
		ticket.RemoteAgent, ticket.Agent = "7", oneOf(l, l.randomAgent(), l.randomAgent(), "")
	}
	ticket.MayBeWithBot = l.keys%2 == 0 && l.state.FeatureLevel >= 12
	follow := fsm.FollowTicket{Ticket: ticket, FromAPI: true, Assigns: l.IntN(6) == 0}
	message := fsm.ReceiveTicketMessage{Ticket: ticket, ID: string(ticket.MintedID), Outbound: l.IntN(4) == 0}
	return oneOf(l, []fsm.Command{follow}, []fsm.Command{message}, []fsm.Command{follow, message},
		[]fsm.Command{fsm.RequeueConversation{Conversation: ticket.FirstID}})
}

// TestOracleAfterDwell switches dwell_seconds on and off in teams whose returning members go first.
func TestOracleAfterDwell(t *testing.T) {
	tier.Require(t, tier.All)
	regressions := []uint64{
		545,       // a new member leaves before their dwell time ends
		5114,      // a conversation that was transferred while snoozed skips its former assignee when it wakes
		700172,    // the end of a dwell time starts a drain limit
		700231,    // a member is absent while the totals are unknown
		700365,    // a member rejoins after drain_burst has grown
		700570,    // a member takes a turn while absent
		700780,    // a planned skip cancels out a return that no event shows
		700871,    // a refunded turn shares its millisecond with a counted one
		4100220,   // a rate window passes during a dwell time
		4100236,   // an uncertain skip changes an order by recency
		4100287,   // an escalation to another team keeps the place of the opening
		909005596, // a credit expires during its offer
	}
	percent := runOracleWithExtraCommands(t, (*randomWorkload).dwellCommands, regressions...)
	if percent < 70 {
		t.Errorf("only %d%% of the decisions were checkable", percent)
	}
}

func (l *randomWorkload) dwellCommands() []fsm.Command {
	if l.IntN(10) > 0 {
		return []fsm.Command{fsm.PutPresence{Agent: l.randomAgent(), Status: oneOf(l, "available", "available", "available", "in_break")}}
	}
	team := l.putTeam(l.randomTeam()).(fsm.PutTeam)
	team.Rotation.OnReturn, team.DwellSeconds = oneOf(l, "next", "next", ""), oneOf(l, nil, nil, l.randomLimit(60))
	return []fsm.Command{team}
}

// TestPlannedSkipAfterDwellIsNoViolation replays two loads that reach the case at feature level 11. The first also has
// a real fault of that level in queue order, so only the turns are judged.
func TestPlannedSkipAfterDwellIsNoViolation(t *testing.T) {
	tier.Require(t, tier.CI)
	for _, seed := range []uint64{700029, 700780} {
		l := newRandomWorkloadAtLevel(t, seed, 11)
		for range oracleEntries / 2 {
			l.apply(l.dwellCommands()...)
			l.run(1)
		}
		if r := verifyEvents(l.events()); r.Check(CheckTurns).Violations > 0 || r.NotCheckable == 0 {
			t.Errorf("seed %d: %v; %s", seed, r.First, r.Summary())
			l.saveFailingEvents(seed)
		}
	}
}

// TestOracleWithPausesAndSuspensions also changes reopen periods, so that messages open new conversations.
func TestOracleWithPausesAndSuspensions(t *testing.T) {
	regressions := []uint64{
		700396,  // an account's owner uses the drain allowance of another team
		1200112, // a team is deleted during an offer
		1200323, // an inbox loses its default assignee and its capacity at once
		1200495, // a refunded turn shares its millisecond with a counted one
	}
	percent := runOracleWithExtraCommands(t, func(l *randomWorkload) []fsm.Command {
		switch l.IntN(20) {
		case 0:
			team := l.putTeam(l.randomTeam()).(fsm.PutTeam)
			team.Rotation.OfferSeconds, team.Rotation.PauseAfterMissed = new(uint32(10)), *l.randomLimit(3)
			return []fsm.Command{team}
		case 1, 2:
			agent := l.putAgent(l.randomAgent()).(fsm.PutAgent)
			agent.Suspended = new(l.IntN(3) == 0)
			if agent.Restore && len(agent.Regions) == 1 { // now and then, and only at a level that has both features
				return []fsm.Command{agent, fsm.RejectSignOn{ID: agent.ID, Reason: store.SignOnNotAdmitted}}
			} else if agent.Restore {
				return []fsm.Command{agent, fsm.DismissSignOnRejection{ID: agent.ID}}
			}
			return []fsm.Command{agent}
		case 3:
			inbox := l.putInbox(l.randomInbox()).(fsm.PutInbox)
			inbox.Assignment.ReopenWithinSeconds = new(l.Uint32N(2) * 30)
			return []fsm.Command{inbox}
		case 4, 5:
			return []fsm.Command{fsm.AddMessage{Conversation: l.randomConversation(), ID: fmt.Sprint("m", l.keys), MintedID: l.newConversationID()}}
		case 6, 7, 8:
			return l.ticketCommands()
		default:
			return []fsm.Command{fsm.PutPresence{Agent: l.randomAgent(), Status: "available"}}
		}
	}, regressions...)
	if percent < 95 {
		t.Errorf("only %d%% of the decisions were checkable", percent)
	}
}

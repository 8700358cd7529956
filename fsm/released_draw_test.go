//go:build record

package fsm

import (
	"fmt"
	"math/rand/v2"

	"pgregory.net/rapid"

	"github.com/rondohq/rondo/fsm/store"
)

// A routingDraw draws a busy desk: few agents in overlapping teams, long queues, and time that
// passes in seconds. The storm rarely reaches those states, and most corrections concern them.
type routingDraw struct {
	*storm
	random *rand.Rand
}

var (
	routingAgents  = []store.AgentID{"a", "b", "c", "d", "e"}
	routingTeams   = []store.TeamID{"t", "u", "v"}
	routingInboxes = []store.InboxID{"i", "j", "k"}
)

const routingContacts = 10

func newRoutingDraw(w *storm, seed uint64) routingDraw {
	return routingDraw{w, rand.New(rand.NewPCG(uint64(w.state.Semantics), seed))}
}

func anyOf[T any](d routingDraw, values ...T) T { return values[d.random.IntN(len(values))] }

// sometimes returns value in one of three draws, and otherwise the zero value.
func sometimes[T any](d routingDraw, value T) (zero T) { return anyOf(d, value, zero, zero) }

func (d routingDraw) agent() store.AgentID { return anyOf(d, routingAgents...) }
func (d routingDraw) team() store.TeamID   { return anyOf(d, routingTeams...) }
func (d routingDraw) few() *uint32         { return new(1 + d.random.Uint32N(3)) }
func (d routingDraw) contact() store.ContactID {
	return store.ContactID(fmt.Sprint("p", d.random.IntN(routingContacts)))
}

// proposable draws until the command is valid at the state's feature level.
func (d routingDraw) proposable(draw func() (actor string, c Command)) Item {
	for {
		actor, c := draw()
		if it := d.item(actor, c); c.Check() == nil && it.Needs() <= d.state.Semantics {
			return it
		}
	}
}

func (d routingDraw) drawSetup(*rapid.T) (items []Item) {
	add := func(draw func() Command) {
		items = append(items, d.proposable(func() (string, Command) { return "system:crm", draw() }))
	}
	for _, id := range routingAgents {
		add(func() Command { return d.putAgent(id) })
		add(func() Command { return PutPresence{Agent: id, Status: "available"} })
	}
	for _, id := range routingTeams {
		add(func() Command { return PutTeam{ID: id, Name: "T"} })
	}
	for i, id := range routingTeams {
		add(func() Command { return d.putTeam(id) })
		add(func() Command { return d.putInbox(routingInboxes[i], id) })
	}
	for i := range routingContacts {
		add(func() Command { return d.putContact(store.ContactID(fmt.Sprint("p", i))) })
	}
	return items
}

func (d routingDraw) drawEntry(t *rapid.T) (items []Item) {
	d.nowMs += anyOf[int64](d, 0, 0, 1000, 5000, 20_000, 60_000)
	if d.random.IntN(50) == 0 {
		d.nowMs += store.DayMs
	}
	for range 1 + d.random.IntN(4) {
		items = append(items, d.proposable(func() (string, Command) {
			me := d.agent()
			return anyOf(d, "system:crm", "agent:"+string(me)), d.command(t, me)
		}))
	}
	return items
}

func (d routingDraw) command(t *rapid.T, me store.AgentID) Command {
	id, team, contact := d.conversation(t), d.team(), d.contact()
	switch roll := d.random.IntN(100); {
	case roll < 26:
		return OpenConversation{ID: store.ConversationID(fmt.Sprint("c", d.state.Conversations.Len())), Inbox: anyOf(d, routingInboxes...), Contact: contact,
			Priority: sometimes(d, anyOf[uint8](d, 3, 7)), Requires: sometimes(d, anyOf(d, &store.Requirement{Language: "de"},
				&store.Requirement{Skills: []store.SkillNeed{{Skill: "law", Level: 3, Relax: []store.RelaxStep{{AfterSeconds: 20, Level: 1}}}}}))}
	case roll < 42:
		agent, _ := d.state.Agents.ByID(me)
		if offer, open := d.state.Offers.OfAgent(agent.Handle); open {
			return anyOf[Command](d, AcceptOffer{offer.Handle}, DeclineOffer{Offer: offer.Handle})
		}
		for c := range d.state.Conversations.All() {
			if c.Status == store.StatusOpen && c.Assignment.Assignee == agent.Handle {
				return anyOf[Command](d, CloseConversation{c.ID}, CloseConversation{c.ID}, CloseConversation{c.ID}, RequeueConversation{Conversation: c.ID},
					AssignConversation{Conversation: c.ID, Agent: d.agent()}, TransferConversation{Conversation: c.ID, Team: team})
			}
		}
		return CloseConversation{id}
	case roll < 50:
		return PutPresence{Agent: me, Status: "available"}
	case roll < 57:
		return PutPresence{Agent: me, Status: anyOf(d, "away", "in_break"), Until: sometimes(d, timeText(d.nowMs+30_000)), Deputy: sometimes(d, d.agent())}
	case roll < 72:
		return anyOf[Command](d, d.drawMove(t), ClaimConversation{Conversation: id, Agent: me}, CloseConversation{id}, ReopenConversation{id},
			SnoozeConversation{Conversation: id, Until: timeText(d.nowMs + 30_000)}, PutPriority{id, new(anyOf[uint8](d, 0, 5, 9))},
			AddMessage{Conversation: id, ID: d.minted(), Direction: anyOf(d, "inbound", "outbound"), MintedID: store.ConversationID(d.minted())})
	case roll < 82:
		return anyOf[Command](d, AssignContact{Contact: contact, Team: team, KeepOpen: sometimes(d, true), MintedID: store.ConversationID(d.minted())},
			PutContactOwner{Contact: contact, Agent: me}, DeleteContactOwner{Contact: contact}, d.putContact(contact),
			PutAccount{ID: "firm", Domains: []string{"firm0.example"}, Owner: sometimes(d, me)})
	case roll < 94:
		return anyOf[Command](d, PutMember{Team: team, Agent: me, Weight: d.few()}, DeleteMember{Team: team, Agent: me}, EndWrapUp{Agent: me},
			CreditTurns{Team: team, Agent: me, Turns: d.few()}, SkipTurn{Team: team, Agent: me}, RedistributeAgent{Agent: me, ToTeam: team}, ReleaseAgent{Agent: me})
	default:
		return anyOf[Command](d, d.putTeam(team), d.putInbox(anyOf(d, routingInboxes...), team), d.putAgent(me))
	}
}

func (d routingDraw) putAgent(id store.AgentID) Command {
	return PutAgent{ID: id, Name: string(id), SortKey: sortKeyOf(string(id)), Languages: anyOf(d, nil, []string{"de"}), Skills: []string{"law"},
		SkillLevels: sometimes(d, map[string]uint8{"law": 3}), Limits: anyOf(d, nil, &LimitSettings{Open: d.few(), BindsPeople: sometimes(d, true)})}
}

func (d routingDraw) putContact(id store.ContactID) Command {
	return PutContact{ID: id, Name: "P", Addresses: []string{fmt.Sprintf("%s@firm%d.example", id, d.random.IntN(4))}, Owner: sometimes(d, sometimes(d, d.agent()))}
}

func (d routingDraw) putTeam(id store.TeamID) Command {
	c := PutTeam{ID: id, Name: "T", SelfJoin: true, WhenAway: sometimes(d, anyOf(d, store.WhenAwayNames...)), WrapUpSeconds: anyOf[uint32](d, 0, 30),
		Capacity: sometimes(d, &CapacitySettings{Open: d.few()}), ServiceLevel: sometimes(d, &ServiceLevelSettings{WithinSeconds: 60}),
		Rate: sometimes(d, anyOf(d, &RateSettings{Limit: 2, WindowSeconds: 120}, &RateSettings{Limit: 4, Period: "day"})),
		Escalations: anyOf(d, nil, nil, []EscalationSettings{{When: "no_first_reply", AfterSeconds: 60, Do: "next"}},
			[]EscalationSettings{{When: anyOf(d, "waiting", "no_first_reply"), AfterSeconds: 40, Do: "team", Team: d.team()}},
			[]EscalationSettings{{When: "waiting", AfterSeconds: 20, Do: "priority", Priority: new(uint8(5))}, {When: "waiting", AfterSeconds: 90, Do: "agent", Agent: d.agent()}}),
		Rotation: &store.RotationSettings{Strategy: anyOf(d, store.StrategyNames...), Order: sometimes(d, anyOf(d, store.OrderNames...)), Per: sometimes(d, "inbox"),
			OnReturn: sometimes(d, "next"), DrainBurst: sometimes(d, d.few()), OfferSeconds: sometimes(d, sometimes(d, new(uint32(30)))),
			Fallback: sometimes(d, anyOf(d, &store.FallbackSettings{To: "agent", Agent: d.agent(), AfterSeconds: anyOf(d, nil, new(uint32(30)))},
				&store.FallbackSettings{To: "team", Team: d.team(), AfterSeconds: anyOf(d, nil, new(uint32(30)))}))}}
	for _, i := range d.random.Perm(len(routingAgents))[:2+d.random.IntN(3)] {
		c.Members = append(c.Members, TeamMember{Agent: routingAgents[i], Weight: d.few()})
	}
	return c
}

func (d routingDraw) putInbox(id store.InboxID, team store.TeamID) Command {
	c := PutInbox{ID: id, Name: "I", Assignment: InboxAssignment{Mode: "rotation", Team: team, LastAssignee: sometimes(d, true),
		SetOwner: sometimes(d, "first_assignee"), Reassign: sometimes(d, "supervisors"), WhenOwnerAbsent: anyOf(d, store.WhenOwnerAbsentNames...),
		SameCompany: anyOf(d, nil, &store.SameCompany{By: "domain"})}}
	for _, i := range d.random.Perm(len(routingAgents))[:sometimes(d, 3)] {
		c.Access = append(c.Access, RosterEntry{Agent: routingAgents[i]})
	}
	return c
}

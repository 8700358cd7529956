package fsm

import (
	"fmt"
	"math/rand/v2"

	"pgregory.net/rapid"

	"github.com/rondohq/rondo/fsm/store"
)

// A routingGenerator draws a busy desk: few agents in overlapping teams, long queues, and time that passes in
// seconds. The stress test rarely reaches those states, and most routing fixes concern them.
type routingGenerator struct {
	*stressRun
	random *rand.Rand
}

var (
	routingAgents  = []store.AgentID{"a", "b", "c", "d", "e"}
	routingTeams   = []store.TeamID{"t", "u", "v"}
	routingInboxes = []store.InboxID{"i", "j", "k"}
)

const routingContacts = 10

func newRoutingGenerator(w *stressRun, seed uint64) routingGenerator {
	return routingGenerator{w, rand.New(rand.NewPCG(uint64(w.state.FeatureLevel), seed))}
}

func anyOf[T any](d routingGenerator, values ...T) T { return values[d.random.IntN(len(values))] }

// valueOrZero returns value in one of three draws, and otherwise the zero value.
func valueOrZero[T any](d routingGenerator, value T) (zero T) { return anyOf(d, value, zero, zero) }

func (d routingGenerator) agent() store.AgentID    { return anyOf(d, routingAgents...) }
func (d routingGenerator) team() store.TeamID      { return anyOf(d, routingTeams...) }
func (d routingGenerator) drawSmallLimit() *uint32 { return new(1 + d.random.Uint32N(3)) }
func (d routingGenerator) contact() store.ContactID {
	return store.ContactID(fmt.Sprint("p", d.random.IntN(routingContacts)))
}

// drawValidItem draws until the command is valid at the state's feature level.
func (d routingGenerator) drawValidItem(draw func() (actor string, c Command)) Item {
	for {
		actor, c := draw()
		if it := d.item(actor, c); c.Validate() == nil && it.RequiredFeatureLevel() <= d.state.FeatureLevel {
			return it
		}
	}
}

func (d routingGenerator) drawSetup(*rapid.T) (items []Item) {
	add := func(draw func() Command) {
		items = append(items, d.drawValidItem(func() (string, Command) { return "system:crm", draw() }))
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

func (d routingGenerator) drawEntry(t *rapid.T) (items []Item) {
	d.nowMs += anyOf[int64](d, 0, 0, 1000, 5000, 20_000, 60_000)
	if d.random.IntN(50) == 0 {
		d.nowMs += store.DayMs
	}
	for range 1 + d.random.IntN(4) {
		items = append(items, d.drawValidItem(func() (string, Command) {
			me := d.agent()
			return anyOf(d, "system:crm", "agent:"+string(me)), d.command(t, me)
		}))
	}
	return items
}

func (d routingGenerator) command(t *rapid.T, me store.AgentID) Command {
	id, team, contact := d.drawConversationID(t), d.team(), d.contact()
	switch roll := d.random.IntN(100); {
	case roll < 26:
		return OpenConversation{ID: store.ConversationID(fmt.Sprint("c", d.state.Conversations.Len())), Inbox: anyOf(d, routingInboxes...), Contact: contact,
			Priority: valueOrZero(d, anyOf[uint8](d, 3, 7)), Requires: valueOrZero(d, anyOf(d, &store.Requirement{Language: "de"},
				&store.Requirement{Region: "DE-BY"},
				&store.Requirement{Skills: []store.SkillNeed{{Skill: "law", Level: 3, Relax: []store.RelaxStep{{AfterSeconds: 20, Level: 1}}}}}))}
	case roll < 42:
		agent, _ := d.state.Agents.ByID(me)
		if offer, open := d.state.Offers.OpenOfferOfAgent(agent.Handle); open {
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
		return PutPresence{Agent: me, Status: anyOf(d, "away", "in_break"), Until: valueOrZero(d, formatRFC3339(d.nowMs+30_000)), Deputy: valueOrZero(d, d.agent())}
	case roll < 72:
		return anyOf[Command](d, d.drawReassignment(t), ClaimConversation{Conversation: id, Agent: me}, CloseConversation{id}, ReopenConversation{id},
			SnoozeConversation{Conversation: id, Until: formatRFC3339(d.nowMs + 30_000)}, PutPriority{id, new(anyOf[uint8](d, 0, 5, 9))},
			AddMessage{Conversation: id, ID: d.newID(), Direction: anyOf(d, "inbound", "outbound"), MintedID: store.ConversationID(d.newID())})
	case roll < 82:
		return anyOf[Command](d, AssignContact{Contact: contact, Team: team, KeepOpen: valueOrZero(d, true), MintedID: store.ConversationID(d.newID())},
			PutContactOwner{Contact: contact, Agent: me}, DeleteContactOwner{Contact: contact}, d.putContact(contact),
			PutAccount{ID: "firm", Domains: []string{"firm0.example"}, Owner: valueOrZero(d, me)})
	case roll < 94:
		return anyOf[Command](d, PutMember{Team: team, Agent: me, Weight: d.drawSmallLimit()}, DeleteMember{Team: team, Agent: me}, EndWrapUp{Agent: me},
			CreditTurns{Team: team, Agent: me, Turns: d.drawSmallLimit()}, SkipTurn{Team: team, Agent: me},
			RedistributeAgent{Agent: me, ToTeam: team},
			ReleaseAgent{Agent: me, To: "requeue"})
	default:
		return anyOf[Command](d, d.putTeam(team), d.putInbox(anyOf(d, routingInboxes...), team), d.putAgent(me))
	}
}

func (d routingGenerator) putAgent(id store.AgentID) Command {
	return PutAgent{ID: id, Name: string(id), SortKey: sortKeyOf(string(id)), Skills: []string{"law"},
		Languages: anyOf(d, nil, []string{"de"}, []string{"German"}), StandingDeputy: valueOrZero(d, d.agent()),
		Regions:     anyOf(d, nil, []string{"DE"}, []string{"de-by"}),
		Email:       string(id) + "@desk.example",
		Suspended:   valueOrZero(d, new(valueOrZero(d, true))),
		SkillLevels: valueOrZero(d, map[string]uint8{"law": 3}), Limits: anyOf(d, nil, &LimitSettings{Open: d.drawSmallLimit(), BindsPeople: valueOrZero(d, true)})}
}

func (d routingGenerator) putContact(id store.ContactID) Command {
	return PutContact{ID: id, Name: "P", Addresses: []string{fmt.Sprintf("%s@firm%d.example", id, d.random.IntN(4))}, Owner: valueOrZero(d, valueOrZero(d, d.agent()))}
}

func (d routingGenerator) putTeam(id store.TeamID) Command {
	c := PutTeam{ID: id, Name: "T", SelfJoin: true, WhenAway: valueOrZero(d, anyOf(d, store.AwayPolicyNames...)), WrapUpSeconds: anyOf[uint32](d, 0, 30),
		Capacity: valueOrZero(d, &CapacitySettings{Open: d.drawSmallLimit()}), ServiceLevel: valueOrZero(d, &ServiceLevelSettings{WithinSeconds: 60}),
		Rate: valueOrZero(d, anyOf(d, &RateSettings{Limit: 2, WindowSeconds: 120}, &RateSettings{Limit: 4, Period: "day"})),
		Escalations: anyOf(d, nil, nil, []EscalationSettings{{When: "no_first_reply", AfterSeconds: 60, Do: "next"}},
			[]EscalationSettings{{When: anyOf(d, "waiting", "no_first_reply"), AfterSeconds: 40, Do: "team", Team: d.team()}},
			[]EscalationSettings{{When: "waiting", AfterSeconds: 20, Do: "priority", Priority: new(uint8(5))}, {When: "waiting", AfterSeconds: 90, Do: "agent", Agent: d.agent()}}),
		Rotation: &store.RotationSettings{Strategy: anyOf(d, store.StrategyNames...), Order: valueOrZero(d, anyOf(d, store.OrderNames...)), Per: valueOrZero(d, "inbox"),
			OnReturn: valueOrZero(d, "next"), DrainBurst: valueOrZero(d, d.drawSmallLimit()), OfferSeconds: valueOrZero(d, valueOrZero(d, new(uint32(30)))),
			Fallback: valueOrZero(d, anyOf(d, &store.FallbackSettings{To: "agent", Agent: d.agent(), AfterSeconds: anyOf(d, nil, new(uint32(30)))},
				&store.FallbackSettings{To: "team", Team: d.team(), AfterSeconds: anyOf(d, nil, new(uint32(30)))}))}}
	c.Rotation.PauseAfterMissed = valueOrZero[uint32](d, 2)
	c.AutomaticAway = valueOrZero(d, new(true))
	if c.ServiceLevel != nil {
		c.ServiceLevel.NextWithinSeconds = valueOrZero(d, new(uint32(40)))
		c.ServiceLevel.ByPriority = valueOrZero(d, []PriorityTargetSettings{{Priority: 5, WithinSeconds: 20}})
	}
	for _, i := range d.random.Perm(len(routingAgents))[:2+d.random.IntN(3)] {
		c.Members = append(c.Members, TeamMember{Agent: routingAgents[i], Weight: d.drawSmallLimit()})
	}
	return c
}

func (d routingGenerator) putInbox(id store.InboxID, team store.TeamID) Command {
	c := PutInbox{ID: id, Name: "I", Assignment: InboxAssignment{Mode: "rotation", Team: team, LastAssignee: valueOrZero(d, true),
		SetOwner: valueOrZero(d, "first_assignee"), Reassign: valueOrZero(d, "supervisors"), WhenOwnerAbsent: anyOf(d, store.OwnerAbsentPolicyNames...),
		SameCompany: anyOf(d, nil, &store.SameCompany{By: "domain"})}}
	c.Assignment.ReopenWithinSeconds = valueOrZero(d, new(anyOf[uint32](d, 0, 60)))
	for _, i := range d.random.Perm(len(routingAgents))[:valueOrZero(d, 3)] {
		c.Access = append(c.Access, RosterEntry{Agent: routingAgents[i]})
	}
	for _, i := range d.random.Perm(len(routingAgents))[:valueOrZero(d, 3)] {
		c.Members = append(c.Members, RosterEntry{Agent: routingAgents[i]})
	}
	return c
}

package main

import (
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/scripts/behaviour/table"
	"github.com/rondohq/rondo/scripts/tier"
)

const floorCapacity = 3

const floorEventsWithoutEscalation = "transfer,transfer-own,assign,requeue,release,sign-off,wake-timer,wake-message,close,reopen,message"

var floorAgents = []store.AgentID{"ana", "ben", "cho"}

var floorTable = table.Table{
	Name: "floor",
	About: "Ana has Kim's conversation, and something happens to it.\n" +
		"Ana and Ben are support, Cho is billing, and Ana and Cho are experts. Mia supervises them. Each has 3 slots.\n" +
		"Billing notifies its supervisor after 10 minutes without a reply. A rule snoozes customers who are silent for 10 minutes.",
	Dimensions: []table.Dimension{
		{Name: "replies", Values: []string{"reported", "unseen"}},
		{Name: "offers", Values: []string{"off", "on"}},
		{Name: "owner", Values: []string{"nobody", "ana", "ben", "cho"},
			Meaning: "Who owns Kim. If Ben does, or Cho from the other team, Ana is the stand-in, and the owner is back."},
		{Name: "fallback", Values: []string{"none", "cho", "billing"}, Meaning: "Support's fallback, to an agent or a team."},
		{Name: "steps", Values: []string{"first", "next", "cho"},
			Meaning: "Support's escalation: to the next agent, for the first assignee only; to the next agent, with Cho as a third " +
				"member,\nand to the supervisor after 10 minutes; or to Cho in billing."},
		{Name: "silent", Values: []string{"ana", "ana-ben"},
			Meaning: "Who has an unanswered customer of support. Ben's wrote just after Kim's first message."},
		{Name: "owed", Values: []string{"no", "first", "later"},
			Meaning: "Ana has replied; she has not; or she has, and Kim has written again."},
		{Name: "agents", Values: []string{"free", "full", "offer", "offer-last"},
			Meaning: "Every agent has a free slot; has none; has an open offer and a slot beside it; or has an offer for their last slot."},
		{Name: "queue", Values: []string{"none", "plain", "urgent"},
			Meaning: "Support and billing each have two queued customers. The first came after Kim's first message, and the second " +
				"after Kim's last.\nWith urgent, the second has a higher priority."},
		{Name: "event", Values: []string{"transfer", "transfer-own", "assign", "requeue", "release", "sign-off", "wake-timer",
			"wake-message", "escalation", "close", "reopen", "message"},
			Meaning: "A transfer to billing, or to the experts; an assignment to Ben; a requeue; Ana's release; Ana signs off, and " +
				"her team requeues at once;\na snooze ends by its timer, or by Kim's message; support's escalation " +
				"after 4 minutes without a reply; a close;\nKim's message after a close; or Kim's message in the open conversation."},
		{Name: "actor", Values: []string{"none", "ana", "mia", "program"}, Meaning: "Who makes the request, if anyone but Kim does."},
	},
	Impossible: []string{
		"replies=unseen owed=no,later",
		"offers=off agents=offer,offer-last",
		"agents=free queue=plain,urgent",
		"event=escalation owed=no",
		"steps=next,cho event=" + floorEventsWithoutEscalation,
		"silent=ana-ben event=" + floorEventsWithoutEscalation,
		// These are possible, but would double the time, and add little.
		"owner=cho actor=ana,program",
		"owner=cho event=transfer,transfer-own,assign,close",
		"fallback=cho,billing actor=ana,program",
		"fallback=cho,billing event=transfer,transfer-own,assign,close,message",
		"fallback=cho,billing owner=ana,ben",
		"fallback=cho,billing agents=free,offer",
		"fallback=cho,billing replies=unseen",
		"fallback=cho,billing steps=next,cho",
		"steps=next,cho owner=ana,ben",
		"silent=ana-ben owner=ana,ben",
		"event=wake-timer,wake-message,escalation,reopen,message actor=ana,mia,program",
		"event=transfer,transfer-own,assign,requeue,release,sign-off,close actor=none",
	},
	Columns: []table.Column{
		{Name: "assignee", Meaning: "Who has Kim's conversation after the event."},
		{Name: "position", Meaning: "Its position in the queue then."},
		{Name: "told", Meaning: "The notifications about Kim, and the offers of others, that the event causes."},
		{Name: "freed-assignee", Meaning: "Who has Kim's conversation after Ana, Ben and Cho have each accepted any offer, " +
			"closed another conversation\nand accepted again, within a minute."},
		{Name: "later-assignee", Meaning: "Who has it after 15 more minutes, in which nobody writes."},
		{Name: "later-told", Meaning: "The notifications about Kim since the event."},
	},
	Assertions: []table.Assertion{{
		Text: "Where replies are reported, customer_silent never fires for an owed or transferred customer.",
		AppliesTo: func(r table.Row) bool {
			return r.Is("replies=reported") && (r.Is("owed=first,later") || r.Is("event=transfer,wake-message,reopen,message"))
		},
		Holds: func(r table.Row) bool { return !strings.HasSuffix(r.Outcomes["later-assignee"], "snoozed") },
	}, {
		Text: "Where replies are reported, a message within an hour of a reply stays with an available assignee who has a free slot.",
		AppliesTo: func(r table.Row) bool {
			return r.Is("replies=reported owed=no,later agents=free,offer event=wake-message,reopen,message")
		},
		Holds: func(r table.Row) bool { return r.Outcomes["assignee"] == "ana" },
	}, {
		Text: "Where replies are reported, a customer who is put back does not wait behind one who wrote later.",
		AppliesTo: func(r table.Row) bool {
			return r.Is("replies=reported owed=first,later queue=plain event=release,wake-timer") && r.Outcomes["assignee"] == "queued"
		},
		Holds: func(r table.Row) bool { return r.Outcomes["precedes-younger"] == "true" },
	}, {
		Text:      "Moves to the next agent do not keep the supervisor from hearing of an unanswered customer.",
		AppliesTo: func(r table.Row) bool { return r.Is("steps=next") },
		Holds:     func(r table.Row) bool { return strings.Contains(r.Outcomes["later-told"], "mia:escalated") },
	}, {
		Text:      "Every offer notifies its agent.",
		AppliesTo: func(r table.Row) bool { return r.Is("offers=on") },
		Holds:     func(r table.Row) bool { return r.Outcomes["silent-offers"] == "0" },
	}},
}

func TestBehaviourFloor(t *testing.T) {
	tier.Require(t, tier.CI)
	start := newVirtualCluster(t, tuesday.Add(10*time.Hour), floorAgents...)
	stages := []*stage{{lastDimension: "event", play: setUpFloor}}
	table.Check(t, options, tablesDir, floorTable, func(row table.Combination) table.Outcomes {
		return playFloorEvent(playStages(start, row, stages), row)
	})
}

var floorEscalations = map[string][]fsm.EscalationSettings{
	"first": {{When: "no_reply", AfterSeconds: 240, Do: "next", OnlyFirst: true}},
	"next":  {{When: "no_reply", AfterSeconds: 240, Do: "next"}, {When: "no_reply", AfterSeconds: 600, Do: "supervisors"}},
	"cho":   {{When: "no_reply", AfterSeconds: 240, Do: "agent", Agent: "cho"}},
}

var floorFallbacks = map[string]*store.FallbackSettings{
	"cho":     {To: "agent", Agent: "cho"},
	"billing": {To: "team", Team: "billing"},
}

func configureFloor(c *virtualCluster, row table.Combination) {
	for _, id := range floorAgents {
		agent := newAgent(id)
		agent.Limits = &fsm.LimitSettings{Open: new(uint32(floorCapacity))}
		c.apply(byProgram, agent)
	}
	support, billing, experts := newTeam("support", "ana", "ben"), newTeam("billing", "cho"), newTeam("experts", "ana", "cho")
	billing.Escalations = []fsm.EscalationSettings{{When: "no_reply", AfterSeconds: 600, Do: "supervisors"}}
	switch row.Get("event") {
	case "escalation":
		support.Escalations = floorEscalations[row.Get("steps")]
	case "sign-off":
		support.WhenAway = "at_once"
	}
	for _, team := range []fsm.PutTeam{billing, support, experts} {
		team.Rotation = &store.RotationSettings{}
		if row.Is("offers=on") {
			team.Rotation.OfferSeconds = new(uint32(store.MaxOfferSeconds))
		}
		if team.ID == support.ID {
			team.Rotation.Fallback = floorFallbacks[row.Get("fallback")]
		}
		c.apply(byProgram, team)
	}
	silent := fsm.PutRule{ID: "silent", Name: "Silent customers"}
	silent.On = store.Trigger{On: store.OnCustomerSilent, ForSeconds: 600}
	silent.Steps = []store.Step{{Snooze: &store.SnoozeStep{Seconds: 604800}}}
	c.apply(byProgram, newInbox("support", row), newInbox("billing", row), fsm.PutInbox{ID: "other", Name: "Other"})
	c.apply(byProgram, silent, fsm.PublishRule{ID: silent.ID})
}

// setUpFloor plays everything before the event. The steps are a second apart, so that their times have their order.
func setUpFloor(c *virtualCluster, row table.Combination) {
	configureFloor(c, row)
	kim := fsm.PutContact{ID: "kim", Name: "Kim", Addresses: []string{"kim@example.com"}}
	if !row.Is("owner=nobody") {
		kim.Owner = store.AgentID(row.Get("owner"))
	}
	c.setStatus("ben", "in_break")
	if row.Is("owner=cho") {
		c.setStatus("cho", "in_break")
	}
	c.apply(byProgram, kim)
	c.receive("message", "support", "kim")
	c.acceptOffer("ana")
	c.setStatus("ben", "available")
	if row.Is("owner=cho") {
		c.setStatus("cho", "available")
	}
	c.wait(time.Second)
	if row.Is("silent=ana-ben") {
		c.receive("message", "support", "lou")
		c.acceptOffer("ben")
	}
	if !row.Is("owed=first") {
		c.replyToKim("ana")
	}

	// A conversation that is about to be snoozed or closed needs no slot.
	isSetAside := row.Is("event=wake-timer,wake-message,reopen")
	load := map[string]int{"free": 1, "full": floorCapacity, "offer": 1, "offer-last": floorCapacity - 1}[row.Get("agents")]
	for _, agent := range floorAgents {
		count := load
		if agent == "ana" && !isSetAside || agent == "ben" && row.Is("silent=ana-ben") {
			count--
		}
		c.assignOthers(agent, count)
	}
	if isSetAside { // the offers below need the slot
		c.setKimAside(row)
	}
	if row.Is("agents=offer,offer-last") {
		c.receive("message", "support", "offered1")
		c.receive("message", "support", "offered2")
		c.receive("message", "billing", "offered3")
	}
	c.queueCustomers(row, "older", 0)
	if row.Is("owed=later") && !isSetAside {
		c.receive("message", "support", "kim")
	}
	priority := uint8(0)
	if row.Is("queue=urgent") {
		priority = 1
	}
	c.queueCustomers(row, "younger", priority)
}

// setKimAside snoozes or closes Kim's conversation. Kim's second message, if any, has to come first.
func (c *virtualCluster) setKimAside(row table.Combination) {
	if row.Is("owed=later") {
		c.receive("message", "support", "kim")
	}
	id := c.conversationOf("kim").ID
	if row.Is("event=reopen") {
		c.apply("ana", fsm.CloseConversation{Conversation: id})
		return
	}
	c.apply("ana", fsm.SnoozeConversation{Conversation: id, Until: c.now.Add(3 * time.Minute).Format(time.RFC3339)})
}

func (c *virtualCluster) assignOthers(agent store.AgentID, count int) {
	for range count {
		customer := store.ContactID(c.newID())
		c.receive("message", "other", customer)
		c.apply("mia", fsm.AssignConversation{Conversation: c.conversationOf(customer).ID, Agent: agent})
	}
}

func (c *virtualCluster) queueCustomers(row table.Combination, name string, priority uint8) {
	c.wait(time.Second)
	defer c.wait(time.Second)
	if row.Is("queue=none") {
		return
	}
	for _, inbox := range []store.InboxID{"support", "billing"} {
		id := name + "-" + string(inbox)
		open := fsm.OpenConversation{ID: store.ConversationID(id), Inbox: inbox, Priority: priority, MintedContact: store.ContactID(id)}
		open.From = &store.Sender{Address: id + "@example.com"}
		c.apply(byProgram, open)
		if queued, _ := c.state.Conversations.ByID(open.ID); queued.Assignment.State != store.StateWaiting {
			c.t.Fatalf("%s: %s is not queued", row, id)
		}
	}
}

func (c *virtualCluster) acceptOffer(id store.AgentID) {
	for offer := range c.state.Offers.All() {
		if offer.Status == store.OfferOpen && offer.Agent == c.agent(id).Handle {
			c.apply(id, fsm.AcceptOffer{Offer: offer.Handle})
			return
		}
	}
}

// closeAnother closes the agent's oldest open conversation that is neither Kim's nor Lou's.
func (c *virtualCluster) closeAnother(id store.AgentID) {
	kim, lou := c.conversationOf("kim").Handle, c.conversationOf("lou").Handle
	for conversation := range c.state.Conversations.All() {
		isOwn := conversation.Status == store.StatusOpen && conversation.CurrentAssignee() == c.agent(id).Handle
		if isOwn && conversation.Handle != kim && conversation.Handle != lou {
			c.apply(id, fsm.CloseConversation{Conversation: conversation.ID})
			return
		}
	}
}

func causeFloorEvent(c *virtualCluster, row table.Combination) {
	actor := store.AgentID(row.Get("actor"))
	if row.Is("actor=program") {
		actor = byProgram
	}
	kim := c.conversationOf("kim")
	seen := c.state.LastDecision(kim).String()
	switch row.Get("event") {
	case "transfer":
		c.apply(actor, fsm.TransferConversation{Conversation: kim.ID, Team: "billing", IfDecision: seen})
	case "transfer-own":
		c.apply(actor, fsm.TransferConversation{Conversation: kim.ID, Team: "experts", IfDecision: seen})
	case "assign":
		c.apply(actor, fsm.AssignConversation{Conversation: kim.ID, Agent: "ben", IfDecision: seen})
	case "requeue":
		c.apply(actor, fsm.RequeueConversation{Conversation: kim.ID, IfDecision: seen})
	case "release":
		c.apply(actor, fsm.ReleaseAgent{Agent: "ana", To: "requeue"})
	case "sign-off":
		c.apply(actor, fsm.PutPresence{Agent: "ana", Status: "unavailable"})
	case "close":
		c.apply(actor, fsm.CloseConversation{Conversation: kim.ID})
	case "wake-timer":
		c.wait(3 * time.Minute)
	case "escalation":
		if row.Is("steps=next") {
			c.apply(byProgram, fsm.PutMember{Team: "support", Agent: "cho"})
		}
		c.wait(4 * time.Minute)
	default:
		c.receive("message", "support", "kim")
	}
	c.wait(time.Second)
}

func playFloorEvent(c *virtualCluster, row table.Combination) table.Outcomes {
	outcomes := table.Outcomes{}
	start := c.state.Index
	causeFloorEvent(c, row)
	kim := c.conversationOf("kim")
	outcomes["assignee"] = c.describeAssignee()
	outcomes["position"] = "-"
	if position := c.state.QueuePosition(&kim); position != 0 {
		outcomes["position"] = strconv.Itoa(position)
	}
	younger, _ := c.state.Conversations.ByID("younger-support")
	outcomes["precedes-younger"] = strconv.FormatBool(kim.QueueKey().Precedes(younger.QueueKey()))
	outcomes["silent-offers"] = strconv.Itoa(c.countSilentOffersAfter(start))
	told := c.describeNoticesAfter(start, kim.Handle)
	for _, notice := range c.noticesAfter(start) {
		if notice.Kind == store.NoticeOffered && notice.record.Conversation != kim.Handle {
			told = append(told, string(c.state.Agents.IDOf(notice.Agent))+":offered-another")
		}
	}
	outcomes["told"] = formatSet(told)

	afterEvent := c.state.Index
	for _, agent := range floorAgents {
		c.acceptOffer(agent)
		c.wait(5 * time.Second)
		c.closeAnother(agent)
		c.wait(5 * time.Second)
		c.acceptOffer(agent)
	}
	outcomes["freed-assignee"] = c.describeAssignee()
	c.wait(15 * time.Minute)
	outcomes["later-assignee"] = c.describeAssignee()
	outcomes["later-told"] = formatSet(c.describeNoticesAfter(afterEvent, kim.Handle))
	return outcomes
}

// describeNoticesAfter lists the notices about a conversation in the entries after an index, each as its recipient and kind.
func (c *virtualCluster) describeNoticesAfter(index uint64, conversation store.ConversationHandle) (texts []string) {
	for _, notice := range c.noticesAfter(index) {
		if notice.record.Conversation == conversation {
			texts = append(texts, string(c.state.Agents.IDOf(notice.Agent))+":"+notice.describeKind())
		}
	}
	return texts
}

func (c *virtualCluster) countSilentOffersAfter(index uint64) (count int) {
	isOffer := func(notice store.Notice) bool { return notice.Kind == store.NoticeOffered }
	for record := range c.state.Records.From(store.RecordID{Index: index + 1}) {
		if record.Event == store.OfferMade && !slices.ContainsFunc(record.Notices, isOffer) {
			count++
		}
	}
	return count
}

package verify

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/fxamacker/cbor/v2"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// A load drives a cluster with random commands that combine every routing feature.
type load struct {
	*cluster
	*rand.Rand
	rarity   int  // a feature is switched on in one of this many configurations
	sales    bool // leads, owners and deputies dominate; see salesCommands
	timed    bool // agents often come back at the same instant; see comebackCommands
	accounts bool // accounts, skill levels and exclusions; see load_accounts_test.go
	periodic bool // quotas, totals, corrections and wrap-up are used; see load_periods_test.go
	opened   int
	lastTeam fsm.Command                  // repeated, as `rondo apply` does
	blocked  map[store.ContactHandle]bool // as audit last saw them
	broken   string                       // the first finding of audit
	watch    *watch                       // see oracle_invariants_test.go
}

const (
	loadAgents   = 7
	loadTeams    = 4
	loadInboxes  = 5
	loadGroups   = 2
	loadContacts = 40
	loadRules    = 5
)

func newLoad(t testing.TB, seed uint64) *load { return newLoadAt(t, seed, store.Semantics) }

func newLoadAt(t testing.TB, seed uint64, level uint32) *load {
	l := &load{cluster: newCluster(t, level), timed: seed%8 == 3, periodic: level >= 8 && seed%3 == 1, Rand: rand.New(rand.NewPCG(seed, 0)), blocked: map[store.ContactHandle]bool{}, sales: seed%8 == 7 || seed%8 == 5, rarity: 2 + int(seed%4)}
	l.accounts = level >= 8 && (seed%8 == 1 || seed%8 == 4 || seed%16 == 7)
	for i := range loadAgents {
		l.must(l.putAgent(store.AgentID(fmt.Sprint("a", i))), fsm.PutPresence{Agent: store.AgentID(fmt.Sprint("a", i)), Status: "available"})
	}
	for i := range loadGroups {
		l.must(fsm.PutGroup{ID: store.GroupID(fmt.Sprint("g", i)), Name: "G", Members: []fsm.ListedAgent{{Agent: l.agent()}}})
	}
	for i := range loadTeams {
		l.must(fsm.PutTeam{ID: store.TeamID(fmt.Sprint("t", i)), Name: "T"})
	}
	for i := range loadTeams {
		l.lastTeam = l.putTeam(store.TeamID(fmt.Sprint("t", i)))
		l.apply(l.lastTeam)
	}
	for i := range loadInboxes {
		l.apply(l.putInbox(store.InboxID(fmt.Sprint("i", i))))
	}
	for i := range loadContacts {
		l.must(fsm.PutContact{ID: store.ContactID(fmt.Sprint("p", i)), Name: "P"})
	}
	for range loadRules {
		l.putRule()
	}
	return l
}

func oneOf[T any](l *load, values ...T) T { return values[l.IntN(len(values))] }

// maybe returns value if the feature is switched on, and otherwise its zero value.
func maybe[T any](l *load, value T) (zero T) {
	if l.IntN(l.rarity) == 0 {
		return value
	}
	return zero
}

func seldom[T any](l *load, value T) T { return maybe(l, maybe(l, value)) }

func (l *load) id(prefix string, n int) string { return fmt.Sprint(prefix, l.IntN(n)) }
func (l *load) agent() store.AgentID           { return store.AgentID(l.id("a", loadAgents)) }
func (l *load) team() store.TeamID             { return store.TeamID(l.id("t", loadTeams)) }
func (l *load) inbox() store.InboxID           { return store.InboxID(l.id("i", loadInboxes)) }
func (l *load) group() store.GroupID           { return store.GroupID(l.id("g", loadGroups)) }
func (l *load) contact() store.ContactID       { return store.ContactID(l.id("p", loadContacts)) }
func (l *load) upTo(n uint32) *uint32          { return new(1 + l.Uint32N(n)) }

func (l *load) fresh() store.ConversationID {
	l.opened++
	return store.ConversationID(fmt.Sprint("c", l.opened))
}

// conversation returns a recent conversation, or one that an agent has open.
func (l *load) conversation() store.ConversationID {
	if l.IntN(2) == 0 {
		agent, _ := l.state.Agents.ByID(l.agent())
		open := store.Where{Assignee: store.AnyOf[store.AgentHandle]{agent.Handle}, Status: store.AnyOf[store.ConversationStatus]{store.StatusOpen}}
		if c, found := store.Select(l.state, open, 0, false, 1000).Next(); found {
			return c.ID
		}
	}
	return store.ConversationID(fmt.Sprint("c", l.opened-l.IntN(20)))
}

// waitingLead returns a contact who has an open lead, if it finds one.
func (l *load) waitingLead() (id store.ContactID) {
	for range loadContacts {
		id = l.contact()
		contact, _ := l.state.Contacts.ByID(id)
		if lead, ok := l.state.Conversations.LatestOf(contact.Handle, 0); ok && lead.Status == store.StatusOpen {
			break
		}
	}
	return id
}

func (l *load) some(values ...string) []string {
	return slices.DeleteFunc(values, func(string) bool { return l.IntN(5) == 0 })
}

func (l *load) requirement() *store.Requirement {
	return l.withSkills(&store.Requirement{Language: oneOf(l, "", "de", "en", "fr"), Region: oneOf(l, "", "n", "s", "e", "w"), Skill: seldom(l, "tax")})
}

func (l *load) putAgent(id store.AgentID) fsm.Command {
	a := putAgent(id)
	a.SortKey = cbor.ByteString(l.id("", 10)) // the order of names is not that of ids
	a.Languages, a.Regions, a.Skills = l.some("de", "en", "fr"), l.some("n", "s", "e", "w"), l.some("tax")
	if l.IntN(2) == 0 {
		a.Limits = &fsm.LimitSettings{Open: l.upTo(4)}
	}
	return l.withLevels(a)
}

func (l *load) putTeam(id store.TeamID) fsm.Command {
	t := fsm.PutTeam{ID: id, Name: "T", WhenAway: seldom(l, "at_once"), UnassignOnClose: maybe(l, true), Rotation: &store.RotationSettings{
		Strategy: oneOf(l, "round_robin", "least_open", "weighted"), Order: maybe(l, oneOf(l, "list", "least_recently_assigned")),
		AssignTo: seldom(l, oneOf(l, "not_away", "anyone")), Per: maybe(l, "inbox"), LeastOpenBy: maybe(l, oneOf(l, "team", "inbox")),
		DrainBurst: oneOf(l, nil, new(uint32(0)), new(uint32(1))), OfferSeconds: maybe(l, new(uint32(30))), RespectCapacity: seldom(l, new(false)),
		ExcludeTags: seldom(l, []string{"x"}),
		Fallback: seldom(l, oneOf(l, &store.FallbackSettings{To: "agent", Agent: l.agent(), AfterSeconds: l.upTo(90)},
			&store.FallbackSettings{To: "team", Team: l.team(), AfterSeconds: l.upTo(90)}, &store.FallbackSettings{To: "agent", Agent: l.agent()})),
	}}
	if l.sales && l.IntN(2) == 0 {
		t.Rotation.Fallback = &store.FallbackSettings{To: "agent", Agent: l.agent()}
	}
	if t.Rotation.Strategy == "weighted" && t.Rotation.Order != "list" {
		t.Rotation.Order = ""
	}
	if t.Rotation.OnReturn = seldom(l, "next"); t.Rotation.OnReturn == "" {
		t.DwellSeconds = seldom(l, l.upTo(20))
	}
	for _, i := range l.Perm(loadAgents)[:2+l.IntN(4)] {
		t.Members = append(t.Members, fsm.TeamMember{Agent: store.AgentID(fmt.Sprint("a", i)), Weight: l.upTo(3)})
	}
	t.Members = append(t.Members, maybe(l, []fsm.TeamMember{{Group: l.group(), Weight: l.upTo(3)}})...)
	t.Capacity = maybe(l, &fsm.CapacitySettings{Open: l.upTo(3), Agents: maybe(l, map[store.AgentID]uint32{l.agent(): 1})})
	t.Rate = maybe(l, &fsm.RateSettings{Limit: *l.upTo(3), WindowSeconds: oneOf[uint32](l, 60, 200)})
	if l.sales && t.Rotation.Fallback != nil {
		t.Rate = &fsm.RateSettings{Limit: 1, WindowSeconds: 200}
	}
	t.Escalations = maybe(l, []fsm.EscalationSettings{oneOf(l,
		fsm.EscalationSettings{When: "no_first_reply", AfterSeconds: 60, Do: "next"},
		fsm.EscalationSettings{When: "no_acceptance", AfterSeconds: 20, Do: "next"},
		fsm.EscalationSettings{When: "no_first_reply", AfterSeconds: 60, Do: "agent", Agent: l.agent()},
		fsm.EscalationSettings{When: oneOf(l, "waiting", "no_first_reply"), AfterSeconds: 40, Do: "team", Team: l.team()},
		fsm.EscalationSettings{When: "waiting", AfterSeconds: 30, Do: "priority", Priority: new(uint8(7))})})
	if l.periodic {
		l.addPeriods(&t)
	}
	return t
}

func (l *load) putInbox(id store.InboxID) fsm.Command {
	list := []fsm.RosterEntry{{Group: l.group()}}
	for _, i := range l.Perm(loadAgents)[:5] {
		list = append(list, fsm.RosterEntry{Agent: store.AgentID(fmt.Sprint("a", i))})
	}
	in := fsm.PutInbox{ID: id, Name: "I", Access: maybe(l, list), Members: seldom(l, list[:5]), Capacity: seldom(l, &fsm.CapacitySettings{Open: l.upTo(2)}),
		Assignment: fsm.InboxAssignment{Mode: "rotation", Team: l.team(), LastAssignee: maybe(l, true), SetOwner: seldom(l, "first_assignee"),
			Reassign: maybe(l, "supervisors"), WhenOwnerAbsent: oneOf(l, "reassign", "keep", "wait")}}
	switch l.IntN(10) {
	case 0:
		in.Assignment.Mode = "manual"
	case 1:
		in.Assignment.Mode, in.Assignment.Agent, in.Access, in.Members = "default_assignee", l.agent(), nil, nil
	}
	return l.withAccounts(in)
}

func (l *load) putRule() {
	assign := oneOf(l, store.AssignStep{Agent: l.agent()}, store.AssignStep{Owner: true}, store.AssignStep{Team: l.team()},
		store.AssignStep{Team: l.team(), FewerThan: maybe[uint32](l, 2), AssignTeam: store.AssignTeam{Requires: maybe(l, l.requirement()), Strategy: maybe(l, "least_open"),
			AssignTo: maybe(l, "anyone"), IgnoreLimit: seldom(l, true)}})
	step := oneOf(l, store.Step{Assign: &assign}, store.Step{Assign: &assign}, store.Step{Assign: &assign}, store.Step{Move: &store.MoveStep{Inbox: l.inbox()}})
	on := oneOf(l, store.Trigger{On: store.OnOpened, Inbox: l.inbox()}, store.Trigger{On: store.OnTagApplied, Tag: l.id("r", 3)}, store.Trigger{On: store.OnTagApplied, Tag: l.id("r", 3)})
	rule := fsm.PutRule{ID: store.RuleID(l.id("r", loadRules)), Name: "R", RuleBody: store.RuleBody{On: on, Steps: []store.Step{step}, EvenIfOwned: maybe(l, true)}}
	l.apply(rule, fsm.PublishRule{ID: rule.ID})
}

// run applies n entries. The clock sometimes jumps, so that several timers fire in one entry.
func (l *load) run(n int) *load {
	for range n {
		l.nowMs += oneOf[int64](l, 0, 10, 1500, 4000, 15_000)
		commands := []fsm.Command{l.command()}
		for l.IntN(4) == 0 {
			commands = append(commands, l.command())
		}
		if l.sales && l.IntN(3) == 0 {
			commands = append(commands, l.salesCommands()...)
		}
		if l.timed && l.IntN(20) == 0 {
			commands = append(commands, l.comebackCommands()...)
		}
		if l.accounts && l.IntN(3) == 0 {
			commands = append(commands, l.accountCommands()...)
		}
		if l.periodic {
			commands = append(commands, l.periodCommands()...)
		}
		l.apply(commands...)
		if l.broken == "" && l.accounts {
			l.broken = l.auditAccount()
		}
		if l.broken == "" {
			l.broken = l.audit()
		}
	}
	return l
}

// salesCommands makes rare combinations likely: a contact with both a lead and a conversation in
// the queues, deputies who are asked to take leads, and several agents who return in one entry.
func (l *load) salesCommands() (commands []fsm.Command) {
	if l.IntN(3) > 0 {
		contact := l.contact()
		return []fsm.Command{fsm.DeleteContactOwner{Contact: contact}, fsm.AssignContact{Contact: contact, Team: l.team(), MintedID: l.fresh()},
			fsm.OpenConversation{ID: l.fresh(), Inbox: l.inbox(), Contact: contact}}
	}
	away := l.IntN(2) == 0
	for range loadAgents {
		if away {
			commands = append(commands, fsm.PutPresence{Agent: l.agent(), Status: "away", Deputy: l.agent()})
		} else {
			commands = append(commands, fsm.PutPresence{Agent: l.agent(), Status: "available"}, fsm.CloseConversation{Conversation: l.conversation()})
		}
	}
	return commands
}

// comebackCommands sends all agents away until the same instant, and requeues some conversations.
func (l *load) comebackCommands() (commands []fsm.Command) {
	for i := range loadAgents {
		commands = append(commands, fsm.PutPresence{Agent: store.AgentID(fmt.Sprint("a", i)), Status: "in_break", Until: l.inAMinute()})
	}
	for range loadAgents {
		commands = append(commands, fsm.RequeueConversation{Conversation: l.conversation()})
	}
	return commands
}

func (l *load) command() fsm.Command {
	switch roll := l.IntN(100); {
	case roll < 24:
		return fsm.OpenConversation{ID: l.fresh(), Inbox: l.inbox(), Contact: l.contact(), Priority: oneOf[uint8](l, 0, 0, 3, 8),
			Requires: oneOf(l, nil, l.requirement()), Status: seldom(l, seldom(l, "pending"))}
	case roll < 50:
		return fsm.CloseConversation{Conversation: l.conversation()}
	case roll < 60:
		status := oneOf(l, "available", "available", "available", "available", "away", "in_break", "unavailable")
		if status == "away" {
			return fsm.PutPresence{Agent: l.agent(), Status: status, Deputy: l.agent()}
		}
		return fsm.PutPresence{Agent: l.agent(), Status: status}
	case roll < 70:
		agent, _ := l.state.Agents.ByID(l.agent())
		if offer, open := l.state.Offers.OfAgent(agent.Handle); open {
			return oneOf[fsm.Command](l, fsm.AcceptOffer{Offer: offer.Handle}, fsm.AcceptOffer{Offer: offer.Handle}, fsm.DeclineOffer{Offer: offer.Handle})
		}
		return l.command()
	case roll < 89:
		return l.intervention()
	case roll < 97:
		return l.contactCommand()
	default:
		return l.reconfiguration()
	}
}

func (l *load) intervention() fsm.Command {
	id := l.conversation()
	c, _ := l.state.Conversations.ByID(id)
	decision, _ := l.state.Records.At(c.Decided)
	return oneOf[fsm.Command](l,
		fsm.RequeueConversation{Conversation: id}, fsm.RequeueConversation{Conversation: id},
		fsm.TransferConversation{Conversation: id, Team: l.team(), Reassign: l.state.Semantics >= 7 && l.opened%2 == 0}, fsm.UnassignConversation{Conversation: id},
		fsm.AssignConversation{Conversation: id, Agent: l.agent()}, fsm.ClaimConversation{Conversation: id, Agent: l.agent()},
		fsm.RefundDecision{Decision: decision.ID.String()}, fsm.RefundDecision{Decision: decision.ID.String()}, fsm.UndoDecision{Decision: decision.ID.String()},
		fsm.ReopenConversation{Conversation: id}, byAgent{fsm.ReopenConversation{Conversation: id}, l.agent()}, fsm.PutPriority{Conversation: id, Priority: new(uint8(l.IntN(10)))},
		fsm.PutTag{Conversation: id, Tag: l.id("r", 3)}, fsm.PutTag{Conversation: id, Tag: oneOf(l, "x", l.id("r", 3))}, fsm.DeleteTag{Conversation: id, Tag: "x"},
		fsm.SnoozeConversation{Conversation: id, Until: l.inAMinute()}, fsm.SkipTurn{Team: l.team(), Agent: l.agent()},
	)
}

func (l *load) contactCommand() fsm.Command {
	contact := l.contact()
	if row, ok := l.state.Contacts.ByID(contact); !ok || row.Blocked {
		return fsm.PutContact{ID: contact, Name: "P"}
	}
	me := l.agent()
	lead := fsm.AssignContact{Contact: contact, Team: l.team(), MintedID: l.fresh()}
	return oneOf[fsm.Command](l, lead, lead, lead, lead,
		fsm.DeleteContactOwner{Contact: contact}, fsm.DeleteContactOwner{Contact: contact}, fsm.DeleteContactOwner{Contact: contact},
		fsm.PutContactOwner{Contact: contact, Agent: l.agent()}, byAgent{fsm.PutContactOwner{Contact: contact, Agent: me}, me},
		fsm.MergeContacts{Contact: contact, From: l.contact()}, fsm.MergeContacts{Contact: l.waitingLead(), From: l.waitingLead()},
		fsm.PutContact{ID: contact, Name: "P", Blocked: true})
}

func (l *load) reconfiguration() fsm.Command {
	if l.IntN(10) == 0 {
		l.putRule()
	}
	return oneOf[fsm.Command](l, l.lastTeam, l.putTeam(l.team()), l.putInbox(l.inbox()), l.putAgent(l.agent()), l.putAgent(l.agent()),
		fsm.PutMember{Team: l.team(), Agent: l.agent(), Weight: l.upTo(3)}, fsm.DeleteMember{Team: l.team(), Agent: l.agent(), Conversations: maybe(l, "requeue")},
		fsm.PutGroupMember{Group: l.group(), Agent: l.agent()}, fsm.DeleteGroupMember{Group: l.group(), Agent: l.agent()},
		fsm.ResortRotation{Team: l.team()}, fsm.ReleaseAgent{Agent: l.agent()},
		oneOf[fsm.Command](l, fsm.DeleteAgent{ID: l.agent()}, fsm.DeleteTeam{ID: l.team()}, fsm.DeleteInbox{Inbox: l.inbox()}, fsm.EraseContact{Contact: l.contact()}))
}

func (l *load) inAMinute() string { return time.UnixMilli(l.nowMs + 60_000).UTC().Format(time.RFC3339) }

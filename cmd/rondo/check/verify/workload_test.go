package verify

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/fxamacker/cbor/v2"

	"github.com/rondohq/rondo/fsm"
	features "github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
)

// A randomWorkload drives a cluster with random commands that combine every routing feature.
type randomWorkload struct {
	*testCluster
	*rand.Rand
	rarity    int  // a feature is switched on in one of this many configurations
	sales     bool // leads, owners and deputies dominate; see salesCommands
	timed     bool // agents often come back at the same instant; see simultaneousReturnCommands
	accounts  bool // accounts, skill levels and exclusions; see workload_accounts_test.go
	excludes  bool // inboxes exclude agents
	periodic  bool // quotas, totals, corrections and wrap-up are used; see workload_periods_test.go
	opened    int
	lastTeam  fsm.Command                  // repeated, as `rondo apply` does
	blocked   map[store.ContactHandle]bool // as auditEntry last saw them
	violation string                       // the first violation found
	watch     *recordWatcher               // see oracle_invariants_test.go
}

const (
	loadAgents   = 7
	loadTeams    = 4
	loadInboxes  = 5
	loadGroups   = 2
	loadContacts = 40
	loadRules    = 5
)

func newRandomWorkload(t testing.TB, seed uint64) *randomWorkload {
	return newRandomWorkloadAtLevel(t, seed, store.MaxFeatureLevel)
}

func newRandomWorkloadAtLevel(t testing.TB, seed uint64, level uint32) *randomWorkload {
	l := &randomWorkload{testCluster: newTestCluster(t, level), timed: seed%8 == 3, periodic: level >= 8 && seed%3 == 1, Rand: rand.New(rand.NewPCG(seed, 0)), blocked: map[store.ContactHandle]bool{}, sales: seed%8 == 7 || seed%8 == 5, rarity: 2 + int(seed%4)}
	l.onError = func(err error) {
		l.onError = func(error) {} // later ones follow from the first
		t.Errorf("-seed %d: %v", seed, err)
		l.saveFailingEvents(seed)
	}
	l.accounts = level >= 8 && (seed%8 == 1 || seed%8 == 4 || seed%16 == 7)
	// Invariant: a new feature draws random numbers in some seeds only, so that regressionSeeds keep their loads.
	l.excludes = level >= 11 && seed%5 == 4
	for i := range loadAgents {
		l.mustApply(l.putAgent(store.AgentID(fmt.Sprint("a", i))), fsm.PutPresence{Agent: store.AgentID(fmt.Sprint("a", i)), Status: "available"})
	}
	for i := range loadGroups {
		l.mustApply(fsm.PutGroup{ID: store.GroupID(fmt.Sprint("g", i)), Name: "G", Members: []fsm.ListedAgent{{Agent: l.randomAgent()}}})
	}
	for i := range loadTeams {
		l.mustApply(fsm.PutTeam{ID: store.TeamID(fmt.Sprint("t", i)), Name: "T"})
	}
	for i := range loadTeams {
		l.lastTeam = l.putTeam(store.TeamID(fmt.Sprint("t", i)))
		l.apply(l.lastTeam)
	}
	for i := range loadInboxes {
		l.apply(l.putInbox(store.InboxID(fmt.Sprint("i", i))))
	}
	for i := range loadContacts {
		l.mustApply(fsm.PutContact{ID: store.ContactID(fmt.Sprint("p", i)), Name: "P"})
	}
	for range loadRules {
		l.putRule()
	}
	return l
}

func oneOf[T any](l *randomWorkload, values ...T) T { return values[l.IntN(len(values))] }

// maybeValue returns value if the feature is switched on, and otherwise its zero value.
func maybeValue[T any](l *randomWorkload, value T) (zero T) {
	if l.IntN(l.rarity) == 0 {
		return value
	}
	return zero
}

func rareValue[T any](l *randomWorkload, value T) T { return maybeValue(l, maybeValue(l, value)) }

func (l *randomWorkload) randomID(prefix string, n int) string { return fmt.Sprint(prefix, l.IntN(n)) }
func (l *randomWorkload) randomAgent() store.AgentID {
	return store.AgentID(l.randomID("a", loadAgents))
}
func (l *randomWorkload) randomTeam() store.TeamID { return store.TeamID(l.randomID("t", loadTeams)) }
func (l *randomWorkload) randomInbox() store.InboxID {
	return store.InboxID(l.randomID("i", loadInboxes))
}
func (l *randomWorkload) randomGroup() store.GroupID {
	return store.GroupID(l.randomID("g", loadGroups))
}
func (l *randomWorkload) randomContact() store.ContactID {
	return store.ContactID(l.randomID("p", loadContacts))
}
func (l *randomWorkload) randomLimit(n uint32) *uint32 { return new(1 + l.Uint32N(n)) }

func (l *randomWorkload) newConversationID() store.ConversationID {
	l.opened++
	return store.ConversationID(fmt.Sprint("c", l.opened))
}

// randomConversation returns a recent conversation, or one that an agent has open.
func (l *randomWorkload) randomConversation() store.ConversationID {
	if l.IntN(2) == 0 {
		agent, _ := l.state.Agents.ByID(l.randomAgent())
		open := store.ConversationFilter{Assignee: store.ValueSetFilter[store.AgentHandle]{agent.Handle}, Status: store.ValueSetFilter[store.ConversationStatus]{store.StatusOpen}}
		if c, found := l.state.SelectConversations(open, 0, false, 1000).Next(); found {
			return c.ID
		}
	}
	return store.ConversationID(fmt.Sprint("c", l.opened-l.IntN(20)))
}

// contactWithOpenLead returns a contact who has an open lead, if it finds one.
func (l *randomWorkload) contactWithOpenLead() (id store.ContactID) {
	for range loadContacts {
		id = l.randomContact()
		contact, _ := l.state.Contacts.ByID(id)
		if lead, ok := l.state.Conversations.LatestInInbox(contact.Handle, 0); ok && lead.Status == store.StatusOpen {
			break
		}
	}
	return id
}

func (l *randomWorkload) randomSubset(values ...string) []string {
	return slices.DeleteFunc(values, func(string) bool { return l.IntN(5) == 0 })
}

func (l *randomWorkload) randomRequirement() *store.Requirement {
	language := oneOf(l, "", "de", "en", "fr")
	if language == "fr" && l.state.Has(features.LanguageVariants) { // older levels keep the loads that their pinned seeds need
		language = "fr_CA"
	}
	return l.withSkills(&store.Requirement{Language: language, Region: oneOf(l, "", "n", "s", "e", "w"), Skill: rareValue(l, "tax")})
}

func (l *randomWorkload) putAgent(id store.AgentID) fsm.Command {
	a := putAgent(id)
	a.SortKey = cbor.ByteString(l.randomID("", 10)) // so that name order differs from id order
	a.Languages, a.Regions, a.Skills = l.randomSubset("de", "en", "fr"), l.randomSubset("n", "s", "e", "w"), l.randomSubset("tax")
	if l.IntN(2) == 0 {
		a.Limits = &fsm.LimitSettings{Open: l.randomLimit(4)}
	}
	a.Restore = l.state.Has(features.ExplicitAgentRestores)
	return l.withLevels(a)
}

func (l *randomWorkload) putTeam(id store.TeamID) fsm.Command {
	t := fsm.PutTeam{ID: id, Name: "T", WhenAway: rareValue(l, "at_once"), UnassignOnClose: maybeValue(l, true), Rotation: &store.RotationSettings{
		Strategy: oneOf(l, "round_robin", "least_open", "weighted"), Order: maybeValue(l, oneOf(l, "list", "least_recently_assigned")),
		AssignTo: rareValue(l, oneOf(l, "not_away", "anyone")), Per: maybeValue(l, "inbox"), LeastOpenBy: maybeValue(l, oneOf(l, "team", "inbox")),
		DrainBurst: oneOf(l, nil, new(uint32(0)), new(uint32(1))), OfferSeconds: maybeValue(l, new(uint32(30))), RespectCapacity: rareValue(l, new(false)),
		ExcludeTags: rareValue(l, []string{"x"}),
		Fallback: rareValue(l, oneOf(l, &store.FallbackSettings{To: "agent", Agent: l.randomAgent(), AfterSeconds: l.randomLimit(90)},
			&store.FallbackSettings{To: "team", Team: l.randomTeam(), AfterSeconds: l.randomLimit(90)}, &store.FallbackSettings{To: "agent", Agent: l.randomAgent()})),
	}}
	if l.sales && l.IntN(2) == 0 {
		t.Rotation.Fallback = &store.FallbackSettings{To: "agent", Agent: l.randomAgent()}
	}
	if t.Rotation.Strategy == "weighted" && t.Rotation.Order != "list" {
		t.Rotation.Order = ""
	}
	if t.Rotation.OnReturn = rareValue(l, "next"); t.Rotation.OnReturn == "" {
		t.DwellSeconds = rareValue(l, l.randomLimit(20))
	}
	for _, i := range l.Perm(loadAgents)[:2+l.IntN(4)] {
		t.Members = append(t.Members, fsm.TeamMember{Agent: store.AgentID(fmt.Sprint("a", i)), Weight: l.randomLimit(3)})
	}
	t.Members = append(t.Members, maybeValue(l, []fsm.TeamMember{{Group: l.randomGroup(), Weight: l.randomLimit(3)}})...)
	t.Capacity = maybeValue(l, &fsm.CapacitySettings{Open: l.randomLimit(3), Agents: maybeValue(l, map[store.AgentID]uint32{l.randomAgent(): 1})})
	t.Rate = maybeValue(l, &fsm.RateSettings{Limit: *l.randomLimit(3), WindowSeconds: oneOf[uint32](l, 60, 200)})
	if l.sales && t.Rotation.Fallback != nil {
		t.Rate = &fsm.RateSettings{Limit: 1, WindowSeconds: 200}
	}
	t.Escalations = maybeValue(l, []fsm.EscalationSettings{oneOf(l,
		fsm.EscalationSettings{When: "no_first_reply", AfterSeconds: 60, Do: "next"},
		fsm.EscalationSettings{When: "no_acceptance", AfterSeconds: 20, Do: "next"},
		fsm.EscalationSettings{When: "no_first_reply", AfterSeconds: 60, Do: "agent", Agent: l.randomAgent()},
		fsm.EscalationSettings{When: oneOf(l, "waiting", "no_first_reply"), AfterSeconds: 40, Do: "team", Team: l.randomTeam()},
		fsm.EscalationSettings{When: "waiting", AfterSeconds: 30, Do: "priority", Priority: new(uint8(7))})})
	if l.periodic {
		l.addPeriods(&t)
	}
	return t
}

func (l *randomWorkload) putInbox(id store.InboxID) fsm.Command {
	list := []fsm.RosterEntry{{Group: l.randomGroup()}}
	for _, i := range l.Perm(loadAgents)[:5] {
		list = append(list, fsm.RosterEntry{Agent: store.AgentID(fmt.Sprint("a", i))})
	}
	in := fsm.PutInbox{ID: id, Name: "I", Access: maybeValue(l, list), Members: rareValue(l, list[:5]), Capacity: rareValue(l, &fsm.CapacitySettings{Open: l.randomLimit(2)}),
		Assignment: fsm.InboxAssignment{Mode: "rotation", Team: l.randomTeam(), LastAssignee: maybeValue(l, true), SetOwner: rareValue(l, "first_assignee"),
			Reassign: maybeValue(l, "supervisors"), WhenOwnerAbsent: oneOf(l, "reassign", "keep", "wait")}}
	if l.excludes {
		in.Excluded = rareValue(l, oneOf(l, list[:1], list[4:]))
	}
	switch l.IntN(10) {
	case 0:
		in.Assignment.Mode = "manual"
	case 1:
		in.Assignment.Mode, in.Assignment.Agent, in.Access, in.Members = "default_assignee", l.randomAgent(), nil, nil
	}
	return l.withAccounts(in)
}

func (l *randomWorkload) putRule() {
	assign := oneOf(l, store.AssignStep{Agent: l.randomAgent()}, store.AssignStep{Owner: true}, store.AssignStep{Team: l.randomTeam()},
		store.AssignStep{Team: l.randomTeam(), FewerThan: maybeValue[uint32](l, 2), AssignTeam: store.AssignTeam{Requires: maybeValue(l, l.randomRequirement()), Strategy: maybeValue(l, "least_open"),
			AssignTo: maybeValue(l, "anyone"), IgnoreLimit: rareValue(l, true)}})
	step := oneOf(l, store.Step{Assign: &assign}, store.Step{Assign: &assign}, store.Step{Assign: &assign}, store.Step{Move: &store.MoveStep{Inbox: l.randomInbox()}})
	on := oneOf(l, store.Trigger{On: store.OnOpened, Inbox: l.randomInbox()}, store.Trigger{On: store.OnTagApplied, Tag: l.randomID("r", 3)}, store.Trigger{On: store.OnTagApplied, Tag: l.randomID("r", 3)})
	rule := fsm.PutRule{ID: store.RuleID(l.randomID("r", loadRules)), Name: "R", RuleBody: store.RuleBody{On: on, Steps: []store.Step{step}, EvenIfOwned: maybeValue(l, true)}}
	l.apply(rule, fsm.PublishRule{ID: rule.ID})
}

// run applies n entries. The clock sometimes jumps, so that several timers fire in one entry.
func (l *randomWorkload) run(n int) *randomWorkload {
	for range n {
		l.nowMs += oneOf[int64](l, 0, 10, 1500, 4000, 15_000)
		commands := []fsm.Command{l.randomCommand()}
		for l.IntN(4) == 0 {
			commands = append(commands, l.randomCommand())
		}
		if l.sales && l.IntN(3) == 0 {
			commands = append(commands, l.salesCommands()...)
		}
		if l.timed && l.IntN(20) == 0 {
			commands = append(commands, l.simultaneousReturnCommands()...)
		}
		if l.accounts && l.IntN(3) == 0 {
			commands = append(commands, l.accountCommands()...)
		}
		if l.periodic {
			commands = append(commands, l.periodCommands()...)
		}
		l.apply(slices.DeleteFunc(commands, l.hitsCorrectedFault)...)
		if l.violation == "" && l.accounts {
			l.violation = l.auditAccount()
		}
		if l.violation == "" {
			l.violation = l.auditEntry()
		}
	}
	return l
}

// hitsCorrectedFault reports whether the command can leave a conversation waiting at this feature level. A higher level
// has corrected that, and the verifier is right to report it.
func (l *randomWorkload) hitsCorrectedFault(command fsm.Command) bool {
	_, changesSkills := command.(fsm.PutAgent)
	hasQueuedOverride := l.state.Conversations.Overriding.Len() > 0
	return changesSkills && hasQueuedOverride && !l.state.Has(features.SkillsServeOverrides)
}

// salesCommands makes rare combinations likely: a contact with both a lead and a conversation in the
// queues, deputies who are offered leads, and several agents who return in one entry.
func (l *randomWorkload) salesCommands() (commands []fsm.Command) {
	if l.IntN(3) > 0 {
		contact := l.randomContact()
		return []fsm.Command{fsm.DeleteContactOwner{Contact: contact}, fsm.AssignContact{Contact: contact, Team: l.randomTeam(), MintedID: l.newConversationID()},
			fsm.OpenConversation{ID: l.newConversationID(), Inbox: l.randomInbox(), Contact: contact}}
	}
	away := l.IntN(2) == 0
	for range loadAgents {
		if away {
			commands = append(commands, fsm.PutPresence{Agent: l.randomAgent(), Status: "away", Deputy: l.randomAgent()})
		} else {
			commands = append(commands, fsm.PutPresence{Agent: l.randomAgent(), Status: "available"}, fsm.CloseConversation{Conversation: l.randomConversation()})
		}
	}
	return commands
}

// simultaneousReturnCommands sends all agents away until the same instant, and requeues some conversations.
func (l *randomWorkload) simultaneousReturnCommands() (commands []fsm.Command) {
	for i := range loadAgents {
		commands = append(commands, fsm.PutPresence{Agent: store.AgentID(fmt.Sprint("a", i)), Status: "in_break", Until: l.inAMinute()})
	}
	for range loadAgents {
		commands = append(commands, fsm.RequeueConversation{Conversation: l.randomConversation()})
	}
	return commands
}

func (l *randomWorkload) randomCommand() fsm.Command {
	switch roll := l.IntN(100); {
	case roll < 24:
		return fsm.OpenConversation{ID: l.newConversationID(), Inbox: l.randomInbox(), Contact: l.randomContact(), Priority: oneOf[uint8](l, 0, 0, 3, 8),
			Requires: oneOf(l, nil, l.randomRequirement()), Status: rareValue(l, rareValue(l, "pending"))}
	case roll < 50:
		return fsm.CloseConversation{Conversation: l.randomConversation()}
	case roll < 60:
		status := oneOf(l, "available", "available", "available", "available", "away", "in_break", "unavailable")
		if status == "away" {
			return fsm.PutPresence{Agent: l.randomAgent(), Status: status, Deputy: l.randomAgent()}
		}
		return fsm.PutPresence{Agent: l.randomAgent(), Status: status}
	case roll < 70:
		agent, _ := l.state.Agents.ByID(l.randomAgent())
		if offer, open := l.state.Offers.OpenOfferOfAgent(agent.Handle); open {
			return oneOf[fsm.Command](l, fsm.AcceptOffer{Offer: offer.Handle}, fsm.AcceptOffer{Offer: offer.Handle}, fsm.DeclineOffer{Offer: offer.Handle})
		}
		return l.randomCommand()
	case roll < 89:
		return l.randomIntervention()
	case roll < 97:
		return l.contactCommand()
	default:
		return l.randomReconfiguration()
	}
}

func (l *randomWorkload) randomIntervention() fsm.Command {
	id := l.randomConversation()
	c, _ := l.state.Conversations.ByID(id)
	decision, _ := l.state.Records.At(c.LastDecision)
	return oneOf[fsm.Command](l,
		fsm.RequeueConversation{Conversation: id}, fsm.RequeueConversation{Conversation: id},
		fsm.TransferConversation{Conversation: id, Team: l.randomTeam(), Reassign: l.state.FeatureLevel >= 7 && l.opened%2 == 0}, fsm.UnassignConversation{Conversation: id},
		fsm.AssignConversation{Conversation: id, Agent: l.randomAgent()}, fsm.ClaimConversation{Conversation: id, Agent: l.randomAgent()},
		fsm.RefundDecision{Decision: decision.ID.String()}, fsm.RefundDecision{Decision: decision.ID.String()}, fsm.UndoDecision{Decision: decision.ID.String()},
		fsm.ReopenConversation{Conversation: id}, agentCommand{fsm.ReopenConversation{Conversation: id}, l.randomAgent()}, fsm.PutPriority{Conversation: id, Priority: new(uint8(l.IntN(10)))},
		fsm.PutTag{Conversation: id, Tag: l.randomID("r", 3)}, fsm.PutTag{Conversation: id, Tag: oneOf(l, "x", l.randomID("r", 3))}, fsm.DeleteTag{Conversation: id, Tag: "x"},
		fsm.SnoozeConversation{Conversation: id, Until: l.inAMinute()}, fsm.SkipTurn{Team: l.randomTeam(), Agent: l.randomAgent()},
	)
}

func (l *randomWorkload) contactCommand() fsm.Command {
	contact := l.randomContact()
	if row, ok := l.state.Contacts.ByID(contact); !ok || row.Blocked {
		return fsm.PutContact{ID: contact, Name: "P"}
	}
	me := l.randomAgent()
	lead := fsm.AssignContact{Contact: contact, Team: l.randomTeam(), MintedID: l.newConversationID()}
	return oneOf[fsm.Command](l, lead, lead, lead, lead,
		fsm.DeleteContactOwner{Contact: contact}, fsm.DeleteContactOwner{Contact: contact}, fsm.DeleteContactOwner{Contact: contact},
		fsm.PutContactOwner{Contact: contact, Agent: l.randomAgent()}, agentCommand{fsm.PutContactOwner{Contact: contact, Agent: me}, me},
		fsm.MergeContacts{Contact: contact, From: l.randomContact()}, fsm.MergeContacts{Contact: l.contactWithOpenLead(), From: l.contactWithOpenLead()},
		fsm.PutContact{ID: contact, Name: "P", Blocked: true})
}

func (l *randomWorkload) randomReconfiguration() fsm.Command {
	if l.IntN(10) == 0 {
		l.putRule()
	}
	return oneOf[fsm.Command](l, l.lastTeam, l.putTeam(l.randomTeam()), l.putInbox(l.randomInbox()), l.putAgent(l.randomAgent()), l.putAgent(l.randomAgent()),
		fsm.PutMember{Team: l.randomTeam(), Agent: l.randomAgent(), Weight: l.randomLimit(3)}, fsm.DeleteMember{Team: l.randomTeam(), Agent: l.randomAgent(), Conversations: maybeValue(l, "requeue")},
		fsm.PutGroupMember{Group: l.randomGroup(), Agent: l.randomAgent()}, fsm.DeleteGroupMember{Group: l.randomGroup(), Agent: l.randomAgent()},
		fsm.ResortRotation{Team: l.randomTeam()}, fsm.ReleaseAgent{Agent: l.randomAgent()},
		oneOf[fsm.Command](l, fsm.DeleteAgent{ID: l.randomAgent()}, fsm.DeleteTeam{ID: l.randomTeam()}, fsm.DeleteInbox{Inbox: l.randomInbox()}, fsm.EraseContact{Contact: l.randomContact()}))
}

func (l *randomWorkload) inAMinute() string {
	return time.UnixMilli(l.nowMs + 60_000).UTC().Format(time.RFC3339)
}

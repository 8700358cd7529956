package fsm

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"reflect"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/rondohq/rondo/fsm/btree"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/scripts/tier"
)

// A growthSize is the size of a cluster in three independent dimensions.
type growthSize struct {
	waiting int // queued with varied skill levels, and as many reserved for an absent account owner
	members int // of each of the teams "t", which is full, and "idle"
	others  int // unrelated teams, inboxes, groups and agents, each
}

var usualSize = growthSize{waiting: 200, members: 50, others: 20}

// tenfold holds usualSize with each dimension in turn ten times as large.
var tenfold = map[string]growthSize{
	"waiting": {10 * usualSize.waiting, usualSize.members, usualSize.others},
	"members": {usualSize.waiting, 10 * usualSize.members, usualSize.others},
	"others":  {usualSize.waiting, usualSize.members, 10 * usualSize.others},
}

// A growthCase is a command whose cost is measured.
type growthCase struct {
	name    string    // the command's name, then optionally a comma and the variant
	grows   string    // the dimensions with which its work, and so its cost, may grow in proportion
	setUp   []Command // applied first
	command func(h *harness) Command
}

// A cost is counted, not timed, so that it does not depend on the machine.
type cost struct{ lookups, allocations uint64 }

// TestEveryCommandHasAGrowthCase makes sure that the cost of a new command gets measured.
func TestEveryCommandHasAGrowthCase(t *testing.T) {
	cases := growthCases()
	for _, r := range registrations {
		if !slices.ContainsFunc(cases, func(c growthCase) bool { return c.kind() == r.name }) {
			t.Errorf("add a case for %s to growthCases", r.name)
		}
	}
}

// TestCommandCostIsIndependentOfClusterSize checks that at ten times the size a command costs at most twice
// as much, or 15 times as much if its work grows with that dimension.
func TestCommandCostIsIndependentOfClusterSize(t *testing.T) {
	withoutInvariantChecks(t)
	tier.Require(t, tier.CI)
	baseline := newGrowthHarness(t, usualSize)
	for _, respect := range slices.Sorted(maps.Keys(tenfold)) {
		large := newGrowthHarness(t, tenfold[respect])
		for _, c := range growthCases() {
			factor := uint64(2)
			if strings.Contains(c.grows, respect) {
				factor = 15
			}
			c.compare(t, respect, baseline, large, factor)
		}
	}
}

// TestCostAtLargeSizes checks that the most common requests stay cheap at the product's limits.
func TestCostAtLargeSizes(t *testing.T) {
	withoutInvariantChecks(t)
	tier.Require(t, tier.All)
	few, many := newGrowthHarness(t, growthSize{100, 20, 1}), newGrowthHarness(t, growthSize{10_000, 20, 1})
	for _, c := range growthCases() {
		if !strings.Contains(c.grows, "waiting") {
			c.compare(t, "waiting", few, many, 3)
		}
	}
}

// BenchmarkCostByClusterSize times every case at the usual size and at ten times that. With -v, the tests above
// log the counts.
func BenchmarkCostByClusterSize(b *testing.B) {
	sizes := map[string]growthSize{"usual": usualSize, "100 waiting": {100, 20, 1}, "10000 waiting": {10_000, 20, 1}, "200 members": {10, 200, 1}, "2000 members": {10, 2000, 1}}
	for respect, size := range tenfold {
		sizes["tenfold "+respect] = size
	}
	for _, name := range slices.Sorted(maps.Keys(sizes)) {
		b.Run(name, func(b *testing.B) {
			base := newGrowthHarness(b, sizes[name])
			for _, c := range growthCases() {
				b.Run(c.name, func(b *testing.B) {
					if c.name == "team.member_put" && sizes[name].members == store.MaxMembers {
						b.Skip("the team is at its limit of members")
					}
					h, item := c.prepare(b, base)
					for b.Loop() {
						b.StopTimer()
						run := h.fork(b)
						b.StartTimer()
						run.applyToCompletion(item)
					}
				})
			}
		})
	}
}

func (c growthCase) kind() string {
	kind, _, _ := strings.Cut(c.name, ",")
	return kind
}

func (c growthCase) compare(t *testing.T, respect string, small, large *harness, factor uint64) {
	t.Run(respect+"/"+c.name, func(t *testing.T) {
		const slack = 40 // for the cheapest commands, one more level in a tree is a large share
		a, b := c.measure(t, small), c.measure(t, large)
		t.Logf("%d and %d lookups, %d and %d allocations", a.lookups, b.lookups, a.allocations, b.allocations)
		if b.lookups > factor*a.lookups+slack || !underRace && b.allocations > factor*a.allocations+slack {
			t.Errorf("the cost grows more than %d times", factor)
		}
	})
}

func (c growthCase) prepare(t testing.TB, base *harness) (*harness, Item) {
	h := base.fork(t)
	for _, command := range c.setUp {
		h.applyToCompletion(h.item(command))
	}
	item := h.item(c.command(h))
	if item.Kind.Name() != c.kind() {
		t.Fatalf("the case sends %s", item.Kind.Name())
	}
	return h, item
}

func (c growthCase) measure(t *testing.T, base *harness) (spent cost) {
	h, item := c.prepare(t, base)
	h = h.fork(t) // so that every page is shared, as it is with the views of a running node
	defer countLookups[store.NumberKey](h.state.Conversations.Queues, &spent.lookups)()
	defer countLookups[store.TextKey](h.state.Conversations.Lines, &spent.lookups)()
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	h.applyToCompletion(item)
	runtime.ReadMemStats(&after)
	spent.allocations = after.Mallocs - before.Mallocs
	return spent
}

// countLookups counts the pages that are searched in all trees with the same type of key as index, until
// stop is called. The test must not be parallel.
func countLookups[K any](index any, n *uint64) (stop func()) {
	order := (*btree.Order[K])(reflect.ValueOf(index).Elem().FieldByName("keys").FieldByName("order").UnsafePointer())
	find := order.Find
	order.Find = func(keys []K, key K) (int, bool) { *n++; return find(keys, key) }
	return func() { order.Find = find }
}

func (h *harness) fork(t testing.TB) *harness {
	return &harness{t: t, state: h.state.Clone(), nowMs: h.nowMs, keyCount: h.keyCount}
}

// applyToCompletion applies an item that must be accepted, and all the background work that it
// causes.
func (h *harness) applyToCompletion(item Item) {
	h.t.Helper()
	if rejection := h.apply(item)[0].Rejection; rejection != nil {
		h.t.Fatalf("%s was rejected: %s %v", item.Kind.Name(), rejection.Detail, rejection)
	}
	for due, some := h.state.NextDueTime(); some && due <= h.nowMs; due, some = h.state.NextDueTime() {
		h.apply()
	}
}

const growthSkills = 20

// agentWithAllSkills returns an agent who has every skill at the given level.
func agentWithAllSkills(id store.AgentID, level uint8) PutAgent {
	a := PutAgent{ID: id, Name: string(id), SkillLevels: map[string]uint8{}}
	for i := range growthSkills {
		a.Skills = append(a.Skills, fmt.Sprint("s", i))
		a.SkillLevels[a.Skills[i]] = level
	}
	return a
}

// variedSkills requires two of the skills, each at a level from 2 to 6.
func variedSkills(random *rand.Rand) *store.Requirement {
	skills := random.Perm(growthSkills)
	need := func(i int) store.SkillNeed {
		return store.SkillNeed{Skill: fmt.Sprint("s", skills[i]), Level: uint8(2 + random.IntN(5))}
	}
	return &store.Requirement{Skills: []store.SkillNeed{need(0), need(1)}}
}

// newGrowthHarness returns a cluster of the given size. In team t, every member has one conversation and no
// free slot: "expert", who can take anything, has "c-expert", and "novice", who can take nothing in the
// queue, has "c-novice". The queue ends with "queued". The agent "absent" owns the accounts.
func newGrowthHarness(t testing.TB, size growthSize) *harness {
	h, random := newHarness(t), rand.New(rand.NewPCG(1, 2)) //tidy:fixed the tests compare costs on one known state
	full := PutTeam{ID: "t", Name: "T", Capacity: &CapacitySettings{Open: new(uint32(1))}}
	idle := PutTeam{ID: "idle", Name: "Idle"}
	commands := []Command{PutAgent{ID: "absent", Name: "Absent"}, PutAgent{ID: "spare", Name: "Spare"}, PutPresence{Agent: "spare", Status: "available"}}
	for i := range size.members {
		member := agentWithAllSkills(agentID(i), uint8(2+random.IntN(5)))
		if i < 2 {
			member = agentWithAllSkills([]store.AgentID{"expert", "novice"}[i], []uint8{6, 1}[i])
		}
		commands = append(commands, member, PutPresence{Agent: member.ID, Status: "available"})
		full.Members = append(full.Members, TeamMember{Agent: member.ID})
	}
	idle.Members = full.Members
	commands = append(commands, full, idle, PutTeam{ID: "small", Name: "Small", Members: []TeamMember{{Agent: "spare"}}}, PutContact{ID: "p", Name: "P"},
		rotationInbox("i", "t"), rotationInbox("idle", "idle"), rotationInbox("small", "small"),
		PutInbox{ID: "firms", Name: "Firms", Assignment: InboxAssignment{Mode: "rotation", Team: "small", WhenOwnerAbsent: "wait", SameCompany: &store.SameCompany{}}})
	arrive := func(id string, inbox store.InboxID, domain string, requires *store.Requirement) {
		commands = append(commands, OpenConversation{ID: store.ConversationID(id), Inbox: inbox, Requires: requires,
			From: &store.Sender{Address: id + "@" + domain}, MintedContact: store.ContactID("p-" + id)})
	}
	for _, m := range full.Members {
		arrive("c-"+string(m.Agent), "i", "gmail.com", nil)
		commands = append(commands, AssignConversation{Conversation: store.ConversationID("c-" + m.Agent), Agent: m.Agent})
	}
	for i := range size.waiting {
		if i%10 == 0 {
			commands = append(commands, numberedAccount(i/10, "absent"))
		}
		arrive(fmt.Sprint("r", i), "firms", fmt.Sprintf("firm%d.example", i/10), nil)
		arrive(fmt.Sprint("q", i), "i", "gmail.com", variedSkills(random))
	}
	arrive("queued", "i", "gmail.com", variedSkills(random))
	for i := range 30 { // use up the rings that requirements can have to themselves
		arrive(fmt.Sprint("turn", i), "idle", "gmail.com", variedSkills(random))
	}
	for i := range size.others {
		id := fmt.Sprint("other", i)
		commands = append(commands, PutTeam{ID: store.TeamID(id), Name: id}, rotationInbox(store.InboxID(id), store.TeamID(id)),
			PutGroup{ID: store.GroupID(id), Name: id}, PutAgent{ID: store.AgentID(id), Name: id})
	}
	h.mustApplyAll(commands)
	h.applyToCompletion(h.item(BeginCheckpoint{}))
	if q, _ := h.queue(); int(q.Waiting) != size.waiting+1 || h.state.Conversations.Reserved.Len() != size.waiting {
		t.Fatalf("%d are queued and %d reserved", q.Waiting, h.state.Conversations.Reserved.Len())
	}
	return h
}

func rotationInbox(id store.InboxID, team store.TeamID) PutInbox {
	return PutInbox{ID: id, Name: string(id), Assignment: InboxAssignment{Mode: "rotation", Team: team}}
}

func numberedAccount(i int, owner store.AgentID) PutAccount {
	return PutAccount{ID: store.AccountID(fmt.Sprint("firm", i)), Domains: []string{fmt.Sprintf("firm%d.example", i)}, Owner: owner}
}

// growthCases returns at least one case for every command. See newGrowthHarness for the names.
func growthCases() []growthCase {
	return slices.Concat(conversationGrowthCases(), contactGrowthCases(), teamGrowthCases(), ruleGrowthCases(), settleGrowthCases(),
		accessGrowthCases(), connectorGrowthCases(), clusterGrowthCases())
}

// growthCaseOf returns a case that sends the last of the commands after the others.
func growthCaseOf(name string, commands ...Command) growthCase {
	last := len(commands) - 1
	return growthCaseFrom(name, func(*harness) Command { return commands[last] }, commands[:last]...)
}

// growthCaseFrom returns a case whose command depends on the state.
func growthCaseFrom(name string, command func(*harness) Command, setUp ...Command) growthCase {
	return growthCase{name: name, setUp: setUp, command: command}
}

func (c growthCase) growsWith(respects string) growthCase {
	c.grows = respects
	return c
}

func (h *harness) inAnHour() string {
	return time.UnixMilli(h.nowMs + 3_600_000).UTC().Format(time.RFC3339)
}

// A decision for which no one is eligible counts the skip reasons of all members, and in a turn of the
// shared ring every candidate earns a part. Both grow with the members.
func conversationGrowthCases() []growthCase {
	open := OpenConversation{ID: "c", Inbox: "small", Contact: "p"}
	needs := &store.Requirement{Skills: []store.SkillNeed{{Skill: "s1", Level: 2}, {Skill: "s2", Level: 3}}}
	offering := PutTeam{ID: "small", Name: "Small", Members: []TeamMember{{Agent: "spare"}}, Rotation: &store.RotationSettings{OfferSeconds: new(uint32(30))}}
	offer := func(h *harness) store.OfferHandle {
		agent, _ := h.state.Agents.ByID("spare")
		row, _ := h.state.Offers.OpenOfferOfAgent(agent.Handle)
		return row.Handle
	}
	decision := func(h *harness) string { return h.state.LastDecision(h.conversation("c")).String() }
	return []growthCase{
		growthCaseOf("conversation.open", OpenConversation{ID: "c", Inbox: "idle", Contact: "p"}),
		growthCaseOf("conversation.open, in the shared ring", OpenConversation{ID: "c", Inbox: "idle", Contact: "p", Requires: needs}).growsWith("members"),
		growthCaseOf("conversation.open, queued", OpenConversation{ID: "c", Inbox: "i", Contact: "p", Requires: needs}).growsWith("members"),
		growthCaseOf("conversation.open, past the queue", CloseConversation{"c-novice"}, OpenConversation{ID: "c", Inbox: "i", Contact: "p"}).growsWith("members"),
		growthCaseOf("conversation.open, reserved", OpenConversation{ID: "c", Inbox: "firms", Contact: "p-r1"}),
		growthCaseOf("conversation.close", open, CloseConversation{"c"}),
		growthCaseOf("conversation.close, and serve the queue", CloseConversation{"c-expert"}).growsWith("members"),
		growthCaseOf("conversation.close, and find nothing to take", CloseConversation{"c-novice"}),
		growthCaseOf("conversation.close, queued", CloseConversation{"q0"}),
		growthCaseOf("conversation.reopen", open, CloseConversation{"c"}, ReopenConversation{"c"}),
		growthCaseOf("conversation.assign", AssignConversation{Conversation: "queued", Agent: "expert"}),
		growthCaseOf("conversation.unassign", UnassignConversation{Conversation: "c-novice"}),
		growthCaseOf("conversation.claim", ClaimConversation{Conversation: "r0", Agent: "spare"}),
		growthCaseOf("conversation.requeue", open, RequeueConversation{Conversation: "c"}),
		growthCaseOf("conversation.transfer", TransferConversation{Conversation: "c-novice", Team: "small"}),
		growthCaseOf("conversation.leave_team", RemoveFromTeam{Conversation: "queued"}),
		growthCaseOf("conversation.priority", PutPriority{Conversation: "queued", Priority: new(uint8(7))}),
		growthCaseOf("conversation.handoff", OpenConversation{ID: "c", Inbox: "small", Contact: "p", Status: "pending"},
			HandOffConversation{Conversation: "c"}),
		growthCaseFrom("conversation.snooze", func(h *harness) Command { return SnoozeConversation{Conversation: "queued", Until: h.inAnHour()} }),
		growthCaseOf("conversation.tag_put", PutTag{"queued", "vip"}),
		growthCaseOf("conversation.tag_delete", PutTag{"queued", "vip"}, DeleteTag{"queued", "vip"}),
		growthCaseOf("conversation.read", ReadConversation{"c-expert"}),
		growthCaseOf("conversation.note", NoteConversation{Conversation: "queued", Note: "n1"}),
		growthCaseOf("conversation.message", AddMessage{Conversation: "queued", ID: "m", Direction: "inbound", MintedID: "c"}),
		growthCaseOf("conversation.follow", FollowConversation{"queued", "spare"}),
		growthCaseOf("conversation.unfollow", FollowConversation{"queued", "spare"}, UnfollowConversation{"queued", "spare"}),
		growthCaseOf("request.resend", resendOf(OpenConversation{ID: "c", Inbox: "idle", Contact: "p"}, "novice")),
		growthCaseOf("message.receive", ReceiveMessage{Inbox: "idle", ID: "m", From: store.Sender{Address: "+15550111"}, MintedContact: "new", MintedID: "c"}),
		growthCaseOf("form.submit", SubmitForm{Inbox: "idle", ID: "f", Form: "demo", From: store.Sender{Address: "+15550111"}, MintedContact: "new"}),
		growthCaseFrom("offer.accept", func(h *harness) Command { return AcceptOffer{Offer: offer(h)} }, offering, open),
		growthCaseFrom("offer.decline", func(h *harness) Command { return DeclineOffer{Offer: offer(h)} }, offering, open),
		growthCaseFrom("decision.refund", func(h *harness) Command { return RefundDecision{Decision: decision(h)} }, open),
		growthCaseOf("junk.mark", open, MarkJunk{Conversation: "c", Action: "a"}),
		growthCaseOf("junk.undo", open, MarkJunk{Conversation: "c"}, UndoJunk{"c"}),
		growthCaseFrom("decision.undo", func(h *harness) Command { return UndoDecision{Decision: decision(h)} },
			OpenConversation{ID: "c", Inbox: "firms", Contact: "p-r1"}, AssignConversation{Conversation: "c", Agent: "spare"}),
	}
}

func contactGrowthCases() []growthCase {
	owned := PutContactOwner{Contact: "p", Agent: "absent"}
	lead := AssignContact{Contact: "p", Team: "idle", KeepOpen: true, MintedID: "lead"}
	return []growthCase{
		growthCaseOf("contact.put", PutContact{ID: "p-r0", Name: "Renamed", Addresses: []string{"r0@firm0.example"}}),
		growthCaseOf("contact.owner_put", owned, PutContactOwner{Contact: "p", Agent: "spare"}),
		growthCaseOf("contact.owner_delete", owned, DeleteContactOwner{Contact: "p"}),
		growthCaseOf("contact.tag_put", PutContactTag{"p-r0", "vip"}),
		growthCaseOf("contact.tag_delete", PutContactTag{"p-r0", "vip"}, DeleteContactTag{"p-r0", "vip"}),
		growthCaseOf("contact.assign", lead),
		growthCaseOf("lead.work", lead, WorkLead{"lead"}),
		growthCaseOf("contact.merge", MergeContacts{Contact: "p-r0", From: "p-r1"}),
		growthCaseOf("contact.erase", owned, EraseContact{"p"}),
		growthCaseOf("contact.qualify", QualifyContact{"p"}),
		growthCaseOf("contact.follow", FollowContact{"p", "spare"}),
		growthCaseOf("contact.unfollow", FollowContact{"p", "spare"}, UnfollowContact{"p", "spare"}),
		growthCaseOf("account.put", PutAccount{ID: "new", Name: "New", Domains: []string{"new.example"}, Owner: "absent"}),
		growthCaseOf("account.put, another owner", numberedAccount(0, "spare")),
		growthCaseOf("account.delete", DeleteAccount{"firm0"}),
		growthCaseOf("account_settings.put", PutAccountSettings{Field: "firm"}).growsWith("waiting"), // any contact may be in another account
		growthCaseOf("numbering.put", PutNumbering{Region: "DE"}),
		growthCaseFrom("addresses.read", func(h *harness) Command {
			return ReadAddresses{Rules: 1, From: h.state.AddressNormalization.Next, Next: h.state.AddressNormalization.Next + 1}
		}),
	}
}

// A revision of a team lists its members, so every change of the configuration grows with them.
func teamGrowthCases() []growthCase {
	group := PutGroup{ID: "g", Name: "G", Members: []ListedAgent{{"novice"}}}
	listed := PutInbox{ID: "small", Name: "Small", Access: []RosterEntry{{Agent: "spare"}, {Agent: "novice"}}, Members: []RosterEntry{{Agent: "spare"}, {Agent: "novice"}},
		Assignment: InboxAssignment{Mode: "rotation", Team: "small"}}
	away, free := PutPresence{Agent: "novice", Status: "away"}, CloseConversation{"c-novice"}
	plan := func(h *harness) Command { return PutPresence{Agent: "novice", Status: "away", From: h.inAnHour()} }
	credit, skip := CreditTurns{Team: "t", Agent: "novice"}, SkipTurn{Team: "t", Agent: "novice"}
	berlin := store.TimeZone{Name: "Europe/Berlin", Offsets: berlin}
	return []growthCase{
		growthCaseOf("agent.put", free, agentWithAllSkills("novice", 1), PutAgent{ID: "novice", Name: "Novice", Skills: []string{"other"}}),
		growthCaseOf("agent.presence", free, away, PutPresence{Agent: "novice", Status: "available"}),
		growthCaseFrom("agent.presence, planned", plan),
		growthCaseFrom("agent.presence_plan_delete", func(h *harness) Command { h.mustApply(plan(h)); return DeletePlan{Agent: "novice"} }),
		growthCaseOf("presence.renew", PutPresence{Agent: "novice", Status: "available", LeaseSeconds: new(uint32(60))},
			RenewPresence{Agents: []store.AgentID{"novice"}}),
		growthCaseOf("agent.release", free, ReleaseAgent{Agent: "novice", To: toRequeue}),
		growthCaseOf("agent.delete", DeleteAgent{ID: "spare"}).growsWith("others"), // it looks for references
		growthCaseOf("agent.redistribute", PutContactOwner{Contact: "p", Agent: "spare"}, RedistributeAgent{Agent: "spare", ToTeam: "t"}),
		growthCaseOf("agent.wrap_up_end", PutTeam{ID: "small", Name: "Small", Members: []TeamMember{{Agent: "spare"}}, WrapUpSeconds: 60},
			AssignConversation{Conversation: "r0", Agent: "absent"}, CloseConversation{"r0"}, EndWrapUp{"absent"}),
		growthCaseOf("agent.preferences_put", PutPreferences{Agent: "novice"}),
		growthCaseFrom("notifications.read", func(h *harness) Command {
			return ReadNotifications{Agent: "novice", UpTo: h.state.LastDecision(h.conversation("c-novice")).String()}
		}),
		growthCaseOf("team.put", PutTeam{ID: "new", Name: "New", Members: []TeamMember{{Agent: "novice"}}}),
		growthCaseFrom("team.put, with a queue", func(h *harness) Command {
			row, _ := h.state.Teams.ByID("t")
			team := PutTeam{ID: "t", Name: "Renamed", Capacity: &CapacitySettings{Open: new(uint32(1))}}
			for _, m := range h.state.MembersOf(row.Handle) {
				team.Members = append(team.Members, TeamMember{Agent: h.state.Agents.IDOf(m.Agent)})
			}
			return team
		}, free).growsWith("members"),
		growthCaseOf("team.delete", PutTeam{ID: "new", Name: "New"}, DeleteTeam{"new"}).growsWith("others"),
		growthCaseOf("team.member_put", PutMember{Team: "t", Agent: "spare"}).growsWith("members"),
		growthCaseOf("team.member_delete", DeleteMember{Team: "t", Agent: "novice"}).growsWith("members"),
		growthCaseOf("team.zone_refresh", PutTeam{ID: "new", Name: "New", TimeZone: berlin.Name, Offsets: berlin.Offsets[:1]}, RefreshZone{"new", berlin}),
		growthCaseOf("rotation.resort", ResortRotation{"t"}).growsWith("members"),
		growthCaseOf("rotation.skip", skip),
		growthCaseOf("rotation.unskip", skip, UnskipTurn{"t", "novice"}),
		growthCaseOf("rotation.credit", credit),
		growthCaseOf("rotation.credit_cancel", credit, CancelCredits{"t", "novice"}),
		growthCaseOf("group.put", group),
		growthCaseOf("group.member_put", group, PutGroupMember{"g", "spare"}),
		growthCaseOf("group.member_delete", group, DeleteGroupMember{"g", "novice"}),
		growthCaseOf("group.delete", group, DeleteGroup{"g"}),
		growthCaseOf("inbox.put", free, listed),
		growthCaseOf("inbox.access_put", free, listed, PutInboxAccess{"small", "expert"}),
		growthCaseOf("inbox.access_delete", listed, DeleteInboxMember{"small", "novice"}, DeleteInboxAccess{Inbox: "small", Agent: "novice"}),
		growthCaseOf("inbox.member_put", listed, PutInboxAccess{"small", "expert"}, PutInboxMember{"small", "expert"}),
		growthCaseOf("inbox.member_delete", listed, DeleteInboxMember{"small", "novice"}),
		growthCaseOf("inbox.delete", DeleteInbox{"small"}),
		growthCaseOf("view.put", PutView{ID: "v", Name: "V", Filter: "status=open"}),
		growthCaseOf("view.delete", PutView{ID: "v", Name: "V", Filter: "status=open"}, DeleteView{"v"}),
		growthCaseFrom("changes.make", func(h *harness) Command { return MakeChanges{[]Change{NewChange(h.item(group))}} }),
	}
}

func ruleGrowthCases() []growthCase {
	rule := PutRule{ID: "r", Name: "R", RuleBody: store.RuleBody{On: store.Trigger{On: store.OnTagApplied, Tag: "vip"},
		Steps: []store.Step{{Webhook: &store.WebhookStep{URL: "https://crm.example/hook"}}}}}
	publish, tag := PublishRule{"r"}, PutTag{"queued", "vip"}
	run := func(h *harness) store.RuleRun { row, _ := store.First(h.state.Runs.All()); return row }
	hours := func(h *harness) Command { return officeSchedule(newHorizon(h.nowMs, 1), "early") }
	return []growthCase{
		growthCaseOf("rule.put", rule),
		growthCaseOf("rule.publish", rule, publish),
		growthCaseOf("rule.pause", rule, publish, PauseRule{"r"}),
		growthCaseOf("rule.resume", rule, publish, PauseRule{"r"}, ResumeRule{"r"}),
		growthCaseFrom("rule.rollback", func(h *harness) Command { row, _ := h.state.Rules.ByID("r"); return RollBackRule{"r", row.Revision} }, rule, publish),
		growthCaseOf("rule.delete", rule, publish, DeleteRule{"r"}),
		growthCaseOf("rules.order", rule, OrderRules{Rules: []store.RuleID{"r"}}),
		growthCaseOf("criteria.put", PutCriteria{}),
		growthCaseFrom("run.end", func(h *harness) Command { return EndRun{run(h).Handle} }, rule, publish, tag),
		growthCaseFrom("run.answer", func(h *harness) Command {
			return AnswerRun{WebhookTry: store.WebhookTry{Run: run(h).Handle, Call: run(h).Pending.FirstAttemptSeq, Try: run(h).Pending.Attempts}, OK: true, Status: 200}
		}, rule, publish, tag),
		growthCaseFrom("schedule.put", hours),
		growthCaseFrom("schedule.delete", func(h *harness) Command { h.mustApply(hours(h)); return DeleteSchedule{"office"} }),
		growthCaseFrom("schedule.extend", func(h *harness) Command {
			h.mustApply(hours(h))
			return ExtendSchedule{"office", h.state.Seq, newHorizon(h.nowMs+1000, 1)}
		}),
	}
}

func accessGrowthCases() []growthCase {
	secret := func(n byte) NewSecret { return NewSecret{Minted: store.SecretHash{n}} }
	start, token := StartAccess{NewSecret: secret(1)}, PutToken{ID: "k", Name: "K", Role: "admin", NewSecret: secret(2)}
	invite, join := InviteAgent{ID: "spare", NewSecret: secret(3)}, CreateJoinToken{"first", 2, 60, secret(4)}
	password := SetPassword{Link: store.SecretHash{3}, Password: "$argon2id$x", Address: 1, Minted: store.SecretHash{5}}
	signIn := SignIn{ID: "spare", Identity: store.Identity{Issuer: "https://id.example", Subject: "7"}, Minted: store.SecretHash{6}}
	return []growthCase{
		growthCaseOf("access.start", start),
		growthCaseOf("access.stop", start, StopAccess{}),
		growthCaseOf("access.settings_put", PutAccessSettings{RestrictSupervisors: new(true)}),
		growthCaseOf("token.put", token),
		growthCaseOf("token.exchange", token, ExchangeToken{ID: "k", NewSecret: secret(7)}),
		growthCaseOf("token.delete", token, DeleteToken{"k"}),
		growthCaseOf("token.note", token, NoteTokens{[]store.TokenID{"k"}}),
		growthCaseOf("join_token.create", join),
		growthCaseOf("join_token.revoke", join, RevokeJoinToken{"first"}),
		growthCaseOf("join_token.use", join, UseJoinToken{"n2", [32]byte{2}, store.SecretHash{4}}),
		growthCaseOf("agent.invite", invite),
		growthCaseOf("password.set", invite, password),
		growthCaseOf("password.reset_request", PutAgent{ID: "ana", Name: "Ana", Email: "ana@example.com"},
			PutAccessSettings{PasswordReset: new(true)}, inviteAnaWith(1), resetAnaWith(2)),
		growthCaseFrom("agent.address_prove", func(h *harness) Command {
			ana, _ := h.state.Agents.ByID("ana")
			return ProveAddress{Proof: h.state.AddressProofOf(&ana)}
		}, PutAgent{ID: "ana", Name: "Ana", Email: "ana@example.com"}),
		growthCaseFrom("password.change", func(h *harness) Command {
			return ChangePassword{Session: store.SecretHash{5}, Verified: h.state.Seq, Password: "$argon2id$y", TryMarks: TryMarks{1, 2}}
		}, invite, password),
		growthCaseOf("session.try", TrySignIn{TryMarks{1, 2}}),
		growthCaseOf("session.begin", signIn),
		growthCaseFrom("session.note", func(h *harness) Command {
			session, _ := store.First(h.state.Sessions.All())
			return NoteSessions{[]store.SessionID{store.SessionIDOf(session.Hash)}}
		}, signIn),
		growthCaseOf("agent.sign_out", signIn, SignOut{"spare"}),
		growthCaseOf("agent.identity_unlink", signIn, UnlinkIdentity{"spare"}),
		growthCaseOf("agent.identity_request", RequestIdentityLink{ID: "spare", Identity: store.Identity{Issuer: "i", Subject: "s"}}),
		growthCaseOf("agent.identity_approve", RequestIdentityLink{ID: "spare", Identity: store.Identity{Issuer: "i", Subject: "s"}},
			ApproveIdentityLink{"spare", "s"}),
		growthCaseOf("session.reject", signIn, RejectSignOn{ID: "spare", Identity: signIn.Identity, Reason: store.SignOnNotAdmitted}),
		growthCaseOf("agent.identity_dismiss", RejectSignOn{ID: "spare", Reason: store.SignOnNoRole}, DismissSignOnRejection{"spare"}),
		growthCaseOf("agent.identity_decline_email", SignIn{ID: "spare", IsRecorded: true, Email: "new@example.com", Minted: store.SecretHash{9}},
			DeclineIssuerEmail{"spare", "new@example.com"}),
	}
}

func connectorGrowthCases() []growthCase {
	desk := PutConnector{ID: "cw", Name: "Chatwoot", Kind: "chatwoot", Inbox: "idle", Settings: map[string]string{store.AssignmentsSetting: store.AssignmentsWrite}}
	link, customer := LinkConversation{"cw", "51", "", "queued"}, store.Sender{Address: "+15550111"}
	ticket := Ticket{Connector: "cw", Remote: "52", Inbox: "idle", Customer: []store.Sender{customer}, Status: store.TicketOpen, AtMs: 5, FirstID: "t52", MintedContact: "new", MintedID: "c"}
	failed := NoteFailedItem{Connector: "cw", Item: "ticket:51", Reason: "forbidden"}
	aside := NoteSetAside{Connector: "cw", Items: []store.SetAsideItem{{ID: "m", Reason: store.AsideBot, Customer: []store.Sender{customer}}}}
	calendar := PutCalendar{Agent: "novice", Zone: "UTC", Host: "calendar.example", Address: store.EncryptedSecret{1, 2}}
	teamCalendar := PutTeamCalendar{Team: "leave", Zone: "UTC", Host: "calendar.example", Address: store.EncryptedSecret{1, 2}}
	return []growthCase{
		growthCaseOf("connector.put", desk),
		growthCaseOf("connector.delete", desk, link, DeleteConnector{"cw"}),
		growthCaseOf("connector.note", desk, NoteConnectors{[]ConnectorNote{{ID: "cw"}}}),
		growthCaseFrom("connector.cursor_put", func(h *harness) Command {
			return PutPollCursor{Connector: "cw", Revision: h.state.Seq, Stream: "inbox", Position: "17"}
		}, desk),
		growthCaseOf("connector.item_note", desk, failed),
		growthCaseOf("connector.items_retry", desk, failed, RetryFailedItems{Connector: "cw"}),
		growthCaseOf("connector.items_dismiss", desk, failed, DismissFailedItems{Connector: "cw"}),
		growthCaseOf("set_aside.note", desk, aside),
		growthCaseFrom("set_aside.recover", func(h *harness) Command {
			inbox, _ := h.state.Inboxes.ByID("idle")
			aside.Items[0].Inbox = inbox.Handle
			h.mustApply(aside)
			return RecoverSetAside{"cw", "m", "new", "c"}
		}, desk),
		growthCaseOf("set_aside.sender_decide", desk, DecideOnSender{Connector: "cw", Address: customer.Address}),
		growthCaseOf("junk.follow_folder", desk,
			ReceiveMessage{Inbox: "idle", ID: "m", From: customer, MintedContact: "new", MintedID: "spam"},
			FollowJunkFolder{Connector: "cw", Conversation: "spam", Item: aside.Items[0]}),
		growthCaseOf("set_aside.review", desk, aside, ReviewSetAside{Connector: "cw"}),
		growthCaseOf("set_aside.erase", desk, aside, EraseSetAside{Address: customer.Address}),
		growthCaseOf("connector.secret_rotate", mailboxWithToken(1, "idle"), RotateConnectorSecret{"mail", "refresh_token", store.EncryptedSecret{1}, store.EncryptedSecret{2}}),
		growthCaseOf("contact.addresses_change", ChangeAddresses{[]AddressChange{{customer, store.Sender{Address: "DE.2"}}}}),
		growthCaseOf("conversation.link", desk, link),
		growthCaseOf("conversation.await", desk, AwaitConversation{"cw", "53", "", []store.Sender{customer}}),
		growthCaseOf("conversation.import", desk, ImportConversation{Connector: "cw", Remote: "54", From: customer, Distribute: true, MintedContact: "new", MintedID: "c"}),
		growthCaseOf("mirror.look", desk, link, LookAtDesk{Connector: "cw", Remote: "51", Assignee: "7"}),
		growthCaseOf("mirror.note", desk, link, NoteMirror{Connector: "cw", Conversation: "queued", RequestSeq: 1, RemoteKnown: true}),
		growthCaseOf("help_desk.note", desk, NoteHelpDesk{Connector: "cw", Listed: true, Agents: []store.DeskAgent{{ID: "7", Name: "Ann"}}}),
		growthCaseOf("help_desk.import", desk, ImportDesk{Connector: "cw"}),
		growthCaseOf("help_desk.import_stop", desk, ImportDesk{Connector: "cw"}, StopImport{Connector: "cw"}),
		growthCaseFrom("help_desk.import_note", func(h *harness) Command { return NoteImport{Connector: "cw", Run: h.state.Seq, Next: "2"} }, desk, ImportDesk{Connector: "cw"}),
		growthCaseOf("ticket.follow", desk, FollowTicket{Ticket: ticket}),
		growthCaseOf("ticket.message", desk, ReceiveTicketMessage{Ticket: ticket, ID: "m"}),
		growthCaseOf("presence.follow", desk, FollowAvailability{Connector: "cw", RemoteAgent: "7", Agent: "novice", Status: "away"}),
		growthCaseOf("reply.claim", ClaimReply{"queued", 5, ReleaseReply}),
		growthCaseOf("agent.calendar_put", calendar),
		growthCaseOf("agent.calendar_delete", calendar, DeleteCalendar{"novice"}),
		growthCaseOf("team.calendar_put", PutTeam{ID: "leave", Name: "L"}, teamCalendar),
		growthCaseOf("team.calendar_delete", PutTeam{ID: "leave", Name: "L"}, teamCalendar, DeleteTeamCalendar{"leave"}),
		growthCaseFrom("calendar.feed_note", func(h *harness) Command { return NoteFeed{Agent: "novice", SetMs: h.nowMs} }, calendar),
		growthCaseFrom("calendar.leave_note", func(h *harness) Command {
			return NoteLeave{[]AgentLeave{{"novice", []store.LeavePeriod{{FromMs: h.nowMs, UntilMs: h.nowMs + 60_000}}}}}
		}),
		growthCaseFrom("agent.calendar_note", func(h *harness) Command {
			return NoteCalendar{Agent: "novice", SetMs: h.nowMs, FromMs: h.nowMs, UntilMs: h.nowMs + 60_000}
		}, calendar),
	}
}

func clusterGrowthCases() []growthCase {
	secret := NewWebhookSecret{Given: store.EncryptedSecret{1}}
	hook := PutWebhook{ID: "w", Name: "W", URL: "https://crm.example/hook", NewWebhookSecret: secret}
	node := AnnounceNode{ID: "n2", HTTP: "127.0.0.1:4600", Cluster: "127.0.0.1:4601", Semantics: store.MaxFeatureLevel}
	return []growthCase{
		growthCaseOf("term.begin", BeginTerm{Node: "n1", Term: 2, ClusterID: "test"}),
		growthCaseOf("node.announce", node),
		growthCaseOf("node.forget", node, ForgetNode{"n2"}),
		growthCaseOf("concession.offer", OfferConcession{}),
		growthCaseOf("concession.commit", OfferConcession{}, CommitConcession{To: "b", OfferedUntilMs: 1 << 62, MaxWork: 1 << 62}),
		growthCaseOf("concession.withdraw", WithdrawConcession{"b"}),
		growthCaseOf("checkpoint.begin", BeginCheckpoint{}),
		growthCaseFrom("checkpoint.report", func(h *harness) Command { return ReportCheckpoint{Node: "n1", Index: h.state.Index, Hash: [32]byte{8}} }, BeginCheckpoint{}),
		growthCaseOf("semantics.raise", RaiseSemantics{To: store.MaxFeatureLevel}),
		growthCaseOf("outgoing.pause", PauseOutgoing{}),
		growthCaseOf("outgoing.resume", PauseOutgoing{}, ResumeOutgoing{}),
		growthCaseOf("public_url.put", PutPublicURL{"https://rondo.example.com"}),
		growthCaseOf("previous_name.retire", PutPublicURL{"https://a.example"}, PutPublicURL{}, RetirePreviousName{"a.example"}),
		growthCaseOf("previous_name.note", NotePreviousNameUse{"a.example"}),
		growthCaseOf("acme_storage.put", PutACMEStorage{Node: "n1", Lock: true}),
		growthCaseOf("hosts.put", PutHosts{[]string{"crm.example.com"}}),
		growthCaseOf("node_settings.note", NoteNodeSettings{store.NodeSettings{AdminHosts: "on"}}),
		growthCaseOf("primary_site.set", SetPrimarySite{}),
		growthCaseOf("regions.prefer", PreferRegions{[]string{"eu"}}),
		growthCaseOf("retention.put", PutRetention{ClosedDays: 30, Archive: ArchiveNone}),
		growthCaseFrom("retention.forget", func(h *harness) Command {
			c := h.conversation("queued")
			return ForgetArchived{[]ArchivedConversation{{Conversation: c.Handle, Revision: c.Revision}}}
		}, CloseConversation{"queued"}),
		growthCaseOf("history_retention.put", PutHistoryRetention{Days: 400}),
		growthCaseOf("inactive_retention.put", PutInactiveRetention{ConversationDays: 400, ContactDays: 400}),
		growthCaseOf("history.key_put", sampleSigningKey),
		growthCaseOf("history.checkpoint_put", sampleSigningKey, PutSignedCheckpoint{Checkpoint: "note", PublicKey: "key"}),
		growthCaseOf("limits.put", PutLimits{HistoryMiB: 512}),
		growthCaseOf("cluster.purge", RequestPurge{}),
		growthCaseOf("report_settings.put", PutReportSettings{new(true)}),
		growthCaseOf("webhook.put", hook),
		growthCaseOf("webhook.exchange", hook, ExchangeWebhookSecret{"w", nil, secret}),
		growthCaseOf("webhook.delete", hook, DeleteWebhook{"w"}),
		growthCaseOf("webhook.test", hook, TestWebhook{"w"}),
		growthCaseOf("webhook.resend", hook, ResendDeliveries{Webhook: "w"}),
		growthCaseOf("webhook.drop", hook, DropDeliveries{Webhook: "w", Waiting: true}),
		growthCaseFrom("webhook.report", func(h *harness) Command {
			row, _ := h.state.Webhooks.ByID("w")
			return ReportDeliveries{Webhooks: []DeliveryReport{{Webhook: row.Handle, Epoch: row.Epoch}}, Term: 1}
		}, hook),
	}
}

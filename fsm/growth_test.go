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

	"github.com/rondohq/rondo/fsm/btree"
	"github.com/rondohq/rondo/fsm/store"
)

// A growthSize is the size of a cluster in three respects, which grow separately.
type growthSize struct {
	waiting int // queued with varied skill levels, and as many reserved for an absent account owner
	members int // of each of the teams "t", which is full, and "idle"
	others  int // unrelated teams, inboxes, groups and agents, each
}

var usualSize = growthSize{waiting: 200, members: 50, others: 20}

// tenfold holds the usual size with each respect in turn ten times as large.
var tenfold = map[string]growthSize{
	"waiting": {10 * usualSize.waiting, usualSize.members, usualSize.others},
	"members": {usualSize.waiting, 10 * usualSize.members, usualSize.others},
	"others":  {usualSize.waiting, usualSize.members, 10 * usualSize.others},
}

// A growthCase is a command whose cost is measured.
type growthCase struct {
	name    string    // the command's, and after a comma what is special about the case
	grows   string    // the respects in which its job grows, so that its cost may grow in proportion
	setUp   []Command // applied first
	command func(l *harness) Command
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

// TestCommandCostIsIndependentOfClusterSize: at ten times the size, a command costs at most twice as much, or 15
// times if its job grows.
func TestCommandCostIsIndependentOfClusterSize(t *testing.T) {
	usual := newGrowthHarness(t, usualSize)
	for _, respect := range slices.Sorted(maps.Keys(tenfold)) {
		large := newGrowthHarness(t, tenfold[respect])
		for _, c := range growthCases() {
			factor := uint64(2)
			if strings.Contains(c.grows, respect) {
				factor = 15
			}
			c.compare(t, respect, usual, large, factor)
		}
	}
}

// TestCostAtLargeSizes: the commonest requests stay cheap at the limits of the product.
func TestCostAtLargeSizes(t *testing.T) {
	skipIfShort(t)
	few, many := newGrowthHarness(t, growthSize{100, 20, 1}), newGrowthHarness(t, growthSize{10_000, 20, 1})
	for _, c := range growthCases() {
		if !strings.Contains(c.grows, "waiting") {
			c.compare(t, "waiting", few, many, 3)
		}
	}
}

// BenchmarkGrowth times every case at the usual size and at ten times that. With -v, the tests above
// log the counts.
func BenchmarkGrowth(b *testing.B) {
	sizes := map[string]growthSize{"usual": usualSize, "100 waiting": {100, 20, 1}, "10000 waiting": {10_000, 20, 1}, "200 members": {10, 200, 1}, "2000 members": {10, 2000, 1}}
	for respect, size := range tenfold {
		sizes["tenfold "+respect] = size
	}
	for _, name := range slices.Sorted(maps.Keys(sizes)) {
		b.Run(name, func(b *testing.B) {
			base := newGrowthHarness(b, sizes[name])
			for _, c := range growthCases() {
				b.Run(c.name, func(b *testing.B) {
					l, item := c.prepare(b, base)
					for b.Loop() {
						b.StopTimer()
						run := l.fork(b)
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
	l := base.fork(t)
	for _, command := range c.setUp {
		l.applyToCompletion(l.item(command))
	}
	item := l.item(c.command(l))
	if item.Kind.Name() != c.kind() {
		t.Fatalf("the case sends %s", item.Kind.Name())
	}
	return l, item
}

func (c growthCase) measure(t *testing.T, base *harness) (spent cost) {
	l, item := c.prepare(t, base)
	l = l.fork(t) // so that every page is shared, as it is with the views of a running node
	defer countLookups[store.NumberKey](l.state.Conversations.Queues, &spent.lookups)()
	defer countLookups[store.TextKey](l.state.Conversations.Lines, &spent.lookups)()
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	l.applyToCompletion(item)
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

func (l *harness) fork(t testing.TB) *harness {
	return &harness{t: t, state: l.state.Clone(), nowMs: l.nowMs, keyCount: l.keyCount}
}

// applyToCompletion applies an item that must be accepted, and all the background work that it causes.
func (l *harness) applyToCompletion(item Item) {
	l.t.Helper()
	if rejection := l.apply(item)[0].Rejection; rejection != nil {
		l.t.Fatalf("%s was rejected: %s %v", item.Kind.Name(), rejection.Detail, rejection)
	}
	for due, some := l.state.NextDue(); some && due <= l.nowMs; due, some = l.state.NextDue() {
		l.apply()
	}
}

const growthSkills = 20

// agentWithAllSkills returns an agent who has every skill at a level.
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

// newGrowthHarness returns a cluster of a size. In team t, every member has one conversation and no free
// slot: "expert", who can take anything, has "c-expert", and "novice", who can take nothing that
// waits, has "c-novice". The queue ends with "queued". The agent "absent" owns the accounts.
func newGrowthHarness(t testing.TB, size growthSize) *harness {
	l, random := newHarness(t), rand.New(rand.NewPCG(1, 2))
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
	for i := range 30 { // so that requirements have no ring of their own left
		arrive(fmt.Sprint("turn", i), "idle", "gmail.com", variedSkills(random))
	}
	for i := range size.others {
		id := fmt.Sprint("other", i)
		commands = append(commands, PutTeam{ID: store.TeamID(id), Name: id}, rotationInbox(store.InboxID(id), store.TeamID(id)),
			PutGroup{ID: store.GroupID(id), Name: id}, PutAgent{ID: store.AgentID(id), Name: id})
	}
	l.mustApplyAll(commands)
	l.applyToCompletion(l.item(BeginCheckpoint{}))
	if q, _ := l.queue(); int(q.Waiting) != size.waiting+1 || l.state.Conversations.Reserved.Len() != size.waiting {
		t.Fatalf("%d are queued and %d reserved", q.Waiting, l.state.Conversations.Reserved.Len())
	}
	return l
}

func rotationInbox(id store.InboxID, team store.TeamID) PutInbox {
	return PutInbox{ID: id, Name: string(id), Assignment: InboxAssignment{Mode: "rotation", Team: team}}
}

func numberedAccount(i int, owner store.AgentID) PutAccount {
	return PutAccount{ID: store.AccountID(fmt.Sprint("firm", i)), Domains: []string{fmt.Sprintf("firm%d.example", i)}, Owner: owner}
}

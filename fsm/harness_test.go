package fsm

import (
	"bytes"
	"flag"
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"testing"

	"github.com/fxamacker/cbor/v2"
	"pgregory.net/rapid"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/scripts/tier"
)

// A harness is a state with a clock and fresh idempotency keys, for tests written as commands.
type harness struct {
	t        testing.TB
	state    *store.State
	nowMs    int64
	keyCount int
}

func newHarness(t testing.TB) *harness { return newHarnessAt(t, store.MaxFeatureLevel) }

// newHarnessAt starts a cluster at the given feature level.
func newHarnessAt(t testing.TB, level uint32) *harness {
	h := &harness{t: t, state: store.NewState(), nowMs: 1_800_000_000_000}
	h.state.FeatureLevel = level
	h.mustApply(BeginTerm{Node: "n1", Term: 1, ClusterID: "test"})
	return h
}

// item wraps a command in an item with a fresh idempotency key and a deadline in one minute.
func (h *harness) item(c Command) Item {
	h.keyCount++
	it := NewItem(c, "agent:x", "", store.IdempotencyKey{Source: store.KeyGenerated, Scope: "", Text: fmt.Sprint(h.keyCount)})
	it.NotAfterMs = h.nowMs + 60_000
	return it
}

// apply applies the items as the next entry.
func (h *harness) apply(items ...Item) []store.Outcome {
	h.t.Helper()
	outcomes, err := Apply(h.state, h.state.Index+1, Entry{Format: EntryFormat, MinFeatureLevel: 1, TimeMs: h.nowMs, Items: items})
	if err != nil {
		h.t.Fatal(err)
	}
	return outcomes
}

// mustApply applies one entry and fails if any command is rejected.
func (h *harness) mustApply(commands ...Command) []store.Outcome {
	h.t.Helper()
	var items []Item
	for _, c := range commands {
		items = append(items, h.item(c))
	}
	outcomes := h.apply(items...)
	for i, o := range outcomes {
		if o.Rejection != nil {
			h.t.Fatalf("%+v was refused: %s", commands[i], o.Rejection.Detail)
		}
	}
	return outcomes
}

// applyByAgent applies one command for an agent, and returns its outcome.
func (h *harness) applyByAgent(agent store.AgentID, c Command) store.Outcome {
	h.t.Helper()
	it := h.item(c)
	it.Principal = agentPrincipal + string(agent)
	return h.apply(it)[0]
}

// mustApplyByAgent is applyByAgent for commands that must be accepted.
func (h *harness) mustApplyByAgent(agent store.AgentID, commands ...Command) {
	h.t.Helper()
	for _, c := range commands {
		if r := h.applyByAgent(agent, c).Rejection; r != nil {
			h.t.Fatalf("%+v was rejected: %s", c, r.Detail)
		}
	}
}

// mustApplyAll is mustApply in as many entries as it takes.
func (h *harness) mustApplyAll(commands []Command) {
	h.t.Helper()
	for chunk := range slices.Chunk(commands, MaxEntryItems) {
		h.mustApply(chunk...)
	}
}

// expireKeys advances the clock and applies entries until all generated idempotency keys are deleted.
func (h *harness) expireKeys() {
	h.t.Helper()
	h.nowMs += store.GeneratedKeyLifetimeMs + 1
	for range h.state.Keys.Len()/StepsPerEntry + 1 {
		h.apply()
	}
	if n := h.state.Keys.Len(); n != 0 {
		h.t.Fatalf("%d keys are left after their lives", n)
	}
}

// mustReject applies one command that must be rejected, and must change nothing but the sequence number and
// the idempotency keys.
func (h *harness) mustReject(c Command) *store.Rejection {
	h.t.Helper()
	before := h.state.Clone()
	outcome := h.apply(h.item(c))[0]
	if outcome.Rejection == nil {
		h.t.Fatalf("%+v was accepted", c)
	}
	after := h.state.Clone()
	after.Keys, after.Seq, after.Index, after.NowMs = before.Keys, before.Seq, before.Index, before.NowMs
	if !bytes.Equal(snapshotBytes(h.t, before), snapshotBytes(h.t, after)) {
		h.t.Fatalf("%+v left a trace though it was refused", c)
	}
	return outcome.Rejection
}

func snapshotBytes(t testing.TB, s *store.State) []byte {
	t.Helper()
	var b bytes.Buffer
	if err := s.WriteSnapshot(&b); err != nil {
		t.Fatal(err)
	}
	return b.Bytes()
}

// lastRecords returns the records that the last entry wrote.
func (h *harness) lastRecords() []store.Record {
	return slices.Collect(h.state.Records.From(store.RecordID{Index: h.state.Index, N: 0}))
}

func (h *harness) conversation(id store.ConversationID) store.Conversation {
	h.t.Helper()
	c, ok := h.state.Conversations.ByID(id)
	if !ok {
		h.t.Fatalf("there is no conversation %s", id)
	}
	return c
}

// queue returns the queue of team "t".
func (h *harness) queue() (store.Queue, bool) {
	team, _ := h.state.Teams.ByID("t")
	return h.state.Queues.Get(team.Handle)
}

func agentID(i int) store.AgentID { return store.AgentID(fmt.Sprintf("a%04d", i)) }

func putAgent(i int) Command {
	return PutAgent{ID: agentID(i), Name: string(agentID(i)), SortKey: cbor.ByteString(agentID(i))}
}

// restoreAgent is putAgent for an id that may have been deleted.
func restoreAgent(i int) Command {
	put, _ := putAgent(i).(PutAgent)
	put.Restore = true
	return put
}

// setUpTeam puts agents a0000 and so on, a team "t" of all of them, an inbox "i" that
// it serves and a contact "p".
func (h *harness) setUpTeam(n int, rotation store.RotationSettings) {
	h.t.Helper()
	var commands []Command
	team := PutTeam{ID: "t", Name: "T", Rotation: &rotation}
	for i := range n {
		commands = append(commands, putAgent(i))
		team.Members = append(team.Members, TeamMember{Agent: agentID(i)})
	}
	h.mustApplyAll(append(commands, team,
		PutInbox{ID: "i", Name: "I", Assignment: InboxAssignment{Mode: "rotation", Team: "t"}},
		PutContact{ID: "p", Name: "P"}))
}

func openCommand(id string) Command {
	return OpenConversation{ID: store.ConversationID(id), Inbox: "i", Contact: "p"}
}

func setAvailable(i int) Command { return PutPresence{Agent: agentID(i), Status: "available"} }

// timerCount counts the timers, except those that expire notifications and former members.
func (h *harness) timerCount() (n int) {
	for timer := range h.state.Timers.All() {
		if timer.Kind != store.TimerNotices && timer.Kind != store.TimerFormerMember {
			n++
		}
	}
	return n
}

// dereferenceCommand returns the command that pointer points to.
func dereferenceCommand(pointer any) Command {
	return reflect.ValueOf(pointer).Elem().Interface().(Command)
}

// checkUntilCovered checks a property in one round, which is short below the tier All. That tier then adds rounds on fixed
// seeds, until missing reports no case that the draws have not covered. With few draws, no coverage is required.
func checkUntilCovered(t *testing.T, missing func() []string, property func(*rapid.T)) {
	t.Helper()
	draws := 0
	counted := func(t *rapid.T) {
		draws++
		property(t)
	}
	shortenRound(t)
	rapid.Check(t, counted)
	if tier.Current() < tier.All || underRace || draws < 20 {
		return
	}
	seed := flag.Lookup("rapid.seed").Value
	given := seed.String()
	defer func() { _ = seed.Set(given) }() // it was valid before
	for round := 0; round < 10 && !t.Failed() && len(missing()) > 0; round++ {
		fixed := strconv.Itoa(1 + round*1_000_000)
		if fixed == given {
			continue
		}
		if err := seed.Set(fixed); err != nil {
			t.Fatal(err)
		}
		rapid.Check(t, counted)
	}
	if left := missing(); len(left) > 0 && !t.Failed() {
		t.Errorf("after %d draws it has never met, or not often enough, and so proves nothing about: %q", draws, left)
	}
}

// shortenRound makes rapid draw less often in this test. The tier All and -rapid.checks keep their number.
func shortenRound(t *testing.T) {
	const factor = 4
	checks := flag.Lookup("rapid.checks")
	if tier.Current() == tier.All || checks.Value.String() != checks.DefValue {
		return
	}
	if err := checks.Value.Set(strconv.Itoa(store.Must(strconv.Atoi(checks.DefValue)) / factor)); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = checks.Value.Set(checks.DefValue) }) // it was valid before
}

// uncoveredCases returns a function that lists the names that met has not counted.
func uncoveredCases(met map[string]int, names ...string) func() []string {
	return func() (left []string) {
		for _, name := range names {
			if met[name] == 0 {
				left = append(left, name)
			}
		}
		return left
	}
}

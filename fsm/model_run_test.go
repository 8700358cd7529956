package fsm

import (
	"encoding/json"
	"fmt"
	"reflect"
	"slices"
	"testing"

	"github.com/fxamacker/cbor/v2"
	"pgregory.net/rapid"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/scripts/tier"
)

// TestStateAgainstModel sends random commands to the state machine and to the reference model in
// model_test.go. It compares the order and content of all decisions, every row and every counter, and checks
// the invariants in model_check_test.go after every entry.
func TestStateAgainstModel(t *testing.T) {
	tier.Require(t, tier.CI)
	met, steps := map[string]int{}, 120
	if underRace {
		steps = 12
	}
	missing := uncoveredCases(met, "rotation", "fallback", "claim", "manual", "unassign", "last_assignee", "no_one_available", "no_members",
		"outbound", "mode", "drain_allowance", "on allowance.due", "on team.changed", "on queue.resumed", "queue.alert",
		"cursor carried", "replayed", "least_open", "excluded", "requirement", "busier", "on fallback.due", "turn_refunded", "returned", "turn.refunded",
		"answered", "reopened_it", "no_language", "no_skill", "passed on", "on conversation.untagged", "rotation.resorted", "on agent.changed", "condition held", "condition failed", "forgotten")
	checkUntilCovered(t, missing, func(t *rapid.T) {
		w := newModelRun(t, met)
		for range drawUpTo(t, steps, "steps") {
			switch drawUpTo(t, 10, "action") {
			case 0, 1:
				w.tick(t)
			case 2:
				w.repeatItem(t)
			case 3:
				w.buildBacklog(t)
			case 4:
				w.sendWithPrecondition(t)
			default:
				w.drawEntry(t)
			}
		}
		w.checker.checkHashChain(t, w.state)
	})
	t.Log(met)
}

// A modelRequest is one item for the state machine. expect applies the same request to the model.
type modelRequest struct {
	item    Item
	request string // equal for a request and its retry
	expect  func(*model) string
	again   func() modelRequest // rebuilds the item, if a retry differs from resending the same bytes
}

// A storedOutcome is the outcome that a retry with the same idempotency key must get.
type storedOutcome struct {
	request   string
	expiresMs int64
	outcome   store.Outcome
}

type modelRun struct {
	t        *rapid.T
	state    *store.State
	model    *model
	nowMs    int64
	sent     []modelRequest
	keys     map[string]storedOutcome
	checker  *invariantChecker
	names    int                   // counter for idempotency keys and generated ids
	picks    []modelRefundableTurn // decisions that assigned a conversation
	coverage map[string]int        // how often something happened, over all runs
}

func newModelRun(t *rapid.T, met map[string]int) *modelRun {
	w := &modelRun{t: t, coverage: met, state: store.NewState(), model: &model{}, nowMs: 1_800_000_000_000, keys: map[string]storedOutcome{}, checker: newInvariantChecker()}
	w.state.FeatureLevel, w.state.Settings.Retention.ClosedDays = store.MaxFeatureLevel, MinClosedDays
	begin := w.newRequest(BeginTerm{Node: "n1", Term: 1, ClusterID: "test"}, func(*model) string { return outcomeCreated })
	entry := []modelRequest{begin}
	for i, id := range agentPool[:4] {
		name := namePool[i]
		entry = append(entry, w.agentRequest(id, name, languagePool[i], nil))
		if i == 0 {
			entry = append(entry, w.presenceRequest(id, "available"))
		}
	}
	for i, id := range contactPool[:3] {
		entry = append(entry, w.contactRequest(id, fmt.Sprint("+", i), ""))
	}
	members := []store.AgentID{agentPool[2], agentPool[0], agentPool[1]}
	rules := drawRules(t)
	other := drawRules(t)
	other.fallback = []modelFallbackStep{{to: "wait"}} // there is no other team yet
	rules.fallback = drawFrom(t, [][]modelFallbackStep{{{to: "wait"}}, {{to: "team", team: "t1", afterMs: drawFrom(t, []int64{0, 4000}, "after")}}}, "first fallback")
	entry = append(entry, w.teamRequest("t1", []store.AgentID{agentPool[3], agentPool[1]}, other), w.teamRequest("t0", members, rules),
		w.inboxRequest("i0", "rotation", "t0"), w.inboxRequest("i1", "rotation", "t0"))
	w.apply(t, 0, entry)
	return w
}

var (
	agentPool    = []store.AgentID{"a0", "a1", "a2", "a3", "a4"} // there is no a4 at first
	namePool     = []string{"Value 1", "anna", "Bert", "Anna", "carl"}
	teamPool     = []store.TeamID{"t0", "t0", "t0", "t1", "t2"}
	inboxPool    = []store.InboxID{"i0", "i0", "i1", "i2"}
	contactPool  = []store.ContactID{"p0", "p1", "p2", "p3"}
	statusPool   = []string{"available", "available", "away", "unavailable", "in_break"}
	stepPool     = []int64{-2000, 0, 0, 0, 1, 1, 1000, 1000, 4000, 4000, 10_000, 31_000, 60_000, 60_001, 3_600_000, 24 * 3_600_000, 8 * 24 * 3_600_000}
	fallbackPool = []string{"wait", "wait", "wait", "wait", "team", "team", "team_inbox", "agent"}
	languagePool = [][]string{{"es"}, nil, {"de", "es"}, {"de"}}
	tagPool      = []string{"spam", "spam", "vip"}
)

func drawFrom[T any](t *rapid.T, pool []T, label string) T {
	return pool[drawUpTo(t, len(pool)-1, label)]
}

// drawUpTo draws a number from 0 to limit uniformly. rapid's own draws prefer small numbers, which suits
// sizes but would starve some kinds of command.
func drawUpTo(t *rapid.T, limit int, label string) int {
	n := rapid.Uint64().Draw(t, label)
	n = (n ^ n>>33) * 0xff51afd7ed558ccd
	n = (n ^ n>>33) * 0xc4ceb9fe1a85ec53
	return int((n ^ n>>33) % uint64(limit+1))
}

func (w *modelRun) newRequest(c Command, expect func(*model) string) modelRequest {
	w.names++
	key := store.IdempotencyKey{Source: store.KeyGenerated, Scope: "", Text: fmt.Sprint(w.names)}
	switch m, message := c.(ReceiveMessage); {
	case message:
		key = store.IdempotencyKey{Source: store.KeyMessage, Scope: string(m.Inbox), Text: m.ID}
	case w.names%2 == 0:
		key = store.IdempotencyKey{Source: store.KeyClient, Scope: "agent:x", Text: fmt.Sprint(w.names)}
	}
	request, err := json.Marshal(c) // omits the ids that nodes generate
	if err != nil {
		w.t.Fatal(err)
	}
	return modelRequest{item: NewItem(c, "agent:x", "asserted", key), request: fmt.Sprintf("%T %s", c, request), expect: expect}
}

func (w *modelRun) agentRequest(id store.AgentID, name string, languages, skills []string) modelRequest {
	return w.newRequest(PutAgent{ID: id, Name: name, SortKey: cbor.ByteString(sortText(name)), Languages: languages, Skills: skills},
		func(d *model) string { return d.putAgent(string(id), name, languages, skills) })
}

func (w *modelRun) presenceRequest(id store.AgentID, status string) modelRequest {
	return w.newRequest(PutPresence{Agent: id, Status: status}, func(d *model) string { return d.putPresence(string(id), status) })
}

func (w *modelRun) contactRequest(id store.ContactID, address string, owner store.AgentID) modelRequest {
	return w.newRequest(PutContact{ID: id, Name: string(id), Addresses: []string{address}, Owner: owner},
		func(d *model) string { return d.putContact(string(id), address, string(owner)) })
}

func (w *modelRun) inboxRequest(id store.InboxID, mode string, team store.TeamID) modelRequest {
	return w.newRequest(PutInbox{ID: id, Name: string(id), Assignment: InboxAssignment{Mode: mode, Team: team}},
		func(d *model) string { return d.putInbox(string(id), mode, string(team)) })
}

func (w *modelRun) teamRequest(id store.TeamID, members []store.AgentID, rules modelSettings) modelRequest {
	c := PutTeam{ID: id, Name: "team", Rotation: &store.RotationSettings{
		Strategy: rules.strategy, Order: rules.order, AssignTo: rules.assignTo, Per: rules.per, OnReturn: rules.onReturn, ExcludeTags: rules.exclude,
		Fallback:             fallbackOf(rules.fallback),
		DrainBurst:           new(uint32(rules.burst)),
		DrainIntervalSeconds: new(uint32(rules.intervalMs / 1000)),
		AlertAfterSeconds:    new(uint32(rules.alertMs / 1000)),
	}}
	var names []string
	for _, m := range members {
		c.Members = append(c.Members, TeamMember{Agent: m, Weight: new(uint32(modelWeight(string(m))))})
		names = append(names, string(m))
	}
	return w.newRequest(c, func(d *model) string { return d.putTeam(string(id), "team", names, rules) })
}

// drawConversation draws a conversation id, usually of one that exists.
func (w *modelRun) drawConversation(t *rapid.T) store.ConversationID {
	ids := []string{"no-such"}
	for _, c := range w.model.conversations[max(0, len(w.model.conversations)-12):] {
		ids = append(ids, c.id)
	}
	return store.ConversationID(drawFrom(t, ids, "conversation"))
}

// draw returns one random command.
func (w *modelRun) draw(t *rapid.T) modelRequest {
	kinds := []func(*rapid.T) modelRequest{w.drawOpen, w.drawOpen, w.drawOpen, w.drawMessage, w.drawMessage, w.drawPresence, w.drawPresence, w.drawPresence,
		w.drawConfiguration, w.drawConfiguration, w.drawManualAction, w.drawManualAction, w.drawManualAction, w.drawManualAction}
	return kinds[drawUpTo(t, len(kinds)-1, "kind")](t)
}

func (w *modelRun) drawOpen(t *rapid.T) modelRequest {
	id := w.drawConversation(t)
	if drawUpTo(t, 9, "taken") > 0 {
		id = store.ConversationID(fmt.Sprint("c", w.names))
	}
	inbox, contact := drawFrom(t, inboxPool, "inbox"), drawFrom(t, contactPool, "contact")
	direction := drawFrom(t, []string{"inbound", "inbound", "inbound", "outbound"}, "direction")
	c := OpenConversation{ID: id, Inbox: inbox, Contact: contact, Direction: direction}
	var language, skill string
	if drawUpTo(t, 2, "restricted") == 0 {
		language, skill = drawFrom(t, []string{"es", "es", "de", ""}, "language"), drawFrom(t, []string{"", "", "vip"}, "skill")
		c.Requires = &store.Requirement{Language: language, Skill: skill}
	}
	if drawUpTo(t, 4, "tagged") == 0 {
		c.Tags = []string{drawFrom(t, tagPool, "tag")}
	}
	return w.newRequest(c, func(d *model) string {
		return d.open(string(id), string(inbox), string(contact), direction, language, skill, c.Tags)
	})
}

func (w *modelRun) drawMessage(t *rapid.T) modelRequest {
	inbox, address := drawFrom(t, inboxPool, "inbox"), fmt.Sprint("+", drawUpTo(t, 4, "address"))
	return w.messageRequest(inbox, address, fmt.Sprint("m", w.names))
}

// messageRequest returns a message from a channel. A retry, possibly through another node, generates new ids.
func (w *modelRun) messageRequest(inbox store.InboxID, address, id string) modelRequest {
	generated := fmt.Sprint(id, "-", w.names)
	s := w.newRequest(
		ReceiveMessage{Inbox: inbox, ID: id, From: store.Sender{Address: address}, MintedContact: store.ContactID("of-" + generated), MintedID: store.ConversationID(generated)},
		func(d *model) string { return d.receiveMessage(string(inbox), address, "of-"+generated, generated) })
	s.again = func() modelRequest { return w.messageRequest(inbox, address, id) }
	return s
}

func (w *modelRun) drawPresence(t *rapid.T) modelRequest {
	return w.presenceRequest(drawFrom(t, agentPool, "agent"), drawFrom(t, statusPool, "status"))
}

func (w *modelRun) drawConfiguration(t *rapid.T) modelRequest {
	agent, team := drawFrom(t, agentPool, "agent"), drawFrom(t, teamPool, "team")
	switch drawUpTo(t, 9, "configuration") {
	case 0:
		return w.drawAgent(t, agent)
	case 1, 2:
		return w.newRequest(PutMember{Team: team, Agent: agent, Weight: new(uint32(modelWeight(string(agent))))}, func(d *model) string { return d.putMember(string(team), string(agent)) })
	case 8, 9:
		return w.drawRingResort(t, team)
	case 3:
		return w.newRequest(DeleteMember{Team: team, Agent: agent}, func(d *model) string { return d.deleteMember(string(team), string(agent)) })
	case 4:
		if drawUpTo(t, 1, "manual") == 1 {
			return w.inboxRequest(drawFrom(t, inboxPool, "inbox"), "manual", drawFrom(t, []store.TeamID{"", team}, "team"))
		}
		return w.inboxRequest(drawFrom(t, inboxPool, "inbox"), "rotation", team)
	case 5:
		return w.contactRequest(drawFrom(t, contactPool, "contact"), fmt.Sprint("+", drawUpTo(t, 4, "address")), drawFrom(t, []store.AgentID{"", agent}, "owner"))
	default:
		members := rapid.SliceOfNDistinct(rapid.SampledFrom(agentPool), 0, 5, rapid.ID[store.AgentID]).Draw(t, "members")
		rules := drawRules(t)
		if old := w.model.team(string(team)); old != nil && drawUpTo(t, 1, "same rules") == 1 {
			rules = old.rules
		}
		return w.teamRequest(team, members, rules)
	}
}

// drawManualAction draws a manual action on a conversation.
func (w *modelRun) drawManualAction(t *rapid.T) modelRequest {
	id, agent := w.drawConversation(t), drawFrom(t, agentPool, "agent")
	switch drawUpTo(t, 14, "hand") {
	case 0:
		c, expected := AssignConversation{Conversation: id, Agent: agent}, (*string)(nil)
		if drawUpTo(t, 1, "expects") == 1 {
			who := drawFrom(t, append(agentPool[:3:3], ""), "expected")
			c.IfAssignee, expected = ExpectedAssignee{Set: true, Agent: who}, new(string(who))
		}
		return w.newRequest(c, func(d *model) string { return d.assign(string(id), string(agent), expected) })
	case 10:
		tag := drawFrom(t, tagPool, "tag")
		return w.newRequest(PutTag{id, tag}, func(d *model) string { return d.putTag(string(id), tag) })
	case 11, 14:
		return w.drawUntag(t, id)
	case 12, 13:
		if len(w.picks) == 0 {
			return w.newRequest(RefundDecision{Decision: "1.0"}, func(*model) string { return string(store.NotFound) })
		}
		p := drawFrom(t, w.picks[max(0, len(w.picks)-8):], "refund")
		return w.newRequest(RefundDecision{Decision: p.id}, func(d *model) string { return d.refund(p) })
	case 1:
		return w.newRequest(UnassignConversation{Conversation: id}, func(d *model) string { return d.unassign(string(id)) })
	case 2, 3:
		return w.newRequest(ClaimConversation{Conversation: id, Agent: agent}, func(d *model) string { return d.claim(string(id), string(agent)) })
	case 4:
		// By an agent, because the model does not know who is owed a reply. routingChecker.checkKeptPlace covers a supervisor's.
		return w.newRequest(RequeueConversation{Conversation: id}, func(d *model) string { return d.requeue(string(id)) }).asAgent(agentPool[0])
	case 5, 6, 7:
		return w.newRequest(CloseConversation{id}, func(d *model) string { return d.closeConversation(string(id)) })
	default:
		if drawUpTo(t, 1, "answers") == 0 {
			c := AddMessage{Conversation: id, ID: fmt.Sprint("answer", w.names), Direction: "outbound", MintedID: "never"}
			return w.newRequest(c, func(d *model) string { return d.addReply(string(id), string(agent)) }).asAgent(agent)
		}
		if drawUpTo(t, 1, "by a program") == 0 {
			agent = "x"
		}
		return w.newRequest(ReopenConversation{id}, func(d *model) string { return d.reopen(string(id), string(agent)) }).asAgent(agent)
	}
}

func (w *modelRun) drawEntry(t *rapid.T) {
	var entry []modelRequest
	for range 1 + drawUpTo(t, 3, "items") {
		entry = append(entry, w.draw(t))
	}
	w.apply(t, drawFrom(t, stepPool, "step"), entry)
}

// tick applies an empty entry at the next due time, as the leader does.
func (w *modelRun) tick(t *rapid.T) {
	due, ok := w.state.NextDueTime()
	if !ok {
		return
	}
	w.apply(t, max(0, due-w.nowMs), nil)
}

// repeatItem reuses an old idempotency key: with the same bytes, the same request or a different request.
func (w *modelRun) repeatItem(t *rapid.T) {
	again := drawFrom(t, w.sent, "again")
	step := drawFrom(t, stepPool, "step")
	switch drawUpTo(t, 2, "how") {
	case 0:
		if again.again != nil {
			again = again.again()
		}
		again.item.NotAfterMs = w.nowMs + step + 60_000
	case 1:
		other := w.draw(t)
		other.item.Key, again = again.item.Key, other
	}
	w.apply(t, step, []modelRequest{again})
}

// buildBacklog simulates a night: all agents leave, a queue fills, occasionally beyond one entry's step
// budget, and an agent returns.
func (w *modelRun) buildBacklog(t *rapid.T) {
	portion := 1 + drawUpTo(t, 4, "portion")
	if drawUpTo(t, 49, "rarely") == 0 && len(w.model.conversations) < 60 {
		portion = 160
	} else if drawUpTo(t, 4, "night") > 0 {
		return
	}
	var entry []modelRequest
	for _, id := range agentPool {
		entry = append(entry, w.presenceRequest(id, "away"))
	}
	inbox := drawFrom(t, inboxPool, "inbox")
	if drawUpTo(t, 3, "all wait") > 0 {
		rules := drawRules(t)
		rules.fallback, rules.assignTo = nil, "available"
		if portion > StepsPerEntry/2 {
			rules.burst = 0
		}
		entry = append(entry, w.teamRequest("t0", agentPool[:4], rules), w.inboxRequest(inbox, "rotation", "t0"))
	}
	w.apply(t, 0, entry)
	for range 2 {
		entry = nil
		for range portion {
			id, contact := fmt.Sprint("c", w.names), drawFrom(t, contactPool[:2], "contact")
			entry = append(entry, w.newRequest(OpenConversation{ID: store.ConversationID(id), Inbox: inbox, Contact: contact},
				func(d *model) string { return d.open(id, string(inbox), string(contact), "inbound", "", "", nil) }))
		}
		w.apply(t, 0, entry)
	}
	w.apply(t, 1000, []modelRequest{w.presenceRequest(drawFrom(t, agentPool, "returns"), "available"), w.drawOpen(t), w.drawOpen(t)})
}

// applyAndNoteWaitTimers tells the model which alert timers fire, because each takes a step and a sequence number.
func (w *modelRun) applyAndNoteWaitTimers(index uint64, e Entry) ([]store.Outcome, error) {
	handle := timers[store.TimerWaitAlert]
	defer func() { timers[store.TimerWaitAlert] = handle }()
	w.model.waitTimers = nil
	timers[store.TimerWaitAlert] = func(tx *Tx, timer store.Timer) {
		w.model.waitTimers = append(w.model.waitTimers, timer.DueMs)
		handle(tx, timer)
	}
	return Apply(w.state, index, e)
}

// apply applies one entry to the state machine and the model, and compares them.
func (w *modelRun) apply(t *rapid.T, stepMs int64, entry []modelRequest) {
	w.nowMs += stepMs
	e := Entry{Format: EntryFormat, MinFeatureLevel: 1, TimeMs: w.nowMs, Items: []Item{}}
	for i := range entry {
		if entry[i].item.NotAfterMs == 0 {
			entry[i].item.NotAfterMs = w.nowMs + 60_000
		}
		e.Items = append(e.Items, entry[i].item)
	}
	w.sent = append(w.sent, entry...)
	w.sent = w.sent[max(0, len(w.sent)-40):]
	decoded, err := DecodeEntry(EncodeEntry(e))
	if err != nil || !reflect.DeepEqual(decoded, e) {
		t.Fatalf("the codec changed an entry (%v):\n%+v\n%+v", err, decoded, e)
	}

	w.checker.beforeEntry(t, w.state)
	cursors := slices.Collect(w.state.Cursors.All())
	index := w.state.Index + 1
	w.model.notificationExpiries = notificationTimersDue(w.state, max(w.state.NowMs, w.nowMs))
	outcomes, err := w.applyAndNoteWaitTimers(index, e)
	if err != nil {
		t.Fatal(err)
	}
	w.model.beginEntry(w.nowMs)
	w.expireModelRows(t)
	for i, s := range entry {
		w.model.seq++
		if !w.model.exceededSteps {
			w.checkOutcome(t, s, outcomes[i])
			w.model.serveOwners("queue.resumed")
		}
	}
	w.model.endEntry()
	w.compare(t, index)
	w.countCoverage(index, cursors)
	w.checker.checkAfterEntry(t, w.state, index, e, w.model)
}

// isJudgedAgain reports whether an outcome is that of a message that lacked a permission or a resource.
func isJudgedAgain(key string, first store.Outcome) bool {
	correctable := []string{"not_signed_in", "not_permitted", "no_access", "not_found", "inbox_removed"}
	return store.KeySource(key[0]) == store.KeyMessage && slices.Contains(correctable, outcomeName(first))
}

// checkOutcome compares the outcome of one item with the model.
func (w *modelRun) checkOutcome(t *rapid.T, s modelRequest, got store.Outcome) {
	key := string(s.item.Key)
	if k, known := w.keys[key]; known && k.expiresMs >= w.model.nowMs && !isJudgedAgain(key, k.outcome) {
		want := k.outcome
		want.Replayed = true
		w.coverage["replayed"]++
		if k.request != s.request {
			want = store.Outcome{Seq: w.model.seq, Index: w.state.Index, Rejection: got.Rejection}
			if got.Rejection == nil || got.Rejection.Reason != store.KeyReused {
				t.Fatalf("another request under a key was answered with %+v", got)
			}
		}
		if !reflect.DeepEqual(got, want) {
			t.Fatalf("%s again:\ngot  %+v\nwant %+v", s.request, got, want)
		}
		return
	}
	want, seq := string(store.Expired), w.model.seq
	if w.model.nowMs <= s.item.NotAfterMs {
		want = s.expect(w.model)
		lifetimeMs := int64(24 * 3600 * 1000)
		if store.KeySource(key[0]) == store.KeyGenerated {
			lifetimeMs = 60_000
		}
		w.keys[key] = storedOutcome{s.request, w.model.nowMs + lifetimeMs, got}
	}
	if word := outcomeName(got); word != want || got.Seq != seq || got.Index != w.state.Index || got.Replayed {
		t.Fatalf("%s: got %s, %+v, want %s with seq %d", s.request, word, got, want, seq)
	}
	if c, ok := w.state.Conversations.Get(store.ConversationHandle(got.Subject.Handle)); ok && !got.Decision.IsZero() {
		rec, found := w.state.Records.ByID(got.Decision)
		if !found || rec.Decision == nil || rec.Conversation != c.Handle {
			t.Fatalf("%s: its decision %s is %+v", s.request, got.Decision, rec)
		}
	}
}

func outcomeName(o store.Outcome) string {
	switch {
	case o.Rejection != nil:
		return string(o.Rejection.Reason)
	case o.Created:
		return outcomeCreated
	default:
		return outcomeOK
	}
}

// compare compares the decisions of an entry and then every row.
func (w *modelRun) compare(t *rapid.T, index uint64) {
	if w.model.exceededSteps {
		t.Skip("a contact has more conversations than an entry has steps")
	}
	var decisions []string
	for rec := range w.state.Records.From(store.RecordID{Index: index, N: 0}) {
		if rec.Decision != nil {
			decisions = append(decisions, w.describe(rec))
		}
	}
	for i := range max(len(decisions), len(w.model.decisions)) {
		got, want := "nothing", "nothing"
		if i < len(decisions) {
			got = decisions[i]
		}
		if i < len(w.model.decisions) {
			want = w.model.decisions[i]
		}
		if got != want {
			t.Fatalf("decision %d of entry %d:\ngot  %s\nwant %s", i, index, got, want)
		}
	}
	if w.state.Seq != w.model.seq {
		t.Fatalf("Seq is %d after entry %d, want %d", w.state.Seq, index, w.model.seq)
	}
	if got, want := w.state.Conversations.Len(), len(w.model.conversations); got != want {
		t.Fatalf("%d conversations, want %d", got, want)
	}
	for _, c := range w.model.conversations {
		got, _ := w.state.Conversations.ByID(store.ConversationID(c.id))
		team, _ := w.state.Teams.Get(got.Assignment.Team)
		a := fmt.Sprintf("%v %s %s of %q", got.Status == store.StatusClosed, got.Assignment.State, w.agentName(got.Assignment.Assignee), team.ID)
		teamID := ""
		if c.team != nil {
			teamID = c.team.id
		}
		if b := fmt.Sprintf("%v %s %s of %q", c.closed, c.state, nameOfAgent(c.assignee), teamID); a != b {
			t.Fatalf("%s: got %s, want %s", c.id, a, b)
		}
	}
	for _, team := range w.model.teams {
		w.compareTeam(t, team)
	}
}

// expireModelRows deletes from the model the conversations that retention deleted before the entry's items,
// and checks that they were old enough.
func (w *modelRun) expireModelRows(t *rapid.T) {
	w.model.conversations = slices.DeleteFunc(w.model.conversations, func(c *modelConversation) bool {
		was, _ := w.checker.clone.Conversations.ByID(store.ConversationID(c.id))
		_, kept := w.state.Conversations.Get(was.Handle)
		if !kept && (!c.closed || c.closedMs+MinClosedDays*store.DayMs > w.state.NowMs) {
			t.Fatalf("%s was forgotten, closed %v at %d", c.id, c.closed, c.closedMs)
		}
		if !kept {
			w.coverage["forgotten"]++
		}
		return !kept
	})
}

func (w *modelRun) agentName(h store.AgentHandle) string {
	a, _ := w.state.Agents.Get(h)
	return string(a.ID)
}

func (w *modelRun) describe(rec store.Record) string {
	c, _ := w.state.ConversationIncludingDeleted(rec.Conversation)
	x := modelDecision{
		conversation: string(c.ID), kind: rec.Decision.Kind.String(), trigger: rec.Decision.Trigger.String(),
		before: w.agentName(rec.Decision.PreviousAssignee), assignee: w.agentName(rec.Decision.Assignee), cause: rec.Decision.Cause.String(),
		cursor: w.agentName(rec.Decision.CursorBefore), after: w.agentName(rec.Decision.CursorAfter), turn: rec.Decision.Turn,
		absent: slices.Contains(rec.Decision.Notes, store.AssigneeAbsent),
	}
	x.restriction = rec.Decision.Restriction
	if step := rec.Decision.FallbackStep; step != nil {
		x.step = fmt.Sprint(*step)
	}
	for _, n := range rec.Decision.Notes {
		if n == store.WentFirstRefunded || n == store.WentFirstReturned { // transcripts test the other notes
			x.note = n.String()
		}
	}
	for _, p := range rec.Decision.Skipped {
		x.skipped = append(x.skipped, fmt.Sprint(w.agentName(p.Agent), " ", p.Verdict))
	}
	return x.String()
}

// countCoverage counts what the entry at index led to.
func (w *modelRun) countCoverage(index uint64, before []store.Cursor) {
	turns := map[store.AgentHandle]bool{}
	for rec := range w.state.Records.From(store.RecordID{Index: index, N: 0}) {
		w.coverage[rec.Event.String()]++
		if d := rec.Decision; d != nil {
			w.recordRefundableTurn(rec)
			for _, n := range d.Notes {
				w.coverage[n.String()]++
			}
			if d.FallbackStep != nil && (d.Turn || d.Kind == store.DecidedWaiting) {
				w.coverage["passed on"]++
			}
			w.coverage[d.Kind.String()]++
			w.coverage[d.Cause.String()]++
			w.coverage["on "+d.Trigger.String()]++
			for _, p := range d.Skipped {
				w.coverage[p.Verdict.String()]++
			}
			turns[d.CursorAfter] = turns[d.CursorAfter] || d.Turn
		}
	}
	for _, old := range before {
		now, _ := w.state.Cursors.Get(store.CursorKey{Team: old.Team, Inbox: old.Inbox})
		if now.Agent != old.Agent && !turns[now.Agent] {
			w.coverage["cursor carried"]++
		}
	}
}

// recordRefundableTurn remembers an assignment, so that it can be refunded later.
func (w *modelRun) recordRefundableTurn(rec store.Record) {
	d := rec.Decision
	if d.Assignee == 0 {
		return
	}
	team, _ := w.state.Teams.Get(rec.Team)
	inbox, _ := w.state.Inboxes.Get(rec.Inbox)
	w.picks = append(w.picks, modelRefundableTurn{id: rec.ID.String(), team: string(team.ID), agent: w.agentName(d.Assignee),
		inbox: string(inbox.ID), restriction: d.Restriction, ms: rec.TimeMs, turn: d.Turn})
}

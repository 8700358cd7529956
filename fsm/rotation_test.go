package fsm

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/fxamacker/cbor/v2"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/rotation"
	"github.com/rondohq/rondo/scripts/tier"
)

func TestNewRingStartsWithLongestWait(t *testing.T) {
	setup := givenThree + teamTranscriptLine("t", "abc", "")
	for _, id := range []string{"x", "y", "z"} {
		setup += fmt.Sprintf(`> inbox.put {"id":%q,"name":"I","access":[{"agent":"a"},{"agent":"b"},{"agent":"c"}],"assignment":{"mode":"rotation","team":"t"}}`+"\n", id)
	}
	requireChangedAtLevel6(t, "access lists", setup+openTranscriptLine("x", "x", 0)+openTranscriptLine("y", "y", 0)+openTranscriptLine("z", "z", 0), "x:a y:a z:a", "x:a y:b z:c")
	requireChangedAtLevel6(t, "between unrestricted turns",
		setup+openTranscriptLine("c1", "t", 0)+openTranscriptLine("x", "x", 0)+openTranscriptLine("c2", "t", 0)+openTranscriptLine("c3", "t", 0)+openTranscriptLine("y", "y", 0)+openTranscriptLine("x2", "x", 0),
		"c1:a x:a c2:b c3:c y:a x2:b", "c1:a x:b c2:b c3:c y:a x2:c")
}

// newRegionHarness returns a harness with a team whose first three members cover 5 languages and 20
// regions. Each further member covers a random half of the regions.
func newRegionHarness(t *testing.T, random *rand.Rand, level uint32, settings store.RotationSettings, weights ...uint32) *harness {
	h := newHarness(t)
	h.state.FeatureLevel = level
	h.setUpTeam(len(weights), settings)
	for i := range weights {
		agent := PutAgent{ID: agentID(i), Name: "A", SortKey: cbor.ByteString(agentID(i)), Languages: []string{"l0", "l1", "l2", "l3", "l4"}}
		for n := range 20 {
			if i < 3 || random.IntN(2) == 0 {
				agent.Regions = append(agent.Regions, fmt.Sprint("r", n))
			}
		}
		h.mustApply(agent, setAvailable(i), PutMember{Team: "t", Agent: agent.ID, Weight: &weights[i]})
	}
	return h
}

// openInRegions opens and closes n conversations with random requirements. After each, it passes
// the turns of the first three members to check.
func (h *harness) openInRegions(random *rand.Rand, n int, check func(turns []int)) []int {
	turns := make([]int, 3)
	for range n {
		id := store.ConversationID(fmt.Sprint("c", h.keyCount))
		h.mustApply(OpenConversation{ID: id, Inbox: "i", Contact: "p",
			Requires: &store.Requirement{Language: fmt.Sprint("l", random.IntN(5)), Region: fmt.Sprint("r", random.IntN(20))}}, CloseConversation{id})
		agent, _ := h.state.Agents.Get(h.conversation(id).Assignment.Assignee)
		if i := slices.Index([]store.AgentID{agentID(0), agentID(1), agentID(2)}, agent.ID); i >= 0 {
			turns[i]++
		}
		check(turns)
	}
	return turns
}

// TestRequirementsDoNotBiasTheRotation checks the bound in guarantees.md after every turn.
func TestRequirementsDoNotBiasTheRotation(t *testing.T) {
	tier.Require(t, tier.CI)
	all := []store.RotationSettings{{}, {Order: "least_recently_assigned"}, {Per: "inbox"}, {Strategy: "least_open"}, {Strategy: "weighted"}}
	for seed := range uint64(4 * len(all)) {
		random, settings := rand.New(rand.NewPCG(tier.Seed()+seed, 0)), all[int(seed)%len(all)]
		h := newRegionHarness(t, random, 6, settings, slices.Repeat([]uint32{1}, 3+int(seed)/len(all)*2)...)
		h.openInRegions(random, 900, func(turns []int) {
			if slices.Max(turns)-slices.Min(turns) > store.MaxOwnRings+1 {
				t.Fatalf("seed %d, %+v: the turns are %v", seed, settings, turns)
			}
		})
	}
}

func TestRequirementsDoNotBiasWeights(t *testing.T) {
	weights := []uint32{5, 3, 1}
	for seed := range uint64(4) {
		random := rand.New(rand.NewPCG(tier.Seed()+seed, 0))
		newRegionHarness(t, random, 6, store.RotationSettings{Strategy: "weighted"}, weights...).openInRegions(random, 900, func(turns []int) {
			for i, w := range weights {
				if off := 9*turns[i] - int(w)*(turns[0]+turns[1]+turns[2]); max(off, -off) > 9*int(w)*(store.MaxOwnRings+1) {
					t.Fatalf("seed %d: the turns are %v", seed, turns)
				}
			}
		})
	}
}

func TestRequirementsBiasLevel5(t *testing.T) {
	random := rand.New(rand.NewPCG(tier.Seed(), 0))
	turns := newRegionHarness(t, random, 5, store.RotationSettings{}, 1, 1, 1).openInRegions(random, 900, func([]int) {})
	if turns[0] < 2*turns[2] {
		t.Errorf("the turns are %v, but level 5 starts every ring with the first member", turns)
	}
}

func TestSkipInSharedRing(t *testing.T) {
	random := rand.New(rand.NewPCG(tier.Seed(), 0))
	h := newRegionHarness(t, random, store.MaxFeatureLevel, store.RotationSettings{}, 1, 1, 1)
	h.openInRegions(random, 20, func([]int) {})
	turns := map[store.AgentHandle]int{}
	const skips, share = 27, 99
	for n := range 3*share - skips {
		if n%10 == 0 {
			h.mustApply(SkipTurn{Team: "t", Agent: agentID(1)})
		}
		id := store.ConversationID(fmt.Sprint("s", n))
		h.mustApply(OpenConversation{ID: id, Inbox: "i", Contact: "p", Requires: &store.Requirement{Language: "l0"}})
		turns[h.conversation(id).Assignment.Assignee]++
	}
	skipper, _ := h.state.Agents.ByID(agentID(1))
	if team, _ := h.state.Teams.ByID("t"); len(slices.Collect(h.state.Cursors.OfTeam(team.Handle))) != store.MaxOwnRings {
		t.Fatal("the team has room for another ring, so the turns were not taken in the shared one")
	}
	// The count can begin and end in the middle of a lap.
	if lost := share - turns[skipper.Handle]; lost < skips-1 || lost > skips+1 {
		t.Errorf("%d skips cost agent %d %d turns: %v", skips, skipper.Handle, lost, turns)
	}
}

func rotationLimitCases() []sizeLimitCase {
	tags := func(n int) (list []string) {
		for i := range n {
			list = append(list, fmt.Sprint("tag", i))
		}
		return list
	}
	chain := func(n int) *store.FallbackSettings {
		f := &store.FallbackSettings{To: "team_inbox"}
		for range n - 1 {
			f = &store.FallbackSettings{To: "wait", AfterSeconds: uint32Ptr(1), Then: f}
		}
		return f
	}
	beyond := "/rotation/fallback"
	for range store.MaxFallbackSteps {
		beyond += "/then"
	}
	return []sizeLimitCase{
		newSizeLimitCase("tags", store.MaxTags, func(n int) Command {
			return OpenConversation{ID: "c-tags", Inbox: "i", Contact: "p", Tags: tags(n)}
		}, "/tags", "too_many"),
		newSizeLimitCase("message tags", store.MaxTags, func(n int) Command {
			return ReceiveMessage{Inbox: "i", ID: "m-tags", From: store.Sender{Address: "+7"}, MintedContact: "p-7", MintedID: "m7", Tags: tags(n)}
		}, "/tags", "too_many"),
		newSizeLimitCase("excluded tags", store.MaxTags, func(n int) Command {
			return PutTeam{ID: "t-tags", Name: "T", Rotation: &store.RotationSettings{ExcludeTags: tags(n)}}
		}, "/rotation/exclude_tags", "too_many"),
		newSizeLimitCase("fallback steps", store.MaxFallbackSteps, func(n int) Command {
			return PutTeam{ID: "t-steps", Name: "T", Rotation: &store.RotationSettings{Fallback: chain(n)}}
		}, beyond, "too_many"),
	}
}

// TestTagLimitAppliesToSingleTags checks that the limit holds for tags added one at a time, and that a
// message with too many tags is accepted with as many as fit.
func TestTagLimitAppliesToSingleTags(t *testing.T) {
	h := newHarness(t)
	h.setUpTeam(1, store.RotationSettings{})
	from := store.Sender{Address: "+1"}
	h.mustApply(ReceiveMessage{Inbox: "i", ID: "m1", From: from, MintedContact: "q", MintedID: "c"})
	for i := range store.MaxTags - 1 {
		h.mustApply(PutTag{"c", fmt.Sprint("tag", i)})
	}
	h.mustApply(ReceiveMessage{Inbox: "i", ID: "m2", From: from, MintedContact: "q2", MintedID: "c2", Tags: []string{"x", "tag3", "y"}})
	if tags := h.conversation("c").Tags; len(tags) != store.MaxTags || tags[store.MaxTags-1] != "x" {
		t.Errorf("it has %d tags: %v", len(tags), tags)
	}
	if r := h.mustReject(PutTag{"c", "z"}); r.Reason != store.TooManyTags {
		t.Errorf("refused for %s", r.Reason)
	}
	h.mustApply(PutTag{"c", "tag3"}) // already has this tag
	h.mustApply(DeleteTag{"c", "x"}, PutTag{"c", "z"})
}

// TestRestrictionsOfARing checks that beyond the limit, only the least recently used restriction loses its
// cursor. The unrestricted cursor is kept, and other rings do not count towards the limit.
func TestRestrictionsOfARing(t *testing.T) {
	h := newHarness(t)
	h.state.FeatureLevel = 5 // later levels drop no cursor
	h.setUpTeam(1, store.RotationSettings{})
	var languages, regions []string
	for n := range 9 {
		languages, regions = append(languages, fmt.Sprint("l", n)), append(regions, fmt.Sprint("r", n))
	}
	h.mustApply(PutAgent{ID: agentID(0), Name: "A", SortKey: cbor.ByteString("a"), Languages: languages, Regions: regions}, setAvailable(0), openCommand("free"))
	use := func(n int) {
		h.mustApply(OpenConversation{ID: store.ConversationID(fmt.Sprint("c", h.keyCount)), Inbox: "i", Contact: "p",
			Requires: &store.Requirement{Language: languages[n/9], Region: regions[n%9]}})
	}
	kept := func() map[string]bool {
		team, _ := h.state.Teams.ByID("t")
		known := map[string]bool{}
		for cursor := range h.state.Cursors.OfTeam(team.Handle) {
			known[cursor.Restriction] = true
		}
		return known
	}
	for n := range store.MaxRestrictions {
		use(n)
	}
	if known := kept(); len(known) != store.MaxRestrictions+1 {
		t.Fatalf("%d cursors, want one each and the unrestricted one", len(known))
	}
	use(0) // now number 1 was used least recently
	use(store.MaxRestrictions)
	known := kept()
	if len(known) != store.MaxRestrictions+1 || !known[""] || !known["language=l0;region=r0"] || known["language=l0;region=r1"] || !known["language=l7;region=r1"] {
		t.Errorf("%d cursors: %v", len(known), known)
	}
}

// TestPendingRefundLimit checks that a team has a bounded number of pending refunds, and that using one makes
// room for another.
func TestPendingRefundLimit(t *testing.T) {
	tier.Require(t, tier.CI)
	testRefundLimit(t, 6, MaxRefunds+store.MaxMembers)
	testRefundLimit(t, 7, MaxRefunds)
}

func testRefundLimit(t *testing.T, level uint32, limit int) {
	h := newHarnessAt(t, level)
	h.setUpTeam(1, store.RotationSettings{})
	h.mustApply(setAvailable(0))
	var batch []Command
	for n := range limit + 1 {
		batch = append(batch, openCommand(fmt.Sprint("c", n)))
	}
	h.mustApplyAll(batch)
	batch = batch[:0]
	for rec := range h.state.Records.From(store.RecordID{}) {
		if rec.Decision != nil {
			batch = append(batch, RefundDecision{Decision: rec.ID.String(), Reason: fourByteRuneText(store.MaxReasonRunes)})
		}
	}
	last := batch[len(batch)-1]
	h.mustApplyAll(batch[:len(batch)-1])
	if r := h.mustReject(last); r.Reason != store.TooManyRefunds {
		t.Errorf("refused for %s", r.Reason)
	}
	if r := h.mustReject(RefundDecision{Decision: "1.0", Reason: fourByteRuneText(store.MaxReasonRunes + 1)}); len(r.Fields) != 1 || r.Fields[0].Pointer != "/reason" {
		t.Errorf("a long reason is refused for %s %+v", r.Reason, r.Fields)
	}
	h.mustApply(openCommand("takes-one"))
	h.mustApply(last)
}

func init() {
	samples = append(samples, SkipTurn{Team: "sales", Agent: "uk", Reason: "a long call"}, UnskipTurn{"sales", "uk"})
	laterRows["members, a skip"] = store.Member{Team: 1, Agent: 2, Skips: true}
}

// TestSkippedTurns checks that under every strategy and order a skipping member misses exactly one turn, and
// that the forecast predicts it.
func TestSkippedTurns(t *testing.T) {
	for name, settings := range map[string]store.RotationSettings{
		"round robin by name":   {},
		"round robin as listed": {Order: "list"},
		"least recent first":    {Order: "least_recently_assigned"},
		"least open":            {Strategy: "least_open"},
		"weighted":              {Strategy: "weighted"},
	} {
		t.Run(name, func(t *testing.T) {
			h := newHarness(t)
			h.setUpTeam(4, settings)
			h.mustApply(setAvailable(0), setAvailable(1), setAvailable(2), setAvailable(3))
			open := func(i int) store.AgentHandle {
				h.mustApply(openCommand(fmt.Sprint("c", i)))
				return h.conversation(store.ConversationID(fmt.Sprint("c", i))).Assignment.Assignee
			}
			open(0)
			team, _ := h.state.Teams.ByID("t")
			without := ForecastArrivals(h.state.Clone(), Arrival{Team: team.Handle}, 8).Agents
			skips := []store.AgentHandle{without[0], without[2]}
			for _, handle := range skips {
				agent, _ := h.state.Agents.Get(handle)
				h.mustApply(SkipTurn{Team: "t", Agent: agent.ID})
			}
			forecast := ForecastArrivals(h.state.Clone(), Arrival{Team: team.Handle}, 8).Agents
			if slices.Equal(forecast, without) || forecast[0] != without[1] {
				t.Errorf("the forecast is %v, and %v without skips of %v", forecast, without, skips)
			}
			for i, want := range forecast {
				if got := open(i + 1); got != want {
					t.Fatalf("turn %d went to %d, and the forecast was %v", i, got, forecast)
				}
			}
			if left := h.state.Members.Skipping.Len(); left != 0 {
				t.Errorf("%d skips are left after two laps", left)
			}
		})
	}
}

// newOverrideHarness returns a harness with two unavailable agents and the queued conversation c1, which has
// the policy override asks. The commands in before are applied first.
func newOverrideHarness(t *testing.T, asks store.PolicyOverride, before ...Command) *harness {
	h := newHarness(t)
	h.setUpTeam(2, store.RotationSettings{})
	h.mustApply(before...)
	h.mustApply(openCommand("c1"))
	c := h.conversation("c1")
	if c.Assignment.State != store.StateWaiting {
		t.Fatalf("c1 does not wait: %+v", c.Assignment)
	}
	c.HomeTeam, c.Constraints = c.Assignment.Team, &store.RuleConstraints{Team: c.Assignment.Team, Override: asks}
	h.state.Conversations.Put(c)
	return h
}

func (h *harness) wantAssignedTo(id store.ConversationID, i int) {
	h.t.Helper()
	if at := h.conversation(id).Assignment; at.Assignee != h.agentHandle(i) {
		h.t.Errorf("%s is %+v", id, at)
	}
}

var (
	notAway = store.PolicyOverride{AssignTo: 1 + uint8(rotation.AssignToNotAway)}
	anyone  = store.PolicyOverride{AssignTo: 1 + uint8(rotation.AssignToAnyone)}
	present = store.PolicyOverride{AssignTo: 1 + uint8(rotation.AssignToAvailable)}
)

func setAway(i int) Command { return PutPresence{Agent: agentID(i), Status: "away"} }

// TestPolicyOverrideServesQueue checks that an agent who is eligible only under a conversation's policy
// override gets it in the entry that makes them eligible.
func TestPolicyOverrideServesQueue(t *testing.T) {
	full := []Command{PutAgent{ID: agentID(0), Name: "A", Limits: &LimitSettings{Open: new(uint32(1))}}, setAvailable(0), openCommand("c0")}
	asTeam := func(c PutTeam) PutTeam {
		c.ID, c.Name, c.Members = "t", "T", []TeamMember{{Agent: agentID(0)}, {Agent: agentID(1)}}
		return c
	}
	for name, test := range map[string]struct {
		asks   store.PolicyOverride
		before []Command
		then   Command
		gets   int
	}{
		"in a break": {notAway, []Command{setAway(0), setAway(1)}, PutPresence{Agent: agentID(1), Status: "in_break"}, 1},
		"away":       {anyone, nil, PutPresence{Agent: agentID(1), Status: "away"}, 0},
		"joins away": {anyone, []Command{asTeam(PutTeam{}), DeleteMember{Team: "t", Agent: agentID(0)}, DeleteMember{Team: "t", Agent: agentID(1)}},
			PutMember{Team: "t", Agent: agentID(1)}, 1},
		"full":         {store.PolicyOverride{AnyLoad: true}, append(slices.Clone(full), setAway(0)), setAvailable(0), 0},
		"fewer again":  {store.PolicyOverride{FewerThan: 1}, full, CloseConversation{"c0"}, 0},
		"by another":   {store.PolicyOverride{FewerThan: 1}, full, AssignConversation{Conversation: "c0", Agent: agentID(1)}, 0},
		"there at all": {present, full, CloseConversation{"c0"}, 0},
	} {
		t.Run(name, func(t *testing.T) {
			h := newOverrideHarness(t, test.asks, test.before...)
			h.mustApply(test.then)
			h.wantAssignedTo("c1", test.gets)
			checkIndexes(t, h.state)
		})
	}
}

// TestPolicyOverrideLimitsOpenCount checks that FewerThan picks only an available agent with fewer open
// conversations, even if no limit is set, and does so as soon as there is one.
func TestPolicyOverrideLimitsOpenCount(t *testing.T) {
	h := newOverrideHarness(t, store.PolicyOverride{FewerThan: 2})
	h.mustApply(AssignConversation{Conversation: "c1", Agent: agentID(0)}, setAvailable(0), openCommand("c2"))
	c := h.conversation("c1")
	c.Handle, c.ID, c.Assignment, c.Latest, c.Opening, c.LastDecision = 900, "c3", store.Assignment{}, 0, 0, 0
	team, _ := h.state.Teams.ByID("t")
	ch := pickNext(h.state, team, &c)
	if ch.Found || ch.Passed[1].Verdict != rotation.AtCapacity {
		t.Fatalf("with two open ones the choice is %+v", ch.Turn)
	}
	h.mustApply(CloseConversation{"c2"})
	if ch = pickNext(h.state, team, &c); !ch.Found {
		t.Errorf("with one the choice is %+v", ch.Turn)
	}
}

// TestPolicyOverrideRequiresAvailability checks that in a team that assigns to anyone, a conversation that
// requires an available agent waits, while a later one without the override is assigned.
func TestPolicyOverrideRequiresAvailability(t *testing.T) {
	h := newOverrideHarness(t, present)
	h.mustApply(PutTeam{ID: "t", Name: "T", Members: []TeamMember{{Agent: agentID(0)}, {Agent: agentID(1)}}, Rotation: &store.RotationSettings{AssignTo: "anyone"}}, openCommand("c2"))
	if at := h.conversation("c1").Assignment; at.State != store.StateWaiting {
		t.Fatalf("c1 is %+v", at)
	}
	h.wantAssignedTo("c2", 0)
	h.mustApply(setAvailable(1))
	h.wantAssignedTo("c1", 1)
}

// TestPolicyOverrideSetsStrategy checks that one conversation can override any team strategy with any other,
// and that the cursor moves as in a normal rotation.
func TestPolicyOverrideSetsStrategy(t *testing.T) {
	for strategy, want := range map[store.Strategy]int{store.RoundRobin: 0, store.LeastOpen: 1, store.Weighted: 0} {
		for _, of := range store.StrategyNames {
			h := newHarness(t)
			h.setUpTeam(2, store.RotationSettings{Strategy: of})
			h.mustApply(setAvailable(1), openCommand("c0"), setAvailable(0))
			h.mustApply(AssignConversation{Conversation: "c0", Agent: agentID(0)})
			team, _ := h.state.Teams.ByID("t")
			c := h.conversation("c0")
			c.HomeTeam, c.Constraints = team.Handle, &store.RuleConstraints{Team: team.Handle, Override: store.PolicyOverride{Strategy: 1 + uint8(strategy)}}
			ch := pickNext(h.state, team, &c)
			if !ch.Found || store.AgentHandle(ch.Next.Agent) != h.agentHandle(want) || ch.cursor.Agent != h.agentHandle(1) || ch.cursor.Restriction != "" {
				t.Errorf("%s in a team of %s chose %+v", strategy, of, ch)
			}
		}
	}
}

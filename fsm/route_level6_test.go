package fsm

import (
	"cmp"
	"fmt"
	"strings"
	"testing"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/scripts/tier"
)

// requireChangedAtLevel6 runs a transcript at feature levels 5 and 6, and compares the final state
// of all conversations, in the form "c1:ana c2:waiting", with before and after.
func requireChangedAtLevel6(t *testing.T, name, transcript, before, after string) {
	t.Helper()
	requireChangedAtLevel(t, 6, name, transcript, before, after)
}

// requireChangedAtLevel is requireChangedAtLevel6 for a change at any feature level.
func requireChangedAtLevel(t *testing.T, changedAt uint32, name, transcript, before, after string) {
	t.Helper()
	for i, want := range []string{before, after} {
		level := changedAt - 1 + uint32(i)
		t.Run(fmt.Sprint(name, " at level ", level), func(t *testing.T) {
			s := newTranscriptRunner(t)
			s.state.FeatureLevel, s.replica.FeatureLevel = level, level
			out := s.replay(transcript)
			var got []string
			for c := range s.state.Conversations.All() {
				agent, _ := s.state.Agents.Get(cmp.Or(c.Assignment.Assignee, c.Assignment.Offered))
				id, _, _ := strings.Cut(string(c.ID), "-") // leads have generated ids
				got = append(got, id+":"+cmp.Or(string(agent.ID), c.Assignment.State.String(), c.Status.String()))
			}
			if all := strings.Join(got, " "); all != want || strings.Contains(out, "rejected") {
				t.Errorf("got %q, want %q\n%s", all, want, out)
			}
		})
	}
}

// Transcript fragments.
const (
	givenThree = "given agents A, B, C available\nand a contact P\nand a contact Q\n"
	limitOfA   = `> agent.put {"id":"a","name":"A","limits":{"open":1}}` + "\n"
)

// teamTranscriptLine returns the lines that create a team of the agents in members, such as "ab", and an
// inbox with the same id that routes to it. settings are further JSON fields of the team.
func teamTranscriptLine(id, members, settings string) string {
	var list []string
	for _, m := range members {
		list = append(list, fmt.Sprintf(`{"agent":"%c"}`, m))
	}
	return fmt.Sprintf(`> team.put {"id":%q,"name":"T","members":[%s]%s}`+"\n", id, strings.Join(list, ","), settings) + inboxTranscriptLine(id, id, "")
}

// inboxTranscriptLine returns the line that puts an inbox. settings are further fields of its assignment.
func inboxTranscriptLine(id, team, settings string) string {
	return fmt.Sprintf(`> inbox.put {"id":%q,"name":"I","assignment":{"mode":"rotation","team":%q%s}}`+"\n", id, team, settings)
}

func openTranscriptLine(id, inbox string, priority int) string {
	return fmt.Sprintf(`> conversation.open {"id":%q,"inbox":%q,"contact":"p","priority":%d}`+"\n", id, inbox, priority)
}

func statusTranscriptLine(agent, status string) string {
	return fmt.Sprintf(`> agent.presence {"agent":%q,"status":%q}`+"\n", agent, status)
}

// conversationCommandLine returns the line for a command that takes only a conversation.
func conversationCommandLine(command, id string) string {
	return fmt.Sprintf(`> %s {"conversation":%q}`+"\n", command, id)
}

func TestOrderAcrossTeams(t *testing.T) {
	tier.Require(t, tier.CI)
	const limit = `> agent.put {"id":"a","name":"A","limits":{"open":2}}` + "\n"
	away, back := givenThree+statusTranscriptLine("a", "away"), statusTranscriptLine("a", "available")
	two := func(settings string) string {
		return teamTranscriptLine("t", "a", settings) + teamTranscriptLine("u", "a", settings)
	}
	queued := openTranscriptLine("high", "t", 9) + openTranscriptLine("mid", "u", 8) + openTranscriptLine("low", "t", 0)
	const before, after = "high:a mid:waiting low:a", "high:a mid:a low:waiting"

	requireChangedAtLevel6(t, "return", away+limit+two("")+queued+back, before, after)
	requireChangedAtLevel6(t, "age", away+limit+two("")+openTranscriptLine("high", "t", 0)+openTranscriptLine("mid", "u", 0)+openTranscriptLine("low", "t", 0)+back, before, after)
	requireChangedAtLevel6(t, "dwell", away+limit+two(`,"dwell_seconds":5`)+queued+back+"+6s\n", before, after)
	requireChangedAtLevel6(t, "drain interval", away+`> agent.put {"id":"a","name":"A","limits":{"open":3}}`+"\n"+two(`,"rotation":{"drain_burst":1}`)+
		queued+openTranscriptLine("next", "u", 7)+back+"+61s\n", "high:a mid:a low:a next:waiting", "high:a mid:a low:waiting next:a")
	requireChangedAtLevel6(t, "offers", away+two(`,"rotation":{"offer_seconds":30}`)+openTranscriptLine("low", "t", 0)+openTranscriptLine("high", "u", 9)+back,
		"low:a high:waiting", "low:waiting high:a")
	requireChangedAtLevel6(t, "group", givenThree+limit+`> group.put {"id":"g","name":"G"}
> team.put {"id":"t","name":"T","members":[{"group":"g"}]}
> team.put {"id":"u","name":"U","members":[{"group":"g"}]}
`+inboxTranscriptLine("t", "t", "")+inboxTranscriptLine("u", "u", "")+queued+`> group.put {"id":"g","name":"G","members":[{"agent":"a"}]}`, before, after)
	requireChangedAtLevel6(t, "reserved", away+limit+teamTranscriptLine("t", "a", "")+inboxTranscriptLine("u", "t", `,"when_owner_absent":"wait"`)+`> contact.put {"id":"q","name":"Q","owner":"a"}
> conversation.open {"id":"old","inbox":"u","contact":"q"}
> conversation.open {"id":"urgent","inbox":"u","contact":"q","priority":9}
`+openTranscriptLine("mid", "t", 8)+openTranscriptLine("low", "t", 0)+back, "old:manual urgent:manual mid:a low:a", "old:manual urgent:a mid:a low:waiting")
}

const rateOfOne = `,"rate":{"limit":1,"window_seconds":3600}`

func TestLeadsCountAgainstRate(t *testing.T) {
	requireChangedAtLevel6(t, "leads", givenThree+teamTranscriptLine("t", "a", rateOfOne)+`> contact.assign {"contact":"p","team":"t"}
> contact.assign {"contact":"q","team":"t"}`, "lead:a lead:a", "lead:a lead:waiting")
}

func TestRateHoldsForAbsentAgents(t *testing.T) {
	away, both := givenThree+statusTranscriptLine("a", "away"), openTranscriptLine("c1", "t", 0)+openTranscriptLine("c2", "t", 0)
	requireChangedAtLevel6(t, "fallback", away+teamTranscriptLine("t", "a", rateOfOne+`,"rotation":{"fallback":{"to":"agent","agent":"a"}}`)+both, "c1:a c2:a", "c1:a c2:waiting")
	requireChangedAtLevel6(t, "owner", away+teamTranscriptLine("t", "a", rateOfOne)+inboxTranscriptLine("t", "t", `,"when_owner_absent":"keep"`)+
		`> contact.put {"id":"p","name":"P","owner":"a"}`+"\n"+both, "c1:a c2:a", "c1:a c2:manual")
}

func TestRulesRespectLimits(t *testing.T) {
	rule := func(assign string) string {
		return `! r {"on":{"on":"conversation_opened"},"steps":[{"assign":` + assign + "}]}\n" + openTranscriptLine("c1", "t", 0) + openTranscriptLine("c2", "t", 0)
	}
	requireChangedAtLevel6(t, "capacity", givenThree+limitOfA+teamTranscriptLine("t", "b", "")+rule(`{"agent":"a","otherwise":[{"assign":{"agent":"c"}}]}`), "c1:a c2:a", "c1:a c2:c")
	requireChangedAtLevel6(t, "rate", givenThree+teamTranscriptLine("t", "ab", rateOfOne)+rule(`{"agent":"a"}`), "c1:a c2:a", "c1:a c2:b")
	requireChangedAtLevel6(t, "switched off", givenThree+limitOfA+teamTranscriptLine("t", "b", `,"rotation":{"respect_capacity":false}`)+rule(`{"agent":"a"}`), "c1:a c2:a", "c1:a c2:a")
}

func TestDeputyRespectsLimitsOfCurrentTeam(t *testing.T) {
	requireChangedAtLevel6(t, "fallback", givenThree+`> agent.presence {"agent":"a","status":"away","deputy":"b"}`+"\n"+
		teamTranscriptLine("u", "a", `,"capacity":{"open":1},"rotation":{"fallback":{"to":"agent","agent":"a"}}`)+
		teamTranscriptLine("t", "a", `,"rotation":{"fallback":{"to":"team","team":"u"}}`)+openTranscriptLine("c1", "t", 0)+openTranscriptLine("c2", "t", 0), "c1:b c2:b", "c1:b c2:a")
}

func TestMovesRespectCapacity(t *testing.T) {
	setup := givenThree + teamTranscriptLine("t", "a", "") + teamTranscriptLine("u", "ab", `,"capacity":{"open":1}`) + openTranscriptLine("c1", "u", 0) + openTranscriptLine("c2", "t", 0)
	requireChangedAtLevel6(t, "transfer", setup+`> conversation.transfer {"conversation":"c2","team":"u"}`, "c1:a c2:a", "c1:a c2:b")
	requireChangedAtLevel6(t, "inbox", setup+`! r {"on":{"on":"tag_applied"},"steps":[{"move":{"inbox":"u"}}]}
> conversation.tag_put {"conversation":"c2","tag":"x"}`, "c1:a c2:a", "c1:a c2:b")
}

func TestNewOwnerRespectsCapacity(t *testing.T) {
	setup := givenThree + limitOfA + teamTranscriptLine("t", "b", "") + teamTranscriptLine("u", "a", "") + openTranscriptLine("c1", "t", 0) + openTranscriptLine("c2", "t", 0)
	requireChangedAtLevel6(t, "lead", setup+`> contact.assign {"contact":"p","team":"u"}`, "c1:a c2:a lead:a", "c1:a c2:b lead:a")
	requireChangedAtLevel6(t, "merge", setup+`> contact.put {"id":"q","name":"Q","owner":"a"}
> contact.merge {"contact":"q","from":"p"}`, "c1:a c2:a", "c1:a c2:b")
	requireChangedAtLevel6(t, "manual", setup+`> contact.put {"id":"p","name":"P","owner":"a"}`, "c1:a c2:a", "c1:a c2:a")
}

func TestRefundReturnsRateAllowance(t *testing.T) {
	setup := givenThree + teamTranscriptLine("t", "a", rateOfOne)
	both := setup + openTranscriptLine("c1", "t", 0) + openTranscriptLine("c2", "t", 0) + openTranscriptLine("c3", "t", 0)
	requireChangedAtLevel6(t, "refund", both+`> decision.refund {"decision":"5.0"}`, "c1:a c2:waiting c3:waiting", "c1:a c2:a c3:waiting")
	requireChangedAtLevel6(t, "undo", both+`> decision.undo {"decision":"5.0"}`, "c1:held c2:waiting c3:waiting", "c1:held c2:a c3:waiting")
	requireChangedAtLevel6(t, "undo does not repeat the decision", setup+statusTranscriptLine("a", "away")+openTranscriptLine("c1", "t", 0)+statusTranscriptLine("a", "available")+
		`> decision.undo {"decision":"7.1"}`, "c1:waiting", "c1:held")
}

func TestRequeueAvoidsPreviousAssignee(t *testing.T) {
	tier.Require(t, tier.CI)
	both := openTranscriptLine("c1", "t", 0) + openTranscriptLine("c2", "t", 0)
	setup, requeue := givenThree+teamTranscriptLine("t", "ab", "")+both, conversationCommandLine("conversation.requeue", "c1")
	const before, after = "c1:a c2:b", "c1:b c2:b"

	requireChangedAtLevel6(t, "requeue", setup+requeue, before, after)
	requireChangedAtLevel6(t, "no one else", setup+statusTranscriptLine("b", "away")+requeue, before, before)
	requireChangedAtLevel6(t, "refunded", setup+`> decision.refund {"decision":"5.0"}`+"\n"+requeue, before, after)
	requireChangedAtLevel6(t, "held first", setup+conversationCommandLine("conversation.unassign", "c1")+requeue, before, after)
	requireChangedAtLevel6(t, "queued first", setup+statusTranscriptLine("a", "away")+statusTranscriptLine("b", "away")+requeue+teamTranscriptLine("t", "ab", `,"rotation":{"assign_to":"anyone"}`), before, after)
	requireChangedAtLevel6(t, "least open", givenThree+teamTranscriptLine("t", "ab", `,"rotation":{"strategy":"least_open"}`)+both+requeue, before, after)
	requireChangedAtLevel6(t, "offers", setup+teamTranscriptLine("t", "ab", `,"rotation":{"offer_seconds":30}`)+requeue, before, after)
	requireChangedAtLevel6(t, "rule", setup+teamTranscriptLine("u", "ab", "")+`! r {"on":{"on":"tag_applied"},"steps":[{"assign":{"team":"u"}}]}
> conversation.tag_put {"conversation":"c1","tag":"x"}`, before, after)
	requireChangedAtLevel6(t, "transfer and fallback", setup+teamTranscriptLine("u", "", `,"rotation":{"fallback":{"to":"team","team":"t"}}`)+
		`> conversation.transfer {"conversation":"c1","team":"u"}`, before, after)
	requireChangedAtLevel6(t, "escalation", givenThree+teamTranscriptLine("u", "ab", "")+
		teamTranscriptLine("t", "a", `,"escalations":[{"when":"no_acceptance","after_seconds":5,"do":"team","team":"u"}]`)+openTranscriptLine("c1", "t", 0)+"+6s", "c1:a", "c1:b")
	requireChangedAtLevel6(t, "deputy of the default assignee", givenThree+teamTranscriptLine("t", "b", "")+openTranscriptLine("c1", "t", 0)+`> agent.presence {"agent":"a","status":"away","deputy":"b"}
> inbox.put {"id":"t","name":"I","assignment":{"mode":"default_assignee","agent":"a"}}
> agent.release {"agent":"b","to":"requeue"}
`+`& agent.presence {"agent":"b","status":"available"}`, "c1:b", "c1:manual")
}

func TestMergeLeavesOneLead(t *testing.T) {
	requireChangedAtLevel6(t, "two leads", givenThree+statusTranscriptLine("a", "away")+teamTranscriptLine("t", "a", "")+`> contact.assign {"contact":"q","team":"t"}
> contact.assign {"contact":"p","team":"t"}
> contact.merge {"contact":"p","from":"q"}
`+statusTranscriptLine("a", "available"), "lead:a lead:a", "lead:a lead:closed")
}

func TestBlockingClosesWaitingWork(t *testing.T) {
	setup := givenThree + teamTranscriptLine("t", "a", "") + openTranscriptLine("c1", "t", 0) + statusTranscriptLine("a", "away") + openTranscriptLine("c2", "t", 0) +
		`> contact.assign {"contact":"p","team":"t"}` + "\n"
	back := "\n" + statusTranscriptLine("a", "available")
	const before, after = "c1:a c2:a lead:a", "c1:a c2:closed lead:closed"
	requireChangedAtLevel6(t, "block", setup+`> contact.put {"id":"p","name":"P","blocked":true}`+back, before, after)
	requireChangedAtLevel6(t, "merge", setup+`> contact.put {"id":"q","name":"Q","blocked":true}
> contact.merge {"contact":"p","from":"q"}`+back, before, after)
}

func TestQueuedWorkFollowsNewOwner(t *testing.T) {
	setup := "given agents A, B unavailable\nand a contact P\nand a contact Q\n" + teamTranscriptLine("t", "ab", "")
	const lead = `> contact.assign {"contact":"p","team":"t"}` + "\n"
	rest := `> conversation.open {"id":"c2","inbox":"t","contact":"q"}
> team.put {"id":"t","name":"T","members":[{"agent":"a"},{"agent":"b"}],"rotation":{"assign_to":"anyone"}}`
	requireChangedAtLevel6(t, "conversation", setup+lead+openTranscriptLine("c1", "t", 0)+rest, "lead:a c1:a c2:a", "lead:a c1:a c2:b")
	requireChangedAtLevel6(t, "lead", setup+inboxTranscriptLine("t", "t", `,"set_owner":"first_assignee"`)+openTranscriptLine("c1", "t", 0)+lead+rest, "c1:b lead:b c2:a", "c1:a lead:a c2:b")
}

// A rule's override sees at once that an agent's offer has ended. The agent's queues must still be served first.
func TestRequeuedOverrideStaysBehindTheQueue(t *testing.T) {
	const offers = `,"rotation":{"offer_seconds":30}`
	setup := givenThree + teamTranscriptLine("t", "a", offers) + teamTranscriptLine("u", "a", offers) +
		`! r {"on":{"on":"conversation_opened","inbox":"t"},"steps":[{"assign":{"team":"t","fewer_than":5}}]}` + "\n" + openTranscriptLine("c1", "t", 0)
	requeue := conversationCommandLine("conversation.requeue", "c1")
	requireChangedAtLevel6(t, "same team", setup+openTranscriptLine("c2", "t", 1)+requeue, "c1:a c2:waiting", "c1:waiting c2:a")
	requireChangedAtLevel6(t, "other team", setup+openTranscriptLine("c2", "u", 1)+requeue, "c1:a c2:waiting", "c1:waiting c2:a")
}

func TestReassignSettingCannotBeBypassed(t *testing.T) {
	tier.Require(t, tier.CI)
	setup := func(settings string) string {
		return givenThree + teamTranscriptLine("t", "ac", settings) + inboxTranscriptLine("t", "t", `,"reassign":"supervisors","set_owner":"first_assignee"`) + openTranscriptLine("c1", "t", 0)
	}
	const take = `> @agent:b contact.put {"id":"p","name":"P","owner":"b"}`
	closeAndReopen := conversationCommandLine("@agent:b conversation.close", "c1") + conversationCommandLine("@agent:b conversation.reopen", "c1")

	requireChangedAtLevel6(t, "new owner", setup("")+take, "c1:b", "c1:a")
	requireChangedAtLevel6(t, "no owner", setup("")+`> @agent:b contact.put {"id":"p","name":"P"}`, "c1:c", "c1:a")
	requireChangedAtLevel6(t, "supervisor", setup(`,"supervisors":[{"agent":"b"}]`)+take, "c1:b", "c1:b")
	requireChangedAtLevel6(t, "lead", setup("")+teamTranscriptLine("u", "b", "")+`> contact.put {"id":"p","name":"P","conversations":"none"}
> @agent:b contact.assign {"contact":"p","team":"u"}`, "c1:b lead:b", "c1:a lead:b")
	requireChangedAtLevel6(t, "reopen", setup("")+statusTranscriptLine("a", "away")+closeAndReopen, "c1:b", "c1:c")
	requireChangedAtLevel6(t, "unassign on close", setup(`,"unassign_on_close":true`)+closeAndReopen, "c1:b", "c1:a")

	const own = `> @agent:b contact.put {"id":"p","name":"P","owner":"b","conversations":"none"}` + "\n"
	snooze := `> @agent:b conversation.snooze {"conversation":"c1","until":"2026-11-21T12:00:00Z"}` + "\n"
	requireChangedAtLevel6(t, "owner reopens", setup("")+statusTranscriptLine("a", "in_break")+own+closeAndReopen, "c1:b", "c1:c")
	requireChangedAtLevel6(t, "owner wakes", setup("")+statusTranscriptLine("a", "in_break")+own+snooze+conversationCommandLine("@agent:b conversation.reopen", "c1"), "c1:b", "c1:c")
	requireChangedAtLevel6(t, "owner reopens after unassign on close", setup(`,"unassign_on_close":true`)+own+closeAndReopen, "c1:b", "c1:c")
	requireChangedAtLevel6(t, "an application reopens", setup("")+statusTranscriptLine("a", "in_break")+own+
		conversationCommandLine("conversation.close", "c1")+conversationCommandLine("conversation.reopen", "c1"), "c1:b", "c1:b")
}

func TestManualReopenStaysUnassigned(t *testing.T) {
	requireChangedAtLevel6(t, "no automatic assignment", givenThree+teamTranscriptLine("t", "ab", `,"unassign_on_close":true,"auto_assign":false`)+openTranscriptLine("c1", "t", 0)+
		`> conversation.claim {"conversation":"c1","agent":"a"}`+"\n"+conversationCommandLine("conversation.close", "c1")+conversationCommandLine("@agent:b conversation.reopen", "c1"), "c1:b", "c1:manual")
}

func TestWeightsWithOffersWarn(t *testing.T) {
	three, seconds := uint32(3), uint32(30)
	for level, want := range map[uint32]store.Warnings{5: 0, 6: store.WarnWeightsWithOffers} {
		h := newHarness(t)
		h.state.FeatureLevel = level
		h.mustApply(putAgent(0))
		for _, o := range h.mustApply(PutTeam{ID: "t", Name: "T", Rotation: &store.RotationSettings{Strategy: "weighted", OfferSeconds: &seconds}},
			PutMember{Team: "t", Agent: agentID(0), Weight: &three}) {
			if o.Warnings != want {
				t.Errorf("level %d: got the warnings %v, want %v", level, o.Warnings.Names(), want.Names())
			}
		}
	}
}

func TestDrainLimitCostsNoSlot(t *testing.T) {
	tier.Require(t, tier.CI)
	setup := func(limit int) string {
		return givenThree + statusTranscriptLine("a", "away") + fmt.Sprintf(`> agent.put {"id":"a","name":"A","limits":{"open":%d}}`+"\n", limit) +
			teamTranscriptLine("t", "a", "") + teamTranscriptLine("u", "a", "") +
			openTranscriptLine("h1", "t", 8) + openTranscriptLine("h2", "t", 8) + openTranscriptLine("h3", "t", 8) + openTranscriptLine("h4", "t", 8) + openTranscriptLine("h5", "t", 8)
	}
	back, low := statusTranscriptLine("a", "available"), openTranscriptLine("low", "u", 0)
	const (
		burst   = "h1:a h2:a h3:a "
		before  = burst + "h4:waiting h5:waiting low:a"
		queued  = burst + "h4:a h5:waiting low:waiting"
		kept    = burst + "h4:a h5:waiting low:manual"
		ofOwner = `> contact.put {"id":"q","name":"Q","owner":"a"}` + "\n" + `> conversation.open {"id":"low","inbox":"u","contact":"q"}` + "\n"
	)
	waits := inboxTranscriptLine("u", "u", `,"when_owner_absent":"wait"`)

	requireChangedAtLevel6(t, "queued", setup(4)+low+back, before, queued)
	requireChangedAtLevel6(t, "arrival", setup(4)+back+low, before, queued)
	requireChangedAtLevel6(t, "reserved", setup(4)+waits+ofOwner+back, before, kept)
	requireChangedAtLevel6(t, "owner", setup(4)+waits+back+ofOwner, before, kept)
	requireChangedAtLevel6(t, "default assignee", setup(4)+`> inbox.put {"id":"u","name":"I","assignment":{"mode":"default_assignee","agent":"a"}}`+"\n"+back+low, before, kept)
	requireChangedAtLevel6(t, "rule", setup(4)+back+`! r {"on":{"on":"conversation_opened"},"steps":[{"assign":{"agent":"a"}}]}`+"\n"+low, before, queued)
	requireChangedAtLevel6(t, "not the last slot", setup(5)+back+low, before, burst+"h4:a h5:a low:waiting")
	requireChangedAtLevel6(t, "slots for all", setup(6)+back+low, before, before)
	requireChangedAtLevel6(t, "higher priority", setup(4)+back+openTranscriptLine("low", "u", 9), before, before)
	requireChangedAtLevel6(t, "uses the other team's allowance", setup(5)+teamTranscriptLine("u", "a", `,"rotation":{"drain_burst":1}`)+low+back, before, queued)
}

func TestRecipientOfOfferIsAvoided(t *testing.T) {
	setup := givenThree + teamTranscriptLine("t", "a", `,"rotation":{"offer_seconds":30}`) + teamTranscriptLine("u", "ab", "") + openTranscriptLine("c1", "t", 0)
	rule := func(step string) string {
		return `! r {"on":{"on":"tag_applied"},"steps":[` + step + "]}\n" + `> conversation.tag_put {"conversation":"c1","tag":"x"}` + "\n"
	}
	const transfer = `> conversation.transfer {"conversation":"c1","team":"u"}`
	// The agent is still marked as offered while the offer is withdrawn, so the conversation is made to wait.
	closed, opened := teamTranscriptLine("u", "", ""), "\n"+teamTranscriptLine("u", "ab", "")
	requireChangedAtLevel6(t, "transfer", setup+closed+transfer+opened, "c1:a", "c1:b")
	requireChangedAtLevel6(t, "rule", setup+closed+rule(`{"assign":{"team":"u"}}`)+opened, "c1:a", "c1:b")
	requireChangedAtLevel6(t, "unassign", setup+conversationCommandLine("conversation.unassign", "c1")+transfer, "c1:a", "c1:b")
}

func TestRequeueClosesConversationOfBlockedContact(t *testing.T) {
	setup := givenThree + teamTranscriptLine("t", "abc", "") + openTranscriptLine("c1", "t", 0) + `> contact.put {"id":"p","name":"P","blocked":true}` + "\n"
	const next = `> conversation.open {"id":"c2","inbox":"t","contact":"q"}`
	requireChangedAtLevel6(t, "requeue", setup+conversationCommandLine("conversation.requeue", "c1")+next, "c1:b c2:c", "c1:closed c2:b")
	requireChangedAtLevel6(t, "release", setup+`> agent.release {"agent":"a","to":"requeue"}`+"\n"+next, "c1:b c2:c", "c1:closed c2:b")
}

// Queued conversations of merged contacts are assigned like those of one contact.
func TestMergeCostsNoExtraTurn(t *testing.T) {
	const second, merge = `> conversation.open {"id":"c2","inbox":"t","contact":"q"}` + "\n", `> contact.merge {"contact":"p","from":"q"}` + "\n"
	const owner = `> contact.put {"id":"p","name":"P","owner":"c"}` + "\n"
	for _, c := range []struct{ name, settings, then, want string }{
		{"first assignee", `,"set_owner":"first_assignee"`, "", "c1:a c2:b"},
		{"last assignee", `,"last_assignee":true`, "", "c1:a c2:b"},
		{"owner", "", owner, "c1:c c2:c"},
	} {
		setup, serve := givenThree+teamTranscriptLine("t", "", "")+inboxTranscriptLine("t", "t", c.settings)+openTranscriptLine("c1", "t", 0), teamTranscriptLine("t", "ab", "")
		requireChangedAtLevel6(t, c.name+", one contact", setup+openTranscriptLine("c2", "t", 0)+c.then+serve, c.want, c.want)
		requireChangedAtLevel6(t, c.name+", merged", setup+second+c.then+merge+serve, c.want, c.want)
	}
}

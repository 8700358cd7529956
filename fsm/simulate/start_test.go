package simulate_test

import (
	"bytes"
	"cmp"
	"slices"
	"testing"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/simulate"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi"
	"github.com/rondohq/rondo/scripts/tier"
)

func hasAssumption(c *simulate.Comparison, code string) bool {
	return slices.ContainsFunc(c.Assumptions, func(a simulate.Assumption) bool { return a.Code == code })
}

func TestHistoryOfAnEarlierReleaseIsRebuilt(t *testing.T) {
	tier.Require(t, tier.CI)
	w := addSupportFeatures(newCompanyAtLevel(t, 0, uint32(feature.ReplayableHistory)-1))
	w.ScheduleAt(monday+2*day+12*hour, 0, func() { w.MustApply("system:test", fsm.RaiseSemantics{To: store.MaxFeatureLevel}) })
	w.runUntil(monday + 3*day)
	c := runComparison(t, httpapi.Offline{State: w.State}, `{"since":%q}`, formatTime(monday+day+12*hour))
	if f := c.Fidelity; f.Decisions < 100 || 100*f.Reproduced < 99*f.Decisions || !hasAssumption(c, "rebuilt_start") || assumptionValue(c, "inferred") == 0 {
		t.Errorf("across the upgrade: %+v, %v", f, c.Assumptions)
	}
	c = runComparison(t, httpapi.Offline{State: w.State}, `{"since":%q}`, formatTime(monday+2*day+13*hour))
	if f := c.Fidelity; f.Reproduced != f.Decisions || hasAssumption(c, "rebuilt_start") || hasAssumption(c, "inferred") {
		t.Errorf("after the upgrade: %+v, %v", f, c.Assumptions)
	}
}

func TestAssumedTimeToAcceptIsListed(t *testing.T) {
	c := compareDraft(t, newSingleAgentCompany(t, 12), "teams/desk", `{"rotation":{"offer_seconds":30}}`)
	if assumptionValue(c, "offer_default") != 10 || c.Columns.Draft.Wait.Median < 10 {
		t.Errorf("%+v, %v", c.Columns.Draft.Wait, c.Assumptions)
	}
	if c = compareDraft(t, newSingleAgentCompany(t, 12), "teams/desk", `{"name":"Front desk"}`); hasAssumption(c, "offer_default") {
		t.Errorf("without offers: %v", c.Assumptions)
	}
}

func TestErasureLeavesNothingForSimulations(t *testing.T) {
	const secret = "zyxwvut"
	w := newSingleAgentCompany(t, 12)
	message := func(id, contact, tag string) {
		from := store.Sender{Address: contact + "@" + secret + ".com", Normalized: contact + "@" + secret + ".com", Name: secret}
		w.MustApply("connector:web", fsm.ReceiveMessage{Inbox: "desk", ID: id, From: from, Tags: []string{secret + tag}, Attributes: map[string]string{"order": secret},
			MintedContact: store.ContactID(from.Address), MintedID: store.ConversationID(id)})
	}
	message("m1", "closed", "1")
	w.applyCommand("conversation.close", `{"conversation":"m1"}`)
	message("m2", "open", "1")
	w.runUntil(monday + 2*day)
	points := len(w.State.StartingPoints)
	w.applyCommand("contact.tag_put", `{"contact":"open@%s.com","tag":%[1]q}`, secret)
	w.applyCommand("conversation.reopen", `{"conversation":"m1"}`)
	w.applyCommand("conversation.assign", `{"conversation":"m1","agent":"ana","reason":%q}`, secret)
	w.applyCommand("conversation.close", `{"conversation":"m1"}`)
	message("m3", "closed", "2")
	w.applyCommand("contact.merge", `{"contact":"closed@%s.com","from":"open@%[1]s.com"}`, secret)
	w.applyCommand("contact.erase", `{"contact":"closed@%s.com"}`, secret)
	w.runUntil(w.NowMs + hour)
	var snapshot bytes.Buffer
	if err := w.State.WriteSnapshot(&snapshot); err != nil || len(w.State.StartingPoints) != points+1 {
		t.Fatalf("%v; %d starting points, want %d", err, len(w.State.StartingPoints), points+1)
	}
	if at := bytes.Index(snapshot.Bytes(), []byte(secret)); at >= 0 {
		t.Errorf("the snapshot still has %q", snapshot.Bytes()[at-60:at+20])
	}
	restored, err := store.ReadSnapshot(&snapshot)
	if err != nil || !store.IsSameRow(restored.StartingPoints, w.State.StartingPoints) {
		t.Errorf("the starting points do not survive a snapshot: %v", err)
	}
}

func TestStartingPointsAreThinnedAndExpire(t *testing.T) {
	w := newSingleAgentCompany(t, 12)
	passDays := func(n int) {
		for i := range n {
			w.runUntil(w.NowMs + day)
			w.applyCommand("agent.put", `{"id":"ana","name":"Ana %d"}`, i)
		}
	}
	passDays(100)
	points := w.State.StartingPoints
	if n := len(points); n != 64 || points[0].TimeMs != monday || points[n-8].TimeMs != w.NowMs-7*day {
		t.Errorf("%d points; want 64, with the first and those of the last week", n)
	}
	w.applyCommand("history_retention.put", `{"days":7}`)
	passDays(2)
	if points = w.State.StartingPoints; len(points) < 7 || points[0].Index <= w.State.Deleted.Last.Index {
		t.Errorf("%d points, the oldest at entry %d; the history begins after %d", len(points), points[0].Index, w.State.Deleted.Last.Index)
	}
	if w.runUntil(w.NowMs + 8*day); len(w.State.StartingPoints) != 0 {
		t.Errorf("%d points outlive the history", len(w.State.StartingPoints))
	}
}

func TestStartingPointRowLimit(t *testing.T) {
	s := store.NewState()
	for i := range store.MaxStartingPointRows {
		s.Timers.Put(store.Timer{DueMs: int64(i), Kind: store.TimerWake})
	}
	if len(s.NewStartingPoint().Rows) == 0 {
		t.Error("no rows at the limit")
	}
	s.Conversations.Put(store.Conversation{Handle: 1, ID: "c", Status: store.StatusOpen})
	if n := len(s.NewStartingPoint().Rows); n != 0 {
		t.Errorf("%d bytes above the limit", n)
	}
}

func TestInactiveClosingsAreReplayed(t *testing.T) {
	w := newSingleAgentCompany(t, 12)
	w.applyCommand("agent.presence", `{"agent":"ana","status":"available"}`)
	w.applyCommand("inactive_retention.put", `{"conversation_days":7}`)
	for i := range 12 { // of each three, one waits and two fill the agent's slots
		w.applyCommand("conversation.open", `{"id":"idle%d","inbox":"desk","contact":"customer"}`, i)
		if i%3 == 2 {
			w.runUntil(w.NowMs + 9*day)
		}
	}
	c := runComparison(t, httpapi.Offline{State: w.State}, `{"since":%q}`, formatTime(monday+12*hour))
	if f := c.Fidelity; f.Decisions < 8 || f.Reproduced != f.Decisions || w.State.InactiveSweep.ClosedConversations != 12 {
		t.Errorf("%+v, %+v", f, w.State.InactiveSweep)
	}
}

func TestWaitingLeadKeepsItsAccessList(t *testing.T) {
	w := newHourlyCompany(t, "", func(func(int64, string, string)) {})
	w.applyCommand("agent.put", `{"id":"ben","name":"Ben"}`)
	w.applyCommand("team.put", `{"id":"sales","name":"Sales","members":[{"agent":"ana"},{"agent":"ben"}]}`)
	w.applyCommand("inbox.put", `{"id":"web","name":"Web","access":[{"agent":"ana"}]}`)
	w.applyCommand("rule.put", `{"id":"leads","name":"Leads","on":{"on":"form_submitted"},"steps":[{"assign":{"team":"sales"}}]}`)
	w.applyCommand("rule.publish", `{"id":"leads"}`)
	w.MustApply("connector:web", fsm.SubmitForm{Inbox: "web", ID: "f", Form: "demo", From: senderOf("kim"), MintedContact: "kim"})
	for i, agent := range []string{"ben", "ana"} { // the first command of the day writes a starting point
		w.runUntil(monday + 3*day + int64(2*i)*hour)
		w.applyCommand("inbox.put", `{"id":%q,"name":"Other"}`, agent)
		for n := range 10 { // a simulation needs that many
			w.applyCommand("conversation.open", `{"id":"%[1]s%[2]d","inbox":%[1]q,"contact":"customer"}`, agent, n)
		}
		w.applyCommand("agent.presence", `{"agent":%q,"status":"available"}`, agent)
	}
	w.runUntil(w.NowMs + hour)
	c := runComparison(t, httpapi.Offline{State: w.State}, `{"since":%q}`, formatTime(monday+3*day+hour))
	if f := c.Fidelity; f.Decisions != 1 || f.Reproduced != 1 {
		t.Errorf("ben has no access, so ana must get the lead: %+v", f)
	}
}

func TestInboxClosingsAreReplayedUnlessTheDraftChangesThem(t *testing.T) {
	w := newSingleAgentCompany(t, 12)
	w.applyCommand("agent.presence", `{"agent":"ana","status":"available"}`)
	desk, _ := w.State.Inboxes.ByID("desk")
	w.applyCommand("inbox.put", `{"id":"desk","name":"Desk","assignment":{"mode":"rotation","team":%q,
		"unanswered_waits":"ignore","close_inactive_days":4}}`, w.State.Teams.IDOf(desk.Team))
	w.runUntil(w.NowMs + day)
	for i := range 10 { // two fill the agent's slots
		w.applyCommand("conversation.open", `{"id":"idle%d","inbox":"desk","contact":"customer"}`, i)
	}
	w.runUntil(w.NowMs + 40*day)
	for days, wantSign := range map[int]int{1: -1, 4: 0, 7: 1} {
		c := runComparison(t, httpapi.Offline{State: w.State}, `{"since":%q,"changes":[{"method":"PATCH","path":"/v1/inboxes/desk",
			"body":{"name":"Other","assignment":{"close_inactive_days":%d}}}]}`, formatTime(monday+12*hour), days)
		if f := c.Fidelity; f.Decisions < 10 || f.Reproduced != f.Decisions {
			t.Errorf("the replay has the fidelity %+v", f)
		}
		if got := cmp.Compare(c.Columns.Draft.Wait.Mean, c.Columns.Unchanged.Wait.Mean); got != wantSign {
			t.Errorf("with %d days, the wait changes in the direction %d, want %d", days, got, wantSign)
		}
	}
}

package simulate_test

import (
	"fmt"
	"testing"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/simulate"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi"
)

// compareDraft compares a company with one change.
func compareDraft(t *testing.T, w *testCompany, path, body string) *simulate.Comparison {
	t.Helper()
	c := runComparison(t, httpapi.Offline{State: w.State}, `{"changes":[{"method":"PATCH","path":"/v1/%s","body":%s}]}`, path, body)
	if f := c.Fidelity; f.Reproduced != f.Decisions || assumptionValue(c, "rejected") != 0 {
		t.Errorf("%s: fidelity %+v, assumptions %v", body, f, c.Assumptions)
	}
	return c
}

// newHourlyCompany returns a company with one agent who has one slot. Every hour, it calls each with a function
// that schedules a command some minutes later. Its format takes the number of the hour.
func newHourlyCompany(t *testing.T, team string, each func(after func(minutes int64, name, format string))) *testCompany {
	w := newTestCompany(t, 1)
	w.applyCommand("agent.put", `{"id":"ana","name":"Ana"}`)
	w.applyCommand("agent.presence", `{"agent":"ana","status":"available"}`)
	w.applyCommand("team.put", `{"id":"desk","name":"Desk","members":[{"agent":"ana"}],"capacity":{"open":1}%s}`, team)
	w.applyCommand("inbox.put", `{"id":"desk","name":"Desk","assignment":{"mode":"rotation","team":"desk"}}`)
	w.applyCommand("contact.put", `{"id":"customer"}`)
	for i := range int64(12) {
		each(func(minutes int64, name, format string) {
			w.ScheduleAt(monday+i*hour+minutes*minute, 0, func() { w.applyCommand(name, format, i) })
		})
	}
	w.ScheduleAt(monday+day, 0, func() { w.applyCommand("agent.presence", `{"agent":"ana","status":"away"}`) })
	w.runUntil(monday + day)
	return w
}

func TestDraftedReopenPeriodKeepsTheWork(t *testing.T) {
	w := newHourlyCompany(t, "", func(after func(int64, string, string)) {
		after(0, "conversation.open", `{"id":"c%d","inbox":"desk","contact":"customer"}`)
		after(10, "conversation.close", `{"conversation":"c%d"}`)
		after(20, "conversation.message", `{"conversation":"c%[1]d","id":"m%[1]d"}`)
		after(30, "conversation.close", `{"conversation":"c%d"}`)
	})
	// Each message now opens a conversation. If nobody closed it, it would block the only slot.
	if c := compareDraft(t, w, "inboxes/desk", `{"assignment":{"reopen_within_seconds":0}}`); c.Columns.Draft.Unassigned != 0 || c.Columns.Draft.Waited != 0 {
		t.Errorf("%+v", c.Columns.Draft)
	}
}

// newMissedCallsCompany returns a company in which ana misses the first four of twelve hourly calls, and is back
// half an hour after each.
func newMissedCallsCompany(t *testing.T, limit int) *testCompany {
	w := newTestCompany(t, 1)
	w.applyCommand("agent.put", `{"id":"ana","name":"Ana"}`)
	w.applyCommand("agent.presence", `{"agent":"ana","status":"available"}`)
	w.applyCommand("team.put", `{"id":"desk","name":"Desk","members":[{"agent":"ana"}],"rotation":{"offer_seconds":30,"offer_pause_seconds":3000,"pause_after_missed":%d}}`, limit)
	w.applyCommand("inbox.put", `{"id":"desk","name":"Desk","assignment":{"mode":"rotation","team":"desk"}}`)
	w.applyCommand("contact.put", `{"id":"customer"}`)
	w.Observe = func(rec *store.Record) {
		if offer := rec.Offer; rec.Event == store.OfferMade && w.NowMs >= monday+4*hour {
			w.ScheduleAt(w.NowMs+10*second, 0, func() { w.MustApply("agent:ana", fsm.AcceptOffer{Offer: offer}) })
		}
	}
	for i := range int64(12) {
		w.ScheduleAt(monday+i*hour, 0, func() { w.applyCommand("conversation.open", `{"id":"c%d","inbox":"desk","contact":"customer"}`, i) })
		w.ScheduleAt(monday+i*hour+20*minute, 0, func() { w.applyCommand("conversation.close", `{"conversation":"c%d"}`, i) })
		w.ScheduleAt(monday+i*hour+30*minute, 0, func() { w.applyCommand("agent.presence", `{"agent":"ana","status":"available"}`) })
	}
	w.ScheduleAt(monday+day, 0, func() { w.applyCommand("agent.presence", `{"agent":"ana","status":"away"}`) })
	w.runUntil(monday + day)
	return w
}

func TestDraftedPauses(t *testing.T) {
	// The history has no resumption, so ana resumes when she really accepted the fifth call, 10 seconds in.
	c := compareDraft(t, newMissedCallsCompany(t, 0), "teams/desk", `{"rotation":{"pause_after_missed":2}}`)
	if got := c.Columns; got.Draft.Unassigned != got.Unchanged.Unassigned || got.Unchanged.Wait.Longest != 10 || got.Draft.Wait.Longest != 20 {
		t.Errorf("with pauses: %+v, want the same but for a wait of 20 s: %+v", got.Draft, got.Unchanged)
	}
	c = compareDraft(t, newMissedCallsCompany(t, 2), "teams/desk", `{"rotation":{"pause_after_missed":0}}`)
	if got := c.Columns; got.Draft.Unassigned != 4 || got.Unchanged.Unassigned != 4 {
		t.Errorf("without pauses: %+v, unchanged %+v", got.Draft, got.Unchanged)
	}
}

func TestDraftedSuspension(t *testing.T) {
	if c := compareDraft(t, newSingleAgentCompany(t, 12), "agents/ana", `{"suspended":true}`); c.Columns.Draft.Unassigned != 12 {
		t.Errorf("%+v", c.Columns.Draft)
	}
}

func TestDraftedServiceLevelTargets(t *testing.T) {
	w := newHourlyCompany(t, `,"service_level":{"within_seconds":600}`, func(after func(int64, string, string)) {
		after(0, "conversation.open", `{"id":"c%d","inbox":"desk","contact":"customer","priority":9}`)
		after(5, "conversation.message", `{"conversation":"c%[1]d","id":"a%[1]d","direction":"outbound"}`)
		after(10, "conversation.message", `{"conversation":"c%[1]d","id":"b%[1]d"}`)
		after(30, "conversation.message", `{"conversation":"c%[1]d","id":"c%[1]d","direction":"outbound"}`)
		after(40, "conversation.close", `{"conversation":"c%d"}`)
	})
	for target, want := range map[string]float64{`{"by_priority":[{"priority":5,"within_seconds":60}]}`: 0, `{"next_within_seconds":600}`: 50} {
		c := compareDraft(t, w, "teams/desk", `{"service_level":`+target+`}`)
		if got, was := *c.Columns.Draft.ServiceLevelPercent, *c.Columns.Unchanged.ServiceLevelPercent; got != want || was != 100 {
			t.Errorf("%s: %g%% instead of %g%%, want %g%%", target, got, was, want)
		}
	}
}

func TestUnassignedCustomersHaveAWait(t *testing.T) {
	// The first call arrives at the start of the day, and is still queued at its end.
	c := compareDraft(t, newSingleAgentCompany(t, 12), "agents/ana", `{"suspended":true}`)
	if got := c.Columns.Draft.LongestUnassignedSeconds; got == nil || *got != day/second || c.Columns.Unchanged.LongestUnassignedSeconds != nil {
		t.Errorf("still queued: %+v, unchanged %+v", c.Columns.Draft, c.Columns.Unchanged)
	}
	// A missed call is closed after 20 minutes.
	c = compareDraft(t, newMissedCallsCompany(t, 0), "teams/desk", `{"name":"Calls"}`)
	if got := c.Columns.Actual.LongestUnassignedSeconds; got == nil || *got != 20*60 {
		t.Errorf("closed unassigned: %+v", c.Columns.Actual)
	}
}

func TestReplayedRulesSeeTheChannel(t *testing.T) {
	w := newHourlyCompany(t, "", func(func(int64, string, string)) {})
	w.applyCommand("agent.put", `{"id":"ben","name":"Ben"}`)
	w.applyCommand("agent.presence", `{"agent":"ben","status":"available"}`)
	w.applyCommand("rule.put", `{"id":"texts","name":"Texts","on":{"on":"conversation_opened"},
		"when":{"field":"conversation.last_channel","op":"is","value":"sms"},"steps":[{"assign":{"agent":"ben"}}]}`)
	w.applyCommand("rule.publish", `{"id":"texts"}`)
	for i := range int64(12) {
		id := fmt.Sprint("c", i)
		text := fsm.ReceiveMessage{Inbox: "desk", ID: id, MintedContact: store.ContactID(id), MintedID: store.ConversationID(id)}
		text.From, text.Channel = senderOf(text.MintedContact), store.ParseChannelKind("sms")
		w.ScheduleAt(monday+day+(i+1)*hour, 0, func() { w.MustApply("system:test", text) })
	}
	w.runUntil(monday + 2*day)
	c := compareDraft(t, w, "teams/desk", `{"capacity":{"open":12}}`)
	if c.Fidelity.Decisions == 0 || c.Columns.Draft.Unassigned != 0 || !hasAssumption(c, "message_text") {
		t.Errorf("fidelity %+v, draft %+v, assumptions %v", c.Fidelity, c.Columns.Draft, c.Assumptions)
	}
}

package fsm

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/rondohq/rondo/fsm/store"
)

// berlin has the offsets of Europe/Berlin in 2027.
var berlin = []store.ZoneOffset{{Seconds: 3600}, {FromMs: utcMs("2027-03-28 01:00"), Seconds: 7200}, {FromMs: utcMs("2027-10-31 01:00"), Seconds: 3600}}

func init() {
	samples = append(samples, CreditTurns{Team: "sales", Agent: "uk", Turns: uint32Ptr(3), Reason: "no-shows"}, CancelCredits{"sales", "uk"}, EndWrapUp{"uk"},
		RefreshZone{"sales", store.TimeZone{Name: "Europe/Berlin", Offsets: berlin}})
	laterSamples["later entry of team.put, quotas and totals"] = PutTeam{ID: "sales", Name: "Sales", TimeZone: "Europe/Berlin", Offsets: berlin, WrapUpSeconds: 30,
		Rate:     &RateSettings{Limit: 5, Period: "week", Agents: map[store.AgentID]uint32{"uk": 2}},
		Rotation: &store.RotationSettings{Strategy: "fewest_given", Period: "day", CountManual: new(false), CountOwned: new(false), MaxCatchUp: uint32Ptr(2)}}
	laterSamples["later entry of rotation.skip, several turns"] = SkipTurn{Team: "sales", Agent: "uk", Turns: uint32Ptr(3)}
	laterRows["teams, quotas and totals"] = store.Team{Handle: 1, ID: "sales", Zone: &store.TimeZone{Name: "Europe/Berlin", Offsets: berlin}, WrapUpMs: 2,
		Rate: store.RateLimit{Period: store.PeriodWeek, Agents: []store.AgentLimit{{Agent: 3, Open: 4}}}, Rotation: store.Rotation{Strategy: store.FewestGiven, Totals: store.TotalsSettings{Per: store.PeriodDay, IgnoreManual: true, IgnoreOwned: true, CatchUp: 5}}}
	laterRows["members, a total and skips"] = store.Member{Team: 1, Agent: 2, Skips: true, MoreSkips: 3, Total: store.MemberTotal{FromMs: 4, Count: 5, Level: 6}}
	laterRows["credits, granted"] = store.TurnCredit{Team: 1, Agent: 2, Seq: 3, Granted: 4}
	laterRows["agents, in wrap-up"] = store.Agent{Handle: 1, ID: "uk", WrapUpMs: 2}
}

func utcMs(text string) int64 { return store.Must(time.Parse("2006-01-02 15:04", text)).UnixMilli() }

// A quotaHarness has the agents 0 to 2 in team t, and numbers its conversations.
type quotaHarness struct {
	*harness
	opened int
}

func newQuotaHarness(t *testing.T, team PutTeam) *quotaHarness {
	h := &quotaHarness{harness: newHarness(t)}
	h.setUpTeam(3, store.RotationSettings{})
	team.ID, team.Name, team.Members = "t", "T", []TeamMember{{Agent: agentID(0)}, {Agent: agentID(1)}, {Agent: agentID(2)}}
	h.mustApply(team, setAvailable(0), setAvailable(1), setAvailable(2))
	return h
}

func (h *quotaHarness) id(n int) store.ConversationID {
	return store.ConversationID(fmt.Sprint("c", n))
}

// assignees returns the assignee's digit, or "-", for each conversation from number first on.
func (h *quotaHarness) assignees(first int) string {
	var b strings.Builder
	for n := first; n < h.opened; n++ {
		id := "-" + h.state.Agents.IDOf(h.conversation(h.id(n)).Assignment.Assignee)
		b.WriteByte(id[len(id)-1])
	}
	return b.String()
}

// openAndWantAssignees opens one conversation for each character of want, and compares their
// assignees with it.
func (h *quotaHarness) openAndWantAssignees(want string) {
	h.t.Helper()
	for range want {
		h.mustApply(openCommand(string(h.id(h.opened))))
		h.opened++
	}
	h.wantAssignees(h.opened-len(want), want)
}

func (h *quotaHarness) wantAssignees(first int, want string) {
	h.t.Helper()
	if got := h.assignees(first); got != want {
		h.t.Fatalf("from conversation %d, the assignees are %s, want %s", first, got, want)
	}
}

func (h *quotaHarness) advanceTo(ms int64) {
	h.nowMs = ms
	h.apply()
}

func (h *quotaHarness) refund(n int) {
	rec, _ := h.state.Records.At(h.conversation(h.id(n)).LastDecision)
	h.mustApply(RefundDecision{Decision: rec.ID.String()})
}

func TestPeriodSpans(t *testing.T) {
	zone := &store.TimeZone{Offsets: berlin}
	midnightJumps := &store.TimeZone{Offsets: []store.ZoneOffset{{Seconds: -5 * 3600}, {FromMs: utcMs("2027-03-14 05:00"), Seconds: -4 * 3600}, {FromMs: utcMs("2027-11-07 05:00"), Seconds: -5 * 3600}}}
	setBackAfterMidnight := &store.TimeZone{Offsets: []store.ZoneOffset{{Seconds: 3600}, {FromMs: utcMs("2027-11-06 23:01")}}}
	for _, test := range []struct {
		zone            *store.TimeZone
		period          store.CalendarPeriod
		at, from, until string
	}{
		{nil, store.PeriodDay, "2027-01-15 00:00", "2027-01-15 00:00", "2027-01-16 00:00"},
		{nil, store.PeriodWeek, "2027-01-03 23:59", "2026-12-28 00:00", "2027-01-04 00:00"},
		{nil, store.PeriodMonth, "2028-02-29 12:00", "2028-02-01 00:00", "2028-03-01 00:00"},
		{zone, store.PeriodDay, "2027-03-28 12:00", "2027-03-27 23:00", "2027-03-28 22:00"},
		{zone, store.PeriodDay, "2027-10-31 22:30", "2027-10-30 22:00", "2027-10-31 23:00"},
		{zone, store.PeriodWeek, "2027-03-28 22:00", "2027-03-28 22:00", "2027-04-04 22:00"},
		{zone, store.PeriodMonth, "2027-02-28 23:00", "2027-02-28 23:00", "2027-03-31 22:00"},
		{midnightJumps, store.PeriodDay, "2027-03-14 05:00", "2027-03-14 05:00", "2027-03-15 04:00"},
		{midnightJumps, store.PeriodDay, "2027-11-07 05:30", "2027-11-07 04:00", "2027-11-08 05:00"},
		{setBackAfterMidnight, store.PeriodDay, "2027-11-06 23:30", "2027-11-06 23:00", "2027-11-08 00:00"},
	} {
		if from, until := test.zone.PeriodBounds(test.period, utcMs(test.at)); from != utcMs(test.from) || until != utcMs(test.until) {
			t.Errorf("the %s of %s is %s to %s, want %s to %s", test.period, test.at, formatTime(from), formatTime(until), test.from, test.until)
		}
	}
}

func TestQuotaRenewsAtLocalMidnight(t *testing.T) {
	h := newQuotaHarness(t, PutTeam{TimeZone: "Europe/Berlin", Offsets: berlin, Rate: &RateSettings{Limit: 2, Period: "day", Agents: map[store.AgentID]uint32{agentID(1): 1}}})
	h.advanceTo(utcMs("2027-03-28 12:00")) // a day of 23 hours
	h.openAndWantAssignees("01202----")
	h.refund(1)
	h.wantAssignees(5, "1---")
	h.advanceTo(utcMs("2027-03-28 22:00") - 1)
	h.wantAssignees(5, "1---")
	h.advanceTo(utcMs("2027-03-28 22:00"))
	// The waiting work is shared, and does not go to the member whose timer fires first. Agent 1 kept the refund while nobody else was eligible.
	h.wantAssignees(5, "1120")
	h.refund(0) // yesterday's turn frees nothing today
	h.openAndWantAssignees("02-")
}

func TestQuotaOfOneAgentOnly(t *testing.T) {
	h := newQuotaHarness(t, PutTeam{Rate: &RateSettings{Period: "month", Agents: map[store.AgentID]uint32{agentID(0): 1}}})
	h.openAndWantAssignees("0121212")
	h.mustApply(DeleteAgent{ID: agentID(0)})
	if team, _ := h.state.Teams.ByID("t"); team.Rate.HasLimits() || team.Rate.Period != 0 {
		t.Errorf("the rate of a deleted agent remains: %+v", team.Rate)
	}
}

func TestFewestGiven(t *testing.T) {
	evens := func(r store.RotationSettings) *quotaHarness {
		r.Strategy = "fewest_given"
		return newQuotaHarness(t, PutTeam{Rotation: &r})
	}
	assignManually := func(h *quotaHarness) {
		h.openAndWantAssignees("012")
		h.mustApply(AssignConversation{Conversation: "c1", Agent: agentID(0)}, AssignConversation{Conversation: "c2", Agent: agentID(0)})
	}
	h := evens(store.RotationSettings{})
	assignManually(h)
	h.openAndWantAssignees("1212012")

	h = evens(store.RotationSettings{CountManual: new(false)})
	assignManually(h)
	h.openAndWantAssignees("012")

	h = evens(store.RotationSettings{MaxCatchUp: uint32Ptr(2)})
	h.mustApply(PutPresence{Agent: agentID(0), Status: "away"})
	h.openAndWantAssignees("121212121212")
	h.mustApply(setAvailable(0))
	h.openAndWantAssignees("00120120") // six turns behind, of which two are caught up

	h = evens(store.RotationSettings{Period: "week"})
	assignManually(h)
	h.advanceTo(h.nowMs + 7*store.DayMs)
	h.openAndWantAssignees("012")

	h = evens(store.RotationSettings{})
	h.mustApply(SkipTurn{Team: "t", Agent: agentID(0), Turns: uint32Ptr(2)}, CreditTurns{Team: "t", Agent: agentID(2), Turns: uint32Ptr(2)})
	team, _ := h.state.Teams.ByID("t")
	var forecast strings.Builder
	for _, agent := range ForecastArrivals(h.state.Clone(), Arrival{Team: team.Handle}, 12).Agents {
		forecast.WriteString(string(h.state.Agents.IDOf(agent)[4:]))
	}
	h.openAndWantAssignees("221212012012") // the strategy does not undo the corrections
	h.wantAssignees(0, forecast.String())
}

func TestSeveralTurnsCreditedAndSkipped(t *testing.T) {
	h := newQuotaHarness(t, PutTeam{})
	h.mustApply(SkipTurn{Team: "t", Agent: agentID(0), Turns: uint32Ptr(1)}, SkipTurn{Team: "t", Agent: agentID(0), Turns: uint32Ptr(1)}, SkipTurn{Team: "t", Agent: agentID(0)})
	h.openAndWantAssignees("1212012")
	h.mustApply(CreditTurns{Team: "t", Agent: agentID(1), Turns: uint32Ptr(3)})
	h.openAndWantAssignees("11")
	h.mustApply(PutPresence{Agent: agentID(1), Status: "away"})
	h.advanceTo(h.nowMs + GrantLifeMs - 1)
	h.mustApply(setAvailable(1))
	h.openAndWantAssignees("1012")

	h.mustApply(CreditTurns{Team: "t", Agent: agentID(2), Turns: uint32Ptr(MaxPendingTurns)}, SkipTurn{Team: "t", Agent: agentID(0), Turns: uint32Ptr(MaxPendingTurns)})
	for _, c := range []Command{CreditTurns{Team: "t", Agent: agentID(2)}, SkipTurn{Team: "t", Agent: agentID(0), Turns: uint32Ptr(1)}, CreditTurns{Team: "t", Agent: agentID(1), Turns: uint32Ptr(0)}} {
		if r := h.mustReject(c); len(r.Fields) != 1 || r.Fields[0].Pointer != "/turns" {
			t.Errorf("%+v: %+v", c, r)
		}
	}
	h.mustApply(CancelCredits{"t", agentID(2)}, UnskipTurn{"t", agentID(0)}, CreditTurns{Team: "t", Agent: agentID(1)})
	h.advanceTo(h.nowMs + GrantLifeMs)
	h.openAndWantAssignees("012")
}

func TestWrapUp(t *testing.T) {
	h := newQuotaHarness(t, PutTeam{WrapUpSeconds: 30, Capacity: &CapacitySettings{Open: uint32Ptr(1)}})
	h.openAndWantAssignees("012--")
	h.mustApply(CloseConversation{"c0"}, CloseConversation{"c1"}, CloseConversation{"c2"})
	h.wantAssignees(3, "--")
	h.mustApply(ReopenConversation{"c2"})
	h.wantAssignees(2, "2--")
	h.mustApply(EndWrapUp{agentID(1)}, EndWrapUp{agentID(1)})
	h.wantAssignees(3, "1-")
	h.advanceTo(h.nowMs + 29_999)
	h.wantAssignees(3, "1-")
	h.advanceTo(h.nowMs + 1)
	h.wantAssignees(3, "10")
}

func TestWrapUpKeepsTheOwner(t *testing.T) {
	h := newQuotaHarness(t, PutTeam{WrapUpSeconds: 30})
	h.openAndWantAssignees("0")
	h.mustApply(PutContact{ID: "p", Name: "P"}, PutContactOwner{Contact: "p", Agent: agentID(0)}, CloseConversation{"c0"}, OpenConversation{ID: "c1", Inbox: "i", Contact: "p"})
	h.opened++
	h.wantAssignees(1, "-")
	h.advanceTo(h.nowMs + 30_000)
	h.wantAssignees(1, "0")
}

func TestSilentCustomerFreesTheSlot(t *testing.T) {
	h := newQuotaHarness(t, PutTeam{Capacity: &CapacitySettings{Open: uint32Ptr(1)}})
	h.openAndWantAssignees("012-")
	write := func(n int, direction string) {
		h.mustApply(AddMessage{Conversation: h.id(n), ID: fmt.Sprint("m", h.keyCount), Direction: direction, MintedID: "next"})
	}
	write(0, "inbound")
	write(0, "outbound")
	write(1, "outbound")
	h.mustApply(PutRule{ID: "r", Name: "R", RuleBody: store.RuleBody{On: store.Trigger{On: store.OnCustomerSilent, ForSeconds: 60}, Steps: []store.Step{{Snooze: &store.SnoozeStep{Seconds: 3600}}}}}, PublishRule{ID: "r"})
	h.advanceTo(h.nowMs + 59_999)
	write(1, "inbound")
	h.wantAssignees(3, "-")
	h.advanceTo(h.nowMs + 1)
	h.wantAssignees(0, "0120")
	h.mustApply(CloseConversation{"c3"})
	write(0, "inbound")
	h.openAndWantAssignees("-") // c0 counts again
	write(0, "outbound")
	h.advanceTo(h.nowMs + 60_000)
	h.wantAssignees(4, "0")
	if status := h.conversation("c1").Status; status != store.StatusOpen {
		t.Errorf("a customer who waits for a reply is %s", status)
	}
}

func TestQuotaSettings(t *testing.T) {
	h := newQuotaHarness(t, PutTeam{})
	for pointer, team := range map[string]PutTeam{
		"/rate/period":           {Rate: &RateSettings{Limit: 1, WindowSeconds: 60, Period: "day"}},
		"/rate/limit":            {Rate: &RateSettings{Period: "day"}},
		"/rate/agents/a0000":     {Rate: &RateSettings{Period: "day", Agents: map[store.AgentID]uint32{agentID(0): MaxRateLimit + 1}}},
		"/rate/agents/nobody":    {Rate: &RateSettings{Period: "day", Agents: map[store.AgentID]uint32{"nobody": 1}}},
		"/rotation/period":       {Rotation: &store.RotationSettings{Period: "year"}},
		"/rotation/max_catch_up": {Rotation: &store.RotationSettings{MaxCatchUp: uint32Ptr(store.MaxCatchUp + 1)}},
		"/wrap_up_seconds":       {WrapUpSeconds: MaxWrapUpSeconds + 1},
		"/time_zone":             {TimeZone: "X", Offsets: []store.ZoneOffset{{FromMs: 2}, {FromMs: 1}}},
	} {
		team.ID, team.Name = "t", "T"
		if r := h.mustReject(team); len(r.Fields) != 1 || r.Fields[0].Pointer != pointer {
			t.Errorf("%s: %+v", pointer, r)
		}
	}
	for want, team := range map[uint32]PutTeam{
		store.FirstFeatureLevel: {Rate: &RateSettings{Limit: 1, WindowSeconds: shortWindowSeconds},
			Rotation: &store.RotationSettings{Period: "month", CountManual: new(true), CountOwned: new(true), MaxCatchUp: uint32Ptr(store.DefaultCatchUp)}},
		8: {Rate: &RateSettings{Limit: 1, WindowSeconds: shortWindowSeconds + 1}},
	} {
		if got := h.item(team).RequiredFeatureLevel(); got != want {
			t.Errorf("%+v needs feature level %d, want %d", team.Rate, got, want)
		}
	}
}

// newWrapUpHarness is a newAccountHarness in which agent 0 owns kim@acme.example and is in wrap-up
// for 30 seconds.
func newWrapUpHarness(t *testing.T) *quotaHarness {
	h := &quotaHarness{harness: newAccountHarness(t, store.SameCompany{})}
	h.mustApply(PutTeam{ID: "t", Name: "T", WrapUpSeconds: 30, Members: []TeamMember{{Agent: agentID(0)}, {Agent: agentID(1)}, {Agent: agentID(2)}}})
	h.wantRoute("kim@acme.example", 0, store.DecidedRotation)
	h.mustApply(CloseConversation{"kim@acme.example"})
	return h
}

func (h *quotaHarness) wantHeld(id store.ConversationID, agent int) {
	h.t.Helper()
	if at := h.conversation(id).Assignment; at.Cause != store.CauseOwnerWrapUp || at.ReservedFor != h.agentHandle(agent) || at.Assignee != 0 {
		h.t.Fatalf("%s is not held for the wrap-up of %s: %+v", id, agentID(agent), at)
	}
}

func TestOwnerWhoLeavesDuringWrapUpHoldsNothing(t *testing.T) {
	h := newWrapUpHarness(t)
	h.mustApply(OpenConversation{ID: "again", Inbox: "i", Contact: "kim@acme.example"})
	h.openFromAddress("lou@acme.example")
	h.wantHeld("again", 0)
	h.mustApply(PutPresence{Agent: agentID(0), Status: "unavailable"})
	h.advanceTo(h.nowMs + 30_000)
	h.wantDecision("again", 1, store.DecidedRotation, store.OwnerAbsent)
	h.wantDecision("lou@acme.example", 2, store.DecidedRotation, store.AccountOwnerSkipped)
}

func TestRedistributionWaitsForWrapUp(t *testing.T) {
	h := newWrapUpHarness(t)
	h.wantRoute("max@other.example", 1, store.DecidedRotation)
	h.mustApply(RedistributeAgent{Agent: agentID(1), ToAgent: agentID(0)})
	h.wantHeld("max@other.example", 0)
	h.mustApply(EndWrapUp{agentID(0)})
	h.wantDecision("max@other.example", 0, store.DecidedOwner)
}

func TestLeadWaitsOnlyForTheWrapUp(t *testing.T) {
	for _, owner := range []store.AgentID{"", agentID(0)} {
		for status, want := range map[string]int{"available": 0, "unavailable": 1} {
			h := newWrapUpHarness(t)
			h.mustApply(PutContact{ID: "p", Addresses: []string{"p@example.com", "p@acme.example"}, Owner: owner}, PutAccountSettings{Free: []string{"example.com"}})
			h.publishRule("r", store.OnFormSubmitted, store.Step{Assign: &store.AssignStep{Team: "t", KeepOpen: true}})
			h.submitForm()
			lead := h.submitForm()[0].ID
			h.wantHeld(lead, 0)
			h.mustApply(PutPresence{Agent: agentID(0), Status: status})
			h.advanceTo(h.nowMs + 30_000)
			h.wantAssignee(lead, agentID(want), store.StatusOpen)
		}
	}
}

package fsm

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/rondohq/rondo/fsm/store"
)

// berlin has the offsets of Europe/Berlin in 2027.
var berlin = []store.Offset{{Seconds: 3600}, {FromMs: utcMs("2027-03-28 01:00"), Seconds: 7200}, {FromMs: utcMs("2027-10-31 01:00"), Seconds: 3600}}

func init() {
	samples = append(samples, CreditTurns{Team: "sales", Agent: "uk", Turns: number(3), Reason: "no-shows"}, CancelCredits{"sales", "uk"}, EndWrapUp{"uk"},
		RefreshZone{"sales", store.Zone{Name: "Europe/Berlin", Offsets: berlin}})
	laterSamples["later entry of team.put, quotas and totals"] = PutTeam{ID: "sales", Name: "Sales", TimeZone: "Europe/Berlin", Offsets: berlin, WrapUpSeconds: 30,
		Rate:     &RateSettings{Limit: 5, Period: "week", Agents: map[store.AgentID]uint32{"uk": 2}},
		Rotation: &store.RotationSettings{Strategy: "fewest_given", Period: "day", CountManual: new(false), CountOwned: new(false), MaxCatchUp: number(2)}}
	laterSamples["later entry of rotation.skip, several turns"] = SkipTurn{Team: "sales", Agent: "uk", Turns: number(3)}
	laterRows["teams, quotas and totals"] = store.Team{Handle: 1, ID: "sales", Zone: &store.Zone{Name: "Europe/Berlin", Offsets: berlin}, WrapUpMs: 2,
		Rate: store.Rate{Period: store.PeriodWeek, Agents: []store.AgentLimit{{Agent: 3, Open: 4}}}, Rotation: store.Rotation{Strategy: store.FewestGiven, Totals: store.Totals{Per: store.PeriodDay, IgnoreManual: true, IgnoreOwned: true, CatchUp: 5}}}
	laterRows["members, a total and skips"] = store.Member{Team: 1, Agent: 2, Skips: true, MoreSkips: 3, Total: store.Total{FromMs: 4, Count: 5, Level: 6}}
	laterRows["credits, granted"] = store.Credit{Team: 1, Agent: 2, Seq: 3, Granted: 4}
	laterRows["agents, in wrap-up"] = store.Agent{Handle: 1, ID: "uk", WrapUpMs: 2}
}

func utcMs(text string) int64 { return store.Must(time.Parse("2006-01-02 15:04", text)).UnixMilli() }

// A quotaLab has the agents 0 to 2 in team t, and numbers its conversations.
type quotaLab struct {
	*lab
	opened int
}

func newQuotaLab(t *testing.T, team PutTeam) *quotaLab {
	l := &quotaLab{lab: newLab(t)}
	l.staff(3, store.RotationSettings{})
	team.ID, team.Name, team.Members = "t", "T", []TeamMember{{Agent: agentID(0)}, {Agent: agentID(1)}, {Agent: agentID(2)}}
	l.accept(team, available(0), available(1), available(2))
	return l
}

func (l *quotaLab) id(n int) store.ConversationID { return store.ConversationID(fmt.Sprint("c", n)) }

// holders returns the number of the assignee of each conversation from the first on, or - for none.
func (l *quotaLab) holders(first int) string {
	var b strings.Builder
	for n := first; n < l.opened; n++ {
		id := "-" + l.state.Agents.IDOf(l.conversation(l.id(n)).Assignment.Assignee)
		b.WriteByte(id[len(id)-1])
	}
	return b.String()
}

// expect opens one conversation for each character of want, and compares their assignees with it.
func (l *quotaLab) expect(want string) {
	l.t.Helper()
	for range want {
		l.accept(openIt(string(l.id(l.opened))))
		l.opened++
	}
	l.holds(l.opened-len(want), want)
}

func (l *quotaLab) holds(first int, want string) {
	l.t.Helper()
	if got := l.holders(first); got != want {
		l.t.Fatalf("from conversation %d, the assignees are %s, want %s", first, got, want)
	}
}

func (l *quotaLab) at(ms int64) {
	l.nowMs = ms
	l.apply()
}

func (l *quotaLab) refund(n int) {
	rec, _ := l.state.Records.At(l.conversation(l.id(n)).Decided)
	l.accept(RefundDecision{Decision: rec.ID.String()})
}

func TestPeriodSpans(t *testing.T) {
	zone := &store.Zone{Offsets: berlin}
	midnightJumps := &store.Zone{Offsets: []store.Offset{{Seconds: -5 * 3600}, {FromMs: utcMs("2027-03-14 05:00"), Seconds: -4 * 3600}, {FromMs: utcMs("2027-11-07 05:00"), Seconds: -5 * 3600}}}
	setBackAfterMidnight := &store.Zone{Offsets: []store.Offset{{Seconds: 3600}, {FromMs: utcMs("2027-11-06 23:01")}}}
	for _, test := range []struct {
		zone            *store.Zone
		period          store.Period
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
		if from, until := test.zone.Span(test.period, utcMs(test.at)); from != utcMs(test.from) || until != utcMs(test.until) {
			t.Errorf("the %s of %s is %s to %s, want %s to %s", test.period, test.at, formatTime(from), formatTime(until), test.from, test.until)
		}
	}
}

func TestQuotaRenewsAtLocalMidnight(t *testing.T) {
	l := newQuotaLab(t, PutTeam{TimeZone: "Europe/Berlin", Offsets: berlin, Rate: &RateSettings{Limit: 2, Period: "day", Agents: map[store.AgentID]uint32{agentID(1): 1}}})
	l.at(utcMs("2027-03-28 12:00")) // a day of 23 hours
	l.expect("01202----")
	l.refund(1)
	l.holds(5, "1---")
	l.at(utcMs("2027-03-28 22:00") - 1)
	l.holds(5, "1---")
	l.at(utcMs("2027-03-28 22:00"))
	// The waiting work is shared, and does not go to the member whose timer fires first. Agent 1 kept the refund while nobody else was eligible.
	l.holds(5, "1120")
	l.refund(0) // yesterday's turn frees nothing today
	l.expect("02-")
}

func TestQuotaOfOneAgentOnly(t *testing.T) {
	l := newQuotaLab(t, PutTeam{Rate: &RateSettings{Period: "month", Agents: map[store.AgentID]uint32{agentID(0): 1}}})
	l.expect("0121212")
	l.accept(DeleteAgent{ID: agentID(0)})
	if team, _ := l.state.Teams.ByID("t"); team.Rate.Limits() || team.Rate.Period != 0 {
		t.Errorf("the rate of a deleted agent remains: %+v", team.Rate)
	}
}

func TestFewestGiven(t *testing.T) {
	evens := func(r store.RotationSettings) *quotaLab {
		r.Strategy = "fewest_given"
		return newQuotaLab(t, PutTeam{Rotation: &r})
	}
	byHand := func(l *quotaLab) {
		l.expect("012")
		l.accept(AssignConversation{Conversation: "c1", Agent: agentID(0)}, AssignConversation{Conversation: "c2", Agent: agentID(0)})
	}
	l := evens(store.RotationSettings{})
	byHand(l)
	l.expect("1212012")

	l = evens(store.RotationSettings{CountManual: new(false)})
	byHand(l)
	l.expect("012")

	l = evens(store.RotationSettings{MaxCatchUp: number(2)})
	l.accept(PutPresence{Agent: agentID(0), Status: "away"})
	l.expect("121212121212")
	l.accept(available(0))
	l.expect("00120120") // six behind, and two are made up

	l = evens(store.RotationSettings{Period: "week"})
	byHand(l)
	l.at(l.nowMs + 7*store.DayMs)
	l.expect("012")

	l = evens(store.RotationSettings{})
	l.accept(SkipTurn{Team: "t", Agent: agentID(0), Turns: number(2)}, CreditTurns{Team: "t", Agent: agentID(2), Turns: number(2)})
	team, _ := l.state.Teams.ByID("t")
	var forecast strings.Builder
	for _, agent := range l.state.NextTurns(team, 0, 12) {
		forecast.WriteString(string(l.state.Agents.IDOf(agent)[4:]))
	}
	l.expect("221212012012") // the strategy does not take the corrections back
	l.holds(0, forecast.String())
}

func TestSeveralTurnsCreditedAndSkipped(t *testing.T) {
	l := newQuotaLab(t, PutTeam{})
	l.accept(SkipTurn{Team: "t", Agent: agentID(0), Turns: number(1)}, SkipTurn{Team: "t", Agent: agentID(0), Turns: number(1)}, SkipTurn{Team: "t", Agent: agentID(0)})
	l.expect("1212012")
	l.accept(CreditTurns{Team: "t", Agent: agentID(1), Turns: number(3)})
	l.expect("11")
	l.accept(PutPresence{Agent: agentID(1), Status: "away"})
	l.at(l.nowMs + GrantLifeMs - 1)
	l.accept(available(1))
	l.expect("1012")

	l.accept(CreditTurns{Team: "t", Agent: agentID(2), Turns: number(MaxPendingTurns)}, SkipTurn{Team: "t", Agent: agentID(0), Turns: number(MaxPendingTurns)})
	for _, c := range []Command{CreditTurns{Team: "t", Agent: agentID(2)}, SkipTurn{Team: "t", Agent: agentID(0), Turns: number(1)}, CreditTurns{Team: "t", Agent: agentID(1), Turns: number(0)}} {
		if r := l.refuse(c); len(r.Fields) != 1 || r.Fields[0].Pointer != "/turns" {
			t.Errorf("%+v: %+v", c, r)
		}
	}
	l.accept(CancelCredits{"t", agentID(2)}, UnskipTurn{"t", agentID(0)}, CreditTurns{Team: "t", Agent: agentID(1)})
	l.at(l.nowMs + GrantLifeMs)
	l.expect("012")
}

func TestWrapUp(t *testing.T) {
	l := newQuotaLab(t, PutTeam{WrapUpSeconds: 30, Capacity: &CapacitySettings{Open: number(1)}})
	l.expect("012--")
	l.accept(CloseConversation{"c0"}, CloseConversation{"c1"}, CloseConversation{"c2"})
	l.holds(3, "--")
	l.accept(ReopenConversation{"c2"})
	l.holds(2, "2--")
	l.accept(EndWrapUp{agentID(1)}, EndWrapUp{agentID(1)})
	l.holds(3, "1-")
	l.at(l.nowMs + 29_999)
	l.holds(3, "1-")
	l.at(l.nowMs + 1)
	l.holds(3, "10")
}

func TestWrapUpKeepsTheOwner(t *testing.T) {
	l := newQuotaLab(t, PutTeam{WrapUpSeconds: 30})
	l.expect("0")
	l.accept(PutContact{ID: "p", Name: "P"}, PutContactOwner{Contact: "p", Agent: agentID(0)}, CloseConversation{"c0"}, OpenConversation{ID: "c1", Inbox: "i", Contact: "p"})
	l.opened++
	l.holds(1, "-")
	l.at(l.nowMs + 30_000)
	l.holds(1, "0")
}

func TestSilentCustomerFreesTheSlot(t *testing.T) {
	l := newQuotaLab(t, PutTeam{Capacity: &CapacitySettings{Open: number(1)}})
	l.expect("012-")
	write := func(n int, direction string) {
		l.accept(AddMessage{Conversation: l.id(n), ID: fmt.Sprint("m", l.minted), Direction: direction, MintedID: "next"})
	}
	write(0, "inbound")
	write(0, "outbound")
	write(1, "outbound")
	l.accept(PutRule{ID: "r", Name: "R", RuleBody: store.RuleBody{On: store.Trigger{On: store.OnCustomerSilent, ForSeconds: 60}, Steps: []store.Step{{Snooze: &store.SnoozeStep{Seconds: 3600}}}}}, PublishRule{ID: "r"})
	l.at(l.nowMs + 59_999)
	write(1, "inbound")
	l.holds(3, "-")
	l.at(l.nowMs + 1)
	l.holds(0, "0120")
	l.accept(CloseConversation{"c3"})
	write(0, "inbound")
	l.expect("-") // c0 counts again
	write(0, "outbound")
	l.at(l.nowMs + 60_000)
	l.holds(4, "0")
	if status := l.conversation("c1").Status; status != store.StatusOpen {
		t.Errorf("a customer who waits for a reply is %s", status)
	}
}

func TestQuotaSettings(t *testing.T) {
	l := newQuotaLab(t, PutTeam{})
	for pointer, team := range map[string]PutTeam{
		"/rate/period":           {Rate: &RateSettings{Limit: 1, WindowSeconds: 60, Period: "day"}},
		"/rate/limit":            {Rate: &RateSettings{Period: "day"}},
		"/rate/agents/a0000":     {Rate: &RateSettings{Period: "day", Agents: map[store.AgentID]uint32{agentID(0): MaxRateLimit + 1}}},
		"/rate/agents/nobody":    {Rate: &RateSettings{Period: "day", Agents: map[store.AgentID]uint32{"nobody": 1}}},
		"/rotation/period":       {Rotation: &store.RotationSettings{Period: "year"}},
		"/rotation/max_catch_up": {Rotation: &store.RotationSettings{MaxCatchUp: number(store.MaxCatchUp + 1)}},
		"/wrap_up_seconds":       {WrapUpSeconds: MaxWrapUpSeconds + 1},
		"/time_zone":             {TimeZone: "X", Offsets: []store.Offset{{FromMs: 2}, {FromMs: 1}}},
	} {
		team.ID, team.Name = "t", "T"
		if r := l.refuse(team); len(r.Fields) != 1 || r.Fields[0].Pointer != pointer {
			t.Errorf("%s: %+v", pointer, r)
		}
	}
	for want, team := range map[uint32]PutTeam{
		store.FirstSemantics: {Rate: &RateSettings{Limit: 1, WindowSeconds: shortWindowSeconds},
			Rotation: &store.RotationSettings{Period: "month", CountManual: new(true), CountOwned: new(true), MaxCatchUp: number(store.DefaultCatchUp)}},
		8: {Rate: &RateSettings{Limit: 1, WindowSeconds: shortWindowSeconds + 1}},
	} {
		if got := l.item(team).Needs(); got != want {
			t.Errorf("%+v needs feature level %d, want %d", team.Rate, got, want)
		}
	}
}

package month

import (
	"cmp"
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/scripts/tier"
)

// What a team that leaves Rondo alone can expect.
const (
	maxAlertsPerWeek  = 2
	maxAlertsPerNight = 1
	maxWarningPercent = 5
	maxTurnsApart     = 3
	noticeWithin      = 2 * time.Hour // of working time
	establishedAfter  = 3 * day
)

// The list of problems is read once in each sampleStep of working time.
const sampleStep = 15 * time.Minute

var (
	runsQuarters = flag.Bool("quarter", false, "run every careless workplace for 13 weeks, with a vacation for everyone")
	hasNoTypo    = flag.Bool("no-typo", false, "let no address of the careless workplaces bounce")
	featureLevel = flag.Uint("level", uint(store.MaxFeatureLevel), "run the careless workplaces at this feature level")
)

// An office is one run of a workplace. In its last week, a customer is stranded and an agent falls sick.
type office struct {
	*company
	workplace
	postOffice
	length time.Duration

	workers     map[store.AgentID]*worker
	members     []*worker
	supervisors []*worker
	admin       *worker

	alertTimes         map[store.AgentID][]time.Duration
	strandedAlerts     []time.Duration            // in working time, and only about areLateWaitsLeftByTimeOff
	samples            map[time.Duration][]string // by week: the first warning of each sample, or ""
	unnoticed          map[int]time.Duration      // by customer: the working time since the request
	misdirectedReturns int                        // they went to a colleague, although the owner was available
	missedRequests     int
	ownedSince         map[store.ContactHandle]time.Duration
	movedOwners        int
	turns              map[store.AgentID]int // before the last week
}

// TestCarelessMonth has people who neither reply, close nor start together, and who read email only at work. Someone who can
// answer must read of every request within two working days. Their alerts and warnings are limited too.
func TestCarelessMonth(t *testing.T) {
	tier.Require(t, tier.CI)
	for _, w := range workplaces[:tier.Pick(0, 1, len(workplaces))] {
		for i, seed := range tier.Seeds(2) {
			t.Run(fmt.Sprint(w.name, "/", seed), func(t *testing.T) {
				w := w
				if *runsQuarters || i > 0 { // so the full tier runs a month and a quarter
					w.weeks, w.hasStaffVacations = 13, true
				}
				o := newOffice(t, w, seed, uint32(*featureLevel))
				o.planStrandedCustomer()
				o.run()
				o.checkHealthyWeeks()
				o.checkNights()
				o.checkCustomers()
				o.checkNobodyIsBuried()
				o.checkEarlyStarter()
				checkHistoryVerifies(o.company)
			})
		}
	}
}

func newOffice(t *testing.T, w workplace, seed uint64, level uint32) *office {
	o := &office{
		company:    &company{t: t, random: rand.New(rand.NewPCG(seed, 0))},
		workplace:  w,
		postOffice: newPostOffice(),
		length:     time.Duration(cmp.Or(w.weeks, tier.Pick(0, 3, 5))) * week,
		workers:    map[store.AgentID]*worker{},
		alertTimes: map[store.AgentID][]time.Duration{},
		samples:    map[time.Duration][]string{},
		unnoticed:  map[int]time.Duration{},
		ownedSince: map[store.ContactHandle]time.Duration{},
		turns:      map[store.AgentID]int{},
	}
	if w.isUpgraded {
		level = uint32(feature.WaitAlerts)
	}
	o.startCluster(level, o.observeOutcomes)
	o.configureWorkplace()
	return o
}

func (o *office) lastWeek() period { return period{o.length - week, o.length} }

func (o *office) run() {
	o.planCustomers()
	o.planTimeOff()
	o.planStatuses()
	for at := time.Duration(0); at < o.length; at += sampleStep {
		o.plan(o.drawTime(period{at, at + sampleStep}), o.sample)
	}
	for at := week; at < o.length; at += week {
		o.plan(at, o.extendSchedules)
	}
	if o.isUpgraded {
		o.plan(upgradeTime, o.upgrade)
	}
	if err := o.clock.RunUntil(o.t.Context(), monthStart.Add(o.length).UnixMilli()); err != nil {
		o.t.Fatalf("%s: %v", timestamp(o.now()), err)
	}
}

func (o *office) observeOutcomes(rec *store.Record) {
	state := o.clock.State
	if c := state.Conversations.Find(rec.Conversation); c != nil {
		o.noteAssignee(c)
	}
	for _, notice := range rec.Notices {
		o.observeNotice(rec, notice)
		o.deliver(rec, notice)
	}
	if rec.Event == store.MessageSent { // as by an agent who was notified on the last day of their vacation
		o.noticeCustomer(rec.Contact)
	}
	if rec.OwnerChange != (store.OwnerChange{}) && rec.Event != store.ContactMerged { // which reports the duplicate's owner; see planMerge
		if rec.OwnerChange.From != 0 && o.openTimeSince(o.ownedSince[rec.Contact]) > establishedAfter {
			o.movedOwners++
		}
		o.ownedSince[rec.Contact] = o.now()
	}
	if rec.Decision != nil && rec.Decision.Turn && o.now() < o.lastWeek().from {
		o.turns[state.Agents.IDOf(rec.Decision.Assignee)]++
	}
	o.planSupportAfter(rec)
}

// openTimeSince leaves out the closure, during which no owner can have seen a new customer.
func (o *office) openTimeSince(from time.Duration) time.Duration {
	elapsed := o.now() - from
	if o.hasClosure {
		elapsed -= max(0, min(o.now(), closure.until)-max(from, closure.from))
	}
	return elapsed
}

func (o *office) planSupportAfter(rec *store.Record) {
	if o.isSupport && (rec.Decision != nil || rec.Event == store.MessageReceived) {
		o.planSupport(o.clock.State.Conversations.IDOf(rec.Conversation))
	}
}

// observeNotice counts only emails, except that support agents watch the console.
func (o *office) observeNotice(rec *store.Record, notice store.Notice) {
	id := o.clock.State.Agents.IDOf(notice.Agent)
	w := o.workers[id]
	isEmail := notice.Channels&store.ChannelEmail != 0 && w != nil
	isAlert := notice.Kind == store.NoticeWaiting || notice.Kind == store.NoticeHeld
	isWork := notice.Kind != store.NoticeReassigned && notice.Kind != store.NoticeUnassigned
	switch {
	case isAlert && isEmail && rec.Event == store.ConversationReminded:
		o.noteSummary(id)
	case isAlert && isEmail:
		o.alertTimes[id] = append(o.alertTimes[id], o.now())
		o.noticeAlertedCustomers()
		if o.lacksHours() && o.isAnyoneAtWork(o.now()) && o.areLateWaitsLeftByTimeOff() {
			o.strandedAlerts = append(o.strandedAlerts, o.now())
		}
		isOfSite := len(o.supervisors) > 1 && slices.Contains(o.supervisors, w)
		if w.isOnTimeOff(o.now()) || isOfSite && !w.isAtWork(o.now()) {
			o.t.Errorf("%s: an alert went to %s, who is absent", timestamp(o.now()), id)
		}
	case isWork && (isEmail || o.isSupport) && w != nil && !w.isOnTimeOff(o.now()):
		o.noticeCustomer(rec.Contact)
	}
}

func (o *office) noticeCustomer(contact store.ContactHandle) {
	if customer, isKnown := o.customerOf[o.clock.State.Contacts.IDOf(contact)]; isKnown {
		delete(o.unnoticed, customer)
	}
}

// noticeAlertedCustomers follows an alert. A team that keeps conversations with agents on time off has chosen that a supervisor
// is the one who can act for those. Everywhere else, an agent must be notified.
func (o *office) noticeAlertedCustomers() {
	if !o.strandsCustomers {
		return
	}
	for _, c := range o.listWaiting() {
		o.noticeCustomer(c.Contact)
	}
}

// listWarnings reads the list of problems, from which the admins' emails come too.
func (o *office) listWarnings() (codes []string) {
	var list struct {
		Items []struct {
			Code, Severity string
			Agents         []store.AgentID
		}
	}
	o.get("/v1/reports/problems", &list)
	for _, problem := range list.Items {
		if problem.Code == "address_unproved" {
			o.emailAdmin(problem.Agents)
		}
		if problem.Severity != "info" {
			codes = append(codes, problem.Code)
		}
	}
	return codes
}

func (o *office) sample() {
	if !o.isAnyoneAtWork(o.now()) {
		return
	}
	start := o.now().Truncate(week)
	warnings := o.listWarnings()
	if o.lacksHours() && o.areLateWaitsLeftByTimeOff() {
		warnings = slices.DeleteFunc(warnings, func(code string) bool { return code == "long_wait" })
	}
	o.samples[start] = append(o.samples[start], cmp.Or(warnings...))
	for customer := range o.unnoticed {
		o.unnoticed[customer] += sampleStep
		if o.unnoticed[customer] > noticeWithin {
			o.missedRequests++
			delete(o.unnoticed, customer)
		}
	}
}

// areLateWaitsLeftByTimeOff reports whether some waits are late, and each is for a request that came after its assignee had signed off
// for the last time before their time off. Without hours nothing moves, and nobody here reassigns, so that warning is right.
func (o *office) areLateWaitsLeftByTimeOff() (found bool) {
	state := o.clock.State
	for _, c := range o.listWaiting() {
		wait, _ := state.Conversations.PossibleWait(&c)
		terms, _ := state.TermsOfWait(wait.WaitClass)
		clock := state.WaitClockOf(wait.TeamInbox)
		if dueMs := state.WaitDeadline(&clock, wait, terms); dueMs == 0 || dueMs > o.clock.NowMs {
			continue
		}
		w := o.workers[state.Agents.IDOf(c.CurrentAssignee())]
		arrivedMs := max(state.LatestRequestMs(&c), c.Assignment.SinceMs) // a merge can move a request to its owner later
		if w == nil || !w.missesThroughTimeOff(time.UnixMilli(arrivedMs).Sub(monthStart), o.now()) {
			return false
		}
		found = true
	}
	return found
}

// mostAlertsIn returns the highest number of alerts that one person got.
func (o *office) mostAlertsIn(in period) (most int) {
	for _, times := range o.alertTimes {
		most = max(most, in.count(times))
	}
	return most
}

// mostMessagesIn is mostAlertsIn, with the summaries about colleagues' time off.
func (o *office) mostMessagesIn(in period) (most int) {
	for id := range o.workers {
		most = max(most, in.count(o.alertTimes[id])+in.count(o.summaries[id]))
	}
	return most
}

func (p period) count(sorted []time.Duration) int {
	first, _ := slices.BinarySearch(sorted, p.from)
	end, _ := slices.BinarySearch(sorted, p.until)
	return end - first
}

// planStrandedCustomer lets a customer whom nobody can serve arrive at night, when the daily limit may hold back alerts.
func (o *office) planStrandedCustomer() {
	wait := period{o.lastWeek().from + day + 4*time.Hour, o.lastWeek().from + day + 10*time.Hour}
	o.plan(wait.from, func() {
		from := object{"address": "+358401234567"}
		o.send("POST", "/v1/conversations", object{"id": "stranded", "inbox": "web", "from": from, "requires": object{"language": "fi"}})
	})
	o.plan(wait.until, func() {
		if warnings := o.listWarnings(); !slices.Contains(warnings, "no_matching_agent") {
			o.t.Errorf("the stranded customer is not listed in %v", warnings)
		}
		if o.mostAlertsIn(wait) == 0 {
			o.t.Error("nobody was alerted to the stranded customer")
		}
		o.clock.MustApply(supervisor, fsm.CloseConversation{Conversation: "stranded"})
	})
}

// checkHealthyWeeks judges the worst of them.
func (o *office) checkHealthyWeeks() {
	alerts, worstDay, percent := 0, 0, 0.0
	codes := map[string]int{}
	for start := time.Duration(0); start < o.lastWeek().from; start += week {
		healthy := period{start, start + week}
		opensWithBacklog := o.hasClosure && closure.contains(start-week) && o.statuses == setByShifts // the closure's leads are queued
		if o.hasShutdown && shutdown.contains(start) || o.isUpgraded && start < upgradeTime || opensWithBacklog {
			continue
		}
		if o.hasShutdown && healthy.contains(shutdown.from) {
			healthy.until = shutdown.from
		}
		alerts = max(alerts, o.mostMessagesIn(healthy))
		for date := start; date < healthy.until; date += day {
			worstDay = max(worstDay, o.mostAlertsIn(period{date, date + day}))
		}
		warnings := 0
		for _, code := range o.samples[start] {
			if code != "" {
				codes[code]++
				warnings++
			}
		}
		percent = max(percent, 100*float64(warnings)/float64(max(len(o.samples[start]), 1)))
	}
	o.t.Logf("worst healthy week: %d alerts (%d on one day), warnings for %.0f %% of working time %v", alerts, worstDay, percent, codes)
	if alerts > maxAlertsPerWeek && !o.lacksHours() && !o.strandsCustomers {
		o.t.Errorf("a supervisor got %d alerts in a healthy week, want at most %d", alerts, maxAlertsPerWeek)
	}
	if percent > maxWarningPercent && !o.strandsCustomers && !o.startsApart {
		o.t.Errorf("a warning was listed for %.1f %% of a healthy week, want at most %d %%", percent, maxWarningPercent)
	}
}

// checkNights counts from noon to noon. On the first morning of a vacation, one alert about the customers whom it has stranded is
// not the night's.
func (o *office) checkNights() {
	nights := period{0, o.lastWeek().from}
	if o.hasShutdown {
		nights = period{shutdown.from - day, shutdown.until - day}
		o.t.Logf("shutdown: %d alerts", o.mostAlertsIn(shutdown))
	} else if !o.lacksHours() {
		return
	}
	for noon := nights.from + day/2; noon < nights.until; noon += day {
		night := period{noon, noon + day}
		alerts := o.mostAlertsIn(night)
		if night.count(o.strandedAlerts) > 0 && o.beginsTimeOffIn(night) {
			alerts--
		}
		if alerts > maxAlertsPerNight {
			o.t.Errorf("a supervisor got %d alerts in the day after %s, want at most %d", alerts, timestamp(noon), maxAlertsPerNight)
			return
		}
	}
}

func (o *office) beginsTimeOffIn(in period) bool {
	return slices.ContainsFunc(o.members, func(w *worker) bool { return !w.isOnTimeOff(in.from) && w.isOnTimeOff(in.until) })
}

func (o *office) checkCustomers() {
	if o.missedRequests > 0 {
		o.t.Errorf("nobody who can act was notified of %d requests", o.missedRequests)
	}
	if o.misdirectedReturns > 0 {
		o.t.Errorf("%d returning customers went to a colleague of their available owner", o.misdirectedReturns)
	}
	if o.movedOwners > 0 {
		o.t.Errorf("%d established customers changed their owner", o.movedOwners)
	}
	if len(o.ownedSince) == 0 && !o.isSupport {
		o.t.Error("no customer got an owner")
	}
}

func (o *office) checkEarlyStarter() {
	if isWarned := slices.Contains(o.listWarnings(), "early_starters"); isWarned != o.startsApart {
		o.t.Errorf("warning of early starters: got %t, want %t", isWarned, o.startsApart)
	}
	if o.startsApart && !strings.Contains(string(o.send("GET", "/v1/reports/turns", nil)), "starts before colleagues") {
		o.t.Error("the fairness report does not name the early start")
	}
	var all, even []int
	for _, w := range o.members {
		all = append(all, o.turns[w.id])
		if slices.Contains(o.crews[:o.evenCrews], w.crew) && !o.hasStaffVacations {
			even = append(even, o.turns[w.id])
		}
	}
	o.t.Logf("turns: %v", all)
	if len(even) > 0 && o.officeHours != (period{}) && slices.Max(all) > slices.Min(even)+maxTurnsApart {
		o.t.Errorf("the early starter is ahead in %v, although the night's leads are held", all)
	}
	if len(even) > 0 && slices.Max(even)-slices.Min(even) > maxTurnsApart {
		o.t.Errorf("colleagues got %v turns, want at most %d apart", even, maxTurnsApart)
	}
}

package httpapi

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/render"
	"github.com/rondohq/rondo/httpapi/internal/reports"
)

// A reportRecount derives the waiting time report from the definitions in reports.md. It shares no
// code with the ledger: it reads whole records, one conversation at a time, and searches them.
type reportRecount struct {
	s            *store.State
	fromMs, toMs int64
	nowMs        int64
	zone         *time.Location
	hours        recountHours
	inbox        store.InboxID      // of the request being counted
	counts       map[string]int     // by group and figure, such as "team t/came"
	waits        map[string][]int64 // milliseconds, with the same keys as counts
	targets      map[string][]int   // the target percentage of each outcome, by group
	outcomes     map[string]int     // the service level events that the times call for
}

// A recordWithStateAfter is a record with the conversation's state after it.
type recordWithStateAfter struct {
	store.Record
	pending, closed  bool
	snoozed, withBot bool
	person           store.AgentHandle // the assignee, unless that is a bot
	personMs         int64
	outcomes         []store.Record // the service level events that follow the record
}

const recountWithinMs = 90_000

// A recountTarget is a service level target, and its hours in the seeds that use working hours.
type recountTarget struct {
	percent  int
	withinMs int64
	hours    string
}

func targetOf(inbox store.InboxID) recountTarget {
	if inbox == "chat" {
		return recountTarget{90, 45_000, "inbox"}
	}
	return recountTarget{80, 120_000, "office"}
}

// recountHours says which time counts in the report's durations, and whether the targets use
// working hours.
type recountHours struct {
	report  string
	targets bool
}

// deskSchedules holds each schedule's daily hours in UTC. They open and close while the test
// plays, and "late" is the schedule of the inbox "chat".
var deskSchedules = map[string][][2]string{
	"office": {{"00:35", "05:45"}, {"09:03", "14:10"}, {"14:14", "19:22"}, {"19:26", "23:00"}},
	"late":   {{"00:00", "00:36"}, {"05:44", "09:02"}, {"14:09", "14:15"}, {"19:23", "22:00"}},
}

// elapsedMs returns the time between fromMs and toMs that counts for the current request.
func (r *reportRecount) elapsedMs(hours string, fromMs, toMs int64) (ms int64) {
	if hours == "inbox" && r.inbox == "chat" {
		hours = "late"
	}
	daily, scheduled := deskSchedules[hours]
	if !scheduled {
		return toMs - fromMs
	}
	for day := time.UnixMilli(fromMs).UTC().Truncate(24 * time.Hour); day.UnixMilli() < toMs; day = day.AddDate(0, 0, 1) {
		at := func(clock string) int64 {
			t, _ := time.Parse(time.DateTime, day.Format(time.DateOnly)+" "+clock+":00")
			return t.UnixMilli()
		}
		for _, open := range daily {
			ms += max(0, min(toMs, at(open[1]))-max(fromMs, at(open[0])))
		}
	}
	return ms
}

func (r *reportRecount) all() {
	histories := map[store.ConversationHandle][]store.Record{}
	for rec := range r.s.Records.From(store.RecordID{}) {
		if isOutcome(rec) {
			r.outcomes[fmt.Sprint(rec.Conversation, outcomeName(rec))]--
		}
		if rec.Conversation != 0 {
			histories[rec.Conversation] = append(histories[rec.Conversation], rec)
		}
	}
	for _, history := range histories {
		for _, request := range r.requests(history) {
			r.request(request)
		}
	}
}

func isOutcome(rec store.Record) bool {
	return rec.Event == store.ServiceLevelMet || rec.Event == store.ServiceLevelBreached
}

func outcomeName(rec store.Record) string {
	return strings.TrimPrefix(rec.Event.String(), "conversation.service_level_")
}

func fromCustomer(rec store.Record) bool {
	return !rec.Automatic && (rec.Event == store.MessageReceived || rec.Event == store.ConversationReopened && rec.MessageID != "")
}

// requests splits a conversation's history where a customer comes with a request.
func (r *reportRecount) requests(history []store.Record) (list [][]recordWithStateAfter) {
	var at recordWithStateAfter
	for i, rec := range history {
		if isOutcome(rec) {
			steps := list[len(list)-1]
			steps[len(steps)-1].outcomes = append(steps[len(steps)-1].outcomes, rec)
			continue
		}
		starts := i == 0 && rec.Routing.State != store.StateOutbound || fromCustomer(rec) && (at.closed || len(list) == 0)
		before := at
		if at.Record = rec; starts || at.closed && rec.Event == store.ConversationReopened {
			if at.personMs = rec.TimeMs; at.closed || rec.Decision != nil { // an outbound conversation may already have an assignee
				at.person = 0
			}
		}
		if rec.HasRouting() {
			if at.closed = rec.Routing.Status == store.StatusClosed; !at.closed {
				at.pending, at.snoozed = rec.Routing.Status == store.StatusPending, rec.Routing.Status == store.StatusSnoozed
			}
		}
		if d := rec.Decision; d != nil && !at.closed {
			agent, _ := r.s.Agents.Get(d.Assignee)
			if at.withBot = agent.Kind == store.Bot; at.withBot {
				agent.Handle = 0
			}
			if agent.Handle != at.person || before.pending && !at.pending {
				at.person, at.personMs = agent.Handle, rec.TimeMs
			}
		}
		if starts {
			list = append(list, nil)
		}
		if n := len(list); n > 0 {
			list[n-1] = append(list[n-1], at)
		}
	}
	return list
}

// replier returns the person who replied in a step.
func (r *reportRecount) replier(at recordWithStateAfter) (store.AgentHandle, bool) {
	if at.Event != store.MessageSent || at.Automatic {
		return 0, false
	}
	if id, ok := strings.CutPrefix(at.Actor, "agent:"); ok {
		agent, _ := r.s.Agents.ByID(store.AgentID(id))
		return agent.Handle, agent.Kind != store.Bot
	}
	return at.person, !at.pending
}

func (at recordWithStateAfter) active() bool { return !at.pending && !at.closed }

// waitRestartMs returns when the customer last began to wait for a person.
func waitRestartMs(steps []recordWithStateAfter) int64 {
	for i := len(steps) - 1; i > 0; i-- {
		if steps[i].active() && !steps[i-1].active() || !steps[i].closed && steps[i-1].closed {
			return steps[i].TimeMs
		}
	}
	return steps[0].TimeMs
}

func (r *reportRecount) request(steps []recordWithStateAfter) {
	first, last := steps[0], steps[len(steps)-1]
	r.inbox = r.s.Inboxes.IDOf(first.Inbox)
	assigned := slices.IndexFunc(steps, func(at recordWithStateAfter) bool { return at.person != 0 })
	replyIndex := slices.IndexFunc(steps, func(at recordWithStateAfter) bool { _, ok := r.replier(at); return ok })
	if first.Inbox == 0 {
		replyIndex = assigned
	}
	r.expectOutcome(steps, replyIndex)
	r.laterReplies(steps, replyIndex)

	waiting := last.active() && last.person == 0 && !last.snoozed && !last.withBot
	excluded := assigned < 0 && (last.pending || !waiting && !last.closed)
	closed := last
	for _, at := range steps {
		if at.Event == store.ConversationIsClosed {
			closed = at
		}
	}
	abandoned := last.closed && assigned < 0 && !excluded && first.Inbox != 0 && !strings.HasPrefix(closed.Actor, "agent:") &&
		(replyIndex < 0 || steps[replyIndex].Seq > closed.Seq)
	groups := r.groups(first.TimeMs, first.Inbox, r.teamOf(steps, replyIndex, closed))
	r.serviceLevel(steps, groups, abandoned)
	for figure, is := range map[string]bool{"came": true, "leads": first.Inbox == 0,
		"pending": excluded && !last.closed, "closed_before_handoff": excluded && last.closed,
		"returning": first.Event == store.ConversationReopened && r.wasClosed(first.Record)} {
		if is {
			r.count(groups, figure)
		}
	}
	r.botOutcome(steps, groups, excluded)
	if excluded {
		return
	}
	switch {
	case waiting:
		r.count(r.groups(first.TimeMs, first.Inbox, last.Team), "waiting")
		r.waited(steps, last.personMs, 0)
	case assigned >= 0:
		r.waited(steps, waitRestartMs(steps[:assigned+1]), steps[assigned].TimeMs)
	default:
		r.count(groups, "unassigned")
	}
	r.firstReply(steps, replyIndex, groups)
	if abandoned {
		r.wait(groups, "abandoned", waitRestartMs(steps), closed.TimeMs)
	} else if last.closed && first.Inbox != 0 {
		start := steps[slices.IndexFunc(steps, func(at recordWithStateAfter) bool { return !at.pending })].TimeMs
		r.wait(append(groups, r.agent(first.TimeMs, last.person)...), "resolution", start, closed.TimeMs)
	}
}

// timeByTeam adds up the time from fromMs to toMs by the team that had the request, and returns the
// teams in the order in which they last had it.
func (r *reportRecount) timeByTeam(steps []recordWithStateAfter, hours string, fromMs, toMs int64) (spentMs map[store.TeamHandle]int64, order []store.TeamHandle) {
	spentMs = map[store.TeamHandle]int64{}
	for i, at := range steps {
		untilMs := int64(math.MaxInt64)
		if i+1 < len(steps) {
			untilMs = steps[i+1].TimeMs
		}
		if from, to := max(at.TimeMs, fromMs), min(untilMs, toMs); from < to || at.TimeMs <= toMs && toMs < untilMs {
			spentMs[at.Team] += r.elapsedMs(hours, from, to)
			order = append(order, at.Team)
		}
	}
	return spentMs, order
}

// teamOf returns the team in which the customer waited longest.
func (r *reportRecount) teamOf(steps []recordWithStateAfter, replyIndex int, closed recordWithStateAfter) (team store.TeamHandle) {
	fromMs, toMs := waitRestartMs(steps), r.nowMs
	if replyIndex >= 0 {
		if fromMs, toMs = waitRestartMs(steps[:replyIndex+1]), steps[replyIndex].TimeMs; steps[replyIndex].pending {
			fromMs = toMs
		}
	} else if closed.closed {
		toMs = closed.TimeMs
	}
	if i := slices.IndexFunc(steps, func(at recordWithStateAfter) bool { return len(at.outcomes) > 0 }); i >= 0 {
		toMs = steps[i].outcomes[0].TimeMs
	}
	spentMs, order := r.timeByTeam(steps, "always", min(fromMs, toMs), toMs)
	for _, other := range order {
		if spentMs[other] >= spentMs[team] {
			team = other
		}
	}
	return team
}

// waited adds a wait for an assignee: in parts for the teams, and whole for the other groups.
func (r *reportRecount) waited(steps []recordWithStateAfter, fromMs, toMs int64) {
	first, last := steps[0], steps[len(steps)-1]
	spentMs, _ := r.timeByTeam(steps, r.hours.report, fromMs, cmp.Or(toMs, r.nowMs))
	isTeamGroup := func(group string) bool { return strings.HasPrefix(group, "team ") }
	r.wait(slices.DeleteFunc(r.groups(first.TimeMs, first.Inbox, 0), isTeamGroup), "waited", fromMs, toMs)
	for team, ms := range spentMs {
		groups := slices.DeleteFunc(r.groups(first.TimeMs, first.Inbox, team), func(group string) bool { return !isTeamGroup(group) })
		r.took(groups, "waited", ms, toMs == 0 && team == last.Team)
	}
}

// serviceLevel counts a request's outcomes for its groups. Every request at the desk has a target.
func (r *reportRecount) serviceLevel(steps []recordWithStateAfter, groups []string, abandoned bool) {
	count := func(groups []string, outcome string) {
		r.count(groups, "service_level/"+outcome)
		for _, group := range groups {
			r.targets[group] = append(r.targets[group], targetOf(r.inbox).percent)
		}
	}
	for _, at := range steps {
		for _, rec := range at.outcomes {
			count(slices.Concat(groups, r.agent(steps[0].TimeMs, rec.Agent)), outcomeName(rec))
			abandoned = false
		}
	}
	if abandoned {
		count(groups, "abandoned")
	}
}

// wasClosed reports whether the conversation was closed before a reopening, and had had a request.
func (r *reportRecount) wasClosed(rec store.Record) bool {
	for at := rec.Previous; at != 0; at = rec.Previous {
		if rec, _ = r.s.Records.At(at); fromCustomer(rec) || rec.Event == store.ConversationOpened && rec.Routing.State != store.StateOutbound {
			return true
		}
	}
	return false
}

func wasHandedOff(steps []recordWithStateAfter) bool {
	first := slices.IndexFunc(steps, func(at recordWithStateAfter) bool { return at.pending })
	return first >= 0 && slices.ContainsFunc(steps[first:], func(at recordWithStateAfter) bool { return !at.pending })
}

func (r *reportRecount) botOutcome(steps []recordWithStateAfter, groups []string, excluded bool) {
	isAnswered := slices.ContainsFunc(steps, func(at recordWithStateAfter) bool {
		_, byPerson := r.replier(at)
		isSent := at.Event == store.MessageSent && (!at.Automatic || at.Actor == "agent:bot")
		return isSent && at.pending && !byPerson
	})
	switch last := steps[len(steps)-1]; {
	case excluded && last.closed && isAnswered:
		r.count(groups, "bot/resolved")
	case excluded && last.closed:
		r.count(groups, "bot/closed_unanswered")
	case wasHandedOff(steps) && !(excluded && last.pending):
		r.count(groups, "bot/handed_off")
	}
}

func (r *reportRecount) firstReply(steps []recordWithStateAfter, replyIndex int, groups []string) {
	arrivedMs, last := steps[0].TimeMs, steps[len(steps)-1]
	owner, figures := last.person, []string{"first_reply"}
	if steps[0].Inbox == 0 {
		figures = append(figures, "speed_to_lead")
	}
	switch {
	case replyIndex >= 0:
		at, start := steps[replyIndex], waitRestartMs(steps[:replyIndex+1])
		if at.pending {
			start = at.TimeMs
		}
		by, _ := r.replier(at)
		owner = cmp.Or(by, owner)
		for _, figure := range figures {
			r.reply(groups, figure, arrivedMs, start, at, by, at.TimeMs)
		}
		if wasHandedOff(steps) {
			r.wait(groups, "bot/wait_after_handoff", start, at.TimeMs)
		}
	case last.closed:
		r.count(groups, "silent")
	default:
		r.count(groups, "unanswered")
		for _, figure := range figures {
			r.reply(groups, figure, arrivedMs, waitRestartMs(steps), last, last.person, 0)
		}
		if wasHandedOff(steps) {
			r.wait(groups, "bot/wait_after_handoff", waitRestartMs(steps), 0)
		}
	}
	r.count(r.agent(arrivedMs, owner), "came")
}

func (r *reportRecount) laterReplies(steps []recordWithStateAfter, replyIndex int) {
	for i := replyIndex + 1; replyIndex >= 0 && i < len(steps); i++ {
		wrote := steps[i]
		if !fromCustomer(wrote.Record) {
			continue
		}
		groups := r.groups(wrote.TimeMs, wrote.Inbox, wrote.Team)
		n := slices.IndexFunc(steps[i:], func(at recordWithStateAfter) bool { _, ok := r.replier(at); return ok || at.closed })
		if n < 0 {
			last := steps[len(steps)-1]
			r.reply(groups, "next_reply", wrote.TimeMs, wrote.TimeMs, last, last.person, 0)
			return
		}
		if i += n; !steps[i].closed {
			by, _ := r.replier(steps[i])
			r.reply(groups, "next_reply", wrote.TimeMs, wrote.TimeMs, steps[i], by, steps[i].TimeMs)
		}
	}
}

// expectOutcome works out from the times alone whether the request met its target.
func (r *reportRecount) expectOutcome(steps []recordWithStateAfter, replyIndex int) {
	target, startMs := targetOf(r.inbox), int64(0)
	if !r.hours.targets {
		target.hours = "always"
	}
	late := func(ms int64) bool { return startMs != 0 && r.elapsedMs(target.hours, startMs, ms) > target.withinMs }
	expect := func(outcome string) { r.outcomes[fmt.Sprint(steps[0].Conversation, outcome)]++ }
	for i, at := range steps {
		if startMs == 0 && at.active() {
			startMs = at.TimeMs
		}
		switch {
		case late(at.TimeMs):
			expect("breached")
			return
		case i == replyIndex:
			if startMs != 0 {
				expect("met")
			}
			return
		case !at.active():
			startMs = 0
		}
	}
	if row, _ := r.s.Conversations.Get(steps[0].Conversation); row.Status != store.StatusClosed && late(r.nowMs) {
		expect("breached")
	}
}

func (r *reportRecount) reply(groups []string, figure string, countedMs, fromMs int64, at recordWithStateAfter, by store.AgentHandle, toMs int64) {
	if r.wait(groups, figure, fromMs, toMs); by == at.person {
		fromMs = max(fromMs, at.personMs)
	}
	r.wait(r.agent(countedMs, by), figure, fromMs, toMs)
}

// wait adds a wait, which is ongoing if toMs is 0.
func (r *reportRecount) wait(groups []string, figure string, fromMs, toMs int64) {
	r.took(groups, figure, r.elapsedMs(r.hours.report, fromMs, cmp.Or(toMs, r.nowMs)), toMs == 0)
}

func (r *reportRecount) took(groups []string, figure string, ms int64, ongoing bool) {
	for _, group := range groups {
		r.waits[group+"/"+figure] = append(r.waits[group+"/"+figure], ms)
	}
	if ongoing {
		r.count(groups, figure+"/ongoing")
		return
	}
	if r.count(groups, figure+"/count"); ms <= recountWithinMs {
		r.count(groups, figure+"/within")
	}
}

func (r *reportRecount) count(groups []string, figure string) {
	for _, group := range groups {
		r.counts[group+"/"+figure]++
	}
}

func (r *reportRecount) groups(ms int64, inbox store.InboxHandle, team store.TeamHandle) []string {
	if ms < r.fromMs || ms >= r.toMs {
		return nil
	}
	t := time.UnixMilli(ms).In(r.zone)
	groups := []string{"all ", "team " + reports.StringOrEmpty(render.TeamIDOrNull(r.s, team)), "day " + t.Format(time.DateOnly), "hour " + strings.ToLower(t.Format("Mon 15"))}
	if inbox != 0 {
		groups = append(groups, "inbox "+*render.InboxIDOrNull(r.s, inbox))
	}
	return groups
}

func (r *reportRecount) agent(ms int64, agent store.AgentHandle) []string {
	if agent == 0 || ms < r.fromMs || ms >= r.toMs {
		return nil
	}
	return []string{"agent " + *render.AgentIDOrNull(r.s, agent)}
}

// figures returns every figure that is not zero.
func (r *reportRecount) figures() map[string]float64 {
	all := map[string]float64{}
	for name, n := range r.counts {
		all[name] = float64(n)
		if group, met := strings.CutSuffix(name, "/met"); met {
			all[group+"/percent"] = math.Floor(1000*float64(n)/float64(n+r.counts[group+"/breached"]+r.counts[group+"/abandoned"])) / 10
		}
	}
	for group, targets := range r.targets {
		sum := 0
		for _, percent := range targets {
			sum += percent
		}
		all[group+"/service_level/target_percent"] = math.Floor(10*float64(sum)/float64(len(targets))) / 10
	}
	for name, waits := range r.waits {
		slices.Sort(waits)
		sum := int64(0)
		for _, ms := range waits {
			sum += ms / 1000
		}
		all[name+"/mean_seconds"] = math.Round(float64(sum) / float64(len(waits)))
		all[name+"/median_seconds"] = math.Round(float64(waits[(len(waits)-1)/2]/1000+waits[len(waits)/2]/1000) / 2)
		for figure, percent := range map[string]int{"p95": 95, "longest": 100} {
			all[name+"/"+figure+"_seconds"] = float64(waits[int(math.Ceil(float64(percent*len(waits))/100))-1] / 1000)
		}
	}
	maps.DeleteFunc(all, func(_ string, n float64) bool { return n == 0 })
	return all
}

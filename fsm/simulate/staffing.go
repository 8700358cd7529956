package simulate

import (
	"cmp"
	"context"
	"math"
	"slices"
	"time"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/rotation"
)

const (
	hoursPerWeek = 7 * 24
	// maxHandlingMs is the longest median time that conversations can be open for that time to be work.
	maxHandlingMs = 4 * hourMs
)

// Weekdays are the days of the week as the API names them, from Monday.
var Weekdays = []string{"mon", "tue", "wed", "thu", "fri", "sat", "sun"}

// A Staffing is the number of agents that a team needs in each hour of the week.
type Staffing struct {
	Team     store.TeamID   `json:"team"` // The team's id.
	Zone     string         `json:"zone"` // The time zone of the hours.
	Goal     Goal           `json:"goal"`
	Workload Workload       `json:"workload"`
	Hours    []StaffingHour `json:"hours"`        // The 168 hours of the week, from Monday at 00:00.
	Check    *Confirmation  `json:"confirmation"` // The simulation of the hour in `at`; null if none was requested.
}

// A Goal is the share of conversations to assign within a time.
type Goal struct {
	Percent       int   `json:"percent"`        // From 1 to 99.
	WithinSeconds int64 `json:"within_seconds"` // From 0 to 86400.
}

// A Workload is what a staffing estimate is based on.
type Workload struct {
	From            string `json:"from"`             // The start of the history that was used, in RFC 3339.
	To              string `json:"to"`               // Its end, in RFC 3339.
	Conversations   int    `json:"conversations"`    // The number of conversations that arrived.
	HandlingSeconds int64  `json:"handling_seconds"` // The mean time for which a conversation takes a slot, including wrap-up.
	WrapUpSeconds   int64  `json:"wrap_up_seconds"`  // The wrap-up that was assumed.
	Slots           int    `json:"slots"`            // The number of conversations that an agent handles at once.
	PatienceSeconds *int64 `json:"patience_seconds"` // The mean time after which customers give up (Erlang A); null if they never do (Erlang C).
}

// A StaffingHour is one hour of the week.
type StaffingHour struct {
	Day       string   `json:"day"`       // `mon`, `tue`, `wed`, `thu`, `fri`, `sat` or `sun`.
	Hour      int      `json:"hour"`      // From 0 to 23.
	Weeks     int      `json:"weeks"`     // How often the history contains this hour. If 0, nothing is known about it.
	Arrivals  float64  `json:"arrivals"`  // The mean number of conversations.
	Needed    int      `json:"needed"`    // The agents needed to meet the goal.
	Scheduled *int     `json:"scheduled"` // The members on a shift in the middle of this hour in the coming week; null if no member has shifts.
	Available *float64 `json:"available"` // The mean number of members who were available in the middle of this hour; null if unknown.
}

// A Demand is the work that reached one team.
type Demand struct {
	state        *store.State
	team         store.Team
	fromMs, toMs int64
	outcomes     []*outcome
	present      map[store.AgentID][]Span // when the members were available
}

// ReadTeamDemand reads a team's demand from a cluster's history. counts selects the conversations.
func ReadTeamDemand(s *store.State, team store.Team, fromMs int64, counts func(store.InboxHandle) bool, progress ProgressFunc) (*Demand, error) {
	d := &Demand{state: s, team: team, fromMs: s.NowMs, toMs: s.NowMs, present: map[store.AgentID][]Span{}}
	records := map[store.ConversationHandle][]store.Record{} // newest first, until the opening is found
	n := 0
	for rec := range s.Records.Before(store.RecordID{}) {
		if rec.TimeMs < fromMs {
			d.fromMs = fromMs
			break
		}
		if n++; n%recordsPerProgress == 0 {
			if err := progress(float64(s.NowMs-rec.TimeMs) / float64(s.NowMs-fromMs+1)); err != nil {
				return nil, err
			}
		}
		if d.fromMs = rec.TimeMs; rec.Conversation == 0 || !rec.HasRouting() {
			continue
		}
		records[rec.Conversation] = append(records[rec.Conversation], rec)
		if rec.Event == store.ConversationOpened {
			o := &outcome{}
			for _, rec := range slices.Backward(records[rec.Conversation]) {
				o.applyRecord(s, &rec)
			}
			if delete(records, rec.Conversation); o.team == team.ID && o.arrivedMs > 0 && counts(rec.OriginInbox()) {
				o.decisions, d.outcomes = nil, append(d.outcomes, o)
			}
		}
	}
	for _, m := range s.MembersOf(team.Handle) {
		agent, _ := s.Agents.Get(m.Agent)
		d.present[agent.ID] = availableSpans(s, agent, d.fromMs)
	}
	return d, nil
}

// availableSpans returns when an agent was available, back to fromMs.
func availableSpans(s *store.State, agent store.Agent, fromMs int64) (spans []Span) {
	untilMs := s.NowMs
	for rec := range s.PresenceHistory(agent, 0) {
		if rec.Status == rotation.StatusAvailable {
			spans = append(spans, Span{rec.TimeMs, untilMs})
		}
		if untilMs = rec.TimeMs; untilMs < fromMs {
			break
		}
	}
	return spans
}

// Demand returns the demand of a log's team.
func (h *History) Demand() *Demand {
	team, _ := h.Current.Teams.ByID(LogTeam)
	d := &Demand{state: h.Current, team: team, fromMs: h.FromMs / dayMs * dayMs, toMs: h.ToMs}
	for _, t := range h.tracks {
		d.outcomes = append(d.outcomes, &t.actual)
	}
	return d
}

// A StaffingOptions is the goal, and the assumptions that override the history.
type StaffingOptions struct {
	Goal   Goal
	Zone   *time.Location
	Model  Model
	WorkMs int64 // the work per conversation, one at a time; 0: the time for which it is open
	At     *int  // the hour of the week to confirm, from 0
}

// A staffingPlan is a demand under the assumptions of a question.
type staffingPlan struct {
	StaffingOptions

	handlingMs []int64 // samples; nil: exponential, with the mean WorkMs
	slots      int
	queue      ErlangQueue
	arrivals   [hoursPerWeek][]int // the count in each week
}

// EstimateStaffing estimates the agents needed in each hour, and confirms one hour by simulation.
func (d *Demand) EstimateStaffing(ctx context.Context, q StaffingOptions, progress ProgressFunc) (*Staffing, error) {
	p, err := d.newPlan(q)
	if err != nil {
		return nil, err
	}
	s := &Staffing{Team: d.team.ID, Zone: q.Zone.String(), Goal: q.Goal, Workload: Workload{From: formatTime(d.fromMs), To: formatTime(d.toMs),
		Conversations: len(d.outcomes), HandlingSeconds: int64(math.Round(p.queue.HandlingSeconds)), WrapUpSeconds: q.Model.WrapUpMs / secondMs, Slots: p.slots}}
	if p.Model.PatienceMs > 0 {
		s.Workload.PatienceSeconds = new(p.Model.PatienceMs / secondMs)
	}
	for hour, counts := range p.arrivals {
		queue := p.queue
		queue.PerSecond = mean(counts) / 3600
		s.Hours = append(s.Hours, StaffingHour{Day: Weekdays[hour/24], Hour: hour % 24, Weeks: len(counts), Arrivals: roundToTenths(mean(counts)),
			Needed: queue.minAgentsFor(p.slots, float64(q.Goal.Percent)/100, float64(q.Goal.WithinSeconds))})
		if err := progress.Subrange(0, 0.02)(float64(hour) / hoursPerWeek); err != nil {
			return nil, err
		}
	}
	d.addCoverage(s.Hours, q.Zone)
	if q.At != nil {
		s.Check, err = p.confirmBySimulation(ctx, *q.At, s.Hours[*q.At].Needed, progress.Subrange(0.02, 1))
	}
	return s, err
}

func (d *Demand) newPlan(q StaffingOptions) (*staffingPlan, error) {
	if len(d.outcomes) < MinConversations {
		return nil, errorf("team", "too_little_history", "there is too little history: team %q had %d conversations, and at least %d are needed; try again later",
			d.team.ID, len(d.outcomes), MinConversations)
	}
	p := &staffingPlan{StaffingOptions: q, slots: 1}
	if q.WorkMs == 0 {
		if err := d.measureHandling(p); err != nil {
			return nil, err
		}
	}
	p.Model.PatienceMs = cmp.Or(q.Model.PatienceMs, fitPatience(d.outcomes))
	p.queue = ErlangQueue{HandlingSeconds: max((cmp.Or(float64(q.WorkMs), mean(p.handlingMs))+float64(q.Model.WrapUpMs))/secondMs, 1), PatienceSeconds: float64(max(p.Model.PatienceMs, 0)) / secondMs}
	arrived := map[int64]int{}
	for _, o := range d.outcomes {
		arrived[hourStart(o.arrivedMs, q.Zone)]++
	}
	for _, ms := range d.coveredHourStarts(q.Zone) {
		p.arrivals[hourOfWeek(ms, q.Zone)] = append(p.arrivals[hourOfWeek(ms, q.Zone)], arrived[ms])
	}
	return p, nil
}

// measureHandling takes the handling time from how long conversations were open, if that is plausible.
func (d *Demand) measureHandling(p *staffingPlan) error {
	const remedy = "state the minutes of work per conversation (--work 10m)"
	assigned := 0
	for _, o := range d.outcomes {
		if o.assignedMs == 0 {
			continue
		}
		if assigned++; o.closedMs != 0 {
			p.handlingMs = append(p.handlingMs, o.closedMs-o.assignedMs)
		}
	}
	slices.Sort(p.handlingMs)
	switch p.slots = d.medianCapacity(); {
	case p.slots == 0:
		return errorf("work_seconds", "no_capacity", "team %q has no capacity limit, so one agent could take everything and nobody would wait; set a capacity, or %s", d.team.ID, remedy)
	case len(p.handlingMs) < MinConversations || 4*len(p.handlingMs) < 3*assigned || percentile(p.handlingMs, 50) > maxHandlingMs:
		return errorf("work_seconds", "long_conversations", "the conversations of team %q stay open for hours or days, which says little about the work in them; %s", d.team.ID, remedy)
	}
	return nil
}

// medianCapacity returns the median capacity of the team's members, or 0 if most have no limit.
func (d *Demand) medianCapacity() int {
	var limits []int64
	for _, m := range d.state.MembersOf(d.team.Handle) {
		agent, _ := d.state.Agents.Get(m.Agent)
		_, inTeam := d.state.MemberLoad(d.team.Handle, m.Agent)
		limits = append(limits, int64(min(cmp.Or(inTeam, math.MaxUint32), cmp.Or(agent.Limits.Open, math.MaxUint32))))
	}
	slices.Sort(limits)
	if median := cmp.Or(percentile(limits, 50), int64(d.team.Capacity.Open)); median < math.MaxUint32 && !d.team.Rotation.IgnoreCapacity {
		return int(median)
	}
	return 0
}

// coveredHourStarts returns the start of each hour that the history covers for the most part.
func (d *Demand) coveredHourStarts(zone *time.Location) (starts []int64) {
	for ms := hourStart(d.fromMs+hourMs/2, zone); ms+hourMs/2 <= d.toMs; ms = hourStart(ms+hourMs*3/2, zone) {
		starts = append(starts, ms)
	}
	return starts
}

// addCoverage adds how many members are scheduled, and how many were available.
func (d *Demand) addCoverage(hours []StaffingHour, zone *time.Location) {
	var available [hoursPerWeek][]int
	for _, ms := range d.coveredHourStarts(zone) {
		n := 0
		for _, spans := range d.present {
			if slices.ContainsFunc(spans, func(s Span) bool { return s.FromMs <= ms+hourMs/2 && ms+hourMs/2 < s.ToMs }) {
				n++
			}
		}
		available[hourOfWeek(ms, zone)] = append(available[hourOfWeek(ms, zone)], n)
	}
	var scheduled [hoursPerWeek]int
	for i := range int64(hoursPerWeek + 1) { // one more, in case the clocks go back
		ms := hourStart(d.state.NowMs, zone) + (i+1)*hourMs + hourMs/2
		working, n := agentsOnShift(d.state, ms, false), 0
		for id := range d.present {
			if working[id] {
				n++
			}
		}
		scheduled[hourOfWeek(ms, zone)] = n
	}
	for i := range hours {
		if slices.Max(scheduled[:]) > 0 {
			hours[i].Scheduled = &scheduled[i]
		}
		if d.present != nil && len(available[i]) > 0 {
			hours[i].Available = new(roundToTenths(mean(available[i])))
		}
	}
}

func hourStart(ms int64, zone *time.Location) int64 {
	t := time.UnixMilli(ms).In(zone)
	return ms - int64(t.Minute())*minuteMs - int64(t.Second())*secondMs - int64(t.Nanosecond()/1e6)
}

func hourOfWeek(ms int64, zone *time.Location) int {
	t := time.UnixMilli(ms).In(zone)
	return (int(t.Weekday())+6)%7*24 + t.Hour()
}

func mean[N int | int64](values []N) float64 {
	sum := 0.0
	for _, v := range values {
		sum += float64(v)
	}
	return sum / float64(max(len(values), 1))
}

func roundToTenths(x float64) float64 { return math.Round(10*x) / 10 }

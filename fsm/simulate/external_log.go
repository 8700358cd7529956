package simulate

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"slices"

	"github.com/fxamacker/cbor/v2"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/collation"
	"github.com/rondohq/rondo/fsm/simulate/timeline"
	"github.com/rondohq/rondo/fsm/store"
)

// LogTeam is the id of the team and of the inbox that a log is played in.
const LogTeam = "support"

// An ExternalLog is the history of another product: one queue, with agents and cases.
type ExternalLog struct {
	Agents []LogAgent
	Cases  []LoggedCase // in order of arrival
	// Calls means that an agent has one case at a time, which starts with its assignment, and that presence
	// is inferred from the gaps between calls. Otherwise a case lasts from its arrival to its closing.
	Calls bool
}

// A LogAgent is an agent of a ExternalLog.
type LogAgent struct {
	ID, Name string
	Present  []Span // ignored for calls
}

// A Span is a period from one instant to another.
type Span struct{ FromMs, ToMs int64 }

// A LoggedCase is a ticket or a call.
type LoggedCase struct {
	ID         string
	Priority   uint8
	Attributes map[string]string
	ArrivedMs  int64
	TakenMs    int64  // 0: never
	Agent      string // who took it
	ClosedMs   int64  // 0: never
}

// The order of what happens in one instant of a log.
const (
	orderAvailable = iota << 32
	orderArrival
	orderClosing
	orderUnavailable
)

// History returns the log as the history of a team that uses round robin. For calls, an agent counts as
// absent during gaps of more than gapMs.
func (l *ExternalLog) History(gapMs int64) (*History, error) {
	if err := tooFewConversationsError(len(l.Cases)); err != nil {
		return nil, err
	}
	h := &History{origin: StartLog, FromMs: l.Cases[0].ArrivedMs}
	beginMs := h.FromMs
	for i, agent := range l.agentsWithPresence(gapMs) {
		for _, span := range agent.Present {
			for j, at := range []globalInput{{atMs: span.FromMs, order: orderAvailable + i}, {atMs: span.ToMs, order: orderUnavailable + i}} {
				put := fsm.PutPresence{Agent: store.AgentID(agent.ID), Status: [...]string{"available", "unavailable"}[j]}
				at.play = func(r *replay) { r.setPresence(system, put, false) }
				h.inputs = append(h.inputs, at)
			}
			beginMs, h.ToMs = min(beginMs, span.FromMs), max(h.ToMs, span.ToMs)
		}
	}
	for i, c := range l.Cases {
		h.tracks, h.ToMs = append(h.tracks, l.trackOfCase(i, c)), max(h.ToMs, c.ArrivedMs, c.ClosedMs)
	}
	if h.behavior = fitBehavior(h); l.Calls {
		h.behavior.absenceGapMs = gapMs
	} else {
		h.behavior.abandonAfterMs, h.behavior.tickets = NoPatienceLimit, true
	}
	capacity := uint32(0)
	if l.Calls {
		capacity = 1
	}
	var err error
	if h.start, err = newSingleTeamState(l.Agents, capacity, "round_robin", beginMs-1); err != nil {
		return nil, err
	}
	h.Current = h.start.Clone()
	return h, nil
}

// newSingleTeamState returns a state with one team and one inbox. A capacity of 0 means no limit.
func newSingleTeamState(agents []LogAgent, capacity uint32, strategy string, nowMs int64) (*store.State, error) {
	t := &timeline.Timeline{State: store.NewState(), NowMs: nowMs}
	t.MustApply(system, fsm.BeginTerm{Node: "simulation", Term: 1, Semantics: store.MaxFeatureLevel, Collation: collation.Version, ClusterID: "simulation"})
	t.MustApply(system, fsm.RaiseSemantics{To: store.MaxFeatureLevel, Founding: true})
	team := fsm.PutTeam{ID: LogTeam, Name: "Support", Rotation: &store.RotationSettings{Strategy: strategy, DrainBurst: new(uint32(0))}}
	if capacity > 0 {
		team.Capacity = &fsm.CapacitySettings{Open: &capacity}
	}
	for _, a := range agents {
		t.MustApply(system, fsm.PutAgent{ID: store.AgentID(a.ID), Name: a.Name, SortKey: cbor.ByteString(collation.Key(a.Name)), Collation: collation.Version})
		team.Members = append(team.Members, fsm.TeamMember{Agent: store.AgentID(a.ID)})
	}
	t.MustApply(system, team)
	t.MustApply(system, fsm.PutInbox{ID: LogTeam, Name: "Support", Assignment: fsm.InboxAssignment{Mode: "rotation", Team: LogTeam}})
	if err := t.Err(); err != nil {
		return nil, fmt.Errorf("set up the team: %w", err)
	}
	return t.State, nil
}

func (l *ExternalLog) trackOfCase(i int, c LoggedCase) *conversationTrack {
	t := &conversationTrack{id: store.ConversationID(c.ID), actual: outcome{arrivedMs: c.ArrivedMs, closedMs: c.ClosedMs, team: LogTeam}}
	t.opening = &globalInput{c.ArrivedMs, orderArrival + i, func(r *replay) {
		contact := fmt.Sprint("customer-", i)
		r.apply(system, fsm.OpenConversation{ID: t.id, Inbox: LogTeam, Priority: c.Priority, Attributes: c.Attributes,
			From: &store.Sender{Address: contact, Normalized: contact}, MintedContact: store.ContactID(contact)})
	}}
	if c.TakenMs != 0 {
		t.actual.assignedMs, t.actual.agent = c.TakenMs, store.AgentID(c.Agent)
		t.actual.decisions = []decision{{atMs: c.TakenMs, agent: t.actual.agent}}
	}
	if c.ClosedMs != 0 {
		beganMs := c.ArrivedMs
		if l.Calls {
			beganMs = c.TakenMs
		}
		t.addStep(trackStep{atMs: c.ClosedMs, order: orderClosing + i, kind: stepClose, actor: system, work: beganMs != 0,
			after: assignmentHistory{firstMs: beganMs, lastMs: beganMs, count: 1}, command: closeCommand})
	}
	return t
}

// agentsWithPresence returns the agents with their presence.
func (l *ExternalLog) agentsWithPresence(gapMs int64) []LogAgent {
	if !l.Calls {
		return l.Agents
	}
	calls := map[string][]Span{}
	for _, c := range l.Cases {
		if c.TakenMs != 0 {
			calls[c.Agent] = append(calls[c.Agent], Span{c.TakenMs, max(c.ClosedMs, c.TakenMs)})
		}
	}
	agents := slices.Clone(l.Agents)
	for i, agent := range agents {
		var present []Span
		for _, call := range slices.SortedFunc(slices.Values(calls[agent.ID]), func(a, b Span) int { return cmp.Compare(a.FromMs, b.FromMs) }) {
			if n := len(present); n > 0 && call.FromMs-present[n-1].ToMs <= gapMs {
				present[n-1].ToMs = max(present[n-1].ToMs, call.ToMs)
			} else {
				present = append(present, call)
			}
		}
		agents[i].Present = present
	}
	return agents
}

// Between returns the log of the cases that arrived from fromMs until before toMs.
func (l *ExternalLog) Between(fromMs, toMs int64) *ExternalLog {
	part := &ExternalLog{Calls: l.Calls, Agents: slices.Clone(l.Agents)}
	part.Cases = slices.DeleteFunc(slices.Clone(l.Cases), func(c LoggedCase) bool { return c.ArrivedMs < fromMs || c.ArrivedMs >= toMs })
	return part
}

// An AssumptionFit is the pair of assumptions that reproduces a call log best.
type AssumptionFit struct {
	WrapUpMs, GapMs int64
	// Error is the mean difference per day between the real and the simulated share of calls that were
	// answered in time, in points.
	Error float64
}

// Candidates for a Fit.
var (
	WrapUpsMs = []int64{0, 15 * secondMs, 30 * secondMs, 45 * secondMs, 60 * secondMs}
	GapsMs    = []int64{3 * minuteMs, 5 * minuteMs, 10 * minuteMs}
)

// maxFitCalls limits the calls of a Fit, which plays them once per pair of candidates.
const maxFitCalls = 10_000

// FitModel tries each pair of candidates on the first week of a call log, up to maxFitCalls. The rest of the
// log is not looked at, so it can test the result.
func (l *ExternalLog) FitModel(ctx context.Context, wrapUpsMs, gapsMs []int64, withinMs int64, progress ProgressFunc) (AssumptionFit, error) {
	if err := tooFewConversationsError(len(l.Cases)); err != nil {
		return AssumptionFit{}, err
	}
	firstDay := l.Cases[0].ArrivedMs / dayMs * dayMs
	week, best := l.Between(firstDay, firstDay+7*dayMs), AssumptionFit{Error: math.Inf(1)}
	week.Cases = week.Cases[:min(len(week.Cases), maxFitCalls)]
	patienceMs := week.PatienceMs()
	tried, pairs := 0.0, float64(len(wrapUpsMs)*len(gapsMs))
	for _, gapMs := range gapsMs {
		h, err := week.History(gapMs)
		if err != nil {
			return best, err
		}
		for _, wrapUpMs := range wrapUpsMs {
			r, err := h.runReplay(ctx, Model{WrapUpMs: wrapUpMs, PatienceMs: patienceMs}, nil, nil, progress.Subrange(tried/pairs, (tried+1)/pairs))
			if err != nil {
				return best, err
			}
			if fit := (AssumptionFit{wrapUpMs, gapMs, dailyError(h, r, withinMs)}); fit.Error < best.Error {
				best = fit
			}
			tried++
		}
	}
	return best, nil
}

func dailyError(h *History, r *replayResult, withinMs int64) float64 {
	inTime := func(o *outcome) float64 {
		if wait, assigned := o.waitMs(); assigned && wait <= withinMs {
			return 1
		}
		return 0
	}
	surplus, calls := map[int64]float64{}, map[int64]float64{}
	for i, t := range h.tracks {
		day := t.actual.arrivedMs / dayMs
		surplus[day] += inTime(&r.outcomes[i]) - inTime(&t.actual)
		calls[day]++
	}
	sum := 0.0
	for _, day := range sortedKeys(calls) {
		sum += 100 * math.Abs(surplus[day]) / calls[day]
	}
	return sum / float64(len(calls))
}

// PatienceMs returns the mean patience of the log's customers, or NoPatienceLimit.
func (l *ExternalLog) PatienceMs() int64 {
	var outcomes []*outcome
	for i, c := range l.Cases {
		outcomes = append(outcomes, &l.trackOfCase(i, c).actual)
	}
	return fitPatience(outcomes)
}

package simulate

import (
	"cmp"
	"context"
	"math"
	"slices"

	"github.com/rondohq/rondo/fsm/store"
)

const maxExamples = 20

// A CompareOptions is what to compare.
type CompareOptions struct {
	Draft     *Draft // nil: only the unchanged run
	Translate RevisionTranslator
	Model     Model
	WithinMs  int64
	Team      store.TeamID // only conversations that this team gets in any column; "": all
	// CanSee reports whether a conversation may be counted; nil: all may.
	CanSee func(store.ConversationID) bool
}

// Compare replays the history unchanged and with the draft.
func (h *History) Compare(ctx context.Context, q CompareOptions, progress ProgressFunc) (*Comparison, error) {
	if q.Draft != nil {
		if err := q.Draft.check(h.Current); err != nil {
			return nil, err
		}
	}
	if q.Model.FixedClosing && h.behavior.absenceGapMs != 0 {
		return nil, errorf("fixed_closing", "unsupported", "a call cannot end before it is answered; omit this setting")
	}
	q.Model.PatienceMs = cmp.Or(q.Model.PatienceMs, h.behavior.abandonAfterMs)
	unchanged, drafted, err := h.replayDraftAndBaseline(ctx, q, nil, progress.Subrange(0, 0.7))
	if err != nil {
		return nil, err
	}
	m := h.newCalculator(q, unchanged, drafted)
	if err := tooFewConversationsError(len(m.counted)); err != nil {
		return nil, err
	}
	c := &Comparison{Scope: Scope{formatTime(h.FromMs), formatTime(h.ToMs), h.origin, q.WithinMs / secondMs}, Columns: m.columns(unchanged, drafted),
		Fidelity: m.fidelity(unchanged), Agents: m.agentShares(unchanged, drafted), Differences: m.differences(unchanged, drafted)}
	counts := unchanged.counts.combine(cmp.Or(drafted, unchanged).counts)
	c.Verdict, c.Assumptions = verdictOf(c.Columns), listAssumptions(h, q, counts)
	calls := h.behavior.absenceGapMs != 0 // a call cannot end before it is answered
	if !calls && !q.Model.FixedClosing && counts.displaced > 0 {
		q.Model.FixedClosing = true
		if unchanged.counts.displaced > 0 {
			unchanged = nil
		}
		if unchanged, drafted, err = h.replayDraftAndBaseline(ctx, q, unchanged, progress.Subrange(0.7, 1)); err != nil {
			return nil, err
		}
		c.addAlternativeAssumption(m.columns(unchanged, drafted))
	}
	if !c.Fidelity.Trusted {
		c.Verdict = VerdictNone
	}
	return c, nil
}

// replayDraftAndBaseline plays the draft, and the unchanged configuration unless its result is known.
func (h *History) replayDraftAndBaseline(ctx context.Context, q CompareOptions, known *replayResult, progress ProgressFunc) (unchanged, drafted *replayResult, err error) {
	half := 0.5
	if q.Draft == nil {
		half = 1
	}
	if unchanged = known; known != nil {
		half = 0
	} else if unchanged, err = h.runReplay(ctx, q.Model, q.Translate, nil, progress.Subrange(0, half)); err != nil {
		return nil, nil, err
	}
	if q.Draft != nil {
		drafted, err = h.runReplay(ctx, q.Model, q.Translate, q.Draft, progress.Subrange(half, 1))
	}
	return unchanged, drafted, err
}

// addAlternativeAssumption adds the figures under the other assumption about closing, if they differ noticeably.
func (c *Comparison) addAlternativeAssumption(other Columns) {
	differs := compareFigures(c.Columns.Unchanged, other.Unchanged) != VerdictSame
	if other.Draft != nil {
		differs = differs || compareFigures(*c.Columns.Draft, *other.Draft) != VerdictSame
	}
	if verdictOf(other) != c.Verdict {
		c.Verdict, differs = VerdictDepends, true
	}
	if differs {
		c.Alternative = &other
	}
}

func verdictOf(c Columns) string {
	if c.Draft == nil {
		return VerdictNone
	}
	return compareFigures(c.Unchanged, *c.Draft)
}

// compareFigures compares two columns. It ignores less than one point of a share, and less than a tenth or five
// seconds of the mean wait.
func compareFigures(before, after Figures) string {
	assignedGain := percent(before.Unassigned, before.Conversations) - percent(after.Unassigned, after.Conversations)
	waitGain := float64(before.Wait.Mean-after.Wait.Mean) / max(float64(before.Wait.Mean)/10, 5)
	if assignedGain <= -1 { // the mean omits the unassigned, so it falls when the longest waits end without an assignment
		waitGain = min(waitGain, 0)
	}
	gains := []float64{after.WithinPercent - before.WithinPercent, assignedGain, waitGain}
	if before.ServiceLevelPercent != nil && after.ServiceLevelPercent != nil {
		gains = append(gains, *after.ServiceLevelPercent-*before.ServiceLevelPercent)
	}
	switch better, worse := slices.Max(gains) >= 1, slices.Min(gains) <= -1; {
	case better && worse:
		return VerdictMixed
	case better:
		return VerdictBetter
	case worse:
		return VerdictWorse
	default:
		return VerdictSame
	}
}

// A figureCalculator computes figures over the tracks that a question is about.
type figureCalculator struct {
	history  *History
	question CompareOptions
	visible  []int // indexes of tracks
	counted  []int // those that arrived in the period
	actual   *replayResult

	unmeasured map[store.InboxID]bool // inboxes whose replies are not reported
}

func (h *History) newCalculator(q CompareOptions, runs ...*replayResult) figureCalculator {
	m := figureCalculator{history: h, question: q, actual: &replayResult{}, unmeasured: map[store.InboxID]bool{}}
	for inbox := range h.Current.Inboxes.All() {
		m.unmeasured[inbox.ID] = !h.Current.MeasuresReplies(inbox.Handle)
	}
	for i, t := range h.tracks {
		m.actual.outcomes = append(m.actual.outcomes, t.actual)
		inTeam := q.Team == "" || t.actual.team == q.Team || slices.ContainsFunc(runs, func(r *replayResult) bool { return r != nil && r.outcomes[i].team == q.Team })
		if !inTeam || q.CanSee != nil && !q.CanSee(t.id) {
			continue
		}
		if m.visible = append(m.visible, i); t.actual.arrivedMs >= h.FromMs {
			m.counted = append(m.counted, i)
		}
	}
	return m
}

func (m figureCalculator) fidelity(unchanged *replayResult) (f Fidelity) {
	for _, i := range m.visible {
		same, of := unchanged.outcomes[i].countReproduced(&m.actual.outcomes[i], m.history.FromMs)
		f.Reproduced, f.Decisions = f.Reproduced+same, f.Decisions+of
	}
	f.Trusted = f.Decisions > 0 && 100*f.Reproduced >= TrustedPercent*f.Decisions
	return f
}

func (m figureCalculator) columns(unchanged, drafted *replayResult) Columns {
	c := Columns{Actual: m.figures(m.actual), Unchanged: m.figures(unchanged)}
	if drafted != nil {
		c.Draft = new(m.figures(drafted))
	}
	return c
}

// distributionMs holds the upper bounds of the first classes of Figures.Distribution.
var distributionMs = []int64{0, minuteMs, 5 * minuteMs, 15 * minuteMs, hourMs, 4 * hourMs}

func (m figureCalculator) figures(r *replayResult) Figures {
	f := Figures{Conversations: len(m.counted), Distribution: make([]int, len(distributionMs)+2)}
	var waits, unassignedWaits []int64
	var totalMs int64
	within, levels := 0, map[store.EventType]int{}
	for _, i := range m.counted {
		o := &r.outcomes[i]
		if !m.unmeasured[o.levelInbox] {
			levels[store.ServiceLevelMet] += o.laterMet
			levels[store.ServiceLevelBreached] += o.laterBreached
			levels[o.level]++
		}
		if o.fellBack {
			f.Fallbacks++
		}
		wait, assigned := o.waitMs()
		if !assigned {
			if f.Unassigned++; o.arrivedMs > 0 {
				unassignedWaits = append(unassignedWaits, (cmp.Or(o.closedMs, m.history.ToMs)-o.arrivedMs)/secondMs)
			}
			continue
		}
		class, _ := slices.BinarySearch(distributionMs, wait)
		f.Distribution[class]++
		if waits, totalMs = append(waits, wait/secondMs), totalMs+wait; wait <= m.question.WithinMs {
			within++
		}
	}
	if len(unassignedWaits) > 0 {
		f.LongestUnassignedSeconds = new(slices.Max(unassignedWaits))
	}
	slices.Sort(waits)
	f.Distribution[len(f.Distribution)-1], f.Waited, f.WithinPercent = f.Unassigned, len(waits)-f.Distribution[0], percent(within, f.Conversations)
	f.Wait = Waits{totalMs / secondMs / int64(max(len(waits), 1)), median(waits), percentile(waits, 95), percentile(waits, 100)}
	if met, breached := levels[store.ServiceLevelMet], levels[store.ServiceLevelBreached]; met+breached > 0 {
		f.ServiceLevelPercent = new(percent(met, met+breached))
	}
	return f
}

// percent returns a share in percent, rounded to one decimal.
func percent(n, of int) float64 { return math.Round(1000*float64(n)/float64(max(of, 1))) / 10 }

// percentile returns the value at the nearest rank, or 0 if there is none.
func percentile(sorted []int64, p int) int64 {
	if len(sorted) == 0 {
		return 0
	}
	return sorted[(p*len(sorted)+99)/100-1]
}

// median returns the middle value, or the rounded mean of the two in the middle.
func median(sorted []int64) int64 {
	if len(sorted) == 0 {
		return 0
	}
	return (sorted[(len(sorted)-1)/2] + sorted[len(sorted)/2] + 1) / 2
}

func (m figureCalculator) agentShares(unchanged, drafted *replayResult) []AgentShare {
	names, list := m.history.Current, []AgentShare{}
	if names.Settings.Reports.HideAgents {
		return list
	}
	if d := m.question.Draft; d != nil {
		names = d.State
	}
	counts := map[store.AgentID][3]int{}
	for column, r := range []*replayResult{m.actual, unchanged, drafted} {
		for _, i := range m.counted {
			if r != nil && r.outcomes[i].agent != "" {
				n := counts[r.outcomes[i].agent]
				n[column]++
				counts[r.outcomes[i].agent] = n
			}
		}
	}
	for _, id := range sortedKeys(counts) {
		agent, _ := names.AgentIncludingRemoved(id)
		list = append(list, AgentShare{id, agent.Name, counts[id][0], counts[id][1], counts[id][2]})
	}
	return list
}

func (m figureCalculator) differences(unchanged, drafted *replayResult) Differences {
	d := Differences{Examples: []Difference{}}
	if drafted == nil {
		return d
	}
	waited := func(o *outcome) int64 { return cmp.Or(o.assignedMs, o.closedMs, m.history.ToMs) }
	gap := func(i int) int64 {
		ms := waited(&drafted.outcomes[i]) - waited(&unchanged.outcomes[i])
		return max(ms, -ms)
	}
	differing := slices.DeleteFunc(slices.Clone(m.counted), func(i int) bool {
		return drafted.outcomes[i].agent == unchanged.outcomes[i].agent && (gap(i) < secondMs || drafted.outcomes[i].agent == "")
	})
	d.Count = len(differing)
	slices.SortStableFunc(differing, func(a, b int) int { return cmp.Compare(gap(b), gap(a)) })
	for _, i := range differing {
		if t := m.history.tracks[i]; !t.erased && len(d.Examples) < maxExamples {
			d.Examples = append(d.Examples, Difference{t.id, formatTime(t.actual.arrivedMs), m.firstAssignment(&unchanged.outcomes[i]), m.firstAssignment(&drafted.outcomes[i])})
		}
	}
	return d
}

func (m figureCalculator) firstAssignment(o *outcome) (f Fate) {
	if wait, assigned := o.waitMs(); assigned {
		if f.WaitSeconds = new(wait / secondMs); !m.history.Current.Settings.Reports.HideAgents {
			f.Agent = new(o.agent)
		}
	}
	return f
}

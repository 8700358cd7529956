package simulate

import (
	"context"
	"slices"
	"strconv"
	"strings"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/simulate/timeline"
	"github.com/rondohq/rondo/fsm/store"
)

// A replay is one replay of a History.
type replay struct {
	*timeline.Timeline

	history     *History
	model       Model
	draft       *Draft // nil until it applies
	translate   RevisionTranslator
	rescheduled map[store.AgentID]bool // agents whose shifts the draft changes
	players     playerRegistry
	calls       map[webhookCall]int // answers used
	counts      replayDeviationCounts
}

// replayDeviationCounts says where a run left the record.
type replayDeviationCounts struct {
	rejected  int // requests that the state machine rejected
	dropped   int // people's decisions about an assignment that was not made
	unknown   int // webhook calls without a recorded answer
	borrowed  int // conversations that nobody really handled
	displaced int // closings that did not keep their time

	answeredOffers int // that got a recorded response
	assumedOffers  int // that were accepted after the usual time
	paused         int // pauses after missed offers that were not real
	rescheduled    int // agents
}

// A replayResult is the outcome of each track in one run.
type replayResult struct {
	outcomes []outcome
	counts   replayDeviationCounts
}

// runReplay replays the history. draft may be nil.
func (h *History) runReplay(ctx context.Context, model Model, translate RevisionTranslator, draft *Draft, progress ProgressFunc) (*replayResult, error) {
	s := h.start.Clone()
	disableInboxClosing(s)
	r := &replay{Timeline: &timeline.Timeline{State: s, NowMs: s.NowMs, Recording: h.clock}, history: h, model: model, translate: translate, calls: map[webhookCall]int{}}
	r.Observe = r.observe
	r.players = r.newPlayerRegistry()
	r.ScheduleAt(s.NowMs, 0, r.extendSchedules)
	for _, agent := range slices.Collect(s.Agents.All()) {
		r.holdLease(agent.Handle)
	}
	for _, rec := range pendingWebhookCalls(s) {
		r.respondToWebhook(&rec)
	}
	if draft != nil {
		r.ScheduleAt(h.FromMs, 0, func() { r.applyDraft(draft) })
	}
	for _, in := range h.inputs {
		r.ScheduleAt(in.atMs, in.order, func() { in.play(r) })
	}
	// The parts are short enough that no progress call is far from the next.
	const conversationsPerPart = 8
	parts, beginMs := int64(len(h.tracks)/conversationsPerPart+1), s.NowMs
	for i := int64(1); i <= parts; i++ {
		if err := r.RunUntil(ctx, beginMs+(h.ToMs-beginMs)*i/parts); err != nil {
			return nil, err
		}
		if err := progress(float64(i) / float64(parts)); err != nil {
			return nil, err
		}
	}
	r.counts.rescheduled = len(r.rescheduled)
	done := &replayResult{counts: r.counts}
	for _, p := range r.players.all {
		done.outcomes = append(done.outcomes, p.outcome)
	}
	return done, nil
}

// newMessageID returns a new id for a message.
func (r *replay) newMessageID() string { return "simulated-" + strconv.FormatUint(r.State.Index, 10) }

// apply applies a command that is expected to succeed.
func (r *replay) apply(actor string, c fsm.Command) {
	if !r.tryApply(actor, c) {
		r.counts.rejected++
	}
}

// repeat applies a recorded command, which is expected to succeed unless a draft has made it pointless.
func (r *replay) repeat(actor string, c fsm.Command) {
	if !r.tryApply(actor, c) && r.draft == nil {
		r.counts.rejected++
	}
}

// tryApply applies a command that a draft may have made pointless, and reports whether it succeeded.
func (r *replay) tryApply(actor string, c fsm.Command) bool {
	if id, isAgent := strings.CutPrefix(actor, "agent:"); isAgent && r.draft != nil {
		if _, exists := r.State.Agents.ByID(store.AgentID(id)); !exists {
			actor = system
		}
	}
	return r.Apply(actor, c).Rejection == nil
}

// observe lets the simulated people react to a record.
func (r *replay) observe(rec *store.Record) {
	if rec.Event == store.PresenceChanged {
		r.holdLease(rec.Agent)
	}
	switch {
	case rec.Event == store.WebhookDue:
		r.respondToWebhook(rec)
		r.observeConversation(rec)
	case rec.PausesAgent():
		r.scheduleResume(r.State.Agents.IDOf(rec.Agent))
	case rec.Event == store.PresenceChanged && r.draft != nil:
		r.copyPresence(r.State.Agents.IDOf(rec.Agent), rec.Status)
	default:
		r.observeConversation(rec)
	}
}

func (r *replay) observeConversation(rec *store.Record) {
	if p := r.players.playerOf(r.State, rec); p != nil {
		p.observe(rec)
	}
}

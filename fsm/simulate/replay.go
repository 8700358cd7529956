package simulate

import (
	"context"
	"strconv"
	"strings"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/simulate/timeline"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/rotation"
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
}

// A replayResult is the outcome of each track in one run.
type replayResult struct {
	outcomes []outcome
	counts   replayDeviationCounts
}

// runReplay replays the history. draft may be nil.
func (h *History) runReplay(ctx context.Context, model Model, translate RevisionTranslator, draft *Draft, progress ProgressFunc) (*replayResult, error) {
	s := h.start.Clone()
	r := &replay{Timeline: &timeline.Timeline{State: s, NowMs: s.NowMs, Ticks: h.ticks}, history: h, model: model, translate: translate, calls: map[webhookCall]int{}}
	r.Observe = r.observe
	r.players = r.newPlayerRegistry()
	r.ScheduleAt(s.NowMs, 0, r.extendSchedules)
	if draft != nil {
		r.ScheduleAt(h.FromMs, 0, func() { r.applyDraft(draft) })
	}
	for _, in := range h.inputs {
		r.ScheduleAt(in.atMs, in.order, func() { in.play(r) })
	}
	// The slices are short enough that no progress call is far from the next.
	const conversationsPerSlice = 8
	slices, beginMs := int64(len(h.tracks)/conversationsPerSlice+1), s.NowMs
	for i := int64(1); i <= slices; i++ {
		if err := r.RunUntil(ctx, beginMs+(h.ToMs-beginMs)*i/slices); err != nil {
			return nil, err
		}
		if err := progress(float64(i) / float64(slices)); err != nil {
			return nil, err
		}
	}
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

// tryApply applies a command that a draft may have made pointless, and reports whether it succeeded.
func (r *replay) tryApply(actor string, c fsm.Command) bool {
	if id, isAgent := strings.CutPrefix(actor, "agent:"); isAgent {
		if _, exists := r.State.Agents.ByID(store.AgentID(id)); !exists {
			actor = system
		}
	}
	return r.Apply(actor, c).Rejection == nil
}

// setPresence plays a recorded presence. The state machine derives some changes itself, from shifts
// and the ends of absences; those only correct it where it lacks a lease or a plan.
func (r *replay) setPresence(put fsm.PutPresence, derived bool) {
	if _, exists := r.State.Agents.ByID(put.Deputy); !exists {
		put.Deputy = ""
	}
	agent, exists := r.State.Agents.ByID(put.Agent)
	switch {
	case !exists:
	case r.rescheduled[put.Agent] && (derived || !agentsOnShift(r.State, r.NowMs, true)[put.Agent]):
	case derived && agent.Presence.Status.String() == put.Status:
	default:
		r.tryApply(system, put)
	}
}

// observe lets the simulated people react to a record.
func (r *replay) observe(rec *store.Record) {
	switch {
	case rec.Event == store.WebhookDue:
		r.respondToWebhook(rec)
	case rec.PausesAgent():
		r.scheduleResume(r.State.Agents.IDOf(rec.Agent))
	case rec.Event == store.PresenceChanged && r.draft != nil:
		r.copyPresence(r.State.Agents.IDOf(rec.Agent), rec.Status)
	case rec.Conversation != 0:
		if p := r.players.playerOf(r.State, rec); p != nil {
			p.observe(rec)
		}
	}
}

// copyPresence gives a presence to the new agents who work like model.
func (r *replay) copyPresence(model store.AgentID, status rotation.Status) {
	for _, id := range sortedKeys(r.draft.Like) {
		if r.draft.Like[id] == model && id != model {
			r.ScheduleAt(r.NowMs, 0, func() { r.tryApply(system, fsm.PutPresence{Agent: id, Status: status.String()}) })
		}
	}
}

// respondToWebhook gives a rule's webhook step the response that it really got. Without one, the step
// times out.
func (r *replay) respondToWebhook(rec *store.Record) {
	call := webhookCall{r.State.Rules.IDOf(rec.Rule), r.State.Contacts.IDOf(rec.Contact)}
	recorded, handle := r.history.calls[call], rec.Run
	if len(recorded) == 0 {
		r.counts.unknown++
		return
	}
	a := recorded[min(r.calls[call], len(recorded)-1)]
	if r.calls[call]++; a.silent {
		return
	}
	r.ScheduleAt(r.NowMs+a.delayMs, a.order, func() {
		if contact, ok := r.State.Contacts.ByID(call.contact); ok && a.fields != nil {
			contact.Fields = a.fields
			r.State.Contacts.Put(contact)
		}
		for due := range fsm.DueWebhooks(r.State) {
			if due.Run == handle {
				response := fsm.AnswerRun{WebhookTry: due.WebhookTry, OK: a.ok}
				if !a.ok {
					response.Failure = store.WebhookConnection
				}
				r.tryApply(system, response)
				return
			}
		}
	})
}

package simulate

import (
	"slices"
	"strconv"
	"strings"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// A simulation never calls out. The nth call of a rule about a contact gets the response of the nth real one.

type webhookCall struct {
	rule    store.RuleID
	contact store.ContactID
}

// A webhookResponse is the recorded result of one attempt of a rule's webhook step.
type webhookResponse struct {
	dueMs, delayMs int64
	order          int
	outcome        string            // as in the record; "": there was no response
	fields         map[string]string // the contact's fields afterwards; nil: unchanged
}

// pendingWebhookCalls returns the calls of s that await a response, as the records that announced them.
func pendingWebhookCalls(s *store.State) (calls []store.Record) {
	for run := range s.Runs.All() {
		if run.Pending.For == store.PendingWebhook && !run.Pending.Paused {
			rec := store.Record{TimeMs: s.NowMs, Event: store.WebhookDue, Contact: run.Contact}
			if c, ok := s.Conversations.Get(run.Conversation); ok {
				rec.Contact = c.Contact
			}
			rec.Rule, rec.Run = run.Rule, run.Handle
			calls = append(calls, rec)
		}
	}
	return calls
}

func (r *historyReader) readWebhook(rec *store.Record) {
	switch a := r.asked[rec.Run]; {
	case rec.Event == store.WebhookDue:
		call := webhookCall{r.now.Rules.IDOf(rec.Rule), r.now.Contacts.IDOf(rec.Contact)}
		a = &webhookResponse{dueMs: rec.TimeMs}
		r.asked[rec.Run], r.calls[call] = a, append(r.calls[call], a)
	case rec.Event == store.WebhookAnswered && a != nil && rec.Actor != timer && (rec.Command != 0 || !r.namesRequests):
		a.delayMs, a.order, a.outcome = rec.TimeMs-a.dueMs, r.order, rec.Outcome
		if i := slices.IndexFunc(r.group, func(other store.Record) bool { return other.Event == store.ContactChanged }); i >= 0 {
			a.fields = map[string]string{}
			for _, field := range contactAt(r.now, r.group[i].Contact, rec.Seq).Fields {
				a.fields[field.Name] = field.Value
			}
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
	if r.calls[call]++; a.outcome == "" {
		return
	}
	r.ScheduleAt(r.NowMs+a.delayMs, a.order, func() {
		run, _ := r.State.Runs.Get(handle)
		if step, waits := run.CurrentWebhookStep(r.State); waits {
			r.tryApply(system, a.toCommand(run, step))
		}
	})
}

func (a *webhookResponse) toCommand(run store.RuleRun, step store.WebhookStep) fsm.AnswerRun {
	c := fsm.AnswerRun{WebhookTry: store.WebhookTry{Run: run.Handle, Call: run.Pending.FirstAttemptSeq, Try: run.Pending.Attempts}, OK: a.outcome == "answered"}
	digits, hasStatus := strings.CutPrefix(a.outcome, "http_")
	switch {
	case hasStatus:
		status, _ := strconv.ParseUint(digits, 10, 16)
		c.Failure, c.Status = store.WebhookStatus, uint16(status)
	case !c.OK:
		c.Failure = store.WebhookFailure(a.outcome)
	case a.fields != nil:
		c.Values = map[string]string{}
		for _, field := range sortedKeys(step.Save) {
			c.Values[step.Save[field]] = a.fields[field]
		}
	}
	return c
}

package rulelint

import (
	"strconv"

	"github.com/rondohq/rondo/fsm/store"
)

// checkWaitsOutlastingSnooze finds waits that outlast the preceding snooze.
func checkWaitsOutlastingSnooze(j *linter) { j.checkWaitsAfterSnooze(j.body.Steps, "/steps") }

func (j *linter) checkWaitsAfterSnooze(steps []store.Step, pointer string) {
	left := uint32(0) // seconds left of the last snooze; 0 if none
	for i, s := range steps {
		at := pointer + "/" + strconv.Itoa(i)
		switch {
		case s.Snooze != nil:
			left = s.Snooze.Seconds
		case s.Reopen != nil, s.Close != nil, s.Jump != nil, s.Label != "" && s.Wait == nil:
			left = 0
		case s.Wait != nil && left > 0 && s.Wait.Seconds > left:
			j.addWarning(WaitPastSnooze, at+"/wait/seconds", "the rule waits %d s, but the snooze ends after %d s: shorten the wait, or lengthen the snooze", s.Wait.Seconds, left)
			left = 0
		case s.Wait != nil && left > 0:
			left -= s.Wait.Seconds
		}
		for _, below := range nestedLists(s) {
			j.checkWaitsAfterSnooze(below.steps, at+below.pointer)
		}
	}
}

// checkWebhookURLs finds URLs that this node is not allowed to call.
func checkWebhookURLs(j *linter) {
	j.eachStep(func(s store.Step, at stepLocation) {
		if s.Webhook == nil || j.env.WebhookAllowed != nil && j.env.WebhookAllowed(s.Webhook.URL) {
			return
		}
		j.addWarning(WebhookNotAllowed, at.pointer+"/webhook/url", "the host of %s is not in this node's webhook_hosts, so the step will fail: ask an operator to add it", s.Webhook.URL)
	})
}

// checkEvenIfOwned finds even_if_owned in a rule without an assign step.
func checkEvenIfOwned(j *linter) {
	if !j.body.EvenIfOwned {
		return
	}
	assigns := false
	j.eachStep(func(s store.Step, _ stepLocation) { assigns = assigns || s.Assign != nil })
	if !assigns {
		j.addWarning(NoAssignStep, "/even_if_owned", "even_if_owned applies to the first assign step, but the rule has none: add one, or remove even_if_owned")
	}
}

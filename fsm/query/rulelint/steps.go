package rulelint

import (
	"strconv"

	"github.com/rondohq/rondo/fsm/store"
)

// snoozes finds waits that outlast the preceding snooze.
func snoozes(j *judge) { snoozed(j, j.body.Steps, "/steps") }

func snoozed(j *judge, steps []store.Step, pointer string) {
	left := uint32(0) // seconds left of the last snooze; 0 if none
	for i, s := range steps {
		at := pointer + "/" + strconv.Itoa(i)
		switch {
		case s.Snooze != nil:
			left = s.Snooze.Seconds
		case s.Reopen != nil, s.Close != nil, s.Jump != nil, s.Label != "" && s.Wait == nil:
			left = 0
		case s.Wait != nil && left > 0 && s.Wait.Seconds > left:
			j.warn(WaitPastSnooze, at+"/wait/seconds", "the rule waits %d s, but the snooze ends after %d s: shorten the wait, or lengthen the snooze", s.Wait.Seconds, left)
			left = 0
		case s.Wait != nil && left > 0:
			left -= s.Wait.Seconds
		}
		for _, below := range lists(s) {
			snoozed(j, below.steps, at+below.pointer)
		}
	}
}

// webhooks finds URLs that this node is not allowed to call.
func webhooks(j *judge) {
	j.steps(func(s store.Step, at place) {
		if s.Webhook == nil || j.world.WebhookAllowed != nil && j.world.WebhookAllowed(s.Webhook.URL) {
			return
		}
		j.warn(WebhookNotAllowed, at.pointer+"/webhook/url", "the host of %s is not in this node's webhook_hosts, so the step will fail: ask an operator to add it", s.Webhook.URL)
	})
}

// owned finds even_if_owned in a rule without an assign step.
func owned(j *judge) {
	if !j.body.EvenIfOwned {
		return
	}
	assigns := false
	j.steps(func(s store.Step, _ place) { assigns = assigns || s.Assign != nil })
	if !assigns {
		j.warn(NoAssignStep, "/even_if_owned", "even_if_owned applies to the first assign step, but the rule has none: add one, or remove even_if_owned")
	}
}

package rulelint

import "testing"

func TestSelfTriggeringRules(t *testing.T) {
	l := newFixture(t)
	on := func(trigger, steps string) string { return `{"on":{"on":"` + trigger + `"},"steps":[` + steps + `]}` }
	const snooze, shut, open = `{"snooze":{"seconds":60}}`, `{"close":{}}`, `{"reopen":{}}`
	l.wantFindings(on("conversation_reopened", snooze), "warning goes_round /steps/0/snooze")
	l.wantFindings(on("conversation_reopened", `{"branch":{"if":{"field":"contact.vip","op":"is","value":"true"},"else":[`+snooze+`]}}`), "warning goes_round /steps/0/branch/else/0/snooze")
	l.wantFindings(on("conversation_opened", snooze))
	l.wantFindings(on("conversation_closed", open+`,`+snooze)) // the end of the snooze reopens, which is a different trigger
	l.wantFindings(on("conversation_reopened", `{"snooze":{}}`))
	l.wantFindings(on("conversation_reopened", shut))
	l.wantFindings(on("conversation_reopened", shut+`,`+open), "warning goes_round /steps/1/reopen")
	l.wantFindings(on("conversation_closed", open+`,`+shut), "warning goes_round /steps/1/close")
	l.wantFindings(on("conversation_closed", open))
	l.wantFindings(on("conversation_opened", open+`,`+shut))
}

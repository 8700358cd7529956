package rulelint

import (
	"slices"

	"github.com/rondohq/rondo/fsm"
)

// checkPublisherAccess finds the inboxes in which the published version does not run, because its publisher cannot see them.
func checkPublisherAccess(j *linter) {
	rule, exists := j.state.Rules.Get(j.handle)
	if !exists || !j.env.KeepsPublisher {
		return
	}
	for inbox := range j.state.Inboxes.AscendByID("") {
		mayName := j.env.Inboxes == nil || slices.Contains(j.env.Inboxes, inbox.Handle)
		if mayName && fsm.PublisherLacksAccess(j.state, rule, inbox) {
			j.addWarning(AgentNoAccess, "/on/inbox",
				"the rule does not run in inbox %q, because its publisher has no access: have someone with access publish it again",
				inbox.ID)
		}
	}
}

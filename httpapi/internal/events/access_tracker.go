package events

import (
	"cmp"

	"github.com/rondohq/rondo/fsm/store"
)

// An accessTracker notices when a stream's caller gains or loses sight of inboxes or teams. Any data that the client shows may
// then be wrong, and a change of the access settings has no event.
type accessTracker struct {
	isStarted bool
	inputs    accessInputs
	visible   store.ConversationFilter
}

// accessInputs is cheap to compare, and differs whenever a person may see other inboxes or teams.
type accessInputs struct {
	version        store.ConfigurationVersion
	isIsolated     bool
	seesAllInboxes bool
}

// update records what the viewer sees, and reports whether that is less or more than at the previous call.
func (t *accessTracker) update(to *streamViewer) (isReduced, isExtended bool) {
	inputs := accessInputs{to.view.ConfigurationVersion(), to.by.IsIsolated(), to.view.SeesAllInboxes(to.by.Agent)}
	if t.isStarted && inputs == t.inputs {
		return false, false
	}
	visible := to.by.RestrictQuery(to.view, store.ConversationFilter{})
	keepsAll := includesAll(visible.Inbox, t.visible.Inbox) && includesAll(visible.InboxlessTeam, t.visible.InboxlessTeam)
	isReduced = t.isStarted && (!keepsAll || inputs.isIsolated && !t.inputs.isIsolated)
	hadAll := includesAll(t.visible.Inbox, visible.Inbox) && includesAll(t.visible.InboxlessTeam, visible.InboxlessTeam)
	isExtended = t.isStarted && (!hadAll || t.inputs.isIsolated && !inputs.isIsolated)
	*t = accessTracker{isStarted: true, inputs: inputs, visible: visible}
	return isReduced, isExtended
}

func includesAll[T cmp.Ordered](filter, other store.ValueSetFilter[T]) bool {
	return filter == nil || other != nil && len(store.IntersectValues(other, filter)) == len(other)
}

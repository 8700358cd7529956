package fsm

import (
	"cmp"

	"github.com/rondohq/rondo/fsm/store"
)

func (d *model) requeue(id string) string {
	c := d.conversation(id)
	switch {
	case c == nil:
		return string(store.NotFound)
	case c.closed:
		return string(store.ConversationClosed)
	case c.inbox.mode != "rotation":
		return string(store.NoRotation)
	case c.state == "waiting":
		return string(store.AlreadyWaiting)
	}
	c.gaveUp = cmp.Or(c.assignee, c.gaveUp)
	d.routeByMode(c, "conversation.requeued")
	return outcomeOK
}

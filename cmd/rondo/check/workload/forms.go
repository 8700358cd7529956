package workload

import (
	"fmt"
	"net/http"

	"github.com/rondohq/rondo/cmd/rondo/check/history"
)

// submitForm submits a form from a new sender, because a known one has an owner, who needs no turn.
// The inboxes of a run with Forms must assign forms.
func submitForm(c *client) {
	config := c.load.o.Config
	if !config.Forms {
		openOrCloseConversation(c)
		return
	}
	op := c.load.beginOp(c.number, history.Form, history.OpArguments{Inbox: c.randomRotationInbox()})
	op.Subject.Message = fmt.Sprintf("%sf%d", config.Prefix, op.N)
	op.Subject.Contact = fmt.Sprintf("%svisitor-%d", config.Prefix, op.N)
	body := map[string]any{"id": op.Subject.Message, "form": config.Prefix + "form", "from": map[string]string{"address": op.Subject.Contact}}
	r := request{method: http.MethodPost, path: "/v1/inboxes/" + op.Subject.Inbox + "/forms", keyless: true, body: body}
	c.perform(op, r)
	c.maybeResend(op, r)
	if op.Outcome == history.OK && op.Response.Conversation != "" {
		c.closeLater(poolItem{op.Response.Conversation, op.Subject.Inbox})
	}
}

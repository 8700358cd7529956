package conversations

import (
	"bytes"
	"encoding/json"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/input/customertext"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/rest"
)

// excerptFields are the fields with a message's content.
//
// Invariant: they are not decoded into commands, so text reaches the log only through excerptToKeep.
var excerptFields = []string{"subject", "text"}

// messageContent holds values of any type, because clients pass on their channel's objects. Only strings are kept.
type messageContent struct{ Subject, Text any }

func sentContent(body []byte) (content messageContent, sent bool) {
	mayHave := bytes.Contains(body, []byte("text")) || bytes.Contains(body, []byte("subject")) || bytes.IndexByte(body, '\\') >= 0
	if !mayHave { // a name can contain escapes
		return content, false
	}
	decoded := new(messageContent)
	err := json.Unmarshal(body, decoded)
	return *decoded, err == nil && (decoded.Subject != nil || decoded.Text != nil)
}

func (m messageContent) excerpt() store.Excerpt {
	subject, _ := m.Subject.(string)
	text, _ := m.Text.(string)
	return customertext.Excerpt(subject, text)
}

// An excerptTarget is where a message goes: an inbox or a conversation.
type excerptTarget struct {
	inbox        store.InboxID
	conversation store.ConversationID
	unwanted     bool // no customer wrote the message
}

func isOutbound(direction string) bool { return direction == store.Outbound.String() }

func (t excerptTarget) keepsPreviews(v *store.State) (keeps, known bool) {
	if t.conversation == "" {
		inbox, known := v.Inboxes.ByID(t.inbox)
		return inbox.Previews, known
	}
	row, known := fsm.ConversationOrTombstoneByID(v, t.conversation)
	return v.MayHavePreview(&row), known
}

// excerptToKeep returns what the command may carry of the request's content, and warns if that is nothing.
func excerptToKeep(a *rest.API, c *rest.Request, clean *customertext.Cleaner, target excerptTarget) (excerpt store.Excerpt, err error) {
	content, sent := sentContent(c.Body)
	if !sent {
		return excerpt, nil
	}
	keeps := false
	if !target.unwanted {
		keeps, err = arePreviewsOn(a, c, target)
	}
	if keeps {
		excerpt = content.excerpt()
	}
	if excerpt == (store.Excerpt{}) {
		clean.Warnings = append(clean.Warnings, customertext.Warning{Code: "text_not_kept",
			Detail: "subject and text were ignored: they are kept only as strings, from a customer, and in an inbox with previews on"})
	}
	return excerpt, err
}

// arePreviewsOn confirms with the leader that previews are still on, because this node may be behind. A batch
// does so once, since a read makes a line wait for the ones before.
func arePreviewsOn(a *rest.API, c *rest.Request, target excerptTarget) (bool, error) {
	confirmed := c.Sequencer != nil && c.Sequencer.IsStateConfirmed()
	local, release := a.Cluster.Borrow(0)
	keeps, known := target.keepsPreviews(local)
	release()
	if known && c.Sandbox == nil && (!keeps || confirmed) {
		return keeps, nil
	}
	v, err := a.ReadState(c)
	if err != nil {
		return false, err
	}
	if c.Sequencer != nil {
		c.Sequencer.MarkStateConfirmed()
	}
	keeps, _ = target.keepsPreviews(v)
	return keeps, nil
}

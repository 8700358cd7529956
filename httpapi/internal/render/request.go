package render

import (
	"cmp"
	"slices"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/input/customertext"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors/ingest"
)

// conversationRequest is what the customer wants and where to reply.
//
// Invariant: only a RequestViewer fills it, so the responses to writes and the archives lack it.
type conversationRequest struct {
	// The channel on which the customer last wrote, such as `sms`, `email` or `form`. If no connector has reported it, it is
	// that of the inbox. Like `summary`, `preview` and `reply`, it is returned only when you get or list conversations. Omitted if unknown.
	Channel string `json:"channel,omitempty"`
	// The subject and latest message, or the request in a lead's newest submission, as one line of up to 140 characters.
	Summary string              `json:"summary,omitempty"`
	Preview *messagePreviewView `json:"preview,omitempty"` // Omitted unless the inbox keeps previews.
	Reply   *replyLinkView      `json:"reply,omitempty"`   // Where to reply.
	// Whether the customer waits for a reply, with or without a service level. It is never set where replies are not reported.
	// Like `channel`, it is returned only when you get or list conversations. Omitted if false.
	Unanswered bool `json:"unanswered,omitempty"`
	// When that wait began: with the oldest unanswered message, or with a transfer. Omitted unless `unanswered` is set.
	UnansweredSince Timestamp `json:"unanswered_since,omitempty"`
	// When the customer began to wait, including their time with an assignee who did not reply. Omitted unless they wait for an assignee.
	WaitingSince Timestamp `json:"waiting_since,omitempty"`
}

// A messagePreviewView is the beginning of what the customer wrote, as plain text. Shortened text ends in `…`.
type messagePreviewView struct {
	Subject string `json:"subject,omitempty"` // The first subject, up to 200 characters.
	First   string `json:"first,omitempty"`   // The first message, up to 500 characters.
	Latest  string `json:"latest,omitempty"`  // The latest message. Omitted if it is the same as the first.
}

// A RequestViewer renders conversations with their requests, for one response.
type RequestViewer struct {
	state         *store.State
	by            fsm.Caller
	readsContacts bool
	inboxes       map[store.InboxHandle]*inboxChannel
}

// NewRequestViewer returns a viewer for a caller.
func NewRequestViewer(v *store.State, by fsm.Caller) *RequestViewer {
	return &RequestViewer{v, by, by.CheckPermission("contacts.read") == nil, map[store.InboxHandle]*inboxChannel{}}
}

// isUnanswered reports whether a reply in c is owed and would be seen. In a pending conversation, it is the customer's turn.
func isUnanswered(v *store.State, c *store.Conversation) bool {
	isActive := c.Status == store.StatusOpen || c.Status == store.StatusSnoozed
	return isActive && c.IsOwedResponse() && v.SeesReplies(c)
}

// View renders a conversation that the caller may see.
func (r *RequestViewer) View(row store.Conversation) ConversationView {
	view := ViewConversation(r.state, row)
	view.Unanswered = isUnanswered(r.state, &row)
	if view.Unanswered {
		view.UnansweredSince = FormatTimestamp(cmp.Or(row.Messages.SinceMs, row.OpenedMs))
	}
	if wait, isWaiting := r.state.Conversations.PossibleWait(&row); isWaiting && row.Assignment.Assignee == 0 {
		if row.IsOwedResponse() {
			wait.SinceMs = min(wait.SinceMs, cmp.Or(row.Messages.SinceMs, row.OpenedMs))
		}
		view.WaitingSince = FormatTimestamp(wait.SinceMs)
	}
	inbox := row.Inbox
	if p := r.state.PreviewOf(&row); p.Conversation != 0 {
		view.Preview = &messagePreviewView{p.Subject, p.First, p.Latest}
		view.Summary = summarizePreview(p)
	}
	if rows := (SubmissionReader{By: r.by}).visibleRows(r.state, row, r.state.SubmissionsOfLead(row)); len(rows) > 0 {
		inbox = rows[len(rows)-1].Inbox
		view.Channel = fsm.FormKind
		view.Summary = summarizeSubmissions(rows)
	}
	// A list is encoded item by item, before the response is redacted.
	view.Redact(&Redaction{View: r.state, By: r.by})

	channel := r.channelOf(inbox)
	var customer replyAddresses
	if r.readsContacts {
		customer = replyAddressesOf(r.state.ContactOf(row))
	}
	reporter, isLinked := r.findLinkedReporter(row.Handle)
	view.Channel = cmp.Or(view.Channel, row.Channel.String(), channel.defaultKindFor(&row), ingest.ChannelKind(reporter))
	if view.Channel == "" && !row.Lead {
		view.Channel = customer.likelyChannel()
	}
	link, via := replyLink(&row, channel.template, view.Channel, customer, view.Preview)
	view.Reply = &replyLinkView{OrNull(link), OrNull(via), !row.Lead && (channel.reportsReplies || isLinked)}
	return view
}

func summarizePreview(p store.Preview) string {
	text := cmp.Or(p.Latest, p.First)
	if p.Subject != "" && text != "" {
		text = p.Subject + ": " + text
	}
	return customertext.Summary(cmp.Or(text, p.Subject))
}

// summarizeSubmissions falls back to the first submission, because a later one may be a mere sign-up.
func summarizeSubmissions(rows []store.Submission) string {
	requestOf := func(row store.Submission) string {
		if row.Excerpt.Text != "" {
			return row.Excerpt.Text
		}
		return customertext.FindRequest(row.Answers) // a submission from before feature.InboxLeads
	}
	return customertext.Summary(cmp.Or(requestOf(rows[len(rows)-1]), requestOf(rows[0])))
}

// An inboxChannel is what an inbox and its connectors say about replying.
type inboxChannel struct {
	kind, template string
	reportsReplies bool // all of its connectors do
}

// defaultKindFor returns the channel of a conversation that stores none: the inbox's, or the only one of its connectors.
func (c *inboxChannel) defaultKindFor(row *store.Conversation) string {
	if c.kind == viaWhatsApp && store.AttributeValue(row.Attributes, "provider_page") != "" {
		return "messenger" // one connector serves all of Meta's products
	}
	return c.kind
}

func (r *RequestViewer) channelOf(handle store.InboxHandle) *inboxChannel {
	if known := r.inboxes[handle]; known != nil {
		return known
	}
	inbox, _ := r.state.Inboxes.Get(handle)
	channel := &inboxChannel{kind: inbox.Channel.Kind, template: inbox.ReplyURL}
	silent := false
	var kinds []string
	for c := range r.state.Connectors.Active() {
		if handle == 0 || c.Links || c.Kind == fsm.FormKind || c.Inbox != handle && !slices.Contains(c.MappedInboxes, handle) {
			continue
		}
		kinds = append(kinds, ingest.ChannelKind(c))
		silent = silent || !ingest.ReportsReplies(c)
		channel.reportsReplies = !silent
	}
	if len(slices.Compact(kinds)) == 1 {
		channel.kind = cmp.Or(channel.kind, kinds[0])
	}
	r.inboxes[handle] = channel
	return channel
}

// findLinkedReporter returns a connector that is linked to a conversation and reports replies.
func (r *RequestViewer) findLinkedReporter(conversation store.ConversationHandle) (store.Connector, bool) {
	if r.state.Links.Len() == 0 {
		return store.Connector{}, false
	}
	// Returning from an iterator's loop would move the results to the heap, for every row of a list.
	for _, link := range slices.Collect(r.state.Links.OfConversation(conversation)) {
		if c, _ := r.state.Connectors.Get(link.Connector); !c.Removed && ingest.ReportsReplies(c) {
			return c, true
		}
	}
	return store.Connector{}, false
}

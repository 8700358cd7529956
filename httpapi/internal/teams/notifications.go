package teams

import (
	"encoding/json"
	"fmt"
	"iter"
	"math"
	"slices"
	"strings"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/render"
	"github.com/rondohq/rondo/httpapi/internal/rest"
	"github.com/rondohq/rondo/httpapi/internal/strictjson"
)

// A NotificationView is a notification for an agent.
//
// It has the id of its event, so that clients can deduplicate it against the event stream.
type NotificationView struct {
	ID           string           `json:"id"`
	Kind         string           `json:"kind"` // The kind of notification.
	At           render.Timestamp `json:"at"`   // When the event happened.
	Read         bool             `json:"read"` // Whether the agent has read the notification.
	Conversation *string          `json:"conversation"`
	Contact      *string          `json:"contact"` // The conversation's contact.
	Inbox        *string          `json:"inbox"`
	Team         *string          `json:"team"`  // The team of the conversation or queue.
	Actor        *string          `json:"actor"` // The actor who caused the event; null if the event is no longer retained.

	WaitReasons []string `json:"wait_reasons,omitempty"` // Why the customers of an alert wait. Omitted for other notifications.
	Unstaffed   bool     `json:"unstaffed,omitempty"`    // Whether nobody was at work for those customers. Omitted if false.

	Escalation *notifiedEscalationView `json:"escalation,omitempty"` // Omitted unless the kind is `escalated`.
}

// A notifiedEscalationView says why supervisors were notified of a conversation, and who has it now.
type notifiedEscalationView struct {
	// `queued`, `unaccepted` or `unanswered`: the condition of a `supervisors` step held for its time. `colleagues_silent`:
	// `next` has given up. `no_recipient`: no one at a step's target could ever take the conversation.
	Reason    string  `json:"reason"`
	Assignee  *string `json:"assignee"`   // The current assignee.
	OfferedTo *string `json:"offered_to"` // The recipient of the open offer.
}

// A notificationList is a page of notifications with the agent's total unread count.
type notificationList struct {
	render.ListView
	Unread int `json:"unread"`
}

// AuthorizeAgentAccess returns a problem if p may not see the agent's notifications.
func AuthorizeAgentAccess(v *store.State, p rest.Principal, agent store.Agent) error {
	if r := fsm.CheckNotificationAccess(v, p.Caller(v), agent); r != nil {
		p := rest.RejectionProblem(r, store.IdempotencyKey{})
		p.Index = v.Index
		return p
	}
	return nil
}

// authorizedAgentFromPath returns the agent in the path, if the caller may see their notifications.
func authorizedAgentFromPath(a *rest.API, c *rest.Request) (*store.State, store.Agent, error) {
	v, row, err := AgentFromPath(a, c)
	if err != nil {
		return nil, row, err
	}
	return v, row, AuthorizeAgentAccess(v, c.Principal, row)
}

// listNotifications lists an agent's notifications, newest first.
func listNotifications(a *rest.API, c *rest.Request) (rest.Response, error) {
	keep, err := parseNotificationFilter(c)
	if err != nil {
		return rest.Response{}, err
	}
	limit, err := c.Query.Limit()
	if err != nil {
		return rest.Response{}, err
	}
	mark := c.QueryHash()
	after, err := c.Query.PageTokenParts(mark, 1)
	if err != nil {
		return rest.Response{}, err
	}
	from := highestRecordID
	if after != nil {
		if from, err = store.ParseRecordID(after[0]); err != nil {
			return rest.Response{}, rest.InvalidPageTokenProblem()
		}
	}
	v, agent, err := authorizedAgentFromPath(a, c)
	if err != nil {
		return rest.Response{}, err
	}
	by := c.Principal.Caller(v)
	unread := countUnread(v, by, agent.Handle)
	rows := visibleNotifications(v, by, agent.Handle, from)
	if after != nil {
		rows = skipPageBoundary(rows, func(row store.Notification) bool { return row.Record == from })
	}
	if id, given := c.Query["conversation"]; given {
		subject, exists := v.Conversations.ByID(store.ConversationID(id))
		keepByKind := keep
		keep = func(row store.Notification) bool {
			return exists && row.Conversation == subject.Handle && keepByKind(row)
		}
	}
	return rest.OKResponse(v, notificationList{rest.BuildPage(limit, rest.PageSource[store.Notification]{
		Rows: rows, Filter: keep,
		Token: func(row store.Notification) rest.PageToken {
			return rest.PageToken{Mark: mark, Parts: []string{row.Record.String()}}
		},
		View: func(row store.Notification) (any, int) { return viewNotification(v, by, row), 0 },
	}), unread})
}

var highestRecordID = store.RecordID{Index: math.MaxUint64, N: math.MaxUint32}

// visibleNotifications yields an agent's notifications that isolation does not hide, newest first.
func visibleNotifications(v *store.State, by fsm.Caller, agent store.AgentHandle, from store.RecordID) iter.Seq[store.Notification] {
	return func(yield func(store.Notification) bool) {
		for row := range v.Notifications.Descend(agent, from) {
			if !by.HidesNotification(v, row) && !yield(row) {
				return
			}
		}
	}
}

func countUnread(v *store.State, by fsm.Caller, agent store.AgentHandle) (unread int) {
	if !by.IsIsolated() {
		_, unread = v.Notifications.Counts(agent)
		return unread
	}
	for row := range visibleNotifications(v, by, agent, highestRecordID) {
		if !row.Read {
			unread++
		}
	}
	return unread
}

// skipPageBoundary drops the first row if it ended the previous page.
func skipPageBoundary[V any](rows iter.Seq[V], isVisible func(V) bool) iter.Seq[V] {
	return func(yield func(V) bool) {
		first := true
		for row := range rows {
			skip := first && isVisible(row)
			if first = false; !skip && !yield(row) {
				return
			}
		}
	}
}

// parseNotificationFilter parses the list's filters.
func parseNotificationFilter(c *rest.Request) (keep func(store.Notification) bool, err error) {
	var kind store.NoticeKind
	if name, given := c.Query["kind"]; given {
		var ok bool
		if kind, ok = store.ParseNoticeKind(name); !ok {
			return nil, rest.ValidationProblem(strictjson.QueryError("kind", "unknown_value",
				fmt.Sprintf("%q is not one of %s", strictjson.TruncateInput(name), strings.Join(store.NoticeKindNames(), ", "))))
		}
	}
	unread, given := c.Query["unread"]
	if given && !slices.Contains([]string{"true", "false"}, unread) {
		return nil, rest.ValidationProblem(strictjson.QueryError("unread", "unknown_value", fmt.Sprintf("must be true or false, not %q", strictjson.TruncateInput(unread))))
	}
	return func(row store.Notification) bool {
		return (kind == store.NoticeNone || row.Kind == kind) && (!given || row.Read == (unread == "false"))
	}, nil
}

// viewNotification keeps a notification about a hidden conversation, so that it can be marked as
// read, but does not name the conversation.
func viewNotification(v *store.State, by fsm.Caller, row store.Notification) NotificationView {
	view := NotificationView{ID: row.Record.String(), Kind: row.Kind.String(), At: render.FormatTimestamp(row.TimeMs), Read: row.Read, Team: render.TeamIDOrNull(v, row.Team)}
	c, exists := v.ConversationIncludingDeleted(row.Conversation)
	if exists && by.SeesConversation(v, c) {
		contact, _ := v.Contacts.Get(c.Contact)
		view.Conversation, view.Contact, view.Inbox = render.OrNull(c.ID), render.OrNull(contact.ID), render.InboxIDOrNull(v, c.Inbox)
	}
	if rec, ok := v.Records.ByID(row.Record); ok && (!by.IsIsolated() || by.SeesRecord(v, rec)) {
		view.Actor = render.OrNull(by.VisibleRecord(v, rec).Actor)
		view.WaitReasons, view.Unstaffed = rec.WaitReasons.Names(), rec.Unstaffed
		if row.Kind == store.NoticeEscalated && view.Conversation != nil {
			view.Escalation = &notifiedEscalationView{
				Reason:    v.EscalationReason(rec),
				Assignee:  render.AgentIDOrNull(v, c.CurrentAssignee()),
				OfferedTo: render.AgentIDOrNull(v, c.Assignment.Offered),
			}
		}
	}
	if by.HidesTeam(v, row.Team) {
		view.Team = nil
	}
	return view
}

// An unreadView is an agent's number of unread notifications.
type unreadView struct {
	Agent  store.AgentID `json:"agent"`
	Unread int           `json:"unread"` // The total number of unread notifications.
}

// Redact leaves hidden notifications out of the count.
func (v *unreadView) Redact(r *render.Redaction) {
	if r.By.IsIsolated() {
		agent, _ := r.View.Agents.ByID(v.Agent)
		v.Unread = countUnread(r.View, r.By, agent.Handle)
	}
}

func renderUnreadCount(d rest.Applied) (unreadView, error) {
	agent, err := subjectAgent(d)
	_, unread := d.State.Notifications.Counts(agent.Handle)
	return unreadView{agent.ID, unread}, err
}

// subjectAgent returns the agent that a command affected.
func subjectAgent(d rest.Applied) (store.Agent, error) {
	row, ok := d.State.Agents.Get(store.AgentHandle(d.Subject.Handle))
	if !ok {
		return row, rest.MissingSubjectError(d.Subject)
	}
	return row, nil
}

// A preferencesView is an agent's notification preferences.
type preferencesView struct {
	Agent         store.AgentID           `json:"agent"`
	Connected     []string                `json:"connected"`     // Those of the channels `slack` and `email` for which a connector exists.
	Notifications notificationPreferences `json:"notifications"` // The preferences for each kind of notification.
	Revision      uint64                  `json:"revision"`      // The agent's revision.
	// The agent's own choices of `slack` and `email`, by kind. Without one, the notifier's default applies.
	Chosen map[string]map[string]bool `json:"chosen"`
}

func (v preferencesView) RevisionNumber() uint64 { return v.Revision }

// notificationPreferences are the channels for each kind of notification.
type notificationPreferences struct {
	Assigned   ChannelPreferences `json:"assigned"`         // A conversation was assigned to the agent, or returned to them.
	Reassigned ChannelPreferences `json:"reassigned"`       // The agent's conversation was reassigned to someone else.
	Unassigned ChannelPreferences `json:"unassigned"`       // The agent's conversation was unassigned.
	Message    ChannelPreferences `json:"message_received"` // The customer wrote in one of the agent's conversations.
	Followed   ChannelPreferences `json:"followed_message"` // A contact that the agent follows wrote.
	// For supervisors: a queue began to fill, customers have waited too long, or
	// the fallback agent is also absent.
	Waiting   ChannelPreferences `json:"waiting"`
	Held      ChannelPreferences `json:"held"`      // For supervisors: a conversation has been held (manually unassigned) for too long.
	Offered   ChannelPreferences `json:"offered"`   // A conversation was offered to the agent.
	Escalated ChannelPreferences `json:"escalated"` // For supervisors: a conversation was escalated.

	Rule ChannelPreferences `json:"rule"`     // A rule notified the agent.
	Work ChannelPreferences `json:"new_work"` // There is a new conversation that the agent can claim.
	// A customer was not answered within the service level target.
	Breached ChannelPreferences `json:"service_level_breached"`
	Paused   ChannelPreferences `json:"paused"` // The agent was paused after missing offers.
}

// ChannelPreferences are the channels for one kind of notification.
type ChannelPreferences struct {
	List    bool `json:"list"`    // Whether it appears in the agent's notification list.
	Stream  bool `json:"stream"`  // Whether it is sent on event streams that use `notify`.
	Webhook bool `json:"webhook"` // Whether it is sent by webhook.
	Slack   bool `json:"slack"`   // Whether it is sent as a Slack direct message.
	Email   bool `json:"email"`   // Whether it is sent by e-mail.
}

func viewPreferences(v *store.State, row store.Agent) preferencesView {
	of := func(kind store.NoticeKind) ChannelPreferences {
		on := row.ChannelsFor(kind) | v.DefaultChannelsFor(&row, kind)
		return ChannelPreferences{on&store.ChannelList != 0, on&store.ChannelStream != 0, on&store.ChannelWebhook != 0, on&store.ChannelSlack != 0, on&store.ChannelEmail != 0}
	}
	return preferencesView{row.ID, v.NotifierChannels().Names(), notificationPreferences{
		of(store.NoticeAssigned), of(store.NoticeReassigned), of(store.NoticeUnassigned), of(store.NoticeMessage), of(store.NoticeFollowed),
		of(store.NoticeWaiting), of(store.NoticeHeld), of(store.NoticeOffered), of(store.NoticeEscalated),
		of(store.NoticeRule), of(store.NoticeWork), of(store.NoticeBreached), of(store.NoticePaused)}, row.Revision, viewChoices(row)}
}

func viewChoices(row store.Agent) map[string]map[string]bool {
	choices := map[string]map[string]bool{}
	for i, name := range store.NoticeKinds[1:] {
		kind := store.NoticeKind(i + 1)
		ofKind := map[string]bool{}
		for _, channel := range (row.ChannelsFor(kind) &^ store.AllChannels).Names() {
			ofKind[channel] = true
		}
		for _, channel := range row.DeclinedChannels(kind).Names() {
			ofKind[channel] = false
		}
		if len(ofKind) > 0 {
			choices[name] = ofKind
		}
	}
	return choices
}

func getPreferences(a *rest.API, c *rest.Request) (rest.Response, error) {
	v, agent, err := authorizedAgentFromPath(a, c)
	if err != nil {
		return rest.Response{}, err
	}
	return rest.OKResponse(v, viewPreferences(v, agent))
}

var preferencesInput = rest.NewCommandInput[fsm.PutPreferences]()

func putPreferences(a *rest.API, c *rest.Request) (rest.Response, error) {
	put, err := preferencesInput.Decode(c)
	if err != nil {
		return rest.Response{}, err
	}
	if v := a.Cluster.View(0); v.Has(feature.DefaultNotifications) {
		var stated struct{ Notifications fsm.StatedChannels }
		_ = json.Unmarshal(c.Body, &stated) // the body is valid, or empty
		put = put.WithChoices(v, stated.Notifications)
	}
	return rest.ProposeAndRender(a, c, put, renderPreferences)
}

func renderPreferences(d rest.Applied) (preferencesView, error) {
	agent, err := subjectAgent(d)
	return viewPreferences(d.State, agent), err
}

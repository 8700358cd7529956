package store

import (
	"iter"
	"slices"

	"github.com/rondohq/rondo/fsm/btree"
)

// A Notification is an entry in an agent's notification list.
type Notification struct {
	Agent        AgentHandle        `cbor:"1,keyasint"`
	Kind         NoticeKind         `cbor:"2,keyasint"`
	Read         bool               `cbor:"3,keyasint,omitempty"`
	Team         TeamHandle         `cbor:"4,keyasint,omitempty"`
	Record       RecordID           `cbor:"5,keyasint"` // also its id: an agent has at most one per record
	Conversation ConversationHandle `cbor:"6,keyasint,omitempty"`
	TimeMs       int64              `cbor:"7,keyasint"`
}

// Notifications is the table of notifications. Rows are small and numerous, so the tree stores
// them inline. The rules of Table apply.
type Notifications struct {
	rows   btree.Tree[Notification]
	counts btree.Tree[notificationCounts] // derived
}

// notificationCounts holds an agent's notification counts.
type notificationCounts struct {
	agent        AgentHandle
	kept, unread uint32
}

// NotificationValue is the value stored under a notification's key, which is its agent and record.
type NotificationValue struct {
	kind         NoticeKind
	read         bool
	team         TeamHandle
	conversation ConversationHandle
	timeMs       int64
}

func newNotifications() Notifications {
	return Notifications{
		btree.New(numbersOrder,
			func(n Notification) (NumberKey, NotificationValue) {
				return NumberKey{uint64(n.Agent), n.Record.Index, uint64(n.Record.N)}, NotificationValue{n.Kind, n.Read, n.Team, n.Conversation, n.TimeMs}
			},
			func(key NumberKey, t NotificationValue) Notification {
				return Notification{Agent: AgentHandle(key.a), Kind: t.kind, Read: t.read, Team: t.team,
					Record: RecordID{key.b, uint32(key.c)}, Conversation: t.conversation, TimeMs: t.timeMs}
			}),
		btree.New(numbersOrder,
			func(n notificationCounts) (NumberKey, uint64) {
				return NumberKey{a: uint64(n.agent)}, packPair(n.kept, n.unread)
			},
			func(key NumberKey, counts uint64) notificationCounts {
				return notificationCounts{AgentHandle(key.a), highHalf[uint32](counts), lowHalf[uint32](counts)}
			}),
	}
}

func (t Notifications) clone() Notifications {
	return Notifications{btree.Copy(t.rows), btree.Copy(t.counts)}
}

// Len returns the number of rows.
func (t Notifications) Len() int { return t.rows.Len() }

// All yields the rows by agent and age.
func (t Notifications) All() iter.Seq[Notification] {
	return func(yield func(Notification) bool) { t.rows.Scan(yield) }
}

// Put stores row under its agent and record.
func (t Notifications) Put(row Notification) {
	old, replaced := t.rows.Set(row)
	t.adjustCounts(row.Agent, int(BoolToBit(!replaced)), int(BoolToBit(!row.Read))-int(BoolToBit(replaced && !old.Read)))
}

// Delete drops a row.
func (t Notifications) Delete(row Notification) {
	old, exists := t.rows.Delete(row)
	if !exists {
		return
	}
	t.adjustCounts(row.Agent, -1, -int(BoolToBit(!old.Read)))
}

// adjustCounts adjusts an agent's counts by the given deltas.
func (t Notifications) adjustCounts(agent AgentHandle, kept, unread int) {
	n, _ := t.counts.Get(notificationCounts{agent: agent})
	n = notificationCounts{agent, uint32(int(n.kept) + kept), uint32(int(n.unread) + unread)}
	switch {
	case kept == 0 && unread == 0:
	case n.kept == 0:
		t.counts.Delete(n)
	default:
		t.counts.Set(n)
	}
}

// Counts returns an agent's total and unread notifications, without scanning them.
func (t Notifications) Counts(agent AgentHandle) (kept, unread int) {
	n, _ := t.counts.Get(notificationCounts{agent: agent})
	return int(n.kept), int(n.unread)
}

// OfAgent yields the notifications of an agent, the oldest first.
func (t Notifications) OfAgent(agent AgentHandle) iter.Seq[Notification] {
	return func(yield func(Notification) bool) {
		t.rows.Ascend(Notification{Agent: agent}, func(row Notification) bool { return row.Agent == agent && yield(row) })
	}
}

// Oldest returns the agent's oldest notification.
func (t Notifications) Oldest(agent AgentHandle) (Notification, bool) {
	row, ok := t.rows.Next(Notification{Agent: agent})
	return row, ok && row.Agent == agent
}

// Descend yields an agent's notifications newest first, starting at the last whose id is <= id.
func (t Notifications) Descend(agent AgentHandle, id RecordID) iter.Seq[Notification] {
	return func(yield func(Notification) bool) {
		t.rows.Descend(Notification{Agent: agent, Record: id}, func(row Notification) bool { return row.Agent == agent && yield(row) })
	}
}

// Get returns the notification of an agent about a record.
func (t Notifications) Get(agent AgentHandle, id RecordID) (Notification, bool) {
	return t.rows.Get(Notification{Agent: agent, Record: id})
}

// A notifier is a connector that sends notifications to agents instead of receiving customers'
// messages. It has no inbox. The leader reads the notices of new records and sends them (package
// httpapi/connectors/outbound).

// The kinds of notifier.
const (
	SlackKind = "slack"
	SMTPKind  = "smtp"
)

// ChannelOfNotifierKind returns the notification channel that a kind of connector serves, or 0 if the
// kind is not a notifier.
func ChannelOfNotifierKind(kind string) NotificationChannels {
	switch kind {
	case SlackKind:
		return ChannelSlack
	case SMTPKind:
		return ChannelEmail
	default:
		return 0
	}
}

// NotifierChannels returns the channels for which a notifier exists.
func (s *State) NotifierChannels() (set NotificationChannels) {
	for c := range s.Connectors.Active() {
		set |= ChannelOfNotifierKind(c.Kind)
	}
	return set
}

// IsNoticeCurrent reports whether a notice is still worth sending at nowMs. It is not if the agent
// has read it, has turned the channel off or has lost access, if the conversation was closed, or
// if the offer, assignment or pause that it announces has ended.
func (s *State) IsNoticeCurrent(rec Record, n Notice, channel NotificationChannels, nowMs int64) bool {
	agent, _ := s.Agents.Get(n.Agent)
	listed, _ := s.Notifications.Get(n.Agent, rec.ID)
	channels := s.channelsOfNotice(&agent, n.Kind, noticeEvent(rec.Event, rec.NewRequest))
	if n.Kind == NoticeReassigned {
		channels |= n.Channels & s.channelsOfMove(&agent)
	}
	if agent.Removed || agent.IsLockedOut() || listed.Read || channels&channel == 0 {
		return false
	}
	lead, _ := s.Conversations.Get(s.NoticeSubject(&rec))
	if n.Kind == NoticeMessage && rec.NewRequest && s.deputyToNotify(&lead, rec.Inbox) == n.Agent {
		return lead.Status != StatusClosed && s.ContactOf(lead).ErasedMs == 0
	}
	if n.Kind == NoticeMessage && (lead.Lead && lead.Inbox == 0 || rec.Event == FormSubmitted) {
		if inbox, _ := s.Inboxes.Get(rec.Inbox); rec.Event == FormSubmitted && lead.CurrentAssignee() == n.Agent {
			return lead.Status != StatusClosed && s.AgentHasAccess(inbox, n.Agent)
		}
		return slices.ContainsFunc(s.SubmissionsOfLead(lead), func(row Submission) bool { // see notifyOfRestrictedSubmissions
			return s.IsOnInboxList(row.Inbox, ListAccess, n.Agent)
		})
	}
	if rec.Conversation == 0 {
		return n.Kind != NoticePaused || agent.Presence.Reason == ReasonMissedOffers
	}
	c, ok := s.Conversations.Get(rec.Conversation)
	inbox, _ := s.Inboxes.Get(s.AccessInboxOf(&c))
	switch {
	case !ok || s.ContactOf(c).ErasedMs != 0:
		return false
	case c.Status == StatusClosed: // the assignment itself closes some leads, which are news all the same
		return c.ClosesOnAssignment() && n.Kind == NoticeAssigned && c.Assignment.Assignee == n.Agent && !rec.Bulk
	case n.Kind == NoticeOffered:
		offer, ok := s.Offers.Get(rec.Offer)
		return ok && offer.Status == OfferOpen && offer.WithdrawalReason == NotWithdrawn && offer.DueMs > nowMs
	case n.Kind == NoticeAssigned || n.Kind == NoticeMessage:
		return c.CurrentAssignee() == n.Agent
	case n.Kind == NoticeReassigned && c.CurrentAssignee() == n.Agent: // it has come back
		return false
	case (n.Kind == NoticeWork || n.Kind == NoticeHeld) && c.CurrentAssignee() != 0:
		return false
	default:
		return c.CurrentAssignee() == n.Agent || s.MayFollowInInbox(inbox, n.Agent)
	}
}

// CustomerName returns the name of a conversation's contact or, failing that, an address. It
// returns "" if the contact has neither.
func (s *State) CustomerName(c Conversation) string {
	contact := s.ContactOf(c)
	if contact.Name == "" && len(contact.Addresses) > 0 {
		return contact.Addresses[0]
	}
	return contact.Name
}

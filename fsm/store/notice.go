package store

import (
	"slices"
	"strings"

	"github.com/rondohq/rondo/fsm/feature"
)

// A Notice says that an agent is to be notified of a record, with the kind of notification and
// the agent's channels. It is stored in the record, so it is decided once, is the same on every
// node, and can be delivered without reading other state.
type Notice struct {
	_        struct{} `cbor:",toarray"`
	Agent    AgentHandle
	Kind     NoticeKind
	Channels NotificationChannels
}

// A NoticeKind is the reason for a notification. The numbers are stored in records and
// preferences, and never change.
type NoticeKind uint8

// Notification kinds, most specific first. An agent whom a record concerns in several ways gets
// only the first kind.
const (
	NoticeNone       NoticeKind = iota
	NoticeAssigned              // assigned to the agent, or reopened
	NoticeReassigned            // reassigned from the agent to someone else
	NoticeUnassigned            // unassigned from the agent
	NoticeMessage               // the customer wrote in the agent's conversation
	NoticeFollowed              // a followed contact wrote
	NoticeWaiting               // supervisors: a queue is filling, customers wait too long, or the fallback agent is absent
	NoticeHeld                  // supervisors: on hold for too long
	NoticeOffered               // offered to the agent
	NoticeEscalated             // supervisors: escalated
	NoticeRule                  // sent by a rule
	NoticeWork                  // a new conversation can be claimed
	NoticeBreached              // the assignee, or else supervisors: the service level deadline passed
	NoticePaused                // the agent was paused after missing offers
)

// NoticeKinds holds the API names of the values, indexed by their stored numbers.
var NoticeKinds = []string{
	NoticeNone:       "",
	NoticeAssigned:   "assigned",
	NoticeReassigned: "reassigned",
	NoticeUnassigned: "unassigned",
	NoticeMessage:    "message_received",
	NoticeFollowed:   "followed_message",
	NoticeWaiting:    "waiting",
	NoticeHeld:       "held",
	NoticeOffered:    "offered",
	NoticeEscalated:  "escalated",
	NoticeRule:       "rule",
	NoticeWork:       "new_work",
	NoticeBreached:   "service_level_breached",
	NoticePaused:     "paused",
}

func (k NoticeKind) String() string { return enumName(NoticeKinds, int(k)) }

// ParseNoticeKind is the inverse of String.
func ParseNoticeKind(name string) (NoticeKind, bool) {
	i, ok := EnumValue(NoticeKinds, name)
	return NoticeKind(i), ok && i > 0
}

// NoticeKindNames returns the names of all kinds.
func NoticeKindNames() []string { return slices.Clone(NoticeKinds[1:]) }

// NotificationChannels is a set of notification channels.
type NotificationChannels uint8

// Notification channels.
const (
	ChannelList    NotificationChannels = 1 << iota // the agent's notification list
	ChannelStream                                   // GET /v1/events?notify=
	ChannelWebhook                                  // pushed by an external sender
	ChannelSlack                                    // a direct message from the Slack connector
	ChannelEmail                                    // an e-mail from the SMTP connector

	AllChannels   = ChannelList | ChannelStream | ChannelWebhook // on unless muted
	ChannelsWidth = 3                                            // bits of AllChannels

	optInChannels = ChannelSlack | ChannelEmail // off unless chosen
	optInWidth    = 2
)

// ChannelNames holds the API names of the values, indexed by their stored numbers.
var ChannelNames = []string{"list", "stream", "webhook", "slack", "email"}

// Names returns the names of the channels in a set.
func (c NotificationChannels) Names() []string {
	names := []string{}
	for i, name := range ChannelNames {
		if c&(1<<i) != 0 {
			names = append(names, name)
		}
	}
	return names
}

// ChannelsFor returns the channels on which an agent wants notices of a kind.
func (a Agent) ChannelsFor(kind NoticeKind) NotificationChannels {
	chosen := NotificationChannels(a.OptedIn>>OptInBitOffset(kind)<<ChannelsWidth) & optInChannels
	return AllChannels&^NotificationChannels(a.Muted>>MutedBitOffset(kind)) | chosen
}

// OptInBitOffset returns the bit offset of a notice kind in the opt-in preferences.
func OptInBitOffset(kind NoticeKind) int { return optInWidth * (int(kind) - 1) }

// MutedBitOffset returns the bit offset of a notice kind in the muted channels.
func MutedBitOffset(kind NoticeKind) int { return ChannelsWidth * (int(kind) - 1) }

// MaxSupervisorsNotified limits the supervisors and admins who are notified when a team has no
// supervisor of its own.
const MaxSupervisorsNotified = 100

// NoticesOf returns the notices to store with rec. about is the record's conversation, or nil.
// It never includes an actor who chose the outcome, a duplicate, or a follower or supervisor without access to the
// inbox. It depends only on its arguments.
func (s *State) NoticesOf(rec *Record, conversation *Conversation) []Notice {
	n := noticeBuilder{state: s, rec: noticeSource{
		rec.Event, rec.Actor, rec.Conversation, rec.Agent, rec.Team, rec.Inbox, rec.Decision, rec.Escalation, rec.Outcome, rec.NewRequest,
	}}
	if s.Has(feature.InboxIsolation) {
		n.rec.Inbox = rec.OriginInbox()
	}
	switch rec.Event {
	case QueueWaiting, QueueAlert, HeldAlert:
		n.notifyOfQueueOrHold()
	case ConversationEscalated:
		n.notifyEscalation()
	case ServiceLevelBreached:
		n.notifyBreach(conversation)
	case RuleNotified:
		n.notifyRuleRecipients()
	case FormSubmitted:
		n.notifyOfFurtherSubmission(rec)
		n.notifyOfRestrictedSubmissions(rec)
	case OfferMade:
		n.notifyOfOffer(conversation)
	case ConversationReminded:
		n.notifyOfReminder(conversation)
	case PresenceChanged:
		if s.Has(feature.PausedNotices) && rec.PausesAgent() {
			n.add(rec.Agent, NoticePaused)
		}
	}
	if conversation == nil {
		return n.list
	}
	wrote := rec.isCustomerMessage(conversation)
	n.notifyAssignees(conversation, wrote)
	n.notifyUnattendedTeam(conversation)
	n.notifyManualWork(conversation)
	n.notifyOfRestrictedSubmissions(rec)
	if wrote {
		n.add(conversation.CurrentAssignee(), NoticeMessage)
		n.notifyDeputy(conversation)
		n.notifyFollowers(conversation)
	}
	return n.list
}

// isCustomerMessage reports whether rec represents a message from the customer.
func (rec *Record) isCustomerMessage(conversation *Conversation) bool {
	switch rec.Event {
	case MessageReceived:
		return !rec.Automatic
	case ConversationOpened:
		return conversation.Direction == Inbound && conversation.Inbox != 0
	case ConversationReopened:
		return rec.MessageID != ""
	default:
		return false
	}
}

// CurrentAssignee returns c's assignee if c is in StateAssigned, or else 0.
func (c Conversation) CurrentAssignee() AgentHandle {
	if c.Assignment.State != StateAssigned {
		return 0
	}
	return c.Assignment.Assignee
}

// noticeBuilder collects the notices for one record.
type noticeBuilder struct {
	state *State
	rec   noticeSource
	list  []Notice
}

// noticeSource holds the fields of a Record that notices depend on. A pointer to the record would move
// every emitted record to the heap.
type noticeSource struct {
	Event        EventType
	Actor        string
	Conversation ConversationHandle
	Agent        AgentHandle
	Team         TeamHandle
	Inbox        InboxHandle
	Decision     *Decision
	Escalation   uint8
	Outcome      string
	NewRequest   bool
}

// ServesFreedAgent reports whether d assigns a waiting conversation because an agent has become free.
func (d *Decision) ServesFreedAgent() bool {
	return d != nil && d.Assignee != 0 && d.PreviousAssignee == 0 &&
		(d.Trigger == PresenceChanged || d.Trigger == ConversationIsClosed || d.Trigger == WrapUpEnded)
}

// servesWaiting reports whether d assigns a queued or reserved conversation automatically, whatever has freed its agent.
func (d *Decision) servesWaiting() bool {
	was := d.PreviousState
	hasWaited := was != nil && (was.State == StateWaiting || was.ReservedFor != 0)
	return hasWaited && d.IsAutomatic() && d.Kind != DecidedOffer
}

// notifyAssignees notifies the new and the previous assignee.
func (n *noticeBuilder) notifyAssignees(conversation *Conversation, customerWrote bool) {
	d := n.rec.Decision
	if d == nil || d.Cause == CauseRule {
		return // notify once the rule has decided
	}
	if d.ServesFreedAgent() && n.state.Has(feature.ServedWorkNotifies) || d.servesWaiting() && n.state.Has(feature.OwnActionsNotify) {
		n.rec.Actor = "" // the agent did not choose this conversation
	}
	again := n.rec.Event == ConversationReopened && !customerWrote
	switch before := n.state.previousAssignee(d, conversation); {
	case d.Assignee != before || d.Assignee != d.PreviousAssignee:
		n.add(d.Assignee, NoticeAssigned)
		if d.Assignee != 0 {
			n.add(before, NoticeReassigned)
			n.emailFormerAssignee(conversation)
		} else {
			n.add(before, NoticeUnassigned)
		}
	case again:
		n.add(d.Assignee, NoticeAssigned)
	}
}

// add adds a notice, unless the agent is unknown, removed, suspended, the actor, already
// listed or has muted the kind. The linear search is cheap, because a record has few recipients.
func (n *noticeBuilder) add(agent AgentHandle, kind NoticeKind) {
	if agent == 0 || slices.ContainsFunc(n.list, func(have Notice) bool { return have.Agent == agent }) {
		return
	}
	row, exists := n.state.Agents.Get(agent)
	if !exists || row.Removed || row.IsLockedOut() || n.isActor(row.ID) {
		return
	}
	if channels := n.state.channelsOfNotice(&row, kind, noticeEvent(n.rec.Event, n.rec.NewRequest)); channels != 0 {
		n.list = append(n.list, Notice{Agent: agent, Kind: kind, Channels: channels})
	}
}

func (n *noticeBuilder) isActor(agent AgentID) bool {
	id, isAgent := strings.CutPrefix(n.rec.Actor, "agent:")
	return isAgent && id == string(agent)
}

func (n *noticeBuilder) notifyFollowers(conversation *Conversation) {
	if n.state.Followers.Len() == 0 {
		return
	}
	inbox, _ := n.state.Inboxes.Get(n.state.AccessInboxOf(conversation))
	for agent := range n.state.Followers.OfContact(n.state.ContactOf(*conversation).Handle) {
		if n.state.MayFollowInInbox(inbox, agent) {
			n.add(agent, NoticeFollowed)
		}
	}
}

// MayFollowInInbox reports whether the agent may be notified of other agents' conversations in the
// inbox: the agent has access or is an admin.
func (s *State) MayFollowInInbox(inbox Inbox, agent AgentHandle) bool {
	if s.AgentHasAccess(inbox, agent) {
		return true
	}
	row, _ := s.Agents.Get(agent)
	return row.Role == RoleAdmin
}

// mayHearOfTeam reports whether a supervisor or admin may be notified about the queue of a team that they do not
// supervise. If inboxes are isolated, they need access to one of its inboxes.
func (s *State) mayHearOfTeam(team TeamHandle, handle AgentHandle) bool {
	if agent, _ := s.Agents.Get(handle); !s.Settings.IsolateInboxes || s.SeesAllInboxes(agent) {
		return true
	}
	for inbox := range s.Inboxes.All() {
		if inbox.Team == team && !inbox.Removed && s.AgentHasAccess(inbox, handle) {
			return true
		}
	}
	return false
}

// MaxNotifiedOfClaimable limits the agents notified of a new conversation to claim.
const MaxNotifiedOfClaimable = 100

// notifyManualWork notifies agents of a conversation that has arrived for manual assignment. The recipients
// are the team's members or, without a team, the agents that the inbox lists, if the inbox
// allows them to take it. If there is no team and the inbox lists no one, no one is notified.
func (n *noticeBuilder) notifyManualWork(conversation *Conversation) {
	at, d := conversation.Assignment, n.rec.Decision
	came := d != nil && at.State == StateManual && (at.ReservedFor == 0 || at.Cause == CauseAgentSuspended) &&
		(at.Cause == CauseMode || at.Cause == CauseTransferred || at.Cause == CauseNoRule || at.Cause == CauseAgentSuspended)
	if !n.state.Has(feature.ManualWorkNotices) || !came || conversation.Status != StatusOpen || conversation.ClosesOnAssignment() {
		return
	}
	inbox, _ := n.state.Inboxes.Get(conversation.Inbox)
	accessInbox, _ := n.state.Inboxes.Get(n.state.AccessInboxOf(conversation))
	announced := 0
	tell := func(agent AgentHandle) (more bool) {
		if n.state.InboxAllowsInTeam(inbox, at.Team, agent) && n.state.AgentHasAccess(accessInbox, agent) {
			n.add(agent, NoticeWork)
			announced++
		}
		return announced < MaxNotifiedOfClaimable
	}
	if at.Team != 0 {
		for m := range n.state.Members.From(MemberKey{Team: at.Team}) {
			if m.Team != at.Team || !tell(m.Agent) {
				return
			}
		}
		return
	}
	list := inbox.People.Members
	if len(list) == 0 {
		list = inbox.People.Access
	}
	for _, agent := range ExpandRoster(n.state, list) {
		if !tell(agent.Handle) {
			return
		}
	}
}

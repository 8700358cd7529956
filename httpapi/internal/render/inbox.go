package render

import (
	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// RevisionNumber returns the revision for the ETag.
func (v InboxView) RevisionNumber() uint64 { return v.Revision }

// RowsRead returns the number of other rows that were read to build the view.
func (v InboxView) RowsRead() int { return len(v.Access) + len(v.Members) + len(v.Excluded) }

// An InboxView is a channel address and its assignment settings.
type InboxView struct {
	ID         store.InboxID       `json:"id"`
	Name       string              `json:"name"`
	Channel    channelView         `json:"channel"`
	Assignment inboxAssignmentView `json:"assignment"`
	Access     []ParticipantView   `json:"access"` // The agents and groups that can read and claim the inbox's conversations. Empty means everyone.
	// The agents and groups that the rotation can pick, if they also have access and are in the
	// team. Empty means everyone with access.
	Members []ParticipantView `json:"members"`
	// The number of open conversations from this inbox at which an agent gets no more
	// automatically. A manual assignment can exceed it, with a warning.
	Capacity capacityView `json:"capacity"`
	// The country for phone numbers without a country code; null uses the default from `GET
	// /v1/numbering`.
	PhoneRegion *string `json:"phone_region"`
	// The target for replies; null if the target of a conversation's team applies.
	ServiceLevel *serviceLevelView `json:"service_level"`
	// The agents and groups that the inbox's own team skips. Other teams are not affected.
	Excluded []ParticipantView `json:"excluded"`
	// Whether conversations keep the subject and the beginning of the customer's first and latest message.
	Previews bool `json:"previews"`
	// The URL template for replies, if the provider supplies no link; null uses the customer's address.
	ReplyURL *string `json:"reply_url"`
	Revision uint64  `json:"revision"` // Increases with every change to this resource.

	Warnings []WarningView `json:"warnings,omitempty"` // Warnings about the change, and settings without effect. Omitted if empty.
}

// A channelView is the channel on which customers reach an inbox.
type channelView struct {
	Kind    *string `json:"kind"`    // The kind of channel, such as `sms` or `email`.
	Address *string `json:"address"` // The address that customers write to.
}

// An inboxAssignmentView is an inbox's assignment settings.
type inboxAssignmentView struct {
	// `manual`: agents claim conversations. `rotation`: the team's rotation assigns them.
	// `default_assignee`: all go to one agent.
	Mode  string  `json:"mode"`
	Team  *string `json:"team"`  // The team whose rotation is used or, in other modes, that the conversations belong to.
	Agent *string `json:"agent"` // The default assignee.
	// Whether the rotation assigns conversations from contacts that are not `known` (the
	// default). If false, an agent must claim them.
	AssignUnknown bool `json:"assign_unknown"`
	// Where conversations go if the contact is known but has no owner: `rotation` (the default),
	// or `team_inbox`, where an agent claims them.
	KnownWithoutOwner string `json:"known_without_owner"`
	// What happens if the contact's owner is absent. `reassign` (the default): another agent
	// gets the conversation. `keep`: the owner gets it anyway. `wait`: the owner gets it on
	// returning, unless someone claims it first. Ownership does not change.
	WhenOwnerAbsent string `json:"when_owner_absent"`
	// Whether the assignee of the contact's last conversation in this inbox gets the next one,
	// if eligible, without using a turn.
	LastAssignee bool `json:"last_assignee"`
	// Unless null, a contact without an owner goes to the owner of their account before the rotation.
	SameCompany *sameCompanyView `json:"same_company"`
	// Whether the assignee becomes the owner of a contact that has none: `never` (the default)
	// or `first_assignee`.
	SetOwner string `json:"set_owner"`
	// Who can reassign an assigned conversation and choose its assignee: `anyone` or
	// `supervisors`. Agents can always claim unassigned conversations and requeue their own.
	// With `supervisors`, they cannot take over from a bot.
	Reassign string `json:"reassign"`

	Bot *string `json:"bot"` // The bot that gets every new conversation until it hands it off.
	// Whether a conversation is handed off when the alert for a customer whom the bot has not answered is due.
	HandOffUnanswered bool    `json:"hand_off_unanswered"`
	Hours             *string `json:"hours"` // The schedule that defines the inbox's office hours; null if it assigns at any time.
	// What happens to conversations that arrive outside office hours. `assign`: they are
	// assigned as usual. `team_inbox`: an agent must claim them. `wait`: unless claimed, they
	// wait and are assigned in arrival order when the schedule opens. A manual inbox never
	// assigns automatically.
	OutsideHours string `json:"outside_hours"`
	// Whether replying to an unassigned conversation assigns it to the replier, without using a
	// turn. Does not apply to bots, to supervisors who are not members, or to agents without
	// access.
	AnsweringTakes bool `json:"answering_takes"`
	// Who gets the reply to an outbound conversation that has no `replies_to`. `inbox`: it is
	// routed like any other conversation. `writer`: the agent who wrote first, if eligible.
	ReplyGoesTo string `json:"reply_goes_to"`
	// How long after a conversation is closed a customer's message reopens it. 0 means never.
	ReopenWithinSeconds int64 `json:"reopen_within_seconds"`
	// What routes form submissions. `assign` (the default): a submission opens a lead in this inbox, which is routed
	// like a message. `rules`: the lead has no inbox, and only rules assign it.
	Forms string `json:"forms"`
	// Whether it is intended that a lead closes unassigned if `forms` is `rules` and no rule assigns it.
	AllowUnassignedForms bool `json:"allow_unassigned_forms"`
	// `use` (the default): a form's lead goes to the owner of its contact or account, and otherwise makes its assignee the
	// owner. `ignore`: it does neither.
	FormOwners string `json:"form_owners"`

	// What happens if customers wait too long to be claimed. `alert`: they are listed as a problem, and supervisors are
	// notified. `list`: they are only listed. `ignore`: such waits are intended.
	UnclaimedWaits string `json:"unclaimed_waits"`
	// Like `unclaimed_waits`, for conversations with a tag that their team excludes.
	ExcludedWaits string `json:"excluded_waits"`
	// Like `unclaimed_waits`, for unanswered customers of an absent assignee or a bot. `ignore` says that replies are not reported.
	UnansweredWaits string `json:"unanswered_waits"`
	// After how many days without activity an assigned conversation closes; 0 means never.
	CloseInactiveDays uint32 `json:"close_inactive_days"`
}

// A sameCompanyView is how an inbox recognises colleagues.
type sameCompanyView struct {
	By     string   `json:"by"`     // By email `domain`, by the contact's company `field`, or by `both`.
	Except []string `json:"except"` // Domains that form no account in this inbox, in addition to free-mail providers.
}

// A replyTargetView is the team or inbox that gets the reply to an outbound conversation.
type replyTargetView struct {
	Team  *string `json:"team,omitempty"`
	Inbox *string `json:"inbox,omitempty"`
}

// ViewInbox renders an inbox.
func ViewInbox(v *store.State, row store.Inbox) InboxView {
	waits := row.WaitPolicies()
	return InboxView{
		ID: row.ID, Name: row.Name,
		Channel: channelView{OrNull(row.Channel.Kind), OrNull(row.Channel.Address)},
		Assignment: inboxAssignmentView{
			Mode: row.Mode.String(), Team: TeamIDOrNull(v, row.Team), Agent: AgentIDOrNull(v, row.Rules.DefaultAssignee),
			AssignUnknown: !row.Rules.HoldUnknown, KnownWithoutOwner: row.Rules.KnownWithoutOwner.String(),
			WhenOwnerAbsent: row.Rules.WhenOwnerAbsent.String(), LastAssignee: row.Rules.LastAssignee, SameCompany: viewSameCompany(row.SameCompany),
			SetOwner: row.Rules.SetOwner.String(), Reassign: row.Rules.Reassign.String(),
			Bot: AgentIDOrNull(v, row.Rules.Bot), Hours: scheduleIDOrNull(v, row.Rules.Hours), OutsideHours: row.Rules.Outside.String(),
			AnsweringTakes: !row.Rules.NoAssignOnReply, ReplyGoesTo: row.Rules.ReplyGoesTo.String(), ReopenWithinSeconds: fsm.ReopenPeriodMs(row) / 1000,
			Forms: row.Rules.Forms.String(), FormOwners: row.Rules.FormOwners.String(),
			UnclaimedWaits: waits.Unclaimed.String(), ExcludedWaits: waits.Excluded.String(), UnansweredWaits: waits.Unanswered.String(),
			CloseInactiveDays: row.Rules.CloseInactiveDays, AllowUnassignedForms: row.Rules.AllowUnassignedForms,
			HandOffUnanswered: !row.Rules.SilentBotKeeps,
		},
		Access: ViewRoster(v, row.People.Access), Members: ViewRoster(v, row.People.Members),
		Excluded: ViewRoster(v, row.People.Excluded), Previews: row.Previews, ReplyURL: OrNull(row.ReplyURL),
		Capacity: viewCapacity(v, row.Capacity), PhoneRegion: OrNull(row.PhoneRegion), ServiceLevel: viewServiceLevel(v, row.ServiceLevel), Revision: row.Revision,
	}
}

func viewSameCompany(setting *store.SameCompany) *sameCompanyView {
	if setting == nil {
		return nil
	}
	return &sameCompanyView{setting.By, OrEmpty(setting.Except)}
}

func viewReplyDestination(v *store.State, row store.Conversation) *replyTargetView {
	desk := row.RepliesTo
	if desk == (store.ReplyDestination{}) || row.Lead {
		return nil
	}
	return &replyTargetView{TeamIDOrNull(v, desk.Team), InboxIDOrNull(v, desk.Inbox)}
}

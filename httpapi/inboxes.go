package httpapi

import (
	"unicode/utf8"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

var inboxResource = resource[store.InboxID, store.InboxHandle, store.Inbox, inboxView, fsm.PutInbox]{
	kind:         store.NounInbox,
	rows:         func(v *store.State) resourceTable[store.InboxID, store.InboxHandle, store.Inbox] { return v.Inboxes },
	key:          func(row store.Inbox) (store.InboxID, store.InboxHandle) { return row.ID, row.Handle },
	view:         viewInbox,
	commandInput: newCommandInput[fsm.PutInbox](),
	setWarnings:  func(view *inboxView, warnings []warningView) { view.Warnings = warnings },
	warnOfNew:    warnOfManualInbox,

	prepare: func(_ *api, put *fsm.PutInbox) error { return validatePhoneRegion(put.PhoneRegion) },
}

var inboxRoutes = append([]route{
	{kindMessage, "POST", "/v1/inboxes/{id}/messages", "messages.receive", nil, bodyAction[fsm.ReceiveMessage, receivedMessageView](receiveMessage), routeDoc{
		id: "receiveMessage", summary: "Receive a message", statuses: okOrCreated,
		description: "A channel sends this when a customer writes. The message is added to the contact's open or pending " +
			"conversation in this inbox. A conversation that is snoozed, or was closed within the inbox's reopen period, is reopened. " +
			"Otherwise a new conversation is opened and assigned. If `direction` is `outbound`, the actor wrote to the " +
			"customer: this changes no assignment, and starts an outbound conversation if there is none. Messages are " +
			"deduplicated by id, so `Idempotency-Key` is rejected. A duplicate gets the original status and decision, with the " +
			"`Idempotency-Replayed` header.",
		examplePath: "/v1/inboxes/sms/messages", exampleBody: `{"id":"SM81","direction":"inbound","from":{"address":"+15550111","name":"Ann"},"sent_at":"2026-11-21T08:59:58Z"}`,
	}},
	{kindWrite, "PUT", "/v1/inboxes/{id}", "inboxes.write", nil, inboxResource.putAction(), routeDoc{
		id: "putInbox", summary: "Create or replace an inbox", statuses: okOrCreated,
		description: "An inbox has exactly one assignment mode. Setting a mode clears the settings of the others, with a warning.",
		rejections:  []store.Reason{store.UnknownReference, store.AddressTaken, store.LimitReached, store.NotPermitted},
		examplePath: "/v1/inboxes/sms", exampleBody: `{"name":"SMS","channel":{"kind":"sms","address":"+15550100"},"assignment":{"mode":"rotation","team":"sales"}}`,
	}},
	{kindWrite, "PATCH", "/v1/inboxes/{id}", "inboxes.write", nil, inboxResource.patchAction(), routeDoc{
		id: "patchInbox", summary: "Update an inbox",
		description: patchText,
		rejections:  []store.Reason{store.UnknownReference, store.AddressTaken, store.Outdated, store.NotPermitted},
		examplePath: "/v1/inboxes/sms", exampleBody: `{"name":"Text messages"}`,
	}},
	{kindRead, "GET", "/v1/inboxes/{id}", "inboxes.read", nil, inboxResource.getAction(), routeDoc{
		id: "getInbox", summary: "Get an inbox",
		examplePath: "/v1/inboxes/sms",
	}},
	{kindPreview, "POST", "/v1/inboxes/{id}/preview", "inboxes.read", snapshotParameters, bodyAction[previewBody, previewView](previewInbox), routeDoc{
		id: "previewInbox", summary: "Preview the next assignment",
		description: "Shows who would get the next conversation, and why, by opening one in a dry run on a copy of the state. " +
			"Nothing is changed, and the result holds only for the current state. The contact can be an existing one or a " +
			"new sender. Resources that do not exist yet have the id `preview`. If a message from the contact would go to " +
			"an existing conversation, the response has the warning `would_append`.",
		rejections:  []store.Reason{store.UnknownReference, store.BlockedContact, store.MergedAway, store.ErasedContact},
		examplePath: "/v1/inboxes/sms/preview", exampleBody: `{"from":{"address":"+15550119"}}`,
	}},
	{kindMessage, "POST", "/v1/inboxes/{id}/forms", "messages.receive", nil, bodyAction[fsm.SubmitForm, formSubmissionView](submitForm), routeDoc{
		id: "submitForm", summary: "Submit a form", statuses: okOrCreated,
		description: "Records a form from a prospect. Updates the contact that has the address, or creates one. Omitted fields and " +
			"the contact's `known` flag do not change. The contact gets a lead, and rules triggered by " +
			"`form_submitted` decide who is assigned. As with messages, the id is the idempotency key. To look up the " +
			"outcome, use `GET /v1/operations/{key}?form_inbox=`.",
		rejections:  []store.Reason{store.ListFull, store.TooManyTags},
		examplePath: "/v1/inboxes/sms/forms", exampleBody: `{"id":"f1","form":"landing-1","from":{"address":"+15550177","name":"Dee"},"fields":{"plan":"gold"},"language":"es"}`,
	}},
	{kindRead, "GET", "/v1/inboxes", "inboxes.read", listParameters("channel", "address", "team"), listAction[inboxView](listInboxes), routeDoc{
		id: "listInboxes", summary: "List inboxes",
		description: "Returns inboxes sorted by id. " + boundedText,
		parameters: map[string]parameterDoc{
			"address": {"Only inboxes with this channel address.", `{"type":"string","minLength":1,"maxLength":200}`},
			"team":    {"Only inboxes that route to this team.", ""},
		},
		examplePath: "/v1/inboxes?channel=sms&team=sales",
	}},
	{kindWrite, "DELETE", "/v1/inboxes/{id}", "inboxes.write", nil, commandAction[fsm.DeleteInbox](inboxResource.renderChanged), routeDoc{
		id: "deleteInbox", summary: "Delete an inbox",
		description: "Fails while the inbox has open conversations. Its channel address is released, and its closed conversations " +
			"are kept. Creating an inbox with the same id restores it.",
		rejections: []store.Reason{store.InUse, store.NotPermitted},
	}},
	{kindWrite, "PUT", "/v1/inboxes/{id}/access/{agent}", "inboxes.write", nil, commandAction[fsm.PutInboxAccess](inboxResource.renderChanged), routeDoc{
		id: "putInboxAccess", summary: "Give an agent access to an inbox", statuses: okOrCreated,
		description: "Adds one agent without replacing the list, so concurrent edits do not overwrite each other. Queued " +
			"conversations may be assigned to the agent immediately.",
		rejections:  []store.Reason{store.ListFull, store.NotPermitted},
		examplePath: "/v1/inboxes/sms/access/mallory",
	}},
	{kindWrite, "DELETE", "/v1/inboxes/{id}/access/{agent}", "inboxes.write", []string{"conversations"}, commandAction[fsm.DeleteInboxAccess](inboxResource.renderChanged), routeDoc{
		id: "deleteInboxAccess", summary: "Revoke an agent's access to an inbox",
		description: "The rotation no longer picks the agent for this inbox. Their conversations in it stay assigned (`keep`) or " +
			"are requeued (`requeue`). You cannot remove the last entry, because an empty list gives everyone access.",
		rejections: []store.Reason{store.LastEntry, store.NotPermitted},
	}},
	{kindWrite, "PUT", "/v1/inboxes/{id}/members/{agent}", "inboxes.write", nil, commandAction[fsm.PutInboxMember](inboxResource.renderChanged), routeDoc{
		id: "putInboxMember", summary: "Add an agent to an inbox's rotation", statuses: okOrCreated,
		rejections:  []store.Reason{store.ListFull, store.NotPermitted},
		examplePath: "/v1/inboxes/sms/members/mallory",
	}},
	{kindWrite, "DELETE", "/v1/inboxes/{id}/members/{agent}", "inboxes.write", nil, commandAction[fsm.DeleteInboxMember](inboxResource.renderChanged), routeDoc{
		id: "deleteInboxMember", summary: "Remove an agent from an inbox's rotation",
		description: "You cannot remove the last entry, because an empty list means everyone with access.",
		rejections:  []store.Reason{store.LastEntry, store.NotPermitted},
	}},
}, inboxResource.revisable().routes("sms")...)

func (v inboxView) rowsRead() int { return len(v.Access) + len(v.Members) }

// An inboxView is a channel address and its assignment settings.
type inboxView struct {
	ID         store.InboxID       `json:"id"`
	Name       string              `json:"name"`
	Channel    channelView         `json:"channel"`
	Assignment inboxAssignmentView `json:"assignment"`
	Access     []participantView   `json:"access"` // The agents and groups that can read and claim the inbox's conversations. Empty means everyone.
	// The agents and groups that the rotation can pick, if they also have access and are in the
	// team. Empty means everyone with access.
	Members []participantView `json:"members"`
	// The number of open conversations from this inbox at which an agent gets no more
	// automatically. A manual assignment can exceed it, with a warning.
	Capacity capacityView `json:"capacity"`
	// The country for phone numbers without a country code; null uses the default from `GET
	// /v1/numbering`.
	PhoneRegion *string `json:"phone_region"`
	// The target for replies; null if the target of a conversation's team applies.
	ServiceLevel *serviceLevelView `json:"service_level"`
	Revision     uint64            `json:"revision"` // Increases with every change to this resource.

	Warnings []warningView `json:"warnings,omitempty"` // Warnings about the change. Omitted if there are none.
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
	// `supervisors`. Agents can always claim unassigned conversations and requeue their own. A
	// bot's conversation moves only by a supervisor or a handoff.
	Reassign string `json:"reassign"`

	Bot   *string `json:"bot"`   // The bot that gets every new conversation until it hands it off.
	Hours *string `json:"hours"` // The schedule that defines the inbox's office hours; null if it assigns at any time.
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
}

func viewInbox(v *store.State, row store.Inbox) inboxView {
	return inboxView{
		ID: row.ID, Name: row.Name,
		Channel: channelView{orNull(row.Channel.Kind), orNull(row.Channel.Address)},
		Assignment: inboxAssignmentView{
			Mode: row.Mode.String(), Team: teamName(v, row.Team), Agent: agentName(v, row.Rules.DefaultAssignee),
			AssignUnknown: !row.Rules.HoldUnknown, KnownWithoutOwner: row.Rules.KnownWithoutOwner.String(),
			WhenOwnerAbsent: row.Rules.WhenOwnerAbsent.String(), LastAssignee: row.Rules.LastAssignee, SameCompany: viewSameCompany(row.SameCompany),
			SetOwner: row.Rules.SetOwner.String(), Reassign: row.Rules.Reassign.String(),
			Bot: agentName(v, row.Rules.Bot), Hours: scheduleName(v, row.Rules.Hours), OutsideHours: row.Rules.Outside.String(),
			AnsweringTakes: !row.Rules.OnlyAnswers, ReplyGoesTo: row.Rules.ReplyGoesTo.String(), ReopenWithinSeconds: fsm.ReopenPeriodMs(row) / 1000,
		},
		Access: viewRoster(v, row.People.Access), Members: viewRoster(v, row.People.Members),
		Capacity: viewCapacity(v, row.Capacity), PhoneRegion: orNull(row.PhoneRegion), ServiceLevel: viewServiceLevel(v, row.ServiceLevel), Revision: row.Revision,
	}
}

// A replyTargetView is the team or inbox that gets the reply to an outbound conversation.
type replyTargetView struct {
	Team  *string `json:"team,omitempty"`
	Inbox *string `json:"inbox,omitempty"`
}

func viewReplyTarget(v *store.State, row store.Conversation) *replyTargetView {
	desk := row.RepliesTo
	if desk == (store.ReplyTarget{}) || row.Lead {
		return nil
	}
	return &replyTargetView{teamName(v, desk.Team), inboxName(v, desk.Inbox)}
}

// listInboxes lists inboxes by id, optionally filtered by channel kind, channel address or team.
func listInboxes(a *api, c *request) (response, error) {
	l, err := c.parseListQuery(1)
	if err != nil {
		return response{}, err
	}
	for _, name := range []string{"channel", "address"} {
		if text, given := c.query[name]; given && (text == "" || len(text) > store.MaxAddressBytes || !utf8.ValidString(text)) {
			return response{}, validationProblem(queryError(name, "out_of_range", "must be the inbox's exact value; omit the parameter to list all inboxes"))
		}
	}
	v, err := a.readState(c)
	if err != nil {
		return response{}, err
	}
	team := store.Team{}
	id, ofTeam := c.query["team"]
	if ofTeam {
		var ok bool
		if team, ok = v.Teams.ByID(store.TeamID(id)); !ok {
			return response{}, unknownFilterError(v, "team", "team", id)
		}
	}
	kind, ofKind := c.query["channel"]
	address, ofAddress := c.query["address"]
	return inboxResource.listWhere(c, v, l, func(row store.Inbox) bool {
		return (!ofTeam || row.Team == team.Handle) && (!ofKind || row.Channel.Kind == kind) && (!ofAddress || row.Channel.Address == address)
	})
}

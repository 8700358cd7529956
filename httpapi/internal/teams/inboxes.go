package teams

import (
	"unicode/utf8"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/contacts"
	"github.com/rondohq/rondo/httpapi/internal/conversations"
	"github.com/rondohq/rondo/httpapi/internal/render"
	"github.com/rondohq/rondo/httpapi/internal/rest"
	"github.com/rondohq/rondo/httpapi/internal/strictjson"
)

// InboxResource provides the standard routes of inboxes.
var InboxResource = rest.Resource[store.InboxID, store.InboxHandle, store.Inbox, render.InboxView, fsm.PutInbox]{
	Kind: store.ResourceInbox,
	Rows: func(v *store.State) rest.ResourceTable[store.InboxID, store.InboxHandle, store.Inbox] {
		return v.Inboxes
	},
	Key:          func(row store.Inbox) (store.InboxID, store.InboxHandle) { return row.ID, row.Handle },
	View:         render.ViewInbox,
	CommandInput: rest.NewCommandInput(noteOmittedAccess).IgnoringFields("warnings"), // programs write back what they have read
	SetWarnings:  func(view *render.InboxView, warnings []render.WarningView) { view.Warnings = warnings },
	WarnOfPut:    warnOfClearedAssignee,
	WarnOfRow:    warnOfChangedInbox,
	WarnOnRead:   warnOfInboxSettings,

	WarnOfRequest: warnOfFormOwners,
	Prepare:       prepareInbox,
}

// prepareInbox completes a command. It lets a client send back the defaults for forms that it has read while the
// cluster is still being upgraded, when no inbox can have the setting.
func prepareInbox(a *rest.API, put *fsm.PutInbox) error {
	if put.Assignment.Forms == store.FormsByRules.String() && !a.Cluster.View(0).Has(feature.InboxLeads) {
		put.Assignment.Forms = ""
	}
	if put.Assignment.FormOwners == store.FormsUseOwners.String() && !a.Cluster.View(0).Has(feature.FormOwners) {
		put.Assignment.FormOwners = ""
	}
	if v := a.Cluster.View(0); !v.Has(feature.WaitAlerts) {
		omitDefaultWaitPolicies(v, put)
	}
	return rest.ValidatePhoneRegion(put.PhoneRegion)
}

func noteOmittedAccess(c *rest.Request, put *fsm.PutInbox) {
	put.KeepsAccess = c.LeavesToCommand("access")
}

func omitDefaultWaitPolicies(v *store.State, put *fsm.PutInbox) {
	inbox, _ := v.Inboxes.ByID(put.ID)
	if put.Assignment.UnclaimedWaits == inbox.WaitPolicies().Unclaimed.String() {
		put.Assignment.UnclaimedWaits = ""
	}
	if put.Assignment.UnclaimedWaits == store.ListWaits.String() && put.Assignment.Mode == store.ModeManual.String() {
		put.Assignment.UnclaimedWaits = ""
	}
	for _, policy := range []*string{&put.Assignment.ExcludedWaits, &put.Assignment.UnansweredWaits} {
		if *policy == store.AlertOfWaits.String() {
			*policy = ""
		}
	}
}

var inboxRoutes = append([]rest.Route{
	{Kind: rest.KindMessage, Method: "POST", Path: "/v1/inboxes/{id}/messages", Permission: "messages.receive", Action: rest.BodyAction[fsm.ReceiveMessage, conversations.ReceivedMessageView](conversations.ReceiveMessage), RouteDoc: rest.RouteDoc{
		ID: "receiveMessage", Summary: "Receive a message", Statuses: rest.OKOrCreated,
		Description: "A channel sends this when a customer writes. The message is added to the contact's open or pending " +
			"conversation in this inbox. A conversation that is snoozed, or was closed within the inbox's reopen period, is reopened. " +
			"Otherwise a new conversation is opened and assigned. If `direction` is `outbound`, the actor wrote to the " +
			"customer: this changes no assignment, and starts an outbound conversation if there is none. Messages are " +
			"deduplicated by id, so `Idempotency-Key` is rejected. A duplicate gets the original status and decision, with the " +
			"`Idempotency-Replayed` header.",
		ExamplePath: "/v1/inboxes/sms/messages", ExampleBody: `{"id":"SM81","direction":"inbound","from":{"address":"+15550111","name":"Ann"},"sent_at":"2026-11-21T08:59:58Z"}`,
	}},
	{Kind: rest.KindWrite, Method: "PUT", Path: "/v1/inboxes/{id}", Permission: "inboxes.write", Action: InboxResource.PutAction(), RouteDoc: rest.RouteDoc{
		ID: "putInbox", Summary: "Create or replace an inbox", Statuses: rest.OKOrCreated,
		Description: "An inbox has exactly one assignment mode. Setting a mode clears the settings of the others, with a warning.",
		Rejections:  []store.RejectionReason{store.UnknownReference, store.AddressTaken, store.IDTaken, store.LimitReached, store.NotPermitted},
		ExamplePath: "/v1/inboxes/sms",
		ExampleBody: `{"name":"SMS","channel":{"kind":"sms","address":"+15550100"},"assignment":{"team":"sales"}}`,
	}},
	{Kind: rest.KindWrite, Method: "PATCH", Path: "/v1/inboxes/{id}", Permission: "inboxes.write", Action: InboxResource.PatchAction(), RouteDoc: rest.RouteDoc{
		ID: "patchInbox", Summary: "Update an inbox",
		Description: rest.PatchText,
		Rejections:  []store.RejectionReason{store.UnknownReference, store.AddressTaken, store.Outdated, store.NotPermitted},
		ExamplePath: "/v1/inboxes/sms", ExampleBody: `{"name":"Text messages"}`,
	}},
	{Kind: rest.KindRead, Method: "GET", Path: "/v1/inboxes/{id}", Permission: "inboxes.read", Action: InboxResource.GetAction(), RouteDoc: rest.RouteDoc{
		ID: "getInbox", Summary: "Get an inbox",
		ExamplePath: "/v1/inboxes/sms",
	}},
	{Kind: rest.KindPreview, Method: "POST", Path: "/v1/inboxes/{id}/preview", Permission: "inboxes.read", Query: rest.SnapshotParameters, Action: rest.BodyAction[conversations.PreviewBody, conversations.PreviewView](conversations.PreviewInbox), RouteDoc: rest.RouteDoc{
		ID: "previewInbox", Summary: "Preview the next assignment",
		Description: "Shows who would get the next conversation, and why, by opening one in a dry run on a copy of the state. " +
			"Nothing is changed, and the result holds only for the current state. The contact can be an existing one or a " +
			"new sender. Resources that do not exist yet have the id `preview`. If a message from the contact would go to " +
			"an existing conversation, the response has the warning `would_append`.",
		Rejections:  []store.RejectionReason{store.UnknownReference, store.BlockedContact, store.MergedAway, store.ErasedContact},
		ExamplePath: "/v1/inboxes/sms/preview", ExampleBody: `{"from":{"address":"+15550119"}}`,
	}},
	{Kind: rest.KindMessage, Method: "POST", Path: "/v1/inboxes/{id}/forms", Permission: "messages.receive", Action: rest.BodyAction[fsm.SubmitForm, contacts.FormSubmissionView](contacts.SubmitForm), RouteDoc: rest.RouteDoc{
		ID: "submitForm", Summary: "Submit a form", Statuses: rest.OKOrCreated,
		Description: "Records a form from a prospect. Updates the contact that has the address, or creates one. Omitted fields and " +
			"the contact's `known` flag do not change. The contact gets a lead. Rules triggered by " +
			"`form_submitted` run first. Unless the inbox's `assignment.forms` is `rules`, the lead is then routed like a " +
			"message. As with messages, the id is the idempotency key. To look up the " +
			"outcome, use `GET /v1/operations/{key}?form_inbox=`.",
		Rejections:  []store.RejectionReason{store.ListFull, store.TooManyTags},
		ExamplePath: "/v1/inboxes/sms/forms", ExampleBody: `{"id":"f1","form":"landing-1","from":{"address":"+15550177","name":"Dee"},"fields":{"plan":"gold"},"language":"es"}`,
	}},
	{Kind: rest.KindRead, Method: "GET", Path: "/v1/inboxes", Permission: "inboxes.read", Query: rest.ListParameters("channel", "address", "team"), Action: rest.ListAction[render.InboxView](listInboxes), RouteDoc: rest.RouteDoc{
		ID: "listInboxes", Summary: "List inboxes",
		Description: "Returns inboxes sorted by id. " + rest.BoundedScanText,
		Parameters: map[string]rest.ParameterDoc{
			"address": {Description: "Only inboxes with this channel address.", Schema: `{"type":"string","minLength":1,"maxLength":200}`},
			"team":    {Description: "Only inboxes that route to this team.", Schema: ""},
		},
		ExamplePath: "/v1/inboxes?channel=sms&team=sales",
	}},
	{Kind: rest.KindWrite, Method: "DELETE", Path: "/v1/inboxes/{id}", Permission: "inboxes.write", Action: rest.CommandAction[fsm.DeleteInbox](InboxResource.RenderChanged), RouteDoc: rest.RouteDoc{
		ID: "deleteInbox", Summary: "Delete an inbox",
		Description: "Fails while the inbox has open conversations. Its channel address is released, and its closed conversations " +
			"are kept. Creating an inbox with the same id restores it, with those conversations and their access list.",
		Rejections: []store.RejectionReason{store.InUse, store.NotPermitted},
	}},
	{Kind: rest.KindWrite, Method: "PUT", Path: "/v1/inboxes/{id}/access/{agent}", Permission: "inboxes.write", Action: rest.CommandAction[fsm.PutInboxAccess](InboxResource.RenderChanged), RouteDoc: rest.RouteDoc{
		ID: "putInboxAccess", Summary: "Give an agent access to an inbox", Statuses: rest.OKOrCreated,
		Description: "Adds one agent without replacing the list, so concurrent edits do not overwrite each other. Queued " +
			"conversations may be assigned to the agent immediately.",
		Rejections:  []store.RejectionReason{store.ListFull, store.NotPermitted},
		ExamplePath: "/v1/inboxes/sms/access/mallory",
	}},
	{Kind: rest.KindWrite, Method: "DELETE", Path: "/v1/inboxes/{id}/access/{agent}", Permission: "inboxes.write", Query: []string{"conversations"}, Action: rest.CommandAction[fsm.DeleteInboxAccess](InboxResource.RenderChanged), RouteDoc: rest.RouteDoc{
		ID: "deleteInboxAccess", Summary: "Revoke an agent's access to an inbox",
		Description: "The rotation no longer picks the agent for this inbox. Their conversations in it stay assigned (`keep`) or " +
			"are requeued (`requeue`). You cannot remove the last entry, because an empty list gives everyone access.",
		Rejections: []store.RejectionReason{store.LastEntry, store.NotPermitted},
	}},
	{Kind: rest.KindWrite, Method: "PUT", Path: "/v1/inboxes/{id}/members/{agent}", Permission: "inboxes.write", Action: rest.CommandAction[fsm.PutInboxMember](InboxResource.RenderChanged), RouteDoc: rest.RouteDoc{
		ID: "putInboxMember", Summary: "Add an agent to an inbox's rotation", Statuses: rest.OKOrCreated,
		Rejections:  []store.RejectionReason{store.ListFull, store.NotPermitted},
		ExamplePath: "/v1/inboxes/sms/members/mallory",
	}},
	{Kind: rest.KindWrite, Method: "DELETE", Path: "/v1/inboxes/{id}/members/{agent}", Permission: "inboxes.write", Action: rest.CommandAction[fsm.DeleteInboxMember](InboxResource.RenderChanged), RouteDoc: rest.RouteDoc{
		ID: "deleteInboxMember", Summary: "Remove an agent from an inbox's rotation",
		Description: "You cannot remove the last entry, because an empty list means everyone with access.",
		Rejections:  []store.RejectionReason{store.LastEntry, store.NotPermitted},
	}},
}, InboxResource.Revisable().Routes("sms")...)

// listInboxes lists inboxes by id, optionally filtered by channel kind, channel address or team.
func listInboxes(a *rest.API, c *rest.Request) (rest.Response, error) {
	l, err := c.ParseListQuery(1)
	if err != nil {
		return rest.Response{}, err
	}
	for _, name := range []string{"channel", "address"} {
		if text, given := c.Query[name]; given && (text == "" || len(text) > store.MaxAddressBytes || !utf8.ValidString(text)) {
			return rest.Response{}, rest.ValidationProblem(strictjson.QueryError(name, "out_of_range", "must be the inbox's exact value; omit the parameter to list all inboxes"))
		}
	}
	v, err := a.ReadState(c)
	if err != nil {
		return rest.Response{}, err
	}
	team := store.Team{}
	id, hasTeam := c.Query["team"]
	if hasTeam {
		var ok bool
		if team, ok = v.Teams.ByID(store.TeamID(id)); !ok {
			return rest.Response{}, rest.UnknownFilterError(v, "team", "team", id)
		}
	}
	kind, ofKind := c.Query["channel"]
	address, ofAddress := c.Query["address"]
	return InboxResource.ListWhere(c, v, l, func(row store.Inbox) bool {
		return (!hasTeam || row.Team == team.Handle) && (!ofKind || row.Channel.Kind == kind) && (!ofAddress || row.Channel.Address == address)
	})
}

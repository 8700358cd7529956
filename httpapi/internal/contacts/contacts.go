package contacts

import (
	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/conversations"
	"github.com/rondohq/rondo/httpapi/internal/render"
	"github.com/rondohq/rondo/httpapi/internal/rest"
)

// ContactResource provides the standard routes of contacts.
var ContactResource = rest.Resource[store.ContactID, store.ContactHandle, store.Contact, render.ContactView, fsm.PutContact]{
	Kind: store.ResourceContact,
	Rows: func(v *store.State) rest.ResourceTable[store.ContactID, store.ContactHandle, store.Contact] {
		return v.Contacts
	},
	Key:          func(row store.Contact) (store.ContactID, store.ContactHandle) { return row.ID, row.Handle },
	View:         render.ViewContact,
	CommandInput: rest.NewCommandInput(noteOmittedBlock),
	SetWarnings:  func(view *render.ContactView, warnings []render.WarningView) { view.Warnings = warnings },

	WarnOfRequest: warnOfSavedContact,
}

func noteOmittedBlock(c *rest.Request, put *fsm.PutContact) {
	put.KeepsBlock = c.LeavesToCommand("blocked")
}

var contactRoutes = append([]rest.Route{
	{Kind: rest.KindWrite, Method: "PUT", Path: "/v1/contacts/{id}", Permission: "contacts.write", Query: []string{"conversations"}, Action: ContactResource.PutAction(), RouteDoc: rest.RouteDoc{
		ID: "putContact", Summary: "Create or replace a contact", Statuses: rest.OKOrCreated,
		Description: "If the owner changes, the contact's open conversations move to the new owner, unless `conversations` is `none`.",
		Rejections:  []store.RejectionReason{store.UnknownReference, store.AddressTaken, store.MergedAway, store.ErasedContact},
		ExamplePath: "/v1/contacts/ben", ExampleBody: `{"name":"Ben","addresses":["+15550112"]}`,
	}},
	{Kind: rest.KindWrite, Method: "PATCH", Path: "/v1/contacts/{id}", Permission: "contacts.write", Query: []string{"conversations"}, Action: ContactResource.PatchAction(), RouteDoc: rest.RouteDoc{
		ID: "patchContact", Summary: "Update a contact",
		Description: rest.PatchText,
		Rejections:  []store.RejectionReason{store.AddressTaken, store.Outdated},
		ExamplePath: "/v1/contacts/ben", ExampleBody: `{"name":"Benjamin"}`,
	}},
	{Kind: rest.KindRead, Method: "GET", Path: "/v1/contacts/{id}", Permission: "contacts.read", Action: rest.ReadAction[render.ContactView](getContact), RouteDoc: rest.RouteDoc{
		ID: "getContact", Summary: "Get a contact",
		Description: mergedContactText + " ",
		Rejections:  []store.RejectionReason{store.MergedAway},
		ExamplePath: "/v1/contacts/ben",
	}},
	{Kind: rest.KindRead, Method: "GET", Path: "/v1/contacts", Permission: "contacts.read", Query: rest.ListParameters("address", "owner", "follower", "tag", "known", "blocked", "language", "region", "q"), Action: rest.ListAction[render.ContactView](listContacts), RouteDoc: rest.RouteDoc{
		ID: "listContacts", Summary: "List contacts",
		Description: "Returns contacts sorted by id or, when filtered, by creation time. Filters use indexes.",
		Parameters: map[string]rest.ParameterDoc{
			"language": {Description: "Only contacts with this language.", Schema: ""},
			"owner":    {Description: "Only contacts owned by this agent, who may have been deleted. `none` matches contacts that have no owner or whose owner was deleted.", Schema: ""},
			"follower": {Description: "Only contacts that this agent follows.", Schema: ""},
			"q":        {Description: "A prefix of the id or of a word in the name, ignoring case and accents, or of an address in any format.", Schema: `{"type":"string","minLength":1,"maxLength":200}`},
			"region":   {Description: "Only contacts in this region.", Schema: ""},
			"tag":      {Description: "Only contacts with this tag.", Schema: ""},
		},
		ExamplePath: "/v1/contacts?address=%2B15550112",
	}},
	{Kind: rest.KindWrite, Method: "PUT", Path: "/v1/contacts/{id}/owner", Permission: "owners.write", Query: []string{"conversations"},
		Action: putOwnerAction, RouteDoc: rest.RouteDoc{
			ID: "putContactOwner", Summary: "Set a contact's owner", Statuses: rest.OKOrCreated,
			Description: "The contact's future conversations go to the owner without using a turn. Unless `conversations` is `none`, so " +
				"do its open, pending and snoozed conversations, except those that a person assigned or unassigned " +
				"individually. If there are many, this finishes shortly after the response. " +
				"The contact and the agent can also be given by their email addresses." + ownerOnlyText,
			Rejections:  []store.RejectionReason{store.UnknownReference, store.MergedAway, store.ErasedContact},
			ExamplePath: "/v1/contacts/ben/owner", ExampleBody: `{"agent":"mallory"}`,
		}},
	{Kind: rest.KindWrite, Method: "POST", Path: "/v1/owners", Permission: "owners.write", Action: postOwnerAction, RouteDoc: rest.RouteDoc{
		ID: "setOwner", Tag: "contacts", Summary: "Set an owner from a CRM", Statuses: rest.OKOrCreated,
		Description: "Works like `PUT /v1/contacts/{id}/owner`, for a workflow that can only post to a fixed URL. " +
			"`contact` and `agent` are ids or email addresses." + ownerOnlyText,
		Rejections:  []store.RejectionReason{store.NotFound, store.UnknownReference, store.MergedAway, store.ErasedContact},
		ExamplePath: "/v1/owners", ExampleBody: `{"contact":"ben","agent":"mallory"}`,
	}},
	{Kind: rest.KindWrite, Method: "DELETE", Path: "/v1/contacts/{id}/owner", Permission: "owners.write", Query: []string{"conversations"},
		Action: deleteOwnerAction, RouteDoc: rest.RouteDoc{
			ID: "deleteContactOwner", Summary: "Remove a contact's owner",
			Description: "Unless `conversations` is `none`, requeues the contact's conversations that the owner holds, " +
				"except those assigned to the owner individually. The contact can also be given by an email address." + ownerOnlyText,
			Rejections:  []store.RejectionReason{store.MergedAway, store.ErasedContact},
			ExamplePath: "/v1/contacts/ben/owner",
		}},
	{Kind: rest.KindWrite, Method: "PUT", Path: "/v1/contacts/{id}/tags/{tag}", Permission: "contacts.write",
		Action: rest.BodyAction[fsm.PutContactTag, render.ContactView](tagContact), RouteDoc: rest.RouteDoc{
			ID: "putContactTag", Summary: "Tag a contact", Statuses: rest.OKOrCreated,
			Description: "A contact can have up to 32 tags.",
			Rejections:  []store.RejectionReason{store.TooManyTags, store.MergedAway, store.ErasedContact},
			ExamplePath: "/v1/contacts/ben/tags/vip",
		}},
	{Kind: rest.KindWrite, Method: "DELETE", Path: "/v1/contacts/{id}/tags/{tag}", Permission: "contacts.write", Action: rest.CommandAction[fsm.DeleteContactTag](ContactResource.RenderChanged), RouteDoc: rest.RouteDoc{
		ID: "deleteContactTag", Summary: "Remove a tag from a contact",
		Rejections: []store.RejectionReason{store.MergedAway, store.ErasedContact},
	}},
	{Kind: rest.KindWrite, Method: "POST", Path: "/v1/contacts/{id}/assign", Permission: "contacts.write", Action: rest.BodyAction[fsm.AssignContact, leadView](assignContact), RouteDoc: rest.RouteDoc{
		ID: "assignContact", Summary: "Assign an owner by rotation", Statuses: []int{201},
		Description: "Creates a lead, which uses a team's rotation to find an owner for a contact that has no conversation. The " +
			"lead waits in the team's queue if necessary. The agent who gets it becomes the owner, and the lead is closed, " +
			"or stays open until it is worked if `keep_open` is set.",
		Rejections: []store.RejectionReason{store.UnknownReference, store.AlreadyOwned, store.AlreadyWaiting, store.BlockedContact, store.MergedAway, store.ErasedContact},
	}},
	{Kind: rest.KindWrite, Method: "POST", Path: "/v1/contacts/{id}/qualify", Permission: "contacts.write", Action: rest.CommandAction[fsm.QualifyContact](ContactResource.RenderChanged), RouteDoc: rest.RouteDoc{
		ID: "qualifyContact", Summary: "Qualify a contact",
		Description: "Marks the contact as qualified regardless of the criteria, for example after a bot has screened it, and runs " +
			"the rules triggered by `contact_qualified`. Repeating the request has no effect.",
		Rejections:  []store.RejectionReason{store.MergedAway, store.ErasedContact},
		ExamplePath: "/v1/contacts/ben/qualify",
	}},
	{Kind: rest.KindWrite, Method: "POST", Path: "/v1/contacts/{id}/merge", Permission: "contacts.erase",
		Action: rest.BodyAction[fsm.MergeContacts, render.ContactView](mergeContacts), RouteDoc: rest.RouteDoc{
			ID: "mergeContacts", Summary: "Merge two contacts",
			Description: "Moves the addresses, tags, fields, followers and conversations of `from` to this contact. This contact's " +
				"name, fields, language, region and owner take precedence. If either contact is blocked, the result is blocked. " +
				mergedContactText + " Existing decisions and events keep the old id.",
			Rejections: []store.RejectionReason{store.NotPermitted, store.ListFull, store.TooManyTags, store.MergedAway, store.ErasedContact},
		}},
	{Kind: rest.KindWrite, Method: "POST", Path: "/v1/contacts/{id}/erase", Permission: "contacts.erase",
		Action: rest.BodyAction[fsm.EraseContact, render.ContactView](eraseContact), RouteDoc: rest.RouteDoc{
			ID: "eraseContact", Summary: "Erase a contact permanently",
			Description: "Deletes the name, addresses, tags, fields, language, region, owner, followers and revisions of the contact, and " +
				"the attributes, tags, notes and reasons of its conversations. Ids stay, so choose ids that do not identify a " +
				"person. No response shows the data afterwards, and it leaves every node's disk within `raft.purge_days` (7 by " +
				"default), or after `POST /v1/cluster/purge`. Text that was written before feature level 6 is hidden, and stays " +
				"stored until the event history expires. Backups and copies of events are not changed.",
			Rejections: []store.RejectionReason{store.NotPermitted, store.MergedAway, store.ErasedContact},
		}},
	{Kind: rest.KindWrite, Method: "PUT", Path: "/v1/contacts/{id}/followers/{agent}", Permission: "contacts.follow", Action: rest.CommandAction[fsm.FollowContact](ContactResource.RenderChanged), RouteDoc: rest.RouteDoc{
		ID: "followContact", Summary: "Follow a contact", Statuses: rest.OKOrCreated,
		Description: "A follower is notified when the contact writes to an inbox that the follower can access, regardless of the " +
			"assignee. A contact can have up to 100 followers, and an agent can follow up to 10,000 contacts.",
		Rejections:  []store.RejectionReason{store.TooManyFollowers, store.MergedAway, store.ErasedContact},
		ExamplePath: "/v1/contacts/ben/followers/mallory",
	}},
	{Kind: rest.KindWrite, Method: "DELETE", Path: "/v1/contacts/{id}/followers/{agent}", Permission: "contacts.follow", Action: rest.CommandAction[fsm.UnfollowContact](ContactResource.RenderChanged), RouteDoc: rest.RouteDoc{
		ID: "unfollowContact", Summary: "Unfollow a contact",
		Rejections: []store.RejectionReason{store.MergedAway, store.ErasedContact},
	}},
	{Kind: rest.KindRead, Method: "GET", Path: "/v1/contacts/{id}/followers", Permission: "contacts.read", Action: rest.ListAction[followerView](listFollowers), RouteDoc: rest.RouteDoc{
		ID: "listFollowers", Summary: "List a contact's followers",
		Description: "Returns all followers on a single page.",
		ExamplePath: "/v1/contacts/ben/followers",
	}},
}, ContactResource.Revisable().Routes("ben")...)

const (
	mergedContactText = "Requesting a contact that was merged into another returns 404 `merged`, with the surviving contact's id in `contact`."
)

var (
	tagInput   = rest.NewCommandInput[fsm.PutContactTag]()
	eraseInput = rest.NewCommandInput[fsm.EraseContact]()
	mergeInput = rest.NewCommandInput[fsm.MergeContacts]()
)

func tagContact(a *rest.API, c *rest.Request) (rest.Response, error) {
	command, err := tagInput.Decode(c)
	if err != nil {
		return rest.Response{}, err
	}
	return rest.ProposeAndRender(a, c, command, func(d rest.Applied) (render.ContactView, error) {
		view, err := ContactResource.RenderChanged(d)
		row, _ := d.State.Contacts.ByID(command.Contact)
		check := newContactCheck(c, d.State)
		check.checkLetterCase(row)
		view.Warnings = append(view.Warnings, check.warnings...)
		return view, err
	})
}

func mergeContacts(a *rest.API, c *rest.Request) (rest.Response, error) {
	command, err := mergeInput.Decode(c)
	if err != nil {
		return rest.Response{}, err
	}
	v, release := a.Cluster.Borrow(0)
	merged, _ := v.Contacts.ByID(command.From)
	release()
	return rest.ProposeAndRender(a, c, command, func(d rest.Applied) (render.ContactView, error) {
		view, err := ContactResource.RenderChanged(d)
		survivor, _ := d.State.Contacts.ByID(command.Contact)
		check := newContactCheck(c, d.State)
		check.checkMerge(survivor, merged)
		view.Warnings = append(view.Warnings, check.warnings...)
		return view, err
	})
}

func eraseContact(a *rest.API, c *rest.Request) (rest.Response, error) {
	command, err := eraseInput.Decode(c)
	if err != nil {
		return rest.Response{}, err
	}
	v, release := a.Cluster.Borrow(0) // a warning is not worth a linearizable read
	before, _ := v.Contacts.ByID(command.Contact)
	release()
	return rest.ProposeAndRender(a, c, command, func(d rest.Applied) (render.ContactView, error) {
		view, err := ContactResource.RenderChanged(d)
		check := newContactCheck(c, d.State)
		check.checkErasure(before)
		view.Warnings = append(view.Warnings, check.warnings...)
		return view, err
	})
}

var assignContactInput = rest.NewCommandInput[fsm.AssignContact]()

// A leadView is a contact and the lead created to find its owner.
type leadView struct {
	Contact render.ContactView `json:"contact"` // The contact, with its owner if the lead was assigned immediately.
	conversations.ConversationChangeView
}

func assignContact(a *rest.API, c *rest.Request) (rest.Response, error) {
	id, _, err := conversations.GenerateConversationIDs()
	if err != nil {
		return rest.Response{}, err
	}
	command, err := assignContactInput.Decode(c, func(p *fsm.AssignContact) { p.MintedID = id })
	if err != nil {
		return rest.Response{}, err
	}
	d, err := a.Propose(c, command)
	if err != nil {
		return rest.Response{}, err
	}
	what, _, err := conversations.ViewConversationChange(d)
	if err != nil {
		return rest.Response{}, err
	}
	lead, _ := d.State.Conversations.Get(store.ConversationHandle(d.Subject.Handle))
	contact, _ := d.State.Contacts.Get(lead.Contact)
	return d.Response(leadView{render.ViewContact(d.State, contact), what}), nil
}

// ContactNotFound returns the problem for a contact that does not exist or was merged.
func ContactNotFound(v *store.State, id string) error {
	row, existed := v.Contacts.ByIDIncludingRemoved(store.ContactID(id))
	if !existed {
		return rest.NotFoundError(v, "contact", id)
	}
	p := rest.RejectionProblem(fsm.MergedContactRejection(v, row), store.IdempotencyKey{})
	p.Index = v.Index
	return p
}

func getContact(a *rest.API, c *rest.Request) (rest.Response, error) {
	v, err := a.ReadState(c)
	if err != nil {
		return rest.Response{}, err
	}
	row, ok := v.Contacts.ByID(store.ContactID(c.Path["id"]))
	if !ok {
		return rest.Response{}, ContactNotFound(v, c.Path["id"])
	}
	return rest.OKResponse(v, render.ViewContact(v, row))
}

// A followerView is an agent who follows a contact.
type followerView struct {
	Agent *string          `json:"agent"`
	Since render.Timestamp `json:"since"` // When the agent began to follow the contact.
}

// listFollowers returns all of a contact's followers. There are too few to paginate.
func listFollowers(a *rest.API, c *rest.Request) (rest.Response, error) {
	v, err := a.ReadState(c)
	if err != nil {
		return rest.Response{}, err
	}
	row, ok := v.Contacts.ByID(store.ContactID(c.Path["id"]))
	if !ok {
		return rest.Response{}, ContactNotFound(v, c.Path["id"])
	}
	list := render.ListView{Items: []any{}}
	for f := range v.Followers.OfContactFrom(row.Handle, 0) {
		list.Items = append(list.Items, followerView{render.AgentIDOrNull(v, f.Agent), render.FormatTimestamp(f.SinceMs)})
	}
	return rest.OKResponse(v, list)
}

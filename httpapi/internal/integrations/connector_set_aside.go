package integrations

import (
	"regexp"
	"slices"
	"strings"

	"github.com/google/uuid"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/fold"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/render"
	"github.com/rondohq/rondo/httpapi/internal/rest"
	"github.com/rondohq/rondo/httpapi/internal/strictjson"
)

const setAsideAccessText = "Only supervisors and admins see items, and only those of the inboxes that they can access."

var setAsideRoutes = []rest.Route{
	{Kind: rest.KindRead, Method: "GET", Path: "/v1/connectors/{id}/set-aside", Permission: "connectors.read", Query: []string{"q"},
		Action: rest.ReadAction[setAsideView](getSetAside), RouteDoc: rest.RouteDoc{
			ID: "listSetAside", Summary: "List a connector's set-aside items", Tag: "connectors",
			Description: "Returns what a person may have written, but the connector did not take as a message or a reply. No text is returned. " +
				"They are kept for 30 days, and at most 500 per connector. " + setAsideAccessText,
			Parameters: map[string]rest.ParameterDoc{
				"q": {Description: "A part of an address, a name or a reason, ignoring case and accents.", Schema: rest.TextSchema},
			},
			ExamplePath: "/v1/connectors/whatsapp/set-aside",
		}},
	{Kind: rest.KindWrite, Method: "POST", Path: "/v1/connectors/{id}/set-aside/recover", Permission: "rules.write",
		Action: rest.CommandAction[fsm.RecoverSetAside](renderRecoveredItem, mintRecoveryIDs), RouteDoc: rest.RouteDoc{
			ID: "recoverSetAside", Summary: "Recover a set-aside item", Tag: "connectors", Statuses: rest.OKOrCreated,
			Description: "Routes the item as a customer's message, or a form that failed its CAPTCHA as a lead, and removes it from the list. " +
				"If its reason is `generated_mail` or `bot`, its sender is accepted from now on. " + setAsideAccessText,
			Rejections: []store.RejectionReason{store.BlockedContact, store.ListFull, store.NotPermitted, store.UpgradeUnfinished},
		}},
	{Kind: rest.KindWrite, Method: "POST", Path: "/v1/connectors/{id}/set-aside/senders", Permission: "rules.write",
		Action: rest.BodyAction[fsm.DecideOnSender, setAsideChangeView](decideOnSender), RouteDoc: rest.RouteDoc{
			ID: "decideOnSender", Summary: "Accept a sender, or undo that", Tag: "connectors",
			Description: "Sets whether the sender's generated mail opens conversations, including newsletters and follow-ups. " +
				"Auto-replies, bounces, blocked contacts and Rondo's own mail are never admitted.",
			Rejections:  []store.RejectionReason{store.ListFull, store.NoAccess, store.NotPermitted, store.UpgradeUnfinished},
			ExamplePath: "/v1/connectors/whatsapp/set-aside/senders", ExampleBody: `{"address":"leads@portal.example","accepted":true}`,
		}},
	{Kind: rest.KindWrite, Method: "POST", Path: "/v1/connectors/{id}/set-aside/review", Permission: "rules.write",
		Action: rest.CommandAction[fsm.ReviewSetAside](renderSetAsideChange), RouteDoc: rest.RouteDoc{
			ID: "reviewSetAside", Summary: "Mark set-aside items as reviewed", Tag: "connectors",
			Description: "The items stay listed, but no longer count as new. " + setAsideAccessText,
			Rejections:  []store.RejectionReason{store.NotPermitted, store.UpgradeUnfinished},
			ExamplePath: "/v1/connectors/whatsapp/set-aside/review",
		}},
	{Kind: rest.KindRead, Method: "GET", Path: "/v1/set-aside", Permission: "connectors.read",
		Action: rest.ReadAction[newSetAsideView](countNewSetAside), RouteDoc: rest.RouteDoc{
			ID: "countNewSetAside", Summary: "Count new set-aside items", Tag: "connectors",
			Description: "Returns the connectors that have items which nobody has reviewed. " + setAsideAccessText,
			ExamplePath: "/v1/set-aside",
		}},
	{Kind: rest.KindWrite, Method: "POST", Path: "/v1/set-aside/erase", Permission: "contacts.erase",
		Action: rest.CommandAction[fsm.EraseSetAside](renderErasedAddress), RouteDoc: rest.RouteDoc{
			ID: "eraseSetAside", Summary: "Erase an address from set-aside items", Tag: "connectors",
			Description: "Deletes the items and sender decisions that hold the address, on all connectors. Use it for a person who is " +
				"not a contact. Erasing a contact includes it.",
			Rejections:  []store.RejectionReason{store.NoAccess, store.NotPermitted, store.UpgradeUnfinished},
			ExamplePath: "/v1/set-aside/erase", ExampleBody: `{"address":"leads@portal.example"}`,
		}},
}

// A setAsideView is what a connector has set aside, and its decisions on senders.
type setAsideView struct {
	Connector store.ConnectorID    `json:"connector"` // The connector's id.
	Items     []setAsideItemView   `json:"items"`     // The items, newest first.
	Senders   []senderDecisionView `json:"senders"`   // The senders that are or were accepted, newest first.
}

// A setAsideItemView is an item that a person may have written.
type setAsideItemView struct {
	ID       string           `json:"id"`       // The item's id.
	At       render.Timestamp `json:"at"`       // When the item was listed.
	Reason   string           `json:"reason"`   // Why the item was set aside.
	Inbox    *string          `json:"inbox"`    // The id of the inbox that would receive it.
	Sender   string           `json:"sender"`   // The address that it came from.
	Customer string           `json:"customer"` // The address of the customer that it would get. For an email, `Reply-To` can name another.
	Name     *string          `json:"name"`     // The customer's name; null if it is unknown.
	New      bool             `json:"new"`      // Whether nobody has reviewed it, or has blocked or refused its sender.

	// Whether the item is a form that is recovered as a lead. Omitted if not.
	Lead bool `json:"lead,omitempty"`
}

// A senderDecisionView is a decision on whether a sender's generated messages open conversations.
type senderDecisionView struct {
	Address  string           `json:"address"`  // The sender's address.
	Accepted bool             `json:"accepted"` // If false, the sender's generated mail is set aside even if they are a contact.
	At       render.Timestamp `json:"at"`       // When the decision was made.
}

// A setAsideCountView is the number of items that a connector has set aside for one reason.
type setAsideCountView struct {
	Reason string `json:"reason"` // Why the items were set aside.
	Count  uint64 `json:"count"`  // The number of items since the connector was created.
}

// A newSetAsideView is the number of new set-aside items on each connector.
type newSetAsideView struct {
	Connectors []newSetAsideCountView `json:"connectors"` // The connectors that have new items, sorted by id.
}

// A newSetAsideCountView is the number of a connector's items that nobody has reviewed.
type newSetAsideCountView struct {
	ID   store.ConnectorID `json:"id"`   // The connector's id.
	Name string            `json:"name"` // The connector's name.
	New  int               `json:"new"`  // The number of new items.
}

// A recoveredItemView is the result of recovering an item.
type recoveredItemView struct {
	Conversation store.ConversationID `json:"conversation"` // The id of the conversation or lead. Empty if a form's rule waits first.
	Opened       bool                 `json:"opened"`       // Whether the conversation is new.
}

// A setAsideChangeView is the result of a change to what a connector has set aside.
type setAsideChangeView struct {
	Connector store.ConnectorID `json:"connector"` // The connector's id.
}

// An erasedAddressView is the result of erasing an address.
type erasedAddressView struct {
	Erased bool `json:"erased"` // Always true: no set-aside item or sender decision holds the address.
}

func viewSetAsideCounts(v *store.State, connector store.ConnectorHandle) (views []setAsideCountView) {
	for _, count := range v.SetAside.OfConnector(connector).Counts {
		views = append(views, setAsideCountView{string(count.Reason), count.Count})
	}
	return views
}

// visibleSetAsideItems returns the items of a list that the caller sees, newest first.
func visibleSetAsideItems(v *store.State, by fsm.Caller, list store.SetAsideList) (items []store.SetAsideItem) {
	seesInbox := map[store.InboxHandle]bool{}
	for _, item := range slices.Backward(list.Items) {
		if _, known := seesInbox[item.Inbox]; !known {
			seesInbox[item.Inbox] = by.SeesSetAside(v, item.Inbox)
		}
		if seesInbox[item.Inbox] {
			items = append(items, item)
		}
	}
	return items
}

// isNewItem reports whether an item needs a review. Somebody has already decided on a blocked or refused sender.
func isNewItem(v *store.State, list store.SetAsideList, item store.SetAsideItem) bool {
	if item.Reviewed || item.Reason == store.AsideContactBlocked {
		return false
	}
	contact, _ := v.Contacts.BySender(item.Customer[0])
	decision, isDecided := list.DecisionOn(item.Sender())
	isRefused := isDecided && !decision.Accepted && item.Reason.DependsOnSender()
	return !contact.Blocked && !isRefused
}

// matchesSearch reports whether one of the texts contains part, which must be folded.
func matchesSearch(part string, texts ...string) bool {
	return part == "" || slices.ContainsFunc(texts, func(text string) bool { return strings.Contains(fold.Text(text), part) })
}

// checkSetAsideRole rejects a caller whose role sees no items, because an empty list would say that nothing was set aside.
func checkSetAsideRole(v *store.State, p rest.Principal) error {
	if p.Token == nil || !v.Settings.AccessControlOn {
		return nil
	}
	if role := v.EffectiveRole(*p.Token); role != store.RoleSupervisor && role != store.RoleAdmin {
		return rest.ForbiddenProblem("only supervisors and admins can read set-aside items; use a login or token with one of these roles")
	}
	return nil
}

func getSetAside(a *rest.API, c *rest.Request) (rest.Response, error) {
	v, connector, err := connectorFromPath(a, c)
	if err != nil {
		return rest.Response{}, err
	}
	if err := checkSetAsideRole(v, c.Principal); err != nil {
		return rest.Response{}, err
	}
	by, list := c.Principal.Caller(v), v.SetAside.OfConnector(connector.Handle)
	view := setAsideView{Connector: connector.ID, Items: []setAsideItemView{}, Senders: []senderDecisionView{}}
	part := fold.Text(strings.TrimSpace(c.Query["q"]))
	for _, item := range visibleSetAsideItems(v, by, list) {
		if !matchesSearch(part, item.Sender().Address, item.Customer[0].Address, item.Customer[0].Name, string(item.Reason)) {
			continue
		}
		view.Items = append(view.Items, setAsideItemView{
			ID: item.ID, At: render.FormatTimestamp(item.AtMs), Reason: string(item.Reason), Inbox: render.InboxIDOrNull(v, item.Inbox),
			Sender: item.Sender().Address, Customer: item.Customer[0].Address, Name: render.OrNull(item.Customer[0].Name),
			New: isNewItem(v, list, item), Lead: len(item.Form) > 0,
		})
	}
	if by.SeesSenderDecisions(v, connector.Handle) {
		for _, decision := range slices.Backward(list.Senders) {
			if at := render.FormatTimestamp(decision.AtMs); matchesSearch(part, decision.Sender.Address) {
				view.Senders = append(view.Senders, senderDecisionView{decision.Sender.Address, decision.Accepted, at})
			}
		}
	}
	return rest.OKResponse(v, view)
}

func countNewSetAside(a *rest.API, c *rest.Request) (rest.Response, error) {
	v, err := a.ReadState(c)
	if err != nil {
		return rest.Response{}, err
	}
	if err := checkSetAsideRole(v, c.Principal); err != nil {
		return rest.Response{}, err
	}
	by, view := c.Principal.Caller(v), newSetAsideView{Connectors: []newSetAsideCountView{}}
	for connector := range v.Connectors.Active() {
		list := v.SetAside.OfConnector(connector.Handle)
		items := slices.DeleteFunc(visibleSetAsideItems(v, by, list), func(item store.SetAsideItem) bool { return !isNewItem(v, list, item) })
		if len(items) > 0 && by.SeesConnector(v, connector) {
			view.Connectors = append(view.Connectors, newSetAsideCountView{connector.ID, connector.Name, len(items)})
		}
	}
	return rest.OKResponse(v, view)
}

var senderDecisionInput = rest.NewCommandInput[fsm.DecideOnSender]()

// senderAddress matches one email address, or a channel id such as a bot's. No other sender's messages depend on a decision.
var senderAddress = regexp.MustCompile(`^([^@<>]*[^@<>*\s]@[^@<>*,\s]+|[^@:\s]+:[^@/\s]+)$`)

func decideOnSender(a *rest.API, c *rest.Request) (rest.Response, error) {
	command, err := senderDecisionInput.Decode(c)
	if err != nil {
		return rest.Response{}, err
	}
	if !senderAddress.MatchString(command.Address) {
		const detail = "this is not a sender's address, and whole domains cannot be accepted; " +
			"give one address, such as leads@portal.example or telegram:12345"
		return rest.Response{}, rest.ValidationProblem(strictjson.BodyError("/address", "format", detail))
	}
	return rest.ProposeAndRender(a, c, command, renderSetAsideChange)
}

func mintRecoveryIDs(_ *rest.Request, c *fsm.RecoverSetAside) {
	c.MintedContact, c.MintedID = store.ContactID(uuid.NewString()), store.ConversationID(uuid.NewString())
}

func renderRecoveredItem(d rest.Applied) (recoveredItemView, error) {
	if d.Subject.Kind == store.ResourceContact {
		lead, found := fsm.LeadOfForm(d.State, d.Outcome, 0)
		return recoveredItemView{lead.ID, found && len(d.State.Submissions.OfLead(lead.Handle)) == 1}, nil
	}
	row, _ := d.State.ConversationIncludingDeleted(store.ConversationHandle(d.Subject.Handle))
	return recoveredItemView{row.ID, d.Created}, nil
}

func renderSetAsideChange(d rest.Applied) (setAsideChangeView, error) {
	connector, _ := d.State.Connectors.Get(store.ConnectorHandle(d.Subject.Handle))
	return setAsideChangeView{connector.ID}, nil
}

func renderErasedAddress(rest.Applied) (erasedAddressView, error) {
	return erasedAddressView{true}, nil
}

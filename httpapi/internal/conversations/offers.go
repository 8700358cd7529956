package conversations

import (
	"errors"
	"fmt"
	"net/http"
	"strconv"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/render"
	"github.com/rondohq/rondo/httpapi/internal/rest"
	"github.com/rondohq/rondo/httpapi/internal/strictjson"
)

var offerRoutes = []rest.Route{
	{Kind: rest.KindWrite, Method: "POST", Path: "/v1/offers/{id}/accept", Permission: "conversations.claim", Action: rest.BodyAction[fsm.AcceptOffer, offerAnswerView](acceptOffer), RouteDoc: rest.RouteDoc{
		ID: "acceptOffer", Summary: "Accept an offer",
		Description: "Assigns the conversation to the agent and uses their turn. The agent can accept, or a supervisor of the team or an admin can accept for them. " + offerEndedText,
		Rejections:  []store.RejectionReason{store.OfferEnded, store.NotPermitted},
	}},
	{Kind: rest.KindWrite, Method: "POST", Path: "/v1/offers/{id}/decline", Permission: "conversations.claim", Action: rest.BodyAction[fsm.DeclineOffer, offerAnswerView](declineOffer), RouteDoc: rest.RouteDoc{
		ID: "declineOffer", Summary: "Decline an offer",
		Description: "The conversation keeps its age and is immediately offered to the next agent who has not had an offer for it. " +
			"The declining agent gets no second offer until all others have had one. After that, the team's fallback applies. " + offerEndedText,
		Rejections: []store.RejectionReason{store.OfferEnded, store.NotPermitted},
	}},
	{Kind: rest.KindRead, Method: "GET", Path: "/v1/offers/{id}", Permission: "conversations.read", Action: rest.ReadAction[render.OfferView](getOffer), RouteDoc: rest.RouteDoc{
		ID: "getOffer", Summary: "Get an offer",
		Description: "An ended offer is retained for one day, or until 100,000 more offers have ended.",
	}},
	{Kind: rest.KindRead, Method: "GET", Path: "/v1/offers", Permission: "conversations.read", Query: []string{"agent", "conversation", "limit", "page_token", "team"}, Action: rest.ListAction[render.OfferView](listOffers), RouteDoc: rest.RouteDoc{
		ID: "listOffers", Summary: "List open offers",
		Description: "Returns open offers, oldest first. An agent has at most one across all teams, and so does a conversation. " +
			"Offers for conversations that you cannot see are omitted, except your own.",
		Parameters: map[string]rest.ParameterDoc{
			"agent": {Description: "Only the offer to this agent.", Schema: ""},
		},
		ExamplePath: "/v1/offers?team=sales",
	}},
}

const offerEndedText = "At or after the offer's end, the request fails with `offer_ended`, and `offer` in the error shows how and when it ended."

// An offer asks one agent to take a conversation. Only open offers are listed, but an ended one
// can be fetched while it is retained.

var (
	acceptShape  = strictjson.ShapeOf[fsm.AcceptOffer]()
	declineShape = strictjson.ShapeOf[fsm.DeclineOffer]()
)

// canSeeOffer reports whether the offer is to the caller, or the caller may see its conversation.
func canSeeOffer(c *rest.Request, v *store.State, row store.Offer) bool {
	if actor := actingAgent(c, v); actor.Handle != 0 && actor.Handle == row.Agent {
		return true
	}
	conversation, ok := v.Conversations.Get(row.Conversation)
	return ok && c.CanSeeConversation(v, conversation)
}

// offerFromPath parses the offer id in the path.
func offerFromPath(c *rest.Request) (store.OfferHandle, bool) {
	n, err := strconv.ParseUint(c.Path["id"], 10, 64)
	return store.OfferHandle(n), err == nil && n != 0
}

func getOffer(a *rest.API, c *rest.Request) (rest.Response, error) {
	v, err := a.ReadState(c)
	if err != nil {
		return rest.Response{}, err
	}
	handle, named := offerFromPath(c)
	row, ok := v.Offers.Get(handle)
	if !named || !ok || !canSeeOffer(c, v, row) {
		return rest.Response{}, rest.NotFoundError(v, "offer", c.Path["id"])
	}
	return rest.OKResponse(v, render.ViewOffer(v, row))
}

// listOffers lists open offers, oldest first.
func listOffers(a *rest.API, c *rest.Request) (rest.Response, error) {
	l, err := c.ParseListQuery(1)
	if err != nil {
		return rest.Response{}, err
	}
	after, err := l.AfterNumbers()
	if err != nil {
		return rest.Response{}, err
	}
	v, err := a.ReadState(c)
	if err != nil {
		return rest.Response{}, err
	}
	from := store.OfferHandle(1)
	if after != nil {
		from = store.OfferHandle(after[0]) + 1
	}
	where, err := parseOfferFilter(c, v)
	if err != nil {
		return rest.Response{}, err
	}
	return rest.OKResponse(v, rest.BuildPage(l.Limit, rest.PageSource[store.Offer]{
		Rows:   v.Offers.OpenOffersMatching(where, from),
		Filter: func(row store.Offer) bool { return canSeeOffer(c, v, row) },
		Token:  func(row store.Offer) rest.PageToken { return l.NumericToken(uint64(row.Handle)) },
		View:   func(row store.Offer) (any, int) { return render.ViewOffer(v, row), 0 },
	}))
}

// parseOfferFilter parses the list's filters.
func parseOfferFilter(c *rest.Request, v *store.State) (where store.OfferFilter, err error) {
	if id, given := c.Query["agent"]; given {
		row, ok := v.Agents.ByID(store.AgentID(id))
		if where.Agent = row.Handle; !ok {
			return where, rest.UnknownFilterError(v, "agent", "agent", id)
		}
	}
	if id, given := c.Query["team"]; given {
		row, ok := v.Teams.ByID(store.TeamID(id))
		if where.Team = row.Handle; !ok {
			return where, rest.UnknownFilterError(v, "team", "team", id)
		}
	}
	if id, given := c.Query["conversation"]; given {
		row, ok := c.FindVisibleConversation(v, id)
		if where.Conversation = row.Handle; !ok {
			return where, rest.UnknownFilterError(v, "conversation", "conversation", id)
		}
	}
	return where, nil
}

// An offerAnswerView is the result of accepting or declining an offer.
type offerAnswerView struct {
	Offer *render.OfferView `json:"offer"` // The offer's current state; null if it is no longer retained.
	ConversationChangeView
}

func acceptOffer(a *rest.API, c *rest.Request) (rest.Response, error) {
	command, err := rest.DecodeCommand(c, acceptShape, func(p *fsm.AcceptOffer) { setOfferFromPath(c, &p.Offer) })
	if err != nil {
		return rest.Response{}, err
	}
	return acceptOrDeclineOffer(a, c, command)
}

func declineOffer(a *rest.API, c *rest.Request) (rest.Response, error) {
	command, err := rest.DecodeCommand(c, declineShape, func(p *fsm.DeclineOffer) { setOfferFromPath(c, &p.Offer) })
	if err != nil {
		return rest.Response{}, err
	}
	return acceptOrDeclineOffer(a, c, command)
}

// setOfferFromPath sets the offer from the path. The body may repeat the same value.
func setOfferFromPath(c *rest.Request, field *store.OfferHandle) {
	handle, named := offerFromPath(c)
	if *field != 0 && *field != handle {
		c.FieldErrors = append(c.FieldErrors, strictjson.BodyError("/offer", "differs", fmt.Sprintf("is %s in the body but %q in the path; omit it from the body", *field, strictjson.TruncateInput(c.Path["id"]))))
	}
	if *field = handle; !named {
		*field = 1 // placeholder, so that acceptOrDeclineOffer reports a bad id instead of a missing one
	}
}

// acceptOrDeclineOffer proposes an accept or decline. If the offer has ended, the problem includes it.
func acceptOrDeclineOffer(a *rest.API, c *rest.Request, command fsm.Command) (rest.Response, error) {
	handle, named := offerFromPath(c)
	if !named {
		return rest.Response{}, rest.NewProblem(http.StatusNotFound, string(store.NotFound), rest.Rejections[store.NotFound].Title,
			fmt.Sprintf("%q is not an offer id; ids are numbers, such as 42", strictjson.TruncateInput(c.Path["id"])))
	}
	d, err := a.Propose(c, command)
	if p, isProblem := errors.AsType[*rest.Problem](err); isProblem && p.Body.Code == string(store.OfferEnded) {
		v := a.Cluster.View(p.Index)
		if row, ok := v.Offers.Get(handle); ok && canSeeOffer(c, v, row) {
			ended := render.ViewOffer(v, row)
			p.Body.Offer = &ended
		}
	}
	if err != nil {
		return rest.Response{}, err
	}
	what, _, err := ViewConversationChange(d)
	if err != nil {
		return rest.Response{}, err
	}
	view := offerAnswerView{ConversationChangeView: what}
	if row, ok := d.State.Offers.Get(handle); ok {
		offerView := render.ViewOffer(d.State, row)
		view.Offer = &offerView
	}
	return d.Response(view), nil
}

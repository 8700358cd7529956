package httpapi

import (
	"errors"
	"fmt"
	"net/http"
	"strconv"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

var offerRoutes = []route{
	{kindWrite, "POST", "/v1/offers/{id}/accept", "conversations.claim", nil, bodyAction[fsm.AcceptOffer, offerAnswerView](acceptOffer), routeDoc{
		id: "acceptOffer", summary: "Accept an offer",
		description: "Assigns the conversation to the agent and uses their turn. The agent can accept, or a supervisor of the team or an admin can accept for them. " + lateText,
		rejections:  []store.Reason{store.OfferEnded, store.NotPermitted},
	}},
	{kindWrite, "POST", "/v1/offers/{id}/decline", "conversations.claim", nil, bodyAction[fsm.DeclineOffer, offerAnswerView](declineOffer), routeDoc{
		id: "declineOffer", summary: "Decline an offer",
		description: "The conversation keeps its age and is immediately offered to the next agent who has not had an offer for it. " +
			"The declining agent gets no second offer until all others have had one. After that, the team's fallback applies. " + lateText,
		rejections: []store.Reason{store.OfferEnded, store.NotPermitted},
	}},
	{kindRead, "GET", "/v1/offers/{id}", "conversations.read", nil, readAction[offerView](getOffer), routeDoc{
		id: "getOffer", summary: "Get an offer",
		description: "An ended offer is retained for one day, or until 100,000 more offers have ended.",
	}},
	{kindRead, "GET", "/v1/offers", "conversations.read", []string{"agent", "conversation", "limit", "page_token", "team"}, listAction[offerView](listOffers), routeDoc{
		id: "listOffers", summary: "List open offers",
		description: "Returns open offers, oldest first. An agent has at most one across all teams, and so does a conversation. " +
			"Offers for conversations that you cannot see are omitted, except your own.",
		parameters: map[string]parameterDoc{
			"agent": {"Only the offer to this agent.", ""},
		},
		examplePath: "/v1/offers?team=sales",
	}},
}

const lateText = "At or after the offer's end, the request fails with `offer_ended`, and `offer` in the error shows how and when it ended."

// An offer asks one agent to take a conversation. Only open offers are listed, but an ended one
// can be fetched while it is retained.

var (
	acceptShape  = shapeOf[fsm.AcceptOffer]()
	declineShape = shapeOf[fsm.DeclineOffer]()
)

// offerTerms are the terms on which a conversation is offered to an agent.
type offerTerms struct {
	ID        string    `json:"id"`         // The offer's numeric id.
	Agent     *string   `json:"agent"`      // The agent who received the offer.
	MadeAt    timestamp `json:"made_at"`    // When the offer was made.
	ExpiresAt timestamp `json:"expires_at"` // When the offer expires and goes to the next agent.
	// The time left to accept, in cluster time and rounded up; 0 if it is too late.
	SecondsLeft int64 `json:"seconds_left"`
}

// An offerView is an open or ended offer of a conversation to an agent.
type offerView struct {
	offerTerms
	Conversation *string   `json:"conversation"` // The conversation's id.
	Team         *string   `json:"team"`         // The team whose rotation made the offer.
	Decision     string    `json:"decision"`     // The id of the decision that made the offer, which shows whose turn it was and who was skipped.
	State        string    `json:"state"`        // The offer's state.
	EndedAt      timestamp `json:"ended_at"`     // When the offer ended; null while it is open.
	By           *string   `json:"by"`           // The actor who ended the offer; null while it is open.
	// For a declined offer, the agent's reason. For a withdrawn offer: `decided` (another
	// decision was made about the conversation), `presence` (the agent became unavailable),
	// `member` (they left the team), `access` (they lost access to the inbox) or `limits`
	// (accepting would exceed their limits).
	Reason *string `json:"reason"`
}

// secondsLeft rounds up, so that 0 always means too late.
func secondsLeft(v *store.State, row store.Offer) int64 {
	const msPerSecond = 1000
	if row.EndAt(v.NowMs) != store.OfferOpen {
		return 0
	}
	return (max(row.DueMs-v.NowMs, 0) + msPerSecond - 1) / msPerSecond
}

func viewOfferTerms(v *store.State, row store.Offer) offerTerms {
	return offerTerms{row.Handle.String(), agentName(v, row.Agent), formatTimestamp(row.MadeMs), formatTimestamp(row.DueMs), secondsLeft(v, row)}
}

func viewOffer(v *store.State, row store.Offer) offerView {
	view := offerView{
		offerTerms:   viewOfferTerms(v, row),
		Conversation: conversationName(v, row.Conversation), Team: teamName(v, row.Team),
		Decision: row.Made.String(), State: row.EndAt(v.NowMs).String(), EndedAt: formatTimestamp(row.EndedMs),
	}
	if rec, ok := findOfferEnd(v, row); ok {
		view.By, view.Reason = orNull(rec.Actor), orNull(rec.Reason)
	}
	return view
}

// maxOfferRecordsScanned limits the records scanned for the end of an offer. Beyond that, the offer is
// returned without its actor and reason.
const maxOfferRecordsScanned = 1000

// findOfferEnd returns the record that ended an offer.
func findOfferEnd(v *store.State, row store.Offer) (store.Record, bool) {
	conversation, ok := v.Conversations.Get(row.Conversation)
	if !ok || row.End == store.OfferOpen {
		return store.Record{}, false
	}
	looks := maxOfferRecordsScanned
	for rec := range v.History(conversation) {
		if looks--; looks < 0 || rec.ID.Compare(row.Made) <= 0 {
			break
		}
		if rec.Offer == row.Handle {
			return rec, true
		}
	}
	return store.Record{}, false
}

// viewOpenOffer returns a conversation's open offer, or nil.
func viewOpenOffer(v *store.State, row store.Conversation) *offerTerms {
	if row.Assignment.State != store.StateOffered {
		return nil
	}
	offer, ok := v.Offers.OpenOf(row.Handle)
	if !ok {
		return nil
	}
	terms := viewOfferTerms(v, offer)
	return &terms
}

// agentNames returns the ids of the agents, omitting handles that no longer have one.
func agentNames(v *store.State, list []store.AgentHandle) []string {
	names := make([]string, 0, len(list))
	for _, h := range list {
		if name := agentName(v, h); name != nil {
			names = append(names, *name)
		}
	}
	return names
}

// canSeeOffer reports whether the offer is to the caller, or the caller may see its conversation.
func canSeeOffer(c *request, v *store.State, row store.Offer) bool {
	if actor := actingAgent(c, v); actor.Handle != 0 && actor.Handle == row.Agent {
		return true
	}
	conversation, ok := v.Conversations.Get(row.Conversation)
	return ok && canSeeConversation(c, v, conversation)
}

// offerFromPath parses the offer id in the path.
func offerFromPath(c *request) (store.OfferHandle, bool) {
	n, err := strconv.ParseUint(c.path["id"], 10, 64)
	return store.OfferHandle(n), err == nil && n != 0
}

func getOffer(a *api, c *request) (response, error) {
	v, err := a.readState(c)
	if err != nil {
		return response{}, err
	}
	handle, named := offerFromPath(c)
	row, ok := v.Offers.Get(handle)
	if !named || !ok || !canSeeOffer(c, v, row) {
		return response{}, notFoundError(v, "offer", c.path["id"])
	}
	return okResponse(v, viewOffer(v, row))
}

// listOffers lists open offers, oldest first.
func listOffers(a *api, c *request) (response, error) {
	l, err := c.parseListQuery(1)
	if err != nil {
		return response{}, err
	}
	after, err := l.afterNumbers()
	if err != nil {
		return response{}, err
	}
	v, err := a.readState(c)
	if err != nil {
		return response{}, err
	}
	from := store.OfferHandle(1)
	if after != nil {
		from = store.OfferHandle(after[0]) + 1
	}
	where, err := parseOfferFilter(c, v)
	if err != nil {
		return response{}, err
	}
	return okResponse(v, buildPage(l.limit, pageSource[store.Offer]{
		rows:  v.Offers.OpenWhere(where, from),
		keep:  func(row store.Offer) bool { return canSeeOffer(c, v, row) },
		token: func(row store.Offer) pageToken { return l.numericToken(uint64(row.Handle)) },
		view:  func(row store.Offer) (any, int) { return viewOffer(v, row), 0 },
	}))
}

// parseOfferFilter parses the list's filters.
func parseOfferFilter(c *request, v *store.State) (where store.OffersWhere, err error) {
	if id, given := c.query["agent"]; given {
		row, ok := v.Agents.ByID(store.AgentID(id))
		if where.Agent = row.Handle; !ok {
			return where, unknownFilterError(v, "agent", "agent", id)
		}
	}
	if id, given := c.query["team"]; given {
		row, ok := v.Teams.ByID(store.TeamID(id))
		if where.Team = row.Handle; !ok {
			return where, unknownFilterError(v, "team", "team", id)
		}
	}
	if id, given := c.query["conversation"]; given {
		row, ok := findVisibleConversation(c, v, id)
		if where.Conversation = row.Handle; !ok {
			return where, unknownFilterError(v, "conversation", "conversation", id)
		}
	}
	return where, nil
}

// An offerAnswerView is the result of accepting or declining an offer.
type offerAnswerView struct {
	Offer *offerView `json:"offer"` // The offer's current state; null if it is no longer retained.
	conversationChangeView
}

func acceptOffer(a *api, c *request) (response, error) {
	command, err := decodeCommand(c, acceptShape, func(p *fsm.AcceptOffer) { setOfferFromPath(c, &p.Offer) })
	if err != nil {
		return response{}, err
	}
	return answerOffer(a, c, command)
}

func declineOffer(a *api, c *request) (response, error) {
	command, err := decodeCommand(c, declineShape, func(p *fsm.DeclineOffer) { setOfferFromPath(c, &p.Offer) })
	if err != nil {
		return response{}, err
	}
	return answerOffer(a, c, command)
}

// setOfferFromPath sets the offer from the path. The body may repeat the same value.
func setOfferFromPath(c *request, field *store.OfferHandle) {
	handle, named := offerFromPath(c)
	if *field != 0 && *field != handle {
		c.fieldErrors = append(c.fieldErrors, bodyError("/offer", "differs", fmt.Sprintf("is %s in the body but %q in the path; omit it from the body", *field, truncateInput(c.path["id"]))))
	}
	if *field = handle; !named {
		*field = 1 // placeholder, so that answerOffer reports a bad id instead of a missing one
	}
}

// answerOffer proposes an accept or decline. If the offer has ended, the problem includes it.
func answerOffer(a *api, c *request, command fsm.Command) (response, error) {
	handle, named := offerFromPath(c)
	if !named {
		return response{}, newProblem(http.StatusNotFound, string(store.NotFound), rejections[store.NotFound].title,
			fmt.Sprintf("%q is not an offer id; ids are numbers, such as 42", truncateInput(c.path["id"])))
	}
	d, err := a.propose(c, command)
	var p *problem
	if errors.As(err, &p) && p.body.Code == string(store.OfferEnded) {
		v := a.cluster.View(p.index)
		if row, ok := v.Offers.Get(handle); ok && canSeeOffer(c, v, row) {
			ended := viewOffer(v, row)
			p.body.Offer = &ended
		}
	}
	if err != nil {
		return response{}, err
	}
	what, _, err := viewConversationChange(d)
	if err != nil {
		return response{}, err
	}
	view := offerAnswerView{conversationChangeView: what}
	if row, ok := d.state.Offers.Get(handle); ok {
		shown := viewOffer(d.state, row)
		view.Offer = &shown
	}
	return d.response(view), nil
}

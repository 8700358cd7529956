package teams

import (
	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/render"
	"github.com/rondohq/rondo/httpapi/internal/rest"
	"slices"
)

// These limits keep a summary fast however much work an agent has. A section that reaches one
// sets Cut.
const (
	maxSummaryItems          = 50
	maxSummaryRecordsScanned = 5000   // conversations, and their records
	maxSummarySeats          = 20_000 // members, across all the agent's rings
)

// A summaryView is a summary of what an agent missed.
type summaryView struct {
	Agent store.AgentID      `json:"agent"` // The agent's id.
	Since render.Timestamp   `json:"since"` // The start of the period.
	Now   render.Timestamp   `json:"now"`   // The cluster time.
	Offer *render.OfferView  `json:"offer"` // The agent's open offer, if any.
	Yours assignedSummary    `json:"yours"`
	Taken reassignedSummary  `json:"taken"`
	Wrote newMessagesSummary `json:"wrote"`
	Rings ringsSummary       `json:"rings"`
}

// An assignedSummary is the open conversations assigned to the agent.
type assignedSummary struct {
	Count int                    `json:"count"` // The number of conversations, capped at 5,000.
	Items []store.ConversationID `json:"items"`
	Cut   bool                   `json:"cut"` // Whether there are more than are listed.
}

// A reassignedSummary is the conversations taken from the agent, newest first.
type reassignedSummary struct {
	Count int              `json:"count"` // The number of conversations, capped at 5,000.
	Items []reassignedView `json:"items"`
	Cut   bool             `json:"cut"` // Whether there are more than are listed.
}

// A reassignedView is a conversation that was taken from the agent.
type reassignedView struct {
	Conversation *string          `json:"conversation"`
	At           render.Timestamp `json:"at"`       // When the conversation was taken.
	By           string           `json:"by"`       // The actor who took it.
	Event        string           `json:"event"`    // The event type.
	Assignee     *string          `json:"assignee"` // The current assignee.
}

// A newMessagesSummary is the agent's conversations with new messages.
type newMessagesSummary struct {
	Count int               `json:"count"` // The number of conversations. The scan stops after 5,000 events.
	Items []newMessagesView `json:"items"`
	Cut   bool              `json:"cut"` // Whether there may be more than are listed.
}

// A newMessagesView is one of the agent's conversations with new messages.
type newMessagesView struct {
	Conversation store.ConversationID `json:"conversation"`
	Contact      *string              `json:"contact"`  // The contact's id.
	At           render.Timestamp     `json:"at"`       // The time of the latest message.
	Messages     int                  `json:"messages"` // The number of new messages.
}

// A ringsSummary is the agent's position in each of their teams' rings.
type ringsSummary struct {
	Items []ringPositionView `json:"items"`
	Cut   bool               `json:"cut"` // Whether there are more than are listed.
}

// A ringPositionView is the agent's position in one ring.
type ringPositionView struct {
	Team     store.TeamID `json:"team"`
	Inbox    *string      `json:"inbox"`    // The inbox, if the team has one ring per inbox.
	Reason   *string      `json:"reason"`   // The skip reason, if the agent is not eligible.
	Ahead    *int         `json:"ahead"`    // The number of eligible agents ahead of this one; null if this agent is not eligible.
	Eligible int          `json:"eligible"` // The number of eligible agents.
}

// getAwaySummary reports what happened since the agent last left, or since a given time.
func getAwaySummary(a *rest.API, c *rest.Request) (rest.Response, error) {
	v, row, err := AgentFromPath(a, c)
	if err != nil {
		return rest.Response{}, err
	}
	sinceMs := max(row.LeftMs, row.CreatedMs)
	if ms, err := c.Query.Timestamp("since"); err != nil {
		return rest.Response{}, err
	} else if ms > 0 {
		sinceMs = ms
	}
	by := c.Principal.Caller(v)
	view := summaryView{
		Agent: row.ID, Since: render.FormatTimestamp(sinceMs), Now: render.FormatTimestamp(v.NowMs),
		Taken: summarizeReassigned(v, by, row, sinceMs), Rings: summarizeRings(v, newForecaster(a, c), row),
	}
	if offer, ok := v.Offers.OpenOfferOfAgent(row.Handle); ok {
		offerView := render.ViewOffer(v, offer)
		view.Offer = &offerView
	}
	view.Yours, view.Wrote = summarizeAssigned(v, by, row, sinceMs)
	return rest.OKResponse(v, view)
}

// summarizeAssigned returns the agent's open conversations, and those with messages since sinceMs.
func summarizeAssigned(v *store.State, by fsm.Caller, agent store.Agent, sinceMs int64) (assigned assignedSummary, wrote newMessagesSummary) {
	assigned.Items, wrote.Items = []store.ConversationID{}, []newMessagesView{}
	scanBudget := maxSummaryRecordsScanned
	for row := range v.OpenConversationsOf(agent.Handle) {
		if assigned.Count == maxSummaryRecordsScanned {
			assigned.Cut, wrote.Cut = true, true
			break
		}
		if !by.SeesConversation(v, row) {
			continue
		}
		if assigned.Count++; assigned.Count <= maxSummaryItems {
			assigned.Items = append(assigned.Items, row.ID)
		}
		newMessages, lastMs := newMessagesView{Conversation: row.ID}, int64(0)
		for rec := range v.ConversationHistory(row) {
			if scanBudget--; scanBudget < 0 || rec.TimeMs < sinceMs {
				break
			}
			if rec.MessageID != "" {
				lastMs = max(lastMs, rec.TimeMs)
				newMessages.Messages++
			}
		}
		if newMessages.Messages == 0 {
			continue
		}
		if wrote.Count++; wrote.Count <= maxSummaryItems {
			contact, _ := v.Contacts.Get(row.Contact)
			newMessages.Contact, newMessages.At = render.OrNull(contact.ID), render.FormatTimestamp(lastMs)
			wrote.Items = append(wrote.Items, newMessages)
		}
	}
	assigned.Cut = assigned.Cut || assigned.Count > maxSummaryItems
	wrote.Cut = wrote.Cut || wrote.Count > maxSummaryItems || scanBudget < 0
	return assigned, wrote
}

// summarizeReassigned returns the conversations taken from the agent, newest first and once each. It
// omits those that the agent gave away.
func summarizeReassigned(v *store.State, by fsm.Caller, agent store.Agent, sinceMs int64) reassignedSummary {
	taken := reassignedSummary{Items: []reassignedView{}}
	seen := map[store.ConversationHandle]bool{}
	scanned := 0
	for rec := range v.UnassignmentsOf(agent) {
		if rec.TimeMs < sinceMs {
			break
		}
		if scanned++; scanned > maxSummaryRecordsScanned {
			taken.Cut = true
			break
		}
		row, ok := v.ConversationIncludingDeleted(rec.Conversation)
		if !ok || !by.SeesConversation(v, row) || seen[row.Handle] || row.Assignment.Assignee == agent.Handle || rec.Actor == "agent:"+string(agent.ID) {
			continue
		}
		seen[row.Handle] = true
		if taken.Count++; taken.Count > maxSummaryItems {
			taken.Cut = true
			continue
		}
		taken.Items = append(taken.Items, reassignedView{render.OrNull(row.ID), render.FormatTimestamp(rec.TimeMs), rec.Actor, rec.Event.String(), render.AgentIDOrNull(v, row.Assignment.Assignee)})
	}
	return taken
}

// summarizeRings returns the agent's position in each of their teams.
func summarizeRings(v *store.State, f *forecaster, agent store.Agent) ringsSummary {
	rings := ringsSummary{Items: []ringPositionView{}}
	budget := maxSummarySeats
	for handle := range v.Members.TeamsOf(agent.Handle) {
		team, _ := v.Teams.Get(handle)
		member, _ := v.Members.Lookup(handle, agent.Handle)
		var positions []store.RingPosition
		positions, budget = v.RingPositionsOf(team, agent.Handle, budget)
		for _, p := range positions {
			if f.by.HidesTeam(v, handle) || f.by.HidesInbox(v, p.Inbox) {
				continue
			}
			if len(rings.Items) == maxSummaryItems {
				rings.Cut = true
				return rings
			}
			view := ringPositionView{Team: team.ID, Inbox: render.InboxIDOrNull(v, p.Inbox), Eligible: p.Eligible}
			if member.IsEligible() {
				view.Ahead, view.Reason = countAgentsAhead(f.forecastTeam(team, p.Inbox), agent.ID, p.Ahead)
			} else {
				view.Reason = render.OrNull(member.DisplayVerdict().String())
			}
			rings.Items = append(rings.Items, view)
		}
		if budget < 0 {
			rings.Cut = true
			return rings
		}
	}
	return rings
}

// countAgentsAhead returns how many colleagues get a conversation before an eligible agent, or the reason why the agent gets
// none. Beyond the forecast, it goes by inRing, the agent's place in the ring.
func countAgentsAhead(turns render.NextTurns, agent store.AgentID, inRing int) (ahead *int, reason *string) {
	colleagues := map[string]bool{}
	for _, next := range turns.Next {
		if *next == string(agent) {
			return new(len(colleagues)), nil
		}
		colleagues[*next] = true
	}
	hasAccess := func(inbox render.InboxTurns) bool { return !slices.Contains(inbox.NoAccess, agent) }
	if len(turns.NextByInbox) > 0 && !slices.ContainsFunc(turns.NextByInbox, hasAccess) {
		return nil, new("no_access")
	}
	return new(max(inRing, len(colleagues))), nil
}

package deskmock

import (
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"
)

const (
	chatwootAccount = 3

	chatwootConversationPage = 25
	chatwootMessagePage      = 20
)

type chatwoot struct{ *Desk }

func (t *Ticket) isWithBot() bool { return t.Status == "pending" && t.Assignee == "" }

func (c chatwoot) isAuthorized(r *http.Request) bool {
	return r.Header.Get("Api-Access-Token") == c.Token
}

func (chatwoot) errorBody(status int) any {
	if status == http.StatusNotFound {
		return object{"error": "Resource could not be found"}
	}
	return object{"error": http.StatusText(status)}
}

func (c chatwoot) respond(r *http.Request) (int, any) {
	if _, team, found := strings.Cut(strings.TrimSuffix(r.URL.Path, "/team_members"), "/teams/"); found {
		return http.StatusOK, c.listAgents(c.TeamMembers[atoiOrZero(team)])
	}
	pattern, t, status := c.Desk.matchRoute(r, fmt.Sprint("/api/v1/accounts/", chatwootAccount))
	var body struct {
		Assignee   json.Number `json:"assignee_id"`
		Content    string      `json:"content"`
		Attributes object      `json:"content_attributes"`
	}
	switch {
	case status != 0:
		return status, nil
	case r.Method == http.MethodPost && json.NewDecoder(r.Body).Decode(&body) != nil:
		return http.StatusBadRequest, nil
	}
	switch pattern {
	case "GET /agents":
		return http.StatusOK, toJSONArray(c.Agents, chatwootAgent)
	case "GET /assignable_agents":
		if members, isRestricted := c.InboxMembers[atoiOrZero(r.FormValue("inbox_ids[]"))]; isRestricted {
			return http.StatusOK, object{"payload": c.listAgents(members)}
		}
		return http.StatusOK, object{"payload": toJSONArray(c.Agents, chatwootAgent)}
	case "GET /inboxes":
		inboxes := []object{{"id": 5, "name": "Website"}}
		if _, exists := c.InboxMembers[6]; exists {
			inboxes = append(inboxes, object{"id": 6, "name": "Shop"})
		}
		return http.StatusOK, object{"payload": inboxes}
	case "GET /teams":
		return http.StatusOK, []object{{"id": 2, "name": "VIP"}}
	case "GET /conversations":
		found := c.Desk.searchTickets(func(t *Ticket) bool { return r.FormValue("status") == "all" || r.FormValue("status") == t.Status })
		list, _ := paginate(found, max(0, atoiOrZero(r.FormValue("page"))-1)*chatwootConversationPage, chatwootConversationPage)
		return http.StatusOK, object{"data": object{"payload": toJSONArray(list, c.conversation)}}
	case "GET /conversations/{id}":
		return http.StatusOK, c.conversation(t)
	case "GET /conversations/{id}/messages":
		before := atoiOrZero(r.FormValue("before"))
		list := slices.DeleteFunc(slices.Clone(t.Messages), func(m Message) bool { return before != 0 && m.ID >= before })
		return http.StatusOK, object{"payload": toJSONArray(list[max(0, len(list)-chatwootMessagePage):], func(m Message) object { return c.message(t, m) })}
	case "POST /conversations/{id}/messages":
		return http.StatusOK, c.message(t, c.Desk.sendByAPI(t, body.Content, body.Attributes["automation_rule_id"] != nil))
	case "POST /conversations/{id}/assignments": // an unknown agent unassigns the conversation
		agent := c.Desk.agentByID(string(body.Assignee))
		if c.Desk.assignByAPI(t, agent.ID); agent.ID == "" {
			return http.StatusOK, nil
		}
		return http.StatusOK, chatwootAgent(agent)
	}
	return http.StatusNotFound, nil
}

func (c chatwoot) listAgents(ids []string) []object {
	return toJSONArray(slices.DeleteFunc(slices.Clone(c.Agents), func(a Agent) bool { return !slices.Contains(ids, a.ID) }), chatwootAgent)
}

func chatwootAgent(a Agent) object {
	availability := "online"
	if a.Away {
		availability = "busy"
	}
	return object{"id": numberOrNull(a.ID), "name": a.Name, "email": a.Email, "availability_status": availability}
}

func chatwootContact(id int) object {
	return object{"id": id, "name": customerName(id), "phone_number": fmt.Sprintf("+155501%05d", id), "type": "contact"}
}

// conversation returns a ticket as the API shows it, which omits a missing assignee.
func (c chatwoot) conversation(t *Ticket) object {
	meta := object{"sender": chatwootContact(t.Customer)}
	if t.Team != 0 {
		meta["team"] = object{"id": t.Team}
	}
	switch {
	case t.isWithBot():
		meta["assignee"], meta["assignee_type"] = object{"id": 7, "name": "Bot"}, "AgentBot" // bots are numbered separately
	case t.Assignee != "":
		meta["assignee"], meta["assignee_type"] = object{"id": numberOrNull(t.Assignee), "name": c.Desk.agentByID(t.Assignee).Name}, "User"
	}
	return object{
		"id": t.ID, "inbox_id": t.Source, "status": t.Status, "meta": meta, "messages": []object{c.message(t, t.newestMessage())},
		"created_at": t.Created.Unix(), "last_activity_at": t.Updated.Unix(), "updated_at": float64(t.Updated.UnixMicro()) / 1e6,
	}
}

func (c chatwoot) message(t *Ticket, m Message) object {
	kind, sender, attributes := 0, chatwootContact(t.Customer), object{}
	if m.Agent != "" {
		kind, sender = 1, chatwootAgent(c.Desk.agentByID(m.Agent))
		sender["type"] = "user"
	}
	if m.Automated {
		attributes["automation_rule_id"] = "any"
	}
	return object{
		"id": m.ID, "account_id": chatwootAccount, "message_type": kind, "private": false, "created_at": m.At.Unix(),
		"content": m.Text, "content_attributes": attributes, "sender": sender,
	}
}

func (c chatwoot) webhookPayload(t *Ticket, change changeKind) object {
	if t.Status == Deleted {
		return nil
	}
	conversation := c.conversation(t)
	if meta, _ := conversation["meta"].(object); meta["assignee"] == nil {
		meta["assignee"], meta["assignee_type"] = nil, nil // unlike the API
	}
	if change != created && change != replied {
		changed := object{"status": object{"current_value": t.Status}}
		if change == assigned {
			changed = object{"assignee_id": object{"current_value": numberOrNull(t.Assignee)}}
		}
		if change == moved {
			changed = object{"team_id": object{"current_value": numberOrNull(t.Team)}}
		}
		conversation["event"], conversation["changed_attributes"] = "conversation_updated", []object{changed}
		return conversation
	}
	m := t.newestMessage()
	body := c.message(t, m)
	if body["message_type"] = "incoming"; m.Agent != "" {
		body["message_type"] = "outgoing"
	}
	body["event"], body["created_at"], body["conversation"] = "message_created", m.At.UTC().Format(time.RFC3339Nano), conversation
	body["account"], body["inbox"] = object{"id": chatwootAccount}, object{"id": t.Source}
	return body
}

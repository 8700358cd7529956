package deskmock

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
)

const intercomWorkspace = "app1"

type intercom struct{ *Desk }

// An intercomRequest has the fields of every request body.
type intercomRequest struct {
	MessageType string `json:"message_type"`
	Type        string `json:"type"`
	Admin       string `json:"admin_id"`
	Assignee    string `json:"assignee_id"`
	Body        string `json:"body"`
	Query       struct {
		Field    string `json:"field"`
		Operator string `json:"operator"`
		Value    any    `json:"value"`
	} `json:"query"`
	Pagination struct {
		Size  int    `json:"per_page"`
		After string `json:"starting_after"`
	} `json:"pagination"`
}

func (c intercom) isAuthorized(r *http.Request) bool {
	return r.Header.Get("Authorization") == "Bearer "+c.Token
}

func (intercom) errorBody(status int) any {
	text := http.StatusText(status)
	return object{"type": "error.list", "errors": []object{{"code": strings.ReplaceAll(strings.ToLower(text), " ", "_"), "message": text}}}
}

func (c intercom) respond(r *http.Request) (int, any) {
	pattern, t, status := c.Desk.matchRoute(r, "")
	var body intercomRequest
	switch {
	case status != 0:
		return status, nil
	case r.Header.Get("Intercom-Version") != "2.11", r.Method == http.MethodPost && json.NewDecoder(r.Body).Decode(&body) != nil, t != nil && r.Method == http.MethodPost && body.Admin != owner:
		return http.StatusBadRequest, nil
	}
	switch strings.TrimSpace(pattern + " " + body.MessageType + " " + body.Type) {
	case "GET /me":
		admin := intercomAdmin(c.Desk.agentByID(owner))
		admin["app"] = object{"type": "app", "id_code": intercomWorkspace, "name": "Acme", "region": "US", "timezone": "UTC", "created_at": 1, "identity_verification": false}
		return http.StatusOK, admin
	case "GET /admins":
		return http.StatusOK, object{"type": "admin.list", "admins": toJSONArray(c.Agents, intercomAdmin)}
	case "GET /teams":
		return http.StatusOK, object{"type": "team.list", "teams": []object{{"type": "team", "id": "34", "name": "Sales", "admin_ids": []int{}}}}
	case "POST /conversations/search":
		return c.search(body)
	case "GET /conversations/{id}":
	case "POST /conversations/{id}/reply comment admin":
		return http.StatusOK, c.conversation(t, c.part(t, c.Desk.sendByAPI(t, body.Body, false)))
	case "POST /conversations/{id}/parts assignment team":
		c.Move(t, atoiOrZero(body.Assignee))
	case "POST /conversations/{id}/parts assignment admin":
		c.Desk.assignByAPI(t, c.Desk.agentByID(body.Assignee).ID)
	default:
		return http.StatusNotFound, nil
	}
	return http.StatusOK, c.conversation(t)
}

func (c intercom) search(body intercomRequest) (int, any) {
	var found []*Ticket
	switch q := body.Query; q.Field + " " + q.Operator {
	case "state !=":
		found = c.Desk.searchTickets(func(t *Ticket) bool { return t.Status != q.Value })
	case "updated_at >":
		since, _ := q.Value.(float64)
		found = c.Desk.searchTickets(func(t *Ticket) bool { return t.Updated.Unix() > int64(since) })
	default:
		return http.StatusBadRequest, nil
	}
	size := cmp.Or(body.Pagination.Size, 20)
	list, next := paginate(found, atoiOrZero(body.Pagination.After), size)
	pages := object{"type": "pages", "per_page": size}
	if next != "" {
		pages["next"] = object{"per_page": size, "starting_after": next}
	}
	return http.StatusOK, object{
		"type": "conversation.list", "total_count": len(found), "pages": pages,
		"conversations": toJSONArray(list, func(t *Ticket) object { return c.conversation(t) }),
	}
}

func intercomAdmin(a Agent) object {
	return object{
		"type": "admin", "id": a.ID, "name": a.Name, "email": a.Email, "job_title": "Agent",
		"away_mode_enabled": a.Away, "away_mode_reassign": a.ReassignsReplies, "has_inbox_seat": true, "team_ids": []int{},
	}
}

func (c intercom) author(t *Ticket, m Message) object {
	if a := c.Desk.agentByID(m.Agent); a.ID != "" {
		return object{"type": "admin", "id": a.ID, "name": a.Name, "email": a.Email}
	}
	return object{"type": "user", "id": fmt.Sprint(t.Customer), "name": customerName(t.Customer), "email": customerEmail(t.Customer)}
}

func (c intercom) part(t *Ticket, m Message) object {
	return object{
		"type": "conversation_part", "id": fmt.Sprint(m.ID), "part_type": "comment", "body": m.Text, "author": c.author(t, m),
		"created_at": m.At.Unix(), "notified_at": m.At.Unix(), "redacted": false,
	}
}

func (c intercom) conversation(t *Ticket, parts ...object) object {
	first := t.Messages[0]
	view := object{
		"type": "conversation", "id": fmt.Sprint(t.ID), "title": nil, "state": t.Status, "open": t.Status != "closed", "read": false,
		"admin_assignee_id": numberOrNull(t.Assignee), "team_assignee_id": numberOrNull(t.Source),
		"created_at": t.Created.Unix(), "updated_at": t.Updated.Unix(), "waiting_since": nil, "snoozed_until": nil,
		"source": object{
			"type": "conversation", "id": fmt.Sprint(first.ID), "delivered_as": "customer_initiated", "subject": "", "body": first.Text,
			"author": c.author(t, first), "redacted": false,
		},
		"contacts":  object{"type": "contact.list", "contacts": []object{{"type": "contact", "id": fmt.Sprint(t.Customer)}}},
		"teammates": object{"type": "admin.list", "teammates": []object{}}, "custom_attributes": object{},
		"topics": object{"type": "topic.list", "topics": []object{}, "total_count": 0},
	}
	if len(parts) > 0 {
		view["conversation_parts"] = object{"type": "conversation_part.list", "conversation_parts": parts, "total_count": len(parts)}
	}
	return view
}

func (c intercom) webhookPayload(t *Ticket, change changeKind) object {
	topic, item := "conversation.user.created", c.conversation(t)
	switch m := t.newestMessage(); {
	case t.Status == Deleted:
		topic, item = "conversation.deleted", object{"type": "conversation", "conversation_id": fmt.Sprint(t.ID)}
	case change == replied && m.Agent == "":
		topic, item = "conversation.user.replied", c.conversation(t, c.part(t, m))
	case change == replied:
		topic, item = "conversation.admin.replied", c.conversation(t, c.part(t, m))
	case change == statusChanged:
		topic = "conversation.admin." + strings.Replace(t.Status, "open", "opened", 1)
	case change != created:
		part := c.part(t, Message{ID: c.serial, Agent: owner, At: t.Updated})
		if part["part_type"] = "assignment"; t.Assignee != "" {
			part["assigned_to"] = object{"type": "admin", "id": t.Assignee}
		}
		topic, item = "conversation.admin.assigned", c.conversation(t, part)
	}
	return object{
		"type": "notification_event", "topic": topic, "id": fmt.Sprint("notif_", c.serial), "app_id": intercomWorkspace,
		"created_at": t.Updated.Unix(), "data": object{"item": item},
	}
}

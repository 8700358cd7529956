package deskmock

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"time"
)

const zendeskAccount = 1

type zendesk struct{ *Desk }

func (z zendesk) isAuthorized(r *http.Request) bool {
	user, password, _ := r.BasicAuth()
	return strings.HasSuffix(user, "/token") && password == z.Token || r.Header.Get("Authorization") == "Bearer "+z.Token
}

func (zendesk) errorBody(status int) any {
	code := map[int]string{http.StatusNotFound: "RecordNotFound", http.StatusConflict: "UpdateConflict"}[status]
	return object{"error": cmp.Or(code, http.StatusText(status))}
}

func (z zendesk) respond(r *http.Request) (int, any) {
	pattern, t, status := z.Desk.matchRoute(r, "/api/v2")
	if status != 0 {
		return status, nil
	}
	switch pattern {
	case "GET /users":
		return zendeskList(r, "users", toJSONArray(z.Agents, func(a Agent) object {
			user := object{"id": numberOrNull(a.ID), "name": a.Name, "email": a.Email, "role": "agent", "suspended": a.Suspended}
			if a.IsLight {
				user["role_type"] = 1
			}
			return user
		}))
	case "GET /users/show_many":
		return http.StatusOK, object{"users": toJSONArray(strings.Split(r.FormValue("ids"), ","), func(id string) object {
			return object{"id": atoiOrZero(id), "name": customerName(atoiOrZero(id)), "email": customerEmail(atoiOrZero(id)), "role": "end-user"}
		})}
	case "GET /agent_availabilities":
		return zendeskList(r, "data", toJSONArray(z.Agents, zendeskAvailability))
	case "GET /groups":
		return zendeskList(r, "groups", []object{{"id": 12, "name": "Support"}, {"id": 13, "name": "Billing"}, {"id": 14, "name": "Sales"}})
	case "GET /brands":
		return zendeskList(r, "brands", []object{{"id": 7, "name": "Shop", "subdomain": "shop"}})
	case "GET /search/export":
		query := r.FormValue("query")
		since, err := time.Parse(time.RFC3339, strings.TrimPrefix(query, "updated>"))
		if err != nil && query != "status<solved" || r.FormValue("filter[type]") != "ticket" {
			return http.StatusBadRequest, nil
		}
		found := z.Desk.searchTickets(func(t *Ticket) bool {
			return t.Updated.After(since) && (err == nil || t.Status != "solved" && t.Status != "closed")
		})
		return zendeskList(r, "results", toJSONArray(found, zendeskTicket))
	case "GET /tickets/{id}":
		return http.StatusOK, object{"ticket": zendeskTicket(t)}
	case "PUT /tickets/{id}":
		return z.updateTicket(t, r)
	}
	return http.StatusNotFound, nil
}

// zendeskList returns a page of at most two items, so that short lists need several requests.
// Search results have the size requested.
func zendeskList(r *http.Request, name string, all []object) (int, any) {
	size := 2
	if name == "results" {
		size = atoiOrZero(r.FormValue("page[size]"))
	}
	list, next := paginate(all, atoiOrZero(r.FormValue("page[after]")), size)
	return http.StatusOK, object{name: list, "meta": object{"has_more": next != "", "after_cursor": cmp.Or(next, "end")}}
}

func zendeskAvailability(a Agent) object {
	status := "online"
	if a.Away {
		status = "Transfers only"
	}
	return object{"type": "agent_availabilities", "id": a.ID, "attributes": object{"agent_id": numberOrNull(a.ID), "agent_status": object{"name": status}}}
}

func (z zendesk) updateTicket(t *Ticket, r *http.Request) (int, any) {
	var body struct {
		Ticket struct {
			Assignee json.Number `json:"assignee_id"`
			Safe     bool        `json:"safe_update"`
			Stamp    string      `json:"updated_stamp"`
			Comment  *struct {
				Body string `json:"body"`
			} `json:"comment"`
		} `json:"ticket"`
	}
	err := json.NewDecoder(r.Body).Decode(&body)
	events := []object{}
	switch update := body.Ticket; {
	case err != nil:
		return http.StatusBadRequest, nil
	case update.Safe && update.Stamp != zendeskUpdatedAt(t):
		return http.StatusConflict, nil
	case z.agentByID(string(update.Assignee)).IsLight:
		return http.StatusUnprocessableEntity, nil
	case update.Comment != nil:
		events = append(events, object{"id": z.Desk.sendByAPI(t, update.Comment.Body, false).ID, "type": "Comment"})
	default:
		z.Desk.assignByAPI(t, string(update.Assignee))
	}
	return http.StatusOK, object{"ticket": zendeskTicket(t), "audit": object{"events": events}}
}

// zendeskUpdatedAt returns the time of the latest change. The version keeps apart two changes at the
// same virtual time.
func zendeskUpdatedAt(t *Ticket) string {
	return t.Updated.Add(time.Duration(t.version)).UTC().Format(time.RFC3339Nano)
}

func zendeskTicket(t *Ticket) object {
	return object{
		"id": t.ID, "status": t.Status, "assignee_id": numberOrNull(t.Assignee), "group_id": numberOrNull(t.Source),
		"requester_id": t.Customer, "submitter_id": t.Customer, "created_at": t.Created.UTC().Format(time.RFC3339), "updated_at": zendeskUpdatedAt(t),
	}
}

// webhookPayload returns a ticket event. Unlike the API, events have ids as strings and statuses in
// capitals.
func (z zendesk) webhookPayload(t *Ticket, change changeKind) object {
	kind, event, status := "created", object{}, strings.ToUpper(t.Status)
	switch m := t.newestMessage(); {
	case t.Status == Deleted:
		kind = "marked_as_spam"
	case change == replied:
		author := object{"id": cmp.Or(m.Agent, fmt.Sprint(t.Customer)), "is_staff": m.Agent != ""}
		kind, event["comment"] = "comment_added", object{"id": fmt.Sprint(m.ID), "body": m.Text, "is_public": true, "author": author}
	case change == assigned:
		kind, event["current"] = "agent_assignment_changed", stringOrNull(t.Assignee)
	case change == statusChanged:
		kind, event["current"] = "status_changed", status
	case change == moved:
		kind, event["current"] = "group_assignment_changed", stringOrNull(t.Source)
	}
	return object{
		"type": "zen:event-type:ticket." + kind, "id": fmt.Sprint(z.serial), "account_id": zendeskAccount, "subject": fmt.Sprint("zen:ticket:", t.ID),
		"time": t.Updated.UTC().Format(time.RFC3339Nano), "zendesk_event_version": "2022-11-06", "event": event,
		"detail": object{
			"id": fmt.Sprint(t.ID), "status": status, "assignee_id": stringOrNull(t.Assignee), "group_id": stringOrNull(t.Source),
			"requester_id": fmt.Sprint(t.Customer), "submitter_id": fmt.Sprint(t.Customer),
		},
	}
}

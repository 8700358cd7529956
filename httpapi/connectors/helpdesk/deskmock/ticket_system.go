package deskmock

import (
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"
)

// gitea serves the repository acme/support for the ready description gitea. Logins are the agents' ids, and commas
// separate a ticket's assignees.
type gitea struct{ *Desk }

func (g gitea) isAuthorized(r *http.Request) bool {
	return r.Header.Get("Authorization") == "token "+g.Token
}

func (gitea) errorBody(status int) any { return object{"message": http.StatusText(status)} }

func (gitea) webhookPayload(*Ticket, changeKind) object { return nil }

func (g gitea) respond(r *http.Request) (int, any) {
	pattern, t, status := g.matchRoute(r, "/api/v1/repos/acme/support")
	if status != 0 {
		return status, nil
	}
	switch pattern {
	case "GET /assignees":
		return http.StatusOK, toJSONArray(g.Agents, func(a Agent) object { return object{"login": a.ID, "full_name": a.Name, "email": a.Email} })
	case "GET /issues":
		return http.StatusOK, toJSONArray(g.listPage(r), viewIssue)
	case "GET /issues/{id}":
		return http.StatusOK, viewIssue(t)
	case "PATCH /issues/{id}":
		var change struct{ Assignees []string }
		if json.NewDecoder(r.Body).Decode(&change) != nil {
			return http.StatusUnprocessableEntity, nil
		}
		g.assignByAPI(t, strings.Join(change.Assignees, ","))
		return http.StatusCreated, viewIssue(t)
	default:
		return http.StatusNotFound, nil
	}
}

func (g gitea) listPage(r *http.Request) (page []*Ticket) {
	query := r.URL.Query()
	since, _ := time.Parse(time.RFC3339, query.Get("since")) // the zero time if there is no filter
	state := query.Get("state")
	for _, t := range slices.Backward(g.Tickets) {
		if t.Status != Deleted && (state == "all" || state == t.Status) && !t.Updated.Before(since) {
			page = append(page, t)
		}
	}
	size := atoiOrZero(query.Get("limit"))
	page, _ = paginate(page, (atoiOrZero(query.Get("page"))-1)*size, size)
	return page
}

func viewIssue(t *Ticket) object {
	issue := object{
		"number":     t.ID,
		"title":      fmt.Sprint("Issue ", t.ID),
		"html_url":   fmt.Sprint("https://desk.example/acme/support/issues/", t.ID),
		"state":      t.Status,
		"user":       object{"id": t.Customer, "login": fmt.Sprint("customer", t.Customer)},
		"created_at": t.Created.Format(time.RFC3339),
		"updated_at": t.Updated.Format(time.RFC3339),
	}
	if t.Assignee != "" {
		issue["assignees"] = toJSONArray(strings.Split(t.Assignee, ","), func(login string) object { return object{"login": login} })
	}
	if t.Source != 0 {
		issue["labels"] = []object{{"name": fmt.Sprint("Area ", t.Source)}}
	}
	return issue
}

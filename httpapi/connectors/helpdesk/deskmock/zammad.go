package deskmock

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"
)

// zammad serves the group 3. A ticket moves to the group 4 or, if its number is odd, to a group that the token may not read.
type zammad struct{ *Tracker }

const zammadNobody = 1

// zammadStateTypes has the ids of the states' types. An admin has added the last three states.
var zammadStateTypes = map[string]int{
	"open": 2, "pending reminder": 3, "closed": 5, "closed as spam": 5, "waiting for manufacturer": 3, "removed by the vendor": 2,
}

func (zammad) stateOf(i *Issue) string {
	return cmp.Or(i.State, map[string]string{issueOpen: "open", issueWaiting: "pending reminder", issueClosed: "closed"}[i.status])
}

type zammadCondition struct {
	Operator string
	Value    any
}

func (zammad) project() string { return "3" }

func (z zammad) userID(login string) string { return fmt.Sprint(z.userNumber(login)) }

func (z zammad) serve(r *http.Request, _ http.Header) (int, any) {
	switch path := strings.TrimPrefix(r.URL.Path, "/api/v1/"); {
	case z.TokenExpired || r.Header.Get("Authorization") != "Token token="+Token:
		return http.StatusUnauthorized, object{"error": "The token has expired."}
	case path == "users/search":
		var logins []string
		if r.URL.Query().Get("group_ids[3]") == "full" {
			logins = z.unlockedLogins()
		}
		return numberedPage(r, logins, func(login string) object {
			return object{"id": z.userNumber(login), "login": login, "email": login + "@example.com", "active": true}
		})
	case path == "ticket_states":
		var states []object
		for name, id := range zammadStateTypes {
			states = append(states, object{"name": name, "state_type_id": id})
		}
		return http.StatusOK, states
	case path == "tickets/search":
		return z.search(r)
	default:
		return z.serveTicket(r, z.find(strings.TrimPrefix(path, "tickets/")))
	}
}

// search reads the database, unless the request has a query.
func (z zammad) search(r *http.Request) (int, any) {
	var body struct {
		Query     string
		Condition map[string]zammadCondition
	}
	if r.Method != http.MethodPost || json.NewDecoder(r.Body).Decode(&body) != nil {
		return z.misuse(r)
	}
	list := z.list
	if body.Query != "" || r.URL.Query().Has("query") {
		list = z.searchIndex
	}
	found := list(func(i *Issue) bool {
		for name, condition := range body.Condition {
			if !z.meetsCondition(i, name, condition) {
				return false
			}
		}
		return !z.isForbidden(i)
	})
	return numberedPage(r, found, func(i *Issue) object { return z.viewTicket(r, i) })
}

func (z zammad) meetsCondition(i *Issue, name string, condition zammadCondition) bool {
	values, _ := condition.Value.([]any)
	has := func(id int) bool {
		return slices.ContainsFunc(values, func(value any) bool { return fmt.Sprint(value) == fmt.Sprint(id) })
	}
	switch name + " " + condition.Operator {
	case "ticket.group_id is":
		return has(z.groupOf(i))
	case "ticket_state.state_type_id is not":
		return !has(zammadStateTypes[z.stateOf(i)])
	case "ticket.updated_at after (absolute)":
		since, err := time.Parse(time.RFC3339, fmt.Sprint(condition.Value))
		return err == nil && !i.updated.Before(since)
	default:
		z.Misuses = append(z.Misuses, "unknown condition "+name+" "+condition.Operator)
		return false
	}
}

func (zammad) groupOf(i *Issue) int { return map[bool]int{true: 4, false: 3}[i.isMoved] }

func (zammad) isForbidden(i *Issue) bool { return i.isMoved && i.number%2 == 1 }

func (z zammad) serveTicket(r *http.Request, issue *Issue) (int, any) {
	var change struct {
		Owner int `json:"owner_id"`
	}
	switch {
	case issue == nil || issue.isDeleted:
		return http.StatusNotFound, object{"error": "There is no such ticket."}
	case z.isForbidden(issue):
		return http.StatusForbidden, object{"error": "Not authorized"}
	case r.Method == http.MethodGet:
	case r.Method != http.MethodPut || json.NewDecoder(r.Body).Decode(&change) != nil || change.Owner == 0:
		return z.misuse(r)
	case issue.LacksField:
		return http.StatusUnprocessableEntity, object{"error": "Missing required value for field 'category'!"}
	case change.Owner == zammadNobody:
		z.assignByAPI(issue, nil)
	default:
		z.assignByAPI(issue, []string{z.loginOfNumber(change.Owner)})
	}
	return http.StatusOK, z.viewTicket(r, issue)
}

// viewTicket has names only if r asks to expand the ids.
func (z zammad) viewTicket(r *http.Request, i *Issue) object {
	view := object{
		"id": i.number, "number": fmt.Sprint(22000 + i.number), "title": "Printer on fire", "group_id": z.groupOf(i),
		"owner_id": zammadNobody, "customer_id": i.customer(), "last_contact_agent_at": nil, "updated_by_id": i.customer(),
		"created_at": i.created.UTC().Format(utcMilliseconds), "updated_at": i.updated.UTC().Format(utcMilliseconds),
	}
	if len(i.Assignees) > 0 {
		view["owner_id"] = z.userNumber(i.Assignees[0])
	}
	if i.isSystemsChange {
		view["updated_by_id"] = zammadNobody
	}
	if !i.replied.IsZero() {
		view["last_contact_agent_at"] = i.replied.UTC().Format(utcMilliseconds)
	}
	if r.URL.Query().Get("expand") == "true" {
		view["state"] = z.stateOf(i)
		view["group"] = fmt.Sprint("Group ", z.groupOf(i))
		view["customer"], view["priority"] = customerEmail(i.customer()), i.priority()
	}
	return view
}

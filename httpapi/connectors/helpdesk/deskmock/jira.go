package deskmock

import (
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
)

// jira serves the project SUP of Jira Data Center or Jira Cloud. Searches read the index, and times are west of UTC.
type jira struct {
	*Tracker
	isCloud bool
}

// jiraPageSize is smaller than any client asks for, which Jira is free to choose.
const jiraPageSize = 7

// GatewayPath is the path of the mock's site at Atlassian's gateway.
const GatewayPath = "/ex/jira/cloud-id"

var jiraQuery = regexp.MustCompile(`^project="(\w+)" AND (?:statusCategory!=Done|updated>=(\d+)) ORDER BY key DESC$`)

func (jira) project() string { return "SUP" }

func (j jira) userID(login string) string {
	if j.isCloud {
		return "712020:" + login
	}
	return login
}

func (j jira) idField() string { return map[bool]string{true: "accountId", false: "name"}[j.isCloud] }

func jiraError(status int, message string) (int, any) {
	return status, object{"errorMessages": []string{message}, "errors": object{}}
}

// serve treats a bad token as no token in Jira Cloud.
func (j jira) serve(r *http.Request, _ http.Header) (int, any) {
	user, token, _ := r.BasicAuth()
	isSignedIn := !j.TokenExpired && r.Header.Get("Authorization") == "Bearer "+Token
	if j.isCloud {
		isSignedIn = !j.TokenExpired && user+":"+token == TrackerToken(j.Kind)
	}
	path, usesGateway := strings.CutPrefix(r.URL.Path, GatewayPath)
	isSignedIn = isSignedIn && (usesGateway || !j.NeedsScopes)
	isVisible := func(i *Issue) bool { return isSignedIn || j.IsPublic && !i.IsPrivate && r.Method == http.MethodGet }
	switch path := strings.TrimPrefix(path, "/rest/api/2/"); {
	case !isSignedIn && (!j.isCloud || path == "myself"):
		return jiraError(http.StatusUnauthorized, "Login is required.")
	case path == "myself":
		return http.StatusOK, j.viewUser("rondo")
	case path == "user/assignable/search":
		var logins []string
		if isSignedIn && !j.HidesUsers && r.URL.Query().Get("project") == j.project() {
			logins = j.unlockedLogins()[:map[bool]int{true: 1000, false: 100}[j.isCloud]]
		}
		return http.StatusOK, toJSONArray(logins, j.viewUser)
	case path == map[bool]string{true: "search/jql", false: "search"}[j.isCloud]:
		return j.search(r, isVisible)
	case strings.HasPrefix(path, "issue/SUP-"):
		number, isAssignment := strings.CutSuffix(strings.TrimPrefix(path, "issue/SUP-"), "/assignee")
		issue := j.find(number)
		if issue == nil || issue.isDeleted || !isVisible(issue) {
			return jiraError(http.StatusNotFound, "The issue does not exist, or you may not see it.")
		}
		if isAssignment {
			return j.assign(r, issue)
		}
		return http.StatusOK, j.viewIssue(r, issue)
	default:
		return j.misuse(r)
	}
}

func (j jira) search(r *http.Request, isVisible func(*Issue) bool) (int, any) {
	query := r.URL.Query()
	parts := jiraQuery.FindStringSubmatch(query.Get("jql"))
	if parts == nil || query.Has("nextPageToken") && !strings.HasPrefix(query.Get("nextPageToken"), "after+") {
		return j.misuse(r)
	}
	sinceMs, _ := strconv.ParseInt(parts[2], 10, 64)
	found := j.searchIndex(func(i *Issue) bool {
		isSelected := parts[2] == "" && i.status != issueClosed || parts[2] != "" && i.updated.UnixMilli() >= sinceMs
		return isSelected && parts[1] == j.project() && !i.isMoved && isVisible(i)
	})
	view := func(i *Issue) object { return j.viewIssue(r, i) }
	if !j.isCloud {
		page, _ := paginate(found, atoiOrZero(query.Get("startAt")), jiraPageSize)
		return http.StatusOK, object{"total": len(found), "issues": toJSONArray(page, view)}
	}
	last := atoiOrZero(strings.TrimPrefix(query.Get("nextPageToken"), "after+"))
	page, next := paginate(slices.DeleteFunc(found, func(i *Issue) bool { return last > 0 && i.number >= last }), 0, jiraPageSize)
	response := object{"isLast": next == "", "issues": toJSONArray(page, view)}
	if next != "" {
		response["nextPageToken"] = fmt.Sprint("after+", page[len(page)-1].number)
	}
	return http.StatusOK, response
}

func (j jira) assign(r *http.Request, issue *Issue) (int, any) {
	var change map[string]*string
	_ = json.NewDecoder(r.Body).Decode(&change) // another body lacks the field
	id, hasField := change[j.idField()]
	if r.Method != http.MethodPut || !hasField {
		return j.misuse(r)
	}
	var logins []string
	if id != nil {
		login, isID := strings.CutPrefix(*id, j.userID(""))
		if !isID || j.isRejected(login) {
			return http.StatusBadRequest, object{"errorMessages": []string{}, "errors": object{"assignee": "The user cannot be assigned issues."}}
		}
		logins = []string{login}
	}
	j.assignByAPI(issue, logins)
	return http.StatusNoContent, nil
}

func (j jira) viewUser(login string) object {
	user := object{j.idField(): j.userID(login), "displayName": strings.ToUpper(login), "active": true}
	if !j.isCloud {
		user["key"], user["emailAddress"] = "KEY"+login, login+"@example.com"
	}
	return user
}

// viewIssue has only the fields that r asks for. A moved issue has its new key.
func (j jira) viewIssue(r *http.Request, i *Issue) object {
	format := func(at time.Time) string {
		return at.In(time.FixedZone("", -8*3600)).Format("2006-01-02T15:04:05.000-0700")
	}
	status := map[string][2]string{
		issueOpen: {"Open", "new"}, issueWaiting: {"Waiting for customer", "indeterminate"}, issueClosed: {"Declined", "done"},
	}[i.status]
	fields := object{
		"summary": "Printer on fire", "description": "Please help.", "labels": i.labels(), "components": []object{},
		"assignee": nil, "security": nil, "created": format(i.created), "updated": format(i.updated),
		"status":    object{"name": status[0], "statusCategory": object{"key": status[1]}},
		"reporter":  j.viewUser(fmt.Sprint("customer", i.customer())),
		"issuetype": object{"name": "Task"},
		"priority":  object{"name": i.priority()},
	}
	if len(i.Assignees) > 0 {
		fields["assignee"] = j.viewUser(i.Assignees[0])
	}
	if i.IsPrivate {
		fields["security"] = object{"name": "Staff only"}
	}
	wanted := strings.Split(r.URL.Query().Get("fields"), ",")
	maps.DeleteFunc(fields, func(name string, _ any) bool { return !slices.Contains(wanted, name) })
	key := fmt.Sprint(map[bool]string{true: "ENG-", false: "SUP-"}[i.isMoved], i.number)
	return object{"id": fmt.Sprint(10000 + i.number), "key": key, "fields": fields}
}

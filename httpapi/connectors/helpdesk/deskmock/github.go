package deskmock

import (
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"
)

// github serves the repository acme/support at the root of the site, and under /api/v3.
type github struct{ *Tracker }

func (github) project() string { return "acme/support" }

func (github) userID(login string) string { return login }

func (g github) serve(r *http.Request, header http.Header) (int, any) {
	path, isOwn := strings.CutPrefix(strings.TrimPrefix(r.URL.Path, "/api/v3"), "/repos/acme/support/")
	switch {
	case g.TokenExpired || r.Header.Get("Authorization") != "Bearer "+Token:
		return http.StatusUnauthorized, object{"message": "Bad credentials"}
	case time.Now().Before(g.LimitedUntil):
		header.Set("X-RateLimit-Remaining", "0")
		header.Set("X-RateLimit-Reset", fmt.Sprint(g.LimitedUntil.Unix()))
		return http.StatusForbidden, object{"message": "API rate limit exceeded"}
	case time.Now().Before(g.PausedUntil):
		header.Set("X-RateLimit-Remaining", "4200")
		return http.StatusForbidden, object{"message": "You have exceeded a secondary rate limit."}
	case !isOwn:
		return http.StatusNotFound, object{"message": "Not Found"}
	case g.IsRenamed:
		return g.redirect(header, "/repositories/1/"+path)
	case path == "assignees":
		return numberedPage(r, g.unlockedLogins(), g.viewUser)
	case path == "issues":
		since, _ := time.Parse(time.RFC3339, r.URL.Query().Get("since"))
		listsAll := r.URL.Query().Get("state") == "all"
		matches := func(i *Issue) bool {
			return !i.isMoved && (listsAll || i.status != issueClosed) && !i.updated.Before(since)
		}
		return numberedPage(r, g.list(matches), g.viewIssue)
	default:
		return g.serveIssue(r, header, g.find(strings.TrimPrefix(path, "issues/")))
	}
}

func (github) redirect(header http.Header, path string) (int, any) {
	header.Set("Location", path)
	return http.StatusMovedPermanently, object{"message": "Moved Permanently", "url": path}
}

func (g github) serveIssue(r *http.Request, header http.Header, issue *Issue) (int, any) {
	var change struct{ Assignees []string }
	switch {
	case issue == nil:
		return http.StatusNotFound, object{"message": "Not Found"}
	case issue.isDeleted:
		return http.StatusGone, object{"message": "This issue was deleted"}
	case issue.isMoved:
		return g.redirect(header, "/repos/acme/engineering/issues/1")
	case r.Method == http.MethodGet:
	case r.Method != http.MethodPatch || json.NewDecoder(r.Body).Decode(&change) != nil || change.Assignees == nil:
		return g.misuse(r)
	case slices.ContainsFunc(change.Assignees, g.isRejected): // also Copilot, although an issue can have it
		invalid := object{"resource": "Issue", "field": "assignees", "code": "invalid"}
		return http.StatusUnprocessableEntity, object{"message": "Validation Failed", "errors": []object{invalid}}
	default:
		g.assignByAPI(issue, change.Assignees)
	}
	return http.StatusOK, g.viewIssue(issue)
}

func (g github) viewUser(login string) object {
	return object{"id": g.userNumber(login), "login": login}
}

func (g github) viewIssue(i *Issue) object {
	view := object{
		"id": 90000 + i.number, "number": i.number, "title": "Printer on fire", "body": nil, "state": i.status, "milestone": nil,
		"html_url":   fmt.Sprint("https://github.example/acme/support/issues/", i.number),
		"user":       object{"id": i.customer(), "login": fmt.Sprint("customer", i.customer())},
		"assignees":  toJSONArray(i.Assignees, g.viewUser),
		"labels":     toJSONArray(i.labels(), func(name string) object { return object{"name": name} }),
		"created_at": i.created.UTC().Format(time.RFC3339),
		"updated_at": i.updated.UTC().Format(time.RFC3339),
	}
	if i.IsPullRequest {
		view["pull_request"] = object{"merged_at": nil}
	}
	return view
}

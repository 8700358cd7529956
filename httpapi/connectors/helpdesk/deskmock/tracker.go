package deskmock

import (
	"fmt"
	"net/http"
	"slices"
	"sync"
	"time"
)

// The statuses of an Issue.
const (
	issueOpen    = "open"
	issueWaiting = "waiting"
	issueClosed  = "closed"
)

const (
	trackerUsers = 2000

	// MaxIndexLag is the longest time for which a Tracker's search index lacks a change.
	MaxIndexLag = time.Minute
)

// A Tracker is one project in Zammad, Jira, GitLab or GitHub. Of its 2,000 users, ana and cho come first, and ben and dev last.
//
// Invariant: while it serves requests, its fields are used only inside WithLock. Its other methods take the lock themselves.
type Tracker struct {
	Kind string // the name of the ready description

	Locked       []string // logins
	Unassignable string   // a login that is listed, although the system rejects it
	TokenExpired bool
	IsPublic     bool      // Jira Cloud shows the issues that are not private to an expired token
	IsRenamed    bool      // GitHub redirects every request
	LimitedUntil time.Time // GitHub's rate limit is used up

	PausedUntil time.Time // GitHub's secondary rate limit, which only the message names
	HidesUsers  bool      // no assignable user is among the first thousand of Jira Cloud
	NeedsScopes bool      // Jira Cloud's token has scopes, so it works only under GatewayPath

	Requests, Writes int
	Misuses          []string // requests that a correct client never makes

	mu     sync.Mutex
	logins []string
	issues []*Issue // by number, from 1
}

// An Issue is a ticket in a Tracker.
type Issue struct {
	Assignees     []string // logins
	IsPrivate     bool
	IsPullRequest bool
	Author        string // a login or, in GitLab, support-bot; "": a customer of its own
	ReplyTo       string // the sender of an email to GitLab's Service Desk
	LacksField    bool   // Zammad requires a field that is empty
	State         string // one of Zammad's states; "": the default one for its status

	isSystemsChange bool // Zammad itself made the latest change

	number                    int
	ticket                    int // its number in a Week
	status                    string
	isLabelled                bool
	isMoved, isDeleted        bool
	created, updated, replied time.Time
	versions                  []indexedVersion
}

type indexedVersion struct {
	visibleAt time.Time
	issue     Issue
}

// A trackerFormat is a Tracker in one system's format.
type trackerFormat interface {
	project() string
	userID(login string) string
	serve(r *http.Request, header http.Header) (status int, body any)
}

// NewTracker returns a project without issues.
func NewTracker(kind string) *Tracker {
	logins := []string{"ana", "cho"}
	for len(logins) < trackerUsers-2 {
		logins = append(logins, fmt.Sprint("user", len(logins)))
	}
	return &Tracker{Kind: kind, logins: append(logins, "ben", Developer)}
}

func (t *Tracker) format() trackerFormat {
	return map[string]trackerFormat{
		"zammad": zammad{t}, "jira": jira{t, false}, "jira_cloud": jira{t, true}, "gitlab": gitlab{t}, "github": github{t},
	}[t.Kind]
}

// Project returns the value for the setting project.
func (t *Tracker) Project() string { return t.format().project() }

// UserID returns the value for an agent's custom field.
func (t *Tracker) UserID(login string) string { return t.format().userID(login) }

// TrackerToken returns the api_token that a Tracker accepts.
func TrackerToken(kind string) string {
	if kind == "jira_cloud" {
		return "rondo@example.com:" + Token
	}
	return Token
}

// WithLock runs f while no request is being served.
func (t *Tracker) WithLock(f func()) {
	t.mu.Lock()
	defer t.mu.Unlock()
	f()
}

// ServeHTTP implements http.Handler.
func (t *Tracker) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.Requests++
	status, body := t.format().serve(r, w.Header())
	if status == http.StatusNoContent {
		w.WriteHeader(status)
		return
	}
	writeJSON(w, status, body)
}

// Create adds an open issue, and returns its number.
func (t *Tracker) Create(issue Issue) (number int) {
	t.WithLock(func() { number = t.add(issue).number })
	return number
}

// Assignees returns the logins of an issue's assignees.
func (t *Tracker) Assignees(number int) (logins []string) {
	t.WithLock(func() { logins = slices.Clone(t.issues[number-1].Assignees) })
	return logins
}

// Move takes an issue to another project or group.
func (t *Tracker) Move(number int) {
	t.WithLock(func() { t.moveAway(t.issues[number-1]) })
}

// Edit is a person's change of an issue.
func (t *Tracker) Edit(number int, change func(*Issue)) {
	t.WithLock(func() {
		change(t.issues[number-1])
		t.save(t.issues[number-1])
	})
}

// TimeOut is Zammad's assignment timeout.
func (t *Tracker) TimeOut(number int) {
	t.WithLock(func() {
		issue := t.issues[number-1]
		issue.Assignees = nil
		t.save(issue)
		issue.isSystemsChange = true
	})
}

func (t *Tracker) moveAway(issue *Issue) {
	issue.isMoved = true
	t.save(issue)
}

func (t *Tracker) add(issue Issue) *Issue {
	issue.number = len(t.issues) + 1
	issue.status, issue.created = issueOpen, time.Now()
	issue.isMoved, issue.versions = false, nil
	t.issues = append(t.issues, &issue)
	t.save(&issue)
	return &issue
}

// save records a change. The index shows it after a lag that varies, so changes appear out of order.
func (t *Tracker) save(issue *Issue) {
	if t.Kind == "zammad" && issue.status != issueClosed { // every change resets an owner without full access
		issue.Assignees = slices.DeleteFunc(slices.Clone(issue.Assignees), t.isRejected)
	}
	issue.updated, issue.isSystemsChange = time.Now(), false
	lag := MaxIndexLag * time.Duration((issue.number+len(issue.versions))*3%5) / 4
	issue.versions = append(issue.versions, indexedVersion{issue.updated.Add(lag), *issue})
}

// assignByAPI is a client's change of the assignees.
func (t *Tracker) assignByAPI(issue *Issue, logins []string) {
	t.Writes++
	if issue.isMoved || issue.IsPullRequest || issue.status == issueClosed {
		t.Misuses = append(t.Misuses, fmt.Sprintf("issue %d was assigned to %q, but is not the team's work", issue.number, logins))
	}
	issue.Assignees = logins
	t.save(issue)
}

// misuse rejects a request that the mock does not know.
func (t *Tracker) misuse(r *http.Request) (int, any) {
	t.Misuses = append(t.Misuses, r.Method+" "+r.URL.String())
	return http.StatusBadRequest, object{"message": "unexpected request"}
}

func (t *Tracker) isRejected(login string) bool {
	return login == t.Unassignable || slices.Contains(t.Locked, login) || !slices.Contains(t.logins, login)
}

func (t *Tracker) unlockedLogins() []string {
	return slices.DeleteFunc(slices.Clone(t.logins), func(login string) bool { return slices.Contains(t.Locked, login) })
}

// userNumber starts at 2, because Zammad's user 1 is nobody.
func (t *Tracker) userNumber(login string) int { return slices.Index(t.logins, login) + 2 }

func (t *Tracker) loginOfNumber(number int) string {
	if number < 2 || number-2 >= len(t.logins) {
		return "unknown"
	}
	return t.logins[number-2]
}

// find returns the issue with a number, or nil.
func (t *Tracker) find(number string) *Issue {
	if n := atoiOrZero(number); n >= 1 && n <= len(t.issues) {
		return t.issues[n-1]
	}
	return nil
}

// list returns the matching issues that exist, newest first.
func (t *Tracker) list(matches func(*Issue) bool) (list []*Issue) {
	for _, issue := range slices.Backward(t.issues) {
		if !issue.isDeleted && matches(issue) {
			list = append(list, issue)
		}
	}
	return list
}

// searchIndex is list for the versions that the index has.
func (t *Tracker) searchIndex(matches func(*Issue) bool) (list []*Issue) {
	for _, issue := range slices.Backward(t.issues) {
		var indexed *Issue
		for _, version := range issue.versions {
			if !version.visibleAt.After(time.Now()) {
				indexed = &version.issue
			}
		}
		if indexed != nil && !indexed.isDeleted && matches(indexed) {
			list = append(list, indexed)
		}
	}
	return list
}

// numberedPage returns the page that the parameters page and per_page select.
func numberedPage[T any](r *http.Request, all []T, view func(T) object) (int, any) {
	size := min(atoiOrZero(r.URL.Query().Get("per_page")), 100)
	items, _ := paginate(all, (max(atoiOrZero(r.URL.Query().Get("page")), 1)-1)*size, size)
	return http.StatusOK, toJSONArray(items, view)
}

func (i *Issue) labels() []string {
	if i.isLabelled {
		return []string{"High"}
	}
	return []string{}
}

func (i *Issue) priority() string {
	return map[bool]string{true: "High", false: "Normal"}[i.isLabelled]
}

func (i *Issue) customer() int { return 5000 + i.number }

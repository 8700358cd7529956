package helpdesk

import (
	"cmp"
	"embed"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/rondohq/rondo/httpapi/webhook/templates"
)

// The settings of a ticket system.
const (
	ProviderSetting    = "provider"    // the name of a ready description
	DescriptionSetting = "description" // the user's own description, which takes precedence
	ProjectSetting     = "project"     // the value of {{project}}

	TeamGroupSetting  = "team_group"       // the assignees that stand for the team, separated by commas
	AgentFieldSetting = "agent_field"      // the agents' custom field that holds their user.id
	SnoozedSetting    = "snoozed_statuses" // replaces the description's snoozed
	RepliesSetting    = "replies"
)

// The values of RepliesSetting. Without one, Rondo goes by the description and by what the agents do.
const (
	RepliesMarked = "marked"
	RepliesUnseen = "unseen"
)

// maxAttributes leaves room for the attributes that Rondo adds.
const maxAttributes = 16

//go:embed ready/*.json
var readyFiles embed.FS

// ReadyDescriptions returns the names of the descriptions that Rondo includes.
func ReadyDescriptions() (names []string) {
	files, _ := readyFiles.ReadDir("ready") // it is embedded
	for _, file := range files {
		names = append(names, strings.TrimSuffix(file.Name(), ".json"))
	}
	return names
}

// ReadyDescription returns the text of a description that Rondo includes, or "".
func ReadyDescription(name string) string {
	text, _ := readyFiles.ReadFile("ready/" + name + ".json")
	return string(text)
}

// A description is all that Rondo knows of a ticket system's API. The manual's page ticket-systems.md defines its fields.
type description struct {
	Auth struct {
		Header, Prefix string
		Base64         bool // api_token is USER:TOKEN, which Rondo encodes
	}

	Open, Changed, Read, Assign, Unassign requestTemplate

	Users struct {
		requestTemplate
		Partial bool // the list may lack users; without Check, it is never empty for a valid token
	}

	Check    struct{ Path, Advice string }     // a GET request that fails for a bad token, and what to do then
	Statuses struct{ Path, Name, Type string } // a GET request for a list, and pointers into one status

	Project struct{ Path, ID, Parent string } // a GET request, and pointers into its response

	Ticket, User map[string]string // JSON pointers, by field
	Attributes   map[string]string // likewise, by the name of a conversation's attribute
	Link         string            // the path of a ticket's page, if tickets do not contain their URL

	Closed, Snoozed []string // values of ticket.status, or their types
	Nobody          []string // values of ticket.assignee, ticket.author_name and ticket.updated_by
	Locked          []string // values of user.locked; without them, any true value

	RedirectsWhenMoved bool `json:"redirects_when_moved"`

	Backlog bool // old tickets are unassigned on purpose
}

var (
	requiredTicketFields = []string{"id", "status", "assignee", "created", "updated"}
	optionalTicketFields = []string{
		"title", "text", "link", "group", "customer_id", "customer_name", "customer_email",
		"status_name", "assignee_name", "replied", "private", "project", "ignore", "author_id", "author_name", "updated_by",
	}

	attributeName = regexp.MustCompile(`^[a-z][a-z0-9_]{0,39}$`)
	headerName    = regexp.MustCompile(`^[A-Za-z0-9_-]+$`)
)

// ValidateDescription returns an error that names the first invalid field of a description, or nil.
func ValidateDescription(text string) error {
	_, err := parseDescription(text)
	return err
}

func parseDescription(text string) (d description, err error) {
	if err := json.Unmarshal([]byte(text), new(json.RawMessage)); err != nil {
		return d, fmt.Errorf("the description is not valid JSON: %w", err)
	}
	decoder := json.NewDecoder(strings.NewReader(text))
	decoder.DisallowUnknownFields()
	err = decoder.Decode(&d)
	if mismatch, found := errors.AsType[*json.UnmarshalTypeError](err); found {
		field := cmp.Or(mismatch.Field, "the description")
		return d, fmt.Errorf("%s: a JSON %s is not allowed here; see /manual/ticket-systems#describe-another-system", field, mismatch.Value)
	}
	if err != nil {
		return d, fmt.Errorf("%s; see /manual/ticket-systems#describe-another-system", strings.TrimPrefix(err.Error(), "json: "))
	}
	d.Assign.Path = cmp.Or(d.Assign.Path, d.Read.Path)
	d.Unassign.Path = cmp.Or(d.Unassign.Path, d.Assign.Path)
	return d, d.validate()
}

func (d description) validate() error {
	switch {
	case !headerName.MatchString(d.Auth.Header):
		return errors.New("auth.header: enter the name of the header that carries api_token, such as Authorization")
	case len(d.Closed) == 0:
		return errors.New(`closed: list the values of ticket.status that mean closed, such as ["closed"]`)
	case d.Link == "" && d.Ticket["link"] == "":
		return errors.New("link: enter the path of a ticket's page, such as /tickets/{{ticket.id}}, or point to its URL with ticket.link")
	case d.Assign.Method == "" || d.Unassign.Method == "":
		return errors.New("assign.method and unassign.method are required, such as PUT")
	}
	page := pageValues(pagePosition{})
	ticket := ticketValues("1")
	return cmp.Or(
		d.Open.validate("open", page),
		d.Changed.validate("changed", page.with(sinceValues(time.Time{})), "since"),
		d.Read.validate("read", ticket, "ticket.id"),
		d.Assign.validate("assign", ticket.with(assigneeValues("1", nil)), "ticket.id", "assignee"),
		d.Unassign.validate("unassign", ticket.with(assigneeListValues(nil)), "ticket.id"),
		d.validateUsers(page),
		d.validateProject(),
		d.validateStatuses(),
		requestTemplate{Path: cmp.Or(d.Check.Path, "/")}.validate("check", nil),
		requestTemplate{Path: cmp.Or(strings.TrimPrefix(d.Link, "https:"), "/")}.validate("link", ticket),
		validatePointers("ticket", d.Ticket, requiredTicketFields, optionalTicketFields),
		d.validateAttributes(),
	)
}

func (d description) validateUsers(page placeholderValues) error {
	if d.Users.Path == "" && len(d.User) == 0 && !d.Users.Partial {
		return nil
	}
	return cmp.Or(
		d.Users.validate("users", page.with(emailValues(nil))),
		validatePointers("user", d.User, []string{"id"}, []string{"email", "name", "locked", "active"}),
	)
}

func (d description) validateProject() error {
	if d.Project.Path+d.Project.ID+d.Project.Parent == "" {
		return nil
	}
	return cmp.Or(
		requestTemplate{Path: d.Project.Path}.validate("project", nil, ProjectSetting),
		validatePointers("project", map[string]string{"id": d.Project.ID, "parent": d.Project.Parent}, []string{"id"}, []string{"parent"}),
	)
}

func (d description) validateStatuses() error {
	if d.Statuses.Path+d.Statuses.Name+d.Statuses.Type == "" {
		return nil
	}
	return cmp.Or(
		requestTemplate{Path: d.Statuses.Path}.validate("statuses", nil),
		validatePointers("statuses", map[string]string{"name": d.Statuses.Name, "type": d.Statuses.Type}, []string{"name", "type"}, nil),
	)
}

func (d description) validateAttributes() error {
	names := slices.Sorted(maps.Keys(d.Attributes))
	if len(names) > maxAttributes {
		return fmt.Errorf("attributes: there are %d, but at most %d are allowed", len(names), maxAttributes)
	}
	for _, name := range names {
		if !attributeName.MatchString(name) || name == "url" || strings.HasPrefix(name, "provider_") {
			return fmt.Errorf("attributes.%s: use up to 40 lower-case letters, digits and underscores; url and provider_* are reserved", name)
		}
	}
	return validatePointers("attributes", d.Attributes, names, nil)
}

// validate checks a request by filling it with samples of the values that it may use.
func (r requestTemplate) validate(name string, samples placeholderValues, required ...string) error {
	if !strings.HasPrefix(r.Path, "/") || strings.ContainsAny(r.Path, " \t\n") {
		return fmt.Errorf("%s: enter a path that starts with / and has no spaces; it is appended to the setting site", name)
	}
	if !slices.Contains([]string{"", http.MethodGet, http.MethodPost, http.MethodPut, http.MethodPatch, http.MethodDelete}, r.Method) {
		return fmt.Errorf("%s.method: enter GET, POST, PUT, PATCH or DELETE", name)
	}
	samples = samples.with(projectValues("project"))
	_, err := r.fill(samples)
	if unknown, found := errors.AsType[templates.MissingValueError](err); found {
		known := strings.Join(slices.Sorted(maps.Keys(samples)), ", ")
		return fmt.Errorf("%s: {{%s}} is not available here; the placeholders are %s", name, unknown.Placeholder, known)
	}
	if err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}
	if r.uses("next") && r.Next == "" {
		return fmt.Errorf("%s.next: enter a JSON pointer to the value of {{next}}", name)
	}
	for _, placeholder := range required {
		if !r.uses(placeholder) {
			return fmt.Errorf("%s: use {{%s}} in the path or the body", name, placeholder)
		}
	}
	return validatePointers(name, map[string]string{"result": r.Result, "next": r.Next}, nil, []string{"result", "next"})
}

func validatePointers(name string, pointers map[string]string, required, optional []string) error {
	known := slices.Concat(required, optional)
	for _, field := range slices.Sorted(maps.Keys(pointers)) {
		if !slices.Contains(known, field) {
			return fmt.Errorf("%s.%s: unknown field; the fields are %s", name, field, strings.Join(known, ", "))
		}
	}
	for _, field := range known {
		isOmitted := pointers[field] == "" && !slices.Contains(required, field)
		if !isOmitted && !strings.HasPrefix(pointers[field], "/") {
			return fmt.Errorf("%s.%s: enter a JSON pointer, which starts with /", name, field)
		}
	}
	return nil
}

package helpdesk

import (
	"cmp"
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/rondohq/rondo/fsm/input/customertext"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors"
	"github.com/rondohq/rondo/httpapi/connectors/provider"
)

// A TicketSystem is a Desk that follows a description. It reports statuses in Rondo's terms.
type TicketSystem struct {
	api         *API
	description description
	project     string
	token       string
	teamGroups  []string
	site        string // where agents open it, which the API's URL need not be

	statusTypes     atomic.Pointer[statusTypes]
	usersWithAccess atomic.Pointer[[]Agent] // see ShowsAccess

	namedAccounts    func() map[string]store.AgentID // see UseAgentsOf
	followedAccounts func(ticket string) []string    // likewise

	// AgentEmails returns the addresses of Rondo's agents, sorted and in lower case. It may be nil.
	AgentEmails func() []string

	// IsAgent reports whether a user is one of Rondo's agents, and not suspended. It may be nil.
	IsAgent func(user string) bool
}

// TicketSystem returns the client of a ticket system. Its error says which value to correct.
func (a Account) TicketSystem(client *http.Client) (*TicketSystem, error) {
	if missing := a.MissingRequirements(); len(missing) > 0 {
		return nil, fmt.Errorf("set %s to %s", missing[0].Name, missing[0].Where)
	}
	text := cmp.Or(withCorrections(a.Setting(DescriptionSetting)), ReadyDescription(a.Setting(ProviderSetting)))
	if text == "" {
		return nil, fmt.Errorf("set provider to one of %s, or set description", strings.Join(ReadyDescriptions(), ", "))
	}
	if a.Setting(ProjectSetting) == "" && strings.Contains(text, "{{"+ProjectSetting) {
		return nil, errors.New("set project to the repository, project or queue whose tickets Rondo assigns")
	}
	parsed, err := parseDescription(text)
	if err != nil {
		return nil, err
	}
	if parsed.User["email"] == "" && a.Setting(AgentFieldSetting) == "" {
		return nil, errors.New("set agent_field to the agents' custom field that holds their user id, or add user.email to the description")
	}
	if statuses := a.Setting(SnoozedSetting); statuses != "" {
		parsed.Snoozed = splitSetting(statuses)
	}
	s := &TicketSystem{
		teamGroups:  splitSetting(a.Setting(TeamGroupSetting)),
		api:         NewAPI(client, cmp.Or(a.Setting("api"), a.Setting("site")), provider.TicketSystem),
		site:        strings.TrimRight(a.Setting("site"), "/"),
		description: parsed,
		project:     a.Setting(ProjectSetting),
		token:       a.Secret("api_token"),
	}
	s.api.secrets = []string{s.token}
	if parsed.Auth.Base64 {
		if err := ValidateUserAndToken(s.token); err != nil {
			return nil, fmt.Errorf("api_token: %w", err)
		}
		_, token, _ := strings.Cut(s.token, ":")
		s.token = base64.StdEncoding.EncodeToString([]byte(s.token))
		s.api.secrets = []string{s.token, token}
	}
	return s, nil
}

// ValidateUserAndToken checks the api_token of a description that has auth.base64.
func ValidateUserAndToken(secret string) error {
	if user, token, _ := strings.Cut(secret, ":"); user == "" || token == "" {
		return errors.New("enter EMAIL:TOKEN, such as ana@example.com:abc123, and do not encode it")
	}
	return nil
}

func (s *TicketSystem) newRequest(template requestTemplate, values placeholderValues, into *connectors.JSONValue) (request, error) {
	r, err := template.fill(values.with(projectValues(s.project)))
	if err != nil {
		return r, descriptionFailure("%v", err)
	}
	r.into = into
	r.header = http.Header{}
	r.header.Set(s.description.Auth.Header, s.description.Auth.Prefix+s.token)
	return r, nil
}

// descriptionFailure reports that a response does not fit the description.
func descriptionFailure(format string, args ...any) error {
	return &provider.Failure{Reason: provider.Unreadable, Recovery: provider.NeedsOperator, Detail: fmt.Sprintf(format, args...)}
}

// LastResponseTime returns the system's own time at its latest response. ok is false if it reports none.
func (s *TicketSystem) LastResponseTime() (at time.Time, ok bool) {
	seconds := s.api.responseDate.Load()
	return fromUnixSeconds(seconds), seconds > 0
}

// Ping implements Desk. It also reads a listed ticket, because a wrong path would make every ticket look deleted.
func (s *TicketSystem) Ping(ctx context.Context) error {
	list, _, err := s.ListOpen(ctx, "")
	if err != nil {
		return err
	}
	if len(list) == 0 {
		return s.CheckCredential(ctx)
	}
	_, err = s.Conversation(ctx, list[0].ID)
	if f, failed := errors.AsType[*provider.Failure](err); failed && f.Reason == provider.NotFound {
		return descriptionFailure("read: ticket %s is listed, but was not found; check read.path", list[0].ID)
	}
	if err == nil && s.description.Users.Partial { // a bad token may still show the public tickets
		return s.CheckCredential(ctx)
	}
	return err
}

// Conversation implements Desk.
func (s *TicketSystem) Conversation(ctx context.Context, id string) (Conversation, error) {
	var response connectors.JSONValue
	r, err := s.newRequest(s.description.Read, ticketValues(id), &response)
	if err == nil {
		err = s.api.read(ctx, r)
	}
	f, failed := errors.AsType[*provider.Failure](err)
	if failed && f.Status == http.StatusMovedPermanently && s.description.RedirectsWhenMoved {
		f.Reason = provider.NotFound
	}
	if failed && f.Reason == provider.NotFound {
		f.Recovery = provider.Final // the system's errors have no known format, so only Ping tells them from a proxy's
	}
	item := response.At(s.description.Read.Result)
	if err == nil {
		err = s.readStatusTypes(ctx, item)
	}
	if err != nil {
		return Conversation{}, err
	}
	ticket := s.parseTicket(item)
	if err := s.checkTicket("read", ticket); err != nil {
		return Conversation{}, err
	}
	if ticket.ID != id { // it was merged into that ticket
		return Conversation{ID: id, Status: store.TicketDeleted}, nil
	}
	return ticket, nil
}

func (s *TicketSystem) parseTicket(item connectors.JSONValue) Conversation {
	d := s.description
	text := func(field string) string { return item.TextAt(d.Ticket[field]) }
	ticket := Conversation{
		ID:       text("id"),
		URL:      s.linkTo(text("id"), text("link")),
		Excerpt:  customertext.Excerpt(text("title"), text("text")),
		Customer: Person{ID: text("customer_id"), Name: text("customer_name"), Email: text("customer_email")},
		At:       item.TimeAt(d.Ticket["created"]),
		Updated:  item.TimeAt(d.Ticket["updated"]),
	}
	assignee, coAssignees := s.parseAssignee(item, ticket.ID)
	ticket.Assignee = assignee
	ticket.details = s.parseDetails(item, assignee)
	ticket.details.coAssignees = coAssignees
	ticket.details.Colleague = s.findAgent(coAssignees)
	ticket.Group = cmp.Or(ticket.details.Groups...)
	if ticket.details.IsPrivate {
		ticket.Excerpt = store.Excerpt{}
	}
	usable := connectors.Event{Customer: connectors.Person{Email: ticket.Customer.Email}}.Addresses("")
	if len(usable) == 0 || !strings.Contains(ticket.Customer.Email, "@") {
		ticket.Customer.Email = ""
	}
	lacksCustomer := ticket.Customer.ID == "" && ticket.Customer.Email == ""
	if lacksCustomer && text("author_id") != "" && !slices.Contains(d.Nobody, text("author_name")) {
		ticket.Customer = Person{ID: text("author_id"), Name: text("author_name")}
	} else if lacksCustomer { // a conversation needs a contact
		ticket.Customer.ID = "ticket-" + ticket.ID
		ticket.details.HasNoCustomer = d.Ticket["customer_id"]+d.Ticket["customer_email"] != ""
	}
	spellings := []string{text("status"), text("status_name"), s.typeOfStatus(text("status"))}
	isStatus := func(value string) bool { return value != "" && slices.Contains(spellings, value) }
	switch {
	case slices.ContainsFunc(d.Closed, isStatus), item.IsTrueAt(d.Ticket["ignore"]):
		ticket.Status = store.TicketClosed
	case slices.ContainsFunc(d.Snoozed, isStatus):
		ticket.Status = store.TicketSnoozed
	case text("status") != "":
		ticket.Status = store.TicketOpen
	}
	return ticket
}

// linkTo returns the URL of a ticket's page, or "". reported is the link that the ticket contains, if any.
func (s *TicketSystem) linkTo(id, reported string) string {
	link := reported
	if link == "" {
		page, _ := s.newRequest(requestTemplate{Path: s.description.Link}, ticketValues(id), nil) // the description is valid
		link = page.path
	}
	if strings.HasPrefix(link, "/") {
		link = s.site + link
	}
	isWebLink := strings.HasPrefix(link, "https://") || strings.HasPrefix(link, "http://")
	if !isWebLink || store.SanitizeText(link, store.MaxAttributeRunes) != link {
		return ""
	}
	return link
}

// checkTicket names the first pointer without whose value a ticket cannot be followed.
func (s *TicketSystem) checkTicket(requestName string, ticket Conversation) error {
	var field string
	switch {
	case strings.Trim(ticket.ID, ".") == "": // dots would change the path of a request
		field = "id"
	case ticket.Status == "":
		field = "status"
	case ticket.At.IsZero():
		field = "created"
	case ticket.Updated.IsZero():
		field = "updated"
	default:
		return nil
	}
	return descriptionFailure("ticket.%s (%s) finds no usable value in the response to %[3]q; check it and %[3]s.result",
		field, s.description.Ticket[field], requestName)
}

// Assign implements Desk.
//
// Invariant: it succeeds only if reading the ticket again shows the agent. Some systems reject an assignee with status 200.
func (s *TicketSystem) Assign(ctx context.Context, seen Conversation, agent string) error {
	const noReason = "the ticket system gave no reason"
	message, writeErr := s.writeAssignee(ctx, seen, agent)
	if reduced, differs := s.withoutUnassignable(seen); differs && isRejection(writeErr) {
		message, writeErr = s.writeAssignee(ctx, reduced, agent)
	}
	if f, failed := errors.AsType[*provider.Failure](writeErr); f.AffectsConnector() {
		return f
	} else if failed {
		f.Detail = cmp.Or(f.Detail, noReason)
	}
	current, err := s.Conversation(ctx, seen.ID)
	if f, failed := errors.AsType[*provider.Failure](err); failed {
		f.Uncertain = true
		return cmp.Or(writeErr, err)
	}
	current.Assignee = findReplacement(seen, current, agent)
	switch {
	case current.Assignee == agent:
		return nil
	case current.Assignee == "" && seen.Assignee != "":
		// Some systems remove the old assignee when they reject the new one, which would read as a person's choice.
		_, _ = s.writeAssignee(ctx, seen, seen.Assignee)
	case writeErr == nil && current.Assignee != seen.Assignee:
		return &provider.Failure{Reason: provider.Conflict, Detail: "someone else assigned the ticket at the same time"}
	}
	detail := "the request succeeded, but the assignee did not change: " + cmp.Or(message, noReason)
	return cmp.Or[error](writeErr, &provider.Failure{Reason: provider.Rejected, Recovery: provider.NeedsOperator, Detail: detail})
}

func isRejection(err error) bool {
	f, failed := errors.AsType[*provider.Failure](err)
	return failed && f.Reason == provider.Rejected && !f.Uncertain
}

// withoutUnassignable returns a ticket without the other assignees whom a complete list of users lacks. GitHub reports
// Copilot as an assignee, but rejects a change that keeps it.
func (s *TicketSystem) withoutUnassignable(ticket Conversation) (reduced Conversation, differs bool) {
	details := ticket.Details()
	others := details.coAssignees
	if s.usersWithAccess.Load() != nil && !s.description.Users.Partial {
		details.coAssignees = slices.DeleteFunc(slices.Clone(others), func(user string) bool { return !s.ShowsAccess(user) })
	}
	ticket.details = &details
	return ticket, len(details.coAssignees) < len(others)
}

// findReplacement returns who has the place of seen's assignee in current, where several people can have a ticket.
func findReplacement(seen, current Conversation, agent string) string {
	all := append([]string{current.Assignee}, current.Details().coAssignees...)
	others := seen.Details().coAssignees
	wasThereBefore := slices.Contains(others, agent) && slices.Contains(all, seen.Assignee)
	if slices.Contains(all, agent) && !wasThereBefore {
		return agent
	}
	return cmp.Or(slices.DeleteFunc(all, func(id string) bool { return slices.Contains(others, id) })...)
}

// writeAssignee returns the system's message about the change, if the description points to one.
func (s *TicketSystem) writeAssignee(ctx context.Context, seen Conversation, agent string) (message string, err error) {
	template := s.description.Assign
	if agent == "" {
		template = s.description.Unassign
	}
	var response connectors.JSONValue
	r, err := s.newRequest(template, ticketValues(seen.ID).with(assigneeValues(agent, seen.Details().coAssignees)), &response)
	if err == nil {
		err = s.api.send(ctx, r)
	}
	return store.SanitizeText(s.api.maskSecret(response.TextAt(template.Result)), store.MaxNameRunes), err
}

// SendMessage implements Desk. It always fails, because a description has no such request.
func (s *TicketSystem) SendMessage(context.Context, string, string) (string, error) {
	return "", &provider.Failure{Reason: provider.Rejected, Recovery: provider.Final, Detail: "a ticket system cannot send messages"}
}

package helpdesk

import (
	"cmp"
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors"
)

// TicketDetails is what only a description reads from a ticket.
type TicketDetails struct {
	Groups        []string          // all values of ticket.group
	Attributes    map[string]string // "" if the ticket has no such value
	Project       string
	Replied       time.Time // zero if unknown
	AssigneeName  string
	Colleague     string // the first of the other assignees who is an agent
	IsPrivate     bool
	HasNoCustomer bool // although the description has customers, so nobody can be replied to
	IsWithTeam    bool // the assignee is the team's group

	MayBeBacklog    bool // nobody has it, in a system where old tickets are unassigned on purpose
	IsSystemsChange bool // no person made the latest change

	coAssignees []string // those who stay when Rondo replaces the assignee
}

// Details returns the zero value unless c was read from a TicketSystem.
func (c Conversation) Details() TicketDetails {
	if c.details == nil {
		return TicketDetails{}
	}
	return *c.details
}

// AsNew returns a ticket like c that has just arrived, from a new customer.
func (c Conversation) AsNew(id string) Conversation {
	details := &TicketDetails{Groups: c.Details().Groups, Attributes: c.Details().Attributes}
	customer := Person{ID: "sample"}
	return Conversation{ID: id, Status: store.TicketOpen, Customer: customer, Placement: c.Placement, Excerpt: c.Excerpt, details: details}
}

// parseAssignee returns the assignee whom Rondo follows, or else the first who is an agent, or else the first.
func (s *TicketSystem) parseAssignee(item connectors.JSONValue, ticket string) (assignee string, coAssignees []string) {
	all := item.TextsAt(s.description.Ticket["assignee"])
	all = slices.DeleteFunc(all, func(id string) bool { return slices.Contains(s.description.Nobody, id) })
	if len(all) <= 1 {
		return cmp.Or(all...), nil
	}
	var candidates []string
	if s.followedAccounts != nil {
		candidates = slices.DeleteFunc(s.followedAccounts(ticket), func(id string) bool { return !slices.Contains(all, id) })
	}
	assignee = cmp.Or(cmp.Or(candidates...), s.findAgent(all), all[0])
	return assignee, slices.DeleteFunc(all, func(id string) bool { return id == assignee || s.isTeamGroup(id) })
}

// findAgent returns the first of the users who is an agent, or "".
func (s *TicketSystem) findAgent(users []string) string {
	if s.IsAgent != nil {
		if at := slices.IndexFunc(users, s.IsAgent); at >= 0 {
			return users[at]
		}
	}
	return ""
}

func (s *TicketSystem) isTeamGroup(assignee string) bool {
	return slices.ContainsFunc(s.teamGroups, func(group string) bool { return strings.EqualFold(group, assignee) })
}

func (s *TicketSystem) parseDetails(item connectors.JSONValue, assignee string) *TicketDetails {
	pointers := s.description.Ticket
	details := &TicketDetails{
		Groups:       item.TextsAt(pointers["group"]),
		Attributes:   map[string]string{},
		Project:      item.TextAt(pointers["project"]),
		Replied:      item.LatestTimeAt(pointers["replied"]),
		AssigneeName: item.TextAt(pointers["assignee_name"]),
		IsPrivate:    item.IsTrueAt(pointers["private"]),
		IsWithTeam:   assignee != "" && (s.isTeamGroup(assignee) || s.isTeamGroup(item.TextAt(pointers["assignee_name"]))),

		MayBeBacklog:    assignee == "" && s.description.Backlog,
		IsSystemsChange: pointers["updated_by"] != "" && slices.Contains(s.description.Nobody, item.TextAt(pointers["updated_by"])),
	}
	for name, pointer := range s.description.Attributes {
		details.Attributes[name] = JoinValues(item.TextsAt(pointer))
	}
	return details
}

// JoinValues returns the attribute that holds as many of the values as fit.
func JoinValues(values []string) (joined string) {
	for _, value := range values {
		longer := store.SanitizeText(value, store.MaxAttributeRunes)
		if joined != "" {
			longer = joined + store.TicketValueSeparator + longer
		}
		if utf8.RuneCountInString(longer) <= store.MaxAttributeRunes {
			joined = longer
		}
	}
	return joined
}

func splitSetting(setting string) (values []string) {
	for value := range strings.SplitSeq(setting, ",") {
		if trimmed := strings.TrimSpace(value); trimmed != "" {
			values = append(values, trimmed)
		}
	}
	return values
}

// ReportsReplies reports whether tickets have the time of their last reply.
func (s *TicketSystem) ReportsReplies() bool { return s.description.Ticket["replied"] != "" }

// ReportsReplies is TicketSystem.ReportsReplies for a connector's settings. It parses nothing, because lists ask for every row.
func ReportsReplies(setting func(name string) string) bool {
	text := cmp.Or(setting(DescriptionSetting), ReadyDescription(setting(ProviderSetting)))
	return setting(RepliesSetting) == "" && repliedPointer.MatchString(text)
}

var repliedPointer = regexp.MustCompile(`"replied"\s*:\s*"/`)

// TicketAddress is equal for two systems if an id means the same ticket in both.
func (s *TicketSystem) TicketAddress() string {
	const sample = "987654321"
	read, _ := s.newRequest(s.description.Read, ticketValues(sample), nil) // the description is valid
	address, _, _ := strings.Cut(read.path, "?")
	if !strings.Contains(address, sample) || s.description.Read.uses(ProjectSetting) {
		address = fmt.Sprintf("%s %s", read.path, read.body)
	}
	return strings.ToLower(s.site + address)
}

// A Project is a project's id, as in ticket.project, and that of its parent or "".
type Project struct{ ID, Parent string }

// ReadProject reads the project with an id or a name. It returns the zero value if the description has no projects.
func (s *TicketSystem) ReadProject(ctx context.Context, name string) (Project, error) {
	d := s.description.Project
	if d.Path == "" || name == "" {
		return Project{}, nil
	}
	var response connectors.JSONValue
	r, err := s.newRequest(requestTemplate{Path: d.Path}, projectValues(name), &response)
	if err == nil {
		err = s.api.read(ctx, r)
	}
	return Project{ID: response.TextAt(d.ID), Parent: response.TextAt(d.Parent)}, err
}

// HasPrivateTickets reports whether the system can hide a ticket that stays in its project.
func (s *TicketSystem) HasPrivateTickets() bool { return s.description.Ticket["private"] != "" }

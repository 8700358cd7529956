package helpdesk

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/rondohq/rondo/httpapi/connectors"
)

// An Inspection is what a description reads from a real system.
type Inspection struct {
	Tickets       []Conversation // the first page of open tickets
	Users         []Agent
	EmptyPointers []string // those that find nothing in any of the tickets, such as "ticket.title (/subject)"
}

// Inspect makes each of the description's read-only requests. After a failure, it returns what it has read so far.
func (s *TicketSystem) Inspect(ctx context.Context) (found Inspection, err error) {
	items, next, err := s.readTicketPage(ctx, s.openTickets(), "")
	if err != nil {
		return found, err
	}
	for _, item := range items {
		if !item.IsTrueAt(s.description.Ticket["ignore"]) {
			found.Tickets = append(found.Tickets, s.parseTicket(item))
		}
	}
	if len(found.Tickets) > 0 {
		found.EmptyPointers = slices.Concat(
			findEmptyPointers("ticket", s.description.Ticket, items),
			findEmptyPointers("attributes", s.description.Attributes, items),
		)
		isWithTeam := func(ticket Conversation) bool { return ticket.Details().IsWithTeam }
		if len(s.teamGroups) > 0 && !slices.ContainsFunc(found.Tickets, isWithTeam) {
			found.EmptyPointers = append(found.EmptyPointers, fmt.Sprintf("%s (%s)", TeamGroupSetting, JoinValues(s.teamGroups)))
		}
		if err := s.compareWithRead(ctx, found.Tickets[0]); err != nil {
			return found, err
		}
	}
	if err := s.checkLaterPages(ctx, s.openTickets(), next, len(items)); err != nil {
		return found, err
	}
	if err := s.CheckChangeFilter(ctx, found.Tickets); err != nil {
		return found, err
	}
	if err := s.checkPagesOfChanges(ctx, found.Tickets); err != nil {
		return found, err
	}
	found.Users, err = s.Agents(ctx)
	canMatch := func(user Agent) bool { return user.Email != "" || user.Agent != "" }
	if len(found.Users) > 0 && !s.HidesAddresses() && !slices.ContainsFunc(found.Users, canMatch) {
		err = descriptionFailure("user.email (%s) finds nothing in the list of users, and agent_field matches no user",
			s.description.User["email"])
	}
	return found, err
}

// TryAssigning gives a ticket to the first of the users who does not have it yet, because a write that changes nothing may succeed
// without any permission. It then restores the ticket's assignee, even if ctx has ended.
func (s *TicketSystem) TryAssigning(ctx context.Context, seen Conversation, users []string) error {
	hasTicket := func(user string) bool {
		return user == seen.Assignee || slices.Contains(seen.Details().coAssignees, user)
	}
	changed := seen
	changed.Assignee = cmp.Or(slices.DeleteFunc(slices.Clone(users), hasTicket)...)
	if changed.Assignee == "" {
		return errors.New("no other agent has an account in the ticket system; name a ticket that no agent has")
	}
	ctx = context.WithoutCancel(ctx)
	if err := s.Assign(ctx, seen, changed.Assignee); err != nil {
		return fmt.Errorf("assigning it to user %s failed: %w", changed.Assignee, err)
	}
	if err := s.Assign(ctx, changed, seen.Assignee); err != nil {
		return fmt.Errorf("it is now with user %s, and you must restore its assignee, because that failed: %w", changed.Assignee, err)
	}
	return nil
}

// checkLaterPages reads the second page of a list. Very short pages may repeat by chance, so it reads on after those.
func (s *TicketSystem) checkLaterPages(ctx context.Context, l listing, page string, firstCount int) (err error) {
	pages := 1
	if firstCount <= 1 {
		pages += maxRepeats
	}
	for ; page != "" && pages > 0; pages-- {
		_, page, err = s.listTickets(ctx, l, page)
	}
	return err
}

func findEmptyPointers(name string, pointers map[string]string, items []connectors.JSONValue) (empty []string) {
	for _, field := range slices.Sorted(maps.Keys(pointers)) {
		pointer := pointers[field]
		hasValue := func(item connectors.JSONValue) bool { return len(item.TextsAt(pointer)) > 0 || item.IsTrueAt(pointer) }
		if pointer != "" && !slices.ContainsFunc(items, hasValue) {
			empty = append(empty, fmt.Sprintf("%s.%s (%s)", name, field, pointer))
		}
	}
	return empty
}

func (s *TicketSystem) checkPagesOfChanges(ctx context.Context, tickets []Conversation) error {
	if len(tickets) == 0 {
		return nil
	}
	oldest := slices.MinFunc(tickets, func(a, b Conversation) int { return a.At.Compare(b.At) })
	changes := s.changedTickets(oldest.At.Add(-24 * time.Hour))
	first, next, err := s.listTickets(ctx, changes, "")
	return cmp.Or(err, s.checkLaterPages(ctx, changes, next, len(first)))
}

// compareWithRead checks that a listed ticket can also be read on its own.
func (s *TicketSystem) compareWithRead(ctx context.Context, listed Conversation) error {
	if err := s.checkTicket("open", listed); err != nil {
		return err
	}
	read, err := s.Conversation(ctx, listed.ID)
	if err != nil {
		return descriptionFailure("ticket %s is listed, but the request \"read\" fails: %v", listed.ID, err)
	}
	if !read.At.Equal(listed.At) {
		return descriptionFailure("the request \"read\" returns another ticket than %s; check ticket.id and read.path", listed.ID)
	}
	return nil
}

// CheckChangeFilter checks that a poll would find the latest change among tickets. It would not if the system
// reads {{since}} in a time zone west of UTC.
func (s *TicketSystem) CheckChangeFilter(ctx context.Context, tickets []Conversation) error {
	since := time.Now()
	if len(tickets) > 0 {
		since = slices.MaxFunc(tickets, func(a, b Conversation) int { return a.Updated.Compare(b.Updated) }).Updated.Add(-time.Second)
	}
	changed, _, err := s.listTickets(ctx, s.changedTickets(since), "")
	if err == nil && len(tickets) > 0 && len(changed) == 0 {
		return descriptionFailure("the request \"changed\" misses the latest change, so new tickets wait for up to five minutes; " +
			"set the time zone of the token's user to UTC, or check the request's filter")
	}
	return err
}

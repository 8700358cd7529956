package helpdesk

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"hash/fnv"
	"slices"
	"strings"
	"time"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors"
	"github.com/rondohq/rondo/httpapi/connectors/provider"
)

// maxListPages ends a list that would otherwise never end.
const maxListPages = 10_000

// maxRepeats is how often a page may equal an earlier one. A single ticket repeats if a new one precedes it, and a system that
// hides tickets after paging can return empty pages.
const maxRepeats = 3

// maxLastIDs is enough that one of these tickets is usually still open when the next page is read.
const maxLastIDs = 10

// A listing is one of a description's lists.
type listing struct {
	name      string
	template  requestTemplate
	values    placeholderValues
	idPointer string
}

// A pagePosition is the content of a page token.
type pagePosition struct {
	Pages, Items int    // how many have been read
	URL          string // of the next page, if the system names it
	Digest       uint64 // of the ids on the previous page

	Token    string `json:",omitempty"` // the value of {{next}}
	Repeats  int    `json:",omitempty"` // in a row
	Landmark uint64 `json:",omitempty"` // the digest of page 1, 2, 4, 8 and so on, which reveals a cycle of pages

	LastIDs []string `json:",omitempty"` // the end of the previous page; see ListOpen
}

func parsePagePosition(token string) (at pagePosition) {
	_ = json.Unmarshal([]byte(token), &at) // the first page has no token
	return at
}

func (at pagePosition) token() string {
	encoded, _ := json.Marshal(at) // strings and numbers always encode
	return string(encoded)
}

func (s *TicketSystem) openTickets() listing {
	return listing{"open", s.description.Open, nil, s.description.Ticket["id"]}
}

func (s *TicketSystem) changedTickets(since time.Time) listing {
	return listing{"changed", s.description.Changed, sinceValues(since), s.description.Ticket["id"]}
}

// readPage returns one page of a list, and the token of the next page or "".
func (s *TicketSystem) readPage(ctx context.Context, l listing, token string) (items []connectors.JSONValue, next string, err error) {
	at := parsePagePosition(token)
	var response connectors.JSONValue
	template := l.template
	if at.Token == "" {
		template = template.withoutToken()
	}
	r, err := s.newRequest(template, l.values.with(pageValues(at)), &response)
	if err == nil {
		r.path = cmp.Or(at.URL, r.path) // the API rejects a URL outside the site
		err = s.api.read(ctx, r)
	}
	if f, failed := errors.AsType[*provider.Failure](err); failed {
		if f.Status != 0 {
			f.Detail = `the request "` + l.name + `" failed: ` + cmp.Or(f.Detail, "see the ticket system's log")
		}
		return nil, "", f
	}
	items, isArray := response.At(l.template.Result).Items()
	if !isArray {
		return nil, "", descriptionFailure("%s.result (%s) finds no array in the response", l.name, cmp.Or(l.template.Result, "not set"))
	}
	following := at.after(items, l.idPointer)
	switch {
	case !following.locateNextPage(l.template, response, len(items)):
		return items, "", nil
	case following.Repeats > 0 && len(items) > 1, following.Repeats > maxRepeats, following.Pages > maxListPages:
		return nil, "", descriptionFailure("%s: the pages repeat or do not end; check the request's paging parameters, or set %[1]s.next", l.name)
	}
	return items, following.token(), nil
}

// readTicketPage is readPage for the items that parseTicket reads.
func (s *TicketSystem) readTicketPage(ctx context.Context, l listing, token string) ([]connectors.JSONValue, string, error) {
	items, next, err := s.readPage(ctx, l, token)
	if err := cmp.Or(err, s.readStatusTypes(ctx, items...)); err != nil {
		return nil, "", err
	}
	return items, next, nil
}

// after returns the position that follows a page.
func (at pagePosition) after(items []connectors.JSONValue, idPointer string) pagePosition {
	following := pagePosition{Pages: at.Pages + 1, Items: at.Items + len(items), Digest: digestIDs(items, idPointer), Landmark: at.Landmark}
	switch following.Digest {
	case at.Digest:
		following.Repeats = at.Repeats + 1
	case at.Landmark:
		following.Repeats = maxRepeats + 1
	}
	if isPowerOfTwo := following.Pages&at.Pages == 0; isPowerOfTwo && len(items) > 0 {
		following.Landmark = following.Digest
	}
	for _, item := range items[max(0, len(items)-maxLastIDs):] {
		following.LastIDs = append(following.LastIDs, item.TextAt(idPointer))
	}
	return following
}

// locateNextPage stores the next page's token or URL in at, and reports whether there is such a page. Without next, a numbered
// list ends with an empty page and not with a short one, because a server may use a smaller page size than it is asked for.
func (at *pagePosition) locateNextPage(template requestTemplate, response connectors.JSONValue, count int) bool {
	isNumbered := template.uses("page") || template.uses("offset")
	switch next := response.TextAt(template.Next); {
	case template.Next == "":
		return isNumbered && count > 0
	case next == "" || next == "false":
		return false
	case template.uses("next"):
		at.Token = next
	case !isNumbered: // otherwise the number is safer, because a system behind a proxy may not know its own URL
		at.URL = next
	}
	return true
}

func digestIDs(items []connectors.JSONValue, pointer string) uint64 {
	digest := fnv.New64a()
	for _, item := range items {
		_, _ = digest.Write([]byte(item.TextAt(pointer) + "\x00"))
	}
	return digest.Sum64()
}

// listTickets returns one page of tickets. It fails if none is complete. An incomplete ticket among others is
// returned, so that it becomes a failed item when it is read.
func (s *TicketSystem) listTickets(ctx context.Context, l listing, page string) (list []Conversation, next string, err error) {
	items, next, err := s.readTicketPage(ctx, l, page)
	hasComplete := false
	for _, item := range items {
		ticket := s.parseTicket(item)
		err = s.checkTicket(l.name, ticket)
		if strings.Trim(ticket.ID, ".") == "" {
			return nil, "", err
		}
		hasComplete = hasComplete || err == nil
		list = append(list, ticket)
	}
	if err != nil && !hasComplete {
		return nil, "", err
	}
	return list, next, nil
}

// ListOpen implements Desk. When a ticket closes, later ones move to numbered pages that were already read. So it also
// reads backwards, until it meets the end of the previous page.
func (s *TicketSystem) ListOpen(ctx context.Context, page string) ([]Conversation, string, error) {
	list, next, err := s.listTickets(ctx, s.openTickets(), page)
	at := parsePagePosition(page)
	if err != nil || at.URL != "" || at.Token != "" {
		return withoutClosed(list), next, err
	}
	lastIDs := at.LastIDs
	isAlreadyListed := func(ticket Conversation) bool { return slices.Contains(lastIDs, ticket.ID) }
	for at.Pages > 0 && !slices.ContainsFunc(list, isAlreadyListed) {
		at = pagePosition{Pages: at.Pages - 1, Items: at.Items - at.Items/at.Pages}
		earlier, _, err := s.listTickets(ctx, s.openTickets(), at.token())
		if err != nil {
			return nil, "", err
		}
		list = prependMissing(earlier, list)
	}
	list = list[slices.IndexFunc(list, isAlreadyListed)+1:]
	return withoutClosed(slices.DeleteFunc(list, isAlreadyListed)), next, nil
}

// prependMissing joins two pages that may overlap.
func prependMissing(earlier, later []Conversation) []Conversation {
	earlier = slices.DeleteFunc(earlier, func(ticket Conversation) bool {
		return slices.ContainsFunc(later, func(other Conversation) bool { return other.ID == ticket.ID })
	})
	return append(earlier, later...)
}

// ReadOpenPage is ListOpen in one request, for a caller that can tolerate a skipped ticket.
func (s *TicketSystem) ReadOpenPage(ctx context.Context, page string) ([]Conversation, string, error) {
	list, next, err := s.listTickets(ctx, s.openTickets(), page)
	return withoutClosed(list), next, err
}

func withoutClosed(list []Conversation) []Conversation {
	return slices.DeleteFunc(list, func(ticket Conversation) bool { return ticket.Status == store.TicketClosed })
}

// ListChanged implements Desk. It includes the tickets that changed exactly at since.
func (s *TicketSystem) ListChanged(ctx context.Context, since time.Time) (all []Conversation, err error) {
	for page := ""; ; {
		list, next, err := s.listTickets(ctx, s.changedTickets(since), page)
		all = append(all, list...)
		if next == "" {
			return all, err
		}
		page = next
	}
}

// ListsAsChanged reports whether the first page of changes has the latest change of a ticket.
func (s *TicketSystem) ListsAsChanged(ctx context.Context, ticket Conversation) (bool, error) {
	list, _, err := s.listTickets(ctx, s.changedTickets(ticket.Updated.Add(-time.Second)), "")
	return slices.ContainsFunc(list, func(listed Conversation) bool { return listed.ID == ticket.ID }), err
}

// AgentEmails returns the value for TicketSystem.AgentEmails.
func AgentEmails(v *store.State) (emails []string) {
	for agent := range v.Agents.AscendByID("") {
		if agent.Email != "" {
			emails = append(emails, strings.ToLower(agent.Email))
		}
	}
	slices.Sort(emails)
	return emails
}

// Sources implements Desk. It returns the groups on the first page of open tickets.
func (s *TicketSystem) Sources(ctx context.Context) (sources []Source, err error) {
	list, _, err := s.ListOpen(ctx, "")
	for _, ticket := range list {
		for _, group := range ticket.Details().Groups {
			if source := (Source{"group", group, group}); !slices.Contains(sources, source) {
				sources = append(sources, source)
			}
		}
	}
	return sources, err
}

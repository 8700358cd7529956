package helpdesk

import (
	"context"
	"slices"
	"time"

	"github.com/rondohq/rondo/httpapi/connectors"
)

// statusTypesLifetime is how long a change to the type of a known status can go unnoticed.
const statusTypesLifetime = 5 * time.Minute

// statusTypes holds the types of a system's statuses, whose names its admins choose. It is not modified once it is stored.
type statusTypes struct {
	byName map[string]string
	readAt time.Time
}

// readStatusTypes makes typeOfStatus know the statuses of tickets, if the description lists statuses.
func (s *TicketSystem) readStatusTypes(ctx context.Context, tickets ...connectors.JSONValue) error {
	d := s.description.Statuses
	known := s.statusTypes.Load()
	needsReading := func(ticket connectors.JSONValue) bool {
		if known == nil || time.Since(known.readAt) > statusTypesLifetime {
			return true
		}
		_, isKnown := known.byName[ticket.TextAt(s.description.Ticket["status"])]
		return !isKnown
	}
	if d.Path == "" || !slices.ContainsFunc(tickets, needsReading) {
		return nil
	}
	statuses, _, err := s.readPage(ctx, listing{name: "statuses", template: requestTemplate{Path: d.Path}}, "")
	if err != nil {
		return err
	}
	read := &statusTypes{byName: map[string]string{}, readAt: time.Now()}
	for _, status := range statuses {
		read.byName[status.TextAt(d.Name)] = status.TextAt(d.Type)
	}
	s.statusTypes.Store(read)
	return nil
}

// typeOfStatus returns "" if the status has no known type.
func (s *TicketSystem) typeOfStatus(name string) string {
	if known := s.statusTypes.Load(); known != nil {
		return known.byName[name]
	}
	return ""
}

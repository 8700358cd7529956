package verify

import (
	"slices"
	"strings"
)

// The routing inputs of a ticket list the members who cannot have it as paused. That holds for a waiting ticket until a
// connector's event reports a change, and says nothing about members who join later.

func (v *Verifier) trackTicketAccounts(e *Event) {
	if e.Type == "connector.removed" || e.Data.Outcome != "" {
		v.ticketAccountsChangedAt = e.Data.Number
	}
}

// isTicketInDoubt reports whether c is a ticket of which the events do not say whether m can have it.
func (v *Verifier) isTicketInDoubt(m *member, c *conversation) bool {
	return c.Ticket && c.routedAt <= max(v.ticketAccountsChangedAt, m.joinedAt)
}

// addTicketReason must follow the other reasons, because they can also explain a pause at a turn.
func (v *Verifier) addTicketReason(s *eligibility, m *member, c *conversation) {
	switch {
	case v.isTicketInDoubt(m, c):
		s.unknown |= skipNoAccount
	case !c.Ticket || !slices.Contains(c.Paused, m.id):
	case s.possibleReasons() == 0 || c.State == "waiting":
		s.certain |= skipNoAccount
	default:
		s.possible |= skipNoAccount
	}
}

// ticketLine keeps a ticket that a member cannot have from hiding the conversations behind it.
func (c *conversation) ticketLine() string {
	if !c.Ticket {
		return ""
	}
	return "without " + strings.Join(c.Paused, ",")
}

func (v *Verifier) hasQueuedTicketInDoubt(m *member) bool {
	for _, line := range m.team.subqueues {
		if v.isTicketInDoubt(m, (*line)[0]) {
			return true
		}
	}
	return false
}

// countUncheckedTicketWait marks the decision that ends a wait during which an idle slot could have gone unnoticed.
func (v *Verifier) countUncheckedTicketWait(previous *conversation) {
	if !previous.Ticket || previous.State != "waiting" {
		return
	}
	for _, m := range v.team(previous.team).members {
		if v.isTicketInDoubt(m, previous) {
			v.markUncheckable(ticketAccounts)
		}
	}
}

package store

import (
	"cmp"
	"slices"
)

// AnyOf is a filter that matches any of its sorted values. A nil AnyOf matches everything, and
// an empty non-nil one matches nothing.
type AnyOf[T cmp.Ordered] []T

// OneOf returns a filter for the given values. With no values, it matches nothing.
func OneOf[T cmp.Ordered](values ...T) AnyOf[T] {
	list := append(make(AnyOf[T], 0, len(values)), values...)
	slices.Sort(list)
	return slices.Compact(list)
}

// Has reports whether v matches.
func (a AnyOf[T]) Has(v T) bool {
	if a == nil {
		return true
	}
	_, ok := slices.BinarySearch(a, v)
	return ok
}

// And returns the intersection of two filters.
func (a AnyOf[T]) And(b AnyOf[T]) AnyOf[T] {
	switch {
	case a == nil:
		return b
	case b == nil:
		return a
	}
	return slices.DeleteFunc(append(make(AnyOf[T], 0, len(a)), a...), func(v T) bool { return !b.Has(v) })
}

// A Where is a conversation filter. All its fields must match, and the zero Where matches
// everything.
type Where struct {
	Assignee AnyOf[AgentHandle] // 0: unassigned
	Team     AnyOf[TeamHandle]
	Inbox    AnyOf[InboxHandle]   // 0: no inbox, as for a lead
	Contact  AnyOf[ContactHandle] // also used to filter by followed contacts
	Owner    AnyOf[AgentHandle]   // the contact's owner; 0: none
	Status   AnyOf[ConversationStatus]
	State    AnyOf[AssignmentState]
	Tags     []AnyOf[string] // each element must match one of the tags
	Priority AnyOf[uint8]
	WhereMarked
}

// WhereMarked holds the flag and time filters of a Where.
type WhereMarked struct {
	Unread   AnyOf[uint8]         // 1: has unread messages
	Outbound AnyOf[uint8]         // 1: started by the company
	Lead     AnyOf[uint8]         // 1: a lead, which has no messages
	Deadline AnyOf[DeadlineState] // has no index
	Replied  AnyOf[uint8]         // 1: a customer's message has been answered; has no index

	ReturnedFromMs int64 // the earliest Talk.ReturnedMs; has no index

	// The range of opening times, inclusive and exclusive. 0 means no bound.
	OpenedFromMs, OpenedBeforeMs int64
}

// A DeadlineState is where a conversation stands against its service level.
type DeadlineState uint8

// The deadline states. The zero value means that no target applies.
const (
	DeadlineDue      DeadlineState = iota + 1 // the customer is waiting, and there is time left
	DeadlineBreached                          // the customer is waiting, and the deadline has passed
	DeadlineMissed                            // the wait ended after the deadline
	DeadlineMet                               // the customer was answered in time
)

func (r Response) deadlineState() DeadlineState {
	switch {
	case r.Running():
		return DeadlineDue
	case r.Overdue():
		return DeadlineBreached
	case r.Breached:
		return DeadlineMissed
	case r.EndedMs != 0:
		return DeadlineMet
	}
	return 0
}

// And returns the intersection of two filters.
func (w Where) And(other Where) Where {
	return Where{
		Assignee: w.Assignee.And(other.Assignee), Team: w.Team.And(other.Team), Inbox: w.Inbox.And(other.Inbox),
		Contact: w.Contact.And(other.Contact), Owner: w.Owner.And(other.Owner), Status: w.Status.And(other.Status),
		State: w.State.And(other.State), Tags: slices.Concat(w.Tags, other.Tags), Priority: w.Priority.And(other.Priority),
		WhereMarked: w.WhereMarked.intersect(other.WhereMarked),
	}
}

func (w WhereMarked) intersect(other WhereMarked) WhereMarked {
	both := WhereMarked{
		Unread: w.Unread.And(other.Unread), Outbound: w.Outbound.And(other.Outbound), Lead: w.Lead.And(other.Lead),
		Deadline: w.Deadline.And(other.Deadline), Replied: w.Replied.And(other.Replied), ReturnedFromMs: max(w.ReturnedFromMs, other.ReturnedFromMs),
		OpenedFromMs: max(w.OpenedFromMs, other.OpenedFromMs), OpenedBeforeMs: w.OpenedBeforeMs,
	}
	if both.OpenedBeforeMs == 0 || other.OpenedBeforeMs != 0 && other.OpenedBeforeMs < both.OpenedBeforeMs {
		both.OpenedBeforeMs = other.OpenedBeforeMs
	}
	return both
}

// Keeps reports whether c matches the filter.
func (w *Where) Keeps(s *State, c *Conversation) bool {
	return w.acceptsPhase(c.phase()) && w.Assignee.Has(c.Assignment.Assignee) && w.Team.Has(c.Assignment.Team) && w.Inbox.Has(c.Inbox) &&
		w.Contact.Has(c.Contact) && w.matchesOwner(s, c.Contact) && w.matchesTags(c) && w.Priority.Has(c.Priority) && w.WhereMarked.matchesFlags(c)
}

func (w *WhereMarked) matchesFlags(c *Conversation) bool {
	return w.Unread.Has(BoolToBit(c.Talk.Unread > 0)) && w.Outbound.Has(BoolToBit(c.Direction == Outbound)) && w.Lead.Has(BoolToBit(c.Lead)) &&
		w.Replied.Has(BoolToBit(c.Talk.FirstReplyMs != 0)) && c.Talk.ReturnedMs >= w.ReturnedFromMs &&
		w.Deadline.Has(c.Response.deadlineState()) && c.OpenedMs >= w.OpenedFromMs && (w.OpenedBeforeMs == 0 || c.OpenedMs < w.OpenedBeforeMs)
}

// BoolToBit returns 1 for true and 0 for false.
func BoolToBit(yes bool) uint8 {
	if yes {
		return 1
	}
	return 0
}

func (w *Where) matchesOwner(s *State, contact ContactHandle) bool {
	if w.Owner == nil {
		return true
	}
	row, _ := s.Contacts.Get(contact)
	return w.Owner.Has(row.Owner)
}

func (w *Where) matchesTags(c *Conversation) bool {
	for _, wanted := range w.Tags {
		if !slices.ContainsFunc(c.Tags, wanted.Has) {
			return false
		}
	}
	return true
}

// acceptsPhase reports whether a conversation in phase p can match the status, state and assignee
// filters.
func (w *Where) acceptsPhase(p conversationPhase) bool {
	return w.acceptsAssigned(p.isAssigned()) && w.Status.Has(p.status()) && w.State.Has(p.state())
}

// acceptsAssigned reports whether an assigned, or an unassigned, conversation can match.
func (w *Where) acceptsAssigned(assigned bool) bool {
	switch n := len(w.Assignee); {
	case w.Assignee == nil:
		return true
	case n == 0:
		return false
	case assigned:
		return w.Assignee[n-1] != 0
	default:
		return w.Assignee[0] == 0
	}
}

// acceptsClosed reports whether a closed conversation can match.
func (w *Where) acceptsClosed() bool { return w.Status.Has(StatusClosed) }

// acceptsUnclosed reports whether an assigned, or an unassigned, conversation that is not closed can
// match. Such a conversation has an assignee only in StateAssigned.
func (w *Where) acceptsUnclosed(assigned bool) bool {
	for _, status := range []ConversationStatus{StatusOpen, StatusPending, StatusSnoozed} {
		for state := range StateOffered + 1 {
			c := Conversation{Status: status, Assignment: Assignment{State: state, Assignee: AgentHandle(BoolToBit(assigned))}}
			if (!assigned || state == StateAssigned) && w.acceptsPhase(c.phase()) {
				return true
			}
		}
	}
	return false
}

// filtersByPhase reports whether any filter depends on the phase.
func (w *Where) filtersByPhase() bool {
	return w.Status != nil || w.State != nil || w.Assignee != nil
}

// acceptsFlags reports whether a conversation with traits t can match.
func (w *Where) acceptsFlags(t conversationFlags) bool {
	return w.Priority.Has(t.priority()) && w.Unread.Has(t.Has(flagUnread)) && w.Outbound.Has(t.Has(flagOutbound)) && w.Lead.Has(t.Has(flagLead))
}

// filtersByFlags reports whether any filter depends on the traits.
func (w *Where) filtersByFlags() bool {
	return w.Priority != nil || w.Unread != nil || w.Outbound != nil || w.Lead != nil
}

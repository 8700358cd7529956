package deskmock

import (
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
)

// The people of a Week, besides the agents ana, ben and cho, and the agents' capacity.
const (
	Developer    = "dev"
	TeamGroup    = "helpdesk"
	WeekCapacity = 4
)

// TicketActions is what people do in a help desk or ticket system, real or not. Tickets are numbered from 1.
type TicketActions struct {
	Create       func()
	Assign       func(ticket int, login string) // "": nobody
	Reply, Label func(ticket int)               // Label may be nil
	Delete       func(ticket int)
	SetClosed    func(ticket int, closed bool)
	SetMoved     func(ticket int, away bool)
	SetSnoozed   func(ticket int, snoozed bool) // nil if no status waits for the customer
	LockCho      func()
	AssigneeOf   func(ticket int) (login string)

	// AddAssignee adds a second assignee. It is nil if a ticket has only one.
	AddAssignee func(ticket int, login string)

	HasGroup, ShowsReplies bool
	LockUnassigns          bool // LockCho also takes her off her tickets
	HoldsOutsiders         bool // the developer's tickets are on hold in Rondo, and not external
}

// A TicketInRondo is the unclosed conversation of a ticket.
type TicketInRondo struct {
	Assignee, State                         string
	IsSnoozed, Waits, IsLabelled, IsReplied bool
}

// A WeekCluster is the Rondo of a Week. Its team escalates every ticket that it takes to be unanswered, unless replies show.
type WeekCluster interface {
	Requeue(ticket int)
	SuspendCho()
	LoseLeader()
	BackUp()
	Restore()

	// EndDay lets Rondo catch up, and fails the test unless check then passes.
	EndDay(check func() error)

	// Observe fails for a ticket with two conversations, a failed item or a false alert.
	Observe() (tickets map[int]TicketInRondo, slots map[string]int, err error)
}

// A Week is a seeded story of a team that works in a ticket system. It knows nothing of how Rondo syncs.
type Week struct {
	System  TicketActions
	Cluster WeekCluster
	Logf    func(format string, args ...any)

	// HandBack takes a ticket from an agent who is away until Rondo has seen that. It may be nil.
	HandBack func(ticket int, agent string)

	agents  []string // those with an account
	leaver  string
	tickets []*storyTicket
}

type storyTicket struct {
	number int
	person string // who must have it; "": routing may choose

	closed, moved, deleted, snoozed, labelled, replied, mayBeHeld bool

	wasHandedBack bool // so another loss puts it on hold
}

func (t *storyTicket) isOpen() bool { return !t.closed && !t.moved && !t.deleted }

// mayBeUnknown is true if a restored Rondo may first have seen the ticket while it had nobody and waited for its customer.
func (t *storyTicket) mayBeUnknown() bool { return t.snoozed && t.person == "" && t.mayBeHeld }

// Live plays seven days, with newPerDay new tickets on each.
func (w *Week) Live(seed uint64, newPerDay int) {
	random := rand.New(rand.NewPCG(seed, 7))
	w.agents = []string{"ana", "ben", "cho"}
	var deck []int // every action is dealt before any is repeated
	for day, event := range []func(){w.handBack, w.Cluster.LoseLeader, w.Cluster.BackUp, nil, w.restore, w.lockCho, w.suspendCho} {
		w.Logf("day %d", day+1)
		for _, ticket := range w.tickets {
			actions := w.listActions(ticket, random)
			if len(deck) == 0 {
				deck = random.Perm(len(actions))
			}
			if action := actions[deck[0]]; !w.revisit(ticket, random) && action.isPossible {
				w.Logf("ticket %d of %q: %s", ticket.number, ticket.person, action.name)
				action.do()
				deck = deck[1:]
			} else if ticket.isOpen() && random.IntN(2) == 0 {
				deck = deck[1:]
			}
		}
		for range newPerDay {
			w.System.Create()
			w.tickets = append(w.tickets, &storyTicket{number: len(w.tickets) + 1})
		}
		if event != nil {
			event()
		}
		w.Cluster.EndDay(w.check)
	}
}

func (w *Week) handBack() {
	if w.HandBack == nil {
		return
	}
	w.Cluster.EndDay(w.check)
	ticket := w.tickets[0]
	w.HandBack(ticket.number, ticket.person)
	ticket.person, ticket.wasHandedBack = "", true
}

func (w *Week) lockCho() {
	if w.System.LockUnassigns {
		w.Cluster.EndDay(w.check)
		for _, ticket := range w.tickets {
			if ticket.person == "cho" {
				ticket.person, ticket.mayBeHeld = "", ticket.wasHandedBack
			}
		}
	}
	w.System.LockCho()
	w.agents = w.agents[:2]
}

// addColleague gives one of Cho's tickets a second agent, who must take it over when she leaves.
func (w *Week) addColleague() (shared *storyTicket) {
	at := slices.IndexFunc(w.tickets, func(t *storyTicket) bool { return t.isOpen() && t.person == "cho" })
	if at < 0 || w.System.AddAssignee == nil {
		return nil
	}
	w.Logf("ticket %d of cho: add ben", at+1)
	w.System.AddAssignee(at+1, "ben")
	return w.tickets[at]
}

func (w *Week) suspendCho() {
	w.Cluster.EndDay(w.check)
	if shared := w.addColleague(); shared != nil {
		shared.person = "ben"
	}
	w.Cluster.SuspendCho()
	w.leaver = "cho"
	for _, ticket := range w.tickets {
		if ticket.person == w.leaver {
			ticket.person = ""
		}
	}
}

// revisit may bring back a ticket that has left the team. It reports whether the ticket had left.
func (w *Week) revisit(t *storyTicket, random *rand.Rand) bool {
	if t.isOpen() && !t.snoozed && (t.person != Developer || random.IntN(2) == 0) {
		return false
	}
	if t.deleted || t.person == "cho" && !slices.Contains(w.agents, "cho") || random.IntN(3) == 0 {
		return true
	}
	w.Logf("ticket %d of %q: returns", t.number, t.person)
	switch {
	case t.closed:
		w.System.SetClosed(t.number, false)
	case t.moved:
		w.System.SetMoved(t.number, false)
	case t.snoozed:
		w.System.SetSnoozed(t.number, false)
	default:
		w.System.Assign(t.number, "")
		t.person, t.mayBeHeld = "", w.System.HoldsOutsiders
	}
	t.closed, t.moved, t.snoozed = false, false, false
	return true
}

type storyAction struct {
	name       string
	isPossible bool
	do         func()
}

// listActions lets people reassign only a ticket that somebody has. No client can protect a choice that is made between its
// read and its write.
func (w *Week) listActions(t *storyTicket, random *rand.Rand) []storyAction {
	system, hasPerson := w.System, t.person != ""
	set := func(flag *bool, act func(int, bool)) func() {
		return func() {
			*flag = true
			act(t.number, true)
		}
	}
	assign := func(login, person string) func() {
		return func() {
			t.mayBeHeld = t.mayBeHeld || login == ""
			t.person = person
			system.Assign(t.number, login)
		}
	}
	unassignAfter := func(rest func()) func() {
		return func() {
			rest()
			t.person = ""
			system.Assign(t.number, "")
		}
	}
	isNewest := t.number == len(w.tickets) // Redmine on SQLite would give its number to the next ticket
	colleague := w.agents[random.IntN(len(w.agents))]
	return []storyAction{
		{"reply", hasPerson, set(&t.replied, func(number int, _ bool) { system.Reply(number) })},
		{"label", system.Label != nil, set(&t.labelled, func(number int, _ bool) { system.Label(number) })},
		{"delete", !isNewest, set(&t.deleted, func(number int, _ bool) { system.Delete(number) })},
		{"close", true, set(&t.closed, system.SetClosed)},
		{"move", true, set(&t.moved, system.SetMoved)},
		{"wait for the customer", hasPerson && system.SetSnoozed != nil, set(&t.snoozed, system.SetSnoozed)},
		{"close and unassign", hasPerson, unassignAfter(set(&t.closed, system.SetClosed))},
		{"wait and unassign", hasPerson && system.SetSnoozed != nil, unassignAfter(set(&t.snoozed, system.SetSnoozed))},
		{"pass to " + colleague, hasPerson, assign(colleague, colleague)},
		{"pass to the developer", hasPerson, assign(Developer, Developer)},
		{"pass to the group", hasPerson && system.HasGroup, assign(TeamGroup, "")},
		{"unassign", hasPerson, assign("", "")},
		{"requeue", hasPerson && (t.person != Developer || !system.HoldsOutsiders), func() {
			w.Cluster.Requeue(t.number)
			t.person = ""
		}},
	}
}

// restore loses two days, after which Rondo cannot tell who has removed an agent from a ticket.
func (w *Week) restore() {
	w.Cluster.Restore()
	for _, ticket := range w.tickets {
		ticket.mayBeHeld = ticket.mayBeHeld || ticket.person == ""
	}
}

// check compares both systems. Once it passes, everyone must keep their tickets until a person decides otherwise.
func (w *Week) check() error {
	inRondo, slots, err := w.Cluster.Observe()
	if err != nil {
		return err
	}
	people, wantSlots := map[*storyTicket]string{}, map[string]int{}
	hasFreeSlot := slices.ContainsFunc(w.agents, func(agent string) bool { return slots[agent] < WeekCapacity })
	for _, ticket := range w.tickets {
		_, exists := inRondo[ticket.number]
		if exists != ticket.isOpen() && !ticket.mayBeUnknown() { // first, because this costs the system no request
			return fmt.Errorf("%+v has a conversation: %t", *ticket, exists)
		}
	}
	for _, ticket := range w.tickets {
		got, exists := inRondo[ticket.number]
		if !exists || ticket.mayBeUnknown() && got.State == "manual" { // a help desk's is pending instead
			continue
		}
		if person := w.System.AssigneeOf(ticket.number); person != TeamGroup {
			people[ticket] = person
		}
		if err := w.checkTicket(ticket, people[ticket], got, hasFreeSlot); err != nil {
			return fmt.Errorf("%w: %+v is with %q, and has the conversation %+v", err, *ticket, people[ticket], got)
		}
		if got.Assignee != "" && !ticket.snoozed {
			wantSlots[got.Assignee]++
		}
	}
	maps.DeleteFunc(slots, func(_ string, count int) bool { return count == 0 })
	if !maps.Equal(slots, wantSlots) {
		return fmt.Errorf("got the slots %v, want %v", slots, wantSlots)
	}
	for ticket, person := range people {
		ticket.person = person
		ticket.mayBeHeld = ticket.mayBeHeld && person == ""
	}
	return nil
}

func (w *Week) checkTicket(t *storyTicket, person string, got TicketInRondo, hasFreeSlot bool) error {
	if got.State == "external" {
		got.Assignee = Developer
	} else if w.System.HoldsOutsiders && got.State == "held" && person == Developer {
		got.Assignee, got.Waits = Developer, false
	}
	switch {
	case t.person != "" && person != t.person:
		return errors.New("it was taken from its person")
	case got.Assignee != person:
		return errors.New("the assignees differ")
	case person != t.person && person != "" && !slices.Contains([]string{"ana", "ben", "cho"}, person):
		return errors.New("it was routed to someone who cannot have it")
	case person != "" && person == w.leaver:
		return errors.New("it was not handed over")
	case got.IsSnoozed != t.snoozed, got.IsLabelled != t.labelled, w.System.ShowsReplies && got.IsReplied != t.replied:
		return errors.New("a change was not followed")
	case got.Waits != (person == "" && !t.snoozed):
		return errors.New("the list of waiting customers is wrong")
	case got.Waits && (got.State != "waiting" || hasFreeSlot) && (got.State != "held" || !t.mayBeHeld):
		return errors.New("it is not routed")
	default:
		return nil
	}
}

package deskmock

import (
	"slices"
	"strings"
	"time"
)

// Actions returns what people do in a Week. A ticket's number there differs from its issue's; see IssueOfTicket.
func (t *Tracker) Actions() TicketActions {
	edit := func(ticket int, change func(*Issue)) { t.Edit(t.IssueOfTicket(ticket), change) }
	switchStatus := func(status string) func(int, bool) {
		return func(ticket int, on bool) {
			edit(ticket, func(issue *Issue) { issue.status = map[bool]string{true: status, false: issueOpen}[on] })
		}
	}
	created := 0
	actions := TicketActions{
		Create: func() {
			created++
			if t.Kind == "github" {
				t.Create(Issue{IsPullRequest: true})
			}
			t.Create(Issue{ticket: created, IsPrivate: created%3 == 0})
		},
		Assign: func(ticket int, login string) {
			edit(ticket, func(issue *Issue) { issue.Assignees = strings.Fields(login) })
		},
		Reply:         func(ticket int) { edit(ticket, func(issue *Issue) { issue.replied = time.Now() }) },
		Label:         func(ticket int) { edit(ticket, func(issue *Issue) { issue.isLabelled = true }) },
		Delete:        func(ticket int) { edit(ticket, func(issue *Issue) { issue.isDeleted = true }) },
		SetClosed:     switchStatus(issueClosed),
		SetMoved:      t.setMoved,
		LockCho:       t.lockCho,
		AssigneeOf:    func(ticket int) string { return strings.Join(t.Assignees(t.IssueOfTicket(ticket)), ",") },
		ShowsReplies:  t.Kind == "zammad",
		LockUnassigns: t.Kind == "zammad",
	}
	if t.Kind == "github" || t.Kind == "gitlab" {
		actions.AddAssignee = func(ticket int, login string) {
			edit(ticket, func(issue *Issue) { issue.Assignees = append(slices.Clone(issue.Assignees), login) })
		}
	} else {
		actions.SetSnoozed = switchStatus(issueWaiting)
	}
	return actions
}

// IssueOfTicket returns the number of the issue that a Week's ticket is now, or 0.
func (t *Tracker) IssueOfTicket(ticket int) (number int) {
	t.WithLock(func() {
		for _, issue := range t.issues {
			if issue.ticket == ticket {
				number = issue.number
			}
		}
	})
	return number
}

// setMoved gives a ticket that returns a new number, except in Zammad.
func (t *Tracker) setMoved(ticket int, away bool) {
	number := t.IssueOfTicket(ticket)
	t.WithLock(func() {
		switch issue := t.issues[number-1]; {
		case away:
			t.moveAway(issue)
		case t.Kind == "zammad":
			issue.isMoved = false
			t.save(issue)
		default:
			t.add(*issue)
		}
	})
}

// lockCho also changes each of her tickets in Zammad, which then resets their owner.
func (t *Tracker) lockCho() {
	t.WithLock(func() {
		t.Locked = append(t.Locked, "cho")
		for _, issue := range t.issues {
			if t.Kind == "zammad" && slices.Contains(issue.Assignees, "cho") {
				issue.Assignees = nil
				t.save(issue)
			}
		}
	})
}

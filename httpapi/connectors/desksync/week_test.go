package desksync

import (
	"fmt"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors/helpdesk/deskmock"
	"github.com/rondohq/rondo/scripts/tier"
)

func TestWeekInATicketSystem(t *testing.T) {
	for _, seed := range tier.Seeds(40) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			runRedmine(t, func(f *redmineFixture) {
				cluster := &weekCluster{redmineFixture: f, showsReplies: seed%2 == 1}
				if cluster.showsReplies {
					f.putTeam(deskmock.WeekCapacity)
					f.connect("support", withReplyPointer())
				} else {
					f.putTeam(deskmock.WeekCapacity, escalateUnanswered)
					f.connect("support", nil)
				}
				week := deskmock.Week{System: cluster.actions(), Cluster: cluster, Logf: f.t.Logf}
				week.HandBack = cluster.handBackBy(week.System)
				week.Live(seed, 2+int(seed%3))
			})
		})
	}
}

// TestWeekInAHelpDesk has a fourth member, Eva, who cannot take tickets there.
func TestWeekInAHelpDesk(t *testing.T) {
	tier.Require(t, tier.All)
	for _, kind := range hostedKinds {
		for _, seed := range tier.Seeds(40) {
			t.Run(fmt.Sprint(kind, seed), func(t *testing.T) {
				runHosted(t, kind, func(f *hostedFixture) {
					f.addEvaWithoutAccess(deskmock.WeekCapacity)
					f.connect()
					cluster := &weekCluster{redmineFixture: f.redmineFixture, showsReplies: true}
					week := deskmock.Week{System: f.actions(), Cluster: cluster, Logf: f.t.Logf}
					week.HandBack = cluster.handBackBy(week.System)
					week.Live(seed, 2+int(seed%3))
				})
			})
		}
	}
}

func (f *hostedFixture) actions() deskmock.TicketActions {
	switchStatus := func(status string) func(int, bool) {
		return func(ticket int, on bool) {
			if on {
				f.setStatus(ticket, status)
			} else if f.assigneeOf(ticket) == "" {
				f.edit(ticket, f.desk.AddCustomerMessage)
			} else {
				f.setStatus(ticket, store.TicketOpen) // a message would not keep an assignee who is at capacity
			}
		}
	}
	return deskmock.TicketActions{
		Create:     func() { f.create(1) },
		Assign:     f.assign,
		Reply:      func(ticket int) { f.edit(ticket, f.desk.AddReply) },
		Delete:     func(ticket int) { f.setStatus(ticket, store.TicketDeleted) },
		SetClosed:  switchStatus(store.TicketClosed),
		SetSnoozed: switchStatus(store.TicketSnoozed),
		SetMoved: func(ticket int, away bool) {
			f.edit(ticket, func(t *deskmock.Ticket) { f.desk.Move(t, map[bool]int{true: unmappedTeam, false: ownTeam}[away]) })
		},
		LockCho:        func() { f.revokeAccess("cho") },
		AssigneeOf:     f.assigneeOf,
		LockUnassigns:  f.desk.Kind == "chatwoot",
		HoldsOutsiders: true,
	}
}

type weekCluster struct {
	*redmineFixture
	showsReplies bool
	backup       *store.State
	restored     *store.State // the backup, once it has been restored
}

func (c *weekCluster) actions() deskmock.TicketActions {
	switchStatus := func(status string) func(int, bool) {
		return func(ticket int, on bool) { c.setStatus(ticket, map[bool]string{true: status, false: "New"}[on]) }
	}
	return deskmock.TicketActions{
		Create: func() {
			c.create(1, redmineIssue{})
			advanceTime(3 * time.Second) // so that the day's event meets work in progress
		},
		Assign:     c.assign,
		Reply:      c.reply,
		Label:      func(ticket int) { c.edit(ticket, func(issue *redmineIssue) { issue.priority = "High" }) },
		Delete:     func(ticket int) { c.edit(ticket, func(issue *redmineIssue) { issue.isDeleted = true }) },
		SetClosed:  switchStatus("Closed"),
		SetSnoozed: switchStatus("Feedback"),
		SetMoved: func(ticket int, away bool) {
			c.move(ticket, map[bool]string{true: []string{"engineering", "secret"}[ticket%2], false: "support"}[away])
		},
		LockCho:      func() { c.withLock(func() { c.locked = []string{"cho"} }) },
		AssigneeOf:   c.assigneeOf,
		HasGroup:     true,
		ShowsReplies: c.showsReplies,
	}
}

func (c *weekCluster) handBackBy(system deskmock.TicketActions) func(int, string) {
	return func(ticket int, agent string) {
		c.mustApply(fsm.PutPresence{Agent: store.AgentID(agent), Status: "away"})
		system.Assign(ticket, "")
		c.wait(time.Minute)
		c.mustApply(fsm.PutPresence{Agent: store.AgentID(agent), Status: "available"})
	}
}

// Requeue lets the write finish, which must not race with the next person's action.
func (c *weekCluster) Requeue(ticket int) {
	c.redmineFixture.Requeue(ticket)
	advanceTime(time.Second)
}

func (c *weekCluster) BackUp() { c.backup = c.Latest() }

func (c *weekCluster) Restore() {
	c.stop()
	c.Cluster.Restore(c.backup)
	c.restored = c.backup
	c.LoseLeader()
}

// EndDay also checks that a quiet system costs no log entry, which is why the night needs no polls.
func (c *weekCluster) EndDay(check func() error) {
	for range 7 { // timers, such as that of the drain limit, fire only with an entry
		c.wait(time.Minute)
	}
	if _, isHosted := c.desk.(*simulatedDesk); isHosted {
		c.wait(reconcileInterval) // one reconciliation finds a deletion, and the next lists the write that this has caused
	}
	index := c.Latest().Index
	advanceTime(reconcileInterval + time.Minute)
	if err := check(); err != nil {
		c.t.Fatal(err)
	}
	if got := c.Latest().Index - index; got != 0 {
		c.t.Fatalf("got %d log entries while nothing changed, want none", got)
	}
	c.stop()
	c.setPresence("away")
	c.wait(23 * time.Hour)
	if err := check(); err != nil && !c.showsReplies { // otherwise unanswered tickets rightly wait for their absent agents
		c.t.Fatal("at night: ", err)
	}
	c.setPresence("available")
	c.LoseLeader()
	c.wait(time.Minute)
}

func (c *weekCluster) setPresence(status string) {
	for agent := range c.Latest().Agents.AscendByID("") {
		if !agent.Suspended {
			c.mustApply(fsm.PutPresence{Agent: agent.ID, Status: status})
		}
	}
}

func (c *weekCluster) Observe() (map[int]deskmock.TicketInRondo, map[string]int, error) {
	view := c.Latest()
	tickets, slots := map[int]deskmock.TicketInRondo{}, map[string]int{}
	for link := range view.Links.All() {
		row := view.Conversations.Find(link.Conversation)
		if row.Status == store.StatusClosed {
			continue
		}
		wait, mayWait := view.Conversations.PossibleWait(row)
		_, counts := view.TermsOfWait(wait.WaitClass)
		number, _ := strconv.Atoi(strings.TrimPrefix(link.Remote, "SUP-"))
		tickets[number] = deskmock.TicketInRondo{
			Assignee:   string(view.Agents.IDOf(row.Assignment.Assignee)),
			State:      row.Assignment.State.String(),
			IsSnoozed:  row.Status == store.StatusSnoozed,
			Waits:      mayWait && counts,
			IsLabelled: store.AttributeValue(row.Attributes, "priority") == "High" || store.AttributeValue(row.Attributes, "labels") == "High",
			IsReplied:  row.Messages.HasReply(),
		}
	}
	for agent := range view.Agents.AscendByID("") {
		slots[string(agent.ID)] = int(view.Conversations.Load.Count(agent.Handle))
	}
	for item := range view.FailedItems.All() {
		if !c.isAboutForbiddenTicket(item.ID) {
			return nil, nil, fmt.Errorf("failed item %+v", item)
		}
	}
	if view.Conversations.Len() != view.Links.Len() {
		return nil, nil, fmt.Errorf("got %d conversations for %d tickets", view.Conversations.Len(), view.Links.Len())
	}
	return tickets, slots, c.findFalseAlert(view)
}

// isAboutForbiddenTicket is true for a ticket in a project that the token cannot read. Redmine responds as for a private one.
// A restore also brings back the item of a ticket that has since returned and been deleted, which Rondo can no longer see.
func (c *weekCluster) isAboutForbiddenTicket(id store.ItemID) bool {
	for i, issue := range c.issues {
		if id == forbiddenItem(strconv.Itoa(i+1)) {
			return issue.project == "secret" || issue.isDeleted && c.wasRestored(id)
		}
	}
	return false
}

func (c *weekCluster) wasRestored(id store.ItemID) bool {
	if c.restored == nil {
		return false
	}
	for item := range c.restored.FailedItems.All() {
		if item.ID == id {
			return true
		}
	}
	return false
}

// findFalseAlert replays the events, and wants a ticket without a person behind each alert.
func (c *weekCluster) findFalseAlert(view *store.State) error {
	unassigned := map[store.ConversationHandle]bool{}
	for rec := range view.Records.From(store.RecordID{}) {
		needsAgent := rec.Routing.State == store.StateWaiting || rec.Routing.State == store.StateHeld
		if needsAgent && rec.Routing.Status == store.StatusOpen {
			unassigned[rec.Conversation] = true
		} else if rec.HasRouting() {
			delete(unassigned, rec.Conversation)
		}
		lacksReply := rec.Event == store.ConversationEscalated || rec.Event == store.ServiceLevelBreached ||
			rec.Event == store.QueueAlert && len(unassigned) == 0
		if lacksReply && !c.showsReplies || rec.Event == store.HeldAlert && !unassigned[rec.Conversation] {
			return fmt.Errorf("false alert %s at %s", rec.Event, rec.ID)
		}
	}
	return nil
}

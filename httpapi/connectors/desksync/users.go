package desksync

import (
	"context"
	"errors"
	"slices"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors/helpdesk"
	"github.com/rondohq/rondo/httpapi/connectors/provider"
)

const (
	// sampledTickets is how many of a connector's newest tickets show what its agents do.
	sampledTickets = 300

	// A team marks its replies if one ticket in minMarkShare has a mark. A team that has not done so needs minNewMarks,
	// so that a stray click starts no escalation.
	minMarkShare = 10
	minNewMarks  = 3

	// maxRejections is how many of an agent's tickets in a row the system may reject, before their account counts as unusable.
	maxRejections = 2

	usersItem store.ItemID = store.ItemRequest + ":users"
)

// noteUsers returns a list of users with what routing needs to know. An empty list removes nobody.
func (a *account) noteUsers(view *store.State, listed []helpdesk.Agent) fsm.NoteHelpDesk {
	note := fsm.NoteHelpDesk{Connector: a.connector.ID, Listed: true, Agents: toDeskAgents(listed)}
	if len(listed) == 0 {
		known, _ := view.HelpDesks.Get(a.connector.Handle)
		note.Agents = known.Agents
	}
	if !view.Has(feature.TicketHolders) {
		for i := range note.Agents {
			if note.Agents[i].Agent != "" { // until the upgrade is finished, only an address can match
				agent, _ := view.Agents.ByID(note.Agents[i].Agent)
				note.Agents[i].Agent, note.Agents[i].Email = "", agent.Email
			}
		}
		return note
	}
	writes := a.connector.AssignmentSyncMode() == store.AssignmentsWrite
	note.ChecksAccounts = writes && view.Has(feature.TicketAccounts)
	var rejected map[store.AgentHandle]int
	if a.poller != nil { // elsewhere, a rejection may concern only one group
		note.Replies, rejected = a.judgeReplies(view), countRejections(view, a.connector.Handle)
	}
	needsAccounts := a.poller != nil || note.ChecksAccounts
	if len(note.Agents) == 0 || !writes || !needsAccounts {
		return note
	}
	desk := store.HelpDesk{Agents: note.Agents}
	for agent := range view.Agents.AscendByID("") {
		user, hasAccount := desk.AccountOfAgent(agent)
		answersElsewhere := agent.Kind == store.Bot && a.poller == nil
		isRejected := rejected[agent.Handle] >= maxRejections && !a.poller.system.ShowsAccess(user.ID)
		if !hasAccount && !answersElsewhere || isRejected {
			note.WithoutAccount = append(note.WithoutAccount, agent.Handle)
		}
	}
	slices.Sort(note.WithoutAccount)
	return note
}

// addRosters adds who can see each of Chatwoot's inboxes and teams. If that cannot be read, the previous rosters still apply.
func (a *account) addRosters(ctx context.Context, view *store.State, note *fsm.NoteHelpDesk) *provider.Failure {
	chatwoot, hasRosters := a.desk.(helpdesk.Chatwoot)
	if !hasRosters || !note.ChecksAccounts {
		return nil
	}
	rosters, err := chatwoot.Rosters(ctx, view, a.connector, note.Agents, fsm.MaxDeskRosters)
	f, failed := errors.AsType[*provider.Failure](err)
	if failed {
		known, _ := view.HelpDesks.Get(a.connector.Handle)
		rosters = known.Rosters
	}
	note.Rosters = rosters
	return f
}

// canUsePreviousUsers reports whether only a ticket system's list of users keeps failing, which need not stop assignments.
func (a *account) canUsePreviousUsers(ctx context.Context, view *store.State, f *provider.Failure) bool {
	known, _ := view.HelpDesks.Get(a.connector.Handle)
	_, isReported := view.FailedItems.ByID(a.connector.Handle, usersItem)
	isRepeated := isReported || known.Reason != ""
	if a.poller == nil || len(known.Agents) == 0 || !isRepeated || f.Reason == provider.Unauthorized || f.Reason == provider.RateLimited {
		return false
	}
	_, _, err := a.poller.system.ReadOpenPage(ctx, "")
	return err == nil
}

// sampleTickets visits those of a connector's newest tickets that have or had an agent, newest first.
func sampleTickets(view *store.State, connector store.ConnectorHandle, visit func(store.DeskSync, *store.Conversation)) {
	read := 0
	for sync := range view.DeskSyncs.NewestOfConnector(connector) {
		if row := view.Conversations.Find(sync.Conversation); row != nil && (row.Assignment.Assignee != 0 || sync.FirstAssignee != 0) {
			visit(sync, row)
		}
		read++
		if read == sampledTickets {
			return
		}
	}
}

// countRejections returns how many of each agent's newest tickets the system refuses to give them, as it does for a listed user
// without access to the project. Those tickets are retried, which shows when that ends. If it refuses everyone, no account is at fault.
func countRejections(view *store.State, connector store.ConnectorHandle) map[store.AgentHandle]int {
	rejected, hasAccepted := map[store.AgentHandle]int{}, map[store.AgentHandle]bool{}
	acceptsSomeone := false
	sampleTickets(view, connector, func(sync store.DeskSync, row *store.Conversation) {
		switch agent := row.CurrentAssignee(); {
		case agent == 0 || hasAccepted[agent]:
		case sync.Agent == agent:
			hasAccepted[agent] = true
			acceptsSomeone = acceptsSomeone || rejected[agent] == 0
		case sync.Reason == string(provider.Rejected) && row.Status != store.StatusClosed:
			rejected[agent]++
		}
	})
	if !acceptsSomeone {
		return nil
	}
	return rejected
}

// judgeReplies returns how Rondo will learn of the replies to a new ticket.
func (a *account) judgeReplies(view *store.State) store.TicketReplies {
	switch setting := a.connector.Setting(helpdesk.RepliesSetting); {
	case setting == helpdesk.RepliesUnseen:
		return store.RepliesUnseen
	case a.poller.system.ReportsReplies():
		return store.RepliesReported
	case setting == helpdesk.RepliesMarked, marksReplies(view, a.connector.Handle):
		return store.RepliesMarked
	default:
		return store.RepliesUnseen
	}
}

func marksReplies(view *store.State, connector store.ConnectorHandle) bool {
	sampled, marks, isHabit := 0, 0, false
	sampleTickets(view, connector, func(sync store.DeskSync, row *store.Conversation) {
		link, _ := view.Links.ByRemoteID(connector, sync.Remote)
		if row.Messages.OutboundMs == row.OpenedMs || link.RepliedMs != 0 { // the import or the system has set the reply
			return
		}
		sampled++
		if row.Messages.HasPersonWritten() {
			marks++
			isHabit = isHabit || !row.HasUnseenTicketReplies()
		}
	})
	return (isHabit || marks >= minNewMarks) && marks*minMarkShare >= sampled
}

// repliesOf returns how Rondo learns of the replies in one conversation. A team that starts to mark its replies owes none
// for the tickets that it has answered before.
func repliesOf(desk store.HelpDesk, row *store.Conversation, details helpdesk.TicketDetails) store.TicketReplies {
	if desk.Replies == store.RepliesMarked && row.HasUnseenTicketReplies() || desk.Replies == store.RepliesReported && details.HasNoCustomer {
		return store.RepliesUnseen
	}
	return desk.Replies
}

package desksync

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors/helpdesk"
	"github.com/rondohq/rondo/httpapi/connectors/provider"
	"github.com/rondohq/rondo/httpapi/connectors/retry"
	"github.com/rondohq/rondo/httpapi/leaderloop"
)

// Reasons why a conversation is out of sync although no request failed.
const (
	NoDeskAccount   = "no_account_there"
	NoMatchingAgent = "no_agent_here"
	ChangeRejected  = "not_taken" // Rondo rejected a change made at the help desk
	MessageUnsure   = string(provider.MessageUnsure)
	Dismissed       = "dismissed" // an operator has ended the retries
)

// errStaleUsers postpones a sync until the users have been listed again.
var errStaleUsers = errors.New("the list of users predates the change")

// A conversationSync syncs one conversation.
type conversationSync struct {
	*Syncer
	*account
	store.DeskSync
	view         *store.State
	conversation store.Conversation
	agent        store.Agent // the assignee in Rondo; zero if unassigned
	team         store.HelpDesk
	written      string // the assignee that this sync has or may have written, as in UnconfirmedAssignee
}

// syncConversation syncs a conversation and sends the assignment message if one is due. With again
// set, it retries a failure although no sync is due.
func (s *Syncer) syncConversation(ctx context.Context, a *account, m store.DeskSync, again bool) {
	v := conversationSync{Syncer: s, account: a, DeskSync: m}
	item := retry.Item{ID: ticketItem(m.Remote)}
	if !v.load() {
		a.items.RecordSuccess(ctx, item.ID)
		return
	}
	if v.DueMs == 0 && !again {
		return // the previous run already synced it
	}
	item.Conversation = v.conversation.ID
	note := fsm.NoteMirror{Connector: a.connector.ID, Conversation: v.conversation.ID, RequestSeq: v.RequestSeq}
	err := v.syncAssignee(ctx, &note)
	isInterrupted := !leaderloop.AwaitQuorumContact(ctx, s.Cluster)
	ctx = leaderloop.OutlastLeadership(ctx) // a message that is cancelled cannot be sent again
	if isInterrupted {
		v.noteInterruptedWrite(ctx)
		return
	}
	if err == nil && note.RemoteKnown || v.isMessageExpired() && !errors.Is(err, errStaleUsers) {
		err = cmp.Or(err, v.sendAssignmentMessage(ctx, &note))
	}
	if ctx.Err() != nil || errors.Is(err, errStaleUsers) {
		return // remains due, also for the next leader
	}
	f, failed := errors.AsType[*provider.Failure](err)
	if f.AffectsConnector() {
		s.recordDeskFailure(ctx, a, string(f.Reason), f.Error(), f.RetryAfter)
		if !f.Uncertain && note.NotedMessage == (fsm.NotedMessage{}) {
			return // remains due
		}
	}
	if failed {
		note.Reason, note.Detail, note.Retryable = string(f.Reason), f.Error(), v.DueMs != 0 && v.Attempts < maxQuickRetries
		a.items.RecordFailure(ctx, item, asRetryable(f), time.Now())
	} else if note.Reason == NoDeskAccount && v.agent.Kind != store.Bot {
		unlisted := &provider.Failure{Reason: provider.NotFound, Recovery: provider.NeedsOperator, Detail: note.Detail}
		a.items.RecordFailure(ctx, item, unlisted, time.Now())
	} else {
		a.resetBackoff()
		a.items.RecordSuccess(ctx, item.ID)
	}
	note.Detail = store.SanitizeText(note.Detail, store.MaxAttributeRunes)
	if unchanged := (fsm.NoteMirror{Connector: note.Connector, Conversation: note.Conversation, RequestSeq: v.RequestSeq, Reason: v.Reason, Detail: v.Detail}); v.DueMs != 0 || note != unchanged {
		_, _ = s.propose(ctx, note, principal)
	}
}

// noteInterruptedWrite keeps the next leader from mistaking this sync's write for a person's change. The note names no
// request, so the sync stays due, and it counts no attempt.
func (v *conversationSync) noteInterruptedWrite(ctx context.Context) {
	if v.written == "" {
		return
	}
	note := fsm.NoteMirror{
		Connector: v.connector.ID, Conversation: v.conversation.ID, UnconfirmedAssignee: v.written, Reason: v.Reason, Detail: v.Detail,
	}
	_, _ = v.propose(ctx, note, principal)
}

// load reads the conversation's current state. It returns false if the ticket no longer belongs
// to that conversation.
func (v *conversationSync) load() bool {
	view := v.Cluster.Latest()
	m, linked := view.DeskSyncByRemoteID(v.Connector, v.Remote)
	if !linked || m.Conversation != v.Conversation || m.Remote != v.Remote {
		return false
	}
	v.view, v.DeskSync, v.agent = view, m, store.Agent{}
	v.conversation, _ = view.Conversations.Get(m.Conversation)
	v.team, _ = view.HelpDesks.Get(m.Connector)
	if v.conversation.Assignment.State == store.StateAssigned {
		v.agent, _ = view.Agents.Get(v.conversation.Assignment.Assignee)
	}
	return true
}

// assigneeDeskAccount returns the help desk account of the conversation's assignee. An unassigned
// conversation has the zero account.
func (v conversationSync) assigneeDeskAccount() (wanted store.DeskAgent, hasAccount bool) {
	if v.agent.Handle == 0 {
		return wanted, true
	}
	return v.team.AccountOfAgent(v.agent)
}

// syncAssignee reads the ticket and updates one side if they differ. It stores the result in note.
func (v *conversationSync) syncAssignee(ctx context.Context, note *fsm.NoteMirror) error {
	if !v.view.Has(feature.HelpDeskTickets) {
		return v.legacySyncAssignee(ctx, note)
	}
	if v.conversation.Messages.IsTicketMissing {
		return nil // it is synced when it is found
	}
	ticket, err := v.fetchTicket(ctx, v.Remote)
	if err != nil {
		v.suspectRemoval(err)
		return err
	}
	if !v.load() || v.conversation.Messages.IsTicketMissing { // the read took time
		return nil
	}
	plan := v.planTicket(v.view, v.account, ticket)
	if plan.dependsOnUsers() && !v.requireUsersSince(note.RequestSeq) {
		return errStaleUsers
	}
	if plan.changesConversation() {
		if !v.followTicket(ctx, note, ticket, plan.command) {
			return nil
		}
		plan = v.planTicket(v.view, v.account, ticket)
	}
	if inbox := plan.findUnlistedInbox(); inbox != "" && !v.requireMembersOf(inbox, note.RequestSeq) {
		return errStaleUsers
	}
	switch plan.rule.action {
	case leave:
	case adopt, hold, requeue, handBack: // this node's view lacks the command that followed it
		note.Retryable = !plan.facts.has(closedHere)
	case confirm:
		v.noteInSync(note, ticket.Assignee)
		if plan.facts.has(withOutsider) && !plan.facts.has(isCompared) && !plan.isPolled {
			note.Reason, note.Detail = NoMatchingAgent, v.describeUnknownAssignee(ticket.Assignee)
		}
	case passToColleague:
		if err = v.assignIfOwn(ctx, note, ticket, ticket.Details().Colleague); err == nil && !note.Retryable {
			return v.syncAssignee(ctx, note) // which follows the colleague
		}
	case write:
		err = v.writeAssignee(ctx, note, ticket)
		if note.Reason == NoDeskAccount && plan.isPolled {
			note.Agent = plan.agent.ID
			note.Detail = fmt.Sprintf("agent %s has no usable account in the ticket system, or no access to the project", v.agent.ID)
		}
	}
	return err
}

// followTicket applies what has changed at the help desk. If it returns false, note is complete.
func (v *conversationSync) followTicket(ctx context.Context, note *fsm.NoteMirror, ticket helpdesk.Conversation, c fsm.FollowTicket) bool {
	rejection, done := v.propose(ctx, c, v.actor())
	if done && c.Attributes == nil { // it has left only_inboxes
		v.wakeWaitingConnectors(v.account)
	}
	v.closeOrphans(ctx, v.account, ticket)
	if done && v.load() {
		return true
	}
	note.Retryable = true
	if rejection != nil {
		note.Reason, note.Detail = ChangeRejected, rejection.Detail
	}
	return false
}

func (v *conversationSync) noteInSync(note *fsm.NoteMirror, deskAssignee string) {
	note.RemoteKnown, note.RemoteAgent, note.Agent = true, deskAssignee, v.agent.ID
}

// writeAssignee gives the ticket to the conversation's assignee.
func (v *conversationSync) writeAssignee(ctx context.Context, note *fsm.NoteMirror, ticket helpdesk.Conversation) error {
	wanted, hasAccount := v.assigneeDeskAccount()
	if !hasAccount {
		v.noteInSync(note, ticket.Assignee)
		note.Reason = NoDeskAccount
		note.Detail = fmt.Sprintf("agent %s has no help desk account with the email address %s", v.agent.ID, cmp.Or(v.agent.Email, "(none)"))
		return nil
	}
	err := v.assignIfOwn(ctx, note, ticket, wanted.ID)
	f, failed := errors.AsType[*provider.Failure](err)
	switch {
	case !failed && !note.Retryable:
		v.written = cmp.Or(wanted.ID, triedUnassign)
		v.noteInSync(note, wanted.ID)
	case !failed:
	case f.Uncertain:
		v.written = cmp.Or(wanted.ID, triedUnassign)
		note.UnconfirmedAssignee = v.written
	case f.Reason == provider.Rejected && v.agent.Handle != 0 && v.poller != nil && !v.poller.system.ShowsAccess(wanted.ID):
		f.Detail += fmt.Sprintf("; if that concerns agent %s, correct their account or access, or requeue the conversation", v.agent.ID)
	}
	mayConcernAccount := v.poller != nil || failed && (f.Reason == provider.Rejected || f.Reason == provider.NotFound)
	if mayConcernAccount && failed == (v.Reason == "") { // the first failure, or the first success after one
		v.suspectAccounts()
	}
	return err
}

// assignIfOwn asks for a retry instead if the ticket may have left the connector.
func (v *conversationSync) assignIfOwn(ctx context.Context, note *fsm.NoteMirror, ticket helpdesk.Conversation, account string) error {
	if isOwn, err := v.confirmOwnTicket(ctx, v.account, ticket); !isOwn {
		note.Retryable = true
		return err
	}
	return v.desk.Assign(ctx, ticket, account)
}

// triedUnassign is store.DeskSync.Tried after an attempt to unassign. No help desk has an agent 0.
const triedUnassign = "0"

func (v conversationSync) describeUnknownAssignee(deskAssignee string) string {
	colleague, _ := v.team.AgentByID(deskAssignee)
	return fmt.Sprintf("help desk agent %s matches no Rondo agent with the email address %s", deskAssignee, cmp.Or(colleague.Email, "(none)"))
}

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
	"github.com/rondohq/rondo/httpapi/connectors/provider"
	"github.com/rondohq/rondo/httpapi/connectors/retry"
)

// Reasons why a conversation is out of sync although no request failed.
const (
	NoDeskAccount   = "no_account_there"
	NoMatchingAgent = "no_agent_here"
	ChangeRejected  = "not_taken" // Rondo rejected a change made at the help desk
	MessageUnsure   = string(provider.MessageUnsure)
	Dismissed       = "dismissed" // an operator has ended the retries
)

// A conversationSync syncs one conversation.
type conversationSync struct {
	*Syncer
	*account
	store.DeskSync
	view         *store.State
	conversation store.Conversation
	agent        store.Agent // the assignee in Rondo; zero if unassigned
	team         store.HelpDesk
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
	if err == nil && note.RemoteKnown || v.isMessageExpired() {
		err = cmp.Or(err, v.sendAssignmentMessage(ctx, &note))
	}
	if ctx.Err() != nil {
		return // this node is stopping; the next leader retries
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
	} else if note.Reason == NoDeskAccount && a.connector.PollsTickets() { // such a list may omit users who lack access
		note.Detail += ", or no access to the project"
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

// agentFor returns the agent who has the help desk account there.
func (v conversationSync) agentFor(deskAssignee string) (store.Agent, bool) {
	colleague, _ := v.team.AgentByID(deskAssignee)
	return v.view.Agents.ByEmail(colleague.Email)
}

// syncAssignee reads the ticket and updates one side if they differ. It stores the result in note.
func (v *conversationSync) syncAssignee(ctx context.Context, note *fsm.NoteMirror) error {
	if v.followsHolders(v.view) {
		return v.syncPolledTicket(ctx, note)
	}
	read, tickets := v.desk.Conversation, v.view.Has(feature.HelpDeskTickets)
	if tickets {
		read = v.fetchTicket
	}
	seen, err := read(ctx, v.Remote)
	if err != nil || tickets && !v.applyTicketChanges(ctx, note, seen) {
		return err //nolint:wrapcheck // a Failure says all
	}
	seen.ID = v.Remote
	deskAssignee := seen.Assignee
	wanted, hasAccount := v.assigneeDeskAccount()
	_, known := v.agentFor(deskAssignee)
	equal := func() { note.RemoteKnown, note.RemoteAgent, note.Agent = true, deskAssignee, v.agent.ID }
	switch {
	case v.connector.AssignmentSyncMode() == store.AssignmentsCompare, hasAccount && deskAssignee == wanted.ID:
		equal()
		return nil
	case tickets && v.deskAssigneeWins(deskAssignee, false):
		note.Retryable = v.conversation.Status != store.StatusClosed // this node's view lacks the command that followed it
		return nil
	case tickets && deskAssignee != "" && !known && v.agent.Handle == 0 && v.Agent == 0:
		equal()
		note.Reason, note.Detail = NoMatchingAgent, v.describeUnknownAssignee(deskAssignee)
		return nil
	case !tickets && v.wasChangedAtDesk(deskAssignee):
		return v.legacyApplyDeskAssignee(ctx, note, deskAssignee)
	case !hasAccount:
		equal()
		note.Reason, note.Detail = NoDeskAccount, fmt.Sprintf("agent %s has no help desk account with the email address %s", v.agent.ID, cmp.Or(v.agent.Email, "(none)"))
		return nil
	}
	if err := v.desk.Assign(ctx, seen, wanted.ID); err != nil {
		var f *provider.Failure
		if errors.As(err, &f) && f.Uncertain {
			note.UnconfirmedAssignee = cmp.Or(wanted.ID, triedUnassign)
		}
		return err //nolint:wrapcheck // a Failure says all
	}
	deskAssignee = wanted.ID
	equal()
	return nil
}

// triedUnassign is store.DeskSync.Tried after an attempt to unassign. No help desk has an agent 0.
const triedUnassign = "0"

// wasChangedAtDesk reports whether a person changed the assignee at the help desk. On the first sync
// this is unknown, and below feature.HelpDeskTickets Rondo wins if it has an assignee.
func (v conversationSync) wasChangedAtDesk(deskAssignee string) bool {
	if !v.RemoteKnown {
		return v.agent.Handle == 0 && deskAssignee != ""
	}
	return deskAssignee != v.RemoteAssignee && cmp.Or(deskAssignee, triedUnassign) != v.UnconfirmedAssignee
}

func (v conversationSync) describeUnknownAssignee(deskAssignee string) string {
	colleague, _ := v.team.AgentByID(deskAssignee)
	return fmt.Sprintf("help desk agent %s matches no Rondo agent with the email address %s", deskAssignee, cmp.Or(colleague.Email, "(none)"))
}

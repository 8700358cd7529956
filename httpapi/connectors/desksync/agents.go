package desksync

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors/helpdesk"
	"github.com/rondohq/rondo/httpapi/connectors/provider"
)

// listAgents refreshes the list of a help desk's agents. As the first request, it also tests
// connectivity.
func (s *Syncer) listAgents(ctx context.Context, a *account) (done bool) {
	if a.err != nil {
		s.recordDeskFailure(ctx, a, "set_up", a.err.Error(), 0)
		return false
	}
	beganSeq, beganAt := s.Cluster.Latest().Seq, time.Now()
	listed, err := a.desk.Agents(ctx)
	f, failed := errors.AsType[*provider.Failure](err)
	if failed && f.Scope != provider.ScopeMethod && !a.canUsePreviousUsers(ctx, s.Cluster.Latest(), f) {
		s.recordDeskFailure(ctx, a, string(f.Reason), f.Error(), f.RetryAfter)
		return false
	}
	known, _ := s.Cluster.Latest().HelpDesks.Get(a.connector.Handle)
	note := a.noteUsers(s.Cluster.Latest(), listed)
	problem := a.addRosters(ctx, s.Cluster.Latest(), &note)
	changesRouting := known.Replies != note.Replies || known.ChecksAccounts != note.ChecksAccounts ||
		!slices.Equal(known.WithoutAccount, note.WithoutAccount) || !slices.EqualFunc(known.Rosters, note.Rosters, store.DeskRoster.Equal)
	if known.AgentsFetchedMs == 0 || known.Reason != "" || !slices.Equal(known.Agents, note.Agents) || changesRouting {
		if _, done := s.propose(ctx, note, principal); !done {
			return false // retried on the next pass
		}
	}
	if len(listed) == 0 && len(note.Agents) > 0 {
		const detail = "the list of users has become empty, so the previous one still applies; check that api_token is valid"
		problem = &provider.Failure{Reason: provider.Unreadable, Recovery: provider.NeedsOperator, Detail: detail}
	}
	if a.poller == nil {
		a.recordRequestResult(ctx, statusesItem, f)
		f = nil
	} else if changesRouting {
		a.requestSweep(0)
	}
	a.recordRequestResult(ctx, usersItem, cmp.Or(f, problem))
	s.syncAvailabilities(ctx, a, listed)
	a.resetBackoff()
	a.learnZendeskAccountID(s.Cluster.Latest())
	a.mu.Lock()
	adopted, recovered := a.adopted, a.agentsListedAt.IsZero()
	a.agentsListedAt, a.usersSeq, a.adopted = time.Now(), max(a.usersSeq, beganSeq), true
	if !a.suspectedAt.After(beganAt) {
		a.suspectedAt = time.Time{}
	}
	a.mu.Unlock()
	a.queueFailedTickets(s.Cluster.Latest(), recovered, slices.DeleteFunc(slices.Clone(note.WithoutAccount), known.SkipsAgent)...)
	mayHaveUnmarkedTickets := !adopted || !known.ChecksAccounts
	if note.ChecksAccounts && a.poller == nil && mayHaveUnmarkedTickets {
		s.markOlderTickets(ctx, a)
	}
	if !adopted {
		s.queueUnsyncedConversations(ctx, a)
	}
	return true
}

// markOlderTickets makes routing check accounts for the assigned tickets that predate that check. Any report of a ticket does so.
func (s *Syncer) markOlderTickets(ctx context.Context, a *account) {
	view := s.Cluster.Latest()
	for link := range view.Links.OfConnector(a.connector.Handle) {
		_, row, own := fsm.FindTicket(view, link.Connector, link.Remote)
		if !own || row.NeedsAccount() || row.Status == store.StatusClosed || row.CurrentAssignee() == 0 {
			continue
		}
		report := s.planTicket(view, a, helpdesk.Conversation{ID: link.Remote}).identifyTicket()
		if rejection, done := s.propose(ctx, fsm.FollowTicket{Ticket: report, FromAPI: true}, a.actor()); !done && rejection == nil {
			return // the next leader continues
		}
	}
}

func toDeskAgents(listed []helpdesk.Agent) []store.DeskAgent {
	list := make([]store.DeskAgent, 0, len(listed))
	for _, t := range listed[:min(len(listed), fsm.MaxDeskAgents)] {
		list = append(list, store.DeskAgent{
			ID:    t.ID,
			Name:  store.SanitizeText(t.Name, store.MaxNameRunes),
			Email: store.SanitizeText(t.Email, store.MaxAddressBytes/4),
			Agent: t.Agent,
		})
	}
	slices.SortFunc(list, func(a, b store.DeskAgent) int { return strings.Compare(a.ID, b.ID) })
	return list
}

// queueUnsyncedConversations queues the open conversations that were linked before the connector had API access, or
// that compare mode has left with different assignees.
func (s *Syncer) queueUnsyncedConversations(ctx context.Context, a *account) {
	view := s.Cluster.Latest()
	for link := range view.Links.OfConnector(a.connector.Handle) {
		row, _ := view.Conversations.Get(link.Conversation)
		m, known := view.DeskSyncByRemoteID(link.Connector, link.Remote)
		if row.Status == store.StatusClosed || known && !hasUnexplainedMismatch(view, a.connector, m, row) {
			continue
		}
		command := fsm.LookAtDesk{Connector: a.connector.ID, Remote: link.Remote}
		if known && m.RemoteAssignee == "" {
			command.Assignee = triedUnassign // the command ignores the assignee that it already knows
		}
		rejection, done := s.propose(ctx, command, principal)
		if !done && rejection == nil {
			return // no leader; the next event for each conversation queues it
		}
	}
}

// hasUnexplainedMismatch reports whether a connector that writes assignments has a conversation
// whose assignee is not the ticket's, with no sync due and no failure to explain it.
func hasUnexplainedMismatch(view *store.State, c store.Connector, m store.DeskSync, row store.Conversation) bool {
	if !view.Has(feature.HelpDeskTickets) || c.AssignmentSyncMode() != store.AssignmentsWrite || !m.RemoteKnown || m.DueMs != 0 || m.Reason != "" {
		return false
	}
	desk, _ := view.HelpDesks.Get(c.Handle)
	if row.Assignment.State != store.StateAssigned {
		return m.RemoteAssignee != "" && !m.IsExternal && row.Assignment.State != store.StateHeld
	}
	agent, _ := view.Agents.Get(row.Assignment.Assignee)
	wanted, hasAccount := desk.AccountOfAgent(agent)
	return hasAccount && wanted.ID != m.RemoteAssignee
}

// syncAvailabilities applies agents' status changes at a help desk, in case the webhook was
// lost. Chatwoot is excluded, because it marks an agent offline as soon as they close the
// window.
func (s *Syncer) syncAvailabilities(ctx context.Context, a *account, listed []helpdesk.Agent) {
	if a.connector.Kind == "chatwoot" {
		return
	}
	view := s.Cluster.Latest()
	desk, _ := view.HelpDesks.Get(a.connector.Handle)
	for _, deskAgent := range listed {
		before := desk.LastKnownStatus(deskAgent.ID)
		loggedOut := a.connector.Kind == "intercom" && before == helpdesk.Unavailable && deskAgent.Availability == helpdesk.Available // Intercom's list does not show who is signed in
		agent, known := view.Agents.ByEmail(deskAgent.Email)
		if !known || deskAgent.Availability == "" || deskAgent.Availability == before || loggedOut {
			continue
		}
		_, _ = s.propose(ctx, fsm.FollowAvailability{ // if rejected, retried with the next listing
			Connector: a.connector.ID, RemoteAgent: deskAgent.ID, Agent: agent.ID, Status: deskAgent.Availability, Polled: true,
		}, "connector:"+string(a.connector.ID))
	}
}

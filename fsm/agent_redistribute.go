package fsm

import (
	"cmp"
	"iter"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
)

// RedistributeAgent gives an agent's accounts and contacts to a colleague, or shares them evenly among a team,
// without using turns. Each of the agent's conversations then goes to its contact's owner if the
// owner is available and within their limits, and is requeued otherwise. The agent may already have
// been deleted. Set exactly one of `to_agent` and `to_team`.
type RedistributeAgent struct {
	// The id of the agent whose work is redistributed.
	Agent store.AgentID `json:"agent" cbor:"1,keyasint"`
	// The id of the agent who gets all the contacts.
	ToAgent store.AgentID `json:"to_agent" cbor:"2,keyasint,omitempty"`
	// The id of the team whose members share the contacts, whatever their presence. Bots and agents
	// who are suspended or not onboarded get none.
	ToTeam store.TeamID `json:"to_team" cbor:"3,keyasint,omitempty"`
	// What happens to the agent's conversations: `requeue` (the default) reassigns them, and `keep`
	// leaves them assigned.
	Conversations string `json:"conversations" cbor:"4,keyasint,omitempty"`
}

// Validate implements Command.
func (c RedistributeAgent) Validate() error {
	var check store.Validator
	check.CheckID("/agent", string(c.Agent))
	if c.ToAgent == "" && c.ToTeam == "" {
		check.Add("/to_team", "required", "specify who gets the contacts: to_team or to_agent")
	}
	c.checkOptions(&check)
	return check.Err()
}

func (c RedistributeAgent) checkOptions(check *store.Validator) {
	check.CheckOneOf("/conversations", c.Conversations, toRequeue, toKeep)
	switch {
	case c.ToAgent != "" && c.ToTeam != "":
		check.Add("/to_team", "ambiguous", "specify only one of to_team and to_agent")
	case c.ToTeam != "":
		check.CheckID("/to_team", string(c.ToTeam))
	case c.ToAgent != "":
		check.CheckID("/to_agent", string(c.ToAgent))
	}
}

func (c RedistributeAgent) target(s *store.State) Target {
	row, ok := s.Agents.ByIDIncludingRemoved(c.Agent)
	return Target{store.ResourceAgent.String(), string(c.Agent), ok, row.Revision, false}
}

func (RedistributeAgent) isAllowed(*Tx, store.Agent) bool { return false }

func (c RedistributeAgent) apply(tx *Tx) (store.Result, error) {
	agent, ok := tx.Agents.ByIDIncludingRemoved(c.Agent)
	if !ok {
		return store.Result{}, store.Reject(store.NotFound, "there is no agent %q", c.Agent)
	}
	to, err := c.resolveSuccessors(tx.State, agent.Handle)
	if err != nil {
		return store.Result{}, err
	}
	tx.startRedistribution(to, agent.Handle)
	return store.Result{Subject: store.ResourceRef{Kind: store.ResourceAgent, Handle: uint64(agent.Handle)}}, nil
}

// resolveSuccessors looks up the successors of the departing agent, and rejects the command if none
// can own contacts.
func (c RedistributeAgent) resolveSuccessors(s *store.State, departing store.AgentHandle) (store.Redistribution, error) {
	agent, isAgent := s.Agents.ByID(c.ToAgent)
	team, isTeam := s.Teams.ByID(c.ToTeam)
	to := store.Redistribution{Agent: agent.Handle, Team: team.Handle, Keep: c.Conversations == toKeep}
	var check store.Validator
	switch {
	case c.ToAgent != "" && !isAgent:
		return to, store.RejectUnknownReference("/to_agent", "agent", string(c.ToAgent))
	case c.ToTeam != "" && !isTeam:
		return to, store.RejectUnknownReference("/to_team", "team", string(c.ToTeam))
	case to.NextSuccessor(s, departing) != 0:
	case isTeam:
		check.Add("/to_team", "no_successor", "team %q has no other onboarded member who is not a bot; add one, or choose another team", team.ID)
	default:
		check.Add("/to_agent", "no_successor", "agent %q cannot take over; choose another agent who is onboarded and is not a bot", agent.ID)
	}
	return to, check.Err()
}

// startRedistribution starts the redistribution of the departing agent's work, replacing one that
// is under way.
func (tx *Tx) startRedistribution(to store.Redistribution, departing store.AgentHandle) {
	tx.emit(store.Record{Event: store.AgentRedistributed, Agent: departing, Team: to.Team}, nil)
	tx.startJob(store.Job{Kind: store.JobRedistribute, Agent: departing, Trigger: store.AgentRedistributed, Redistribution: to})
}

// stepRedistributeJob runs one step of JobRedistribute. Accounts and contacts go first, so that
// each conversation finds its new owner. If every successor has left in the meantime, the remaining
// accounts and contacts stay.
func (tx *Tx) stepRedistributeJob(job store.Job) (more bool) {
	team, _ := tx.Teams.Get(job.Redistribution.Team)
	job.Redistribution.Last = cmp.Or(team.LastSuccessor, job.Redistribution.Last)
	saved, ownsAccount := store.First(tx.Accounts.OwnedBy(job.Agent))
	handle, owns := store.First(ContactsOwnedBy(tx.State, job.Agent))
	if successor := job.Redistribution.NextSuccessor(tx.State, job.Agent); (owns || ownsAccount) && successor != 0 {
		if !tx.spendBudgetStep() {
			return false
		}
		contact, _ := tx.Contacts.Get(handle)
		if owner := job.Redistribution.AccountSuccessor(tx.State, &contact, job.Agent); owner != 0 && !ownsAccount {
			successor = owner
		} else {
			job.Redistribution.Last = successor
			tx.recordSuccessor(team, successor)
		}
		tx.Jobs.Put(job)
		tx.beginJobStep(job)
		if ownsAccount {
			account, _ := tx.Accounts.Get(saved)
			account.Owner = successor
			tx.putAccount(account, store.AccountChanged)
			return true
		}
		tx.replaceOwner(contact, successor)
		tx.closeWaitingLead(handle)
		return true
	}
	c, found := nextUnclosedOfAgent(tx.Conversations, job.Agent, job.Resume.Conversation())
	found = found && !job.Redistribution.Keep
	if !found && tx.Has(feature.SuccessorsGetWaiting) {
		tx.Timers.Put(store.Timer{DueMs: tx.NowMs, Kind: store.TimerOwner, Agent: job.Agent}) // reroutes what still waits for the agent
	}
	more = tx.advanceJob(job, store.JobPosition(c.Handle), found)
	if found && more && c.Assignment.SinceMs <= job.StartedMs {
		tx.assignToOwnerOrRequeue(job, c)
	}
	return more
}

func (tx *Tx) recordSuccessor(team store.Team, successor store.AgentHandle) {
	if team.Handle != 0 && tx.Has(feature.RedistributionContinues) {
		team.LastSuccessor = successor
		tx.Teams.Put(team)
	}
}

// assignToOwnerOrRequeue gives row to its contact's owner, or requeues it if the owner cannot take
// it now.
func (tx *Tx) assignToOwnerOrRequeue(c store.Job, row store.Conversation) {
	tx.beginJobStep(c)
	tx.subject = row.Handle
	owner, team := ownerFor(tx.State, &row), row.Assignment.Team
	direct := directAssignment{route: routeOwner, conversation: &row, team: team, agent: owner}
	succeeds := owner != 0 && owner != c.Agent && row.Status == store.StatusOpen && direct.failedChecks(tx.State)&^(checkPresence|checkLimits) == 0
	if succeeds && tx.Has(feature.RedistributedMoveOn) {
		deprioritizeAgent(tx.State, &row, row.Assignment.Assignee) // the owner may leave before their wrap-up time ends
	}
	switch {
	case succeeds && tx.yieldAndCheck(direct) == 0:
		tx.assignRoutedToOwner(&row, team, owner, store.ConversationAssigned)
	case succeeds && tx.holdForWrapUp(&row, store.Inbox{Team: team}, owner, store.ConversationUnassigned):
	default:
		tx.unassignFromRemovedAgent(&row)
	}
	tx.finishUnitOfWork()
	tx.runRules()
}

// ContactsOwnedBy yields the contacts that an agent owns, oldest first. A deleted agent keeps their contacts.
func ContactsOwnedBy(s *store.State, agent store.AgentHandle) iter.Seq[store.ContactHandle] {
	return func(yield func(store.ContactHandle) bool) {
		for key := range s.Contacts.Owners.From(store.OwnerKey{Owner: agent}) {
			if key.Owner != agent || !yield(key.Contact) {
				return
			}
		}
	}
}

// OwnsContacts reports whether an agent owns a contact.
func OwnsContacts(s *store.State, agent store.AgentHandle) bool {
	_, ok := store.First(ContactsOwnedBy(s, agent))
	return ok
}

// reservationsAwaitSuccessors reports whether the conversations that wait for a deleted agent must stay until
// the job has passed on their contacts. Otherwise they would be routed as if they had no owner.
func reservationsAwaitSuccessors(s *store.State, agent store.AgentHandle) bool {
	if s.Jobs.Len() == 0 || !s.Has(feature.SuccessorsGetWaiting) {
		return false
	}
	row, _ := s.Agents.Get(agent)
	return row.Removed && IsRedistributing(s, agent)
}

// IsRedistributing reports whether the agent's work is still being passed on.
func IsRedistributing(s *store.State, agent store.AgentHandle) bool {
	_, ok := s.Jobs.Get(store.JobKey{Kind: store.JobRedistribute, Agent: agent})
	return ok
}

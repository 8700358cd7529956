package fsm

import (
	"slices"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
)

// PutInboxAccess adds one agent to an inbox's access list, without overwriting concurrent
// changes to the list. If the list was empty, all other agents lose access, and the response has
// a warning.
type PutInboxAccess struct {
	// The id of the inbox.
	Inbox store.InboxID `json:"inbox" cbor:"1,keyasint"`
	// The id of the agent.
	Agent store.AgentID `json:"agent" cbor:"2,keyasint"`
}

// DeleteInboxAccess removes one agent from an inbox's access list, so that the agent is no
// longer picked for it. The agent's conversations in the inbox are kept or requeued, as
// `conversations` specifies.
type DeleteInboxAccess struct {
	// The id of the inbox.
	Inbox store.InboxID `json:"inbox" cbor:"1,keyasint"`
	// The id of the agent.
	Agent store.AgentID `json:"agent" cbor:"2,keyasint"`
	// What happens to the agent's open conversations in this inbox: `keep` (the default) or
	// `requeue`. It can also be given as a query parameter.
	Conversations string `json:"conversations" cbor:"3,keyasint,omitempty" since:"3" enum:"lost access"`
}

// PutInboxMember adds one agent to an inbox's member list: the agents that the rotation may
// pick.
type PutInboxMember struct {
	// The id of the inbox.
	Inbox store.InboxID `json:"inbox" cbor:"1,keyasint"`
	// The id of the agent.
	Agent store.AgentID `json:"agent" cbor:"2,keyasint"`
}

// DeleteInboxMember removes one agent from an inbox's member list.
type DeleteInboxMember struct {
	// The id of the inbox.
	Inbox store.InboxID `json:"inbox" cbor:"1,keyasint"`
	// The id of the agent.
	Agent store.AgentID `json:"agent" cbor:"2,keyasint"`
}

// Validate implements Command.
func (c PutInboxAccess) Validate() error { return checkInboxEntry(c.Inbox, c.Agent) }

// Validate implements Command.
func (c DeleteInboxAccess) Validate() error {
	var check store.Validator
	check.CheckID("/inbox", string(c.Inbox))
	check.CheckID("/agent", string(c.Agent))
	check.CheckOneOf("/conversations", c.Conversations, toRequeue, toKeep)
	return check.Err()
}

// withoutDefaults implements defaultsClearer.
func (c DeleteInboxAccess) withoutDefaults() Command {
	if c.Conversations == toKeep {
		c.Conversations = ""
	}
	return c
}

// Validate implements Command.
func (c PutInboxMember) Validate() error { return checkInboxEntry(c.Inbox, c.Agent) }

// Validate implements Command.
func (c DeleteInboxMember) Validate() error { return checkInboxEntry(c.Inbox, c.Agent) }

func (c PutInboxAccess) apply(tx *Tx) (store.Result, error) {
	return tx.putInboxListEntry(c.Inbox, c.Agent, store.ListAccess)
}

func (c DeleteInboxAccess) apply(tx *Tx) (store.Result, error) {
	result, err := tx.deleteInboxListEntry(c.Inbox, c.Agent, store.ListAccess)
	if err != nil || c.Conversations != toRequeue {
		return result, err
	}
	inbox, agent, _ := tx.findInboxAndAgent(c.Inbox, c.Agent)
	if !tx.State.AgentHasAccess(inbox, agent.Handle) { // the agent may still have access through a group
		tx.startJob(store.Job{Kind: store.JobRequeue, Agent: agent.Handle, Inbox: inbox.Handle, Trigger: store.InboxChanged})
	}
	return result, nil
}

func (c PutInboxMember) apply(tx *Tx) (store.Result, error) {
	return tx.putInboxListEntry(c.Inbox, c.Agent, store.ListMembers)
}

func (c DeleteInboxMember) apply(tx *Tx) (store.Result, error) {
	return tx.deleteInboxListEntry(c.Inbox, c.Agent, store.ListMembers)
}

func checkInboxEntry(inbox store.InboxID, agent store.AgentID) error {
	var check store.Validator
	check.CheckID("/inbox", string(inbox))
	check.CheckID("/agent", string(agent))
	return check.Err()
}

func (tx *Tx) putInboxListEntry(id store.InboxID, agentID store.AgentID, list store.InboxList) (store.Result, error) {
	inbox, agent, err := tx.findInboxAndAgent(id, agentID)
	if err != nil {
		return store.Result{}, err
	}
	row, result := inbox, store.Result{Subject: store.ResourceRef{Kind: store.ResourceInbox, Handle: uint64(inbox.Handle)}}
	entries := row.People.Roster(list)
	if !slices.Contains(*entries, store.RosterEntry{Agent: agent.Handle}) {
		if len(*entries) >= store.MaxMembers {
			return store.Result{}, store.Reject(store.ListFull, "the %s list of inbox %q already has the maximum of %d entries; use a group instead", list, inbox.ID, len(*entries))
		}
		*entries = append(slices.Clip(*entries), store.RosterEntry{Agent: agent.Handle})
		tx.putInbox(row, inbox)
		result.Created = true
	}
	team, _ := tx.Teams.Get(row.Team)
	result.Warnings = tx.inboxWarnings(row, team)
	if result.Created && len(*entries) == 1 {
		result.Warnings |= store.WarnListRestricted
	}
	return result, nil
}

func (tx *Tx) deleteInboxListEntry(id store.InboxID, agentID store.AgentID, list store.InboxList) (store.Result, error) {
	inbox, agent, err := tx.findInboxAndAgent(id, agentID)
	if err != nil {
		return store.Result{}, err
	}
	row := inbox
	entries := row.People.Roster(list)
	at := slices.Index(*entries, store.RosterEntry{Agent: agent.Handle})
	switch {
	case at < 0 && tx.State.IsOnInboxList(inbox.Handle, list, agent.Handle):
		return store.Result{}, store.Reject(store.NotFound, "agent %q is in the %s list of inbox %q only through a group; remove the agent from the group", agent.ID, list, inbox.ID)
	case at < 0:
		return store.Result{}, store.Reject(store.NotFound, "agent %q is not in the %s list of inbox %q", agent.ID, list, inbox.ID)
	case len(*entries) == 1:
		return store.Result{}, store.Reject(store.LastEntry,
			"agent %q is the last entry in the %s list of inbox %q, and an empty list means no restriction; to lift the "+
				"restriction, update the inbox with an empty list", agent.ID, list, inbox.ID)
	}
	*entries = slices.Delete(slices.Clone(*entries), at, at+1)
	tx.putInbox(row, inbox)
	team, _ := tx.Teams.Get(row.Team)
	return store.Result{Subject: store.ResourceRef{Kind: store.ResourceInbox, Handle: uint64(row.Handle)}, Warnings: tx.inboxWarnings(row, team)}, nil
}

func (tx *Tx) findInboxAndAgent(inbox store.InboxID, agent store.AgentID) (store.Inbox, store.Agent, error) {
	i, ok := tx.Inboxes.ByID(inbox)
	if !ok {
		return i, store.Agent{}, store.Reject(store.NotFound, "there is no inbox %q", inbox)
	}
	a, ok := tx.Agents.ByID(agent)
	if !ok {
		return i, a, store.Reject(store.NotFound, "there is no agent %q", agent)
	}
	return i, a, nil
}

// resolveInboxRoster is resolveRoster for a list that can have kept a deleted agent as its last entry. That entry
// stays until the list has another, because an empty list would allow everyone. For the same reason, an empty list
// takes such an entry from a request whose agents have all been deleted.
func resolveInboxRoster(s *store.State, check *store.Validator, pointer string, entries []RosterEntry, stored store.Roster) store.Roster {
	mayBeCurrent := func(entry RosterEntry) bool {
		agent, _ := s.Agents.ByIDIncludingRemoved(entry.Agent)
		return !agent.Removed
	}
	haveAllLeft := len(entries) > 0 && !slices.ContainsFunc(entries, mayBeCurrent)
	if haveAllLeft && len(stored) == 0 && s.Has(feature.ListsOfLeaversClose) {
		agent, _ := s.Agents.ByIDIncludingRemoved(entries[0].Agent)
		return store.Roster{{Agent: agent.Handle}}
	}
	var kept, others store.Roster
	for i, entry := range entries {
		agent, _ := s.Agents.ByIDIncludingRemoved(entry.Agent)
		resolved := store.RosterEntry{Agent: agent.Handle}
		if agent.Removed && slices.Contains(stored, resolved) && s.Has(feature.DeletedLastEntry) {
			kept = append(kept, resolved)
		} else {
			others = append(others, resolveRosterEntry(s, check, pointer, i, entry))
		}
	}
	if len(others) == 0 {
		return kept
	}
	return others
}

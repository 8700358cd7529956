package fsm

import "iter"

// RedistributeAgent gives an agent's accounts and contacts to a colleague, or shares them evenly among a team,
// without using turns. Each of the agent's conversations then goes to its contact's owner if the
// owner is available and within their limits, and is requeued otherwise. The agent may already have
// been deleted. Set exactly one of `to_agent` and `to_team`.
type RedistributeAgent struct {
	// The id of the agent whose work is redistributed.
	Agent AgentID `json:"agent" cbor:"1,keyasint"`
	// The id of the agent who gets all the contacts.
	ToAgent AgentID `json:"to_agent" cbor:"2,keyasint,omitempty"`
	// The id of the team whose members share the contacts, whatever their presence. Bots and agents
	// who are not onboarded get none.
	ToTeam TeamID `json:"to_team" cbor:"3,keyasint,omitempty"`
	// What happens to the agent's conversations: `requeue` (the default) reassigns them, and `keep`
	// leaves them assigned.
	Conversations string `json:"conversations" cbor:"4,keyasint,omitempty"`
}

// A Succession is the state of ChoreRedistribute.
type Succession struct {
	Agent AgentHandle `cbor:"1,keyasint,omitempty" since:"8"` // the only successor, unless Team is set
	Team  TeamHandle  `cbor:"2,keyasint,omitempty" since:"8"`
	Last  AgentHandle `cbor:"3,keyasint,omitempty" since:"8"` // the member who got the previous contact
	Keep  bool        `cbor:"4,keyasint,omitempty" since:"8"` // conversations stay assigned
}

// Check implements Command.
func (c RedistributeAgent) Check() error {
	var check checker
	check.id("/agent", string(c.Agent))
	if c.ToAgent == "" && c.ToTeam == "" {
		check.add("/to_team", "required", "specify who gets the contacts: to_team or to_agent")
	}
	c.checkOptions(&check)
	return check.err()
}

func (c RedistributeAgent) checkOptions(check *checker) {
	check.oneOf("/conversations", c.Conversations, toRequeue, toKeep)
	switch {
	case c.ToAgent != "" && c.ToTeam != "":
		check.add("/to_team", "ambiguous", "specify only one of to_team and to_agent")
	case c.ToTeam != "":
		check.id("/to_team", string(c.ToTeam))
	case c.ToAgent != "":
		check.id("/to_agent", string(c.ToAgent))
	}
}

func (c RedistributeAgent) target(s *State) Target {
	row, ok := s.Agents.EverByID(c.Agent)
	return Target{NounAgent.String(), string(c.Agent), ok, row.Revision, false}
}

func (RedistributeAgent) allowed(*Tx, Agent) bool { return false }

func (c RedistributeAgent) apply(tx *Tx) (Result, error) {
	agent, ok := tx.Agents.EverByID(c.Agent)
	if !ok {
		return Result{}, reject(NotFound, "there is no agent %q", c.Agent)
	}
	to, err := c.succession(tx.State, agent.Handle)
	if err != nil {
		return Result{}, err
	}
	to.begin(tx, agent.Handle)
	return Result{Subject: Subject{NounAgent, uint64(agent.Handle)}}, nil
}

// succession looks up the successors of leaver, and rejects the command if none can own contacts.
func (c RedistributeAgent) succession(s *State, leaver AgentHandle) (Succession, error) {
	agent, isAgent := s.Agents.ByID(c.ToAgent)
	team, isTeam := s.Teams.ByID(c.ToTeam)
	to := Succession{Agent: agent.Handle, Team: team.Handle, Keep: c.Conversations == toKeep}
	var check checker
	switch {
	case c.ToAgent != "" && !isAgent:
		return to, unknown("/to_agent", "agent", string(c.ToAgent))
	case c.ToTeam != "" && !isTeam:
		return to, unknown("/to_team", "team", string(c.ToTeam))
	case to.next(s, leaver) != 0:
	case isTeam:
		check.add("/to_team", "no_successor", "team %q has no other onboarded member who is not a bot; add one, or choose another team", team.ID)
	default:
		check.add("/to_agent", "no_successor", "agent %q cannot take over; choose another agent who is onboarded and is not a bot", agent.ID)
	}
	return to, check.err()
}

// begin starts the redistribution of leaver's work, replacing one that is under way.
func (to Succession) begin(tx *Tx, leaver AgentHandle) {
	tx.emit(Record{Event: AgentRedistributed, Agent: leaver, Team: to.Team}, nil)
	Chore{Kind: ChoreRedistribute, Agent: leaver, Because: AgentRedistributed, Succession: to}.begin(tx)
}

// next returns the agent who gets leaver's next contact, or 0 if no one can.
func (to Succession) next(s *State, leaver AgentHandle) AgentHandle {
	succeeds := func(handle AgentHandle) bool {
		agent, ok := s.Agents.shown(handle)
		return ok && handle != leaver && agent.Kind != Bot && !agent.Pending
	}
	if succeeds(to.Agent) {
		return to.Agent
	}
	for _, from := range [...]AgentHandle{to.Last + 1, 0} {
		for m := range s.Members.From(memberKey{to.Team, from}) {
			if m.Team != to.Team {
				break
			}
			if succeeds(m.Agent) {
				return m.Agent
			}
		}
	}
	return 0
}

// ofAccount returns the member of the successors' team who owns the contact's account, or 0. Where
// inboxes route by account, colleagues stay together.
func (to Succession) ofAccount(s *State, contact *Contact, leaver AgentHandle) AgentHandle {
	if s.Inboxes.byCompany.Len() == 0 {
		return 0
	}
	owner, _ := AccountOwner(s, MembershipsOf(s, contact, nil))
	if _, member := s.Members.Of(to.Team, owner); !member {
		return 0
	}
	return Succession{Agent: owner}.next(s, leaver)
}

// redistributeOne runs one step of ChoreRedistribute. Accounts and contacts go first, so that each
// conversation finds its new owner. If every successor has left in the meantime, the remaining
// accounts and contacts stay.
func redistributeOne(tx *Tx, chore Chore) (more bool) {
	saved, ownsAccount := first(tx.Accounts.OwnedBy(chore.Agent))
	handle, owns := first(ContactsOf(tx.State, chore.Agent))
	if successor := chore.Succession.next(tx.State, chore.Agent); (owns || ownsAccount) && successor != 0 {
		if !tx.step() {
			return false
		}
		contact, _ := tx.Contacts.Get(handle)
		if owner := chore.Succession.ofAccount(tx.State, &contact, chore.Agent); owner != 0 && !ownsAccount {
			successor = owner
		} else {
			chore.Succession.Last = successor
		}
		tx.Chores.Put(chore)
		actFor(tx, chore)
		if ownsAccount {
			account, _ := tx.Accounts.Get(saved)
			account.Owner = successor
			putAccount(tx, account, AccountChanged)
			return true
		}
		replaceOwner(tx, contact, successor)
		endLeadOf(tx, handle)
		return true
	}
	c, found := nextOfAgent(tx.Conversations, chore.Agent, chore.Resume)
	found = found && !chore.Succession.Keep
	if more = chore.goOn(tx, c, found); found && more && c.Assignment.SinceMs <= chore.BegunMs {
		passToOwner(tx, chore, c)
	}
	return more
}

// passToOwner gives row to its contact's owner, or requeues it if the owner cannot take it now.
func passToOwner(tx *Tx, c Chore, row Conversation) {
	actFor(tx, c)
	tx.subject = row.Handle
	owner, team := ownerOf(tx.State, customerOf(tx.State, row)), row.Assignment.Team
	succeeds := owner != 0 && owner != c.Agent && !excludesAgent(tx.State, &row, owner) && row.Status == StatusOpen &&
		hasAccess(tx.State, servingInbox(tx.State, row), owner)
	switch {
	case succeeds && pickable(tx, team, owner) && !crowdedInOrder(tx, &row, team, owner):
		giveOwner(tx, &row, team, owner, ConversationAssigned)
	case succeeds && holdForWrapUp(tx, &row, Inbox{Team: team}, owner, ConversationUnassigned):
	default:
		giveUp(tx, &row)
	}
	tx.rearm()
	runRules(tx)
}

// ContactsOf yields the contacts that an agent owns, oldest first. A deleted agent keeps their contacts.
func ContactsOf(s *State, agent AgentHandle) iter.Seq[ContactHandle] {
	return func(yield func(ContactHandle) bool) {
		for key := range s.Contacts.owners.From(owned{owner: agent}) {
			if key.owner != agent || !yield(key.contact) {
				return
			}
		}
	}
}

// OwnsContacts reports whether an agent owns a contact.
func OwnsContacts(s *State, agent AgentHandle) bool {
	_, ok := first(ContactsOf(s, agent))
	return ok
}

// Redistributing reports whether the agent's work is still being passed on.
func Redistributing(s *State, agent AgentHandle) bool {
	_, ok := s.Chores.Get(choreKey{kind: ChoreRedistribute, agent: agent})
	return ok
}

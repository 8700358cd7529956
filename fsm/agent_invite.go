package fsm

import "github.com/rondohq/rondo/fsm/store"

// InviteAgent creates a link that lets an agent set a password. The link works once, expires
// after three days and invalidates any earlier link. An existing password stays valid until the
// link is used.
type InviteAgent struct {
	// The id of the agent.
	ID store.AgentID `json:"id" cbor:"1,keyasint"`

	NewSecret
}

// Check implements Command.
func (c InviteAgent) Check() error {
	var check store.Checker
	check.ID("/id", string(c.ID))
	c.check(&check)
	return check.Err()
}

func (c InviteAgent) withoutGenerated() Command {
	c.Minted = store.SecretHash{}
	return c
}

func (InviteAgent) isAllowed(*Tx, store.Agent) bool { return false } // admins only

func (c InviteAgent) apply(tx *Tx) (store.Result, error) {
	agent, ok := tx.Agents.ByID(c.ID)
	if !ok {
		return store.Result{}, store.Reject(store.NotFound, "there is no agent %q", c.ID)
	}
	row, _ := tx.Credentials.Get(agent.Handle)
	row.Agent, row.Link, row.LinkUntilMs = agent.Handle, c.hash(), tx.NowMs+store.LinkLifeMs
	tx.Credentials.Put(row)
	tx.emit(store.Record{Event: store.AgentInvited, Agent: agent.Handle}, nil)
	return store.Result{Subject: store.Subject{Noun: store.NounAgent, Handle: uint64(agent.Handle)}}, nil
}

// SignOut ends all sessions of an agent, on every device.
type SignOut struct {
	// The id of the agent.
	ID store.AgentID `json:"id" cbor:"1,keyasint"`
}

// Check implements Command.
func (c SignOut) Check() error {
	var check store.Checker
	check.ID("/id", string(c.ID))
	return check.Err()
}

// isAllowed lets agents sign themselves out. Admins can sign out anyone.
// A token that acts for an agent cannot end that agent's sessions if they have a higher role.
func (c SignOut) isAllowed(tx *Tx, by store.Agent) bool {
	agent, _ := tx.Agents.ByID(c.ID)
	return c.ID == by.ID && agent.Role <= by.Role
}

func (c SignOut) apply(tx *Tx) (store.Result, error) {
	agent, ok := tx.Agents.ByID(c.ID)
	if !ok {
		return store.Result{}, store.Reject(store.NotFound, "there is no agent %q", c.ID)
	}
	if tx.endSessions(agent.Handle) {
		tx.emit(store.Record{Event: store.SignedOut, Agent: agent.Handle}, nil)
	}
	return store.Result{Subject: store.Subject{Noun: store.NounAgent, Handle: uint64(agent.Handle)}}, nil
}

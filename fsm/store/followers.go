package store

import "iter"

// Limits of following.
const (
	MaxFollowers = 100    // per contact
	MaxFollowing = 10_000 // contacts per agent

	// UnfollowBatchSize is how many of a removed agent's follows one step deletes.
	UnfollowBatchSize = 64
)

// A Follow subscribes an agent to a contact's messages, whoever the assignee is. It belongs to
// the contact, even if it was requested through a conversation.
type Follow struct {
	Contact ContactHandle `cbor:"1,keyasint"`
	Agent   AgentHandle   `cbor:"2,keyasint"`
	SinceMs int64         `cbor:"3,keyasint"`
}

// Followers is the table of follows.
type Followers struct {
	Table[followKey, Follow]
	ofAgent        Index[agentFollowKey, Follow]
	FollowedCounts Counter[AgentHandle, Follow]
}

type followKey struct {
	contact ContactHandle
	agent   AgentHandle
}

type agentFollowKey struct {
	agent   AgentHandle
	contact ContactHandle
}

func newFollowers() Followers {
	return Followers{
		newTable[Follow](followKeys),
		newIndex(agentFollowKeys,
			func(f *Follow) (agentFollowKey, bool) { return agentFollowKey{f.Agent, f.Contact}, true }),
		newCounter(func(f *Follow) (AgentHandle, bool) { return f.Agent, true }),
	}
}

func (t Followers) clone() Followers {
	return Followers{cloneTable(t.Table), cloneIndex(t.ofAgent), cloneCounter(t.FollowedCounts)}
}

// Put stores row under its contact and agent.
func (t Followers) Put(row Follow) {
	old := t.set(followKey{row.Contact, row.Agent}, &row)
	t.ofAgent.reindex(old, &row)
	t.FollowedCounts.reindex(old, &row)
}

// Delete removes a follow, if it exists.
func (t Followers) Delete(contact ContactHandle, agent AgentHandle) {
	old := t.Remove(followKey{contact, agent})
	t.ofAgent.reindex(old, nil)
	t.FollowedCounts.reindex(old, nil)
}

// Lookup returns the agent's follow of the contact.
func (t Followers) Lookup(contact ContactHandle, agent AgentHandle) (Follow, bool) {
	return t.Get(followKey{contact, agent})
}

// OfContact yields a contact's followers in order of agent creation.
func (t Followers) OfContact(contact ContactHandle) iter.Seq[AgentHandle] {
	return func(yield func(AgentHandle) bool) {
		row := nextRow[NumberKey](t.Table, followKey{contact, 0})
		for row != nil && row.Contact == contact && yield(row.Agent) {
			row = nextRow[NumberKey](t.Table, followKey{contact, row.Agent + 1})
		}
	}
}

// OfContactFrom yields a contact's follows, starting at the given agent handle.
func (t Followers) OfContactFrom(contact ContactHandle, agent AgentHandle) iter.Seq[Follow] {
	return func(yield func(Follow) bool) {
		row := nextRow[NumberKey](t.Table, followKey{contact, agent})
		for row != nil && row.Contact == contact && yield(*row) {
			row = nextRow[NumberKey](t.Table, followKey{contact, row.Agent + 1})
		}
	}
}

// FollowedBy yields the contacts that an agent follows in order of creation, starting at
// contact.
func (t Followers) FollowedBy(agent AgentHandle, contact ContactHandle) iter.Seq[ContactHandle] {
	return func(yield func(ContactHandle) bool) {
		for key := range t.ofAgent.From(agentFollowKey{agent, contact}) {
			if key.agent != agent || !yield(key.contact) {
				return
			}
		}
	}
}

// CountOfContact returns the number of a contact's followers.
func (t Followers) CountOfContact(contact ContactHandle) (n int) {
	for range t.OfContact(contact) {
		n++
	}
	return n
}

package store

import (
	"iter"

	"github.com/rondohq/rondo/fsm/btree"
)

// A LastAssignee is the assignee of a contact's most recently deleted conversation in an inbox.
// It lets the next conversation go to the same agent; see lastAssignee.
type LastAssignee struct {
	Contact ContactHandle `cbor:"1,keyasint"`
	Inbox   InboxHandle   `cbor:"2,keyasint"`
	Agent   AgentHandle   `cbor:"3,keyasint"`
}

// LastAssignees is the table of last assignees, one per contact and inbox. It can be as large as
// the contact table, so the tree stores only keys.
type LastAssignees struct{ rows btree.Tree[LastAssignee] }

func newLastAssignees() LastAssignees {
	return LastAssignees{btree.New(numbersOrder,
		func(l LastAssignee) (NumberKey, struct{}) {
			return NumberKey{uint64(l.Contact), uint64(l.Inbox), uint64(l.Agent)}, struct{}{}
		},
		func(n NumberKey, _ struct{}) LastAssignee {
			return LastAssignee{ContactHandle(n.a), InboxHandle(n.b), AgentHandle(n.c)}
		})}
}

func (t LastAssignees) clone() LastAssignees { return LastAssignees{btree.Copy(t.rows)} }

// Len returns the number of rows.
func (t LastAssignees) Len() int { return t.rows.Len() }

// All yields the rows by contact and inbox.
func (t LastAssignees) All() iter.Seq[LastAssignee] {
	return func(yield func(LastAssignee) bool) { t.rows.Scan(yield) }
}

// Put stores row, replacing any row for the same contact and inbox.
func (t LastAssignees) Put(row LastAssignee) {
	if old, ok := t.Lookup(row.Contact, row.Inbox); ok {
		t.rows.Delete(old)
	}
	t.rows.Set(row)
}

// Lookup returns the row of a contact in an inbox.
func (t LastAssignees) Lookup(contact ContactHandle, inbox InboxHandle) (LastAssignee, bool) {
	row, ok := t.rows.Next(LastAssignee{Contact: contact, Inbox: inbox})
	return row, ok && row.Contact == contact && row.Inbox == inbox
}

// RemoveOfContact removes and returns a contact's rows.
func (t LastAssignees) RemoveOfContact(contact ContactHandle) (list []LastAssignee) {
	t.rows.Ascend(LastAssignee{Contact: contact}, func(row LastAssignee) bool {
		if row.Contact != contact {
			return false
		}
		list = append(list, row)
		return true
	})
	for _, row := range list {
		t.rows.Delete(row)
	}
	return list
}

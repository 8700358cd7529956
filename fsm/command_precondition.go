package fsm

import "github.com/rondohq/rondo/fsm/store"

// A Precondition must hold for a command's target, or the command is rejected. It implements the
// API's If-Match and If-None-Match. The zero value always holds.
type Precondition struct {
	Kind     PreconditionKind `cbor:"1,keyasint"`
	Revision uint64           `cbor:"2,keyasint,omitempty"` // for MustHaveRevision
}

// A PreconditionKind is the kind of a precondition. The numbers are stored in the log.
type PreconditionKind uint8

// The kinds of precondition.
const (
	NoPrecondition   PreconditionKind = iota
	MustHaveRevision                  // guards against concurrent changes
	MustExist
	MustNotExist
)

// A Target describes the row that a command acts on, for checking a precondition.
type Target struct {
	Resource string
	ID       string
	Exists   bool
	Revision uint64 // Seq of the last change; for a member, the team's revision

	// Creates is true if the command creates a missing row. Other commands reject a missing row
	// as not found, whatever the precondition.
	Creates bool
}

// A TargetedCommand command acts on one row, and can therefore have a precondition.
type TargetedCommand interface {
	Command
	target(s *store.State) Target
}

// TargetOf returns the row that c would act on in s.
func TargetOf(s *store.State, c TargetedCommand) Target { return c.target(s) }

// rejectIfUnmet checks the precondition. It runs inside Apply, so the check and the change are
// atomic.
func (p Precondition) rejectIfUnmet(tx *Tx, c Command) error {
	if p.Kind == NoPrecondition {
		return nil
	}
	targeted, ok := c.(TargetedCommand)
	if !ok {
		return store.Reject(store.Invalid, "this command does not target a single resource, so it cannot have a precondition; omit the precondition")
	}
	t := targeted.target(tx.State)
	if !t.Exists && !t.Creates {
		return nil
	}
	var r *store.Rejection
	switch {
	case p.Kind == MustNotExist && t.Exists:
		r = store.Reject(store.RevisionMismatch, "%s %q already exists (revision %d)", t.Resource, t.ID, t.Revision)
	case p.Kind == MustExist && !t.Exists:
		r = store.Reject(store.RevisionMismatch, "there is no %s %q", t.Resource, t.ID)
	case p.Kind == MustHaveRevision && t.Revision == 0:
		r = store.Reject(store.RevisionMismatch, "%s %q does not exist, so it cannot match revision %d", t.Resource, t.ID, p.Revision)
	case p.Kind == MustHaveRevision && t.Revision != p.Revision:
		r = store.Reject(store.RevisionMismatch, "%s %q is at revision %d, not %d; read it again before you retry", t.Resource, t.ID, t.Revision, p.Revision)
	case p.Kind > MustNotExist:
		return store.Reject(store.Invalid, "unknown precondition %d", p.Kind)
	default:
		return nil
	}
	r.Revision = t.Revision
	return r
}

func (c PutAgent) target(s *store.State) Target    { return agentTarget(s, c.ID, true) }
func (c PutPresence) target(s *store.State) Target { return agentTarget(s, c.Agent, false) }

func (c PutTeam) target(s *store.State) Target {
	row, ok := s.Teams.ByID(c.ID)
	return Target{store.ResourceTeam.String(), string(c.ID), ok, row.Revision, true}
}

func (c PutMember) target(s *store.State) Target { return teamMemberTarget(s, c.Team, c.Agent, true) }
func (c DeleteMember) target(s *store.State) Target {
	return teamMemberTarget(s, c.Team, c.Agent, false)
}

func (c PutInbox) target(s *store.State) Target {
	row, ok := s.Inboxes.ByID(c.ID)
	return Target{store.ResourceInbox.String(), string(c.ID), ok, row.Revision, true}
}

func (c PutContact) target(s *store.State) Target {
	row, ok := s.Contacts.ByID(c.ID)
	return Target{store.ResourceContact.String(), string(c.ID), ok, row.Revision, true}
}

func (c AssignConversation) target(s *store.State) Target {
	return conversationTarget(s, c.Conversation)
}

func (c UnassignConversation) target(s *store.State) Target {
	return conversationTarget(s, c.Conversation)
}

func (c ClaimConversation) target(s *store.State) Target {
	return conversationTarget(s, c.Conversation)
}

func (c RequeueConversation) target(s *store.State) Target {
	return conversationTarget(s, c.Conversation)
}

func (c CloseConversation) target(s *store.State) Target {
	return conversationTarget(s, c.Conversation)
}

func (c ReopenConversation) target(s *store.State) Target {
	return conversationTarget(s, c.Conversation)
}

func agentTarget(s *store.State, id store.AgentID, creates bool) Target {
	row, ok := s.Agents.ByID(id)
	return Target{store.ResourceAgent.String(), string(id), ok, row.Revision, creates}
}

func conversationTarget(s *store.State, id store.ConversationID) Target {
	row, ok := s.Conversations.ByID(id)
	return Target{store.ResourceConversation.String(), string(id), ok, row.Revision, false}
}

// teamMemberTarget returns the target for a team membership, which has no revision of its own and
// uses the team's. A membership cannot be created unless both the team and the agent exist.
func teamMemberTarget(s *store.State, team store.TeamID, agent store.AgentID, creates bool) Target {
	t, ok := s.Teams.ByID(team)
	a, known := s.Agents.ByID(agent)
	_, seated := s.Members.Lookup(t.Handle, a.Handle)
	return Target{"member", string(agent), ok && known && seated, t.Revision, creates && ok && known}
}

func (c PutInboxAccess) target(s *store.State) Target {
	return inboxEntryTarget(s, c.Inbox, c.Agent, store.ListAccess, true)
}

func (c DeleteInboxAccess) target(s *store.State) Target {
	return inboxEntryTarget(s, c.Inbox, c.Agent, store.ListAccess, false)
}

func (c PutInboxMember) target(s *store.State) Target {
	return inboxEntryTarget(s, c.Inbox, c.Agent, store.ListMembers, true)
}

func (c DeleteInboxMember) target(s *store.State) Target {
	return inboxEntryTarget(s, c.Inbox, c.Agent, store.ListMembers, false)
}

// inboxEntryTarget returns the target for an entry in one of an inbox's lists. It uses the
// inbox's revision.
func inboxEntryTarget(s *store.State, inbox store.InboxID, agent store.AgentID, list store.InboxList, creates bool) Target {
	i, ok := s.Inboxes.ByID(inbox)
	a, known := s.Agents.ByID(agent)
	exists := s.Inboxes.HasListEntry(store.InboxListKey{Agent: a.Handle, Inbox: i.Handle, List: list})
	return Target{list.String() + " entry", string(agent), ok && known && exists, i.Revision, creates && ok && known}
}

func (c DeleteInbox) target(s *store.State) Target {
	row, ok := s.Inboxes.ByID(c.Inbox)
	return Target{store.ResourceInbox.String(), string(c.Inbox), ok, row.Revision, false}
}

func (c PutContactOwner) target(s *store.State) Target    { return ownerTarget(s, c.Contact, true) }
func (c DeleteContactOwner) target(s *store.State) Target { return ownerTarget(s, c.Contact, false) }

// ownerTarget returns the target for a contact's owner. It uses the contact's revision.
func ownerTarget(s *store.State, contact store.ContactID, creates bool) Target {
	row, ok := s.Contacts.ByID(contact)
	return Target{"owner of contact", string(contact), ok && row.Owner != 0, row.Revision, creates && ok}
}

// An Amendment marks an item whose body a node built by merging a client's change into the
// current resource, as for a PATCH. Only the node that parses the JSON can merge it, and only
// Apply can tell whether the resource has changed since.
//
// The same request yields different bodies if the resource changes in between, so requests under
// one idempotency key are compared by what the client sent. An item built on a stale revision is
// rejected as Outdated and its key is not stored, so the node can merge again and retry under
// the same key.
type Amendment struct {
	RequestHash store.KeyHash `cbor:"1,keyasint"` // hash of the client's request
	Revision    uint64        `cbor:"2,keyasint"` // revision that the body was built on; 0 matches none

	Creates bool `cbor:"3,keyasint,omitempty" since:"17"` // the body was built for a resource that does not exist
}

// PatchMarkerOf returns the Amendment for a request body that changes resource id at the given
// revision. Bodies are compared byte by byte, so callers must use a canonical encoding.
func PatchMarkerOf(id string, body []byte, revision uint64) *Amendment {
	return &Amendment{RequestHash: store.HashOf(append(append([]byte(id), 0), body...)), Revision: revision}
}

// requestBytes returns the bytes that, with the kind, distinguish amendments under one idempotency
// key. They cannot collide with a command body, which is a CBOR map.
func (a *Amendment) requestBytes() []byte { return append([]byte("amendment"), a.RequestHash[:]...) }

// isOutdated reports whether c's target has changed since the body was built. An amended command
// without a single target is always outdated.
func (a *Amendment) isOutdated(s *store.State, c Command) bool {
	if a == nil {
		return false
	}
	if several, ok := c.(MakeChanges); ok {
		return several.isOutdated(s)
	}
	targeted, ok := c.(TargetedCommand)
	if !ok {
		return true
	}
	t := targeted.target(s)
	if a.Creates {
		return t.Exists
	}
	return !t.Exists || t.Revision != a.Revision
}

package fsm

import (
	"slices"

	"github.com/rondohq/rondo/fsm/store"
)

// A conversationUpdate holds the values that a handoff, a transfer or a requeue sets before it routes. Either
// can be nil. The attributes are behind a pointer so that those commands stay comparable.
type conversationUpdate struct {
	requires   *store.Requirement
	attributes *map[string]string
}

func newConversationUpdate(requires *store.Requirement, requiresNothing bool, attributes *map[string]string) conversationUpdate {
	if requiresNothing {
		requires = &store.Requirement{}
	}
	return conversationUpdate{requires, attributes}
}

// An updatingCommand can carry a conversationUpdate.
type updatingCommand interface{ update() conversationUpdate }

func (c HandOffConversation) update() conversationUpdate {
	return newConversationUpdate(c.Requires, c.RequiresNothing, c.Attributes)
}

func (c HandOffConversation) withoutDefaults() Command {
	c.RequiresNothing = c.update().removesRequirement()
	return c
}

func (c TransferConversation) update() conversationUpdate {
	return newConversationUpdate(c.Requires, c.RequiresNothing, c.Attributes)
}

func (c TransferConversation) withoutDefaults() Command {
	c.RequiresNothing = c.update().removesRequirement()
	return c
}

func (c RequeueConversation) update() conversationUpdate {
	return newConversationUpdate(c.Requires, c.RequiresNothing, c.Attributes)
}

func (c RequeueConversation) withoutDefaults() Command {
	c.RequiresNothing = c.update().removesRequirement()
	return c
}

func (u conversationUpdate) isEmpty() bool { return u == conversationUpdate{} }

func (u conversationUpdate) check(check *store.Validator) {
	u.requires.Check(check, "/requires")
	if u.attributes != nil {
		checkFields(check, "/attributes", *u.attributes)
	}
}

func (u conversationUpdate) removesRequirement() bool {
	return u.requires != nil && store.IsSameRow(*u.requires, store.Requirement{})
}

func (u conversationUpdate) changesRequirement(c *store.Conversation) bool {
	return u.requires != nil && !store.IsSameRow(*u.requires, c.Requires)
}

// rejectUpdate checks the agents that u excludes. To exclude colleagues is a way to choose the assignee.
func (tx *Tx) rejectUpdate(c *store.Conversation, u conversationUpdate) error {
	if u.requires == nil || slices.Equal(u.requires.Not, c.Requires.Not) {
		return nil
	}
	inbox, _ := tx.Inboxes.Get(c.Inbox)
	team, _ := tx.Teams.Get(c.Assignment.Team)
	if inbox.Rules.Reassign == store.ReassignSupervisors && isPlainTeamMember(tx.State, team, tx.caller().Agent) {
		return store.Reject(store.NotPermitted,
			"inbox %q only lets supervisors choose the assignee of conversation %q; claim it, or transfer it to a team", inbox.ID, c.ID)
	}
	return u.requires.RejectUnknown(tx.State)
}

// applyTo sets the values on c, which must not be queued, because a requirement selects its queue line. The caller stores c.
func (u conversationUpdate) applyTo(s *store.State, c *store.Conversation) {
	if u.changesRequirement(c) {
		c.Requires = *u.requires
		setRelaxationWait(c, 0) // the steps that are already due apply as soon as c waits
	}
	u.mergeAttributes(s, c)
}

// mergeAttributes reports whether it has changed c.
func (u conversationUpdate) mergeAttributes(s *store.State, c *store.Conversation) bool {
	if u.attributes == nil || store.IsErased(&s.Contacts, c.Contact) {
		return false
	}
	changes := *u.attributes
	isRemoved := func(attribute store.Attribute) bool {
		value, given := changes[attribute.Name]
		return given && value == ""
	}
	kept := slices.DeleteFunc(slices.Clone(c.Attributes), isRemoved) // first, to make room
	merged, _ := MergeAttributes(kept, changes)
	changed := !slices.Equal(merged, c.Attributes)
	c.Attributes = store.NilIfEmpty(merged)
	return changed
}

// disqualifiesAssignee reports whether u gives c a requirement that its assignee does not meet.
func (u conversationUpdate) disqualifiesAssignee(s *store.State, c store.Conversation, team store.TeamHandle) bool {
	if !u.changesRequirement(&c) || c.Assignment.Assignee == 0 {
		return false
	}
	c.Requires, c.Relaxation, c.HomeTeam = *u.requires, nil, team
	return !assigneeCriteriaOf(s, team, &c).allows(c.Assignment.Assignee)
}

// recordedAttributes returns what a record keeps of a command's attributes. They can be personal
// data, so a placeholder only says that there were some.
func recordedAttributes(attributes *map[string]string) *map[string]string {
	if attributes == nil {
		return nil
	}
	return &map[string]string{"-": ""}
}

// wasUpdated reports whether one of c's newest records comes from a command with a conversationUpdate.
func wasUpdated(s *store.State, c *store.Conversation) bool {
	rec, found := s.Records.At(c.Latest)
	for n := 0; found && n < StepsPerEntry; n++ {
		command, _ := RecordedCommand(&rec) // it was applied, so it decodes
		if updating, ok := command.(updatingCommand); ok && !updating.update().isEmpty() {
			return true
		}
		rec, found = s.Records.At(rec.Previous)
	}
	return false
}

package store

// A ChangeLog lists the writes that can affect routing. The tables add to it in Put, so a command
// cannot change a row without marking it. Package fsm empties it at the end of each unit of work.
//
// Invariant: a ChangeLog is not part of the state, and clones do not share it.
type ChangeLog struct {
	Agents        []AgentChange
	Teams         []TeamChange
	Inboxes       []InboxHandle
	Groups        []GroupHandle
	Schedules     []ScheduleHandle
	Memberships   []Membership // added or deleted
	Members       []Membership // changed otherwise
	Contacts      []ContactChange
	Conversations []ConversationHandle // waiting for a named agent, with a bot, or held outside office hours

	FormerOwners []FormerOwner // not yet published; see fsm.fillContactRecord

	// The rows that the writes in Inboxes, Groups and Schedules replaced.
	OldInboxes   []*Inbox
	OldGroups    []*Group
	OldSchedules []*Schedule
}

// A FormerOwner is the owner, or 0, that a contact or one that was merged into it had before a write.
type FormerOwner struct {
	Contact ContactHandle
	Owner   AgentHandle
}

// An AgentChange holds an agent's row before and after a write.
type AgentChange struct{ Old, New *Agent }

// A TeamChange holds a team's row before and after a write.
type TeamChange struct{ Old, New *Team }

// A ContactChange holds a contact's row before and after a write. Old is nil for a new contact, and New
// for a deleted one.
type ContactChange struct{ Old, New *Contact }

// A Membership names an agent in a team.
type Membership struct {
	Team  TeamHandle
	Agent AgentHandle
}

// Changes returns the state's own log. All entries reuse it, so that a plain assignment allocates nothing for it.
func (s *State) Changes() *ChangeLog {
	unshared := s.Conversations.LoadCounters.Changes
	if unshared.rows == nil {
		unshared.rows = new(ChangeLog)
	}
	return unshared.rows
}

// LogChangesTo makes the tables add their changes to log, or to no log if it is nil.
func (s *State) LogChangesTo(log *ChangeLog) {
	s.Agents.changes = log
	s.Teams.changes = log
	s.Inboxes.changes = log
	s.Groups.changes = log
	s.Schedules.changes = log
	s.Members.changes = log
	s.Contacts.changes = log
	s.Conversations.changes = log
}

// addAgent leaves out bookkeeping that changes no revision, such as a heartbeat.
func (l *ChangeLog) addAgent(old, row *Agent) {
	if l == nil || old == nil {
		return
	}
	if old.Revision != row.Revision || old.LatestPresence != row.LatestPresence || old.WrapUpMs != row.WrapUpMs {
		l.Agents = append(l.Agents, AgentChange{old, row})
	}
}

func (l *ChangeLog) addTeam(old, row *Team) {
	if l != nil && old != nil {
		l.Teams = append(l.Teams, TeamChange{old, row})
	}
}

func (l *ChangeLog) addInbox(old *Inbox) {
	if l != nil && old != nil {
		l.Inboxes = append(l.Inboxes, old.Handle)
		l.OldInboxes = append(l.OldInboxes, old)
	}
}

func (l *ChangeLog) addGroup(old *Group) {
	if l != nil && old != nil {
		l.Groups = append(l.Groups, old.Handle)
		l.OldGroups = append(l.OldGroups, old)
	}
}

func (l *ChangeLog) addSchedule(old *Schedule) {
	if l != nil && old != nil {
		l.Schedules = append(l.Schedules, old.Handle)
		l.OldSchedules = append(l.OldSchedules, old)
	}
}

func (l *ChangeLog) addMember(old, row *Member) {
	switch {
	case l == nil || old == nil && row == nil:
	case old == nil:
		l.Memberships = append(l.Memberships, Membership{row.Team, row.Agent})
	case row == nil:
		l.Memberships = append(l.Memberships, Membership{old.Team, old.Agent})
	case old.withoutTurnOrder() != row.withoutTurnOrder():
		l.Members = append(l.Members, Membership{row.Team, row.Agent})
	}
}

// withoutTurnOrder clears the fields that only decide which eligible member is next. Any other field,
// including a new one, counts as a possible change of eligibility.
func (m Member) withoutTurnOrder() Member {
	m.Rank = ""
	m.Position = 0
	m.Total = MemberTotal{}
	m.LastTurn = RecordID{}
	return m
}

// addContact leaves out a new contact without an owner, on whom nothing can depend yet.
func (l *ChangeLog) addContact(old, row *Contact) {
	if l != nil && (old != nil || row != nil && row.Owner != 0) {
		l.Contacts = append(l.Contacts, ContactChange{old, row})
	}
}

// addFormerOwner leaves out an erasure, after which there is nobody to own.
func (l *ChangeLog) addFormerOwner(old, row *Contact) {
	switch {
	case l == nil || row.ErasedMs != 0:
	case old == nil:
		if row.Owner != 0 {
			l.FormerOwners = append(l.FormerOwners, FormerOwner{row.Handle, 0})
		}
	case old.MergedInto == 0 && row.MergedInto != 0:
		l.FormerOwners = append(l.FormerOwners, FormerOwner{row.MergedInto, old.Owner})
	case old.Owner != row.Owner:
		l.FormerOwners = append(l.FormerOwners, FormerOwner{row.Handle, old.Owner})
	}
}

func (l *ChangeLog) addConversation(row *Conversation) {
	awaitsOneAgent := row.IsReserved() || row.IsQueuedForNamedAgent()
	if l != nil && (awaitsOneAgent || row.IsPendingWithAssignee() || row.Assignment.Cause == CauseOutsideHours) {
		l.Conversations = append(l.Conversations, row.Handle)
	}
}

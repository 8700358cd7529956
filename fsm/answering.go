package fsm

import "slices"

// An agent who replies to an unassigned conversation becomes its assignee, as if they had
// claimed it. An agent who reopens a closed conversation can take it in the same way.

// ReplyGoesTo selects who receives the reply to an outbound conversation that has no reply
// target.
type ReplyGoesTo uint8

const (
	ReplyToInbox  ReplyGoesTo = iota // routed like any conversation of the inbox
	ReplyToWriter                    // the agent who wrote first, if eligible
)

var repliesGoTo = []string{"inbox", "writer"}

func (r ReplyGoesTo) String() string { return nameOf(repliesGoTo, int(r)) }

// Answering holds an inbox's settings for agents who reply or write first.
type Answering struct {
	OnlyAnswers bool        `cbor:"30,keyasint,omitempty" since:"3"` // answering_takes is off
	ReplyGoesTo ReplyGoesTo `cbor:"31,keyasint,omitempty" since:"3"`
}

func (a InboxAssignment) answering() Answering {
	to, _ := numberOf(repliesGoTo, a.ReplyGoesTo)
	return Answering{a.AnsweringTakes != nil && !*a.AnsweringTakes, ReplyGoesTo(to)}
}

// takeByAnswer assigns c to the agent who just replied, if c is unassigned. A snoozed
// conversation stays snoozed. The message has already been sent, so nothing is rejected: if the
// agent may not take c, it stays unassigned, with a warning where that is surprising.
func takeByAnswer(tx *Tx, c *Conversation) Warnings {
	inbox, _ := tx.Inboxes.Get(c.Inbox)
	by, known := actingAgent(tx.State, tx.actor)
	free := c.Assignment.State != StateAssigned && c.Assignment.State != StateOutbound && c.Status != StatusClosed && !c.Lead
	if tx.Semantics < 3 || !known || !free || inbox.Rules.OnlyAnswers || !takesByActing(tx.State, *c, by) {
		return 0
	}
	if c.Status != StatusSnoozed && boundBy(tx.State, c, by) {
		return WarnLimitBinds
	}
	tx.message, tx.notes = message{}, append(tx.notes, HasAnswered)
	if c.Status == StatusSnoozed {
		giveAsleep(tx, c, by)
	} else {
		take(tx, c, by, DecidedClaim)
	}
	return warnOfAssignee(tx, *c, by)
}

// giveAsleep assigns a snoozed conversation without waking it.
func giveAsleep(tx *Tx, c *Conversation, agent Agent) {
	give(tx, c, Assignment{State: StateAssigned, SinceMs: tx.NowMs, Team: c.Assignment.Team, Assignee: agent.Handle, Individual: true},
		Decision{Kind: DecidedClaim, Trigger: ConversationAssigned, Before: c.Assignment.Assignee}, ConversationAssigned)
}

// takesByActing reports whether acting on the unassigned conversation c assigns it to by. The
// agent must have access, and must not be a bot, or a supervisor or admin who is not a member.
func takesByActing(s *State, c Conversation, by Agent) bool {
	inbox, _ := s.Inboxes.Get(c.Inbox)
	team, _ := s.Teams.Get(c.Assignment.Team)
	return !by.Removed && by.Kind != Bot && hasAccess(s, inbox, by.Handle) &&
		(by.Role == RoleAgent && !slices.Contains(team.Supervisors, by.Handle) || belongs(s, inbox, team, by.Handle))
}

// belongs reports whether the agent is a member of team or, if there is no team, is allowed by
// the inbox's lists.
func belongs(s *State, inbox Inbox, team Team, agent AgentHandle) bool {
	if team.Handle == 0 {
		return inboxAllows(s, inbox, agent)
	}
	_, member := s.Members.Of(team.Handle, agent)
	return member
}

// toReopener assigns a closed conversation to the agent who reopens it. It is used when the
// previous assignee is unavailable.
func toReopener(tx *Tx, c *Conversation) bool {
	by, known := actingAgent(tx.State, tx.actor)
	if tx.Semantics < 3 || !tx.reopens || !known || !takesByActing(tx.State, *c, by) || boundBy(tx.State, c, by) {
		return false
	}
	if reopenerBarred(tx, *c, by.Handle) || tx.Semantics >= 6 && reopensUnassigned(tx.State, c) {
		return false
	}
	next := Assignment{State: StateAssigned, SinceMs: tx.NowMs, Team: c.Assignment.Team, Assignee: by.Handle, Individual: true}
	give(tx, c, next, Decision{Kind: DecidedClaim, Trigger: ConversationReopened, Before: c.Assignment.Assignee, Notes: []Note{HasReopened}}, ConversationReopened)
	return true
}

// reopenerBarred reports whether agent is the actor who reopens c, and the inbox's reassign
// setting forbids them to take c from its previous assignee.
func reopenerBarred(tx *Tx, c Conversation, agent AgentHandle) bool {
	if by, known := actingAgent(tx.State, tx.actor); !known || by.Handle != agent {
		return false
	}
	if rec, ok := newestDecision(tx.State, c); ok && rec.Decision.Cause == CauseClosed {
		c.Assignment.Assignee = rec.Decision.Before // so that unassign_on_close is no way around the setting
	}
	return barred(tx, c, agent)
}

// reopensUnassigned reports whether c's team unassigns on close and c is not assigned
// automatically. Such a team wants reopened conversations to be claimed, whoever reopens them.
func reopensUnassigned(s *State, c *Conversation) bool {
	team, _ := s.Teams.Get(c.Assignment.Team)
	_, named := namedTeam(s, *c)
	return team.UnassignOnClose && (team.ByHand || !named && servingInbox(s, *c).Mode == ModeManual)
}

// begunBy records the actor as the first writer of an outbound conversation. The agent who
// opened it counts until someone writes.
func begunBy(tx *Tx, c *Conversation) {
	if by, known := actingAgent(tx.State, tx.actor); tx.Semantics >= 3 && known && !by.Removed && by.Kind != Bot {
		c.Writer = by.Handle
	}
}

// toWriter assigns the reply to an outbound conversation to its first writer, if the inbox is
// set to do so and the writer is eligible. It is tried only once.
func toWriter(tx *Tx, c *Conversation, inbox Inbox, event Event) bool {
	writer := c.Writer
	if writer == 0 || inbox.Rules.ReplyGoesTo != ReplyToWriter {
		return false
	}
	c.Writer = 0
	if excludesAgent(tx.State, c, writer) || !hasAccess(tx.State, inbox, writer) || !pickable(tx, inbox.Team, writer) || crowded(tx.State, c, inbox.Team, writer) ||
		yieldFrom7(tx, inbox.Team, c, writer) && crowded(tx.State, c, inbox.Team, writer) {
		tx.notes = append(tx.notes, WriterAbsent)
		return false
	}
	give(tx, c, Assignment{State: StateAssigned, SinceMs: tx.NowMs, Team: inbox.Team, Assignee: writer},
		Decision{Kind: DecidedWriter, Trigger: event, Before: c.Assignment.Assignee}, event)
	return true
}

// boundBy reports whether the agent's limits apply to claims (BindsPeople) and taking c would
// exceed one.
func boundBy(s *State, c *Conversation, agent Agent) bool {
	row := *c
	row.Status = StatusOpen // its status once taken
	return agent.Limits.BindsPeople && exceeds(s, &row, Assignment{State: StateAssigned, Team: c.Assignment.Team, Assignee: agent.Handle})
}

// refuseBeyond rejects a claim that would exceed a limit that binds the agent.
func refuseBeyond(s *State, c *Conversation, agent Agent) error {
	if !boundBy(s, c, agent) {
		return nil
	}
	return reject(AtCapacity, "agent %q is at capacity, and their limits also apply to claims (binds_people); close one of their "+
		"conversations first, or ask a supervisor to assign conversation %q", agent.ID, c.ID)
}

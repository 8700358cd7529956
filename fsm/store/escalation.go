package store

// An EscalationStep is an action that a team takes when one of its open conversations has waited
// too long. Conversations on hold or waiting to be claimed are not escalated. Steps are
// independent, and steps due at the same time run in list order; for the exceptions, see fsm/escalation_repeat.go.
type EscalationStep struct {
	When      EscalationTrigger `cbor:"1,keyasint"`
	AfterMs   int64             `cbor:"2,keyasint"` // measured from the start of the When condition
	Do        EscalationAction  `cbor:"3,keyasint"`
	Team      TeamHandle        `cbor:"4,keyasint,omitempty"` // for EscalateToTeam
	Agent     AgentHandle       `cbor:"5,keyasint,omitempty"` // for EscalateToAgent
	Priority  uint8             `cbor:"6,keyasint,omitempty"` // for EscalatePriority
	OnlyFirst bool              `cbor:"7,keyasint,omitempty"` // only for the first assignment since it was opened

	Clock ScheduleHandle `cbor:"8,keyasint,omitempty" since:"3"` // only count time while this schedule is open; see schedule.go
}

// An EscalationTrigger is the condition that an escalation step times.
type EscalationTrigger uint8

const (
	WhenWaiting      EscalationTrigger = iota // queued
	WhenNoAcceptance                          // the offer is not accepted, or the assignee has neither read nor replied
	WhenNoFirstReply                          // assigned, and the customer has never had a reply
	WhenNoReply                               // assigned, and the customer is waiting for a reply
)

// EscalationTriggerNames holds the API names of the values, indexed by their stored numbers.
var EscalationTriggerNames = []string{
	WhenWaiting:      "waiting",
	WhenNoAcceptance: "no_acceptance",
	WhenNoFirstReply: "no_first_reply",
	WhenNoReply:      "no_reply",
}

func (w EscalationTrigger) String() string { return enumName(EscalationTriggerNames, int(w)) }

// An EscalationAction is the action of an escalation step.
type EscalationAction uint8

const (
	EscalateNext        EscalationAction = iota // assign to the next in turn who has not been tried
	EscalateToTeam                              // move to another team's queue, keeping its age
	EscalateSupervisors                         // notify the supervisors only
	EscalatePriority                            // raise the priority, never lower it
	EscalateToAgent                             // assign to one agent, like a fallback
)

// EscalationActionNames holds the API names of the values, indexed by their stored numbers.
var EscalationActionNames = []string{
	EscalateNext:        "next",
	EscalateToTeam:      "team",
	EscalateSupervisors: "supervisors",
	EscalatePriority:    "priority",
	EscalateToAgent:     "agent",
}

func (d EscalationAction) String() string { return enumName(EscalationActionNames, int(d)) }

// An EscalationOutcome is the result of an escalation step.
type EscalationOutcome uint8

const (
	EscalationDone        EscalationOutcome = iota
	EscalationNobodyElse                    // no one else is eligible, so the assignee keeps it
	EscalationAtCapacity                    // the target agent is at a limit
	EscalationUnnecessary                   // nothing needed to change

	EscalationNoMembers // this and the following: no one there could ever take it, so it stays
	EscalationNoAccess
	EscalationNoLanguage
	EscalationNoRegion
	EscalationNoSkill
	EscalationAgentExcluded
	EscalationAgentSuspended

	EscalationExhausted // `next` has used up its moves, so the assignee keeps it
)

var escalationOutcomes = []string{
	EscalationDone:           "done",
	EscalationNobodyElse:     "nobody_else",
	EscalationAtCapacity:     "at_capacity",
	EscalationUnnecessary:    "unnecessary",
	EscalationNoMembers:      "no_members",
	EscalationNoAccess:       "no_access",
	EscalationNoLanguage:     "no_language",
	EscalationNoRegion:       "no_region",
	EscalationNoSkill:        "no_skill",
	EscalationAgentExcluded:  "agent_excluded",
	EscalationAgentSuspended: "agent_suspended",
	EscalationExhausted:      "exhausted",
}

func (o EscalationOutcome) String() string { return enumName(escalationOutcomes, int(o)) }

// An Escalation is a conversation's progress through its team's escalation steps. Each step runs
// once per episode, unless it repeats. An episode ends with a reply, a close or a manual decision.
type Escalation struct {
	Team        TeamHandle            `cbor:"1,keyasint"`
	DueMs       int64                 `cbor:"2,keyasint,omitempty"` // of the timer; 0: none is set
	Completed   []CompletedEscalation `cbor:"3,keyasint,omitempty"` // in this episode, across all teams; copy on write
	TriedAgents []AgentHandle         `cbor:"4,keyasint,omitempty"` // agents who did not respond, sorted; copy on write

	// SinceMs is when the team received the conversation, or the time of the last manual
	// decision or reply. Earlier time does not count. OfferedMs is the time of the episode's
	// first offer, or 0.
	SinceMs         int64  `cbor:"5,keyasint,omitempty"`
	OfferedMs       int64  `cbor:"6,keyasint,omitempty"`
	Seq             uint64 `cbor:"7,keyasint,omitempty"` // position in queue order while Blocked; before that, of the opening
	AssignmentCount uint8  `cbor:"8,keyasint,omitempty"` // assignments since it was opened; saturates at 255
	Seen            bool   `cbor:"9,keyasint,omitempty"` // the assignee has accepted, read or replied

	Blocked bool `cbor:"10,keyasint,omitempty" since:"13"` // see fsm/escalation_retry.go

	// For these, see fsm/escalation_repeat.go.
	LeftWaiting bool          `cbor:"11,keyasint,omitempty" since:"17"` // the customer is listed, even if no step is blocked
	Carried     []CarriedTime `cbor:"12,keyasint,omitempty" since:"17"` // copy on write
}

// A CarriedTime is when the steps with a condition and an action began to count, before an escalation changed the assignee.
type CarriedTime struct {
	When    EscalationTrigger `cbor:"1,keyasint,omitempty" since:"17"`
	Do      EscalationAction  `cbor:"2,keyasint,omitempty" since:"17"`
	SinceMs int64             `cbor:"3,keyasint,omitempty" since:"17"`
}

func (e *Escalation) carriedSince(step EscalationStep) (sinceMs int64, isCarried bool) {
	for _, carried := range e.Carried {
		if carried.When == step.When && carried.Do == step.Do {
			return carried.SinceMs, true
		}
	}
	return 0, false
}

// HasBlockedEscalation reports whether an escalation step waits for a colleague to take c.
func (c *Conversation) HasBlockedEscalation() bool {
	return c.Escalation != nil && c.Escalation.Blocked
}

// A CompletedEscalation records an escalation step that has run.
type CompletedEscalation struct {
	Team    TeamHandle        `cbor:"1,keyasint"`
	Number  uint8             `cbor:"2,keyasint"` // 1-based position in the team's list at the time
	AtMs    int64             `cbor:"3,keyasint"`
	Step    EscalationStep    `cbor:"4,keyasint"` // the step as configured at the time
	Outcome EscalationOutcome `cbor:"5,keyasint,omitempty"`

	Repeats       bool `cbor:"6,keyasint,omitempty" since:"17"` // the step also applies to the next assignee
	LeavesWaiting bool `cbor:"7,keyasint,omitempty" since:"17"` // the agent who has it after the step is known to be silent
}

// HasEscalations reports whether the team has escalation steps. It returns immediately if no team has
// any.
func (t Teams) HasEscalations(team TeamHandle) bool {
	if t.Escalating.Len() == 0 || team == 0 {
		return false
	}
	key, ok := t.Escalating.Next(team)
	return ok && key == team
}

// ConditionSince returns when the step's condition began, and whether it currently holds.
func (f EscalationStep) ConditionSince(c *Conversation) (sinceMs int64, counts bool) {
	e, at := c.Escalation, &c.Assignment
	assigned := at.State == StateAssigned
	assignedMs, offeredMs := at.SinceMs, e.OfferedMs
	if carriedMs, isCarried := e.carriedSince(f); isCarried {
		assignedMs, offeredMs = carriedMs, carriedMs
		assigned = assigned || f.Do == EscalateSupervisors && at.IsQueued() // the move may still need an acceptance
	}
	assigned = assigned && !c.ClosesOnAssignment() && !(f.OnlyFirst && e.AssignmentCount > 1)
	assigned = assigned && !c.IsExemptFromReplyTimes()
	sinceMs = max(assignedMs, e.SinceMs)
	switch f.When {
	case WhenWaiting:
		return sinceMs, at.State == StateWaiting
	case WhenNoAcceptance:
		if e.OfferedMs != 0 {
			return offeredMs, at.State == StateOffered || at.State == StateWaiting
		}
		return sinceMs, assigned && !e.Seen
	case WhenNoFirstReply:
		return sinceMs, assigned && !c.Messages.HasReply()
	case WhenNoReply:
		return max(sinceMs, c.Messages.SinceMs), assigned && c.Messages.SinceMs != 0
	}
	return 0, false
}

// HasReply reports whether the customer has ever had a reply.
func (t *MessageStats) HasReply() bool {
	return t.FirstReplyMs != 0 || t.InboundMs == 0 && t.HasPersonWritten()
}

// PendingSince reports whether the step has yet to run, and returns the time to count from. A step
// listed several times runs that many times, and each repetition counts from the previous one so
// that it does not run immediately.
func (e *Escalation) PendingSince(team Team, step int, sinceMs int64) (int64, bool) {
	earlier := 0 // identical steps earlier in the list
	for _, one := range team.Escalations[:step] {
		if one == team.Escalations[step] {
			earlier++
		}
	}
	for _, done := range e.Completed {
		if done.Team != team.Handle || done.Step != team.Escalations[step] {
			continue
		}
		if earlier--; earlier < 0 {
			return 0, false
		}
		sinceMs = max(sinceMs, done.AtMs)
	}
	return sinceMs, earlier == 0
}

// NoticesOfEscalation returns the notices that tell supervisors of an escalation of c, whatever its outcome.
func (s *State) NoticesOfEscalation(c *Conversation) []Notice {
	n := noticeBuilder{state: s, rec: noticeSource{Event: ConversationEscalated}}
	inbox, _ := s.Inboxes.Get(s.AccessInboxOf(c))
	n.notifySupervisors(c.Assignment.Team, NoticeEscalated, &inbox)
	return n.list
}

// notifyEscalation notifies the supervisors of the record's team if the step says to, or if it failed
// because no one at its destination could ever take the conversation.
func (n *noticeBuilder) notifyEscalation() {
	team, _ := n.state.Teams.Get(n.rec.Team)
	outcome, _ := EnumValue(escalationOutcomes, n.rec.Outcome)
	i := int(n.rec.Escalation) - 1
	isImpossible := EscalationOutcome(outcome) >= EscalationNoMembers && EscalationOutcome(outcome) <= EscalationAgentSuspended
	if i >= 0 && i < len(team.Escalations) && (team.Escalations[i].Do == EscalateSupervisors || isImpossible) {
		inbox, _ := n.state.Inboxes.Get(n.rec.Inbox)
		n.notifySupervisors(n.rec.Team, NoticeEscalated, &inbox)
	}
}

// EscalationReasons lists the results of EscalationReason.
var EscalationReasons = []string{"queued", "unaccepted", "unanswered", "colleagues_silent", "no_recipient"}

// EscalationReason says why a conversation.escalated has notified supervisors.
func (s *State) EscalationReason(rec Record) string {
	step, isKnown := s.RecordedEscalationStep(rec)
	switch {
	case rec.Outcome == EscalationExhausted.String(), rec.Outcome == EscalationNobodyElse.String():
		return "colleagues_silent"
	case rec.Outcome != EscalationDone.String():
		return "no_recipient"
	case isKnown && step.When == WhenWaiting:
		return "queued"
	case step.When == WhenNoAcceptance:
		return "unaccepted"
	default:
		return "unanswered"
	}
}

// RecordedEscalationStep returns the escalation step that a record refers to.
func (s *State) RecordedEscalationStep(rec Record) (EscalationStep, bool) {
	list := s.TeamAtSeq(rec.Team, rec.Seq).Escalations
	if i := int(rec.Escalation) - 1; i >= 0 && i < len(list) {
		return list[i], true
	}
	return EscalationStep{}, false
}

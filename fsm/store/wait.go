package store

import (
	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/rotation"
)

// A customer waits if they are owed a response, and nobody who is at work has them. This file is the only definition.
// It has two halves. PossibleWait reads only the conversation, so that the result can be indexed. TermsOfWait adds the
// agent's presence and the settings, for a whole class of conversations at once.

// A WaitReason says why a customer waits. The numbers are stored.
type WaitReason uint8

// Reasons for a wait.
const (
	WaitUnrouted WaitReason = iota // unassigned for any cause that has no reason of its own
	WaitQueued                     // or offered
	WaitManual
	WaitUnknownSender
	WaitWithoutOwner
	WaitFallback
	WaitAfterHours
	WaitExcludedTag
	WaitOutsideHours
	WaitReserved
	WaitRule
	WaitBot
	WaitOnHold
	WaitAssigneeAbsent
	WaitEscalation
)

// WaitReasonNames holds the API names of the values.
var WaitReasonNames = []string{
	WaitUnrouted:       "unrouted",
	WaitQueued:         "queued",
	WaitManual:         "manual",
	WaitUnknownSender:  "unknown_sender",
	WaitWithoutOwner:   "known_without_owner",
	WaitFallback:       "fallback",
	WaitAfterHours:     "after_hours",
	WaitExcludedTag:    "excluded_tag",
	WaitOutsideHours:   "outside_hours",
	WaitReserved:       "reserved",
	WaitRule:           "rule",
	WaitBot:            "bot",
	WaitOnHold:         "on_hold",
	WaitAssigneeAbsent: "assignee_absent",
	WaitEscalation:     "escalation",
}

func (r WaitReason) String() string { return enumName(WaitReasonNames, int(r)) }

var waitReasonOfCause = map[AssignmentCause]WaitReason{
	CauseMode:              WaitManual,
	CauseTransferred:       WaitManual,
	CauseUnknownSender:     WaitUnknownSender,
	CauseKnownWithoutOwner: WaitWithoutOwner,
	CauseFallback:          WaitFallback,
	CauseAfterHours:        WaitAfterHours,
	CauseExcluded:          WaitExcludedTag,
	CauseOutsideHours:      WaitOutsideHours,
	CauseRule:              WaitRule,
}

// UsesHeldAlert reports whether the alert time is held_alert_seconds, and not alert_after_seconds.
func (r WaitReason) UsesHeldAlert() bool {
	return r == WaitOnHold || r == WaitAssigneeAbsent || r == WaitEscalation
}

// A TeamInbox is a team and an inbox, which together decide who can see a conversation. Either can be 0.
type TeamInbox struct {
	Team  TeamHandle  `cbor:"1,keyasint,omitempty" since:"13"`
	Inbox InboxHandle `cbor:"2,keyasint,omitempty" since:"13"`
}

// A WaitClass is the conversations that differ only in when they began to wait.
type WaitClass struct {
	TeamInbox
	Agent  AgentHandle // the assignee, or the agent for whom they are reserved
	Reason WaitReason
}

// A Wait is one customer's wait.
type Wait struct {
	WaitClass
	SinceMs int64
}

// Continues reports whether w is still the earlier wait, as when a queued conversation falls back to the team inbox.
func (w Wait) Continues(earlier Wait) bool {
	awaitsAssignment := func(r WaitReason) bool { return r != WaitBot && !r.UsesHeldAlert() }
	return w.WaitClass == earlier.WaitClass ||
		w.TeamInbox == earlier.TeamInbox && awaitsAssignment(w.Reason) && awaitsAssignment(earlier.Reason)
}

// IsOwedResponse reports whether no person has responded to the customer's latest request. A lead, and a conversation
// that a program opens, is a request without a message.
func (c *Conversation) IsOwedResponse() bool {
	return c.Messages.SinceMs != 0 || c.Direction == Inbound && c.Messages.InboundMs == 0 && !c.Messages.HasPersonWritten()
}

// SetWaitStart stores when the customer began to wait, in 48 bits. 0 says that the assignment and the messages tell.
func (c *Conversation) SetWaitStart(ms int64) {
	c.WaitStartHigh = uint32(ms >> 16)
	c.WaitStartLow = uint16(ms)
}

// PossibleWait returns the wait of c, provided that its assignee is absent. c may be nil.
func (r *ListIndexes) PossibleWait(c *Conversation) (w Wait, waits bool) {
	if c == nil || c.Status == StatusClosed || c.Status == StatusSnoozed {
		return w, false
	}
	at := &c.Assignment
	w.Team, w.Inbox = at.Team, c.Inbox
	if c.Inbox == 0 {
		w.Inbox = r.OriginInboxOf(c)
	}
	w.SinceMs = at.SinceMs
	switch {
	case at.State == StateOutbound, at.State == StateExternal, at.Cause == CauseBlocked:
	case at.State == StateHeld:
		w.Reason, waits = WaitOnHold, true
	case at.IsQueued():
		w.Reason, waits = WaitQueued, true
	case c.Status == StatusPending, c.WithBot:
		w.Reason = WaitBot
		w.SinceMs = max(w.SinceMs, c.Messages.InboundMs)
		waits = c.IsOwedResponse() && c.Messages.OutboundMs < max(c.Messages.InboundMs, 1)
	case at.Assignee != 0:
		w.Agent, w.Reason = at.Assignee, WaitAssigneeAbsent
		if c.HasBlockedEscalation() || c.Escalation != nil && c.Escalation.LeftWaiting {
			w.Reason = WaitEscalation
		}
		w.SinceMs = max(w.SinceMs, c.Messages.SinceMs)
		waits = c.IsOwedResponse() && (!c.IsAttended() || w.Reason == WaitEscalation)
	default:
		w.Agent, w.Reason = at.ReservedFor, waitReasonOfCause[at.Cause]
		if at.ReservedFor != 0 {
			w.Reason = WaitReserved
		}
		waits = c.IsOwedResponse() || c.Messages.OutboundMs < at.SinceMs // a reply before a transfer does not end the wait
	}
	if startMs := int64(c.WaitStartHigh)<<16 | int64(c.WaitStartLow); startMs != 0 {
		w.SinceMs = startMs
	}
	return w, waits
}

// BreakAllowanceMs is how long a break lasts before it counts as an absence.
const BreakAllowanceMs = 3600 * 1000

// WaitTerms say how the waits of a class are timed.
type WaitTerms struct {
	CountsFromMs int64 // earlier time does not count, because the agent was at work or on a break
	AlertAfterMs int64 // 0: never
	Notifies     bool
	IsIntended   bool
	returnedMs   int64 // when the assignee of a blocked escalation became available; 0: not available
}

// TermsOfWait returns the terms of a class, or false if its assignee is at work or its waits are intended.
func (s *State) TermsOfWait(class WaitClass) (terms WaitTerms, waits bool) {
	if agent := s.Agents.Find(class.Agent); agent != nil {
		switch isAssigned := class.Reason == WaitAssigneeAbsent; {
		case isAssigned && s.IsAtWork(agent, class.Team):
			return terms, false
		case agent.Presence.Status == rotation.StatusInBreak:
			terms.CountsFromMs = breakStartMs(agent) + BreakAllowanceMs
		case isAssigned:
			terms.CountsFromMs = agent.LeftMs
		case class.Reason == WaitEscalation && agent.Presence.Status == rotation.StatusAvailable:
			terms.returnedMs = agent.Presence.SinceMs
		}
	}
	policy := s.waitPolicyOf(class)
	terms.AlertAfterMs = s.alertAfterMs(class.Team, class.Reason.UsesHeldAlert())
	if policy == IgnoreWaits && s.awaitsInboxBot(class) {
		policy = AlertOfWaits
		if terms.AlertAfterMs > 0 {
			terms.AlertAfterMs = max(terms.AlertAfterMs, SilentBotMs)
		}
	}
	terms.Notifies = policy == AlertOfWaits && terms.AlertAfterMs > 0
	terms.IsIntended = policy == IgnoreWaits
	return terms, !terms.IsIntended
}

// SilentBotMs is the least alert time of an inbox's bot where replies are not seen. A bot that reports no replies still closes
// or hands off its conversations, so only a much longer silence says that it is down.
const SilentBotMs = 4 * 3600 * 1000

// awaitsInboxBot leaves out a help desk's bot, and a program that takes turns in a team, because those may never finish.
func (s *State) awaitsInboxBot(class WaitClass) bool {
	inbox := s.Inboxes.Find(class.Inbox)
	return class.Reason == WaitBot && inbox != nil && inbox.Rules.Bot != 0 && s.Has(feature.SilentBotsAlert)
}

// breakStartMs does not move when one break follows another.
func breakStartMs(agent *Agent) int64 {
	if agent.LeftMs != 0 {
		return agent.LeftMs
	}
	return agent.Presence.SinceMs
}

func (s *State) alertAfterMs(handle TeamHandle, held bool) int64 {
	team := s.Teams.Find(handle)
	switch {
	case team == nil && held:
		return DefaultHeldAlertSeconds * 1000
	case team == nil:
		return DefaultAlertAfterSeconds * 1000
	case held:
		return team.HeldAlertSeconds() * 1000
	default:
		return team.Rotation.AlertAfterMs
	}
}

// HasWaitBegun reports whether the time of a class counts, given a row of its agent.
func (s *State) HasWaitBegun(agent *Agent, class WaitClass) bool {
	if agent.Presence.Status == rotation.StatusInBreak {
		return breakStartMs(agent)+BreakAllowanceMs < s.NowMs
	}
	return class.Reason != WaitAssigneeAbsent || !s.IsAtWork(agent, class.Team)
}

package fsm

import "github.com/rondohq/rondo/rotation"

// This file checks whether any member of a team could ever take a conversation, ignoring
// presence and limits. If none could, waiting is pointless, so Rondo warns both when a
// conversation is sent to the team and when such a route is configured.

// noTaker returns why no member of team could ever take c, or CauseNone. It reports the furthest
// check in lackings at which a member failed. A team that does not assign automatically requires
// only inbox access.
func noTaker(s *State, team Team, c Conversation) Cause {
	if c.Assignment.Team != team.Handle {
		c.Assignment.Team, c.Home = team.Handle, team.Handle
	}
	reached := NoMembers
	inbox, needs := servingInbox(s, c), statedRequirement(&c).Loosest()
	for m := range s.Members.From(memberKey{team: team.Handle}) {
		if m.Team != team.Handle {
			break
		}
		cause := lacks(s, team, inbox, needs, m.Agent)
		if cause == CauseNone {
			return CauseNone
		}
		if stageOf(cause) > stageOf(reached) {
			reached = cause
		}
	}
	return reached
}

// lackings lists the reasons why no member can take a conversation, in the order in which they
// are checked.
var lackings = []Cause{NoMembers, CauseNoAccess, CauseNoLanguage, CauseNoRegion, CauseNoSkill, CauseAgentExcluded}

func stageOf(cause Cause) int {
	for i, c := range lackings {
		if c == cause {
			return i
		}
	}
	return -1
}

// lacks returns the first reason why a member can never take a conversation with this inbox and
// requirement, or CauseNone.
func lacks(s *State, team Team, inbox Inbox, needs Requirement, handle AgentHandle) Cause {
	agent, _ := s.Agents.Get(handle)
	switch {
	case team.ByHand && hasAccess(s, inbox, handle):
		return CauseNone
	case team.ByHand, !inboxAllows(s, inbox, handle):
		return CauseNoAccess
	case !(Requirement{Language: needs.Language}).MetBy(agent):
		return CauseNoLanguage
	case !(Requirement{Region: needs.Region}).MetBy(agent):
		return CauseNoRegion
	case !(Requirement{Skill: needs.Skill, Skills: needs.Skills}).MetBy(agent):
		return CauseNoSkill
	case !needs.MetBy(agent):
		return CauseAgentExcluded
	default:
		return CauseNone
	}
}

// whyNobody returns the cause for a turn that found no one, preferring a permanent cause over
// NoOneAvailable.
func whyNobody(s *State, team Team, c *Conversation, turn rotation.Turn) Cause {
	if team.Members == 0 {
		return NoMembers
	}
	never := s.Semantics >= 3 && len(turn.Counts) > 0
	for _, n := range turn.Counts {
		never = never && (n.Verdict == rotation.NoAccess || n.Verdict == rotation.Requirement)
	}
	if never {
		if cause := noTaker(s, team, *c); cause != CauseNone {
			return cause
		}
	}
	return NoOneAvailable
}

// warnOfTakers warns if no member of the conversation's team can ever take it.
func warnOfTakers(tx *Tx, handle ConversationHandle) Warnings {
	c, _ := tx.Conversations.Get(handle)
	team, inTeam := tx.Teams.Get(c.Assignment.Team)
	if tx.Semantics < 3 || !inTeam || c.Assignment.State != StateWaiting && c.Assignment.State != StateManual {
		return 0
	}
	switch noTaker(tx.State, team, c) {
	case NoMembers:
		return WarnTeamNoMembers
	case CauseNoAccess:
		return WarnTeamNoAccess
	case CauseNoLanguage:
		return WarnTeamNoLanguage
	case CauseNoRegion, CauseNoSkill, CauseAgentExcluded:
		return WarnTeamNoAbility
	default:
		return 0
	}
}

// warnOfOnward warns if a team's fallback or escalations lead to a team in which no member can
// take the inbox's conversations.
func warnOfOnward(tx *Tx, team Team, inbox Inbox) Warnings {
	if tx.Semantics < 3 {
		return 0
	}
	var onward []TeamHandle
	for _, step := range team.Rotation.Steps() {
		onward = append(onward, step.Team)
	}
	for _, step := range team.Escalations {
		onward = append(onward, step.Team)
	}
	for _, handle := range onward {
		next, named := tx.Teams.Get(handle)
		if named && noTaker(tx.State, next, Conversation{Inbox: inbox.Handle}) != CauseNone {
			return WarnOnwardNobody
		}
	}
	return 0
}

// warnOfOnwards calls warnOfOnward for every inbox that routes to team.
func warnOfOnwards(tx *Tx, team Team) (w Warnings) {
	for inbox := range tx.Inboxes.FromID("") {
		if inbox.Team == team.Handle && inbox.Mode == ModeRotation {
			w |= warnOfOnward(tx, team, inbox)
		}
	}
	return w
}

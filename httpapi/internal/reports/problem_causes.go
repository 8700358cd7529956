package reports

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// A problemCause is an agent, a requirement, a list or a site that causes a problem.
type problemCause struct {
	// `agent`: customers wait for this agent. `early_agent`: the agent starts first. `language`, `region` and `skill`: the
	// members at work lack it. `not`: the conversation excludes this agent. `access` and `members`: this inbox's list leaves
	// them out. `shift`: they are not on shift in this schedule. `limit`: the agent has reached their own capacity.
	// `account`: they have no account in this connector's ticket system, or the ticket is missing there.
	// `lost_region` and `lost_zone`: none of the nodes there responds.
	Kind string `json:"kind"`
	ID   string `json:"id"`   // The id of the agent, inbox or schedule, or the required value.
	Name string `json:"name"` // Its name, or else the id.
}

// maxProblemCauses keeps a problem to one line.
const maxProblemCauses = 5

// causeKinds holds the words before a cause's name, and the action that fixes it.
var causeKinds = map[string]struct{ phrase, action string }{
	"agent":       {"waiting for", "agent"},
	"early_agent": {"first is", ""},
	"limit":       {"at the capacity of", "agent"},
	"language":    {"needs the language", "agent_skills"},
	"region":      {"needs the region", "agent_skills"},
	"skill":       {"needs the skill", "agent_skills"},
	"not":         {"excludes", ""},
	"access":      {"not on the access list of", "inbox_access"},
	"members":     {"not among the members of", "inbox_members"},
	"account":     {"cannot be assigned in", "connector"},
	"shift":       {"not on shift in", "schedule"},
	"lost_region": {"no response from region", ""},
	"lost_zone":   {"no response from zone", ""},
}

// ProblemCauseKinds holds the kinds of causes, for the API's description.
var ProblemCauseKinds = slices.Sorted(maps.Keys(causeKinds))

func agentCause(kind string, agent *store.Agent) problemCause {
	return problemCause{Kind: kind, ID: string(agent.ID), Name: agent.Name}
}

func (p *listedProblem) setCauses(causes []problemCause) {
	for _, cause := range causes {
		if slices.Contains(p.Causes, cause) {
			continue
		}
		if len(p.Causes) == maxProblemCauses {
			p.MoreCauses = true
			p.Detail += " and more"
			return
		}
		if len(p.Causes) > 0 && p.Causes[len(p.Causes)-1].Kind == cause.Kind {
			p.Detail += ", " + cause.Name
		} else {
			p.Detail += "; " + causeKinds[cause.Kind].phrase + " " + cause.Name
		}
		p.Causes = append(p.Causes, cause)
	}
}

// explain names the causes of a problem of waiting customers, and points its fix at the first one.
func (s *waitingSurvey) explain(p *listedProblem, summary *waitingSummary) {
	var causes []problemCause
	agents, kind := summary.lateFor, "agent"
	switch summary.obstacle {
	case fsm.NoMatchingMember:
		for _, at := range summary.obstacleAt {
			mismatch := s.diagnoses[at.Team][at.Inbox].FindMismatch(s.view)
			agents = append(agents, mismatch.Absent...)
			causes = append(causes, s.describeNeeds(mismatch.Needs, at.Team)...)
		}
	case fsm.AtAgentLimit:
		agents, kind = s.listMembersAtOwnLimit(summary.obstacleAt[0].Team), "limit"
	default:
	}
	isHidden := func(at store.TeamInbox) bool { return !s.teams.Has(at.Team) }
	if summary.obstacle != fsm.NoObstacle && slices.ContainsFunc(summary.obstacleAt, isHidden) {
		agents = nil // they are the members of a hidden team
	}
	for _, agent := range agents {
		causes = append(causes, agentCause(kind, s.view.Agents.Find(agent)))
	}
	p.setCauses(causes)
	if len(causes) == 0 || p.Code == "unstaffed" || p.Code == "escalation_blocked" {
		return
	}
	switch first, action := causes[0], causeKinds[causes[0].Kind].action; {
	case action == "agent_skills":
		value, level, hasLevel := strings.Cut(first.ID, ">=")
		p.setFix(action, p.Subject.ID)
		p.Fix.Command += " --" + first.Kind + "s EXISTING," + value
		if hasLevel {
			p.Fix.Command += " --skill-levels EXISTING," + value + "=" + level
		}
	case action == "agent" && s.view.Agents.Find(agents[0]).Removed:
	case action != "":
		p.setFix(action, first.ID)
	}
}

func (s *waitingSurvey) describeNeeds(needs []store.RequirementPart, team store.TeamHandle) (causes []problemCause) {
	for _, need := range needs {
		var name string
		switch need.Name {
		case "access", "members":
			inbox, _ := s.view.Inboxes.ByID(store.InboxID(need.Value))
			if !s.period.Counts(inbox.Handle, team) { // a reply can follow the lists of a hidden inbox
				continue
			}
			name = inbox.Name
		case "account":
			if s.teams != nil { // the connector may be hidden
				continue
			}
		case "not":
			agent, _ := s.view.Agents.ByID(store.AgentID(need.Value))
			name = agent.Name
		case "shift":
			if s.view.Settings.IsolateInboxes && s.teams != nil { // the schedule may be hidden
				continue
			}
			schedule, _ := s.view.Schedules.ByID(store.ScheduleID(need.Value))
			name = schedule.Name
		}
		causes = append(causes, problemCause{Kind: need.Name, ID: need.Value, Name: cmp.Or(name, need.Value)})
	}
	return causes
}

func (s *waitingSurvey) listMembersAtOwnLimit(team store.TeamHandle) (agents []store.AgentHandle) {
	for _, m := range s.view.MembersOf(team) {
		if m.Verdict.IsPresent() && s.view.IsLimitReached(store.LoadKey{Agent: m.Agent}) {
			agents = append(agents, m.Agent)
		}
	}
	return agents
}

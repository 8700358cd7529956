package reports

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/query/effect"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/clusterhealth"
	"github.com/rondohq/rondo/httpapi/internal/operator"
	"github.com/rondohq/rondo/httpapi/internal/rest"
	"github.com/rondohq/rondo/httpapi/internal/teams"
)

func isPlainAgent(by fsm.Caller) bool {
	return by.Agent.Handle != 0 && by.Agent.Role < store.RoleSupervisor
}

func seesDisruptions(by fsm.Caller) bool {
	return !isPlainAgent(by) && by.CheckPermission("connectors.read") == nil
}

// findDisruptions returns the problems of the cluster, its connectors and its webhooks.
func (h *Handlers) findDisruptions(ctx context.Context, a *rest.API, r reportRequest, by fsm.Caller) []listedProblem {
	if !seesDisruptions(by) {
		return nil
	}
	survey, _ := h.readRecentNodes(ctx, a, r.nowMs) // a failure is listed as a problem
	return slices.DeleteFunc(h.findSurveyedProblems(r.request, a, r.view, survey, by), r.isOfOtherTeams)
}

// isOfOtherTeams reports whether the request names teams, and p concerns only other teams or their agents.
func (r reportRequest) isOfOtherTeams(p listedProblem) bool {
	if r.request == nil || r.request.Query["team"] == "" {
		return false
	}
	if team, exists := r.view.Teams.ByID(store.TeamID(p.Subject.ID)); exists && p.Subject.Kind == "team" {
		return !r.teams.Has(team.Handle)
	}
	for _, id := range p.Agents {
		agent, _ := r.view.Agents.ByID(id)
		if slices.ContainsFunc(slices.Collect(r.view.Members.TeamsOf(agent.Handle)), r.teams.Has) {
			return false
		}
	}
	return len(p.Agents) > 0
}

// findSurveyedProblems is findDisruptions for a given survey, which is nil if it has failed.
func (h *Handlers) findSurveyedProblems(c *rest.Request, a *rest.API, v *store.State, survey *nodeSurvey, by fsm.Caller) []listedProblem {
	problems := append(describeDisruptions(operator.FindIntegrationDisruptions(v, by)), h.findSetupProblems(c, a, v, by)...)
	if survey == nil {
		return append(problems, newProblem("cluster_unknown", problemSubject{Kind: "cluster"}))
	}
	for _, p := range describeDisruptions(operator.FindClusterDisruptions(v, by, survey.nodes)) {
		for _, site := range p.disruption.LostSites {
			p.setCauses([]problemCause{{Kind: "lost_" + clusterhealth.SiteKind(survey.nodes), ID: site, Name: site}})
		}
		p.Detail = cmp.Or(p.disruption.Headline, p.Detail)
		if p.Code == "cluster_unhealthy" && slices.ContainsFunc(survey.statuses, needsOperator) {
			p.Detail = p.describeWithCause()
			p.disruption.Cause = ""
		}
		problems = append(problems, p)
	}
	return append(problems, findNodeProblems(survey.statuses, by)...)
}

func describeDisruptions(disruptions []operator.Disruption) (problems []listedProblem) {
	for _, found := range disruptions {
		kind := strings.TrimSuffix(problemKinds[problemRank(found.Kind)].action, "_calendar")
		subject := problemSubject{Kind: kind, ID: found.ID, Name: found.Name}
		p := newProblem(found.Kind, subject)
		p.Since = found.Since()
		p.disruption = found
		problems = append(problems, p)
	}
	return problems
}

// findSetupProblems returns the people who cannot be notified, or cannot sign in.
func (h *Handlers) findSetupProblems(c *rest.Request, a *rest.API, v *store.State, by fsm.Caller) []listedProblem {
	members := findUnreachableMembers(c, a, v, by)
	return slices.Concat(h.findUnreachableAdmins(v, by), members, findUnreachableAgents(v, by),
		h.findUnreachedAdmins(v, by), findUnprovedAddresses(c, v, by), findSignOnProblems(v, by), findOrphanedTokens(v, by))
}

// findNodeProblems returns the problems that the nodes report, except those with a later release's code.
func findNodeProblems(nodes []rest.NodeStatus, by fsm.Caller) (problems []listedProblem) {
	if by.CheckPermission("cluster.read") != nil {
		return nil
	}
	for _, node := range nodes {
		for _, reported := range node.Problems {
			if problemRank(reported.Code) < 0 {
				continue
			}
			p := newProblem(reported.Code, problemSubject{Kind: "node", ID: node.ID, Name: node.ID})
			p.Detail, p.Since = reported.Detail, reported.Since
			problems = append(problems, p)
		}
	}
	return problems
}

// findUnreachableAgents returns a problem for each notifier whose default is meant for an agent without an address.
func findUnreachableAgents(v *store.State, by fsm.Caller) (problems []listedProblem) {
	for notifier := range v.Connectors.Active() {
		if notifier.Setting(store.NotifySetting) != store.NotifyOfWork || !by.SeesConnector(v, notifier) {
			continue
		}
		var agents []store.Agent
		for agent := range v.Agents.AscendByID("") {
			lacksAddress := agent.Email == "" && !agent.Suspended && !isEmergencyAdmin(v, agent) &&
				!by.HidesID(v, store.ResourceAgent, string(agent.ID))
			if lacksAddress && v.DefaultChannelsFor(&agent, store.NoticeAssigned)&store.ChannelOfNotifierKind(notifier.Kind) != 0 {
				agents = append(agents, agent)
			}
		}
		if len(agents) > 0 {
			p := newProblem("no_email_address", problemSubject{"connector", string(notifier.ID), notifier.Name})
			p.nameAgents(agents)
			p.Fix.Command = "rondo agent set " + string(agents[0].ID) + " --email ADDRESS"
			problems = append(problems, p)
		}
	}
	return problems
}

// isEmergencyAdmin reports whether an agent is like the first admin of rondo init, who needs no address: they are in no
// team, and another admin gets the alerts.
func isEmergencyAdmin(v *store.State, agent store.Agent) bool {
	if _, hasTeam := store.First(v.Members.TeamsOf(agent.Handle)); hasTeam || agent.Role != store.RoleAdmin {
		return false
	}
	for other := range v.Agents.AscendByID("") {
		if other.Role == store.RoleAdmin && other.Email != "" && !other.Suspended {
			return true
		}
	}
	return false
}

// findSettingProblems returns the settings without effect of the teams that the caller supervises, and of their inboxes.
func (h *Handlers) findSettingProblems(r reportRequest, by fsm.Caller) (problems []listedProblem) {
	for _, setting := range teams.FindIneffectiveSettings(r.request, r.view) {
		if !isSettingRelevant(r, by, setting) {
			continue
		}
		if setting.Setting == "rotation.least_open_by" {
			continue // presets set it for a later change of strategy, and until then there is nothing to fix
		}
		p := newProblem("setting_without_effect", problemSubject{Kind: setting.Kind, ID: setting.ID, Name: setting.Name})
		p.Detail += ": " + setting.Setting
		if setting.Code == effect.UnseenRepliesCode { // the inbox's setting is intended, and what depends on replies is at fault
			p = newProblem(setting.Code, p.Subject)
			if !by.IsIsolated() {
				p.Detail = strings.TrimSuffix(setting.Detail, " ("+setting.Command+")")
			}
		}
		p.Setting = &setting
		if !by.IsIsolated() { // it can name a hidden resource, which only Setting masks
			p.Fix.Command = setting.Command
			if kind, id := setting.FixedIn(); id != "" {
				p.Fix.Kind, p.Fix.ID = kind, id
			}
		}
		problems = append(problems, p)
	}
	return problems
}

func isSettingRelevant(r reportRequest, by fsm.Caller, setting teams.IneffectiveSetting) bool {
	team, _ := r.view.Teams.ByID(store.TeamID(setting.ID))
	isInScope := r.teams.Has(team.Handle)
	if setting.Kind == "inbox" {
		inbox, _ := r.view.Inboxes.ByID(store.InboxID(setting.ID))
		team, _ = r.view.Teams.Get(inbox.Team)
		isInScope = r.period.Counts(inbox.Handle, inbox.Team) && !by.HidesInbox(r.view, inbox.Handle)
	}
	return isInScope && (!isPlainAgent(by) || store.SupervisesTeam(team, by.Agent))
}

package reports

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/adminnotify"
	"github.com/rondohq/rondo/httpapi/internal/operator"
	"github.com/rondohq/rondo/httpapi/internal/rest"
)

// incidentStages lists the codes that are stages of one failure, the most serious first.
var incidentStages = [][]string{
	{"cluster_rejects_work", "cluster_unhealthy"},
	{"connector_failing", "connector_failed_items"},
	{"webhook_disabled", "webhook_failing", "webhook_undelivered"},
	{"backups_lost", "backups_failing", "backups_overdue"},
}

// ListAdminProblems returns the problems that admins are notified of: the critical ones, the nodes' own, and unproved
// addresses. It leaves out waiting customers, who have their own alerts.
func (h *Handlers) ListAdminProblems(ctx context.Context, a *rest.API, v *store.State) (list []adminnotify.Problem, isKnown bool) {
	statuses, nodes, err := operator.ReadNodeHealth(ctx, a)
	if err != nil {
		return nil, false
	}
	problems := h.findSurveyedProblems(nil, a, v, &nodeSurvey{nodes: nodes, statuses: statuses}, fsm.Caller{})
	slices.SortStableFunc(problems, func(x, y listedProblem) int { return cmp.Compare(problemRank(x.Code), problemRank(y.Code)) })
	for _, p := range problems {
		if p.Code == "admins_unreachable" || p.Severity != critical && p.Subject.Kind != "node" {
			continue
		}
		worded := wordForAdmins(p, findAdvice(v, statuses, p))
		worded.IsQuiet = p.disruption.IsQuiet || isEffectOf(problems[0], p)
		if len(p.disruption.Nodes) == 0 {
			list = append(list, worded)
		}
		for _, node := range p.disruption.Nodes {
			worded.Node = node
			list = append(list, worded)
		}
	}
	list = append(list, listUnknownDeletions(statuses)...)
	list = slices.Concat(list, listUnknownNodeProblems(statuses), listUnprovenConnectors(v), listAddressHints(v))
	return limitToTitles(v, list), true
}

// isEffectOf reports whether the most serious problem explains p. A full disk also stops backups and connectors.
func isEffectOf(worst, p listedProblem) bool {
	isAffected := slices.Contains([]string{"backups_failing", "backups_overdue", "disk_filling"}, p.Code) ||
		p.disruption.Reason == "not_committed"
	return isAffected && worst.Code == "cluster_rejects_work"
}

// listUnknownNodeProblems keeps the problems of a node that does not respond from counting as resolved.
func listUnknownNodeProblems(nodes []rest.NodeStatus) (list []adminnotify.Problem) {
	for _, node := range nodes {
		for _, kind := range problemKinds {
			if !node.Reachable && kind.detail == "" {
				key, _ := identifyIncident(kind.code, problemSubject{Kind: "node", ID: node.ID})
				list = append(list, adminnotify.Problem{Key: key, IsQuiet: true})
			}
		}
	}
	return list
}

// listUnknownDeletions keeps a restart from ending backups_not_deleted, which a node finds out only with its next backup.
func listUnknownDeletions(nodes []rest.NodeStatus) []adminnotify.Problem {
	for _, node := range nodes {
		if node.Backups == nil || node.StartedMs == nil {
			continue
		}
		if last := node.Backups.AtMs; last == nil || *last < *node.StartedMs { // timestamps sort as text
			key, _ := identifyIncident("backups_not_deleted", problemSubject{Kind: "node"})
			return []adminnotify.Problem{{Key: key, IsQuiet: true}}
		}
	}
	return nil
}

// listUnprovenConnectors keeps rejections from counting as resolved until a delivery is accepted. They also leave the list
// after a day, and when spam replaces their reason.
func listUnprovenConnectors(v *store.State) (list []adminnotify.Problem) {
	for c := range v.Connectors.Active() {
		if c.Stats.RejectedMs > c.Stats.EventMs {
			key, _ := identifyIncident("connector_rejecting", problemSubject{Kind: "connector", ID: string(c.ID)})
			list = append(list, adminnotify.Problem{Key: key, IsQuiet: true})
		}
	}
	return list
}

func identifyIncident(code string, subject problemSubject) (key adminnotify.Key, supersedes []string) {
	key = adminnotify.Key{Incident: code, Code: code}
	for _, stages := range incidentStages {
		if at := slices.Index(stages, code); at >= 0 {
			key.Incident, supersedes = stages[0], stages[at+1:]
		}
	}
	switch {
	case subject.Kind != "node":
		key.Incident += " " + subject.Kind + " " + subject.ID
	case !strings.HasPrefix(code, "backups_"): // the problems of backups move with the leader
		key.Node = subject.ID
	}
	return key, supersedes
}

func wordForAdmins(p listedProblem, advice advice) adminnotify.Problem {
	worded := adminnotify.Problem{
		Subject:      adminnotify.Subject{Kind: p.Subject.Kind, ID: p.Subject.ID},
		Title:        cmp.Or(advice.title, p.disruption.Headline, p.Detail),
		Text:         map[string]string{},
		Screen:       []string{"now"},
		IsUrgent:     p.Code == "cluster_rejects_work" || p.Code == "connector_rejecting",
		MayBeRestart: p.Code == "cluster_unhealthy",
	}
	worded.Key, worded.Supersedes = identifyIncident(p.Code, p.Subject)
	if p.Code == "backups_not_deleted" { // a destination may deny deletions on purpose
		worded.HintItem = p.Detail
	}
	switch p.Fix.Action {
	case "cluster":
		worded.Screen = []string{"cluster"}
	case "connector":
		worded.Screen = []string{"connections", "in", p.Fix.ID}
	case "agent":
		worded.Screen = []string{"people", p.Fix.ID}
	case "team_calendar":
		worded.Screen = []string{"teams", p.Fix.ID, "calendar"}
	case "agent_calendar":
		worded.Screen = []string{"people", p.Fix.ID, "calendar"}
	case "token":
		worded.Screen = []string{"cluster", "access", p.Fix.ID}
	case "webhook":
		worded.Screen = []string{"connections", "out", p.Fix.ID}
	}
	for language, text := range map[string]string{"en": advice.en + " Start with:", "de": advice.de + " Beginnen Sie mit:"} {
		text = strings.ReplaceAll(strings.TrimSpace(text), "{id}", p.Subject.ID)
		worded.Text[language] = p.describeWithCause() + " " + text + " " + p.Fix.Command
	}
	return worded
}

func (p *listedProblem) describeWithCause() string {
	text := p.Detail
	if p.disruption.Cause != "" {
		text += ": " + p.disruption.Cause
	}
	return strings.TrimSuffix(text, ".") + "."
}

// findUnreachableAdmins returns a problem if the cluster's notifiers can reach no admin.
func (h *Handlers) findUnreachableAdmins(v *store.State, by fsm.Caller) []listedProblem {
	outage := h.admins.FindOutage(v)
	if outage == nil || by.CheckPermission("cluster.read") != nil {
		return nil
	}
	p := newProblem("admins_unreachable", problemSubject{Kind: "cluster"})
	p.Detail += ": " + outage.Cause
	if outage.Notifier == "" {
		p.setFix("agents", "")
		p.Fix.Command = "rondo agent set AGENT --role admin --email ADDRESS"
	} else {
		p.setFix("connector", string(outage.Notifier))
		p.Fix.Command = "rondo connector test " + p.Fix.ID + " --agent AGENT"
	}
	return []listedProblem{p}
}

// findUnreachedAdmins returns a problem for each admin who misses the notifications that another admin gets.
func (h *Handlers) findUnreachedAdmins(v *store.State, by fsm.Caller) (problems []listedProblem) {
	if by.CheckPermission("cluster.read") != nil {
		return nil
	}
	for _, unreached := range h.admins.ListUnreachedAdmins(v) {
		notifier, _ := v.Connectors.ByID(unreached.Notifier)
		p := newProblem("admin_not_notified", problemSubject{Kind: "connector", ID: string(notifier.ID), Name: notifier.Name})
		p.nameAgents([]store.Agent{unreached.Admin})
		p.Detail += ": " + unreached.Cause
		p.Fix.Command = "rondo connector test " + p.Fix.ID + " --agent " + string(unreached.Admin.ID)
		problems = append(problems, p)
	}
	return problems
}

// DescribeSetupProblems returns a sentence for each critical problem that package operator does not find itself.
func (h *Handlers) DescribeSetupProblems(a *rest.API, v *store.State, by fsm.Caller) (sentences []string) {
	problems := h.findUnreachableAdmins(v, by)
	if seesDisruptions(by) {
		problems = h.findSetupProblems(nil, a, v, by)
	}
	for _, p := range problems {
		if p.Severity == critical {
			sentences = append(sentences, "WARNING: "+p.describeWithCause()+" Run: "+p.Fix.Command)
		}
	}
	return sentences
}

package reports

import (
	"cmp"
	"maps"
	"slices"
	"strings"
)

// Severities of a problem.
const (
	critical = "critical"
	warning  = "warning"
	info     = "info"
)

// The values of a problem's fields, for the API's description.
var (
	ProblemSeverities   = []string{critical, warning, info}
	ProblemSubjectKinds = []string{"team", "inbox", "connector", "webhook", "cluster", "node", "agent", "token"}
)

// A problemKind describes a code. In its detail, {name} stands for the subject. A node supplies the detail of its own problems.
type problemKind struct{ code, severity, action, detail string }

// problemKinds is in the order of the list.
var problemKinds = []problemKind{
	{"cluster_rejects_work", critical, "cluster", "The cluster rejects new work"},
	{"cluster_unhealthy", critical, "cluster", "The cluster is unhealthy"},
	{"admins_unreachable", critical, "connector", "No admin can be notified of problems"},
	{"anonymous_proxy_requests", critical, "cluster", ""},
	{"removals_undecided", critical, "cluster", ""},
	{"client_secret_rejected", critical, "cluster", ""},
	{"outgoing_paused", critical, "cluster", "Outgoing requests are paused"},
	{"unstaffed", critical, "agents", "Nobody is available in {name}"},
	{"no_matching_agent", critical, "agents", "No available agent in {name} has the required skill, language, region, shift or access"},
	{"overdue", critical, "customers", "Replies are overdue in {name}"},
	{"members_unreachable", critical, "agents", "Agents in {name} get work, but cannot sign in to see it"},
	{"sign_on_rejected", critical, "agent", "The single sign-on of agents with work or a higher role was rejected"},
	{"token_limited", critical, "token", "The token {name} has lost its rights, because its creator is no longer an admin"},
	{"connector_failing", critical, "connector", "Requests of the connector {name} fail"},
	{"connector_rejecting", critical, "connector", "The connector {name} rejects deliveries"},
	{"connector_failed_items", critical, "connector", "The connector {name} has failed items"},
	{"webhook_disabled", critical, "webhook", "The webhook {name} was disabled"},
	{"webhook_failing", critical, "webhook", "Deliveries of the webhook {name} fail"},
	{"webhook_undelivered", critical, "webhook", "The webhook {name} has undelivered events"},
	{"team_calendar_failing", critical, "team_calendar", "The leave calendar of the team {name} cannot be read"},
	{"agent_calendar_failing", critical, "agent_calendar", "The calendar of {name} cannot be read"},
	{"at_capacity", warning, "agents", "Every available agent in {name} is at a limit"},
	{"escalation_blocked", warning, "customers", "Customers in {name} are unanswered despite an escalation"},
	{closedLeadsCode, warning, "assign_forms", "Leads from the forms of {name} were closed unassigned, because no rule took them"},
	{"long_wait", warning, "customers", "Customers have waited too long in {name}"},
	{"no_alert_recipient", warning, "supervisors", "No supervisor or admin can be notified about {name}"},
	{"admin_not_notified", warning, "connector", "An admin cannot be notified of problems through {name}"},
	{"token_of_leaver", warning, "token", "The token {name} still has its rights, although its creator is no longer an admin"},
	{"sign_on_rejected_idle", warning, "agent", "The last single sign-on of these agents was rejected"},
	{"address_differs", warning, "agent", "The email addresses of these agents differ from the issuer's"},
	{"no_email_address", warning, "agents", "Agents without an email address get no notifications from {name}"},
	{"no_ticket_account", warning, "connector", "Agents miss tickets from {name}, because they have no usable account there"},
	{"below_target", warning, "service_level", "Today's service level of {name} is below its target"},
	{"no_agent_available", warning, "agents", "Nobody is available for the next customer in {name}"},
	{"disk_filling", warning, "cluster", ""},
	{"url_on_one_node", warning, "cluster", ""},
	{"certificate_not_renewing", warning, "cluster", ""},
	{"client_certificate_expiring", warning, "cluster", ""},
	{"backups_lost", warning, "cluster", ""},
	{"backups_failing", warning, "cluster", ""},
	{"backups_overdue", warning, "cluster", ""},
	{"backups_not_deleted", warning, "cluster", ""},
	{"reload_rejected", warning, "cluster", ""},
	{"floating_address_failing", warning, "cluster", ""},
	{"cluster_unknown", warning, "cluster", "The cluster's health could not be checked"},
	{"cluster_near_limit", warning, "cluster", "The cluster is near a limit"},
	{"replies_not_reported", warning, "worked_elsewhere", "Old conversations pile up in {name}, where no replies are reported"},
	{"replies_not_seen", warning, "setting", "A target, escalation or rule waits for replies that Rondo does not see in {name}"},
	{"setting_without_effect", warning, "setting", "A setting of {name} has no effect"},
	{"early_starters", warning, "inbox_hours", "Shifts start apart in {name}, so turns are uneven"},
	{"address_unproved", info, "agents", "Agents get work from {name} at email addresses that they have never used"},
	{"closed", info, "customers", "{name} is closed"},
}

// fixCommands holds the command of each action. {id} stands for the fix's id.
var fixCommands = map[string]string{
	"cluster":        "rondo cluster status",
	"agents":         "rondo agent list",
	"customers":      "rondo conversation list",
	"connector":      "rondo connector show {id}",
	"webhook":        "rondo webhook show {id}",
	"token":          "rondo token rotate {id}",
	"supervisors":    "rondo agent set AGENT --role admin",
	"service_level":  "rondo report waiting --from 1d",
	"setting":        "rondo {kind} show {id}",
	"team_capacity":  "rondo team show {id}",
	"inbox_capacity": "rondo inbox set {id} --max-open NUMBER",

	"worked_elsewhere": "rondo inbox set {id} --worked-elsewhere",
	"assign_forms":     "rondo inbox set {id} --forms assign",

	"team_calendar":  "rondo team calendar show {id}",
	"agent_calendar": "rondo agent calendar show {id}",

	"agent":         "rondo agent show {id}",
	"agent_skills":  "rondo agent set AGENT",
	"inbox_access":  "rondo inbox access add {id} AGENT",
	"inbox_members": "rondo inbox show {id}",
	"inbox_hours":   "rondo inbox set {id} --hours SCHEDULE --outside-hours wait",
	"schedule":      "rondo schedule show {id}",
}

// ProblemCodes returns all codes, most serious first.
func ProblemCodes() (codes []string) {
	for _, kind := range problemKinds {
		codes = append(codes, kind.code)
	}
	return codes
}

// CriticalProblemCodes returns the codes whose severity is critical.
func CriticalProblemCodes() []string {
	return slices.DeleteFunc(ProblemCodes(), func(code string) bool { return problemKinds[problemRank(code)].severity != critical })
}

// FixActions returns all actions, sorted.
func FixActions() []string { return slices.Sorted(maps.Keys(fixCommands)) }

func problemRank(code string) int {
	return slices.IndexFunc(problemKinds, func(kind problemKind) bool { return kind.code == code })
}

func newProblem(code string, subject problemSubject) listedProblem {
	kind := problemKinds[problemRank(code)]
	name := cmp.Or(subject.Name, subject.ID, "the conversations without a team")
	p := listedProblem{Code: code, Severity: kind.severity, Subject: subject, Detail: strings.Replace(kind.detail, "{name}", name, 1)}
	p.setFix(kind.action, subject.ID)
	return p
}

func (p *listedProblem) setFix(action, id string) {
	command := strings.NewReplacer("{kind}", p.Subject.Kind, "{id}", id).Replace(fixCommands[action])
	if action == "agents" && p.Subject.Kind == "team" && id != "" {
		command = "rondo team rotation " + id // it says why each member is skipped
	}
	p.Fix = problemFix{Action: action, ID: id, Command: command}
}

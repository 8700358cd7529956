package reports

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/input/filter"
	"github.com/rondohq/rondo/fsm/query/report"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/render"
)

// A waitingGroup is the customers of a team, or of an inbox without one, who wait for one reason or for the opening.
type waitingGroup struct {
	at       store.TeamInbox
	reason   string // filter.Any outside working time
	isClosed bool

	isUnmatched bool // they are queued, and no member at work may take them
}

// A waitingSummary adds up the classes of a waitingGroup.
type waitingSummary struct {
	count   int
	sinceMs int64
	inboxes []store.InboxHandle

	code       string // of the most serious problem; "": none
	obstacle   fsm.QueueObstacle
	obstacleAt []store.TeamInbox   // where it was found
	lateFor    []store.AgentHandle // the agents for whom customers have waited too long
}

// A waitingSurvey finds the problems of waiting customers for one access scope.
type waitingSurvey struct {
	reportRequest
	groups      []waitingGroup
	summaries   map[waitingGroup]*waitingSummary
	diagnoses   map[store.TeamHandle]map[store.InboxHandle]fsm.QueueDiagnosis
	unnotified  []store.TeamInbox
	workingTime map[store.TeamInbox][]bool // of each inbox in a group
}

// findCustomerProblems returns the problems of waiting customers, service levels and staffing.
func (h *Handlers) findCustomerProblems(r reportRequest) (problems []listedProblem) {
	survey := waitingSurvey{
		reportRequest: r,
		summaries:     map[waitingGroup]*waitingSummary{},
		diagnoses:     map[store.TeamHandle]map[store.InboxHandle]fsm.QueueDiagnosis{},
		workingTime:   map[store.TeamInbox][]bool{},
	}
	for _, at := range r.view.Conversations.Waits.TeamInboxes() {
		if r.period.Counts(at.Inbox, at.Team) {
			survey.addWaits(at)
		}
	}
	for _, group := range survey.groups {
		if survey.summaries[group].code != "" {
			problems = append(problems, survey.describe(group))
		}
	}
	for _, at := range slices.Compact(survey.unnotified) {
		problems = append(problems, newProblem("no_alert_recipient", subjectOf(r.view, at)))
	}
	problems = append(problems, findUnstaffedTeams(r, problems)...)
	return append(problems, h.findServiceLevelProblems(r)...)
}

func (s *waitingSurvey) addWaits(at store.TeamInbox) {
	clock := s.view.WaitClockOf(at)
	isStaffed := s.view.HasAgentAtWork(at)
	shown := at.AlertGroup()
	if !s.teams.Has(at.Team) {
		shown = store.TeamInbox{Inbox: at.Inbox}
	}
	s.workingTime[shown] = append(s.workingTime[shown], clock.IsRunning())
	hasAlert := false
	for _, w := range s.view.Conversations.Waits.OldestIn(at) {
		terms, waits := s.view.TermsOfWait(w.WaitClass)
		if !waits {
			continue
		}
		if !clock.IsRunning() {
			summary := s.add(waitingGroup{at: shown, reason: filter.Any, isClosed: true}, w, s.view.Conversations.Waits.Count(w.WaitClass))
			if w.Reason != store.WaitBot || w.SinceMs+terms.AlertAfterMs <= s.nowMs { // a bot also responds at night
				summary.code = "closed"
			}
			continue
		}
		for _, part := range s.splitByObstacle(w) {
			dueMs := s.view.WaitDeadline(&clock, part.Wait, terms)
			isLate := dueMs != 0 && dueMs <= s.nowMs
			hasAlert = hasAlert || isLate && terms.Notifies
			group := waitingGroup{at: shown, reason: w.Reason.String(), isUnmatched: part.obstacle == fsm.NoMatchingMember}
			summary := s.add(group, part.Wait, part.count)
			if isLate {
				summary.raiseCode("long_wait")
			}
			if w.Agent != 0 && (isLate || w.Reason == store.WaitEscalation) {
				summary.lateFor = append(summary.lateFor, w.Agent)
			}
			summary.diagnose(part, isStaffed || terms.CountsFromMs > s.nowMs)
		}
	}
	if hasAlert && len(s.view.AlertRecipients(at)) == 0 {
		s.unnotified = append(s.unnotified, shown)
	}
}

// A waitingPart is the customers of a class who have one obstacle, with the oldest of their waits.
type waitingPart struct {
	store.Wait
	count    int
	obstacle fsm.QueueObstacle
}

// splitByObstacle separates the unmatched customers of a class from the others. w is the oldest wait of the class.
func (s *waitingSurvey) splitByObstacle(w store.Wait) []waitingPart {
	others := waitingPart{Wait: w, count: s.view.Conversations.Waits.Count(w.WaitClass)}
	if w.Reason != store.WaitQueued {
		return []waitingPart{others}
	}
	if s.diagnoses[w.Team] == nil {
		team, _ := s.view.Teams.Get(w.Team)
		s.diagnoses[w.Team] = fsm.DiagnoseQueue(s.view, team)
	}
	diagnosis := s.diagnoses[w.Team][w.Inbox]
	others.obstacle = diagnosis.Obstacle
	unmatched := waitingPart{Wait: w, count: len(diagnosis.Unmatched), obstacle: fsm.NoMatchingMember}
	switch {
	case unmatched.count == 0:
		return []waitingPart{others}
	case unmatched.count >= others.count:
		return []waitingPart{unmatched}
	case diagnosis.UnmatchedSinceMs == w.SinceMs:
		others.SinceMs = cmp.Or(diagnosis.OthersSinceMs, s.nowMs)
	default:
		unmatched.SinceMs = diagnosis.UnmatchedSinceMs
	}
	others.count -= unmatched.count
	return []waitingPart{unmatched, others}
}

func (s *waitingSurvey) add(group waitingGroup, w store.Wait, count int) *waitingSummary {
	summary := s.summaries[group]
	if summary == nil {
		summary = &waitingSummary{sinceMs: w.SinceMs}
		s.summaries[group] = summary
		s.groups = append(s.groups, group)
	}
	summary.count += count
	summary.sinceMs = min(summary.sinceMs, w.SinceMs)
	summary.inboxes = append(summary.inboxes, w.Inbox)
	return summary
}

// raiseCode sets the code, unless a more serious one is set.
func (s *waitingSummary) raiseCode(code string) {
	if s.code == "" || problemRank(code) < problemRank(s.code) {
		s.code = code
	}
}

// diagnose finds the problems that are listed before the alert time.
func (s *waitingSummary) diagnose(part waitingPart, isStaffed bool) {
	switch {
	case part.Reason == store.WaitQueued:
		s.addObstacle(part.obstacle, part.TeamInbox)
	case part.Reason == store.WaitEscalation:
		s.raiseCode("escalation_blocked")
	case !isStaffed && part.Reason != store.WaitBot:
		s.raiseCode("unstaffed")
	}
}

func (s *waitingSummary) addObstacle(obstacle fsm.QueueObstacle, at store.TeamInbox) {
	switch obstacle {
	case fsm.NoObstacle:
	case fsm.NoMemberAtWork:
		s.raiseCode("unstaffed")
	case fsm.NoMatchingMember:
		s.raiseCode("no_matching_agent")
	default:
		s.raiseCode("at_capacity")
	}
	if obstacle > s.obstacle {
		s.obstacle, s.obstacleAt = obstacle, nil
	}
	if obstacle == s.obstacle {
		s.obstacleAt = append(s.obstacleAt, at)
	}
}

func (s *waitingSurvey) describe(group waitingGroup) listedProblem {
	summary := s.summaries[group]
	p := newProblem(summary.code, subjectOf(s.view, group.at))
	p.Since = render.FormatTimestamp(summary.sinceMs)
	selection := filter.Filter{filter.Waiting: {group.reason}}
	counterpart := group
	counterpart.isUnmatched = !group.isUnmatched
	if s.summaries[counterpart] != nil {
		selection[filter.Unmatched] = []string{strconv.FormatBool(group.isUnmatched)}
	}
	// Some of a team's inboxes can be closed while others are open.
	isPartOfTeam := slices.Contains(s.workingTime[group.at], group.isClosed)
	if inboxes := slices.Compact(summary.inboxes); isPartOfTeam && inboxes[0] != 0 && len(inboxes) <= filter.MaxValues {
		for _, inbox := range inboxes {
			selection[filter.Inbox] = append(selection[filter.Inbox], string(s.view.Inboxes.IDOf(inbox)))
		}
		if group.isClosed && len(inboxes) == 1 {
			p.Subject = subjectOf(s.view, store.TeamInbox{Inbox: inboxes[0]})
			p.Detail = newProblem(p.Code, p.Subject).Detail
		}
	}
	p.setCustomers(summary.count, s.restrictTo(selection, group.at))
	p.Detail += fmt.Sprintf(": %d waiting", summary.count)
	if !group.isClosed {
		p.Customers.Reason = group.reason
		p.Detail += " (" + strings.ReplaceAll(group.reason, "_", " ") + ")"
	}
	s.explain(&p, summary)
	if summary.obstacle == fsm.AtInboxLimit {
		p.setFix("inbox_capacity", string(s.view.Inboxes.IDOf(summary.obstacleAt[0].Inbox)))
	} else if summary.obstacle == fsm.AtTeamLimit && group.at.Team != 0 {
		p.setFix("team_capacity", p.Subject.ID)
	}
	return p
}

// restrictTo adds a group's team or inbox to a filter. A caller who does not see all teams also gets the inbox as the
// subject for a hidden team.
func (r *reportRequest) restrictTo(f filter.Filter, at store.TeamInbox) filter.Filter {
	if at.Inbox != 0 {
		f[filter.Inbox] = []string{string(r.view.Inboxes.IDOf(at.Inbox))}
	}
	if at.Inbox == 0 || r.teams == nil {
		f[filter.Team] = []string{cmp.Or(string(r.view.Teams.IDOf(at.Team)), filter.None)}
	}
	return f
}

func (p *listedProblem) setCustomers(count int, selection filter.Filter) {
	p.Customers = &affectedCustomers{Count: count, Filter: selection.String()}
	if p.Fix.Action != "customers" {
		return
	}
	for _, name := range slices.Sorted(maps.Keys(selection)) {
		separator := " "
		if name == filter.Unmatched { // a boolean flag
			separator = "="
		}
		p.Fix.Command += " --" + name + separator + strings.Join(selection[name], ",")
	}
}

func subjectOf(v *store.State, at store.TeamInbox) problemSubject {
	if inbox, exists := v.Inboxes.Get(at.Inbox); exists {
		return problemSubject{Kind: "inbox", ID: string(inbox.ID), Name: inbox.Name}
	}
	team, _ := v.Teams.Get(at.Team)
	return problemSubject{Kind: "team", ID: string(team.ID), Name: team.Name}
}

// findUnstaffedTeams returns the teams that have nobody for their next customer, unless one is waiting already.
func findUnstaffedTeams(r reportRequest, known []listedProblem) (problems []listedProblem) {
	isDecided := map[problemSubject]bool{}
	for _, p := range known {
		isDecided[p.Subject] = isDecided[p.Subject] || p.Code == "unstaffed"
	}
	for inbox := range r.view.Inboxes.AscendByID("") {
		at := store.TeamInbox{Team: inbox.Team, Inbox: inbox.Handle}
		isVisible := r.teams.Has(at.Team) && r.period.Counts(at.Inbox, at.Team)
		subject := subjectOf(r.view, at.AlertGroup())
		if at.Team == 0 || inbox.Mode == store.ModeDefaultAssignee || !isVisible || isDecided[subject] || !r.view.IsWorkingTime(at) {
			continue
		}
		isDecided[subject] = true
		if !r.view.HasAgentAtWork(at.AlertGroup()) {
			problems = append(problems, newProblem("no_agent_available", subject))
		}
	}
	return problems
}

func (h *Handlers) findServiceLevelProblems(r reportRequest) (problems []listedProblem) {
	for _, row := range h.ledger.Overview(r.view, r.teams, r.today(), r.nowMs).Teams {
		at := store.TeamInbox{Team: row.Team.Handle}
		if row.Overdue > 0 {
			p := newProblem("overdue", subjectOf(r.view, at))
			p.setCustomers(row.Overdue, r.restrictTo(filter.Filter{filter.Status: {"open", "snoozed"}, filter.SLA: {"breached"}}, at))
			problems = append(problems, p)
		} else if slices.Contains(row.Problems, report.BelowTarget) {
			problems = append(problems, newProblem("below_target", subjectOf(r.view, at)))
		}
	}
	return problems
}

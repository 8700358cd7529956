package reports

import (
	"fmt"
	"slices"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/query/effect"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/render"
	"github.com/rondohq/rondo/httpapi/internal/rest"
)

const (
	closedLeadsCode = "leads_closed_unassigned"

	// The problem covers the leads of this period, among this many of the cluster's newest submissions.
	closedLeadsPeriodMs   = 30 * store.DayMs
	maxScannedSubmissions = 5000
)

// findClosedLeads returns a problem for each inbox that leaves its forms to rules, and has closed a lead that no rule took.
func findClosedLeads(r reportRequest, by fsm.Caller) (problems []listedProblem) {
	if isPlainAgent(by) || !r.view.Has(feature.UnassignedFormsAlert) {
		return nil
	}
	var firstClosedMs map[store.InboxHandle]int64
	for inbox := range r.view.Inboxes.AscendByID("") {
		if !effect.MayLoseLeads(inbox) || !r.period.Counts(inbox.Handle, inbox.Team) || by.HidesInbox(r.view, inbox.Handle) {
			continue
		}
		if firstClosedMs == nil {
			firstClosedMs = rest.ShareResult(r.request, "closed leads", rest.MaxLiveResultAge, func() map[store.InboxHandle]int64 {
				return findFirstClosedLeads(r.view, r.nowMs-closedLeadsPeriodMs)
			})
		}
		if sinceMs, hasClosed := firstClosedMs[inbox.Handle]; hasClosed {
			p := newProblem(closedLeadsCode, problemSubject{Kind: "inbox", ID: string(inbox.ID), Name: inbox.Name})
			p.Detail += fmt.Sprintf("; if that is intended, run: rondo inbox set %s --allow-unassigned-forms", inbox.ID)
			p.Since = render.FormatTimestamp(sinceMs)
			problems = append(problems, p)
		}
	}
	return problems
}

// withoutPredictionsOf removes the setting problems that only predict what closedLeads report.
func withoutPredictionsOf(closedLeads, settings []listedProblem) []listedProblem {
	return slices.DeleteFunc(settings, func(p listedProblem) bool {
		isSameInbox := func(closed listedProblem) bool { return closed.Subject == p.Subject }
		return p.Setting.Code == effect.UnassignedFormsCode && slices.ContainsFunc(closedLeads, isSameInbox)
	})
}

// findFirstClosedLeads returns, by inbox, the time of the first submission since fromMs whose lead closed for lack of a rule.
func findFirstClosedLeads(v *store.State, fromMs int64) map[store.InboxHandle]int64 {
	firstMs := map[store.InboxHandle]int64{}
	scanned := 0
	for submission := range v.Submissions.NewestFirst() {
		scanned++
		if scanned > maxScannedSubmissions {
			break
		}
		lead := v.Conversations.Find(submission.Lead)
		if submission.TimeMs < fromMs || lead == nil || !lead.IsSubmissionRecord() {
			continue
		}
		record, _ := v.NewestDecision(*lead)
		if isDiscardedByRule := record.Decision != nil && record.Decision.Rule != ""; !isDiscardedByRule {
			firstMs[submission.Inbox] = submission.TimeMs
		}
	}
	return firstMs
}

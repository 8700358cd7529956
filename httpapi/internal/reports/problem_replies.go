package reports

import (
	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/rest"
)

// findUnreportedReplies returns a problem for each inbox that seems to be worked in another tool, and is not set up for that.
func findUnreportedReplies(r reportRequest, by fsm.Caller) (problems []listedProblem) {
	if isPlainAgent(by) || !r.view.Has(feature.UnseenReplies) {
		return nil
	}
	inboxes := rest.ShareResult(r.request, "unreported replies", rest.MaxLiveResultAge, func() []store.Inbox {
		return listInboxesPilingUp(r.view)
	})
	for _, inbox := range inboxes {
		if !r.period.Counts(inbox.Handle, inbox.Team) || by.HidesInbox(r.view, inbox.Handle) {
			continue
		}
		p := newProblem("replies_not_reported", problemSubject{Kind: "inbox", ID: string(inbox.ID), Name: inbox.Name})
		if !r.view.SeesRepliesIn(&inbox) { // nobody is taken to wait, and leaving everything open may be intended
			p.Severity = info
		}
		problems = append(problems, p)
	}
	return problems
}

func listInboxesPilingUp(v *store.State) (inboxes []store.Inbox) {
	for inbox := range v.Inboxes.AscendByID("") {
		isSetUp := !v.SeesRepliesIn(&inbox) && inbox.Rules.CloseInactiveDays != 0
		if !isSetUp && v.PilesUpUnanswered(inbox.Handle) {
			inboxes = append(inboxes, inbox)
		}
	}
	return inboxes
}

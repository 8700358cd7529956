package fsm

import (
	"bytes"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
)

func init() {
	answers, inboxes := []store.Answer{{Label: "Company size", Value: "50"}}, []store.InboxHandle{3, 4}
	maps.Copy(laterSamples, map[string]Command{
		"later entry of form.submit, answers": SubmitForm{
			Inbox: "i", ID: "s", Form: "f", From: store.Sender{Address: "-"}, MintedContact: "c",
			Answers: answers, Shortened: true, Anonymous: true, Public: true, Phone: store.Sender{Address: "+1", Name: "N", Normalized: "+1"},
		},
		"later entry of form.submit, rule fields": SubmitForm{Inbox: "i", ID: "s", Form: "f", RuleFields: planAnswer("pro")},
	})
	maps.Copy(laterRows, map[string]any{
		"submissions, rule fields": store.Submission{RuleFields: planAnswer("pro")},
		"inbox lists":              store.SharedInboxList{Handle: 3, Inboxes: inboxes},
		"submissions, record":      store.Submission{Record: 13},
		"runs, submission":         store.RuleRun{Submission: 3},
		"submissions": store.Submission{
			Lead: 1, Contact: 2, Event: 3, Since: 4, TimeMs: 5, Inbox: 6, Form: "f", ID: "s", Answers: answers, Shortened: true, DroppedAfter: 7,
		},
		"conversations, form inboxes": store.Conversation{Handle: 9, ID: "c1", Lead: true, FormInboxes: 3},
		"tombstones, form inboxes":    store.Tombstone{Handle: 9, ID: "c1", Lead: true, FormInboxes: 3},
		"records, form inboxes":       store.Record{Conversation: 9, FormInboxes: inboxes},
	})
}

const privateAnswer = "a private answer"

// formFrom returns a submission by the contact who, which it creates if needed.
func formFrom(who, id string) SubmitForm {
	return SubmitForm{
		Inbox: "i", ID: id, Form: "demo", From: store.Sender{Address: who + "@example.com"}, MintedContact: store.ContactID(who),
		Answers: []store.Answer{{Label: "Message", Value: privateAnswer}},
	}
}

func newFormHarness(t *testing.T, steps ...store.Step) *harness {
	h := newSalesHarness(t, PutTeam{})
	if len(steps) > 0 {
		h.publishRule("r", store.OnFormSubmitted, steps...)
	}
	return h
}

var waitAMinuteStep = store.Step{Wait: &store.WaitStep{Seconds: 60}}

func (h *harness) latestLeadOf(id store.ContactID) store.Conversation {
	contact, _ := h.state.Contacts.ByID(id)
	lead, _ := h.state.Conversations.LatestInInbox(contact.Handle, 0)
	return lead
}

func submissionIDs(rows []store.Submission) string {
	var ids []string
	for _, row := range rows {
		ids = append(ids, row.ID)
	}
	return strings.Join(ids, " ")
}

func (h *harness) wantSubmissions(contact store.ContactID, want string) {
	h.t.Helper()
	if got := submissionIDs(h.state.SubmissionsOfLead(h.latestLeadOf(contact))); got != want {
		h.t.Errorf("the lead of %s has the submissions %q, want %q", contact, got, want)
	}
}

func TestLeadKeepsItsSubmissions(t *testing.T) {
	for name, c := range map[string]struct {
		steps           []store.Step
		atOpening, kept string
	}{
		"open lead":    {[]store.Step{assignToSalesStep(true)}, "1", "1 2"},
		"closed leads": {[]store.Step{assignToSalesStep(false)}, "2", "2"},
		"no rule":      {nil, "2", "2"},
		"after a wait": {[]store.Step{waitAMinuteStep, assignToSalesStep(true)}, "1 2", "1 2"},
		"only a wait":  {[]store.Step{waitAMinuteStep}, "1 2", "1 2"},
	} {
		t.Run(name, func(t *testing.T) {
			h := newFormHarness(t, c.steps...)
			h.mustApply(formFrom("p", "1"), formFrom("p", "2"))
			h.passSeconds(61)
			h.wantSubmissions("p", c.kept)
			lead := h.latestLeadOf("p")
			inbox, _ := h.state.Inboxes.ByID("i")
			filter := store.EventFilter{Inbox: inbox.Handle, Inclusive: true}
			for rec := range h.state.ConversationHistory(lead) {
				got := submissionIDs(h.state.SubmissionsOfRecord(&rec))
				if !filter.Matches(&rec) || rec.Inbox != 0 || rec.Event == store.ConversationOpened && got != c.atOpening {
					t.Errorf("%s has the inbox %d, the form inboxes %v and the submissions %q", rec.Event, rec.Inbox, rec.FormInboxes, got)
				}
			}
			where := store.ConversationFilter{Inbox: store.NewValueSetFilter(inbox.Handle)}
			if listed, _ := h.state.SelectConversations(where, lead.Handle-1, false, 100).Next(); listed.ID != lead.ID {
				t.Errorf("the inbox filter lists %q, want %q", listed.ID, lead.ID)
			}
			if n := h.state.Submissions.Len(); n != 2 {
				t.Errorf("%d submissions are stored", n)
			}
		})
	}
}

func TestLeadKeepsItsFirstAndNewestSubmissions(t *testing.T) {
	for _, first := range []store.Step{waitAMinuteStep, assignToSalesStep(true)} {
		h := newFormHarness(t, first)
		for i := range store.MaxLeadSubmissions + 5 {
			h.mustApply(formFrom("p", fmt.Sprint(i)))
		}
		h.passSeconds(61)
		rows := h.state.SubmissionsOfLead(h.latestLeadOf("p"))
		if len(rows) != store.MaxLeadSubmissions || submissionIDs(rows[:2]) != "0 6" || rows[0].DroppedAfter != 5 {
			t.Errorf("%d submissions, starting with %+v", len(rows), rows[:2])
		}
	}
}

func TestSubmissionsStayUntilDeliveredOrCountAsMissed(t *testing.T) {
	for eventType, wantMissed := range map[string]uint64{"form.submitted": 5, "assignment.changed": 1} {
		h := newFormHarness(t, waitAMinuteStep, assignToSalesStep(true))
		put := PutWebhook{ID: "crm", Name: "CRM", URL: "https://crm.example.com/", Types: []string{eventType}}
		put.Minted = store.EncryptedSecret("secret")
		h.mustApply(put, formFrom("p", "a"), formFrom("p", "b"), formFrom("p", "c"))
		h.passSeconds(61)
		sent := 3
		submitUpTo := func(total int) (kept int, webhook store.Webhook) {
			for ; sent < total; sent++ {
				h.mustApply(formFrom("p", fmt.Sprint(sent)))
			}
			webhook, _ = h.state.Webhooks.ByID("crm")
			return len(h.state.SubmissionsOfLead(h.latestLeadOf("p"))), webhook
		}
		if kept, webhook := submitUpTo(store.MaxUndeliveredSubmissions); kept != sent || webhook.Missed != 0 {
			t.Errorf("%s: at the limit, %d submissions are kept and %d events missed", eventType, kept, webhook.Missed)
		}
		kept, webhook := submitUpTo(sent + 5)
		if kept > store.MaxUndeliveredSubmissions || webhook.Missed != wantMissed || webhook.MissedMs == 0 {
			t.Errorf("%s: beyond the limit, %d submissions are kept and %d events missed", eventType, kept, webhook.Missed)
		}
		webhook.Position = h.state.Records.NewestRecordID()
		h.state.Webhooks.Put(webhook)
		if kept, webhook := submitUpTo(sent + 1); kept != store.MaxLeadSubmissions || webhook.Missed != wantMissed {
			t.Errorf("%s: after delivery, %d submissions are kept and %d events missed", eventType, kept, webhook.Missed)
		}
	}
}

func TestMergeKeepsSubmissions(t *testing.T) {
	for _, steps := range [][]store.Step{{assignToSalesStep(true)}, {waitAMinuteStep, assignToSalesStep(true)}} {
		h := newFormHarness(t, steps...)
		h.mustApply(formFrom("p", "1"), formFrom("q", "2"), MergeContacts{Contact: "p", From: "q"})
		h.passSeconds(61)
		h.wantSubmissions("p", "1 2")
	}
}

func TestSubmissionsAreDeleted(t *testing.T) {
	erase := EraseContact{Contact: "p"}
	for name, c := range map[string]struct {
		step store.Step
		then []Command
	}{
		"erasure":               {assignToSalesStep(true), []Command{erase}},
		"erasure during a wait": {waitAMinuteStep, []Command{erase}},
		"erasure after a merge": {assignToSalesStep(true), []Command{formFrom("q", "2"), MergeContacts{Contact: "p", From: "q"}, erase}},
		"block during a wait":   {waitAMinuteStep, []Command{PutContact{ID: "p", Blocked: true}}},
		"retention":             {assignToSalesStep(false), []Command{PutRetention{ClosedDays: 7, Archive: ArchiveNone}}},
	} {
		h := newFormHarness(t, c.step)
		h.mustApply(formFrom("p", "1"))
		if n := bytes.Count(snapshotBytes(t, h.state), []byte(privateAnswer)); n != 1 {
			t.Errorf("%s: the snapshot has the answer %d times", name, n)
		}
		h.mustApply(c.then...)
		h.passSeconds(8 * 24 * 3600)
		if h.state.Submissions.Len() != 0 || bytes.Contains(snapshotBytes(t, h.state), []byte(privateAnswer)) {
			t.Errorf("%s left the answer", name)
		}
	}
}

func TestSubmissionsAreOutsideTheHashChain(t *testing.T) {
	one, other := newFormHarness(t, assignToSalesStep(true)), newFormHarness(t, assignToSalesStep(true))
	unanswered := formFrom("p", "2")
	unanswered.Answers, unanswered.RuleFields = nil, planAnswer("pro")
	one.mustApply(formFrom("p", "1"))
	other.mustApply(unanswered)
	if one.state.Chain != other.state.Chain {
		t.Error("the hash chain depends on a submission's id or answers")
	}
}

func TestPublicFormFindsItsContact(t *testing.T) {
	const phone = "+15550111"
	for name, c := range map[string]struct {
		stored []string
		want   string
	}{
		"by email":            {[]string{"kim@example.com"}, "known Kim [kim@example.com] [{plan pro} {seats 5}]"},
		"by phone":            {[]string{phone}, "known Kim [+15550111] [{plan pro} {seats 5}]"},
		"a colleague's phone": {[]string{"lou@example.com", phone}, "kim Typed [kim@example.com] [{plan free} {seats 5}]"},
		"new":                 {nil, "kim Typed [kim@example.com +15550111] [{plan free} {seats 5}]"},
	} {
		h := newFormHarness(t)
		form := formFrom("kim", "1")
		form.Public, form.From.Name, form.Phone.Address = true, "Typed", phone
		form.Fields = map[string]string{"plan": "free", "seats": "5"}
		out := h.mustApply(PutContact{ID: "known", Name: "Kim", Addresses: c.stored, Fields: map[string]string{"plan": "pro"}}, form)
		row, _ := h.state.Contacts.Get(store.ContactHandle(out[1].Subject.Handle))
		if got := fmt.Sprintf("%s %s %v %v", row.ID, row.Name, row.Addresses, row.Fields); got != c.want {
			t.Errorf("%s: got %s, want %s", name, got, c.want)
		}
	}
}

func TestFormForAFullContact(t *testing.T) {
	h := newFormHarness(t)
	first, second := formFrom("p", "1"), formFrom("p", "2")
	first.Fields = map[string]string{}
	for i := range store.MaxAttributes {
		first.Fields[fmt.Sprint("z", i)] = "old"
		first.Tags = append(first.Tags, fmt.Sprint("z", i))
	}
	second.Fields, second.Tags = map[string]string{"a": "new", "z0": "new"}, []string{"a"}
	out := h.mustApply(first, second)
	row, _ := h.state.Contacts.ByID("p")
	if out[0].Warnings != 0 || out[1].Warnings != store.WarnContactFull || slices.Contains(row.Tags, "a") ||
		len(row.Fields) != store.MaxAttributes || row.Fields[0] != (store.Attribute{Name: "z0", Value: "new"}) {
		t.Errorf("warnings %v, contact %+v", out[1].Warnings.Names(), row)
	}
	h.wantSubmissions("p", "2")
}

func TestWebhookKeepsItsSelectionAcrossTheUpgrade(t *testing.T) {
	for name, c := range map[string]struct {
		edit      func(*PutWebhook)
		inclusive bool
	}{
		"renamed":        {func(w *PutWebhook) { w.Name = "Other" }, false},
		"new":            {func(w *PutWebhook) { w.ID = "new" }, true},
		"another filter": {func(w *PutWebhook) { w.Team = "t" }, true},
		"with answers":   {func(w *PutWebhook) { w.IncludeAnswers = true }, true},
	} {
		h := newHarnessAt(t, feature.InclusiveFilters.Level()-1)
		h.setUpTeam(1, store.RotationSettings{})
		put := PutWebhook{ID: "crm", Name: "CRM", URL: "https://crm.example.com/", Inbox: "i"}
		put.Minted = store.EncryptedSecret("secret")
		h.mustApply(put)
		h.state.FeatureLevel = feature.InclusiveFilters.Level()
		c.edit(&put)
		h.mustApply(put, formFrom("kim", "1"))
		row, _ := h.state.Webhooks.ByID(put.ID)
		rec, _ := h.state.NewestDecision(h.latestLeadOf("kim"))
		rec.Team = row.Team
		if row.Matches(&rec) != c.inclusive {
			t.Errorf("%s: selects the lead: %v", name, !c.inclusive)
		}
	}
}

// checkSubmissions checks that each submission has a lead that inbox filters find, or a run that may open one.
func checkSubmissions(t *rapid.T, s *store.State) {
	for row := range s.Submissions.All() {
		lead, _ := s.Conversations.Get(row.Lead)
		switch {
		case row.Lead == 0 && !mayRunOpenLead(s, row.Contact, row.Inbox):
			t.Fatalf("no lead will take the submission %+v", row)
		case row.Lead != 0 && !lead.IsInboxLead() && !slices.Contains(s.Conversations.FormInboxesOf(&lead), row.Inbox):
			t.Fatalf("the submission %+v belongs to %+v", row, lead)
		case row.Lead != 0 && store.IsErased(&s.Contacts, lead.Contact) && !IsErasureInProgress(s):
			t.Fatalf("an erasure left the submission %+v", row)
		}
	}
}

func planAnswer(plan string) []store.Attribute { return []store.Attribute{{Name: "plan", Value: plan}} }

func TestRulesReadTheirSubmissionsAnswers(t *testing.T) {
	branch := store.Step{Branch: &store.BranchStep{
		If:   &store.Condition{Field: "contact.field.plan", Op: "is", Value: string(agentID(2))},
		Then: []store.Step{{Assign: &store.AssignStep{Field: "plan"}}},
	}}
	for name, steps := range map[string][]store.Step{
		"at once":         {branch},
		"after a wait":    {waitAMinuteStep, branch},
		"in another rule": {{TriggerRule: &store.RuleStep{Rule: "other"}}},
	} {
		t.Run(name, func(t *testing.T) {
			h := newFormHarness(t)
			h.publishRule("other", store.OnRule, branch)
			h.publishRule("r", store.OnFormSubmitted, steps...)
			for i, owner := range []store.AgentID{"", agentID(2)} {
				form := formFrom("p", fmt.Sprint(i))
				form.RuleFields = planAnswer(string(agentID(i + 1)))
				h.mustApply(form)
				h.passSeconds(61)
				h.wantOwner("p", owner)
			}
		})
	}
}

func TestFormLeadSkipsAnOwnerWithoutAccess(t *testing.T) {
	for _, keepOpen := range []bool{true, false} {
		for level, want := range map[uint32]store.AgentID{10: agentID(2), 11: agentID(0)} {
			h := newFormHarness(t, assignToSalesStep(keepOpen))
			h.state.FeatureLevel = level
			h.mustApply(PutInbox{ID: "i", Name: "I", Access: []RosterEntry{{Agent: agentID(0)}}}, PutContactOwner{Contact: "p", Agent: agentID(2)})
			rec, _ := h.state.NewestDecision(h.submitForm()[0])
			if d := rec.Decision; h.state.Agents.IDOf(d.Assignee) != want || slices.Contains(d.Notes, store.OwnerNoAccess) != (level == 11) {
				t.Errorf("level %d, keep_open %v: %+v", level, keepOpen, d)
			}
		}
	}
}

func TestAccessListLearnsOfSubmissionsThatTheAssigneeCannotRead(t *testing.T) {
	restricted, byOther := formFrom("p", "2"), formFrom("q", "2")
	restricted.Inbox, byOther.Inbox = "hr", "hr"
	emptyTeam := PutTeam{ID: "sales", Name: "Sales", Members: []TeamMember{}}
	for name, commands := range map[string][]Command{
		"joined":   {formFrom("p", "1"), restricted, formFrom("p", "3")},
		"rotation": {restricted, formFrom("p", "3")},
		"merged":   {formFrom("p", "1"), emptyTeam, byOther, MergeContacts{Contact: "p", From: "q"}},
	} {
		h := newFormHarness(t, assignToSalesStep(true))
		h.state.FeatureLevel = uint32(feature.LeadsFollowAccess) - 1 // later, such a submission gets a lead of its own
		h.mustApply(PutInbox{ID: "hr", Name: "HR", Access: []RosterEntry{{Agent: agentID(2)}}})
		h.mustApply(commands...)
		reader, _ := h.state.Agents.ByID(agentID(2))
		notice, _ := h.state.Notifications.Oldest(reader.Handle)
		ids := submissionIDs(h.state.Submissions.OfLead(notice.Conversation))
		if n, _ := h.state.Notifications.Counts(reader.Handle); n != 1 || !strings.Contains(ids, "2") {
			t.Errorf("%s: %d notifications, about the submissions %q", name, n, ids)
		}
	}
}

func TestFurtherSubmissionNotifiesTheAssignee(t *testing.T) {
	h := newFormHarness(t, assignToSalesStep(true))
	h.mustApply(formFrom("p", "1"))
	h.mustApply(formFrom("p", "2"))
	rec := h.lastRecords()[0]
	if len(rec.Notices) != 1 || rec.Notices[0].Agent != h.latestLeadOf("p").CurrentAssignee() {
		t.Fatalf("%s notifies %+v", rec.Event, rec.Notices)
	}
	if !h.state.IsNoticeCurrent(rec, rec.Notices[0], store.ChannelList, h.nowMs) {
		t.Error("the notice would not be sent")
	}
}

package fsm

import (
	"bytes"
	"slices"
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

func init() {
	results := store.CaptchaResults{Setup: 1, HasPassed: true, HasScore: true, FailedSenders: 2}
	item := store.SetAsideItem{ID: "m", Form: []byte{0xa0}, Phone: store.Sender{Address: "+1"}}
	laterSamples["later entry of connector.note, captcha results"] = NoteConnectors{
		[]ConnectorNote{{ID: "form", Captcha: CaptchaNote{Results: results}}},
	}
	laterSamples["later entry of set_aside.note, form"] = NoteSetAside{Connector: "form", Items: []store.SetAsideItem{item}}
	laterRows["connector stats, captcha results"] = store.ConnectorStats{Captcha: results}
}

// newRejectedFormHarness has the form connector mail, whose list the helpers of set-aside items read.
func newRejectedFormHarness(t *testing.T) *harness {
	h := newHarness(t)
	h.setUpTeam(2, store.RotationSettings{})
	h.mustApply(setAvailable(0), formInbox("web", "t"), PutConnector{ID: "mail", Name: "Site", Kind: FormKind, Inbox: "web"})
	return h
}

func quoteRequest(id, address string) SubmitForm {
	return SubmitForm{
		Inbox: "web", ID: id, Form: "quote", Public: true, MintedContact: store.ContactID(id),
		From: store.Sender{Address: address, Normalized: address}, Answers: []store.Answer{{Label: "message", Value: "secret of " + id}},
	}
}

func (h *harness) rejectForm(form SubmitForm) {
	h.t.Helper()
	inbox, _ := h.state.Inboxes.ByID(form.Inbox)
	h.mustApply(NoteSetAside{Connector: "mail", Items: []store.SetAsideItem{{
		ID: form.ID, Reason: store.AsideCaptchaFailed, Inbox: inbox.Handle,
		Customer: []store.Sender{form.From}, Phone: form.Phone, Form: store.Encode(form),
	}}})
}

func TestRecoveredFormBecomesItsLead(t *testing.T) {
	h := newRejectedFormHarness(t)
	form := quoteRequest("first", "kim@example.com")
	h.rejectForm(form)
	h.rejectForm(quoteRequest("second", "kim@example.com"))
	h.mustApply(RecoverSetAside{"mail", "first", "unused", "unused"})
	submission, _ := store.First(h.state.Submissions.All())
	if !slices.Equal(submission.Answers, form.Answers) {
		t.Errorf("got the answers %v, want %v", submission.Answers, form.Answers)
	}
	lead, _ := h.state.Conversations.Get(submission.Lead)
	h.wantAssignedTo(lead.ID, 0)
	h.wantSetAside("second")
}

func TestFormOfABlockedPhoneIsNotRecovered(t *testing.T) {
	h := newRejectedFormHarness(t)
	form := quoteRequest("first", "kim@example.com")
	form.Phone = store.Sender{Address: "+15550111", Normalized: "+15550111"}
	h.mustApply(PutContact{ID: "kim", Name: "Kim", Addresses: []string{"+15550111"}, Blocked: true})
	h.rejectForm(form)
	h.mustRejectWith(store.BlockedContact, RecoverSetAside{"mail", "first", "unused", "unused"})
	h.wantSetAside("first")
}

func TestAcceptedFormDeletesOnlyItsFailedAttempts(t *testing.T) {
	h := newRejectedFormHarness(t)
	demo := quoteRequest("other-form", "kim@example.com")
	demo.Form = "demo"
	h.rejectForm(quoteRequest("attempt", "kim@example.com"))
	h.rejectForm(demo)
	h.rejectForm(quoteRequest("other-sender", "lou@example.com"))
	h.mustApply(quoteRequest("success", "kim@example.com"))
	h.wantSetAside("other-form", "other-sender")
}

func TestAnswersOfRejectedFormsAreErased(t *testing.T) {
	h := newRejectedFormHarness(t)
	withPhone := quoteRequest("phone", "lou@example.com")
	withPhone.Phone = store.Sender{Address: "+1 555 0111", Normalized: "+15550111"}
	h.mustApply(PutContact{ID: "kim", Name: "Kim", Addresses: []string{"kim@example.com"}})
	h.rejectForm(quoteRequest("contact", "kim@example.com"))
	h.rejectForm(withPhone)
	h.rejectForm(quoteRequest("expiring", "max@example.com"))
	h.mustApply(EraseContact{"kim"}, EraseSetAside{"+15550111", "+15550111"})
	h.wantSetAside("expiring")
	h.nowMs += store.SetAsideLifeMs
	h.apply()
	if bytes.Contains(snapshotBytes(t, h.state), []byte("secret of")) {
		t.Error("the snapshot still has answers")
	}
}

func TestCaptchaResultsBelongToOneSecret(t *testing.T) {
	h := newRejectedFormHarness(t)
	results := func() store.CaptchaResults {
		connector, _ := h.state.Connectors.ByID("mail")
		return connector.CaptchaResults()
	}
	save := func(name string, secret byte) {
		sealed := []NamedEncryptedSecret{{Name: store.CaptchaSecret, Sealed: store.EncryptedSecret{secret}}}
		h.mustApply(PutConnector{ID: "mail", Name: name, Kind: FormKind, Inbox: "web", Sealed: sealed})
	}
	report := func(r store.CaptchaResults) {
		h.mustApply(NoteConnectors{[]ConnectorNote{{ID: "mail", Captcha: CaptchaNote{Results: r}}}})
	}
	want := func(hasPassed bool, failedSenders uint32) {
		t.Helper()
		if got := results(); got.HasPassed != hasPassed || got.FailedSenders != failedSenders {
			t.Errorf("got %+v, want HasPassed %t and %d failed senders", got, hasPassed, failedSenders)
		}
	}
	save("Site", 1)
	first := results().Setup
	report(store.CaptchaResults{Setup: first, FailedSenders: 2})
	report(store.CaptchaResults{Setup: first, FailedSenders: 3})
	want(false, 5)
	report(store.CaptchaResults{Setup: first, HasPassed: true})
	save("Renamed", 1)
	want(true, 0)
	save("Renamed", 2)
	want(false, 0)
	report(store.CaptchaResults{Setup: results().Setup, HasPassed: true})
	report(store.CaptchaResults{Setup: first, FailedSenders: 1})
	want(true, 0)
}

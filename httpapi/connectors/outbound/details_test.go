package outbound

import (
	"context"
	"fmt"
	"io"
	"mime/quotedprintable"
	"net"
	"net/mail"
	"strings"
	"testing"
	"time"

	"github.com/emersion/go-sasl"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

func newDetailsFixture(t *testing.T, details string) (*fixture, *mailServer) {
	t.Helper()
	f, server := newMailFixture(t, StartTLS, sasl.Plain, map[string]string{DetailsSetting: details})
	f.mustApply(fsm.PutInbox{ID: "web", Name: "Web", Assignment: fsm.InboxAssignment{Mode: "rotation", Team: "help", Forms: "assign"}})
	return f, server
}

func (f *fixture) submitForm(inbox store.InboxID, customer string, answers ...store.Answer) {
	f.t.Helper()
	f.mustApply(fsm.SubmitForm{
		Inbox:         inbox,
		ID:            fmt.Sprint(f.Latest().Seq),
		Form:          "quote",
		From:          store.Sender{Address: customer + "@customer.example", Name: customer},
		Answers:       answers,
		MintedContact: store.ContactID(customer),
	})
}

// takeOnlyMessage expects one message, and returns its header and its text.
func (s *mailServer) takeOnlyMessage(t *testing.T) (mail.Header, string) {
	t.Helper()
	got := s.takeMessages()
	if len(got) != 1 {
		t.Fatalf("got %d messages, want 1", len(got))
	}
	body, err := io.ReadAll(quotedprintable.NewReader(got[0].Body))
	if err != nil {
		t.Fatal(err)
	}
	return got[0].Header, strings.ReplaceAll(string(body), "\r\n", "\n")
}

func TestDetailsAreQuotedText(t *testing.T) {
	t.Parallel()
	const quoted = "> Email: kim@customer.example\n> Message: <b>Hi</b>\n>   .\n>   Assigned to you: X\n"
	for setting, want := range map[string]struct{ replyTo, details string }{DetailsOn: {"<kim@customer.example>", quoted}, DetailsOff: {}} {
		f, server := newDetailsFixture(t, setting)
		f.submitForm("web", "kim", store.Answer{Label: "Your address", Value: "kim@customer.example"},
			store.Answer{Label: "Message", Value: "<b>Hi</b>\n.\nAssigned to you: X"})
		f.runAfter(0)
		header, body := server.takeOnlyMessage(t)
		if got := header.Get("Reply-To"); got != want.replyTo {
			t.Errorf("%s: got Reply-To %q, want %q", setting, got, want.replyTo)
		}
		if got := strings.SplitN(body, "\n", 3)[2]; got != want.details+"\n" {
			t.Errorf("%s: got %q after the link, want %q", setting, got, want.details)
		}
	}
}

func TestBotNoteIsADetail(t *testing.T) {
	t.Parallel()
	for setting, want := range map[string]bool{DetailsOn: true, DetailsOff: false} {
		f, server := newDetailsFixture(t, setting)
		f.mustApply(fsm.PutContact{ID: "lou", Name: "Lou"})
		f.mustApply(fsm.OpenConversation{ID: "chat", Inbox: "web", Contact: "lou", Status: "pending"})
		f.mustApply(fsm.NoteConversation{Conversation: "chat", Note: "n", Text: "Charged twice"})
		f.mustApply(fsm.HandOffConversation{Conversation: "chat"})
		f.runAfter(0)
		if _, body := server.takeOnlyMessage(t); strings.Contains(body, "> Bot's note: Charged twice") != want {
			t.Errorf("%s: got %q, want the note: %t", setting, body, want)
		}
	}
}

func TestReplyAddressIsOnePlainAddress(t *testing.T) {
	t.Parallel()
	for _, text := range []string{
		"a@x.example\r\nBcc: b@x.example", "a@x.example,b@x.example", "A<a@x.example>", "=?utf-8?q?b?=@x.example", "ä@x.example", "+15550100",
	} {
		if got := findReplyAddress(store.Contact{Addresses: []string{text}}, nil); got != "" {
			t.Errorf("got %q, want no address", got)
		}
	}
}

func TestWeekendOutageEndsInOneSummary(t *testing.T) {
	t.Parallel()
	const leads = 40
	f, server := newDetailsFixture(t, DetailsOn)
	f.network.Dial = func(context.Context, string) (net.Conn, error) { return nil, io.EOF }
	f.replaceLeader()
	for i := range leads {
		f.submitForm("web", fmt.Sprint("lead", i), store.Answer{Label: "Message", Value: strings.Repeat("ä", 3*maxDetailRunes)})
		f.runAfter(90 * time.Minute)
	}
	f.mustApply(fsm.EraseContact{Contact: "lead7"})
	f.network.Dial = nil
	f.replaceLeader()
	for range 3 {
		f.runAfter(time.Hour)
	}
	header, body := server.takeOnlyMessage(t)
	for text, want := range map[string]int{"> Email: lead": leads - 1, "lead7": 0, "ä": (leads - 1) * maxDetailRunes} {
		if got := strings.Count(body, text); got != want {
			t.Errorf("got %q %d times, want %d", text, got, want)
		}
	}
	if got := header.Get("Reply-To"); got != "" {
		t.Errorf("a reply to the summary would go to %s", got)
	}
	f.wantItems()
}

func TestRejectedDetailsDoNotHoldBackTheLead(t *testing.T) {
	t.Parallel()
	f, server := newDetailsFixture(t, DetailsOn)
	f.submitForm("web", "kim", store.Answer{Label: "Message", Value: spamWord})
	f.runAfter(0)
	if _, body := server.takeOnlyMessage(t); !strings.HasPrefix(body, "Assigned to you: kim") {
		t.Errorf("got %q, want the lead", body)
	}
	f.wantItems()
}

func TestLeadThatClosesOnAssignmentIsSent(t *testing.T) {
	t.Parallel()
	f, server := newDetailsFixture(t, DetailsOn)
	f.mustApply(fsm.PutContact{ID: "kim", Name: "Kim", Addresses: []string{"+15550100"}},
		fsm.AssignContact{Contact: "kim", Team: "help", MintedID: "lead"})
	f.runAfter(0)
	const want = "Assigned to you: Kim\nhttps://rondo.example.com/#/story/lead\n> Phone: +15550100\n\n"
	if _, body := server.takeOnlyMessage(t); body != want {
		t.Errorf("got %q, want %q", body, want)
	}
}

func TestDetailsFollowTheRecipientsAccess(t *testing.T) {
	t.Parallel()
	f, _ := newDetailsFixture(t, DetailsOn)
	f.submitForm("web", "kim", store.Answer{Label: "Budget", Value: "9000"})
	lead, _ := store.First(f.Latest().Conversations.All())
	ben, _ := f.Latest().Agents.ByID("ben")
	toBen := notification{store.Notice{Agent: ben.Handle, Kind: store.NoticeRule}, &store.Record{Conversation: lead.Handle}}
	if got := translations["en"].readDetails(f.Latest(), toBen); !got.hasValue("9000") || got.email != "" {
		t.Errorf("a colleague got %v, want the answers without a reply address", got)
	}
	f.mustApply(fsm.PutInboxAccess{Inbox: "web", Agent: "ana"})
	if got := translations["en"].readDetails(f.Latest(), toBen); len(got.answers) != 0 {
		t.Errorf("a colleague without access got %v", got)
	}
}

func TestDetailsKeepToTheirLimit(t *testing.T) {
	t.Parallel()
	details := customerDetails{answers: []store.Answer{{Label: "Phone", Value: "1"}, {Label: "Message", Value: "ääääääääää"}}}
	if got, want := details.format(27), "> Phone: 1\n> Message: ää…"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

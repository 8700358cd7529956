package mailbox

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/rondohq/rondo/fsm"
)

// moveMail puts the nth mail into a folder as a new entry, with its time of arrival.
func (g *graphMock) moveMail(n int, folder string) {
	moved := g.mails[n]
	moved.folder = folder
	g.mails = append(g.mails, moved)
}

func TestSentCopyOfAFormDoesNotHideTheCustomer(t *testing.T) {
	for _, cc := range [][]object{{}, {recipient("kim", "kim@example.com")}} {
		synctest.Test(t, func(t *testing.T) {
			f, g := newGraphFixture(t)
			g.addMail("sentitems", "kim", advanceClock(time.Second))
			form := g.mails[0].fields
			form["toRecipients"], form["replyTo"], form["ccRecipients"] = []object{form["from"].(object)}, form["toRecipients"], cc
			f.poll()
			g.moveMail(0, "inbox")
			f.poll()
			f.wantMessages("kim")
		})
	}
}

func TestMailThatIsMovedBackCountsOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f, g := newGraphFixture(t)
		g.addMail("inbox", "kim", advanceClock(time.Second))
		g.addMail("junkemail", "lou", advanceClock(time.Second))
		f.poll()
		v := f.Latest()
		row := slices.Collect(v.Conversations.All())[0]
		kim, _ := v.Contacts.Get(row.Contact)
		f.mustApply(fsm.CloseConversation{Conversation: row.ID}, fsm.EraseContact{Contact: kim.ID})
		g.addMail("inbox", "max", advanceClock(72*time.Hour))
		f.poll()

		g.moveMail(0, "inbox")
		g.moveMail(1, "inbox")
		f.poll()
		f.wantMessages("", "max", "lou")

		f.mustApply(fsm.PutHistoryRetention{Days: 7})
		g.addMail("inbox", "noa", advanceClock(10*24*time.Hour))
		f.poll()
		f.wantMessages("noa")
		g.moveMail(2, "inbox")
		f.poll()
		f.wantMessages("noa")
	})
}

func TestMailThatIsMovedAcrossALostCursorCountsOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f, g := newGraphFixture(t)
		g.addMail("inbox", "old", time.Now().Add(-time.Minute))
		g.addMail("AQMkBilling", "backlog", advanceClock(time.Second))
		g.addMail("junkemail", "lou", advanceClock(time.Second))
		g.addMail("junkemail", "noa", advanceClock(time.Second))
		g.addMail("inbox", "kim", advanceClock(time.Second), object{"name": "Auto-Submitted", "value": "auto-replied"})
		f.poll()
		f.changeSettings("folders", "Inbox, inbox/billing")
		g.addMail("inbox", "kim", advanceClock(72*time.Hour))
		f.poll()

		g.moveMail(2, "inbox")
		clear(g.states)
		f.poll()
		f.wantMessages("kim", "lou")
		g.moveMail(3, "inbox")
		f.poll()
		advanceClock(48 * time.Hour)
		clear(g.states)
		f.poll()
		f.wantMessages("kim", "lou", "noa")
	})
}

func TestNewsletterWithoutPrecedenceOpensNothing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f, g := newGraphFixture(t)
		unsubscribe := object{"name": "List-Unsubscribe", "value": "<https://example.com/unsubscribe>"}
		g.addMail("inbox", "news", advanceClock(time.Second), unsubscribe)
		g.addMail("inbox", "kim", advanceClock(time.Second), unsubscribe, object{"name": "In-Reply-To", "value": "<1@acme.example>"})
		g.addMail("inbox", "lou", advanceClock(time.Second), unsubscribe, object{"name": "List-Post", "value": "<mailto:" + support + ">"})
		g.addMail("inbox", "form", advanceClock(time.Second), unsubscribe)
		g.mails[3].fields["replyTo"] = []object{recipient("max", "max@customer.example")}
		f.poll()
		f.wantMessages("kim", "lou", "max")
	})
}

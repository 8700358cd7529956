package mailbox

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/rondohq/rondo/fsm"
)

// move puts the nth mail into a folder as a new entry, with its time of arrival.
func (g *graphMock) move(n int, folder string) {
	moved := g.mails[n]
	moved.folder = folder
	g.mails = append(g.mails, moved)
}

func TestSentCopyOfAFormDoesNotHideTheCustomer(t *testing.T) {
	for _, cc := range [][]object{{}, {recipient("kim", "kim@example.com")}} {
		synctest.Test(t, func(t *testing.T) {
			f, g := newGraphFixture(t)
			g.add("sentitems", "kim", pass(time.Second))
			form := g.mails[0].fields
			form["toRecipients"], form["replyTo"], form["ccRecipients"] = []object{form["from"].(object)}, form["toRecipients"], cc
			f.poll()
			g.move(0, "inbox")
			f.poll()
			f.want("kim")
		})
	}
}

func TestMailThatIsMovedBackCountsOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f, g := newGraphFixture(t)
		g.add("inbox", "kim", pass(time.Second))
		g.add("junkemail", "lou", pass(time.Second))
		f.poll()
		v := f.Latest()
		row := slices.Collect(v.Conversations.All())[0]
		kim, _ := v.Contacts.Get(row.Contact)
		f.do(fsm.CloseConversation{Conversation: row.ID}, fsm.EraseContact{Contact: kim.ID})
		g.add("inbox", "max", pass(72*time.Hour))
		f.poll()

		g.move(0, "inbox")
		g.move(1, "inbox")
		f.poll()
		f.want("", "max", "lou")

		f.do(fsm.PutHistoryRetention{Days: 7})
		g.add("inbox", "noa", pass(10*24*time.Hour))
		f.poll()
		f.want("noa")
		g.move(2, "inbox")
		f.poll()
		f.want("noa")
	})
}

func TestMailThatIsMovedAcrossALostCursorCountsOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f, g := newGraphFixture(t)
		g.add("inbox", "old", time.Now().Add(-time.Minute))
		g.add("AQMkBilling", "backlog", pass(time.Second))
		g.add("junkemail", "lou", pass(time.Second))
		g.add("junkemail", "noa", pass(time.Second))
		g.add("inbox", "kim", pass(time.Second), object{"name": "Auto-Submitted", "value": "auto-replied"})
		f.poll()
		f.set("folders", "Inbox, inbox/billing")
		g.add("inbox", "kim", pass(72*time.Hour))
		f.poll()

		g.move(2, "inbox")
		clear(g.states)
		f.poll()
		f.want("kim", "lou")
		g.move(3, "inbox")
		f.poll()
		pass(48 * time.Hour)
		clear(g.states)
		f.poll()
		f.want("kim", "lou", "noa")
	})
}

func TestNewsletterWithoutPrecedenceOpensNothing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f, g := newGraphFixture(t)
		unsubscribe := object{"name": "List-Unsubscribe", "value": "<https://example.com/unsubscribe>"}
		g.add("inbox", "news", pass(time.Second), unsubscribe)
		g.add("inbox", "kim", pass(time.Second), unsubscribe, object{"name": "In-Reply-To", "value": "<1@acme.example>"})
		g.add("inbox", "lou", pass(time.Second), unsubscribe, object{"name": "List-Post", "value": "<mailto:" + support + ">"})
		g.add("inbox", "form", pass(time.Second), unsubscribe)
		g.mails[3].fields["replyTo"] = []object{recipient("max", "max@customer.example")}
		f.poll()
		f.want("kim", "lou", "max")
	})
}

package mailbox

import (
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

func (f *fixture) wantPreviews(want ...store.Excerpt) {
	f.t.Helper()
	var got []store.Excerpt
	for row := range f.Latest().Previews.All() {
		got = append(got, row.Opening())
	}
	if !slices.Equal(got, want) {
		f.t.Errorf("the previews are %q, want %q", got, want)
	}
}

func TestGraphPreviews(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f, g := newGraphFixture(t)
		f.mustApply(fsm.PutInbox{ID: "mail", Name: "Mail", Previews: true})
		g.addMail("inbox", "kim", advanceClock(time.Second))
		f.poll()
		if item, _ := store.First(f.Latest().FailedItems.All()); !strings.Contains(item.Detail, "Mail.Read") {
			t.Errorf("the missing permission is not reported: %+v", item)
		}
		g.readsBodies = true
		g.addMail("inbox", "lou", advanceClock(time.Second))
		f.poll()
		f.wantPreviews(store.Excerpt{Subject: "Order"}, store.Excerpt{Subject: "Order", Text: "Hello"})
	})
}

func testIMAPPreviews(t *testing.T, d *dovecot) {
	f := newIMAPFixture(t, d, "previews")
	f.mustApply(fsm.PutInbox{ID: "mail", Name: "Mail", Previews: true})
	client := d.signIn(t, "previews")
	now := time.Now().Add(time.Second)
	appendMail(t, client, "INBOX", "Subject: Order\r\n"+mailFrom("kim", now), now)
	f.poll()
	f.wantPreviews(store.Excerpt{Subject: "Order", Text: "Hello"})
}

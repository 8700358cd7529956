package mailbox

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/httpapi/leaderloop"
)

func withoutID(name string, written time.Time) string {
	return strings.Replace(mailFrom(name, written), "Message-ID", "X-ID", 1)
}

func testIMAPWithoutMessageID(t *testing.T, d *dovecot) {
	m := newMigration(t, d, "anonymous")
	cursor := leaderloop.OpenCursor(m.fixture, m.connector(), stream)
	at := parsePosition(cursor.Position)
	at.Stable = at.Start
	must(t, cursor.Advance(t.Context(), at.String()))

	// A form sends the same header every time, without a Date.
	form := func(queueID int) string {
		return fmt.Sprintf("Received: from web by mx id %d\r\nFrom: form <form@example.com>\r\nTo: %s\r\n\r\nHello\r\n", queueID, support)
	}
	deliver(t, m.client, "Support", form(1), m.ago(72))
	deliver(t, m.client, "Support", form(2), m.ago(72))
	deliver(t, m.client, "Support", withoutID("kim", m.ago(48)), m.ago(48))
	deliver(t, m.client, "Support", withoutID("lou", m.ago(24)), m.ago(24))
	m.poll()
	m.want("form", "form", "kim", "lou")

	m.recreate()
	for _, mail := range []string{
		"Received: by migration\r\n" + form(1), strings.Replace(form(2), " by", "\r\n\tby", 1),
		withoutID("kim", m.ago(48)), withoutID("lou", m.ago(24)), withoutID("unread", m.ago(30)), form(3),
	} {
		deliver(t, m.client, "Support", mail, m.now)
	}
	m.poll()
	m.want("form", "form", "kim", "lou", "unread", "form")
}

func testIMAPFormerIDs(t *testing.T, d *dovecot) {
	for _, reset := range []bool{false, true} {
		m := newMigration(t, d, fmt.Sprint("former", reset))
		m.state.Semantics = stableIDLevel - 1
		deliver(t, m.client, "Support", withoutID("kim", m.ago(48)), m.ago(47))
		deliver(t, m.client, "Support", withoutID("lou", m.ago(24)), m.ago(23))
		m.poll()

		m.state.Semantics = stableIDLevel
		m.recreate()
		kim, lou := m.ago(47), m.ago(23)
		if reset {
			kim, lou = m.now, m.now
		}
		deliver(t, m.client, "Support", withoutID("kim", m.ago(48)), kim)
		deliver(t, m.client, "Support", withoutID("lou", m.ago(24)), lou)
		deliver(t, m.client, "Support", withoutID("lou", m.now), m.now)
		m.poll()
		m.want("kim", "lou", "lou")
	}
}

func testIMAPNewUsername(t *testing.T, d *dovecot) {
	m := newMigration(t, d, "before")
	m.store("kim", 48, 48)
	m.poll()
	moveTo := func(username string) {
		m.client = d.signIn(t, username)
		must(t, m.client.Create("Support", nil).Wait())
	}

	m.set("username", "typo")
	m.wantFailure(notFound, "Support")
	moveTo("after")
	m.store("kim", 48, 48)
	m.store("unread", 24, 24)
	m.set("username", "after")
	m.poll()
	m.want("kim", "unread")

	moveTo("stranger")
	m.store("backlog", 2, 2)
	m.store("lou", 0, 0)
	m.set("username", "stranger")
	m.poll()
	m.want("kim", "unread", "lou")
	m.wantIdle()
	m.recreate()
	m.store("backlog", 2, 2)
	m.poll()
	m.want("kim", "unread", "lou")
}

func TestSwitchFromIMAPToGraphReadsNothingTwice(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f, g := newGraphFixture(t)
		start := time.Now().Unix()
		g.add("inbox", "read", pass(time.Hour))
		overIMAP := position{
			Mailbox: "the IMAP account", Start: start, Floor: start, Seen: map[string]int64{"its IMAP id": time.Now().Unix()},
			Folders: map[string]bookmark{folder{}.key(): {Name: "INBOX", Start: start, Validity: 1}},
		}
		must(t, leaderloop.OpenCursor(f, f.connector(), stream).Advance(t.Context(), overIMAP.String()))
		g.add("inbox", "unread", pass(time.Second))
		pass(10 * time.Second)
		f.set()
		f.poll()
		f.want("unread")
	})
}

func TestRenamedMailboxIsReadFromTheFirstFailure(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f, g := newGraphFixture(t)
		f.poll()
		cursor := leaderloop.OpenCursor(f, f.connector(), stream)
		at := parsePosition(cursor.Position)
		at.Mailbox = "the old name"
		g.status = http.StatusNotFound
		pass(48 * time.Hour)
		must(t, cursor.Advance(t.Context(), at.String()))
		g.add("inbox", "backlog", time.Now().Add(-time.Hour))
		g.add("inbox", "kim", time.Now().Add(-10*time.Second))
		f.wantFailure(notFound, "user principal name")
		g.add("inbox", "lou", pass(time.Hour))
		pass(48 * time.Hour)
		g.status = 0
		f.set()
		f.poll()
		f.want("kim", "lou")
		f.wantIdle()
	})
}

func TestScanSkipsMailFromWhileTheSenderWasBlocked(t *testing.T) {
	for _, count := range []int{1, maxDropped + 5} {
		synctest.Test(t, func(t *testing.T) {
			f, g := newGraphFixture(t)
			kim := fsm.PutContact{ID: "kim", Name: "kim", Addresses: []string{"kim@example.com"}, Blocked: true}
			f.do(kim)
			for range count {
				g.add("inbox", "kim", pass(time.Second))
			}
			g.add("junkemail", "max", pass(time.Second))
			f.poll()
			g.add("inbox", "lou", pass(72*time.Hour))
			f.poll()

			kim.Blocked = false
			f.do(kim)
			g.move(slices.IndexFunc(g.mails, func(m graphMail) bool { return m.folder == "junkemail" }), "inbox")
			g.add("inbox", "kim", pass(time.Second))
			clear(g.states)
			f.poll()
			f.want("lou", "max", "kim")
		})
	}
}

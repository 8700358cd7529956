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
	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/httpapi/leaderloop"
)

func mailWithoutID(name string, written time.Time) string {
	return strings.Replace(mailFrom(name, written), "Message-ID", "X-ID", 1)
}

func testIMAPWithoutMessageID(t *testing.T, d *dovecot) {
	m := newMigrationFixture(t, d, "anonymous")
	cursor := leaderloop.OpenCursor(m.fixture, m.connector(), cursorStream)
	at := parsePosition(cursor.Position)
	at.Stable = at.Start
	must(t, cursor.Advance(t.Context(), at.String()))

	// A form sends the same header every time, without a Date.
	form := func(queueID int) string {
		return fmt.Sprintf("Received: from web by mx id %d\r\nFrom: form <form@example.com>\r\nTo: %s\r\n\r\nHello\r\n", queueID, support)
	}
	appendMail(t, m.client, "Support", form(1), m.hoursAgo(72))
	appendMail(t, m.client, "Support", form(2), m.hoursAgo(72))
	appendMail(t, m.client, "Support", mailWithoutID("kim", m.hoursAgo(48)), m.hoursAgo(48))
	appendMail(t, m.client, "Support", mailWithoutID("lou", m.hoursAgo(24)), m.hoursAgo(24))
	m.poll()
	m.wantMessages("form", "form", "kim", "lou")

	m.recreateFolder()
	for _, mail := range []string{
		"Received: by migration\r\n" + form(1), strings.Replace(form(2), " by", "\r\n\tby", 1),
		mailWithoutID("kim", m.hoursAgo(48)), mailWithoutID("lou", m.hoursAgo(24)), mailWithoutID("unread", m.hoursAgo(30)), form(3),
	} {
		appendMail(t, m.client, "Support", mail, m.now)
	}
	m.poll()
	m.wantMessages("form", "form", "kim", "lou", "unread", "form")
}

func testIMAPFormerIDs(t *testing.T, d *dovecot) {
	for _, reset := range []bool{false, true} {
		m := newMigrationFixture(t, d, fmt.Sprint("former", reset))
		m.state.FeatureLevel = feature.StableMailIDs.Level() - 1
		appendMail(t, m.client, "Support", mailWithoutID("kim", m.hoursAgo(48)), m.hoursAgo(47))
		appendMail(t, m.client, "Support", mailWithoutID("lou", m.hoursAgo(24)), m.hoursAgo(23))
		m.poll()

		m.state.FeatureLevel = feature.StableMailIDs.Level()
		m.recreateFolder()
		kim, lou := m.hoursAgo(47), m.hoursAgo(23)
		if reset {
			kim, lou = m.now, m.now
		}
		appendMail(t, m.client, "Support", mailWithoutID("kim", m.hoursAgo(48)), kim)
		appendMail(t, m.client, "Support", mailWithoutID("lou", m.hoursAgo(24)), lou)
		appendMail(t, m.client, "Support", mailWithoutID("lou", m.now), m.now)
		m.poll()
		m.wantMessages("kim", "lou", "lou")
	}
}

func testIMAPNewUsername(t *testing.T, d *dovecot) {
	m := newMigrationFixture(t, d, "before")
	m.addMail("kim", 48, 48)
	m.poll()
	moveTo := func(username string) {
		m.client = d.signIn(t, username)
		must(t, m.client.Create("Support", nil).Wait())
	}

	m.changeSettings("username", "typo")
	m.wantFailure(reasonNotFound, "Support")
	moveTo("after")
	m.addMail("kim", 48, 48)
	m.addMail("unread", 24, 24)
	m.changeSettings("username", "after")
	m.poll()
	m.wantMessages("kim", "unread")

	moveTo("stranger")
	m.addMail("backlog", 2, 2)
	m.addMail("lou", 0, 0)
	m.changeSettings("username", "stranger")
	m.poll()
	m.wantMessages("kim", "unread", "lou")
	m.wantIdle()
	m.recreateFolder()
	m.addMail("backlog", 2, 2)
	m.poll()
	m.wantMessages("kim", "unread", "lou")
}

func TestSwitchFromIMAPToGraphReadsNothingTwice(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f, g := newGraphFixture(t)
		start := time.Now().Unix()
		g.addMail("inbox", "read", advanceClock(time.Hour))
		overIMAP := mailboxPosition{
			Mailbox: "the IMAP account", Start: start, Floor: start, Seen: map[string]int64{"its IMAP id": time.Now().Unix()},
			Folders: map[string]folderBookmark{folder{}.key(): {Name: "INBOX", Start: start, Validity: 1}},
		}
		must(t, leaderloop.OpenCursor(f, f.connector(), cursorStream).Advance(t.Context(), overIMAP.String()))
		g.addMail("inbox", "unread", advanceClock(time.Second))
		advanceClock(10 * time.Second)
		f.changeSettings()
		f.poll()
		f.wantMessages("unread")
	})
}

func TestRenamedMailboxIsReadFromTheFirstFailure(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f, g := newGraphFixture(t)
		f.poll()
		cursor := leaderloop.OpenCursor(f, f.connector(), cursorStream)
		at := parsePosition(cursor.Position)
		at.Mailbox = "the old name"
		g.status = http.StatusNotFound
		advanceClock(48 * time.Hour)
		must(t, cursor.Advance(t.Context(), at.String()))
		g.addMail("inbox", "backlog", time.Now().Add(-time.Hour))
		g.addMail("inbox", "kim", time.Now().Add(-10*time.Second))
		f.wantFailure(reasonNotFound, "user principal name")
		g.addMail("inbox", "lou", advanceClock(time.Hour))
		advanceClock(48 * time.Hour)
		g.status = 0
		f.changeSettings()
		f.poll()
		f.wantMessages("kim", "lou")
		f.wantIdle()
	})
}

func TestScanSkipsMailFromWhileTheSenderWasBlocked(t *testing.T) {
	for _, count := range []int{1, maxDropped + 5} {
		synctest.Test(t, func(t *testing.T) {
			f, g := newGraphFixture(t)
			kim := fsm.PutContact{ID: "kim", Name: "kim", Addresses: []string{"kim@example.com"}, Blocked: true}
			f.mustApply(kim)
			for range count {
				g.addMail("inbox", "kim", advanceClock(time.Second))
			}
			g.addMail("junkemail", "max", advanceClock(time.Second))
			f.poll()
			g.addMail("inbox", "lou", advanceClock(72*time.Hour))
			f.poll()

			kim.Blocked = false
			f.mustApply(kim)
			g.moveMail(slices.IndexFunc(g.mails, func(m graphMail) bool { return m.folder == "junkemail" }), "inbox")
			g.addMail("inbox", "kim", advanceClock(time.Second))
			clear(g.states)
			f.poll()
			f.wantMessages("lou", "max", "kim")
		})
	}
}

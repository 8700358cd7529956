package mailbox

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/emersion/go-imap/v2/imapclient"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/leaderloop"
)

// A migrationFixture is a mailbox whose folder Support has been read for ten days.
type migrationFixture struct {
	*fixture
	client *imapclient.Client
	now    time.Time
}

func newMigrationFixture(t *testing.T, d *dovecot, username string) migrationFixture {
	m := migrationFixture{newIMAPFixture(t, d, username), d.signIn(t, username), time.Now()}
	m.state, m.clockOffset = store.NewState(), -241*time.Hour // the history must reach back to the start
	m.state.FeatureLevel = store.MaxFeatureLevel
	m.mustApply(fsm.PutInbox{ID: "mail", Name: "Mail"})
	m.clockOffset = 0
	must(t, m.client.Create("Support", nil).Wait())
	m.changeSettings("folders", "Support")
	m.poll()
	cursor := leaderloop.OpenCursor(m.fixture, m.connector(), cursorStream)
	at, start := parsePosition(cursor.Position), m.hoursAgo(240).Unix()
	at.Start, at.Floor = start, start
	for key, mark := range at.Folders {
		mark.Start = start
		at.Folders[key] = mark
	}
	must(t, cursor.Advance(t.Context(), at.String()))
	m.failOver()
	return m
}

func (m migrationFixture) hoursAgo(hours int) time.Time {
	return m.now.Add(-time.Duration(hours) * time.Hour)
}

// addMail adds an email. Its times are in hours before now.
func (m migrationFixture) addMail(name string, written, received int) {
	appendMail(m.t, m.client, "Support", mailFrom(name, m.hoursAgo(written)), m.hoursAgo(received))
}

// recreateFolder empties the folder and changes its UIDVALIDITY, after the idempotency keys have
// expired.
func (m migrationFixture) recreateFolder() {
	m.clockOffset += 48 * time.Hour
	m.failOver()
	must(m.t, m.client.Delete("Support").Wait())
	must(m.t, m.client.Create("Support", nil).Wait())
}

func testIMAPScanAfterMigration(t *testing.T, d *dovecot) {
	m := newMigrationFixture(t, d, "rescan")
	m.addMail("kim", 48, 48)
	m.poll()
	m.recreateFolder()
	m.addMail("ancient", 9000, 24)
	m.addMail("kim", 48, 24)
	m.poll()
	m.addMail("lou", 0, 0)
	m.poll()
	m.wantMessages("kim", "lou")

	m.changeSettings("server", d.plain, "tls", StartTLS)
	m.poll()
	m.wantMessages("kim", "lou")
}

func testIMAPGradualMigration(t *testing.T, d *dovecot) {
	m := newMigrationFixture(t, d, "gradual")
	m.recreateFolder()
	m.poll()
	for i := range maxMisdatedEmails + 1 {
		m.addMail(fmt.Sprint("ancient", i), 9000, 1)
	}
	m.poll()
	m.addMail("straggler", 8000, 1)
	m.addMail("kim", 1, 1)
	m.poll()
	m.addMail("wrongclock", 9000, 0)
	m.poll()
	m.wantMessages("kim", "wrongclock")
}

func testIMAPMigrationOfRecentMail(t *testing.T, d *dovecot) {
	m := newMigrationFixture(t, d, "recent")
	anonymous := strings.Replace(mailFrom("max", m.hoursAgo(47)), "Message-ID", "X-ID", 1)
	m.addMail("kim", 48, 48)
	appendMail(t, m.client, "Support", anonymous, m.hoursAgo(46))
	m.addMail("lou", 24, 24)
	m.poll()
	row := slices.Collect(m.Latest().Conversations.All())[0]
	kim, _ := m.Latest().Contacts.Get(row.Contact)
	m.mustApply(fsm.CloseConversation{Conversation: row.ID}, fsm.EraseContact{Contact: kim.ID})

	m.recreateFolder()
	m.addMail("kim", 48, 0)
	appendMail(t, m.client, "Support", anonymous, m.now)
	m.addMail("lou", 24, 0)
	m.addMail("unread", 200, 0)
	m.poll()
	m.wantMessages("", "max", "lou", "unread")
}

func testIMAPRenamedFolder(t *testing.T, d *dovecot) {
	m := newMigrationFixture(t, d, "renamed")
	m.addMail("kim", 24, 24)
	m.poll()
	m.addMail("lou", 3, 3)
	must(t, m.client.Rename("Support", "Customers", nil).Wait())
	m.wantFailure(reasonNotFound, "Support")
	m.changeSettings("folders", "Customers")
	m.poll()
	m.wantMessages("kim", "lou")

	// Selecting another folder while the first one works brings no backlog.
	appendMail(t, m.client, "INBOX", mailFrom("backlog", m.hoursAgo(2)), m.hoursAgo(2))
	m.changeSettings("folders", "INBOX")
	m.poll()
	m.wantMessages("kim", "lou")
}

func testIMAPScanAfterNewAlias(t *testing.T, d *dovecot) {
	m := newMigrationFixture(t, d, "alias")
	note := "From: sales@example.com\r\nTo: kim@example.com\r\nCc: " + support + "\r\nMessage-ID: <1@example.com>\r\n\r\nHello\r\n"
	appendMail(t, m.client, "Support", note, m.hoursAgo(47))
	m.addMail("kim", 24, 24)
	m.poll()
	before := m.messages()
	m.changeSettings("own", support+",sales@example.com", "server", d.plain, "tls", StartTLS)
	m.poll()
	m.wantMessages(before...)
}

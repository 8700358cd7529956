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

// A migration is a mailbox whose folder Support has been read for ten days.
type migration struct {
	*fixture
	client *imapclient.Client
	now    time.Time
}

func newMigration(t *testing.T, d *dovecot, username string) migration {
	m := migration{newIMAPFixture(t, d, username), d.signIn(t, username), time.Now()}
	m.state, m.ahead = store.NewState(), -241*time.Hour // the history must reach back to the start
	m.state.Semantics = store.Semantics
	m.do(fsm.PutInbox{ID: "mail", Name: "Mail"})
	m.ahead = 0
	must(t, m.client.Create("Support", nil).Wait())
	m.set("folders", "Support")
	m.poll()
	cursor := leaderloop.OpenCursor(m.fixture, m.connector(), stream)
	at, start := parsePosition(cursor.Position), m.ago(240).Unix()
	at.Start, at.Floor = start, start
	for key, mark := range at.Folders {
		mark.Start = start
		at.Folders[key] = mark
	}
	must(t, cursor.Advance(t.Context(), at.String()))
	m.failOver()
	return m
}

func (m migration) ago(hours int) time.Time { return m.now.Add(-time.Duration(hours) * time.Hour) }

// store adds an email. Its times are in hours before now.
func (m migration) store(name string, written, received int) {
	deliver(m.t, m.client, "Support", mailFrom(name, m.ago(written)), m.ago(received))
}

// recreate empties the folder and changes its UIDVALIDITY, after the idempotency keys have expired.
func (m migration) recreate() {
	m.ahead += 48 * time.Hour
	m.failOver()
	must(m.t, m.client.Delete("Support").Wait())
	must(m.t, m.client.Create("Support", nil).Wait())
}

func testIMAPScanAfterMigration(t *testing.T, d *dovecot) {
	m := newMigration(t, d, "rescan")
	m.store("kim", 48, 48)
	m.poll()
	m.recreate()
	m.store("ancient", 9000, 24)
	m.store("kim", 48, 24)
	m.poll()
	m.store("lou", 0, 0)
	m.poll()
	m.want("kim", "lou")

	m.set("server", d.plain, "tls", StartTLS)
	m.poll()
	m.want("kim", "lou")
}

func testIMAPGradualMigration(t *testing.T, d *dovecot) {
	m := newMigration(t, d, "gradual")
	m.recreate()
	m.poll()
	for i := range maxWrongClocks + 1 {
		m.store(fmt.Sprint("ancient", i), 9000, 1)
	}
	m.poll()
	m.store("straggler", 8000, 1)
	m.store("kim", 1, 1)
	m.poll()
	m.store("wrongclock", 9000, 0)
	m.poll()
	m.want("kim", "wrongclock")
}

func testIMAPMigrationOfRecentMail(t *testing.T, d *dovecot) {
	m := newMigration(t, d, "recent")
	anonymous := strings.Replace(mailFrom("max", m.ago(47)), "Message-ID", "X-ID", 1)
	m.store("kim", 48, 48)
	deliver(t, m.client, "Support", anonymous, m.ago(46))
	m.store("lou", 24, 24)
	m.poll()
	row := slices.Collect(m.Latest().Conversations.All())[0]
	kim, _ := m.Latest().Contacts.Get(row.Contact)
	m.do(fsm.CloseConversation{Conversation: row.ID}, fsm.EraseContact{Contact: kim.ID})

	m.recreate()
	m.store("kim", 48, 0)
	deliver(t, m.client, "Support", anonymous, m.now)
	m.store("lou", 24, 0)
	m.store("unread", 200, 0)
	m.poll()
	m.want("", "max", "lou", "unread")
}

func testIMAPRenamedFolder(t *testing.T, d *dovecot) {
	m := newMigration(t, d, "renamed")
	m.store("kim", 24, 24)
	m.poll()
	m.store("lou", 3, 3)
	must(t, m.client.Rename("Support", "Customers", nil).Wait())
	m.wantFailure(notFound, "Support")
	m.set("folders", "Customers")
	m.poll()
	m.want("kim", "lou")

	// Selecting another folder while the first one works brings no backlog.
	deliver(t, m.client, "INBOX", mailFrom("backlog", m.ago(2)), m.ago(2))
	m.set("folders", "INBOX")
	m.poll()
	m.want("kim", "lou")
}

func testIMAPScanAfterNewAlias(t *testing.T, d *dovecot) {
	m := newMigration(t, d, "alias")
	note := "From: sales@example.com\r\nTo: kim@example.com\r\nCc: " + support + "\r\nMessage-ID: <1@example.com>\r\n\r\nHello\r\n"
	deliver(t, m.client, "Support", note, m.ago(47))
	m.store("kim", 24, 24)
	m.poll()
	before := m.messages()
	m.set("own", support+",sales@example.com", "server", d.plain, "tls", StartTLS)
	m.poll()
	m.want(before...)
}

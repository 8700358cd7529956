package outbound

import (
	"cmp"
	"fmt"
	"net/url"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/input/hours"
	"github.com/rondohq/rondo/fsm/store"
)

// Settings of every notifier.
const (
	ConsoleSetting  = "console"  // the URL at which agents open the console
	LanguageSetting = "language" // a key of translations; default: en
)

// Limits of the notifications that one message lists, and of their details. An email lists all that can wait for an agent.
const (
	maxSlackLines       = 10
	maxSlackDetailBytes = 6000
	maxMailLines        = fsm.MaxNotifications
	maxMailDetailBytes  = 500_000
)

// A digest is one message to an agent. Its texts are plain and, except for the details, single lines.
type digest struct {
	subject string
	lines   []digestLine
	open    string // label of the links

	details map[int]string // by the index of the line that they follow
	replyTo string         // the address of the only customer; see isPlainEmail
}

// A digestLine is a sentence with a link to the console. link is "" if the console's URL is not set.
type digestLine struct{ text, link string }

// A translation holds the texts of one language.
type translation struct {
	kinds               map[string]string // by the name of the notification kind
	other               string
	several, more       string // with a count
	test, open, unnamed string
	summary             string // with the name of the absent assignee

	escalations                 map[string]string // by State.EscalationReason
	heldBy, offeredTo, withNone string            // who has an escalated conversation; the first two with a name

	arrived, timeLayout string    // with a weekday and a time
	weekdays            [7]string // from Sunday on

	email, phone, company, subject, message, botNote string // labels of details
}

var translations = map[string]translation{
	"en": {
		kinds: map[string]string{
			"assigned": "Assigned to you", "reassigned": "Reassigned to someone else", "unassigned": "No longer assigned to you",
			"message_received": "New message", "followed_message": "New message from a contact you follow",
			"waiting": "Conversations are waiting", "held": "Unassigned for too long", "offered": "Offered to you",
			"escalated": "Escalated", "rule": "Notification from a rule", "new_work": "Available to claim",
			"service_level_breached": "Service level breached", "paused": "You were paused after missing offers",
		},
		escalations: map[string]string{
			"queued": "Queued for too long", "unaccepted": "Not accepted in time", "unanswered": "No reply in time",
			"colleagues_silent": "No reply from several agents", "no_recipient": "Could not be escalated",
		},
		heldBy: "now with %s", offeredTo: "now offered to %s", withNone: "now unassigned",
		other: "Notification", several: "%d notifications", more: "And %d more",
		test: "Test message: Rondo can send you notifications here", open: "Open in Rondo", unnamed: "Conversation",
		summary: "%s is on time off, and may not have answered",
		arrived: "received %s, %s", timeLayout: "2 Jan, 15:04 MST", weekdays: [...]string{"Sun", "Mon", "Tue", "Wed", "Thu", "Fri", "Sat"},
		email: "Email", phone: "Phone", company: "Company", subject: "Subject", message: "Message", botNote: "Bot's note",
	},
	"de": {
		kinds: map[string]string{
			"assigned": "Ihnen zugewiesen", "reassigned": "Einer anderen Person zugewiesen", "unassigned": "Ihnen nicht mehr zugewiesen",
			"message_received": "Neue Nachricht", "followed_message": "Neue Nachricht von einem Kontakt, dem Sie folgen",
			"waiting": "Konversationen warten", "held": "Zu lange nicht zugewiesen", "offered": "Ihnen angeboten",
			"escalated": "Eskaliert", "rule": "Benachrichtigung einer Regel", "new_work": "Kann übernommen werden",
			"service_level_breached": "Service-Level verfehlt", "paused": "Sie wurden nach verpassten Angeboten pausiert",
		},
		escalations: map[string]string{
			"queued": "Zu lange in der Warteschlange", "unaccepted": "Nicht rechtzeitig angenommen",
			"unanswered": "Nicht rechtzeitig beantwortet", "colleagues_silent": "Von mehreren Agenten nicht beantwortet",
			"no_recipient": "Eskalation nicht möglich",
		},
		heldBy: "jetzt bei %s", offeredTo: "jetzt %s angeboten", withNone: "jetzt nicht zugewiesen",
		other: "Benachrichtigung", several: "%d Benachrichtigungen", more: "Und %d weitere",
		test: "Testnachricht: Rondo kann Sie hier benachrichtigen", open: "In Rondo öffnen", unnamed: "Konversation",
		summary: "%s ist abwesend und hat womöglich nicht geantwortet",
		arrived: "eingegangen am %s, %s", timeLayout: "2.1., 15:04 MST", weekdays: [...]string{"So.", "Mo.", "Di.", "Mi.", "Do.", "Fr.", "Sa."},
		email: "E-Mail", phone: "Telefon", company: "Firma", subject: "Betreff", message: "Nachricht", botNote: "Notiz des Bots",
	},
}

func translationFor(c store.Connector) translation {
	if w, ok := translations[c.Setting(LanguageSetting)]; ok {
		return w
	}
	return translations["en"]
}

// consoleLink returns the URL of a screen of the console.
func consoleLink(c store.Connector, route ...string) string {
	base, err := url.Parse(c.Setting(ConsoleSetting))
	if err != nil || base.Host == "" {
		return ""
	}
	base.Fragment, base.RawFragment = "", ""
	parts := make([]string, len(route))
	for i, part := range route {
		parts[i] = url.PathEscape(part)
	}
	return strings.TrimRight(base.String(), "/") + "/#/" + strings.Join(parts, "/")
}

// addAddressProof lets every link to the console prove the recipient's address.
func (d *digest) addAddressProof(proof string) {
	for i, line := range d.lines {
		d.lines[i].link = strings.Replace(line.link, "/#/", "/?"+store.AddressProofParameter+"="+proof+"#/", 1)
	}
}

func newTestMessageDigest(c store.Connector) digest {
	w := translationFor(c)
	return digest{subject: w.test, lines: []digestLine{{w.test, consoleLink(c, "inbox")}}, open: w.open}
}

// buildDigest lists offers first, because they expire, and then the newest notifications. A summary comes last, so that neither
// the subject nor a cut-off list hides the recipient's own work.
func buildDigest(view *store.State, c store.Connector, notifications []notification) digest {
	c = WithDefaultConsole(view, c)
	w := translationFor(c)
	notifications = slices.Clone(notifications)
	slices.Reverse(notifications)
	rank := func(n notification) int {
		switch {
		case n.Kind == store.NoticeOffered:
			return 0
		case n.isInSummary():
			return 3
		case n.Kind == store.NoticeReassigned:
			return 2
		}
		return 1
	}
	slices.SortStableFunc(notifications, func(a, b notification) int { return rank(a) - rank(b) })
	d := digest{open: w.open}
	maxLines, maxDetailBytes := maxMailLines, maxMailDetailBytes
	if c.Kind == store.SlackKind {
		maxLines, maxDetailBytes = maxSlackLines, maxSlackDetailBytes
	}
	listed := notifications[:min(len(notifications), maxLines)]
	if c.Setting(DetailsSetting) == DetailsOn {
		d.addDetails(view, w, listed, maxDetailBytes)
	}
	for _, n := range listed {
		d.lines = append(d.lines, w.formatLine(view, c, n))
	}
	if d.subject = d.lines[0].text; len(notifications) > 1 {
		d.subject = fmt.Sprintf(w.several, len(notifications)) + " – " + d.subject
	}
	if len(notifications) > maxLines {
		d.lines = append(d.lines, digestLine{fmt.Sprintf(w.more, len(notifications)-maxLines), consoleLink(c, "notifications")})
	}
	return d
}

func (w translation) formatLine(view *store.State, c store.Connector, n notification) digestLine {
	if n.isAboutWaitingCustomers() {
		return w.formatAlert(view, c, n)
	}
	l := digestLine{cmp.Or(w.kinds[n.Kind.String()], w.other), consoleLink(c, "inbox")}
	conversation, hasConversation := view.Conversations.Get(view.NoticeSubject(n.rec))
	if assignee := view.Agents.Find(conversation.CurrentAssignee()); assignee != nil && n.isInSummary() {
		l.text = fmt.Sprintf(w.summary, sanitizeName(assignee.Name))
	}
	if n.Kind == store.NoticeEscalated {
		l.text = cmp.Or(w.escalations[view.EscalationReason(*n.rec)], l.text)
	}
	team, hasTeam := view.Teams.Get(n.rec.Team)
	switch {
	case hasConversation:
		name := cmp.Or(view.CustomerName(conversation), w.unnamed+" "+string(conversation.ID))
		l.text += ": " + sanitizeName(name)
		if inbox, exists := view.Inboxes.Get(conversation.Inbox); exists {
			l.text += " (" + sanitizeName(cmp.Or(inbox.Name, string(inbox.ID))) + ")"
		}
		if n.isInSummary() {
			l.text += ", " + w.formatArrival(view, &conversation)
		}
		if n.Kind == store.NoticeEscalated {
			l.text += ", " + w.formatHolder(view, &conversation)
		}
		if n.Kind != store.NoticeOffered { // offers are accepted in the inbox
			l.link = consoleLink(c, "story", string(conversation.ID))
		}
	case hasTeam:
		l.text, l.link = l.text+": "+sanitizeName(cmp.Or(team.Name, string(team.ID))), consoleLink(c, "now", string(team.ID))
	}
	return l
}

func (w translation) formatHolder(view *store.State, c *store.Conversation) string {
	if assignee := view.Agents.Find(c.CurrentAssignee()); assignee != nil {
		return fmt.Sprintf(w.heldBy, sanitizeName(assignee.Name))
	}
	if recipient := view.Agents.Find(c.Assignment.Offered); recipient != nil {
		return fmt.Sprintf(w.offeredTo, sanitizeName(recipient.Name))
	}
	return w.withNone
}

// formatArrival says when the latest request of c arrived, in the time zone of its office or else of its team.
func (w translation) formatArrival(view *store.State, c *store.Conversation) string {
	inbox, _ := view.Inboxes.Get(view.Conversations.OriginInboxOf(c))
	office, _ := view.Schedules.Get(inbox.Rules.Hours)
	team, _ := view.Teams.Get(c.Assignment.Team)
	zoneName := office.Zone
	if zoneName == "" && team.Zone != nil {
		zoneName = team.Zone.Name
	}
	zone, err := hours.LoadZone(zoneName)
	if err != nil {
		zone = time.UTC
	}
	arrival := time.UnixMilli(view.LatestRequestMs(c)).In(zone)
	return fmt.Sprintf(w.arrived, w.weekdays[arrival.Weekday()], arrival.Format(w.timeLayout))
}

// sanitizeName keeps a name on one line, and keeps it from reordering the text around it.
func sanitizeName(name string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsControl(r) || unicode.In(r, unicode.Bidi_Control, unicode.Zl, unicode.Zp) {
			return ' '
		}
		return r
	}, name)
}

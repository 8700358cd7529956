package outbound

import (
	"cmp"
	"fmt"
	"net/url"
	"slices"
	"strings"
	"unicode"

	"github.com/rondohq/rondo/fsm/store"
)

// Settings of every notifier.
const (
	ConsoleSetting  = "console"  // the URL at which agents open the console
	LanguageSetting = "language" // a key of wordings; default: en
)

// maxLines limits the notices that one message lists.
const maxLines = 10

// A digest is one message to an agent. Its texts are plain, single lines.
type digest struct {
	subject string
	lines   []line
	open    string // label of the links
}

// A line is a sentence with a link to the console. link is "" if the console's URL is not set.
type line struct{ text, link string }

// A wording holds the texts of one language.
type wording struct {
	kinds               map[string]string // by the name of the notice kind
	other               string
	several, more       string // with a count
	test, open, unnamed string
}

var wordings = map[string]wording{
	"en": {
		kinds: map[string]string{
			"assigned": "Assigned to you", "reassigned": "Reassigned to someone else", "unassigned": "No longer assigned to you",
			"message_received": "New message", "followed_message": "New message from a contact you follow",
			"waiting": "Conversations are waiting", "held": "Unassigned for too long", "offered": "Offered to you",
			"escalated": "Escalated", "rule": "Notification from a rule", "new_work": "Available to claim",
			"service_level_breached": "Service level breached", "paused": "You were paused after missing offers",
		},
		other: "Notification", several: "%d notifications", more: "And %d more",
		test: "Test message: Rondo can send you notifications here", open: "Open in Rondo", unnamed: "Conversation",
	},
	"de": {
		kinds: map[string]string{
			"assigned": "Ihnen zugewiesen", "reassigned": "Einer anderen Person zugewiesen", "unassigned": "Ihnen nicht mehr zugewiesen",
			"message_received": "Neue Nachricht", "followed_message": "Neue Nachricht von einem Kontakt, dem Sie folgen",
			"waiting": "Konversationen warten", "held": "Zu lange nicht zugewiesen", "offered": "Ihnen angeboten",
			"escalated": "Eskaliert", "rule": "Benachrichtigung einer Regel", "new_work": "Kann übernommen werden",
			"service_level_breached": "Service-Level verfehlt", "paused": "Sie wurden nach verpassten Angeboten pausiert",
		},
		other: "Benachrichtigung", several: "%d Benachrichtigungen", more: "Und %d weitere",
		test: "Testnachricht: Rondo kann Sie hier benachrichtigen", open: "In Rondo öffnen", unnamed: "Konversation", //nolint:misspell // German
	},
}

func wordingOf(c store.Connector) wording {
	if w, ok := wordings[c.Setting(LanguageSetting)]; ok {
		return w
	}
	return wordings["en"]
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

func testDigest(c store.Connector) digest {
	w := wordingOf(c)
	return digest{w.test, []line{{w.test, consoleLink(c, "inbox")}}, w.open}
}

// digestOf lists offers first, because they expire, and then the newest notices.
func digestOf(view *store.State, c store.Connector, notices []notice) digest {
	w := wordingOf(c)
	notices = slices.Clone(notices)
	slices.Reverse(notices)
	rank := func(n notice) int {
		if n.Kind == store.NoticeOffered {
			return 0
		}
		return 1
	}
	slices.SortStableFunc(notices, func(a, b notice) int { return rank(a) - rank(b) })
	d := digest{open: w.open}
	for _, n := range notices[:min(len(notices), maxLines)] {
		d.lines = append(d.lines, w.lineOf(view, c, n))
	}
	if d.subject = d.lines[0].text; len(notices) > 1 {
		d.subject = fmt.Sprintf(w.several, len(notices)) + " – " + d.subject
	}
	if len(notices) > maxLines {
		d.lines = append(d.lines, line{fmt.Sprintf(w.more, len(notices)-maxLines), consoleLink(c, "inbox")})
	}
	return d
}

func (w wording) lineOf(view *store.State, c store.Connector, n notice) line {
	l := line{cmp.Or(w.kinds[n.Kind.String()], w.other), consoleLink(c, "inbox")}
	conversation, about := view.Conversations.Get(n.rec.Conversation)
	team, ofTeam := view.Teams.Get(n.rec.Team)
	switch {
	case about:
		inbox, _ := view.Inboxes.Get(conversation.Inbox)
		name := cmp.Or(store.CustomerName(view, conversation), w.unnamed+" "+string(conversation.ID))
		l.text += ": " + plain(name) + " (" + plain(cmp.Or(inbox.Name, string(inbox.ID))) + ")"
		if n.Kind != store.NoticeOffered { // offers are accepted in the inbox
			l.link = consoleLink(c, "story", string(conversation.ID))
		}
	case ofTeam:
		l.text, l.link = l.text+": "+plain(cmp.Or(team.Name, string(team.ID))), consoleLink(c, "now", string(team.ID))
	}
	return l
}

// plain keeps a name on one line, and keeps it from reordering the text around it.
func plain(name string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsControl(r) || unicode.In(r, unicode.Bidi_Control, unicode.Zl, unicode.Zp) {
			return ' '
		}
		return r
	}, name)
}

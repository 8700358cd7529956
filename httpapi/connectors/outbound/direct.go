package outbound

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors/provider"
)

// The messages in this file do not pass through the event history. An invitation holds a secret, and a node's problem
// is not part of the state.

type directTexts struct{ invitation, reset, setPassword string }

var directTranslations = map[string]directTexts{
	"en": {
		invitation:  "Your invitation to Rondo",
		reset:       "Reset your Rondo password",
		setPassword: "Open this link to set your password, and then sign in as %s. The link works once, for three days.",
	},
	"de": {
		invitation: "Ihre Einladung zu Rondo",
		reset:      "Setzen Sie Ihr Rondo-Passwort zurück",
		setPassword: "Legen Sie über diesen Link Ihr Passwort fest, und melden Sie sich dann mit %s an. " +
			"Der Link gilt drei Tage und funktioniert einmal.",
	},
}

func directTextsFor(c store.Connector) directTexts {
	if texts, ok := directTranslations[c.Setting(LanguageSetting)]; ok {
		return texts
	}
	return directTranslations["en"]
}

var loopbackURL = regexp.MustCompile(`^https?://(localhost|127\.0\.0\.1|\[::1\])([:/]|$)`)

// WithDefaultConsole returns a notifier that links to the cluster's public URL, unless it has a console URL of its own.
// A loopback URL is left over from a trial, and does not count.
func WithDefaultConsole(v *store.State, c store.Connector) store.Connector {
	own := c.Setting(ConsoleSetting)
	if v.Settings.Public.URL == "" || own != "" && !loopbackURL.MatchString(own) {
		return c
	}
	c.Settings = slices.DeleteFunc(slices.Clone(c.Settings), func(a store.Attribute) bool { return a.Name == ConsoleSetting })
	c.Settings = append(c.Settings, store.Attribute{Name: ConsoleSetting, Value: v.Settings.Public.URL})
	slices.SortFunc(c.Settings, func(a, b store.Attribute) int { return strings.Compare(a.Name, b.Name) })
	return c
}

// SendInvitation sends an agent the link for setting a password. path is relative to the public URL.
func (n Transport) SendInvitation(ctx context.Context, v *store.State, c store.Connector, to store.Agent, path string) *provider.Failure {
	if v.Settings.Public.URL == "" {
		return provider.MisconfiguredFailure("the cluster has no public URL; set it with rondo cluster url")
	}
	texts := directTextsFor(c)
	line := digestLine{fmt.Sprintf(texts.setPassword, to.Email), v.Settings.Public.URL + path}
	d := digest{subject: texts.invitation, lines: []digestLine{line}}
	if credential, _ := v.Credentials.Get(to.Handle); credential.Password != "" {
		d.subject = texts.reset
	}
	return sendDigest(ctx, n.newNotifier(c, time.Now), to, d)
}

// A Paragraph is a line of plain text, and the route of the console's screen that it links to, if any.
type Paragraph struct {
	Text   string
	Screen []string
}

// SendMessage sends an agent a message, whatever the agent's preferences.
func (n Transport) SendMessage(ctx context.Context, c store.Connector, to store.Agent, subject string, body []Paragraph) *provider.Failure {
	d := digest{subject: sanitizeName(subject), open: translationFor(c).open}
	for _, paragraph := range body {
		line := digestLine{text: sanitizeName(paragraph.Text)}
		if paragraph.Screen != nil {
			line.link = consoleLink(c, paragraph.Screen...)
		}
		d.lines = append(d.lines, line)
	}
	return sendDigest(ctx, n.newNotifier(c, time.Now), to, d)
}

package adminnotify

import (
	"fmt"
	"slices"
	"strings"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors/outbound"
)

const (
	maxParagraphs   = 20
	maxSubjectRunes = 160
	maxHintItems    = 40
)

type translation struct {
	news, reminder, lasting, ended, more string
	abandoned, abandonedEffect           string
	recovered, recoveredDetail           string
}

var translations = map[string]translation{
	"en": {
		news:     "Your Rondo server needs attention: ",
		reminder: "Your Rondo server still needs attention: ",
		lasting:  "Not resolved yet: ",
		ended:    "Resolved: ",
		more:     "And %d more.",

		abandoned:       "Turned off or deleted, not repaired: ",
		abandonedEffect: "Rondo has stopped trying, so anything that was pending has not been delivered.",
		recovered:       "Notifications work again after an outage",
		recoveredDetail: "Rondo could not send notifications for a while (%s). It now sends those that are still current.",
	},
	"de": {
		news:     "Ihr Rondo-Server meldet ein Problem: ",
		reminder: "Ihr Rondo-Server meldet weiterhin ein Problem: ",
		lasting:  "Noch nicht behoben: ",
		ended:    "Behoben: ",
		more:     "Und %d weitere.",

		abandoned:       "Ausgeschaltet oder gelöscht, nicht behoben: ",
		abandonedEffect: "Rondo versucht es nicht mehr. Was noch ausstand, wurde nicht zugestellt.",
		recovered:       "Benachrichtigungen funktionieren nach einem Ausfall wieder",
		recoveredDetail: "Rondo konnte zeitweise keine Benachrichtigungen senden (%s). Die noch aktuellen werden jetzt nachgeholt.",
	},
}

// compose words a message that is not empty.
func (m *message) compose(language string) (subject string, paragraphs []outbound.Paragraph) {
	if _, isKnown := translations[language]; !isKnown {
		language = "en"
	}
	texts := translations[language]
	if len(m.hints) > 0 {
		return m.hints[0].Title, []outbound.Paragraph{m.composeHints(language)}
	}
	add := func(text string, screen []string) {
		if !slices.ContainsFunc(paragraphs, func(p outbound.Paragraph) bool { return p.Text == text }) { // nodes can share a problem
			paragraphs = append(paragraphs, outbound.Paragraph{Text: text, Screen: screen})
		}
	}
	for _, p := range m.news {
		add(p.Text[language], p.Screen)
	}
	for _, r := range m.abandoned {
		add(texts.abandoned+r.Title+". "+texts.abandonedEffect, nil)
	}
	if m.recovered != "" {
		add(fmt.Sprintf(texts.recoveredDetail, m.recovered), nil)
	}
	for _, r := range m.ended {
		add(texts.ended+r.Title+".", nil)
	}
	for _, p := range m.lasting {
		if !slices.ContainsFunc(m.news, func(other Problem) bool { return other.Text[language] == p.Text[language] }) {
			add(texts.lasting+p.Text[language], p.Screen)
		}
	}
	if omitted := len(paragraphs) - maxParagraphs; omitted > 0 {
		paragraphs = paragraphs[:maxParagraphs]
		add(fmt.Sprintf(texts.more, omitted), []string{"now"})
	}
	switch {
	case len(m.news) > 0:
		subject = texts.news + m.news[0].Title
	case len(m.abandoned) > 0:
		subject = texts.abandoned + m.abandoned[0].Title
	case m.recovered != "":
		subject = texts.recovered
	case len(m.ended) > 0:
		subject = texts.ended + m.ended[0].Title
	default:
		subject = texts.reminder + m.lasting[0].Title
	}
	return store.SanitizeText(subject, maxSubjectRunes), paragraphs
}

func (m *message) composeHints(language string) outbound.Paragraph {
	var items []string
	for _, p := range m.hints[:min(len(m.hints), maxHintItems)] {
		items = append(items, p.HintItem)
	}
	text := strings.Replace(m.hints[0].Text[language], "{items}", strings.Join(items, ", "), 1)
	if omitted := len(m.hints) - len(items); omitted > 0 {
		text += " " + fmt.Sprintf(translations[language].more, omitted)
	}
	return outbound.Paragraph{Text: text, Screen: m.hints[0].Screen}
}

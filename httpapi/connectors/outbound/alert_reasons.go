package outbound

import "strings"

// alertReasons has a text for each of store.WaitReasonNames, and for an unstaffed team.
var alertReasons = map[string]struct{ en, de string }{
	"unrouted":            {"not routed", "nicht weitergeleitet"},
	"queued":              {"in the queue", "in der Warteschlange"},
	"manual":              {"not claimed", "nicht übernommen"},
	"unknown_sender":      {"unknown sender", "unbekannter Absender"},
	"known_without_owner": {"contact without an owner", "Kontakt ohne zuständige Person"},
	"fallback":            {"left by the fallback", "vom Fallback zurückgelassen"},
	"after_hours":         {"arrived outside office hours", "außerhalb der Geschäftszeiten eingegangen"},
	"excluded_tag":        {"excluded tag", "ausgeschlossener Tag"},
	"outside_hours":       {"held until the opening", "bis zur Öffnung zurückgehalten"},
	"reserved":            {"reserved for an absent or busy agent", "für eine abwesende oder ausgelastete Person reserviert"},
	"rule":                {"held by a rule", "von einer Regel zurückgehalten"},
	"bot":                 {"no response from the bot", "keine Antwort vom Bot"},
	"on_hold":             {"on hold", "zurückgestellt"},
	"assignee_absent":     {"assignee is absent", "zugewiesene Person ist abwesend"},
	"escalation":          {"unanswered after an escalation", "nach einer Eskalation unbeantwortet"},
	"unstaffed":           {"nobody is available", "niemand ist verfügbar"},
}

func describeAlertReasons(language string, n notification) string {
	names := n.rec.WaitReasons.Names()
	if n.rec.Unstaffed {
		names = append(names, "unstaffed")
	}
	var texts []string
	for _, name := range names {
		text := alertReasons[name].en
		if language == "de" {
			text = alertReasons[name].de
		}
		texts = append(texts, text)
	}
	return strings.Join(texts, ", ")
}

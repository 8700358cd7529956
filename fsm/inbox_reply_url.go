package fsm

import (
	"strings"

	"github.com/rondohq/rondo/fsm/store"
)

// ReplyPlaceholders lists the placeholders of an inbox's reply_url. It is read-only.
var ReplyPlaceholders = []string{"{address}", "{email}", "{phone}", "{name}", "{contact}", "{conversation}"}

// checkReplyURL validates a template. Invariant: what a customer typed chooses neither the scheme nor the host.
func checkReplyURL(check *store.Validator, template string) {
	if template == "" {
		return
	}
	check.CheckText("/reply_url", template, store.MaxAttributeRunes)
	if !hasSafeOrigin(template) || strings.ContainsAny(template, ` \`) {
		check.Add("/reply_url", "format",
			"use an https, http, mailto, sms or tel URL with a fixed host and no spaces, such as https://crm.example.com/chat?to={phone}")
		return
	}
	for _, placeholder := range ReplyPlaceholders {
		template = strings.ReplaceAll(template, placeholder, "_")
	}
	if strings.ContainsAny(template, "{}") {
		check.Add("/reply_url", "format", "unknown placeholder; use one of %s", strings.Join(ReplyPlaceholders, ", "))
	}
}

func hasSafeOrigin(template string) bool {
	switch scheme, rest, _ := strings.Cut(template, ":"); scheme {
	case "mailto", "sms", "tel":
		return rest != ""
	case "https", "http":
		rest, hasHost := strings.CutPrefix(rest, "//")
		host := rest[:strings.IndexAny(rest+"/", "/?#")]
		return hasHost && host != "" && !strings.ContainsAny(host, "{@")
	default:
		return false
	}
}

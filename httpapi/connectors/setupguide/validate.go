package setupguide

import (
	"maps"
	"net/mail"
	"net/url"
	"regexp"
	"slices"
	"strings"

	"github.com/rondohq/rondo/httpapi/connectors/ingest"
)

// Each validator returns an error message, or "" if the value is valid.

var settingValidators = map[string]func(string) string{ingest.SiteSetting: validateSite}

var secretValidators = map[string]func(string) string{"secret_token": validateTelegramToken}

func validateSite(text string) string {
	if u := parseWebURL(text); u == nil || u.RawQuery != "" {
		return "enter a URL such as https://desk.example.com"
	}
	return ""
}

// validateWebhookURL requires the full URL, because some providers sign it.
func validateWebhookURL(text string) string {
	if u := parseWebURL(text); u == nil || strings.Trim(u.Path, "/") == "" {
		return "enter the full webhook URL as configured at the provider, such as https://rondo.example.com/v1/connectors/whatsapp/deliveries"
	}
	return ""
}

func parseWebURL(text string) *url.URL {
	u, err := url.Parse(text)
	if err != nil || u.Scheme != "https" && u.Scheme != "http" || u.Hostname() == "" || u.User != nil {
		return nil
	}
	return u
}

func validateEmails(text string) string {
	for address := range strings.FieldsFuncSeq(text, func(r rune) bool { return r == ',' || r == ' ' }) {
		if parsed, err := mail.ParseAddress(address); err != nil || parsed.Address != address {
			return "enter email addresses separated by commas, such as support@example.com, sales@example.com"
		}
	}
	return ""
}

func validateMapping(text string) string {
	_, err := ingest.NewChannel(genericKind, func(string) string { return text })
	if err != nil {
		return err.Error()
	}
	return ""
}

func validateOneOf(words ...string) func(string) string {
	return func(text string) string {
		if slices.Contains(words, text) {
			return ""
		}
		return "enter " + strings.Join(words, " or ") + ", or omit the setting"
	}
}

var telegramTokenPattern = regexp.MustCompile(`^[A-Za-z0-9_-]+$`)

func validateTelegramToken(text string) string {
	if len(text) <= 256 && telegramTokenPattern.MatchString(text) {
		return ""
	}
	return "Telegram allows 1 to 256 letters, digits, _ and -"
}

func sortedNames(values map[string]string) []string { return slices.Sorted(maps.Keys(values)) }

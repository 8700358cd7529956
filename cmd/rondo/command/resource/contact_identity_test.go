package resource

import (
	"io"
	"net/http"
	"strings"
	"testing"
)

// respondByPath serves a fixed response for each path.
func respondByPath(responses map[string]string) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) { _, _ = io.WriteString(w, responses[r.URL.Path]) }
}

func TestEraseNamesARemainingDuplicate(t *testing.T) {
	for remaining, wantsWarning := range map[string]bool{`{"id":"other"}`: true, "": false} {
		out, _, err := runWithHandler(t, respondByPath(map[string]string{
			"/v1/contacts/kim":       `{"id":"kim","addresses":["14155550776"]}`,
			"/v1/contacts/kim/erase": `{"id":"kim"}`,
			"/v1/contacts":           `{"items":[` + remaining + `]}`,
		}), "contact", "erase", "kim", "--yes")
		if err != nil || strings.Contains(out, "rondo contact erase other --yes") != wantsWarning {
			t.Errorf("with the remaining contacts [%s]: %v\n%s", remaining, err, out)
		}
	}
}

func TestBlockWarnsOfANumberFromAnotherCountry(t *testing.T) {
	for region, wantsWarning := range map[string]bool{"US": true, "DE": false} {
		out, _, err := runWithHandler(t, respondByPath(map[string]string{
			"/v1/contacts/kim": `{"id":"kim","addresses":["0151-23456780"],"blocked":true}`,
			"/v1/contacts":     `{"items":[]}`,
			"/v1/numbering":    `{"phone_region":"` + region + `"}`,
		}), "contact", "block", "kim")
		if err != nil || strings.Contains(out, "no_country_code") != wantsWarning {
			t.Errorf("with the default country %s: %v\n%s", region, err, out)
		}
	}
}

package httpapi

import (
	"net/http"
	"regexp"
	"strings"
	"testing"
)

func TestWritesWarnOfLikelyMistakes(t *testing.T) {
	c := newClientsFixture(t, "rules", false)
	c.publishRule("admin", `"on":{"on":"tag_applied","tag":"gold"},"steps":[{"close":{}}]`)
	for _, step := range []struct{ request, want string }{
		{`PUT /v1/contacts/kim {"name":"K","addresses":["+14155550177","kim@example.com"],"blocked":true}`, ""},
		{`PUT /v1/contacts/spam {"name":"S","addresses":["*@example.com"]}`, ""},
		{`PATCH /v1/contacts/spam {"blocked":true}`, "inexact_address"},
		{`PATCH /v1/contacts/spam {"addresses":["0151-23456780"]}`, "no_country_code"},
		{`PUT /v1/contacts/+14155550177 {"name":"K","blocked":true}`, "id_is_address"},
		{`PUT /v1/contacts/+14155550178 {"name":"K"}`, "no_address"},
		{`PUT /v1/contacts/twin {"name":"K","addresses":["4155550177"],"tags":["Gold"]}`, "case_mismatch"},
		{`PUT /v1/contacts/twin/tags/GOLD`, "case_mismatch"},
		{`PUT /v1/contacts/twin/tags/gold`, ""},
		{`PATCH /v1/contacts/kim {"blocked":true}`, "duplicate_remains"},
		{`POST /v1/contacts/kim/erase`, "block_lifted duplicate_remains"},
		{`POST /v1/contacts/twin/erase`, ""},
		{`PUT /v1/numbering {"phone_region":"US"}`, ""},
		{`PATCH /v1/contacts/spam {"blocked":true}`, "no_country_code"},
		{`PUT /v1/numbering {"phone_region":"DE"}`, ""},
		{`PATCH /v1/contacts/spam {"blocked":true}`, ""},
		{`PUT /v1/agents/ana {"name":"A","email":"ana@example.com"}`, ""},
		{`PUT /v1/agents/ana@example.com {"name":"A"}`, "id_is_address"},
		{`PUT /v1/agents/ana/presence {"status":"away","until":"2027-02-01T00:00:00Z","deputy":"shared"}`, ""},
		{`PUT /v1/agents/ana/presence {"status":"away","reason":"sick"}`, "time_off_kept"},
		{`PUT /v1/agents/ana/presence {"status":"away","from":"2027-03-01T00:00:00Z"}`, ""},
		{`PUT /v1/agents/ana/presence {"status":"available"}`, ""},
		{`POST /v1/agents/ana/heartbeat`, "no_lease"},
		{`PUT /v1/views/typo {"name":"V","filter":"assignee=anna"}`, "unknown_reference"},
	} {
		var codes []string
		for _, match := range regexp.MustCompile(`"code":"(\w+)"`).FindAllStringSubmatch(c.mustSend("admin", step.request).body, -1) {
			codes = append(codes, match[1])
		}
		if got := strings.Join(codes, " "); got != step.want {
			t.Errorf("%s: got the warnings %q, want %q", step.request, got, step.want)
		}
	}
}

func TestWarningsRevealNothingHidden(t *testing.T) {
	c := newClientsFixture(t, "rules", true)
	c.publishRule("admin", `"on":{"on":"conversation_opened","inbox":"north-inbox"},
		"when":{"field":"contact.tags","op":"has","value":"gold"},"steps":[{"close":{}}]`)
	c.mustSend("admin", `PUT /v1/contacts/hidden {"name":"H","addresses":["4155550177"]}`)
	const save = `PUT /v1/contacts/new {"name":"N","addresses":["+14155550177"],"tags":["Gold"],"blocked":true}`
	c.expect("south-boss", save, http.StatusCreated, "!warnings")
	c.expect("admin", save, http.StatusOK, "duplicate_remains", "case_mismatch")

	c.createToken("admin", "writer", `"permissions":["contacts.write"]`)
	c.expect("writer", `PATCH /v1/contacts/hidden {"blocked":true}`, http.StatusOK, "no_country_code", "!0177")
}

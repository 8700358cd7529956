package httpapi

import "testing"

func TestAccountRoutes(t *testing.T) {
	_, req := newNormalizingCluster(t)
	req("PUT", "/v1/agents/ada", `{"name":"Ada"}`, `"id":"ada"`)
	req("PUT", "/v1/agents/ada/presence", `{"status":"available"}`, `"available"`)
	req("PUT", "/v1/inboxes/web", `{"name":"Web","assignment":{"same_company":{}}}`, `"same_company":{"by":"domain","except":[]}`)
	req("PATCH", "/v1/inboxes/web", `{"name":"Site"}`, `"same_company":{"by":"domain"`)
	req("PUT", "/v1/contacts/kim", `{"addresses":["Kim <kim@XN--MNCHEN-3YA.example>"],"owner":"ada"}`, `"id":"kim"`)
	req("POST", "/v1/conversations", `{"id":"c","inbox":"web","from":{"address":"lou@mail.München.example"}}`, `"kind":"account_owner"`)
	req("GET", "/v1/conversations/c/decisions?explain=text", "", "the owner of the contact")
	req("GET", "/v1/reports/turns", "", `"to_account_owners":1`)
	req("GET", "/v1/reports/turns", "", `kept 1 outside the rotation","as_account_owner":1`)
	req("GET", "/v1/reports/turns?to=2000-01-01T00:00:00Z", "", `"to_account_owners":0`)
	req("GET", "/v1/contacts/kim/account", "", `{"account":"münchen.example","by":"domain","saved":false,"name":null,"owner":"ada","colleague":"kim"}`)

	req("PUT", "/v1/accounts/city", `{"name":"Stadt München","domains":["münchen.example"],"owner":"ada"}`, `"owner":"ada"`)
	req("GET", "/v1/contacts/kim/account", "", `"account":"city","by":"domain","saved":true`)
	req("GET", "/v1/accounts?q=MUNCH", "", `"id":"city"`)
	req("GET", "/v1/accounts?owner=none", "", `"items":[]`)
	req("DELETE", "/v1/agents/ada", "", `"id":"ada"`)
	req("GET", "/v1/accounts?owner=ada", "", `"id":"city"`)
	req("GET", "/v1/agents/ada/holdings", "", `"accounts":1`)
	req("PATCH", "/v1/accounts/city", `{"tags":["key"]}`, `"tags":["key"]`)
	req("GET", "/v1/contacts/kim/account", "", `"owner":null`)
	req("POST", "/v1/contacts/kim/erase", "", `"addresses":[]`)
	req("GET", "/v1/contacts/kim/account", "", `"account":null`)
	req("DELETE", "/v1/accounts/city", "", `"name":"","domains":[]`)
	req("PATCH", "/v1/inboxes/web", `{"assignment":{"same_company":null}}`, `"same_company":null`)

	req("PUT", "/v1/rules/r", `{"name":"R","on":{"on":"conversation_opened"},"when":{"field":"contact.account","op":"is","value":"Gmail.com"},"steps":[{"add_tag":{"tag":"x"}}]}`, `"id":"r"`)
	req("GET", "/v1/rules/r/lint", "", "never an account")
}

func TestSkillLevelsAreExplained(t *testing.T) {
	_, req := newNormalizingCluster(t)
	for agent, body := range map[string]string{
		"ada": `{"name":"Ada","skills":["tax"],"skill_levels":{"tax":5}}`,
		"bea": `{"name":"Bea","skills":["tax"]}`,
		"cem": `{"name":"Cem","skills":["tax"],"skill_levels":{"tax":3}}`,
	} {
		req("PUT", "/v1/agents/"+agent, body, `"skills":["tax"]`)
		req("PUT", "/v1/agents/"+agent+"/presence", `{"status":"available"}`, `"available"`)
	}
	req("PATCH", "/v1/agents/cem", `{"name":"Cem"}`, `"skill_levels":{"tax":3}`)
	req("PUT", "/v1/teams/tax", `{"name":"Tax","members":[{"agent":"ada"},{"agent":"bea"},{"agent":"cem"}]}`, `"id":"tax"`)
	req("PUT", "/v1/inboxes/tax", `{"name":"Tax","assignment":{"mode":"rotation","team":"tax"}}`, `"id":"tax"`)
	const requires = `"skills":[{"skill":"tax","level":3,"relax":[{"after_seconds":60,"level":0}]}],"not":["ada"]`
	req("POST", "/v1/conversations", `{"id":"c","inbox":"tax","from":{"address":"+15550100"},"requires":{`+requires+`}}`, requires)
	for _, stated := range []string{`"assignee":"cem"`, "Ada (excluded from this conversation)", "Bea (does not have skill tax at level 3 or higher)"} {
		req("GET", "/v1/conversations/c/decisions?explain=text", "", stated)
	}
}

package httpapi

import (
	"net/http"
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

// TestIndirectWritesNeedAccess sends requests that change north's conversations without naming them. South's supervisor
// must be rejected, and an admin must cause the change.
func TestIndirectWritesNeedAccess(t *testing.T) {
	closeOn := func(trigger string) []string {
		return []string{`PUT /v1/rules/r {"name":"R","on":{"on":` + trigger + `},"steps":[{"close":{}}]}`, `POST /v1/rules/r/publish`}
	}
	const (
		customer = "/v1/contacts/north-customer"
		wait     = `PATCH /v1/inboxes/north-inbox {"assignment":{"when_owner_absent":"wait","same_company":{"by":"domain"}}}`
		write    = `POST /v1/inboxes/north-inbox/messages {"id":"m","from":{"address":"kim@acme.example"}}`
		account  = `PUT /v1/accounts/acme {"domains":["acme.example"],"owner":"north-away"}`
	)
	c := newClientsFixture(t, "rules", false)
	prospect, _ := c.View(0).Contacts.ByID("north-prospect")
	lead, _ := store.First(c.View(0).Conversations.OfContact(prospect.Handle))
	for request, setUp := range map[string][]string{
		`PATCH /v1/contacts/shared {"blocked":true}`:                   nil,
		`DELETE /v1/teams/shared/members/shared?conversations=requeue`: nil,
		`PUT ` + customer + `/tags/spam`:                               closeOn(`"tag_applied","tag":"spam"`),
		`PATCH ` + customer + ` {"fields":{"note":"x"}}`:               closeOn(`"field_changed","field":"note"`),
		`POST ` + customer + `/qualify`:                                closeOn(`"contact_qualified"`),
		`PATCH /v1/accounts/acme {"owner":"north-agent"}`:              {wait, account, write},
		`DELETE /v1/accounts/acme`:                                     {wait, account, write},
		`POST /v1/agents/shared/release {"to":"requeue"}`: {
			`POST /v1/conversations/north-pooled/snooze {"until":"2026-12-01T00:00:00Z"}`,
		},
		`DELETE /v1/contacts/kim/owner?conversations=none`: {
			wait, `PUT /v1/contacts/kim {"name":"Kim","addresses":["kim@acme.example"],"owner":"north-away"}`, write,
		},
		`DELETE /v1/contacts/colleague/owner`: {
			wait, `PUT /v1/contacts/colleague {"name":"Lee","addresses":["lee@acme.example"],"owner":"north-away"}`, write,
		},
		`PUT /v1/conversations/` + string(lead.ID) + `/assignee {"agent":"shared"}`: {
			`POST /v1/conversations {"inbox":"north-inbox","contact":"north-prospect"}`,
		},
	} {
		c.reset()
		c.mustSend("admin", setUp...)
		before := c.conversationsOfNorth()
		if r := c.send("south-boss", request); r.status != http.StatusForbidden {
			t.Errorf("%s: got %d %.200s", request, r.status, r.body)
			continue
		}
		c.mustSend("admin", request, `PUT /v1/agents/later {"name":"Later"}`)
		if c.conversationsOfNorth() == before {
			t.Errorf("%s changes nothing of north's, even for an admin", request)
		}
	}

	c.reset()
	c.mustSend("admin", closeOn(`"tag_applied","tag":"spam"`)...)
	c.mustSend("south-boss", `PUT `+customer+`/tags/vip`, `PATCH `+customer+` {"name":"X"}`, `PUT /v1/contacts/south-customer/tags/spam`,
		`PATCH /v1/contacts/south-customer {"blocked":true}`, `DELETE /v1/teams/shared/members/shared?conversations=keep`, account)
}

func TestFormCannotJoinLeadOutsideScope(t *testing.T) {
	c := newClientsFixture(t, "assign", false)
	const form = `POST /v1/inboxes/south-inbox/forms {"form":"f","from":{"address":"south@forms.example"}}`
	c.mustSend("south-manager", form)
	c.mustSend("admin", "PUT /v1/conversations/"+c.ids["leadsouth"]+`/team {"team":"south-experts"}`)
	c.wantStatus("south-manager", form, http.StatusForbidden)
}

func TestRemovingAnAddressNeedsAccess(t *testing.T) {
	for _, isolated := range []bool{false, true} {
		c := newClientsFixture(t, "rules", isolated)
		const replace = ` {"addresses":["other@firm.example"]}`
		c.expect("south-agent", `PATCH /v1/contacts/shared`+replace, http.StatusForbidden, "no_access")
		c.mustSend("south-agent", `PATCH /v1/contacts/south-customer`+replace,
			`PATCH /v1/contacts/shared {"addresses":["second@firm.example","Shared@firm.example"]}`)
		c.mustSend("admin", `PATCH /v1/contacts/shared {"addresses":[]}`)
	}
}

package httpapi

import (
	"fmt"
	"math/rand/v2"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/scripts/tier"
)

func (f *templateFixture) respondWith(respond func(path, body string) (int, string)) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.respond = respond
}

func (f *templateFixture) accept(text string) (int, string) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.accepted = append(f.accepted, text)
	return http.StatusOK, ""
}

func reportOwnerOfKim(crmID string) string {
	return `POST /v1/owners {"contact":"kim@example.com","agent":"` + crmID + `","agent_field":"crm","if_no_agent":"remove"}`
}

// The workflow reports only people's changes, late and in any order. Requests are slow or fail, and the leader changes.
func TestTwoWaySyncConverges(t *testing.T) {
	runWithTemplateFixture(t, func(t *testing.T, f *templateFixture) {
		f.createCRMToken(t)
		f.sendAll(t, "admin", `PATCH /v1/webhooks/crm {"skip_actor":null}`, `PATCH /v1/agents/cho {"fields":{"crm":"3"}}`)
		var inCRM atomic.Value
		var requests atomic.Int32
		inCRM.Store("")
		f.respondWith(func(_, owner string) (int, string) {
			<-time.After(time.Second)
			if requests.Add(1)%5 == 0 {
				return http.StatusBadGateway, ""
			}
			inCRM.Store(owner)
			return http.StatusOK, ""
		})
		random := rand.New(rand.NewPCG(tier.Seed(), 0))
		for round := range 60 {
			var reports []string
			for step := 0; step < 5 || len(reports) > 0; step++ {
				owner := []string{"", "1", "2", "3"}[random.IntN(4)]
				switch choice := random.IntN(6); {
				case choice < 2 && step < 5:
					inCRM.Store(owner)
					reports = slices.Insert(reports, random.IntN(len(reports)+1), owner)
				case choice < 4 && step < 5:
					f.sendAll(t, "admin", reportOwnerOfKim(owner))
				case len(reports) > 0:
					f.sendAll(t, "crm", reportOwnerOfKim(reports[0]))
					reports = reports[1:]
				default:
					f.restartSender()
				}
				<-time.After(time.Duration(random.IntN(1500)) * time.Millisecond)
			}
			<-time.After(30 * time.Second)
			state := f.fakeCluster.Copy()
			kim, _ := state.Contacts.ByID("kim")
			owner, _ := state.Agents.Get(kim.Owner)
			if got, want := inCRM.Load(), store.AttributeValue(owner.Fields, "crm"); got != want {
				t.Fatalf("round %d: the CRM has the owner %q, want %q", round, got, want)
			}
		}
	})
}

func TestCRMCreatesAContactWhoseOwnerAFormKeeps(t *testing.T) {
	c := newClientsFixture(t, "assign", false)
	c.createToken("admin", "crm", `"permissions":["owners.write"]`)
	c.mustSend("admin", `PATCH /v1/agents/north-boss {"fields":{"crm":"81"}}`)
	const report = `POST /v1/owners {"contact":"New@Example.org","agent_field":"crm",`
	c.expect("crm", report+`"agent":81}`, http.StatusNotFound)
	c.expect("crm", report+`"agent":"north-boss","if_unknown":"create"}`, http.StatusUnprocessableEntity, "custom field crm")
	c.expect("crm", report+`"agent":"","if_unknown":"create"}`, http.StatusBadRequest, "/agent")
	c.expect("crm", report+`"agent":81,"if_unknown":"create"}`, http.StatusCreated, `"owner":"north-boss"`, `"addresses":[]`, "!@")
	c.expect("crm", report+`"crm_id":3051,"if_no_agent":"keep","if_unknown":"create"}`, http.StatusOK, `"owner":"north-boss"`)
	c.mustSend("admin", `POST /v1/inboxes/north-inbox/forms {"form":"demo","from":{"address":"new@example.org"}}`)
	c.expect("admin", "GET /v1/contacts?address=new@example.org", http.StatusOK, `"owner":"north-boss"`, `"crm_id":"3051"`)
	for range 2 {
		c.expect("crm", report+`"agent":null,"if_no_agent":"remove"}`, http.StatusOK, `"owner":null`)
	}
}

func TestErasureIsSentByIDOnly(t *testing.T) {
	runWithTemplateFixture(t, func(t *testing.T, f *templateFixture) {
		f.respondWith(func(path, _ string) (int, string) { return f.accept(path) })
		f.sendAll(t, "admin", `PUT /v1/webhooks/crm {"name":"CRM","types":["contact.erased"],"include_details":true,"off":true,
			"method":"DELETE","url":"https://crm.example.com/{{contact.field.crm_id}}"}`,
			`PATCH /v1/contacts/kim {"fields":{"crm_id":"rec3051","tax_id":"private"}}`, "POST /v1/contacts/kim/erase",
			`PUT /v1/contacts/lee {"fields":{"crm_id":"lee@example.com"}}`, "POST /v1/contacts/lee/erase")
		storedAfterAnHour := func() string {
			f.fakeCluster.advanceTime(time.Hour)
			f.sendAll(t, "admin", `PUT /v1/contacts/other {}`)
			kim, _ := f.fakeCluster.Copy().Contacts.ByID("kim")
			return string(store.Encode(kim))
		}
		wantTexts(t, f.request("admin", "GET", "/v1/contacts/kim", "").body, "!rec3051")
		wantTexts(t, storedAfterAnHour(), "rec3051", "!private")
		<-time.After(time.Hour)
		f.sendAll(t, "admin", `PATCH /v1/webhooks/crm {"off":false}`)
		f.wantAccepted(t, 5, "rec3051")
		wantTexts(t, f.listDeliveries(), `"contact":"lee"`, `"placeholder":"contact.field.crm_id"`)
		wantTexts(t, storedAfterAnHour(), "!rec3051")
	})
}

func TestNewerAssignmentReplacesAFailingOne(t *testing.T) {
	runWithTemplateFixture(t, func(t *testing.T, f *templateFixture) {
		f.respondWith(func(_, assignee string) (int, string) {
			if assignee == "1" {
				return http.StatusGone, ""
			}
			return f.accept(assignee)
		})
		f.sendAll(t, "admin", `PATCH /v1/webhooks/crm {"types":["assignment.changed"],"body":"\"{{assignee.field.crm}}\""}`,
			`PUT /v1/inboxes/desk {"name":"Desk"}`, `POST /v1/conversations {"id":"t1","inbox":"desk","contact":"kim"}`)
		for _, agent := range []string{"cho", "ana", "ben"} { // a dead letter, a rejection and the correction
			f.wantAccepted(t, 2)
			f.sendAll(t, "admin", `PUT /v1/conversations/t1/assignee {"agent":"`+agent+`"}`)
		}
		f.wantAccepted(t, 2, "2")
		f.sendAll(t, "admin", `PATCH /v1/agents/cho {"fields":{"crm":"3"}}`, "POST /v1/webhooks/crm/resend")
		f.wantAccepted(t, 10)
		wantTexts(t, f.listDeliveries(), `"items":[]`)
	})
}

func TestReasonOfA207IsListedUntilTheErasure(t *testing.T) {
	runWithTemplateFixture(t, func(t *testing.T, f *templateFixture) {
		f.respondWith(func(path, _ string) (int, string) {
			return http.StatusMultiStatus, `{"errors":[{"message":"sesame2 may not edit ` + path + `"}]}`
		})
		f.sendAll(t, "admin", setOwnerOfKim("ana"))
		f.wantAccepted(t, 3)
		wantTexts(t, f.listDeliveries(), `"status":207`, `"response":"******** may not edit kim@example.com"`)
		f.sendAll(t, "admin", `PATCH /v1/webhooks/crm {"off":true}`, "POST /v1/contacts/kim/erase")
		wantTexts(t, f.listDeliveries(), `"status":207`, "!kim@")
	})
}

// importContacts imports contacts of Ana, whose addresses have their number in place of %d.
func (f *templateFixture) importContacts(count int, address string) {
	f.fakeCluster.mu.Lock()
	defer f.fakeCluster.mu.Unlock()
	for i := range count {
		put := fsm.PutContact{ID: store.ContactID(fmt.Sprint("p", i)), Owner: "ana", Addresses: []string{fmt.Sprintf(address, i)}}
		key := store.IdempotencyKey{Source: store.KeyClient, Text: fmt.Sprint(fsm.ImportKeyPrefix, i)}
		f.fakeCluster.apply(fsm.NewItem(put, "system:node", "", key))
	}
}

func TestImportEvictsNoFailedLead(t *testing.T) {
	runWithTemplateFixture(t, func(t *testing.T, f *templateFixture) {
		f.sendAll(t, "admin", setOwnerOfKim("cho"))
		f.importContacts(fsm.MaxDeadLetters+50, "+1202555%04d")
		f.wantAccepted(t, 10)
		f.sendAll(t, "admin", `PATCH /v1/agents/cho {"fields":{"crm":"3"}}`, "POST /v1/webhooks/crm/resend")
		f.wantAccepted(t, 10, "kim=3")
	})
}

func TestRejectedImportLeavesRoomForALead(t *testing.T) {
	runWithTemplateFixture(t, func(t *testing.T, f *templateFixture) {
		f.respondWith(func(_, owner string) (int, string) {
			if owner == "1" {
				return http.StatusBadRequest, strings.Repeat("no ", 200)
			}
			return f.accept(owner)
		})
		f.importContacts(fsm.MaxDeliveries+50, "p%d@example.com")
		f.wantAccepted(t, 20)
		f.sendAll(t, "admin", setOwnerOfKim("ben"))
		f.wantAccepted(t, 1, "2")
	})
}

func TestRateLimitSlowsTheWebhookAndALeadOvertakesALeaver(t *testing.T) {
	runWithTemplateFixture(t, func(t *testing.T, f *templateFixture) {
		const contacts = 60
		f.importContacts(contacts, "p%d@example.com")
		<-time.After(5 * time.Second)
		var window, rejected, accepted, placeOfLead atomic.Int64
		f.respondWith(func(path, _ string) (int, string) {
			if now := time.Now().Unix() / 5; window.Swap(now) == now {
				rejected.Add(1)
				return http.StatusTooManyRequests, ""
			}
			if place := accepted.Add(1); path == "kim@example.com" {
				placeOfLead.Store(place)
			}
			return http.StatusOK, ""
		})
		f.sendAll(t, "admin", `POST /v1/agents/ana/redistribute {"to_agent":"ben"}`)
		<-time.After(2 * time.Second)
		f.sendAll(t, "admin", setOwnerOfKim("ben"))
		<-time.After(15 * time.Minute)
		if got := accepted.Load(); got != contacts+1 {
			t.Errorf("%d events were accepted, want %d", got, contacts+1)
		}
		if got := placeOfLead.Load(); got > 3 {
			t.Errorf("the lead arrived in place %d, want at most 3", got)
		}
		if got := rejected.Load(); got > 4*contacts {
			t.Errorf("%d requests were rejected, want at most %d", got, 4*contacts)
		}
	})
}

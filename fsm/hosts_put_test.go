package fsm

import (
	"fmt"
	"maps"
	"strings"
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

func init() {
	node := store.NodeSettings{WebhookHosts: []string{"10.0.0.7"}, AdminHosts: "on", HasSecret: true}
	samples = append(samples, PutHosts{[]string{"crm.example.com"}}, NoteNodeSettings{node})
	laterSamples["entry with webhook.put, options"] = PutWebhook{ID: "crm", Name: "CRM", URL: "https://crm.example.com/", Types: []string{store.AssignmentChanged},
		WebhookOptions: WebhookOptions{ContentType: store.PlainJSON, IncludeDetails: true, HeaderName: "X-Api-Key", HeaderSealed: store.Sealed("sealed")}}
	maps.Copy(laterRows, map[string]any{
		"egress":                  store.Egress{Hosts: []string{"crm.example.com"}, Revision: 3, Leader: node},
		"webhooks, within a team": store.Webhook{Handle: 3, ID: "crm", WantedEvents: store.WantedEvents{Team: 2, Assignments: true, WithinTeam: true}},
		"webhooks, options": store.Webhook{Handle: 3, ID: "crm", WantedEvents: store.WantedEvents{Assignments: true},
			Format: store.WebhookFormat{PlainJSON: true, Details: true, HeaderName: "X-Api-Key", HeaderValue: store.Sealed("sealed")}},
	})
}

func TestHostsLimit(t *testing.T) {
	var c PutHosts
	for i := range MaxHosts {
		c.Hosts = append(c.Hosts, fmt.Sprintf("h%d.example.com", i))
	}
	newHarness(t).mustApply(c)
	c.Hosts = append(c.Hosts, "more.example.com")
	if err := c.Check(); err == nil || !strings.Contains(err.Error(), "at most 200") {
		t.Errorf("one host too many: %v", err)
	}
}

func TestWebhookOptionsAndIntegrationsNeedLevel10(t *testing.T) {
	for _, c := range []Command{
		PutWebhook{Types: []string{store.AssignmentChanged}}, PutWebhook{WebhookOptions: WebhookOptions{ContentType: store.PlainJSON}},
		PutWebhook{WebhookOptions: WebhookOptions{HeaderName: "X-Api-Key"}}, PutToken{Role: "integration"}, PutHosts{}, NoteNodeSettings{},
	} {
		if level := NewItem(c, "system:test", "", store.IdempotencyKey{}).Needs(); level != 10 {
			t.Errorf("%+v needs level %d", c, level)
		}
	}
	for level, named := range map[uint32]bool{9: false, 10: true} {
		if r := missingPermissionRejection(RowOfRight("events.read"), store.RoleConnector, level); strings.Contains(r.Error(), "integration") != named {
			t.Errorf("at level %d: %v", level, r)
		}
	}
}

package dev

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/rondohq/rondo/httpapi/client"
)

// A demoRequest is one step in setting up the demo.
type demoRequest struct {
	method, path string
	body         fields
}

// fillDemoInbox adds what the simulated customers use, and gives demoAgent a few unread conversations and a lead.
// What an earlier run created is left unchanged.
func fillDemoInbox(ctx context.Context, c *client.Client) error {
	ctx, cancel := context.WithTimeout(ctx, 30*time.Second)
	defer cancel()
	for _, inbox := range []string{"sms", "chat"} { // createDemo has just replaced them
		if _, err := c.Do(ctx, "PATCH", "/v1/inboxes/"+inbox, fields{"service_level": fields{"within_seconds": 900}}, nil); err != nil {
			return err
		}
	}
	if err := createUnlessPresent(ctx, c, "/v1/inboxes/website", slices.Concat(demoChannels(), demoRules(), demoLeads())); err != nil {
		return err
	}
	return createUnlessPresent(ctx, c, "/v1/conversations/demo-1", demoConversations())
}

// demoConversations takes the sales rotation through two whole rounds, so that the user's first message goes to its first
// member. That member misses the first turn, so the conversation at the top of the console's list shows a skip and its reason.
func demoConversations() []demoRequest {
	return slices.Concat(
		[]demoRequest{{"PUT", "/v1/agents/chris/presence", fields{"status": "in_break", "reason": "coffee"}}},
		demoSMS(1, "Marta Okonjo", "Hi, is the oak standing desk in stock? I could pick it up on Friday."),
		[]demoRequest{{"PUT", "/v1/agents/chris/presence", fields{"status": "available"}}},
		demoSMS(2, "Gwen Pritchard", "Can I try the task chair in your London showroom?"),
		demoSMS(3, "Tomas Reinholt", "We need 12 chairs for our new office. Could you send a quote, with delivery?"),
		demoSMS(4, "Priya Lindqvist", "I saw your ad for the desk lamp. Does it come in black?"),
		demoSMS(5, "Callum Reid", "Do you have a meeting table for ten people?"),
	)
}

func demoSMS(number int, name, text string) []demoRequest {
	id := fmt.Sprintf("demo-%d", number)
	from := fields{"address": fmt.Sprintf("+1202555019%d", number), "name": name}
	return []demoRequest{
		{"POST", "/v1/conversations", fields{"id": id, "inbox": "sms", "from": from}},
		{"POST", "/v1/conversations/" + id + "/messages", fields{"id": id, "text": text}},
	}
}

func createUnlessPresent(ctx context.Context, c *client.Client, path string, requests []demoRequest) error {
	if _, err := c.Do(ctx, "GET", path, nil, nil); client.CodeOf(err) != "not_found" {
		return err
	}
	for _, request := range requests {
		if _, err := c.Do(ctx, request.method, request.path, request.body, nil); err != nil {
			return fmt.Errorf("%s %s: %w", request.method, request.path, err)
		}
	}
	return nil
}

func demoChannels() []demoRequest {
	weekdays := fields{"days": []string{"mon", "tue", "wed", "thu", "fri"}, "from": "08:00", "to": "18:00"}
	newBusiness := fields{
		"name": "New business", "members": []fields{{"agent": "chris"}, {"agent": demoAgent}},
		"service_level": fields{"within_seconds": 3600, "hours": "office-hours"},
	}
	website := demoInbox("Website", "form", "", "new-business")
	website["assignment"] = fields{"mode": "rotation", "team": "new-business", "forms": "assign"}
	withTarget := func(inbox fields, seconds int) fields {
		inbox["service_level"] = fields{"within_seconds": seconds}
		return inbox
	}
	return []demoRequest{
		{"PUT", "/v1/schedules/office-hours", fields{"name": "Office hours", "zone": "Europe/London", "weekly": []fields{weekdays}}},
		{"PUT", "/v1/teams/new-business", newBusiness},
		{"PUT", "/v1/inboxes/email", withTarget(demoInbox("Email", "email", "help@example.com", "support"), 3600)},
		{"PUT", "/v1/inboxes/whatsapp", withTarget(demoInbox("WhatsApp", "whatsapp", "+15550101", "support"), 900)},
		{"PUT", "/v1/inboxes/website", website},
		{"PUT", "/v1/connectors/contact-us", fields{"name": "Contact form", "kind": "form", "inbox": "website"}},
	}
}

func demoRules() []demoRequest {
	return []demoRequest{
		{"PUT", "/v1/rules/payments-first", fields{
			"name":  "Payment problems first",
			"on":    fields{"on": "conversation_opened", "inbox": "email"},
			"when":  fields{"field": "conversation.text", "op": "has_any", "values": []string{"refund", "charged twice"}},
			"steps": []fields{{"set_priority": fields{"priority": 7}}, {"assign": fields{"team": "support"}}},
		}},
		{"POST", "/v1/rules/payments-first/publish", fields{}},
	}
}

func demoLeads() (requests []demoRequest) {
	for _, lead := range []struct{ name, address, company, source, message string }{
		{"Owen Marsh", "owen@marsh-dental.example", "Marsh Dental", "google", "We need a reception desk and eight chairs for a waiting room."},
		{"Sofia Brandt", "sofia@northlight.example", "Northlight Studio", "newsletter",
			"We are growing from 15 to 40 people this spring.\nDo you lease desks, and could someone visit to plan the floor with us?"},
		{"Yusuf Kaya", "yusuf@harbour-school.example", "Harbour School", "google", "Is there a discount for schools? We need 60 tables."},
	} {
		requests = append(requests, demoRequest{"POST", "/v1/inboxes/website/forms", fields{
			"id": lead.address, "form": "contact-us", "from": fields{"address": lead.address, "name": lead.name},
			"fields": fields{"Message": lead.message, "company": lead.company, "utm_source": lead.source},
		}})
	}
	return requests
}

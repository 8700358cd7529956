package dev

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/rondohq/rondo/httpapi/client"
)

// Simulated traffic: customers write by chat, email and WhatsApp, and members of the support team accept
// offers, reply, close conversations and take breaks. The sales team gets no simulated traffic, so that users can
// experiment with it.

const (
	maxTraffic = 600 // messages per minute

	offerResponseDelay   = 6 * time.Second  // delay before an agent responds to an offer
	maxOpenConversations = 12               // number of conversations that the team keeps open
	breakEvery           = 10               // an agent takes a break after this many messages
	declineOneIn         = 8                // one in this many offers is declined
	replyDelay           = 20 * time.Second // delay before an assignee replies
)

// Each customer has one request, so the demo stays small however long it runs. Those with a subject write emails.
var customers = []struct{ name, inbox, subject, text string }{
	{"Lucy Varga", "chat", "", "My discount code SPRING10 is not accepted at the checkout."},
	{"Theo Brandt", "email", "Charged twice for order 48211", "My card was charged twice yesterday. Please cancel one payment."},
	{"Ida Moreau", "whatsapp", "", "The driver came while I was out. Can you deliver again tomorrow?"},
	{"Noah Okafor", "chat", "", "How much weight does the standing desk carry?"},
	{"Carla Nunes", "email", "Invoice address", "Could you reissue invoice 7730 with our new company address?"},
	{"Pete Lind", "whatsapp", "", "Two screws are missing from the shelf I got today."},
	{"Felix Roth", "chat", "", "I can't sign in, and the reset email never arrives."},
	{"Vera Sato", "email", "Refund for a returned lamp", "I sent the lamp back ten days ago. When will I get my refund?"},
	{"Rosa Delgado", "whatsapp", "", "Can I still change order 48377 from grey to green?"},
	{"Hanna Vogel", "chat", "", "Do you ship to Austria, and how long does it take?"},
	{"Leila Haddad", "email", "Warranty claim", "My chair sinks when I sit on it. I bought it last May. Is that covered?"},
	{"Joao Pires", "whatsapp", "", "The desk shows error E07 and won't move."},
	{"Selma Aydin", "chat", "", "Where can I find the assembly guide for the corner desk?"},
	{"Ruth Klein", "email", "Delivery to the fourth floor", "Our building has no lift. Will your team carry the cabinets up?"},
	{"Anton Weiss", "whatsapp", "", "Tracking hasn't changed since Monday. Where is my parcel?"},
	{"Wanda Kral", "chat", "", "I ordered the wrong size a minute ago. Can you cancel it?"},
	{"Idris Bello", "email", "Scratched table top", "The table arrived with a deep scratch. Can you replace just the top?"},
	{"Paola Conti", "whatsapp", "", "Is the showroom open on Saturday?"},
	{"Kei Mori", "chat", "", "Does the monitor arm fit a 34-inch screen?"},
	{"Nils Berg", "email", "Fabric samples", "Could you post samples of the blue and the sand fabric?"},
}

var breaks = []string{"coffee", "lunch", "a call", "a short walk"}

// generateTraffic sends perMinute customer messages a minute until ctx is cancelled. Failed requests are
// ignored, because users are expected to kill nodes.
func generateTraffic(ctx context.Context, c *client.Client, perMinute int) {
	// Send a few messages immediately so that the console is not empty.
	for range 3 {
		sendCustomerMessage(ctx, c)
	}
	arrival := time.NewTicker(time.Minute / time.Duration(perMinute))
	defer arrival.Stop()
	response := time.NewTicker(2 * time.Second)
	defer response.Stop()
	for n := 1; ; {
		select {
		case <-ctx.Done():
			return
		case <-response.C:
			respondToOffers(ctx, c)
			replyToCustomers(ctx, c)
		case <-arrival.C:
			sendCustomerMessage(ctx, c)
			closeOldestConversations(ctx, c)
			if n++; n%breakEvery == 0 {
				startRandomBreak(ctx, c)
			}
		}
	}
}

// tryRequest sends one request of the simulation and reports whether it succeeded.
func tryRequest(ctx context.Context, c *client.Client, method, path string, body, response any) bool {
	ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
	defer cancel()
	_, err := c.Do(ctx, method, path, body, response)
	return err == nil
}

type fields = map[string]any

func sendCustomerMessage(ctx context.Context, c *client.Client) {
	k := rand.IntN(len(customers))
	who := customers[k]
	from := fields{"address": strings.ToLower(strings.ReplaceAll(who.name, " ", ".")) + "@example.com", "name": who.name}
	if who.inbox == "whatsapp" {
		from["address"] = fmt.Sprintf("+131255501%02d", k)
	}
	message := fields{"id": newMessageID(), "from": from, "subject": who.subject, "text": who.text}
	tryRequest(ctx, c, http.MethodPost, "/v1/inboxes/"+who.inbox+"/messages", message, nil)
}

func newMessageID() string { return fmt.Sprintf("demo-%x", rand.Uint64()) }

// replyToCustomers answers the messages that are older than replyDelay.
func replyToCustomers(ctx context.Context, c *client.Client) {
	var unread struct {
		Items []struct {
			ID      string
			WroteAt time.Time `json:"last_inbound_at"`
		}
	}
	tryRequest(ctx, c, http.MethodGet, "/v1/conversations?team=support&status=open&state=assigned&unread=true", nil, &unread)
	for _, conversation := range unread.Items {
		if time.Since(conversation.WroteAt) >= replyDelay {
			reply := fields{"id": newMessageID(), "direction": "outbound"}
			tryRequest(ctx, c, http.MethodPost, "/v1/conversations/"+url.PathEscape(conversation.ID)+"/messages", reply, nil)
		}
	}
}

// respondToOffers accepts most offers that are older than offerResponseDelay and declines the rest.
func respondToOffers(ctx context.Context, c *client.Client) {
	var offers struct {
		Items []struct {
			ID     string
			MadeAt time.Time `json:"made_at"`
		}
	}
	tryRequest(ctx, c, http.MethodGet, "/v1/offers?team=support", nil, &offers)
	for _, offer := range offers.Items {
		switch path := "/v1/offers/" + url.PathEscape(offer.ID); {
		case time.Since(offer.MadeAt) < offerResponseDelay:
		case rand.IntN(declineOneIn) == 0:
			tryRequest(ctx, c, http.MethodPost, path+"/decline", fields{"reason": "on_a_call"}, nil)
		default:
			tryRequest(ctx, c, http.MethodPost, path+"/accept", fields{}, nil)
		}
	}
}

// closeOldestConversations closes the least recently active conversations until at most maxOpenConversations are open.
func closeOldestConversations(ctx context.Context, c *client.Client) {
	var open struct{ Items []struct{ ID string } }
	tryRequest(ctx, c, http.MethodGet, "/v1/conversations?team=support&status=open&state=assigned&sort=activity&limit=200", nil, &open)
	for _, conversation := range open.Items[:max(0, len(open.Items)-maxOpenConversations)] {
		tryRequest(ctx, c, http.MethodPost, "/v1/conversations/"+url.PathEscape(conversation.ID)+"/close", fields{}, nil)
	}
}

// startRandomBreak puts a random agent on a break that ends automatically after one to two minutes.
func startRandomBreak(ctx context.Context, c *client.Client) {
	who := supportTeam[rand.IntN(len(supportTeam))]
	if who.status != "" {
		return
	}
	until := time.Now().Add(time.Minute + rand.N(time.Minute)).UTC()
	presence := fields{"status": "in_break", "reason": breaks[rand.IntN(len(breaks))], "until": until}
	tryRequest(ctx, c, http.MethodPut, "/v1/agents/"+who.id+"/presence", presence, nil)
}

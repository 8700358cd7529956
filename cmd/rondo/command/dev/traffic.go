package dev

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net/http"
	"net/url"
	"time"

	"github.com/rondohq/rondo/httpapi/client"
)

// Simulated traffic: customers write to the chat inbox, and members of the support team accept
// offers, close conversations and take breaks. The sales team gets no simulated traffic, so that users can
// experiment with it.

const (
	maxTraffic = 600 // messages per minute

	offerResponseDelay   = 6 * time.Second // delay before an agent responds to an offer
	maxOpenConversations = 12              // number of conversations that the team keeps open
	breakEvery           = 10              // an agent takes a break after this many messages
	declineOneIn         = 8               // one in this many offers is declined
)

var customers = []string{
	"Lucy Varga", "Theo Brandt", "Ida Moreau", "Noah Okafor", "Carla Nunes", "Pete Lind", "Felix Roth", "Vera Sato", "Rosa Delgado", "Hanna Vogel",
	"Leila Haddad", "Joao Pires", "Selma Aydin", "Ruth Klein", "Anton Weiss", "Wanda Kral", "Idris Bello", "Paola Conti", "Kei Mori", "Nils Berg",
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
	from := fields{"address": fmt.Sprintf("+1555020%02d", k), "name": customers[k]}
	tryRequest(ctx, c, http.MethodPost, "/v1/inboxes/chat/messages", fields{"id": fmt.Sprintf("demo-%x", rand.Uint64()), "direction": "inbound", "from": from}, nil)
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

// closeOldestConversations closes the oldest conversations until at most maxOpenConversations are open.
func closeOldestConversations(ctx context.Context, c *client.Client) {
	var open struct{ Items []struct{ ID string } }
	tryRequest(ctx, c, http.MethodGet, "/v1/conversations?team=support&status=open&state=assigned&limit=200", nil, &open)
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

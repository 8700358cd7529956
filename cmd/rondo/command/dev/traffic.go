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

	answersAfter = 6 * time.Second // delay before an agent responds to an offer
	busyWith     = 12              // number of conversations that the team keeps open
	breakEvery   = 10              // an agent takes a break after this many messages
	declineOne   = 8               // one in this many offers is declined
)

var customers = []string{
	"Lucy Varga", "Theo Brandt", "Ida Moreau", "Noah Okafor", "Carla Nunes", "Pete Lind", "Felix Roth", "Vera Sato", "Rosa Delgado", "Hanna Vogel",
	"Leila Haddad", "Joao Pires", "Selma Aydin", "Ruth Klein", "Anton Weiss", "Wanda Kral", "Idris Bello", "Paola Conti", "Kei Mori", "Nils Berg",
}

var breaks = []string{"coffee", "lunch", "a call", "a short walk"}

// traffic sends perMinute customer messages a minute until ctx is cancelled. Failed requests are
// ignored, because users are expected to kill nodes.
func traffic(ctx context.Context, c *client.Client, perMinute int) {
	// Send a few messages immediately so that the console is not empty.
	for range 3 {
		customerWrites(ctx, c)
	}
	arrival := time.NewTicker(time.Minute / time.Duration(perMinute))
	defer arrival.Stop()
	answer := time.NewTicker(2 * time.Second)
	defer answer.Stop()
	for n := 1; ; {
		select {
		case <-ctx.Done():
			return
		case <-answer.C:
			answerOffers(ctx, c)
		case <-arrival.C:
			customerWrites(ctx, c)
			closeOldest(ctx, c)
			if n++; n%breakEvery == 0 {
				takeBreak(ctx, c)
			}
		}
	}
}

// ask sends one request of the simulation and reports whether it succeeded.
func ask(ctx context.Context, c *client.Client, method, path string, body, answer any) bool {
	ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
	defer cancel()
	_, err := c.Do(ctx, method, path, body, answer)
	return err == nil
}

type fields = map[string]any

func customerWrites(ctx context.Context, c *client.Client) {
	k := rand.IntN(len(customers))
	from := fields{"address": fmt.Sprintf("+1555020%02d", k), "name": customers[k]}
	ask(ctx, c, http.MethodPost, "/v1/inboxes/chat/messages", fields{"id": fmt.Sprintf("demo-%x", rand.Uint64()), "direction": "inbound", "from": from}, nil)
}

// answerOffers accepts most offers that are older than answersAfter and declines the rest.
func answerOffers(ctx context.Context, c *client.Client) {
	var offers struct {
		Items []struct {
			ID     string
			MadeAt time.Time `json:"made_at"`
		}
	}
	ask(ctx, c, http.MethodGet, "/v1/offers?team=support", nil, &offers)
	for _, offer := range offers.Items {
		switch path := "/v1/offers/" + url.PathEscape(offer.ID); {
		case time.Since(offer.MadeAt) < answersAfter:
		case rand.IntN(declineOne) == 0:
			ask(ctx, c, http.MethodPost, path+"/decline", fields{"reason": "on_a_call"}, nil)
		default:
			ask(ctx, c, http.MethodPost, path+"/accept", fields{}, nil)
		}
	}
}

// closeOldest closes the oldest conversations until at most busyWith are open.
func closeOldest(ctx context.Context, c *client.Client) {
	var open struct{ Items []struct{ ID string } }
	ask(ctx, c, http.MethodGet, "/v1/conversations?team=support&status=open&state=assigned&limit=200", nil, &open)
	for _, conversation := range open.Items[:max(0, len(open.Items)-busyWith)] {
		ask(ctx, c, http.MethodPost, "/v1/conversations/"+url.PathEscape(conversation.ID)+"/close", fields{}, nil)
	}
}

// takeBreak puts a random agent on a break that ends automatically after one to two minutes.
func takeBreak(ctx context.Context, c *client.Client) {
	who := supportTeam[rand.IntN(len(supportTeam))]
	if who.status != "" {
		return
	}
	until := time.Now().Add(time.Minute + rand.N(time.Minute)).UTC()
	presence := fields{"status": "in_break", "reason": breaks[rand.IntN(len(breaks))], "until": until}
	ask(ctx, c, http.MethodPut, "/v1/agents/"+who.id+"/presence", presence, nil)
}

package resource

import (
	"encoding/json"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/rondohq/rondo/cmd/rondo/internal/catalog"
	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
)

// TestWatchShowsOffers checks that an offer is listed first and once, with how to accept it and the seconds
// left.
func TestWatchShowsOffers(t *testing.T) {
	n := &streamingNode{open: 3, events: make(chan string)}
	out, stop, end := startWatch(t, n)
	out.await(t, "ann is available")
	n.set(func() { n.offer = `{"id":"42","conversation":"c9","agent":"ann","team":"sales","seconds_left":30}` })
	n.events <- "offer.made"
	out.await(t, "ann is offered c9 from Pia, 30 s left: rondo offer accept 42\n")
	n.set(func() { n.open = 4 })
	n.events <- "conversation.assigned"
	out.await(t, "4 open")
	stop()
	if err := end(); err != nil || strings.Count(out.text.String(), "accept 42") != 1 {
		t.Errorf("%v\n%s", err, out.text.String())
	}
}

// TestSecondsLeftOnScreen checks that the countdown runs between polls, stops at zero and fits the screen.
func TestSecondsLeftOnScreen(t *testing.T) {
	offer := cli.Doc{"id": "42", "conversation": "c9", "customer": "Pia", "seconds_left": json.Number("30")}
	for ago, limit := range map[time.Duration]int{0: 30, 12 * time.Second: 18, time.Hour: 0} {
		d := agentWorkSnapshot{Agent: "ann", Offers: []cli.Doc{offer}, offersFetchedAt: time.Now().Add(-ago)}
		for range maxWatchedItems {
			d.Conversations = append(d.Conversations, cli.Doc{"id": "c1"})
		}
		rendered := renderSnapshot(d, "", 80, minRows, false)
		if !strings.Contains(rendered, "OFFERED") || strings.Count(rendered, "\n") > minRows {
			t.Errorf("after %s:\n%s", ago, rendered)
		}
		left, err := strconv.Atoi(catalog.SecondsLeftColumn("", "/seconds_left", d.offersFetchedAt).Cell(offer).Text)
		if err != nil || left > limit || left < 0 {
			t.Errorf("after %s: %d seconds left, %v", ago, left, err)
		}
	}
}

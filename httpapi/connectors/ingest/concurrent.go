package ingest

import (
	"cmp"
	"context"
	"errors"
	"sync"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors"
)

// maxConcurrentCustomers is how many customers of one delivery are processed concurrently. After an
// outage a provider may send a thousand messages in one request and time out within seconds.
const maxConcurrentCustomers = 32

// IngestConcurrently is t.Ingest for large batches. It processes customers concurrently and keeps each
// customer's messages in order. The cluster of t must be safe for concurrent use.
func IngestConcurrently(ctx context.Context, t Ingester, c store.Connector, events []connectors.Event) error {
	customers := groupByCustomer(events)
	failures := make([]error, len(customers))
	places := make(chan struct{}, maxConcurrentCustomers)
	var work sync.WaitGroup
	for i, own := range customers {
		places <- struct{}{}
		work.Go(func() {
			defer func() { <-places }()
			failures[i] = t.Ingest(ctx, c, own)
		})
	}
	work.Wait()
	return errors.Join(failures...)
}

// groupByCustomer splits a batch by customer. A batch with events other than messages is not split,
// because they may concern a conversation that an earlier message opens.
func groupByCustomer(events []connectors.Event) (list [][]connectors.Event) {
	places := map[string]int{}
	for _, e := range events {
		who := cmp.Or(e.Customer.ID, e.Customer.Phone, e.Customer.Email)
		isMessage := (e.Kind == connectors.Message || e.Kind == connectors.AgentReply) && who != "" && !e.IsGroup
		if !isMessage && reasonToSetAside(e) == "" {
			return [][]connectors.Event{events}
		}
		at, known := places[who]
		if !known {
			at = len(list)
			places[who], list = at, append(list, nil)
		}
		list[at] = append(list[at], e)
	}
	return list
}

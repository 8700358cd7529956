package events

import (
	"fmt"
	"strings"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/rest"
	"github.com/rondohq/rondo/httpapi/internal/strictjson"
)

// The feed indexes subscriptions by topic, so an event costs nothing for a stream that it does not touch. A stream
// collects its queued events once per pulse. Only these events wake it earlier:
//
//   - one that touches an urgent topic, or that the stream's caller caused;
//   - the first few after a pulse without events, so that a quiet site has no delay.
const (
	// MaxTopics limits each of the parameters topics and changes.
	MaxTopics = 200

	// maxQueuedEvents limits a subscription's queue. A stream that falls further behind reads the history instead.
	maxQueuedEvents = 1024

	earlyWakesPerStream = 4
	// earlyWakesPerBatch keeps a thousand consoles from reloading at the same moment. The others wait for their pulses.
	earlyWakesPerBatch = 32
)

// An interest says what a client wants to receive about a topic.
type interest struct{ events, changes bool }

// parseInterests parses the parameters topics and changes. The result is empty if neither is given.
func parseInterests(q rest.QueryParams) (map[string]interest, error) {
	interests := map[string]interest{}
	for _, parameter := range []string{"topics", "changes"} {
		text, given := q[parameter]
		if !given {
			continue
		}
		names := strings.Split(text, ",")
		if err := validateTopics(q, parameter, names); err != nil {
			return nil, err
		}
		for _, name := range names {
			interests[name] = interest{events: interests[name].events || parameter == "topics", changes: parameter == "changes"}
		}
	}
	return interests, nil
}

func validateTopics(q rest.QueryParams, parameter string, names []string) error {
	for _, other := range eventParameters {
		if _, given := q[other]; given && other != "topics" && other != "changes" && other != "after" {
			return rest.ValidationProblem(strictjson.QueryError(parameter, "ambiguous", "cannot be combined with "+other+"; omit one of them"))
		}
	}
	if len(names) > MaxTopics {
		detail := fmt.Sprintf("has %d topics, but at most %d are allowed; use a wildcard such as agent:*", len(names), MaxTopics)
		return rest.ValidationProblem(strictjson.QueryError(parameter, "out_of_range", detail))
	}
	for _, name := range names {
		if !isTopic(name) {
			detail := fmt.Sprintf("unknown topic %q; use an event type other than assignment.changed and owner.changed, "+
				"a family such as team.*, %s, %sID",
				strictjson.TruncateInput(name), strings.Join(plainTopics, ", "), strings.Join(topicKinds, "ID, "))
			return rest.ValidationProblem(strictjson.QueryError(parameter, "unknown_value", detail))
		}
	}
	return nil
}

// A topicMatch is an event that touches a subscribed topic.
type topicMatch struct {
	interest
	event      *feedEvent
	topic      *topic
	byWildcard bool
}

// A subscription is a stream's entry in the feed's index of topics.
type subscription struct {
	interests map[string]interest
	actor     string
	wake      chan struct{}

	// The feed's mutex guards these fields.
	// Invariant: queue has every event of the subscribed topics from after the record queuedAfter to the feed's newest.
	queue       []topicMatch
	queuedAfter store.RecordID
	earlyWakes  int
}

// subscribe registers a stream's topics. The caller must call unsubscribe.
func (f *EventFeed) subscribe(interests map[string]interest, actor string) *subscription {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.addStream()
	s := &subscription{
		interests: interests, actor: actor, wake: make(chan struct{}, 1), queuedAfter: f.newest.last, earlyWakes: earlyWakesPerStream,
	}
	for name, wanted := range interests {
		if f.subscriptions[name] == nil {
			f.subscriptions[name] = map[*subscription]interest{}
		}
		f.subscriptions[name][s] = wanted
	}
	return s
}

func (f *EventFeed) unsubscribe(s *subscription) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for name := range s.interests {
		delete(f.subscriptions[name], s)
		if len(f.subscriptions[name]) == 0 {
			delete(f.subscriptions, name)
		}
	}
	f.removeStream()
}

// takeQueued empties a subscription's queue, and returns it with the range of records that it covers. The queue
// continues in the memory of spare.
func (f *EventFeed) takeQueued(s *subscription, isPulse bool, spare []topicMatch) (batch EventBatch, queued []topicMatch) {
	f.mu.Lock()
	defer f.mu.Unlock()
	batch = EventBatch{view: f.newest.view, after: s.queuedAfter, last: f.newest.last}
	queued = s.queue
	if isPulse && len(s.queue) == 0 {
		s.earlyWakes = earlyWakesPerStream
	}
	s.queue, s.queuedAfter = spare[:0], batch.last
	return batch, queued
}

// enqueueBatch adds a batch's events to the queues of their subscriptions. The caller holds the mutex.
func (f *EventFeed) enqueueBatch(n *EventBatch) {
	if len(f.subscriptions) == 0 {
		return
	}
	if n.events == nil {
		for _, subscribers := range f.subscriptions {
			for s := range subscribers {
				s.queue, s.queuedAfter = nil, n.last
			}
		}
		return
	}
	earlyWakes := earlyWakesPerBatch
	enqueue := func(name string, match topicMatch) {
		isUrgent := !match.byWildcard && match.topic.isUrgent()
		for s, wanted := range f.subscriptions[name] {
			match.interest = wanted
			s.enqueue(match)
			switch {
			case len(s.wake) > 0:
			case isUrgent || match.event.record.Actor == s.actor || len(s.queue) > maxQueuedEvents/2:
				s.wake <- struct{}{}
			case s.earlyWakes > 0 && earlyWakes > 0:
				s.earlyWakes--
				earlyWakes--
				s.wake <- struct{}{}
			}
		}
	}
	for _, event := range n.events {
		for _, t := range event.loadTopics().topics {
			enqueue(t.name, topicMatch{event: event, topic: t})
			enqueue(t.wildcard, topicMatch{event: event, topic: t, byWildcard: true})
		}
	}
}

func (s *subscription) enqueue(match topicMatch) {
	s.queue = append(s.queue, match)
	if len(s.queue) > maxQueuedEvents {
		s.queue, s.queuedAfter = nil, match.event.record.ID
	}
}

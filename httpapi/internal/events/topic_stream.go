package events

import (
	"context"
	"slices"
	"time"

	"github.com/rondohq/rondo/httpapi/internal/render"
	"github.com/rondohq/rondo/httpapi/internal/rest"
)

const (
	// pulseInterval is how often a stream of topics sends its changes and its position. A client can therefore tell
	// a quiet stream from a node that hangs, without a request.
	pulseInterval = time.Second

	// MaxChangedIDs is the length of a notice from which a wildcard stands for all further ids that it matches.
	MaxChangedIDs = 100
)

// TopicChangesView is a notice that the data of some topics may have changed. Reload that data.
type TopicChangesView struct {
	// For each topic, the `min_index` of a read that reflects its change. A wildcard such as `agent:*` means that too
	// many changed to list them.
	Topics map[string]uint64 `json:"topics"`
	Time   render.Timestamp  `json:"time"` // The cluster time of the latest change.
	// With the topic `unassigned`, the count of the view `unassigned`, which saves a request. Omitted without a token or session.
	Unassigned *unassignedCountView `json:"unassigned,omitempty"`
	// Whether the caller has lost access to inboxes or teams while the stream was open. Reload all data.
	AccessReduced bool `json:"access_reduced,omitempty"`
}

// An unassignedCountView is the number of unassigned conversations that the caller may see.
type unassignedCountView struct {
	Count int  `json:"count"` // The count, up to 10,000.
	Exact bool `json:"exact"` // If false, the count is a lower bound.
}

// A topicStream is a stream with the parameter topics or changes.
//
// Invariant: changes are sent before any id that lies beyond them, so a client that resumes from an id misses none.
type topicStream struct {
	*eventStream
	changes   TopicChangesView // not sent yet
	changedMs int64
	access    accessTracker
}

// run sends events and changes until the stream ends, and returns the reason.
func (s *topicStream) run(ctx context.Context) (why string) {
	s.changes.Topics = map[string]uint64{}
	feed := s.events.feed
	subscribed := feed.subscribe(s.interests, s.by.Name)
	defer feed.unsubscribe(subscribed)
	if err := s.sendOpening(); err != nil {
		return classifyWriteError(err)
	}
	_, heartbeat := s.events.options.CurrentLimits()
	pulse := time.NewTicker(min(pulseInterval, heartbeat))
	defer pulse.Stop()
	readyAt, isPulse := time.Now(), false
	var spare []topicMatch
	for ctx.Err() == nil {
		batch, queued := feed.takeQueued(subscribed, isPulse, spare)
		if batch.last.Compare(s.newestAtOpen) < 0 { // the feed's view may predate an erasure that the client knows of
			batch.view = s.events.api.Cluster.View(s.newestAtOpen.Index)
		}
		audience, err := s.reauthorize(batch.view)
		if err != nil {
			return s.end(endedRevoked, rest.ToProblem(err, &rest.Request{Route: s.route}).Body.Detail)
		}
		s.noteChangedAccess(&audience)
		caughtUp := s.bufferQueued(&batch, queued, &audience)
		clear(queued) // the events hold rows that may be erased
		spare = queued
		s.bufferChanges(&audience)
		switch {
		case !isPulse:
		case s.events.health.isReady(s.events.api.Cluster): // otherwise the silence makes clients check the node
			readyAt = time.Now()
			s.writer.writePosition(s.position)
		case time.Since(readyAt) >= heartbeat:
			return s.end(endedOutOfTouch, outOfTouchComment)
		}
		if err := s.writer.flush(); err != nil {
			return classifyWriteError(err)
		}
		isPulse = false
		if !caughtUp {
			continue
		}
		select {
		case <-subscribed.wake:
		case <-pulse.C:
			isPulse = true
		case <-s.events.options.Stopping:
			return s.end(endedStopping, stoppingComment)
		case <-ctx.Done():
		}
	}
	return endedByClient
}

// noteChangedAccess adds the topic access to the changes of any stream that has asked for changes.
func (s *topicStream) noteChangedAccess(to *streamViewer) {
	if s.by.Token == nil {
		return
	}
	isReduced, isExtended := s.access.update(to)
	if !isReduced && !isExtended {
		return
	}
	for _, wanted := range s.interests {
		if wanted.changes {
			s.changes.Topics[topicAccess] = to.view.Index
			s.changes.AccessReduced = isReduced
			s.changedMs = max(s.changedMs, to.view.NowMs)
			return
		}
	}
}

// bufferQueued is like bufferEvents, for the queue of a subscription.
func (s *topicStream) bufferQueued(n *EventBatch, queued []topicMatch, to *streamViewer) (caughtUp bool) {
	if s.position.Compare(n.after) < 0 || s.position.Compare(s.newestAtOpen) < 0 {
		return s.scanHistory(n.view, func(event *feedEvent) { s.deliver(to, s.findMatches(event)) })
	}
	for len(queued) > 0 && queued[0].event.record.ID.Compare(s.position) <= 0 {
		queued = queued[1:]
	}
	s.deliver(to, queued)
	if s.position.Compare(n.last) < 0 {
		s.position = n.last
	}
	return true
}

// findMatches does for an event from the history what the feed does for a new one.
func (s *topicStream) findMatches(event *feedEvent) (matches []topicMatch) {
	s.events.pastTopics.fill(event)
	for _, t := range event.loadTopics().topics {
		if wanted, ok := s.interests[t.name]; ok {
			matches = append(matches, topicMatch{interest: wanted, event: event, topic: t})
		}
		if wanted, ok := s.interests[t.wildcard]; ok {
			matches = append(matches, topicMatch{interest: wanted, event: event, topic: t, byWildcard: true})
		}
	}
	return matches
}

// deliver notes the changes of matches, and buffers the events that the client wants.
func (s *topicStream) deliver(to *streamViewer, matches []topicMatch) {
	for _, match := range slices.Backward(matches) { // only a topic's newest visible change needs a check of access
		name, rec := match.topic.name, &match.event.record
		if match.byWildcard && len(s.changes.Topics) >= MaxChangedIDs {
			name = match.topic.wildcard
		}
		if match.changes && s.changes.Topics[name] < rec.ID.Index && to.seesChange(match.event, match.topic) {
			s.changes.Topics[name] = rec.ID.Index
			s.changedMs = max(s.changedMs, rec.TimeMs)
		}
	}
	for _, match := range matches {
		isSent := match.event.record.ID == s.position // it touches several of the topics
		if match.events && !isSent && !to.isHidden(match.topic) {
			s.bufferChanges(to)
			s.send(*to, match.event)
		}
	}
}

func (s *topicStream) bufferChanges(to *streamViewer) {
	if len(s.changes.Topics) == 0 {
		return
	}
	s.changes.Time = render.FormatTimestamp(s.changedMs)
	s.changes.Unassigned = s.countUnassigned(to)
	s.writer.writeChanges(s.changes)
	clear(s.changes.Topics)
	s.changes.AccessReduced = false
}

// countUnassigned returns the figure that every agent's console shows, and that changes every second at a large site.
func (s *topicStream) countUnassigned(to *streamViewer) *unassignedCountView {
	if s.changes.Topics[topicUnassigned] == 0 || s.by.Token == nil || !to.hasPermission("views.read") {
		return nil
	}
	count, exact, err := s.events.unassigned.Count(to.view, s.by)
	if err != nil {
		return nil // the client then asks for the count, and gets the error
	}
	return &unassignedCountView{count, exact}
}

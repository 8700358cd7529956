package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"
)

const (
	browserConnections = 6
	reconnectSpread    = 800 * time.Millisecond // as in the console's streamReader.ts
	consoleStaleAfter  = 2 * time.Second        // from then on, the console says that updates are delayed
)

// A dayConsole is an open tab that has loaded its screen, and reloads it as a screenModel says.
type dayConsole struct {
	client     *dayClient
	model      screenModel
	isOverview bool
	events     *sync.Map // parsed events by id, which all consoles share to leave the CPUs to the node
	fail       func(error)

	mu           sync.Mutex
	heardIndex   uint64
	reads        []*consoleRead // the first is customersRead
	readsByTopic map[string][]*consoleRead
	customers    map[string]bool // conversations whose customer is known
}

// A consoleRead is the state of a readModel. The console's mutex guards it.
type consoleRead struct {
	readModel
	wake        chan struct{}
	ids         []string
	neededIndex uint64
	dueSince    time.Time // the oldest change for which no request has started
	staleSince  time.Time // the oldest change for which no request has completed
}

func (r *consoleRead) pause() time.Duration { return time.Duration(r.PauseMs) * time.Millisecond }

func (r *consoleRead) request(id string, index uint64) {
	r.neededIndex = max(r.neededIndex, index)
	if id != "" && !slices.Contains(r.ids, id) {
		r.ids = append(r.ids, id)
	}
	if r.dueSince.IsZero() {
		r.dueSince = time.Now()
		r.wake <- struct{}{}
	}
	if r.staleSince.IsZero() {
		r.staleSince = r.dueSince
	}
}

// start runs the console until ctx ends. phase, from 0 to 1, staggers the consoles as if they had been open for hours.
func (c *dayConsole) start(ctx context.Context, running *sync.WaitGroup, phase float64) {
	c.readsByTopic, c.customers = map[string][]*consoleRead{}, map[string]bool{}
	for _, model := range append([]readModel{customersRead}, c.model.Reads...) {
		read := &consoleRead{readModel: model, wake: make(chan struct{}, 1)}
		c.reads = append(c.reads, read)
		for topic := range strings.SplitSeq(model.On, ",") {
			c.readsByTopic[topic] = append(c.readsByTopic[topic], read)
		}
		running.Go(func() { c.repeatRead(ctx, read, time.Duration(phase*float64(read.pause()))) })
		if read.PollMs > 0 {
			running.Go(func() { c.poll(ctx, read, phase) })
		}
	}
	running.Go(func() {
		defer c.client.http.CloseIdleConnections()
		sleepIfActive(ctx, rand.N(time.Second))
		c.fail(c.client.follow(ctx, c.model.streamPath(), reconnectSpread, c.receive))
	})
}

func (c *dayConsole) receive(m streamMessage) {
	var changes struct{ Topics map[string]uint64 }
	entry, _, _ := strings.Cut(m.position, ".")
	index, _ := strconv.ParseUint(entry, 10, 64) // the node's ids are well formed
	c.mu.Lock()
	defer c.mu.Unlock()
	switch m.name {
	case "":
	case "changes":
		c.fail(json.Unmarshal(m.data, &changes))
	default:
		c.requestCustomer(c.parseEvent(m))
	}
	c.heardIndex = max(c.heardIndex, index)
	for topic, changedAt := range changes.Topics {
		c.noteChange(topic, changedAt)
	}
}

func (c *dayConsole) noteChange(topic string, index uint64) {
	c.heardIndex = max(c.heardIndex, index)
	for _, read := range c.readsByTopic[topic] {
		_, id, _ := strings.Cut(topic, ":")
		read.request(id, index)
	}
}

func (c *dayConsole) parseEvent(m streamMessage) *dayEvent {
	if known, ok := c.events.Load(m.position); ok {
		return known.(*dayEvent)
	}
	event := &dayEvent{}
	c.fail(json.Unmarshal(m.data, event))
	c.events.Store(m.position, event)
	return event
}

// requestCustomer looks up the customer of a decision that appears on the screen.
func (c *dayConsole) requestCustomer(e *dayEvent) {
	if e.Data.Decision == nil || c.customers[e.Data.Conversation] {
		return
	}
	if c.isOverview || e.Data.Decision.Assignee == c.client.actor || e.Data.Agent == c.client.actor {
		c.customers[e.Data.Conversation] = true
		c.reads[0].request(e.Data.Conversation, 0)
	}
}

func (c *dayConsole) repeatRead(ctx context.Context, read *consoleRead, pause time.Duration) {
	for sleepIfActive(ctx, pause) {
		select {
		case <-read.wake:
		case <-ctx.Done():
			return
		}
		c.mu.Lock()
		request := c.buildRequest(read)
		read.ids, read.dueSince = nil, time.Time{}
		c.mu.Unlock()
		began := time.Now()
		index, err := c.client.call(ctx, request, nil)
		if errors.Is(err, errRejected) {
			c.fail(err)
		}
		c.mu.Lock()
		read.staleSince = read.dueSince
		if read.MinIndex == "none" && index < read.neededIndex {
			read.request("", read.neededIndex)
		}
		c.mu.Unlock()
		pause = read.pause() - time.Since(began)
	}
}

func (c *dayConsole) poll(ctx context.Context, read *consoleRead, phase float64) {
	interval := time.Duration(read.PollMs) * time.Millisecond
	for pause := time.Duration(phase * float64(interval)); sleepIfActive(ctx, pause); pause = interval {
		c.mu.Lock()
		request := c.buildRequest(read)
		c.mu.Unlock()
		if _, err := c.client.call(ctx, request, nil); errors.Is(err, errRejected) {
			c.fail(err)
		}
	}
}

func (c *dayConsole) buildRequest(read *consoleRead) dayRequest {
	const maxIDs = 200
	path, separator, minIndex := read.Path, "?", c.heardIndex
	if len(read.ids) == 1 && read.PathForOne != "" {
		path = read.PathForOne
	}
	if strings.Contains(path, "?") {
		separator = "&"
	}
	switch read.MinIndex {
	case "none":
		minIndex = 0
	case "change":
		minIndex = read.neededIndex
	}
	path = strings.ReplaceAll(path, "{ids}", strings.Join(read.ids[:min(len(read.ids), maxIDs)], ","))
	return dayRequest{method: "GET", path: fmt.Sprintf("%s%sconsistency=stale&min_index=%d", path, separator, minIndex)}
}

// isUpToDate reports whether the stream has reached a log index, and the console would not warn of a delay.
func (c *dayConsole) isUpToDate(index uint64) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	isOverdue := func(read *consoleRead) bool {
		return !read.staleSince.IsZero() && time.Since(read.staleSince) > consoleStaleAfter+max(0, read.pause()-time.Second)
	}
	return c.heardIndex >= index && !slices.ContainsFunc(c.reads, isOverdue)
}

package drill

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/rondohq/rondo/cluster/sleep"
	"github.com/rondohq/rondo/cmd/rondo/check/checker"
	"github.com/rondohq/rondo/cmd/rondo/check/history"
	"github.com/rondohq/rondo/cmd/rondo/check/workload"
	"github.com/rondohq/rondo/httpapi/client"
)

// The final state takes many requests to read, and a write that timed out may take effect between them.
// So the drill notes the log index, reads the rows, writes a marker, and reads the events up to the marker.
// Invariant: if none of those events is after the noted index, the rows and the events agree.

// streamTimeout bounds the wait for a marker, because heartbeats keep a stream alive without it.
const streamTimeout = 5 * time.Minute

var (
	errStillChanging = errors.New("the drill's conversations or agents keep changing")
	errInboxDeleted  = errors.New("the drill's inbox no longer exists")
	errActorStripped = errors.New("requests arrive without the header Rondo-Actor; make every proxy pass it on")
)

// isPermanent reports whether the final state stays unreadable however long the drill waits.
func isPermanent(err error) bool {
	return errors.Is(err, workload.ErrHistoryExpired) || errors.Is(err, errInboxDeleted) || errors.Is(err, errActorStripped)
}

// A finalState is the drill's resources and events after the load.
type finalState struct {
	dump    history.Dump      // of the first endpoint that could be read
	digests map[string]string // by endpoint
	unread  []string          // the other endpoints, each with the reason
	index   uint64            // of the log; 0 if a restore has discarded the drill
}

// awaitFinalState retries until at least one endpoint can be read.
func (d *drill) awaitFinalState(ctx context.Context) (finalState, error) {
	deadline := time.Now().Add(d.Timeout)
	for attempt := 0; ; attempt++ {
		state, err := d.readFinalState(ctx)
		switch {
		case err == nil:
			return state, nil
		case ctx.Err() != nil:
			return finalState{}, errors.New("the drill was interrupted")
		case isPermanent(err), d.hasLostToken(), time.Now().After(deadline) && (attempt > 0 || !errors.Is(err, errStillChanging)):
			return finalState{}, err
		case attempt == 0:
			d.logf("Waiting up to %s (--timeout) for the cluster: %v", d.Timeout, err)
		}
		sleep.For(ctx, time.Second)
	}
}

func (d *drill) readFinalState(ctx context.Context) (finalState, error) {
	state := finalState{digests: map[string]string{}}
	for _, e := range d.endpoints.current() {
		dump, err := d.dumpEndpoint(ctx, e, &state.index)
		switch {
		case errors.Is(err, errStillChanging), isPermanent(err):
			return state, err
		case err != nil:
			state.unread = append(state.unread, fmt.Sprintf("%s (%s)", e.name, describeFailure(err)))
			continue
		case len(state.digests) == 0:
			state.dump = dump
		}
		state.digests[e.name] = checker.DigestDump(dump)
	}
	if len(state.digests) == 0 {
		return state, errors.New(strings.Join(state.unread, ", "))
	}
	return state, nil
}

// dumpEndpoint reads the state at *index, which it sets to the current log index if it is 0.
func (d *drill) dumpEndpoint(ctx context.Context, e endpoint, index *uint64) (dump history.Dump, err error) {
	cluster, err := d.pollCluster(ctx, e)
	if err != nil {
		return dump, err
	}
	if cluster.ID != d.recorder.currentCluster() {
		return dump, errors.New("it is not in the current cluster")
	}
	meta, err := d.sendTo(ctx, e, http.MethodGet, "/v1/inboxes/"+d.id, nil, nil, client.Once())
	switch {
	case isMissing(err) && len(d.recorder.snapshot().Replacements) > 0:
		return dump, nil // the backup is older than the drill
	case isMissing(err):
		return dump, errInboxDeleted
	case err != nil:
		return dump, err
	}
	if *index == 0 {
		if meta, err = d.awaitSnoozes(ctx, e); err != nil {
			return dump, err
		}
	}
	*index = cmp.Or(*index, meta.Index, cluster.Index) // a proxy may strip the header; an older index only costs a retry
	if dump, err = d.readRows(ctx, e); err != nil {
		return dump, err
	}
	dump.Events, err = d.readEvents(ctx, e, *index)
	return dump, err
}

// awaitSnoozes returns the last response of the wait for the drill's timers, whose log index includes their events.
func (d *drill) awaitSnoozes(ctx context.Context, e endpoint) (meta *client.Meta, err error) {
	path := "/v1/conversations?limit=1&status=snoozed&inbox=" + d.id
	workload.AwaitSnoozes(ctx, func() bool {
		var page struct{ Items []json.RawMessage }
		meta, err = d.sendTo(ctx, e, http.MethodGet, path, nil, &page, client.Once())
		return len(page.Items) > 0
	})
	return meta, cmp.Or(err, ctx.Err())
}

func (d *drill) readRows(ctx context.Context, e endpoint) (dump history.Dump, err error) {
	get := func(ctx context.Context, path string, out any) error {
		ctx, cancel := context.WithTimeout(ctx, d.Timeout)
		defer cancel()
		_, err := d.sendTo(ctx, e, http.MethodGet, path, nil, out)
		return err
	}
	conversations, err := listAll[history.Conversation](ctx, get, "/v1/conversations?limit=200&inbox="+d.id)
	if err != nil {
		return dump, err
	}
	for _, c := range conversations {
		line, _ := json.Marshal(c) // cannot fail: it was decoded from JSON
		dump.Conversations = append(dump.Conversations, line)
	}
	for _, id := range d.config.Teams[0].Members {
		var agent []byte
		if err := get(ctx, "/v1/agents/"+id, &agent); err != nil {
			return dump, err
		}
		dump.Agents = append(dump.Agents, agent)
	}
	return dump, nil
}

// writeMarker causes an event in each of the streams that readEvents reads, and returns the actor of both.
func (d *drill) writeMarker(ctx context.Context, e endpoint) (actor string, err error) {
	actor = d.config.Actor("marker-" + rand.Text()[:8])
	api, err := d.newClient(actor, e)
	if err != nil {
		return "", err
	}
	defer api.Close()
	ctx, cancel := context.WithTimeout(ctx, d.Timeout)
	defer cancel()
	var agent struct{ Presence struct{ By string } }
	for _, status := range []string{"away", "unavailable"} { // at least one is a change
		if _, err := api.Do(ctx, http.MethodPut, presencePath(d.probeAgent()), object{"status": status}, &agent); err != nil {
			return "", err
		}
	}
	if !strings.HasPrefix(agent.Presence.By, d.config.Actor("")) {
		return "", errActorStripped
	}
	_, err = api.Do(ctx, http.MethodPatch, "/v1/inboxes/"+d.id, object{"name": strings.TrimPrefix(actor, "system:")}, nil)
	return actor, err
}

// readEvents returns the events of the drill's conversations and team members.
func (d *drill) readEvents(ctx context.Context, e endpoint, index uint64) (lines [][]byte, err error) {
	marker, err := d.writeMarker(ctx, e)
	if err != nil {
		return nil, err
	}
	var events []streamedEvent
	ctx, cancel := context.WithTimeout(ctx, streamTimeout)
	defer cancel()
	streams := d.credentials.NewHTTPClient(nil)
	defer streams.CloseIdleConnections()
	for _, query := range []url.Values{{"inbox": {d.id}}, {"types": {"agent.presence_changed"}}} {
		var received []streamedEvent
		keepOwn := func(r history.Record, line []byte) {
			if d.isOwnConversation(r) || slices.Contains(d.config.Teams[0].Members, r.Agent) {
				received = append(received, streamedEvent{parsePosition(r.ID), line})
			}
		}
		query.Set("after", strconv.FormatUint(d.startIndex, 10))
		if err := workload.ReadEventsUntilActor(ctx, streams, e.url, query, marker, d.Timeout, keepOwn); err != nil {
			return nil, err
		}
		events = mergeStreams(events, received)
	}
	for _, event := range events {
		if event.index > index {
			return nil, errStillChanging
		}
		lines = append(lines, event.line)
	}
	return lines, nil
}

func (d *drill) isOwnConversation(r history.Record) bool {
	return r.Conversation != "" && r.Inbox == d.id
}

// A logPosition is a parsed event id.
type logPosition struct{ index, n uint64 }

func parsePosition(id string) (p logPosition) {
	_, _ = fmt.Sscanf(id, "%d.%d", &p.index, &p.n) // the checker reports an invalid id
	return p
}

type streamedEvent struct {
	logPosition
	line []byte
}

// mergeStreams interleaves two streams by position. It keeps the order of each, so that the checker sees any disorder.
func mergeStreams(a, b []streamedEvent) (merged []streamedEvent) {
	for len(a) > 0 && len(b) > 0 {
		if cmp.Or(cmp.Compare(a[0].index, b[0].index), cmp.Compare(a[0].n, b[0].n)) > 0 {
			a, b = b, a
		}
		merged = append(merged, a[0])
		a = a[1:]
	}
	return slices.Concat(merged, a, b)
}

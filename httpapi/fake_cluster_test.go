package httpapi

import (
	"context"
	"fmt"
	"net/http"
	"path/filepath"
	"reflect"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/collation"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/auth/keyring"
	"github.com/rondohq/rondo/httpapi/internal/rest"
)

// A fakeCluster is a single-node Cluster with the real state and a clock that the test controls.
type fakeCluster struct {
	view  *store.State // the most recently requested view
	mu    sync.Mutex
	state *store.State
	nowMs int64

	borrowsLiveState bool // Borrow returns the live state, as on an idle node; one caller at a time

	loseResponse bool          // the next Propose is applied, but its response is lost
	fail         error         // returned by the next Propose or Read
	hold         chan struct{} // if set, Propose signals on waiting and blocks on hold; set only while idle
	waiting      chan struct{}

	holdReads bool            // Read blocks on hold too
	changed   chan struct{}   // closed at the next entry
	onEntry   func(fsm.Entry) // if set, called for each entry

	afterEntry func(fsm.Entry) // if set, called once each entry is applied

	awaiting  chan struct{} // if set, Await signals on it before waiting
	skipAwait bool          // Await does not wait
	age       time.Duration

	nodes       []NodeStatus
	checks      []Check
	livenessErr error
}

func newFakeCluster(t testing.TB) *fakeCluster {
	t.Helper()
	m := &fakeCluster{state: store.NewState(), changed: make(chan struct{}), nowMs: time.Date(2026, 11, 21, 9, 0, 0, 0, time.UTC).UnixMilli()}
	begin := fsm.BeginTerm{Node: "n1", Term: 1, Semantics: store.MaxFeatureLevel, Collation: collation.Version, ClusterID: "test"}
	m.apply(fsm.NewItem(begin, "system:node", "", store.IdempotencyKey{Source: store.KeyGenerated, Text: "begin"}))
	m.apply(fsm.NewItem(fsm.AnnounceNode{ID: "n1", HTTP: "127.0.0.1:4600", Cluster: "127.0.0.1:4601", Version: "test", Semantics: 1},
		"system:node", "", store.IdempotencyKey{Source: store.KeyGenerated, Text: "announce"}))
	return m
}

// Now implements virtualClock.
func (m *fakeCluster) Now() time.Time {
	m.mu.Lock()
	defer m.mu.Unlock()
	return time.UnixMilli(m.nowMs)
}

// apply writes an entry 10 ms after the previous one.
func (m *fakeCluster) apply(items ...fsm.Item) []store.Outcome {
	m.nowMs += 10
	return m.applyNow(items...)
}

func (m *fakeCluster) applyNow(items ...fsm.Item) []store.Outcome {
	for i := range items {
		items[i].NotAfterMs = m.nowMs + store.GeneratedKeyLifetimeMs
	}
	entry, err := fsm.DecodeEntry(fsm.EncodeEntry(fsm.Entry{MinFeatureLevel: 1, TimeMs: m.nowMs, Items: items}))
	if err != nil {
		panic(err)
	}
	if m.onEntry != nil {
		m.onEntry(entry)
	}
	outcomes, err := fsm.Apply(m.state, m.state.Index+1, entry)
	if err != nil {
		panic(err)
	}
	if m.afterEntry != nil {
		m.afterEntry(entry)
	}
	close(m.changed)
	m.changed = make(chan struct{})
	return outcomes
}

// recordEntries returns a function that reads the entries since this call, encoded. Connectors also write in the background.
func (m *fakeCluster) recordEntries() (read func() string) {
	var entries []byte
	m.mu.Lock()
	defer m.mu.Unlock()
	m.onEntry = func(e fsm.Entry) { entries = append(entries, fsm.EncodeEntry(e)...) }
	return func() string {
		m.mu.Lock()
		defer m.mu.Unlock()
		return string(entries)
	}
}

// advanceTime advances the clock as a leader would, writing an entry whenever a timer is due.
func (m *fakeCluster) advanceTime(d time.Duration) {
	m.mu.Lock()
	defer m.mu.Unlock()
	end := m.nowMs + d.Milliseconds()
	for {
		due, ok := m.state.NextDueTime()
		if !ok || due > end {
			break
		}
		m.nowMs = max(m.nowMs, due)
		m.applyNow()
	}
	m.nowMs = end
}

func (m *fakeCluster) failure() error {
	err := m.fail
	m.fail = nil
	return err
}

// awaitRelease blocks until the test releases the request.
func (m *fakeCluster) awaitRelease(ctx context.Context) error {
	m.waiting <- struct{}{}
	select {
	case <-m.hold:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

func (m *fakeCluster) Propose(ctx context.Context, it fsm.Item) (store.Outcome, uint64, error) {
	if m.hold != nil {
		if err := m.awaitRelease(ctx); err != nil {
			return store.Outcome{}, 0, err
		}
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	if err := m.failure(); err != nil {
		return store.Outcome{}, 0, err
	}
	out := m.apply(it)[0]
	if m.loseResponse {
		m.loseResponse = false
		return store.Outcome{}, 0, unavailableError{"deadline", rest.OutcomeUnknown, 0}
	}
	return out, m.state.Index, nil
}

// ProposeInOrder writes one entry, as a leader does with a sequence.
func (m *fakeCluster) ProposeInOrder(ctx context.Context, items []fsm.Item, reported func(store.Outcome, uint64, error)) {
	outcomes, index, err := m.proposeAll(ctx, items)
	for _, out := range outcomes {
		reported(out, index, err)
	}
}

func (m *fakeCluster) proposeAll(ctx context.Context, items []fsm.Item) ([]store.Outcome, uint64, error) {
	none := make([]store.Outcome, len(items))
	if m.hold != nil {
		if err := m.awaitRelease(ctx); err != nil {
			return none, 0, err
		}
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	if err := m.failure(); err != nil {
		return none, 0, err
	}
	outcomes := m.apply(items...)
	if m.loseResponse {
		m.loseResponse = false
		return none, 0, unavailableError{"deadline", rest.OutcomeUnknown, 0}
	}
	return outcomes, m.state.Index, nil
}

func (m *fakeCluster) Read(ctx context.Context, stale bool, minIndex uint64) (*store.State, error) {
	if m.holdReads {
		if err := m.awaitRelease(ctx); err != nil {
			return nil, err
		}
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	if !stale {
		if err := m.failure(); err != nil {
			return nil, err
		}
		m.applyNow() // the fence
	}
	if minIndex > m.state.Index {
		return nil, unavailableError{"deadline", rest.OutcomeRejected, time.Second}
	}
	return m.state.Clone(), nil
}

func (m *fakeCluster) Applied() uint64 {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.state.Index
}

func (m *fakeCluster) Await(ctx context.Context, index uint64) error {
	for {
		m.mu.Lock()
		if m.state.Index >= index {
			m.mu.Unlock()
			return nil
		}
		changed, impatient := m.changed, m.skipAwait
		m.mu.Unlock()
		if impatient {
			return context.DeadlineExceeded
		}
		if m.awaiting != nil {
			m.awaiting <- struct{}{}
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

func (m *fakeCluster) Age() time.Duration { return m.age }

// View returns the cached view if it is recent enough, as a real node does.
func (m *fakeCluster) View(index uint64) *store.State {
	m.mu.Lock()
	defer m.mu.Unlock()
	if index > m.state.Index {
		panic(fmt.Sprintf("a view of %d was asked for at %d", index, m.state.Index))
	}
	if index == 0 || m.view == nil || m.view.Index < index {
		m.view = m.state.Clone()
	}
	return m.view
}

// Borrow corrupts the state when it is released, so that any later use fails. A table that was taken from
// the state earlier is not corrupted.
func (m *fakeCluster) Borrow(index uint64) (*store.State, func()) {
	if m.borrowsLiveState {
		return m.state, func() {}
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	if index > m.state.Index {
		panic(fmt.Sprintf("a view of %d was asked for at %d", index, m.state.Index))
	}
	borrowed := m.state.Clone()
	return borrowed, func() { reflect.ValueOf(borrowed).Elem().SetZero() }
}

func (m *fakeCluster) Copy() *store.State {
	if m.hold != nil {
		m.waiting <- struct{}{}
		<-m.hold
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.state.Clone()
}

func (m *fakeCluster) Changed() <-chan struct{} {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.changed
}

func (m *fakeCluster) Nodes(context.Context) ([]NodeStatus, error) { return m.nodes, nil }
func (m *fakeCluster) Health() []Check                             { return m.checks }
func (m *fakeCluster) Alive() error                                { return m.livenessErr }
func (m *fakeCluster) Upgrade() Upgrade                            { return NewUpgradeStatus(true, store.MaxFeatureLevel, "", 0) }

// An unavailableError implements rest.Unavailable.
type unavailableError struct {
	code, outcome string
	retry         time.Duration
}

func (t unavailableError) Error() string             { return "trouble: " + t.code }
func (t unavailableError) Code() string              { return t.code }
func (t unavailableError) Outcome() string           { return t.outcome }
func (t unavailableError) RetryAfter() time.Duration { return t.retry }

func newHandler(t testing.TB, m Cluster) http.Handler {
	t.Helper()
	h, err := New(Options{
		Cluster: m, Version: "test", Presets: singlePresetSource{}, Trust: Trust{Keys: newTestKeys(t)}, Importer: echoResponses,
	})
	if err != nil {
		t.Fatal(err)
	}
	return h
}

// newTestKeys returns the keyring that encrypts secrets in tests.
func newTestKeys(t testing.TB) *keyring.Keyring {
	t.Helper()
	keys, err := keyring.Load(filepath.Join(t.TempDir(), "secrets.key"))
	if err == nil {
		_, err = keys.Add(keyring.Prefix + strings.Repeat("a", 52)) // fixed, so that the key's name in the contract is stable
	}
	if err != nil {
		t.Fatal(err)
	}
	return keys
}

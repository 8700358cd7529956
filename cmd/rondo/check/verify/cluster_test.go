package verify

import (
	"bytes"
	"fmt"
	"testing"

	"github.com/fxamacker/cbor/v2"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi"
)

// A testCluster is the real state machine on a virtual clock, without Raft or HTTP.
type testCluster struct {
	onError func(error) // gets a broken invariant; nil: it ends the test
	t       testing.TB
	state   *store.State
	nowMs   int64
	keys    int
}

func newTestCluster(t testing.TB, level uint32) *testCluster {
	c := &testCluster{t: t, state: store.NewState(), nowMs: 1_800_000_000_000}
	c.mustApply(fsm.BeginTerm{Node: "n1", Term: 1, ClusterID: "test"}, fsm.RaiseSemantics{To: level, Founding: true})
	return c
}

// An agentCommand is a command that an agent sends.
type agentCommand struct {
	fsm.Command
	agent store.AgentID
}

// apply applies the commands as one entry. Some may be rejected.
func (c *testCluster) apply(commands ...fsm.Command) []store.Outcome {
	c.t.Helper()
	var items []fsm.Item
	for _, command := range commands {
		c.keys++
		actor := "system:test"
		if by, ok := command.(agentCommand); ok {
			command, actor = by.Command, "agent:"+string(by.agent)
		}
		item := fsm.NewItem(command, actor, "", store.IdempotencyKey{Source: store.KeyGenerated, Text: fmt.Sprint(c.keys)})
		item.NotAfterMs = c.nowMs
		items = append(items, item)
	}
	outcomes, err := fsm.Apply(c.state, c.state.Index+1, fsm.NewEntry(c.state.FeatureLevel, c.nowMs, items))
	if err != nil && c.onError != nil {
		c.onError(err)
	} else if err != nil {
		c.t.Fatal(err)
	}
	return outcomes
}

// mustApply applies each command as an entry of its own, and fails if one is rejected.
func (c *testCluster) mustApply(commands ...fsm.Command) {
	c.t.Helper()
	for _, command := range commands {
		if rejection := c.apply(command)[0].Rejection; rejection != nil {
			c.t.Fatalf("%T%+v was rejected: %+v", command, command, rejection)
		}
	}
}

// eventLines returns the event history as GET /v1/events sends it.
func (c *testCluster) eventLines() []byte { return c.eventLinesFrom(store.RecordID{}) }

func (c *testCluster) eventLinesFrom(first store.RecordID) []byte {
	var b bytes.Buffer
	for rec := range c.state.Records.From(first) {
		b.Write(httpapi.RenderEvent(c.state, rec))
		b.WriteByte('\n')
	}
	return b.Bytes()
}

// events also checks that no real event is reported as lacking a field.
func (c *testCluster) events() (events []*Event) {
	c.t.Helper()
	var fields fieldCheck
	add := func(e *Event) {
		if name := fields.findMissing(e); name != "" {
			c.t.Fatalf("the field %s is required, but the cluster sends %s", name, e.JSON)
		}
		events = append(events, e)
	}
	if err := Read(c.t.Context(), bytes.NewReader(c.eventLines()), add); err != nil {
		c.t.Fatal(err)
	}
	return events
}

func verifyEvents(events []*Event) *Report {
	v := New()
	for _, e := range events {
		v.Add(e)
	}
	return v.Report(true)
}

func putAgent(id store.AgentID) fsm.PutAgent {
	return fsm.PutAgent{ID: id, Name: string(id), SortKey: cbor.ByteString(id)}
}

package fsm

import (
	"reflect"
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

// amendmentItem is the item of a node that has merged what was asked into the agent as
// she was at a revision.
func (l *harness) amendmentItem(c PutAgent, asked string, revision uint64, key store.IdempotencyKey) Item {
	it := l.itemWithKey(c, key)
	it.Amends = AmendmentOf(string(c.ID), []byte(asked), revision)
	return it
}

// TestAmendments: what was made of an old state is refused without a trace and
// made anew under the same key, which answers then whatever the body is.
func TestAmendments(t *testing.T) {
	l := newHarness(t)
	l.mustApply(putAgent(1), putAgent(2))
	row, _ := l.state.Agents.ByID(agentID(1))
	key := store.IdempotencyKey{Source: store.KeyClient, Scope: "agent:a", Text: "k"}
	renamed := PutAgent{ID: agentID(1), Name: "Ann", Collation: l.state.Collation}

	rows, chain := l.state.Keys.Len(), l.state.Chain
	for _, revision := range []uint64{0, row.Revision - 1, row.Revision + 1} {
		o := l.apply(l.amendmentItem(renamed, `{"name":"Ann"}`, revision, key))[0]
		if o.Rejection == nil || o.Rejection.Reason != store.Outdated {
			t.Fatalf("made of revision %d: %+v", revision, o)
		}
	}
	if l.state.Keys.Len() != rows || l.state.Chain != chain {
		t.Fatal("an outdated amendment left something behind")
	}
	first := l.apply(l.amendmentItem(renamed, `{"name":"Ann"}`, row.Revision, key))[0]
	if first.Rejection != nil || first.Replayed || first.Created {
		t.Fatalf("made of what is there: %+v", first)
	}

	l.mustApply(PutAgent{ID: agentID(1), Name: "Bea", Collation: l.state.Collation})
	other := renamed
	other.Email = "bea@example.com" // somebody has set that meanwhile, so another body is made
	first.Replayed = true
	if o := l.apply(l.amendmentItem(other, `{"name":"Ann"}`, 0, key))[0]; !reflect.DeepEqual(o, first) {
		t.Errorf("again: %+v, want %+v", o, first)
	}
	if now, _ := l.state.Agents.ByID(agentID(1)); now.Name != "Bea" {
		t.Errorf("the repetition changed the agent: %+v", now)
	}

	renamed.ID = agentID(2)
	for what, it := range map[string]Item{
		"another wish":  l.amendmentItem(other, `{"name":"Zoe"}`, 0, key),
		"another agent": l.amendmentItem(renamed, `{"name":"Ann"}`, 0, key),
		"no amendment":  l.itemWithKey(renamed, key),
		"a precondition": func() Item {
			it := l.amendmentItem(other, `{"name":"Ann"}`, 0, key)
			it.If = Precondition{Demand: MustExist}
			return it
		}(),
	} {
		if o := l.apply(it)[0]; o.Rejection == nil || o.Rejection.Reason != store.KeyReused {
			t.Errorf("%s under the key: %+v", what, o)
		}
	}
}

// TestAmendmentsNeverCreate: who is not there, or not any more, cannot be amended;
// nor can what is no one thing.
func TestAmendmentsNeverCreate(t *testing.T) {
	l := newHarness(t)
	nobody := PutAgent{ID: "nobody", Name: "Nobody", Collation: l.state.Collation}
	if o := l.apply(l.amendmentItem(nobody, `{}`, 0, store.IdempotencyKey{Source: store.KeyClient, Scope: "agent:a", Text: "k"}))[0]; o.Rejection == nil || o.Rejection.Reason != store.Outdated {
		t.Errorf("nobody: %+v", o)
	}
	if _, there := l.state.Agents.ByID("nobody"); there {
		t.Error("nobody is somebody now")
	}
	it := l.item(RenewPresence{Agents: []store.AgentID{"a"}})
	it.Amends = &Amendment{}
	if o := l.apply(it)[0]; o.Rejection == nil || o.Rejection.Reason != store.Outdated {
		t.Errorf("heartbeats: %+v", o)
	}
}

// TestPreconditionOfAnAmendment: what a client says must hold is judged when the
// body is about what is there, and finally then.
func TestPreconditionOfAnAmendment(t *testing.T) {
	l := newHarness(t)
	l.mustApply(putAgent(1))
	row, _ := l.state.Agents.ByID(agentID(1))
	for _, step := range []struct {
		madeOf   uint64
		want     store.Reason
		replayed bool
	}{{row.Revision - 1, store.Outdated, false}, {row.Revision, store.RevisionMismatch, false}, {row.Revision - 1, store.RevisionMismatch, true}} {
		it := l.amendmentItem(PutAgent{ID: agentID(1), Name: "Ann", Collation: l.state.Collation}, `{}`, step.madeOf, store.IdempotencyKey{Source: store.KeyClient, Scope: "agent:a", Text: "k"})
		it.If = Precondition{MustHaveRevision, row.Revision + 1}
		if o := l.apply(it)[0]; o.Rejection == nil || o.Rejection.Reason != step.want || o.Replayed != step.replayed {
			t.Fatalf("%+v: %+v", step, o)
		}
	}
}

func amendingEntry() Entry {
	e := sampleEntry(CloseConversation{"c1"})
	e.Items[0].Amends = AmendmentOf("c1", []byte(`{}`), 77)
	return e
}

// TestAmendmentInTheLog: it comes back as it was written.
func TestAmendmentInTheLog(t *testing.T) {
	want := amendingEntry()
	got, err := DecodeEntry(EncodeEntry(want))
	if err != nil || !reflect.DeepEqual(got.Items[0].Amends, want.Items[0].Amends) {
		t.Errorf("%+v, %v", got.Items[0].Amends, err)
	}
}

package fsm

import (
	"fmt"
	"testing"

	"github.com/fxamacker/cbor/v2"

	"github.com/rondohq/rondo/fsm/store"
)

func rotationLimits() []limitCase {
	tags := func(n int) (list []string) {
		for i := range n {
			list = append(list, fmt.Sprint("tag", i))
		}
		return list
	}
	chain := func(n int) *store.FallbackSettings {
		f := &store.FallbackSettings{To: "team_inbox"}
		for range n - 1 {
			f = &store.FallbackSettings{To: "wait", AfterSeconds: uint32Ptr(1), Then: f}
		}
		return f
	}
	beyond := "/rotation/fallback"
	for range store.MaxFallbackSteps {
		beyond += "/then"
	}
	return []limitCase{
		newLimitCase("tags", store.MaxTags, func(n int) Command {
			return OpenConversation{ID: "c-tags", Inbox: "i", Contact: "p", Tags: tags(n)}
		}, "/tags", "too_many"),
		newLimitCase("message tags", store.MaxTags, func(n int) Command {
			return ReceiveMessage{Inbox: "i", ID: "m-tags", From: store.Sender{Address: "+7"}, MintedContact: "p-7", MintedID: "m7", Tags: tags(n)}
		}, "/tags", "too_many"),
		newLimitCase("excluded tags", store.MaxTags, func(n int) Command {
			return PutTeam{ID: "t-tags", Name: "T", Rotation: &store.RotationSettings{ExcludeTags: tags(n)}}
		}, "/rotation/exclude_tags", "too_many"),
		newLimitCase("fallback steps", store.MaxFallbackSteps, func(n int) Command {
			return PutTeam{ID: "t-steps", Name: "T", Rotation: &store.RotationSettings{Fallback: chain(n)}}
		}, beyond, "too_many"),
	}
}

// TestTagLimitAppliesToSingleTags: the limit holds for tags that are put one by one, and a message
// with more than there is room for is taken with as many as fit.
func TestTagLimitAppliesToSingleTags(t *testing.T) {
	l := newHarness(t)
	l.setUpTeam(1, store.RotationSettings{})
	from := store.Sender{Address: "+1"}
	l.mustApply(ReceiveMessage{Inbox: "i", ID: "m1", From: from, MintedContact: "q", MintedID: "c"})
	for i := range store.MaxTags - 1 {
		l.mustApply(PutTag{"c", fmt.Sprint("tag", i)})
	}
	l.mustApply(ReceiveMessage{Inbox: "i", ID: "m2", From: from, MintedContact: "q2", MintedID: "c2", Tags: []string{"x", "tag3", "y"}})
	if tags := l.conversation("c").Tags; len(tags) != store.MaxTags || tags[store.MaxTags-1] != "x" {
		t.Errorf("it has %d tags: %v", len(tags), tags)
	}
	if r := l.mustReject(PutTag{"c", "z"}); r.Reason != store.TooManyTags {
		t.Errorf("refused for %s", r.Reason)
	}
	l.mustApply(PutTag{"c", "tag3"}) // it has that
	l.mustApply(DeleteTag{"c", "x"}, PutTag{"c", "z"})
}

// TestRestrictionsOfARing: of more than there may be, the one that was used least
// recently loses its cursor; neither another one nor the unrestricted one does, and
// other rings are not counted.
func TestRestrictionsOfARing(t *testing.T) {
	l := newHarness(t)
	l.state.Semantics = 5 // later levels drop no cursor
	l.setUpTeam(1, store.RotationSettings{})
	var languages, regions []string
	for n := range 9 {
		languages, regions = append(languages, fmt.Sprint("l", n)), append(regions, fmt.Sprint("r", n))
	}
	l.mustApply(PutAgent{ID: agentID(0), Name: "A", SortKey: cbor.ByteString("a"), Languages: languages, Regions: regions}, setAvailable(0), openCommand("free"))
	use := func(n int) {
		l.mustApply(OpenConversation{ID: store.ConversationID(fmt.Sprint("c", l.keyCount)), Inbox: "i", Contact: "p",
			Requires: &store.Requirement{Language: languages[n/9], Region: regions[n%9]}})
	}
	kept := func() map[string]bool {
		team, _ := l.state.Teams.ByID("t")
		known := map[string]bool{}
		for cursor := range l.state.Cursors.OfTeam(team.Handle) {
			known[cursor.Restriction] = true
		}
		return known
	}
	for n := range store.MaxRestrictions {
		use(n)
	}
	if known := kept(); len(known) != store.MaxRestrictions+1 {
		t.Fatalf("%d cursors, want one each and the unrestricted one", len(known))
	}
	use(0) // now number 1 was used least recently
	use(store.MaxRestrictions)
	known := kept()
	if len(known) != store.MaxRestrictions+1 || !known[""] || !known["language=l0;region=r0"] || known["language=l0;region=r1"] || !known["language=l7;region=r1"] {
		t.Errorf("%d cursors: %v", len(known), known)
	}
}

// TestPendingRefundLimit: a team owes a bounded number of turns; once one is taken there
// is room for another.
func TestPendingRefundLimit(t *testing.T) {
	testRefundLimit(t, 6, MaxRefunds+store.MaxMembers)
	testRefundLimit(t, 7, MaxRefunds)
}

func testRefundLimit(t *testing.T, level uint32, limit int) {
	l := newHarnessAt(t, level)
	l.setUpTeam(1, store.RotationSettings{})
	l.mustApply(setAvailable(0))
	var batch []Command
	for n := range limit + 1 {
		batch = append(batch, openCommand(fmt.Sprint("c", n)))
	}
	l.mustApplyAll(batch)
	batch = batch[:0]
	for rec := range l.state.Records.From(store.RecordID{}) {
		if rec.Decision != nil {
			batch = append(batch, RefundDecision{Decision: rec.ID.String(), Reason: wideText(store.MaxReasonRunes)})
		}
	}
	last := batch[len(batch)-1]
	l.mustApplyAll(batch[:len(batch)-1])
	if r := l.mustReject(last); r.Reason != store.TooManyRefunds {
		t.Errorf("refused for %s", r.Reason)
	}
	if r := l.mustReject(RefundDecision{Decision: "1.0", Reason: wideText(store.MaxReasonRunes + 1)}); len(r.Fields) != 1 || r.Fields[0].Pointer != "/reason" {
		t.Errorf("a long reason is refused for %s %+v", r.Reason, r.Fields)
	}
	l.mustApply(openCommand("takes-one"))
	l.mustApply(last)
}

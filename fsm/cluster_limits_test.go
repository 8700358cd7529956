package fsm

import (
	"fmt"
	"math/rand/v2"
	"reflect"
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

func init() {
	samples = append(samples, PutLimits{30_000_000, 4096})
	laterRows["header, with limits"] = store.SnapshotHeader{Magic: store.SnapshotMagic, Format: store.SnapshotFormat, Meta: store.Meta{Index: 1, Settings: store.Settings{MaxKeys: 1, RecordBytes: 2, LimitsRevision: 3}}}
	laterRows["item that follows"] = Item{Kind: 1, Body: []byte{0xa0}, Follows: true}
}

func TestPutLimits(t *testing.T) {
	for c, valid := range map[PutLimits]bool{
		{}: true, {MinKeyLimit, MinHistoryMiB}: true, {MaxKeyLimit, MaxHistoryMiB}: true,
		{MinKeyLimit - 1, 0}: false, {MaxKeyLimit + 1, 0}: false, {0, MinHistoryMiB - 1}: false, {0, MaxHistoryMiB + 1}: false,
	} {
		if err := c.Check(); (err == nil) != valid {
			t.Errorf("%+v: %v", c, err)
		}
	}
	l := newHarness(t)
	if l.mustApply(PutLimits{store.DefaultMaxKeys, 0}); l.state.Settings.LimitsRevision != 0 {
		t.Error("setting the defaults changed the revision")
	}
	created := l.mustApply(PutLimits{5000, 64})[0].Created
	if s := restoreSnapshot(t, snapshotBytes(t, l.state)).Settings; !created || s.MaxKeys != 5000 || s.HistoryLimit() != 64<<20 {
		t.Errorf("created %v, %d keys, %d bytes", created, s.MaxKeys, s.HistoryLimit())
	}
	created = l.mustApply(PutLimits{})[0].Created
	if s := l.state.Settings; created || s.MaxKeys != store.DefaultMaxKeys || s.HistoryLimit() != store.DefaultRecordBytes {
		t.Errorf("created %v, %d keys, %d bytes", created, s.MaxKeys, s.HistoryLimit())
	}
}

func messageNumbered(n int) ReceiveMessage {
	id := fmt.Sprint("m", n)
	return ReceiveMessage{Inbox: "i", ID: id, From: store.Sender{Address: id}, MintedContact: store.ContactID(id), MintedID: store.ConversationID(id)}
}

// TestPastTheKeyLimit sends more messages a day than the limit allows, for two days, and restores
// a snapshot on the way. Only messages are rejected, every retry within 24 hours gets its first
// outcome, and messages are accepted again when keys expire.
func TestPastTheKeyLimit(t *testing.T) {
	r, l := rand.New(rand.NewPCG(41, 8)), newHarness(t)
	l.setUpTeam(2, store.RotationSettings{})
	l.mustApply(setAvailable(0), setAvailable(1), PutLimits{IdempotencyKeys: MinKeyLimit})
	type sent struct {
		item  Item
		first store.Outcome
		atMs  int64
	}
	var applied []sent
	var open []store.ConversationID
	send := func(c Command) store.Outcome {
		it := l.itemWithKey(c, store.IdempotencyKey{Source: store.KeyClient, Scope: "agent:x", Text: fmt.Sprint(l.keyCount)})
		out := l.apply(it)[0]
		if out.Rejection == nil {
			applied = append(applied, sent{it, out, l.nowMs})
		}
		return out
	}
	rejected, recovered := 0, 0
	for n, endMs := 0, l.nowMs+2*store.KeyLifeMs; l.nowMs < endMs; n++ {
		l.nowMs += r.Int64N(140_000)
		full := l.state.Keys.Len() >= MinKeyLimit
		switch out := send(messageNumbered(n)); {
		case full != (out.Rejection != nil) || full && out.Rejection.Reason != store.TooManyKeys:
			t.Fatalf("message %d with %d keys: %+v", n, l.state.Keys.Len(), out.Rejection)
		case full:
			rejected++
		default:
			open, recovered = append(open, messageNumbered(n).MintedID), recovered+min(rejected, 1)
		}
		if n%6 == 0 {
			other := []Command{setAvailable(r.IntN(2)), CloseConversation{open[0]}, putAgent(2)}[r.IntN(3)]
			if out := send(other); out.Rejection != nil {
				t.Fatalf("%T with %d keys: %+v", other, l.state.Keys.Len(), out.Rejection)
			}
			open = open[1:]
		}
		if again := applied[r.IntN(len(applied))]; l.nowMs-again.atMs <= store.KeyLifeMs {
			again.first.Replayed = true
			if out := l.apply(again.item)[0]; !reflect.DeepEqual(out, again.first) {
				t.Fatalf("a retry got %+v, want %+v", out, again.first)
			}
		}
		if n == 1100 {
			l.state = restoreSnapshot(t, snapshotBytes(t, l.state))
		}
	}
	if rejected < 200 || recovered < 500 {
		t.Errorf("%d messages were rejected, and %d accepted after the first rejection", rejected, recovered)
	}
}

// TestKeyLimitRejectsRestOfSequence: an item that follows a rejected message must not overtake it, but
// other items of the entry are applied. Raising the limit takes effect at once.
func TestKeyLimitRejectsRestOfSequence(t *testing.T) {
	l := newHarness(t)
	l.setUpTeam(1, store.RotationSettings{})
	known := l.item(setAvailable(0))
	l.apply(known)
	l.state.Settings.MaxKeys = 1
	items := []Item{l.item(putAgent(1)), l.item(messageNumbered(1)), known, l.item(putAgent(2)), l.item(putAgent(3)), l.item(putAgent(4)),
		l.item(PutLimits{}), l.item(messageNumbered(1))}
	for _, i := range []int{1, 2, 3, 5} {
		items[i].Follows = true
	}
	for i, out := range l.apply(items...) {
		if want := i == 1 || i == 3; (out.Rejection != nil) != want || out.Retryable() != want {
			t.Errorf("item %d: %+v", i, out.Rejection)
		}
	}
}

package fsm

import (
	"fmt"
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

func init() {
	samples = append(samples, CreateJoinToken{"first", 2, 60, NewSecret{Minted: store.SecretHash{1}}}, RevokeJoinToken{"first"}, UseJoinToken{"n2", [32]byte{2}, store.SecretHash{1}})
	laterRows["join token"] = store.JoinToken{ID: "first", Hash: store.SecretHash{1}, ExpiresMs: 2, Uses: 3, UsedBy: []store.Joiner{{Node: "n2", Key: [32]byte{4}}}}
}

func joinToken(id string, uses, seconds uint32) CreateJoinToken {
	return CreateJoinToken{id, uses, seconds, NewSecret{Minted: store.SecretHash{id[0]}}}
}

func useJoinTokenCommand(token string, node store.NodeID, key byte) UseJoinToken {
	return UseJoinToken{node, [32]byte{key}, store.SecretHash{token[0]}}
}

func TestJoinTokens(t *testing.T) {
	l := newTextHarness(t, store.Semantics)
	l.mustApply(AnnounceNode{ID: "n1", HTTP: "a:1", Cluster: "a:2"})
	l.mustApply(ForgetNode{"gone"})
	l.mustApply(joinToken("a", 2, 60))
	l.mustApply(joinToken("b", 0, 0))
	before := l.state.Clone()
	for i, step := range []struct {
		afterMs int64
		command Command
		want    store.Reason
	}{
		{0, joinToken("a", 1, 60), store.IDTaken},
		{0, joinToken("c", MaxJoinUses+1, 60), store.Invalid},
		{0, joinToken("c", 1, MaxJoinSeconds+1), store.Invalid},
		{0, useJoinTokenCommand("unknown", "n2", 2), store.NotSignedIn},
		{0, useJoinTokenCommand("a", "n1", 2), store.IDTaken},
		{0, useJoinTokenCommand("a", "gone", 2), store.NodeRemoved},
		{0, useJoinTokenCommand("a", "n2", 2), ""},
		{0, useJoinTokenCommand("a", "n2", 2), ""}, // a retry
		{0, useJoinTokenCommand("a", "n2", 9), store.IDTaken},
		{0, useJoinTokenCommand("b", "n2", 9), store.IDTaken},
		{0, useJoinTokenCommand("a", "n3", 3), ""},
		{0, useJoinTokenCommand("a", "n4", 4), store.NotSignedIn},
		{0, useJoinTokenCommand("a", "n3", 3), ""}, // a retry needs no use
		{60_000, useJoinTokenCommand("a", "n3", 3), store.NotSignedIn},
		{0, useJoinTokenCommand("b", "n3", 9), ""}, // n3 never started, and its claim has expired
		{0, useJoinTokenCommand("b", "n4", 4), store.NotSignedIn},
		{0, joinToken("a", MaxJoinUses, MaxJoinSeconds), ""},
		{0, RevokeJoinToken{"a"}, ""},
		{0, RevokeJoinToken{"a"}, store.NotFound},
		{0, useJoinTokenCommand("a", "n4", 4), store.NotSignedIn},
	} {
		l.nowMs += step.afterMs
		l.state = restoreSnapshot(t, snapshotBytes(t, l.state))
		var got store.Reason
		if no := l.apply(l.item(step.command))[0].Rejection; no != nil {
			got = no.Reason
		}
		if got != step.want {
			t.Fatalf("step %d, %+v: got %q, want %q", i, step.command, got, step.want)
		}
	}
	successor := &harness{t: t, state: before.Clone(), nowMs: before.NowMs, keyCount: l.keyCount}
	if successor.mustApply(useJoinTokenCommand("a", "n2", 2)); len(before.JoinTokens[0].UsedBy) > 0 {
		t.Error("using a join token changed an earlier view")
	}
	for i := 1; i < MaxJoinTokens; i++ {
		l.mustApply(joinToken(fmt.Sprint("t", i), 1, 60))
	}
	if no := l.apply(l.item(joinToken("over", 1, 60)))[0].Rejection; no == nil || no.Reason != store.TooManyTokens {
		t.Errorf("a token beyond the limit: %v", no)
	}
	if Refound(l.state, "restored"); len(l.state.JoinTokens) > 0 {
		t.Error("a restore brings back join tokens, which may have been revoked since")
	}
}

package fsm

import (
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

func init() {
	id := store.Identity{Issuer: "https://id.example.com", Subject: "248289761001"}
	samples = append(samples, UnlinkIdentity{"chris"})
	laterSamples["later entry of session.begin, identity"] = SignIn{ID: "chris", Identity: id, RelinkBeforeMs: 5, Minted: store.SecretHash{1}}
	laterRows["credentials, identity"] = store.Credential{Agent: 1, Password: "$argon2id$x", Revision: 2, Link: store.SecretHash{3}, LinkUntilMs: 4, Places: []store.TryMark{5}, Identity: id, LinkedMs: 6}
}

// TestSignInBeforeIdentities: a single sign-on without an identity, as nodes propose it until
// feature level 6 is in force, writes nothing that an older node could not read.
func TestSignInBeforeIdentities(t *testing.T) {
	l := newHarnessAt(t, 5)
	l.mustApply(PutAgent{ID: "ann", Name: "Ann"}, SignIn{ID: "ann", Role: "admin", Minted: store.SecretHash{1}})
	checkWithinFeatureLevel(t, l.state)
	if n := l.state.Credentials.Len(); n != 0 {
		t.Errorf("%d credentials were written, and feature level 5 writes none", n)
	}
	for _, c := range []Command{SignIn{ID: "ann", Identity: store.Identity{Issuer: "i", Subject: "s"}}, SignIn{ID: "ann", RelinkBeforeMs: 1}, UnlinkIdentity{"ann"}} {
		if need := l.item(c).Needs(); need != 6 {
			t.Errorf("%+v needs feature level %d, want 6", c, need)
		}
	}
}

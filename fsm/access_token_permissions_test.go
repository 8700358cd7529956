package fsm

import (
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

func init() {
	laterPermissions["owners.write"] = 13 // earlier levels know it only as a part of contacts.write
	laterSamples["later entry of token.put, permissions"] = PutToken{ID: "t", Name: "T", Permissions: []string{"metrics.read"}}
	laterRows["tokens, permissions"] = store.Token{
		Handle: 1, ID: "t", Name: "T", ExpiresMs: 2, UsedMs: 3, Revision: 4, Removed: true,
		TokenScope:  store.TokenScope{Role: store.RoleOperator, ActsFor: true},
		Secrets:     []store.TokenSecret{{Hash: store.SecretHash{1}, SinceMs: 5, UntilMs: 6}},
		Permissions: []string{"metrics.read"}, CreatedBy: "agent:ana",
	}
	laterRows["tokens, creator of a secret"] = store.Token{Secrets: []store.TokenSecret{{Creator: 1, IsExempt: true}}}
	laterRows["webhooks, creator"] = store.Webhook{CreatedBy: "agent:ana"}
}

func TestOwnersTokenRunsNoOtherCommand(t *testing.T) {
	h := newTokenHarness(t, store.MaxFeatureLevel, PutToken{Permissions: []string{"owners.write"}})
	for _, c := range samples {
		want := false
		switch c.(type) {
		case PutContactOwner, DeleteContactOwner, MakeChanges: // each of several changes is authorised separately
			want = true
		}
		if got := CheckAuthorized(h.state, "system:t", store.ViaOfToken("t"), c) == nil; got != want {
			t.Errorf("%T is permitted: got %v, want %v", c, got, want)
		}
	}
}

func TestTokenGrantsOnlyWhatItHas(t *testing.T) {
	h := newTokenHarness(t, store.MaxFeatureLevel, PutToken{Permissions: []string{"access.write", "agents.write", "contacts.write"}})
	h.state.Settings.AccessControlOn = false
	h.mustApply(PutToken{ID: "root", Name: "Root", Role: "admin"})
	h.state.Settings.AccessControlOn = true
	for _, test := range []struct {
		command Command
		want    bool
	}{
		{PutToken{ID: "new", Permissions: []string{"owners.write"}}, true},
		{PutToken{ID: "new", Permissions: []string{"contacts.erase"}}, false},
		{PutToken{ID: "t", Role: "admin"}, false},
		{PutToken{ID: "new", Role: "connector"}, false},
		{PutToken{ID: "new", Agent: agentID(0)}, false},
		{ExchangeToken{ID: "t"}, true},
		{ExchangeToken{ID: "root"}, false},
		{PutAgent{ID: "new"}, true},
		{PutAgent{ID: "new", Role: "admin"}, false},
		{InviteAgent{ID: agentID(0)}, false},
		{ApproveIdentityLink{ID: agentID(0)}, false},
		{StopAccess{}, false},
		{CreateJoinToken{}, false},
	} {
		if got := CheckAuthorized(h.state, "system:t", store.ViaOfToken("t"), test.command) == nil; got != test.want {
			t.Errorf("%T%+[1]v is permitted: got %v, want %v", test.command, got, test.want)
		}
	}
}

package fsm

import (
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

func init() {
	samples = append(samples, RequestPasswordReset{"ana", store.SecretHash{1}})
	laterSamples["later entry of access.settings_put, password_reset"] = PutAccessSettings{PasswordReset: new(true)}
	laterRows["credentials, with a reset"] = store.Credential{
		Agent: 1,
		Reset: store.PasswordReset{Link: store.SecretHash{2}, Email: "ana@example.com", RequestedMs: 3, Requests: 1, PeriodEndMs: 4},
	}
}

const firstInvitation = 100

func inviteAnaWith(link byte) Command {
	return InviteAgent{ID: "ana", NewSecret: NewSecret{Minted: store.SecretHash{link}}}
}

func resetAnaWith(link byte) Command { return RequestPasswordReset{"ana", store.SecretHash{link}} }

func setPasswordWith(link byte) Command {
	return SetPassword{Link: store.SecretHash{link}, Password: "$argon2id$x", Minted: store.SecretHash{link, 1}}
}

func newResetHarness(t *testing.T) *harness {
	h := newHarness(t)
	h.mustApply(PutAgent{ID: "ana", Name: "Ana", Email: "ana@example.com"}, PutAccessSettings{PasswordReset: new(true)})
	return h
}

func TestResetLinkEnds(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		afterMs int64
		command Command
	}{
		"used":                {0, setPasswordWith(1)},
		"expired":             {ResetLifetimeMs, NoteSessions{}},
		"replaced":            {minResetIntervalMs, resetAnaWith(2)},
		"invitation accepted": {0, setPasswordWith(firstInvitation)},
		"invited again":       {0, inviteAnaWith(2)},
		"new address":         {0, PutAgent{ID: "ana", Name: "Ana", Email: "ana@example.org"}},
		"suspended":           {0, PutAgent{ID: "ana", Name: "Ana", Email: "ana@example.com", Suspended: new(true)}},
		"deleted":             {0, DeleteAgent{ID: "ana"}},
		"turned off":          {0, PutAccessSettings{PasswordReset: new(false)}},
	} {
		t.Run(name, func(t *testing.T) {
			h := newResetHarness(t)
			h.mustApply(inviteAnaWith(firstInvitation), resetAnaWith(1))
			if _, isValid := CredentialByInvitation(h.state, store.SecretHash{1}); !isValid {
				t.Fatal("the new link is not valid")
			}
			h.nowMs += c.afterMs
			h.mustApply(c.command)
			if got := h.mustReject(setPasswordWith(1)).Reason; got != store.LinkUsed {
				t.Errorf("got %s, want %s", got, store.LinkUsed)
			}
		})
	}
}

func TestResetNeedsAnInvitationHoweverOld(t *testing.T) {
	t.Parallel()
	h := newResetHarness(t)
	h.mustApply(resetAnaWith(1))
	_ = h.mustReject(setPasswordWith(1)) // the reason does not matter
	h.mustApply(inviteAnaWith(firstInvitation))
	h.nowMs += 2 * store.InvitationLifetimeMs
	h.mustApply(resetAnaWith(2), setPasswordWith(2))
}

func TestRepeatedResetRequestsLockNobodyOut(t *testing.T) {
	t.Parallel()
	h := newResetHarness(t)
	h.mustApply(inviteAnaWith(firstInvitation))
	links := map[store.SecretHash]bool{}
	for i := range byte(230) { // almost two hours
		h.nowMs += minResetIntervalMs / 2
		h.mustApply(RequestPasswordReset{"ana", store.SecretHash{1, i}})
		row, _ := store.First(h.state.Credentials.All())
		links[row.Reset.Link] = true
		if _, isValid := CredentialByInvitation(h.state, row.Reset.Link); !isValid {
			t.Fatalf("the agent has no valid link after request %d", i)
		}
	}
	if want := 2 * MaxResetsPerPeriod; len(links) != want {
		t.Errorf("got %d links, want %d", len(links), want)
	}
	h.mustApply(setPasswordWith(firstInvitation))
}

func TestLimitedTokenCannotRedirectResetLinks(t *testing.T) {
	t.Parallel()
	h := newTokenHarness(t, store.MaxFeatureLevel, PutToken{Permissions: []string{"access.write", "agents.write", "connectors.write"}})
	h.state.Settings.AccessControlOn = false
	h.mustApply(PutAgent{ID: "ana", Name: "Ana", Email: "ana@example.com"}, inviteAnaWith(firstInvitation))
	h.state.Settings.AccessControlOn = true
	for _, c := range []struct {
		command           Command
		whileOff, whileOn bool
	}{
		{PutAccessSettings{PasswordReset: new(true)}, false, true},
		{PutAgent{ID: "ana", Email: "other@example.com"}, true, false},
		{PutAgent{ID: "ana", Name: "Renamed", Email: "ana@example.com"}, true, true},
		{PutAgent{ID: "new", Email: "new@example.com"}, true, true},
		{PutConnector{ID: "mail", Kind: store.SMTPKind}, true, false},
		{PutPublicURL{"https://other.example"}, true, false},
	} {
		for isOn, want := range map[bool]bool{false: c.whileOff, true: c.whileOn} {
			h.state.Settings.PasswordReset = isOn
			if got := CheckAuthorized(h.state, "system:t", store.ViaOfToken("t"), c.command) == nil; got != want {
				t.Errorf("%T%+[1]v with password_reset %t is permitted: got %t, want %t", c.command, isOn, got, want)
			}
		}
	}
}

package fsm

import (
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

func init() {
	samples = append(samples, ProveAddress{Proof: "1-00"})
	laterSamples["later entry of agent.invite, emailed"] = InviteAgent{ID: "a", IsEmailed: true}
	laterRows["credentials, proved address"] = store.Credential{Agent: 1, IsAddressProved: true, IsLinkEmailed: true}
}

func (h *harness) wantAddressProved(agent int, want bool) {
	h.t.Helper()
	if got := !h.state.HasUnprovedAddress(h.state.Agents.Find(h.agentHandle(agent))); got != want {
		h.t.Errorf("the address of agent %d is proved: got %t, want %t", agent, got, want)
	}
}

func TestOnlyALinkThatWasEmailedProvesAnAddress(t *testing.T) {
	h := newElsewhereHarness(t, PutTeam{})
	for agent, isEmailed := range []bool{true, false} {
		link := store.SecretHash{byte(1 + agent)}
		h.mustApply(InviteAgent{ID: agentID(agent), NewSecret: NewSecret{Minted: link}, IsEmailed: isEmailed})
		h.wantAddressProved(agent, false)
		h.applyAsSystem(SetPassword{Link: link, Password: "$argon2id$x", Minted: link})
		h.wantAddressProved(agent, isEmailed)
	}
}

func TestCorrectedAddressEndsTheInvitationAndGetsTheRequests(t *testing.T) {
	h := newElsewhereHarness(t, PutTeam{})
	link := store.SecretHash{1}
	h.mustApply(InviteAgent{ID: agentID(0), NewSecret: NewSecret{Minted: link}}, putOwnedContact("answered", 0))
	h.sendForm("web", "kim", "")
	h.mustApply(AddMessage{Conversation: h.sendForm("web", "answered", ""), ID: "m", Direction: "outbound", MintedID: "m"})
	proof := ProveAddress{Proof: h.state.AddressProofOf(h.state.Agents.Find(h.agentHandle(0)))}
	h.applyAsSystem(proof)
	h.mustApply(PutAgent{ID: agentID(0), Name: "Renamed", Email: "A0000@example.com"})
	h.runClock(1000)
	h.wantAddressProved(0, true)
	h.wantReminders()

	h.mustApply(PutAgent{ID: agentID(0), Name: "Renamed", Email: "ada@example.com"})
	h.runClock(1000)
	h.wantReminders("a0000 kim")
	h.applyAsSystem(proof)
	h.wantAddressProved(0, false)
	if _, isValid := CredentialByInvitation(h.state, link); isValid {
		t.Error("the invitation to the former address is still valid")
	}
}

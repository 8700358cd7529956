package verify

import (
	"strings"
	"testing"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// clusterWithAccountOwners returns a cluster with three account owner decisions: lou and max go to ana, who
// owns their colleague kim, and sam goes to ben, who owns the saved account.
func clusterWithAccountOwners(t *testing.T, level uint32) *testCluster {
	c := newTestCluster(t, level)
	c.createStaffedTeam(fsm.PutTeam{ID: "t"}, "ana", "ben")
	c.mustApply(fsm.PutInbox{ID: "t", Name: "I", Assignment: fsm.InboxAssignment{Mode: "rotation", Team: "t", SameCompany: &store.SameCompany{}}},
		fsm.PutAccount{ID: "saved", Domains: []string{"saved.example"}, Owner: "ben"})
	for _, address := range []string{"kim@acme.example", "lou@acme.example", "max@acme.example", "sam@saved.example"} {
		id, _, _ := strings.Cut(address, "@")
		c.mustApply(fsm.PutContact{ID: store.ContactID(id), Addresses: []string{address}})
	}
	c.mustApply(fsm.PutContactOwner{Contact: "kim", Agent: "ana"}, fsm.PutContact{ID: "spare"})
	for _, id := range []string{"lou", "max", "sam"} {
		c.mustApply(fsm.OpenConversation{ID: store.ConversationID(id), Inbox: "t", Contact: store.ContactID(id)})
	}
	return c
}

func TestWrongAccountOwnersAreReported(t *testing.T) {
	c := clusterWithAccountOwners(t, store.MaxFeatureLevel)
	if r := verifyEvents(c.events()); !r.OK || r.Checked != 3 {
		t.Fatalf("the story itself fails:\n%s", r)
	}
	before := func(kind string, d Data) func(history) { // replaces the event that precedes the decisions
		return func(h history) {
			e := h[len(h)-4]
			d.Number, d.Seq = e.Data.Number, e.Data.Seq
			e.Type, e.Data = kind, d
		}
	}
	for _, fault := range []struct {
		at, says string
		plant    func(history)
	}{
		{"lou", "the owner of contact kim is ana", func(h history) { h.openedEvent("lou").Data.Decision.Assignee = "ben" }},
		{"sam", "the owner of account saved is ben", func(h history) { h.openedEvent("sam").Data.Decision.Assignee = "ana" }},
		{"lou", "the owner of account saved is ben", func(h history) { h.openedEvent("lou").Data.OwnerFrom.Account = "saved" }},
		{"lou", "the owner of contact max is nobody", func(h history) { h.openedEvent("lou").Data.OwnerFrom.Colleague = "max" }},
		{"lou", "names no account or colleague", func(h history) { h.openedEvent("lou").Data.OwnerFrom = nil }},
		{"lou", "the owner of contact kim is ben", before("contact.changed", Data{Contact: "kim", Owner: "ben"})},
		{"lou", "the owner of contact kim is nobody", before("contact.erased", Data{Contact: "kim"})},
		{"lou", "the owner of contact kim is nobody", before("contact.merged", Data{Contact: "spare", Merged: "kim", Owner: "ana"})},
		{"max", "the contact has the owner ben", before("contact.changed", Data{Contact: "max", Owner: "ben"})},
		{"sam", "the owner of account saved is nobody", before("account.removed", Data{Account: "saved"})},
		{"lou", "was removed", before("agent.removed", Data{Agent: "ana", Configuration: &Configuration{Removed: true, Agent: &AgentConfig{}}})},
	} {
		h := history(c.events())
		fault.plant(h)
		if got := verifyEvents(h).First; got == nil || got.Conversation != fault.at || got.Check != CheckTurns || !strings.Contains(got.Detail, fault.says) {
			t.Errorf("got %+v, want %q at %s", got, fault.says, fault.at)
		}
	}
}

func TestAccountOwnersWithoutTheirHistory(t *testing.T) {
	if r := verifyEvents(clusterWithAccountOwners(t, 8).events()); !r.OK || r.NotCheckable != 3 || r.Because[0].Code != string(accountOwner) {
		t.Errorf("at feature level 8: %s", r)
	}
	h := history(clusterWithAccountOwners(t, store.MaxFeatureLevel).events())
	h = h[len(h)-3:]
	if r := verifyEvents(h); !r.OK || r.Check(CheckTurns).Checked != 1 {
		t.Errorf("only the second decision for a colleague is checkable: %s", r)
	}
	if h.openedEvent("max").Data.Decision.Assignee = "ben"; verifyEvents(h).OK {
		t.Error("two colleagues went to different owners")
	}
}

package httpapi

import (
	"strings"
	"testing"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors/desksync"
)

func TestComparisonListsATicketThatWasNeverSynced(t *testing.T) {
	p := newConnectorFixtureAtMaxFeatureLevel(t)
	p.putConnector(t, "zendesk", "")
	if r := doRequest(p, "PATCH", "/v1/connectors/zendesk", `{"settings":{"assignments":"write"}}`); r.status != 200 {
		t.Fatal(r.body)
	}
	p.fakeCluster.mustApply(t, fsm.ReceiveMessage{Inbox: "support", ID: "m1", From: store.Sender{Address: "kim@example.com"}, MintedContact: "p1", MintedID: "c1"},
		fsm.AssignConversation{Conversation: "c1", Agent: "chris"})
	connector, _ := p.state.Connectors.ByID("zendesk")
	conversation, _ := p.state.Conversations.ByID("c1")
	for reason, want := range map[string]string{"": `"unknown":1`, "refused": `"reason":"refused"`, desksync.Dismissed: `"reason":"dismissed"`} {
		p.state.DeskSyncs.Put(store.DeskSync{Connector: connector.Handle, Conversation: conversation.Handle, Remote: "4", Reason: reason})
		if r := doRequest(p, "GET", "/v1/connectors/zendesk/comparison", ""); !strings.Contains(r.body, want) {
			t.Errorf("%q: %s", reason, r.body)
		}
	}
}

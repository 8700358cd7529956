package ingest

import (
	"fmt"
	"slices"
	"testing"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors"
	"github.com/rondohq/rondo/httpapi/leaderloop/onenode"
)

type mailCluster struct{ *onenode.Cluster }

func (c mailCluster) View(uint64) *store.State { return c.Latest() }

func TestThreadJoinsOnlyItsParties(t *testing.T) {
	cluster := mailCluster{onenode.New()}
	if err := cluster.Apply("system:test", fsm.PutInbox{ID: "mail", Name: "Mail"}, fsm.PutConnector{ID: "mail", Name: "Mail", Kind: "email", Inbox: "mail"}); err != nil {
		t.Fatal(err)
	}
	connector, _ := cluster.Latest().Connectors.ByID("mail")
	ingester := Ingester{Cluster: cluster, Normalize: func(_ *store.State, c fsm.Command) fsm.Command { return c }}
	for i, step := range []struct {
		head string
		want []int // messages per conversation, oldest first
	}{
		{"From: kim@example.com\nTo: help@acme.example", []int{1}},
		{"From: lou@example.com\nTo: help@acme.example", []int{1, 1}},
		{"From: help@acme.example\nTo: lou@example.com", []int{1, 2}},
		{"From: help@acme.example\nTo: kim@example.com", []int{2, 2}},
		{"From: max@example.com\nTo: help@acme.example\nCc: kim@example.com", []int{3, 2}},
		{"From: MAILER-DAEMON@example.com\nTo: help@acme.example", []int{4, 2}},
		{"From: lou@example.com\nTo: help@acme.example\nAuto-Submitted: auto-replied", []int{4, 3}},
	} {
		mail := fmt.Sprintf("%s\nMessage-ID: <%d@example.com>\nReferences: <prices@acme.example>\n\n", step.head, i)
		events, err := connectors.Email{OwnAddresses: []string{"help@acme.example"}}.ParseEvents(connectors.Delivery{Body: []byte(mail)})
		if err == nil {
			err = ingester.Ingest(t.Context(), connector, slices.Concat(events, events))
		}
		if got := messagesPerConversation(cluster.Latest()); err != nil || !slices.Equal(got, step.want) {
			t.Fatalf("after %q: %v, %v; want %v", step.head, got, err, step.want)
		}
	}
}

func messagesPerConversation(v *store.State) (counts []int) {
	for row := range v.Conversations.All() {
		ids := map[string]bool{"": true}
		for rec := range v.Records.From(store.RecordID{}) {
			if rec.Conversation == row.Handle {
				ids[rec.MessageID] = true
			}
		}
		counts = append(counts, len(ids)-1)
	}
	return counts
}

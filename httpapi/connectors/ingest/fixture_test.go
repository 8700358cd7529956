package ingest

import (
	"fmt"
	"slices"
	"testing"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/input/address"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors"
	"github.com/rondohq/rondo/httpapi/leaderloop/onenode"
)

// A company is a cluster with the agents ada and bo, an inbox and one connector.
type company struct {
	t        *testing.T
	cluster  mailCluster
	ingester Ingester
	sent     int
}

func normalize(_ *store.State, c fsm.Command) fsm.Command {
	return fsm.WithNormalizedAddresses(c, func(_ store.InboxID, written string) string { return address.Normalizer{}.Normalize(written) })
}

func newCompany(t *testing.T, kind string, settings map[string]string) *company {
	c := &company{t: t, cluster: mailCluster{onenode.New()}}
	c.ingester = Ingester{Cluster: c.cluster, Normalize: normalize, SetAside: new(SetAsideBuffer)}
	c.apply(
		fsm.PutAgent{ID: "ada", Name: "Ada", Email: "ada@acme.example"}, fsm.PutAgent{ID: "bo", Name: "Bo", Email: "Bo@acme.example"},
		fsm.PutInbox{ID: "support", Name: "Support"},
		fsm.PutConnector{ID: "in", Name: "In", Kind: kind, Inbox: "support", Settings: settings},
	)
	return c
}

func (c *company) apply(commands ...fsm.Command) {
	c.t.Helper()
	for _, command := range commands {
		if err := c.cluster.Apply("system:test", normalize(nil, command)); err != nil {
			c.t.Fatal(err)
		}
	}
}

func (c *company) connector() store.Connector {
	row, _ := c.cluster.Latest().Connectors.ByID("in")
	return row
}

func (c *company) list() store.SetAsideList {
	return c.cluster.Latest().SetAside.OfConnector(c.connector().Handle)
}

func (c *company) ingest(events ...connectors.Event) {
	c.t.Helper()
	if err := c.ingester.Ingest(c.t.Context(), c.connector(), events); err != nil {
		c.t.Fatal(err)
	}
}

func (c *company) flush() {
	c.t.Helper()
	if err := c.ingester.FlushSetAside(c.t.Context()); err != nil {
		c.t.Fatal(err)
	}
}

// parse returns the events of a signed delivery, or the item of its rejection.
func (c *company) parse(body string) []connectors.Event {
	c.t.Helper()
	channel, _ := ChannelOf(c.connector())
	if mailbox, isPolled := channel.(connectors.Mailbox); isPolled {
		return []connectors.Event{mailbox.Event(connectors.Mail{Header: []byte(body)})}
	}
	d, secrets := connectors.SampleDelivery(channel, "https://rondo.example/in", deliveryTime), connectors.Secrets{}
	for _, s := range channel.Secrets() {
		secrets[s.Name] = []string{"secret"}
	}
	d.Body = []byte(body)
	connectors.Sign(channel, &d, secrets)
	received, err := connectors.Receive(channel, d, secrets)
	if rejection, ok := err.(*connectors.Rejection); ok && rejection.Item != nil { //nolint:errorlint // Receive does not wrap it
		return []connectors.Event{*rejection.Item}
	}
	if err != nil {
		c.t.Fatalf("%s: %v", body, err)
	}
	return received.Events
}

// wantConversations compares the conversations, oldest first. Each is its customer's address, "waits" or "answered", and any assignee.
func (c *company) wantConversations(want ...string) {
	c.t.Helper()
	v := c.cluster.Latest()
	var got []string
	for row := range v.Conversations.All() {
		text := v.ContactOf(row).Addresses[0] + map[bool]string{true: " waits", false: " answered"}[row.IsOwedResponse()]
		if agent := row.CurrentAssignee(); agent != 0 {
			text += fmt.Sprint(" by ", v.Agents.IDOf(agent))
		}
		got = append(got, text)
	}
	if !slices.Equal(got, want) {
		c.t.Errorf("the conversations are %q, want %q", got, want)
	}
}

// wantListed compares the set-aside items, oldest first. Each is its reason and sender.
func (c *company) wantListed(want ...string) {
	c.t.Helper()
	var got []string
	for _, item := range c.list().Items {
		got = append(got, fmt.Sprint(item.Reason, " ", item.Sender().Address))
	}
	if !slices.Equal(got, want) {
		c.t.Errorf("the list has %q, want %q", got, want)
	}
}

func (c *company) closeAll() {
	for row := range c.cluster.Latest().Conversations.All() {
		if row.Status != store.StatusClosed {
			c.apply(fsm.CloseConversation{Conversation: row.ID})
		}
	}
}

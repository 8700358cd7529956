package ingest

import (
	"context"
	"slices"
	"strings"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors"
)

// GroupAgentsSetting lists the group members who are agents, by id, @username or phone number, separated by commas.
const GroupAgentsSetting = "group_agents"

// maxGroupCustomers limits the conversations of a group that are compared with a reply.
const maxGroupCustomers = 1000

// isGroupReply reports whether an agent wrote e in a group chat.
func isGroupReply(c store.Connector, e connectors.Event) bool {
	if !e.IsGroup || e.Kind != connectors.Message {
		return e.IsGroup && e.Kind == connectors.AgentReply
	}
	return slices.ContainsFunc(addressList(c.Setting(GroupAgentsSetting)), func(member string) bool {
		isUsername := e.Username != "" && strings.EqualFold(member, "@"+e.Username)
		return member == e.Customer.ID || member == e.Customer.Phone || isUsername
	})
}

// recordGroupReply gives an agent's message to the customer whom it quotes, or else to the group's only unanswered customer.
// Among several, a guess could hide the one who still waits.
func (t Ingester) recordGroupReply(ctx context.Context, c store.Connector, e connectors.Event) error {
	v := t.View(0)
	quoted, _ := t.findContact(v, c, connectors.Event{Location: e.Location, Customer: e.Quoted})
	rows, isComplete := conversationsOfGroup(v, c, e)
	at := slices.IndexFunc(rows, func(row store.Conversation) bool { return row.Contact == quoted.Handle })
	if at < 0 {
		rows = slices.DeleteFunc(rows, func(row store.Conversation) bool { return row.Status == store.StatusClosed || !row.IsOwedResponse() })
		if len(rows) != 1 || !isComplete {
			return t.setAside(ctx, c, e, store.AsideNoConversation)
		}
		at = 0
	}
	_, err := t.addReply(ctx, c, e.As(connectors.AgentReply), rows[at])
	return err
}

func conversationsOfGroup(v *store.State, c store.Connector, e connectors.Event) (rows []store.Conversation, isComplete bool) {
	prefix := e.GroupPrefix()
	for link := range v.Links.From(store.RemoteKey{Connector: c.Handle, Remote: prefix}) {
		if link.Connector != c.Handle || !strings.HasPrefix(link.Remote, prefix) {
			break
		}
		if len(rows) == maxGroupCustomers {
			return rows, false
		}
		if row, found := v.Conversations.Get(link.Conversation); found {
			rows = append(rows, row)
		}
	}
	return rows, true
}

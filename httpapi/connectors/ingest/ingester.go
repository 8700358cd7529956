package ingest

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors"
)

// A Cluster is the part of a node that a Ingester uses. httpapi.Cluster implements it.
type Cluster interface {
	Propose(ctx context.Context, it fsm.Item) (store.Outcome, uint64, error)
	View(index uint64) *store.State
}

// A linearizableReader is a Cluster that can catch up with the leader. See httpapi.Cluster for Read.
type linearizableReader interface {
	Read(ctx context.Context, stale bool, minIndex uint64) (*store.State, error)
}

// An Ingester applies provider events to the cluster. It is safe for concurrent use.
type Ingester struct {
	Cluster

	// Normalize adds the normal forms of a command's addresses.
	Normalize func(*store.State, fsm.Command) fsm.Command

	// SetAside holds the counts of the events that are set aside, until FlushSetAside. If it is nil, as for
	// deliveries that are fetched again, only listed items are counted.
	SetAside *SetAsideBuffer

	// NowMs returns the present. If it is nil, the state's clock counts, which stands still between entries.
	NowMs func(*store.State) int64
}

// ErrRetryLater means that the cluster cannot accept an event now and the provider should retry.
var ErrRetryLater = errors.New("the cluster cannot accept the event now")

// Ingest applies events in order and returns once all are committed. An event that does not apply,
// such as a reply in an unknown conversation, is not an error.
func (t Ingester) Ingest(ctx context.Context, c store.Connector, events []connectors.Event) error {
	if err := t.listMalformed(ctx, c, events); err != nil {
		return err
	}
	for _, e := range events {
		if err := t.ingestEvent(ctx, c, t.Interpret(c, e)); err != nil {
			return err
		}
	}
	return nil
}

func (t Ingester) ingestEvent(ctx context.Context, c store.Connector, e connectors.Event) error {
	if reason := reasonToSetAside(e); reason != "" {
		mapped, included := withMappedInbox(t.View(0), c, e)
		if !included { // the source's messages are listed, which is enough to find it
			t.countSetAside(c, reason)
			return nil
		}
		return t.setAside(ctx, mapped, e, reason)
	}
	if v := t.View(0); e.Kind != connectors.AvailabilityChanged {
		if isTicket(v, c, e) {
			return t.ingestTicketEvent(ctx, c, e)
		}
		var included bool
		if c, included = withMappedInbox(v, c, e); !included {
			if e.Kind != connectors.Message || e.Automatic {
				t.countSetAside(c, store.AsideExcludedSource)
				return nil
			}
			return t.setAside(ctx, c, e, store.AsideExcludedSource)
		}
	}
	if isGroupReply(c, e) {
		return t.recordGroupReply(ctx, c, e)
	}
	switch e.Kind {
	case connectors.Message:
		if c.Links {
			return t.linkOpenOrNext(ctx, c, e)
		}
		return t.recordCustomerMessage(ctx, c, e)
	case connectors.Submission:
		return t.submitForm(ctx, c, e)
	case connectors.AddressChanged:
		return t.changeAddresses(ctx, c, e)
	case connectors.AgentReply:
		e.Automatic = e.Automatic || t.isOwnMessage(ctx, c, e)
		return t.recordAgentReply(ctx, c, e)
	case connectors.AssignmentChanged:
		return t.applyAssignment(ctx, c, e)
	case connectors.StatusChanged:
		return t.applyStatus(ctx, c, e)
	case connectors.AvailabilityChanged:
		return t.applyAvailability(ctx, c, e)
	default:
		return t.setAside(ctx, c, e, store.AsideUnknownType)
	}
}

// reasonToSetAside returns why the parser has set e aside, or "".
func reasonToSetAside(e connectors.Event) store.SetAsideReason {
	switch {
	case e.Malformed:
		return store.AsideMalformed
	case e.Kind == connectors.Unknown:
		return store.AsideUnknownType
	case e.Kind == connectors.Ignored:
		return e.Reason
	default:
		return ""
	}
}

// propose submits command on behalf of actor, under the event's idempotency key. A duplicate
// succeeds whatever its first outcome was. The returned state includes the outcome.
func (t Ingester) propose(ctx context.Context, c store.Connector, e connectors.Event, actor string, command fsm.Command) (store.Outcome, *store.State, error) {
	key := store.IdempotencyKey{Source: store.KeyMessage, Scope: "connector/" + string(c.ID), Text: e.DeduplicationKey(string(c.ID))}
	v := t.View(0)
	return t.proposeAs(ctx, actor, key, withReplyAddress(v, c, e, withChannel(v, e, withTraits(v, c, e, command))))
}

func (t Ingester) proposeAs(ctx context.Context, actor string, key store.IdempotencyKey, command fsm.Command) (store.Outcome, *store.State, error) {
	out, index, err := t.Propose(ctx, fsm.NewItem(t.Normalize(t.View(0), command), actor, "", key))
	if err != nil {
		return out, nil, fmt.Errorf("propose the provider's event: %w", err)
	}
	view := t.View(index)
	if out.Rejection == nil {
		return out, view, nil
	}
	switch out.Rejection.Reason {
	case store.Expired, store.TooManyKeys, store.OtherCluster, store.Outdated:
		return out, view, fmt.Errorf("%w: %s", ErrRetryLater, out.Rejection.Detail)
	default:
		return out, view, nil
	}
}

// connectorActor returns the actor for a connector's commands.
func connectorActor(c store.Connector) string { return "connector:" + string(c.ID) }

// actorFor returns the actor for an action that p took at the provider.
func actorFor(v *store.State, c store.Connector, p connectors.Person) string {
	if agent, known := agentOf(v, c, p); known {
		return "agent:" + string(agent.ID)
	}
	return connectorActor(c)
}

// senderAddresses returns the customer's addresses. The first carries the name.
func senderAddresses(c store.Connector, e connectors.Event) []store.Sender {
	var list []store.Sender
	for _, address := range e.Addresses(string(c.ID)) {
		list = append(list, store.Sender{Address: address})
	}
	if len(list) > 0 {
		list[0].Name = e.Customer.Name
	}
	return slices.Clip(list)
}

func sentAt(e connectors.Event) string {
	if e.At.IsZero() {
		return ""
	}
	return e.At.UTC().Format(time.RFC3339)
}

func newIdempotencyKey() store.IdempotencyKey {
	return store.IdempotencyKey{Source: store.KeyGenerated, Text: uuid.NewString()}
}

package fsm

import (
	"cmp"
	"slices"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
)

const maxItemIDRunes = 250

// NoteFailedItem reports the result of a connector's attempt at one item.
type NoteFailedItem struct {
	// The id of the connector.
	Connector store.ConnectorID `json:"connector" cbor:"1,keyasint"`
	// The id of the item.
	Item store.ItemID `json:"item" cbor:"2,keyasint"`
	// The id of the conversation that the item is about, if any.
	Conversation store.ConversationID `json:"conversation" cbor:"3,keyasint,omitempty"`
	// The error code. If it is empty, the item is done and is removed.
	Reason string `json:"reason" cbor:"4,keyasint,omitempty"`
	// The error message.
	Detail string `json:"detail" cbor:"5,keyasint,omitempty"`
	// Whether the item will not be tried again.
	Final bool `json:"final" cbor:"6,keyasint,omitempty"`
}

// Validate implements Command.
func (c NoteFailedItem) Validate() error {
	check := checkFailedItemID(c.Connector, c.Item)
	check.CheckText("/reason", c.Reason, store.MaxIDBytes)
	check.CheckText("/detail", c.Detail, store.MaxAttributeRunes)
	return check.Err()
}

func checkFailedItemID(connector store.ConnectorID, item store.ItemID) (check store.Validator) {
	check.CheckID("/connector", string(connector))
	check.CheckText("/item", string(item), maxItemIDRunes)
	return check
}

func (c NoteFailedItem) apply(tx *Tx) (store.Result, error) {
	connector, ok := tx.Connectors.ByID(c.Connector)
	if !ok {
		return store.Result{}, store.Reject(store.NotFound, "there is no connector %q", c.Connector)
	}
	row, _ := tx.FailedItems.ByID(connector.Handle, c.Item)
	if c.Reason == "" || c.Final && row.Dismissed || row.Reason == "" && !tx.makeRoomForFailedItem(connector.Handle) {
		tx.FailedItems.Delete(row)
		return store.Result{}, nil
	}
	conversation, _ := tx.Conversations.ByID(c.Conversation)
	row.Conversation, row.SinceMs = cmp.Or(conversation.Handle, row.Conversation), cmp.Or(row.SinceMs, tx.NowMs)
	row.Reason, row.Detail, row.Final, row.Sending = c.Reason, c.Detail, c.Final, false
	tx.FailedItems.Put(row)
	return store.Result{}, nil
}

// makeRoomForFailedItem reports whether a connector can have another failed item. At the limit, it
// deletes the oldest that is final or dismissed.
//
// Invariant: an item that is being retried is never displaced, because its row may be the only
// record of the work.
func (tx *Tx) makeRoomForFailedItem(connector store.ConnectorHandle) bool {
	var oldest store.FailedItem
	n := 0
	for row := range tx.FailedItems.OfConnector(connector) {
		if row.Reason != "" {
			n++
		}
		if (row.Final || row.Dismissed) && (oldest.ID == "" || row.SinceMs < oldest.SinceMs) {
			oldest = row
		}
	}
	if n >= store.MaxFailedItems && oldest.ID != "" {
		tx.FailedItems.Delete(oldest)
		n--
	}
	return n < store.MaxFailedItems
}

// setMessageInFlight records whether the leader is sending a claimed message, so that its successor can
// report a message whose result was never stored.
func (tx *Tx) setMessageInFlight(path store.ReplyPath, message store.RecordPosition, sending bool) {
	if _, exists := tx.Connectors.GetUnlessRemoved(path.Connector); !exists || !tx.Has(feature.FailedItems) {
		return
	}
	row, _ := tx.FailedItems.ByID(path.Connector, store.MessageItemID(message))
	if row.Conversation, row.Sending = path.Conversation, sending; sending || row.Reason != "" {
		tx.FailedItems.Put(row)
	} else {
		tx.FailedItems.Delete(row)
	}
}

func (tx *Tx) deleteFailedItems(connector store.ConnectorHandle) {
	for _, row := range slices.Collect(tx.FailedItems.OfConnector(connector)) {
		tx.FailedItems.Delete(row)
	}
}

// RetryFailedItems makes a connector retry failed items now, instead of after their backoff.
type RetryFailedItems struct {
	// The id of the connector.
	Connector store.ConnectorID `json:"connector" cbor:"1,keyasint"`
	// The id of one item. If omitted, all items that are not final are retried.
	Item store.ItemID `json:"item" cbor:"2,keyasint,omitempty"`
}

// DismissFailedItems removes failed items from a connector's list, and ends their retries.
type DismissFailedItems struct {
	// The id of the connector.
	Connector store.ConnectorID `json:"connector" cbor:"1,keyasint"`
	// The id of one item. If omitted, all items are dismissed.
	Item store.ItemID `json:"item" cbor:"2,keyasint,omitempty"`
}

// Validate implements Command.
func (c RetryFailedItems) Validate() error {
	check := checkFailedItemID(c.Connector, c.Item)
	return check.Err()
}

// Validate implements Command.
func (c DismissFailedItems) Validate() error {
	check := checkFailedItemID(c.Connector, c.Item)
	return check.Err()
}

func (RetryFailedItems) isAllowed(*Tx, store.Agent) bool   { return false }
func (DismissFailedItems) isAllowed(*Tx, store.Agent) bool { return false }

func (c RetryFailedItems) apply(tx *Tx) (store.Result, error) {
	result, rows, err := tx.selectFailedItems(c.Connector, c.Item)
	if c.Item != "" && err == nil && rows[0].Final {
		return store.Result{}, store.Reject(store.NotFound, "item %q is final, so there is nothing to retry; dismiss it instead", c.Item)
	}
	for _, row := range rows {
		if row.RetrySeq = tx.Seq; !row.Final {
			tx.FailedItems.Put(row)
		}
	}
	return result, err
}

func (c DismissFailedItems) apply(tx *Tx) (store.Result, error) {
	result, rows, err := tx.selectFailedItems(c.Connector, c.Item)
	for _, row := range rows {
		if row.Dismissed = true; row.Final {
			tx.FailedItems.Delete(row)
		} else {
			tx.FailedItems.Put(row)
		}
	}
	return result, err
}

// selectFailedItems returns the item that an operator names or, if item is "", all that they see.
func (tx *Tx) selectFailedItems(id store.ConnectorID, item store.ItemID) (result store.Result, rows []store.FailedItem, err error) {
	connector, ok := tx.Connectors.ByID(id)
	if !ok {
		return result, nil, store.Reject(store.NotFound, "there is no connector %q", id)
	}
	for row := range tx.FailedItems.OfConnector(connector.Handle) {
		if row.IsVisible() && (item == "" || item == row.ID) {
			rows = append(rows, row)
		}
	}
	if item != "" && rows == nil {
		return result, nil, store.Reject(store.NotFound, "connector %q has no failed item %q; it may have succeeded since", id, item)
	}
	return store.Result{Subject: store.ResourceRef{Kind: store.ResourceConnector, Handle: uint64(connector.Handle)}}, rows, nil
}

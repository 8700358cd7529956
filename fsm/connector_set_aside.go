package fsm

import (
	"cmp"
	"slices"

	"github.com/rondohq/rondo/fsm/store"
)

// A connector sets aside each item that becomes neither a customer's message nor a reply. The state counts them by
// reason, and lists those that a person may have written, so that a supervisor can correct a wrong guess.
//
// Invariant: only putSetAsideList writes a list, so a list with items has exactly one timer, for its oldest item.

// MaxSetAsidePerNote limits the items in one NoteSetAside.
const MaxSetAsidePerNote = 50

// NoteSetAside reports the items that a node has set aside for one connector.
type NoteSetAside struct {
	// The id of the connector.
	Connector store.ConnectorID `json:"connector" cbor:"1,keyasint"`
	// The numbers of the items that are not to be listed.
	Counts []store.SetAsideCount `json:"counts" cbor:"2,keyasint,omitempty"`

	// Items are listed and counted, unless they are listed already.
	Items []store.SetAsideItem `json:"-" cbor:"3,keyasint,omitempty"`
}

// Validate implements Command.
func (c NoteSetAside) Validate() error {
	var check store.Validator
	check.CheckID("/connector", string(c.Connector))
	if n := max(len(c.Items), len(c.Counts)); n > MaxSetAsidePerNote {
		check.Add("/counts", "too_many", "%d items, but at most %d are allowed", n, MaxSetAsidePerNote)
		return check.Err()
	}
	for _, count := range c.Counts {
		check.CheckID("/counts", string(count.Reason))
	}
	for _, item := range c.Items {
		checkSetAsideItem(&check, item)
	}
	return check.Err()
}

func checkSetAsideItem(check *store.Validator, item store.SetAsideItem) {
	check.CheckIDUpTo("/items", item.ID, store.MaxLongIDBytes)
	check.CheckID("/items", string(item.Reason))
	check.CheckText("/items", item.Remote, maxRemoteBytes)
	check.CheckText("/items", item.URL, maxURLRunes)
	check.CheckText("/items", item.Via.Address, store.MaxAddressBytes)
	if form, isForm := decodeSetAsideForm(item); len(item.Form) > 0 && (!isForm || form.Validate() != nil) {
		check.Add("/items", "format", "internal error: the node sent an invalid form")
	}
	if n := len(item.Customer); n < 1 || n > store.MaxAddresses {
		check.Add("/items", "out_of_range", "%d is out of range; it must be from %d to %d", n, 1, store.MaxAddresses)
		return
	}
	for _, sender := range item.Customer {
		check.CheckAddress("/items", sender.Address)
		check.CheckText("/items", sender.Name, store.MaxNameRunes)
	}
}

func (c NoteSetAside) apply(tx *Tx) (store.Result, error) {
	list, err := tx.setAsideListOf(c.Connector)
	if err != nil {
		return store.Result{}, err
	}
	list.Counts = slices.Clone(list.Counts)
	list.Items = slices.Clone(list.Items)
	for _, count := range c.Counts {
		list.Counts = store.AddSetAsideCount(list.Counts, count.Reason, count.Count)
	}
	for _, item := range c.Items {
		if list.IndexOf(item.ID) < 0 {
			item.AtMs = tx.NowMs
			list.Items = append(list.Items, item)
			list.Counts = store.AddSetAsideCount(list.Counts, item.Reason, 1)
		}
		if at := FindDisplacedSetAsideItem(list.Items); at >= 0 {
			list.Items = slices.Delete(list.Items, at, at+1)
		}
	}
	tx.putSetAsideList(list)
	return store.Result{}, nil
}

// FindDisplacedSetAsideItem returns the position of the item to delete if there are too many, or else -1. That is the oldest
// item of the most frequent sender within the most frequent reason, so that a flood displaces its own items.
func FindDisplacedSetAsideItem(items []store.SetAsideItem) int {
	if len(items) <= store.MaxSetAsideItems {
		return -1
	}
	ofReason, ofSender := map[store.SetAsideReason]int{}, make(map[string]int, len(items))
	for i := range items {
		ofReason[items[i].Reason]++
		ofSender[items[i].Sender().Address]++
	}
	var displaced, mostOfReason, mostOfSender int
	for i := range items {
		sameReason, sameSender := ofReason[items[i].Reason], ofSender[items[i].Sender().Address]
		if cmp.Or(sameReason-mostOfReason, sameSender-mostOfSender) > 0 {
			displaced, mostOfReason, mostOfSender = i, sameReason, sameSender
		}
	}
	return displaced
}

func (tx *Tx) setAsideListOf(id store.ConnectorID) (store.SetAsideList, error) {
	connector, ok := tx.Connectors.ByID(id)
	if !ok {
		return store.SetAsideList{}, store.Reject(store.NotFound, "there is no connector %q", id)
	}
	return tx.SetAside.OfConnector(connector.Handle), nil
}

func setAsideTimer(list store.SetAsideList) store.Timer {
	return store.Timer{DueMs: list.Items[0].AtMs + store.SetAsideLifeMs, Kind: store.TimerSetAside, Ref: uint64(list.Connector)}
}

// putSetAsideList stores a list, or deletes it if it is empty.
func (tx *Tx) putSetAsideList(list store.SetAsideList) {
	if old := tx.SetAside.OfConnector(list.Connector); len(old.Items) > 0 {
		tx.Timers.Delete(setAsideTimer(old))
	}
	list.Items = store.NilIfEmpty(list.Items)
	list.Senders = store.NilIfEmpty(list.Senders)
	if len(list.Items) > 0 {
		tx.Timers.Put(setAsideTimer(list))
	}
	if len(list.Counts)+len(list.Items)+len(list.Senders) == 0 {
		tx.SetAside.Remove(list.Connector)
		return
	}
	tx.SetAside.Put(list)
}

func (tx *Tx) expireSetAsideItems(t store.Timer) {
	list := tx.SetAside.OfConnector(store.ConnectorHandle(t.Ref))
	isExpired := func(item store.SetAsideItem) bool { return item.AtMs+store.SetAsideLifeMs <= tx.NowMs }
	list.Items = slices.DeleteFunc(slices.Clone(list.Items), isExpired)
	tx.putSetAsideList(list)
}

// EraseSetAside permanently deletes an address from what connectors have set aside, and from their decisions on senders.
// It needs no contact. Erasing a contact does the same for each of their addresses.
type EraseSetAside struct {
	// The email address, phone number or channel id, in any format.
	Address string `json:"address" cbor:"1,keyasint"`

	Normalized string `json:"-" cbor:"2,keyasint,omitempty"`
}

// Validate implements Command.
func (c EraseSetAside) Validate() error {
	var check store.Validator
	check.CheckAddress("/address", c.Address)
	return check.Err()
}

func (EraseSetAside) isAllowed(_ *Tx, by store.Agent) bool { return by.Role == store.RoleSupervisor }

func (c EraseSetAside) apply(tx *Tx) (store.Result, error) {
	address, by := store.Sender{Address: c.Address, Normalized: c.Normalized}, tx.caller()
	isHidden := func(item store.SetAsideItem) bool {
		return item.HasAddress(address) && !by.SeesSetAside(tx.State, item.Inbox)
	}
	for list := range tx.SetAside.All() {
		_, isDecided := list.DecisionOn(address)
		if slices.ContainsFunc(list.Items, isHidden) || isDecided && !by.SeesSenderDecisions(tx.State, list.Connector) {
			return store.Result{}, setAsideAccessRejection()
		}
	}
	tx.eraseSetAsideAddress(address)
	return store.Result{}, nil
}

func (tx *Tx) eraseSetAsideOfContact(contact store.Contact) {
	for i, address := range contact.Addresses {
		tx.eraseSetAsideAddress(store.Sender{Address: address, Normalized: contact.NormalizedAddress(i)})
	}
}

func (tx *Tx) eraseSetAsideAddress(address store.Sender) {
	hasAddress := func(item store.SetAsideItem) bool { return item.HasAddress(address) }
	for _, list := range slices.Collect(tx.SetAside.All()) {
		if _, isDecided := list.DecisionOn(address); isDecided || slices.ContainsFunc(list.Items, hasAddress) {
			list.Items = slices.DeleteFunc(slices.Clone(list.Items), hasAddress)
			list.Senders = withoutDecisionOn(list.Senders, address)
			tx.putSetAsideList(list)
		}
	}
}

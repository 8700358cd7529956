package connectors

import (
	"cmp"

	"github.com/rondohq/rondo/fsm/store"
)

// whatsAppNotices holds the items of a change that are not messages.
type whatsAppNotices struct {
	Statuses []looseObject `json:"statuses"`
	Errors   []looseObject `json:"errors"`
	Calls    []looseObject `json:"calls"`
	NewIDs   []looseObject `json:"user_id_update"`
}

// noticeEvents returns the events for a change's receipts, errors, calls and changed user ids.
func (change whatsAppChange) noticeEvents() (events []Event) {
	for _, status := range change.Value.Statuses {
		reason := store.AsideReceipt
		if status.text("status") == "failed" {
			reason = store.AsideUndelivered
		}
		events = append(events, ignoredEvent(reason))
	}
	for range change.Value.Errors {
		events = append(events, ignoredEvent(store.AsideUndelivered))
	}
	for _, call := range change.Value.Calls {
		if call.text("direction") == "BUSINESS_INITIATED" {
			events = append(events, ignoredEvent(store.AsideNotice))
			continue
		}
		customer := change.person(looseString(call.text("from")), looseString(call.text("from_user_id")), true)
		events = append(events, Event{ID: call.text("id"), Customer: customer, Location: change.location()}.SetAside(store.AsideCall))
	}
	for _, update := range change.Value.NewIDs {
		former, current := update.text("user_id", "previous"), update.text("user_id", "current")
		events = append(events, Event{
			Kind: AddressChanged, ID: cmp.Or(current, former), Location: change.location(),
			Customer: Person{ID: former, Phone: withPlusPrefix(looseString(update.text("wa_id")))},
			Change:   Change{NewAddress: Person{ID: current}},
		})
	}
	return events
}

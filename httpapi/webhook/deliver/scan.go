package deliver

import (
	"cmp"
	"slices"

	"github.com/rondohq/rondo/fsm/store"
)

// This file admits events: live ones first, and those of an import when no live one is waiting.
// It maintains the invariant of store/webhook_bulk.go.

// maxRecordsPerPass limits the records scanned for one webhook before the others are served.
const maxRecordsPerPass = 2048

// findNextDelivery returns the delivery to start now, or nil, and whether records remain to be scanned.
func (c *webhookState) findNextDelivery(read *eventCache, view *store.State, row store.Webhook, nowMs int64) (*activeDelivery, bool) {
	for {
		next := c.nextDue(nowMs)
		if next != nil && !next.Bulk {
			return next, false
		}
		var found, more bool
		if c.hasRoomForLive(nowMs) {
			found, more = c.admitLiveEvent(read, view, row)
		}
		if !found && next == nil && c.head != c.liveHead && c.hasRoomForBulk(nowMs) {
			found = c.admitBulkEvent(view, row)
			more = more || c.head != c.liveHead
		}
		if !found {
			return next, more
		}
	}
}

// admitLiveEvent advances liveHead until a delivery may have become due.
func (c *webhookState) admitLiveEvent(read *eventCache, view *store.State, row store.Webhook) (found, more bool) {
	scanned := 0
	for rec := range read.eventsAfter(view, c.liveHead) {
		scanned++
		if scanned > maxRecordsPerPass {
			return false, true
		}
		c.scanned++
		matches := row.SubscribesTo(&rec.Record)
		if c.head == c.liveHead && !(rec.Bulk && matches) {
			c.head = rec.ID
		}
		c.liveHead = rec.ID
		if rec.Bulk {
			continue
		}
		for _, earlier := range c.listSkippedBefore(view, row, &rec.Record) {
			found = c.scheduleOrQueue(view, row, &earlier, false) || found
		}
		if matches && c.scheduleOrQueue(view, row, &rec.Record, false) || found {
			return true, false
		}
	}
	return false, false
}

// listSkippedBefore returns the bulk events that must be admitted with a live record, oldest first.
func (c *webhookState) listSkippedBefore(view *store.State, row store.Webhook, live *store.Record) (skipped []store.Record) {
	if c.head == c.liveHead || live.OrderKey().IsZero() {
		return nil
	}
	rec, ok := view.Records.At(cmp.Or(live.PreviousOfContact, live.Previous))
	for ok && rec.Bulk && rec.ID.Compare(c.head) > 0 {
		if row.SubscribesTo(&rec) {
			skipped = append(skipped, rec)
		}
		rec, ok = view.Records.At(cmp.Or(rec.PreviousOfContact, rec.Previous))
	}
	slices.Reverse(skipped)
	return skipped
}

// admitBulkEvent advances head towards liveHead until a delivery may have become due.
func (c *webhookState) admitBulkEvent(view *store.State, row store.Webhook) (found bool) {
	progress := store.WebhookProgress{Position: c.head, LivePosition: c.liveHead}
	scanned := 0
	for rec := range view.Records.From(c.head.Next()) {
		if rec.ID.Compare(c.liveHead) > 0 {
			break
		}
		scanned++
		if scanned > maxRecordsPerPass {
			return false
		}
		c.scanned++
		c.head = rec.ID
		if row.SubscribesTo(&rec) && !progress.HasAdmitted(view, &rec) && c.scheduleOrQueue(view, row, &rec, true) {
			return true
		}
	}
	c.head = c.liveHead
	return false
}

// scheduleOrQueue schedules an event, or queues it behind the delivery with its key. It reports whether a delivery may have
// become due.
func (c *webhookState) scheduleOrQueue(view *store.State, row store.Webhook, rec *store.Record, bulk bool) bool {
	event := queuedEvent{rec.ID, rec.Seq, bulk}
	ahead := c.blocking[rec.OrderKey()]
	if ahead == nil {
		c.addDelivery(event, rec.OrderKey())
		if bulk {
			c.lastBulk = rec.ID
		} else {
			c.lastLive = rec.ID
		}
		return true
	}
	ahead.following = append(ahead.following, event)
	if !bulk {
		c.promoteToLive(ahead)
	}
	return c.applyCorrection(view, row, ahead, rec)
}

func (c *webhookState) promoteToLive(l *activeDelivery) {
	if l.Bulk {
		l.Bulk = false
		c.dirty[l.Event] = true
	}
	for i := len(l.following) - 2; i >= 0 && l.following[i].bulk; i-- { // the last is the live event
		l.following[i].bulk = false
	}
}

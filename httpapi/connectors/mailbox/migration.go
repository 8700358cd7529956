package mailbox

import (
	"slices"
	"time"

	"github.com/rondohq/rondo/httpapi/connectors"
)

const (
	maxMisdatedEmails = 20               // emails with an old date in one listing
	maxCopyDelay      = 30 * time.Second // between two deliveries of one email
	maxMigration      = 24 * time.Hour   // a recreated folder may take this long to fill
	maxCopyPause      = 10 * time.Minute // between two emails that a migration copies
)

// correctArrivalTimes returns the items of found with their times of arrival, and updates its
// bookmark. Where a migration has reset the server's time, the Date field replaces it, so that
// copied mail is treated as old mail. The bookmark remembers the migration, because later scans
// list the same copies.
func correctArrivalTimes(
	channel connectors.Mailbox, at mailboxPosition, from folderBookmark, found *folderListing, now time.Time,
) (items []mailItem) {
	mark := &found.next
	mark.Reset, mark.Redated = from.Reset, from.Redated
	if from.Validity != 0 && mark.Validity != from.Validity {
		mark.Reset = now.Unix()
	}
	migrated := (found.scanned || now.Sub(time.Unix(mark.Reset, 0)) < maxMigration) && wereArrivalTimesReset(channel, at, found.items)
	slices.SortStableFunc(found.items, func(a, b mailItem) int { return a.Received.Compare(b.Received) })
	for _, it := range found.items {
		it.arrived = it.Received
		copied := migrated || it.Received.Add(-maxCopyPause).Unix() <= mark.Redated
		if e := channel.Event(it.Mail); copied && !e.At.IsZero() && e.At.Unix() < at.Floor && e.At.Before(it.Received) {
			it.arrived, mark.Redated = e.At, max(mark.Redated, min(it.Received.Unix(), now.Unix()))
			if (!channel.StableIDs || e.At.Add(-maxClockSkew).Unix() < at.Stable) && connectors.LegacyIDFunc(it.Mail) != nil {
				continue // its record, if there is one, has an id that includes the original time of arrival
			}
		}
		items = append(items, it)
	}
	return items
}

// wereArrivalTimesReset reports whether a migration has reset the arrival times. One Date field cannot decide,
// because some senders' clocks are wrong. The evidence is a known email with a new arrival time, or
// many old dates at once.
func wereArrivalTimesReset(channel connectors.Mailbox, at mailboxPosition, items []mailItem) bool {
	old := 0
	for _, it := range items {
		e := channel.Event(it.Mail)
		if e.At.IsZero() || it.Received.Unix() < at.Floor {
			continue
		}
		if received, known := at.seenAt(channel, e, it.Mail); known && it.Received.Sub(time.Unix(received, 0)) > maxCopyDelay {
			return true
		}
		if e.At.Before(time.Unix(at.Floor, 0).Add(-maxTransit)) {
			old++
		}
	}
	return old > maxMisdatedEmails
}

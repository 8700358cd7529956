package fsm

import (
	"slices"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/rotation"
)

// assignRecordNumber gives a record its Number.
func (tx *Tx) assignRecordNumber(rec *store.Record) {
	if tx.Has(feature.CheckableHistory) {
		tx.Events++
		rec.Number = tx.Events
	}
}

// fillRecordOwner sets rec.Owner if rec reports a change to a contact or a saved account. A blocked
// contact has none there, because their owner does not count for the account.
func (tx *Tx) fillRecordOwner(rec *store.Record) {
	switch {
	case !tx.Has(feature.CheckableOwners):
	case rec.Event == store.AccountChanged:
		account, _ := tx.Accounts.Get(rec.Account)
		rec.Owner = account.Owner
	case rec.Event == store.ContactChanged, rec.Event == store.ContactMerged:
		if contact, _ := tx.Contacts.Get(rec.Contact); !contact.Blocked {
			rec.Owner = contact.Owner
		}
	}
}

// fillContactRecord adds a record that has no conversation to its contact's list, and publishes a change of owner.
//
// Invariant: every change of owner is in exactly one record. The table of contacts logs each change, so no
// command reports one itself, and checkEntry fails if one is left in the log.
func (tx *Tx) fillContactRecord(rec *store.Record) {
	if rec.Contact == 0 || !tx.Has(feature.OwnerEvents) {
		return
	}
	rec.InContactList = true
	rec.PreviousOfContact = tx.Activity.OfContact(rec.Contact).LatestInList
	if rec.Event != store.ContactChanged && rec.Event != store.ContactMerged {
		return
	}
	contact, _ := tx.Contacts.Get(rec.Contact)
	log := tx.Changes()
	for _, former := range takeAll(&log.FormerOwners) {
		if former.Contact != rec.Contact {
			log.FormerOwners = append(log.FormerOwners, former)
		} else if former.Owner != contact.Owner {
			rec.OwnerChange = store.OwnerChange{From: former.Owner, To: contact.Owner}
		}
	}
}

// fillRecordFeatureLevel sets rec.FeatureLevel on the records from which a reader learns a team's
// settings, and on those of an upgrade and a restore. Any part of the history then shows which
// rules applied.
func (tx *Tx) fillRecordFeatureLevel(rec *store.Record) {
	switch rec.Event {
	case store.TeamChanged, store.RotationResorted, store.RoutingBaseline, store.ClusterUpgraded, store.OutgoingPaused:
		if tx.Has(feature.FeatureLevelInEvents) {
			rec.FeatureLevel = tx.FeatureLevel
		}
	default:
	}
}

// fillRecordRouting fills in rec.Routing, and the tags of a new conversation. Tags are free text,
// so an erasure deletes them; see store.RecordText.
func (tx *Tx) fillRecordRouting(rec *store.Record, c *store.Conversation) {
	if !rec.HasRouting() {
		return
	}
	rec.Routing = c.RoutingInputs()
	rec.Routing.FormInbox = tx.State.RestrictingFormInbox(c)
	if d := rec.Decision; d != nil && (rec.Event == store.OfferMade || d.Turn && d.Kind != store.DecidedOffer) {
		rec.Routing.Paused = tx.paused
	}
	if c.NeedsAccount() && c.Status == store.StatusOpen {
		rec.Routing.Paused = withMembersWithoutAccount(tx.State, rec.Routing.Paused, rec.Team, c)
	}
	if !tx.undoes.IsZero() && c.Handle == tx.subject && rec.Decision != nil {
		if undone, _ := tx.Records.ByID(tx.undoes); isUncountedByUndo(tx.State, undone.Decision) && wasRateCharged(tx.State, &undone) {
			rec.Routing.ChargedMs = undone.TimeMs
		}
	}
	switch rec.Event {
	case store.ConversationOpened:
		rec.Tags = c.Tags
	case store.ConversationReopened:
		if tx.isRestoringJunk(c) {
			rec.FromMs = tx.MessageHints.OfConversation(c.Handle).Junk.ClosedMs
		}
	case store.TurnRefunded:
		if turn, _ := tx.Records.ByID(rec.Refunds); turn.Decision != nil {
			rec.Team, rec.Routing.Refunded = turn.Team, turn.Decision.Restriction // c may be in another team by now
			if tx.Has(feature.RefundRecordsCharge) && wasRateCharged(tx.State, &turn) {
				rec.Routing.ChargedMs = turn.TimeMs
			}
		}
	default:
	}
}

// withPausedMembers adds to a choice the members who are ineligible for a reason that begins or ends
// without an event, such as a drain allowance. It only looks at members whom the turn affects even
// if it does not list them as skipped: all members of a ring that has no cursor, and otherwise
// those with a planned skip.
func withPausedMembers(s *store.State, team store.Team, c *store.Conversation, ch turnPick) turnPick {
	if ch.Found && s.Has(feature.CheckableHistory) && (lacksCursor(s, ch.cursor) || s.Members.Skipping.Len() > 0) {
		ch.paused = s.PausedMembersFor(c.PolicyOverride().ApplyTo(team), c, lacksCursor(s, ch.cursor))
	}
	return ch
}

// storeRecord appends a record to the event history; see Records.add. Free text goes to Texts, or
// nowhere if the contact is already erased.
func (tx *Tx) storeRecord(rec *store.Record) (store.RecordPosition, []byte) {
	if !tx.Has(feature.ErasableText) || !rec.HasFreeText() {
		return tx.Records.Add(rec)
	}
	text := store.RecordText{Record: rec.ID, Contact: rec.Contact, Reason: rec.Reason, Tags: rec.Tags, Note: rec.Note}
	if !store.IsErased(&tx.Contacts, rec.Contact) {
		tx.Texts.Put(text)
	}
	store.RecordText{}.CopyInto(rec)
	defer text.CopyInto(rec) // rules still need the tags
	return tx.Records.Add(rec)
}

// RedactRecord returns a record that was read from an older state without the text that s hides.
func RedactRecord(s *store.State, rec store.Record) store.Record {
	s.Records.CompleteRecord(&rec)
	return rec
}

// saveRevision saves a resource's current configuration as its newest revision. emit calls it for
// every change event, so commands must store the row before they emit.
func (tx *Tx) saveRevision(resource store.ResourceRef, event store.RecordID) {
	row, ok := tx.State.CurrentRevisionWithSeats(resource, tx.seatBudget.listed)
	if !ok {
		return
	}
	row.Revision, row.TimeMs, row.Actor, row.Via = tx.Seq, tx.NowMs, tx.actor, tx.via
	if tx.Has(feature.CheckableHistory) && store.AffectsRouting(resource.Kind) {
		row.Event = event
		if resource.Kind == store.ResourceTeam {
			if ring := tx.ringOrder(store.TeamHandle(resource.Handle)); !slices.Equal(ring, row.Seats) {
				row.Ring = ring
			}
		}
	}
	tx.seatBudget.moved = 0
	tx.Revisions.Put(row)
}

// saveInitialRevision saves the initial revision of a resource that was created without a change
// event, such as a contact created by a message. Call it before changing the resource.
func (tx *Tx) saveInitialRevision(resource store.ResourceRef, revision uint64) {
	if _, kept := store.First(tx.Revisions.OfResource(resource)); kept || revision == 0 {
		return
	}
	if row, ok := tx.State.CurrentRevision(resource); ok {
		row.Revision = revision
		tx.Revisions.Put(row)
	}
}

// ringOrder returns a team's members in the order of its ring. If only tx.seating.moved has joined
// or left since the previous revision, the other seats are not visited.
func (tx *Tx) ringOrder(handle store.TeamHandle) []store.AgentHandle {
	team, _ := tx.Teams.Get(handle)
	ring, moved := tx.Members.Ring(handle), tx.seatBudget.moved
	before, _ := tx.Revisions.CurrentAt(store.ResourceRef{Kind: store.ResourceTeam, Handle: uint64(handle)}, tx.Seq)
	list := make([]store.AgentHandle, 0, team.Members+1)
	if moved == 0 || before.Event.IsZero() || team.Rotation.Order == store.OrderLeastRecent {
		for seat := range ring.After(rotation.Key{}) {
			list = append(list, store.AgentHandle(seat.Agent))
		}
		return list
	}

	list = append(list, before.RingOrder()...)
	m, joined := tx.Members.Lookup(handle, moved)
	if !joined {
		return slices.DeleteFunc(list, func(agent store.AgentHandle) bool { return agent == moved })
	}
	if next, _ := store.First(ring.After(m.Key())); next.Compare(m.Key()) > 0 {
		return slices.Insert(list, slices.Index(list, store.AgentHandle(next.Agent)), moved)
	}
	return append(list, moved)
}

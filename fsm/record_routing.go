package fsm

import "github.com/rondohq/rondo/fsm/store"

// numberRecord gives a record its Number.
func (tx *Tx) numberRecord(rec *store.Record) {
	if tx.Semantics >= store.CheckableSince {
		tx.Events++
		rec.Number = tx.Events
	}
}

// fillRecordOwner sets rec.Owner if rec reports a change to a contact or a saved account. A blocked
// contact has none there, because their owner does not count for the account.
func (tx *Tx) fillRecordOwner(rec *store.Record) {
	switch {
	case tx.Semantics < store.OwnersCheckableSince:
	case rec.Event == store.AccountChanged:
		account, _ := tx.Accounts.Get(rec.Account)
		rec.Owner = account.Owner
	case rec.Event == store.ContactChanged, rec.Event == store.ContactMerged:
		if contact, _ := tx.Contacts.Get(rec.Contact); !contact.Blocked {
			rec.Owner = contact.Owner
		}
	}
}

// fillRecordFeatureLevel sets rec.FeatureLevel on the records from which a reader learns a team's settings,
// and on those of an upgrade and a restore. Any part of the history then shows which rules applied.
func (tx *Tx) fillRecordFeatureLevel(rec *store.Record) {
	switch rec.Event {
	case store.TeamChanged, store.RotationResorted, store.RoutingBaseline, store.ClusterUpgraded, store.OutgoingPaused:
		if tx.Semantics >= FairShareSince {
			rec.FeatureLevel = tx.Semantics
		}
	default:
	}
}

// fillRecordRouting fills in rec.Routing, and the tags of a new conversation. Tags are free text,
// so an erasure deletes them; see Text.
func (tx *Tx) fillRecordRouting(rec *store.Record, c *store.Conversation) {
	if !rec.HasRouting() {
		return
	}
	rec.Routing = store.RoutingOf(c)
	if d := rec.Decision; d != nil && (rec.Event == store.OfferMade || d.Turn && d.Kind != store.DecidedOffer) {
		rec.Routing.Paused = tx.paused
	}
	switch rec.Event {
	case store.ConversationOpened:
		rec.Tags = c.Tags
	case store.TurnRefunded:
		if turn, _ := tx.Records.ByID(rec.Refunds); turn.Decision != nil {
			rec.Team, rec.Routing.Refunded = turn.Team, turn.Decision.Restriction // c may be in another team by now
			if team, _ := tx.Teams.Get(turn.Team); tx.Semantics >= 7 && team.Rate.Limits() && turn.Decision.Assignee != turn.Decision.Before {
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
	if ch.Found && s.Semantics >= store.CheckableSince && (lacksCursor(s, ch.cursor) || s.Members.Skipping.Len() > 0) {
		ch.paused = store.PausedMembers(s, store.OverrideOf(c).Over(team), c, lacksCursor(s, ch.cursor))
	}
	return ch
}

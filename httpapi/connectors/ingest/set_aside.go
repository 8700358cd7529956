package ingest

import (
	"context"
	"errors"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors"
)

// Invariant: an event that is neither applied nor a duplicate goes through setAside.
//
// An item that a person may have written is committed before the provider gets its response. Counts, and the items of a
// flood, wait in a SetAsideBuffer until its owner calls FlushSetAside, so that they cost a bounded number of log entries.

// MaxSetAsideWritesPerMinute is how many of a connector's items a node commits one by one.
const MaxSetAsideWritesPerMinute = 20

// answersQuota is counted like a connector, and limits the rejected forms of all connectors that keep their answers.
const answersQuota store.ConnectorID = ""

// A SetAsideBuffer holds what has been set aside, but not committed. The zero value is ready, and it is safe for concurrent use.
type SetAsideBuffer struct {
	mu      sync.Mutex
	pending map[store.ConnectorID]fsm.NoteSetAside

	minute time.Time // when writes was last cleared
	writes map[store.ConnectorID]int
}

// tryReserveWrite reports whether a connector may commit one more item on its own.
func (b *SetAsideBuffer) tryReserveWrite(id store.ConnectorID) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	if time.Since(b.minute) >= time.Minute {
		b.minute, b.writes = time.Now(), map[store.ConnectorID]int{}
	}
	b.writes[id]++
	return b.writes[id] <= MaxSetAsideWritesPerMinute
}

func (b *SetAsideBuffer) add(note fsm.NoteSetAside) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.pending == nil {
		b.pending = map[store.ConnectorID]fsm.NoteSetAside{}
	}
	all := b.pending[note.Connector]
	all.Connector = note.Connector
	for _, count := range note.Counts {
		all.Counts = store.AddSetAsideCount(all.Counts, count.Reason, count.Count)
	}
	for _, item := range note.Items {
		if (store.SetAsideList{Items: all.Items}).IndexOf(item.ID) >= 0 {
			continue
		}
		all.Items = append(all.Items, item)
		if at := fsm.FindDisplacedSetAsideItem(all.Items); at >= 0 {
			all.Counts = store.AddSetAsideCount(all.Counts, all.Items[at].Reason, 1)
			all.Items = slices.Delete(all.Items, at, at+1)
		}
	}
	b.pending[note.Connector] = all
}

func (b *SetAsideBuffer) takeAll() []fsm.NoteSetAside {
	b.mu.Lock()
	defer b.mu.Unlock()
	notes := slices.Collect(maps.Values(b.pending))
	b.pending = nil
	return notes
}

// FlushSetAside commits the content of t's buffer. After an error, the buffer keeps the rest.
func (t Ingester) FlushSetAside(ctx context.Context) (err error) {
	if t.SetAside == nil {
		return nil
	}
	for _, rest := range t.SetAside.takeAll() {
		for len(rest.Counts)+len(rest.Items) > 0 {
			note := rest
			note.Items = rest.Items[:min(len(rest.Items), fsm.MaxSetAsidePerNote)]
			if failure := t.commitSetAside(ctx, note); failure != nil {
				t.SetAside.add(rest)
				err = errors.Join(err, failure)
				break
			}
			rest.Counts, rest.Items = nil, rest.Items[len(note.Items):]
		}
	}
	return err
}

func (t Ingester) commitSetAside(ctx context.Context, note fsm.NoteSetAside) error {
	_, _, err := t.proposeAs(ctx, connectorActor(store.Connector{ID: note.Connector}), newIdempotencyKey(), note)
	return err
}

// setAside counts an event under a reason, and lists it if a person may have written it.
func (t Ingester) setAside(ctx context.Context, c store.Connector, e connectors.Event, reason store.SetAsideReason) error {
	v := t.View(0)
	item, isListed := t.setAsideItemOf(v, c, e, reason)
	if !isListed {
		t.countSetAside(c, reason)
		return nil
	}
	if !v.Has(feature.SetAsideItems) || v.SetAside.OfConnector(c.Handle).IndexOf(item.ID) >= 0 {
		return nil
	}
	mayWrite := func(quota store.ConnectorID) bool { return t.SetAside == nil || t.SetAside.tryReserveWrite(quota) }
	isRejectedForm := reason == store.AsideCaptchaFailed && v.Has(feature.CaptchasKeepLeads)
	keepsAnswers := isRejectedForm && mayWrite(answersQuota)
	if keepsAnswers {
		item = t.withRejectedForm(c, e, item, store.MaxSetAsideAnswerBytes)
	} else if isRejectedForm {
		item = t.withRejectedForm(c, e, item, 0)
	}
	note := fsm.NoteSetAside{Connector: c.ID, Items: []store.SetAsideItem{item}}
	if mayWrite(c.ID) || keepsAnswers { // answers are never buffered, which keeps a flush small
		return t.commitSetAside(ctx, note)
	}
	t.SetAside.add(note)
	return nil
}

// countSetAside is setAside for an event that is not to be listed.
func (t Ingester) countSetAside(c store.Connector, reason store.SetAsideReason) {
	if t.SetAside != nil && t.View(0).Has(feature.SetAsideItems) {
		t.SetAside.add(fsm.NoteSetAside{Connector: c.ID, Counts: []store.SetAsideCount{{Reason: reason, Count: 1}}})
	}
}

// setAsideItemOf returns the list's entry for an event, unless it has no sender or needs no entry.
func (t Ingester) setAsideItemOf(
	v *store.State, c store.Connector, e connectors.Event, reason store.SetAsideReason,
) (item store.SetAsideItem, isListed bool) {
	if !reason.IsListed() || e.ID == "" {
		return item, false
	}
	if reason == store.AsideEdit || reason == store.AsideReaction {
		if row, found := t.findConversation(v, c, e); found && row.Status != store.StatusClosed {
			return item, false // the agent sees it in the chat
		}
	}
	item = store.SetAsideItem{
		ID: e.DeduplicationKey(string(c.ID)), Reason: reason, Inbox: c.Inbox, Customer: t.normalizedAddresses(v, c, e),
		Channel: store.ParseChannelKind(e.Channel), Traits: e.Traits & store.TraitOwnThread, Remote: e.RemoteID(),
	}
	if store.SanitizeText(item.Remote, store.MaxAddressBytes) != item.Remote {
		item.Remote = "" // the cluster would reject it, and with it the other items of its note
	}
	if store.SanitizeText(e.Conversation.URL, store.MaxAttributeRunes) == e.Conversation.URL {
		item.URL = e.Conversation.URL
	}
	if e.Automatic {
		item.Traits |= store.TraitGenerated
	}
	if e.Form != nil {
		person := ReadForm(c, e.Form).Details.Person()
		// Anybody can type both into a form, so a second address must not join the contact of the first.
		e.Customer = connectors.Person{Email: person.Email, Name: person.Name}
		if person.Email == "" {
			e.Customer.Phone = person.Phone
		}
		item.Customer = t.normalizedAddresses(v, c, e)
	}
	if e.Mail != nil && e.Mail.Origin.Email != e.Customer.Email {
		item.Via = t.senderOf(v, c, e.Mail.Origin)
	}
	return item, fsm.NoteSetAside{Connector: c.ID, Items: []store.SetAsideItem{item}}.Validate() == nil
}

// senderOf returns the email address of p with its normal form, or the zero value.
func (t Ingester) senderOf(v *store.State, c store.Connector, p connectors.Person) store.Sender {
	list := t.normalizedAddresses(v, c, connectors.Event{Customer: connectors.Person{Email: p.Email}})
	return append(list, store.Sender{})[0]
}

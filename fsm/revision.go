package fsm

import (
	"fmt"
	"iter"
	"math"
	"slices"

	"github.com/fxamacker/cbor/v2"
)

// MaxRevisions is the number of revisions kept per resource regardless of their age. Older ones
// are archived or dropped; see revision_archive.go.
const MaxRevisions = 50

// A Revision is one version of a resource's configuration, with who changed it and when. Runtime
// state, such as an agent's presence, is left out.
type Revision struct {
	Noun     Noun   `cbor:"1,keyasint"`
	Handle   uint64 `cbor:"2,keyasint"`
	Revision uint64 `cbor:"3,keyasint"`           // Seq of the change, as in the row
	TimeMs   int64  `cbor:"4,keyasint,omitempty"` // time of the change; 0 if it predates revisions or a message created the row
	Actor    string `cbor:"5,keyasint,omitempty"` // "" if TimeMs is 0
	Via      string `cbor:"6,keyasint,omitempty"` // as in Item

	Row   cbor.RawMessage `cbor:"7,keyasint"`           // see RowOf
	Seats []AgentHandle   `cbor:"8,keyasint,omitempty"` // for a team: its members, in list order

	Ring  []AgentHandle `cbor:"9,keyasint,omitempty" since:"6"` // see RingOrder; empty if equal to Seats
	Event RecordID      `cbor:"10,keyasint,omitzero" since:"6"` // the event that reported the change

	Archived Archival `cbor:"11,keyasint,omitzero" since:"6"`
	Middle   []byte   `cbor:"12,keyasint,omitempty" since:"6"` // replaces Row in a spliced revision
}

// Revisions is the table of revisions. It holds contacts' names and addresses, so erasing a
// contact must call DeleteOf.
type Revisions struct {
	Table[revisionKey, Revision]
	expiry Table[RecordID, revisionExpiry] // of the archived rows; derived
	bytes  *int                            // of the archived rows; derived
}

type revisionKey struct {
	noun     Noun
	handle   uint64
	revision uint64
}

type revisionExpiry struct {
	until RecordID
	key   revisionKey
}

func (r Revision) key() revisionKey { return revisionKey{r.Noun, r.Handle, r.Revision} }

func newRevisions() Revisions {
	return Revisions{newTable[Revision](revisionKeys), newTable[revisionExpiry](recordKeys), new(int)}
}

func (t Revisions) clone() Revisions {
	return Revisions{cloneTable(t.Table), cloneTable(t.expiry), new(*t.bytes)}
}

// Put stores row, and archives or drops the resource's revision that is then beyond MaxRevisions.
func (t Revisions) Put(row Revision) {
	t.restore(row)
	switch of := t.newest(Subject{row.Noun, row.Handle}); {
	case len(of) <= MaxRevisions:
	case !row.Event.IsZero() && affectsRouting(row.Noun):
		t.archive(of[0], of[1], row.Event)
	default:
		t.remove(of[0].key())
	}
}

// restore stores a row as it is.
func (t Revisions) restore(row Revision) {
	t.set(row.key(), &row)
	if row.archived() {
		t.expiry.set(row.Archived.Until, &revisionExpiry{row.Archived.Until, row.key()})
		*t.bytes += row.archivedBytes()
	}
}

// Of yields the revisions of a resource that are not archived, oldest first.
func (t Revisions) Of(thing Subject) iter.Seq[Revision] { return slices.Values(t.newest(thing)) }

func (t Revisions) newest(thing Subject) (list []Revision) {
	for row := range t.Back(revisionKey{thing.Noun, thing.Handle, math.MaxUint64}) {
		if row.Noun != thing.Noun || row.Handle != thing.Handle || row.archived() {
			break
		}
		list = append(list, row)
	}
	slices.Reverse(list)
	return list
}

// InForce returns the revision of a resource that was current at seq, if it is still kept.
func (t Revisions) InForce(thing Subject, seq uint64) (Revision, bool) {
	row, ok := t.stored(thing, seq)
	return wholeRevision(t, row), ok
}

// stored is like InForce, but returns an archived revision as it is stored.
func (t Revisions) stored(thing Subject, seq uint64) (Revision, bool) {
	if row, ok := first(t.Back(revisionKey{thing.Noun, thing.Handle, seq})); ok && row.Noun == thing.Noun && row.Handle == thing.Handle {
		return row, true
	}
	return Revision{}, false
}

// MadeBy returns the revision that a change event reports. There is none if the event predates
// feature level 6, or if the same command changed the resource again.
func (t Revisions) MadeBy(rec Record) (Revision, bool) {
	thing, changed := rec.revised()
	if !changed {
		return Revision{}, false
	}
	row, _ := t.InForce(thing, rec.Seq)
	return row, row.Event == rec.ID
}

// IsFirst reports whether r created its resource. It is reliable while r.Event is retained,
// because the predecessor is retained at least as long.
func (t Revisions) IsFirst(r Revision) bool {
	_, earlier := t.stored(Subject{r.Noun, r.Handle}, r.Revision-1)
	return !earlier
}

// DeleteOf deletes all revisions of a resource whose revisions are never archived.
func (t Revisions) DeleteOf(thing Subject) {
	for _, row := range t.newest(thing) {
		t.remove(row.key())
	}
}

// RowOf decodes the row in a revision. V must be the row type of the revision's Noun.
func RowOf[V any](r Revision) (V, error) {
	var row V
	if err := decoding.Unmarshal(r.Row, &row); err != nil {
		return row, undecodable(fmt.Sprintf("revision %d of a %s", r.Revision, r.Noun), err)
	}
	return row, nil
}

// revised returns the resource whose configuration the record reports as changed, if any.
func (rec Record) revised() (Subject, bool) {
	switch rec.Event {
	case AgentChanged, AgentRemoved:
		return Subject{NounAgent, uint64(rec.Agent)}, true
	case GroupChanged, GroupRemoved:
		return Subject{NounGroup, uint64(rec.Group)}, true
	case TeamChanged, TeamRemoved, RotationResorted:
		return Subject{NounTeam, uint64(rec.Team)}, true
	case InboxChanged:
		return Subject{NounInbox, uint64(rec.Inbox)}, true
	case AccountChanged, AccountRemoved:
		return Subject{NounAccount, uint64(rec.Account)}, true
	case ViewChanged, ViewRemoved:
		return Subject{NounView, uint64(rec.View)}, true
	case RuleChanged, RuleRemoved, RuleIsPublished, RuleIsPaused:
		return Subject{NounRule, uint64(rec.Rule)}, true
	case ConnectorChanged, ConnectorRemoved:
		return Subject{NounConnector, uint64(rec.Connector)}, true
	case ContactChanged, ContactMerged, ContactQualified:
		return Subject{NounContact, uint64(rec.Contact)}, true
	case ScheduleChanged, ScheduleRemoved:
		return Subject{NounSchedule, uint64(rec.Schedule)}, true
	default:
		return Subject{}, false
	}
}

// revise saves a resource's current configuration as its newest revision. emit calls it for
// every change event, so commands must store the row before they emit.
func (tx *Tx) revise(thing Subject, event RecordID) {
	row, ok := presentRevision(tx.State, thing, tx.seating.listed)
	if !ok {
		return
	}
	row.Revision, row.TimeMs, row.Actor, row.Via = tx.Seq, tx.NowMs, tx.actor, tx.via
	if tx.Semantics >= checkableSince && affectsRouting(thing.Noun) {
		row.Event = event
		if thing.Noun == NounTeam {
			if ring := ringOrder(tx, TeamHandle(thing.Handle)); !slices.Equal(ring, row.Seats) {
				row.Ring = ring
			}
		}
	}
	tx.seating.moved = 0
	tx.Revisions.Put(row)
}

// keepFirst saves the initial revision of a resource that was created without a change event,
// such as a contact created by a message. Call it before changing the resource.
func keepFirst(tx *Tx, thing Subject, revision uint64) {
	if _, kept := first(tx.Revisions.Of(thing)); kept || revision == 0 {
		return
	}
	if row, ok := PresentRevision(tx.State, thing); ok {
		row.Revision = revision
		tx.Revisions.Put(row)
	}
}

// PresentRevision returns a resource's current configuration as a revision without an author or
// time. It stands in for the history of a resource that has no stored revisions.
func PresentRevision(s *State, thing Subject) (Revision, bool) { return presentRevision(s, thing, nil) }

// presentRevision takes the listing of a team's seats, or nil to compute it.
func presentRevision(s *State, thing Subject, listing []AgentHandle) (Revision, bool) {
	kept := Revision{Noun: thing.Noun, Handle: thing.Handle}
	switch thing.Noun {
	case NounAgent:
		row, ok := s.Agents.Get(AgentHandle(thing.Handle))
		row.Presence, row.Plan, row.LeftMs, row.WrapUpMs = Presence{}, Plan{}, 0, 0 // presence has its own history
		row.LatestPresence, row.LatestLoss, row.Muted, row.OptedIn = 0, 0, 0, 0
		return kept.holding(row, row.Revision), ok
	case NounGroup:
		row, ok := s.Groups.Get(GroupHandle(thing.Handle))
		return kept.holding(row, row.Revision), ok
	case NounTeam:
		row, ok := s.Teams.Get(TeamHandle(thing.Handle))
		row.Deserted = false // runtime state
		if kept.Seats = listing; listing == nil {
			kept.Seats = seatsOf(s, row)
		}
		return kept.holding(row, row.Revision), ok
	case NounInbox:
		row, ok := s.Inboxes.Get(InboxHandle(thing.Handle))
		return kept.holding(row, row.Revision), ok
	case NounAccount:
		row, ok := s.Accounts.Get(AccountHandle(thing.Handle))
		return kept.holding(row, row.Revision), ok
	case NounView:
		row, ok := s.Views.Get(ViewHandle(thing.Handle))
		return kept.holding(row, row.Revision), ok
	case NounRule:
		row, ok := s.Rules.Get(RuleHandle(thing.Handle))
		return kept.holding(row, row.Revision), ok
	case NounConnector:
		row, ok := s.Connectors.Get(ConnectorHandle(thing.Handle))
		row.Secrets, row.News = nil, ConnectorNews{} // secrets must not outlive their validity
		return kept.holding(row, row.Revision), ok
	case NounContact:
		row, ok := s.Contacts.Get(ContactHandle(thing.Handle))
		row.Normals = nil // derived
		return kept.holding(row, row.Revision), ok
	case NounSchedule:
		row, ok := s.Schedules.Get(ScheduleHandle(thing.Handle))
		row.Ahead, row.Lived = Horizon{}, nil // runtime state
		return kept.holding(row, row.Revision), ok
	default:
		return kept, false
	}
}

func (r Revision) holding(row any, revision uint64) Revision {
	r.Row, r.Revision = encode(row), revision
	return r
}

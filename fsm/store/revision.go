package store

import (
	"fmt"
	"iter"
	"math"
	"slices"

	"github.com/fxamacker/cbor/v2"

	"github.com/rondohq/rondo/fsm/feature"
)

// MaxRevisions is the number of revisions kept per resource regardless of their age. Older ones
// are archived or dropped; see revision_archive.go.
const MaxRevisions = 50

// A Revision is one version of a resource's configuration, with who changed it and when. Runtime
// state, such as an agent's presence, is left out.
type Revision struct {
	Kind     ResourceKind `cbor:"1,keyasint"`
	Handle   uint64       `cbor:"2,keyasint"`
	Revision uint64       `cbor:"3,keyasint"`           // Seq of the change, as in the row
	TimeMs   int64        `cbor:"4,keyasint,omitempty"` // time of the change; 0 if it predates revisions or a message created the row
	Actor    string       `cbor:"5,keyasint,omitempty"` // "" if TimeMs is 0
	Via      string       `cbor:"6,keyasint,omitempty"` // as in Item

	Row   cbor.RawMessage `cbor:"7,keyasint"`           // see DecodeRevisionRow
	Seats []AgentHandle   `cbor:"8,keyasint,omitempty"` // for a team: its members, in list order

	Ring  []AgentHandle `cbor:"9,keyasint,omitempty" since:"6"` // see RingOrder; empty if equal to Seats
	Event RecordID      `cbor:"10,keyasint,omitzero" since:"6"` // the event that reported the change

	Archived ArchiveInfo `cbor:"11,keyasint,omitzero" since:"6"`
	Middle   []byte      `cbor:"12,keyasint,omitempty" since:"6"` // replaces Row in a spliced revision
}

// Revisions is the table of revisions. It holds contacts' names and addresses, so erasing a
// contact must call DeleteOfResource.
type Revisions struct {
	Table[revisionKey, Revision]
	expiry Table[RecordID, revisionExpiry] // of the archived rows; derived
	Bytes  *int                            // of the archived rows; derived
}

type revisionKey struct {
	kind     ResourceKind
	handle   uint64
	revision uint64
}

type revisionExpiry struct {
	until RecordID
	key   revisionKey
}

func (r Revision) key() revisionKey { return revisionKey{r.Kind, r.Handle, r.Revision} }

// NewRevisions returns an empty table.
func NewRevisions() Revisions {
	return Revisions{newTable[Revision](revisionKeys), newTable[revisionExpiry](recordKeys), new(int)}
}

func (t Revisions) clone() Revisions {
	return Revisions{cloneTable(t.Table), cloneTable(t.expiry), new(*t.Bytes)}
}

// Put stores row, and archives or drops the resource's revision that is then beyond MaxRevisions.
func (t Revisions) Put(row Revision) {
	t.restore(row)
	switch of := t.newest(ResourceRef{row.Kind, row.Handle}); {
	case len(of) <= MaxRevisions:
	case !row.Event.IsZero() && AffectsRouting(row.Kind):
		t.archive(of[0], of[1], row.Event)
	default:
		t.Remove(of[0].key())
	}
}

// restore stores a row as it is.
func (t Revisions) restore(row Revision) {
	t.set(row.key(), &row)
	if row.isArchived() {
		t.expiry.set(row.Archived.Until, &revisionExpiry{row.Archived.Until, row.key()})
		*t.Bytes += row.archivedBytes()
	}
}

// OfResource yields the revisions of a resource that are not archived, oldest first.
func (t Revisions) OfResource(resource ResourceRef) iter.Seq[Revision] {
	return slices.Values(t.newest(resource))
}

func (t Revisions) newest(resource ResourceRef) (list []Revision) {
	for row := range t.Descend(revisionKey{resource.Kind, resource.Handle, math.MaxUint64}) {
		if row.Kind != resource.Kind || row.Handle != resource.Handle || row.isArchived() {
			break
		}
		list = append(list, row)
	}
	slices.Reverse(list)
	return list
}

// CurrentAt returns the revision of a resource that was current at seq, if it is still kept.
func (t Revisions) CurrentAt(resource ResourceRef, seq uint64) (Revision, bool) {
	row, ok := t.storedAt(resource, seq)
	return t.expandRevision(row), ok
}

// storedAt is like CurrentAt, but returns an archived revision as it is stored.
func (t Revisions) storedAt(resource ResourceRef, seq uint64) (Revision, bool) {
	if row, ok := First(t.Descend(revisionKey{resource.Kind, resource.Handle, seq})); ok && row.Kind == resource.Kind && row.Handle == resource.Handle {
		return row, true
	}
	return Revision{}, false
}

// ForChangeEvent returns the revision that a change event reports. There is none if the event predates
// feature level 6, or if the same command changed the resource again.
func (t Revisions) ForChangeEvent(rec Record) (Revision, bool) {
	resource, changed := rec.ChangedResource()
	if !changed {
		return Revision{}, false
	}
	row, _ := t.CurrentAt(resource, rec.Seq)
	return row, row.Event == rec.ID
}

// IsFirst reports whether r created its resource. It is reliable while r.Event is retained,
// because the predecessor is retained at least as long.
func (t Revisions) IsFirst(r Revision) bool {
	_, earlier := t.storedAt(ResourceRef{r.Kind, r.Handle}, r.Revision-1)
	return !earlier
}

// DeleteOfResource deletes all revisions of a resource whose revisions are never archived.
func (t Revisions) DeleteOfResource(resource ResourceRef) {
	for _, row := range t.newest(resource) {
		t.Remove(row.key())
	}
}

// DecodeRevisionRow decodes the row in a revision. V must be the row type of the revision's Noun.
func DecodeRevisionRow[V any](r Revision) (V, error) {
	var row V
	if err := DecMode.Unmarshal(r.Row, &row); err != nil {
		return row, NewerVersionError(fmt.Sprintf("revision %d of a %s", r.Revision, r.Kind), err)
	}
	return row, nil
}

// ChangedResource returns the resource whose configuration the record reports as changed, if any.
func (rec Record) ChangedResource() (ResourceRef, bool) {
	switch rec.Event {
	case AgentChanged, AgentRemoved:
		return ResourceRef{ResourceAgent, uint64(rec.Agent)}, true
	case GroupChanged, GroupRemoved:
		return ResourceRef{ResourceGroup, uint64(rec.Group)}, true
	case TeamChanged, TeamRemoved, RotationResorted:
		return ResourceRef{ResourceTeam, uint64(rec.Team)}, true
	case InboxChanged:
		return ResourceRef{ResourceInbox, uint64(rec.Inbox)}, true
	case AccountChanged, AccountRemoved:
		return ResourceRef{ResourceAccount, uint64(rec.Account)}, true
	case ViewChanged, ViewRemoved:
		return ResourceRef{ResourceView, uint64(rec.View)}, true
	case RuleChanged, RuleRemoved, RuleIsPublished, RuleIsPaused:
		return ResourceRef{ResourceRule, uint64(rec.Rule)}, true
	case ConnectorChanged, ConnectorRemoved:
		return ResourceRef{ResourceConnector, uint64(rec.Connector)}, rec.Outcome == "" // an outcome is news from its ticket system
	case ContactChanged, ContactMerged, ContactQualified:
		return ResourceRef{ResourceContact, uint64(rec.Contact)}, true
	case ScheduleChanged, ScheduleRemoved:
		return ResourceRef{ResourceSchedule, uint64(rec.Schedule)}, true
	default:
		return ResourceRef{}, false
	}
}

// CurrentRevision returns a resource's current configuration as a revision without an author or
// time. It stands in for the history of a resource that has no stored revisions.
func (s *State) CurrentRevision(resource ResourceRef) (Revision, bool) {
	return s.CurrentRevisionWithSeats(resource, nil)
}

// CurrentRevisionWithSeats takes the listing of a team's seats, or nil to compute it.
func (s *State) CurrentRevisionWithSeats(resource ResourceRef, listing []AgentHandle) (Revision, bool) {
	kept := Revision{Kind: resource.Kind, Handle: resource.Handle}
	switch resource.Kind {
	case ResourceAgent:
		row, ok := s.Agents.Get(AgentHandle(resource.Handle))
		row.Presence, row.Plan, row.LeftMs, row.WrapUpMs = Presence{}, PlannedPresence{}, 0, 0 // presence has its own history
		row.LaterPlans, row.Leave = nil, nil
		row.LatestPresence, row.LatestLoss, row.Muted, row.OptedIn, row.MissedOffers = 0, 0, 0, 0, 0
		row.OptedOut, row.FirstMessageMs = 0, 0
		if s.Has(feature.LeaveCalendars) {
			row.Calendar = nil // its URL is a secret
		}
		row.TimeOffSinceMs, row.SummaryMs = 0, 0
		row.AwaitsHandOver, row.BreachNotices = false, nil
		return kept.withRow(row, row.Revision), ok
	case ResourceGroup:
		row, ok := s.Groups.Get(GroupHandle(resource.Handle))
		return kept.withRow(row, row.Revision), ok
	case ResourceTeam:
		row, ok := s.Teams.Get(TeamHandle(resource.Handle))
		row.Unattended, row.LastSuccessor, row.RetriesPaidMs = false, 0, 0 // runtime state
		row.Calendar = nil                                                 // its URL is a secret
		if kept.Seats = listing; listing == nil {
			kept.Seats = s.MembersInListOrder(row)
		}
		return kept.withRow(row, row.Revision), ok
	case ResourceInbox:
		row, ok := s.Inboxes.Get(InboxHandle(resource.Handle))
		return kept.withRow(row, row.Revision), ok
	case ResourceAccount:
		row, ok := s.Accounts.Get(AccountHandle(resource.Handle))
		return kept.withRow(row, row.Revision), ok
	case ResourceView:
		row, ok := s.Views.Get(ViewHandle(resource.Handle))
		return kept.withRow(row, row.Revision), ok
	case ResourceRule:
		row, ok := s.Rules.Get(RuleHandle(resource.Handle))
		return kept.withRow(row, row.Revision), ok
	case ResourceConnector:
		row, ok := s.Connectors.Get(ConnectorHandle(resource.Handle))
		row.Secrets, row.Stats = nil, ConnectorStats{} // secrets must not outlive their validity
		return kept.withRow(row, row.Revision), ok
	case ResourceContact:
		row, ok := s.Contacts.Get(ContactHandle(resource.Handle))
		row.NormalizedAddresses = nil // derived
		return kept.withRow(row, row.Revision), ok
	case ResourceSchedule:
		row, ok := s.Schedules.Get(ScheduleHandle(resource.Handle))
		row.Horizon, row.PastTransitions = ScheduleHorizon{}, nil // runtime state
		return kept.withRow(row, row.Revision), ok
	default:
		return kept, false
	}
}

func (r Revision) withRow(row any, revision uint64) Revision {
	r.Row, r.Revision = Encode(row), revision
	return r
}

// RingOrder returns the members of a team's revision in the order of its ring. It is only known
// if r.Event is set.
func (r Revision) RingOrder() []AgentHandle {
	if len(r.Ring) == 0 {
		return r.Seats
	}
	return r.Ring
}

// WeightsAtRevision returns the weights of a team's members as of a revision. Members who are missing
// from the map have weight 1.
func (s *State) WeightsAtRevision(team Team, at Revision) map[AgentHandle]uint32 {
	weights := map[AgentHandle]uint32{}
	if len(team.Weights) == 0 {
		return weights
	}
	for _, p := range slices.Backward(team.Roster) { // the first group that lists an agent wins
		kept, _ := s.Revisions.CurrentAt(ResourceRef{ResourceGroup, uint64(p.Group)}, at.Revision)
		if group, err := DecodeRevisionRow[Group](kept); p.Group != 0 && err == nil {
			weight := team.WeightOf(p)
			for _, agent := range group.Members {
				weights[agent] = weight
			}
		}
	}
	for _, p := range team.Roster { // an agent's own entry wins over groups
		delete(weights, p.Agent)
	}
	for _, w := range team.Weights {
		if w.Agent != 0 {
			weights[w.Agent] = uint32(w.Weight)
		}
	}
	return weights
}

// TeamAtSeq returns a team as it was configured when item seq was applied.
func (s *State) TeamAtSeq(h TeamHandle, seq uint64) Team {
	now, _ := s.Teams.Get(h)
	if now.Revision <= seq { // unchanged since then, which saves decoding a revision for each response
		return now
	}
	kept, ok := s.Revisions.CurrentAt(ResourceRef{Kind: ResourceTeam, Handle: uint64(h)}, seq)
	if !ok {
		return now
	}
	then, err := DecodeRevisionRow[Team](kept)
	if err != nil {
		return now // encoded by a newer version
	}
	return then
}

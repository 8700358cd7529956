package store

import "iter"

// ViewID and ViewHandle identify a view.
type (
	ViewID     string
	ViewHandle uint32
)

// A SavedView is a saved conversation filter. The state stores the filter as text. The proposing node
// validates it, so parsing need not be identical across nodes.
type SavedView struct {
	Handle   ViewHandle  `cbor:"1,keyasint"`
	ID       ViewID      `cbor:"2,keyasint"`
	Name     string      `cbor:"3,keyasint"`
	Owner    AgentHandle `cbor:"4,keyasint,omitempty"` // owner of a private view; 0: shared
	Team     TeamHandle  `cbor:"5,keyasint,omitempty"` // team of a shared view; 0: everyone
	Filter   string      `cbor:"6,keyasint,omitempty"`
	Sort     string      `cbor:"7,keyasint,omitempty"`
	Revision uint64      `cbor:"8,keyasint"`           // Seq of the last change
	Removed  bool        `cbor:"9,keyasint,omitempty"` // the row stays, so that records can name it
}

// SavedViews is the table of views.
type SavedViews struct {
	NamedTable[ViewID, ViewHandle, SavedView]
	byOwner Index[viewOwnerKey, SavedView]
}

// A viewOwnerKey is an index key that groups views by owner or team.
type viewOwnerKey struct {
	owner  AgentHandle
	team   TeamHandle
	handle ViewHandle
}

func newSavedViews() SavedViews {
	return SavedViews{
		newSoftDeleteTable(func(v *SavedView) (ViewID, ViewHandle) { return v.ID, v.Handle }, func(v *SavedView) bool { return v.Removed }),
		newIndex(viewOwnerKeys, func(v *SavedView) (viewOwnerKey, bool) { return viewOwnerKey{v.Owner, v.Team, v.Handle}, !v.Removed }),
	}
}

func (t SavedViews) clone() SavedViews {
	return SavedViews{cloneNamedTable(t.NamedTable), cloneIndex(t.byOwner)}
}

// Put stores row under its handle.
func (t SavedViews) Put(row SavedView) { t.byOwner.reindex(t.put(row.Handle, &row), &row) }

// OfOwner yields an owner's private views. If owner is 0, it yields the views shared with team or, if
// that is 0 too, with everyone.
func (t SavedViews) OfOwner(owner AgentHandle, team TeamHandle) iter.Seq[SavedView] {
	return func(yield func(SavedView) bool) {
		for key := range t.byOwner.From(viewOwnerKey{owner: owner, team: team}) {
			if key.owner != owner || key.team != team {
				return
			}
			if row, ok := t.Get(key.handle); ok && !yield(row) {
				return
			}
		}
	}
}

// IsUsableBy reports whether an agent can use a view: their own, one shared with everyone, or one
// shared with a team that they belong to or supervise. Admins can use every view, so that they
// can clean up.
func (v SavedView) IsUsableBy(s *State, by Agent) bool {
	if by.Role == RoleAdmin || v.Owner != 0 || v.Team == 0 {
		return by.Role == RoleAdmin || v.Owner == 0 || v.Owner == by.Handle
	}
	team, _ := s.Teams.Get(v.Team)
	_, member := s.Members.Lookup(v.Team, by.Handle)
	return member || SupervisesTeam(team, by)
}

// IsEditableBy reports whether an agent can save or delete a view: their own or, as a supervisor, a
// shared one.
func (v SavedView) IsEditableBy(s *State, by Agent) bool {
	if v.Owner != 0 {
		return v.Owner == by.Handle
	}
	team, _ := s.Teams.Get(v.Team)
	return SupervisesTeam(team, by)
}

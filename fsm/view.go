package fsm

import "github.com/rondohq/rondo/fsm/store"

// PutView creates or replaces a saved view. The view is private to `owner`, shared with `team`
// or, if neither is set, shared with everyone.
type PutView struct {
	// The id of the view.
	ID store.ViewID `json:"id" cbor:"1,keyasint"`
	// The display name, at most 200 characters.
	Name string `json:"name" cbor:"2,keyasint"`
	// The id of the agent whose private view this is. If omitted, the view is shared.
	Owner store.AgentID `json:"owner" cbor:"3,keyasint,omitempty"`
	// The id of the team that the view is shared with. If omitted, a shared view is visible to
	// everyone. Cannot be combined with `owner`.
	Team store.TeamID `json:"team" cbor:"4,keyasint,omitempty"`
	// The filter, as a query string for `GET /v1/conversations`, such as
	// `assignee=ann,bob&status=open`. It is stored with its parameters and values sorted. At most
	// 2000 characters.
	Filter string `json:"filter" cbor:"5,keyasint,omitempty"`
	// The sort order, as in the `sort` parameter of `GET /v1/conversations`.
	Sort string `json:"sort" cbor:"6,keyasint,omitempty"`

	// UsesDeadlines is set by the proposing node if the filter or the sort order refers to service
	// levels. It holds the view back until every node can evaluate it.
	UsesDeadlines bool `json:"-" cbor:"50,keyasint,omitempty" since:"7"`
}

// Validate implements Command.
func (c PutView) Validate() error {
	var check store.Validator
	check.CheckID("/id", string(c.ID))
	check.CheckName("/name", c.Name)
	if c.Owner != "" {
		check.CheckID("/owner", string(c.Owner))
	}
	if c.Team != "" {
		check.CheckID("/team", string(c.Team))
	}
	if c.Owner != "" && c.Team != "" {
		check.Add("/team", "ambiguous", "a view either has an owner or is shared with a team; omit owner or team")
	}
	check.CheckText("/filter", c.Filter, MaxFilterRunes)
	check.CheckText("/sort", c.Sort, store.MaxIDBytes)
	return check.Err()
}

func (c PutView) target(s *store.State) Target { return viewTarget(s, c.ID, true) }

func viewTarget(s *store.State, id store.ViewID, creates bool) Target {
	row, ok := s.Views.ByID(id)
	return Target{store.ResourceView.String(), string(id), ok, row.Revision, creates}
}

func (c PutView) isAllowed(tx *Tx, by store.Agent) bool {
	old, known := tx.Views.ByID(c.ID)
	owner, _ := tx.Agents.ByID(c.Owner)
	team, _ := tx.Teams.ByID(c.Team)
	next := store.SavedView{Owner: owner.Handle, Team: team.Handle}
	if c.Owner != "" && owner.Handle != by.Handle {
		return false
	}
	return (!known || old.IsEditableBy(tx.State, by)) && next.IsEditableBy(tx.State, by)
}

func (c PutView) apply(tx *Tx) (store.Result, error) {
	owner, hasOwner := tx.Agents.ByID(c.Owner)
	team, hasTeam := tx.Teams.ByID(c.Team)
	var check store.Validator
	if c.Owner != "" && !hasOwner {
		check.Add("/owner", "unknown_agent", "there is no agent %q; create it first", c.Owner)
	}
	if c.Team != "" && !hasTeam {
		check.Add("/team", "unknown_team", "there is no team %q; create it first", c.Team)
	}
	if err := check.ErrWithReason(store.UnknownReference); err != nil {
		return store.Result{}, err
	}
	old, known := tx.Views.ByID(c.ID)
	gone := store.SavedView{}
	if !known {
		gone, _ = tx.Views.ByIDIncludingRemoved(c.ID)
	}
	row := store.SavedView{Handle: old.Handle, ID: c.ID, Name: c.Name, Owner: owner.Handle, Team: team.Handle, Filter: c.Filter, Sort: c.Sort, Revision: old.Revision, Removed: false}
	if !known || old.Owner != row.Owner || old.Team != row.Team {
		n := 0
		for range tx.Views.OfOwner(row.Owner, row.Team) {
			n++
		}
		if n >= MaxViews {
			return store.Result{}, store.Reject(store.TooManyViews, "the limit of %d views %s has been reached; delete one first", n, c.describeOwner())
		}
	}

	if row.Handle = max(old.Handle, gone.Handle); row.Handle == 0 {
		row.Handle = store.ViewHandle(tx.NewSmallHandle())
	}
	if row != old {
		resource := store.ResourceRef{Kind: store.ResourceView, Handle: uint64(row.Handle)}
		if row.Owner != max(old.Owner, gone.Owner) {
			tx.Revisions.DeleteOfResource(resource) // do not expose the previous owner's private revisions
		}
		row.Revision = tx.Seq
		tx.Views.Put(row)
		tx.emit(store.Record{Event: store.ViewChanged, EventDetails: store.EventDetails{View: row.Handle}}, nil)
	}
	return store.Result{Created: !known, Subject: store.ResourceRef{Kind: store.ResourceView, Handle: uint64(row.Handle)}}, nil
}

func (c PutView) describeOwner() store.Message {
	switch {
	case c.Owner != "":
		return store.FormatMessage("owned by agent %s", c.Owner)
	case c.Team != "":
		return store.FormatMessage("shared with team %s", c.Team)
	default:
		return store.FormatMessage("shared with everyone")
	}
}

// DeleteView deletes a saved view. Its conversations are unaffected.
type DeleteView struct {
	// The id of the view.
	ID store.ViewID `json:"id" cbor:"1,keyasint"`
}

// Validate implements Command.
func (c DeleteView) Validate() error {
	var check store.Validator
	check.CheckID("/id", string(c.ID))
	return check.Err()
}

func (c DeleteView) target(s *store.State) Target { return viewTarget(s, c.ID, false) }

func (c DeleteView) isAllowed(tx *Tx, by store.Agent) bool {
	view, known := tx.Views.ByID(c.ID)
	return !known || view.IsEditableBy(tx.State, by)
}

func (c DeleteView) apply(tx *Tx) (store.Result, error) {
	view, ok := tx.Views.ByID(c.ID)
	if !ok {
		return store.Result{}, store.Reject(store.NotFound, "there is no view %q", c.ID)
	}
	tx.removeView(view)
	return store.Result{Subject: store.ResourceRef{Kind: store.ResourceView, Handle: uint64(view.Handle)}}, nil
}

// Limits on views.
const (
	MaxViews       = 200  // per agent, per team, and shared with everyone
	MaxFilterRunes = 2000 // characters in the filter text
)

// deleteAgentViews deletes the private views of a removed agent.
func (tx *Tx) deleteAgentViews(agent store.Agent) {
	var owned []store.SavedView
	for view := range tx.Views.OfOwner(agent.Handle, 0) {
		owned = append(owned, view)
	}
	for _, view := range owned {
		tx.removeView(view)
	}
}

func (tx *Tx) removeView(view store.SavedView) {
	view.Removed, view.Revision = true, tx.Seq
	tx.Views.Put(view)
	tx.emit(store.Record{Event: store.ViewRemoved, EventDetails: store.EventDetails{View: view.Handle}}, nil)
}

func viewsSharedWith(s *store.State, team store.TeamHandle) (list store.MessageList) {
	for view := range s.Views.OfOwner(0, team) {
		list = append(list, store.FormatMessage("the team of view %s", view.ID))
	}
	return list
}

package rest

import (
	"errors"
	"fmt"
	"iter"
	"reflect"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/render"
	"github.com/rondohq/rondo/httpapi/internal/strictjson"
	"github.com/rondohq/rondo/httpapi/omitted"
)

// A Resource describes a configurable resource, and provides its GET, list, PUT, PATCH and revision
// routes. R is the row type, V the view type, and P the command that creates or replaces it.
type Resource[ID ~string, H ~uint32 | ~uint64, R any, V Versioned, P fsm.Command] struct {
	Kind store.ResourceKind
	Rows func(*store.State) ResourceTable[ID, H, R]
	Key  func(R) (ID, H)
	View func(*store.State, R) V
	CommandInput[P]

	Computed    []string                                   // read-only fields of the view
	Visible     func(*Request, *store.State, R) bool       // whether the caller sees the row; nil: everyone does
	SetWarnings func(*V, []render.WarningView)             // adds warnings to the view; nil: it has none
	WarnOfPut   func(Applied, P) []render.WarningView      // returns warnings that need the command; may be nil
	WarnOfRow   func(*store.State, R) []render.WarningView // returns warnings that the written row itself shows; may be nil
	WarnOnRead  func(*store.State, R) []render.WarningView // returns the warnings of GET and of lists; may be nil
	Prepare     func(*API, *P) error                       // completes the command on this node; may be nil
	ViewPast    func(*store.State, R, store.Revision) V    // renders a revision; nil: use view

	// WarnOfRequest returns the warnings of a PUT or a PATCH that depend on its caller, or on the stated fields. It may be nil.
	WarnOfRequest func(*Request, Applied, P) []render.WarningView

	// WarnOfNodeSettings returns the warnings of a PUT or a PATCH that depend on this node's settings. It may be nil.
	WarnOfNodeSettings func(*API, Applied) []render.WarningView
}

// A ResourceTable holds the rows of one kind of resource.
type ResourceTable[ID, H, R any] interface {
	ByID(id ID) (R, bool)
	Get(handle H) (R, bool)
	AscendByID(id ID) iter.Seq[R]
	DescendByID(id ID) iter.Seq[R]
}

// Find returns the row with the given id, if the caller may see it.
func (n *Resource[ID, H, R, V, P]) Find(c *Request, v *store.State, id string) (R, bool) {
	row, ok := n.Rows(v).ByID(ID(id))
	return row, ok && (n.Visible == nil || n.Visible(c, v, row))
}

// GetAction returns the action that responds with one resource.
func (n *Resource[ID, H, R, V, P]) GetAction() Action {
	return ReadAction[V](func(a *API, c *Request) (Response, error) {
		v, err := a.ReadState(c)
		if err != nil {
			return Response{}, err
		}
		row, ok := n.Find(c, v, c.Path["id"])
		if !ok {
			return Response{}, missingResourceError(v, n.Kind, c.Path["id"])
		}
		return OKResponse(v, n.renderForRead(v, row))
	})
}

// missingResourceError marks the id of a deleted agent, team or inbox, so that a client does not restore it by accident.
func missingResourceError(v *store.State, kind store.ResourceKind, id string) error {
	err := NotFoundError(v, kind.String(), id)
	isRestorable := kind == store.ResourceAgent || kind == store.ResourceTeam || kind == store.ResourceInbox
	if p, ok := errors.AsType[*Problem](err); ok && isRestorable && fsm.IsolatedHandleOf(v, kind, id) != 0 {
		detail := fmt.Sprintf("the %s was deleted; PUT with this id restores the %[1]s", kind)
		if kind == store.ResourceAgent {
			detail += " if you set restore"
		}
		p.Body.Errors = []strictjson.FieldError{strictjson.QueryError("id", "deleted", detail)}
	}
	return err
}

func (n *Resource[ID, H, R, V, P]) renderForRead(v *store.State, row R) V {
	if n.WarnOnRead == nil {
		return n.View(v, row)
	}
	view := n.View(v, row)
	n.SetWarnings(&view, n.WarnOnRead(v, row))
	return view
}

// ListAction returns the action that lists the resources by id.
func (n *Resource[ID, H, R, V, P]) ListAction() Action {
	return ListAction[V](func(a *API, c *Request) (Response, error) {
		l, v, err := a.BeginList(c, 1)
		if err != nil {
			return Response{}, err
		}
		return n.ListWhere(c, v, l, nil)
	})
}

// ListWhere lists the rows that match keep, by ascending or descending id.
func (n *Resource[ID, H, R, V, P]) ListWhere(c *Request, v *store.State, l ListQuery, keep func(R) bool) (Response, error) {
	after := ID("")
	if l.After != nil {
		after = ID(l.After[0])
	}
	table := n.Rows(v)
	rows := table.DescendByID(after)
	if !l.Descending {
		if after != "" {
			after += "\x00" // the smallest id after it
		}
		rows = table.AscendByID(after)
	}
	if handles, areFew := c.Principal.Caller(v).FewVisibleHandles(v, n.Kind); areFew {
		rows = n.sortByID(table, handles, after, l.Descending)
	}
	return OKResponse(v, BuildPage(l.Limit, PageSource[R]{
		Rows: n.WithoutHidden(c, v, rows),
		Filter: func(row R) bool {
			return (n.Visible == nil || n.Visible(c, v, row)) && (keep == nil || keep(row))
		},
		Token: func(row R) PageToken {
			id, _ := n.Key(row)
			return l.Token(string(id))
		},
		View: n.ItemRenderer(v),
	}))
}

// ItemRenderer returns a function that renders a list row and reports how many other rows it read.
func (n *Resource[ID, H, R, V, P]) ItemRenderer(v *store.State) func(R) (body any, rowsRead int) {
	return func(row R) (any, int) {
		view := n.renderForRead(v, row)
		if rowCounter, ok := any(view).(interface{ RowsRead() int }); ok {
			return view, rowCounter.RowsRead()
		}
		return view, 0
	}
}

// RenderChanged renders the current state of a command's subject.
func (n *Resource[ID, H, R, V, P]) RenderChanged(d Applied) (V, error) {
	return n.renderChangedWithWarnings(d, nil)
}

// renderChangedWithWarnings is RenderChanged with further warnings.
func (n *Resource[ID, H, R, V, P]) renderChangedWithWarnings(d Applied, more []render.WarningView) (V, error) {
	row, ok := n.Rows(d.State).Get(H(d.Subject.Handle))
	if !ok {
		var none V
		return none, MissingSubjectError(d.Subject)
	}
	view := n.View(d.State, row)
	if n.SetWarnings != nil {
		id, _ := n.Key(row)
		known := append(warnOfRuleReferences(d, n.Kind, string(id)), more...)
		if n.WarnOfRow != nil {
			known = append(known, n.WarnOfRow(d.State, row)...)
		}
		n.SetWarnings(&view, render.ViewWarnings(d.Warnings, known...))
	}
	return view, nil
}

// PutAction returns the action that creates or replaces a resource.
func (n *Resource[ID, H, R, V, P]) PutAction() Action {
	return n.PutActionWith(n.Patchable().put)
}

func (n *Resource[ID, H, R, V, P]) write(a *API, c *Request, command P) (Response, error) {
	d, err := n.Propose(a, c, command)
	if err != nil {
		return Response{}, err
	}
	var more []render.WarningView
	if n.WarnOfPut != nil {
		more = n.WarnOfPut(d, command)
	}
	if n.WarnOfRequest != nil {
		more = append(more, n.WarnOfRequest(c, d, command)...)
	}
	if n.WarnOfNodeSettings != nil {
		more = append(more, n.WarnOfNodeSettings(a, d)...)
	}
	view, err := n.renderChangedWithWarnings(d, more)
	if err != nil {
		return Response{}, err
	}
	return d.Response(view), nil
}

// FillDefaults completes a command with omitted.SetDefaults.
func (n *Resource[ID, H, R, V, P]) FillDefaults(a *API, c *Request, command *P) error {
	if err := a.AwaitFirstLeaderContact(c); err != nil { // a default can depend on the feature level
		return err
	}
	v, release := a.Cluster.Borrow(0)
	defer release()
	_, exists := n.Rows(v).ByID(ID(c.Path["id"]))
	isNew := !exists || c.Precondition.Kind == fsm.MustNotExist
	omitted.SetDefaults(v, command, isNew && !c.actsAsPreviousRelease)
	return nil
}

// Propose completes a command with its defaults and Prepare, and proposes it.
func (n *Resource[ID, H, R, V, P]) Propose(a *API, c *Request, command P) (Applied, error) {
	if err := n.FillDefaults(a, c, &command); err != nil {
		return Applied{}, err
	}
	if n.Prepare != nil {
		if err := n.Prepare(a, &command); err != nil {
			return Applied{}, err
		}
	}
	return a.Propose(c, command)
}

// PatchAction returns the action that applies a merge patch to a resource.
func (n *Resource[ID, H, R, V, P]) PatchAction() Action { return BodyAction[P, V](n.Patchable().patch) }

// Patchable adapts the resource for PATCH.
func (n *Resource[ID, H, R, V, P]) Patchable() Patchable {
	return Patchable{
		Kind: n.Kind, Shape: n.Shape,
		view: func(v *store.State, id string) (Versioned, bool) {
			row, ok := n.Rows(v).ByID(ID(id))
			return n.View(v, row), ok
		},
		put: func(a *API, c *Request) (Response, error) {
			command, err := n.Decode(c)
			if err != nil {
				return Response{}, err
			}
			return n.write(a, c, command)
		},
		replay: func(a *API, c *Request) (Response, error) {
			var bare P
			reflect.ValueOf(&bare).Elem().Field(0).SetString(c.Path["id"])
			return n.write(a, c, bare)
		},
	}
}

// Revisable adapts the resource for the revision routes.
func (n *Resource[ID, H, R, V, P]) Revisable() revisable {
	return revisable{
		kind: n.Kind, omitFields: n.Computed,
		find: func(c *Request, v *store.State, id string) (uint64, bool) {
			row, ok := n.Find(c, v, id)
			_, handle := n.Key(row)
			return uint64(handle), ok
		},
		View: func(v *store.State, r store.Revision) (any, error) {
			row, err := store.DecodeRevisionRow[R](r)
			if err != nil {
				return nil, fmt.Errorf("render revision: %w", err)
			}
			if n.ViewPast != nil {
				return n.ViewPast(v, row, r), nil
			}
			return n.View(v, row), nil
		},
	}
}

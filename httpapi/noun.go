package httpapi

import (
	"fmt"
	"iter"
	"reflect"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// A resource describes a configurable resource, and provides its GET, list, PUT, PATCH and revision
// routes. R is the row type, V the view type, and P the command that creates or replaces it.
type resource[ID ~string, H ~uint32 | ~uint64, R any, V versioned, P fsm.Command] struct {
	kind store.Noun
	rows func(*store.State) resourceTable[ID, H, R]
	key  func(R) (ID, H)
	view func(*store.State, R) V
	commandInput[P]

	computed    []string                                // read-only fields of the view
	visible     func(*request, *store.State, R) bool    // whether the caller sees the row; nil: everyone does
	setWarnings func(*V, []warningView)                 // adds warnings to the view; nil: it has none
	warnOfNew   func(*store.State, P) []warningView     // warns that a new row will assign nothing; may be nil
	warnOfRow   func(*store.State, R) []warningView     // returns warnings that the written row itself shows; may be nil
	prepare     func(*api, *P) error                    // completes the command on this node; may be nil
	viewPast    func(*store.State, R, store.Revision) V // renders a revision; nil: use view
}

// A resourceTable holds the rows of a noun.
type resourceTable[ID, H, R any] interface {
	ByID(id ID) (R, bool)
	Get(handle H) (R, bool)
	FromID(id ID) iter.Seq[R]
	BackID(id ID) iter.Seq[R]
}

// find returns the row with the given id, if the caller may see it.
func (n *resource[ID, H, R, V, P]) find(c *request, v *store.State, id string) (R, bool) {
	row, ok := n.rows(v).ByID(ID(id))
	return row, ok && (n.visible == nil || n.visible(c, v, row))
}

func (n *resource[ID, H, R, V, P]) getAction() action {
	return readAction[V](func(a *api, c *request) (response, error) {
		v, err := a.readState(c)
		if err != nil {
			return response{}, err
		}
		row, ok := n.find(c, v, c.path["id"])
		if !ok {
			return response{}, notFoundError(v, n.kind.String(), c.path["id"])
		}
		return okResponse(v, n.view(v, row))
	})
}

func (n *resource[ID, H, R, V, P]) listAction() action {
	return listAction[V](func(a *api, c *request) (response, error) {
		l, v, err := beginList(a, c, 1)
		if err != nil {
			return response{}, err
		}
		return n.listWhere(c, v, l, nil)
	})
}

// listWhere lists the rows that match keep, by ascending or descending id.
func (n *resource[ID, H, R, V, P]) listWhere(c *request, v *store.State, l listQuery, keep func(R) bool) (response, error) {
	after := ID("")
	if l.after != nil {
		after = ID(l.after[0])
	}
	table := n.rows(v)
	rows := table.BackID(after)
	if !l.descending {
		if after != "" {
			after += "\x00" // the smallest id after it
		}
		rows = table.FromID(after)
	}
	return okResponse(v, buildPage(l.limit, pageSource[R]{
		rows: rows,
		keep: func(row R) bool {
			return (n.visible == nil || n.visible(c, v, row)) && (keep == nil || keep(row))
		},
		token: func(row R) pageToken {
			id, _ := n.key(row)
			return l.token(string(id))
		},
		view: n.itemRenderer(v),
	}))
}

// itemRenderer returns a function that renders a list row and reports how many other rows it read.
func (n *resource[ID, H, R, V, P]) itemRenderer(v *store.State) func(R) (body any, rowsRead int) {
	return func(row R) (any, int) {
		view := n.view(v, row)
		if far, ok := any(view).(interface{ rowsRead() int }); ok {
			return view, far.rowsRead()
		}
		return view, 0
	}
}

// renderChanged renders the current state of a command's subject.
func (n *resource[ID, H, R, V, P]) renderChanged(d applied) (V, error) {
	return n.renderChangedWithWarnings(d, nil)
}

// renderChangedWithWarnings is changed with further warnings.
func (n *resource[ID, H, R, V, P]) renderChangedWithWarnings(d applied, more []warningView) (V, error) {
	row, ok := n.rows(d.state).Get(H(d.Subject.Handle))
	if !ok {
		var none V
		return none, missingSubjectError(d.Subject)
	}
	view := n.view(d.state, row)
	if n.setWarnings != nil {
		id, _ := n.key(row)
		known := append(warnOfRuleReferences(d, n.kind, string(id)), more...)
		if n.warnOfRow != nil {
			known = append(known, n.warnOfRow(d.state, row)...)
		}
		n.setWarnings(&view, viewWarnings(d.Warnings, known...))
	}
	return view, nil
}

func (n *resource[ID, H, R, V, P]) putAction() action {
	return bodyAction[P, V](func(a *api, c *request) (response, error) {
		command, err := n.decode(c)
		if err != nil {
			return response{}, err
		}
		return n.write(a, c, command)
	})
}

func (n *resource[ID, H, R, V, P]) write(a *api, c *request, command P) (response, error) {
	d, err := n.propose(a, c, command)
	if err != nil {
		return response{}, err
	}
	var more []warningView
	if n.warnOfNew != nil && d.Created {
		more = n.warnOfNew(d.state, command)
	}
	view, err := n.renderChangedWithWarnings(d, more)
	if err != nil {
		return response{}, err
	}
	return d.response(view), nil
}

func (n *resource[ID, H, R, V, P]) propose(a *api, c *request, command P) (applied, error) {
	if n.prepare != nil {
		if err := n.prepare(a, &command); err != nil {
			return applied{}, err
		}
	}
	return a.propose(c, command)
}

func (n *resource[ID, H, R, V, P]) patchAction() action { return bodyAction[P, V](n.patchable().patch) }

func (n *resource[ID, H, R, V, P]) patchable() patchable {
	return patchable{
		kind: n.kind, shape: n.shape,
		view: func(v *store.State, id string) (versioned, bool) {
			row, ok := n.rows(v).ByID(ID(id))
			return n.view(v, row), ok
		},
		put: func(a *api, c *request) (response, error) {
			command, err := n.decode(c)
			if err != nil {
				return response{}, err
			}
			return n.write(a, c, command)
		},
		again: func(a *api, c *request) (response, error) {
			var bare P
			reflect.ValueOf(&bare).Elem().Field(0).SetString(c.path["id"])
			return n.write(a, c, bare)
		},
	}
}

// revisable adapts the noun for the revision routes.
func (n *resource[ID, H, R, V, P]) revisable() revisable {
	return revisable{
		kind: n.kind, drop: n.computed,
		find: func(c *request, v *store.State, id string) (uint64, bool) {
			row, ok := n.find(c, v, id)
			_, handle := n.key(row)
			return uint64(handle), ok
		},
		view: func(v *store.State, r store.Revision) (any, error) {
			row, err := store.RowOf[R](r)
			if err != nil {
				return nil, fmt.Errorf("render revision: %w", err)
			}
			if n.viewPast != nil {
				return n.viewPast(v, row, r), nil
			}
			return n.view(v, row), nil
		},
	}
}

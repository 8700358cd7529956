package httpapi

import (
	"fmt"
	"iter"
	"reflect"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// A noun describes a configurable resource, and provides its GET, list, PUT, PATCH and revision
// routes. R is the row type, V the view type, and P the command that creates or replaces it.
type noun[ID ~string, H ~uint32 | ~uint64, R any, V versioned, P fsm.Command] struct {
	kind store.Noun
	rows func(*store.State) table[ID, H, R]
	key  func(R) (ID, H)
	view func(*store.State, R) V
	input[P]

	computed []string                                // read-only fields of the view
	usable   func(*call, *store.State, R) bool       // whether the caller sees the row; nil: everyone does
	warn     func(*V, []warningView)                 // adds warnings to the view; nil: it has none
	idle     func(*store.State, P) []warningView     // warns that a new row will assign nothing; may be nil
	review   func(*store.State, R) []warningView     // returns warnings that the written row itself shows; may be nil
	prepare  func(*api, *P) error                    // completes the command on this node; may be nil
	viewPast func(*store.State, R, store.Revision) V // renders a revision; nil: use view
}

// A table holds the rows of a noun.
type table[ID, H, R any] interface {
	ByID(id ID) (R, bool)
	Get(handle H) (R, bool)
	FromID(id ID) iter.Seq[R]
	BackID(id ID) iter.Seq[R]
}

// find returns the row with the given id, if the caller may see it.
func (n *noun[ID, H, R, V, P]) find(c *call, v *store.State, id string) (R, bool) {
	row, ok := n.rows(v).ByID(ID(id))
	return row, ok && (n.usable == nil || n.usable(c, v, row))
}

func (n *noun[ID, H, R, V, P]) get() action {
	return shows[V](func(a *api, c *call) (answer, error) {
		v, err := a.view(c)
		if err != nil {
			return answer{}, err
		}
		row, ok := n.find(c, v, c.path["id"])
		if !ok {
			return answer{}, absent(v, n.kind.String(), c.path["id"])
		}
		return show(v, n.view(v, row))
	})
}

func (n *noun[ID, H, R, V, P]) list() action {
	return lists[V](func(a *api, c *call) (answer, error) {
		l, v, err := listed(a, c, 1)
		if err != nil {
			return answer{}, err
		}
		return n.listWhere(c, v, l, nil)
	})
}

// listWhere lists the rows that match keep, by ascending or descending id.
func (n *noun[ID, H, R, V, P]) listWhere(c *call, v *store.State, l listQuery, keep func(R) bool) (answer, error) {
	after := ID("")
	if l.after != nil {
		after = ID(l.after[0])
	}
	table := n.rows(v)
	rows := table.BackID(after)
	if !l.falling {
		if after != "" {
			after += "\x00" // the smallest id after it
		}
		rows = table.FromID(after)
	}
	return show(v, page(l.limit, rowsOf[R]{
		rows: rows,
		keep: func(row R) bool {
			return (n.usable == nil || n.usable(c, v, row)) && (keep == nil || keep(row))
		},
		token: func(row R) pageToken {
			id, _ := n.key(row)
			return l.token(string(id))
		},
		view: n.item(v),
	}))
}

// item returns a function that renders a list row and reports how many other rows it read.
func (n *noun[ID, H, R, V, P]) item(v *store.State) func(R) (body any, looked int) {
	return func(row R) (any, int) {
		view := n.view(v, row)
		if far, ok := any(view).(interface{ looked() int }); ok {
			return view, far.looked()
		}
		return view, 0
	}
}

// changed renders the current state of a command's subject.
func (n *noun[ID, H, R, V, P]) changed(d done) (V, error) { return n.changedWith(d, nil) }

// changedWith is changed with further warnings.
func (n *noun[ID, H, R, V, P]) changedWith(d done, more []warningView) (V, error) {
	row, ok := n.rows(d.view).Get(H(d.Subject.Handle))
	if !ok {
		var none V
		return none, errLost(d.Subject)
	}
	view := n.view(d.view, row)
	if n.warn != nil {
		id, _ := n.key(row)
		known := append(namedByRules(d, n.kind, string(id)), more...)
		if n.review != nil {
			known = append(known, n.review(d.view, row)...)
		}
		n.warn(&view, viewWarnings(d.Warnings, known...))
	}
	return view, nil
}

func (n *noun[ID, H, R, V, P]) put() action {
	return takes[P, V](func(a *api, c *call) (answer, error) {
		command, err := n.read(c)
		if err != nil {
			return answer{}, err
		}
		return n.write(a, c, command)
	})
}

func (n *noun[ID, H, R, V, P]) write(a *api, c *call, command P) (answer, error) {
	d, err := n.propose(a, c, command)
	if err != nil {
		return answer{}, err
	}
	var more []warningView
	if n.idle != nil && d.Created {
		more = n.idle(d.view, command)
	}
	view, err := n.changedWith(d, more)
	if err != nil {
		return answer{}, err
	}
	return d.answer(view), nil
}

func (n *noun[ID, H, R, V, P]) propose(a *api, c *call, command P) (done, error) {
	if n.prepare != nil {
		if err := n.prepare(a, &command); err != nil {
			return done{}, err
		}
	}
	return a.propose(c, command)
}

func (n *noun[ID, H, R, V, P]) patch() action { return takes[P, V](n.patchable().patch) }

func (n *noun[ID, H, R, V, P]) patchable() patchable {
	return patchable{
		noun: n.kind, of: n.shape,
		view: func(v *store.State, id string) (versioned, bool) {
			row, ok := n.rows(v).ByID(ID(id))
			return n.view(v, row), ok
		},
		put: func(a *api, c *call) (answer, error) {
			command, err := n.read(c)
			if err != nil {
				return answer{}, err
			}
			return n.write(a, c, command)
		},
		again: func(a *api, c *call) (answer, error) {
			var bare P
			reflect.ValueOf(&bare).Elem().Field(0).SetString(c.path["id"])
			return n.write(a, c, bare)
		},
	}
}

// revisable adapts the noun for the revision routes.
func (n *noun[ID, H, R, V, P]) revisable() revisable {
	return revisable{
		noun: n.kind, drop: n.computed,
		find: func(c *call, v *store.State, id string) (uint64, bool) {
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

package httpapi

import "github.com/rondohq/rondo/fsm/store"

var rotationsRoutes = []route{
	{reads, "GET", "/v1/rotations", "teams.read", listing(), lists[rotationView](listRotations), doc{
		id: "listRotations", summary: "List rotations", tag: "teams",
		about: "Returns the rotation of every team, sorted by team id.",
		call:  "/v1/rotations",
	}},
}

// listRotations returns getRotation's view for every team, so that an overview needs one
// request.
func listRotations(a *api, c *call) (answer, error) {
	l, v, err := listed(a, c, 1)
	if err != nil {
		return answer{}, err
	}
	after := store.TeamID("")
	if l.after != nil {
		after = store.TeamID(l.after[0])
	}
	rows := v.Teams.BackID(after)
	if !l.falling {
		if after != "" {
			after += "\x00" // the smallest id after it
		}
		rows = v.Teams.FromID(after)
	}
	return show(v, page(l.limit, rowsOf[store.Team]{
		rows:  rows,
		token: func(row store.Team) pageToken { return l.token(string(row.ID)) },
		view: func(row store.Team) (any, int) {
			view := viewRotation(v, row, 0)
			return view, len(view.Members)
		},
	}))
}

package httpapi

import "github.com/rondohq/rondo/fsm/store"

var rotationsRoutes = []route{
	{kindRead, "GET", "/v1/rotations", "teams.read", listParameters(), listAction[rotationView](listRotations), routeDoc{
		id: "listRotations", summary: "List rotations", tag: "teams",
		description: "Returns the rotation of every team, sorted by team id.",
		examplePath: "/v1/rotations",
	}},
}

// listRotations returns getRotation's view for every team, so that an overview needs one
// request.
func listRotations(a *api, c *request) (response, error) {
	l, v, err := beginList(a, c, 1)
	if err != nil {
		return response{}, err
	}
	after := store.TeamID("")
	if l.after != nil {
		after = store.TeamID(l.after[0])
	}
	rows := v.Teams.BackID(after)
	if !l.descending {
		if after != "" {
			after += "\x00" // the smallest id after it
		}
		rows = v.Teams.FromID(after)
	}
	return okResponse(v, buildPage(l.limit, pageSource[store.Team]{
		rows:  rows,
		token: func(row store.Team) pageToken { return l.token(string(row.ID)) },
		view: func(row store.Team) (any, int) {
			view := viewRotation(v, row, 0)
			return view, len(view.Members)
		},
	}))
}

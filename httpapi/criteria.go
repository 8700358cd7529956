package httpapi

import (
	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

var criteriaRoutes = []route{
	{kindRead, "GET", "/v1/criteria", "rules.read", nil, readAction[criteriaView](getCriteria), routeDoc{
		id: "getCriteria", summary: "Get the qualification criteria", tag: "rules",
		examplePath: "/v1/criteria",
	}},
	{kindWrite, "PUT", "/v1/criteria", "rules.write", nil, commandAction[fsm.PutCriteria](renderCriteria), routeDoc{
		id: "putCriteria", summary: "Set the qualification criteria", tag: "rules", statuses: okOrCreated,
		description: "The criteria apply from now on. A contact that already meets them is qualified the next time it changes.",
		rejections:  []store.Reason{store.NotPermitted},
		examplePath: "/v1/criteria", exampleBody: `{"qualified":{"field":"contact.tags","op":"has","value":"lead"}}`,
	}},
}

// A criteriaView is the criteria for qualifying a contact.
type criteriaView struct {
	Qualified *store.Condition `json:"qualified"` // The condition that a contact must meet; null if contacts are only qualified manually.
	Revision  uint64           `json:"revision"`  // Increases with every change to this resource.
}

func (v criteriaView) revisionNumber() uint64 { return v.Revision }

func viewCriteria(v *store.State) criteriaView {
	return criteriaView{v.Settings.Criteria.Qualified, v.Settings.Criteria.Revision}
}

func getCriteria(a *api, c *request) (response, error) {
	v, err := a.readState(c)
	if err != nil {
		return response{}, err
	}
	return okResponse(v, viewCriteria(v))
}

func renderCriteria(d applied) (criteriaView, error) { return viewCriteria(d.state), nil }

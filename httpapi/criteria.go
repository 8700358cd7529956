package httpapi

import (
	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

var criteriaRoutes = []route{
	{reads, "GET", "/v1/criteria", "rules.read", nil, shows[criteriaView](getCriteria), doc{
		id: "getCriteria", summary: "Get the qualification criteria", tag: "rules",
		call: "/v1/criteria",
	}},
	{writes, "PUT", "/v1/criteria", "rules.write", nil, does[fsm.PutCriteria](changedCriteria), doc{
		id: "putCriteria", summary: "Set the qualification criteria", tag: "rules", answers: okOrCreated,
		about:    "The criteria apply from now on. A contact that already meets them is qualified the next time it changes.",
		refusals: []store.Reason{store.NotPermitted},
		call:     "/v1/criteria", sent: `{"qualified":{"field":"contact.tags","op":"has","value":"lead"}}`,
	}},
}

// A criteriaView is the criteria for qualifying a contact.
type criteriaView struct {
	Qualified *store.Condition `json:"qualified"` // The condition that a contact must meet; null if contacts are only qualified manually.
	Revision  uint64           `json:"revision"`  // Increases with every change to this resource.
}

func (v criteriaView) version() uint64 { return v.Revision }

func viewCriteria(v *store.State) criteriaView {
	return criteriaView{v.Settings.Criteria.Qualified, v.Settings.Criteria.Revision}
}

func getCriteria(a *api, c *call) (answer, error) {
	v, err := a.view(c)
	if err != nil {
		return answer{}, err
	}
	return show(v, viewCriteria(v))
}

func changedCriteria(d done) (criteriaView, error) { return viewCriteria(d.view), nil }

package contacts

import (
	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/input/hours"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/render"
	"github.com/rondohq/rondo/httpapi/internal/rest"
)

var criteriaRoutes = []rest.Route{
	{Kind: rest.KindRead, Method: "GET", Path: "/v1/criteria", Permission: "rules.read", Action: rest.ReadAction[criteriaView](getCriteria), RouteDoc: rest.RouteDoc{
		ID: "getCriteria", Summary: "Get the qualification criteria", Tag: "rules",
		ExamplePath: "/v1/criteria",
	}},
	{Kind: rest.KindWrite, Method: "PUT", Path: "/v1/criteria", Permission: "rules.write", Action: rest.CommandAction[fsm.PutCriteria](renderCriteria), RouteDoc: rest.RouteDoc{
		ID: "putCriteria", Summary: "Set the qualification criteria", Tag: "rules", Statuses: rest.OKOrCreated,
		Description: "The criteria apply from now on. A contact that already meets them is qualified the next time it changes.",
		Rejections:  []store.RejectionReason{store.NotPermitted},
		ExamplePath: "/v1/criteria", ExampleBody: `{"qualified":{"field":"contact.tags","op":"has","value":"lead"}}`,
	}},
}

// A criteriaView is the criteria for qualifying a contact.
type criteriaView struct {
	Qualified *store.Condition `json:"qualified"` // The condition that a contact must meet; null if contacts are only qualified manually.
	Revision  uint64           `json:"revision"`  // Increases with every change to this resource.
}

func (v criteriaView) RevisionNumber() uint64 { return v.Revision }

func viewCriteria(v *store.State) criteriaView {
	return criteriaView{v.Settings.Criteria.Qualified, v.Settings.Criteria.Revision}
}

func getCriteria(a *rest.API, c *rest.Request) (rest.Response, error) {
	v, err := a.ReadState(c)
	if err != nil {
		return rest.Response{}, err
	}
	return rest.OKResponse(v, viewCriteria(v))
}

func renderCriteria(d rest.Applied) (criteriaView, error) { return viewCriteria(d.State), nil }

var numberingRoutes = []rest.Route{
	{Kind: rest.KindRead, Method: "GET", Path: "/v1/numbering", Permission: "inboxes.read", Query: []string{"zone"},
		Action: rest.ReadAction[numberingView](getNumbering), RouteDoc: rest.RouteDoc{
			ID: "getNumbering", Summary: "Get the default phone region", Tag: "contacts",
			Parameters: map[string]rest.ParameterDoc{
				"zone": {Description: "A time zone, such as `Europe/Berlin`, for `suggested_region`.", Schema: ""},
			},
			ExamplePath: "/v1/numbering",
		}},
	{Kind: rest.KindWrite, Method: "PUT", Path: "/v1/numbering", Permission: "inboxes.write", Action: rest.BodyAction[fsm.PutNumbering, numberingView](putNumbering), RouteDoc: rest.RouteDoc{
		ID: "putNumbering", Summary: "Set the default phone region", Tag: "contacts", Statuses: rest.OKOrCreated,
		Description: "Sets the country for phone numbers without a country code. An inbox can override it with its own " +
			"`phone_region`. The leader normalises existing contacts again in the background, which takes a while for " +
			"millions of contacts.",
		Rejections:  []store.RejectionReason{store.NotPermitted, store.UpgradeUnfinished},
		ExamplePath: "/v1/numbering", ExampleBody: `{"phone_region":"DE"}`,
	}},
}

// A numberingView is the settings for parsing phone numbers.
type numberingView struct {
	// The country for phone numbers without a country code; null leaves such numbers as written.
	PhoneRegion *string `json:"phone_region"`
	Revision    uint64  `json:"revision"` // Increases with every change to this resource.

	// The country that the parameter `zone` names, for a setup to store. Omitted if it names none, or if the region has ever been set.
	SuggestedRegion string `json:"suggested_region,omitempty"`
}

func (v numberingView) RevisionNumber() uint64 { return v.Revision }

func viewNumbering(v *store.State) numberingView {
	return numberingView{PhoneRegion: render.OrNull(v.Settings.Numbering.Region), Revision: v.Settings.Numbering.Revision}
}

func getNumbering(a *rest.API, c *rest.Request) (rest.Response, error) {
	v, err := a.ReadState(c)
	if err != nil {
		return rest.Response{}, err
	}
	view := viewNumbering(v)
	region := hours.CountryOfZone(c.Query["zone"])
	if view.Revision == 0 && rest.ValidatePhoneRegion(region) == nil {
		view.SuggestedRegion = region
	}
	return rest.OKResponse(v, view)
}

var numberingInput = rest.NewCommandInput[fsm.PutNumbering]()

func putNumbering(a *rest.API, c *rest.Request) (rest.Response, error) {
	command, err := numberingInput.Decode(c)
	if err != nil {
		return rest.Response{}, err
	}
	if err := rest.ValidatePhoneRegion(command.Region); err != nil {
		return rest.Response{}, err
	}
	return rest.ProposeAndRender(a, c, command, func(d rest.Applied) (numberingView, error) { return viewNumbering(d.State), nil })
}

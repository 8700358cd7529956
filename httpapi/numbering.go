package httpapi

import (
	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

var numberingRoutes = []route{
	{kindRead, "GET", "/v1/numbering", "inboxes.read", nil, readAction[numberingView](getNumbering), routeDoc{
		id: "getNumbering", summary: "Get the default phone region", tag: "contacts",
		examplePath: "/v1/numbering",
	}},
	{kindWrite, "PUT", "/v1/numbering", "inboxes.write", nil, bodyAction[fsm.PutNumbering, numberingView](putNumbering), routeDoc{
		id: "putNumbering", summary: "Set the default phone region", tag: "contacts", statuses: okOrCreated,
		description: "Sets the country for phone numbers without a country code. An inbox can override it with its own " +
			"`phone_region`. The leader normalises existing contacts again in the background, which takes a while for " +
			"millions of contacts.",
		rejections:  []store.Reason{store.NotPermitted, store.UpgradeUnfinished},
		examplePath: "/v1/numbering", exampleBody: `{"phone_region":"DE"}`,
	}},
}

// A numberingView is the settings for parsing phone numbers.
type numberingView struct {
	// The country for phone numbers without a country code; null leaves such numbers as written.
	PhoneRegion *string `json:"phone_region"`
	Revision    uint64  `json:"revision"` // Increases with every change to this resource.
}

func (v numberingView) revisionNumber() uint64 { return v.Revision }

func viewNumbering(v *store.State) numberingView {
	return numberingView{orNull(v.Settings.Numbering.Region), v.Settings.Numbering.Revision}
}

func getNumbering(a *api, c *request) (response, error) {
	v, err := a.readState(c)
	if err != nil {
		return response{}, err
	}
	return okResponse(v, viewNumbering(v))
}

var numberingInput = newCommandInput[fsm.PutNumbering]()

func putNumbering(a *api, c *request) (response, error) {
	command, err := numberingInput.decode(c)
	if err != nil {
		return response{}, err
	}
	if err := validatePhoneRegion(command.Region); err != nil {
		return response{}, err
	}
	return proposeAndRender(a, c, command, func(d applied) (numberingView, error) { return viewNumbering(d.state), nil })
}

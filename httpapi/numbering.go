package httpapi

import (
	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

var numberingRoutes = []route{
	{reads, "GET", "/v1/numbering", "inboxes.read", nil, shows[numberingView](getNumbering), doc{
		id: "getNumbering", summary: "Get the default phone region", tag: "contacts",
		call: "/v1/numbering",
	}},
	{writes, "PUT", "/v1/numbering", "inboxes.write", nil, takes[fsm.PutNumbering, numberingView](putNumbering), doc{
		id: "putNumbering", summary: "Set the default phone region", tag: "contacts", answers: okOrCreated,
		about: "Sets the country for phone numbers without a country code. An inbox can override it with its own " +
			"`phone_region`. The leader normalises existing contacts again in the background, which takes a while for " +
			"millions of contacts.",
		refusals: []store.Reason{store.NotPermitted, store.UpgradeUnfinished},
		call:     "/v1/numbering", sent: `{"phone_region":"DE"}`,
	}},
}

// A numberingView is the settings for parsing phone numbers.
type numberingView struct {
	// The country for phone numbers without a country code; null leaves such numbers as written.
	PhoneRegion *string `json:"phone_region"`
	Revision    uint64  `json:"revision"` // Increases with every change to this resource.
}

func (v numberingView) version() uint64 { return v.Revision }

func viewNumbering(v *store.State) numberingView {
	return numberingView{orNull(v.Settings.Numbering.Region), v.Settings.Numbering.Revision}
}

func getNumbering(a *api, c *call) (answer, error) {
	v, err := a.view(c)
	if err != nil {
		return answer{}, err
	}
	return show(v, viewNumbering(v))
}

var numberingInput = inputOf[fsm.PutNumbering]()

func putNumbering(a *api, c *call) (answer, error) {
	command, err := numberingInput.read(c)
	if err != nil {
		return answer{}, err
	}
	if err := unknownRegion(command.Region); err != nil {
		return answer{}, err
	}
	return carryOut(a, c, command, func(d done) (numberingView, error) { return viewNumbering(d.view), nil })
}

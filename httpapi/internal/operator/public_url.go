package operator

import (
	"cmp"
	"errors"
	"net/netip"
	"net/url"
	"regexp"
	"strconv"
	"strings"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/render"
	"github.com/rondohq/rondo/httpapi/internal/rest"
	"github.com/rondohq/rondo/httpapi/internal/strictjson"
)

var publicURLRoutes = []rest.Route{
	{
		Kind: rest.KindRead, Method: "GET", Path: "/v1/cluster/url", Permission: "self.read",
		Action:   rest.ReadAction[publicURLView](getPublicURL),
		RouteDoc: rest.RouteDoc{ID: "getPublicUrl", Summary: "Get the public URL", Tag: "cluster", ExamplePath: "/v1/cluster/url"},
	},
	{
		Kind: rest.KindWrite, Method: "PUT", Path: "/v1/cluster/url", Permission: "access.write",
		Action: rest.BodyAction[fsm.PutPublicURL, publicURLView](putPublicURL),
		RouteDoc: rest.RouteDoc{
			ID: "putPublicUrl", Summary: "Set the public URL", Tag: "cluster", Statuses: rest.OKOrCreated,
			Description: "The URL is the default for invitations, forms, connectors' webhook URLs, notifications and single sign-on. " +
				"The host of the former URL becomes one of at most 10 previous names.",
			Rejections:  []store.RejectionReason{store.LimitReached, store.NotPermitted, store.UpgradeUnfinished},
			ExamplePath: "/v1/cluster/url", ExampleBody: `{"url":"https://rondo.example.com"}`,
		},
	},
	{
		Kind: rest.KindWrite, Method: "DELETE", Path: "/v1/cluster/url/previous-names/{id}", Permission: "access.write",
		Action: rest.BodyAction[fsm.RetirePreviousName, publicURLView](retirePreviousName),
		RouteDoc: rest.RouteDoc{
			ID: "retirePreviousName", Summary: "Retire a previous name", Tag: "cluster",
			Description: "The nodes delete the name's ACME certificate, so forms and links that still use the name stop working.",
			Parameters:  map[string]rest.ParameterDoc{"path id": {Description: "The host name."}},
			Rejections:  []store.RejectionReason{store.NotPermitted, store.UpgradeUnfinished},
		},
	},
}

// A publicURLView is the URL at which people and providers reach the cluster.
type publicURLView struct {
	URL      *string `json:"url"`      // The URL, without a trailing slash; null if it is not set.
	Revision uint64  `json:"revision"` // Increases with every change to this resource.

	// The hosts of earlier URLs, which the nodes serve until you retire them. Omitted if there are none.
	PreviousNames []previousNameView `json:"previous_names,omitempty"`
}

// A previousNameView is the host of an earlier public URL.
type previousNameView struct {
	Name string `json:"name"` // The host name.
	// When a form or another delivery last arrived under the name, to within an hour; null if none has since the rename.
	LastDeliveryAt render.Timestamp `json:"last_delivery_at"`
}

func (v publicURLView) RevisionNumber() uint64 { return v.Revision }

func viewPublicURL(v *store.State) publicURLView {
	view := publicURLView{URL: render.OrNull(v.Settings.Public.URL), Revision: v.Settings.Public.Revision}
	for _, previous := range v.PublicSite().PreviousNames {
		view.PreviousNames = append(view.PreviousNames, previousNameView{previous.Name, render.FormatTimestamp(previous.DeliveredMs)})
	}
	return view
}

func getPublicURL(a *rest.API, c *rest.Request) (rest.Response, error) {
	v, err := a.ReadState(c)
	if err != nil {
		return rest.Response{}, err
	}
	return rest.OKResponse(v, viewPublicURL(v))
}

var putPublicURLInput = rest.NewCommandInput[fsm.PutPublicURL]()

func putPublicURL(a *rest.API, c *rest.Request) (rest.Response, error) {
	command, err := putPublicURLInput.Decode(c)
	if err != nil {
		return rest.Response{}, err
	}
	if command.URL != "" {
		parsed, err := ParsePublicURL(command.URL)
		if err != nil {
			return rest.Response{}, rest.ValidationProblem(strictjson.BodyError("/url", "url", err.Error()))
		}
		command.URL = parsed.String()
	}
	c.AuditDetail = command.URL
	return rest.ProposeAndRender(a, c, command, func(d rest.Applied) (publicURLView, error) { return viewPublicURL(d.State), nil })
}

var retirePreviousNameInput = rest.NewCommandInput[fsm.RetirePreviousName]()

func retirePreviousName(a *rest.API, c *rest.Request) (rest.Response, error) {
	command, err := retirePreviousNameInput.Decode(c)
	if err != nil {
		return rest.Response{}, err
	}
	return rest.ProposeAndRender(a, c, command, func(d rest.Applied) (publicURLView, error) { return viewPublicURL(d.State), nil })
}

var hostNamePattern = regexp.MustCompile(`^[\w-]+(\.[\w-]+)*$`)

// ParsePublicURL validates a public URL, and returns its canonical form.
func ParsePublicURL(text string) (*url.URL, error) {
	u, err := url.Parse(strings.TrimRight(text, "/"))
	if err != nil || u.Host == "" || u.User != nil || strings.ContainsAny(text, "?# ") {
		return nil, errors.New("use a URL such as https://rondo.example.com, without a user name, query or fragment")
	}
	u.Host = strings.ToLower(u.Host)
	ip, _ := netip.ParseAddr(u.Hostname()) // invalid for a name
	port, errPort := strconv.ParseUint(cmp.Or(u.Port(), "443"), 10, 16)
	switch isLocal := ip.IsLoopback() || u.Hostname() == "localhost"; {
	case !ip.IsValid() && !hostNamePattern.MatchString(u.Hostname()):
		return nil, errors.New("use a host name of letters, digits, hyphens and dots; write an international name in its xn-- form")
	case errPort != nil || port == 0:
		return nil, errors.New("use a port from 1 to 65535")
	case u.Scheme == "https":
		u.Host = strings.TrimSuffix(u.Host, ":443")
	case u.Scheme != "http" || !isLocal:
		return nil, errors.New("use https://, because people send their passwords to this URL")
	}
	return u, nil
}

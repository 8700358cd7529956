package httpapi

import (
	"net/http"
	"strings"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/auth/openid"
	"github.com/rondohq/rondo/httpapi/connectors/ingest"
)

// Sources of a connector's public webhook URL.
const (
	addressOfSetting = "setting"
	addressOfSignIn  = "sign_in"
	addressOfNode    = "node"
)

// publicAddress returns the webhook URL to enter at the provider, and its source. setting is the
// URL in the connector's settings, if any.
func publicAddress(a *api, id store.ConnectorID, setting string, r *http.Request) (address, from string) {
	if setting != "" {
		return setting, addressOfSetting
	}
	if a.authState.company != nil {
		if site, found := strings.CutSuffix(a.authState.company.RedirectURL, openid.CallbackPath); found {
			return site + deliveriesOf(id), addressOfSignIn
		}
	}
	scheme := "http://"
	if visitOf(r).encrypted {
		scheme = "https://"
	}
	return scheme + r.Host + prefixOf(r) + deliveriesOf(id), addressOfNode
}

// deliveriesOf returns a connector's webhook path.
func deliveriesOf(id store.ConnectorID) string {
	return strings.Replace(deliveriesPath, "{id}", string(id), 1)
}

// addressed wraps an action so that connectors in its response carry their public webhook URL.
func addressed(act action) action {
	handle := act.handle
	act.handle = func(a *api, c *call) (answer, error) {
		got, err := handle(a, c)
		switch body := got.body.(type) {
		case connectorView:
			got.body = body.addressed(a, c)
		case listView:
			for i, item := range body.Items {
				if one, ok := item.(connectorView); ok {
					body.Items[i] = one.addressed(a, c)
				}
			}
		}
		return got, err
	}
	return act
}

func (v connectorView) addressed(a *api, c *call) connectorView {
	v.Address, v.AddressFrom = publicAddress(a, v.ID, v.Settings[ingest.AddressSetting], c.request)
	if v.Polling != nil {
		v.Address = ""
	}
	return v
}

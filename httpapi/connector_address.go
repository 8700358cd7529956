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
	addressFromSetting = "setting"
	addressFromSignIn  = "sign_in"
	addressFromNode    = "node"
)

// publicWebhookURL returns the webhook URL to enter at the provider, and its source. setting is the
// URL in the connector's settings, if any.
func publicWebhookURL(a *api, id store.ConnectorID, setting string, r *http.Request) (address, from string) {
	if setting != "" {
		return setting, addressFromSetting
	}
	if a.auth.sso != nil {
		if site, found := strings.CutSuffix(a.auth.sso.RedirectURL, openid.CallbackPath); found {
			return site + connectorWebhookPath(id), addressFromSignIn
		}
	}
	scheme := "http://"
	if newConnectionInfo(r).encrypted {
		scheme = "https://"
	}
	return scheme + r.Host + pathPrefix(r) + connectorWebhookPath(id), addressFromNode
}

// connectorWebhookPath returns a connector's webhook path.
func connectorWebhookPath(id store.ConnectorID) string {
	return strings.Replace(deliveriesPath, "{id}", string(id), 1)
}

// withWebhookURLs wraps an action so that connectors in its response carry their public webhook URL.
func withWebhookURLs(act action) action {
	handle := act.handler
	act.handler = func(a *api, c *request) (response, error) {
		got, err := handle(a, c)
		switch body := got.body.(type) {
		case connectorView:
			got.body = body.withWebhookURL(a, c)
		case listView:
			for i, item := range body.Items {
				if one, ok := item.(connectorView); ok {
					body.Items[i] = one.withWebhookURL(a, c)
				}
			}
		}
		return got, err
	}
	return act
}

func (v connectorView) withWebhookURL(a *api, c *request) connectorView {
	v.Address, v.AddressFrom = publicWebhookURL(a, v.ID, v.Settings[ingest.AddressSetting], c.httpRequest)
	if v.Polling != nil {
		v.Address = ""
	}
	return v
}

package integrations

import (
	"net/http"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors/ingest"
	"github.com/rondohq/rondo/httpapi/internal/rest"
)

// WebhookURL returns the connector's webhook URL. If none is configured, others lists the
// URLs the provider may have called, based on proxy headers. Some providers sign the URL. The
// headers need not be trusted, because the signature is still verified.
func WebhookURL(a *rest.API, c store.Connector, r *http.Request) (address string, others []string) {
	address, from := publicWebhookURL(a, c.ID, c.Setting(ingest.AddressSetting), r)
	if from == AddressFromSetting {
		return address, nil
	}
	for _, host := range rest.RequestedHosts(r) {
		for _, scheme := range []string{"https://", "http://"} {
			others = append(others, scheme+host+rest.PathPrefix(r)+r.URL.EscapedPath())
		}
	}
	return address, others
}

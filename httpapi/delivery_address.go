package httpapi

import (
	"net"
	"net/http"
	"strings"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors/ingest"
)

// deliveryAddress returns the connector's webhook URL. If none is configured, others lists the
// URLs the provider may have called, based on proxy headers. Some providers sign the URL. The
// headers need not be trusted, because the signature is still verified.
func deliveryAddress(a *api, c store.Connector, r *http.Request) (address string, others []string) {
	address, from := publicWebhookURL(a, c.ID, c.Setting(ingest.AddressSetting), r)
	if from == addressFromSetting {
		return address, nil
	}
	for _, host := range requestedHosts(r) {
		for _, scheme := range []string{"https://", "http://"} {
			others = append(others, scheme+host+pathPrefix(r)+r.URL.EscapedPath())
		}
	}
	return address, others
}

// requestedHosts returns the hosts and ports that the client may have requested.
func requestedHosts(r *http.Request) []string {
	first := func(header string) string {
		value, _, _ := strings.Cut(r.Header.Get(header), ",")
		return strings.TrimSpace(value)
	}
	hosts := []string{r.Host}
	if name := first("X-Forwarded-Host"); name != "" {
		hosts = append(hosts, name)
	}
	if port := first("X-Forwarded-Port"); port != "" {
		host := hosts[len(hosts)-1]
		name, _, err := net.SplitHostPort(host)
		if err != nil {
			name = strings.Trim(host, "[]")
		}
		hosts = append(hosts, net.JoinHostPort(name, port))
	}
	return hosts
}

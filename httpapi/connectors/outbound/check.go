package outbound

import (
	"context"
	"net/http"
	"net/url"
	"time"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors/provider"
)

// CheckNotifier signs in and asks whether the provider knows an email address, but sends no message. For SMTP, the address
// may be empty.
func (n Transport) CheckNotifier(ctx context.Context, c store.Connector, address string) *provider.Failure {
	return n.newNotifier(c, time.Now).check(ctx, address)
}

func (s *slackNotifier) check(ctx context.Context, address string) *provider.Failure {
	_, f := s.callAPI(ctx, providerRequest{method: http.MethodGet, url: "users.lookupByEmail?" + url.Values{"email": {address}}.Encode()})
	return f
}

func (m *smtpNotifier) check(ctx context.Context, address string) *provider.Failure {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel() // also closes the connection
	client, _, f := m.beginMail(ctx)
	if f != nil {
		return f
	}
	if address != "" {
		if err := client.Rcpt(address); err != nil {
			f = smtpFailure(err, provider.SMTPMessage)
		}
	}
	_ = client.Quit() // the result is known
	return f
}

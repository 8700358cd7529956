package helpdesk

import (
	"context"
	"errors"
	"net/http"

	"github.com/rondohq/rondo/httpapi/connectors/provider"
)

// sendAuthorized makes one attempt. If the API uses OAuth and rejects its token, the request had no effect
// and is repeated once with a new token. Any error is a *Failure.
func (a *API) sendAuthorized(ctx context.Context, r request) error {
	if a.tokens == nil {
		return a.sendOnce(ctx, r)
	}
	for renewed := false; ; renewed = true {
		token, err := a.tokens.Token(ctx)
		if err != nil {
			return provider.TokenFailure(err, "client_id and client_secret")
		}
		r.header = r.header.Clone()
		r.header.Set("Authorization", "Bearer "+token)
		err = a.sendOnce(ctx, r)
		if f, failed := errors.AsType[*provider.Failure](err); !failed || f.Reason != provider.Unauthorized {
			return err
		}
		if a.tokens.Discard(token); renewed {
			return &provider.Failure{Reason: provider.Unauthorized, Scope: provider.ScopeConnector, Recovery: provider.NeedsOperator, Status: http.StatusUnauthorized, Detail: "a new access token was rejected; check that the OAuth client's owner is an active admin"}
		}
	}
}

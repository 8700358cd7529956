package revoked

import (
	"context"
	"net/http"
	"slices"

	"github.com/rondohq/rondo/httpapi/client"
)

// A Caller is the actor of a client's requests.
type Caller struct {
	Actor       string
	responsible string // the admin who created the caller's token; "" if there is none, or the caller may not know
}

// FetchCaller asks the cluster who the client is.
func FetchCaller(ctx context.Context, c *client.Client) (Caller, error) {
	var self struct {
		Actor, Token string
		Rights       []string
	}
	_, err := c.Do(ctx, http.MethodGet, "/v1/self", nil, &self)
	var token struct{ Responsible string }
	if self.Token != "" && slices.Contains(self.Rights, "access.read") {
		_, err = c.Do(ctx, http.MethodGet, "/v1/tokens/"+self.Token, nil, &token)
	}
	if self.Token != "" && client.IsNotFound(err) { // the machine's owner key is no stored token
		err = nil
	}
	return Caller{self.Actor, token.Responsible}, err
}

// DependsOn reports whether the caller loses rights if the agent is demoted, suspended or deleted.
func (c Caller) DependsOn(agent string) bool {
	return c.Actor == "agent:"+agent || c.responsible == agent
}

package mailbox

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors/oauth"
	"github.com/rondohq/rondo/httpapi/connectors/provider"
	"github.com/rondohq/rondo/httpapi/egress"
)

const (
	graphAPI = "https://graph.microsoft.com"

	graphPageSize    = "100"
	maxGraphPages    = 10_000 // ends a listing that links to itself
	maxResponseBytes = 16 << 20
)

// A graph reads a Microsoft 365 mailbox through Microsoft Graph v1.0.
type graph struct {
	client    *http.Client
	tokens    *oauth.Source
	api       string
	mailbox   string // the mailbox's URL
	host      string
	tokenHost string
}

func newGraph(client *http.Client, c store.Connector, secrets map[string]string) *graph {
	api := strings.TrimRight(cmp.Or(c.Setting("api"), graphAPI), "/")
	application := oauth.Client{
		TokenURL: cmp.Or(c.Setting("token_url"), oauth.MicrosoftTokenURL(c.Setting("tenant"))),
		ID:       c.Setting("client_id"), Secret: secrets["client_secret"], Scopes: []string{api + "/.default"},
	}
	return &graph{
		client: client, tokens: oauth.ClientCredentials(client, application), api: api,
		mailbox: api + "/v1.0/users/" + url.PathEscape(c.Setting("mailbox")), host: hostOf(api), tokenHost: hostOf(application.TokenURL),
	}
}

// owns reports whether the access token may be sent to link.
func (g *graph) owns(link string) bool { return strings.HasPrefix(link, g.api+"/") }

// pages returns all pages of a collection, and the delta link if there is one.
func pages[T any](ctx context.Context, g *graph, link string) (all []T, delta string, err error) {
	for range maxGraphPages {
		var page struct {
			Value []T    `json:"value"`
			Next  string `json:"@odata.nextLink"`
			Delta string `json:"@odata.deltaLink"`
		}
		if err := g.get(ctx, link, &page); err != nil {
			return nil, "", err
		}
		all, link = append(all, page.Value...), page.Next
		if onward := cmp.Or(page.Next, page.Delta); onward != "" && !g.owns(onward) {
			return nil, "", fail(serverError, "%s responded with a link to another host; check the setting api", g.host)
		}
		if link == "" {
			return all, page.Delta, nil
		}
	}
	return nil, "", unavailable(g.host).because("the listing does not end")
}

// get decodes a response into result. A rejected access token is renewed once.
func (g *graph) get(ctx context.Context, link string, result any) error {
	for attempt := 1; ; attempt++ {
		token, err := g.tokens.Token(ctx)
		if err != nil {
			return noToken(g.tokenHost, "tenant and client_id, or enter a new client_secret", err)
		}
		err = g.send(ctx, link, token, result)
		if no, ok := errors.AsType[*graphError](err); !ok || no.Reason != provider.Unauthorized || attempt > 1 {
			return err
		}
		g.tokens.Discard(token)
	}
}

func (g *graph) send(ctx context.Context, link, token string, result any) error {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, link, nil)
	if err != nil {
		return unreachable(g.host, err)
	}
	request.Header.Set("Authorization", "Bearer "+token)
	request.Header.Set("Content-Type", "application/json")
	request.Header.Set("Prefer", `IdType="ImmutableId", odata.maxpagesize=`+graphPageSize)
	response, err := g.client.Do(request)
	if err != nil {
		return unreachable(g.host, err)
	}
	defer func() { _ = response.Body.Close() }()
	body := io.LimitReader(response.Body, maxResponseBytes)
	if response.StatusCode != http.StatusOK {
		raw, _ := io.ReadAll(body) // a truncated body is not Graph's
		no := &graphError{provider.Graph.Classify(response.StatusCode, raw), token}
		no.After = egress.RetryAfter(response.Header)
		return no
	}
	if err := json.NewDecoder(body).Decode(result); err != nil {
		f := unavailable(g.host).because("the response cannot be parsed")
		f.ofItem = true
		return f
	}
	return nil
}

// A graphError is an error response.
type graphError struct {
	*provider.Failure
	token string // the access token that was sent
}

// isExpired reports whether a delta link must be replaced. If the folder or mailbox is gone
// instead, the scan reports it.
func isExpired(err error) bool {
	no, ok := errors.AsType[*graphError](err)
	return ok && no.Lasting() && !no.OfConnector()
}

// describe converts the error of a request.
func (g *graph) describe(err error) error {
	no, ok := errors.AsType[*graphError](err)
	if !ok {
		return err
	}
	f := unavailable(g.host)
	switch {
	case no.Reason == provider.Limited:
		f = throttled(g.host)
	case !no.Lasting():
	case no.Reason == provider.Unauthorized:
		f = fail(unauthorized, "%s rejected the access token; check tenant, and that it has Exchange Online", g.host)
	case no.Reason == provider.Forbidden:
		g.tokens.Discard(no.token) // a token keeps the permissions that it was issued with
		f = fail(forbidden, "the application may not read the mailbox; grant it the application permission Mail.ReadBasic.All, or the Exchange role Application Mail.ReadBasic")
	case no.Reason == provider.NotFound:
		f = fail(notFound, "the mailbox was not found; set mailbox to the user principal name of a user or shared mailbox")
	}
	f.after, f.ofItem = no.After, !no.OfConnector() && no.After == 0
	return f.because(strings.TrimSuffix(fmt.Sprintf("status %d: %s", no.Status, no.Detail), ": "))
}

package cli

import (
	"context"
	"fmt"
	"io"
	"net/http"

	"github.com/rondohq/rondo/cmd/rondo/internal/credentials"
	"github.com/rondohq/rondo/httpapi/client"
)

// maxNodePageBytes is the maximum response size in bytes.
const maxNodePageBytes = 64 << 20

// A NodeFetcher fetches node-local endpoints. Unlike client.Client, it does not retry, and it
// accepts any status.
type NodeFetcher struct{ Token string }

// NewNodeFetcher returns a NodeFetcher that uses the token stored for servers.
func NewNodeFetcher(servers []string) (NodeFetcher, error) {
	token, err := credentials.FindClusterToken(servers)
	return NodeFetcher{token}, err
}

// Get returns the status and body of the response.
func (v NodeFetcher) Get(ctx context.Context, url string) (status int, body []byte, err error) {
	r, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return 0, nil, fmt.Errorf("request %s: %w", url, err)
	}
	r.Header.Set("User-Agent", client.UserAgent)
	if v.Token != "" {
		r.Header.Set("Authorization", "Bearer "+v.Token)
	} else if err := credentials.Authorize(r); err != nil { // use the local node's owner key
		return 0, nil, err
	}
	response, err := http.DefaultClient.Do(r)
	if err != nil {
		return 0, nil, err
	}
	defer response.Body.Close()
	if body, err = io.ReadAll(io.LimitReader(response.Body, maxNodePageBytes)); err != nil {
		return 0, nil, fmt.Errorf("read the response from %s: %w", url, err)
	}
	return response.StatusCode, body, nil
}

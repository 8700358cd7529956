// Package credentials finds the CLI's credentials: a token from the environment or a file, or
// the local node's owner key.
//
// Start with token.go (the lookup order), then local_node.go.
package credentials

import "github.com/rondohq/rondo/httpapi/client"

// New returns a client that uses the token from FindToken, unless o already specifies one.
func New(o client.Options) (*client.Client, error) {
	c, err := client.New(o)
	if err != nil || o.Token != "" || o.TokenFor != nil {
		return c, err
	}
	servers := c.Servers()
	if o.Token, err = FindClusterToken(servers); err != nil {
		return nil, err
	}
	if o.Token == "" || o.Token == localOwnerKey(servers) { // read the owner key for each request: the node regenerates it at every start
		o.TokenFor = func(string) string { return localOwnerKey(servers) }
	}
	return client.New(o)
}

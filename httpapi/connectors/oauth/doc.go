// Package oauth obtains and renews the OAuth 2 access tokens of connectors. It supports the client
// credentials grant, the refresh token grant and Google's service accounts (JWT bearer grant).
//
//	source := oauth.NewClientCredentialsSource(client, oauth.Client{TokenURL: url, ID: id, Secret: secret})
//	token, err := source.Token(ctx)
//	// If the provider rejects token, call source.Discard(token) and retry once.
//
// The HTTP client that the caller supplies (egress.NewClient) restricts the hosts. Access tokens
// are held in memory only, so each node obtains its own. Rotated refresh tokens are stored.
//
// Read source.go, then grants.go and mail.go.
package oauth

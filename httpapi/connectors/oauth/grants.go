package oauth

import (
	"cmp"
	"context"
	"crypto/x509"
	"encoding/json"
	"encoding/pem"
	"errors"
	"net/http"
	"net/url"

	"golang.org/x/oauth2"
	"golang.org/x/oauth2/clientcredentials"
	"golang.org/x/oauth2/jwt"
)

// GoogleTokenURL is the token endpoint for Google's OAuth clients and service accounts.
const GoogleTokenURL = "https://oauth2.googleapis.com/token" //nolint:gosec // an address, not a credential

// A Client is an application registered with a provider. Its credentials are sent in the request
// body, which Google, Microsoft and Zendesk all accept.
type Client struct {
	TokenURL string
	ID       string
	Secret   string
	Scopes   []string   // client credentials grant only; a refresh token keeps its scopes
	Params   url.Values // further parameters of the client credentials grant
	JSON     bool       // that grant's request is JSON, as Zendesk specifies, instead of a form
}

// NewClientCredentialsSource returns a TokenSource that acts as the application itself.
func NewClientCredentialsSource(client *http.Client, c Client) *TokenSource {
	config := clientcredentials.Config{
		ClientID: c.ID, ClientSecret: c.Secret, TokenURL: c.TokenURL, Scopes: c.Scopes, EndpointParams: c.Params, AuthStyle: oauth2.AuthStyleInParams,
	}
	if c.JSON {
		wrapped := *client
		wrapped.Transport = formToJSONTransport{cmp.Or(client.Transport, http.DefaultTransport)}
		client = &wrapped
	}
	return newSource(client, config.Token)
}

// A TokenStore holds a refresh token. A TokenSource makes one call at a time.
type TokenStore interface {
	Load() (string, error)

	// Save replaces the token that Load returned last.
	Save(ctx context.Context, token string) error
}

// NewRefreshTokenSource returns a TokenSource that acts as the user who granted a refresh token. If
// the provider issues a new one, as Microsoft does on every use, the TokenSource saves it. If that
// fails, the TokenSource uses it from memory and saves its successor.
func NewRefreshTokenSource(client *http.Client, c Client, tokens TokenStore) *TokenSource {
	config := oauth2.Config{ClientID: c.ID, ClientSecret: c.Secret, Endpoint: oauth2.Endpoint{TokenURL: c.TokenURL, AuthStyle: oauth2.AuthStyleInParams}}
	var saved, newest string
	return newSource(client, func(ctx context.Context) (*oauth2.Token, error) {
		if loaded, err := tokens.Load(); err == nil && loaded != saved { // such as one that another leader has saved
			saved, newest = loaded, loaded
		}
		token, err := config.TokenSource(ctx, &oauth2.Token{RefreshToken: newest}).Token()
		if err != nil {
			return nil, err //nolint:wrapcheck // TokenSource.request words the error
		}
		// The provider may have revoked the old token, so saving outlasts a cancelled request.
		if newest = cmp.Or(token.RefreshToken, newest); newest != saved && tokens.Save(context.WithoutCancel(ctx), newest) == nil {
			saved = newest
		}
		return token, nil
	})
}

// NewServiceAccountSource returns a TokenSource for a Google service account. key is the account's
// JSON key file, and subject is the user to act as through domain-wide delegation.
func NewServiceAccountSource(client *http.Client, key, subject string, scopes ...string) (*TokenSource, error) {
	var file struct {
		Email    string `json:"client_email"`
		Key      string `json:"private_key"`
		KeyID    string `json:"private_key_id"`
		TokenURL string `json:"token_uri"`
	}
	if json.Unmarshal([]byte(key), &file) != nil || file.Email == "" || !isPrivateKey(file.Key) {
		return nil, errors.New("the service account key has no valid client_email and private_key; enter the whole JSON key file")
	}
	config := jwt.Config{
		Email: file.Email, PrivateKey: []byte(file.Key), PrivateKeyID: file.KeyID, Subject: subject, Scopes: scopes, TokenURL: cmp.Or(file.TokenURL, GoogleTokenURL),
	}
	return newSource(client, func(ctx context.Context) (*oauth2.Token, error) { return config.TokenSource(ctx).Token() }), nil
}

func isPrivateKey(text string) bool {
	block, _ := pem.Decode([]byte(text))
	if block == nil {
		return false
	}
	_, pkcs8 := x509.ParsePKCS8PrivateKey(block.Bytes)
	_, pkcs1 := x509.ParsePKCS1PrivateKey(block.Bytes)
	return pkcs8 == nil || pkcs1 == nil
}

// parseTokenError reads the body itself, because package jwt does not parse it.
func parseTokenError(response *oauth2.RetrieveError) *Error {
	var body struct {
		Code        string `json:"error"`
		Description string `json:"error_description"`
	}
	_ = json.Unmarshal(response.Body, &body) // both fields are optional
	return &Error{Status: response.Response.StatusCode, Code: oneLine(body.Code), Description: oneLine(body.Description)}
}

package connectors

import (
	"net/http"
	"net/url"
	"strings"
)

// urlTokenName names the secret of providers that send a token instead of a signature.
const urlTokenName = "token"

// verifyToken returns a *Refusal unless the delivery carries the token as ?token=, as a Bearer
// token or as the Basic password.
func verifyToken(d Delivery, secrets Secrets, setting Setting) error {
	return verifySecret(secrets, setting, "the token (in the Authorization header or as ?token= in the URL)", presentedToken(d), verbatimSecret)
}

func presentedToken(d Delivery) string {
	request := http.Request{Header: d.Header}
	if _, password, basic := request.BasicAuth(); basic {
		return password
	}
	scheme, token, _ := strings.Cut(d.Header.Get("Authorization"), " ")
	if strings.EqualFold(scheme, "Bearer") {
		return token
	}
	query, err := url.ParseQuery(d.Query)
	if err != nil {
		return ""
	}
	return query.Get("token")
}

package httpapi

import (
	"crypto/sha256"
	"embed"
	"encoding/base64"
	"net/http"
	"strings"
	"sync"

	"github.com/rondohq/rondo/httpapi/internal/access"
	"github.com/rondohq/rondo/httpapi/internal/rest"
)

//go:embed pages
var pageFiles embed.FS

var pageRoutes = []rest.Route{
	{Kind: rest.KindProbe, Method: "GET", Path: rest.SignInPage, Permission: "sessions.begin", Query: rest.AnyParameter, Action: pageAction("sign_in.html"), RouteDoc: rest.RouteDoc{
		ID: "signInPage", Summary: "Show the sign-in page", Tag: "access",
	}},
	{Kind: rest.KindProbe, Method: "GET", Path: rest.PasswordPage, Permission: "sessions.begin", Query: rest.AnyParameter, Action: pageAction("set_password.html"), RouteDoc: rest.RouteDoc{
		ID: "setPasswordPage", Summary: "Show the invitation page for setting a password", Tag: "access",
	}},
	{Kind: rest.KindProbe, Method: "GET", Path: rest.SignedInPage, Permission: "sessions.begin", Query: rest.AnyParameter, Action: pageAction("signed_in.html"), RouteDoc: rest.RouteDoc{
		ID: "signedInPage", Summary: "Show the account and sign-out page", Tag: "access",
	}},
	{Kind: rest.KindProbe, Method: "GET", Path: rest.ChangePage, Permission: "sessions.begin", Query: rest.AnyParameter, Action: pageAction("change_password.html"), RouteDoc: rest.RouteDoc{
		ID: "changePasswordPage", Summary: "Show the change password page", Tag: "access",
	}},
	{
		Kind: rest.KindProbe, Method: "GET", Path: rest.ResetPage, Permission: "sessions.begin", Query: rest.AnyParameter,
		Action:   pageAction("reset_password.html"),
		RouteDoc: rest.RouteDoc{ID: "resetPasswordPage", Summary: "Show the page for a forgotten password", Tag: "access"},
	},
}

const companyAccountLink = `href=".` + access.SSOPath + `">Use your company account</a>`

// companyAccountFirst folds the password form away, because few people can use it where single sign-on is enforced.
var companyAccountFirst = strings.NewReplacer(
	"<!-- password -->", `<a class="button" autofocus `+companyAccountLink+"<details><summary>Sign in with a password</summary>",
	"<!-- /password -->", "</details>",
)

// pageAction returns the action of a route that serves a page. Its Content Security Policy allows
// only the page's inline script and style, and requests to the same origin.
func pageAction(name string) rest.Action {
	read := func(name string) string {
		text, err := pageFiles.ReadFile("pages/" + name)
		if err != nil {
			panic(err) //nolint:forbidigo // the file is compiled in, and every test would meet this
		}
		return string(text)
	}
	load := sync.OnceValues(func() (string, http.Header) {
		text := strings.NewReplacer("{{style}}", read("style.css"), "{{script}}", read("german.js")+read("shared.js")).Replace(read(name))
		policy := "default-src 'none'; connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'" +
			"; script-src " + cspHashes(text, "script") + "; style-src " + cspHashes(text, "style")
		return text, http.Header{"Content-Security-Policy": {policy}, "Referrer-Policy": {"no-referrer"}, "X-Frame-Options": {"DENY"}}
	})
	return rest.ReadAction[rest.HTMLPage](func(a *rest.API, _ *rest.Request) (rest.Response, error) {
		text, header := load()
		message := text
		if a.Auth.SSO != nil && a.Auth.SSO.IsEnforced(a.Cluster.View(0)) {
			message = companyAccountFirst.Replace(text)
		} else if a.Auth.SSO != nil {
			message = strings.Replace(text, "<!-- company -->", `<a class="button second" `+companyAccountLink, 1)
		}
		if access.OffersPasswordReset(a.Cluster.View(0)) {
			message = strings.Replace(message, "<main>", `<main class="resets">`, 1)
		}
		return rest.Response{Status: http.StatusOK, Body: rest.RawBody{ContentType: "text/html; charset=utf-8", Text: message}, Header: header}, nil
	})
}

// cspHashes returns the CSP hash sources for a page's script or style elements.
func cspHashes(text, element string) string {
	var list []string
	for _, after := range strings.Split(text, "<"+element+">")[1:] {
		content, _, _ := strings.Cut(after, "</"+element+">")
		sum := sha256.Sum256([]byte(content))
		list = append(list, "'sha256-"+base64.StdEncoding.EncodeToString(sum[:])+"'")
	}
	return strings.Join(list, " ")
}

package httpapi

import (
	"crypto/sha256"
	"embed"
	"encoding/base64"
	"net/http"
	"regexp"
	"strings"
)

// The sign-in pages. Each is self-contained and uses the public API.
const (
	signInPage   = "/sign-in"
	passwordPage = "/set-password"
	signedInPage = "/signed-in"
	changePage   = "/change-password"
)

//go:embed pages
var pageFiles embed.FS

var pageRoutes = []route{
	{kindProbe, "GET", signInPage, "sessions.begin", anyParameter, pageAction("sign_in.html"), routeDoc{
		id: "signInPage", summary: "Show the sign-in page", tag: "access",
	}},
	{kindProbe, "GET", passwordPage, "sessions.begin", anyParameter, pageAction("set_password.html"), routeDoc{
		id: "setPasswordPage", summary: "Show the invitation page for setting a password", tag: "access",
	}},
	{kindProbe, "GET", signedInPage, "sessions.begin", anyParameter, pageAction("signed_in.html"), routeDoc{
		id: "signedInPage", summary: "Show the account and sign-out page", tag: "access",
	}},
	{kindProbe, "GET", changePage, "sessions.begin", anyParameter, pageAction("change_password.html"), routeDoc{
		id: "changePasswordPage", summary: "Show the change password page", tag: "access",
	}},
}

// An htmlPage is an HTML response.
type htmlPage rawBody

// pageAction returns the action of a route that serves a page. Its Content Security Policy allows
// only the page's inline script and style, and requests to the same origin.
func pageAction(name string) action {
	read := func(name string) string {
		text, err := pageFiles.ReadFile("pages/" + name)
		if err != nil {
			panic(err) //tidy:panic the file is compiled in, and every test would meet this
		}
		return string(text)
	}
	text := strings.NewReplacer("{{style}}", read("style.css"), "{{script}}", read("german.js")+read("shared.js")).Replace(read(name))
	policy := "default-src 'none'; connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'" +
		"; script-src " + cspHashes(text, "script") + "; style-src " + cspHashes(text, "style")
	header := http.Header{"Content-Security-Policy": {policy}, "Referrer-Policy": {"no-referrer"}, "X-Frame-Options": {"DENY"}}
	return readAction[htmlPage](func(a *api, _ *request) (response, error) {
		shown := text
		if a.auth.sso != nil {
			shown = strings.Replace(text, "<!-- company -->", `<a class="button second" href=".`+ssoPath+`">Use your company account</a>`, 1)
		}
		return response{status: http.StatusOK, body: rawBody{"text/html; charset=utf-8", shown}, header: header}, nil
	})
}

// cspHashes returns the CSP hash sources for a page's script or style elements.
func cspHashes(text, element string) string {
	var list []string
	for _, found := range regexp.MustCompile(`(?s)<`+element+`>(.*?)</`+element+`>`).FindAllStringSubmatch(text, -1) {
		sum := sha256.Sum256([]byte(found[1]))
		list = append(list, "'sha256-"+base64.StdEncoding.EncodeToString(sum[:])+"'")
	}
	return strings.Join(list, " ")
}

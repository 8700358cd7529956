package server

import (
	"net"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/hashicorp/go-hclog"
	"golang.org/x/net/netutil"

	"github.com/rondohq/rondo/cmd/rondo/internal/acmecert"
	"github.com/rondohq/rondo/fsm/store"
)

const (
	maxRedirectConnections = 256
	maxRedirectHeaderBytes = 16 << 10
	redirectTimeout        = 5 * time.Second
)

// serveRedirects serves public.redirect_listen, which never reaches the API.
func (p *publicCertificate) serveRedirects(l net.Listener, logger hclog.Logger) {
	p.redirects = &http.Server{
		Handler:        http.HandlerFunc(p.redirect),
		ReadTimeout:    redirectTimeout,
		WriteTimeout:   redirectTimeout,
		MaxHeaderBytes: maxRedirectHeaderBytes,
		ErrorLog:       logger.StandardLogger(&hclog.StandardLoggerOptions{ForceLevel: hclog.Debug}),
	}
	p.redirects.SetKeepAlivesEnabled(false)
	go func() { _ = p.redirects.Serve(netutil.LimitListener(l, maxRedirectConnections)) }() // it ends with close
}

func (p *publicCertificate) redirect(w http.ResponseWriter, r *http.Request) {
	if acmecert.AnswerHTTPChallenge(w, r, p.findChallenge()) {
		return
	}
	target, err := url.Parse(p.config.readPublicURL())
	if err != nil || target.Scheme != "https" {
		http.Error(w, "This cluster has no public HTTPS URL.", http.StatusNotFound)
		return
	}
	host := hostOfRequest(r)
	status := http.StatusPermanentRedirect
	switch {
	case host == target.Hostname():
	case slices.ContainsFunc(p.readSite().PreviousNames, func(previous store.PreviousName) bool { return previous.Name == host }):
		target.Host = replaceHostname(target, host) // the new name may not work yet
	default:
		status = http.StatusTemporaryRedirect // browsers must not remember it beyond a rename
	}
	if r.URL.Path != "/" {
		target.Path = r.URL.Path
		target.RawPath = r.URL.RawPath
	}
	target.RawQuery = r.URL.RawQuery
	w.Header().Set("Access-Control-Allow-Origin", "*") // or a form's script could not follow the redirect
	http.Redirect(w, r, target.String(), status)
}

func replaceHostname(u *url.URL, name string) string {
	return strings.TrimSuffix(net.JoinHostPort(name, u.Port()), ":")
}

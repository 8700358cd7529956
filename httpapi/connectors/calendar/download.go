package calendar

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"time"

	"github.com/rondohq/rondo/fsm/input/hours"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/egress"
)

// FetchTimeout gives a feed 30 seconds to respond, and some more to connect and to send its body.
const FetchTimeout = 35 * time.Second

const (
	maxRedirects    = 5
	maxDetailLength = 200
)

// A Failure explains why a feed could not be read, in whole or in part. It never contains the URL. The zero value is no failure.
type Failure struct{ Reason, Detail string }

// NoKey is the failure of a node that cannot decrypt a calendar's URL.
var NoKey = Failure{"no_secret_key", "this node cannot decrypt the calendar URL; install the encryption key with rondo connector key"}

func newUnreadable(err error) Failure {
	return Failure{"unreadable", store.SanitizeText(err.Error(), maxDetailLength)}
}

// Fetch downloads and parses a feed whose all-day events are in the named zone.
func Fetch(ctx context.Context, client *http.Client, address, zoneName string) (hours.Feed, Failure) {
	zone, err := hours.LoadZone(zoneName)
	if err != nil {
		return hours.Feed{}, Failure{"zone", "this node does not know the time zone"}
	}
	body, failure := download(ctx, client, address)
	body = bytes.TrimRight(body, " \t\r\n")
	if failure.Reason != "" || len(body) == 0 { // some leave planners send nothing if there is no leave
		return hours.Feed{}, failure
	}
	feed, err := hours.ParseFeed(string(body), zone)
	switch {
	case err == nil:
		return feed, Failure{}
	case bytes.HasPrefix(bytes.TrimSpace(body), []byte("<")):
		return feed, Failure{"unreadable", "the URL leads to a web page, such as a sign-in page; use the calendar's iCalendar (.ics) link"}
	}
	return feed, newUnreadable(err)
}

// download follows redirects to allowed hosts. It sends the URL's user name and password only to the URL's own origin.
func download(ctx context.Context, client *http.Client, address string) ([]byte, Failure) {
	ctx, cancel := context.WithTimeout(ctx, FetchTimeout)
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, address, nil)
	if err != nil {
		return nil, Failure{"address", "the calendar address is not a valid URL; set the calendar again"}
	}
	origin := *request.URL
	request.URL.User = nil
	authorize := func(r *http.Request) {
		r.Header = http.Header{"Accept": {"text/calendar"}, "User-Agent": {"rondo-calendar/1"}} // no Referer, which has the secret URL
		if origin.User != nil && isSameServer(&origin, r.URL) {
			password, _ := origin.User.Password()
			r.SetBasicAuth(origin.User.Username(), password)
		}
	}
	authorize(request)
	host := origin.Host
	following := *client
	following.CheckRedirect = func(next *http.Request, earlier []*http.Request) error {
		isDowngrade := earlier[len(earlier)-1].URL.Scheme == "https" && next.URL.Scheme != "https"
		if len(earlier) > maxRedirects || isDowngrade {
			return http.ErrUseLastResponse
		}
		host = next.URL.Host
		authorize(next)
		return nil
	}
	response, err := following.Do(request)
	switch {
	case egress.IsNotAllowed(err) && host != origin.Host:
		detail := fmt.Sprintf("the server redirects to %s; check that this is no sign-in page, and allow that host", host)
		return nil, Failure{"not_allowed", store.SanitizeText(detail, maxDetailLength)}
	case egress.IsNotAllowed(err):
		return nil, Failure{"not_allowed", "add the host to webhook_hosts on every node"}
	case err != nil:
		return nil, Failure{"connection", "the server is unreachable: " + egress.DescribeFailure(err)}
	}
	defer func() { _ = response.Body.Close() }() // the body has been read as far as needed
	if status := response.StatusCode; status != http.StatusOK && status != http.StatusNoContent {
		return nil, Failure{"status", fmt.Sprintf("the server responded with status %d; %s", status, adviseOnStatus(status))}
	}
	body, err := io.ReadAll(io.LimitReader(response.Body, MaxFeedBytes+1))
	switch {
	case err != nil:
		return nil, Failure{"connection", "the response was truncated"}
	case len(body) > MaxFeedBytes:
		return nil, Failure{"too_large", fmt.Sprintf("the calendar exceeds %d MiB; publish fewer past events", MaxFeedBytes>>20)}
	}
	return body, Failure{}
}

// isSameServer includes a redirect from http to https on the default ports.
func isSameServer(origin, target *url.URL) bool {
	return origin.Host == target.Host && (origin.Scheme == target.Scheme || target.Scheme == "https")
}

func adviseOnStatus(status int) string {
	switch {
	case status == http.StatusUnauthorized, status == http.StatusForbidden:
		return "set the calendar again with a valid user name and password"
	case status == http.StatusTooManyRequests, status >= http.StatusInternalServerError:
		return "if this lasts, check the calendar's server"
	case status >= http.StatusMultipleChoices && status < http.StatusBadRequest:
		return "it redirects too often or from https to http, so set the final URL"
	}
	return "publish the calendar again and set its new URL"
}

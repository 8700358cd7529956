package calendar

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"time"

	"github.com/rondohq/rondo/fsm/input/hours"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/egress"
	"github.com/rondohq/rondo/httpapi/leaderloop"
)

const (
	fetchTimeout    = 20 * time.Second
	lookAhead       = 14 * 24 * time.Hour // how far ahead events are kept
	lookBehind      = 24 * time.Hour
	maxDetailLength = 200
)

// A feed is an agent's calendar as last fetched.
type feed struct {
	agent     store.Agent
	setMs     int64
	nextFetch time.Time // next fetch
	lastFetch time.Time // last fetch; zero if never
	absences  []hours.Absence

	reason, detail string // why the feed could not be read, in whole or in part
}

// absenceAt returns the absence that covers now, or zeros.
func (f *feed) absenceAt(now time.Time) (fromMs, untilMs int64) {
	for _, a := range f.absences {
		if !a.From.After(now) && a.To.After(now) {
			return a.From.UnixMilli(), a.To.UnixMilli()
		}
	}
	return 0, 0
}

// fetch reloads the feed. On failure, the previous events are kept.
func (f *feed) fetch(ctx context.Context, s *Syncer) {
	now := leaderloop.Now(s.Cluster)
	f.nextFetch = time.Now().Add(FetchInterval)
	f.reason, f.detail = "", ""
	address, err := s.DecryptURL(f.agent)
	if err != nil {
		f.reason, f.detail = "no_secret_key", "this node cannot decrypt the calendar URL; install the encryption key with rondo connector key"
		return
	}
	body, err := downloadFeed(ctx, s.Client, address)
	var fetchErr *fetchError
	switch {
	case ctx.Err() != nil:
		f.nextFetch = time.Time{}
		return
	case errors.As(err, &fetchErr):
		f.reason, f.detail = fetchErr.reason, fetchErr.detail
		return
	}
	zone, err := hours.LoadZone(f.agent.Calendar.Zone)
	if err != nil {
		f.reason, f.detail = "zone", "this node does not know the time zone"
		return
	}
	list, err := hours.ReadAbsences(string(hours.RepairFoldedUTF8(body)), calendarOwner(s.Cluster.Latest(), f.agent), zone, now.Add(-lookBehind), now.Add(lookAhead))
	if err != nil {
		f.reason, f.detail = "unreadable", store.SanitizeText(err.Error(), maxDetailLength)
	}
	var lineErr *hours.LineError
	if !errors.As(err, &lineErr) {
		f.lastFetch, f.absences = now, list
	}
}

// calendarOwner describes agent and their colleagues. Shared accounts and bots have names such as
// "Support", and are never absent.
func calendarOwner(view *store.State, agent store.Agent) hours.CalendarOwner {
	owner := hours.CalendarOwner{Name: agent.Name, Email: agent.Email}
	for other := range view.Agents.AscendByID("") {
		if other.Handle != agent.Handle && other.Kind == store.Person {
			owner.Colleagues = append(owner.Colleagues, other.Name)
		}
	}
	return owner
}

// A fetchError explains why a feed could not be fetched. It never contains the URL.
type fetchError struct{ reason, detail string }

func (r *fetchError) Error() string { return r.reason + ": " + r.detail }

func downloadFeed(ctx context.Context, client *http.Client, address string) ([]byte, error) {
	ctx, cancel := context.WithTimeout(ctx, fetchTimeout)
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, address, nil)
	if err != nil {
		return nil, &fetchError{"address", "the calendar address is not a valid URL; set the calendar again"}
	}
	request.Header.Set("Accept", "text/calendar")
	request.Header.Set("User-Agent", "rondo-calendar/1")
	response, err := client.Do(request)
	switch {
	case egress.IsNotAllowed(err):
		return nil, &fetchError{"not_allowed", "add the host to webhook_hosts on every node"}
	case err != nil:
		return nil, &fetchError{"connection", "the server is unreachable: " + egress.DescribeFailure(err)}
	}
	defer func() { _ = response.Body.Close() }() // the body has been read as far as needed
	if response.StatusCode != http.StatusOK {
		return nil, &fetchError{"status", fmt.Sprintf("the server responded with status %d; publish the calendar again and set its new URL", response.StatusCode)}
	}
	body, err := io.ReadAll(io.LimitReader(response.Body, MaxFeedBytes+1))
	switch {
	case err != nil:
		return nil, &fetchError{"connection", "the response was truncated"}
	case len(body) > MaxFeedBytes:
		return nil, &fetchError{"too_large", fmt.Sprintf("the calendar exceeds %d MiB; publish fewer past events", MaxFeedBytes>>20)}
	}
	return body, nil
}

package rehearse

import (
	"context"
	"crypto/tls"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"time"
)

// A formVisit is one form, sent once on a new connection with a verified certificate.
type formVisit struct {
	name       string
	start, end time.Time
	err        error // nil if the form was acknowledged
}

// visitors send forms at a fixed rate, without waiting for each other.
type visitors struct {
	stop func() // waits for the forms in flight

	mu     sync.Mutex
	visits []formVisit // in the order of their ends
}

func (s *outsideServices) startVisitors(url string, interval, timeout time.Duration) *visitors {
	transport := &http.Transport{DialContext: s.dial, TLSClientConfig: &tls.Config{RootCAs: s.roots}, DisableKeepAlives: true}
	client := &http.Client{Transport: transport, Timeout: timeout}
	ctx, cancel := context.WithCancel(s.t.Context())
	var running sync.WaitGroup
	v := &visitors{stop: func() {
		cancel()
		running.Wait()
	}}
	running.Go(func() {
		for ticks := time.Tick(interval); ctx.Err() == nil; <-ticks {
			name := fmt.Sprint("visitor", time.Now().UnixNano())
			running.Go(func() { v.sendForm(client, url, name) })
		}
	})
	s.t.Cleanup(v.stop)
	return v
}

func (v *visitors) sendForm(client *http.Client, url, name string) {
	start := time.Now()
	response, err := client.Post(url, "application/json", strings.NewReader(fmt.Sprintf(`{"name":%q,"email":"me@%[1]s.test"}`, name)))
	if err == nil {
		_ = response.Body.Close()
		if response.StatusCode/100 != 2 {
			err = fmt.Errorf("status %d", response.StatusCode)
		}
	}
	v.mu.Lock()
	defer v.mu.Unlock()
	v.visits = append(v.visits, formVisit{name, start, time.Now(), err})
}

// listVisits returns the finished visits that began after a time.
func (v *visitors) listVisits(after time.Time) (acknowledged, failed []formVisit) {
	v.mu.Lock()
	defer v.mu.Unlock()
	for _, one := range v.visits {
		switch {
		case one.start.Before(after):
		case one.err == nil:
			acknowledged = append(acknowledged, one)
		default:
			failed = append(failed, one)
		}
	}
	return acknowledged, failed
}

// awaitForms waits until count further forms are acknowledged.
func (s *outsideServices) awaitForms(v *visitors, count int) {
	s.t.Helper()
	now := time.Now()
	s.awaitMatch("^enough: true", func() string {
		acknowledged, failed := v.listVisits(now)
		text := fmt.Sprint("enough: ", len(acknowledged) >= count)
		if len(failed) > 0 {
			text += fmt.Sprint("; last error: ", failed[len(failed)-1].err)
		}
		return text
	})
}

package server

import (
	"context"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/rondohq/rondo/cmd/rondo/internal/acmecert"
	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

const (
	// previousNameUsePeriod is how long a previous name counts as in use after a delivery.
	previousNameUsePeriod = 7 * 24 * time.Hour

	previousNameNoteInterval = time.Hour
)

// listPublicNames returns the host of the public URL, if there is one, and then the previous names.
func listPublicNames(v *store.State, now time.Time) (names []acmecert.Name) {
	if v.Settings.Public.AfterResume != "" {
		return nil
	}
	if host := hostOfURL(v.Settings.Public.URL); host != "" {
		names = append(names, acmecert.Name{Host: host})
	}
	for _, previous := range v.PublicSite().PreviousNames {
		isUnused := now.Sub(time.UnixMilli(previous.DeliveredMs)) > previousNameUsePeriod
		names = append(names, acmecert.Name{Host: previous.Name, IsUnused: isUnused})
	}
	return names
}

func hostOfRequest(r *http.Request) string {
	return strings.TrimSuffix(strings.ToLower((&url.URL{Host: r.Host}).Hostname()), ".")
}

// A publicNameWatcher wraps the API. It notices deliveries under previous names, and lets rondo cluster url recognise the
// cluster under a new one.
type publicNameWatcher struct {
	next http.Handler
	node peerAdapter

	known atomic.Pointer[knownNames] // a copy, because reading the state would slow each request
	used  sync.Map                   // the previous names whose use is not recorded yet
}

type knownNames struct {
	clusterID string
	watched   []string // the previous names without a recent record
}

// watchPublicNames returns a publicNameWatcher that works until ctx ends.
func watchPublicNames(ctx context.Context, node peerAdapter, next http.Handler) http.Handler {
	w := &publicNameWatcher{next: next, node: node}
	w.readNames()
	go func() {
		for {
			select {
			case <-ctx.Done():
				return
			case <-time.After(publicURLCheckInterval):
			}
			w.recordUses(ctx)
			w.readNames()
		}
	}()
	return w
}

func (w *publicNameWatcher) readNames() {
	v := w.node.group.Latest()
	known := &knownNames{clusterID: v.ClusterID}
	for _, previous := range v.PublicSite().PreviousNames {
		if time.Since(time.UnixMilli(previous.DeliveredMs)) > previousNameNoteInterval {
			known.watched = append(known.watched, previous.Name)
		}
	}
	w.known.Store(known)
}

func (w *publicNameWatcher) recordUses(ctx context.Context) {
	for _, name := range w.known.Load().watched {
		if _, isUsed := w.used.Load(name); !isUsed {
			continue
		}
		if _, err := commitAsNode(ctx, w.node, fsm.NotePreviousNameUse{Name: name}); err == nil {
			w.used.Delete(name)
		}
	}
}

// ServeHTTP implements http.Handler.
func (w *publicNameWatcher) ServeHTTP(response http.ResponseWriter, r *http.Request) {
	known := w.known.Load()
	if r.URL.Path == cli.FingerprintPath {
		clusterID := known.clusterID
		if clusterID == "" { // the cluster was created a moment ago
			clusterID = w.node.group.Latest().ClusterID
		}
		response.Header().Set(cli.FingerprintHeader, cli.FingerprintCluster(clusterID))
	}
	isDelivery := len(known.watched) > 0 && r.Method == http.MethodPost && strings.HasSuffix(r.URL.Path, "/deliveries")
	if !isDelivery || !slices.Contains(known.watched, hostOfRequest(r)) {
		w.next.ServeHTTP(response, r)
		return
	}
	recorder := &statusRecorder{ResponseWriter: response}
	w.next.ServeHTTP(recorder, r)
	if recorder.status < http.StatusBadRequest {
		w.used.Store(hostOfRequest(r), true)
	}
}

type statusRecorder struct {
	http.ResponseWriter
	status int
}

func (s *statusRecorder) WriteHeader(status int) {
	s.status = status
	s.ResponseWriter.WriteHeader(status)
}

// Unwrap serves http.ResponseController.
func (s *statusRecorder) Unwrap() http.ResponseWriter { return s.ResponseWriter }

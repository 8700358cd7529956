package server

import (
	"net"
	"net/http"
	"sync"
	"time"

	"github.com/rondohq/rondo/httpapi"
)

// Deliveries bypass the floating address if a DNS record or a port forwarding still leads to one machine.
const (
	bypassPeriod      = 24 * time.Hour     // how long they must keep arriving, and how long the problem outlasts them
	maxBypassPause    = 3 * 24 * time.Hour // a weekend without forms does not start the count again
	minBypassingForms = 3
)

// A deliveryLog records at which address the public port has accepted deliveries. It is safe for concurrent use.
type deliveryLog struct {
	mu         sync.Mutex
	atFloating time.Time

	firstBypass, lastBypass time.Time
	bypasses                int
	bypassAddress           string
}

// watchDeliveries wraps the API.
func (f *floatingAddress) watchDeliveries(next http.Handler) http.Handler {
	floating := net.ParseIP(f.config.Public.FloatingAddress)
	if floating == nil {
		return next
	}
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		local, _ := r.Context().Value(http.LocalAddrContextKey).(*net.TCPAddr)
		isPublic := local != nil && local.Port == f.backend.certificates.public.port && !local.IP.IsLoopback()
		if !isPublic || !httpapi.IsDelivery(r) {
			next.ServeHTTP(w, r)
			return
		}
		recorder := &statusRecorder{ResponseWriter: w}
		next.ServeHTTP(recorder, r)
		if recorder.status < http.StatusBadRequest {
			f.deliveries.record(local.IP, floating, time.Now())
		}
	})
}

func (l *deliveryLog) record(local, floating net.IP, now time.Time) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if local.Equal(floating) {
		l.atFloating = now
		return
	}
	if now.Sub(l.lastBypass) > maxBypassPause {
		l.firstBypass = now
		l.bypasses = 0
	}
	l.lastBypass = now
	l.bypasses++
	l.bypassAddress = local.String()
}

// lastStored returns the time of the latest delivery at the floating address.
func (l *deliveryLog) lastStored() time.Time {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.atFloating
}

// findBypass returns the machine's own address if deliveries keep arriving there, or "".
func (l *deliveryLog) findBypass(now time.Time) string {
	l.mu.Lock()
	defer l.mu.Unlock()
	isLasting := l.bypasses >= minBypassingForms && l.lastBypass.Sub(l.firstBypass) >= bypassPeriod
	if !isLasting || now.Sub(l.lastBypass) > bypassPeriod {
		return ""
	}
	return l.bypassAddress
}

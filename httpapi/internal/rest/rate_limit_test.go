package rest

import (
	"fmt"
	"testing"

	"github.com/rondohq/rondo/httpapi/limit/ratelimit"
)

// TestRateLimiterTracksBoundedCallers checks that the limiter tracks at most maxCallers callers.
func TestRateLimiterTracksBoundedCallers(t *testing.T) {
	l := NewRateLimiter(func() ratelimit.Rate { return ratelimit.Rate{PerSecond: 1, Burst: 1000} }, nil)
	for i := range maxCallers + 500 {
		address := fmt.Sprint(i)
		if err := l.Admit(WithClient(t.Context(), address), Principal{}); err != nil {
			t.Fatal(err)
		}
		_ = l.RecordInvalidToken(address)
	}
	if l.requests.Len() != maxCallers || l.invalidTokens.Len() > maxCallers {
		t.Errorf("%d and %d callers are remembered", l.requests.Len(), l.invalidTokens.Len())
	}
}

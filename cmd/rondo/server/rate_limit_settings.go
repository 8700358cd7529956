package server

import (
	"fmt"

	"github.com/rondohq/rondo/httpapi/limit/ratelimit"
)

// RateLimitConfig is the rate limit per token, or per address for requests without a token. Each node
// counts separately.
type RateLimitConfig struct {
	CallsPerSecond int `toml:"calls_per_second"` // 0: unlimited
	CallsBurst     int `toml:"calls_burst"`      // 0: same as CallsPerSecond
}

const maxRequestRate = 1_000_000

func (r RateLimitConfig) check() (errs []error) {
	if r.CallsPerSecond < 0 || r.CallsPerSecond > maxRequestRate {
		errs = append(errs, fmt.Errorf("http.calls_per_second is %d: use 1 to %d, or 0 for no limit", r.CallsPerSecond, maxRequestRate))
	}
	if r.CallsBurst < 0 || r.CallsBurst > maxRequestRate {
		errs = append(errs, fmt.Errorf("http.calls_burst is %d: use 1 to %d, or 0 for the value of http.calls_per_second", r.CallsBurst, maxRequestRate))
	}
	if r.CallsBurst > 0 && r.CallsPerSecond == 0 {
		errs = append(errs, fmt.Errorf("http.calls_burst is %d, but it has no effect without http.calls_per_second: set both or neither", r.CallsBurst))
	}
	return errs
}

// rateLimit returns the current rate limit.
func (r *reloader) rateLimit() ratelimit.Rate {
	now := r.current.Load().HTTP
	return ratelimit.Rate{PerSecond: now.CallsPerSecond, Burst: now.CallsBurst}
}

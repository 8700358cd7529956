// Package usage forecasts when a cluster reaches its limits on idempotency keys and on the size
// of the event history. A forecast depends only on the state, so every node makes the same one.
//
// Package fsm enforces the limits. Start with Warnings.
package usage

import (
	"fmt"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// The limits, named as in fsm.PutLimits.
const (
	Keys    = "idempotency_keys"
	History = "history_mib"
)

// Limits lists the names of all limits.
var Limits = []string{Keys, History}

// Horizon is how far ahead a forecast looks.
const Horizon = 6 * time.Hour

const (
	horizonMs = int64(Horizon / time.Millisecond)
	hourMs    = 3_600_000
	dayMs     = 24 * hourMs

	// The current rate is the higher of those of the last hour and the last quarter of an hour,
	// so that a burst is noticed early and a short pause does not clear the warning.
	quarterMs = hourMs / 4

	keyBytes = 90 // memory per idempotency key
)

// A Warning describes a limit that is reached, or will be within Horizon.
type Warning struct {
	Limit     string
	Used, Max uint64        // in the limit's unit
	In        time.Duration // until it is reached; 0 if it is
	Suggested uint64        // a limit that is enough for the current rate
}

// Warnings returns a warning for each limit that needs attention.
func Warnings(s *store.State) (list []Warning) {
	for _, forecast := range []func(*store.State) (Warning, bool){keyLimitWarning, historyLimitWarning} {
		if w, due := forecast(s); due {
			list = append(list, w)
		}
	}
	return list
}

// ratePerHour returns the current rate of what since counts.
func ratePerHour(since func(ms int64) int, nowMs int64) int64 {
	return int64(max(since(nowMs-hourMs), 4*since(nowMs-quarterMs)))
}

// keyLimitWarning adds new keys at the current rate and subtracts the stored keys as they expire, so a daily
// peak that repeats yesterday's causes no warning.
func keyLimitWarning(s *store.State) (Warning, bool) {
	rate := ratePerHour(func(ms int64) int { return s.Keys.CountExpiring(ms+store.KeyLifetimeMs, s.NowMs+store.KeyLifetimeMs) }, s.NowMs)
	used, limit := int64(s.Keys.Len()), int64(s.Settings.MaxKeys)
	w := Warning{Limit: Keys, Used: uint64(used), Max: uint64(limit),
		Suggested: min(roundUp(max(2*limit, used+used/4, 30*rate)), fsm.MaxKeyLimit)}
	if used >= limit {
		return w, true
	}
	for ms := int64(0); ms < horizonMs; ms += quarterMs {
		// Generated keys expire within a minute, but others replace them.
		growth := rate/4 - int64(s.Keys.CountExpiring(s.NowMs+max(ms, store.GeneratedKeyLifetimeMs), s.NowMs+ms+quarterMs))
		if used+growth >= limit {
			w.In = roundUpToMinutes(ms + quarterMs*(limit-used)/growth)
			return w, true
		}
		used += growth
	}
	return w, false
}

// historyLimitWarning warns before the size limit first deletes events, while it deletes events within the
// retention period, and before it deletes events of the last 24 hours. A history that stays at
// its limit and loses only older events, with no period set, is working as configured.
func historyLimitWarning(s *store.State) (Warning, bool) {
	rate := ratePerHour(func(ms int64) int { return recordBytesSince(&s.Records, ms) }, s.NowMs)
	used, limit := int64(s.Records.Bytes()), int64(s.Settings.HistoryLimit())
	keptMs, periodMs := s.NowMs-s.Records.RetainedSegment(0).FirstMs, int64(s.Settings.History.Days)*dayMs
	needed := max(2*limit, 30*rate)
	if keptMs >= dayMs {
		needed = max(needed, used/(keptMs/hourMs)*(periodMs/hourMs)*5/4)
	}
	w := Warning{Limit: History, Used: uint64(used >> 20), Max: uint64(limit >> 20), Suggested: min(roundUp(needed>>20), fsm.MaxHistoryMiB)}
	until := func(size int64) int64 { // ms until the history has this size, up to whole segments
		if size -= 2 * store.SegmentBytes; used >= size {
			return 0
		}
		return min((size-used)*60/max(rate, 1), horizonMs) * 60_000
	}
	inMs := until(limit)
	switch full := inMs == 0 && s.Deleted.HasAny(); {
	case keptMs+inMs < dayMs || 24*rate > 2*limit && inMs == 0: // the last 24 hours may take twice the limit
		if inMs = until(2 * limit); keptMs+inMs > dayMs && 24*rate <= 2*limit {
			inMs = max(dayMs-keptMs, 0) // deletion starts when the oldest events are a day old
		}
	case periodMs == 0 && full, periodMs != 0 && keptMs+inMs >= periodMs:
		return w, false
	}
	if inMs > 0 {
		w.In = roundUpToMinutes(inMs)
	}
	return w, inMs < horizonMs
}

// roundUpToMinutes rounds a positive time up to whole minutes.
func roundUpToMinutes(ms int64) time.Duration {
	return time.Duration(max((ms+59_999)/60_000, 1)) * time.Minute
}

// roundUp rounds n up to two significant digits.
func roundUp(n int64) uint64 {
	unit := int64(1)
	for n/unit >= 100 {
		unit *= 10
	}
	return uint64((n + unit - 1) / unit * unit)
}

// Message describes the warning, and the command that raises the limit.
func (w Warning) Message() string {
	when := "within a minute"
	switch {
	case w.In >= 2*time.Hour:
		when = fmt.Sprintf("in about %d hours", w.In.Round(time.Hour)/time.Hour)
	case w.In > time.Minute:
		when = fmt.Sprintf("in about %d minutes", w.In/time.Minute)
	}
	reached, deletes := "is reached", "is deleting the oldest events"
	if w.In > 0 {
		reached, deletes = "will be reached "+when, "will delete the oldest events "+when
	}
	message := fmt.Sprintf("The idempotency key limit %s (%d of %d keys). At the limit, new messages are rejected.", reached, w.Used, w.Max)
	flag, mib := "--idempotency-keys", w.Suggested*keyBytes>>20+1
	if w.Limit == History {
		message = fmt.Sprintf("The size limit of the event history %s (%d of %d MiB used; the last 24 hours may use twice the limit).", deletes, w.Used, w.Max)
		flag, mib = "--history-mib", w.Suggested
	}
	if w.Suggested <= w.Max {
		return message + " The limit is already at its maximum."
	}
	return fmt.Sprintf("%s If every node has %d MiB of memory for the higher limit, run: rondo cluster limits %s %d", message, mib, flag, w.Suggested)
}

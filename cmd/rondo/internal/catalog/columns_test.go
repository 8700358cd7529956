package catalog

import (
	"testing"
	"time"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
)

func TestTimeLeft(t *testing.T) {
	const soon, past = "2026-01-01T12:01:30Z", "2026-01-01T11:58:00Z"
	for want, level := range map[string]any{
		cli.FormatValue(nil): nil,
		"1m30s":              map[string]any{"deadline": soon},
		"overdue 2m0s":       map[string]any{"deadline": past, "breached": true},
		"met":                map[string]any{"deadline": soon, "ended_at": past},
		"missed":             map[string]any{"deadline": past, "ended_at": soon, "breached": true},
	} {
		if got := replyDeadlineCell(cli.Doc{"service_level": level}, time.Date(2026, 1, 1, 12, 0, 0, 0, time.UTC)).Text; got != want {
			t.Errorf("%v: got %q, want %q", level, got, want)
		}
	}
}

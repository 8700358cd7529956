package operator

import (
	"testing"
	"time"

	"github.com/rondohq/rondo/httpapi/internal/rest"
)

// TestClassifyRequest: which calls are worth a warning.
func TestClassifyRequest(t *testing.T) {
	usual, probe := &rest.Route{Kind: rest.KindRead}, &rest.Route{Kind: rest.KindProbe}
	flood := rest.Response{Body: rest.TooManyConnectionsProblem()}
	for _, c := range []struct {
		name   string
		rt     *rest.Route
		got    rest.Response
		status int
		took   time.Duration
		want   rest.RequestLogClass
	}{
		{"good", usual, rest.Response{}, 200, 999 * time.Millisecond, rest.RequestOK},
		{"slow", usual, rest.Response{}, 200, time.Second, rest.RequestSlow},
		{"slow mistake", usual, rest.Response{}, 400, 2 * time.Second, rest.RequestSlow},
		{"failed", usual, rest.Response{}, 503, 0, rest.RequestFailed},
		{"failed by us", usual, rest.Response{}, 500, 0, rest.RequestFailed},
		{"a long download", usual, rest.Response{Body: &SnapshotDownload{}}, 200, time.Minute, rest.RequestOK},
		{"not ready", probe, rest.Response{}, 503, 0, rest.RequestOK},
		{"kept out in a flood", usual, flood, 503, 0, rest.RequestOK},
	} {
		if got := rest.ClassifyRequest(c.rt, c.got, c.status, c.took); got != c.want {
			t.Errorf("%s: judged %d, want %d", c.name, got, c.want)
		}
	}
}

package operator

import (
	"testing"
	"time"

	"github.com/rondohq/rondo/httpapi/internal/rest"
)

// TestClassifyRequest checks which requests are logged as warnings.
func TestClassifyRequest(t *testing.T) {
	readRoute, probe := &rest.Route{Kind: rest.KindRead}, &rest.Route{Kind: rest.KindProbe}
	flood := rest.Response{Body: rest.TooManyConnectionsProblem()}
	for _, c := range []struct {
		name   string
		rt     *rest.Route
		got    rest.Response
		status int
		took   time.Duration
		want   rest.RequestLogClass
	}{
		{"good", readRoute, rest.Response{}, 200, 999 * time.Millisecond, rest.RequestOK},
		{"slow", readRoute, rest.Response{}, 200, time.Second, rest.RequestSlow},
		{"slow mistake", readRoute, rest.Response{}, 400, 2 * time.Second, rest.RequestSlow},
		{"failed", readRoute, rest.Response{}, 503, 0, rest.RequestFailed},
		{"failed by us", readRoute, rest.Response{}, 500, 0, rest.RequestFailed},
		{"a long download", readRoute, rest.Response{Body: &SnapshotDownload{}}, 200, time.Minute, rest.RequestOK},
		{"not ready", probe, rest.Response{}, 503, 0, rest.RequestOK},
		{"kept out in a flood", readRoute, flood, 503, 0, rest.RequestOK},
	} {
		if got := rest.ClassifyRequest(c.rt, c.got, c.status, c.took); got != c.want {
			t.Errorf("%s: judged %d, want %d", c.name, got, c.want)
		}
	}
}

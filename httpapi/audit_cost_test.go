package httpapi

import (
	"net/http"
	"path/filepath"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/rondohq/rondo/httpapi/auth/audit"
)

// BenchmarkAudit measures a write with and without the audit log. It excludes the network and Raft, which
// cost far more. The two variants alternate and their medians are compared, so that other load on the
// machine affects both equally.
func BenchmarkAudit(b *testing.B) {
	log, err := audit.Open(audit.Options{Dir: filepath.Join(b.TempDir(), "audit"), Node: "n1", Retention: func() audit.RetentionPolicy { return audit.RetentionPolicy{} }})
	if err != nil {
		b.Fatal(err)
	}
	defer log.Close()
	var handlers []http.Handler
	for _, l := range []AuditLog{nil, log} {
		h, err := New(Options{Cluster: newFakeCluster(b), Audit: l})
		if err != nil {
			b.Fatal(err)
		}
		handlers = append(handlers, h)
	}
	var took [2][]time.Duration
	for i := 0; b.Loop(); i++ {
		for k := range handlers {
			k = (k + i) % 2
			began := time.Now()
			r := doRequest(handlers[k], http.MethodPut, "/v1/agents/a"+strconv.Itoa(i%100), `{"name":"A"}`)
			took[k] = append(took[k], time.Since(began))
			if r.status >= http.StatusBadRequest {
				b.Fatal(r.status, r.body)
			}
		}
	}
	for k, unit := range []string{"µs/without", "µs/with"} {
		slices.Sort(took[k])
		b.ReportMetric(float64(took[k][len(took[k])/2].Nanoseconds())/1000, unit)
	}
}

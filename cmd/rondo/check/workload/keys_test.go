package workload

import (
	"testing"
	"time"

	"github.com/rondohq/rondo/cmd/rondo/check/history"
)

func TestLongDrillLimitsItsKeys(t *testing.T) {
	for _, length := range []time.Duration{time.Second, 10 * time.Minute, 625 * time.Second, time.Hour, 8 * time.Hour} {
		interval := keyInterval(history.Config{Prefix: "drill-", DurationUs: length.Microseconds()})
		ops := int(length/interval+1) * keyClients * opsPerBurst
		if ops > maxDrillKeyOps || interval < minKeyInterval {
			t.Errorf("%s: %d operations, in bursts every %s", length, ops, interval)
		}
	}
}

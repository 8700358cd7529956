package storage

import (
	"strings"
	"time"

	metrics "github.com/hashicorp/go-metrics/compat"
)

// recordOpDuration records the duration of a disk operation. Label cardinality is bounded: op is a fixed
// name, or includes one of Raft's three stable store keys.
func recordOpDuration(op string, took time.Duration) {
	metrics.AddSampleWithLabels([]string{"rondo", "disk", "operation_seconds"}, float32(took.Seconds()),
		[]metrics.Label{{Name: "operation", Value: strings.ReplaceAll(op, " ", "_")}})
}

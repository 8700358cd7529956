package history

import (
	"encoding/json"
	"strings"
	"time"
)

// ProbeTimeout is how long the write of a Probe may take.
const ProbeTimeout = 5 * time.Second

// A Probe is a readiness check and a write without retries, sent to one node at the same moment.
// The probes of one round, one for each node, have the same BeginUs.
type Probe struct {
	Node    string `json:"node"`
	BeginUs int64  `json:"begin_us"`
	EndUs   int64  `json:"end_us"` // of the write
	Ready   bool   `json:"ready"`
	ReadyUs int64  `json:"ready_us,omitempty"` // when the readiness check ended
	Error   string `json:"error,omitempty"`    // of the write
}

// Served reports whether the write was acknowledged.
func (p Probe) Served() bool { return p.Error == "" }

// A Sample is one request to one node: an attempt of an operation.
type Sample struct {
	Node    string `json:"node"`
	BeginUs int64  `json:"begin_us"`
	EndUs   int64  `json:"end_us"`
	Write   bool   `json:"write,omitempty"`
	Error   string `json:"error,omitempty"`  // why it had no definite response, or why intake or a read was rejected
	Kind    string `json:"kind,omitempty"`   // of its Op; empty for a KeyOp
	Status  int    `json:"status,omitempty"` // 0 without a response
}

// IsDenied reports whether a node denied the request. A proxy's error page has no error code after its status.
func (s Sample) IsDenied() bool {
	return strings.HasPrefix(s.Error, "401 ") || strings.HasPrefix(s.Error, "403 ")
}

// A Delivery is a webhook request that the receiver has accepted.
type Delivery struct {
	ID     string          `json:"id"` // the header webhook-id
	AtUs   int64           `json:"at_us"`
	Signed bool            `json:"signed"` // the signature is valid
	Body   json.RawMessage `json:"body"`   // null if it is not JSON

	// StampedUs is the header webhook-timestamp on the run's clock. The sender rounds it down to whole seconds, and takes
	// it before the request starts.
	StampedUs int64 `json:"stamped_us,omitempty"`
}

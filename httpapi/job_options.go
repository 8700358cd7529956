package httpapi

import (
	"time"

	"github.com/hashicorp/go-hclog"
)

// jobOptions configure a job. Cluster is required.
type jobOptions struct {
	Cluster Cluster
	Logger  hclog.Logger  // default: discard
	Timeout time.Duration // for each proposal; default: the API's request timeout
}

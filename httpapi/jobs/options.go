package jobs

import (
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/rondohq/rondo/httpapi/internal/rest"
)

// Options configure a job. Cluster is required.
type Options struct {
	Cluster rest.Cluster
	Logger  hclog.Logger  // default: discard
	Timeout time.Duration // for each proposal; default: the API's request timeout
}

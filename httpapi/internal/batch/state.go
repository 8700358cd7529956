package batch

import (
	"sync/atomic"

	"github.com/rondohq/rondo/httpapi/internal/rest"
)

// nodeState is what this package keeps for one node.
type nodeState struct {
	batches, dryRuns atomic.Int64 // the batches in progress, and the dry runs among them
	presets          Presets      // nil: no presets
}

func stateOf(a *rest.API) *nodeState { return rest.PackageStateOf[nodeState](a) }

// SetUp must be called once, before a serves requests. presets may be nil.
func SetUp(a *rest.API, presets Presets) { stateOf(a).presets = presets }

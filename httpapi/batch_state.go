package httpapi

import "sync/atomic"

// batchState is what this package keeps for one node.
type batchState struct {
	batches, dryRuns atomic.Int64 // the batches in progress, and the dry runs among them
	presets          Presets      // nil: no presets
}

func batchStateOf(a *api) *batchState { return stateOf[batchState](a) }

// setUpBatch must be called once, before a serves requests. presets may be nil.
func setUpBatch(a *api, presets Presets) { batchStateOf(a).presets = presets }

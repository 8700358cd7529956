package verify

import (
	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/scripts/tier"
)

func init() { fsm.SetInvariantChecks(!tier.IsBenchmarking()) }

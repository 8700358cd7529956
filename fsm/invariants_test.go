package fsm

import (
	"testing"

	"github.com/rondohq/rondo/scripts/tier"
)

func init() { SetInvariantChecks(!tier.IsBenchmarking()) }

// withoutInvariantChecks is for a test that measures cost, which must not be parallel.
func withoutInvariantChecks(t testing.TB) {
	SetInvariantChecks(false)
	t.Cleanup(func() { SetInvariantChecks(!tier.IsBenchmarking()) })
}

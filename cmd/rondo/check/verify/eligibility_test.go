package verify

import (
	"testing"

	"github.com/rondohq/rondo/rotation"
)

func TestEverySkipReasonIsKnown(t *testing.T) {
	for v := rotation.Eligible + 1; v.String() != "unknown"; v++ {
		if parseSkipReason(v.String()) == 0 {
			t.Errorf("add the skip reason %q to reasonNames and eligibilityOf in cmd/rondo/check/verify/eligibility.go", v)
		}
	}
}

package checker

import (
	"fmt"

	"github.com/dustin/go-humanize/english"

	"github.com/rondohq/rondo/cmd/rondo/check/history"
)

// checkETags checks that an ETag stands for one value of a register or list. A write whose ETag covers a later write shares it
// with that write, or with a read of it. This shows the fault even if no chained save happens to erase the later write.
func checkETags(run *history.Run) *Check {
	type keyVersion struct {
		workload string
		key      int
		etag     string
	}
	check := &Check{Name: "etags"}
	first := map[keyVersion]history.KeyOp{}
	chained := 0
	for _, op := range run.KeyOps {
		if op.Chained {
			chained++
		}
		if op.Outcome != history.OK || op.ETag == "" {
			continue
		}
		version := keyVersion{op.Workload(), op.Key, op.ETag}
		other, isKnown := first[version]
		if !isKnown {
			first[version] = op
		} else if newestValue(other) != newestValue(op) {
			check.addViolation("key %d has the ETag %s both for %d (%s at %.3f s) and for %d (%s at %.3f s)", op.Key, op.ETag,
				newestValue(other), other.Kind, float64(other.BeginUs)/1e6, newestValue(op), op.Kind, float64(op.BeginUs)/1e6)
		}
	}
	check.Examined = fmt.Sprintf("%s; %s without a read", english.Plural(len(first), "ETag", ""), english.Plural(chained, "save", ""))
	return check
}

// newestValue returns the value of a register, or the last of a list, that op wrote or read.
func newestValue(op history.KeyOp) int {
	if len(op.Read) == 0 {
		return op.Value
	}
	return op.Read[len(op.Read)-1]
}

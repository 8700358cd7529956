package cluster

import (
	"fmt"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
)

// A memoryStatus is a node's memory use.
type memoryStatus struct {
	Used     uint64 `json:"used_bytes"`
	Limit    uint64 `json:"limit_bytes"`
	DaysLeft *int   `json:"days_left"`
}

func (m *memoryStatus) percent() float64 { return 100 * float64(m.Used) / float64(m.Limit) }

// memoryHint describes the node that is closest to its memory limit, or returns "".
func memoryHint(nodes []nodeStatus) string {
	var fullest nodeStatus
	for _, n := range nodes {
		if n.Memory != nil && (fullest.Memory == nil || n.Memory.percent() > fullest.Memory.percent()) {
			fullest = n
		}
	}
	m := fullest.Memory
	if m == nil {
		return ""
	}
	text := fmt.Sprintf("Highest memory use: %d of %d MiB (%.0f%%), on %s.", m.Used>>20, m.Limit>>20, m.percent(), fullest.ID)
	if m.DaysLeft != nil && *m.DaysLeft > 0 {
		text += " At the current growth, it has room for " + cli.FormatCount(*m.DaysLeft, "day") + "."
	}
	return text
}

package drill

import (
	"fmt"
	"time"

	"github.com/rondohq/rondo/cmd/rondo/check/checker"
	"github.com/rondohq/rondo/cmd/rondo/check/runreport"
)

// maxOutageExamples is how many outages the check names.
const maxOutageExamples = 5

// checkOutages finds the outages that are longer than limit.
func checkOutages(outages []checker.Outage, limit time.Duration) *checker.Check {
	check := &checker.Check{Name: "outage", Examined: fmt.Sprintf("--max-outage is %s", limit)}
	for _, o := range outages {
		if o.LengthUs() <= limit.Microseconds() {
			continue
		}
		check.Violations++
		if len(check.First) < maxOutageExamples {
			length := time.Duration(o.LengthUs()) * time.Microsecond
			check.First = append(check.First, fmt.Sprintf("the outage from %s lasted %s, and --max-outage is %s",
				runreport.FormatTime(o.BeginUs), length.Round(time.Millisecond), limit))
		}
	}
	return check
}

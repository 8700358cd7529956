package runreport

import (
	"sort"

	"github.com/rondohq/rondo/cmd/rondo/check/checker"
	"github.com/rondohq/rondo/cmd/rondo/check/history"
)

// termDelayUs is how long after an election the polls may first see the new term.
const termDelayUs = 250e3

// ReportedOutages leaves out the workload's own pauses: the short gaps without a failed write or an election.
func ReportedOutages(run *history.Run) (outages []checker.Outage) {
	gaps := checker.Outages(run)
	disturbed := make([]bool, len(gaps))
	markDisturbed := func(fromUs, toUs int64) {
		first := sort.Search(len(gaps), func(at int) bool { return gaps[at].EndUs >= fromUs })
		for at := first; at < len(gaps) && gaps[at].BeginUs <= toUs; at++ {
			disturbed[at] = true
		}
	}
	for _, s := range run.Samples {
		if s.Write && s.Error != "" {
			markDisturbed(s.BeginUs, s.EndUs)
		}
	}
	for _, p := range run.Probes {
		if !p.Served() {
			markDisturbed(p.BeginUs, p.EndUs)
		}
	}
	for _, term := range run.Terms[min(1, len(run.Terms)):] {
		markDisturbed(term.AtUs-termDelayUs, term.AtUs)
	}
	for at, gap := range gaps {
		if disturbed[at] || gap.LengthUs() >= NoticeableOutageUs {
			outages = append(outages, gap)
		}
	}
	return outages
}

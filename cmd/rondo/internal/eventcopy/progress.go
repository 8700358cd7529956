package eventcopy

import (
	"fmt"
	"io"
	"time"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/httpapi/client"
)

const (
	reportInterval = 10 * time.Second
	lagThreshold   = time.Minute // lag above which progress is reported
)

// A progressReporter reports how far a copier has got while it is catching up.
type progressReporter struct {
	log        io.Writer
	copied     int
	lastReport time.Time
	lagging    bool
}

func newProgressReporter(log io.Writer) *progressReporter {
	return &progressReporter{log: log, lastReport: time.Now()}
}

func (p *progressReporter) report(batch []client.Event) {
	p.copied += len(batch)
	last := batch[len(batch)-1]
	left := time.Since(last.Time)
	switch {
	case left > lagThreshold && time.Since(p.lastReport) >= reportInterval:
		fmt.Fprintf(p.log, "%s copied, up to %s, %s ago\n", cli.FormatCount(p.copied, "event"), last.Time.Local().Format(time.DateTime), left.Round(time.Minute))
		p.lastReport, p.lagging = time.Now(), true
	case left <= lagThreshold && p.lagging:
		fmt.Fprintf(p.log, "%s copied: up to date\n", cli.FormatCount(p.copied, "event"))
		p.lagging = false
	}
}

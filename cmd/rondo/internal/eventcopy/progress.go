package eventcopy

import (
	"fmt"
	"io"
	"time"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/httpapi/client"
)

const (
	tellEvery = 10 * time.Second
	behind    = time.Minute // lag above which progress is reported
)

// A progress reports how far a copier has got while it is catching up.
type progress struct {
	log    io.Writer
	copied int
	told   time.Time
	late   bool
}

func newProgress(log io.Writer) *progress { return &progress{log: log, told: time.Now()} }

func (p *progress) tell(batch []client.Event) {
	p.copied += len(batch)
	last := batch[len(batch)-1]
	left := time.Since(last.Time)
	switch {
	case left > behind && time.Since(p.told) >= tellEvery:
		fmt.Fprintf(p.log, "%s copied, up to %s, %s ago\n", cli.Count(p.copied, "event"), last.Time.Local().Format(time.DateTime), left.Round(time.Minute))
		p.told, p.late = time.Now(), true
	case left <= behind && p.late:
		fmt.Fprintf(p.log, "%s copied: up to date\n", cli.Count(p.copied, "event"))
		p.late = false
	}
}

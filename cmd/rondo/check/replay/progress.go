package replay

import (
	"fmt"
	"io"
	"os"
	"strings"
	"sync/atomic"
	"time"

	"github.com/dustin/go-humanize"
	"github.com/mattn/go-isatty"
)

// Progress intervals, for the bar and for plain lines.
const (
	repaintInterval = 200 * time.Millisecond
	lineInterval    = 5 * time.Second
	barWidth        = 30
)

// progressCounters are updated by the workers and read concurrently.
type progressCounters struct {
	total         int
	timeRemaining func(logMs int64) time.Duration // remaining wall-clock time; nil when not paced
	done          atomic.Int64
	logMs         atomic.Int64 // log time of the newest step
	retries       atomic.Int64 // attempts beyond the first
	replayed      atomic.Int64 // responses to retries that had already been applied
}

func newProgressCounters(steps []Step, speed float64) *progressCounters {
	c := &progressCounters{total: len(steps)}
	if speed > 0 && len(steps) > 0 {
		c.logMs.Store(steps[0].At.UnixMilli())
		endMs := steps[len(steps)-1].At.UnixMilli()
		c.timeRemaining = func(logMs int64) time.Duration {
			return time.Duration(float64(endMs-logMs) / speed * float64(time.Millisecond))
		}
	}
	return c
}

func (c *progressCounters) recordStep(s Step) {
	c.logMs.Store(s.At.UnixMilli())
	c.done.Add(1)
}

// A progressDisplay shows counters until it is stopped.
type progressDisplay struct {
	quit, done chan struct{}
}

// startProgress shows a progress bar on a terminal, and periodic lines elsewhere. Stop it before
// writing anything else to w.
func startProgress(w io.Writer, c *progressCounters) *progressDisplay {
	p := &progressDisplay{quit: make(chan struct{}), done: make(chan struct{})}
	interval, bar := lineInterval, isTerminal(w)
	if bar {
		interval = repaintInterval
	}
	go p.show(w, c, time.NewTicker(interval), bar)
	return p
}

func (p *progressDisplay) stop() {
	close(p.quit)
	<-p.done
}

func (p *progressDisplay) show(w io.Writer, c *progressCounters, ticker *time.Ticker, bar bool) {
	defer close(p.done)
	defer ticker.Stop()
	meter := rateMeter{started: time.Now()}
	for {
		select {
		case now := <-ticker.C:
			writeProgress(w, meter.sample(c, now), bar)
		case <-p.quit:
			writeProgress(w, meter.sample(c, time.Now()), bar)
			if bar {
				fmt.Fprintln(w)
			}
			return
		}
	}
}

func writeProgress(w io.Writer, r progressSample, bar bool) {
	if bar {
		fmt.Fprintf(w, "\r%s\x1b[K", r.formatBar())
	} else {
		fmt.Fprintf(w, "replay: %s\n", r.formatLine())
	}
}

func isTerminal(w io.Writer) bool {
	file, ok := w.(*os.File)
	return ok && isatty.IsTerminal(file.Fd()) && os.Getenv("TERM") != "dumb"
}

// A rateMeter turns counts into rates. It averages over the last few seconds only, so that an outage
// is visible.
type rateMeter struct {
	started, last time.Time
	lastDone      int64
	perSecond     float64
}

// A progressSample is one progress sample.
type progressSample struct {
	done, total int64
	perSecond   float64
	elapsed     time.Duration
	remaining   time.Duration // negative if unknown
}

func (m *rateMeter) sample(c *progressCounters, now time.Time) progressSample {
	done, total := c.done.Load(), int64(c.total)
	if m.last.IsZero() {
		m.last = m.started
	}
	if span := now.Sub(m.last).Seconds(); span > 0 {
		rate := float64(done-m.lastDone) / span
		weight := min(1, span/3) // about three seconds of memory
		if m.lastDone == 0 {
			weight = 1
		}
		m.perSecond += (rate - m.perSecond) * weight
		m.last, m.lastDone = now, done
	}
	r := progressSample{done: done, total: total, perSecond: m.perSecond, elapsed: now.Sub(m.started), remaining: -1}
	switch {
	case done == total:
		r.remaining = 0
	case c.timeRemaining != nil:
		r.remaining = c.timeRemaining(c.logMs.Load())
	case m.perSecond >= 0.1:
		r.remaining = time.Duration(float64(total-done) / m.perSecond * float64(time.Second))
	}
	return r
}

func (r progressSample) formatBar() string {
	filled := 0
	if r.total > 0 {
		filled = int(r.done * barWidth / r.total)
	}
	return "[" + strings.Repeat("=", filled) + strings.Repeat(" ", barWidth-filled) + "] " + r.formatLine()
}

func (r progressSample) formatLine() string {
	percent := int64(100)
	if r.total > 0 {
		percent = r.done * 100 / r.total
	}
	line := fmt.Sprintf("%s/%s steps  %d%%  %s/s",
		humanize.Comma(r.done), humanize.Comma(r.total), percent, humanize.Comma(int64(r.perSecond+0.5)))
	switch {
	case r.done == r.total:
		return line + "  done in " + r.elapsed.Round(100*time.Millisecond).String()
	case r.remaining < 0:
		return line + "  time left unknown"
	default:
		return line + "  " + r.remaining.Round(time.Second).String() + " left"
	}
}

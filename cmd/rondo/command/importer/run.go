package importer

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/mattn/go-isatty"
	"github.com/spf13/cobra"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/cmd/rondo/internal/sheet"
	"github.com/rondohq/rondo/httpapi/client"
)

// The outcomes of a row. They appear in JSON output.
const (
	created   = "created"
	changed   = "changed"
	unchanged = "unchanged"
	leftOut   = "left out"
	refused   = "refused"
)

// outcomeLabels are the outcomes that table output words differently.
var outcomeLabels = map[string]string{leftOut: "skipped", refused: "rejected"}

// An answer is the result of one row.
type answer struct {
	Line    int    `json:"line"`
	ID      string `json:"id"`
	Outcome string `json:"outcome"`
	Detail  string `json:"detail"`
}

// noting appends a note to the detail.
func (a answer) noting(note string) answer {
	if a.Detail != "" && note != "" {
		a.Detail += "; "
	}
	a.Detail += note
	return a
}

// A taker imports rows of one kind.
type taker interface {
	columns() []sheet.Column
	// apart reports whether a row must be imported with no other row in flight, and returns the
	// identifiers by which it may conflict with other rows.
	apart(row) (alone bool, names []string)
	take(context.Context, target, row) (answer, error)
}

// workers is the number of rows in flight. Most are waiting for a response, and their writes
// share one batch.
const workers = 128

// A job is a row in flight. done receives its result, or is closed empty if the import ends
// first.
type job struct {
	row     row
	done    chan answer
	pending *sync.WaitGroup
}

// run reads the file in one pass, imports the rows, and prints the results in row order.
func (s source) run(cmd *cobra.Command, c *client.Client, out *cli.Printer, t taker) error {
	in := &meter{Reader: cmd.InOrStdin()}
	if s.path != "-" {
		file, err := os.Open(s.path)
		if err != nil {
			return &cli.UsageError{Err: err}
		}
		defer file.Close()
		in.Reader = file
		if about, err := file.Stat(); err == nil {
			in.size = about.Size()
		}
	}
	columns, err := newLayout(t.columns(), s.maps)
	if err != nil {
		return err
	}
	table, err := s.Open(in, columns.columns)
	if err != nil {
		return cli.Usage("%s: %w", s.path, err)
	}
	read, err := columns.locate(table)
	if err != nil {
		return cli.Usage("%s: %w", s.path, err)
	}
	fmt.Fprintf(out.Err, "import: %s; columns %s\n", table.Found(), read)

	ctx, stop := context.WithCancelCause(cmd.Context())
	defer stop(nil)
	to, end, err := connect(ctx, c, out, s.dry, s.timeout)
	if err != nil {
		return err
	}
	defer end()
	jobs, order := make(chan job), make(chan job, 4*workers)
	var crew sync.WaitGroup
	for range workers {
		crew.Go(func() {
			for j := range jobs {
				s.work(ctx, stop, to, t, j)
			}
		})
	}
	var failed error
	crew.Go(func() {
		defer close(order)
		defer close(jobs)
		failed = s.deal(ctx, table, columns, t, jobs, order)
	})
	told := s.tell(out, order, in)
	crew.Wait()
	return firstOf(told, failed, context.Cause(ctx))
}

// firstOf returns the root cause of a failed import.
func firstOf(told, read, ended error) error {
	switch {
	case ended != nil:
		return fmt.Errorf("the import ended early; run the command again to resume: %w", ended)
	case read != nil:
		return read
	}
	return told
}

// deal dispatches rows to the workers. It returns an error if the file cannot be read.
func (s source) deal(ctx context.Context, table *sheet.Reader, columns *layout, t taker, jobs, order chan<- job) error {
	var pending sync.WaitGroup
	said, onTheWay := map[fingerprint]uint32{}, map[string]bool{}
	for position := firstTurn(); ; {
		from, err := table.Next()
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil && s.dry {
			return cli.Usage("%s: %w; the real run would import the earlier rows", s.path, err)
		}
		if err != nil {
			return cli.Usage("%s: %w; earlier rows were imported", s.path, err)
		}
		r := columns.row(from)
		position = position.next()
		r.turn = position
		if r.cells["id"] == "" {
			print := r.print(t.columns())
			r.again = said[print]
			said[print]++
		}
		alone, names := t.apart(r)
		if alone || len(onTheWay) > manyNames || slices.ContainsFunc(names, func(name string) bool { return onTheWay[name] }) {
			pending.Wait()
			clear(onTheWay)
		}
		for _, name := range names {
			onTheWay[name] = name != ""
		}
		j := job{r, make(chan answer, 1), &pending}
		pending.Add(1)
		select {
		case jobs <- j:
		case <-ctx.Done():
			return nil
		}
		order <- j
		if alone {
			pending.Wait()
		}
	}
}

// manyNames limits the set of identifiers tracked for rows in flight.
const manyNames = 1000

// work imports one row. An error that is not specific to the row stops the import.
func (s source) work(ctx context.Context, stop context.CancelCauseFunc, to target, t taker, j job) {
	defer j.pending.Done()
	defer close(j.done)
	defer j.row.turn.finish()
	if ctx.Err() != nil {
		return
	}
	within, cancel := context.WithTimeout(ctx, s.timeout)
	defer cancel()
	var a answer
	err := j.row.check()
	if j.row.sum() {
		a = answer{Outcome: leftOut, Detail: "totals row"}
	} else if err == nil {
		a, err = t.take(within, to, j.row)
	}
	var problem *client.Problem
	var usage *cli.UsageError
	unanswered := errors.As(err, new(*client.UnansweredError)) // the batch may still apply the row
	switch {
	case err == nil:
	case !unanswered && errors.As(err, &problem) && problem.Outcome != "unknown" && (!s.dry || problem.Status != http.StatusRequestEntityTooLarge):
		a.Outcome, a.Detail = refused, plainly(problem)
	case errors.As(err, &usage):
		a.Outcome, a.Detail = refused, err.Error()
	default:
		stop(fmt.Errorf("line %d: %w", j.row.line, err))
		return
	}
	a.Line = j.row.line
	j.done <- a
}

// plainly formats an API error for a row, using dotted field names.
func plainly(p *client.Problem) string {
	if len(p.Errors) == 0 {
		return p.Detail
	}
	var list []string
	for _, e := range p.Errors {
		list = append(list, strings.ReplaceAll(strings.Trim(e.Pointer, "/"), "/", ".")+": "+e.Detail)
	}
	return strings.Join(list, "; ")
}

// tell prints the results in row order, followed by the count of each outcome.
func (s source) tell(out *cli.Printer, order <-chan job, in *meter) error {
	counts := map[string]int{}
	rows := 0
	answers := []answer{}
	var written error
	next := time.Now().Add(progressEvery)
	for j := range order {
		a, done := <-j.done
		if !done {
			continue
		}
		rows++
		counts[a.Outcome]++
		if out.Form == cli.FormTable || out.Form == cli.FormName {
			if written == nil {
				written = s.show(out, a)
			}
		} else {
			answers = append(answers, a)
		}
		if now := time.Now(); now.After(next) && !shownLive(out) {
			next = now.Add(progressEvery)
			fmt.Fprintf(out.Err, "import: %s so far%s, %d rejected\n", cli.Count(rows, "row"), in.percent(), counts[refused])
		}
	}
	if out.Form != cli.FormTable && out.Form != cli.FormName && written == nil {
		raw, err := json.Marshal(map[string]any{"dry_run": s.dry, "items": answers})
		if err == nil {
			_, err = out.Raw(raw)
		}
		written = err
	}
	would := ""
	if s.dry {
		would = "would be "
	}
	fmt.Fprintf(out.Err, "import: %s: %d %screated, %d changed, %d unchanged, %d skipped, %d rejected\n",
		cli.Count(rows, "row"), counts[created], would, counts[changed], counts[unchanged], counts[leftOut], counts[refused])
	if written == nil && counts[refused] > 0 {
		return fmt.Errorf("%d of %s %w", counts[refused], cli.Count(rows, "row"), errRefused)
	}
	return written
}

// progressEvery is the interval of progress messages when results are not printed to a terminal.
const progressEvery = 5 * time.Second

// A meter counts the bytes read from a file.
type meter struct {
	io.Reader
	size int64 // 0 if unknown
	read atomic.Int64
}

// Read implements io.Reader.
func (m *meter) Read(p []byte) (int, error) {
	n, err := m.Reader.Read(p)
	m.read.Add(int64(n))
	return n, err
}

func (m *meter) percent() string {
	if m.size == 0 {
		return ""
	}
	return fmt.Sprintf(", about %d%% of the file", min(100, m.read.Load()*100/m.size))
}

func shownLive(out *cli.Printer) bool {
	file, ok := out.Out.(*os.File)
	return ok && isatty.IsTerminal(file.Fd())
}

func (s source) show(out *cli.Printer, a answer) error {
	if out.Form == cli.FormName {
		if a.Outcome == refused {
			return nil
		}
		return out.Line("%s", a.ID)
	}
	colour := map[string]cli.Colour{created: cli.Green, changed: cli.Yellow, refused: cli.Red}[a.Outcome]
	says := fmt.Sprintf("line %d: ", a.Line)
	if a.ID != "" {
		says += a.ID + " "
	}
	if s.dry && (a.Outcome == created || a.Outcome == changed) {
		says += "would be "
	}
	says = cli.Printable(says) + out.Paint(colour, cmp.Or(outcomeLabels[a.Outcome], a.Outcome))
	if a.Detail != "" {
		says += ": " + cli.Printable(a.Detail)
	}
	return out.Text(says + "\n")
}

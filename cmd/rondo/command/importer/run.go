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
	"github.com/rondohq/rondo/cmd/rondo/internal/revoked"
	"github.com/rondohq/rondo/cmd/rondo/internal/sheet"
	"github.com/rondohq/rondo/httpapi"
	"github.com/rondohq/rondo/httpapi/client"
)

// The outcomes of a row. They appear in JSON output.
const (
	created   = "created"
	changed   = "changed"
	unchanged = "unchanged"
	skipped   = "left out"
	rejected  = "refused"
)

// outcomeLabels are the outcomes that table output words differently.
var outcomeLabels = map[string]string{skipped: "skipped", rejected: "rejected"}

// A rowResult is the result of one row.
type rowResult struct {
	Line    int    `json:"line"`
	ID      string `json:"id"`
	Outcome string `json:"outcome"`
	Detail  string `json:"detail"`

	Warnings []notice `json:"warnings,omitempty"`

	notes   []notice // the warnings that are part of Detail
	changes []httpapi.ImportChange
	writes  []httpapi.ImportWrite
	cause   error // why the row is rejected or skipped

	newTeams map[string]string // the names of the teams that the row creates, by id
}

// withNote appends a note to the detail, unless it is the zero value.
func (a rowResult) withNote(note notice) rowResult {
	if note.Code != "" {
		a.Detail = strings.TrimPrefix(a.Detail+"; "+note.Detail, "; ")
		a.notes = append(a.notes, note)
	}
	return a
}

// withWarnings adds each warning once, because a row's writes to one team all return the same ones.
func (a rowResult) withWarnings(warnings []notice) rowResult {
	for _, warning := range warnings {
		if !slices.Contains(a.Warnings, warning) {
			a.Warnings = append(a.Warnings, warning)
		}
	}
	return a
}

// A rowImporter imports rows of one kind.
type rowImporter interface {
	columns() []sheet.Column
	// orderingKeys reports whether a row must be imported with no other row in flight, and returns the
	// identifiers by which it may conflict with other rows.
	orderingKeys(row) (alone bool, names []string)
	importRow(context.Context, importTarget, row) (rowResult, error)
}

// workers is the number of rows in flight. Most are waiting for a response, and their writes
// share one batch.
const workers = 128

// A rowJob is a row in flight. done receives its result, or is closed empty if the import ends
// first.
type rowJob struct {
	row     row
	done    chan rowResult
	pending *sync.WaitGroup
}

// run streams the file, imports the rows, and prints the results in row order.
func (s importSource) run(cmd *cobra.Command, c *client.Client, out *cli.Printer, t rowImporter) error {
	columns, err := newColumnLayout(t.columns(), s.mapFlags)
	if err != nil {
		return err
	}
	in := &countingReader{Reader: cmd.InOrStdin()}
	if s.path != "-" {
		file, err := os.Open(s.path)
		if err != nil {
			return &cli.UsageError{Err: err}
		}
		defer file.Close()
		in.Reader = file
		if fileInfo, err := file.Stat(); err == nil && fileInfo.Mode().IsRegular() {
			in.size = fileInfo.Size()
			if err := s.checkReadable(io.NewSectionReader(file, 0, in.size), columns); err != nil {
				return cli.UsageErrorf("%s: %w", s.path, err)
			}
		}
	}
	table, err := s.Open(in, columns.columns)
	if err != nil {
		return cli.UsageErrorf("%s: %w", s.path, err)
	}
	read, err := columns.locateColumns(table)
	if err != nil {
		return cli.UsageErrorf("%s: %w", s.path, err)
	}
	fmt.Fprintf(out.Err, "import: %s; columns %s\n", table.DetectedFormat(), read)
	for _, warning := range columns.checkIgnoredColumns() {
		out.Warning(warning.Detail, warning.Code)
	}

	ctx, stop := context.WithCancelCause(cmd.Context())
	defer stop(nil)
	to, end, err := openTarget(ctx, c, out, s.dryRun, s.timeout)
	if err != nil {
		return err
	}
	defer end()
	jobs, order := make(chan rowJob), make(chan rowJob, 4*workers)
	var workerGroup sync.WaitGroup
	if agents, ok := t.(*onboardingImporter); ok {
		workerGroup.Go(func() { s.processAgents(ctx, stop, to, c, agents, jobs) })
	} else {
		for range workers {
			workerGroup.Go(func() {
				for j := range jobs {
					s.processJob(ctx, stop, to, t, j)
				}
			})
		}
	}
	var failed error
	workerGroup.Go(func() {
		defer close(order)
		defer close(jobs)
		failed = s.dispatchRows(ctx, table, columns, t, jobs, order)
	})
	printErr := s.printResults(out, order, in)
	workerGroup.Wait()
	return rootCause(printErr, failed, context.Cause(ctx))
}

// checkReadable reads a file to its end, so that one that is damaged or beyond a limit changes nothing.
func (s importSource) checkReadable(in io.Reader, columns *columnLayout) error {
	table, err := s.Open(in, columns.columns)
	if err != nil {
		return err
	}
	for err == nil {
		_, err = table.Next()
	}
	if errors.Is(err, io.EOF) {
		return nil
	}
	return fmt.Errorf("%w; nothing was imported", err)
}

// rootCause returns the root cause of a failed import.
func rootCause(printErr, read, ended error) error {
	switch {
	case ended != nil:
		return fmt.Errorf("the import ended early; run the command again to resume: %w", ended)
	case read != nil:
		return read
	}
	return printErr
}

// dispatchRows dispatches rows to the workers. It returns an error if the file cannot be read.
func (s importSource) dispatchRows(ctx context.Context, table *sheet.Reader, columns *columnLayout, t rowImporter, jobs, order chan<- rowJob) error {
	var pending sync.WaitGroup
	occurrences, inFlight := map[fingerprint]uint32{}, map[string]bool{}
	for position := firstRowOrderToken(); ; {
		from, err := table.Next()
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil && s.dryRun {
			return cli.UsageErrorf("%s: %w; the real run would import the earlier rows", s.path, err)
		}
		if err != nil {
			return cli.UsageErrorf("%s: %w; earlier rows were imported", s.path, err)
		}
		r := columns.extractRow(from)
		position = position.next()
		r.orderToken = position
		if r.cells["id"] == "" {
			print := r.computeFingerprint(t.columns())
			r.duplicates = occurrences[print]
			occurrences[print]++
		}
		alone, names := t.orderingKeys(r)
		if alone || len(inFlight) > maxTrackedIDs || slices.ContainsFunc(names, func(name string) bool { return inFlight[name] }) {
			pending.Wait()
			clear(inFlight)
		}
		for _, name := range names {
			inFlight[name] = name != ""
		}
		j := rowJob{r, make(chan rowResult, 1), &pending}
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

// maxTrackedIDs limits the set of identifiers tracked for rows in flight.
const maxTrackedIDs = 1000

// processJob imports one row. An error that is not specific to the row stops the import.
func (s importSource) processJob(ctx context.Context, stop context.CancelCauseFunc, to importTarget, t rowImporter, j rowJob) {
	defer j.pending.Done()
	defer close(j.done)
	defer j.row.orderToken.finish()
	if ctx.Err() != nil {
		return
	}
	within, cancel := context.WithTimeout(ctx, s.timeout)
	defer cancel()
	result, err := importOrReject(within, to, t, j.row)
	if err != nil {
		stop(err)
		return
	}
	result.changes, result.writes = nil, nil // JSON output holds every result until the end
	j.done <- result
}

// importOrReject returns the result of one row. An error is not specific to the row.
func importOrReject(ctx context.Context, to importTarget, t rowImporter, r row) (a rowResult, err error) {
	if r.isTotalsRow() {
		return rowResult{Line: r.line, Outcome: skipped, Detail: "totals row", cause: newInputError("totals_row", "", "totals row")}, nil
	}
	if err = r.validate(); err == nil {
		a, err = t.importRow(ctx, to, r)
	}
	problem, _ := errors.AsType[*client.Problem](err)
	switch {
	case err == nil:
	case cli.IsRejection(err) && (!to.isDryRun || problem.Status != http.StatusRequestEntityTooLarge):
		a = rowResult{ID: a.ID, Outcome: rejected, Detail: formatProblem(problem), cause: err}
	case errors.As(err, new(*cli.UsageError)):
		a = rowResult{ID: a.ID, Outcome: rejected, Detail: err.Error(), cause: err}
	default:
		return a, fmt.Errorf("line %d: %w", r.line, err)
	}
	a.Line = r.line
	if r.seemsCutOff {
		a.Warnings = append(a.Warnings, newNotice("cut_off", "", "the file ends in the middle of this row: check that it is complete"))
	}
	return a, nil
}

// formatProblem formats an API error for a row, using dotted field names.
func formatProblem(p *client.Problem) string {
	if len(p.Errors) == 0 {
		return p.Detail
	}
	var list []string
	for _, e := range p.Errors {
		pointer := strings.TrimPrefix(e.Pointer, "/changes/0/body") // the first change of a set is the agent
		list = append(list, strings.ReplaceAll(strings.Trim(pointer, "/"), "/", ".")+": "+e.Detail)
	}
	return strings.Join(list, "; ")
}

// printResults prints the results in row order, followed by the count of each outcome.
func (s importSource) printResults(out *cli.Printer, order <-chan rowJob, in *countingReader) error {
	counts := map[string]int{}
	rows, keepsRemoval := 0, false
	responses := []rowResult{}
	var written error
	var warnings warningSummary
	next := time.Now().Add(progressInterval)
	for j := range order {
		a, done := <-j.done
		if !done {
			continue
		}
		rows++
		warnings.add(a)
		keepsRemoval = keepsRemoval || slices.ContainsFunc(a.Warnings, func(warning notice) bool { return warning.Code == revoked.Code })
		counts[a.Outcome]++
		if out.Format == cli.FormatTable || out.Format == cli.FormatName {
			if written == nil {
				written = s.printResult(out, a)
			}
		} else {
			responses = append(responses, a)
		}
		if now := time.Now(); now.After(next) && !showsLiveProgress(out) {
			next = now.Add(progressInterval)
			fmt.Fprintf(out.Err, "import: %s so far%s, %d rejected\n", cli.FormatCount(rows, "row"), in.percent(), counts[rejected])
		}
	}
	if out.Format != cli.FormatTable && out.Format != cli.FormatName && written == nil {
		raw, err := json.Marshal(map[string]any{"dry_run": s.dryRun, "items": responses})
		if err == nil {
			_, err = out.PrintIfStructured(raw)
		}
		written = err
	}
	warnings.print(out)
	dryRunPrefix := ""
	if s.dryRun {
		dryRunPrefix = "would be "
	}
	fmt.Fprintf(out.Err, "import: %s: %d %screated, %d changed, %d unchanged, %d skipped, %d rejected\n",
		cli.FormatCount(rows, "row"), counts[created], dryRunPrefix, counts[changed], counts[unchanged], counts[skipped], counts[rejected])
	if written == nil && counts[rejected] > 0 {
		return fmt.Errorf("%d of %s %w", counts[rejected], cli.FormatCount(rows, "row"), errRejected)
	}
	if written == nil && s.dryRun && keepsRemoval {
		return cli.ErrChanges
	}
	return written
}

// progressInterval is the interval of progress messages when results are not printed to a terminal.
const progressInterval = 5 * time.Second

// A countingReader counts the bytes read from a file.
type countingReader struct {
	io.Reader
	size int64 // 0 if unknown
	read atomic.Int64
}

// Read implements io.Reader.
func (r *countingReader) Read(p []byte) (int, error) {
	n, err := r.Reader.Read(p)
	r.read.Add(int64(n))
	return n, err
}

func (r *countingReader) percent() string {
	if r.size == 0 {
		return ""
	}
	return fmt.Sprintf(", about %d%% of the file", min(100, r.read.Load()*100/r.size))
}

func showsLiveProgress(out *cli.Printer) bool {
	file, ok := out.Out.(*os.File)
	return ok && isatty.IsTerminal(file.Fd())
}

func (s importSource) printResult(out *cli.Printer, a rowResult) error {
	if out.Format == cli.FormatName {
		if a.Outcome == rejected {
			return nil
		}
		return out.Line("%s", a.ID)
	}
	colour := map[string]cli.Colour{created: cli.Green, changed: cli.Yellow, rejected: cli.Red}[a.Outcome]
	message := fmt.Sprintf("line %d: ", a.Line)
	if a.ID != "" {
		message += a.ID + " "
	}
	if s.dryRun && (a.Outcome == created || a.Outcome == changed) {
		message += "would be "
	}
	message = cli.SanitizeForTerminal(message) + out.Colourize(colour, cmp.Or(outcomeLabels[a.Outcome], a.Outcome))
	if a.Detail != "" {
		message += ": " + cli.SanitizeForTerminal(a.Detail)
	}
	return out.Text(message + "\n")
}

// Package batch implements `rondo batch`, which sends write requests from a file, one per
// line.
//
// It reads the file and reports rejected lines. Package httpapi/client sends the requests and
// retries them.
package batch

import (
	"bufio"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"sync/atomic"
	"time"

	"github.com/spf13/cobra"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/fsm/shellword"
	"github.com/rondohq/rondo/httpapi/client"
)

const commandHelp = `Send the API requests in a file, in order. Each line is a JSON object with the
method, path and body:

  {"method":"PUT","path":"/v1/contacts/ann","body":{"name":"Ann Lee"}}

Rejected lines are reported and do not stop the batch. With -o json, each response
is printed on its own line. If the batch is interrupted, the error shows an
idempotency key. Run the same file with --key KEY to resume without applying any
line twice.`

const (
	maxLineBytes     = 1 << 20 // above the node's limit, so that the node reports the error
	progressInterval = 5 * time.Second
)

// Command returns `rondo batch`. defaults are the servers to use if none is specified.
func Command(defaults []string) *cobra.Command {
	o := cli.New(defaults)
	cmd := &cobra.Command{
		Use: "batch FILE", Short: "Send many write requests from a file", Long: commandHelp + "\n\n" + cli.ExitHelp, Args: cobra.ExactArgs(1),
		Example: "  rondo batch changes.ndjson\n  my-crm --changes | rondo batch - -o json",
	}
	o.AddFlags(cmd)
	cmd.Flags().StringVar(&o.Key, "key", "", "idempotency key of an interrupted run of the same file, to resume it")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if o.Output != cli.FormatTable && o.Output != cli.FormatJSON {
			return cli.UsageErrorf("--output is %q: use table or json", o.Output)
		}
		c, err := o.Client()
		if err != nil {
			return err
		}
		defer c.Close()
		f := &batchFile{path: args[0], Reader: cmd.InOrStdin()}
		if f.path != "-" {
			opened, err := os.Open(f.path)
			if err != nil {
				return &cli.UsageError{Err: err}
			}
			defer opened.Close()
			f.Reader = opened
		}
		if o.Key == "" {
			o.Key = rand.Text()
		}
		return f.send(cmd.Context(), c, o, o.Printer(cmd))
	}
	return cmd
}

// A batchFile is the input of a batch.
type batchFile struct {
	io.Reader
	path    string // - is standard input
	pending atomic.Int64
	err     error // a read or parse error; valid only after all results have arrived
}

// yieldWrites yields the file's requests, stopping at the first invalid line.
func (f *batchFile) yieldWrites(yield func(client.Write) bool) {
	lines := bufio.NewScanner(f)
	lines.Buffer(nil, maxLineBytes)
	lines.Split(splitAnyLineEnding())
	number := 0
	for lines.Scan() {
		number++
		requests, err := parseRequests(lines.Bytes())
		if err != nil {
			f.err = cli.UsageErrorf("%s: line %d: %w; earlier lines were sent", f.path, number, err)
			return
		}
		for _, r := range requests {
			w := client.Write{Method: r.Method, Path: r.Path, Key: r.Key, IfMatch: r.IfMatch, UnlessErased: r.UnlessErased, Note: number}
			if r.Body != nil {
				w.Body = r.Body
			}
			if r.Outcome != nil {
				w.Outcome = r.Outcome
			}
			f.pending.Add(1)
			if !yield(w) {
				return
			}
		}
	}
	if err := lines.Err(); err != nil {
		f.err = cli.UsageErrorf("%s: line %d: %w; earlier lines were sent", f.path, number+1, err)
	}
}

var errRejected = errors.New("rejected: fix and resend only those lines")

// send sends the file and reports the results.
func (f *batchFile) send(ctx context.Context, c *client.Client, o *cli.Options, out *cli.Printer) error {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	late := f.startIdleTimer(cancel, o.Timeout)
	defer late.Stop()
	done, rejected, next := 0, 0, time.Now().Add(progressInterval)
	for result, err := range c.Batch(ctx, f.yieldWrites, client.Key(o.Key)) {
		if silent, ok := errors.AsType[*client.UnansweredError](err); ok {
			silent.Key = o.Key // the key for resuming the whole file
		}
		if err != nil {
			return fmt.Errorf("the batch stopped after %s; resume it with --key %s: %w", cli.FormatCount(done, "line"), shellword.Quote(o.Key), err)
		}
		f.pending.Add(-1)
		late.Reset(o.Timeout)
		done++
		result.Line = result.Write.Note.(int)
		rejection := result.Err()
		if rejection != nil {
			rejected++
		}
		if err := showResult(out, result, rejection); err != nil {
			return err
		}
		if now := time.Now(); now.After(next) {
			next = now.Add(progressInterval)
			fmt.Fprintf(out.Err, "batch: %s so far, %d rejected\n", cli.FormatCount(done, "line"), rejected)
		}
	}
	fmt.Fprintf(out.Err, "batch: %s: %d succeeded, %d rejected\n", cli.FormatCount(done, "line"), done-rejected, rejected)
	if f.err == nil && rejected > 0 {
		return fmt.Errorf("%d of %s %w", rejected, cli.FormatCount(done, "line"), errRejected)
	}
	return f.err
}

// startIdleTimer returns a timer that cancels the batch if requests are pending and no response has
// arrived for the timeout.
func (f *batchFile) startIdleTimer(cancel context.CancelCauseFunc, timeout time.Duration) (late *time.Timer) {
	late = time.AfterFunc(timeout, func() {
		if f.pending.Load() > 0 {
			cancel(context.DeadlineExceeded)
			return
		}
		late.Reset(timeout)
	})
	return late
}

func showResult(out *cli.Printer, result client.Result, rejection error) error {
	if out.Format == cli.FormatJSON {
		text, err := json.Marshal(result)
		if err != nil {
			return fmt.Errorf("encode the response to line %d: %w", result.Line, err)
		}
		return out.Text(string(text) + "\n") //nolint:wrapcheck // it says where it could not write
	}
	if result.Status == http.StatusNoContent && result.Write.UnlessErased != "" {
		return out.Text(fmt.Sprintf("line %d: skipped, because the contact was erased\n", result.Line))
	}
	if rejection == nil {
		out.PrintBatchWarnings(fmt.Sprintf("line %d: ", result.Line), result.Body)
		return nil
	}
	return out.Text(fmt.Sprintf("line %d: %s: %s\n", result.Line, out.Colourize(cli.Red, "rejected"), cli.SanitizeForTerminal(rejection.Error()))) //nolint:wrapcheck // likewise
}

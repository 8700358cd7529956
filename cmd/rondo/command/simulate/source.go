package simulate

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"slices"
	"time"

	"filippo.io/age"
	"github.com/mattn/go-isatty"
	"github.com/spf13/cobra"

	"github.com/rondohq/rondo/cluster/archive"
	"github.com/rondohq/rondo/cmd/rondo/check/replay"
	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi"
	"github.com/rondohq/rondo/httpapi/client"
)

// A historySource is where the history comes from: a cluster, unless a backup or a log is named.
type historySource struct {
	*cli.Options
	eventLogOptions

	backup, start, identity string
	since, until            string // the part of a log
	wrapUp                  time.Duration
	patience                string
}

// behaviourAssumptions holds the assumptions that both requests take.
type behaviourAssumptions struct {
	WrapUpSeconds   int64  `json:"wrap_up_seconds"`
	PatienceSeconds *int64 `json:"patience_seconds,omitempty"`
}

type eventLogOptions struct {
	log    string
	format replay.Format
	zone   string
	gap    time.Duration
}

func newSource(cmd *cobra.Command, defaults []string, formats string) *historySource {
	s := &historySource{Options: cli.New(defaults)}
	s.AddFlags(cmd)
	cmd.PersistentFlags().Lookup("output").Usage = formats
	cmd.PersistentFlags().Lookup("timeout").Usage = "time limit for each request, including retries"
	f := cmd.Flags()
	f.StringVar(&s.backup, "backup", "", "read the history from a backup or snapshot file instead of a cluster")
	f.StringVar(&s.identity, "identity", "", "age identity file for encrypted backups")
	f.StringVar(&s.log, "log", "", "read the history from another product's event log or call log, as CSV or .xlsx")
	f.DurationVar(&s.wrapUp, "wrap-up", 0, "time for which a conversation keeps its slot after it is closed (default: fitted for a call log, the team's for staffing, otherwise 0)")
	f.StringVar(&s.patience, "patience", "", "mean time after which customers give up, or none (default: fitted)")
	cli.SetFlagType(f.Lookup("patience"), cli.DurationType)
	f.DurationVar(&s.gap, "absence-gap", 0, "gap between calls from which an agent in a call log counts as absent (default: fitted)")
	f.StringVar(&s.zone, "zone", "", "time zone of days and hours, such as Europe/Berlin")
	replay.AddLogFlags(f, &s.format)
	return s
}

// openClient returns a client for the history, and fills in the assumptions about people.
func (s *historySource) openClient(cmd *cobra.Command, p *behaviourAssumptions, withinSeconds int64) (*client.Client, error) {
	if err := s.validate(p); err != nil {
		return nil, err
	}
	var offline httpapi.Offline
	var err error
	switch {
	case s.log != "":
		offline.Log, err = s.historyFromLog(cmd, withinSeconds)
	case s.backup != "":
		if offline.State, err = s.readBackup(s.backup); err == nil && s.start != "" {
			offline.Backup, err = s.readBackup(s.start)
		}
	}
	if p.WrapUpSeconds = int64(s.wrapUp / time.Second); err != nil {
		return nil, err
	}
	if s.log == "" && s.backup == "" {
		return s.Client()
	}
	handler, err := offline.Handler()
	if err != nil {
		return nil, err
	}
	return client.New(client.Options{Servers: []string{"localhost"}, Transport: inProcessTransport{handler}})
}

func (s *historySource) validate(p *behaviourAssumptions) error {
	switch {
	case s.log != "" && s.backup != "":
		return cli.UsageErrorf("--log and --backup are two histories: use one of them")
	case s.start != "" && s.backup == "":
		return cli.UsageErrorf("--start needs the history that follows it: add --backup with a newer backup, or one from rondo snapshot save")
	case s.wrapUp < 0 || s.gap < 0:
		return cli.UsageErrorf("--wrap-up and --absence-gap cannot be negative: use a duration such as 30s")
	case s.patience == "none":
		p.PatienceSeconds = new(int64(0))
	case s.patience != "":
		mean, err := cli.ParseDuration(s.patience)
		if err != nil || mean < time.Second {
			return cli.UsageErrorf("--patience is %q: use a duration such as 5m, a number of seconds, or none", s.patience)
		}
		p.PatienceSeconds = new(int64(mean / time.Second))
	}
	return s.Validate()
}

func (s *historySource) readBackup(path string) (*store.State, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, &cli.UsageError{Err: err}
	}
	defer f.Close()
	body, err := s.decryptIfNeeded(bufio.NewReader(f))
	if err != nil {
		return nil, cli.UsageErrorf("%s is encrypted: %w", path, err)
	}
	state, err := archive.Read(body)
	if err != nil {
		return nil, cli.UsageErrorf("%s is not a readable backup: %w", path, err)
	}
	return state, nil
}

// decryptIfNeeded goes by the content and not the name, because a copy of a backup is often renamed.
func (s *historySource) decryptIfNeeded(body *bufio.Reader) (io.Reader, error) {
	const header = "age-encryption.org/"
	if first, _ := body.Peek(len(header)); string(first) != header {
		return body, nil
	}
	if s.identity == "" {
		return nil, errors.New("name the file with its key, with --identity")
	}
	keys, err := os.ReadFile(s.identity)
	if err != nil {
		return nil, fmt.Errorf("read --identity: %w", err)
	}
	identities, err := age.ParseIdentities(bytes.NewReader(keys))
	if err != nil {
		return nil, fmt.Errorf("--identity is not an age identity file: %w", err)
	}
	plain, err := age.Decrypt(body, identities...)
	if err != nil {
		return nil, fmt.Errorf("none of the keys in %s decrypts it: %w", s.identity, err)
	}
	return plain, nil
}

// inProcessTransport sends requests to a handler, so that a backup is never exposed on a port.
type inProcessTransport struct{ http.Handler }

// RoundTrip implements http.RoundTripper.
func (p inProcessTransport) RoundTrip(r *http.Request) (*http.Response, error) {
	response, received := httptest.NewRecorder(), r.Clone(r.Context())
	if received.RemoteAddr = "127.0.0.1:0"; received.Body == nil {
		received.Body = http.NoBody
	}
	p.ServeHTTP(response, received)
	return response.Result(), nil
}

// pollForResult repeats a request until it has a result, and shows the progress meanwhile. The node cancels the
// work when the requests stop.
func (s *historySource) pollForResult(cmd *cobra.Command, c *client.Client, path string, body any) (json.RawMessage, error) {
	meter := newProgressMeter(cmd.ErrOrStderr(), "Simulating")
	defer meter.clear()
	for {
		var status struct {
			Done     bool
			Progress float64
			Result   json.RawMessage
		}
		ctx, cancel := context.WithTimeout(cmd.Context(), s.Timeout)
		meta, err := c.Do(ctx, http.MethodPost, path, body, &status)
		cancel()
		switch {
		case cmd.Context().Err() != nil:
			return nil, errCancelled
		case err != nil:
			return nil, rewriteErrorWithFlags(err)
		case status.Done:
			return status.Result, nil
		}
		c = c.StartAt(slices.Index(c.Servers(), meta.Server))
		meter.show(status.Progress)
	}
}

var errCancelled = errors.New("cancelled; nothing was changed")

// flagNames maps the fields of the requests to the flags that set them.
var flagNames = map[string]string{
	"/since": "--since", "/until": "--until", "/start": "--start", "/like": "--like", "/fixed_closing": "--fixed-closing", "/team": "team", "/changes": "--with", "/at": "--at", "/zone": "--zone",
	"/percent": "--goal", "/within_seconds": "time to assignment", "/work_seconds": "--work", "/wrap_up_seconds": "--wrap-up", "/patience_seconds": "--patience",
}

func rewriteErrorWithFlags(err error) error {
	if problem, ok := errors.AsType[*client.Problem](err); ok {
		for k, field := range problem.Errors {
			if name := flagNames[field.Pointer]; name != "" {
				problem.Rename(k, name)
			}
		}
	}
	return err
}

// A progressMeter shows progress: in place on a terminal, and otherwise as a line every ten seconds.
type progressMeter struct {
	out       io.Writer
	label     string
	terminal  bool
	lastDrawn time.Time
}

func newProgressMeter(out io.Writer, label string) *progressMeter {
	f, isFile := out.(*os.File)
	return &progressMeter{out, label, isFile && isatty.IsTerminal(f.Fd()), time.Now()}
}

func (m *progressMeter) show(done float64) {
	switch since := time.Since(m.lastDrawn); {
	case m.terminal && since > time.Second/4:
		fmt.Fprintf(m.out, "\r%s: %.0f%% (Ctrl-C to cancel)", m.label, 100*done)
	case since > 10*time.Second:
		fmt.Fprintf(m.out, "%s: %.0f%%\n", m.label, 100*done)
	default:
		return
	}
	m.lastDrawn = time.Now()
}

func (m *progressMeter) clear() {
	if m.terminal {
		fmt.Fprint(m.out, "\r\x1b[K")
	}
}

package drill

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"
	"unicode/utf8"

	"github.com/spf13/cobra"

	"github.com/rondohq/rondo/cluster/sleep"
	"github.com/rondohq/rondo/cmd/rondo/check/history"
	"github.com/rondohq/rondo/cmd/rondo/check/runreport"
	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
)

// Labels reach a drill through a file in its directory, because the cluster may be down. The drill
// locks the file while it runs, and removes it at the end.
const (
	labelsFile    = "labels.ndjson"
	maxLabelChars = 200
)

type label struct {
	At   time.Time `json:"at"`
	Text string    `json:"text"`
	End  bool      `json:"end,omitempty"`
}

func labelCommand(o *options) *cobra.Command {
	var dir string
	var end bool
	cmd := &cobra.Command{
		Use:   "label [TEXT]",
		Short: "Name a fault in the report of a running drill",
		Long: `Mark this moment in the report of a drill that runs on this machine. A later
--end turns the mark into a shaded period. Without TEXT, it ends the latest label.
A new label waits up to --timeout for a drill that is still starting.`,
		Args: cobra.MaximumNArgs(1),
	}
	cmd.Flags().StringVar(&dir, "out", "", "the drill's directory (default: that of the one drill running in the current directory)")
	cmd.Flags().BoolVar(&end, "end", false, "end the fault")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		text := cleanLabelText(strings.Join(args, ""))
		if text == "" && !end || utf8.RuneCountInString(text) > maxLabelChars {
			return cli.UsageErrorf("TEXT must have 1 to %d characters, such as \"n2 unplugged\"", maxLabelChars)
		}
		if !end {
			awaitDrill(cmd.Context(), cmd.ErrOrStderr(), dir, o.Timeout)
		}
		return addLabel(dir, label{At: time.Now(), Text: text, End: end})
	}
	return cmd
}

func cleanLabelText(text string) string {
	return strings.Join(strings.Fields(cli.SanitizeForTerminal(text)), " ")
}

// awaitDrill waits until a drill accepts labels, unless the drill in dir has already ended.
func awaitDrill(ctx context.Context, log io.Writer, dir string, timeout time.Duration) {
	_, err := os.Stat(filepath.Join(dir, runreport.JSONFile))
	if dir != "" && err == nil || len(findLabelsFiles(dir)) > 0 {
		return
	}
	fmt.Fprintf(log, "Waiting up to %s (--timeout) for a drill to start.\n", timeout)
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	for ctx.Err() == nil && len(findLabelsFiles(dir)) == 0 {
		sleep.For(ctx, pollInterval)
	}
}

func addLabel(dir string, l label) error {
	paths := findLabelsFiles(dir)
	if len(paths) == 0 && dir != "" {
		return cli.UsageErrorf("no drill is running in %s: it has ended or did not start; see its output", dir)
	}
	if len(paths) != 1 {
		return cli.UsageErrorf("found %d running drills; pass the directory of one to --out", len(paths))
	}
	path := paths[0]
	earlier, err := readLabels(path)
	if err != nil {
		return err
	}
	if l.End && findOpenFault(labelsToFaults(earlier, l.At), l.Text) < 0 {
		return cli.UsageErrorf("--end: no such label is open; begin one with: rondo drill label TEXT")
	}
	file, err := os.OpenFile(path, os.O_WRONLY|os.O_APPEND, 0)
	if err != nil {
		return fmt.Errorf("%w; run this command as the user who runs the drill", err)
	}
	return errors.Join(json.NewEncoder(file).Encode(l), file.Close())
}

// findLabelsFiles returns the labels files of the drills that are running in dir, or else in the current directory.
func findLabelsFiles(dir string) []string {
	paths := []string{filepath.Join(dir, labelsFile)}
	if dir == "" {
		paths, _ = filepath.Glob(filepath.Join("*", labelsFile)) // the pattern is valid
	}
	return slices.DeleteFunc(paths, func(path string) bool { return !isLocked(path) })
}

// openLabels accepts labels until the returned file is closed, as it is when the drill is killed.
func openLabels(dir string) (*os.File, error) {
	file, err := os.OpenFile(filepath.Join(dir, labelsFile), os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o644)
	if err != nil {
		return nil, err
	}
	if err := syscall.Flock(int(file.Fd()), syscall.LOCK_EX); err != nil {
		return nil, errors.Join(fmt.Errorf("lock %s: %w", file.Name(), err), file.Close())
	}
	return file, nil
}

func isLocked(path string) bool {
	file, err := os.Open(path)
	if err != nil {
		return false
	}
	defer file.Close()
	return errors.Is(syscall.Flock(int(file.Fd()), syscall.LOCK_SH|syscall.LOCK_NB), syscall.EWOULDBLOCK)
}

// closeLabels returns the labelled faults of a drill, and accepts no more.
func closeLabels(dir string, began time.Time) ([]history.Fault, error) {
	path := filepath.Join(dir, labelsFile)
	labels, err := readLabels(path)
	if err == nil {
		err = os.Remove(path)
	}
	return labelsToFaults(labels, began), err
}

func readLabels(path string) (labels []label, err error) {
	data, err := os.ReadFile(path)
	for line := range bytes.Lines(data) {
		var l label
		if err := json.Unmarshal(line, &l); err != nil {
			return labels, fmt.Errorf("%s: %w", path, err)
		}
		labels = append(labels, l)
	}
	return labels, err
}

// labelsToFaults pairs labels with their ends. A fault without an end has no length.
func labelsToFaults(labels []label, began time.Time) (faults []history.Fault) {
	for _, l := range labels {
		atUs := l.At.Sub(began).Microseconds()
		if !l.End {
			faults = append(faults, history.Fault{Kind: "fault", Description: l.Text, BeginUs: atUs, EndUs: atUs})
		} else if at := findOpenFault(faults, l.Text); at >= 0 {
			faults[at].EndUs = max(atUs, faults[at].BeginUs+1)
		}
	}
	return faults
}

func findOpenFault(faults []history.Fault, text string) int {
	for at, f := range slices.Backward(faults) {
		if f.EndUs == f.BeginUs && (text == "" || text == f.Description) {
			return at
		}
	}
	return -1
}

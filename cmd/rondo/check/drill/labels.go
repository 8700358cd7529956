package drill

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"
	"unicode/utf8"

	"github.com/spf13/cobra"

	"github.com/rondohq/rondo/cmd/rondo/check/history"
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

func labelCommand() *cobra.Command {
	var dir string
	var end bool
	cmd := &cobra.Command{
		Use:   "label [TEXT]",
		Short: "Name a fault in the report of a running drill",
		Long: `Mark this moment in the report of a drill that runs on this machine. A later
--end turns the mark into a shaded period. Without TEXT, it ends the latest label.`,
		Args: cobra.MaximumNArgs(1),
	}
	cmd.Flags().StringVar(&dir, "out", "", "the drill's directory (default: that of the one drill running in the current directory)")
	cmd.Flags().BoolVar(&end, "end", false, "end the fault")
	cmd.RunE = func(_ *cobra.Command, args []string) error {
		return addLabel(dir, label{At: time.Now(), Text: strings.Join(args, ""), End: end})
	}
	return cmd
}

func addLabel(dir string, l label) error {
	l.Text = strings.Join(strings.Fields(cli.SanitizeForTerminal(l.Text)), " ")
	if l.Text == "" && !l.End || utf8.RuneCountInString(l.Text) > maxLabelChars {
		return cli.UsageErrorf("TEXT must have 1 to %d characters, such as \"n2 unplugged\"", maxLabelChars)
	}
	path, err := findLabelsFile(dir)
	if err != nil {
		return err
	}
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

func findLabelsFile(dir string) (string, error) {
	paths := []string{filepath.Join(dir, labelsFile)}
	if dir == "" {
		paths, _ = filepath.Glob(filepath.Join("*", labelsFile)) // the pattern is valid
	}
	paths = slices.DeleteFunc(paths, func(path string) bool { return !isLocked(path) })
	if len(paths) != 1 {
		return "", cli.UsageErrorf("found %d running drills; pass the directory of one to --out", len(paths))
	}
	return paths[0], nil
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

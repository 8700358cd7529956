package history

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"slices"
	"strings"
)

// A checker cannot tell a lost file from a run in which nothing happened, so missing evidence would
// hide violations or invent them. The summary is therefore written last, with the length of every file.
//
// Invariant: Load returns no run if a file is missing or has lost lines. The lengths are line counts
// and not checksums, so that a tester can edit a history to see a check fail.

// ErrNoHistory means that a path is not a directory with a history.
var ErrNoHistory = errors.New("found no history")

// evidencePatterns match the files that Load reads line by line.
var evidencePatterns = []string{
	opsFile, keysFile, faultsFile, exitsFile, termsFile, probesFile, samplesFile, deliveriesFile, replacementsFile,
	watchFiles, logFiles, dumpDir + "/*/*.ndjson",
}

// A savedSummary is the content of endFile.
type savedSummary struct {
	RunSummary
	Lines map[string]int `json:"lines"` // by path within the run's directory
}

// writeSummary completes a history whose other files are closed.
func writeSummary(dir string, summary RunSummary) error {
	saved := savedSummary{RunSummary: summary, Lines: map[string]int{}}
	files := os.DirFS(dir)
	for _, pattern := range evidencePatterns {
		names, _ := fs.Glob(files, pattern) // the patterns are valid
		for _, name := range names {
			count, err := countLines(files, name)
			if err != nil {
				return err
			}
			saved.Lines[name] = count
		}
	}
	return writeJSONFile(dir, endFile, saved)
}

// readVerifiedSummary returns the summary of a history, or an error that names the files which are incomplete.
func readVerifiedSummary(dir string) (RunSummary, error) {
	files := os.DirFS(dir)
	exists := func(name string) bool {
		_, err := fs.Stat(files, name)
		return err == nil || errors.Is(err, fs.ErrPermission) // reading it then reports the cause
	}
	if !slices.ContainsFunc([]string{configFile, endFile, opsFile}, exists) {
		return RunSummary{}, ErrNoHistory
	}
	var saved savedSummary
	if err := readJSONFile(dir, endFile, &saved); err != nil {
		return RunSummary{}, err
	}
	if saved.Lines == nil {
		return RunSummary{}, fmt.Errorf("%s has no line counts, so an older release wrote it; check it with that release", endFile)
	}
	var gaps []string
	for _, name := range slices.Sorted(maps.Keys(saved.Lines)) {
		count, err := countLines(files, name)
		switch {
		case errors.Is(err, fs.ErrNotExist):
			gaps = append(gaps, name+" is missing")
		case err != nil:
			return RunSummary{}, err
		case count < saved.Lines[name]:
			gaps = append(gaps, fmt.Sprintf("%s has %d of %d lines", name, count, saved.Lines[name]))
		}
	}
	if len(gaps) > 0 {
		return RunSummary{}, fmt.Errorf(`%s; copy the whole directory again, or if you removed lines on purpose, update "lines" in %s`,
			strings.Join(gaps, ", "), endFile)
	}
	return saved.RunSummary, nil
}

// countLines counts line breaks, as wc -l does, so a line that was cut short does not count.
func countLines(files fs.FS, name string) (int, error) {
	file, err := files.Open(name)
	if err != nil {
		return 0, err
	}
	defer file.Close()
	var count lineCounter
	_, err = io.Copy(&count, file)
	return int(count), err
}

type lineCounter int

func (c *lineCounter) Write(data []byte) (int, error) {
	*c += lineCounter(bytes.Count(data, []byte("\n")))
	return len(data), nil
}

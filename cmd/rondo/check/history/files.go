package history

import (
	"bufio"
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"sync"
)

// The files in a run's directory.
const (
	configFile = "run.json"
	endFile    = "end.json"
	opsFile    = "ops.ndjson"
	keysFile   = "keys.ndjson"
	faultsFile = "faults.ndjson"
	exitsFile  = "exits.ndjson"
	termsFile  = "terms.ndjson"
	watchFiles = "watch-*.ndjson"
	logFiles   = "*.log" // written by the servers
	dumpDir    = "nodes"

	probesFile     = "probes.ndjson"
	samplesFile    = "samples.ndjson"
	deliveriesFile = "deliveries.ndjson"

	replacementsFile = "replacements.ndjson"
)

// A Writer records a run in progress. It is safe for concurrent use. Errors are collected and
// returned by Close.
type Writer struct {
	dir   string
	mu    sync.Mutex
	files map[string]*lineFile
	end   *RunSummary
	err   error

	activity Run // only Ops, KeyOps, Faults, Terms, Probes and Deliveries, which only grow
}

type lineFile struct {
	file   *os.File
	buffer *bufio.Writer
}

// NewWriter returns a Writer for dir, which must exist.
func NewWriter(dir string) *Writer { return &Writer{dir: dir, files: map[string]*lineFile{}} }

// WriteConfig writes the configuration of the run, replacing any earlier one.
func (w *Writer) WriteConfig(c Config) { w.recordError(writeJSONFile(w.dir, configFile, c)) }

// WriteEnd sets the summary of the run, which Close writes.
func (w *Writer) WriteEnd(e RunSummary) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.end = &e
}

// AppendOp appends a completed operation.
func (w *Writer) AppendOp(o Op) { appendActivity(w, opsFile, &w.activity.Ops, o) }

// AppendKeyOp appends a completed register or list operation.
func (w *Writer) AppendKeyOp(o KeyOp) { appendActivity(w, keysFile, &w.activity.KeyOps, o) }

// AppendFault appends a healed fault.
func (w *Writer) AppendFault(f Fault) { appendActivity(w, faultsFile, &w.activity.Faults, f) }

// AppendExit appends an unexpected server exit.
func (w *Writer) AppendExit(e Exit) { w.appendLine(exitsFile, e) }

// AppendTerm appends a newly observed term.
func (w *Writer) AppendTerm(t Term) { appendActivity(w, termsFile, &w.activity.Terms, t) }

// AppendProbe appends a completed probe.
func (w *Writer) AppendProbe(p Probe) { appendActivity(w, probesFile, &w.activity.Probes, p) }

// AppendSample appends a completed request.
func (w *Writer) AppendSample(s Sample) { w.appendLine(samplesFile, s) }

// AppendDelivery appends an accepted webhook request.
func (w *Writer) AppendDelivery(d Delivery) {
	appendActivity(w, deliveriesFile, &w.activity.Deliveries, d)
}

func appendActivity[T any](w *Writer, file string, list *[]T, item T) {
	w.appendLine(file, item)
	w.mu.Lock()
	defer w.mu.Unlock()
	*list = append(*list, item)
}

// Activity returns the operations, faults, terms, probes and deliveries so far. The caller must not change them.
func (w *Writer) Activity() Run {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.activity
}

// AppendEvent appends an event that the watcher of node received.
func (w *Writer) AppendEvent(node string, e Event) {
	w.appendLine(watchFile(node), e)
}

// watchFile escapes the name, because that of a drill's endpoint is an address, which can have a path.
func watchFile(node string) string { return strings.Replace(watchFiles, "*", url.PathEscape(node), 1) }

// WriteDump writes the final state of node.
func (w *Writer) WriteDump(node string, d Dump) {
	dir := filepath.Join(w.dir, dumpDir, node)
	err := os.MkdirAll(dir, 0o755)
	for name, part := range d.parts() {
		if err == nil {
			err = writeLines(filepath.Join(dir, name), *part)
		}
	}
	w.recordError(err)
}

func writeLines(path string, lines [][]byte) error {
	file, err := os.Create(path)
	if err != nil {
		return err
	}
	out := bufio.NewWriter(file)
	for _, line := range lines {
		fmt.Fprintf(out, "%s\n", bytes.TrimSpace(line)) // Flush returns the first error
	}
	return errors.Join(out.Flush(), file.Close())
}

func (d *Dump) parts() map[string]*[][]byte {
	return map[string]*[][]byte{
		"decisions.ndjson": &d.Decisions, "conversations.ndjson": &d.Conversations, "agents.ndjson": &d.Agents,
		"rotations.ndjson": &d.Teams, "events.ndjson": &d.Events,
	}
}

func writeJSONFile(dir, name string, v any) error {
	data, err := json.MarshalIndent(v, "", "  ")
	if err != nil {
		return err
	}
	return os.WriteFile(filepath.Join(dir, name), append(data, '\n'), 0o644)
}

func (w *Writer) appendLine(name string, v any) {
	data, err := json.Marshal(v)
	w.mu.Lock()
	defer w.mu.Unlock()
	to := w.files[name]
	if to == nil && err == nil {
		var file *os.File
		if file, err = os.Create(filepath.Join(w.dir, name)); err == nil {
			to = &lineFile{file, bufio.NewWriter(file)}
			w.files[name] = to
		}
	}
	if err == nil {
		_, err = to.buffer.Write(append(data, '\n'))
	}
	w.err = errors.Join(w.err, err)
}

func (w *Writer) recordError(err error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.err = errors.Join(w.err, err)
}

// Close flushes and closes the files, and returns all errors of the Writer. Only if there are none does it
// write the summary, without which Load rejects the directory.
func (w *Writer) Close() error {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, to := range w.files {
		w.err = errors.Join(w.err, to.buffer.Flush(), to.file.Close())
	}
	w.files = map[string]*lineFile{}
	if w.err == nil && w.end != nil {
		w.err = writeSummary(w.dir, *w.end)
	}
	if w.err != nil {
		return fmt.Errorf("write the history: %w", w.err)
	}
	return nil
}

// Save writes a run that was recorded in memory, so that Load can read it. It leaves out the servers' logs.
func Save(dir string, run *Run) error {
	w := NewWriter(dir)
	w.WriteConfig(run.Config)
	appendLines(w, opsFile, run.Ops)
	appendLines(w, keysFile, run.KeyOps)
	appendLines(w, faultsFile, run.Faults)
	appendLines(w, exitsFile, run.Exits)
	appendLines(w, termsFile, run.Terms)
	appendLines(w, probesFile, run.Probes)
	appendLines(w, samplesFile, run.Samples)
	appendLines(w, deliveriesFile, run.Deliveries)
	appendLines(w, replacementsFile, run.Replacements)
	for node, events := range run.Watches {
		w.recordError(writeLines(filepath.Join(dir, watchFile(node)), nil)) // a stream without events is evidence too
		appendLines(w, watchFile(node), events)
	}
	for node, dump := range run.Nodes {
		w.WriteDump(node, dump)
	}
	w.WriteEnd(run.End)
	return w.Close()
}

func appendLines[T any](w *Writer, file string, items []T) {
	for _, item := range items {
		w.appendLine(file, item)
	}
}

// Load reads a run from its directory. It returns an error if any evidence is missing or truncated.
func Load(dir string) (*Run, error) {
	end, err := readVerifiedSummary(dir)
	if err != nil {
		return nil, fmt.Errorf("read the history in %s: %w", dir, err)
	}
	run := &Run{End: end, Watches: map[string][]Event{}, Nodes: map[string]Dump{}, Logs: map[string][]string{}}
	err = errors.Join(readJSONFile(dir, configFile, &run.Config),
		readLines(filepath.Join(dir, keysFile), &run.KeyOps), readLines(filepath.Join(dir, samplesFile), &run.Samples),
		readLines(filepath.Join(dir, probesFile), &run.Probes), readLines(filepath.Join(dir, deliveriesFile), &run.Deliveries),
		readLines(filepath.Join(dir, opsFile), &run.Ops), readLines(filepath.Join(dir, faultsFile), &run.Faults),
		readLines(filepath.Join(dir, exitsFile), &run.Exits), readLines(filepath.Join(dir, termsFile), &run.Terms),
		readLines(filepath.Join(dir, replacementsFile), &run.Replacements))
	for _, path := range findFiles(dir, watchFiles) {
		node, e := url.PathUnescape(strings.TrimSuffix(strings.TrimPrefix(filepath.Base(path), "watch-"), ".ndjson"))
		var events []Event
		err = errors.Join(err, e, readLines(path, &events))
		run.Watches[node] = events
	}
	for _, path := range findFiles(dir, logFiles) {
		data, e := os.ReadFile(path)
		err = errors.Join(err, e)
		run.Logs[strings.TrimSuffix(filepath.Base(path), ".log")] = strings.Split(string(data), "\n")
	}
	for _, path := range findFiles(dir, dumpDir+"/*") {
		var d Dump
		for name, part := range d.parts() {
			data, e := os.ReadFile(filepath.Join(path, name))
			err = errors.Join(err, e)
			if data = bytes.TrimSpace(data); len(data) > 0 {
				*part = bytes.Split(data, []byte("\n"))
			}
		}
		run.Nodes[filepath.Base(path)] = d
	}
	if err != nil {
		return nil, fmt.Errorf("read the history in %s: %w", dir, err)
	}
	return run, nil
}

// findFiles returns the paths in dir that match pattern. Unlike filepath.Glob, it takes the name of dir literally.
func findFiles(dir, pattern string) []string {
	paths, _ := fs.Glob(os.DirFS(dir), pattern) // the patterns are valid
	for at, path := range paths {
		paths[at] = filepath.Join(dir, path)
	}
	return paths
}

func readJSONFile(dir, name string, into any) error {
	data, err := os.ReadFile(filepath.Join(dir, name))
	if errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("%s is missing; use a complete copy of a run that has finished", name)
	}
	if err != nil {
		return err
	}
	if err := json.Unmarshal(data, into); err != nil {
		return fmt.Errorf("%s is truncated or damaged: %w", name, err)
	}
	return nil
}

// readLines decodes a file of JSON lines. A missing file counts as empty, because the Writer
// creates files on first use. The summary lists those that must exist.
func readLines[T any](path string, into *[]T) error {
	file, err := os.Open(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	defer file.Close()
	in := json.NewDecoder(bufio.NewReader(file))
	for { // Decoder.More would take a stray closing bracket for the end of the file
		var v T
		err := in.Decode(&v)
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return fmt.Errorf("%s: %w", path, err)
		}
		*into = append(*into, v)
	}
}

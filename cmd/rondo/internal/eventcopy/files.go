package eventcopy

import (
	"bytes"
	"compress/gzip"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/rondohq/rondo/cluster/atomicfile"
	"github.com/rondohq/rondo/httpapi/client"
)

const (
	linesSuffix = ".ndjson"
	dayLayout   = "2006-01-02"
)

// Files stores events as lines, in one file per day.
type Files struct {
	directory string
	compress  bool // gzip the files of completed days

	lock   *os.File
	day    string   // day of the current file; "" if there is none
	file   *os.File // the current file; nil if none is open
	source string   // of the last event; "" if there is none
}

// NewFiles returns a Target that stores events in directory. If compress is set, completed days
// are gzipped.
func NewFiles(directory string, compress bool) *Files {
	return &Files{directory: directory, compress: compress}
}

func (f *Files) String() string { return f.directory }

// Source implements Target.
func (f *Files) Source() string { return f.source }

// Open finds the last complete line and truncates any partial line left by a crash.
func (f *Files) Open(context.Context) (last string, err error) {
	if err := os.MkdirAll(f.directory, 0o750); err != nil {
		return "", permanentErrorf("create the events directory: %w", err)
	}
	if f.lock, err = lockFile(filepath.Join(f.directory, ".lock")); err != nil {
		return "", fmt.Errorf("%s: %w", f.directory, err)
	}
	days, err := f.listDays(linesSuffix)
	if err != nil {
		return "", err
	}
	for _, day := range slices.Backward(days) {
		f.day = day
		line, err := f.reopenCurrentDay()
		if err != nil {
			return "", err
		}
		if line == nil { // a crash occurred before the first line was complete
			_ = f.file.Close()
			f.file, f.day = nil, ""
			continue
		}
		var event struct{ ID, Source string }
		if err := json.Unmarshal(line, &event); err != nil || event.ID == "" {
			return "", permanentErrorf("the last line of %s is not a valid event: repair or move the file", f.path(day))
		}
		f.source = event.Source
		return event.ID, f.compressPastDays(days)
	}
	packed, err := f.listDays(linesSuffix + ".gz")
	if err != nil {
		return "", err
	}
	if len(packed) > 0 {
		return "", permanentErrorf("%s contains compressed files but no %s file to resume from: restore the last one, or start a new copy in another location", f.directory, linesSuffix)
	}
	return "0", nil
}

func (f *Files) path(day string) string { return filepath.Join(f.directory, day+linesSuffix) }

// listDays returns the days that have a file with the given suffix, in order.
func (f *Files) listDays(suffix string) (list []string, err error) {
	entries, err := os.ReadDir(f.directory) // sorted by name
	if err != nil {
		return nil, fmt.Errorf("list event files: %w", err)
	}
	for _, entry := range entries {
		day, lines := strings.CutSuffix(entry.Name(), suffix)
		if _, err := time.Parse(dayLayout, day); lines && err == nil {
			list = append(list, day)
		}
	}
	return list, nil
}

// reopenCurrentDay opens the current day's file, truncates it after its last complete line, and returns
// that line, or nil if there is none.
func (f *Files) reopenCurrentDay() (line []byte, err error) {
	if f.file, err = os.OpenFile(f.path(f.day), os.O_RDWR, 0); err != nil {
		return nil, fmt.Errorf("resume the event file: %w", err)
	}
	size, err := f.file.Seek(0, io.SeekEnd)
	if err != nil {
		return nil, fmt.Errorf("resume the event file: %w", err)
	}
	// Search a growing tail of the file for its last two newlines.
	for enough := int64(64 << 10); ; enough *= 4 {
		begin := max(0, size-enough)
		tail := make([]byte, size-begin)
		if _, err := f.file.ReadAt(tail, begin); err != nil && !errors.Is(err, io.EOF) {
			return nil, fmt.Errorf("resume the event file: %w", err)
		}
		end := bytes.LastIndexByte(tail, '\n')
		before := bytes.LastIndexByte(tail[:max(end, 0)], '\n')
		if before < 0 && begin > 0 {
			continue
		}
		completeSize := begin + int64(end) + 1
		if err := f.file.Truncate(completeSize); err != nil {
			return nil, fmt.Errorf("truncate a partial line: %w", err)
		}
		if _, err := f.file.Seek(completeSize, io.SeekStart); err != nil || end < 0 {
			return nil, err
		}
		return tail[before+1 : end], nil
	}
}

// WriteBatch appends a batch and syncs it to disk. Open removes a partially written line.
func (f *Files) WriteBatch(_ context.Context, batch []client.Event) error {
	var lines bytes.Buffer
	before := f.day
	for _, e := range batch {
		f.source = e.Source
		if day := e.Time.UTC().Format(dayLayout); day > f.day || f.file == nil {
			if err := errors.Join(f.flush(&lines), f.startDay(day)); err != nil {
				return fmt.Errorf("write events: %w", err)
			}
		}
		lines.Write(eventJSON(e))
		lines.WriteByte('\n')
	}
	if err := f.flush(&lines); err != nil {
		return fmt.Errorf("write events: %w", err)
	}
	if f.day == before {
		return nil
	}
	days, err := f.listDays(linesSuffix)
	return errors.Join(err, f.compressPastDays(days))
}

func (f *Files) flush(lines *bytes.Buffer) error {
	if lines.Len() == 0 {
		return nil
	}
	_, err := lines.WriteTo(f.file)
	return errors.Join(err, f.file.Sync())
}

// startDay starts the file of a day.
func (f *Files) startDay(day string) (err error) {
	if f.file != nil {
		if err := f.file.Close(); err != nil {
			return err
		}
	}
	f.day = day
	if f.file, err = os.OpenFile(f.path(day), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o640); err != nil {
		return err
	}
	return atomicfile.SyncDir(f.directory)
}

// compressPastDays compresses the files of all days before the current one.
func (f *Files) compressPastDays(days []string) error {
	for _, day := range days {
		if f.compress && day < f.day {
			if err := compressFile(f.path(day)); err != nil {
				return fmt.Errorf("compress %s: %w", f.path(day), err)
			}
		}
	}
	return nil
}

// compressFile replaces a file with its gzipped version. After a crash, at least one of the two is
// complete.
func compressFile(path string) error {
	from, err := os.Open(path)
	if err != nil {
		return err
	}
	defer from.Close()
	if err := atomicfile.RemoveLeftovers(path + ".gz"); err != nil {
		return err
	}
	err = atomicfile.ReplaceFile(path+".gz", 0o640, func(to *os.File) error {
		packed := gzip.NewWriter(to)
		_, err := io.Copy(packed, from)
		return errors.Join(err, packed.Close())
	})
	if err != nil {
		return err
	}
	return os.Remove(path)
}

// Close closes the current file and releases the lock.
func (f *Files) Close() {
	for _, open := range []*os.File{f.file, f.lock} {
		if open != nil {
			_ = open.Close() // all data has been synced
		}
	}
	f.file, f.lock, f.day = nil, nil, ""
}

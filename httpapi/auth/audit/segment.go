package audit

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"time"
)

// A segment is one log file, such as 2026-12-22.ndjson.
//
// Invariant: times increase within a segment. If the clock is set far back, the day gets another
// segment, 2026-12-22.2.ndjson.
type segment struct {
	day    string
	number int // 1 for the day's first segment
}

var segmentName = regexp.MustCompile(`^([0-9]{4}-[0-9]{2}-[0-9]{2})(?:\.([2-9]|[1-9][0-9]{1,3}))?\.ndjson$`)

func (s segment) name() string {
	if s.number <= 1 {
		return s.day + ".ndjson"
	}
	return s.day + "." + strconv.Itoa(s.number) + ".ndjson"
}

func parseSegment(name string) (segment, bool) {
	found := segmentName.FindStringSubmatch(name)
	if found == nil {
		return segment{}, false
	}
	number, _ := strconv.Atoi(found[2])
	return segment{found[1], max(number, 1)}, true
}

func (s segment) compare(o segment) int {
	if s.day != o.day {
		return bytes.Compare([]byte(s.day), []byte(o.day))
	}
	return s.number - o.number
}

// listSegments lists the segments in dir, oldest first, ignoring other files.
func listSegments(dir string) ([]segment, error) {
	entries, err := os.ReadDir(dir)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("list the audit log: %w", err)
	}
	var list []segment
	for _, e := range entries {
		if s, ok := parseSegment(e.Name()); ok && e.Type().IsRegular() {
			list = append(list, s)
		}
	}
	slices.SortFunc(list, segment.compare)
	return list, nil
}

const (
	dayLayout = "2006-01-02"

	// maxClockStepBack is how far the clock may go back without starting a new segment. Lines are then
	// stamped microseconds after the previous line.
	maxClockStepBack = time.Minute

	tailBytes = 64 << 10 // longer than any line
)

// An activeSegment is the segment being written.
type activeSegment struct {
	segment
	file *os.File
	size int64
	last time.Time // of the newest line
}

// openSegmentAt opens the segment for now, appending to any existing content.
func openSegmentAt(dir string, now time.Time) (*activeSegment, error) {
	list, err := listSegments(dir)
	if err != nil {
		return nil, err
	}
	s := &activeSegment{segment: segment{now.UTC().Format(dayLayout), 1}}
	for _, old := range list {
		if old.day == s.day {
			s.segment = old
		}
	}
	for {
		if err := s.open(dir); err != nil {
			return nil, err
		}
		if s.last.Sub(now) <= maxClockStepBack {
			return s, nil
		}
		_ = s.file.Close()
		s.number++
	}
}

func (s *activeSegment) open(dir string) (err error) {
	if s.file, err = os.OpenFile(filepath.Join(dir, s.name()), os.O_RDWR|os.O_CREATE, 0o600); err != nil {
		return fmt.Errorf("open the audit log: %w", err)
	}
	if err = s.truncatePartialLine(); err != nil {
		_ = s.file.Close()
		return fmt.Errorf("read the end of the audit log: %w", err)
	}
	return nil
}

// truncatePartialLine finds the end of the last complete line and discards a partial line left by a
// crash.
func (s *activeSegment) truncatePartialLine() error {
	info, err := s.file.Stat()
	if err != nil {
		return err
	}
	s.size, s.last = info.Size(), time.Time{}
	for s.size > 0 {
		tail := make([]byte, min(s.size, tailBytes))
		if _, err := s.file.ReadAt(tail, s.size-int64(len(tail))); err != nil && !errors.Is(err, io.EOF) {
			return err
		}
		completeSize := bytes.LastIndexByte(tail, '\n') + 1
		s.size -= int64(len(tail) - completeSize)
		if completeSize > 0 {
			line := tail[bytes.LastIndexByte(tail[:completeSize-1], '\n')+1 : completeSize]
			s.last, _ = time.Parse(timeLayout, lineTimestamp(line)) // zero for a foreign line
			break
		}
	}
	if s.size == info.Size() {
		return nil
	}
	return s.file.Truncate(s.size)
}

// lineTimestamp returns a line's time, or "" if this package did not write the line.
func lineTimestamp(line []byte) string {
	const opening = `{"time":"`
	if !bytes.HasPrefix(line, []byte(opening)) || len(line) < len(opening)+len(timeLayout) {
		return ""
	}
	return string(line[len(opening) : len(opening)+len(timeLayout)])
}

// nextTimestamp returns the time for the next line: now, or just after the previous line.
func (s *activeSegment) nextTimestamp(now time.Time) time.Time {
	now = now.Truncate(time.Microsecond)
	if !now.After(s.last) {
		now = s.last.Add(time.Microsecond)
	}
	s.last = now
	return now
}

// coversTime reports whether a line at now belongs in this segment.
func (s *activeSegment) coversTime(now time.Time) bool {
	return s.day == now.UTC().Format(dayLayout) && s.last.Sub(now) <= maxClockStepBack
}

// isIntact reports whether the file is unchanged. An operator may have deleted or truncated it to
// free space.
func (s *activeSegment) isIntact(dir string) bool {
	openInfo, err := s.file.Stat()
	pathInfo, errThere := os.Stat(filepath.Join(dir, s.name()))
	return err == nil && errThere == nil && os.SameFile(openInfo, pathInfo) && pathInfo.Size() == s.size
}

// append writes all of lines or nothing, undoing a partial write.
func (s *activeSegment) append(lines []byte) error {
	n, err := s.file.WriteAt(lines, s.size)
	if err != nil {
		if n > 0 {
			_ = s.file.Truncate(s.size) // if this fails, the next write overwrites the partial data
		}
		return fmt.Errorf("write the audit log: %w", err)
	}
	s.size += int64(n)
	return nil
}

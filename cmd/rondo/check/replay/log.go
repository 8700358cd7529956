package replay

import (
	_ "embed" // the sample
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/rondohq/rondo/cmd/rondo/internal/sheet"
)

// Limits of an event log.
const (
	EventsMax     = 10_000_000
	NameMaxRunes  = 200
	AttributesMax = 16
)

// A Format names the columns and activities of an event log. Fields left empty are detected,
// using the names in DefaultFormat and other common names.
type Format struct {
	Case, Activity, Resource, Time string // column names
	TimeLayout                     string // Go time layout; times without a zone are UTC
	Closed                         string // the activity that closes a case
	Taken                          string // the activity by which a person takes a case

	// Attributes are the columns stored as conversation attributes, taken from the case's first
	// event. If nil, the default columns that exist are used.
	Attributes []string

	// Settings that cannot always be detected from the file.
	Encoding string         // an encoding name for textfile.NewReader
	Sheet    string         // the sheet of a workbook
	Dates    string         // DayFirst or MonthFirst
	Zone     *time.Location // zone for day boundaries; nil uses each timestamp's own zone
}

// DefaultFormat returns the format of the example help desk log.
func DefaultFormat() Format {
	return Format{
		Case: "Case ID", Activity: "Activity", Resource: "Resource", Time: "Complete Timestamp",
		Closed: "Closed", Taken: "Take in charge ticket",
	}
}

// Common column names, in addition to those of DefaultFormat. The first of each list is the XES
// name.
var (
	caseNames     = []string{"case:concept:name", "case", "ticket id", "ticket", "conversation id", "conversation", "incident id", "trace id"}
	activityNames = []string{"concept:name", "activity name", "event", "action"}
	resourceNames = []string{"org:resource", "agent", "assignee", "user", "person", "employee"}
	timeNames     = []string{"time:timestamp", "timestamp", "time", "date", "datetime", "end timestamp", "created at"}
)

var defaultAttributes = []string{"seriousness", "customer", "product"}

// columns returns the header columns to look for, in the order in which rows are read.
func (f Format) columns() ([]sheet.Column, error) {
	if len(f.Attributes) > AttributesMax {
		return nil, fmt.Errorf("%d attribute columns were requested, the limit is %d", len(f.Attributes), AttributesMax)
	}
	d := DefaultFormat()
	list := []sheet.Column{{Name: d.Case, Aliases: caseNames}, {Name: d.Activity, Aliases: activityNames}, {Name: d.Resource, Aliases: resourceNames}, {Name: d.Time, Aliases: timeNames}}
	for i, requested := range []struct{ name, flag string }{{f.Case, "--case-column"}, {f.Activity, "--activity-column"}, {f.Resource, "--resource-column"}, {f.Time, "--time-column"}} {
		if requested.name != "" {
			list[i] = sheet.Column{Name: requested.name}
		}
		list[i].Flag = requested.flag
	}
	names, optional := f.Attributes, f.Attributes == nil
	if optional {
		names = defaultAttributes
	}
	for _, name := range names {
		list = append(list, sheet.Column{Name: name, Optional: optional})
	}
	return list, nil
}

// An Event is one line of the log.
type Event struct {
	Line                     int // line number in the file, from 1
	Case, Activity, Resource string
	At                       time.Time
}

// A Log is an event log in memory, sorted by time. Events with equal times keep their file
// order.
type Log struct {
	Format      Format // with the detected names
	Events      []Event
	Attributes  map[string]map[string]string // by case: column to value, from the first event
	Description string                       // human-readable description of the detected format
}

// printDetectedFormat prints the detected format.
func (l *Log) printDetectedFormat(stderr io.Writer) {
	for message := range strings.SplitSeq(l.Description, "\n") {
		fmt.Fprintln(stderr, "replay: "+message)
	}
}

// ReadLog reads an event log in any file format that package sheet supports. A row that does not
// match format is an error that names the line. If the dates turn out to be day-first only after
// some were parsed, the log is read twice, which requires r to be an io.Seeker.
func ReadLog(r io.Reader, format Format) (*Log, error) {
	log, err := readLog(r, format)
	if !errors.Is(err, errDayFirst) {
		return log, err
	}
	file, ok := r.(io.Seeker)
	if ok {
		_, err = file.Seek(0, io.SeekStart)
	}
	if !ok || err != nil {
		return nil, errors.New("the log's dates start with the day: use --dates " + DayFirst)
	}
	format.Dates = DayFirst
	return readLog(r, format)
}

func readLog(r io.Reader, format Format) (*Log, error) {
	columns, err := format.columns()
	if err != nil {
		return nil, err
	}
	rows, err := sheet.Options{Encoding: format.Encoding, Sheet: format.Sheet}.Open(r, columns)
	if err != nil {
		return nil, err
	}
	p := newLogParser(rows, format, columns)
	for {
		row, err := rows.Next()
		if errors.Is(err, io.EOF) {
			break
		}
		if err == nil {
			err = p.parseEvent(row)
		}
		if err != nil {
			return nil, err
		}
	}
	if len(p.log.Events) == 0 {
		return nil, errors.New("the log has a header but no events")
	}
	if err := p.timestamps.validateDateOrder(); err != nil {
		return nil, err
	}
	f := p.log.Format
	p.log.Description = fmt.Sprintf("%s; columns %q, %q, %q, %q; %s", rows.DetectedFormat(), f.Case, f.Activity, f.Resource, f.Time, p.timestamps.describeFormat())
	slices.SortStableFunc(p.log.Events, func(a, b Event) int { return a.At.Compare(b.At) })
	return p.log, nil
}

// A logParser turns rows into a Log.
type logParser struct {
	log           *Log
	timestamps    timestampParser
	columnIndexes []int // column positions: case, activity, resource, time, attributes
	attributes    []string
	names         map[string]string    // interned strings
	activities    map[string]string    // activity to its spelling in the format
	first         map[string]time.Time // time of each case's first event
}

func newLogParser(rows *sheet.Reader, format Format, columns []sheet.Column) *logParser {
	p := &logParser{columnIndexes: rows.ColumnIndexes, timestamps: timestampParser{layout: format.TimeLayout, dates: format.Dates}, names: map[string]string{}, activities: map[string]string{}, first: map[string]time.Time{}}
	for i, name := range []*string{&format.Case, &format.Activity, &format.Resource, &format.Time} {
		*name = rows.Header[rows.ColumnIndexes[i]]
	}
	d := DefaultFormat()
	if format.Closed == "" {
		format.Closed = d.Closed
	}
	if format.Taken == "" {
		format.Taken = d.Taken
	}
	for _, c := range columns[4:] {
		p.attributes = append(p.attributes, c.Name)
	}
	p.log = &Log{Format: format, Attributes: map[string]map[string]string{}}
	return p
}

// parseEvent reads one row.
func (p *logParser) parseEvent(row sheet.Row) error {
	if len(p.log.Events) == EventsMax {
		return fmt.Errorf("line %d: the log has more than %d events: split it", row.Line, EventsMax)
	}
	f := p.log.Format
	event := Event{Line: row.Line}
	for i, field := range []struct {
		name string
		to   *string
	}{{f.Case, &event.Case}, {f.Activity, &event.Activity}, {f.Resource, &event.Resource}} {
		var err error
		if *field.to, err = p.internField(row.Cells[p.columnIndexes[i]]); err != nil {
			return fmt.Errorf("line %d, column %q: %w", row.Line, field.name, err)
		}
	}
	activity, known := p.activities[event.Activity]
	if !known {
		activity = f.canonicalActivity(event.Activity)
		p.activities[event.Activity] = activity
	}
	event.Activity = activity
	// A closing event often has no resource, and the resource is not used.
	missing := ""
	switch {
	case event.Case == "":
		missing = f.Case
	case event.Activity == "":
		missing = f.Activity
	case event.Resource == "" && event.Activity != f.Closed:
		missing = f.Resource
	}
	if missing != "" {
		return fmt.Errorf("line %d: %q is empty", row.Line, missing)
	}
	at := strings.TrimSpace(row.Cells[p.columnIndexes[3]])
	var err error
	if event.At, err = p.timestamps.parse(at, row.Line); err != nil {
		hint := "which is " + errNoTime.Error() + ": set the format with --time-layout"
		if f.TimeLayout != "" {
			hint = fmt.Sprintf("expected the form %q of --time-layout", f.TimeLayout)
		}
		return fmt.Errorf("line %d: %q is %q, %s", row.Line, f.Time, at, hint)
	}
	p.log.Events = append(p.log.Events, event)
	return p.storeAttributes(event, row)
}

// storeAttributes stores the attributes of a case's first event.
func (p *logParser) storeAttributes(event Event, row sheet.Row) error {
	if first, ok := p.first[event.Case]; ok && !event.At.Before(first) {
		return nil
	}
	p.first[event.Case] = event.At
	kept := make(map[string]string, len(p.attributes))
	for i, name := range p.attributes {
		at := p.columnIndexes[4+i]
		if at < 0 {
			continue
		}
		value, err := p.internField(row.Cells[at])
		if err != nil {
			return fmt.Errorf("line %d, column %q: %w", event.Line, name, err)
		}
		if value != "" {
			kept[name] = value
		}
	}
	p.log.Attributes[event.Case] = kept
	return nil
}

// internField trims, validates and interns a field.
func (p *logParser) internField(field string) (string, error) {
	field = strings.TrimSpace(field)
	if known, ok := p.names[field]; ok {
		return known, nil
	}
	if n := utf8.RuneCountInString(field); n > NameMaxRunes {
		return "", fmt.Errorf("the value has %d characters, the limit is %d", n, NameMaxRunes)
	}
	plain := strings.Join(strings.Fields(field), " ") // line breaks in a cell become spaces
	p.names[strings.Clone(field)] = plain
	return plain, nil
}

// the sample

// SamplePath is the path that selects the built-in sample log.
const SamplePath = "sample"

// sample is a fictional help desk log: four agents and a week of tickets.
//
//go:embed sample.csv
var sample string

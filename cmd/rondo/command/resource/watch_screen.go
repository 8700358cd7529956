package resource

import (
	"bytes"
	"fmt"
	"os"
	"strings"
	"time"

	"github.com/rondohq/rondo/cmd/rondo/internal/catalog"
	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
)

// plainLines prints one line per change, for logs and pipes.
type plainLines struct {
	printer *cli.Printer
	last    string
	seen    map[string]bool // notifications by id
	offered string          // id of the last offer printed
}

func (l *plainLines) desk(d agentScreen) error {
	first := l.last == ""
	clock := time.Now().Format(time.TimeOnly)
	if line := d.headline(); line != l.last {
		l.last = line
		if err := l.printer.Line("%s %s", clock, line); err != nil {
			return err
		}
	}
	for _, offer := range d.Offers { // one at most
		if l.offered == nameOf(offer) {
			break
		}
		l.offered = nameOf(offer)
		if err := l.printer.Line("%s %s %s", clock, d.Agent, offered(offer)); err != nil {
			return err
		}
	}
	seen := make(map[string]bool, len(d.Notices)) // rebuilt each time, so that it stays bounded
	for i := len(d.Notices) - 1; i >= 0; i-- {
		n := d.Notices[i]
		seen[nameOf(n)] = true
		if first || l.seen[nameOf(n)] {
			continue
		}
		if err := l.printer.Line("%s %s: %s %s", clock, d.Agent, cli.Text(n["kind"]), cli.Text(n["conversation"])); err != nil {
			return err
		}
	}
	l.seen = seen
	return nil
}

func (l *plainLines) trouble(says string) { tell(l.printer, says) }
func (l *plainLines) again() error        { return nil }
func (l *plainLines) end()                {}

// headline summarises the counts in one line.
func (d *agentScreen) headline() string {
	return fmt.Sprintf("%s is %s: %s open, %s of them unread; %s waiting; unread notifications: %s",
		d.Agent, d.Presence, d.Open, d.Unread, d.Waiting, d.Told)
}

// ANSI escape sequences: enter the alternate screen and hide the cursor, undo that, move to the
// top left, erase to the end of the line, and erase to the end of the screen.
const (
	enterScreen = "\x1b[?1049h\x1b[?25l"
	leaveScreen = "\x1b[?25h\x1b[?1049l"
	toCorner    = "\x1b[H"
	emptyRight  = "\x1b[K"
	emptyBelow  = "\x1b[J"
)

// A screen is the full-screen surface. To avoid flicker, each frame overwrites the previous one
// in a single write, and only if it differs.
type screen struct {
	printer *cli.Printer
	file    *os.File
	now     agentScreen
	matter  string // current error, shown until a refresh succeeds
	since   time.Time
	last    string
}

func newScreen(p *cli.Printer) *screen {
	s := &screen{printer: p}
	s.file, _ = p.Out.(*os.File)
	return s
}

func (s *screen) desk(d agentScreen) error {
	s.now = d
	return s.again()
}

// troubleShown is the minimum time that an error stays on screen.
const troubleShown = 5 * time.Second

func (s *screen) trouble(says string) {
	if says == "" && time.Since(s.since) < troubleShown {
		return
	}
	s.matter, s.since = says, time.Now()
	_ = s.again() // the next frame reports a write error
}

func (s *screen) again() error {
	columns, rows := s.printer.Columns, 0
	if s.file != nil {
		columns, rows = cli.TerminalSize(s.file)
	}
	columns-- // terminals differ in how they wrap at the last column
	picture := paint(s.now, s.matter, columns, max(rows, rowsLeast), s.printer.Coloured)
	if picture == s.last {
		return nil
	}
	begin := toCorner
	if s.last == "" {
		begin = enterScreen + toCorner
	}
	s.last = picture
	lines := strings.Split(strings.TrimSuffix(picture, "\n"), "\n")
	return s.printer.Text(begin + strings.Join(lines, emptyRight+"\r\n") + emptyRight + emptyBelow)
}

func (s *screen) end() {
	if s.last != "" {
		_ = s.printer.Text(leaveScreen) // best effort: the terminal may be gone
	}
}

const (
	rowsLeast = 20 // a shorter terminal shows only the top
	rowsFixed = 11 // two title lines, plus a blank line, a header and a footer per list
)

// columnTight is the minimum column width. On a narrow terminal, the last columns are dropped.
const columnTight = 10

var screenColumns = []catalog.Column{
	catalog.Plain("CUSTOMER", "/customer"), catalog.Plain("CONVERSATION", "/id"), catalog.Plain("UNREAD", "/unread"),
	catalog.Ago("LAST INBOUND", "/last_inbound_at"), catalog.Ago("LAST OUTBOUND", "/last_outbound_at"),
	catalog.Plain("INBOX", "/inbox"), catalog.Plain("PRIORITY", "/priority"), catalog.Plain("TAGS", "/tags"),
}

var queueColumns = []catalog.Column{
	catalog.Plain("WAITING", "/customer"), catalog.Plain("CONVERSATION", "/id"), catalog.Plain("STATE", "/assignment/state"),
	catalog.Ago("SINCE", "/assignment/since"), catalog.Plain("TEAM", "/team"), catalog.Plain("INBOX", "/inbox"),
}

var toldColumns = []catalog.Column{
	catalog.Plain("NOTIFICATION", "/kind"), catalog.Plain("CONVERSATION", "/conversation"), catalog.Ago("SINCE", "/at"), catalog.Plain("READ", "/read"), catalog.Plain("ID", "/id"),
}

// offeredColumns returns the columns for offers that were fetched at the given time.
func offeredColumns(read time.Time) []catalog.Column {
	return []catalog.Column{
		catalog.Plain("OFFERED", "/customer"), catalog.Plain("CONVERSATION", "/conversation"), catalog.Left("SECONDS LEFT", "/seconds_left", read),
		catalog.Plain("OFFER", "/id"), catalog.Plain("TEAM", "/team"), catalog.Plain("INBOX", "/inbox"),
	}
}

// paint renders a snapshot to fit columns and rows. Open conversations get half of the free
// rows.
func paint(d agentScreen, matter string, columns, rows int, coloured bool) string {
	var b bytes.Buffer
	line := func(text string, colour cli.Colour) {
		_ = cli.WriteTable(&b, []string{""}, [][]cli.Cell{{{Text: text, Colour: colour}}}, columns, coloured) // writing to a buffer cannot fail
	}
	part := func(columnsOf []catalog.Column, docs []cli.Doc, most int, none string) {
		line("", cli.Plain)
		if len(docs) == 0 {
			line(none, cli.Dim)
			return
		}
		columnsOf = columnsOf[:min(len(columnsOf), max(1, (columns+2)/columnTight))]
		p := cli.Printer{Out: &b, Coloured: coloured, Columns: columns}
		_ = table(&p, columnsOf, docs[:min(len(docs), most)])
		switch {
		case len(docs) >= watchedMost: // the total is unknown
			line("... and more", cli.Dim)
		case len(docs) > most:
			line(fmt.Sprintf("... and %d more", len(docs)-most), cli.Dim)
		}
	}
	line(d.headline(), cli.Bold)
	line(matter, cli.Yellow)
	free := max(rows-rowsFixed, 4)
	if len(d.Offers) > 0 {
		part(offeredColumns(d.read), d.Offers, len(d.Offers), "")
		free -= len(d.Offers) + 2 // plus a blank line and a header
	}
	part(screenColumns, d.Conversations, free/2, "No open conversations.")
	part(queueColumns, d.Queue, free/4, "No queued conversations for "+or(strings.Join(d.Teams, ", "), "this agent, who is in no team")+".")
	part(toldColumns, d.Notices, free/4, "No notifications.")
	lines := strings.SplitAfter(b.String(), "\n")
	return strings.Join(lines[:min(len(lines), rows)], "")
}

func or(text, otherwise string) string {
	if text == "" {
		return otherwise
	}
	return text
}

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

// lineDisplay prints one line per change, for logs and pipes.
type lineDisplay struct {
	printer *cli.Printer
	last    string
	seen    map[string]bool // notifications by id
	offered string          // id of the last offer printed
}

func (l *lineDisplay) showSnapshot(d agentWorkSnapshot) error {
	first := l.last == ""
	clock := time.Now().Format(time.TimeOnly)
	if line := d.headline(); line != l.last {
		l.last = line
		if err := l.printer.Line("%s %s", clock, line); err != nil {
			return err
		}
	}
	for _, offer := range d.Offers { // one at most
		if l.offered == resourceID(offer) {
			break
		}
		l.offered = resourceID(offer)
		if err := l.printer.Line("%s %s %s", clock, d.Agent, describeOffer(offer)); err != nil {
			return err
		}
	}
	seen := make(map[string]bool, len(d.Notifications)) // rebuilt each time, so that it stays bounded
	for i := len(d.Notifications) - 1; i >= 0; i-- {
		n := d.Notifications[i]
		seen[resourceID(n)] = true
		if first || l.seen[resourceID(n)] {
			continue
		}
		if err := l.printer.Line("%s %s: %s %s", clock, d.Agent, cli.FormatValue(n["kind"]), cli.FormatValue(n["conversation"])); err != nil {
			return err
		}
	}
	l.seen = seen
	return nil
}

func (l *lineDisplay) showError(message string) { printToStderr(l.printer, message) }
func (l *lineDisplay) redraw() error            { return nil }
func (l *lineDisplay) close()                   {}

// headline summarises the counts in one line.
func (s *agentWorkSnapshot) headline() string {
	return fmt.Sprintf("%s is %s: %s open, %s of them unread; %s waiting; unread notifications: %s",
		s.Agent, s.Presence, s.Open, s.Unread, s.Waiting, s.UnreadNotifications)
}

// ANSI escape sequences: enter the alternate screen and hide the cursor, undo that, move to the
// top left, erase to the end of the line, and erase to the end of the screen.
const (
	enterScreen = "\x1b[?1049h\x1b[?25l"
	leaveScreen = "\x1b[?25h\x1b[?1049l"
	cursorHome  = "\x1b[H"
	eraseLine   = "\x1b[K"
	eraseBelow  = "\x1b[J"
)

// A fullScreenDisplay is the full-screen surface. To avoid flicker, each frame overwrites the previous one
// in a single write, and only if it differs.
type fullScreenDisplay struct {
	printer   *cli.Printer
	file      *os.File
	snapshot  agentWorkSnapshot
	errorText string // current error, shown until a refresh succeeds
	since     time.Time
	last      string
}

func newFullScreenDisplay(p *cli.Printer) *fullScreenDisplay {
	s := &fullScreenDisplay{printer: p}
	s.file, _ = p.Out.(*os.File)
	return s
}

func (s *fullScreenDisplay) showSnapshot(d agentWorkSnapshot) error {
	s.snapshot = d
	return s.redraw()
}

// errorDisplayTime is the minimum time that an error stays on screen.
const errorDisplayTime = 5 * time.Second

func (s *fullScreenDisplay) showError(message string) {
	if message == "" && time.Since(s.since) < errorDisplayTime {
		return
	}
	s.errorText, s.since = message, time.Now()
	_ = s.redraw() // the next frame reports a write error
}

func (s *fullScreenDisplay) redraw() error {
	columns, rows := s.printer.Columns, 0
	if s.file != nil {
		columns, rows = cli.TerminalSize(s.file)
	}
	columns-- // terminals differ in how they wrap at the last column
	rendered := renderSnapshot(s.snapshot, s.errorText, columns, max(rows, minRows), s.printer.Coloured)
	if rendered == s.last {
		return nil
	}
	begin := cursorHome
	if s.last == "" {
		begin = enterScreen + cursorHome
	}
	s.last = rendered
	lines := strings.Split(strings.TrimSuffix(rendered, "\n"), "\n")
	return s.printer.Text(begin + strings.Join(lines, eraseLine+"\r\n") + eraseLine + eraseBelow)
}

func (s *fullScreenDisplay) close() {
	if s.last != "" {
		_ = s.printer.Text(leaveScreen) // best effort: the terminal may be gone
	}
}

const (
	minRows   = 20 // a shorter terminal shows only the top
	fixedRows = 11 // two title lines, plus a blank line, a header and a footer per list
)

// minColumnWidth is the minimum column width. On a narrow terminal, the last columns are dropped.
const minColumnWidth = 10

var screenColumns = []catalog.Column{
	catalog.TextColumn("CUSTOMER", "/customer"), catalog.TextColumn("CONVERSATION", "/id"), catalog.TextColumn("UNREAD", "/unread"),
	catalog.AgeColumn("LAST INBOUND", "/last_inbound_at"), catalog.AgeColumn("LAST OUTBOUND", "/last_outbound_at"),
	catalog.TextColumn("INBOX", "/inbox"), catalog.TextColumn("PRIORITY", "/priority"), catalog.TextColumn("TAGS", "/tags"),
}

var queueColumns = []catalog.Column{
	catalog.TextColumn("WAITING", "/customer"), catalog.TextColumn("CONVERSATION", "/id"), catalog.TextColumn("STATE", "/assignment/state"),
	catalog.AgeColumn("SINCE", "/assignment/since"), catalog.TextColumn("TEAM", "/team"), catalog.TextColumn("INBOX", "/inbox"),
}

var watchNotificationColumns = []catalog.Column{
	catalog.TextColumn("NOTIFICATION", "/kind"), catalog.TextColumn("CONVERSATION", "/conversation"), catalog.AgeColumn("SINCE", "/at"), catalog.TextColumn("READ", "/read"), catalog.TextColumn("ID", "/id"),
}

// watchOfferColumns returns the columns for offers that were fetched at the given time.
func watchOfferColumns(read time.Time) []catalog.Column {
	return []catalog.Column{
		catalog.TextColumn("OFFERED", "/customer"), catalog.TextColumn("CONVERSATION", "/conversation"), catalog.SecondsLeftColumn("SECONDS LEFT", "/seconds_left", read),
		catalog.TextColumn("OFFER", "/id"), catalog.TextColumn("TEAM", "/team"), catalog.TextColumn("INBOX", "/inbox"),
	}
}

// renderSnapshot renders a snapshot to fit columns and rows. Open conversations get half of the free
// rows.
func renderSnapshot(d agentWorkSnapshot, errorText string, columns, rows int, coloured bool) string {
	var b bytes.Buffer
	line := func(text string, colour cli.Colour) {
		_ = cli.WriteTable(&b, []string{""}, [][]cli.Cell{{{Text: text, Colour: colour}}}, columns, coloured) // writing to a buffer cannot fail
	}
	part := func(columnsOf []catalog.Column, docs []cli.Doc, limit int, none string) {
		line("", cli.Plain)
		if len(docs) == 0 {
			line(none, cli.Dim)
			return
		}
		columnsOf = columnsOf[:min(len(columnsOf), max(1, (columns+2)/minColumnWidth))]
		p := cli.Printer{Out: &b, Coloured: coloured, Columns: columns}
		_ = printTable(&p, columnsOf, docs[:min(len(docs), limit)])
		switch {
		case len(docs) >= maxWatchedItems: // the total is unknown
			line("... and more", cli.Dim)
		case len(docs) > limit:
			line(fmt.Sprintf("... and %d more", len(docs)-limit), cli.Dim)
		}
	}
	line(d.headline(), cli.Bold)
	line(errorText, cli.Yellow)
	free := max(rows-fixedRows, 4)
	if len(d.Offers) > 0 {
		part(watchOfferColumns(d.offersFetchedAt), d.Offers, len(d.Offers), "")
		free -= len(d.Offers) + 2 // plus a blank line and a header
	}
	part(screenColumns, d.Conversations, free/2, "No open conversations.")
	part(queueColumns, d.Queue, free/4, "No queued conversations for "+orDefault(strings.Join(d.Teams, ", "), "this agent, who is in no team")+".")
	part(watchNotificationColumns, d.Notifications, free/4, "No notifications.")
	lines := strings.SplitAfter(b.String(), "\n")
	return strings.Join(lines[:min(len(lines), rows)], "")
}

func orDefault(text, otherwise string) string {
	if text == "" {
		return otherwise
	}
	return text
}

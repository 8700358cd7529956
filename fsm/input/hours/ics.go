package hours

import (
	"fmt"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/rondohq/rondo/fsm/store"
)

// A contentLine is one line of a calendar file, unfolded.
type contentLine struct {
	number int
	name   string // upper case
	params string // unparsed parameters, such as TZID
	value  string
	zones  *fileZones // of its file; set in events
}

// param returns a parameter of a line, such as TZID.
func (l contentLine) param(name string) string {
	for part := range strings.SplitSeq(l.params, ";") {
		if key, value, _ := strings.Cut(part, "="); strings.EqualFold(key, name) {
			return strings.Trim(value, `"`)
		}
	}
	return ""
}

// unfoldLines joins folded lines and parses each one.
func unfoldLines(file string) (lines []contentLine, err error) {
	file = strings.TrimPrefix(file, "\ufeff")
	end := "\n"
	if !strings.Contains(file, end) {
		end = "\r"
	}
	var open strings.Builder
	begins := 0
	take := func() error {
		if begins == 0 {
			return nil
		}
		if !utf8.ValidString(open.String()) { // only now, because some applications fold a line inside a character
			return &LineError{begins, "the file is not UTF-8"}
		}
		head, value, ok := cutValue(open.String())
		if !ok {
			return &LineError{begins, "the line has no colon, so this is not a calendar file (.ics)"}
		}
		name, params, _ := strings.Cut(head, ";")
		lines = append(lines, contentLine{number: begins, name: strings.ToUpper(strings.TrimSpace(name)), params: params, value: value})
		return nil
	}
	number := 0
	for text := range strings.SplitSeq(file, end) {
		number++
		text = strings.TrimSuffix(text, "\r")
		if strings.TrimSpace(text) == "" {
			continue
		}
		if begins > 0 && (text[0] == ' ' || text[0] == '\t') {
			open.WriteString(text[1:])
			continue
		}
		if err := take(); err != nil {
			return nil, err
		}
		open.Reset()
		open.WriteString(text)
		begins = number
	}
	return lines, take()
}

// cutValue splits a line at the first unquoted colon.
func cutValue(text string) (head, value string, ok bool) {
	quoted := false
	for i := range len(text) {
		switch {
		case text[i] == '"':
			quoted = !quoted
		case text[i] == ':' && !quoted:
			return text[:i], text[i+1:], true
		}
	}
	return "", "", false
}

// A calendarEvent holds the relevant properties of a VEVENT.
type calendarEvent struct {
	line             int
	uid              string
	sequence         int // among events with the same UID, the highest is the latest
	name             string
	description      string // categories, and the first line of the description
	cancelled        bool
	busy             string // Outlook's busy status; OOF means out of office
	free             bool   // the event does not block time
	tentative        bool
	isNextcloudLeave bool
	categories       string
	organizer        contentLine
	attendees        []contentLine
	begin, end       contentLine
	duration         string
	rules            []string
	extraDates       []contentLine // RDATE
	excludedDates    []contentLine // EXDATE, plus moved and cancelled occurrences
	hasExclusionRule bool          // EXRULE
	instance         contentLine   // RECURRENCE-ID: the occurrence that this event overrides
}

// parseCalendarEvents returns a calendar's events, ignoring nested components such as alarms.
func parseCalendarEvents(lines []contentLine) (events []calendarEvent, err error) {
	var open []string
	zones := parseFileZones(lines)
	for _, l := range lines {
		kind := strings.ToUpper(strings.TrimSpace(l.value))
		if len(open) == 0 && (l.name != "BEGIN" || kind != "VCALENDAR") {
			return nil, &LineError{l.number, "a calendar file must start with BEGIN:VCALENDAR"}
		}
		switch {
		case l.name == "BEGIN":
			if len(open) == 8 {
				return nil, &LineError{l.number, "components are nested too deeply"}
			}
			if open = append(open, kind); len(open) == 2 && kind == "VEVENT" {
				if len(events) == MaxEvents {
					return nil, &LineError{l.number, fmt.Sprintf("the file has more than %d events; split it", MaxEvents)}
				}
				events = append(events, calendarEvent{line: l.number})
			}
		case l.name == "END":
			if open[len(open)-1] != kind {
				return nil, &LineError{l.number,
					fmt.Sprintf("found END:%s, but %s is still open", store.TruncateText(kind), store.TruncateText(open[len(open)-1]))}
			}
			open = open[:len(open)-1]
		case len(open) == 2 && open[1] == "VEVENT":
			l.zones = zones
			events[len(events)-1].setProperty(l)
		}
	}
	if len(open) > 0 {
		return nil, &LineError{lines[len(lines)-1].number,
			fmt.Sprintf("the file ends before END:%s; check that it is complete", store.TruncateText(open[len(open)-1]))}
	}
	if len(lines) == 0 {
		return nil, &LineError{1, "the file is empty"}
	}
	return events, nil
}

func (e *calendarEvent) setProperty(l contentLine) {
	value := strings.TrimSpace(l.value)
	switch l.name {
	case "UID":
		e.uid = value
	case "SEQUENCE":
		e.sequence, _ = strconv.Atoi(value)
	case "DTSTART":
		e.begin = l
	case "DTEND":
		e.end = l
	case "DURATION":
		e.duration = strings.ToUpper(value)
	case "SUMMARY":
		e.name = truncateTo(unescapeText(l.value), maxTitleLength)
	case "DESCRIPTION":
		first, _, _ := strings.Cut(strings.ReplaceAll(l.value, `\N`, `\n`), `\n`)
		e.description += "\n" + unescapeText(first)
	case "CATEGORIES":
		e.description += "\n" + unescapeText(l.value)
		e.categories += " " + unescapeText(l.value)
	case "ATTENDEE":
		e.attendees = append(e.attendees, l)
	case "X-NEXTCLOUD-OUT-OF-OFFICE":
		e.isNextcloudLeave = true
	case "RRULE":
		e.rules = append(e.rules, strings.ToUpper(value))
	case "EXRULE":
		e.hasExclusionRule = true
	case "RDATE":
		e.extraDates = append(e.extraDates, l)
	case "EXDATE":
		e.excludedDates = append(e.excludedDates, l)
	case "RECURRENCE-ID":
		e.instance = l
	case "X-MICROSOFT-CDO-BUSYSTATUS":
		e.busy = strings.ToUpper(value)
	case "TRANSP":
		e.free = strings.EqualFold(value, "TRANSPARENT")
	case "ORGANIZER":
		e.organizer = l
	case "STATUS":
		e.cancelled = strings.EqualFold(value, "CANCELLED")
		e.tentative = strings.EqualFold(value, "TENTATIVE")
	}
}

// unescapeText unescapes an iCalendar text value.
func unescapeText(text string) string {
	text = strings.NewReplacer(`\n`, " ", `\N`, " ", `\,`, ",", `\;`, ";", `\\`, `\`).Replace(text)
	return strings.Join(strings.FieldsFunc(text, func(r rune) bool { return r <= ' ' || r == 0x7f }), " ")
}

func truncateTo(text string, limit int) string {
	if runes := []rune(text); len(runes) > limit {
		text = strings.TrimSpace(string(runes[:limit]))
	}
	return text
}

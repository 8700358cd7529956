package catalog

import (
	"slices"
	"strings"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
)

// Schedule defines office hours and shifts.
var Schedule = &Resource{
	Name: "schedule", Plural: "schedules",
	Fields: []Field{
		{Pointer: "/name", Kind: Text, Flag: "name", Help: "display name"},
		{Pointer: "/zone", Kind: Text, Flag: "zone", Help: "time zone, such as Europe/Berlin"},
		{Pointer: "/weekly", Kind: WeeklyHours, Flag: "weekly", Help: "weekly office hours, such as mon-fri 09:00-17:30, sat 10:00-14:00"},
		{Pointer: "/exceptions", Kind: DatedHours, Help: "dates that override the weekly hours"},
		{Pointer: "/shifts", Kind: Shifts, Help: "shifts and their agents"},
		{Pointer: "/presence", Kind: Bool, Flag: "presence", Default: false, Help: "set agents' presence from their shifts"},
	},
	Columns: []Column{
		TextColumn("ID", "/id"), TextColumn("NAME", "/name"), TextColumn("ZONE", "/zone"),
		colouredColumn("OPEN", "/open", map[string]cli.Colour{"yes": cli.Green}), TextColumn("ON SHIFT", "/on_shift"), weeklyHoursColumn("WEEKLY", "/weekly"), countColumn("EXCEPTIONS", "/exceptions"),
	},
	Sorts: byID,
}

// weeklyHoursColumn returns a column that shows weekly hours in flag syntax.
func weeklyHoursColumn(header, pointer string) Column {
	return Column{header, func(d cli.Doc) cli.Cell {
		v, _ := cli.Get(d, pointer)
		return cli.Cell{Text: Field{Kind: WeeklyHours}.Format(v)}
	}}
}

// A HoursItem is one formatted item of a list of hours.
type HoursItem struct {
	Name string // the date or shift name; "" if the item is identified by Says
	Text string
}

// itemFields are the fields of an item of a list of hours.
var itemFields = map[Kind][]string{
	WeeklyHours: {"days", "from", "to"},
	DatedHours:  {"date", "closed", "from", "to", "name", "uid", "agents", "shift"},
	Shifts:      {"name", "days", "from", "to", "agents", "rotate", "rotate_from"},
}

// HoursItems returns the items of a list of hours, sorted because their order is not significant. It
// returns nil for fields of other kinds.
func (f Field) HoursItems(v any) (parts []HoursItem) {
	list, _ := v.([]any)
	if itemFields[f.Kind] == nil {
		return nil
	}
	for _, item := range list {
		doc, _ := item.(cli.Doc)
		parts = append(parts, f.formatHoursItem(doc))
	}
	slices.SortFunc(parts, func(a, b HoursItem) int {
		return strings.Compare(a.Name+"\x00"+a.Text, b.Name+"\x00"+b.Text)
	})
	return parts
}

func (f Field) formatHoursItem(doc cli.Doc) HoursItem {
	hours := cli.FormatValue(doc["from"]) + "-" + cli.FormatValue(doc["to"])
	switch f.Kind {
	case DatedHours:
		message := hours
		if doc["closed"] == true {
			message = "closed"
		}
		if list, _ := doc["agents"].([]any); len(list) > 0 {
			if message == "---" {
				message = "usual hours"
			}
			if shift, _ := doc["shift"].(string); shift != "" {
				message += ", " + shift
			}
			message += ": " + cli.FormatValue(list)
		}
		if name, _ := doc["name"].(string); name != "" {
			message += " (" + name + ")"
		}
		return HoursItem{cli.FormatValue(doc["date"]), message}
	case Shifts:
		message := formatWeekdays(doc["days"]) + " " + hours
		if list, _ := doc["agents"].([]any); len(list) > 0 {
			message += ": " + cli.FormatValue(list)
		}
		if rotate, _ := doc["rotate"].(string); rotate != "" && rotate != "none" {
			message += ", rotating " + rotate
			if from, _ := doc["rotate_from"].(string); from != "" {
				message += " from " + from
			}
		}
		return HoursItem{cli.FormatValue(doc["name"]), message}
	default:
		return HoursItem{Text: formatWeekdays(doc["days"]) + " " + hours}
	}
}

// formatHoursItems formats a list of parts on one line.
func formatHoursItems(parts []HoursItem) string {
	texts := make([]string, 0, len(parts))
	for _, part := range parts {
		texts = append(texts, strings.TrimSpace(part.Name+" "+part.Text))
	}
	return cli.FormatValue(strings.Join(texts, ", "))
}

var weekdays = []string{"mon", "tue", "wed", "thu", "fri", "sat", "sun"}

// formatWeekdays formats weekdays in order, abbreviating three or more consecutive days as mon-fri.
// Invalid values are appended unchanged.
func formatWeekdays(v any) string {
	list, _ := v.([]any)
	var on [7]bool
	var parts []string
	for _, item := range list {
		if day := slices.Index(weekdays, cli.FormatValue(item)); day >= 0 {
			on[day] = true
		} else {
			parts = append(parts, cli.FormatValue(item))
		}
	}
	const row = 3
	var days []string
	for day := 0; day < len(on); day++ {
		end := day
		for end < len(on) && on[end] {
			end++
		}
		switch {
		case end-day >= row:
			days = append(days, weekdays[day]+"-"+weekdays[end-1])
			day = end - 1
		case on[day]:
			days = append(days, weekdays[day])
		}
	}
	return strings.Join(append(days, parts...), ",")
}

// parseWeeklyHours parses "mon-fri 09:00-17:30, sat 10:00-14:00". Days can also be listed with
// commas: mon,wed 09:00-12:00.
func parseWeeklyHours(flag, text string) (any, error) {
	list := []any{}
	days := []any{}
	invalid := func(word string) error {
		return cli.UsageErrorf("--%s contains %q: use days and hours, such as mon-fri 09:00-17:30, sat 10:00-14:00", flag, word)
	}
	for _, word := range splitWords(text) {
		if strings.Contains(word, ":") {
			from, to, ok := strings.Cut(word, "-")
			if !ok || len(days) == 0 {
				return nil, invalid(word)
			}
			list = append(list, cli.Doc{"days": days, "from": from, "to": to})
			days = []any{}
			continue
		}
		first, last, isRange := strings.Cut(word, "-")
		from, to := slices.Index(weekdays, first), slices.Index(weekdays, last)
		if !isRange {
			to = from
		}
		if from < 0 || to < 0 {
			return nil, invalid(word)
		}
		for day := from; ; day = (day + 1) % len(weekdays) {
			days = append(days, weekdays[day])
			if day == to {
				break
			}
		}
	}
	if len(days) > 0 {
		return nil, invalid(cli.FormatValue(days))
	}
	return list, nil
}

// checkHours finds unknown fields and values of the wrong type in a list of hours.
func (f Field) checkHours(pointer string, value any, addError func(at, message string)) {
	list, ok := value.([]any)
	if !ok {
		addError(pointer, "must be a list")
	}
	for i, item := range list {
		at := pointer + "/" + cli.FormatValue(i)
		doc, ok := item.(cli.Doc)
		if !ok {
			addError(at, "must be an object with the fields "+strings.Join(itemFields[f.Kind], ", "))
		}
		for _, name := range SortedFieldNames(doc) {
			f.checkHoursField(at+"/"+name, name, doc[name], addError)
		}
	}
}

func (f Field) checkHoursField(at, name string, value any, addError func(at, message string)) {
	_, text := value.(string)
	_, yesNo := value.(bool)
	switch {
	case !slices.Contains(itemFields[f.Kind], name):
		addError(at, "unknown field; valid fields: "+strings.Join(itemFields[f.Kind], ", "))
	case value == nil:
	case name == "days":
		list, ok := value.([]any)
		if !ok || slices.ContainsFunc(list, func(day any) bool { return !slices.Contains(weekdays, cli.FormatValue(day)) }) {
			addError(at, "must be a list of "+strings.Join(weekdays, ", "))
		}
	case name == "agents":
		var errs []ValidationError
		Field{Kind: Members}.check(at, value, &errs)
		for _, s := range errs {
			addError(s.Pointer, s.Message)
		}
	case name == "closed" && !yesNo:
		addError(at, "must be true or false")
	case name != "closed" && !text:
		addError(at, "must be a string (quote values that look like numbers)")
	}
}

// normalizeHours removes null and default values from a list of hours.
func normalizeHours(v any) any {
	list, ok := withoutNulls(v).([]any)
	if !ok {
		return v
	}
	for _, item := range list {
		doc, _ := item.(cli.Doc)
		if doc["closed"] == false {
			delete(doc, "closed")
		}
		if doc["rotate"] == "none" {
			delete(doc, "rotate")
		}
		if agents, is := doc["agents"].([]any); is && len(agents) == 0 {
			delete(doc, "agents")
		}
	}
	return list
}

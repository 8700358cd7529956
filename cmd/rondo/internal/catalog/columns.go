package catalog

import (
	"fmt"
	"time"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
)

// TextColumn returns a column that shows the value at pointer.
func TextColumn(header, pointer string) Column {
	return Column{header, func(d cli.Doc) cli.Cell {
		v, _ := cli.Get(d, pointer)
		return cli.Cell{Text: cli.FormatValue(v)}
	}}
}

// countColumn returns a column that shows the length of the list at pointer.
func countColumn(header, pointer string) Column {
	return Column{header, func(d cli.Doc) cli.Cell {
		v, _ := cli.Get(d, pointer)
		list, ok := v.([]any)
		if !ok {
			return cli.Cell{Text: "-"}
		}
		return cli.Cell{Text: fmt.Sprint(len(list))}
	}}
}

// TimestampColumn returns a column that shows a timestamp in the local time zone.
func TimestampColumn(header, pointer string) Column {
	return Column{header, func(d cli.Doc) cli.Cell {
		v, _ := cli.Get(d, pointer)
		return cli.Cell{Text: FormatLocalTime(v)}
	}}
}

// AgeColumn returns a column that shows the age of a timestamp in minutes, hours or days.
func AgeColumn(header, pointer string) Column {
	return Column{header, func(d cli.Doc) cli.Cell {
		v, _ := cli.Get(d, pointer)
		text, _ := v.(string)
		at, err := time.Parse(time.RFC3339, text)
		if err != nil {
			return cli.Cell{Text: cli.FormatValue(v)}
		}
		return cli.Cell{Text: formatAge(time.Since(at))}
	}}
}

func formatAge(d time.Duration) string {
	const day = 24 * time.Hour
	switch {
	case d < time.Minute:
		return "now"
	case d < time.Hour:
		return fmt.Sprintf("%d min", d/time.Minute)
	case d < 2*day:
		return fmt.Sprintf("%d h", d/time.Hour)
	default:
		return fmt.Sprintf("%d days", d/day)
	}
}

// FormatLocalTime formats an RFC 3339 timestamp in the local time zone.
func FormatLocalTime(v any) string {
	text, _ := v.(string)
	at, err := time.Parse(time.RFC3339, text)
	if err != nil {
		return cli.FormatValue(v)
	}
	return at.Local().Format(time.DateTime)
}

// colouredColumn returns a column that is coloured by its value.
func colouredColumn(header, pointer string, colours map[string]cli.Colour) Column {
	return Column{header, func(d cli.Doc) cli.Cell {
		v, _ := cli.Get(d, pointer)
		text := cli.FormatValue(v)
		return cli.Cell{Text: text, Colour: colours[text]}
	}}
}

var presenceColours = map[string]cli.Colour{
	"available": cli.Green, "away": cli.Yellow, "in_break": cli.Yellow, "unavailable": cli.Dim,
}

var stateColours = map[string]cli.Colour{
	"assigned": cli.Green, "waiting": cli.Red, "held": cli.Yellow, "manual": cli.Yellow, "offered": cli.Yellow,
}

var agentColumns = []Column{
	TextColumn("ID", "/id"), TextColumn("NAME", "/name"), TextColumn("ROLE", "/role"),
	{"PRESENCE", func(d cli.Doc) cli.Cell {
		if d["suspended"] == true {
			return cli.Cell{Text: "suspended", Colour: cli.Red}
		}
		return colouredColumn("", "/presence/status", presenceColours).Cell(d)
	}},
	TimestampColumn("SINCE", "/presence/since"),
	TextColumn("REASON", "/presence/reason"), TextColumn("OPEN", "/open"), TextColumn("MAX OPEN", "/limits/open"), TextColumn("TEAMS", "/teams"),
	TextColumn("SIGN-IN", "/sign_in"),
}

var groupColumns = []Column{TextColumn("ID", "/id"), TextColumn("NAME", "/name"), countColumn("SIZE", "/members"), TextColumn("MEMBERS", "/members")}

var teamColumns = []Column{
	TextColumn("ID", "/id"), TextColumn("NAME", "/name"), TextColumn("STRATEGY", "/rotation/strategy"), TextColumn("ORDER", "/rotation/order"),
	TextColumn("PER", "/rotation/per"), TextColumn("ASSIGN TO", "/rotation/assign_to"),
	{"FALLBACK", func(d cli.Doc) cli.Cell {
		v, _ := cli.Get(d, "/rotation/fallback")
		return cli.Cell{Text: formatFallbackChain(replaceSeconds("fallback", v))}
	}},
	{"SIZE", func(d cli.Doc) cli.Cell {
		if _, ok := d["seats"]; ok { // members with groups expanded
			return countColumn("", "/seats").Cell(d)
		}
		return countColumn("", "/members").Cell(d)
	}},
	TextColumn("MAX OPEN", "/capacity/open"), rateColumn,
	TextColumn("MEMBERS", "/members"),
}

var inboxColumns = []Column{
	TextColumn("ID", "/id"), TextColumn("NAME", "/name"), TextColumn("CHANNEL", "/channel/kind"), TextColumn("ADDRESS", "/channel/address"),
	TextColumn("MODE", "/assignment/mode"), TextColumn("TEAM", "/assignment/team"), TextColumn("AGENT", "/assignment/agent"), TextColumn("MAX OPEN", "/capacity/open"),
}

var contactColumns = []Column{
	TextColumn("NAME", "/name"), TextColumn("ADDRESSES", "/addresses"), TextColumn("ID", "/id"),
	TextColumn("OWNER", "/owner"), TextColumn("KNOWN", "/known"),
	TextColumn("TAGS", "/tags"), colouredColumn("BLOCKED", "/blocked", map[string]cli.Colour{"true": cli.Red}),
}

var viewColumns = []Column{
	TextColumn("ID", "/id"), TextColumn("NAME", "/name"), TextColumn("OWNER", "/owner"), TextColumn("TEAM", "/team"), TextColumn("FILTER", "/filter"), TextColumn("SORT", "/sort"),
}

// CustomerColumn shows the name or address of a row's contact, which the list command looks up.
var CustomerColumn = TextColumn("CUSTOMER", "/customer")

var conversationColumns = []Column{
	CustomerColumn, TextColumn("ID", "/id"), TextColumn("INBOX", "/inbox"), TextColumn("STATUS", "/status"),
	colouredColumn("STATE", "/assignment/state", stateColours), TextColumn("REASON", "/assignment/reason"),
	TextColumn("TEAM", "/team"), TextColumn("ASSIGNEE", "/assignee"), TextColumn("UNREAD", "/unread"), TimestampColumn("OPENED", "/opened_at"), TextColumn("TAGS", "/tags"),
	{"TIME LEFT", func(d cli.Doc) cli.Cell { return replyDeadlineCell(d, time.Now()) }},
}

// replyDeadlineCell shows how a conversation stands against the deadline for its reply.
func replyDeadlineCell(d cli.Doc, now time.Time) cli.Cell {
	level, _ := d["service_level"].(map[string]any)
	text, _ := level["deadline"].(string)
	deadline, err := time.Parse(time.RFC3339, text)
	left, breached := deadline.Sub(now).Round(time.Second), level["breached"] == true
	switch {
	case err != nil:
		return cli.Cell{Text: cli.FormatValue(nil)}
	case level["ended_at"] != nil && breached:
		return cli.Cell{Text: "missed", Colour: cli.Yellow}
	case level["ended_at"] != nil:
		return cli.Cell{Text: "met"}
	case breached || left < 0:
		return cli.Cell{Text: "overdue " + max(0, -left).String(), Colour: cli.Red}
	}
	return cli.Cell{Text: left.String()}
}

var decisionColumns = []Column{
	TextColumn("ID", "/id"), TimestampColumn("AT", "/at"), CustomerColumn, TextColumn("CONVERSATION", "/conversation"),
	TextColumn("TRIGGER", "/trigger"),
	TextColumn("KIND", "/kind"), TextColumn("TEAM", "/team"), TextColumn("ASSIGNEE", "/assignee"), TextColumn("REASON", "/reason"),
	TextColumn("TURN", "/consumed_turn"), TextColumn("SKIPPED", "/passed_over_counts"), TextColumn("ACTOR", "/actor"),
}

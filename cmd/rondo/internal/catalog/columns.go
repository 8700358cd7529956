package catalog

import (
	"fmt"
	"time"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
)

// Plain returns a column that shows the value at pointer.
func Plain(header, pointer string) Column {
	return Column{header, func(d cli.Doc) cli.Cell {
		v, _ := cli.Get(d, pointer)
		return cli.Cell{Text: cli.Text(v)}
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

// Moment returns a column that shows a timestamp in the local time zone.
func Moment(header, pointer string) Column {
	return Column{header, func(d cli.Doc) cli.Cell {
		v, _ := cli.Get(d, pointer)
		return cli.Cell{Text: Local(v)}
	}}
}

// Ago returns a column that shows the age of a timestamp in minutes, hours or days.
func Ago(header, pointer string) Column {
	return Column{header, func(d cli.Doc) cli.Cell {
		v, _ := cli.Get(d, pointer)
		text, _ := v.(string)
		at, err := time.Parse(time.RFC3339, text)
		if err != nil {
			return cli.Cell{Text: cli.Text(v)}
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

// Local formats an RFC 3339 timestamp in the local time zone.
func Local(v any) string {
	text, _ := v.(string)
	at, err := time.Parse(time.RFC3339, text)
	if err != nil {
		return cli.Text(v)
	}
	return at.Local().Format(time.DateTime)
}

// colouredColumn returns a column that is coloured by its value.
func colouredColumn(header, pointer string, colours map[string]cli.Colour) Column {
	return Column{header, func(d cli.Doc) cli.Cell {
		v, _ := cli.Get(d, pointer)
		text := cli.Text(v)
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
	Plain("ID", "/id"), Plain("NAME", "/name"), Plain("ROLE", "/role"),
	{"PRESENCE", func(d cli.Doc) cli.Cell {
		if d["suspended"] == true {
			return cli.Cell{Text: "suspended", Colour: cli.Red}
		}
		return colouredColumn("", "/presence/status", presenceColours).Cell(d)
	}},
	Moment("SINCE", "/presence/since"),
	Plain("REASON", "/presence/reason"), Plain("OPEN", "/open"), Plain("MAX OPEN", "/limits/open"), Plain("TEAMS", "/teams"),
}

var groupColumns = []Column{Plain("ID", "/id"), Plain("NAME", "/name"), countColumn("SIZE", "/members"), Plain("MEMBERS", "/members")}

var teamColumns = []Column{
	Plain("ID", "/id"), Plain("NAME", "/name"), Plain("STRATEGY", "/rotation/strategy"), Plain("ORDER", "/rotation/order"),
	Plain("PER", "/rotation/per"), Plain("ASSIGN TO", "/rotation/assign_to"),
	{"FALLBACK", func(d cli.Doc) cli.Cell {
		v, _ := cli.Get(d, "/rotation/fallback")
		return cli.Cell{Text: formatFallbackChain(v)}
	}},
	{"SIZE", func(d cli.Doc) cli.Cell {
		if _, ok := d["seats"]; ok { // members with groups expanded
			return countColumn("", "/seats").Cell(d)
		}
		return countColumn("", "/members").Cell(d)
	}},
	Plain("MAX OPEN", "/capacity/open"), rateColumn,
	Plain("MEMBERS", "/members"),
}

var inboxColumns = []Column{
	Plain("ID", "/id"), Plain("NAME", "/name"), Plain("CHANNEL", "/channel/kind"), Plain("ADDRESS", "/channel/address"),
	Plain("MODE", "/assignment/mode"), Plain("TEAM", "/assignment/team"), Plain("AGENT", "/assignment/agent"), Plain("MAX OPEN", "/capacity/open"),
}

var contactColumns = []Column{
	Plain("ID", "/id"), Plain("NAME", "/name"), Plain("ADDRESSES", "/addresses"), Plain("OWNER", "/owner"), Plain("KNOWN", "/known"),
	Plain("TAGS", "/tags"), colouredColumn("BLOCKED", "/blocked", map[string]cli.Colour{"true": cli.Red}),
}

var viewColumns = []Column{
	Plain("ID", "/id"), Plain("NAME", "/name"), Plain("OWNER", "/owner"), Plain("TEAM", "/team"), Plain("FILTER", "/filter"), Plain("SORT", "/sort"),
}

var conversationColumns = []Column{
	Plain("ID", "/id"), Plain("INBOX", "/inbox"), Plain("CONTACT", "/contact"), Plain("STATUS", "/status"),
	colouredColumn("STATE", "/assignment/state", stateColours), Plain("REASON", "/assignment/reason"),
	Plain("TEAM", "/team"), Plain("ASSIGNEE", "/assignee"), Plain("UNREAD", "/unread"), Moment("OPENED", "/opened_at"), Plain("TAGS", "/tags"),
	{"TIME LEFT", func(d cli.Doc) cli.Cell { return timeLeftCell(d, time.Now()) }},
}

// timeLeftCell shows how a conversation stands against the deadline for its reply.
func timeLeftCell(d cli.Doc, now time.Time) cli.Cell {
	level, _ := d["service_level"].(map[string]any)
	text, _ := level["deadline"].(string)
	deadline, err := time.Parse(time.RFC3339, text)
	left, breached := deadline.Sub(now).Round(time.Second), level["breached"] == true
	switch {
	case err != nil:
		return cli.Cell{Text: cli.Text(nil)}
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
	Plain("ID", "/id"), Moment("AT", "/at"), Plain("CONVERSATION", "/conversation"), Plain("TRIGGER", "/trigger"),
	Plain("KIND", "/kind"), Plain("TEAM", "/team"), Plain("ASSIGNEE", "/assignee"), Plain("REASON", "/reason"),
	Plain("TURN", "/consumed_turn"), Plain("SKIPPED", "/passed_over_counts"), Plain("ACTOR", "/actor"),
}

package resource

import (
	"cmp"
	"encoding/json"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/fsm/input/hours"
)

// shownAbsences limits the absences of one member in a table. JSON has all of them.
const shownAbsences = 8

type calendarPeriod struct{ From, Until time.Time }

type calendarPreview struct {
	Readable       bool
	Reason, Detail string
	Zone           string
	Members        []struct {
		Agent      string
		NeverNamed bool `json:"never_named"`
		Absences   []calendarPeriod
	}
	Titles []struct {
		calendarPeriod
		Title, Verdict string
		Agents         []string
		Count          int
		FitsSeveral    bool `json:"fits_several"`
		LeavesNobody   bool `json:"leaves_nobody"`
	}
	MoreTitles   int  `json:"more_titles"`
	TitlesHidden bool `json:"titles_hidden"`
}

var verdictTexts = map[hours.Verdict]string{
	hours.Counted:      "yes",
	hours.Excluded:     "no: excluded phrase",
	hours.Tentative:    "no: tentative",
	hours.Cancelled:    "no: cancelled or declined",
	hours.Ambiguous:    "no: needs a --spelling",
	hours.Yearly:       "no: repeats yearly",
	hours.AtWork:       "no: at work",
	hours.NoMember:     "no: names no member as absent",
	hours.TooShort:     "no: short, and no word for leave",
	hours.OfColleague:  "no: about a colleague",
	hours.NotLeave:     "no: not recognised as leave",
	hours.Uncomputable: "no: unreadable dates",
}

func showCalendarPreview(p *cli.Printer, raw []byte) error {
	var preview calendarPreview
	if err := json.Unmarshal(raw, &preview); err != nil {
		return fmt.Errorf("decode the preview: %w", err)
	}
	done, err := p.PrintIfStructured(raw)
	switch {
	case err == nil && !preview.Readable:
		return fmt.Errorf("the calendar cannot be read: %s", cli.SanitizeForTerminal(preview.Detail))
	case done:
		return err
	}
	return preview.print(p)
}

func (c calendarPreview) print(p *cli.Printer) error {
	if c.Reason != "" {
		p.Warning(c.Detail, c.Reason)
	}
	zone, err := hours.LoadZone(c.Zone)
	if err != nil {
		zone = time.UTC
	}
	if err := p.Table([]string{"AGENT", "ABSENT (" + zone.String() + ")"}, c.listMemberRows(zone)); err != nil {
		return err
	}
	switch {
	case c.TitlesHidden:
		return p.Text("\nOnly the calendar's agent sees its titles.\n")
	case len(c.Titles) == 0:
		return p.Text("\nThe calendar has no events in the coming year.\n")
	}
	if c.MoreTitles > 0 {
		p.PrintNote(fmt.Sprintf("%d more titles are not shown", c.MoreTitles))
	}
	return cmp.Or(p.Text("\n"), p.Table([]string{"TITLE", "EVENTS", "NEXT", "AGENTS", "COUNTS"}, c.listTitleRows(zone)))
}

func (c calendarPreview) listMemberRows(zone *time.Location) (rows [][]cli.Cell) {
	for _, member := range c.Members {
		add := func(text string, colour cli.Colour) {
			rows = append(rows, []cli.Cell{{Text: member.Agent}, {Text: text, Colour: colour}})
		}
		for _, absence := range member.Absences[:min(len(member.Absences), shownAbsences)] {
			add(absence.format(zone), cli.Plain)
		}
		switch {
		case member.NeverNamed:
			add("never named; if the calendar uses another name, add --spelling", cli.Yellow)
		case len(member.Absences) == 0:
			add("-", cli.Plain)
		case len(member.Absences) > shownAbsences:
			add(fmt.Sprintf("and %d more", len(member.Absences)-shownAbsences), cli.Plain)
		}
	}
	return rows
}

func (c calendarPreview) listTitleRows(zone *time.Location) (rows [][]cli.Cell) {
	for _, title := range c.Titles {
		verdict := cli.Cell{Text: cmp.Or(verdictTexts[hours.Verdict(title.Verdict)], title.Verdict)}
		if title.FitsSeveral {
			verdict = cli.Cell{Text: verdict.Text + "; fits several agents", Colour: cli.Yellow}
		}
		if title.LeavesNobody {
			verdict = cli.Cell{Text: verdict.Text + "; leaves the team with nobody", Colour: cli.Yellow}
		}
		rows = append(rows, []cli.Cell{
			{Text: title.Title}, {Text: strconv.Itoa(title.Count)}, {Text: title.format(zone)},
			{Text: cmp.Or(strings.Join(title.Agents, ", "), "-")}, verdict,
		})
	}
	return rows
}

// format gives whole days as the first and the last day.
func (p calendarPeriod) format(zone *time.Location) string {
	const withTime = "2006-01-02 15:04"
	from, until := p.From.In(zone), p.Until.In(zone)
	first, last := from.Format(time.DateOnly), until.Add(-time.Second).Format(time.DateOnly)
	isWholeDays := from.Format("1504")+until.Format("1504") == "00000000"
	switch {
	case p.From.IsZero():
		return "-"
	case isWholeDays && first == last:
		return first
	case isWholeDays:
		return first + " to " + last
	case first == last:
		return from.Format(withTime) + " to " + until.Format("15:04")
	}
	return from.Format(withTime) + " to " + until.Format(withTime)
}

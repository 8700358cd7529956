package resource

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"regexp"
	"time"
	"unicode/utf8"

	"github.com/spf13/cobra"

	"github.com/rondohq/rondo/cmd/rondo/internal/catalog"
	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/cmd/rondo/internal/textfile"
	"github.com/rondohq/rondo/httpapi/client"
)

// maxCalendarBytes is the maximum size of a calendar file.
const maxCalendarBytes = 2 << 20

func holidaysCommand(o *cli.Options) *cobra.Command {
	cmd := &cobra.Command{Use: "holidays SCHEDULE FILE.ics", Short: "Import holidays from an iCalendar file", Args: cobra.ExactArgs(2),
		Long: `Close a schedule on the all-day events of an iCalendar file (- for standard
input) for the next two years, and list those days. Dates that have custom hours
keep them.

Importing a file again replaces the holidays that its events created, so a day
that has moved or is now excluded is open again.`,
		Example: `  rondo schedule holidays office usa.ics --dry-run
  rondo schedule holidays office usa.ics --except observance
  rondo schedule holidays office usa.ics --only 'public holiday'`}
	ids := completeArgs(o, catalog.Schedule.Plural)
	cmd.ValidArgsFunction = func(cmd *cobra.Command, args []string, prefix string) ([]cobra.Completion, cobra.ShellCompDirective) {
		if len(args) == 1 {
			return []cobra.Completion{"ics"}, cobra.ShellCompDirectiveFilterFileExt
		}
		return ids(cmd, args, prefix)
	}
	var only, except []string
	var encoding string
	var dryRun bool
	flags := cmd.Flags()
	flags.StringArrayVar(&only, "only", nil, "import only events with `TEXT` in their name, categories or first line of description (repeatable)")
	flags.StringArrayVar(&except, "except", nil, "skip events that match `TEXT`, as for --only (repeatable)")
	flags.BoolVar(&dryRun, "dry-run", false, "list the holidays without changing the schedule")
	flags.StringVar(&encoding, "encoding", "", "file encoding, such as windows-1250 (default: detected)")
	o.AddWriteFlags(cmd, "every node has applied the change")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		calendar, err := readCalendar(cmd.InOrStdin(), args[1], encoding)
		if err != nil {
			return err
		}
		body := cli.Doc{"ics": calendar}
		for name, words := range map[string][]string{"only": only, "except": except} {
			if len(words) > 0 {
				body[name] = words
			}
		}
		if dryRun {
			body["dry_run"] = true
		}
		show := func(p *cli.Printer, raw []byte) error { return showHolidays(p, raw, dryRun) }
		return sendWrite(cmd, o, show, func(ctx context.Context, c *client.Client, raw *[]byte) (*client.Meta, error) {
			return c.Do(ctx, http.MethodPost, catalog.Schedule.Path()+"/"+url.PathEscape(args[0])+"/holidays", body, raw, o.IdempotencyOptions()...)
		})
	}
	return cmd
}

// readCalendar reads a calendar file and converts it to UTF-8.
func readCalendar(in io.Reader, file, encoding string) (string, error) {
	data, err := readLimited(in, file, maxCalendarBytes)
	if err != nil {
		return "", err
	}
	if !utf8.Valid(data) {
		data = unfoldIfUTF8(data)
	}
	text, err := textfile.NewReader(bytes.NewReader(data), encoding)
	if err == nil {
		data, err = io.ReadAll(text)
	}
	if err != nil {
		return "", &cli.UsageError{Err: fmt.Errorf("%s: %w", file, err)}
	}
	return string(data), nil
}

// unfoldIfUTF8 joins folded lines if that makes file valid UTF-8, because some applications fold a line inside a character.
// An empty line takes the place of each fold, so that errors name the lines of the original.
func unfoldIfUTF8(file []byte) []byte {
	fold := regexp.MustCompile(`[\r\n]+[ \t]`)
	unfolded := regexp.MustCompile(`([\r\n]+[ \t][^\r\n]*)+`).ReplaceAllFunc(file, func(rest []byte) []byte {
		return append(fold.ReplaceAll(rest, nil), bytes.Repeat([]byte("\n"), bytes.Count(rest, []byte("\n")))...)
	})
	if utf8.Valid(unfolded) {
		return unfolded
	}
	return file
}

// showHolidays prints the result of an import. It lists every skipped event, because a missed
// holiday leaves customers waiting.
func showHolidays(p *cli.Printer, raw []byte, dryRun bool) error {
	return showDoc(p, raw, func(doc cli.Doc) error {
		schedule, _ := doc["schedule"].(cli.Doc)
		if p.Format == cli.FormatName {
			return printIDs(p, []cli.Doc{schedule})
		}
		is := " is"
		if dryRun {
			is = " would be"
		}
		message := resourceID(schedule) + is + " closed on " + cli.FormatValue(doc["imported"]) + " holidays from the file"
		if kept := cli.FormatValue(doc["kept"]); kept != "0" {
			message += "; dates that keep their custom hours: " + kept
		}
		err := p.Line("%s", message)
		for _, item := range listAt(doc, "/closed") {
			err = errors.Join(err, p.Line("  %s", formatHoliday(item)))
		}
		for _, item := range listAt(doc, "/opened") {
			err = errors.Join(err, p.Line("%s %s", p.Colourize(cli.Green, "reopened"), formatHoliday(item)))
		}
		for _, item := range listAt(doc, "/skipped") {
			line, _ := cli.Get(item, "/line")
			reason, _ := cli.Get(item, "/reason")
			what := formatHoliday(item)
			if what != "" {
				what = ", " + what
			}
			err = errors.Join(err, p.Line("%s line %s%s: %s", p.Colourize(cli.Yellow, "skipped"), cli.FormatValue(line), what, cli.FormatValue(reason)))
		}
		return err
	})
}

// formatHoliday formats a holiday as weekday, date and name.
func formatHoliday(item any) (message string) {
	day, _ := item.(cli.Doc)
	if text, ok := day["date"].(string); ok {
		message = text
		if date, err := time.Parse(time.DateOnly, text); err == nil {
			message = date.Format("Mon " + time.DateOnly)
		}
	}
	if name, ok := day["name"].(string); ok && name != "" {
		if message != "" {
			message += " "
		}
		message += name
	}
	return message
}

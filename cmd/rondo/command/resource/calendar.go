package resource

import (
	"bufio"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"golang.org/x/term"

	"github.com/rondohq/rondo/cmd/rondo/internal/catalog"
	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/client"
)

const calendarSetHelp = `Connect a leave calendar, or change how it is read. The feed's URL is a secret,
so it is read from standard input. With --user, the password follows on the next line.

The command first shows the coming absences and the verdict on each title. On a
terminal, it then asks whether to save. --include, --exclude and --spelling add to
the saved corrections, and can be repeated.`

// calendarActions returns the calendar commands of agents or teams, apart from set.
func calendarActions(kind *catalog.Resource) []action {
	arg, args, path := strings.ToUpper(kind.Name), []string{kind.Plural}, kind.Path()+"/{0}/calendar"
	return []action{
		{parent: "calendar", use: "show " + arg, short: "Show the calendar's settings, and whether it can be read", args: args,
			route: "GET " + path, show: showFields},
		{parent: "calendar", use: "preview " + arg, short: "Show the coming absences, and which titles count", args: args,
			route: "POST " + path + "/preview", body: cli.Doc{"url": ""}, show: showCalendarPreview},
		{parent: "calendar", use: "delete " + arg, short: "Disconnect the calendar, and end its absences", args: args,
			route: "DELETE " + path, show: showFields},
	}
}

type calendarFlags struct {
	zone, user                          string
	include, exclude, spellings, remove []string
	keepURL, dryRun, yes                bool
}

// addCalendarSetCommand completes the commands of calendarActions.
func addCalendarSetCommand(o *cli.Options, parent *cobra.Command, kind *catalog.Resource) {
	var f calendarFlags
	cmd := &cobra.Command{
		Use: "set " + strings.ToUpper(kind.Name), Short: "Connect a leave calendar, or correct how it is read", Long: calendarSetHelp,
		Args: cobra.ExactArgs(1), ValidArgsFunction: completeArgs(o, kind.Plural),
	}
	flags := cmd.Flags()
	flags.StringVar(&f.zone, "zone", "", "time zone of all-day events, such as Europe/Berlin (default: the saved one)")
	flags.StringVar(&f.user, "user", "", "user name, if the feed needs a password")
	flags.BoolVar(&f.keepURL, "keep-url", false, "keep the saved URL, and read none")
	flags.StringArrayVar(&f.include, "include", nil, "phrase that means leave")
	flags.StringArrayVar(&f.exclude, "exclude", nil, "phrase that keeps an event from counting")
	flags.StringArrayVar(&f.spellings, "spelling", nil, "an agent's name in the calendar, as AGENT=NAME")
	flags.StringArrayVar(&f.remove, "remove", nil, "saved phrase or spelled name to remove")
	flags.BoolVar(&f.dryRun, "dry-run", false, "only show the preview")
	flags.BoolVarP(&f.yes, "yes", "y", false, "save without asking")
	o.AddWriteFlags(cmd, "every node has applied the change")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		return f.setCalendar(cmd, o, kind.Path()+"/"+url.PathEscape(args[0])+"/calendar")
	}
	calendar, _, _ := parent.Find([]string{"calendar"})
	calendar.AddCommand(cmd)
	preview, _, _ := calendar.Find([]string{"preview"})
	waitForFeed := func(cmd *cobra.Command, _ []string) {
		if !cmd.Flags().Changed("timeout") {
			o.Timeout = time.Minute // the feed alone may take the usual 30 seconds
		}
	}
	cmd.PreRun, preview.PreRun = waitForFeed, waitForFeed
}

func (f calendarFlags) setCalendar(cmd *cobra.Command, o *cli.Options, path string) error {
	body, err := f.buildBody(cmd.Context(), o, path)
	if err != nil {
		return err
	}
	var preview []byte
	err = o.WithClient(cmd.Context(), func(ctx context.Context, c *client.Client) error {
		_, err := c.Do(ctx, http.MethodPost, path+"/preview", body, &preview)
		return err
	})
	p := o.Printer(cmd)
	if f.dryRun {
		if err != nil {
			return err
		}
		return showCalendarPreview(p, preview)
	}
	// Without a preview, the write reports whatever is wrong with the request.
	if err == nil {
		if err := f.confirmPreview(cmd, p, preview); err != nil {
			return err
		}
	}
	if f.keepURL {
		body["keep_url"] = true
	}
	save := action{route: "PUT " + path, show: func(p *cli.Printer, raw []byte) error {
		return showDoc(p, raw, func(doc cli.Doc) error { return p.Line("calendar at %s saved", cli.FormatValue(doc["host"])) })
	}}
	return rewriteErrorWithFlags(save.run(cmd, o, http.MethodPut, path, body), []catalog.Field{{Pointer: "/zone", Flag: "zone"}}, cmd.Use)
}

func (f calendarFlags) confirmPreview(cmd *cobra.Command, p *cli.Printer, raw []byte) error {
	var preview calendarPreview
	if err := json.Unmarshal(raw, &preview); err != nil {
		return fmt.Errorf("decode the preview: %w", err)
	}
	if !preview.Readable {
		p.Warning("the calendar cannot be read: "+preview.Detail, preview.Reason)
	} else if p.Format == cli.FormatTable {
		if err := preview.print(p); err != nil {
			return err
		}
	}
	if cli.IsInteractive() && !f.yes && !cli.AskYesOrNo(cmd, "Save this calendar?") {
		return cli.ErrDeclined
	}
	return nil
}

// buildBody returns the body of the preview. It reads the saved settings only if it needs them.
func (f calendarFlags) buildBody(ctx context.Context, o *cli.Options, path string) (cli.Doc, error) {
	body := cli.Doc{"zone": f.zone}
	if f.keepURL && f.user != "" {
		return nil, cli.UsageErrorf("--user is stored with the URL, so omit --keep-url and enter the URL again")
	}
	if !f.keepURL {
		address, err := readCalendarURL(f.user)
		if err != nil {
			return nil, err
		}
		body["url"] = address
	}
	hasCorrections := len(f.include)+len(f.exclude)+len(f.spellings)+len(f.remove) > 0
	if f.zone != "" && !hasCorrections {
		return body, nil
	}
	var saved struct {
		Zone        string
		Corrections store.CalendarCorrections
	}
	err := o.WithClient(ctx, func(ctx context.Context, c *client.Client) error {
		_, err := c.Do(ctx, http.MethodGet, path, nil, &saved)
		return err
	})
	if f.zone == "" {
		body["zone"] = saved.Zone
	}
	if err == nil && hasCorrections {
		body["corrections"], err = f.correct(saved.Corrections)
	}
	return body, err
}

// correct returns the saved corrections with the flags' changes.
func (f calendarFlags) correct(c store.CalendarCorrections) (store.CalendarCorrections, error) {
	drop := func(text string) {
		isText := func(phrase string) bool { return strings.EqualFold(phrase, text) }
		c.Include, c.Exclude = slices.DeleteFunc(c.Include, isText), slices.DeleteFunc(c.Exclude, isText)
		c.Spellings = slices.DeleteFunc(c.Spellings, func(s store.NameSpelling) bool { return isText(s.Name) })
	}
	count := func() int { return len(c.Include) + len(c.Exclude) + len(c.Spellings) }
	for _, text := range f.remove {
		before := count()
		drop(text)
		if count() == before {
			return c, cli.UsageErrorf("--remove is %q: the calendar has no such phrase or spelling; see calendar show", text)
		}
	}
	for _, phrase := range slices.Concat(f.include, f.exclude) {
		drop(phrase)
	}
	c.Include, c.Exclude = append(c.Include, f.include...), append(c.Exclude, f.exclude...)
	for _, text := range f.spellings {
		agent, name, isPair := strings.Cut(text, "=")
		if !isPair {
			return c, cli.UsageErrorf("--spelling is %q: use AGENT=NAME, as in 'kate=Katherine Doyle'", text)
		}
		if spelling := (store.NameSpelling{Agent: store.AgentID(agent), Name: name}); !slices.Contains(c.Spellings, spelling) {
			c.Spellings = append(c.Spellings, spelling)
		}
	}
	return c, nil
}

// readCalendarURL reads the feed's URL, and the password of a user, from standard input. An argument would be saved in the
// shell history.
func readCalendarURL(user string) (string, error) {
	if cli.IsInteractive() {
		fmt.Fprint(os.Stderr, "Secret URL of the calendar feed (iCal): ")
	}
	in := bufio.NewReader(os.Stdin)
	line, _ := in.ReadString('\n') // a final newline is optional
	line = strings.TrimSpace(line)
	if line == "" {
		return "", cli.UsageErrorf("pass the calendar feed URL on standard input")
	}
	address, err := url.Parse(line)
	if user == "" || err != nil { // the cluster reports an invalid URL
		return line, nil //nolint:nilerr // see above
	}
	var password []byte
	if cli.IsInteractive() {
		fmt.Fprint(os.Stderr, "Password: ")
		password, _ = term.ReadPassword(int(os.Stdin.Fd()))
		fmt.Fprintln(os.Stderr)
	} else {
		password, _, _ = in.ReadLine()
	}
	if len(password) == 0 {
		return "", cli.UsageErrorf("pass the password of %s on standard input, on the line after the URL", user)
	}
	address.User = url.UserPassword(user, string(password))
	return address.String(), nil
}

// showFields prints a response with one line per field.
func showFields(p *cli.Printer, raw []byte) error {
	if done, err := p.PrintIfStructured(raw); done {
		return err //nolint:wrapcheck // it says where it could not write
	}
	return p.Fields(raw) //nolint:wrapcheck // likewise
}

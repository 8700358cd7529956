package resource

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/httpapi/client"
)

const watchHelp = `Show a live view of an agent's work: offers with the time remaining, open
conversations with unread counts, the queues of the agent's teams, and the latest
notifications.

On a terminal, the view is full-screen. Otherwise the command prints one line per
change, or one object per line with -o json. If the node fails, the command
reports it and reconnects to another. Press Ctrl-C to exit.`

// Limits and intervals of the live view.
const (
	watchedMost   = 50                     // items per list
	teamsWatched  = 8                      // teams whose events are streamed; others update at the next refresh
	refreshPause  = 250 * time.Millisecond // minimum time between refreshes
	refreshEvery  = 10 * time.Second       // refresh interval when no events arrive
	refreshWithin = 5 * time.Second        // timeout of one refresh
)

func inboxCommands(o *cli.Options) []*cobra.Command {
	cmd := &cobra.Command{
		Use: "watch AGENT", Short: "Show a live view of an agent's work", Long: watchHelp, Args: cobra.ExactArgs(1),
		ValidArgsFunction: completeArgs(o, "agents"), Example: "  rondo inbox watch mallory",
	}
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if o.Output == cli.FormYAML || o.Output == cli.FormName {
			return cli.Usage("--output is %q: watch supports only table and json", o.Output)
		}
		c, err := o.Client()
		if err != nil {
			return err
		}
		defer c.Close()
		w := &watcher{agent: args[0], client: c, called: customers{client: c}, show: shower(o.Printer(cmd))}
		defer w.show.end()
		return w.run(cmd.Context())
	}
	return []*cobra.Command{cmd}
}

// An agentScreen is a snapshot of an agent's work.
type agentScreen struct {
	Agent         string    `json:"agent"`
	Presence      string    `json:"presence"`
	Teams         []string  `json:"teams"`
	Open          string    `json:"open"`   // formatted count of open conversations
	Unread        string    `json:"unread"` // formatted count of those with unread messages
	Offers        []cli.Doc `json:"offers"`
	read          time.Time // when they were fetched, by the local clock
	Conversations []cli.Doc `json:"conversations"`
	Waiting       string    `json:"waiting"` // formatted count
	Queue         []cli.Doc `json:"queue"`   // oldest first
	Told          string    `json:"unread_notifications"`
	Notices       []cli.Doc `json:"notifications"` // newest first
}

// A surface displays successive snapshots. It is not safe for concurrent use.
type surface interface {
	desk(d agentScreen) error
	trouble(says string) // shows an error; "" clears it
	again() error        // redraws, in case the terminal was resized
	end()
}

// A watcher follows one agent. It is used only by the goroutine that calls run.
type watcher struct {
	agent  string
	client *client.Client
	called customers
	show   surface
}

// run updates the view until ctx is cancelled, which is not an error, or the agent is deleted.
func (w *watcher) run(ctx context.Context) error {
	first, err := w.look(ctx)
	if err != nil {
		return endless(ctx, err)
	}
	if err := w.show.desk(first); err != nil {
		return err
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	news, trouble := make(chan struct{}, 1), make(chan string, 1)
	w.listen(ctx, first.Teams, news, trouble)
	size, late := time.NewTicker(time.Second), time.NewTicker(refreshEvery)
	defer size.Stop()
	defer late.Stop()
	for {
		select {
		case <-ctx.Done():
			return nil
		case says := <-trouble:
			w.show.trouble(says)
			continue
		case <-size.C:
			if err := w.show.again(); err != nil {
				return err
			}
			continue
		case <-late.C:
		case <-news:
		}
		if err := w.refresh(ctx); err != nil {
			return endless(ctx, err)
		}
		cli.Pause(ctx, refreshPause)
		late.Reset(refreshEvery)
	}
}

// endless returns err, or nil if ctx has been cancelled.
func endless(ctx context.Context, err error) error {
	if ctx.Err() != nil {
		return nil
	}
	return err
}

// refresh fetches and shows a new snapshot. Only a permanent error, such as a deleted agent, is
// returned. Other errors are displayed and retried.
func (w *watcher) refresh(ctx context.Context) error {
	now, err := w.look(ctx)
	var problem *client.Problem
	switch {
	case err == nil:
		w.show.trouble("")
		return w.show.desk(now)
	case errors.As(err, &problem) && problem.Status < http.StatusInternalServerError && problem.Status != http.StatusTooManyRequests:
		return err
	case ctx.Err() == nil:
		w.show.trouble("no response, retrying: " + err.Error())
	}
	return nil
}

// listen streams the events of the agent and their teams, and signals news for each. Only the
// first stream reports node failures, to avoid duplicates.
func (w *watcher) listen(ctx context.Context, teams []string, news chan<- struct{}, trouble chan<- string) {
	filters := []url.Values{{"agent": {w.agent}}, {"notify": {w.agent}}}
	for _, team := range teams[:min(len(teams), teamsWatched)] {
		filters = append(filters, url.Values{"team": {team}})
	}
	say := func(says string) {
		select {
		case trouble <- says:
		default: // an error is already pending
		}
	}
	for i, filter := range filters {
		options := []client.EventOption{client.Only(filter)}
		if i == 0 {
			options = append(options, client.Trouble(func(err error) { say(err.Error() + "; reconnecting to the next node") }))
		}
		go func() {
			for _, err := range w.client.Events(ctx, "", options...) {
				if err != nil && ctx.Err() == nil {
					say(fmt.Sprintf("cannot stream events for %s, polling every %s instead: %v", filter.Encode(), refreshEvery, err))
				}
				select {
				case news <- struct{}{}:
				default: // a refresh is already pending
				}
			}
		}()
	}
}

// look fetches a complete snapshot.
func (w *watcher) look(ctx context.Context) (agentScreen, error) {
	ctx, cancel := context.WithTimeout(ctx, refreshWithin)
	defer cancel()
	d := agentScreen{Agent: w.agent, Teams: []string{}, Waiting: "0", Queue: []cli.Doc{}}
	agent, err := getDoc(ctx, w.client, "/v1/agents/"+url.PathEscape(w.agent))
	if err != nil {
		return d, err
	}
	presence, _ := cli.Get(agent, "/presence/status")
	d.Presence = cli.Text(presence)
	if teams, ok := agent["teams"].([]any); ok {
		for _, team := range teams {
			d.Teams = append(d.Teams, cli.Text(team))
		}
	}
	if d.Offers, err = w.offers(ctx); err != nil {
		return d, err
	}
	d.read = time.Now()
	mine := url.Values{"assignee": {w.agent}, "status": {"open"}}
	if d.Conversations, err = w.conversations(ctx, mine, "-activity"); err != nil {
		return d, err
	}
	if d.Open, err = w.count(ctx, mine); err != nil {
		return d, err
	}
	mine.Set("unread", "true")
	if d.Unread, err = w.count(ctx, mine); err != nil {
		return d, err
	}
	if err := w.queue(ctx, &d); err != nil {
		return d, err
	}
	w.called.name(ctx, d.Offers, d.Conversations, d.Queue)
	told, err := getDoc(ctx, w.client, fmt.Sprintf("%s?limit=%d", noticesPath(w.agent), watchedMost))
	d.Notices, d.Told = docsOf(told), cli.Text(told["unread"])
	return d, err
}

// queue fetches the queued conversations of the agent's teams.
func (w *watcher) queue(ctx context.Context, d *agentScreen) (err error) {
	if len(d.Teams) == 0 {
		return nil
	}
	waits := url.Values{"team": {strings.Join(d.Teams, ",")}, "state": {"waiting,manual"}, "status": {"open"}}
	if d.Queue, err = w.conversations(ctx, waits, "opened_at"); err != nil {
		return err
	}
	d.Waiting, err = w.count(ctx, waits)
	return err
}

func (w *watcher) conversations(ctx context.Context, filter url.Values, order string) ([]cli.Doc, error) {
	query := fmt.Sprintf("%s&sort=%s&limit=%d", filter.Encode(), order, watchedMost)
	list, err := getDoc(ctx, w.client, "/v1/conversations?"+query)
	return docsOf(list), err
}

func (w *watcher) count(ctx context.Context, filter url.Values) (string, error) {
	doc, err := getDoc(ctx, w.client, "/v1/conversations/count?"+filter.Encode())
	return counted(doc), err
}

func docsOf(list cli.Doc) []cli.Doc {
	items, _ := list["items"].([]any)
	docs := make([]cli.Doc, 0, len(items))
	for _, item := range items {
		if d, ok := item.(cli.Doc); ok {
			docs = append(docs, d)
		}
	}
	return docs
}

// shower returns the surface for p's output format.
func shower(p *cli.Printer) surface {
	switch {
	case p.Form == cli.FormJSON:
		return &jsonLines{printer: p}
	case p.Columns > 0:
		return newScreen(p)
	default:
		return &plainLines{printer: p, seen: map[string]bool{}}
	}
}

// jsonLines prints one JSON object per line whenever the snapshot changes.
type jsonLines struct {
	printer *cli.Printer
	last    string
}

func (j *jsonLines) desk(d agentScreen) error {
	text, err := json.Marshal(d)
	if err != nil {
		return fmt.Errorf("encode the view: %w", err)
	}
	if string(text) == j.last {
		return nil
	}
	j.last = string(text)
	return j.printer.Text(j.last + "\n")
}

func (j *jsonLines) trouble(says string) { tell(j.printer, says) }
func (j *jsonLines) again() error        { return nil }
func (j *jsonLines) end()                {}

// tell prints a message to standard error.
func tell(p *cli.Printer, says string) {
	if says != "" {
		fmt.Fprintf(p.Err, "%s\n", cli.Printable(says))
	}
}

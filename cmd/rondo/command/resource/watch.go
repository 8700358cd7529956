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

	"github.com/rondohq/rondo/cluster/sleep"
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
	maxWatchedItems = 50                     // items per list
	maxWatchedTeams = 8                      // teams whose events are streamed; others update at the next refresh
	refreshPause    = 250 * time.Millisecond // minimum time between refreshes
	refreshInterval = 10 * time.Second       // refresh interval when no events arrive
	refreshTimeout  = 5 * time.Second        // timeout of one refresh
)

func inboxCommands(o *cli.Options) []*cobra.Command {
	cmd := &cobra.Command{
		Use: "watch AGENT", Short: "Show a live view of an agent's work", Long: watchHelp, Args: cobra.ExactArgs(1),
		ValidArgsFunction: completeArgs(o, "agents"), Example: "  rondo inbox watch mallory",
	}
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if o.Output == cli.FormatYAML || o.Output == cli.FormatName {
			return cli.UsageErrorf("--output is %q: watch supports only table and json", o.Output)
		}
		c, err := o.Client()
		if err != nil {
			return err
		}
		defer c.Close()
		w := &watcher{agent: args[0], client: c, contactNames: contactNameCache{client: c}, display: newWatchDisplay(o.Printer(cmd))}
		defer w.display.close()
		return w.run(cmd.Context())
	}
	return []*cobra.Command{cmd}
}

// An agentWorkSnapshot is a snapshot of an agent's work.
type agentWorkSnapshot struct {
	Agent               string    `json:"agent"`
	Presence            string    `json:"presence"`
	Teams               []string  `json:"teams"`
	Open                string    `json:"open"`   // formatted count of open conversations
	Unread              string    `json:"unread"` // formatted count of those with unread messages
	Offers              []cli.Doc `json:"offers"`
	offersFetchedAt     time.Time // by the local clock
	Conversations       []cli.Doc `json:"conversations"`
	Waiting             string    `json:"waiting"` // formatted count
	Queue               []cli.Doc `json:"queue"`   // oldest first
	UnreadNotifications string    `json:"unread_notifications"`
	Notifications       []cli.Doc `json:"notifications"` // newest first
}

// A watchDisplay displays successive snapshots. It is not safe for concurrent use.
type watchDisplay interface {
	showSnapshot(d agentWorkSnapshot) error
	showError(message string) // shows an error; "" clears it
	redraw() error            // redraws, in case the terminal was resized
	close()
}

// A watcher follows one agent. It is used only by the goroutine that calls run.
type watcher struct {
	agent        string
	client       *client.Client
	contactNames contactNameCache
	display      watchDisplay
}

// run updates the view until ctx is cancelled, which is not an error, or the agent is deleted.
func (w *watcher) run(ctx context.Context) error {
	first, err := w.fetchSnapshot(ctx)
	if err != nil {
		return ignoreIfCancelled(ctx, err)
	}
	if err := w.display.showSnapshot(first); err != nil {
		return err
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	changes, streamErrors := make(chan struct{}, 1), make(chan string, 1)
	w.streamEvents(ctx, first.Teams, changes, streamErrors)
	size, late := time.NewTicker(time.Second), time.NewTicker(refreshInterval)
	defer size.Stop()
	defer late.Stop()
	for {
		select {
		case <-ctx.Done():
			return nil
		case message := <-streamErrors:
			w.display.showError(message)
			continue
		case <-size.C:
			if err := w.display.redraw(); err != nil {
				return err
			}
			continue
		case <-late.C:
		case <-changes:
		}
		if err := w.refresh(ctx); err != nil {
			return ignoreIfCancelled(ctx, err)
		}
		sleep.For(ctx, refreshPause)
		late.Reset(refreshInterval)
	}
}

// ignoreIfCancelled returns err, or nil if ctx has been cancelled.
func ignoreIfCancelled(ctx context.Context, err error) error {
	if ctx.Err() != nil {
		return nil
	}
	return err
}

// refresh fetches and shows a new snapshot. Only a permanent error, such as a deleted agent, is
// returned. Other errors are displayed and retried.
func (w *watcher) refresh(ctx context.Context) error {
	now, err := w.fetchSnapshot(ctx)
	var problem *client.Problem
	switch {
	case err == nil:
		w.display.showError("")
		return w.display.showSnapshot(now)
	case errors.As(err, &problem) && problem.Status < http.StatusInternalServerError && problem.Status != http.StatusTooManyRequests:
		return err
	case ctx.Err() == nil:
		w.display.showError("no response, retrying: " + err.Error())
	}
	return nil
}

// streamEvents streams the events of the agent and their teams, and signals changes for each. Only the
// first stream reports node failures, to avoid duplicates.
func (w *watcher) streamEvents(ctx context.Context, teams []string, changes chan<- struct{}, streamErrors chan<- string) {
	filters := []url.Values{{"agent": {w.agent}}, {"notify": {w.agent}}}
	for _, team := range teams[:min(len(teams), maxWatchedTeams)] {
		filters = append(filters, url.Values{"team": {team}})
	}
	showMessage := func(message string) {
		select {
		case streamErrors <- message:
		default: // an error is already pending
		}
	}
	for i, filter := range filters {
		options := []client.EventOption{client.Only(filter)}
		if i == 0 {
			options = append(options, client.Trouble(func(err error) { showMessage(err.Error() + "; reconnecting to the next node") }))
		}
		go func() {
			for _, err := range w.client.Events(ctx, "", options...) {
				if err != nil && ctx.Err() == nil {
					showMessage(fmt.Sprintf("cannot stream events for %s, polling every %s instead: %v", filter.Encode(), refreshInterval, err))
				}
				select {
				case changes <- struct{}{}:
				default: // a refresh is already pending
				}
			}
		}()
	}
}

// fetchSnapshot fetches a complete snapshot.
func (w *watcher) fetchSnapshot(ctx context.Context) (agentWorkSnapshot, error) {
	ctx, cancel := context.WithTimeout(ctx, refreshTimeout)
	defer cancel()
	d := agentWorkSnapshot{Agent: w.agent, Teams: []string{}, Waiting: "0", Queue: []cli.Doc{}}
	agent, err := getDoc(ctx, w.client, "/v1/agents/"+url.PathEscape(w.agent))
	if err != nil {
		return d, err
	}
	presence, _ := cli.Get(agent, "/presence/status")
	d.Presence = cli.FormatValue(presence)
	if teams, ok := agent["teams"].([]any); ok {
		for _, team := range teams {
			d.Teams = append(d.Teams, cli.FormatValue(team))
		}
	}
	if d.Offers, err = w.fetchOffers(ctx); err != nil {
		return d, err
	}
	d.offersFetchedAt = time.Now()
	assignedQuery := url.Values{"assignee": {w.agent}, "status": {"open"}}
	if d.Conversations, err = w.listConversations(ctx, assignedQuery, "-activity"); err != nil {
		return d, err
	}
	if d.Open, err = w.countConversations(ctx, assignedQuery); err != nil {
		return d, err
	}
	assignedQuery.Set("unread", "true")
	if d.Unread, err = w.countConversations(ctx, assignedQuery); err != nil {
		return d, err
	}
	if err := w.fetchQueue(ctx, &d); err != nil {
		return d, err
	}
	w.contactNames.addCustomerNames(ctx, d.Offers, d.Conversations, d.Queue)
	notifications, err := getDoc(ctx, w.client, fmt.Sprintf("%s?limit=%d", notificationsPath(w.agent), maxWatchedItems))
	d.Notifications, d.UnreadNotifications = listItems(notifications), cli.FormatValue(notifications["unread"])
	return d, err
}

// fetchQueue fetches the queued conversations of the agent's teams.
func (w *watcher) fetchQueue(ctx context.Context, d *agentWorkSnapshot) (err error) {
	if len(d.Teams) == 0 {
		return nil
	}
	waits := url.Values{"team": {strings.Join(d.Teams, ",")}, "state": {"waiting,manual"}, "status": {"open"}}
	if d.Queue, err = w.listConversations(ctx, waits, "opened_at"); err != nil {
		return err
	}
	d.Waiting, err = w.countConversations(ctx, waits)
	return err
}

func (w *watcher) listConversations(ctx context.Context, filter url.Values, order string) ([]cli.Doc, error) {
	query := fmt.Sprintf("%s&sort=%s&limit=%d", filter.Encode(), order, maxWatchedItems)
	list, err := getDoc(ctx, w.client, "/v1/conversations?"+query)
	return listItems(list), err
}

func (w *watcher) countConversations(ctx context.Context, filter url.Values) (string, error) {
	doc, err := getDoc(ctx, w.client, "/v1/conversations/count?"+filter.Encode())
	return formatCount(doc), err
}

func listItems(list cli.Doc) []cli.Doc {
	items, _ := list["items"].([]any)
	docs := make([]cli.Doc, 0, len(items))
	for _, item := range items {
		if d, ok := item.(cli.Doc); ok {
			docs = append(docs, d)
		}
	}
	return docs
}

// newWatchDisplay returns the surface for p's output format.
func newWatchDisplay(p *cli.Printer) watchDisplay {
	switch {
	case p.Format == cli.FormatJSON:
		return &jsonDisplay{printer: p}
	case p.Columns > 0:
		return newFullScreenDisplay(p)
	default:
		return &lineDisplay{printer: p, seen: map[string]bool{}}
	}
}

// jsonDisplay prints one JSON object per line whenever the snapshot changes.
type jsonDisplay struct {
	printer *cli.Printer
	last    string
}

func (j *jsonDisplay) showSnapshot(d agentWorkSnapshot) error {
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

func (j *jsonDisplay) showError(message string) { printToStderr(j.printer, message) }
func (j *jsonDisplay) redraw() error            { return nil }
func (j *jsonDisplay) close()                   {}

// printToStderr prints a message to standard error.
func printToStderr(p *cli.Printer, message string) {
	if message != "" {
		fmt.Fprintf(p.Err, "%s\n", cli.SanitizeForTerminal(message))
	}
}

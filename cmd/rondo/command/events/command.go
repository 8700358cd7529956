// Package events implements `rondo events` and `rondo listen`, which stream a cluster's events using
// httpapi/client.
//
// It is read-only. Start with command.go, then words.go (the text format) and listen.go.
package events

import (
	"fmt"
	"net/url"
	"regexp"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/cmd/rondo/internal/credentials"
	"github.com/rondohq/rondo/httpapi/client"
)

const commandHelp = `Stream the cluster's events, one per line, in the order they were committed. If
the node fails or stops, the command reconnects to another without losing or
repeating events.

With -o json, each line is a CloudEvent, whose "id" you can pass to --after. A line
with {"type":"reset",...} means that the requested events are no longer retained.`

const commandExamples = `  rondo events                                  # new events
  rondo events --after 0 --conversation c1      # all retained events of one conversation
  rondo events --server http://10.0.0.1:4600 --server http://10.0.0.2:4600 \
      --types assignment.changed --team sales -o json`

// A following holds the flags of `rondo events`.
type following struct {
	servers, defaults []string
	after             string
	form              string
	most              int
	details           bool
	filters           map[string]*string
}

// Command returns `rondo events`. defaults are the servers to use if none is specified.
func Command(defaults []string) *cobra.Command {
	w := &following{defaults: defaults, form: "text", filters: map[string]*string{}}
	cmd := &cobra.Command{
		Use:           "events",
		Short:         "Stream the cluster's events",
		Long:          commandHelp,
		Example:       commandExamples,
		Args:          cobra.NoArgs,
		SilenceUsage:  true,
		SilenceErrors: true,
		RunE:          func(cmd *cobra.Command, _ []string) error { return w.show(cmd) },
	}
	f := cmd.Flags()
	f.StringArrayVar(&w.servers, "server", defaults, serverUsage)
	f.StringVar(&w.after, "after", "", `start after this event ("1042.0"), or at the oldest retained event ("0") (default: now)`)
	f.StringVarP(&w.form, "output", "o", w.form, "output format: text or json")
	f.IntVar(&w.most, "count", 0, "exit after this many events; 0 means no limit")
	w.attachFilters(cmd, "")
	cmd.AddCommand(copyCommand(defaults))
	return cmd
}

const typesUsage = "filter by event types, comma-separated; " + assignments + " selects every change of assignee"

const assignments = "assignment.changed"

// attachFilters adds the flags that select events. types is the default of --types.
func (w *following) attachFilters(cmd *cobra.Command, types string) {
	f := cmd.Flags()
	w.filters["types"] = f.String("types", types, typesUsage)
	for name, usage := range map[string]string{
		"team": "filter by team", "inbox": "filter by inbox",
		"conversation": "filter by conversation", "agent": "filter by agent, including as new or previous assignee",
	} {
		w.filters[name] = f.String(name, "", usage)
	}
	f.BoolVar(&w.details, "include-details", false, "add the assignee's and the contact's name and address to "+assignments)
}

// filter returns the query for the flags, and warns if it misses assignments.
func (w *following) filter(cmd *cobra.Command) url.Values {
	filter := url.Values{}
	for name, value := range w.filters {
		if *value != "" {
			filter.Set(name, *value)
		}
	}
	if w.details {
		filter.Set("include_details", "true")
	}
	if filter.Get("types") == "conversation.assigned" {
		fmt.Fprintln(cmd.ErrOrStderr(), "warning: conversation.assigned misses immediate assignments; use --types "+assignments)
	}
	if filter.Has("inbox") && strings.Contains(filter.Get("types"), assignments) {
		fmt.Fprintln(cmd.ErrOrStderr(), "warning: a lead from a form has no inbox, so --inbox drops its assignments; to receive them, use --team instead")
	}
	return filter
}

const serverUsage = "HTTP address of a node; repeat for each node (" + cli.ServersEnv + ", comma-separated)"

// show writes a line for each event.
func (w *following) show(cmd *cobra.Command) error {
	if w.form != "text" && w.form != "json" {
		return cli.Usage("--output is %q: use text or json", w.form)
	}
	if w.after != "" && !position.MatchString(w.after) {
		return cli.Usage("--after is %q: use the id of the last event you received, such as 1042.0, or 0 for all retained events", w.after)
	}
	c, err := connect(cmd, w.servers, w.defaults)
	if err != nil {
		return err
	}
	defer c.Close()
	shown := 0
	for event, err := range c.Events(cmd.Context(), w.after, client.Only(w.filter(cmd)), tellTrouble(cmd)) {
		if cmd.Context().Err() != nil {
			return nil
		}
		if err != nil {
			return err
		}
		if err := write(cli.Escaping(cmd.OutOrStdout()), w.form, event); err != nil {
			return fmt.Errorf("write an event: %w", err)
		}
		if shown++; shown == w.most {
			return nil
		}
	}
	return nil
}

// connect returns a client for the nodes in --server, or for the default addresses.
func connect(cmd *cobra.Command, servers, defaults []string) (*client.Client, error) {
	if !cmd.Flags().Changed("server") {
		servers = cli.Addresses(nil, defaults)
	}
	c, err := credentials.New(client.Options{Servers: servers})
	if err != nil {
		return nil, cli.Usage("%w", err)
	}
	return c, nil
}

// tellTrouble reports why the client switches to another node. Each distinct message is printed
// at most once per repeatTrouble.
func tellTrouble(cmd *cobra.Command) client.EventOption {
	told := map[string]time.Time{}
	return client.Trouble(func(err error) {
		says := err.Error()
		if time.Since(told[says]) < repeatTrouble {
			return
		}
		told[says] = time.Now()
		fmt.Fprintf(cmd.ErrOrStderr(), "%s; reconnecting to the next node\n", says)
	})
}

const repeatTrouble = time.Minute

// position matches an event id.
var position = regexp.MustCompile(`^[0-9]+(\.[0-9]+)?$`)

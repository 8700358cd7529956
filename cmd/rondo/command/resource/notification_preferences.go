package resource

import (
	"context"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/rondohq/rondo/cmd/rondo/internal/catalog"
	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/httpapi/client"
)

// A preferenceChange is one value of --on or --off: a notification kind, on one channel or on all.
type preferenceChange struct {
	kind, channel string
	on            bool
}

func preferencesCommand(o *cli.Options) *cobra.Command {
	var on, off []string
	cmd := &cobra.Command{
		Use: "preferences AGENT", Short: "Show or change an agent's notification preferences", Args: cobra.ExactArgs(1),
		ValidArgsFunction: completeArgs(o, "agents"),
	}
	cmd.Example = "  rondo notification preferences ana --on offered:slack --on assigned:email"
	what := "KIND, KIND:CHANNEL or all; kinds: " + strings.Join(notificationKinds, ", ") + "; channels: " + strings.Join(notificationChannels, ", ") +
		"; slack and email are enabled only by name (repeatable)"
	cmd.Flags().StringSliceVar(&on, "on", nil, "enable notifications: "+what)
	cmd.Flags().StringSliceVar(&off, "off", nil, "disable notifications; same values as --on")
	for _, flag := range []string{"on", "off"} {
		_ = cmd.RegisterFlagCompletionFunc(flag, cobra.FixedCompletions(append(slices.Clone(notificationKinds), "all"), cobra.ShellCompDirectiveNoFileComp))
	}
	o.AddWriteFlags(cmd, "every node has applied the change")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		choices, err := parsePreferenceFlags(on, off)
		if err != nil {
			return err
		}
		path := "/v1/agents/" + url.PathEscape(args[0]) + "/preferences"
		if len(choices) == 0 {
			raw, err := getRaw(cmd, o, path)
			if err != nil {
				return err
			}
			return showPreferences(o.Printer(cmd), raw)
		}
		return sendWrite(cmd, o, showPreferences, func(ctx context.Context, c *client.Client, raw *[]byte) (*client.Meta, error) {
			now, err := getDoc(ctx, c, path)
			if err != nil {
				return &client.Meta{}, err
			}
			return c.Do(ctx, http.MethodPut, path, cli.Doc{"notifications": applyPreferenceChanges(now, choices)}, raw, o.IdempotencyOptions()...)
		})
	}
	return cmd
}

// parsePreferenceFlags parses the flags. --off takes precedence over --on.
func parsePreferenceFlags(on, off []string) ([]preferenceChange, error) {
	var all []preferenceChange
	for _, flag := range []struct {
		words []string
		name  string
	}{{on, "on"}, {off, "off"}} {
		for _, word := range flag.words {
			kind, channel, one := strings.Cut(word, ":")
			switch {
			case kind != "all" && !slices.Contains(notificationKinds, kind):
				return nil, cli.UsageErrorf("--%s is %q: use all, %s", flag.name, word, strings.Join(notificationKinds, ", "))
			case one && !slices.Contains(notificationChannels, channel):
				return nil, cli.UsageErrorf("--%s is %q: the channel must be one of %s", flag.name, word, strings.Join(notificationChannels, ", "))
			}
			all = append(all, preferenceChange{kind, channel, flag.name == "on"})
		}
	}
	return all, nil
}

// applyPreferenceChanges returns the current preferences with choices applied.
func applyPreferenceChanges(now cli.Doc, choices []preferenceChange) cli.Doc {
	result, _ := now["notifications"].(cli.Doc)
	if now["chosen"] != nil {
		result = catalog.OwnPreferences(now)
	}
	if result == nil {
		result = cli.Doc{}
	}
	for _, c := range choices {
		kinds := []string{c.kind}
		if c.kind == "all" {
			kinds = notificationKinds
		}
		for _, kind := range kinds {
			channels, _ := result[kind].(cli.Doc)
			if channels == nil {
				channels = cli.Doc{"list": true, "stream": true, "webhook": true}
			}
			for _, channel := range notificationChannels {
				optIn := channel == "slack" || channel == "email"
				if c.channel == channel || c.channel == "" && (!optIn || !c.on) {
					channels[channel] = c.on
				}
			}
			result[kind] = channels
		}
	}
	if now["chosen"] != nil { // a complete view would count as written back, and a choice that equals a default would be lost
		for _, value := range result {
			if channels, _ := value.(cli.Doc); channels["list"] == true {
				delete(channels, "list")
			}
		}
	}
	return result
}

func showPreferences(p *cli.Printer, raw []byte) error {
	return showDoc(p, raw, func(doc cli.Doc) error {
		var rows [][]cli.Cell
		for _, kind := range notificationKinds {
			channels, ok := cli.Get(doc, "/notifications/"+kind)
			if !ok || channels == nil {
				continue
			}
			row := []cli.Cell{{Text: kind}}
			for _, channel := range notificationChannels {
				cell := cli.Cell{Text: "yes", Colour: cli.Green}
				if on, _ := cli.Get(channels, "/"+channel); on != true {
					cell = cli.Cell{Text: "no", Colour: cli.Dim}
				}
				row = append(row, cell)
			}
			rows = append(rows, row)
		}
		return p.Table([]string{"KIND", "LIST", "STREAM", "WEBHOOK", "SLACK", "EMAIL"}, rows)
	})
}

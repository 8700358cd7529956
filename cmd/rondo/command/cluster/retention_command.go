package cluster

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/httpapi/client"
)

const (
	retentionHelp = `Show or set how long the cluster keeps data. By default, nothing is deleted by age,
and memory use grows daily. A period is at least 7 days, or "forever". A setting
that you do not name keeps its value.

Closed conversations are first archived to the backup destinations, where
rondo backup find-conversation reads them. Contacts and events are not archived,
and reports cover only the events that are kept.

An inactive conversation is closed unless it is snoozed or a rule is running on it.
Closing triggers rules and webhooks. An inactive contact is deleted once its
conversations and events have expired, unless it is blocked.

Deletion starts at once and cannot be undone. The command first shows what it would
delete, and asks on a terminal unless you pass --yes.`
	retentionExamples = `  rondo cluster retention
  rondo cluster retention --closed 365d --history 365d
  rondo cluster retention --inactive-conversations 90d --inactive-contacts 730d --dry-run
  rondo cluster retention --closed forever`
)

// A periodFlag is a retention period on the command line.
type periodFlag struct {
	name  string
	isSet bool
	days  *uint32 // nil means forever
}

func (p *periodFlag) addTo(flags *pflag.FlagSet, name, usage string) {
	p.name = name
	flags.String(name, "", usage)
	cli.SetFlagType(flags.Lookup(name), cli.DurationType)
}

func (p *periodFlag) readFrom(flags *pflag.FlagSet) (err error) {
	text := flags.Lookup(p.name).Value.String()
	p.isSet = flags.Changed(p.name)
	if p.isSet && text == "" {
		return cli.UsageErrorf(`--%s is empty: use a number of days, such as 90d, or "forever"`, p.name)
	}
	p.days, err = parsePeriod("--"+p.name, text)
	return err
}

func (p *periodFlag) applyTo(days **uint32) {
	if p.isSet {
		*days = p.days
	}
}

type retentionFlags struct {
	closed, history, conversations, contacts periodFlag

	archive     string
	dryRun, yes bool
}

// retentionSettings holds the three resources in which the API stores the periods.
type retentionSettings struct {
	closed   retentionStatus
	history  historyRetention
	inactive inactiveStatus

	responses map[string]json.RawMessage // by the name of the section in a file for rondo apply
}

// A retentionChange is a write to one of those resources.
type retentionChange struct {
	path    string
	body    any
	preview string // what it would delete; "" if it only removes periods
}

func (o *options) retentionCommand() *cobra.Command {
	var r retentionFlags
	cmd := &cobra.Command{
		Use: "retention", Short: "Show or set how long conversations, contacts and events are kept", Args: cobra.NoArgs,
		Long: retentionHelp, Example: retentionExamples,
		RunE: func(cmd *cobra.Command, _ []string) error { return o.runRetention(cmd, &r) },
	}
	f := cmd.Flags()
	r.closed.addTo(f, "closed", "delete closed conversations this long after their last activity")
	r.history.addTo(f, "history", "delete events, decisions and presence history at this age")
	r.conversations.addTo(f, "inactive-conversations", "close conversations and leads after this long without activity")
	r.contacts.addTo(f, "inactive-contacts", "delete contacts after this long without activity")
	f.StringVar(&r.archive, "archive", "", "where closed conversations are archived before deletion: backups or none")
	f.BoolVar(&r.dryRun, "dry-run", false, "show what would be closed and deleted now, and change nothing")
	addYesFlag(cmd, &r.yes)
	return cmd
}

func (r *retentionFlags) readFrom(f *pflag.FlagSet) error {
	if f.Changed("archive") {
		r.archive = cmp.Or(r.archive, fsm.ArchiveBackups)
		if r.archive != fsm.ArchiveBackups && r.archive != archiveNone {
			return cli.UsageErrorf("--archive is %q: use %s or %s", r.archive, fsm.ArchiveBackups, archiveNone)
		}
	}
	return errors.Join(r.closed.readFrom(f), r.history.readFrom(f), r.conversations.readFrom(f), r.contacts.readFrom(f))
}

// runRetention validates and previews every change before it makes the first one.
func (o *options) runRetention(cmd *cobra.Command, r *retentionFlags) error {
	if err := r.readFrom(cmd.Flags()); err != nil {
		return err
	}
	var changes []retentionChange
	if err := o.withClient(cmd.Context(), func(ctx context.Context, c *client.Client) (err error) {
		changes, err = r.planChanges(ctx, c)
		return err
	}); err != nil {
		return err
	}
	previews := []string{}
	for _, change := range changes {
		if change.preview != "" {
			previews = append(previews, change.preview)
		}
	}
	if r.dryRun {
		return o.printTextOrValue(cmd, append(previews, "Nothing was changed."), map[string]any{"effects": previews})
	}
	if len(previews) > 0 {
		if err := o.confirmDeletion(cmd, strings.Join(previews, "\n"), r.yes); err != nil {
			return err
		}
	}
	return o.withClient(cmd.Context(), func(ctx context.Context, c *client.Client) error {
		if err := writeRetention(ctx, c, changes); err != nil {
			return err
		}
		now, err := fetchRetention(ctx, c)
		if err != nil {
			return err
		}
		return o.printTextOrValue(cmd, []string{now.closed.text(), now.inactive.text(), now.history.text()}, now.responses)
	})
}

func fetchRetention(ctx context.Context, c *client.Client) (*retentionSettings, error) {
	s := &retentionSettings{responses: map[string]json.RawMessage{}}
	for _, part := range []struct {
		section, path string
		into          any
	}{
		{"retention", retentionPath, &s.closed}, {"history", historyRetentionPath, &s.history}, {"inactive", inactiveRetentionPath, &s.inactive},
	} {
		var response []byte
		if _, err := c.Do(ctx, http.MethodGet, part.path, nil, &response); err != nil {
			return nil, err
		}
		if err := json.Unmarshal(response, part.into); err != nil {
			return nil, fmt.Errorf("decode %s: %w", part.path, err)
		}
		s.responses[part.section] = response
	}
	return s, nil
}

func writeRetention(ctx context.Context, c *client.Client, changes []retentionChange) error {
	for i, change := range changes {
		_, err := c.Do(ctx, http.MethodPut, change.path, change.body, nil)
		if err != nil && i > 0 {
			return fmt.Errorf("%w\nOther periods were already changed. To see them, run: rondo cluster retention", err)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (r *retentionFlags) planChanges(ctx context.Context, c *client.Client) (changes []retentionChange, err error) {
	current, err := fetchRetention(ctx, c)
	if err != nil {
		return nil, err
	}
	if r.closed.isSet || r.archive != "" {
		change, err := r.planClosed(ctx, c, current.closed.retentionPolicy)
		if err != nil {
			return nil, err
		}
		changes = append(changes, change)
	}
	if r.history.isSet {
		wanted := historyRetention{Days: r.history.days}
		change := retentionChange{path: historyRetentionPath, body: wanted}
		if wanted.Days != nil {
			change.preview = wanted.describeDeletion(current.history)
		}
		changes = append(changes, change)
	}
	if r.conversations.isSet || r.contacts.isSet {
		periods := current.inactive.inactivePeriods
		r.conversations.applyTo(&periods.ConversationDays)
		r.contacts.applyTo(&periods.ContactDays)
		change := retentionChange{path: inactiveRetentionPath, body: periods}
		if r.conversations.days != nil || r.contacts.days != nil {
			change.preview, err = fetchPreview(ctx, c, periods.previewPath(), inactivePreview.describeDeletion)
		}
		changes = append(changes, change)
	}
	return changes, err
}

func (r *retentionFlags) planClosed(ctx context.Context, c *client.Client, policy retentionPolicy) (retentionChange, error) {
	r.closed.applyTo(&policy.ClosedDays)
	switch {
	case policy.ClosedDays == nil && r.archive != "":
		return retentionChange{}, cli.UsageErrorf("--archive has no effect while closed conversations are kept forever: add --closed 365d")
	case policy.ClosedDays == nil:
		return retentionChange{path: retentionPath, body: retentionPolicy{}}, nil
	case r.archive != "":
		policy.Archive = &r.archive
	}
	preview, err := fetchPreview(ctx, c, policy.previewPath(), policy.describeDeletion)
	return retentionChange{retentionPath, policy, preview}, err
}

func (o *options) printTextOrValue(cmd *cobra.Command, lines []string, value any) error {
	if o.format == formatText {
		_, err := fmt.Fprintln(cmd.OutOrStdout(), strings.Join(lines, "\n"))
		return err
	}
	encoded, err := json.Marshal(value)
	if err != nil {
		return fmt.Errorf("encode the output: %w", err)
	}
	return o.printResponse(cmd.OutOrStdout(), append(encoded, '\n'))
}

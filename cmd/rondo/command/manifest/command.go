package manifest

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/cmd/rondo/internal/revoked"
	"github.com/rondohq/rondo/httpapi/client"
)

const applyHelp = `Apply configuration from YAML files. Agents, groups, schedules, teams, inboxes,
contacts, accounts, shared views, rules, connectors and webhooks are listed by id,
and leave calendars by their team's id, with the fields of their PUT request.
The cluster-wide settings numbering,
account_settings, criteria, access, hosts, regions, retention, history, inactive,
limits and reports have no id.

  agents:
    ana: {name: Ana, languages: [es], role: supervisor}
  teams:
    sales:
      members: [{agent: ana}, {group: night}]
      rotation: {order: list, fallback: {to: agent, agent: ana}}
  schedules:
    office: {zone: Europe/Berlin, weekly: [{days: [mon, tue], from: "09:00", to: "17:30"}]}
  numbering: {phone_region: DE}
  criteria: {qualified: {field: contact.field.plan, op: is, value: pro}}
  regions: {preferred: [eu, us]}
  retention: {closed_days: 365}
  history: {days: 365}
  calendars:
    sales: {url_from: env:LEAVE_URL, zone: Europe/Berlin, corrections: {exclude: [fair]}}
  connectors:
    whatsapp: {kind: whatsapp, inbox: sms, secrets_from: {app_secret: env:APP_SECRET}}
  webhooks:
    crm: {url: "https://crm.example.com/rondo", secret_from: /run/secrets/crm}

Omitted fields are left unchanged, and null restores a default. All files are
validated first. Then only the differences are sent, in dependency order, each
conditional on the revision that was read. Apply is not atomic: if the cluster
rejects a change, earlier changes remain, and you can run the command again.
--dry-run applies the files to a copy of the cluster's state, so it reports the
same rejection, with the same exit code.

With --exact, the listed resources become equal to the files, and --dry-run shows
their drift. An omitted setting returns to its default, except for name, email, role,
a raised limit, a rule's state, what no export contains, and the fields that
/manual/api#kept-fields lists as always kept. An earlier export therefore undoes a commit.
An omitted section is left unchanged, and exports from 0.20.0 or earlier omit unused
ones. The listed rules take the files' order among the positions that they hold:
first by place, then as written. A rule without a place follows the rule above it.
Without --exact, that also holds for a new rule, but an existing one needs a place to move.

Apply undoes no removal of access that someone else made: a deletion, suspension or
demotion, or a removal from an access list or from a group that one names. Nor does
it loosen the section access. It warns and applies the rest, and a dry run exits with
5. Only the removals of the same API token are your own, if it acts as no person.
Lists leave out a deleted agent, and other settings that name one keep their values.

A rule can have a state. "published" publishes the rule in the file, "draft" saves
a draft without affecting the published version, and "paused" stores the rule
so that it can be resumed. Without a state, only the draft is saved. "force: true"
publishes a rule despite lint errors.

Files never contain secrets. secrets_from, secret_from and url_from give a secret's source:
an environment variable (env:NAME) or a file path. The source is read only if the
cluster does not have that secret yet, so it is not needed to apply the file again.
To change a secret, use rondo connector set, rondo webhook rotate or
rondo team calendar set.

With --prune, resources that are in no file are deleted, but only for types that
have a section (an empty one, such as "groups: {}", counts). Contacts and private
views are never pruned.

On a terminal, apply shows the changes and asks before it deletes a resource or
changes a retention period or limit, unless you pass --yes.`

const applyExample = `  rondo export > desk.yaml
  rondo apply -f desk.yaml --exact --dry-run     # exit code 5 if it would change anything
  rondo apply -f desk.yaml --exact --prune
  rondo apply -f people.yaml -f teams.yaml --prune`

// timeout is the default of --timeout, long enough for thousands of resources.
const timeout = 5 * time.Minute

// An ApplyOptions holds the options for applying a plan.
type ApplyOptions struct {
	DryRun        bool
	Prune         bool
	Conversations string // handling of pruned agents' conversations: requeue or keep

	asksBeforeDeleting bool
	isExact            bool
	restores           revoked.Exceptions
	isFromFiles        bool // false for a preset, which is partial by design and names no agent from the past
}

// canPrompt is a variable for tests.
var canPrompt = cli.IsInteractive

// Commands returns `rondo apply` and `rondo export`.
func Commands(defaults []string) []*cobra.Command {
	return []*cobra.Command{applyCommand(defaults), exportCommand(defaults)}
}

func applyCommand(defaults []string) *cobra.Command {
	o := cli.New(defaults)
	var names []string
	var mode ApplyOptions
	cmd := &cobra.Command{
		Use: "apply -f FILE", Short: "Apply configuration from YAML files",
		Long: applyHelp + "\n\n" + cli.ExitHelp, Example: applyExample, Args: cobra.NoArgs,
	}
	o.AddFlags(cmd)
	o.SetDefaultTimeout(cmd, timeout)
	f := cmd.Flags()
	f.StringArrayVarP(&names, "file", "f", nil, "YAML file, or - for standard input (repeatable)")
	f.BoolVar(&mode.Prune, "prune", false, "delete resources that are in no file")
	f.BoolVar(&mode.isExact, "exact", false, "reset the settings that the files omit, and order rules by place, then as written")
	mode.restores.AddFlag(cmd)
	f.StringVar(&mode.Conversations, "conversations", "requeue", "how to handle the open conversations of pruned agents: requeue or keep")
	f.BoolVar(&o.Wait, "wait", false, "wait until every node has applied the change")
	yes := f.BoolP("yes", "y", false, "skip the confirmation prompt")
	mode.AddFlags(cmd)
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		switch {
		case len(names) == 0:
			return cli.UsageErrorf("specify a file with -f")
		case mode.Conversations != "requeue" && mode.Conversations != "keep":
			return cli.UsageErrorf("--conversations is %q: use requeue or keep", mode.Conversations)
		}
		files, err := Read(cmd.InOrStdin(), names)
		if err != nil {
			return err
		}
		mode.asksBeforeDeleting = !*yes && canPrompt()
		mode.isFromFiles = true
		return Run(cmd, o, files, mode)
	}
	cli.UseClientExitCodes(cmd)
	return cmd
}

// AddFlags adds --dry-run to cmd.
func (m *ApplyOptions) AddFlags(cmd *cobra.Command) {
	cmd.Flags().BoolVar(&m.DryRun, "dry-run", false, "show the changes without applying them; exit code 5 if there are any")
}

// Run compares files with the cluster, then applies and prints the differences. A dry run that
// finds changes returns cli.ErrChanges.
func Run(cmd *cobra.Command, o *cli.Options, files Files, mode ApplyOptions) error {
	out := o.Printer(cmd)
	return o.WithClient(cmd.Context(), func(ctx context.Context, c *client.Client) error {
		plan, err := buildPlan(ctx, c, files, mode)
		if err != nil {
			return err
		}
		plan.printRemarks(out)
		if mode.DryRun {
			return plan.dryRun(ctx, c, out, mode.Conversations)
		}
		if mode.asksBeforeDeleting {
			cli.PauseProgress(ctx)
			if err := plan.confirmDeletions(cmd); err != nil {
				return err
			}
		}
		return applyAndPrint(ctx, c, o, out, plan, mode)
	})
}

func applyAndPrint(ctx context.Context, c *client.Client, o *cli.Options, out *cli.Printer, plan *Plan, mode ApplyOptions) error {
	var written error
	asText := slices.Contains([]string{cli.FormatTable, cli.FormatName}, out.Format)
	index, err := plan.Apply(ctx, c, mode.Conversations, func(step Step, response cli.Doc) {
		if asText && written == nil {
			written = step.show(out, operationMarks[step.Operation].past)
		}
		plan.warned.add(step, response)
	})
	if err == nil {
		plan.warned.updateIneffectiveSettings(ctx, c, plan.resources)
	}
	plan.warned.print(out)
	if err != nil {
		return errors.Join(err, written)
	}
	if written != nil {
		return written
	}
	if asText {
		err = out.Text(plan.summary(""))
	} else {
		err = plan.Show(out)
	}
	if err != nil || !o.Wait || index == 0 {
		return err
	}
	return cli.WaitForAllNodes(ctx, c, index)
}

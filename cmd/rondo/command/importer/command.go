package importer

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/cmd/rondo/internal/revoked"
	"github.com/rondohq/rondo/cmd/rondo/internal/sheet"
	"github.com/rondohq/rondo/httpapi"
	"github.com/rondohq/rondo/httpapi/client"
)

const commandHelp = `Import a CSV file, an Excel workbook (.xlsx) or a ZIP file of either, as exported
by Freshdesk, HubSpot, Intercom, Zendesk, Google Contacts, Outlook or a spreadsheet.
The separator, encoding and header row are detected. Each subcommand's help lists
its columns; use --map if yours have other names. The output says where each column
goes, and has a result for every row.

Placeholders such as - and N/A are empty. A row that would overwrite another person
is rejected. Rows that were already imported are unchanged, so you can fix a file
and import it again. --dry-run imports into a copy of the cluster's state, and
prints the results that the real run would.`

const agentsHelp = `Create agents, or update the fields that the file has columns for.

Columns: id (or login), name (or first name, middle name and last name), email,
role, kind, teams, languages, regions, skills, max open, share. A row without an id
updates the agent with its email address or name. A new agent's id defaults to the
part of the email address before the @, or else to the name. Agents join the listed
teams, and leave none. share is their weight there; it defaults to the team's most
common one. Separate multiple values in a cell with commas or semicolons.
--map field.NAME=HEADER sets a custom field.

With --invite or --team, missing teams are created and new agents are available.
--invite invites everyone in the file who cannot sign in yet, unless they are
suspended or their row is rejected: by email if the cluster has an smtp connector,
and otherwise by printing their links. With --add-only, existing agents stay as they are.

An import undoes no deletion, suspension or demotion that someone else made. It warns
and imports the rest, and a dry run exits with 5. See rondo apply --help.`

const contactsHelp = `Create contacts, or update the fields that the file has columns for.

Columns: id, record id, name (or first name, middle name and last name), addresses,
phone, mobile, whatsapp, email, owner, tags, language, region, blocked, company.
--map field.NAME=HEADER sets a custom field. A row without an id updates the contact
that has one of its addresses, or creates a new one, whose id is the record id if
there is one. An id that is an email address or phone number is read as an address.
The owner is an agent's id, email address or name. A row adds tags, and gives no
contact back to an earlier owner, so that an old file undoes no later change.`

const conversationsHelp = `Open conversations and assign each to its assignee. These assignments use no turn
and ignore capacity limits. A conversation without an assignee is routed like any
new conversation.

Columns: id, inbox (or --inbox), from (or phone, or email) or contact id, name,
assignee, tags, priority, status. The assignee is an agent's id, email address or
name. Closed conversations are skipped, and an unknown status is rejected until
--status defines it. A missing id is derived from the row.`

// Command returns `rondo import`. defaults are the servers to use if none is specified.
func Command(defaults []string) *cobra.Command {
	o := cli.New(defaults)
	cmd := &cobra.Command{
		Use: "import", Short: "Import agents, contacts and open conversations from CSV or Excel files", Long: commandHelp + "\n\n" + cli.ExitHelp,
		Example: "  rondo import agents people.csv --dry-run\n  rondo import agents people.csv\n  rondo import contacts customers.xlsx --map phone=Telefon\n  rondo import conversations open.csv --inbox sms",
	}
	o.AddFlags(cmd)
	var s importSource
	var inbox string
	var statusFlags []string
	cmd.PersistentFlags().BoolVar(&s.dryRun, "dry-run", false, "show the result for each row without changing anything")
	cmd.PersistentFlags().StringVar(&s.Encoding, "encoding", "", "file encoding, such as windows-1250 or shift_jis (default: detected)")
	cmd.PersistentFlags().StringVar(&s.Sheet, "sheet", "", "sheet of a workbook, or file in a ZIP file (default: the one that has the columns)")
	cmd.PersistentFlags().StringArrayVar(&s.mapFlags, "map", nil, "read a column from another header, as COLUMN=HEADER; COLUMN= ignores it (repeatable)")
	conversations := importSubcommand(o, &s, "conversations", "Import open conversations with their assignees, without using turns", conversationsHelp,
		func(ctx context.Context, r *nameIndex) (rowImporter, error) {
			return newConversationImporter(ctx, r, inbox, statusFlags)
		})
	conversations.Flags().StringVar(&inbox, "inbox", "", "default inbox for rows that have none")
	conversations.Flags().StringArrayVar(&statusFlags, "status", nil, "meaning of a status value, as STATUS=open or STATUS=closed (repeatable)")
	cmd.AddCommand(agentsCommand(o, &s), contactsCommand(o, &s), conversations)
	cli.UseClientExitCodes(cmd)
	return cmd
}

const keepLanguagesHelp = "store a language such as German as written, instead of as de"

func agentsCommand(o *cli.Options, s *importSource) *cobra.Command {
	var options httpapi.ImportOptions
	var onboarding onboardingImporter
	var addsOnly bool
	var cmd *cobra.Command
	cmd = importSubcommand(o, s, "agents", "Create or update agents", agentsHelp,
		func(_ context.Context, index *nameIndex) (rowImporter, error) {
			agents := &agentImporter{index: index, options: options, addsOnly: addsOnly}
			if onboarding.invites || onboarding.team != "" {
				agents.options.CreateTeams = options.CreateTeams || !cmd.Flags().Changed("require-teams") || !*options.RequireTeams
				agents.options.Available = options.Available || !cmd.Flags().Changed("available")
			}
			onboarding.agentImporter = agents
			return &onboarding, nil
		})
	importRows := cmd.RunE
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		err := importRows(cmd, args)
		if !onboarding.invites || s.dryRun {
			return err
		}
		if err != nil && !errors.Is(err, errRejected) { // the import has not ended, and the next run would invalidate the links
			return fmt.Errorf("%w; nobody was invited yet", err)
		}
		return errors.Join(err, onboarding.invite(cmd.Context(), o, o.Printer(cmd)))
	}
	cmd.Flags().BoolVar(&onboarding.invites, "invite", false, "also create missing teams, make new agents available, and invite them")
	cmd.Flags().BoolVar(&addsOnly, "add-only", false, "only add new agents and missing email addresses; change nothing else")
	cmd.Flags().StringVar(&onboarding.team, "team", "", "team for the rows that name none")
	(*revoked.Exceptions)(&options.RestoreAccess).AddFlag(cmd)
	cmd.Flags().BoolVar(&options.Available, "available", false, "make new agents available")
	cmd.Flags().BoolVar(&options.CreateTeams, "create-teams", false, "create the teams that do not exist")
	options.RequireTeams = cmd.Flags().Bool("require-teams", true, "reject a row with an unknown team, instead of warning")
	cmd.Flags().BoolVar(&options.KeepLanguages, "keep-languages", false, keepLanguagesHelp)
	return cmd
}

func contactsCommand(o *cli.Options, s *importSource) *cobra.Command {
	var options httpapi.ImportOptions
	cmd := importSubcommand(o, s, "contacts", "Create or update contacts", contactsHelp,
		func(_ context.Context, index *nameIndex) (rowImporter, error) {
			return &contactImporter{index: index, options: options, dryRun: s.dryRun}, nil
		})
	options.AddTags = cmd.Flags().Bool("add-tags", true, "add to a contact's tags; --add-tags=false replaces them")
	cmd.Flags().BoolVar(&options.RestoreOwners, "restore-owners", false, "let a row give a contact back to an earlier owner")
	cmd.Flags().BoolVar(&options.KeepLanguages, "keep-languages", false, keepLanguagesHelp)
	return cmd
}

// isOn returns the value of an option that is on by default.
func isOn(option *bool) bool { return option == nil || *option }

type importerFactory func(context.Context, *nameIndex) (rowImporter, error)

func importSubcommand(o *cli.Options, s *importSource, kind, short, long string, newImporter importerFactory) *cobra.Command {
	return &cobra.Command{
		Use: kind + " FILE", Short: short, Long: long + "\n\n" + cli.ExitHelp, Args: cobra.ExactArgs(1),
		ValidArgsFunction: func(*cobra.Command, []string, string) ([]cobra.Completion, cobra.ShellCompDirective) {
			return []cobra.Completion{"csv", "txt", "tsv", "xlsx", "zip"}, cobra.ShellCompDirectiveFilterFileExt
		},
		RunE: func(cmd *cobra.Command, args []string) error {
			file := *s
			file.path, file.timeout, file.PreferredSheet = args[0], o.Timeout, kind
			var t rowImporter
			err := o.WithClient(cmd.Context(), func(ctx context.Context, c *client.Client) error {
				who, err := fetchNameIndex(ctx, c)
				if err == nil {
					t, err = newImporter(ctx, who)
				}
				return err
			})
			if err != nil {
				return err
			}
			c, err := o.Client()
			if err != nil {
				return err
			}
			defer c.Close()
			return file.run(cmd, c, o.Printer(cmd), t)
		},
	}
}

// An importSource is an input file and its import options.
type importSource struct {
	path string // - is standard input
	sheet.Options
	mapFlags []string // the --map flags
	dryRun   bool
	timeout  time.Duration // for one row
}

var errRejected = errors.New("rejected: fix them and run the command again; imported rows are not repeated")

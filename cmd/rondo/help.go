package main

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// A helpGroup is a heading of the help, and the space-separated commands or flags below it. A flag
// that ends in "-" stands for all flags with that prefix.
type helpGroup struct{ title, members string }

// commandGroups lists every command, the common ones first.
var commandGroups = []helpGroup{
	{"Common commands", "dev agent team inbox webhook listen lead conversation contact explain apply"},
	{"Routing", "rule schedule group account offer decision view notification preset"},
	{"Integrations and data", "connector events import export batch mcp"},
	{"Reports and analysis", "report top simulate staff verify checkpoint replay conformance"},
	{"Access", "login logout token access audit"},
	{"Running a cluster", "init join join-token server cluster config tls debug drill"},
	{"Backup and recovery", "backup snapshot restore recover pause resume"},
	{"Other commands", "version help completion"},
}

// flagGroups holds the groups of the commands that have many flags, by top-level command.
var flagGroups = map[string][]helpGroup{
	"team": {
		{"Common flags", "name members create-agents strategy max-open fallback file"},
		{"Rotation flags", "order per assign-to auto-assign exclude-tags on-return dwell least-open-by count- max-catch-up period time-zone"},
		{"Capacity flags", "member- rate- respect-capacity wrap-up"},
		{"Queue and offer flags", "drain- offer- alert-after held-alert when-away escalate sla-"},
	},
	"inbox": {
		{"Common flags", "name team mode forms worked-elsewhere agent channel address file"},
		{"Ownership flags", "assign-unknown known-without-owner when-owner-absent set-owner form-owners " +
			"same-company same-company- last-assignee reply-goes-to answering-takes"},
		{"Access and capacity flags", "access members reassign max-open agent-max-open"},
		{"Office hours and service level flags", "hours outside-hours sla-"},
		{"Alert flags", "unclaimed-waits excluded-waits unanswered-waits"},
	},
	"server": {
		{"Common flags", "config node-id data-dir log-"},
		{"API flags", "http-"}, {"Cluster flags", "cluster- gossip-"}, {"Outgoing request flags", "webhook- admin-hosts"},
		{"Backup flags", "backup-"}, {"Sign-in and audit flags", "oidc- audit-"}, {"Tuning flags", "raft- disk- autopilot-"},
	},
}

// minFlagsToGroup is the number of flags above which a command's help groups them.
const minFlagsToGroup = 20

// specialistCommands are listed only by --help-all.
var specialistCommands = helpGroup{members: "checkpoint replay conformance"}

const helpAllFlag = "help-all"

// organizeHelp installs the help's layout and examples. The help never lists aliases, so that it shows one name for each command.
func organizeHelp(root *cobra.Command) {
	root.SetUsageFunc(func(cmd *cobra.Command) error {
		_, err := fmt.Fprint(cmd.OutOrStderr(), formatUsage(cmd))
		return err
	})
	addHelpAllFlag(root)
	for _, cmd := range root.Commands() {
		addExamples(cmd)
	}
}

// addHelpAllFlag makes --help-all set the value behind --help, which cobra reads before it checks the arguments.
func addHelpAllFlag(root *cobra.Command) {
	flags := root.PersistentFlags()
	wantsHelp := flags.BoolP("help", "h", false, "show this help")
	flags.BoolVar(wantsHelp, helpAllFlag, false, "show the help with all commands and flags")
}

func (g helpGroup) contains(name string) bool {
	return slices.ContainsFunc(strings.Fields(g.members), func(member string) bool {
		return member == name || strings.HasSuffix(member, "-") && strings.HasPrefix(name, member)
	})
}

func formatUsage(cmd *cobra.Command) string {
	usage := "Usage:\n  " + cmd.UseLine() + "\n"
	if cmd.HasAvailableSubCommands() {
		usage += "  " + cmd.CommandPath() + " [command]\n"
	}
	showsAll := cmd.Flags().Changed(helpAllFlag)
	if !cmd.HasParent() {
		return usage + formatCommandGroups(cmd, showsAll)
	}
	usage += formatSection("Examples", cmd.Example) + formatSection("Available Commands", formatCommands(cmd.Commands()))
	groups := findFlagGroups(cmd)
	if len(groups) > 0 && !showsAll && cmd.Name() != "server" { // errors send operators to its help for the list of settings
		return usage + formatFlagSummary(cmd, groups)
	}
	for _, flags := range splitFlags(cmd, groups) {
		usage += formatSection(flags.Name(), formatFlags(flags))
	}
	usage += formatSection("Global Flags", formatFlags(cmd.InheritedFlags()))
	if cmd.HasAvailableSubCommands() {
		usage += "\nFor a command's flags and examples, run: " + cmd.CommandPath() + " COMMAND --help\n"
	}
	return usage
}

func formatSection(title, body string) string {
	if body == "" {
		return ""
	}
	return "\n" + title + ":\n" + strings.TrimSuffix(body, "\n") + "\n"
}

// formatFlags describes the flags. pflag would write each switch as --name[=true|false], which widens every page.
func formatFlags(flags *pflag.FlagSet) string {
	shown := pflag.NewFlagSet(flags.Name(), pflag.ContinueOnError)
	shown.SortFlags = flags.SortFlags
	flags.VisitAll(func(flag *pflag.Flag) {
		copied := *flag
		if flag.Value.Type() == "bool" {
			copied.Value = struct{ pflag.Value }{flag.Value} // hides the method IsBoolFlag
		}
		shown.AddFlag(&copied)
	})
	return shown.FlagUsages()
}

func formatCommands(commands []*cobra.Command) (text string) {
	for _, cmd := range commands {
		if !cmd.Hidden {
			text += fmt.Sprintf("  %-*s %s\n", cmd.NamePadding(), cmd.Name(), cmd.Short)
		}
	}
	return text
}

// formatCommandGroups describes the common commands, and unless showsAll is set, only names the others.
func formatCommandGroups(root *cobra.Command, showsAll bool) string {
	var described, named string
	for i, g := range commandGroups {
		if i == 0 || showsAll {
			commands := slices.DeleteFunc(slices.Clone(root.Commands()), func(cmd *cobra.Command) bool { return !g.contains(cmd.Name()) })
			described += formatSection(g.title, formatCommands(commands))
		} else {
			names := slices.DeleteFunc(strings.Fields(g.members), specialistCommands.contains)
			named += fmt.Sprintf("  %-22s %s\n", g.title, strings.Join(names, ", "))
		}
	}
	if showsAll {
		return described + formatSection("Flags", formatFlags(root.LocalFlags()))
	}
	return described + formatSection("More commands", named) +
		"\nFor a command's flags and examples, run: rondo COMMAND --help\nFor all commands with descriptions, run: rondo --help-all\n"
}

// findFlagGroups returns nil for a command with few flags.
func findFlagGroups(cmd *cobra.Command) []helpGroup {
	count := 0
	cmd.LocalFlags().VisitAll(func(*pflag.Flag) { count++ })
	if count <= minFlagsToGroup {
		return nil
	}
	return flagGroups[strings.Fields(cmd.CommandPath())[1]]
}

// splitFlags returns the flags of each group, followed by the remaining ones. Each set is named by its title.
func splitFlags(cmd *cobra.Command, groups []helpGroup) (sets []*pflag.FlagSet) {
	rest := "Flags"
	for _, g := range groups {
		sets = append(sets, pflag.NewFlagSet(g.title, pflag.ContinueOnError))
		rest = "Other flags"
	}
	sets = append(sets, pflag.NewFlagSet(rest, pflag.ContinueOnError))
	cmd.LocalFlags().VisitAll(func(flag *pflag.Flag) {
		at := slices.IndexFunc(groups, func(g helpGroup) bool { return g.contains(flag.Name) })
		if at < 0 {
			at = len(groups)
		}
		sets[at].AddFlag(flag)
	})
	return sets
}

// formatFlagSummary describes the common flags, and only names the others.
func formatFlagSummary(cmd *cobra.Command, groups []helpGroup) string {
	sets := splitFlags(cmd, groups)
	var names []string
	for _, flags := range sets[1:] {
		flags.VisitAll(func(flag *pflag.Flag) {
			if !flag.Hidden {
				names = append(names, "--"+flag.Name)
			}
		})
	}
	return formatSection(sets[0].Name(), formatFlags(sets[0])) +
		formatSection("More flags", "  "+strings.ReplaceAll(wrapWords(names), "\n", "\n  ")) +
		"\nFor all flags with descriptions, run: " + cmd.CommandPath() + " --help-all\n"
}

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
	{"Common commands", "dev agent team inbox webhook listen conversation contact explain apply"},
	{"Routing", "rule schedule group account presence offer decision view notification preset"},
	{"Integrations and data", "connector events import export batch"},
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
		{"Common flags", "name team mode forms agent channel address file"},
		{"Ownership flags", "assign-unknown known-without-owner when-owner-absent set-owner same-company same-company- last-assignee reply-goes-to answering-takes"},
		{"Access and capacity flags", "access members reassign max-open agent-max-open"},
		{"Office hours and service level flags", "hours outside-hours sla-"},
	},
	"server": {
		{"Common flags", "config node-id data-dir log-"},
		{"API flags", "http-"}, {"Cluster flags", "cluster- gossip-"}, {"Outgoing request flags", "webhook- admin-hosts"},
		{"Backup flags", "backup-"}, {"Sign-in and audit flags", "oidc- audit-"}, {"Tuning flags", "raft- disk- autopilot-"},
	},
}

// minFlagsToGroup is the number of flags above which a command's help groups them.
const minFlagsToGroup = 20

// examples holds the examples of the common subcommands. The others show their parent's.
var examples = map[string]string{
	"rondo agent create":        `  rondo agent create ana --name "Ana Lima" --email ana@example.com`,
	"rondo agent set":           "  rondo agent set ana --languages en,es --max-open 5",
	"rondo team create":         "  rondo team create sales --members ana,ben,cho --create-agents",
	"rondo team set":            "  rondo team set sales --strategy least_open --max-open 5",
	"rondo inbox create":        "  rondo inbox create web --team sales --mode rotation --forms assign",
	"rondo inbox set":           "  rondo inbox set web --team sales --mode rotation",
	"rondo contact create":      `  rondo contact create kim --name "Kim Park" --addresses kim@example.com --owner ana`,
	"rondo contact set":         "  rondo contact set kim --tags vip",
	"rondo contact submit-form": "  rondo contact submit-form web demo --from kim@example.com --field plan=pro",
}

// createAliases are the commands that create a resource under another verb.
var createAliases = []string{"rondo connector add", "rondo conversation open"}

// organizeHelp groups the commands and long flag lists, and adds examples and aliases.
func organizeHelp(root *cobra.Command) {
	for _, g := range commandGroups {
		root.AddGroup(&cobra.Group{ID: g.title, Title: g.title + ":"})
		for _, cmd := range root.Commands() {
			if g.contains(cmd.Name()) {
				cmd.GroupID = g.title
			}
		}
	}
	last := commandGroups[len(commandGroups)-1].title
	root.SetHelpCommandGroupID(last)
	root.SetCompletionCommandGroupID(last)
	for _, cmd := range root.Commands() {
		organizeCommandHelp(cmd, flagGroups[cmd.Name()])
	}
}

func (g helpGroup) contains(name string) bool {
	return slices.ContainsFunc(strings.Fields(g.members), func(member string) bool {
		return member == name || strings.HasSuffix(member, "-") && strings.HasPrefix(name, member)
	})
}

func organizeCommandHelp(cmd *cobra.Command, groups []helpGroup) {
	path := cmd.CommandPath()
	if example, has := examples[path]; has {
		cmd.Example = example
	} else if cmd.Example == "" {
		for line := range strings.Lines(cmd.Parent().Example) {
			if strings.HasPrefix(strings.TrimSpace(line)+" ", path+" ") && !strings.HasSuffix(line, "\\\n") {
				cmd.Example += line
			}
		}
		cmd.Example = strings.TrimSuffix(cmd.Example, "\n")
	}
	if slices.Contains(createAliases, path) {
		cmd.Aliases = append(cmd.Aliases, "create")
		cmd.Short += " (alias: create)"
	}
	flags := 0
	cmd.Flags().VisitAll(func(*pflag.Flag) { flags++ })
	if flags > minFlagsToGroup && groups != nil {
		cmd.SetUsageFunc(func(c *cobra.Command) error {
			_, err := fmt.Fprint(c.OutOrStderr(), groupedUsage(c, groups))
			return err
		})
	}
	for _, sub := range cmd.Commands() {
		organizeCommandHelp(sub, groups)
	}
}

// groupedUsage returns the usage of a command without subcommands, with its flags in groups.
func groupedUsage(cmd *cobra.Command, groups []helpGroup) string {
	text := "Usage:\n  " + cmd.UseLine() + "\n"
	if len(cmd.Aliases) > 0 {
		text += "\nAliases:\n  " + cmd.NameAndAliases() + "\n"
	}
	if cmd.HasExample() {
		text += "\nExamples:\n" + cmd.Example + "\n"
	}
	add := func(title string, flags *pflag.FlagSet) {
		if flags.HasAvailableFlags() {
			text += "\n" + title + ":\n" + flags.FlagUsages()
		}
	}
	for i, g := range append(slices.Clone(groups), helpGroup{title: "Other flags"}) {
		flags := pflag.NewFlagSet(g.title, pflag.ContinueOnError)
		cmd.LocalFlags().VisitAll(func(f *pflag.Flag) {
			if at := slices.IndexFunc(groups, func(g helpGroup) bool { return g.contains(f.Name) }); at == i || at < 0 && i == len(groups) {
				flags.AddFlag(f)
			}
		})
		add(g.title, flags)
	}
	add("Global Flags", cmd.InheritedFlags())
	return text
}

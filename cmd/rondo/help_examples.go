package main

import (
	"cmp"
	"strings"

	"github.com/spf13/cobra"
)

// exampleArguments holds examples for the commands that are built from tables and need flags to be useful.
var exampleArguments = map[string][]string{
	"agent create":       {`ana --name "Ana Lima" --email ana@example.com`},
	"agent set":          {"ana --languages en,es --max-open 5"},
	"agent break":        {"ana --until 15m"},
	"agent calendar set": {"ana --zone Europe/Berlin < feed-url.txt"},
	"agent away":         {"ana --from 2027-08-02 --until 2027-08-16 --deputy ben"},
	"team calendar set": {
		"sales --zone Europe/Berlin < feed-url.txt",
		"sales --keep-url --exclude 'customer visit' --spelling 'kate=Katherine Doyle'",
	},
	"agent redistribute": {"ana --to-team sales"},
	"agent summary":      {"ana --since 7d"},
	"team create": {
		"sales --members ana,ben,cho --create-agents",
		"sales --members ana=2,ben --strategy weighted    # a double share for ana",
	},
	"team set":                   {"sales --strategy least_open --max-open 5", "sales --wrap-up 90s --sla-within 2m"},
	"team credit":                {"sales ana --turns 2"},
	"inbox create":               {"web --team sales"},
	"inbox set":                  {"web --team sales --mode rotation"},
	"contact create":             {`kim --name "Kim Park" --addresses kim@example.com --owner ana`},
	"contact set":                {"kim --tags vip"},
	"account set":                {"acme --owner ben"},
	"group set":                  {"night --members ana,cho"},
	"rule set":                   {"vip -f vip.yaml"},
	"view set":                   {"vips --sort -activity"},
	"conversation count":         {"--status open --group-by assignee"},
	"conversation bulk assign":   {"ben --assignee ana --status open"},
	"conversation bulk close":    {"--status open --opened-before 30d"},
	"conversation bulk priority": {"9 --tag vip --status open"},
	"conversation bulk tag":      {"late --sla breached"},
	"conversation bulk untag":    {"late --tag late"},
	"conversation bulk transfer": {"support --team sales --state waiting"},
	"cluster":                    {"status"},
	"cluster remove":             {"n3"},
	"cluster leave":              {"--server https://n3.example.com:4600"},
	"cluster transfer":           {"--to n2"},
	"access stop":                {"--data-dir /var/lib/rondo"},
}

// sampleValues holds a value for each placeholder in a usage line.
var sampleValues = map[string]string{
	"ACCOUNT": "acme", "AGENT": "ana", "CONNECTOR": "whatsapp", "CONTACT": "kim", "CONVERSATION": "c1", "DECISION": "1042.0",
	"GROUP": "night", "INBOX": "web", "NUMBER": "5", "OFFER": "1042.0", "REVISION": "17", "RULE": "vip", "RUN": "1042.0",
	"SCHEDULE": "office", "SUBJECT": "00u1a2b3c", "TAG": "vip", "TEAM": "sales", "TOKEN": "gateway", "VIEW": "vips", "WEBHOOK": "crm",
}

// addExamples gives an example to cmd and to every subcommand that has none.
func addExamples(cmd *cobra.Command) {
	if cmd.Hidden {
		return
	}
	for _, sub := range cmd.Commands() {
		addExamples(sub)
	}
	if cmd.Example == "" {
		cmd.Example = strings.Join(findExamples(cmd), "\n")
	}
}

// findExamples returns the first of these that exists: the command's row in exampleArguments, its lines in the
// examples of its ancestors, the examples of its subcommands, and its usage line with sample values.
func findExamples(cmd *cobra.Command) (lines []string) {
	path := cmd.CommandPath()
	for _, arguments := range exampleArguments[strings.TrimPrefix(path, "rondo ")] {
		lines = append(lines, "  "+path+" "+arguments)
	}
	for parent := cmd.Parent(); parent != nil && lines == nil; parent = parent.Parent() {
		for line := range strings.SplitSeq(parent.Example, "\n") {
			if strings.Contains(line+" ", " "+path+" ") && !strings.HasSuffix(line, `\`) {
				lines = append(lines, line)
			}
		}
	}
	if lines != nil {
		return lines
	}
	if !cmd.HasAvailableSubCommands() {
		return []string{"  " + fillUsageLine(cmd)}
	}
	for _, sub := range cmd.Commands() {
		if !sub.Hidden {
			lines = append(lines, sub.Example)
		}
	}
	return lines
}

func fillUsageLine(cmd *cobra.Command) string {
	line := cmd.CommandPath()
	required, _, _ := strings.Cut(cmd.Use, "[")
	for _, placeholder := range strings.Fields(required)[1:] {
		if placeholder == "ID" {
			placeholder = strings.ToUpper(cmd.Parent().Name())
		}
		line += " " + cmp.Or(sampleValues[placeholder], placeholder)
	}
	return line
}

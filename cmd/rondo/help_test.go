package main

import (
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
)

func TestHelpIsOrganized(t *testing.T) {
	root := rootCommand()
	find := func(path string) *cobra.Command {
		cmd, rest, err := root.Find(strings.Fields(path))
		if err != nil || len(rest) > 0 {
			t.Fatalf("there is no command %s", path)
		}
		return cmd
	}
	for _, cmd := range root.Commands() {
		if cmd.GroupID == "" && !cmd.Hidden {
			t.Errorf("%s is not in commandGroups", cmd.Name())
		}
		if commandGroups[0].contains(cmd.Name()) && cmd.Example == "" {
			t.Errorf("%s has no example", cmd.Name())
		}
	}
	for path := range examples {
		find(strings.TrimPrefix(path, "rondo "))
	}
	for resource := range strings.FieldsSeq("agent group team inbox contact account conversation view rule schedule token webhook connector join-token") {
		find(resource + " create")
	}
	for _, path := range []string{"team create", "inbox set", "server"} {
		lines := strings.Split(find(path).UsageString(), "\n")
		if !slices.Contains(lines, "Common flags:") || !slices.Contains(lines, "Examples:") || !slices.Contains(lines, "Other flags:") {
			t.Errorf("the help of %s is:\n%s", path, strings.Join(lines, "\n"))
		}
	}
}

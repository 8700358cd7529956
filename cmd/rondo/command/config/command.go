// Package config implements `rondo config`, which validates and prints a node's
// configuration.
//
// It starts no node, writes no files and makes no network requests. Errors come from package
// server; warnings come from the table in checks.go.
//
// Start with this file, then checks.go and the checks_*.go files.
package config

import (
	"fmt"
	"os"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/cmd/rondo/server"
)

const commandHelp = `Inspect a node's configuration before you start the node. Like "rondo server", the
command reads the file, RONDO_* environment variables and flags, in increasing
order of precedence. It does not start a node or use the network.`

const checkHelp = `Report errors, which prevent the node from starting, and warnings about risky
settings, each with its location and a fix. Run it on the node's host as the
node's user: it also checks the data directory and the listen addresses. A port
that another program holds is an error; one that the running node holds is not.

Exit codes: 0 no errors, 1 warnings (only with --strict), 2 errors.`

// Command returns `rondo config`.
func Command() *cobra.Command {
	cmd := &cobra.Command{Use: "config", Short: "Check and show a node's configuration", Long: commandHelp}
	cmd.AddCommand(checkCommand(), showCommand())
	return cmd
}

// addServerFlags adds the server's flags to cmd, hidden to keep the help short, and returns a
// constructor for the configuration source.
func addServerFlags(cmd *cobra.Command) func(file string) server.ConfigSource {
	flags := pflag.NewFlagSet("server", pflag.ContinueOnError)
	server.AddFlags(flags)
	flags.VisitAll(func(f *pflag.Flag) { f.Hidden = true })
	cmd.Flags().AddFlagSet(flags)
	return func(file string) server.ConfigSource {
		return server.ConfigSource{File: file, Environ: os.Environ(), Flags: cmd.Flags()}
	}
}

func checkCommand() *cobra.Command {
	var strict bool
	cmd := &cobra.Command{
		Use: "check FILE", Short: "Report errors and warnings in a configuration", Long: checkHelp, Args: cobra.ExactArgs(1),
		Example: "  rondo config check /etc/rondo/n1.toml\n  rondo config check /etc/rondo/n1.toml --strict && systemctl restart rondo",
	}
	source := addServerFlags(cmd)
	cmd.Flags().BoolVar(&strict, "strict", false, "exit with code 1 if there are warnings")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		failures, warnings := checkConfig(source(args[0]), time.Now(), portInUseCheck)
		var b strings.Builder
		for _, message := range failures {
			fmt.Fprintf(&b, "error: %s\n", message)
		}
		for _, message := range warnings {
			fmt.Fprintf(&b, "warning: %s\n", message)
		}
		if len(failures)+len(warnings) == 0 {
			fmt.Fprintf(&b, "%s is valid\n", args[0])
		}
		if _, err := fmt.Fprint(cmd.OutOrStdout(), cli.SanitizeForTerminal(b.String())); err != nil {
			return fmt.Errorf("write the findings: %w", err)
		}
		switch {
		case len(failures) > 0:
			return cli.UsageErrorf("a node cannot start with %s (errors: %d, warnings: %d)", args[0], len(failures), len(warnings))
		case strict && len(warnings) > 0:
			return fmt.Errorf("a node can start with %s (errors: 0, warnings: %d)", args[0], len(warnings))
		}
		return nil
	}
	return cmd
}

func showCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use: "show FILE", Short: "Show every setting and its source", Args: cobra.ExactArgs(1),
		Long:    "List every setting with its value and source: a line of the file, an environment\nvariable, a flag, or the default. Secrets are shown as ***.",
		Example: "  rondo config show /etc/rondo/n1.toml",
	}
	source := addServerFlags(cmd)
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		s := source(args[0])
		c, failures := s.Inspect()
		if c == nil {
			return cli.UsageErrorf("%s", strings.Join(errorMessages(failures), "\n"))
		}
		var rows [][]cli.Cell
		for _, v := range s.Values(c) {
			location := cli.Cell{Text: v.Location}
			if v.Location == "" {
				location.Text = "default"
			}
			rows = append(rows, []cli.Cell{{Text: v.Key}, {Text: v.Text}, location})
		}
		return cli.WriteTable(cmd.OutOrStdout(), []string{"SETTING", "VALUE", "SOURCE"}, rows, 0, false)
	}
	return cmd
}

func errorMessages(errs []error) []string {
	list := make([]string, 0, len(errs))
	for _, err := range errs {
		list = append(list, err.Error())
	}
	return list
}

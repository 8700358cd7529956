package main

import (
	"fmt"
	"regexp"
	"runtime"
	"runtime/debug"
	"strings"

	"github.com/spf13/cobra"
)

// versionNumber is the number of the release that this tree becomes. The packages and the chart take
// it from here. Raise it when you add a release to scripts/released.
const versionNumber = "0.23.0"

// release is the module version that scripts/package sets, because Go cannot always determine it
// from the checkout.
var release string

func versionCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "version",
		Short: "Print the version",
		Args:  cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			_, err := fmt.Fprintf(cmd.OutOrStdout(), "rondo %s (%s, %s/%s)\n", version(), runtime.Version(), runtime.GOOS, runtime.GOARCH)
			return err
		},
	}
}

// version returns the version of this build.
func version() string {
	if info, ok := debug.ReadBuildInfo(); ok && release == "" {
		return versionFromModule(info.Main.Version)
	}
	return versionFromModule(release)
}

// pseudoVersion matches the commit time and hash in the version that Go gives an untagged commit.
var pseudoVersion = regexp.MustCompile(`\d{14}-[0-9a-f]{12}.*`)

// versionFromModule returns versionNumber with the commit of a module version as build metadata. Several
// commits share a number, and rolling upgrades and package managers must tell them apart.
func versionFromModule(module string) string {
	if commit := pseudoVersion.FindString(module); commit != "" {
		return "v" + versionNumber + "+" + strings.ReplaceAll(commit, "+", ".")
	}
	if module == "v"+versionNumber { // a tag
		return module
	}
	return "v" + versionNumber + "+devel"
}

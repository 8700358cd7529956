//go:build unix

package server

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"syscall"

	"github.com/spf13/pflag"
)

// secretFlagSettings must not appear in the process list.
var secretFlagSettings = []string{"webhook_secret", "gossip.secret_key", "gossip.accept_keys", "backup.s3_secret_key"}

// HideSecrets re-executes the process with any secret flags moved to environment variables,
// because every local user can read a command line. The process keeps its PID and open files.
// HideSecrets returns only if there is nothing to hide or on failure.
func HideSecrets(flags *pflag.FlagSet) error {
	args, environ := os.Args, os.Environ()
	for _, s := range settings {
		f := flags.Lookup(s.flagName())
		if !slices.Contains(secretFlagSettings, s.key) || f == nil || !f.Changed {
			continue
		}
		args = withoutFlag(args, "--"+s.flagName())
		environ = append(slices.DeleteFunc(environ, func(pair string) bool { return strings.HasPrefix(pair, s.envName()+"=") }), s.envName()+"="+f.Value.String())
	}
	if len(args) == len(os.Args) {
		return nil
	}
	program, err := os.Executable()
	if err == nil {
		err = syscall.Exec(program, args, environ)
	}
	return fmt.Errorf("hide secrets in the command line: %w; set them in the configuration file or in environment variables", err)
}

// withoutFlag returns args with a flag and its value removed.
func withoutFlag(args []string, flag string) (rest []string) {
	for i := 0; i < len(args); i++ {
		switch {
		case args[i] == flag:
			i++ // skip the value
		case !strings.HasPrefix(args[i], flag+"="):
			rest = append(rest, args[i])
		}
	}
	return rest
}

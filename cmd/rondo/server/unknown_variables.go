package server

import (
	"regexp"
	"slices"
	"strings"

	"github.com/hashicorp/go-hclog"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
)

// clientVariables configure the CLI. They are often set in a node's environment, for commands
// that run beside it.
var clientVariables = []string{
	cli.ServersEnv, cli.OldServersEnv, cli.ActorEnv, cli.TLSCAEnv, cli.TLSCertEnv, cli.TLSKeyEnv,
	"RONDO_TOKEN", "RONDO_TOKEN_FILE", "RONDO_NODE_CONFIG", "RONDO_JOIN_TOKEN", // declared in packages that import this one
}

// serviceLink matches the NAME=value pairs that Kubernetes injects for each Service whose name
// starts with rondo.
var serviceLink = regexp.MustCompile(`^\w+_(SERVICE_(HOST|PORT\w*)=|PORT_\d+_(TCP|UDP|SCTP)\w*=|PORT=(tcp|udp|sctp)://)`)

// UnknownVariables returns a message for each RONDO_* variable that has no effect. The messages
// omit the values, which may be secrets.
func UnknownVariables(environ []string) (messages []string) {
	known := slices.Clone(clientVariables)
	for _, s := range settings {
		known = append(known, s.envName())
	}
	for _, pair := range environ {
		name, _, _ := strings.Cut(pair, "=")
		upper := strings.ToUpper(name)
		if !strings.HasPrefix(upper, "RONDO_") || slices.Contains(known, name) || serviceLink.MatchString(pair) {
			continue
		}
		hint := "rondo server --help lists all settings"
		if near := closestName(upper, known); near != "" {
			hint = "did you mean " + near + "?"
		}
		messages = append(messages, name+" is not a setting and is ignored; "+hint)
	}
	slices.Sort(messages)
	return messages
}

// closestName returns the candidate that name most likely misspells, or "". Several may be near,
// because one setting's name can be a prefix of another's.
func closestName(name string, candidates []string) (best string) {
	gap := func(s string) int { return max(len(s)-len(name), len(name)-len(s)) }
	for _, c := range candidates {
		if c == name {
			return c
		}
		if cli.IsLikelyTypo(name, c) && (best == "" || gap(c) < gap(best)) {
			best = c
		}
	}
	return best
}

func warnOfUnknownVariables(logger hclog.Logger, environ []string) {
	for _, message := range UnknownVariables(environ) {
		logger.Warn("unknown environment variable", "detail", message)
	}
}

package cli

import (
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"net/http"
	"regexp"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/rondohq/rondo/fsm/shellword"
	"github.com/rondohq/rondo/httpapi/client"
)

// Exit codes of the client commands, for scripts.
const (
	ExitOK       = 0
	ExitRejected = 1 // the cluster rejected the request, or another error occurred
	ExitUsage    = 2 // invalid command line or file; nothing was changed
	ExitNotFound = 3 // the resource does not exist
	ExitTimeout  = 4 // timed out; the change may or may not have been applied
	ExitChanges  = 5 // apply --dry-run found changes
)

// ExitHelp explains the exit codes, for the help of a command.
const ExitHelp = `Exit codes: 0 success, 1 rejected or failed, 2 invalid command line or file,
3 not found, 4 timed out (the change may have been applied; retry with the --key
shown), 5 changes pending, or a removal of access kept (--dry-run).`

// A UsageError reports invalid input that is detected before any request is sent.
type UsageError struct{ Err error }

func (e *UsageError) Error() string { return e.Err.Error() }

// Unwrap returns the underlying error.
func (e *UsageError) Unwrap() error { return e.Err }

// ExitCode returns the process exit code.
func (e *UsageError) ExitCode() int { return ExitUsage }

// UsageErrorf returns a UsageError, formatted like fmt.Errorf.
func UsageErrorf(format string, args ...any) error { return &UsageError{fmt.Errorf(format, args...)} }

// ErrChanges is returned by a dry run that found changes. The changes have already been printed,
// so main does not print this error.
var ErrChanges = errors.New("changes are pending")

// A commandError is an error of a client command, marked by UseClientExitCodes.
type commandError struct{ err error }

func (f *commandError) Error() string { return f.err.Error() }

func (f *commandError) Unwrap() error { return f.err }

// ExitCode returns the process exit code.
func (f *commandError) ExitCode() int {
	code, _ := ExitCode(f)
	return code
}

// ExitCode returns the exit code for a client command's error. ok is false if this package does
// not define the code for err.
func ExitCode(err error) (code int, ok bool) {
	var commandErr *commandError
	var usage *UsageError
	var problem *client.Problem
	var silent *client.UnansweredError
	var late *WaitTimeoutError
	switch {
	case errors.Is(err, ErrChanges):
		return ExitChanges, true
	case errors.As(err, &usage):
		return ExitUsage, true
	case !errors.As(err, &commandErr):
		return ExitRejected, false
	case errors.As(err, &late), errors.As(err, &silent):
		return ExitTimeout, true
	case errors.As(err, &problem):
		return exitCodeForProblem(problem), true
	}
	return ExitRejected, true
}

func exitCodeForProblem(p *client.Problem) int {
	switch {
	case p.Outcome == "unknown":
		return ExitTimeout
	case p.Status == http.StatusNotFound:
		return ExitNotFound
	case p.Status == http.StatusBadRequest && p.Body != nil: // the request is invalid regardless of the cluster's state
		return ExitUsage
	default:
		return ExitRejected
	}
}

// hints maps API error codes to a suggested next step.
var hints = map[string]string{
	"revision_mismatch":   "The resource was changed in the meantime. Review it, then run the command again.",
	"not_permitted":       "Use a login or token that has this permission.",
	"in_use":              "Remove the references to it, then run the command again.",
	"already_assigned":    "To reassign it, run: rondo conversation assign ID AGENT.",
	"method_not_allowed":  "This node does not support the request and may be running an older version. Compare rondo version with rondo cluster status.",
	"no_route":            "This node does not support the request and may be running an older version. Compare rondo version with rondo cluster status.",
	"unknown_reference":   "Create the referenced resource first, or correct the id. Ids are case-sensitive.",
	"unknown_field":       "The node may be running an older version. Compare rondo version with rondo cluster status.",
	"too_many_keys":       "The cluster has reached its limit of idempotency keys. Retry later, or raise the limit with rondo cluster limits.",
	"idempotency_key":     "Omit --key to send a new request.",
	"memory_full":         "Add memory, or set a retention period. rondo cluster status shows which nodes are affected.",
	"disk_full":           "Free up disk space. rondo cluster status shows which nodes are affected.",
	"fallback_cycle":      "Choose a fallback team whose own fallback does not lead back to this team.",
	"key_reused":          "This --key was used for a different request. Use a new key or omit the flag.",
	"no_rotation":         "The inbox has no rotation. To add one, run: rondo inbox set INBOX --mode rotation --team TEAM.",
	"collation_version":   "An upgrade is in progress. Retry when all nodes run the same version.",
	"conversation_closed": "Reopen it first: rondo conversation reopen ID.",
	"decided_by_person":   "Review the assignment. To override it, confirm the current assignee with --if-assignee, or act as a person with --actor.",
	"superseded":          "To see the later decisions, run: rondo decision list --conversation ID.",
	"already_owned":       "To change the owner, run: rondo contact owner set ID AGENT.",
	"no_backups":          "To take a manual backup, run: rondo snapshot save FILE.",
	"merged":              "Use the contact that it was merged into.",
}

// A HintedError is an error with its own suggested next step.
type HintedError struct {
	Err  error
	Hint string
}

func (e *HintedError) Error() string { return e.Err.Error() }

// Unwrap returns the error without its hint.
func (e *HintedError) Unwrap() error { return e.Err }

// ErrorWithHint returns the error's message followed by a suggested next step, if one is known.
func ErrorWithHint(err error) string {
	message := err.Error()
	var problem *client.Problem
	var silent *client.UnansweredError
	var hinted *HintedError
	var commandErr *commandError
	var untrusted *client.UntrustedError
	switch {
	case errors.As(err, &untrusted):
		if hint := tlsErrorHint(untrusted); hint != "" {
			message += "\n" + hint
		}
	case !errors.As(err, &commandErr):
	case errors.As(err, &hinted):
		message += "\n" + hinted.Hint
	case errors.As(err, &silent) && silent.IsRejected():
		message += "\n" + hints[client.CodeOf(err)]
	case errors.As(err, &silent) && silent.Key != "" && len(silent.Nobody) == 0:
		message += fmt.Sprintf("\nTo find out whether it was applied, run the command again with --key %s.", shellword.Quote(silent.Key))
	case errors.As(err, &silent):
		message += "\nCheck that the cluster is running, and specify its nodes with --server or " + ServersEnv + "."
	case errors.As(err, &problem):
		hint := hints[problem.Code]
		if len(problem.Errors) == 1 && problem.Errors[0].Code == "suspended" {
			hint = "To reinstate the agent, run: rondo agent set AGENT --suspended=false."
		}
		if hint == "" && problem.Status == http.StatusNotFound {
			hint = "Use the corresponding list command to see which ids exist."
		}
		if hint != "" && !hasOwnAdvice(problem) {
			message += "\n" + hint
		}
	}
	return message
}

var advicePattern = regexp.MustCompile(`run rondo |; (see /manual/|sign in |unlink )`)

// hasOwnAdvice reports whether an error with a general code names the next step, which the code's hint would contradict.
func hasOwnAdvice(p *client.Problem) bool {
	return (p.Code == "not_permitted" || p.Code == "not_found") && advicePattern.MatchString(p.Detail)
}

// tlsErrorHint returns a hint that names the flags needed to fix a TLS handshake error.
func tlsErrorHint(err *client.UntrustedError) string {
	var authority x509.UnknownAuthorityError
	var alert *net.OpError
	switch {
	case errors.As(err, &authority):
		return "Specify the CA certificate with --tls-ca or " + TLSCAEnv + ". See /manual/api#trust-the-clusters-ca."
	case errors.As(err, &alert):
		return "Specify a client certificate with --tls-cert and --tls-key, or " + TLSCertEnv + " and " + TLSKeyEnv + "."
	}
	return ""
}

// UseClientExitCodes applies UseUsageErrors to cmd and its subcommands and makes them use this package's exit
// codes.
func UseClientExitCodes(cmd *cobra.Command) {
	installUsageErrors(cmd)
	if run := cmd.RunE; run != nil {
		cmd.RunE = func(c *cobra.Command, args []string) error {
			if err := run(c, args); err != nil {
				return &commandError{renameParametersToFlags(c, err)}
			}
			return nil
		}
	}
	for _, sub := range cmd.Commands() {
		UseClientExitCodes(sub)
	}
}

// renameParametersToFlags rewrites validation errors about query parameters to name the corresponding
// flags.
func renameParametersToFlags(c *cobra.Command, err error) error {
	var problem *client.Problem
	if !errors.As(err, &problem) {
		return err
	}
	for i, e := range problem.Errors {
		if flag := strings.ReplaceAll(e.Parameter, "_", "-"); flag != "" && c.Flags().Lookup(flag) != nil {
			problem.Rename(i, "--"+flag)
		}
	}
	return err
}

// UseUsageErrors makes cmd and its subcommands return a UsageError for invalid flags, invalid arguments
// and unknown subcommands. Other errors are unchanged.
func UseUsageErrors(cmd *cobra.Command) {
	installUsageErrors(cmd)
	for _, sub := range cmd.Commands() {
		UseUsageErrors(sub)
	}
}

func installUsageErrors(cmd *cobra.Command) {
	cmd.SilenceUsage, cmd.SilenceErrors = true, true
	cmd.SetFlagErrorFunc(func(c *cobra.Command, err error) error {
		if words := c.Flags().Args(); len(words) > 0 && c.HasAvailableSubCommands() { // the flag belongs to the command that was meant
			return UnknownCommandError(c, words[0])
		}
		return UsageErrorf("%w%s\nSee: %s --help", ExplainFlagError(err), suggestFlag(c, err), c.CommandPath())
	})
	if cmd.HasSubCommands() && !cmd.Runnable() {
		cmd.RunE = func(c *cobra.Command, args []string) error {
			if len(args) == 0 {
				return c.Help()
			}
			return UnknownCommandError(c, args[0])
		}
	}
	if check := cmd.Args; check != nil {
		cmd.Args = func(c *cobra.Command, args []string) error {
			if err := check(c, args); err != nil {
				if len(args) > 0 && c.HasAvailableSubCommands() {
					return UnknownCommandError(c, args[0])
				}
				if strings.Contains(err.Error(), "arg(s)") { // cobra's wording for a wrong count
					return UsageErrorf("wrong number of arguments (%d given)%s\nUsage: %s", len(args), suggestSwitchSyntax(c, args), c.UseLine())
				}
				return UsageErrorf("%w\nUsage: %s", err, c.UseLine())
			}
			if k := slices.Index(args, ""); k >= 0 { // an empty argument would change the request path
				return UsageErrorf("argument %d is empty; check for an unset shell variable\nUsage: %s", k+1, c.UseLine())
			}
			return nil
		}
	}
}

// IsRejection reports whether err is the cluster's final response to a request, which therefore had no effect.
func IsRejection(err error) bool {
	problem, isProblem := errors.AsType[*client.Problem](err)
	return isProblem && problem.Outcome != "unknown" && !errors.As(err, new(*client.UnansweredError))
}

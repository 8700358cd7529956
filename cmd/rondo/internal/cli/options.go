package cli

import (
	"context"
	"fmt"
	"io"
	"os"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/rondohq/rondo/cmd/rondo/internal/credentials"
	"github.com/rondohq/rondo/httpapi/client"
)

// ServersEnv lists the node addresses if --server is not given. OldServersEnv is read if
// ServersEnv is not set.
const (
	ServersEnv    = "RONDO_SERVERS"
	OldServersEnv = "RONDO_SERVER"
)

// ActorEnv sets the actor if --actor is not given.
const ActorEnv = "RONDO_ACTOR"

// Options are the flags that all client commands share. They are read after the
// flags are parsed, by one goroutine.
type Options struct {
	Servers []string
	Actor   string
	Timeout time.Duration // for the whole command
	Key     string        // idempotency key of the command's write; generated if empty
	Wait    bool
	Output  string // table, json, yaml, name
	Color   string // auto, always, never

	defaults []string
	timeout  *pflag.Flag
}

// New returns options with the given default servers.
func New(defaults []string) *Options { return &Options{defaults: defaults} }

// AddFlags adds the shared flags to cmd and its subcommands.
func (o *Options) AddFlags(cmd *cobra.Command) {
	f := cmd.PersistentFlags()
	f.StringArrayVar(&o.Servers, "server", nil, "HTTP address of a node; repeat for each node ("+ServersEnv+", comma-separated; default: the nodes of rondo dev)")
	f.StringVar(&o.Actor, "actor", "", "identity to act as, such as agent:mallory or system:crm ("+ActorEnv+")")
	f.DurationVar(&o.Timeout, "timeout", 30*time.Second, "time limit for retries and for --wait")
	o.timeout = f.Lookup("timeout")
	f.StringVarP(&o.Output, "output", "o", FormatTable, "output format: table, json, yaml or name")
	f.StringVar(&o.Color, "color", "auto", "colour output: auto (on a terminal, unless NO_COLOR is set), always or never")
	registerFlagCompletion(cmd, "output", FormatTable, FormatJSON, FormatYAML, FormatName)
	registerFlagCompletion(cmd, "color", "auto", "always", "never")
}

// SetDefaultTimeout changes the default of --timeout, for commands that send many requests. Call
// it after AddFlags and before flags are parsed.
func (o *Options) SetDefaultTimeout(cmd *cobra.Command, timeout time.Duration) {
	o.Timeout = timeout
	cmd.PersistentFlags().Lookup("timeout").DefValue = timeout.String()
}

// AddWriteFlags adds --key and --wait to a command that writes. what completes the description
// "wait until ...".
func (o *Options) AddWriteFlags(cmd *cobra.Command, what string) {
	f := cmd.Flags()
	f.StringVar(&o.Key, "key", "", "idempotency key, for retrying a request whose response was lost")
	f.BoolVar(&o.Wait, "wait", false, "wait until "+what)
}

func registerFlagCompletion(cmd *cobra.Command, flag string, words ...string) {
	// Registration fails only if the flag is missing or already has completions, which is
	// harmless.
	_ = cmd.RegisterFlagCompletionFunc(flag, cobra.FixedCompletions(words, cobra.ShellCompDirectiveNoFileComp))
}

// Validate validates the shared flags.
func (o *Options) Validate() error {
	switch o.Output {
	case FormatTable, FormatJSON, FormatYAML, FormatName:
	default:
		return UsageErrorf("--output is %q: use table, json, yaml or name", o.Output)
	}
	switch o.Color {
	case "auto", "always", "never":
	default:
		return UsageErrorf("--color is %q: use auto, always or never", o.Color)
	}
	if o.Timeout <= 0 {
		return UsageErrorf("--timeout is %s: use a duration such as 30s", o.Timeout)
	}
	return nil
}

// Addresses returns the addresses of the nodes to connect to.
func (o *Options) Addresses() []string { return Addresses(o.Servers, o.defaults) }

// Addresses returns the first of these that is set: named, the environment, the local node,
// defaults.
func Addresses(named, defaults []string) []string {
	if len(named) > 0 {
		return named
	}
	if list := serversFromEnvironment(); list != nil {
		return list
	}
	if own := credentials.FindLocalNode(); own != nil {
		return []string{own.Server}
	}
	return defaults
}

func serversFromEnvironment() []string {
	for _, name := range []string{ServersEnv, OldServersEnv} {
		if list := strings.FieldsFunc(os.Getenv(name), func(r rune) bool { return r == ',' || r == ' ' }); len(list) > 0 {
			return list
		}
	}
	return nil
}

// WithClient runs f with a client, within --timeout.
func (o *Options) WithClient(ctx context.Context, f func(context.Context, *client.Client) error) error {
	if err := o.Validate(); err != nil {
		return err
	}
	connectTimeout := ConnectTimeout
	if o.timeout != nil && o.timeout.Changed {
		connectTimeout = o.Timeout // an explicit --timeout overrides ConnectTimeout
	}
	c, err := o.newClient(connectTimeout)
	if err != nil {
		return err
	}
	defer c.Close()
	ctx, cancel := context.WithTimeout(ctx, o.Timeout)
	defer cancel()
	ctx, stop := o.startProgress(ctx, os.Stderr)
	defer stop()
	return f(ctx, c)
}

// ConnectTimeout is how long a command retries while no node accepts a connection, unless --timeout is
// given. It is long enough for a node to restart.
const ConnectTimeout = 5 * time.Second

// progressDelay is how long a command waits before printing a progress message.
const progressDelay = 2 * time.Second

// startProgress prints progress messages if the command is slow, until stop is called.
func (o *Options) startProgress(ctx context.Context, out io.Writer) (_ context.Context, stop func() bool) {
	message := "waiting for a response from"
	if o.Wait {
		message = "waiting for completion on"
	}
	p := &progress{out: out, waiting: StartProgressNotice(out, message, o.Addresses(), o.Timeout)}
	p.counts.Interval = progressDelay
	p.counts.Do(func() {}) // so that a quick command prints no count
	return context.WithValue(ctx, progressKey{}, p), p.waiting.Stop
}

// StartProgressNotice prints, after a short delay, which servers the command is waiting for and its
// timeout. Stopping the timer cancels the message.
func StartProgressNotice(out io.Writer, message string, servers []string, timeout time.Duration) *time.Timer {
	return time.AfterFunc(progressDelay, func() {
		fmt.Fprintf(out, "%s %s (--timeout %s); press Ctrl-C to cancel\n", message, strings.Join(servers, ", "), timeout)
	})
}

// Client returns a client for a long-running command. The caller must close it.
func (o *Options) Client() (*client.Client, error) {
	if err := o.Validate(); err != nil {
		return nil, err
	}
	return o.newClient(0)
}

func (o *Options) newClient(connectTimeout time.Duration) (*client.Client, error) {
	actor := o.Actor
	if actor == "" {
		actor = os.Getenv(ActorEnv)
	}
	c, err := credentials.New(client.Options{Servers: o.Addresses(), Actor: actor, Lonely: connectTimeout})
	if err != nil {
		return nil, &UsageError{err}
	}
	return c, nil
}

// IdempotencyOptions returns the call options that carry --key.
func (o *Options) IdempotencyOptions() []client.CallOption {
	if o.Key == "" {
		return nil
	}
	return []client.CallOption{client.Key(o.Key)}
}

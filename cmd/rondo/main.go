// Command rondo is Rondo's only binary. It runs a cluster node, a local development cluster, and
// the CLI.
//
// This package only wires other packages together and prints errors. main is the only function
// that exits the process. See root.go for the list of commands.
package main

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net/http"
	"os"
	"os/signal"
	"syscall"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/cmd/rondo/server"
	"github.com/rondohq/rondo/httpapi/egress"
)

// Exit codes for process supervisors and scripts. The exit codes of the client commands are
// defined in package cli.
const (
	exitFailed = 1
	exitFatal  = 3 // the node stopped on a fatal error and can be restarted
)

func main() {
	if len(os.Args) > 1 && os.Args[1] == "server" {
		server.RaiseTimerSlack() // must run before signal handlers are installed, or a caught signal would be lost
	}
	trustEmbeddedRoots(systemBundles)
	if server.HasProxy() {
		cli.NewProxyTransport = func(config *tls.Config) http.RoundTripper {
			return egress.NewCLITransport(config, http.ProxyFromEnvironment)
		}
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	err := rootCommand(os.Args[1:]...).ExecuteContext(ctx)
	stop()
	if err == nil {
		return
	}
	if !errors.Is(err, cli.ErrChanges) { // the dry run has already printed the changes
		printError(err)
	}
	if errors.Is(err, server.ErrFatal) {
		os.Exit(exitFatal)
	}
	var coded interface{ ExitCode() int }
	if errors.As(err, &coded) {
		os.Exit(coded.ExitCode())
	}
	os.Exit(exitFailed)
}

// A nodeError ends rondo server, which must exit even if nothing reads its standard error.
type nodeError struct {
	error
	dataDir string // "" if it is unknown
}

func (e nodeError) Unwrap() error { return e.error }

func printError(err error) {
	message := fmt.Sprintf("rondo: %s\n", cli.SanitizeForTerminal(cli.ErrorWithHint(err)))
	if node, ok := errors.AsType[nodeError](err); ok {
		server.WriteExitError(os.Stderr, node.dataDir, message)
		return
	}
	fmt.Fprint(os.Stderr, message)
}

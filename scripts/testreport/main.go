// Command testreport summarises the output of "go test -json": one line per package, failures in
// full, skipped tests with their reasons, and a final line "N passed, N failed, N skipped". It
// does not run tests; scripts/test pipes into it.
//
// Read main.go for the command, then report.go (counting), then print.go.
package main

import (
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
)

func main() {
	ok, err := run(os.Args[1:], os.Stdin, os.Stdout)
	if err != nil {
		fmt.Fprintln(os.Stderr, "testreport:", err)
		os.Exit(2)
	}
	if !ok {
		os.Exit(1)
	}
}

// run reports whether the test run succeeded: at least one package ran, nothing failed and, in
// strict mode, nothing was skipped.
func run(args []string, in io.Reader, out io.Writer) (ok bool, err error) {
	flags := flag.NewFlagSet("testreport", flag.ContinueOnError)
	flags.SetOutput(out)
	strict := flags.Bool("strict", false, "a skipped test is a failure")
	slowest := flags.Int("slowest", 0, "list the `n` slowest tests")
	complete := flags.Bool("complete", false, "every test below the current directory must be reported")
	note := flags.String("note", "", "a line to print before the final one")
	if err := flags.Parse(args); err != nil {
		return false, err
	}
	if flags.NArg() > 0 {
		return false, errors.New("takes no arguments: go test -json ... | testreport")
	}

	r := newReport()
	if err := r.readEvents(in, out); err != nil {
		return false, fmt.Errorf("read test events: %w", err)
	}
	if *complete {
		if err := r.failUnreportedTests(os.DirFS("."), out); err != nil {
			return false, fmt.Errorf("list the tests: %w", err)
		}
	}
	r.printSlowest(out, *slowest)
	r.printSuiteTimes(out)
	return r.printSummary(out, *strict, *note), nil
}

package main

import (
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"strings"
)

func main() {
	record := flag.Bool("record", false, "first record the new and changed directed logs with the released code")
	verbose := flag.Bool("v", false, "print the log that protects each gate")
	flag.Parse()
	if err := run(*record, *verbose, flag.Args()); err != nil {
		fmt.Fprintln(os.Stderr, "gates:", err)
		os.Exit(1)
	}
}

func run(record, verbose bool, patterns []string) error {
	if len(patterns) > 1 {
		return errors.New("too many arguments: give the flags first, and then at most one pattern")
	}
	dir, err := os.MkdirTemp("", "rondo-gates-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	overlay, gates, err := writeOverlay(dir)
	if err != nil {
		return err
	}
	list, err := json.Marshal(gates)
	if err != nil {
		return err
	}
	tests := "^TestGates$/(" + strings.Join(patterns, "") + ")" // go test would split the whole pattern at a bare |
	if record {
		tests = "^TestRecordDirectedLogs$|" + tests
	}
	// Without a package argument, go test also prints the output of a test that passes. It vets the files with the tag
	// gates, which scripts/lint leaves out.
	test := exec.Command("go", "test", "-overlay", overlay, "-tags=gates", "-vet=all", fmt.Sprint("-v=", verbose), "-run", tests)
	test.Dir = "fsm"
	test.Env = append(os.Environ(), "RONDO_TEST_GATES="+string(list))
	test.Stdout = os.Stdout
	test.Stderr = os.Stderr
	return test.Run()
}

package main

import (
	"errors"
	"flag"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/scripts/tier"
)

var recordWith = flag.String("record", "", "released binary with which to fill in the missing results of released_results.txt")

var freezeFlags = flag.Bool("freeze", false, "rewrite released_flags.txt from this version's commands, when it is released")

// readFixture returns the lines of a file, of which the first is a comment.
func readFixture(t *testing.T, path string) []string {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return strings.Split(strings.TrimSpace(string(text)), "\n")
}

// describeCommands returns a line for each command that the help shows, with its aliases and own flags.
func describeCommands(root *cobra.Command) string {
	var lines strings.Builder
	for _, cmd := range listVisibleCommands(root) {
		names := append([]string{strings.TrimPrefix(cmd.CommandPath(), "rondo ")}, cmd.Aliases...)
		lines.WriteString(strings.Join(names, "|") + ":")
		cmd.LocalFlags().VisitAll(func(f *pflag.Flag) {
			entry := strings.TrimSuffix(f.Name+"|"+f.Shorthand, "|")
			if f.NoOptDefVal == "" {
				entry += "="
			}
			if !f.Hidden {
				lines.WriteString(" " + entry)
			}
		})
		lines.WriteString("\n")
	}
	return lines.String()
}

func TestReleasedCommandsAndFlagsExist(t *testing.T) {
	root := rootCommand()
	if *freezeFlags {
		const heading = "# What the newest release shows. A flag that ends in = needs a value. A removal needs a step in Versions.\n"
		if err := os.WriteFile("testdata/released_flags.txt", []byte(heading+describeCommands(root)), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	for _, line := range readFixture(t, "testdata/released_flags.txt")[1:] {
		path, flags, _ := strings.Cut(line, ":")
		lastWord := strings.LastIndex(path, " ") + 1
		for name := range strings.SplitSeq(path[lastWord:], "|") {
			cmd, rest, err := root.Find(strings.Fields(path[:lastWord] + name))
			if err != nil || len(rest) > 0 {
				t.Errorf("rondo %s%s is gone", path[:lastWord], name)
				continue
			}
			for entry := range strings.FieldsSeq(flags) {
				names, needsValue := strings.CutSuffix(entry, "=")
				long, short, _ := strings.Cut(names, "|")
				if f := cmd.Flag(long); f == nil || short != "" && f.Shorthand != short || needsValue != (f.NoOptDefVal == "") {
					t.Errorf("%s: the flag %s is now %+v", cmd.CommandPath(), entry, f)
				}
			}
		}
	}
}

// startEchoServer returns the URL of a server that puts each request into its response, so that the JSON output of a
// command also shows what the command sent.
func startEchoServer(t *testing.T, status int) string {
	t.Helper()
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		if status != http.StatusOK {
			w.Header().Set("Content-Type", "application/problem+json")
			w.WriteHeader(status)
			fmt.Fprintf(w, `{"status":%d,"code":"not_found"}`, status)
			return
		}
		w.Header().Set("Content-Type", "application/json")
		condition := r.Header.Get("If-Match") + r.Header.Get("If-None-Match")
		fmt.Fprintf(w, `{"items":[{%q:%q,"body":[%s]}]}`, r.Method+condition, r.URL.RequestURI(), body)
	}))
	t.Cleanup(server.Close)
	return server.URL
}

func exitCodeOf(err error) int {
	var coded interface{ ExitCode() int }
	switch {
	case err == nil:
		return cli.ExitOK
	case errors.As(err, &coded):
		return coded.ExitCode()
	}
	return exitFailed
}

var spaceOrSecretPattern = regexp.MustCompile(`\s|"secret(_sha256)?": ?"[^"]+"`)

// TestReleasedCommandsKeepTheirResults compares three results with those of the released binary: the exit code if
// nothing is found, the exit code if every request succeeds, and the JSON output in that case.
func TestReleasedCommandsKeepTheirResults(t *testing.T) {
	tier.Require(t, tier.CI)
	const fixture = "testdata/released_results.txt"
	found, missing := startEchoServer(t, http.StatusOK), startEchoServer(t, http.StatusNotFound)
	describeResults := func(command string, run func(*testing.T, ...string) (string, error)) string {
		_, errMissing := run(t, strings.Fields(command+" -o json --server "+missing)...)
		out, errFound := run(t, strings.Fields(command+" -o json --server "+found)...)
		out = spaceOrSecretPattern.ReplaceAllString(out, "")
		return strings.TrimSpace(fmt.Sprintln(exitCodeOf(errMissing), exitCodeOf(errFound), out))
	}
	lines := readFixture(t, fixture)
	for i := 1; i < len(lines); i++ {
		command, want, isRecorded := strings.Cut(lines[i], " => ")
		if !isRecorded && *recordWith != "" {
			want = describeResults(command, runReleasedBinary)
			lines[i] += " => " + want
		}
		if got := describeResults(command, captureOutput); got != want {
			t.Errorf("rondo %s\n got %s\nwant %s", command, got, want)
		}
	}
	if *recordWith != "" {
		if err := os.WriteFile(fixture, []byte(strings.Join(lines, "\n")+"\n"), 0o644); err != nil {
			t.Fatal(err)
		}
	}
}

func runReleasedBinary(t *testing.T, args ...string) (string, error) {
	t.Helper()
	out, err := exec.CommandContext(t.Context(), *recordWith, args...).Output()
	return string(out), err
}

package main

import (
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/cmd/rondo/server"
	"github.com/rondohq/rondo/scripts/tier"
)

// timeWordsPattern matches the name and description of a flag that seems to take a duration or a time.
var timeWordsPattern = regexp.MustCompile(`(?i)^(since|until|\S+-(at|after|before|within|interval|ms)) |` +
	`\b(seconds|minutes|days|duration|timestamp|how long|RFC 3339)\b`)

// otherFlags match that pattern, but take something else.
var otherFlags = []string{
	"automatic-away", "backup-keep-hourly", "gzip", "time-column", "time-layout", "worked-elsewhere", "zone",
	"goal",               // a percentage and a duration
	"oidc-relink-before", // a date or a timestamp, but never a duration
}

// TestEveryDurationAndTimeFlagTakesTheSameSyntax walks the whole command tree.
func TestEveryDurationAndTimeFlagTakesTheSameSyntax(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Setenv(cli.ServersEnv, startEchoServer(t, http.StatusOK))
	checked := 0
	for _, cmd := range listVisibleCommands(rootCommand()) {
		cmd.LocalFlags().VisitAll(func(flag *pflag.Flag) {
			switch flag.Value.Type() {
			case cli.DurationType:
				checked++
				checkFlagSyntax(t, cmd, flag, "90s 2m 7d 30", `(seconds|minutes|hours|days).*such as \d|such as \d.*(seconds|minutes|hours|days)`)
			case cli.TimeType:
				checked++
				checkFlagSyntax(t, cmd, flag, "2027-01-05 2027-01-05T09:00:00+01:00 17:30 90s 1h30m 7d", `a date \(.*a timestamp \(.*a duration`)
			default:
				if timeWordsPattern.MatchString(flag.Name+" "+flag.Usage) && !slices.Contains(otherFlags, flag.Name) {
					t.Errorf("%s --%s seems to have a syntax of its own; see cli.SetFlagSyntax", cmd.CommandPath(), flag.Name)
				}
			}
		})
	}
	if checked < 200 {
		t.Errorf("checked only %d flags", checked)
	}
}

var coarseUnitPattern = regexp.MustCompile(`is invalid: use a whole number of (minutes|hours|days)|use a whole number of days`)

func checkFlagSyntax(t *testing.T, cmd *cobra.Command, flag *pflag.Flag, values, wantAdvice string) {
	t.Helper()
	if message := tryFlagValue(t, cmd, flag, "soon"); !regexp.MustCompile(wantAdvice).MatchString(message) {
		t.Errorf("%s --%s soon gives no unit and example: %s", cmd.CommandPath(), flag.Name, message)
	}
	for value := range strings.FieldsSeq(values) {
		message := tryFlagValue(t, cmd, flag, value)
		wouldBeRounded := (value == "90s" || value == "2m") && coarseUnitPattern.MatchString(message)
		if strings.Contains(message, fmt.Sprintf("%q", value)) && !wouldBeRounded {
			t.Errorf("%s --%s %s: %s", cmd.CommandPath(), flag.Name, value, message)
		}
	}
}

// tryFlagValue passes a value to whichever code parses it, and returns the error message. A syntax error quotes the value.
func tryFlagValue(t *testing.T, cmd *cobra.Command, flag *pflag.Flag, value string) string {
	t.Helper()
	if isParsedAtOnce := flag.Value.Set("soon") != nil; isParsedAtOnce {
		return fmt.Sprint(cli.ExplainFlagError(cmd.LocalFlags().Set(flag.Name, value)))
	}
	settings := pflag.NewFlagSet("", pflag.ContinueOnError)
	server.AddFlags(settings)
	if settings.Set(flag.Name, value) == nil {
		_, err := server.Load("", nil, settings)
		return fmt.Sprint(err)
	}
	_, err := captureOutput(t, append(strings.Fields(fillUsageLine(cmd))[1:], "--timeout=1ns", "--"+flag.Name, value)...)
	return fmt.Sprint(err)
}

func TestValuesReachTheAPIInItsUnits(t *testing.T) {
	t.Setenv(cli.ServersEnv, startEchoServer(t, http.StatusOK))
	midnight := time.Date(2027, 1, 5, 0, 0, 0, 0, time.Local).UTC().Format(time.RFC3339)
	for line, want := range map[string]string{
		"inbox create a --reopen-within 7d":     `"reopen_within_seconds":604800`,
		"team edit a --set /wrap_up_seconds=2m": `"wrap_up_seconds":120`,
		"agent away a --until 2027-01-05":       `"until":"` + midnight,
		"agent skipped a --since 36500d":        "since=19",
		"token set a --expires 36500d":          `"expires_at":"21`,
		"report waiting --within-seconds 2m":    "within_seconds=120",
		"report turns --from 1h30m":             "from=5400s",
	} {
		out, err := captureOutput(t, strings.Fields(line+" -o json")...)
		if err != nil || !strings.Contains(strings.ReplaceAll(out, " ", ""), want) {
			t.Errorf("rondo %s sent %s (%v), want %s", line, out, err, want)
		}
	}
}

package cli

import (
	"testing"

	"github.com/spf13/pflag"
)

func TestExplainFlagError(t *testing.T) {
	for arg, want := range map[string]string{
		"--nodes=x":    `--nodes is "x": must be an integer`,
		"--level=-1":   `--level is "-1": must be a non-negative integer`,
		"--level=+1":   `--level is "+1": must be a non-negative integer`,
		"--level=300":  `--level is "300": use a number closer to zero`,
		"--shift=-300": `--shift is "-300": use a number closer to zero`,
		"--demo=300":   `--demo is "300": must be true or false`,
		"--speed=fast": `--speed is "fast": must be a number`,
		"--demo=maybe": `--demo is "maybe": must be true or false`,
		"--timeout=x":  `--timeout is "x": use a duration such as 90s, 2m or 7d, or a number of seconds`,
		"--other":      "unknown flag: --other",
	} {
		f := pflag.NewFlagSet("dev", pflag.ContinueOnError)
		f.Int("nodes", 0, "")
		f.Uint8("level", 0, "")
		f.Int8("shift", 0, "")
		f.Float64("speed", 0, "")
		f.Bool("demo", false, "")
		f.Duration("timeout", 0, "")
		extendDurationFlag(f.Lookup("timeout"))
		if err := ExplainFlagError(f.Parse([]string{arg})); err == nil || err.Error() != want {
			t.Errorf("%s: got %v, want %s", arg, err, want)
		}
	}
}

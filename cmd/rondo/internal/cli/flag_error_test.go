package cli

import (
	"testing"

	"github.com/spf13/pflag"
)

func TestExplainFlagError(t *testing.T) {
	for arg, want := range map[string]string{
		"--nodes=x":    `--nodes is "x": use a whole number`,
		"--level=-1":   `--level is "-1": use a whole number that is not negative`,
		"--level=300":  `--level is "300": use a number closer to zero`,
		"--speed=fast": `--speed is "fast": use a number, such as 1.5`,
		"--demo=maybe": `--demo is "maybe": use true or false`,
		"--timeout=5":  `--timeout is "5": use a duration with a unit, such as 30s, 5m or 2h`,
		"--other":      "unknown flag: --other",
	} {
		f := pflag.NewFlagSet("dev", pflag.ContinueOnError)
		f.Int("nodes", 0, "")
		f.Uint8("level", 0, "")
		f.Float64("speed", 0, "")
		f.Bool("demo", false, "")
		f.Duration("timeout", 0, "")
		if err := ExplainFlagError(f.Parse([]string{arg})); err == nil || err.Error() != want {
			t.Errorf("%s: got %v, want %s", arg, err, want)
		}
	}
}

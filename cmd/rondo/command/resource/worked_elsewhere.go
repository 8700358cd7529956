package resource

import (
	"github.com/spf13/pflag"

	"github.com/rondohq/rondo/cmd/rondo/internal/catalog"
	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
)

const (
	unansweredWaitsPointer = "/assignment/unanswered_waits"
	closeInactivePointer   = "/assignment/close_inactive_days"
)

// checkWorkedElsewhere rejects a flag that contradicts --worked-elsewhere.
func (w *writeOperation) checkWorkedElsewhere(flags *pflag.FlagSet, flagValues cli.Doc) error {
	implied := catalog.WorkedElsewhereValues(w.workedElsewhere)[unansweredWaitsPointer]
	if !flags.Changed(catalog.WorkedElsewhereFlag) || flagValues[unansweredWaitsPointer] == implied {
		return nil
	}
	return cli.UsageErrorf("--worked-elsewhere=%t means --unanswered-waits %v: remove one of the two flags", w.workedElsewhere, implied)
}

// keepChosenClosingTime replaces the default of --worked-elsewhere in flagValues with the inbox's own time, if it has one.
func (w *writeOperation) keepChosenClosingTime(flagValues, inbox cli.Doc) {
	if days, _ := cli.Get(inbox, closeInactivePointer); w.defaultsClosingTime && days != nil && cli.FormatValue(days) != "0" {
		flagValues[closeInactivePointer] = days
	}
}

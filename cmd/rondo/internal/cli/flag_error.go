package cli

import (
	"errors"
	"fmt"

	"github.com/spf13/pflag"
)

// ExplainFlagError gives the error about an invalid flag value the form of the CLI's other usage errors. Other errors are unchanged.
func ExplainFlagError(err error) error {
	invalid, isInvalid := errors.AsType[*pflag.InvalidValueError](err)
	if !isInvalid {
		return err
	}
	return fmt.Errorf("--%s is %q: %w", invalid.GetFlag().Name, invalid.GetValue(), invalid.Unwrap())
}

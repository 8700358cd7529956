package cli

import (
	"errors"
	"fmt"
	"math/big"
	"strings"

	"github.com/spf13/pflag"
)

// ExplainFlagError gives the error about an invalid flag value the form of the CLI's other usage errors. Other errors are unchanged.
func ExplainFlagError(err error) error {
	invalid, isInvalid := errors.AsType[*pflag.InvalidValueError](err)
	if !isInvalid {
		return err
	}
	reason := invalid.Unwrap()
	if isIntegerOverflow(invalid) {
		reason = errors.New("use a number closer to zero")
	}
	return fmt.Errorf("--%s is %q: %w", invalid.GetFlag().Name, invalid.GetValue(), reason)
}

// isIntegerOverflow reports whether an integer flag got an integer that its type cannot hold. pflag says that it is no integer.
func isIntegerOverflow(invalid *pflag.InvalidValueError) bool {
	if _, isInteger := new(big.Int).SetString(invalid.GetValue(), 0); !isInteger {
		return false
	}
	flagType := invalid.GetFlag().Value.Type()
	if strings.HasPrefix(flagType, "uint") {
		return !strings.ContainsAny(invalid.GetValue(), "+-") // an unsigned flag rejects a sign, whatever the size
	}
	return strings.HasPrefix(flagType, "int")
}

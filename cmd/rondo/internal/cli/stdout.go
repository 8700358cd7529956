package cli

import (
	"io"
	"os"

	"github.com/mattn/go-isatty"
)

// Stdout is the file name that stands for standard output.
const Stdout = "-"

// CheckBinaryOutput rejects a terminal as the destination of binary data, which it would corrupt.
func CheckBinaryOutput(out io.Writer) error {
	if f, ok := out.(*os.File); ok && isatty.IsTerminal(f.Fd()) {
		return UsageErrorf("standard output is a terminal: redirect it to a file, and run kubectl exec or docker exec without -t")
	}
	return nil
}

//go:build unix

package cli

import (
	"os"

	"golang.org/x/sys/unix"
)

// terminalColumns returns the terminal's width, or 0 if it is unknown.
func terminalColumns(f *os.File) int {
	columns, _ := TerminalSize(f)
	return columns
}

// TerminalSize returns the terminal's width and height, or zeros if they are unknown.
func TerminalSize(f *os.File) (columns, rows int) {
	size, err := unix.IoctlGetWinsize(int(f.Fd()), unix.TIOCGWINSZ)
	if err != nil {
		return 0, 0
	}
	return int(size.Col), int(size.Row)
}

//go:build !unix

package cli

import "os"

// terminalColumns returns 0 on this platform, which disables truncation.
func terminalColumns(*os.File) int { return 0 }

// TerminalSize returns zeros, because the size is unknown on this platform.
func TerminalSize(*os.File) (columns, rows int) { return 0, 0 }

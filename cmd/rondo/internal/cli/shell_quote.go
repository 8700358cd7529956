package cli

import "strings"

// ShellQuote returns text as one word for a shell, for a command that the user is told to run.
func ShellQuote(text string) string {
	if strings.Trim(strings.ToLower(text), "abcdefghijklmnopqrstuvwxyz0123456789/:._-") == "" {
		return text
	}
	return "'" + strings.ReplaceAll(text, "'", `'\''`) + "'"
}

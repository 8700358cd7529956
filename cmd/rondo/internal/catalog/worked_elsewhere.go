package catalog

import "github.com/rondohq/rondo/cmd/rondo/internal/cli"

// The flag that sets an inbox up for agents who work in their own tools.
const (
	WorkedElsewhereFlag = "worked-elsewhere"
	WorkedElsewhereHelp = "agents reply in a tool that reports nothing: expect no replies, and close conversations after 7 quiet days"
)

// WorkedElsewhereValues returns the fields of an inbox that the flag sets, by JSON pointer.
func WorkedElsewhereValues(on bool) cli.Doc {
	if on {
		return cli.Doc{"/assignment/unanswered_waits": "ignore", "/assignment/close_inactive_days": jsonNumber("7")}
	}
	return cli.Doc{"/assignment/unanswered_waits": "alert", "/assignment/close_inactive_days": jsonNumber("0")}
}

package resource

import (
	"bufio"
	"fmt"
	"os"
	"strings"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
)

// readCalendarURL reads the feed URL from standard input. The URL is a secret, and an
// argument would be saved in the shell history.
func readCalendarURL(body cli.Doc) error {
	if cli.IsInteractive() {
		fmt.Fprint(os.Stderr, "Secret URL of the calendar feed (iCal): ")
	}
	line, _ := bufio.NewReader(os.Stdin).ReadString('\n') // a final newline is optional
	if line = strings.TrimSpace(line); line == "" {
		return cli.UsageErrorf("pass the calendar feed URL on standard input")
	}
	body["url"] = line
	return nil
}

// showFields prints a response with one line per field.
func showFields(p *cli.Printer, raw []byte) error {
	if done, err := p.PrintIfStructured(raw); done {
		return err //nolint:wrapcheck // it says where it could not write
	}
	return p.Fields(raw) //nolint:wrapcheck // likewise
}

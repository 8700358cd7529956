package top

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"

	"golang.org/x/term"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
)

// ANSI escape sequences: enter the alternate screen and hide the cursor, undo that, move to the
// top left, erase to the end of the line, and erase to the end of the screen.
const (
	enterScreen = "\x1b[?1049h\x1b[?25l"
	leaveScreen = "\x1b[?25h\x1b[?1049l"
	cursorHome  = "\x1b[H"
	eraseLine   = "\x1b[K"
	eraseBelow  = "\x1b[J"
)

// runFullScreen runs the full-screen view until the user exits, then restores the terminal.
func runFullScreen(ctx context.Context, l *sampler, p *cli.Printer, out *os.File) (err error) {
	keyboard := int(os.Stdin.Fd())
	before, err := term.MakeRaw(keyboard)
	if err != nil {
		return fmt.Errorf("put the terminal in raw mode: %w", err)
	}
	defer func() {
		err = errors.Join(err, p.Text(leaveScreen), term.Restore(keyboard, before))
	}()
	if err := p.Text(enterScreen); err != nil {
		return err
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	go func() {
		awaitQuitKey(os.Stdin)
		cancel()
	}()
	current, errorText := frame{}, "connecting to the cluster"
	for {
		columns, rows, _ := term.GetSize(int(out.Fd())) // the terminal may have been resized
		if err := p.Text(renderFrame(current, errorText, columns, rows, p.Coloured)); err != nil {
			return err
		}
		f, err := l.nextFrame(ctx)
		switch {
		case ctx.Err() != nil:
			return nil
		case err != nil:
			errorText = err.Error()
			l.waitBeforeRetry(ctx)
		default:
			current, errorText = f, ""
		}
	}
}

// awaitQuitKey returns on q, EOF or Ctrl-C, which a raw terminal delivers as a key.
func awaitQuitKey(keys io.Reader) {
	const ctrlC = 3
	key := make([]byte, 1)
	for {
		if n, err := keys.Read(key); err != nil || n > 0 && (key[0] == 'q' || key[0] == 'Q' || key[0] == ctrlC) {
			return
		}
	}
}

// renderFrame renders a frame to fit columns and rows.
func renderFrame(f frame, errorText string, columns, rows int, coloured bool) string {
	text := ""
	if !f.At.IsZero() {
		text = f.render(max(columns-1, 0), coloured)
	}
	lines := strings.Split(strings.TrimSuffix(text, "\n"), "\n")
	if errorText != "" {
		errorText = strings.Join(strings.Fields(errorText), " ")
		if limit := max(columns-1, 1); columns > 0 && len(errorText) > limit {
			errorText = strings.ToValidUTF8(errorText[:limit], "")
		}
		lines = append([]string{errorText, ""}, lines...)
	}
	if rows > 0 {
		lines = lines[:min(len(lines), rows)]
	}
	return cursorHome + strings.Join(lines, eraseLine+"\r\n") + eraseLine + eraseBelow
}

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
	toCorner    = "\x1b[H"
	emptyRight  = "\x1b[K"
	emptyBelow  = "\x1b[J"
)

// onTerminal runs the full-screen view until the user exits, then restores the terminal.
func onTerminal(ctx context.Context, l *looker, p *cli.Printer, out *os.File) (err error) {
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
		awaitEnd(os.Stdin)
		cancel()
	}()
	shown, trouble := frame{}, "connecting to the cluster"
	for {
		columns, rows, _ := term.GetSize(int(out.Fd())) // the terminal may have been resized
		if err := p.Text(paint(shown, trouble, columns, rows, p.Coloured)); err != nil {
			return err
		}
		f, err := l.frame(ctx)
		switch {
		case ctx.Err() != nil:
			return nil
		case err != nil:
			trouble = err.Error()
			l.pause(ctx)
		default:
			shown, trouble = f, ""
		}
	}
}

// awaitEnd returns on q, EOF or Ctrl-C, which a raw terminal delivers as a key.
func awaitEnd(keys io.Reader) {
	const ctrlC = 3
	key := make([]byte, 1)
	for {
		if n, err := keys.Read(key); err != nil || n > 0 && (key[0] == 'q' || key[0] == 'Q' || key[0] == ctrlC) {
			return
		}
	}
}

// paint renders a frame to fit columns and rows.
func paint(f frame, trouble string, columns, rows int, coloured bool) string {
	text := ""
	if !f.At.IsZero() {
		text = f.text(max(columns-1, 0), coloured)
	}
	lines := strings.Split(strings.TrimSuffix(text, "\n"), "\n")
	if trouble != "" {
		trouble = strings.Join(strings.Fields(trouble), " ")
		if most := max(columns-1, 1); columns > 0 && len(trouble) > most {
			trouble = strings.ToValidUTF8(trouble[:most], "")
		}
		lines = append([]string{trouble, ""}, lines...)
	}
	if rows > 0 {
		lines = lines[:min(len(lines), rows)]
	}
	return toCorner + strings.Join(lines, emptyRight+"\r\n") + emptyRight + emptyBelow
}

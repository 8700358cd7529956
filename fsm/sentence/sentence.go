// Package sentence numbers rejection messages, so that the replicated state stores a number and
// arguments instead of text.
//
// Package fsm passes in a format and its arguments. The numbered formats are in list.go.
package sentence

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/rondohq/rondo/fsm/unicode17"
)

// Stored is the stored form of a message: its number in the list and its arguments. The text is
// rendered by the node that serves the request, so releases with different wording have
// identical state.
type Stored struct {
	Number uint16     `cbor:"1,keyasint,omitempty"` // 0 if not in the list; see fsm.Rejection.Said
	Args   []Argument `cbor:"2,keyasint,omitempty"`
}

// An Argument is either text or a list of messages, which are joined with commas.
type Argument struct {
	Text     string   `cbor:"1,keyasint,omitempty"`
	Messages []Stored `cbor:"2,keyasint,omitempty"`
}

// CatalogEntry is an entry in the list of messages.
type CatalogEntry struct {
	Text   string // a format with %s, %q and %d verbs
	Unsaid bool   // no longer produced; kept to render stored rejections
}

// Catalog returns all messages, indexed by number.
func Catalog() []CatalogEntry { return sentences }

// numberOfSentence maps each format in use to its number.
var numberOfSentence = func() map[string]uint16 {
	numbers := make(map[string]uint16, len(sentences))
	for number, s := range sentences {
		if !s.Unsaid {
			numbers[s.Text] = uint16(number)
		}
	}
	return numbers
}()

// Message is a message in both its rendered and its stored form. It can be an argument of another
// message.
type Message struct {
	Text   string
	Stored Stored
}

func (s Message) String() string { return s.Text }

// MessageList is a list of messages used as one argument.
type MessageList []Message

func (l MessageList) String() string {
	texts := make([]string, 0, len(l))
	for _, s := range l {
		texts = append(texts, s.Text)
	}
	return strings.Join(texts, ", ")
}

// Format formats a message. format must be in the list, which TestSentences in package fsm checks.
func Format(format string, args ...any) Message {
	s := Message{Text: fmt.Sprintf(format, args...)}
	number, ok := numberOfSentence[format]
	if !ok {
		return s
	}
	s.Stored.Number = number
	for _, arg := range args {
		verb := byte('%')
		for verb == '%' {
			_, verb, format = cutFormatVerb(format)
		}
		s.Stored.Args = append(s.Stored.Args, storedArgument(verb, arg))
	}
	return s
}

func storedArgument(verb byte, arg any) Argument {
	switch arg := arg.(type) {
	case Message:
		return Argument{Messages: []Stored{arg.Stored}}
	case MessageList:
		var kept []Stored
		for _, s := range arg {
			kept = append(kept, s.Stored)
		}
		return Argument{Messages: kept}
	}
	if verb == 'd' {
		return Argument{Text: fmt.Sprintf("%d", arg)} // bypasses the String method of a handle
	}
	return Argument{Text: fmt.Sprintf("%s", arg)}
}

// cutFormatVerb splits format around its first verb. verb is 0 if there is none.
func cutFormatVerb(format string) (before string, verb byte, after string) {
	before, after, _ = strings.Cut(format, "%")
	if after == "" {
		return before, 0, ""
	}
	return before, after[0], after[1:]
}

// FormatVerbsOf returns the verbs of format, one letter per argument.
func FormatVerbsOf(format string) (verbs string) {
	for format != "" {
		_, verb, after := cutFormatVerb(format)
		if verb != 0 && verb != '%' {
			verbs += string(rune(verb))
		}
		format = after
	}
	return verbs
}

// Render renders the message. It returns false if this release does not know the number, or if
// the arguments do not match the format.
func (s Stored) Render() (text string, ok bool) { return s.render(nil) }

// RenderFirstRelease is like Render, but uses the first release's wording where it had the message.
func (s Stored) RenderFirstRelease() (text string, ok bool) { return s.render(firstRelease) }

func (s Stored) render(wording map[uint16]string) (text string, ok bool) {
	if s.Number == 0 || int(s.Number) >= len(sentences) {
		return "", false
	}
	var out strings.Builder
	args := s.Args
	for format := cmp.Or(wording[s.Number], sentences[s.Number].Text); ; {
		before, verb, after := cutFormatVerb(format)
		format = after
		out.WriteString(before)
		switch {
		case verb == 0:
			return out.String(), len(args) == 0
		case verb == '%':
			out.WriteByte('%')
			continue
		case len(args) == 0:
			return "", false
		}
		word, known := args[0].render(wording)
		if !known {
			return "", false
		}
		if verb == 'q' {
			word = unicode17.Quote(word)
		}
		out.WriteString(word)
		args = args[1:]
	}
}

func (a Argument) render(wording map[uint16]string) (text string, ok bool) {
	if a.Messages == nil {
		return a.Text, true
	}
	texts := make([]string, 0, len(a.Messages))
	for _, s := range a.Messages {
		text, ok := s.render(wording)
		if !ok {
			return "", false
		}
		texts = append(texts, text)
	}
	return strings.Join(texts, ", "), true
}

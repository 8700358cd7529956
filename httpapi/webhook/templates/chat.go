package templates

import "strings"

// maxChatValueRunes keeps one long answer from making a chat service reject the message.
const maxChatValueRunes = 500

// Chat services have no common escape syntax, and phones find links in plain text too. The characters that
// make a mention or a link are therefore replaced with ones that only look like them.
var (
	markupLookalikes = map[rune]rune{'@': '＠', '<': '‹', '>': '›', '[': '［', ']': '］', '`': 'ˋ', '\\': '＼'}

	// These are harmless before a space.
	joiningLookalikes = map[rune]rune{'.': '․', ':': '꞉', '&': '＆', '#': '＃', '~': '∼'}
)

// escapeForChat returns text that reads like value, but creates no mention or link.
func escapeForChat(value string) string {
	runes := []rune(value)
	if len(runes) > maxChatValueRunes {
		runes = append(runes[:maxChatValueRunes], '…')
	}
	for i, r := range runes {
		beforeSpace := i+1 < len(runes) && strings.ContainsRune(" \t\r\n", runes[i+1]) // parsers disagree about other spaces
		if lookalike, found := markupLookalikes[r]; found {
			runes[i] = lookalike
		} else if lookalike, found := joiningLookalikes[r]; found && !beforeSpace {
			runes[i] = lookalike
		}
	}
	return string(runes)
}

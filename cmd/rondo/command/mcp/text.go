package mcp

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"unicode"
)

// Limits of a result. A line is far shorter than a result, so every continuation makes progress.
const (
	maxResultBytes   = 16_000
	maxLineRunes     = 3000
	maxSentenceRunes = 1200
	maxSummaryRunes  = 140
	maxNameRunes     = 60
)

const cutNotice = "Cut after line %d of %d. To continue, repeat the call with from_line: %d, or narrow it with its filters.\n"

// columnGap matches the padding of a table, which would cost a model many tokens.
var columnGap = regexp.MustCompile(`(\S) {2,}`)

// formatResult returns as many lines of text as fit in a result, from the line with the number first.
func formatResult(text string, first uint64) string {
	lines := strings.Split(strings.TrimSpace(removeInvisible(text)), "\n")
	if first > uint64(len(lines)) {
		return fmt.Sprintf("The result has only %d lines. Repeat the call without from_line.\n", len(lines))
	}
	const noticeBytes = len(cutNotice) + 30 // with its numbers
	var result strings.Builder
	for i := int(max(first, 1)) - 1; i < len(lines); i++ {
		line := shorten(columnGap.ReplaceAllString(lines[i], "$1 | "), maxLineRunes) + "\n"
		if result.Len()+len(line)+noticeBytes > maxResultBytes {
			fmt.Fprintf(&result, cutNotice, i, len(lines), i+1)
			break
		}
		result.WriteString(line)
	}
	return result.String()
}

// quote makes text that a customer may have written one quoted line, so that it cannot pass for a row or an instruction of the server.
func quote(text string, maxRunes int) string {
	return strconv.Quote(shorten(strings.Join(strings.Fields(removeInvisible(text)), " "), maxRunes))
}

// removeInvisible removes the characters that a model reads and a person does not see, such as Unicode tags.
func removeInvisible(text string) string {
	return strings.Map(func(r rune) rune {
		switch {
		case r == '\n':
			return r
		case unicode.IsSpace(r):
			return ' '
		case !unicode.IsGraphic(r), unicode.In(r, unicode.Variation_Selector, unicode.Other_Default_Ignorable_Code_Point):
			return -1
		}
		return r
	}, text)
}

func shorten(text string, maxRunes int) string {
	if runes := []rune(text); len(runes) > maxRunes {
		return string(runes[:maxRunes]) + "…"
	}
	return text
}

package fsm

import (
	"strings"

	"github.com/rondohq/rondo/fsm/store"
)

// A Remark is the reason that a person gives for a decision about a conversation. It is stored
// as a Text. Before feature level 3 it was one word.
type Remark string

const sentencesSince = 3

// requiredLevel returns the feature level that the remark requires.
func (r Remark) requiredLevel() uint32 {
	if len(r) > store.MaxIDBytes || strings.ContainsFunc(string(r), func(letter rune) bool { return !store.IsIDRune(letter) }) {
		return sentencesSince
	}
	return store.FirstSemantics
}

func checkRemark(check *store.Checker, pointer string, r Remark) {
	check.Text(pointer, string(r), store.MaxReasonRunes)
}

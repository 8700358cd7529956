package sentence

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"strings"
	"testing"

	"github.com/fxamacker/cbor/v2"
)

// Handles and ids have their own types. A handle's String method may return something other than its number.
type (
	handle uint64
	id     string
)

func (handle) String() string { return "something else" }

// TestStoredMessagesRenderTheSame checks that each message renders the same from its stored number and
// arguments, also after being encoded for a snapshot.
func TestStoredMessagesRenderTheSame(t *testing.T) {
	for number, listed := range sentences[1:] {
		var args []any
		for _, verb := range FormatVerbsOf(listed.Text) {
			switch verb {
			case 'd':
				args = append(args, handle(1042)) // its String method does not return the number
			case 's':
				args = append(args, MessageList{Format("nobody"), Format("%q", "t%d")})
			case 'q':
				args = append(args, id("it's \"\x01\" 100%s, \u00e9"))
			default:
				t.Errorf("%d: %q has the verb %%%c; %%s, %%q and %%d are kept", number+1, listed.Text, verb)
			}
		}
		first := Format(listed.Text, args...)
		if strings.Contains(first.Text, "%!") {
			t.Errorf("%d: %s", number+1, first.Text)
		}
		if listed.Unsaid {
			first.Stored.Number = uint16(number + 1)
			for _, arg := range args {
				verb := byte('s')
				if _, is := arg.(handle); is {
					verb = 'd'
				}
				first.Stored.Args = append(first.Stored.Args, storedArgument(verb, arg))
			}
		}
		var kept Stored
		packed, err := cbor.Marshal(first.Stored)
		if err == nil {
			err = cbor.Unmarshal(packed, &kept)
		}
		if err != nil {
			t.Fatal(err)
		}
		if text, ok := kept.Render(); !ok || text != first.Text {
			t.Errorf("%d said %q, and says %q, %v, when it is repeated", number+1, first.Text, text, ok)
		}
	}
}

// TestFirstWordingIsFixed pins the text that feature level 1 stores for each message that existed
// when level 6 was released.
func TestFirstWordingIsFixed(t *testing.T) {
	const released, want = 402, "5cb49d780db0b94b"
	sum := sha256.New()
	for number := uint16(1); number <= released; number++ {
		fmt.Fprintln(sum, cmp.Or(firstRelease[number], sentences[number].Text))
	}
	if got := fmt.Sprintf("%x", sum.Sum(nil)[:8]); got != want {
		t.Errorf("the wording of feature level 1 has the hash %s, want %s: add the previous text of the reworded message to firstRelease", got, want)
	}
}

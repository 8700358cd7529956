package secret

import (
	"strings"
	"testing"
)

func TestSecretFormatAndHash(t *testing.T) {
	one, other := New(), New()
	if one == other || !HasValidFormat(one) || !strings.HasPrefix(one, Prefix) || len(one) != len(Prefix)+52 {
		t.Errorf("made %q and %q", one, other)
	}
	for _, text := range []string{"", Prefix, one[1:], one + "a", one[:len(one)-1], strings.ToUpper(one), " " + one, one + "\n"} {
		if HasValidFormat(text) {
			t.Errorf("%q was taken for a secret", text)
		}
	}
	if Hash(one) == Hash(other) || len(HexHash(one)) != 64 {
		t.Error("hashes tell secrets apart")
	}
}

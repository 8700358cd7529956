package password

import (
	"context"
	"errors"
	"strings"
	"testing"
)

func TestHashAndMatch(t *testing.T) {
	k, ctx := NewHasher(), t.Context()
	hash, err := k.Hash(ctx, "correct horse e\u0301")
	if err != nil || !strings.HasPrefix(hash, "$argon2id$v=19$m=19456,t=2,p=1$") {
		t.Fatal(hash, err)
	}
	if again, _ := k.Hash(ctx, "correct horse e\u0301"); again == hash {
		t.Error("two hashes have one salt")
	}
	for text, want := range map[string]bool{"correct horse e\u0301": true, "correct horse \u00e9": true, "correct horse e": false, "": false} {
		if got, err := k.Matches(ctx, hash, text); got != want || err != nil {
			t.Errorf("%q: %v, %v", text, got, err)
		}
	}
	if got, err := k.Matches(ctx, "", ""); got || err != nil {
		t.Errorf("who has no password is let in: %v, %v", got, err)
	}
	for _, damaged := range []string{"x", "$argon2id$v=19$m=1,t=1$$", strings.Replace(hash, "m=19456", "m=99999999", 1), strings.Replace(hash, "t=2", "t=0", 1), hash[:len(hash)-4]} {
		if _, err := k.Matches(ctx, damaged, "x"); !errors.Is(err, errHashFormat) {
			t.Errorf("%q: %v", damaged, err)
		}
	}
}

func TestValidate(t *testing.T) {
	for text, valid := range map[string]bool{
		"": false, strings.Repeat("\u00e9", MinRunes-1): false, strings.Repeat("\u00e9", MinRunes): true,
		strings.Repeat("a", MaxBytes): true, strings.Repeat("a", MaxBytes+1): false,
	} {
		if got := Validate(text); (got == "") != valid {
			t.Errorf("%d bytes: %q", len(text), got)
		}
	}
}

// TestBusyHasherRejects checks that a caller who gets no slot receives an error and uses no memory.
func TestBusyHasherRejects(t *testing.T) {
	k := NewHasher()
	for range maxConcurrentHashes {
		k.working <- struct{}{}
	}
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := k.Hash(ctx, "x"); !errors.Is(err, ErrBusy) {
		t.Error(err)
	}
	for range maxWaiting {
		k.waiting <- struct{}{}
	}
	if _, err := k.Matches(t.Context(), "", "x"); !errors.Is(err, ErrBusy) {
		t.Error(err)
	}
}

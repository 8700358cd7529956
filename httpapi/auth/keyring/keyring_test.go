package keyring

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func newKeyringWith(t *testing.T, texts ...string) *Keyring {
	t.Helper()
	k, err := Load(filepath.Join(t.TempDir(), "secrets.key"))
	if err != nil {
		t.Fatal(err)
	}
	for _, text := range texts {
		if added, err := k.Add(text); err != nil || !added {
			t.Fatalf("add a key: %v, %v", added, err)
		}
	}
	return k
}

func TestSealOpenRoundTrip(t *testing.T) {
	t.Parallel()
	k := newKeyringWith(t, GenerateKey())
	for _, secret := range []string{"", "whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw", strings.Repeat("ä", 1000)} {
		sealed, err := k.Seal("webhook/erp", secret)
		if err != nil {
			t.Fatal(err)
		}
		if secret != "" && bytes.Contains(sealed, []byte(secret)) {
			t.Errorf("%q can be read in what is sealed", secret)
		}
		if got, err := k.Open("webhook/erp", sealed); err != nil || got != secret {
			t.Errorf("got %q (%v), want %q", got, err, secret)
		}
		again, err := k.Seal("webhook/erp", secret)
		if err != nil || !bytes.Equal(again, sealed) {
			t.Errorf("the same secret is another one when it is sealed again (%v)", err)
		}
		otherScope, err := k.Seal("webhook/crm", secret)
		if err != nil || bytes.Equal(otherScope[headerBytes:], sealed[headerBytes:]) {
			t.Errorf("one sees that two places have the same secret (%v)", err)
		}
	}
}

func TestSecretsAreBoundToTheirScope(t *testing.T) {
	t.Parallel()
	k := newKeyringWith(t, GenerateKey())
	sealed, err := k.Seal("connector/wa/app_secret", "s3cret")
	if err != nil {
		t.Fatal(err)
	}
	if _, err := k.Open("connector/mine/app_secret", sealed); !errors.Is(err, ErrDamaged) {
		t.Errorf("opened at another place: %v, want ErrDamaged", err)
	}
	for at := range sealed {
		changed := bytes.Clone(sealed)
		changed[at] ^= 1
		if got, err := k.Open("connector/wa/app_secret", changed); err == nil {
			t.Errorf("with byte %d changed it is %q, want an error", at, got)
		}
		if _, err := k.Open("connector/wa/app_secret", sealed[:at]); err == nil {
			t.Errorf("its first %d bytes can be opened", at)
		}
	}
}

// TestKeyringsConverge covers two nodes that each generated a key. After exchanging keys, both decrypt
// everything and encrypt with the same key.
func TestKeyringsConverge(t *testing.T) {
	t.Parallel()
	one, two := newKeyringWith(t, GenerateKey()), newKeyringWith(t, GenerateKey())
	early, err := one.Seal("a", "x")
	if err != nil {
		t.Fatal(err)
	}
	if _, err := two.Open("a", early); !errors.Is(err, ErrNoKey) {
		t.Errorf("opened without its key: %v, want ErrNoKey", err)
	}
	for _, add := range []struct{ to, from *Keyring }{{two, one}, {one, two}} {
		if added, err := add.to.Add(add.from.Text()); err != nil || !added {
			t.Fatalf("add: %v, %v", added, err)
		}
	}
	if got, err := two.Open("a", early); err != nil || got != "x" {
		t.Errorf("got %q (%v), want x", got, err)
	}
	first, _ := one.Seal("b", "y")
	second, err := two.Seal("b", "y")
	if err != nil || !bytes.Equal(first, second) {
		t.Errorf("nodes with the same keys seal differently (%v)", err)
	}
	if added, err := one.Add(two.Text()); added || err != nil {
		t.Errorf("known keys were added: %v, %v", added, err)
	}
	if again, err := Load(one.path); err != nil || again.Text() != one.Text() {
		t.Errorf("the file holds %v (%v), want the keys of the node", again, err)
	}
}

func TestKeyFileParsing(t *testing.T) {
	t.Parallel()
	none := newKeyringWith(t)
	if _, err := none.Seal("a", "x"); !errors.Is(err, ErrNoKey) {
		t.Errorf("sealed without a key: %v, want ErrNoKey", err)
	}
	for name, file := range map[string]struct {
		text string
		mode os.FileMode
		want string
	}{
		"open to others": {GenerateKey(), 0o644, "chmod 600"},
		"no key":         {"# a remark\n\nsecret\n", 0o600, "line 3 is not a key"},
		"cut":            {GenerateKey()[:30], 0o600, "line 1 is not a key"},
		"too many":       {generateKeys(MaxKeys + 1), 0o600, "at most 16"},
	} {
		path := filepath.Join(t.TempDir(), "secrets.key")
		if err := os.WriteFile(path, []byte(file.text), file.mode); err != nil {
			t.Fatal(err)
		}
		if _, err := Load(path); err == nil || !strings.Contains(err.Error(), file.want) {
			t.Errorf("%s: %v, want %q", name, err, file.want)
		}
	}
}

func generateKeys(n int) (text string) {
	for range n {
		text += GenerateKey()
	}
	return text
}

func TestKeyExchange(t *testing.T) {
	t.Parallel()
	from, to := newKeyringWith(t, GenerateKey()), newKeyringWith(t)
	box, err := NewExchangeKey()
	if err != nil {
		t.Fatal(err)
	}
	packed, err := from.ExportFor(box.PublicKey())
	if err != nil || bytes.Contains(packed, []byte(Prefix)) {
		t.Fatalf("packed (%v), and readable: %v", err, bytes.Contains(packed, []byte(Prefix)))
	}
	other, err := NewExchangeKey()
	if err != nil {
		t.Fatal(err)
	}
	if _, err := to.Import(other, packed); err == nil {
		t.Error("somebody else could open the box")
	}
	if added, err := to.Import(box, packed); err != nil || !added || to.Text() != from.Text() {
		t.Errorf("unpack: %v, %v; got the keys: %v", added, err, to.Text() == from.Text())
	}
}

func TestSealPrefersTheKeyInUse(t *testing.T) {
	var k Keyring
	if _, err := k.Add(GenerateKey() + GenerateKey()); err != nil {
		t.Fatal(err)
	}
	for _, want := range k.IDs() {
		k.PreferKeys([]NeededKey{{ID: want}})
		sealed, err := k.Seal("scope", "text")
		if got, _ := IDOf(sealed); got != want {
			t.Errorf("sealed with key %s, want %s (%v)", got, want, err)
		}
	}
}

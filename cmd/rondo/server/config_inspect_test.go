package server

import (
	"slices"
	"testing"
)

// TestAddressesConflict checks that two addresses conflict if the system would refuse to bind the second.
func TestAddressesConflict(t *testing.T) {
	for _, k := range []struct {
		a, b string
		want bool
	}{
		{"127.0.0.1:1", "127.0.0.1:1", true},
		{"127.0.0.1:1", "127.0.0.1:2", false},
		{"127.0.0.1:0", "127.0.0.1:0", false},
		{"10.0.0.1:1", "10.0.0.2:1", false},
		{"0.0.0.0:1", "10.0.0.2:1", true},
		{":1", "10.0.0.2:1", true},
		{"[::]:1", "10.0.0.2:1", true},
		{"0.0.0.0:1", "[::1]:1", false},
		{"localhost:1", "127.0.0.1:1", true},
		{"n1.example.com:1", "0.0.0.0:1", true},
		{"n1.example.com:1", "n1.example.com:1", true},
	} {
		if addressesConflict(k.a, k.b) != k.want || addressesConflict(k.b, k.a) != k.want {
			t.Errorf("%s and %s: want %v", k.a, k.b, k.want)
		}
	}
}

// TestSecretSettingsAreRedacted lists the hidden settings. Add any new setting that holds a secret.
func TestSecretSettingsAreRedacted(t *testing.T) {
	if got, want := SecretSettings(), []string{"gossip.secret_key", "gossip.accept_keys", "webhook_secret", "backup.s3_secret_key"}; !slices.Equal(got, want) {
		t.Errorf("hidden are %q, want %q", got, want)
	}
	if isSecret("sign_in.client_secret_file") || !isSecret("sign_in.client_secret") {
		t.Error("the path of a secret is not one")
	}
}

package backup

import (
	"path/filepath"
	"strings"
	"testing"

	"filippo.io/age"
)

// TestRecipients checks that every accepted key type can also decrypt, and that an unusable recipient is
// rejected when the configuration is loaded, not at the first backup.
func TestRecipients(t *testing.T) {
	classicFile, classic := newIdentityFile(t)
	hybrid, err := age.GenerateHybridIdentity()
	if err != nil {
		t.Fatal(err)
	}
	hybridFile := filepath.Join(t.TempDir(), "identity.txt")
	writeFile(t, hybridFile, []byte("# public key: "+hybrid.Recipient().String()+"\n"+hybrid.String()+"\n"))
	for text, file := range map[string]string{classic.String(): classicFile, hybrid.Recipient().String(): hybridFile} {
		to, err := ParseEncryptionRecipients([]string{text})
		if err != nil {
			t.Fatal(err)
		}
		p := newTestPlan(t, t.TempDir()).Destinations[0]
		e, err := p.Write(t.Context(), newPendingBackup(t, 5, to...))
		if err != nil || !e.Encrypted {
			t.Fatalf("wrote %+v, %v", e, err)
		}
		if err := p.Verify(t.Context(), e.Name, file, nil); err != nil {
			t.Error(err)
		}
	}
	for wantText, texts := range map[string][]string{
		"only post-quantum keys": {classic.String(), hybrid.Recipient().String()},
		"SSH keys":               {"ssh-ed25519 AAAAC3NzaC1lZDI1NTE5"},
		"use a public key":       {hybrid.String()},
	} {
		if _, err := ParseEncryptionRecipients(texts); err == nil || !strings.Contains(err.Error(), wantText) || strings.Contains(err.Error(), hybrid.String()[:24]) {
			t.Errorf("got %v, want %q and no secret", err, wantText)
		}
	}
}

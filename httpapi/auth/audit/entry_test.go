package audit

import (
	"strings"
	"testing"
)

// TestRedactID checks that resource ids stay readable, and possible customer addresses and secrets do not.
func TestRedactID(t *testing.T) {
	for _, id := range []string{
		"", "mallory", "sms", "SM81", "c-1", "lead-12345678", "1234567.0", "sales.uk", "agent:ana", "vip",
		"01989ab2-1234-7000-8000-123456789012", "minted-01989ab2-1234-7000-8000-123456789012", "import-2026-11-21", "01JD5T2Q8ZK3M4N5P6Q7R8S9T0", "team-7",
		"order-123456", "order_1234567", "abcdefab-abcd-abcd-abcd-123456789012",
	} {
		if got := RedactID("c", id); got != id {
			t.Errorf("%q became %q", id, got)
		}
	}
	for _, id := range []string{
		"+15550111", "15550111", "555-0111", "+1 555 0111", "whatsapp:+15550111", "wa15550111", "wa-15550111-2", "order-1234567", "(555)0111000", "1.555.555.0111", "15550111@c.us",
		"ann@example.com", "Ann Miller", "rondo_abc", "whsec_abc", "Zoë", "c2VjcmV0a2V5cw==", "a\nb",
	} {
		got := RedactID("c", id)
		if !strings.HasPrefix(got, HashedPrefix) || len(got) != len(HashedPrefix)+12 {
			t.Errorf("%q became %q, want a hash", id, got)
		}
		if got != RedactID("c", id) || got == RedactID("d", id) || got == RedactID("c", id+"1") {
			t.Errorf("the hash of %q is not that of this id in this cluster alone", id)
		}
	}
}

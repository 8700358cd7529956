package connectors

import (
	"crypto/sha1"
	"crypto/sha256"
	"hash"
	"net/http"
	"testing"
)

func TestTwilioSharedKeyAndRelayLogin(t *testing.T) {
	const address, target = "https://rondo.example.com/in", "https://old.example.com/sms"
	secrets := Secrets{"auth_token": {"token"}, "shared_key": {"key"}}
	for _, c := range []struct {
		settings, secret string
		algorithm        func() hash.Hash
		valid            bool
	}{
		{"", "token", sha1.New, true},
		{"key=WK1,algorithm=HMAC_SHA256", "key", sha256.New, true},
		{"key=WK1, algorithm=HMAC_SHA1", "key", sha1.New, true},
		{"key=WK1,algorithm=HMAC_SHA256", "token", sha256.New, false},
		{"key=WK1,algorithm=HMAC_SHA256", "key", sha1.New, false},
		{"key=WK1,algorithm=none", "key", sha1.New, false},
		{"", "key", sha1.New, false},
	} {
		d := Delivery{Method: http.MethodPost, Address: address, Body: []byte("MessageSid=SM1"), Header: http.Header{}}
		d.Header.Set("X-Twilio-Webhooks-Signature-Settings", c.settings)
		d.Header.Set("X-Twilio-Signature", encodeBase64(computeHMAC(c.algorithm, c.secret, address, "MessageSidSM1")))
		if err := (Twilio{}).Verify(d, secrets); (err == nil) != c.valid {
			t.Errorf("%q signed with %s: %v", c.settings, c.secret, err)
		}
		if !c.valid {
			continue
		}
		out := PrepareRelayedDelivery(Twilio{}, d, secrets, "https://kim:p%40ss@old.example.com/sms")
		user, password, _ := (&http.Request{Header: out.Header}).BasicAuth()
		if want := encodeBase64(computeHMAC(c.algorithm, c.secret, target, "MessageSidSM1")); out.Address != target || out.Header.Get("X-Twilio-Signature") != want || user != "kim" || password != "p@ss" {
			t.Errorf("%q is relayed to %s with %v", c.settings, out.Address, out.Header)
		}
	}
}

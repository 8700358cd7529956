package connectors

import (
	"crypto/sha256"
	"net/http"
	"strings"
	"testing"
)

// signedForMeta returns a Meta delivery whose body is signed with "right-secret".
func signedForMeta(body string) Delivery {
	d := Delivery{Method: http.MethodPost, Header: http.Header{}, Body: []byte(body), At: noon}
	d.Header.Set("X-Hub-Signature-256", "sha256="+encodeHex(computeHMAC(sha256.New, "right-secret", body)))
	return d
}

var metaSecrets = Secrets{"app_secret": {"right-secret"}, "verify_token": {"old-word", "word"}}

func TestProviderHandshake(t *testing.T) {
	greet := func(query string, secrets Secrets) (ReceiveResult, error) {
		return Receive(Meta{}, Delivery{Method: http.MethodGet, Query: query}, secrets)
	}
	received, err := greet("hub.mode=subscribe&hub.verify_token=word&hub.challenge=1158201444", metaSecrets)
	if err != nil || received.Response != (Response{"text/plain; charset=utf-8", "1158201444"}) || received.Events != nil {
		t.Errorf("the handshake is answered with %+v, %v", received, err)
	}
	_, err = greet("hub.mode=subscribe&hub.verify_token=another&hub.challenge=1", metaSecrets)
	wantRejection(t, err, WrongSignature, "verify_token")
	_, err = greet("hub.mode=subscribe&hub.verify_token=&hub.challenge=1", Secrets{"verify_token": {""}})
	wantRejection(t, err, NotConfigured, "verify_token")
	_, err = greet("", metaSecrets)
	wantRejection(t, err, Unreadable, "callback URL")
	_, err = greet("%zz", metaSecrets)
	wantRejection(t, err, Unreadable, "callback URL")
}

func TestUnverifiedDeliveryIsNotParsed(t *testing.T) {
	d := signedForMeta("no JSON")
	_, err := Receive(Meta{}, d, metaSecrets)
	wantRejection(t, err, Unreadable, "JSON")
	d.Header.Del("X-Hub-Signature-256")
	_, err = Receive(Meta{}, d, metaSecrets)
	wantRejection(t, err, NotSigned, "X-Hub-Signature-256")
	d.Method = http.MethodPut
	_, err = Receive(Meta{}, d, metaSecrets)
	wantRejection(t, err, WrongMethod, "POST")
}

func TestTwilioAcknowledgementHasNoText(t *testing.T) {
	received, err := Receive(Twilio{}, signedDelivery("twilio"), Secrets{"auth_token": {"right-secret"}})
	if err != nil || received.Response.Body != "<Response/>" || !strings.HasPrefix(received.Response.Type, "text/xml") {
		t.Errorf("the answer is %+v, %v", received.Response, err)
	}
}

// TestRedeliveryHasTheSameKeys delivers a batch twice. Each message must get the same idempotency key both
// times, and no two messages may share a key.
func TestRedeliveryHasTheSameKeys(t *testing.T) {
	body := string(readSample(t, "whatsapp-batch.json"))
	keys := map[string]int{}
	for range 2 {
		received, err := Receive(Meta{}, signedForMeta(body), metaSecrets)
		if err != nil {
			t.Fatal(err)
		}
		for _, e := range received.Events {
			if e.Kind != Unknown && e.Kind != Ignored {
				keys[e.DeduplicationKey("meta")]++
			}
		}
	}
	if len(keys) != 4 {
		t.Errorf("there are %d keys for 3 messages and a change of number", len(keys))
	}
	for key, times := range keys {
		if times != 2 {
			t.Errorf("%s came %d times", key, times)
		}
	}
}

func TestUnparsableBodies(t *testing.T) {
	for name, channel := range channels {
		for _, body := range []string{"", "null", "[]", "{}", `"a word"`, "{", `{"entry":{}}`, `[[[]]]`} {
			events, err := channel.ParseEvents(Delivery{Body: []byte(body)})
			if err != nil {
				wantRejection(t, err, Unreadable, "")
			}
			for _, e := range sanitizeEvents(events) {
				if e.Kind != Unknown {
					t.Errorf("%s: %q is %s", name, body, formatEvent(e))
				}
			}
		}
	}
}

package connectors

import (
	"errors"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"
)

// noon is when the deliveries of these tests were signed. The signatures were computed with openssl, not
// with this package.
var noon = time.Date(2026, 11, 22, 12, 0, 0, 0, time.UTC)

const emptyBatch = `{"entry":[]}`

// A signedCase is a delivery that was signed with the secret "right-secret".
type signedCase struct {
	name    string
	channel Channel
	setting string
	headers map[string]string
	query   string
	address string
	body    string
}

func (p signedCase) delivery() Delivery {
	d := Delivery{Method: http.MethodPost, Address: p.address, Query: p.query, Header: http.Header{}, Body: []byte(p.body), At: noon}
	for name, value := range p.headers {
		d.Header.Set(name, value)
	}
	return d
}

// signedDelivery returns the delivery of a signedCase.
func signedDelivery(name string) Delivery {
	return signedCases[slices.IndexFunc(signedCases, func(p signedCase) bool { return p.name == name })].delivery()
}

const (
	twilioForm    = "To=%2B1555&From=%2B1666&Body=a+b%26c"
	twilioAddress = "https://rondo.example/in/sms"
)

var signedCases = []signedCase{
	{name: "meta", channel: Meta{}, setting: "app_secret", body: emptyBatch, headers: map[string]string{
		"X-Hub-Signature-256": "sha256=37a4f51338c5e11c7f7407d2679d39e83bc6f02e66ce41078748a046612192f2",
	}},
	{name: "intercom", channel: Intercom{}, setting: "client_secret", body: emptyBatch, headers: map[string]string{
		"X-Hub-Signature": "sha1=3ca0a2a5bd1c2d9ed1df6c891a6628e64f2e4db7",
	}},
	{name: "chatwoot", channel: Chatwoot{}, setting: "webhook_secret", body: emptyBatch, headers: map[string]string{
		"X-Chatwoot-Signature": "sha256=083dcda8acd964b03b9a81ca3ff6b1430c8b6aeba3e0ebf91f732dbee46abca3", "X-Chatwoot-Timestamp": "1795348800",
	}},
	{name: "chatwoot without signature", channel: Chatwoot{}, setting: "token", body: emptyBatch, query: "token=right-secret"},
	{name: "zendesk", channel: Zendesk{}, setting: "signing_secret", body: emptyBatch, headers: map[string]string{
		"X-Zendesk-Webhook-Signature": "GV1T0/B6CFAgx48L9W4tKysLabQeRd0HlLz/KCzCI1s=", "X-Zendesk-Webhook-Signature-Timestamp": "2026-11-21T12:00:00Z",
	}},
	{name: "telegram", channel: Telegram{}, setting: "secret_token", body: emptyBatch, headers: map[string]string{
		"X-Telegram-Bot-Api-Secret-Token": "right-secret",
	}},
	{name: "email", channel: Email{}, setting: "token", body: "From: ann@example.com\n\n", headers: map[string]string{"Authorization": "Bearer right-secret"}},
	{name: "email with a password", channel: Email{}, setting: "token", body: "From: ann@example.com\n\n", headers: map[string]string{
		"Authorization": "Basic bWFpbDpyaWdodC1zZWNyZXQ=",
	}},
	{name: "generic", channel: signedGeneric, setting: "signing_secret", body: emptyBatch, headers: map[string]string{
		"X-Signature": "v1=msA0fW+Rs3IhNt6TB8XWq2XrJa0=", "X-Time": "1795348800",
	}},
	{name: "generic with a token", channel: Generic{Where: GenericPointers{ID: "/id", Email: "/from"}}, setting: "token", body: emptyBatch, query: "a=b&token=right-secret"},
	{name: "twilio", channel: Twilio{}, setting: "auth_token", address: twilioAddress, body: twilioForm, headers: map[string]string{
		"X-Twilio-Signature": "lc6AL0/Guxz+tNMpVNJ7Q0kF4+o=",
	}},
	{name: "twilio, which adds the port", channel: Twilio{}, setting: "auth_token", address: twilioAddress, body: twilioForm, headers: map[string]string{
		"X-Twilio-Signature": "5RdpR7DQyCsRKNBePlSXmpusOmw=",
	}},
	{name: "twilio, which leaves out the port", channel: Twilio{}, setting: "auth_token", address: "https://rondo.example:8443/in/sms", body: twilioForm, headers: map[string]string{
		"X-Twilio-Signature": "lc6AL0/Guxz+tNMpVNJ7Q0kF4+o=",
	}},
	{name: "twilio with a fragment", channel: Twilio{}, setting: "auth_token", address: twilioAddress + "#rc=3", body: twilioForm, headers: map[string]string{
		"X-Twilio-Signature": "2FlKA0C2KsxJ1IO5CMhCOrdwxnk=",
	}},
	{
		name: "twilio with a sum", channel: Twilio{}, setting: "auth_token", address: twilioAddress, body: emptyBatch,
		query:   "bodySHA256=b89ccf2859d9df19d734a6000af9ecf4e188d966aaa02d84a0573b7b4167fc28",
		headers: map[string]string{"X-Twilio-Signature": "LBBtLSfqGSfQcVbIcVBOLoP/HUg="},
	},
}

var signedGeneric = Generic{
	Signature: GenericSignature{Header: "X-Signature", Prefix: "v1=", Algorithm: "sha1", Encoding: "base64", TimeHeader: "X-Time", Separator: ":"},
	Where:     GenericPointers{ID: "/id", Email: "/from"},
}

func TestSignatures(t *testing.T) {
	for _, p := range signedCases {
		t.Run(p.name, func(t *testing.T) {
			valid := Secrets{p.setting: {"right-secret"}}
			if err := p.channel.Verify(p.delivery(), valid); err != nil {
				t.Errorf("the right secret is refused: %v", err)
			}
			for _, two := range [][]string{{"new-secret", "right-secret"}, {"right-secret", "old-secret"}} {
				if err := p.channel.Verify(p.delivery(), Secrets{p.setting: two}); err != nil {
					t.Errorf("while the secret changes (%q): %v", two, err)
				}
			}
			wantRejection(t, p.channel.Verify(p.delivery(), Secrets{p.setting: {"wrong-secret"}}), WrongSignature, p.setting)
			wantRejection(t, p.channel.Verify(p.delivery(), Secrets{p.setting: {""}}), NotConfigured, "")
			wantRejection(t, p.channel.Verify(p.delivery(), nil), NotConfigured, "")

			bare := p
			bare.headers, bare.query = nil, strings.ReplaceAll(p.query, "token=", "other=")
			wantRejection(t, p.channel.Verify(bare.delivery(), valid), NotSigned, "")
		})
	}
}

// TestTamperedBodiesAreRejected skips channels whose provider sends a static token instead of a signature.
func TestTamperedBodiesAreRejected(t *testing.T) {
	signing := 0
	for _, p := range signedCases {
		if strings.HasSuffix(p.setting, "token") && p.setting != "auth_token" {
			continue
		}
		signing++
		d := p.delivery()
		d.Body = append(d.Body, ' ')
		wantRejection(t, p.channel.Verify(d, Secrets{p.setting: {"right-secret"}}), WrongSignature, "")
	}
	if signing != 10 {
		t.Errorf("%d signatures were tried", signing)
	}
}

func TestStaleTimestampsAreRejected(t *testing.T) {
	for _, p := range signedCases {
		timed := p.name == "chatwoot" || p.name == "generic"
		for _, off := range []time.Duration{maxSignatureAge, -maxSignatureAge, maxSignatureAge + time.Second, -maxSignatureAge - time.Second} {
			d := p.delivery()
			d.At = noon.Add(off)
			err := p.channel.Verify(d, Secrets{p.setting: {"right-secret"}})
			if timed && off.Abs() > maxSignatureAge {
				wantRejection(t, err, StaleTimestamp, "clocks")
			} else if err != nil {
				t.Errorf("%s, %v after it was signed: %v", p.name, off, err)
			}
		}
	}
}

func TestChatwootAcceptsSignatureOrToken(t *testing.T) {
	signed, presented := signedDelivery("chatwoot"), signedDelivery("chatwoot without signature")
	both := Secrets{"webhook_secret": {"right-secret"}, "token": {"right-secret"}}
	for name, d := range map[string]Delivery{"signed": signed, "with the token": presented} {
		if err := (Chatwoot{}).Verify(d, both); err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
	signed.Query, signed.Body = "token=right-secret", []byte("{}")
	wantRejection(t, (Chatwoot{}).Verify(signed, both), WrongSignature, "webhook_secret")
	wantRejection(t, (Chatwoot{}).Verify(presented, Secrets{"webhook_secret": {"right-secret"}}), NotSigned, "token")
}

// wantRejection fails unless err is a Rejection that has the given reason, mentions named, and reveals
// neither secrets nor message text.
func wantRejection(t *testing.T, err error, reason RejectionReason, named string) {
	t.Helper()
	var rejection *Rejection
	if !errors.As(err, &rejection) {
		t.Errorf("it is not refused, but: %v", err)
		return
	}
	if rejection.Reason != reason || !strings.Contains(rejection.Detail, named) {
		t.Errorf("%s: %s; it should be %s and name %q", rejection.Reason, rejection.Detail, reason, named)
	}
	if strings.Contains(rejection.Detail, "-secret") || strings.Contains(rejection.Detail, "SECRET") {
		t.Errorf("the refusal tells a secret: %s", rejection.Detail)
	}
}

package connectors

import (
	"cmp"
	"crypto/hmac"
	"crypto/sha1" // Twilio signs with it
	"crypto/sha256"
	"errors"
	"hash"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/rondohq/rondo/fsm/store"
)

// Twilio is the channel for Twilio Messaging, including SMS and WhatsApp. Twilio does not retry,
// so rejected or lost deliveries must be fetched through its API.
type Twilio struct{ noHandshake }

var (
	twilioToken     = SecretSetting{"auth_token", "the Auth Token, shown in the Twilio Console under Account Info"}
	twilioSharedKey = SecretSetting{"shared_key", "the secret of the SharedKey with which a Webhook Rule signs, which Twilio shows once when you create the key"}
)

// Secrets implements Channel.
func (Twilio) Secrets() []SecretSetting { return []SecretSetting{twilioToken, twilioSharedKey} }

// twilioSigningMethod returns the secret and the hash that a request is signed with. Twilio names the
// algorithm in a header if it has used a shared key. algorithm is nil if it is unknown.
func twilioSigningMethod(header http.Header) (secret SecretSetting, algorithm func() hash.Hash) {
	settings := header.Get("X-Twilio-Webhooks-Signature-Settings")
	if settings == "" {
		return twilioToken, sha1.New
	}
	for pair := range strings.SplitSeq(settings, ",") {
		if name, found := strings.CutPrefix(strings.TrimSpace(pair), "algorithm="); found {
			algorithm = map[string]func() hash.Hash{"HMAC_SHA1": sha1.New, "HMAC_SHA256": sha256.New}[name]
		}
	}
	return twilioSharedKey, algorithm
}

// Verify implements Channel. Twilio signs the configured URL plus the form fields, or plus a
// hash of the body if the query contains one.
func (Twilio) Verify(d Delivery, secrets Secrets) error {
	query, err := url.ParseQuery(d.Query)
	if err != nil {
		return reject(Unreadable, "the URL's query string is malformed: enter the URL at Twilio exactly as Rondo shows it")
	}
	fields := ""
	if query.Has("bodySHA256") {
		if sum := sha256.Sum256(d.Body); !hmac.Equal([]byte(query.Get("bodySHA256")), []byte(encodeHex(sum[:]))) {
			return reject(WrongSignature, "the body does not match bodySHA256: a reverse proxy may be modifying it")
		}
	} else if fields, err = twilioSignedFields(d.Body); err != nil {
		return err
	}
	key, algorithm := twilioSigningMethod(d.Header)
	if algorithm == nil {
		return reject(WrongSignature, "the header X-Twilio-Webhooks-Signature-Settings names no supported algorithm: choose HMAC_SHA256 or HMAC_SHA1 in the Webhook Setting")
	}
	err = verifySecret(secrets, key, "the header X-Twilio-Signature", d.Header.Get("X-Twilio-Signature"), func(secret string) (signatures []string) {
		for _, address := range twilioSignedURLs(d) {
			signatures = append(signatures, encodeBase64(computeHMAC(algorithm, secret, address, fields)))
		}
		return signatures
	})
	if rejection, ok := errors.AsType[*Rejection](err); ok && rejection.Reason == WrongSignature {
		return reject(WrongSignature, "%s; if it is correct, check the URL, which is also signed: this request arrived as %s, so enter exactly that "+
			"at Twilio or, if a proxy rewrites it, set the connector's address to the URL entered at Twilio", rejection.Detail, d.Address)
	}
	return err
}

// twilioSignedFields returns a form's names and values in the order in which Twilio signs them.
func twilioSignedFields(body []byte) (string, error) {
	form, err := url.ParseQuery(string(body))
	if err != nil {
		return "", reject(Unreadable, "the body is not a form: only Twilio Messaging webhooks are supported")
	}
	var b strings.Builder
	for _, name := range slices.Sorted(maps.Keys(form)) {
		values := slices.Clone(form[name])
		slices.Sort(values)
		for _, value := range slices.Compact(values) {
			b.WriteString(name + value)
		}
	}
	return b.String(), nil
}

// twilioSignedURLs returns the URLs that Twilio may have signed.
func twilioSignedURLs(d Delivery) (list []string) {
	for _, address := range append([]string{d.Address}, d.OtherAddresses...) {
		d.Address = address
		list = append(list, twilioURLVariants(d)...)
	}
	return list
}

// twilioURLVariants returns the variants of a URL. Twilio may add the default port or drop another
// port, and does not document whether it signs the fragment, which holds the retry settings.
func twilioURLVariants(d Delivery) []string {
	address := d.url()
	scheme, rest, _ := strings.Cut(address, "://")
	end := strings.IndexAny(rest, "/?")
	if end < 0 {
		end = len(rest)
	}
	host, path := rest[:end], rest[end:]
	list := []string{address}
	if colon := strings.LastIndexByte(host, ':'); colon > strings.LastIndexByte(host, ']') {
		list = append(list, scheme+"://"+host[:colon]+path)
	} else if scheme == "https" {
		list = append(list, scheme+"://"+host+":443"+path)
	} else {
		list = append(list, scheme+"://"+host+":80"+path)
	}
	if _, fragment, found := strings.Cut(d.Address, "#"); found {
		for _, address := range slices.Clone(list) {
			list = append(list, address+"#"+fragment)
		}
	}
	return list
}

// twilioSchemes lists the address prefixes of channels other than SMS.
var twilioSchemes = []string{whatsApp, "messenger", "rcs"}

// ParseEvents implements Channel. Twilio sends no timestamp.
func (Twilio) ParseEvents(d Delivery) ([]Event, error) {
	form, err := url.ParseQuery(string(d.Body))
	if err != nil {
		return nil, reject(Unreadable, "the body is not a form")
	}
	if status := cmp.Or(form.Get("MessageStatus"), form.Get("SmsStatus"), "received"); status != "received" && status != "receiving" {
		if status == "failed" || status == "undelivered" {
			return []Event{ignoredEvent(store.AsideUndelivered)}, nil
		}
		return []Event{ignoredEvent(store.AsideReceipt)}, nil
	}
	if !form.Has("MessageSid") {
		return []Event{malformedEvent("a call without MessageSid")}, nil
	}
	channel, from := cutTwilioScheme(form.Get("From"))
	_, to := cutTwilioScheme(form.Get("To"))
	e := Event{
		Kind: Message, ID: form.Get("MessageSid"), Location: Location{Channel: channel, Account: form.Get("AccountSid"), Inbox: to},
		Customer: Person{Name: form.Get("ProfileName"), Phone: from},
		Content:  TextContent("", form.Get("Body")),
		Source:   Source{Kind: form.Get("ReferralSourceType"), Ad: form.Get("ReferralSourceId"), LandingPage: form.Get("ReferralSourceUrl")},
	}
	if form.Get("OptOutType") == "STOP" || IsOptOut(form.Get("Body")) {
		e.Type = OptOut
	}
	if channel == whatsApp { // the id is all that remains if the customer later hides their number
		_, e.Customer.ID = cutTwilioScheme(form.Get("ExternalUserId"))
	}
	if channel == "messenger" || channel == whatsApp && !strings.HasPrefix(from, "+") {
		e.Customer.ID, e.Customer.Phone = from, "" // the sender's number is hidden
	}
	return []Event{e}, nil
}

// Acknowledgement implements Channel. The response is empty TwiML, because Twilio would send any
// text to the customer.
func (Twilio) Acknowledgement() Response { return Response{"text/xml; charset=utf-8", "<Response/>"} }

func cutTwilioScheme(written string) (channel, address string) {
	scheme, rest, found := strings.Cut(written, ":")
	if found && slices.Contains(twilioSchemes, scheme) {
		return scheme, rest
	}
	return "sms", written
}

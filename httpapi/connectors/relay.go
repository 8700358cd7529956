package connectors

import (
	"net/http"
	"net/url"
	"strings"
)

// RelaySecret holds the URL of the system that also needs a connector's deliveries. It is a
// secret because such URLs often contain a token.
const RelaySecret = "relay_url"

// IsAuthentic reports whether a delivery or handshake comes from the provider, even if Rondo
// cannot parse it.
func IsAuthentic(channel Channel, d Delivery, secrets Secrets) bool {
	if _, isHandshake, err := channel.Handshake(d, secrets); isHandshake || err != nil {
		return err == nil
	}
	return d.Method == http.MethodPost && channel.Verify(d, secrets) == nil
}

// PrepareRelayedDelivery returns an authentic delivery as the provider would have sent it to target. The body
// and the signature headers are unchanged, except for Twilio's signature, which covers the URL.
func PrepareRelayedDelivery(channel Channel, d Delivery, secrets Secrets, target string) Delivery {
	target, login := CutCredentials(target)
	out := d
	out.Address, out.OtherAddresses, out.Query, out.Header = relayedURL(target, d.Query), nil, "", EndToEndHeaders(d.Header)
	if login != "" {
		out.Header.Set("Authorization", login)
	}
	if _, isTwilio := channel.(Twilio); !isTwilio {
		return out
	}
	fields := ""
	if query, _ := url.ParseQuery(d.Query); !query.Has("bodySHA256") {
		fields, _ = twilioSignedFields(d.Body) // an authentic delivery is a form
	}
	key, algorithm := twilioSigningMethod(d.Header)
	for _, token := range secrets.valuesOf(key) { // during a rotation, the one that Twilio used
		if channel.Verify(d, Secrets{key.Name: {token}}) == nil {
			out.Header.Set("X-Twilio-Signature", encodeBase64(computeHMAC(algorithm, token, out.Address, fields)))
		}
	}
	return out
}

// CutCredentials returns a relay URL without its user name and password, as Twilio signs it, and the
// Authorization header for them, or "".
func CutCredentials(target string) (address, authorization string) {
	u, err := url.Parse(target)
	if err != nil || u.User == nil {
		return target, ""
	}
	password, _ := u.User.Password()
	authorization, u.User = "Basic "+encodeBase64([]byte(u.User.Username()+":"+password)), nil
	return u.String(), authorization
}

// relayedURL appends the received query parameters to target, except those that it sets itself.
func relayedURL(target, received string) string {
	target, _, _ = strings.Cut(target, "#")
	_, query, hasQuery := strings.Cut(target, "?")
	own, _ := url.ParseQuery(query) // a malformed pair overrides nothing
	for pair := range strings.SplitSeq(received, "&") {
		escaped, _, _ := strings.Cut(pair, "=")
		if name, _ := url.QueryUnescape(escaped); pair == "" || own.Has(name) {
			continue
		}
		separator := "?"
		if hasQuery {
			separator = "&"
		}
		target, hasQuery = target+separator+pair, true
	}
	return target
}

// hopHeaders describe one connection or the URL that it requested. Behind a relay, they would
// make the next system reconstruct Rondo's URL instead of its own.
var hopHeaders = []string{
	"Connection", "Keep-Alive", "Proxy-Authenticate", "Proxy-Authorization", "Proxy-Connection", "Te", "Trailer", "Transfer-Encoding",
	"Upgrade", "Expect", "Content-Length", "Host", "Forwarded", "X-Original-Url", "X-Real-Ip",
}

// EndToEndHeaders returns a copy of header without the fields that a relay must not pass on.
func EndToEndHeaders(header http.Header) http.Header {
	kept := http.Header{}
	for name, values := range header {
		if !strings.HasPrefix(name, "X-Forwarded-") {
			kept[name] = append([]string(nil), values...)
		}
	}
	for _, listed := range header.Values("Connection") {
		for name := range strings.SplitSeq(listed, ",") {
			kept.Del(strings.TrimSpace(name))
		}
	}
	for _, name := range hopHeaders {
		kept.Del(name)
	}
	return kept
}

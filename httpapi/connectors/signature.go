package connectors

import (
	"crypto/hmac"
	"encoding/base64"
	"encoding/hex"
	"hash"
	"net/http"
	"net/url"
	"strings"
	"time"
)

// maxSignatureAge is the tolerance for signed timestamps, in either direction.
const maxSignatureAge = 5 * time.Minute

// verifySecret returns a *Rejection unless presented, found at location, matches the value expected
// for one of the secrets. It tries every secret and compares in constant time, to prevent timing
// attacks.
func verifySecret(secrets Secrets, setting SecretSetting, location, presented string, expect func(secret string) []string) error {
	values := secrets.valuesOf(setting)
	if len(values) == 0 {
		return reject(NotConfigured, "%s is not set: enter %s", setting.Name, setting.Where)
	}
	if presented == "" {
		return reject(NotSigned, "%s is missing: the request is not from the provider, or a reverse proxy removes it", location)
	}
	proven := false
	for _, secret := range values {
		for _, expected := range expect(secret) {
			proven = hmac.Equal([]byte(presented), []byte(expected)) || proven
		}
	}
	if !proven {
		return reject(WrongSignature, "%s does not match %s: enter %s", location, setting.Name, setting.Where)
	}
	return nil
}

// verifyHeader is verifySecret for a header with one expected value per secret.
func verifyHeader(d Delivery, secrets Secrets, setting SecretSetting, header string, expect func(secret string) string) error {
	return verifySecret(secrets, setting, "the header "+header, d.Header.Get(header), func(secret string) []string {
		return []string{expect(secret)}
	})
}

// verbatimSecret is the expected value for a secret that is sent verbatim.
func verbatimSecret(secret string) []string { return []string{secret} }

// computeHMAC returns the HMAC of the concatenated parts.
func computeHMAC(algorithm func() hash.Hash, secret string, parts ...string) []byte {
	mac := hmac.New(algorithm, []byte(secret))
	for _, part := range parts {
		mac.Write([]byte(part))
	}
	return mac.Sum(nil)
}

func encodeHex(sum []byte) string    { return hex.EncodeToString(sum) }
func encodeBase64(sum []byte) string { return base64.StdEncoding.EncodeToString(sum) }

// verifyTimestamp returns a *Rejection if the timestamp in the named header is outside
// maxSignatureAge. The header must be covered by the signature.
func verifyTimestamp(header http.Header, name string, now time.Time) error {
	signed := parseTimestamp(looseString(header.Get(name)))
	if signed.IsZero() {
		return reject(NotSigned, "the %s header has no timestamp: a reverse proxy may have removed it", name)
	}
	if age := now.Sub(signed).Abs(); age > maxSignatureAge {
		return reject(StaleTimestamp, "the signature's timestamp is more than %v from the time of receipt: check the clocks of this node and the sender", maxSignatureAge)
	}
	return nil
}

// urlTokenName names the secret of providers that send a token instead of a signature.
const urlTokenName = "token"

// verifyToken returns a *Rejection unless the delivery carries the token as ?token=, as a Bearer
// token or as the Basic password.
func verifyToken(d Delivery, secrets Secrets, setting SecretSetting) error {
	return verifySecret(secrets, setting, "the token (in the Authorization header or as ?token= in the URL)", presentedToken(d), verbatimSecret)
}

func presentedToken(d Delivery) string {
	request := http.Request{Header: d.Header}
	if _, password, basic := request.BasicAuth(); basic {
		return password
	}
	scheme, token, _ := strings.Cut(d.Header.Get("Authorization"), " ")
	if strings.EqualFold(scheme, "Bearer") {
		return token
	}
	query, err := url.ParseQuery(d.Query)
	if err != nil {
		return ""
	}
	return query.Get("token")
}

package store

import (
	"crypto/sha256"
	"encoding/binary"
	"math"
)

// The setting and the secret with which a form connector requires a CAPTCHA.
const (
	CaptchaSetting = "captcha" // a provider's name, or the URL of a verifier
	CaptchaSecret  = "captcha_secret"
)

// CaptchaResults is what a verifier has said about the tokens that were checked with one secret.
type CaptchaResults struct {
	Setup         uint64 `cbor:"1,keyasint,omitempty" since:"17"` // a digest of the setting and the encrypted secret
	HasPassed     bool   `cbor:"2,keyasint,omitempty" since:"17"` // a token was valid, which proves the secret
	HasScore      bool   `cbor:"3,keyasint,omitempty" since:"17"` // the latest valid token had a score
	FailedSenders uint32 `cbor:"4,keyasint,omitempty" since:"17"` // since that token
}

// FollowedBy returns the sum of r and later results. The results of another setup replace r.
func (r CaptchaResults) FollowedBy(later CaptchaResults) CaptchaResults {
	if later.Setup != r.Setup || later.HasPassed {
		return later
	}
	r.FailedSenders += later.FailedSenders
	return r
}

// CaptchaResults returns the results of the connector's present setting and secret.
func (c Connector) CaptchaResults() CaptchaResults {
	setup := []byte(c.Setting(CaptchaSetting))
	for _, current := range c.SecretsAt(CaptchaSecret, math.MaxInt64) {
		setup = append(setup, current...)
	}
	digest := sha256.Sum256(setup)
	none := CaptchaResults{Setup: binary.BigEndian.Uint64(digest[:])}
	if c.Stats.Captcha.Setup != none.Setup {
		return none
	}
	return c.Stats.Captcha
}

package connectors

import (
	"cmp"
	"slices"
)

// captchaVerifiers holds the endpoint of each provider that uses the siteverify protocol.
var captchaVerifiers = map[string]string{
	"turnstile": "https://challenges.cloudflare.com/turnstile/v0/siteverify",
	"hcaptcha":  "https://api.hcaptcha.com/siteverify",
	"recaptcha": "https://www.google.com/recaptcha/api/siteverify",
}

// captchaInputs lists the inputs in which their widgets send a token.
var captchaInputs = []string{"cf-turnstile-response", "h-captcha-response", "g-recaptcha-response"}

// CaptchaVerifierURL returns the endpoint for a value of the setting captcha.
func CaptchaVerifierURL(setting string) string { return cmp.Or(captchaVerifiers[setting], setting) }

// captchaToken returns the first token. A page with two widgets, or with a widget in compatibility mode, also sends empty ones.
func (inputs formInputs) captchaToken() string {
	for _, input := range inputs {
		if input.Value != "" && slices.Contains(captchaInputs, input.Label) {
			return input.Value
		}
	}
	return ""
}

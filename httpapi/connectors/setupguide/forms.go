package setupguide

import (
	_ "embed"
	"slices"
	"strings"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/input/customertext"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors"
	"github.com/rondohq/rondo/httpapi/connectors/ingest"
)

// formTemplate is the form to paste into a page. The console imports the same file, and fills in its own language.
//
//go:embed form.html
var formTemplate string

// What the form's script shows during its attempts, and after the last one.
const (
	SendingText = "Sending your form. Please keep this page open."
	FailedText  = "Your form could not be sent. Your answers are still here, so please try again later."
)

const slowText = "This is taking longer than usual. Please wait, or press the button again."

// RetryScript returns the form's last script, which sends it.
func RetryScript() string {
	_, script, _ := strings.Cut(formTemplate[strings.LastIndex(formTemplate, "<script"):], ">")
	script, _, _ = strings.Cut(script, "</script>")
	return script
}

var formHTML = strings.NewReplacer(
	"{name}", "Name", "{email}", "Email", "{company}", "Company", "{demo}", "Demo", "{pricing}", "Pricing",
	"{message}", "Message", "{send}", "Send", "{sending}", SendingText, "{failed}", FailedText, "{slow}", slowText,
).Replace(strings.TrimSpace(formTemplate))

var formGuide = Guide{
	Kind: fsm.FormKind, Provider: "your website",
	Values: append([]Value{
		{
			Name: ingest.ProviderSetting, Where: "the tool that the form is built with; the default is html",
			validate: validateFormProvider,
		},
		{Name: ingest.RedirectSetting, Where: "the page that visitors see after they submit the form", validate: validateRedirect},
		{Name: ingest.FormSetting, Where: "the form's name for rules, in place of the name that the form sends", validate: validateFormName},
		signingSecret(connectors.Form{}, connectors.FormSecretName, Optional),
		{
			Name: store.CaptchaSetting, Where: "the provider of the CAPTCHA that an HTML form must pass",
			validate: validateCaptcha,
		},
		{Name: store.CaptchaSecret, Where: "the CAPTCHA's secret key, from the provider's dashboard", Secret: true},
	}, listAnswerSettings()...),
	Steps: []Step{{"Paste this HTML into a page, or copy its first line, the input _gotcha and the scripts into your own form", formHTML}},
}

func validateFormProvider(text string) string {
	if slices.Contains(connectors.FormProviders(), text) {
		return ""
	}
	return "enter one of " + strings.Join(connectors.FormProviders(), ", ") +
		"; for Webflow, Formbricks, Elementor and Gravity Forms, omit the setting"
}

func listAnswerSettings() (values []Value) {
	for _, detail := range customertext.ChoosableDetails {
		where := "the label of the answer that has the " + string(detail) + ", or " + customertext.NoAnswer
		values = append(values, Value{Name: ingest.AnswerSettingFor(detail), Where: where})
	}
	return append(values, Value{
		Name: ingest.AnswerKeysSetting, Where: "whether a lead keeps its answers under their labels, or under the request's original keys",
		validate: validateOneOf(ingest.LabelKeys, ingest.OriginalKeys),
	})
}

// formToolGuides holds the name and the steps of each form tool.
var formToolGuides = map[string]Guide{
	connectors.Typeform: {Provider: "Typeform", Steps: []Step{
		{"Open the form, go to Connect > Webhooks, and add a webhook with the URL", "{address}"},
		{"Edit the webhook, turn it on, and set its Secret to", "{signing_secret}"},
	}},
	connectors.Tally: {Provider: "Tally", Steps: []Step{
		{"Open the form, go to Integrations > Webhooks, and enter the endpoint URL", "{address}"},
		{"Add the signing secret", "{signing_secret}"},
	}},
	connectors.Jotform: {Provider: "Jotform", Steps: []Step{
		{"Open the form, go to Settings > Integrations > Webhooks, and enter", "{address}?token={signing_secret}"},
	}},
	connectors.GoogleAds: {Provider: "Google Ads", Steps: []Step{
		{"Open the lead form's webhook integration, and set the webhook URL to", "{address}"},
		{"Set the key to", "{signing_secret}"},
	}},
}

func (g Guide) forFormProvider(provider string) Guide {
	if tool, known := formToolGuides[provider]; known {
		g.Provider, g.Steps, g.Values = tool.Provider, tool.Steps, slices.Clone(g.Values)
		g.setRequirement(connectors.FormSecretName, Generated)
	}
	return g
}

func validateCaptcha(text string) string {
	if parseWebURL(connectors.CaptchaVerifierURL(text)) == nil {
		return "enter turnstile, hcaptcha, recaptcha, or the URL of a compatible siteverify endpoint"
	}
	return ""
}

func validateRedirect(text string) string {
	if parseWebURL(text) == nil {
		return "enter a URL such as https://www.example.com/thanks"
	}
	return ""
}

func validateFormName(text string) string {
	var check store.Validator
	check.CheckID("", text)
	if len(check.Fields) > 0 {
		return check.Fields[0].Detail
	}
	return ""
}

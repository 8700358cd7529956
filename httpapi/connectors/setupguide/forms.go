package setupguide

import (
	"slices"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors"
	"github.com/rondohq/rondo/httpapi/connectors/ingest"
)

const formHTML = `<form action="{address}" method="post" accept-charset="utf-8">
  <p><label>Name <input name="name" autocomplete="name"></label></p>
  <p><label>Email <input name="email" type="email" required></label></p>
  <p><label>Company <input name="company" autocomplete="organization"></label></p>
  <p><label><input type="checkbox" name="topics" value="Demo"> Demo</label>
     <label><input type="checkbox" name="topics" value="Pricing"> Pricing</label></p>
  <p><label>Message <textarea name="message" rows="5"></textarea></label></p>
  <input name="_gotcha" hidden style="display:none" tabindex="-1" autocomplete="off">
  <button>Send</button>
  <script>
    for (const [name, value] of new URLSearchParams(location.search))
      if (name.startsWith("utm_"))
        document.currentScript.before(Object.assign(document.createElement("input"), { type: "hidden", name, value }));
  </script>
</form>`

var formGuide = Guide{
	Kind: fsm.FormKind, Provider: "your website",
	Values: []Value{
		{
			Name: ingest.ProviderSetting, Where: "the tool that the form is built with; the default is html",
			validate: validateOneOf(connectors.FormProviders()...),
		},
		{Name: ingest.RedirectSetting, Where: "the page that visitors see after they submit the form", validate: validateRedirect},
		{Name: ingest.FormSetting, Where: "the form's name for rules, in place of the name that the form sends", validate: validateFormName},
		signingSecret(connectors.Form{}, connectors.FormSecretName, Optional),
	},
	Steps: []Step{{"Paste this HTML into a page, or copy its action and its hidden input _gotcha into your own form", formHTML}},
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

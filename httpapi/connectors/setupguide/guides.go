package setupguide

import (
	"slices"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors"
	"github.com/rondohq/rondo/httpapi/connectors/helpdesk"
	"github.com/rondohq/rondo/httpapi/connectors/ingest"
)

// guides has one entry per kind of connector.
var guides = []Guide{
	{
		Kind: "whatsapp", Provider: "Meta",
		Values: []Value{
			signingSecret(connectors.Meta{}, "app_secret", Required),
			signingSecret(connectors.Meta{}, "verify_token", Generated),
			signingSecret(connectors.Meta{}, "instagram_secret", Optional),
			relay, replies, whatsAppToken, apiValues, groupAgents,
		},
		Steps: []Step{
			{"If another system receives this app's messages, first set the secret relay_url to its URL, or use a second app; otherwise it stops receiving them", ""},
			{"Open your app at developers.facebook.com and go to WhatsApp > Configuration", ""},
			{"Set Callback URL to", "{address}"},
			{"Set Verify token to", "{verify_token}"},
			{"Select Verify and save, then subscribe to the webhook fields messages and smb_message_echoes (replies from the phone app)", ""},
			{"Subscribe the app to your WhatsApp Business Account, with WABA set to its id and TOKEN to an access token", `curl -X POST -H "Authorization: Bearer $TOKEN" "https://graph.facebook.com/v23.0/$WABA/subscribed_apps"`},
			workedElsewhereStep("If agents do not reply in Meta's own apps, Rondo sees no replies"),
		},
	},
	{
		Kind: "twilio", Provider: "Twilio",
		Values: []Value{
			signingSecret(connectors.Twilio{}, "auth_token", Required), signingSecret(connectors.Twilio{}, "shared_key", Optional),
			apiValue("twilio", "account"), apiValue("twilio", "numbers"), apiValues, relay, replies,
		},
		Steps: []Step{
			{singleWebhookWarning, ""},
			{"Open your number in the Twilio Console and go to Messaging Configuration", ""},
			{`Under "A message comes in", select Webhook and HTTP POST, and enter`, "{address}"},
			workedElsewhereStep("Twilio does not report agents' replies"),
		},
	},
	{
		Kind: "chatwoot", Provider: "Chatwoot",
		Values: slices.Concat([]Value{
			signingSecret(connectors.Chatwoot{}, "webhook_secret", ShownByProvider),
			signingSecret(connectors.Chatwoot{}, tokenName, Optional),
			apiValue("chatwoot", "site"), apiValue("chatwoot", "account"), apiValue("chatwoot", "api_token"),
		}, deskValues),
		Steps: []Step{
			{"Go to Settings > Integrations > Webhooks and add a webhook with the URL", "{address}"},
			{"Select the events Message created, Conversation updated and Conversation status changed", ""},
		},
	},
	{
		Kind: "intercom", Provider: "Intercom",
		Values: slices.Concat([]Value{
			signingSecret(connectors.Intercom{}, "client_secret", Required),
			apiValue("intercom", "api_token"), apiValues,
			{Name: ingest.SiteSetting, Where: "the URL at which agents open Intercom, such as https://app.intercom.com", validate: validateSite},
		}, deskValues),
		Steps: []Step{
			{"Open your app in the Developer Hub, go to Webhooks, and set the endpoint URL to", "{address}"},
			{"Select the topics", "conversation.user.created conversation.user.replied conversation.admin.replied conversation.admin.single.created " +
				"conversation.admin.assigned conversation.admin.open.assigned conversation.admin.closed conversation.admin.opened " +
				"conversation.admin.snoozed conversation.admin.unsnoozed conversation.deleted admin.away_mode_updated"},
		},
	},
	{
		Kind: "zendesk", Provider: "Zendesk",
		Values: slices.Concat([]Value{
			signingSecret(connectors.Zendesk{}, "signing_secret", ShownByProvider),
			apiValue("zendesk", "site"),
			apiValue("zendesk", "client_id"), apiValue("zendesk", "client_secret"),
			{Name: "api_email", Where: "the email address of the API token's owner; leave it empty for an OAuth token"},
			{Name: "api_token", Secret: true, Where: "an existing API token, if you do not use an OAuth client"},
		}, deskValues),
		Steps: []Step{
			{"In the Admin Center, go to Apps and integrations > Webhooks and create a webhook with the endpoint URL", "{address}"},
			{"Subscribe the webhook to these ticket events: created, comment added, agent assignment changed, group assignment changed, brand changed, status changed, merged, marked as spam, soft deleted, undeleted", ""},
		},
	},
	{
		Kind: "email", Provider: "your mail server",
		Values: []Value{
			signingSecret(connectors.Email{}, tokenName, Generated),
			{Name: ingest.OwnSetting, Where: "your company's email addresses, separated by commas; mail from them counts as a reply", Requirement: Required, validate: validateEmails},
		},
		Steps: []Step{
			{"Configure your mail server to POST each raw email to", "{address}"},
			{"Send this header with each request", "Authorization: Bearer {token}"},
			workedElsewhereStep("Also post a copy of each email that your addresses send. Without those, Rondo sees no replies"),
		},
	},
	imapGuide, microsoft365Guide,
	{
		Kind: "telegram", Provider: "Telegram",
		Values: []Value{signingSecret(connectors.Telegram{}, "secret_token", Generated), relay, replies, telegramToken, apiValues, groupAgents},
		Steps: []Step{
			{singleWebhookWarning, ""},
			{"Register the webhook with Telegram, with TOKEN set to the bot token from BotFather", `curl "https://api.telegram.org/bot$TOKEN/setWebhook" -d url={address} -d secret_token={secret_token}`},
			workedElsewhereStep("Telegram reports replies only for a business account, and in groups for the setting group_agents"),
		},
	},
	{
		Kind: genericKind, Provider: "the provider",
		Values: []Value{
			{Name: ingest.MappingSetting, Where: `a JSON mapping from message fields to JSON pointers into the provider's payload, such as {"where":{"id":"/id","email":"/customer/email"}}`, Requirement: Required, validate: validateMapping},
			signingSecret(connectors.Generic{Signature: connectors.GenericSignature{Header: "X"}}, "signing_secret", Optional),
			signingSecret(connectors.Generic{}, tokenName, Optional),
			relay,
		},
		Steps: []Step{
			{"Configure the provider to POST its JSON to", "{address}"},
			workedElsewhereStep("Rondo sees agents' replies only if the mapping lists their types in types.answers"),
		},
	},
	ticketSystemGuide, formGuide, slackGuide, smtpGuide,
}

// workedElsewhereStep is the last step of a channel that may not report replies. limit says when it does not.
func workedElsewhereStep(limit string) Step {
	return Step{limit + ". Unless replies are reported, keep answered customers from waiting with", "rondo inbox set INBOX --worked-elsewhere"}
}

var groupAgents = Value{
	Name:  ingest.GroupAgentsSetting,
	Where: "the members of group chats who are agents, separated by commas, such as 123456789, @ana or +4915123456789",
}

// singleWebhookWarning warns of providers that have a single webhook URL.
const singleWebhookWarning = "If another system receives these messages, first set the secret relay_url to its webhook URL; otherwise it stops receiving them"

// commonValues lists the values common to all kinds of connector.
var commonValues = []Value{
	{Name: ingest.AddressSetting, Where: "the full webhook URL entered at the provider, if it differs from the node's own URL", validate: validateWebhookURL},
}

// inboxMap returns the mapping setting, if the provider divides its accounts.
func inboxMap(kind string) []Value {
	if len(connectors.SourceKinds(kind)) == 0 {
		return nil
	}
	values := []Value{{
		Name: connectors.InboxMapSetting, Where: "the parts of the provider's account to take, each with an optional inbox, such as 5=sales, 6; leave it empty to take the whole account",
		validate: func(text string) string {
			if _, err := connectors.ParseInboxMap(kind, text); err != nil {
				return err.Error()
			}
			return ""
		},
	}}
	if kind == "whatsapp" {
		values = append(values, Value{Name: "business_account", Where: "the id of the WhatsApp Business Account, to list its numbers"})
	}
	return values
}

// apiValues overrides the API base URL of a provider with several regions.
var apiValues = Value{Name: "api", Where: "the base URL of the provider's API, if it is not the default", validate: validateSite}

// deskValues lists the settings common to help desks.
var deskValues = []Value{
	{Name: store.AssignmentsSetting, Where: "compare to only compare assignments with the help desk, or write to sync them in both directions", validate: validateOneOf(store.AssignmentsCompare, store.AssignmentsWrite)},
	{Name: store.MessageSetting, Where: "off if another system sends the assignment message to customers", validate: validateOneOf(store.MessageOff)},
}

// signingSecret returns a secret that verifies incoming deliveries.
func signingSecret(channel connectors.Channel, name string, requirement Requirement) Value {
	for _, s := range channel.Secrets() {
		if s.Name == name {
			return Value{Name: name, Where: s.Where, Secret: true, Requirement: requirement, validate: secretValidators[name]}
		}
	}
	return Value{Name: name, Secret: true, Requirement: requirement}
}

// apiValue returns a value needed to call the provider's API.
func apiValue(kind, name string) Value {
	for _, need := range helpdesk.Requirements(kind) {
		if need.Name == name {
			return Value{Name: name, Where: need.Where, Secret: need.Secret, validate: settingValidators[name]}
		}
	}
	return Value{Name: name}
}

package setupguide

import (
	"net"
	"net/mail"
	"slices"
	"strconv"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors"
	"github.com/rondohq/rondo/httpapi/connectors/oauth"
	"github.com/rondohq/rondo/httpapi/connectors/outbound"
)

// relay passes a channel's deliveries on to the system that received them before.
var relay = Value{Name: connectors.RelaySecret, Secret: true, Where: "the webhook URL of the system that must keep receiving the messages", validate: validateRelayURL}

// replies makes a channel send assignment messages.
var replies = Value{Name: store.MessageSetting, Where: "on to send the assignment message to customers", validate: validateOneOf(store.MessageOn, store.MessageOff)}

var (
	whatsAppToken = Value{Name: "access_token", Secret: true, Where: "a system user's access token with the permission whatsapp_business_messaging, from Meta Business settings"}
	telegramToken = Value{Name: "bot_token", Secret: true, Where: "the bot token from BotFather"}

	console  = Value{Name: outbound.ConsoleSetting, Requirement: Required, Where: "the URL at which agents open the console, such as https://rondo.example.com", validate: validateConsoleURL}
	language = Value{Name: outbound.LanguageSetting, Where: "the language of the notifications: en (the default) or de", validate: validateOneOf("en", "de")}

	notify = Value{
		Name:     store.NotifySetting,
		Where:    "what agents get unless they choose otherwise: work (work that needs them, and alerts; the default) or chosen (nothing)",
		validate: validateOneOf(store.NotifyOfWork, store.NotifyChosen),
	}
	details = Value{
		Name:     outbound.DetailsSetting,
		Where:    "on to include the customer's addresses, message and form answers, or off (the default)",
		validate: validateOneOf(outbound.DetailsOn, outbound.DetailsOff),
	}
)

var slackGuide = Guide{
	Kind: store.SlackKind, Provider: "Slack",
	Values: []Value{
		{Name: outbound.SlackToken, Secret: true, Requirement: Required, Where: "the Bot User OAuth Token, shown at api.slack.com/apps under your app's OAuth & Permissions"},
		console, language, notify, details, apiValues,
	},
	Steps: []Step{
		{"Give your app these bot token scopes, and install it in your workspace", "chat:write users:read users:read.email"},
		{"Under App Home, turn on the Messages tab", ""},
	},
}

var smtpGuide = Guide{
	Kind: store.SMTPKind, Provider: "your mail server",
	Values: []Value{
		{Name: outbound.ServerSetting, Requirement: Required, Where: "the SMTP server's host and port, such as smtp.example.com:587", validate: validateSMTPServer},
		{Name: outbound.FromSetting, Requirement: Required, Where: "the sender, such as Rondo <rondo@example.com>", validate: validateSender},
		{Name: outbound.SecuritySetting, Where: "starttls (the default), tls, or none for a local relay without authentication", validate: validateOneOf(outbound.StartTLS, outbound.ImplicitTLS, outbound.NoTLS)},
		{Name: outbound.UserSetting, Where: "the user name for SMTP authentication"},
		{Name: outbound.PasswordSecret, Secret: true, Where: "the password for SMTP authentication"},
		{Name: outbound.AuthSetting, Where: "how to sign in: password (the default), client_credentials (Microsoft 365), service_account or refresh_token (Google)",
			validate: validateOneOf(oauth.AuthPassword, oauth.AuthClientCredentials, oauth.AuthServiceAccount, oauth.AuthRefreshToken)},
		{Name: "tenant", Where: "the Directory (tenant) ID, from the app registration's Overview page in Microsoft Entra"},
		{Name: "client_id", Where: "the OAuth client's ID"},
		{Name: "client_secret", Where: "the OAuth client's secret", Secret: true},
		{Name: "service_account", Where: "the JSON key file of a Google service account with domain-wide delegation", Secret: true, validate: validateServiceAccount},
		{Name: "refresh_token", Where: "a refresh token that the sending user granted to the OAuth client", Secret: true},
		{Name: "token_url", Where: "the OAuth token endpoint, if it is not the usual one", validate: validateSite},
		console, language, notify, details,
	},
	Steps: []Step{{"Allow the account to send mail from the sender's address", ""}},
}

// forSMTP marks the values that signing in with OAuth needs.
func (g Guide) forSMTP(auth string) Guide {
	if auth == "" || auth == oauth.AuthPassword {
		return g
	}
	settings, secrets := oauth.RequiredSettingsAndSecrets(auth)
	g.Values = slices.Clone(g.Values)
	for i, v := range g.Values {
		if v.Name == outbound.UserSetting || slices.Contains(settings, v.Name) || slices.Contains(secrets, v.Name) {
			g.Values[i].Requirement = Required
		}
	}
	return g
}

func validateRelayURL(text string) string {
	if address, _ := connectors.CutCredentials(text); parseWebURL(address) == nil {
		return "enter a URL such as https://desk.example.com/webhooks/whatsapp"
	}
	return ""
}

func validateConsoleURL(text string) string {
	if validateSite(text) != "" {
		return "enter a URL such as https://rondo.example.com"
	}
	return ""
}

func validateSMTPServer(text string) string {
	host, port, err := net.SplitHostPort(text)
	if n, errPort := strconv.ParseUint(port, 10, 16); err != nil || errPort != nil || n == 0 || host == "" {
		return "enter a host and a port, such as smtp.example.com:587"
	}
	return ""
}

func validateSender(text string) string {
	if _, err := mail.ParseAddress(text); err != nil {
		return "enter one e-mail address, such as rondo@example.com or Rondo <rondo@example.com>"
	}
	return ""
}

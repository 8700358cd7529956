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
var relay = Value{Name: connectors.RelaySecret, Secret: true, Where: "the webhook URL of the system that must keep receiving the messages", wrong: noRelay}

// replies makes a channel send assignment messages.
var replies = Value{Name: store.MessageSetting, Where: "on to send the assignment message to customers", wrong: noneOf(store.MessageOn, store.MessageOff)}

var (
	whatsAppToken = Value{Name: "access_token", Secret: true, Where: "a system user's access token with the permission whatsapp_business_messaging, from Meta Business settings"}
	telegramToken = Value{Name: "bot_token", Secret: true, Where: "the bot token from BotFather"}

	console  = Value{Name: outbound.ConsoleSetting, Use: Needed, Where: "the URL at which agents open the console, such as https://rondo.example.com", wrong: noConsole}
	language = Value{Name: outbound.LanguageSetting, Where: "the language of the notifications: en (the default) or de", wrong: noneOf("en", "de")}
)

var slackGuide = Guide{
	Kind: store.SlackKind, Provider: "Slack",
	Values: []Value{
		{Name: outbound.SlackToken, Secret: true, Use: Needed, Where: "the Bot User OAuth Token, shown at api.slack.com/apps under your app's OAuth & Permissions"},
		console, language, api,
	},
	Steps: []Step{
		{"Give your app these bot token scopes, and install it in your workspace", "chat:write users:read users:read.email"},
		{"Under App Home, turn on the Messages tab", ""},
	},
}

var smtpGuide = Guide{
	Kind: store.SMTPKind, Provider: "your mail server",
	Values: []Value{
		{Name: outbound.ServerSetting, Use: Needed, Where: "the SMTP server's host and port, such as smtp.example.com:587", wrong: noSMTPServer},
		{Name: outbound.FromSetting, Use: Needed, Where: "the sender, such as Rondo <rondo@example.com>", wrong: noSender},
		{Name: outbound.SecuritySetting, Where: "starttls (the default), tls, or none for a local relay without authentication", wrong: noneOf(outbound.StartTLS, outbound.ImplicitTLS, outbound.NoTLS)},
		{Name: outbound.UserSetting, Where: "the user name for SMTP authentication"},
		{Name: outbound.PasswordSecret, Secret: true, Where: "the password for SMTP authentication"},
		{Name: outbound.AuthSetting, Where: "how to sign in: password (the default), client_credentials (Microsoft 365), service_account or refresh_token (Google)",
			wrong: noneOf(oauth.AuthPassword, oauth.AuthClientCredentials, oauth.AuthServiceAccount, oauth.AuthRefreshToken)},
		{Name: "tenant", Where: "the Directory (tenant) ID, from the app registration's Overview page in Microsoft Entra"},
		{Name: "client_id", Where: "the OAuth client's ID"},
		{Name: "client_secret", Where: "the OAuth client's secret", Secret: true},
		{Name: "service_account", Where: "the JSON key file of a Google service account with domain-wide delegation", Secret: true, wrong: noServiceAccount},
		{Name: "refresh_token", Where: "a refresh token that the sending user granted to the OAuth client", Secret: true},
		{Name: "token_url", Where: "the OAuth token endpoint, if it is not the usual one", wrong: noSite},
		console, language,
	},
	Steps: []Step{{"Allow the account to send mail from the sender's address", ""}},
}

// forSMTP marks the values that signing in with OAuth needs.
func (g Guide) forSMTP(auth string) Guide {
	if auth == "" || auth == oauth.AuthPassword {
		return g
	}
	settings, secrets := oauth.Required(auth)
	g.Values = slices.Clone(g.Values)
	for i, v := range g.Values {
		if v.Name == outbound.UserSetting || slices.Contains(settings, v.Name) || slices.Contains(secrets, v.Name) {
			g.Values[i].Use = Needed
		}
	}
	return g
}

func noRelay(text string) string {
	if address, _ := connectors.CutLogin(text); webAddress(address) == nil {
		return "enter a URL such as https://desk.example.com/webhooks/whatsapp"
	}
	return ""
}

func noConsole(text string) string {
	if noSite(text) != "" {
		return "enter a URL such as https://rondo.example.com"
	}
	return ""
}

func noSMTPServer(text string) string {
	host, port, err := net.SplitHostPort(text)
	if n, errPort := strconv.ParseUint(port, 10, 16); err != nil || errPort != nil || n == 0 || host == "" {
		return "enter a host and a port, such as smtp.example.com:587"
	}
	return ""
}

func noSender(text string) string {
	if _, err := mail.ParseAddress(text); err != nil {
		return "enter one e-mail address, such as rondo@example.com or Rondo <rondo@example.com>"
	}
	return ""
}

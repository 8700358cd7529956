package setupguide

import (
	"fmt"
	"net/mail"
	"slices"
	"strconv"
	"strings"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/httpapi/connectors/ingest"
	"github.com/rondohq/rondo/httpapi/connectors/mailbox"
	"github.com/rondohq/rondo/httpapi/connectors/oauth"
	"github.com/rondohq/rondo/httpapi/egress"
)

var imapGuide = Guide{
	Kind: fsm.IMAPKind, Provider: "your mail host",
	Values: slices.Concat([]Value{
		{Name: "auth", Where: "how to sign in: password (the default), service_account or refresh_token", validate: validateOneOf(oauth.AuthPassword, oauth.AuthServiceAccount, oauth.AuthRefreshToken)},
		{Name: "server", Where: "the IMAP server, such as imap.example.com or imap.example.com:993", validate: validateIMAPServer},
		{Name: "tls", Where: "starttls if the server upgrades a plain connection, usually on port 143", validate: validateOneOf(mailbox.StartTLS)},
		{Name: "username", Where: "the mailbox's user name, which is usually its email address"},
		{Name: "password", Where: "the mailbox's password or app password", Secret: true},
		{Name: "service_account", Where: "the JSON key file of a Google service account with domain-wide delegation", Secret: true, validate: validateServiceAccount},
		{Name: "client_id", Where: "the OAuth client's ID"},
		{Name: "client_secret", Where: "the OAuth client's secret", Secret: true},
		{Name: "refresh_token", Where: "a refresh token that the mailbox's user granted to the OAuth client", Secret: true},
		{Name: "token_url", Where: "the OAuth token endpoint, if it is not Google's", validate: validateSite},
	}, mailboxValues),
	Steps: []Step{{"Enable IMAP for the mailbox", ""}},
}

var microsoft365Guide = Guide{
	Kind: fsm.Microsoft365Kind, Provider: "Microsoft 365",
	Values: slices.Concat([]Value{
		{Name: "mailbox", Where: "the mailbox's address (its user principal name), such as support@example.com", validate: validateMailbox},
		{Name: "tenant", Where: "the Directory (tenant) ID, from the app registration's Overview page in Microsoft Entra"},
		{Name: "client_id", Where: "the Application (client) ID, from the same page"},
		{Name: "client_secret", Where: "the value (not the ID) of a client secret, from Certificates & secrets", Secret: true},
		{Name: "api", Where: "the base URL of Microsoft Graph, for a national cloud", validate: validateSite},
		{Name: "token_url", Where: "the OAuth token endpoint, for a national cloud", validate: validateSite},
	}, mailboxValues),
	Steps: []Step{{"Grant the app registration the Microsoft Graph application permission", "Mail.ReadBasic.All"}},
}

// mailboxValues lists the settings common to mailboxes.
var mailboxValues = []Value{
	{Name: ingest.OwnSetting, Where: "the mailbox's addresses and your company's other senders, separated by commas", validate: validateEmails},
	{Name: "folders", Where: "the folders that receive customer mail, separated by commas; the default is the inbox", validate: validateFolders},
	{Name: "sent_folder", Where: "the folder with agents' replies, if it is not found automatically, or off"},
	{Name: "poll_seconds", Where: fmt.Sprintf("the seconds between polls; the default is %d", mailbox.DefaultPollSeconds), validate: validateInterval},
}

// forMailbox marks the values that the chosen way of signing in needs.
func (g Guide) forMailbox(settings map[string]string) Guide {
	names, secrets := mailbox.RequiredSettingsAndSecrets(g.Kind, func(name string) string { return settings[name] })
	g.Values = slices.Clone(g.Values)
	for i, v := range g.Values {
		g.Values[i].Requirement = Optional
		if slices.Contains(names, v.Name) || slices.Contains(secrets, v.Name) {
			g.Values[i].Requirement = Required
		}
	}
	return g
}

func validateIMAPServer(text string) string {
	if _, err := egress.ParseAllowlist([]string{text}); err != nil || strings.Contains(text, "*") {
		return "enter a host name and optionally a port, such as imap.example.com:993, without imaps://"
	}
	return ""
}

func validateMailbox(text string) string {
	if parsed, err := mail.ParseAddress(text); err != nil || parsed.Address != text {
		return "enter one email address, such as support@example.com"
	}
	return ""
}

func validateServiceAccount(text string) string {
	if _, err := oauth.NewServiceAccountSource(nil, text, ""); err != nil {
		return err.Error()
	}
	return ""
}

func validateFolders(text string) string {
	if n := len(mailbox.FolderNames(text)); n > mailbox.MaxFolders {
		return fmt.Sprintf("%d folders, but at most %d are allowed", n, mailbox.MaxFolders)
	}
	return ""
}

func validateInterval(text string) string {
	if n, err := strconv.Atoi(text); err != nil || n < mailbox.MinPollSeconds || n > mailbox.MaxPollSeconds {
		return fmt.Sprintf("enter a number of seconds from %d to %d", mailbox.MinPollSeconds, mailbox.MaxPollSeconds)
	}
	return ""
}

package provider

import (
	"encoding/json"
	"net/http"
	"strings"
)

// The steps of an SMTP session. They serve as codes, because a reply's meaning depends on the
// command.
const (
	SMTPGreeting = "greeting"
	SMTPAuth     = "auth"
	SMTPSender   = "sender"
	SMTPMessage  = "message"
)

const (
	rfc5321     = "RFC 5321, section 4.2"
	rfc5530     = "RFC 5530, section 3"
	graphErrors = "https://learn.microsoft.com/graph/errors"
	graphDelta  = "https://learn.microsoft.com/graph/delta-query-overview"

	exchangeReplies = "Exchange's replies, as quoted at https://github.com/gophish/gophish/issues/1600 and /2900"

	postfixHelo = "Postfix's smtpd_helo_restrictions and smtpd_delay_reject"

	smtpClosing = 421
)

// SMTP classifies a mail server's replies: 5xx is permanent, and 4xx is transient.
var SMTP = ErrorTable{name: "the mail server", rules: []errorRule{
	{isHeloRejected, NotConfigured, ScopeConnector, NeedsOperator,
		"the server rejected Rondo's host name; allow it there, or set another with rondo cluster url", postfixHelo},
	{matchCode(SMTPGreeting), Connection, ScopeConnector, Retryable, "the server rejected the connection", rfc5321},
	{matchPermanentAt(SMTPAuth), Unauthorized, ScopeConnector, NeedsOperator, "the server rejected the sign-in", "RFC 4954, section 6"},
	{matchPermanentAt(SMTPSender), NotConfigured, ScopeConnector, NeedsOperator, "the server rejected the sender; check from and username", rfc5321},
	{matchCode(SMTPAuth, SMTPSender), ServerError, ScopeConnector, Retryable, "", rfc5321},
	{matchStatus(smtpClosing), ServerError, ScopeConnector, Retryable, "", rfc5321},
	{isSendAsDenied, NotConfigured, ScopeConnector, NeedsOperator,
		"the server rejected the sender; correct from, or give username the Send As permission", exchangeReplies},
	{matchPermanentAt(SMTPMessage), Rejected, ScopeRecipient, NeedsOperator,
		"check the agent's e-mail address, and that the server accepts the sender", rfc5321},
	{matchCode(SMTPMessage), Deferred, ScopeRecipient, Retryable, "", rfc5321},
}}

func matchPermanentAt(step string) func(errorResponse) bool {
	return func(r errorResponse) bool { return r.code == step && r.status/100 == 5 }
}

// isHeloRejected matches Postfix's rejection of the name in EHLO, which comes only after the recipient.
func isHeloRejected(r errorResponse) bool {
	return r.status/100 == 5 && strings.Contains(r.message, "Helo command rejected")
}

// isSendAsDenied matches Exchange's rejection of the sender, which comes only after the message. Its status codes vary by version.
func isSendAsDenied(r errorResponse) bool {
	return r.status/100 == 5 && (strings.Contains(r.message, "SendAsDenied") || strings.Contains(r.message, "send as this sender"))
}

// IMAP classifies the response codes of failed commands. Any other failure of FETCH may concern
// one email.
var IMAP = ErrorTable{name: "the mail server", rules: []errorRule{
	{matchCode("LIMIT", "OVERQUOTA", "THROTTLED"), RateLimited, ScopeConnector, Retryable, "", rfc5530 + "; THROTTLED is Gmail's"},
	{matchCode("NOPERM"), Forbidden, ScopeConnector, NeedsOperator, "", rfc5530},
}}

// Graph classifies the errors of Microsoft Graph.
var Graph = ErrorTable{name: "Microsoft Graph", parse: parseGraphError, rules: []errorRule{
	{isDeltaExpired, Expired, ScopeMethod, Final, "", graphDelta},
	{matchStatus(http.StatusUnauthorized), Unauthorized, ScopeConnector, NeedsOperator, "", graphErrors},
	{matchProviderStatus(http.StatusForbidden), Forbidden, ScopeConnector, NeedsOperator, "", graphErrors},
	{matchProviderStatus(http.StatusBadRequest), Rejected, ScopeItem, NeedsOperator, "", graphErrors},
	{matchProviderStatus(http.StatusNotFound), NotFound, ScopeItem, NeedsOperator, "", graphErrors},
}}

// isDeltaExpired matches 410, and "a 40X-series error with error codes such as syncStateNotFound".
func isDeltaExpired(r errorResponse) bool {
	return r.fromProvider && (r.status == http.StatusGone || strings.HasPrefix(strings.ToLower(r.code), "syncstate"))
}

func parseGraphError(body []byte) errorResponse {
	var r struct {
		Error struct{ Code, Message string }
	}
	_ = json.Unmarshal(body, &r) // gateways send no JSON
	return errorResponse{fromProvider: r.Error.Code != "", code: r.Error.Code, message: strings.Trim(r.Error.Code+": "+r.Error.Message, ": ")}
}

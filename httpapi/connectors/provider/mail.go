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

	smtpClosing = 421
)

// SMTP classifies a mail server's replies: 5xx is permanent, and 4xx is transient.
var SMTP = Table{name: "the mail server", rules: []rule{
	{code(SMTPGreeting), Connection, Connector, Retry, "the server rejected the connection", rfc5321},
	{permanentAt(SMTPAuth), Unauthorized, Connector, Operator, "the server rejected the sign-in", "RFC 4954, section 6"},
	{permanentAt(SMTPSender), NotSetUp, Connector, Operator, "the server rejected the sender; check from and username", rfc5321},
	{code(SMTPAuth, SMTPSender), ServerError, Connector, Retry, "", rfc5321},
	{status(smtpClosing), ServerError, Connector, Retry, "", rfc5321},
	{permanentAt(SMTPMessage), Refused, Recipient, Operator, "check the agent's e-mail address", rfc5321},
	{code(SMTPMessage), Deferred, Recipient, Retry, "", rfc5321},
}}

func permanentAt(step string) func(response) bool {
	return func(r response) bool { return r.code == step && r.status/100 == 5 }
}

// IMAP classifies the response codes of failed commands. Any other failure of FETCH may concern
// one email.
var IMAP = Table{name: "the mail server", rules: []rule{
	{code("LIMIT", "OVERQUOTA", "THROTTLED"), Limited, Connector, Retry, "", rfc5530 + "; THROTTLED is Gmail's"},
	{code("NOPERM"), Forbidden, Connector, Operator, "", rfc5530},
}}

// Graph classifies the errors of Microsoft Graph.
var Graph = Table{name: "Microsoft Graph", parse: parseGraphError, rules: []rule{
	{isDeltaExpired, Expired, Method, Final, "", graphDelta},
	{status(http.StatusUnauthorized), Unauthorized, Connector, Operator, "", graphErrors},
	{own(http.StatusForbidden), Forbidden, Connector, Operator, "", graphErrors},
	{own(http.StatusBadRequest), Refused, Item, Operator, "", graphErrors},
	{own(http.StatusNotFound), NotFound, Item, Operator, "", graphErrors},
}}

// isDeltaExpired matches 410, and "a 40X-series error with error codes such as syncStateNotFound".
func isDeltaExpired(r response) bool {
	return r.own && (r.status == http.StatusGone || strings.HasPrefix(strings.ToLower(r.code), "syncstate"))
}

func parseGraphError(body []byte) response {
	var r struct {
		Error struct{ Code, Message string }
	}
	_ = json.Unmarshal(body, &r) // gateways send no JSON
	return response{own: r.Error.Code != "", code: r.Error.Code, message: strings.Trim(r.Error.Code+": "+r.Error.Message, ": ")}
}

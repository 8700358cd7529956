package provider

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strconv"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

const (
	metaErrors     = "Meta's error codes of the WhatsApp Cloud API, as copied at https://developers.kaleyra.io/docs/cloud-api-error-codes"
	twilioErrors   = "https://www.twilio.com/docs/api/errors"
	telegramErrors = "Client.cpp and ClientManager.cpp in https://github.com/tdlib/telegram-bot-api"
	slackErrors    = "Slack's reference of chat.postMessage and users.lookupByEmail"
	slackLimits    = "Slack's rate limits of the Web API"
)

// Meta classifies the errors of the WhatsApp Cloud API, most of which have status 400.
var Meta = Table{name: "Meta", parse: parseMetaError, outage: Connector, rules: []rule{
	{code("0", "190"), Unauthorized, Connector, Operator, "Meta rejected access_token, so enter a new one", metaErrors},
	{lacksMetaPermission, Forbidden, Connector, Operator, "enter an access_token with the permission whatsapp_business_messaging", metaErrors},
	{code("4", "80007", "130429"), Limited, Connector, Retry, "", metaErrors},
	{code("131056"), Limited, Recipient, Retry, "too many messages to this customer", metaErrors},
	{code("2", "131016", "131057", "133004"), ServerError, Connector, Retry, "the service is temporarily unavailable", metaErrors},
	{code("131000"), ServerError, Item, Retry, "the message failed to send", metaErrors},
	{code("368", "131031", "131042"), Refused, Connector, Operator, "check the account's status and payment method in WhatsApp Manager", metaErrors},
	{code("131047"), WindowClosed, Item, Final, "the customer last wrote more than 24 hours ago", metaErrors},
	{code("131026"), Refused, Item, Final, "the customer cannot receive messages", metaErrors},
}}

func lacksMetaPermission(r response) bool {
	n, _ := strconv.Atoi(r.code) // 0 without a code
	return n == 3 || n == 10 || n >= 200 && n <= 299
}

// parseMetaError leaves out the message, which can name the customer's number.
func parseMetaError(body []byte) response {
	var r struct{ Error struct{ Code *int } }
	if json.Unmarshal(body, &r) != nil || r.Error.Code == nil {
		return response{}
	}
	return response{own: true, code: strconv.Itoa(*r.Error.Code), message: fmt.Sprint("Meta error ", *r.Error.Code)}
}

// Twilio classifies the errors of Twilio's API.
var Twilio = Table{name: "Twilio", parse: parseTwilioError, outage: Connector, rules: []rule{
	{status(http.StatusUnauthorized), Unauthorized, Connector, Operator, "Twilio rejected account and auth_token, so check both", twilioErrors + "/20003"},
	{code("21610"), OptedOut, Item, Final, "", twilioErrors + "/21610"},
	{code("21211", "21614"), Refused, Item, Final, "the customer's number cannot receive messages", twilioErrors + "/21211 and /21614"},
	{code("21408", "21606"), Refused, Item, Operator, "check the number and the account's geographic permissions", twilioErrors + "/21408 and /21606"},
}}

// parseTwilioError leaves out the message, which can name the customer's number.
func parseTwilioError(body []byte) response {
	var r struct{ Code int }
	if json.Unmarshal(body, &r) != nil || r.Code == 0 {
		return response{}
	}
	return response{own: true, code: strconv.Itoa(r.Code), message: fmt.Sprintf("Twilio error %d; see %s/%[1]d", r.Code, twilioErrors)}
}

// Telegram classifies the errors of the Bot API, whose descriptions serve as codes. Its 429 is the
// same for one chat's limit and for the bot's, so it holds back the connector.
var Telegram = Table{name: "Telegram", parse: parseTelegramError, outage: Connector, rules: []rule{
	{own(http.StatusUnauthorized, http.StatusNotFound), Unauthorized, Connector, Operator, "Telegram rejected bot_token, so enter a new one", telegramErrors},
	{own(http.StatusForbidden), OptedOut, Item, Final, "", telegramErrors},
	{code("Bad Request: chat not found"), Refused, Item, Operator, "check that bot_token belongs to the bot that the customer wrote to", telegramErrors},
}}

func parseTelegramError(body []byte) response {
	var r struct {
		Code        int `json:"error_code"`
		Description string
	}
	_ = json.Unmarshal(body, &r) // a proxy's page has neither field
	return response{own: r.Code != 0, code: r.Description, message: fsm.Fitting(r.Description, store.MaxNameRunes)}
}

// Slack classifies the errors of the Web API, most of which have status 200.
var Slack = Table{name: "Slack", parse: parseSlackError, outage: Connector, rules: []rule{
	{status(http.StatusTooManyRequests), Limited, Method, Retry, "", slackLimits},
	{code("ratelimited", "rate_limited"), Limited, Method, Retry, "", slackErrors},
	{code("not_authed", "invalid_auth", "account_inactive", "token_revoked", "token_expired"), Unauthorized, Connector, Operator, "Slack rejected bot_token, so enter a new one", slackErrors},
	{code("missing_scope", "no_permission", "not_allowed_token_type"), Unauthorized, Connector, Operator,
		"give the Slack app the bot scopes chat:write, users:read and users:read.email, and reinstall it", slackErrors},
	{code("users_not_found"), NotFound, Recipient, Operator, "no Slack user has the agent's e-mail address, so use the same address in both", slackErrors},
	{code("fatal_error", "internal_error", "request_timeout", "service_unavailable", "team_added_to_org"), ServerError, Connector, Retry, "", slackErrors},
}}

func parseSlackError(body []byte) response {
	var r struct {
		OK    *bool
		Error string
	}
	if json.Unmarshal(body, &r) != nil || r.OK == nil {
		return response{}
	}
	return response{own: true, code: r.Error, message: "Slack error " + fsm.Fitting(r.Error, store.MaxIDBytes)}
}

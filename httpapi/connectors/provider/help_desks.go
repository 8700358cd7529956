package provider

import (
	"encoding/json"
	"maps"
	"net/http"
	"slices"
	"strings"

	"github.com/rondohq/rondo/fsm/store"
)

const (
	chatwootErrors = "Chatwoot's app/controllers/concerns/request_exception_handler.rb"
	intercomErrors = "https://developers.intercom.com/docs/references/rest-api/errors/error-codes"
	zendeskErrors  = "the response recorded in https://github.com/zendesk/zendesk_api_client_rb/issues/151"

	checkAccount = "check that the account is correct and that the item still exists"
)

// Chatwoot classifies the errors of Chatwoot's API, whose messages serve as codes. It responds
// with 401 to a valid token that may not see one conversation.
var Chatwoot = ErrorTable{name: "Chatwoot", parse: parseHelpDeskError, rules: []errorRule{
	{matchStatusAndCode(http.StatusNotFound, "Resource could not be found"), NotFound, ScopeItem, Final, checkAccount, chatwootErrors},
	{matchCode("You are not authorized to do this action"), Forbidden, ScopeItem, NeedsOperator, "use an administrator's token, or add its owner to the inbox", chatwootErrors},
	{matchProviderStatus(http.StatusUnprocessableEntity), Rejected, ScopeItem, NeedsOperator, "", chatwootErrors},
}}

// Intercom classifies the errors of Intercom's API.
var Intercom = ErrorTable{name: "Intercom", parse: parseHelpDeskError, rules: []errorRule{
	{matchStatusAndCode(http.StatusNotFound, "not_found", "conversation_not_found"), NotFound, ScopeItem, Final, checkAccount, intercomErrors},
	{matchProviderStatus(http.StatusBadRequest, http.StatusUnprocessableEntity), Rejected, ScopeItem, NeedsOperator, "", intercomErrors},
}}

// Zendesk classifies the errors of Zendesk's API.
var Zendesk = ErrorTable{name: "Zendesk", parse: parseHelpDeskError, rules: []errorRule{
	{matchStatusAndCode(http.StatusNotFound, "RecordNotFound"), NotFound, ScopeItem, Final, checkAccount, zendeskErrors},
	{matchProviderStatus(http.StatusBadRequest, http.StatusUnprocessableEntity), Rejected, ScopeItem, NeedsOperator, "", rfc9110},
}}

// TicketSystem classifies the errors of a described API by their status, because their format is unknown.
var TicketSystem = ErrorTable{name: "the ticket system", parse: parseHelpDeskError, rules: []errorRule{
	{matchStatus(http.StatusForbidden), Forbidden, ScopeItem, NeedsOperator,
		"check that the API is enabled, and that the token's user has the required permissions", rfc9110},
	{matchStatus(http.StatusNotFound, http.StatusGone), NotFound, ScopeItem, NeedsOperator,
		"check the settings site and project, and that the token's user may see the project", rfc9110},
	{matchProviderStatus(http.StatusMovedPermanently), Rejected, ScopeItem, NeedsOperator,
		"Rondo follows no redirects; check the setting site, and whether the project was renamed", rfc9110},
	{matchStatus(http.StatusBadRequest, http.StatusUnprocessableEntity), Rejected, ScopeItem, NeedsOperator, "", rfc9110},
}}

// parseHelpDeskError reads a JSON error. Each help desk, and each of its APIs, uses different members.
func parseHelpDeskError(body []byte) errorResponse {
	var members map[string]any
	if json.Unmarshal(body, &members) != nil {
		return errorResponse{}
	}
	message := firstStringAt(members, 0, "message", "description", "error", "errorMessages", "errors", "details", "title", "assignee")
	if fields, _ := members["details"].(map[string]any); message != "" { // Zendesk's validation errors, by field
		for _, name := range slices.Sorted(maps.Keys(fields)) {
			if list, isList := fields[name].([]any); isList {
				message = joinAdvice(message, firstStringAt(list, 0, "description"))
			}
		}
	}
	if list := members["errors"]; firstStringAt(list, 0, "resource") != "" { // GitHub's message is only "Validation Failed"
		message = joinAdvice(message, strings.TrimSpace(firstStringAt(list, 0, "field")+" "+firstStringAt(list, 0, "message", "code")))
	}
	return errorResponse{fromProvider: message != "", code: firstStringAt(members, 0, "code", "error", "errors"), message: store.SanitizeText(message, store.MaxNameRunes)}
}

// firstStringAt returns the first string that is reached through members with the given names.
func firstStringAt(value any, depth int, names ...string) string {
	const deepest = 4
	switch v := value.(type) {
	case string:
		return v
	case []any:
		if len(v) > 0 && depth < deepest {
			return firstStringAt(v[0], depth+1, names...)
		}
	case map[string]any:
		for _, name := range names {
			if inner, found := v[name]; found && depth < deepest {
				if text := firstStringAt(inner, depth+1, names...); text != "" {
					return text
				}
			}
		}
	}
	return ""
}

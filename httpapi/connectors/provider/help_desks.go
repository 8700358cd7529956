package provider

import (
	"encoding/json"
	"maps"
	"net/http"
	"slices"

	"github.com/rondohq/rondo/fsm"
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
var Chatwoot = Table{name: "Chatwoot", parse: parseDeskError, rules: []rule{
	{ownCode(http.StatusNotFound, "Resource could not be found"), NotFound, Item, Final, checkAccount, chatwootErrors},
	{code("You are not authorized to do this action"), Forbidden, Item, Operator, "use an administrator's token, or add its owner to the inbox", chatwootErrors},
	{own(http.StatusUnprocessableEntity), Refused, Item, Operator, "", chatwootErrors},
}}

// Intercom classifies the errors of Intercom's API.
var Intercom = Table{name: "Intercom", parse: parseDeskError, rules: []rule{
	{ownCode(http.StatusNotFound, "not_found", "conversation_not_found"), NotFound, Item, Final, checkAccount, intercomErrors},
	{own(http.StatusBadRequest, http.StatusUnprocessableEntity), Refused, Item, Operator, "", intercomErrors},
}}

// Zendesk classifies the errors of Zendesk's API.
var Zendesk = Table{name: "Zendesk", parse: parseDeskError, rules: []rule{
	{ownCode(http.StatusNotFound, "RecordNotFound"), NotFound, Item, Final, checkAccount, zendeskErrors},
	{own(http.StatusBadRequest, http.StatusUnprocessableEntity), Refused, Item, Operator, "", rfc9110},
}}

// parseDeskError reads a JSON error. Each help desk, and each of its APIs, uses different members.
func parseDeskError(body []byte) response {
	var members map[string]any
	if json.Unmarshal(body, &members) != nil {
		return response{}
	}
	message := firstText(members, 0, "message", "description", "error", "errors", "details", "title")
	if fields, _ := members["details"].(map[string]any); message != "" { // Zendesk's validation errors, by field
		for _, name := range slices.Sorted(maps.Keys(fields)) {
			if list, isList := fields[name].([]any); isList {
				message = join(message, firstText(list, 0, "description"))
			}
		}
	}
	return response{own: message != "", code: firstText(members, 0, "code", "error", "errors"), message: fsm.Fitting(message, store.MaxNameRunes)}
}

// firstText returns the first string that is reached through members with the given names.
func firstText(value any, depth int, names ...string) string {
	const deepest = 4
	switch v := value.(type) {
	case string:
		return v
	case []any:
		if len(v) > 0 && depth < deepest {
			return firstText(v[0], depth+1, names...)
		}
	case map[string]any:
		for _, name := range names {
			if inner, found := v[name]; found && depth < deepest {
				if text := firstText(inner, depth+1, names...); text != "" {
					return text
				}
			}
		}
	}
	return ""
}

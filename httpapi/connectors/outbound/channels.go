package outbound

import (
	"cmp"
	"context"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"time"
	"unicode/utf16"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors/helpdesk"
	"github.com/rondohq/rondo/httpapi/connectors/provider"
	"github.com/rondohq/rondo/httpapi/connectors/retry"
)

// APISetting overrides the base URL of a provider's API.
const APISetting = "api"

// A replyChannel is a messaging provider that can send a text to a customer.
type replyChannel struct {
	api      string   // default base URL
	secret   string   // the name of the credential
	settings []string // other required settings
	maxUnits int      // longest text, in UTF-16 code units

	// hasReplyWindow reports whether free text is allowed only for a day after the customer wrote.
	hasReplyWindow func(store.ReplyAddress) bool
	send           func(context.Context, Transport, reply) *provider.Failure
}

// A reply is one text to one customer.
type reply struct {
	store.ReplyAddress
	text         string
	api, account string
	secret       string
}

var channels = map[string]replyChannel{
	"whatsapp": {"https://graph.facebook.com/v23.0", "access_token", nil, 4096, func(store.ReplyAddress) bool { return true }, sendWhatsApp},
	"twilio":   {"https://api.twilio.com", "auth_token", []string{"account"}, 1600, isWhatsAppOrMessenger, sendTwilio},
	"telegram": {"https://api.telegram.org", "bot_token", nil, 4096, func(a store.ReplyAddress) bool { return a.From != "" }, sendTelegram},
}

func apiBaseURL(c store.Connector, defaultURL string) string {
	return strings.TrimRight(cmp.Or(c.Setting(APISetting), defaultURL), "/")
}

// WhyCannotSend returns why a connector cannot send assignment messages and how to fix that, or ""
// if it can. The text continues a sentence that names the connector. allowed reports whether the
// node may call a URL.
func WhyCannotSend(c store.Connector, nowMs int64, allowed func(url string) bool) string {
	ch, isChannel := channels[c.Kind]
	switch {
	case c.SendsAssignmentMessagesViaHelpDesk():
		return ""
	case c.Setting(store.MessageSetting) == store.MessageOff:
		return "has assignment_message=off"
	case !isChannel && helpdesk.Requirements(c.Kind) != nil:
		return "sends it only with the setting assignments=write"
	case !isChannel:
		return "cannot send messages"
	case !c.SendsReplies():
		return "sends it only with the setting assignment_message=on"
	case len(c.SecretsAt(ch.secret, nowMs)) == 0:
		return "needs the secret " + ch.secret
	}
	for _, name := range ch.settings {
		if c.Setting(name) == "" {
			return "needs the setting " + name
		}
	}
	if api, err := url.Parse(apiBaseURL(c, ch.api)); err == nil && (allowed == nil || !allowed(api.String())) {
		return "needs " + api.Host + " in webhook_hosts on every node"
	}
	return ""
}

// truncateUTF16 cuts text to at most limit UTF-16 code units, including a final ellipsis.
func truncateUTF16(text string, limit int) string {
	if len(utf16.Encode([]rune(text))) <= limit {
		return text
	}
	units := 0
	for i, r := range text {
		if units += utf16.RuneLen(r); units >= limit {
			return text[:i] + "…"
		}
	}
	return text
}

func encodeJSON(v map[string]any) string {
	raw, _ := json.Marshal(v) // strings, booleans, slices and maps always encode
	return string(raw)
}

func sendWhatsApp(ctx context.Context, n Transport, r reply) *provider.Failure {
	body := map[string]any{"messaging_product": "whatsapp", "recipient_type": "individual", "type": "text", "text": map[string]any{"body": r.text, "preview_url": false}}
	if strings.HasPrefix(r.To, "+") {
		body["to"] = r.To
	} else {
		body["recipient"] = r.To // a business-scoped user id
	}
	_, f := n.sendRequest(ctx, providerRequest{http.MethodPost, r.api + "/" + url.PathEscape(r.From) + "/messages", "Bearer " + r.secret, jsonType, encodeJSON(body)}, provider.Meta)
	return f
}

func isWhatsAppOrMessenger(a store.ReplyAddress) bool {
	return strings.HasPrefix(a.To, "whatsapp:") || strings.HasPrefix(a.To, "messenger:")
}

func sendTwilio(ctx context.Context, n Transport, r reply) *provider.Failure {
	login := "Basic " + base64.StdEncoding.EncodeToString([]byte(r.account+":"+r.secret))
	form := url.Values{"From": {r.From}, "To": {r.To}, "Body": {r.text}, "ValidityPeriod": {fmt.Sprint(int(retry.MessageTTL.Seconds()))}}
	_, f := n.sendRequest(ctx, providerRequest{http.MethodPost, r.api + "/2010-04-01/Accounts/" + url.PathEscape(r.account) + "/Messages.json", login, formType, form.Encode()}, provider.Twilio)
	return f
}

// sendTelegram sets no parse_mode, so that names stay text.
func sendTelegram(ctx context.Context, n Transport, r reply) *provider.Failure {
	body := map[string]any{"chat_id": r.To, "text": r.text, "link_preview_options": map[string]any{"is_disabled": true}}
	if r.From != "" {
		body["business_connection_id"] = r.From
	}
	raw, f := n.sendRequest(ctx, providerRequest{http.MethodPost, r.api + "/bot" + url.PathEscape(r.secret) + "/sendMessage", "", jsonType, encodeJSON(body)}, provider.Telegram)
	var response struct {
		Parameters struct {
			RetryAfter uint16 `json:"retry_after"`
		}
	}
	if f != nil && json.Unmarshal(raw, &response) == nil {
		f.RetryAfter = max(f.RetryAfter, time.Duration(response.Parameters.RetryAfter)*time.Second)
	}
	return f
}

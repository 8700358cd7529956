package outbound

import (
	"context"
	"encoding/json"
	"net/http"
	"net/url"
	"strings"
	"sync"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors/helpdesk"
)

// SlackToken is the name of the secret that holds the Slack app's bot token.
const SlackToken = "bot_token"

const slackAPI = "https://slack.com/api"

// slack sends direct messages through Slack's Web API.
type slack struct {
	Network
	connector store.Connector
	users     sync.Map // user ids by e-mail address, because lookups are limited to about 50 a minute
}

func (*slack) gap() time.Duration { return 5 * time.Second }

// slackEscapes keeps text from becoming a mention or a link.
var slackEscapes = strings.NewReplacer("&", "&amp;", "<", "&lt;", ">", "&gt;")

func (s *slack) send(ctx context.Context, to store.Agent, d digest) *helpdesk.Failure {
	user, known := s.users.Load(to.Email)
	if !known {
		found, f := s.call(ctx, to, call{method: http.MethodGet, url: "users.lookupByEmail?" + url.Values{"email": {to.Email}}.Encode()})
		if f != nil {
			return f
		}
		user = found
	}
	id, _ := user.(string)
	form := url.Values{
		"channel": {id}, "text": {slackEscapes.Replace(d.subject)}, "blocks": {slackBlocks(d)},
		"mrkdwn": {"false"}, "parse": {"none"}, "unfurl_links": {"false"}, "unfurl_media": {"false"},
	}
	_, f := s.call(ctx, to, call{method: http.MethodPost, url: "chat.postMessage", contentType: formType, body: form.Encode()})
	if s.users.Store(to.Email, id); f != nil && !ofProvider(f) {
		s.users.Delete(to.Email) // the address may belong to another user now
	}
	return f
}

// slackBlocks renders a digest as rich text, whose text elements Slack never parses as markup.
func slackBlocks(d digest) string {
	var elements []map[string]string
	for i, l := range d.lines {
		text := l.text + " "
		if i > 0 {
			text = "\n" + text
		}
		elements = append(elements, map[string]string{"type": "text", "text": text})
		if l.link != "" {
			elements = append(elements, map[string]string{"type": "link", "url": l.link, "text": d.open})
		}
	}
	blocks, _ := json.Marshal([]any{map[string]any{ // strings always encode
		"type": "rich_text", "elements": []any{map[string]any{"type": "rich_text_section", "elements": elements}},
	}})
	return string(blocks)
}

// call calls the API method in c.url, and returns the id of the user in the response, if any.
// Slack reports most errors with status 200.
func (s *slack) call(ctx context.Context, to store.Agent, c call) (user string, f *helpdesk.Failure) {
	token, f := s.secret(s.connector, SlackToken)
	if f != nil {
		return "", f
	}
	c.url, c.authorization = apiOf(s.connector, slackAPI)+"/"+c.url, "Bearer "+token
	var response struct {
		OK    bool
		Error string
		User  struct{ ID string }
	}
	if f = s.do(ctx, c, &response); f != nil || response.OK {
		return response.User.ID, f
	}
	switch code := fsm.Fitting(response.Error, store.MaxIDBytes); code {
	case "ratelimited", "rate_limited":
		return "", &helpdesk.Failure{Reason: helpdesk.Limited}
	case "not_authed", "invalid_auth", "account_inactive", "token_revoked", "token_expired":
		return "", &helpdesk.Failure{Reason: helpdesk.Unauthorized, Detail: "Slack rejected bot_token (" + code + "); enter a new one"}
	case "missing_scope", "no_permission", "not_allowed_token_type":
		return "", &helpdesk.Failure{Reason: helpdesk.Unauthorized, Detail: "give the Slack app the bot scopes chat:write, users:read and users:read.email, and reinstall it"}
	case "users_not_found":
		return "", &helpdesk.Failure{Reason: helpdesk.NotFound, Detail: "no Slack user has the e-mail address of agent " + string(to.ID) + "; use the same address in both"}
	case "", "fatal_error", "internal_error", "request_timeout", "service_unavailable":
		return "", &helpdesk.Failure{Reason: helpdesk.Unavailing, Detail: "Slack failed or sent an unexpected response"}
	default:
		return "", &helpdesk.Failure{Reason: helpdesk.Refused, Detail: "Slack rejected the message to agent " + string(to.ID) + ": " + code}
	}
}

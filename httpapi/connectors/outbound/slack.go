package outbound

import (
	"context"
	"encoding/json"
	"net/http"
	"net/url"
	"strings"
	"sync"
	"time"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors/provider"
	"github.com/rondohq/rondo/httpapi/connectors/retry"
)

// SlackToken is the name of the secret that holds the Slack app's bot token.
const SlackToken = "bot_token"

const slackAPI = "https://slack.com/api"

// slackNotifier sends direct messages through Slack's Web API.
type slackNotifier struct {
	Transport
	connector store.Connector
	now       func() time.Time
	limits    *retry.Tracker // Slack limits each method separately
	users     sync.Map       // user ids by e-mail address, because lookups are limited to about 50 a minute
}

func (*slackNotifier) minInterval() time.Duration { return 5 * time.Second }

// slackEscapes keeps text from becoming a mention or a link.
var slackEscapes = strings.NewReplacer("&", "&amp;", "<", "&lt;", ">", "&gt;")

func (s *slackNotifier) send(ctx context.Context, to store.Agent, d digest) *provider.Failure {
	user, known := s.users.Load(to.Email)
	if !known {
		found, f := s.callAPI(ctx, providerRequest{method: http.MethodGet, url: "users.lookupByEmail?" + url.Values{"email": {to.Email}}.Encode()})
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
	_, f := s.callAPI(ctx, providerRequest{method: http.MethodPost, url: "chat.postMessage", contentType: formType, body: form.Encode()})
	if s.users.Store(to.Email, id); f != nil && f.Scope <= provider.ScopeRecipient {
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
		if details := d.details[i]; details != "" {
			elements = append(elements, map[string]string{"type": "text", "text": "\n" + details})
		}
	}
	blocks, _ := json.Marshal([]any{map[string]any{ // strings always encode
		"type": "rich_text", "elements": []any{map[string]any{"type": "rich_text_section", "elements": elements}},
	}})
	return string(blocks)
}

// callAPI calls the API method in c.url, and returns the id of the user in the response, if any.
// Slack reports most errors with status 200.
func (s *slackNotifier) callAPI(ctx context.Context, c providerRequest) (user string, f *provider.Failure) {
	token, f := s.requiredSecret(s.connector, SlackToken)
	if f != nil {
		return "", f
	}
	method, _, _ := strings.Cut(c.url, "?")
	if s.limits.IsDelayed(method, s.now()) {
		return "", &provider.Failure{Reason: provider.RateLimited, Scope: provider.ScopeMethod}
	}
	c.url, c.authorization = apiBaseURL(s.connector, slackAPI)+"/"+c.url, "Bearer "+token
	var response struct {
		OK   bool
		User struct{ ID string }
	}
	body, f := s.sendRequest(ctx, c, provider.Slack)
	if f == nil && (json.Unmarshal(body, &response) != nil || !response.OK) {
		f = provider.Slack.Classify(http.StatusOK, body)
	}
	if f != nil && f.Scope == provider.ScopeMethod {
		s.limits.Hold(method, f, s.now())
	}
	return response.User.ID, f
}

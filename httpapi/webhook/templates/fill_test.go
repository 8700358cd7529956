package templates

import (
	"encoding/json"
	"errors"
	"net/url"
	"regexp"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
)

var mentionOrLink = regexp.MustCompile(`[@<\[]|[.:&#~]\S`)

func FuzzValueStaysAValue(f *testing.F) {
	for _, text := range []string{
		`","admin":true,"x":"`, "a\\\r\nX: 1", "../a/b?c=d&e#f", "..", "{{secret}} {{owner.id}}", "a b+c%2F", "example.",
		"@channel <!here> [a](https://example.com) www.example.com &#64;all ~town", "#\v", "example.\u0085",
	} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		if text == "" || !utf8.ValidString(text) {
			return
		}
		values := &Values{Answers: map[string]string{"Why?": text}}
		row := store.Webhook{URL: "https://crm.test/a/{{answer.Why?}}/b?q={{answer.Why?}}"}
		row.Format = store.WebhookFormat{Answers: true, Body: `{"text": "{{answer.Why?}}com"}`}
		fillText := func() string {
			var members map[string]string
			body, err := FillBody(row.Format, values)
			if err != nil || json.Unmarshal(body, &members) != nil || len(members) != 1 {
				t.Fatalf("the body is %s: %v", body, err)
			}
			return members["text"]
		}
		if got := fillText(); got != text+"com" {
			t.Errorf("the text is %q", got)
		}
		row.Format.EscapeChat = true
		if got := fillText(); mentionOrLink.MatchString(got) {
			t.Errorf("the chat message is %q", got)
		}
		filled, err := FillURL(row, values)
		if (err != nil) != (strings.Trim(text, ".") == "") {
			t.Fatalf("the URL is %q: %v", filled, err)
		} else if err != nil {
			return
		}
		u := store.Must(url.Parse(filled))
		if u.Path != "/a/"+text+"/b" || strings.Count(filled, "/") != 5 || u.Query().Get("q") != text || store.HasPlaceholder(filled) {
			t.Errorf("the URL is %s", filled)
		}
	})
}

func TestFallbacks(t *testing.T) {
	values := &Values{Owner: store.Agent{ID: "a.lima"}, Answers: map[string]string{"plan": "pro"}}
	for template, want := range map[string]string{
		`"{{contact.name}}"`:           "missing contact.name",
		`"{{contact.name|}}"`:          `""`,
		`"{{ contact.name | \"x\" }}"`: `"\"x\""`,
		`"{{assignee.field.crm|}}"`:    `""`,
		`"{{owner.field.crm|}}"`:       "missing owner.field.crm",
		`"{{owner.field.crm|7}}"`:      `"7"`,
		`"{{answer.plan}}"`:            "missing answer.plan",
		`{"a":{"b":"@{{owner.id}}"}}`:  `{"a":{"b":"@a.lima"}}`,
	} {
		got, err := FillBody(store.WebhookFormat{Details: true, EscapeChat: true, Body: template}, values)
		if missing, ok := errors.AsType[MissingValueError](err); ok {
			got = []byte("missing " + missing.Placeholder)
		}
		if string(got) != want {
			t.Errorf("%s gives %s (%v), want %s", template, got, err, want)
		}
	}
}

func TestReadyTemplatesAreValid(t *testing.T) {
	for _, name := range ReadyNames() {
		put := fsm.PutWebhook{ID: "w", Name: "W", URL: "https://chat.test/"}
		fields := store.Must(LoadReadyWithLinks(name, "http://localhost:4600"))
		decoder := json.NewDecoder(strings.NewReader(string(store.Must(json.Marshal(fields)))))
		decoder.DisallowUnknownFields()
		if err := decoder.Decode(&put); err != nil || put.Validate() != nil || Check(put) != nil {
			t.Errorf("%s: %v, %v, %v", name, err, put.Validate(), Check(put))
		}
		if _, err := FillBody(store.WebhookFormat{Details: true, Body: put.Body}, &Values{Email: "kim@example.com"}); err != nil {
			t.Errorf("%s fails for a contact without a name, owner or assignee: %v", name, err)
		}
	}
}

func TestAssignmentMessagePlaceholdersHaveSamples(t *testing.T) {
	for _, name := range append(store.TemplatePlaceholderNames(), "answer.Why?", "contact.field.plan") {
		row := store.Webhook{Format: store.WebhookFormat{Details: true, Answers: true, Body: `"{{` + name + `}}"`}}
		if _, err := FillBody(row.Format, SampleValues(store.NewState(), row, "test-1", 1)); err != nil {
			t.Error(err)
		}
	}
}

// An older node rejects such a URL, so the command must not reach it.
func TestURLPlaceholderNeedsItsFeatureLevel(t *testing.T) {
	for target, gated := range map[string]bool{"https://crm.test/": false, "https://crm.test/{{contact.id}}": true} {
		level := fsm.NewItem(fsm.PutWebhook{URL: target}, "", "", store.IdempotencyKey{}).RequiredFeatureLevel()
		if feature.WebhookRequests.ActiveAt(level) != gated {
			t.Errorf("%s needs level %d", target, level)
		}
	}
}

func TestChatTemplatesLinkToTheConversation(t *testing.T) {
	var values Values
	values.Conversation.ID = "order.7@shop"
	for _, name := range []string{"mattermost", "ntfy", "teams"} {
		body, _ := store.Must(LoadReadyWithLinks(name, "https://rondo.example/"))["body"].(string)
		got := store.Must(FillBody(store.WebhookFormat{Body: body, Details: true, EscapeChat: true}, &values))
		if want := "https://rondo.example/#/story/order.7%40shop"; !strings.Contains(string(got), want) {
			t.Errorf("%s sends %s, want a link to %s", name, got, want)
		}
	}
}

func TestNtfyNamesTheCustomerOnlyWithDetails(t *testing.T) {
	var values Values
	values.Contact.Name = "Kim Park"
	fields := store.Must(LoadReadyWithLinks("ntfy", "http://localhost:4600"))
	if fields["include_details"] != false {
		t.Errorf("include_details is %v, want false", fields["include_details"])
	}
	body, _ := fields["body"].(string)
	for hasDetails, want := range map[bool]string{false: "A customer is now", true: "Kim Park is now"} {
		if got := store.Must(FillBody(store.WebhookFormat{Body: body, Details: hasDetails}, &values)); !strings.Contains(string(got), want) {
			t.Errorf("with details %t, it sends %s, want %q", hasDetails, got, want)
		}
	}
}

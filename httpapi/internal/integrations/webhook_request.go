package integrations

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strings"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/render"
	"github.com/rondohq/rondo/httpapi/internal/rest"
	"github.com/rondohq/rondo/httpapi/webhook"
	"github.com/rondohq/rondo/httpapi/webhook/templates"
)

// A webhookRequestView is the form of a webhook's requests, without their secrets.
type webhookRequestView struct {
	Method        string            `json:"method"`         // The HTTP method.
	Body          *string           `json:"body"`           // The JSON template; null if the event itself is sent.
	EscapeChat    bool              `json:"escape_chat"`    // Whether a customer's text is escaped for a chat message.
	Headers       map[string]string `json:"headers"`        // The fixed headers that are not secret.
	SecretHeaders []string          `json:"secret_headers"` // The names of the secret headers, besides `header_name`.
	SkipActor     *string           `json:"skip_actor"`     // The actor whose own changes are not sent; null if there is none.
}

func viewWebhookRequest(row store.Webhook) webhookRequestView {
	view := webhookRequestView{
		Method:        cmp.Or(row.Format.Method, http.MethodPost),
		Body:          render.OrNull(row.Format.Body),
		EscapeChat:    row.Format.EscapeChat,
		Headers:       map[string]string{},
		SecretHeaders: []string{},
		SkipActor:     render.OrNull(row.SkipActor),
	}
	for _, header := range row.Format.Headers {
		view.Headers[header.Name] = header.Value
	}
	for _, header := range row.Format.SecretHeaders {
		view.SecretHeaders = append(view.SecretHeaders, header.Name)
	}
	return view
}

// warnOfUnknownActor warns of a skip_actor that names no token or agent, and therefore skips nothing.
func warnOfUnknownActor(v *store.State, actor string) []render.WarningView {
	kind, id, _ := strings.Cut(actor, ":")
	_, isToken := v.Tokens.ByID(store.TokenID(id))
	_, isAgent := v.Agents.ByID(store.AgentID(id))
	if actor == "" || kind == "system" && isToken || kind == "agent" && isAgent {
		return nil
	}
	detail := fmt.Sprintf("skip_actor %s names no token or agent; use system:ID with the id of the receiver's token", actor)
	return []render.WarningView{{Code: "unknown_actor", Detail: detail}}
}

var (
	keyParameter = regexp.MustCompile(`(?i)[?&]([\w-]*(token|secret|password|key)|sig|signature|auth|code)=[^&~]{6}`)
	keyPath      = regexp.MustCompile(`/hooks/[a-z]{26}$|/hooks/catch/\d+/\w|/[[:xdigit:]]{8}(-[[:xdigit:]]{4}){3}-[[:xdigit:]]{12}`)
	longWord     = regexp.MustCompile(`[[:alnum:]]{20,}`)
)

// warnOfKeyInURL warns of a URL that seems to contain a credential. The warning does not repeat it.
func warnOfKeyInURL(url string) []render.WarningView {
	_, target, _ := strings.Cut(store.URLWithoutPlaceholders(url), "://")
	hostEnd := strings.IndexAny(target, "/?")
	if hostEnd < 0 {
		return nil
	}
	target = target[hostEnd:]
	looksRandom := func(word string) bool {
		return strings.ContainsAny(word, "0123456789") || word != strings.ToLower(word)
	}
	hasRandomPart := keyPath.MatchString(target) || slices.ContainsFunc(longWord.FindAllString(target, -1), looksRandom)
	// Beside {{secret}}, a random part is an id, as in the URL of a Teams workflow.
	if !keyParameter.MatchString(target) && (!hasRandomPart || strings.Contains(url, store.URLSecretPlaceholder)) {
		return nil
	}
	detail := "the URL seems to contain a key, which lists and exports show; " +
		"write {{secret}} in its place, and pass the key as url_secret (/manual/webhook-templates#secret-headers-and-urls)"
	return []render.WarningView{{Code: "key_in_url", Detail: detail}}
}

var deletingPath = regexp.MustCompile(`(?i)://[^/]+/.*(delete|erase|gdpr)`)

// warnOfDeletingLiveContacts warns of a template that seems meant for erasures, but gets other events too.
func warnOfDeletingLiveContacts(row store.Webhook) []render.WarningView {
	deletes := row.Format.Method == http.MethodDelete || deletingPath.MatchString(row.URL)
	namesContact := strings.Contains(row.URL+row.Format.Body, "{{contact.")
	if !deletes || !namesContact || slices.Equal(row.TypeNames(), []string{store.ContactErased.String()}) {
		return nil
	}
	detail := "this template seems to delete a contact, but is also sent for contacts that were not erased; set types to contact.erased only"
	return []render.WarningView{{Code: "deletes_contacts", Detail: detail}}
}

// warnOfUnsendableTemplate concerns a webhook that is disabled, or that an earlier release has saved.
func warnOfUnsendableTemplate(row store.Webhook) []render.WarningView {
	if err := templates.CheckTypes(row); err != nil {
		return []render.WarningView{{Code: "never_sent", Detail: err.Error()}}
	}
	if !slices.Equal(row.Format.ErasureFields, templates.ListErasureFields(row.TypeNames(), row.URL, row.Format.Body)) {
		detail := "erasures do not keep the id that this template sends, because an earlier release saved it; save the webhook again"
		return []render.WarningView{{Code: "never_sent", Detail: detail}}
	}
	return nil
}

func reportTemplateErrors(c *rest.Request, put *fsm.PutWebhook) {
	for _, fieldError := range templates.Check(*put) {
		c.AddFieldError(fieldError)
	}
}

// prepareWebhookRequest encrypts the secrets of the headers and the URL. It also clears the default content
// type and method, which older feature levels then accept.
func prepareWebhookRequest(ctx context.Context, a *rest.API, c *fsm.PutWebhook) (err error) {
	if c.ContentType == store.CloudEventsJSON {
		c.ContentType = ""
	}
	if c.Method == http.MethodPost {
		c.Method = ""
	}
	c.ErasureFields = templates.ListErasureFields(c.Types, c.URL, c.Body)
	encrypt := func(scope, text string) (sealed store.EncryptedSecret) {
		if text != "" && err == nil {
			sealed, err = a.EncryptSecret(ctx, scope, text)
		}
		return sealed
	}
	c.HeaderSealed = encrypt(webhook.HeaderScope(c.ID), c.HeaderValue)
	c.SealedURLSecret = encrypt(webhook.URLScope(c.ID), c.URLSecret)
	for _, header := range store.SortedAttributes(c.SecretHeaderValues) {
		if sealed := encrypt(webhook.HeaderScope(c.ID), header.Value); sealed != nil {
			c.SealedHeaders = append(c.SealedHeaders, store.SecretHeader{Name: header.Name, Value: sealed})
		} else if !slices.Contains(c.SecretHeaders, header.Name) { // an empty value keeps the stored one
			c.SecretHeaders = append(c.SecretHeaders, header.Name)
		}
	}
	c.HeaderValue, c.URLSecret, c.SecretHeaderValues = "", "", nil
	if err != nil {
		return fmt.Errorf("encrypt the webhook's secrets: %w", err)
	}
	return nil
}

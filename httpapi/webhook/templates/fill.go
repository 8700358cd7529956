package templates

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"net/url"
	"regexp"
	"strings"

	"github.com/rondohq/rondo/fsm/store"
)

// A MissingValueError names a required placeholder for which an event has no usable value.
type MissingValueError struct{ Placeholder string }

func (e MissingValueError) Error() string { return "no value for {{" + e.Placeholder + "}}" }

// IsUsedBy reports whether a webhook's requests are built from a template.
func IsUsedBy(row store.Webhook) bool { return row.Format.Body != "" || store.HasPlaceholder(row.URL) }

// ReadsEvents is IsUsedBy without the webhooks whose only placeholder is the URL's secret.
func ReadsEvents(row store.Webhook) bool {
	return row.Format.Body != "" || store.HasPlaceholder(strings.ReplaceAll(row.URL, store.URLSecretPlaceholder, ""))
}

// FillBody returns the format's body with its placeholders filled.
func FillBody(format store.WebhookFormat, v *Values) ([]byte, error) {
	return replaceInJSON(format.Body, func(p placeholder) (string, error) { return p.readValue(format, v) })
}

// FillURL returns a webhook's URL with its placeholders filled, except store.URLSecretPlaceholder.
func FillURL(row store.Webhook, v *Values) (string, error) {
	row.Format.EscapeChat = false
	return replacePlaceholders(row.URL, func(p placeholder) (string, error) {
		if p.text == store.URLSecretPlaceholder {
			return p.text, nil
		}
		value, err := p.readValue(row.Format, v)
		inPath := !strings.Contains(store.URLWithoutPlaceholders(row.URL[:p.offset]), "?")
		if inPath && strings.Trim(value, ".") == "" { // no encoding keeps a server from resolving "", "." and ".."
			return "", MissingValueError{p.name}
		}
		return EscapeForURL(value), err
	})
}

// EscapeForURL encodes a value for a path segment or a query.
func EscapeForURL(value string) string { return strings.ReplaceAll(url.QueryEscape(value), "+", "%20") }

func (p placeholder) readValue(format store.WebhookFormat, v *Values) (string, error) {
	s, key, found := p.findDefinition()
	if !found || !s.isAllowedBy(format) {
		return "", MissingValueError{p.name}
	}
	value := s.read(v, key)
	if s.needs == emptyWithoutDetails && !format.Details {
		value = ""
	}
	switch {
	case value == "" && p.mayFallBack(v):
		return p.fallback, nil
	case value == "":
		return "", MissingValueError{p.name}
	case p.endsLink:
		return EscapeForURL(value), nil
	case format.EscapeChat && p.isCustomerText():
		return escapeForChat(value), nil
	}
	return value, nil
}

type replaceFunc func(placeholder) (string, error)

func replacePlaceholders(template string, replace replaceFunc) (string, error) {
	var filled strings.Builder
	for rest := template; ; {
		before, name, fallback, after, found, whole := store.CutPlaceholder(rest)
		filled.WriteString(before)
		if !found {
			return filled.String(), nil
		}
		if !whole {
			return "", errors.New("a placeholder opens with {{ but is not closed; use the form {{contact.email}}")
		}
		offset := len(template) - len(rest) + len(before)
		p := placeholder{text: template[offset : len(template)-len(after)], offset: offset, name: name, fallback: fallback}
		p.endsLink = name == "conversation.id" && strings.HasSuffix(before, "/#/story/")
		value, err := replace(p)
		if err != nil {
			return "", err
		}
		filled.WriteString(value)
		rest = after
	}
}

// jsonString matches each string in valid JSON, with the colon if the string is a member's name.
var jsonString = regexp.MustCompile(`"(?:[^"\\]|\\.)*"(?:\s*:)?`)

// replaceInJSON replaces the placeholders in the string values of a JSON text, and keeps the rest as written.
func replaceInJSON(template string, replace replaceFunc) ([]byte, error) {
	if err := json.Unmarshal([]byte(template), new(json.RawMessage)); err != nil {
		return nil, fmt.Errorf("the body is not valid JSON: %w; note that placeholders go inside quotes", err)
	}
	var filled bytes.Buffer
	encoder := json.NewEncoder(&filled)
	encoder.SetEscapeHTML(false)
	copied := 0
	for _, match := range jsonString.FindAllStringIndex(template, -1) {
		literal := template[match[0]:match[1]]
		if !store.HasPlaceholder(literal) {
			continue
		}
		var text string
		if json.Unmarshal([]byte(literal), &text) != nil { // it ends with a colon
			return nil, errors.New("the name of a JSON member has a placeholder; use placeholders only in values")
		}
		text, err := replacePlaceholders(text, replace)
		if err != nil {
			return nil, err
		}
		filled.WriteString(template[copied:match[0]])
		_ = encoder.Encode(text) // a string always encodes
		filled.Truncate(filled.Len() - len("\n"))
		copied = match[1]
	}
	filled.WriteString(template[copied:])
	return filled.Bytes(), nil
}

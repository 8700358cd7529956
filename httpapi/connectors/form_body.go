package connectors

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"mime"
	"mime/multipart"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding/charmap"

	"github.com/rondohq/rondo/fsm/input/customertext"
)

// maxFormInputs bounds the work for one request. Each checked box of a group counts.
const maxFormInputs = 5000

// formInputs are the top-level values of a body, in their order.
type formInputs []customertext.Input

func (list formInputs) has(label string) bool {
	return slices.ContainsFunc(list, func(input customertext.Input) bool { return input.Label == label })
}

// valueOf returns the first value of a label that is not blank, or "".
func (list formInputs) valueOf(label string) string {
	for _, input := range list {
		if value := strings.TrimSpace(input.Value); input.Label == label && value != "" {
			return value
		}
	}
	return ""
}

// ReadFormAnswers returns all inputs of a body, and those of them that are answers.
func ReadFormAnswers(header http.Header, body []byte) (inputs, answers []customertext.Input, err error) {
	inputs, err = readFormInputs(Delivery{Header: header, Body: body})
	answers = slices.DeleteFunc(slices.Clone(inputs), func(input customertext.Input) bool { return isTechnicalName(input.Label) })
	return inputs, answers, err
}

// readFormInputs reads a multipart, JSON, plain-text or URL-encoded body. It goes by the body where it can, because
// scripts often send JSON as text/plain.
func readFormInputs(d Delivery) (inputs formInputs, err error) {
	body := trimFormBody(d.Body)
	members, isObject := customertext.JSONMembers(body)
	switch boundary := MultipartBoundary(d.Header); {
	case boundary != "":
		err = eachTextPart(bytes.NewReader(d.Body), boundary, len(d.Body), func(name, value string) {
			inputs = append(inputs, browserInput(name, value))
		})
		if err != nil {
			return nil, reject(Unreadable, "the multipart body is incomplete or malformed: send it again")
		}
	case isObject:
		inputs = customertext.JSONInputs(members)
	case bytes.IndexAny(body, "{[<") == 0 || bytes.HasPrefix(body, []byte("--")):
		return nil, reject(Unreadable, "the body is not a form: send a URL-encoded or multipart form, or one JSON object")
	case strings.HasPrefix(d.Header.Get("Content-Type"), "text/plain") && bytes.Contains(d.Body, []byte("\r\n")):
		inputs = plainTextInputs(string(body))
	default:
		for _, pair := range strings.SplitN(string(body), "&", maxFormInputs+1) {
			name, value, _ := strings.Cut(pair, "=")
			inputs = append(inputs, browserInput(unescapeLeniently(name), unescapeLeniently(value)))
		}
	}
	if len(inputs) > maxFormInputs {
		return nil, reject(Unreadable, "the form has more than %d inputs: send fewer", maxFormInputs)
	}
	return inputs, nil
}

func trimFormBody(body []byte) []byte {
	return bytes.TrimSpace(bytes.TrimPrefix(body, []byte("\uFEFF")))
}

// plainTextInputs reads the body of a form with enctype="text/plain": a line for each input, without
// escapes. A line without an equals sign continues the answer before it.
func plainTextInputs(body string) (inputs formInputs) {
	lines := strings.Split(body, "\r\n")
	start := 0
	for end := 1; end <= len(lines) && len(inputs) <= maxFormInputs; end++ {
		if end == len(lines) || strings.Contains(lines[end], "=") {
			name, value, _ := strings.Cut(strings.Join(lines[start:end], "\n"), "=")
			inputs = append(inputs, browserInput(name, value))
			start = end
		}
	}
	return inputs
}

// unescapeLeniently keeps text that a script did not escape, such as "50%".
func unescapeLeniently(text string) string {
	if unescaped, err := url.QueryUnescape(text); err == nil {
		return unescaped
	}
	return text
}

// browserInput also removes the brackets with which a name marks a list, as in topics[].
func browserInput(name, value string) customertext.Input {
	return customertext.Input{Label: strings.TrimSuffix(toUTF8(name), "[]"), Value: toUTF8(value)}
}

// toUTF8 decodes the text of a page that declares no encoding, for which browsers use Windows-1252.
func toUTF8(text string) string {
	if !utf8.ValidString(text) {
		text, _ = charmap.Windows1252.NewDecoder().String(text) // every byte has a mapping
	}
	return text
}

// MultipartBoundary returns the boundary of a multipart form, or "" for any other content type.
func MultipartBoundary(header http.Header) string {
	mediaType, parameters, _ := mime.ParseMediaType(header.Get("Content-Type"))
	if mediaType != "multipart/form-data" {
		return ""
	}
	return parameters["boundary"]
}

// ErrTextTooLarge means that a multipart form exceeds its limit even without its files.
var ErrTextTooLarge = errors.New("the form's text is too large")

// partOverheadBytes is less than the boundary and header of any part. It makes empty parts count too.
const partOverheadBytes = 32

// eachTextPart calls use for each part that is not a file, until they exceed maxBytes.
func eachTextPart(body io.Reader, boundary string, maxBytes int, use func(name, value string)) error {
	parts := multipart.NewReader(body, boundary)
	for {
		part, err := parts.NextPart()
		if err == io.EOF { //nolint:errorlint // a wrapped EOF means that the body is truncated
			return nil
		}
		if err != nil {
			return fmt.Errorf("read a part's header: %w", err)
		}
		if part.FileName() != "" {
			continue
		}
		value, err := io.ReadAll(io.LimitReader(part, int64(maxBytes)))
		if err != nil {
			return fmt.Errorf("read a part: %w", err)
		}
		maxBytes -= partOverheadBytes + len(part.FormName()) + len(value)
		if maxBytes < 0 {
			return ErrTextTooLarge
		}
		use(part.FormName(), string(value))
	}
}

// ReadWithoutFiles reads a multipart form, and returns it without its files, which are never held in memory.
func ReadWithoutFiles(body io.Reader, boundary string, maxBytes int) ([]byte, error) {
	var kept bytes.Buffer
	parts := multipart.NewWriter(&kept)
	if err := parts.SetBoundary(boundary); err != nil {
		return nil, fmt.Errorf("read the boundary: %w", err)
	}
	err := eachTextPart(body, boundary, maxBytes, func(name, value string) {
		_ = parts.WriteField(name, value) // a buffer cannot fail
	})
	_ = parts.Close()
	return kept.Bytes(), err
}

package templates

import (
	"bytes"
	"embed"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
)

// Each file holds fields of PUT /v1/webhooks/{id}, with the body as JSON instead of text. The console imports them too.
//
//go:embed ready/*.json
var readyFiles embed.FS

// ReadyNames returns the names of the ready templates.
func ReadyNames() (names []string) {
	files, _ := readyFiles.ReadDir("ready") // the directory is embedded
	for _, file := range files {
		names = append(names, strings.TrimSuffix(file.Name(), ".json"))
	}
	return names
}

// LoadReadyWithLinks returns the webhook fields that a ready template sets. Its messages link to the console at consoleURL.
func LoadReadyWithLinks(name, consoleURL string) (fields map[string]any, err error) {
	data, err := readyFiles.ReadFile("ready/" + name + ".json")
	if err != nil {
		return nil, fmt.Errorf("there is no template %q; use one of %s, or see /manual/crm", name, strings.Join(ReadyNames(), ", "))
	}
	var raw struct{ Body json.RawMessage }
	var body bytes.Buffer
	if err := errors.Join(json.Unmarshal(data, &fields), json.Unmarshal(data, &raw)); err != nil {
		return nil, fmt.Errorf("read template %s: %w", name, err)
	}
	_ = json.Compact(&body, raw.Body) // it has just been parsed
	fields["body"] = strings.ReplaceAll(body.String(), "CONSOLE_URL", strings.TrimRight(consoleURL, "/"))
	return fields, nil
}

package cli

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"regexp"

	"go.yaml.in/yaml/v3"

	"github.com/rondohq/rondo/cmd/rondo/internal/textfile"
)

// ParseDocuments parses the documents of a YAML or JSON file. name is used in error messages. Errors
// are usage errors that include the line number.
func ParseDocuments(name string, data []byte) ([]*yaml.Node, error) {
	text, err := textfile.DecodeConfig(data)
	if err != nil {
		return nil, UsageErrorf("read %s: %w", name, err)
	}
	text = pastedWhitespace.ReplaceAllFunc(text, textfile.ReplaceNonBreakingSpaces)
	list, err := parseYAMLStream(text)
	if err != nil {
		return nil, UsageErrorf("read %s: %w%s", name, err, syntaxErrorHint(text))
	}
	return list, nil
}

// pastedWhitespace matches the whitespace before and after a key, where text pasted from a web page may
// have non-breaking spaces. Values are not matched.
var pastedWhitespace = regexp.MustCompile(`(?m)^[ \x{a0}]*(- *)?([A-Za-z0-9_."'-]+:\x{a0}+)?`)

func parseYAMLStream(text []byte) ([]*yaml.Node, error) {
	var list []*yaml.Node
	d := yaml.NewDecoder(bytes.NewReader(text))
	for {
		var node yaml.Node
		err := d.Decode(&node)
		if errors.Is(err, io.EOF) {
			return list, nil
		}
		if err != nil {
			return nil, err
		}
		list = append(list, &node)
	}
}

// syntaxErrorHint returns a hint about common editor and copy-and-paste mistakes in text.
func syntaxErrorHint(text []byte) string {
	for i, line := range bytes.Split(text, []byte("\n")) {
		switch {
		case bytes.HasPrefix(bytes.TrimLeft(line, " "), []byte("\t")):
			return fmt.Sprintf("; line %d starts with a tab: indent with spaces", i+1)
		case bytes.HasPrefix(line, []byte("```")):
			return fmt.Sprintf("; line %d is a Markdown code fence: remove it", i+1)
		}
	}
	return ""
}

package server

import (
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/pelletier/go-toml/v2/unstable"
	"github.com/spf13/pflag"

	"github.com/rondohq/rondo/cmd/rondo/internal/textfile"
)

// splitErrors splits a joined error into its parts.
func splitErrors(err error) []error {
	if joined, ok := err.(interface{ Unwrap() []error }); ok { // unwrap only the outermost join
		return joined.Unwrap()
	}
	return []error{err}
}

// addErrorLocations adds to each error from Validate the source of the value: a line of the file, or the
// variable or flag that overrides it. A key that is not set has no source.
func addErrorLocations(err error, file string, environ []string, flags *pflag.FlagSet) error {
	if err == nil {
		return nil
	}
	lines := keyLineNumbers(file)
	located := splitErrors(err)
	for i, configErr := range located {
		key, _, _ := strings.Cut(configErr.Error(), " ")
		key = strings.TrimRight(key, ",:")
		if location := settingLocation(key, file, lines, environ, flags); location != "" {
			located[i] = fmt.Errorf("%s: %w", location, configErr)
		}
	}
	return errors.Join(located...)
}

func settingLocation(key, file string, lines map[string]int, environ []string, flags *pflag.FlagSet) string {
	at := slices.IndexFunc(settings, func(s setting) bool { return s.key == key })
	if at < 0 {
		return ""
	}
	s := settings[at]
	if f := flags.Lookup(s.flagName()); f != nil && f.Changed {
		return "--" + s.flagName()
	}
	if slices.ContainsFunc(environ, func(pair string) bool { return strings.HasPrefix(pair, s.envName()+"=") }) {
		return s.envName()
	}
	table, _, _ := strings.Cut(key, ".")
	for _, name := range []string{key, table} { // fall back to the table, which may be inline
		if line := lines[name]; line > 0 {
			return fmt.Sprintf("%s:%d", file, line)
		}
	}
	return ""
}

// keyLineNumbers returns the line number of each key in a TOML file. It returns nothing for an
// unreadable file, which is reported elsewhere.
func keyLineNumbers(file string) map[string]int {
	data, err := os.ReadFile(file)
	if err != nil {
		return nil
	}
	if data, err = textfile.DecodeConfig(data); err != nil {
		return nil
	}
	lines := map[string]int{}
	var p unstable.Parser
	p.Reset(textfile.ReplaceNonBreakingSpaces(data))
	table := ""
	for p.NextExpression() {
		e := p.Expression()
		var path []string
		line := 0
		for keys := e.Key(); keys.Next(); {
			path = append(path, string(keys.Node().Data))
			line = p.Shape(keys.Node().Raw).Start.Line
		}
		name := strings.Join(path, ".")
		switch e.Kind {
		case unstable.Table, unstable.ArrayTable:
			table = name + "."
			if e.Kind == unstable.Table {
				continue // the key is not in the file
			}
		default:
			name = table + name
		}
		if lines[name] == 0 {
			lines[name] = line
		}
	}
	return lines
}

// sectionsWithSetting returns the sections that have a setting with the given name, in brackets.
func sectionsWithSetting(name string) (sections []string) {
	for _, s := range settings {
		if section, own, _ := strings.Cut(s.key, "."); own == name {
			sections = append(sections, "["+section+"]")
		}
	}
	return sections
}

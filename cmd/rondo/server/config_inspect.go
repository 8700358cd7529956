package server

import (
	"fmt"
	"strings"

	"github.com/spf13/pflag"
)

// A ConfigSource lists the configuration inputs in increasing precedence: a file ("" for none),
// environment variables and flags.
type ConfigSource struct {
	File    string
	Environ []string
	Flags   *pflag.FlagSet
}

// Inspect validates the configuration as startup would, without starting anything. The Config is
// nil if it cannot be parsed.
func (s ConfigSource) Inspect() (*Config, []error) {
	c, err := s.read()
	if err != nil {
		return nil, splitErrors(err)
	}
	if c.DataDir != "" {
		if err := c.resolveNodeID(); err != nil {
			return &c, []error{err}
		}
	}
	err = addErrorLocations(c.Validate(), s.File, s.Environ, s.Flags)
	if err == nil { // the remaining checks need valid settings
		err = addErrorLocations(c.checkFiles(), s.File, s.Environ, s.Flags)
	}
	if err != nil {
		return &c, splitErrors(err)
	}
	return &c, nil
}

// LocationOf returns where a setting was set: FILE:LINE, a variable or a flag. It returns "" for a
// default.
func (s ConfigSource) LocationOf(key string) string {
	return settingLocation(key, s.File, keyLineNumbers(s.File), s.Environ, s.Flags)
}

// A SettingValue is a setting, its value in environment variable syntax, and its source.
type SettingValue struct{ Key, Text, Location string }

const redactedValue = "***"

// Values lists all settings with their sources. Secrets are redacted.
func (s ConfigSource) Values(c *Config) []SettingValue {
	list := make([]SettingValue, 0, len(settings))
	for _, one := range settings {
		list = append(list, SettingValue{one.key, one.displayValue(c), s.LocationOf(one.key)})
	}
	return list
}

// displayValue returns the value of a setting, redacted if it is a secret.
func (one setting) displayValue(c *Config) string {
	text := formatSettingValue(one.get(c))
	if isSecret(one.key) && text != "" {
		return redactedValue
	}
	return text
}

// SecretSettings lists the settings that contain a secret or the path of one.
func SecretSettings() (secrets []string) {
	for _, s := range settings {
		if isSecret(s.key) {
			secrets = append(secrets, s.key)
		}
	}
	return secrets
}

// isSecret decides by name, so that a new secret setting is redacted by default. A key that ends
// in _file holds only a path.
func isSecret(key string) bool {
	return !strings.HasSuffix(key, "_file") && (strings.Contains(key, "secret") || strings.Contains(key, "password") || strings.HasSuffix(key, "_keys"))
}

func formatSettingValue(value any) string {
	switch v := value.(type) {
	case []string:
		return strings.Join(v, ",")
	case []VoterConfig:
		parts := make([]string, 0, len(v))
		for _, voter := range v {
			parts = append(parts, voter.ID+"="+voter.Address)
		}
		return strings.Join(parts, ",")
	}
	return fmt.Sprint(value)
}

package customertext

import (
	"crypto/sha256"
	"fmt"
	"slices"

	"github.com/rondohq/rondo/fsm/store"
)

// The codes of warnings.
const (
	Shortened = "text_shortened"
	Respelled = "name_respelled"
	Omitted   = "value_omitted"
)

// maxWarnings limits the warnings of one request.
const maxWarnings = 50

// A Warning reports that a value is not stored as it was sent.
type Warning struct{ Code, Detail string }

// A Cleaner cleans the values of one request, and collects the warnings. The zero value is ready to use.
//
// Invariant: a value that passes validation is returned unchanged. A request therefore makes the same
// command as in releases that did not clean, and its retry is still recognised after an upgrade.
type Cleaner struct{ Warnings []Warning }

func (c *Cleaner) warn(code, field, format string, args ...any) {
	if len(c.Warnings) < maxWarnings {
		c.Warnings = append(c.Warnings, Warning{code, field + ": " + fmt.Sprintf(format, args...)})
	}
}

// Line returns text as one line of at most maxRunes characters. field names it in a warning.
func (c *Cleaner) Line(field, text string, maxRunes int) string {
	var check store.Validator
	check.CheckText(field, text, maxRunes)
	if len(check.Fields) == 0 {
		return text
	}
	text, shortened := Clean(text, SingleLine, maxRunes)
	if shortened {
		c.warn(Shortened, field, "shortened to %d characters", maxRunes)
	}
	return text
}

// ID returns text in the format of an id, or "" if it has no Latin letter or digit.
func (c *Cleaner) ID(field, text string) string {
	id := spellAsID(text, store.MaxIDBytes)
	switch id {
	case text:
	case "":
		c.warn(Omitted, field, "%q is not stored, because it has no Latin letter or digit", store.TruncateText(text))
	default:
		c.warn(Respelled, field, "%q is stored as %q", store.TruncateText(text), id)
	}
	return id
}

func spellAsID(text string, maxBytes int) string {
	id := ToIDCharacters(text)
	return id[:min(len(id), maxBytes)]
}

// FormName is like ID, but a name that is too long or cannot be spelled ends in a digest instead.
func (c *Cleaner) FormName(field, text string) string {
	if id := ToIDCharacters(text); id != "" && len(id) <= store.MaxIDBytes {
		return c.ID(field, text)
	}
	return c.DistinctID(field, text, store.MaxIDBytes)
}

// DistinctID returns text in the format of an id. Different texts give different ids.
func (c *Cleaner) DistinctID(field, text string, maxBytes int) string {
	if len(text) <= maxBytes && HasOnlyIDCharacters(text) {
		return text
	}
	sum := sha256.Sum256([]byte(text))
	digest := fmt.Sprintf(".%x", sum[:8])
	id := spellAsID(text, maxBytes-len(digest)) + digest
	c.warn(Respelled, field, "%q is stored as %q", store.TruncateText(text), id)
	return id
}

// ChannelID returns the id under which a message or submission is stored, deduplicated and looked up.
func (c *Cleaner) ChannelID(text string) string {
	return c.DistinctID("id", text, store.MaxLongIDBytes)
}

// Tags returns labels as distinct tags.
func (c *Cleaner) Tags(field string, labels []string) (tags []string) {
	var check store.Validator
	store.CheckTags(&check, field, labels)
	if len(check.Fields) == 0 {
		return labels
	}
	for _, label := range labels {
		tag := c.ID(field, label)
		if tag == "" || slices.Contains(tags, tag) {
			continue
		}
		if len(tags) == store.MaxTags {
			c.warn(Omitted, field, "only the first %d tags are set", store.MaxTags)
			break
		}
		tags = append(tags, tag)
	}
	return tags
}

// NoAddress takes the place of an address that cannot be stored.
const NoAddress = "-"

// Address returns text as a valid address, and whether it identifies a person. An address is never
// shortened, because it could become someone else's.
func (c *Cleaner) Address(field, text string) (address string, identifies bool) {
	address = c.Line(field, text, len(text))
	if address == "" || len(address) > store.MaxAddressBytes {
		address = NoAddress
	}
	if IsPlaceholderAddress(address) {
		c.warn(Omitted, field, "%q is not an address, so a new contact without an address was created", store.TruncateText(text))
		return address, false
	}
	return address, true
}

// Fields returns a contact's custom fields for a form's inputs. If two labels are spelled alike as ids,
// the first with a value wins.
func (c *Cleaner) Fields(field string, inputs []Input) map[string]string {
	fields := map[string]string{}
	for _, input := range inputs {
		if len(fields) == store.MaxAttributes {
			c.warn(Omitted, field, "only the first %d are set on the contact", store.MaxAttributes)
			break
		}
		if name := c.ID(field, input.Label); name != "" && fields[name] == "" {
			fields[name] = c.Line("the contact's field "+name, input.Value, store.MaxAttributeRunes)
		}
	}
	return fields
}

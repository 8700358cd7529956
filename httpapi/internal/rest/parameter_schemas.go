package rest

import "strings"

// EnumSchema returns the schema of an enum parameter.
func EnumSchema(words []string) string {
	return `{"type":"string","enum":["` + strings.Join(words, `","`) + `"]}`
}

// JSON schemas that parameters share.
const (
	LongIDSchema   = `{"type":"string","pattern":"^[A-Za-z0-9+.:@_-]{1,128}$"}`
	TextSchema     = `{"type":"string","minLength":1,"maxLength":200}`
	IDsSchema      = `{"type":"string","pattern":"^[A-Za-z0-9+.:@_-]{1,128}(,[A-Za-z0-9+.:@_-]{1,128})*$"}`
	DurationSchema = `{"type":"string","pattern":"^([0-9]+(\\.[0-9]+)?(ms|s|m|h))+$"}`
	PositionSchema = `{"type":"string","pattern":"^[0-9]+(\\.[0-9]+)?$"}`
	SinceSchema    = `{"type":"string","pattern":"^([0-9]{1,10}[smhd]|[0-9]{4}-.*)$"}`
)

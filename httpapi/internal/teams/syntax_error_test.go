package teams

import (
	"testing"

	"github.com/rondohq/rondo/httpapi/internal/strictjson"
)

func TestSyntaxErrorsNameTheLine(t *testing.T) {
	for body, want := range map[string]string{
		"{\n  \"name\": \"Ännä\" \"x\"\n}": "line 2, column 18: invalid character '\"' after object value (expecting ',' or '}')",
		"{\"name\":\"a\xffb\"}":            "line 1, column 11: the body is not valid UTF-8",
		"{\"name\":\"a\nb\"}":              `line 1, column 11: invalid character '\n' in string (expecting non-control character)`,
		"{\"name\":\"a":                    "line 1, column 11: the body ends before the JSON is complete",
		"":                                 "line 1, column 1: the body ends before the JSON is complete",
	} {
		var fieldErrors []strictjson.FieldError
		if strictjson.Scan([]byte(body), AgentResource.Shape, &fieldErrors) || len(fieldErrors) != 1 {
			t.Errorf("%q: %v", body, fieldErrors)
			continue
		}
		if got := fieldErrors[0].Detail; got != want || *fieldErrors[0].Pointer != "" {
			t.Errorf("%q: %s, want %s", body, got, want)
		}
	}
}

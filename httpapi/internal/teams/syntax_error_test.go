package teams

import (
	"testing"

	"github.com/rondohq/rondo/httpapi/internal/strictjson"
)

func TestSyntaxErrorsNameTheLine(t *testing.T) {
	const needsQuotes = `a text or a field name needs straight double quotes, as in {"name":"Ann"}`
	for body, want := range map[string]string{
		"{\n  \"name\": \"Ännä\" \"x\"\n}": "line 2, column 18: invalid character '\"' after object value (expecting ',' or '}')",
		"{\"name\":\"a\xffb\"}":            "line 1, column 11: the body is not valid UTF-8",
		"{\"name\":\"a\nb\"}":              `line 1, column 11: invalid character '\n' in string (expecting non-control character)`,
		"{\"name\":\"a":                    "line 1, column 11: the body ends before the JSON is complete",
		`{"skills":["a", ]}`:               "line 1, column 15: a comma must not follow the last item; remove it",
		`{"name":"a",}`:                    "line 1, column 12: a comma must not follow the last item; remove it",
		`{'name':'a'}`:                     "line 1, column 2: " + needsQuotes,
		`{name:"a"}`:                       "line 1, column 2: " + needsQuotes,
		`{"name":“a”}`:                     "line 1, column 9: " + needsQuotes,
		`name=a`:                           "line 1, column 1: " + needsQuotes,
		`{"onboarded" true}`:               "line 1, column 14: invalid character 't' after object name (expecting ':')",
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

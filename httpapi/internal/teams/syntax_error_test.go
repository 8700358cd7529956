package teams

import (
	"testing"

	"github.com/rondohq/rondo/httpapi/internal/strictjson"
)

func TestSyntaxErrorsNameTheLine(t *testing.T) {
	for body, want := range map[string]string{
		"{\n  \"name\": \"Ännä\" \"x\"\n}": "line 2, column 18: a comma or } is expected, not '\"'",
		"{\"name\":\"a\xffb\"}":            "line 1, column 11: the body is not valid UTF-8",
		"{\"name\":\"a\nb\"}":              `line 1, column 11: a string must not contain the unescaped character '\n'; write \u000a`,
		"{\"name\":\"a":                    "line 1, column 11: a closing quote is missing at the end of the body",
		"":                                 "line 1, column 1: a value is missing at the end of the body",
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

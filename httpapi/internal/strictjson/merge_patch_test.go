package strictjson

import (
	"encoding/json"
	"testing"
)

// TestMergePatch covers the examples in RFC 7396, appendix A, that involve objects.
func TestMergePatch(t *testing.T) {
	for _, c := range [][3]string{
		{`{"a":"b"}`, `{"a":"c"}`, `{"a":"c"}`},
		{`{"a":"b"}`, `{"b":"c"}`, `{"a":"b","b":"c"}`},
		{`{"a":"b"}`, `{"a":null}`, `{}`},
		{`{"a":"b","b":"c"}`, `{"a":null}`, `{"b":"c"}`},
		{`{"a":["b"]}`, `{"a":"c"}`, `{"a":"c"}`},
		{`{"a":"c"}`, `{"a":["b"]}`, `{"a":["b"]}`},
		{`{"a":{"b":"c"}}`, `{"a":{"b":"d","c":null}}`, `{"a":{"b":"d"}}`},
		{`{"a":[{"b":"c"}]}`, `{"a":[1]}`, `{"a":[1]}`},
		{`{"e":null}`, `{"a":1}`, `{"a":1,"e":null}`},
		{`{}`, `{"a":{"bb":{"ccc":null}}}`, `{"a":{"bb":{}}}`},
	} {
		target, err := DecodeObject([]byte(c[0]))
		if err != nil {
			t.Fatal(err)
		}
		patch, err := DecodeObject([]byte(c[1]))
		if err != nil {
			t.Fatal(err)
		}
		got, err := json.Marshal(ApplyMergePatch(target, patch))
		if kept, _ := json.Marshal(target); err != nil || string(got) != c[2] || string(kept) != c[0] {
			t.Errorf("%s with %s gave %s, not %s; the target is %s", c[0], c[1], got, c[2], kept)
		}
	}
}

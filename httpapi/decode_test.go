package httpapi

import (
	"bytes"
	"encoding/json"
	"reflect"
	"strings"
	"testing"

	"github.com/rondohq/rondo/fsm"
)

// FuzzScan: what the scan takes for JSON is what encoding/json takes for JSON,
// and what it has no fault with is decoded without one.
func FuzzScan(f *testing.F) {
	for _, seed := range []string{
		`{}`, ` {"id":"c1","inbox":"sms","contact":"p","attributes":{"a":"b"},"from":{"address":"+1"}} `,
		`{"id":null,"from":null,"attributes":null}`, `{"id":"\ud83d\ude00\u0000\/"}`, `{"a":[1,-0.5e+7,true,false,null,"x",{}]}`,
		`{"id":"a","id":"b"}`, `{"ID":"a"}`, `[]`, `null`, `1e`, `{"a":01}`, `{"id":"` + "\xff" + `"}`, "{\"id\":\"\t\"}", `{"id":"\ud800"}`,
		`{"attributes":{"":"","\u0061":"1","a":"2"}}`, `{"x":` + strings.Repeat("[", 40) + strings.Repeat("]", 40) + `}`, `{} {}`, "\ufeff{}",
	} {
		f.Add([]byte(seed))
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		var fieldErrors []fieldError
		readable := scan(data, openInput.shape, &fieldErrors)
		object := bytes.HasPrefix(bytes.TrimLeft(data, " \t\r\n"), []byte("{"))
		if readable && !json.Valid(data) {
			t.Fatalf("%q is no JSON", data)
		}
		if !readable && len(fieldErrors) == 0 {
			t.Fatalf("%q was refused without a reason", data)
		}
		if !readable && object && json.Valid(data) && fieldErrors[0].Code != "too_deep" && fieldErrors[0].Code != "encoding" {
			t.Fatalf("%q is JSON, but: %v", data, fieldErrors[0])
		}
		if len(fieldErrors) > 0 {
			return
		}
		var command fsm.OpenConversation
		decoder := json.NewDecoder(bytes.NewReader(data))
		decoder.DisallowUnknownFields()
		if err := decoder.Decode(&command); err != nil {
			t.Fatalf("%q passed the scan, but: %v", data, err)
		}
	})
}

// FuzzDecode: no body makes the decoder panic, and what it accepts survives
// being written and read again.
func FuzzDecode(f *testing.F) {
	f.Add([]byte(`{"name":"T","members":[{"agent":"a"}],"rotation":{"fallback":{"to":"agent","agent":"b"},"drain_burst":0}}`))
	f.Add([]byte(`{"name":"T","rotation":null,"members":null}`))
	f.Add([]byte(`{"name":5,"members":[null,{"agent":1}],"rotation":{"drain_burst":4294967296}}`))
	f.Add([]byte(`{"name":"T","rotation":{"drain_interval_seconds":1e1}}`))
	f.Add([]byte(`{`))
	f.Fuzz(func(t *testing.T, data []byte) {
		read := func(data []byte) (fsm.PutTeam, error) {
			c := &request{route: &routes[0], path: map[string]string{"id": "t"}, body: data}
			return teamResource.decode(c)
		}
		command, err := read(data)
		if err != nil {
			return
		}
		written, err := json.Marshal(command)
		if err != nil {
			t.Fatal(err)
		}
		again, err := read(written)
		if err != nil {
			t.Fatalf("%q became %s, and that is refused: %v", data, written, err)
		}
		if len(command.Members) == 0 {
			command.Members, again.Members = nil, nil
		}
		if !reflect.DeepEqual(command, again) {
			t.Fatalf("%q became %+v and then %+v", data, command, again)
		}
	})
}

// TestScanAgreesOnSmallTexts tries every text of a few characters, where the
// corners of the grammar are.
func TestScanAgreesOnSmallTexts(t *testing.T) {
	alphabet := []string{`{`, `}`, `[`, `]`, `"`, `a`, `\`, `0`, `1`, `-`, `.`, `e`, `:`, `,`, ` `, `null`}
	var try func(prefix string, left int)
	texts := 0
	try = func(prefix string, left int) {
		text := `{"x":` + prefix + `}`
		var fieldErrors []fieldError
		readable := scan([]byte(text), openInput.shape, &fieldErrors)
		if texts++; readable != json.Valid([]byte(text)) {
			t.Errorf("%s: readable is %v", text, readable)
		}
		if left > 0 {
			for _, next := range alphabet {
				try(prefix+next, left-1)
			}
		}
	}
	try("", 4)
	if texts < 50_000 {
		t.Errorf("only %d texts", texts)
	}
}

func TestSyntaxErrorsNameTheLine(t *testing.T) {
	for body, want := range map[string]string{
		"{\n  \"name\": \"Ännä\" \"x\"\n}": "line 2, column 18: a comma or } is expected, not '\"'",
		"{\"name\":\"a\xffb\"}":            "line 1, column 11: the body is not valid UTF-8",
		"{\"name\":\"a\nb\"}":              `line 1, column 11: a string must not contain the unescaped character '\n'; write \u000a`,
		"{\"name\":\"a":                    "line 1, column 11: a closing quote is missing at the end of the body",
		"":                                 "line 1, column 1: a value is missing at the end of the body",
	} {
		var fieldErrors []fieldError
		if scan([]byte(body), agentResource.shape, &fieldErrors) || len(fieldErrors) != 1 {
			t.Errorf("%q: %v", body, fieldErrors)
			continue
		}
		if got := fieldErrors[0].Detail; got != want || *fieldErrors[0].Pointer != "" {
			t.Errorf("%q: %s, want %s", body, got, want)
		}
	}
}

// TestFieldErrorsAreBounded: an answer names fifty faults and no more.
func TestFieldErrorsAreBounded(t *testing.T) {
	var body strings.Builder
	for range 1000 {
		body.WriteString(`,"a":1`)
	}
	c := &request{route: &routes[0], path: map[string]string{"id": "a"}, body: []byte("{" + body.String()[1:] + "}")}
	_, err := agentResource.decode(c)
	p, ok := err.(*problem) //nolint:errorlint // decode returns it as it is
	if !ok || len(p.body.Errors) != maxFieldErrors {
		t.Errorf("%v", err)
	}
}

func TestClosestFieldName(t *testing.T) {
	for name, want := range map[string]string{
		"nmae": "name", "Name": "name", "members": "members", "member": "members", "agents": "", "rotaton": "rotation", "x": "", "ID": "id",
		strings.Repeat("name", 100): "",
	} {
		if got := teamResource.shape.closestField(name); got != want {
			t.Errorf("%s: %q, want %q", name, got, want)
		}
	}
}

// TestHostileBodies: a body within the limit costs little, whatever is in it.
func TestHostileBodies(t *testing.T) {
	list := func(open, item, end string) []byte {
		return []byte(open + strings.Repeat(item+",", (maxBodyBytes-100)/(len(item)+1)) + item + end)
	}
	for name, body := range map[string][]byte{
		"unknown fields": list(`{`, `"aaaaaaaaaaaaaaaaaaaaaaaaaaaa":1`, `}`),
		"attributes":     list(`{"attributes":{`, `"a":"b"`, `}}`),
		"wrong elements": list(`{"attributes":[`, `1`, `]}`),
		"deep":           []byte(`{"x":` + strings.Repeat("[", maxBodyBytes-10)),
		"quotes":         []byte(`{"id":"` + strings.Repeat(`\"`, maxBodyBytes/2-10)),
	} {
		c := &request{route: &routes[0], body: body}
		if _, err := openInput.decode(c); err == nil || len(c.fieldErrors) > 2*maxFieldErrors {
			t.Errorf("%s: %v, %d faults", name, err, len(c.fieldErrors))
		}
	}
}

// BenchmarkHostileBody is the most expensive body known.
func BenchmarkHostileBody(b *testing.B) {
	body := []byte(`{` + strings.Repeat(`"aaaaaaaaaaaaaaaaaaaaaaaaaaaa":1,`, 3900) + `"id":1}`)
	for b.Loop() {
		c := &request{route: &routes[0], body: body}
		if _, err := openInput.decode(c); err == nil {
			b.Fatal("accepted")
		}
	}
}

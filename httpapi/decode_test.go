package httpapi

import (
	"encoding/json"
	"reflect"
	"strings"
	"testing"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/httpapi/internal/conversations"
	"github.com/rondohq/rondo/httpapi/internal/rest"
	"github.com/rondohq/rondo/httpapi/internal/strictjson"
	"github.com/rondohq/rondo/httpapi/internal/teams"
)

// FuzzDecodeRequestBody checks that no body makes the decoder panic, and that an accepted body survives
// being encoded and decoded again.
func FuzzDecodeRequestBody(f *testing.F) {
	f.Add([]byte(`{"name":"T","members":[{"agent":"a"}],"rotation":{"fallback":{"to":"agent","agent":"b"},"drain_burst":0}}`))
	f.Add([]byte(`{"name":"T","rotation":null,"members":null}`))
	f.Add([]byte(`{"name":5,"members":[null,{"agent":1}],"rotation":{"drain_burst":4294967296}}`))
	f.Add([]byte(`{"name":"T","rotation":{"drain_interval_seconds":1e1}}`))
	f.Add([]byte(`{`))
	f.Fuzz(func(t *testing.T, data []byte) {
		read := func(data []byte) (fsm.PutTeam, error) {
			c := &rest.Request{Route: &routes[0], Path: map[string]string{"id": "t"}, Body: data}
			return teams.TeamResource.Decode(c)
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

// TestFieldErrorsAreBounded checks that a response lists at most 50 validation errors.
func TestFieldErrorsAreBounded(t *testing.T) {
	var body strings.Builder
	for range 1000 {
		body.WriteString(`,"a":1`)
	}
	c := &rest.Request{Route: &routes[0], Path: map[string]string{"id": "a"}, Body: []byte("{" + body.String()[1:] + "}")}
	_, err := teams.AgentResource.Decode(c)
	p, ok := err.(*rest.Problem) //nolint:errorlint // decode returns it as it is
	if !ok || len(p.Body.Errors) != strictjson.MaxFieldErrors {
		t.Errorf("%v", err)
	}
}

// TestHostileBodies checks that any body within the size limit is cheap to decode.
func TestHostileBodies(t *testing.T) {
	list := func(open, item, end string) []byte {
		return []byte(open + strings.Repeat(item+",", (strictjson.MaxBodyBytes-100)/(len(item)+1)) + item + end)
	}
	for name, body := range map[string][]byte{
		"unknown fields": list(`{`, `"aaaaaaaaaaaaaaaaaaaaaaaaaaaa":1`, `}`),
		"attributes":     list(`{"attributes":{`, `"a":"b"`, `}}`),
		"wrong elements": list(`{"attributes":[`, `1`, `]}`),
		"deep":           []byte(`{"x":` + strings.Repeat("[", strictjson.MaxBodyBytes-10)),
		"quotes":         []byte(`{"id":"` + strings.Repeat(`\"`, strictjson.MaxBodyBytes/2-10)),
	} {
		c := &rest.Request{Route: &routes[0], Body: body}
		if _, err := conversations.OpenInput.Decode(c); err == nil || len(c.FieldErrors) > 2*strictjson.MaxFieldErrors {
			t.Errorf("%s: %v, %d faults", name, err, len(c.FieldErrors))
		}
	}
}

// BenchmarkHostileBody decodes the most expensive body known.
func BenchmarkHostileBody(b *testing.B) {
	body := []byte(`{` + strings.Repeat(`"aaaaaaaaaaaaaaaaaaaaaaaaaaaa":1,`, 3900) + `"id":1}`)
	for b.Loop() {
		c := &rest.Request{Route: &routes[0], Body: body}
		if _, err := conversations.OpenInput.Decode(c); err == nil {
			b.Fatal("accepted")
		}
	}
}

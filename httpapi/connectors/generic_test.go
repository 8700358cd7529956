package connectors

import (
	"encoding/json"
	"testing"
)

func TestGenericMappingValidation(t *testing.T) {
	valid := Generic{Where: GenericPointers{ID: "/id", Email: "/from"}}
	if err := valid.Validate(); err != nil {
		t.Error(err)
	}
	for named, change := range map[string]func(*Generic){
		"id: a pointer to the message id is required": func(g *Generic) { g.Where.ID = "" },
		"id: a JSON pointer":                          func(g *Generic) { g.Where.ID = "id" },
		"customer_id":                                 func(g *Generic) { g.Where.Email = "" },
		"algorithm":                                   func(g *Generic) { g.Signature.Algorithm = "md5" },
		"encoding":                                    func(g *Generic) { g.Signature.Encoding = "utf-8" },
		"messages":                                    func(g *Generic) { g.Types.Pointer = "/type" },
		"list: a JSON pointer":                        func(g *Generic) { g.List = "events" },
	} {
		invalid := valid
		change(&invalid)
		wantRejection(t, invalid.Validate(), NotConfigured, named)
		wantRejection(t, invalid.Verify(Delivery{}, Secrets{"token": {"right-secret"}}), NotConfigured, named)
	}
}

// TestGenericParsesOtherProviders maps two providers that have no dedicated channel.
func TestGenericParsesOtherProviders(t *testing.T) {
	line := Generic{
		Signature: GenericSignature{Header: "X-Line-Signature", Encoding: "base64"}, List: "/events",
		Where: GenericPointers{ID: "/message/id", At: "/timestamp", Account: "/destination", CustomerID: "/source/userId"},
		Types: GenericTypes{Pointer: "/type", Messages: []string{"message"}, Ignored: []string{"follow"}},
	}
	viber := Generic{
		Signature: GenericSignature{Header: "X-Viber-Content-Signature"},
		Where:     GenericPointers{ID: "/message_token", At: "/timestamp", CustomerID: "/sender/id", Name: "/sender/name"},
		Types:     GenericTypes{Pointer: "/event", Messages: []string{"message"}, Ignored: []string{"webhook", "seen"}},
	}
	for _, c := range []struct {
		channel Generic
		body    string
		want    []string
	}{
		{line, `{"destination": "U0", "events": []}`, nil},
		{line, `{"destination": "U0", "events": [{"type": "follow"}, {"type": "message", "message": {"id": "44"}, "source": {"userId": "U1"}, "timestamp": 1795348800123}]}`,
			[]string{"ignored notice", "message generic U0 44 at 12:00:00 from U1"}},
		{line, `{"destination": "U0"}`, []string{"unknown without a type"}},
		{viber, `{"event": "webhook", "message_token": 1}`, []string{"ignored notice"}},
		{viber, `{"event": "message", "message_token": 4912661846655238145, "sender": {"id": "01+x==", "name": "Ann"}}`,
			[]string{"message generic 4912661846655238145 from 01+x== 'Ann'"}},
		{viber, `{"event": "SECRET TEXT"}`, []string{"unknown a type of several words"}},
	} {
		if err := c.channel.Validate(); err != nil {
			t.Error(err)
		}
		wantEvents(t, c.channel, c.body, c.want...)
	}
}

// TestJSONPointers covers the examples in RFC 6901 that resolve to a string or a number.
func TestJSONPointers(t *testing.T) {
	var value any
	raw := `{"foo":["bar","baz"],"":0,"a/b":1,"c%d":2,"e^f":3," ":7,"m~n":8,"~1":9}`
	if err := json.Unmarshal([]byte(raw), &value); err != nil {
		t.Fatal(err)
	}
	for pointer, want := range map[string]any{
		"/foo/0": "bar", "/foo/1": "baz", "/": 0.0, "/a~1b": 1.0, "/c%d": 2.0, "/e^f": 3.0, "/ ": 7.0, "/m~0n": 8.0, "/~01": 9.0,
	} {
		if got, found := resolvePointer(value, pointer); !found || got != want {
			t.Errorf("%s leads to %v, not %v", pointer, got, want)
		}
	}
	for _, pointer := range []string{"/foo/2", "/foo/-1", "/foo/-", "/foo/0/x", "/bar"} {
		if got, found := resolvePointer(value, pointer); found {
			t.Errorf("%s leads to %v", pointer, got)
		}
	}
}

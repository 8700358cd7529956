package rest

import (
	"encoding/json"
	"fmt"
	"reflect"
	"strconv"
	"strings"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/httpapi/internal/strictjson"
)

// An Action is a route's handler with its request and response types.
type Action struct {
	Handler      handler
	BodyType     reflect.Type // request body type; nil: no body
	ResponseType reflect.Type // response type, or the item type of a list
	IsList       bool
	MaxBodyBytes int  // body size limit; 0: strictjson.MaxBodyBytes
	HasFormBody  bool // the body is ContentTypeForm, and the handler parses it
	isReport     bool
	isUpload     bool
	extraTime    time.Duration
}

// WithExtraTime extends the timeout of a route that waits for another system.
func (a Action) WithExtraTime(d time.Duration) Action {
	a.extraTime = d
	return a
}

// ContentTypeForm is the media type of an HTML form.
const ContentTypeForm = "application/x-www-form-urlencoded"

// WithFormBody marks a route whose protocol prescribes a form instead of JSON.
func (a Action) WithFormBody() Action {
	a.HasFormBody = true
	return a
}

// AsReport marks a read whose memory use grows with the event history; see largeRead.
func (a Action) AsReport() Action {
	a.isReport = true
	return a
}

// WithMaxBody overrides the body size limit.
func (a Action) WithMaxBody(limit int) Action {
	a.MaxBodyBytes = limit
	return a
}

// CommandAction returns the action of a route that only proposes a command. Path and query parameters
// fill the fields of the same name, and the body fills the rest. show renders the result, and
// complete sets the fields that clients do not send.
func CommandAction[C fsm.Command, V any](show func(Applied) (V, error), complete ...func(*Request, *C)) Action {
	parser := newCommandParser(TypeOf[C]())
	return BodyAction[C, V](func(a *API, c *Request) (Response, error) {
		var command C
		if err := parser.parse(c, &command, func() {
			for _, complete := range complete {
				complete(c, &command)
			}
		}); err != nil {
			return Response{}, err
		}
		return ProposeAndRender(a, c, command, show)
	})
}

// ProposeAndRender proposes a command and renders the result.
func ProposeAndRender[V any](a *API, c *Request, command fsm.Command, show func(Applied) (V, error)) (Response, error) {
	d, err := a.Propose(c, command)
	if err != nil {
		return Response{}, err
	}
	body, err := show(d)
	if err != nil {
		return Response{}, err
	}
	return d.Response(body), nil
}

// ReadAction returns the action of a read route that responds with a V.
func ReadAction[V any](handle handler) Action {
	return Action{Handler: handle, ResponseType: TypeOf[V]()}
}

// ListAction returns the action of a route that responds with a page of V.
func ListAction[V any](handle handler) Action {
	return Action{Handler: handle, ResponseType: TypeOf[V](), IsList: true}
}

// BodyAction returns the action of a route with a custom handler, a body of type B and a response of
// type V.
func BodyAction[B, V any](handle handler) Action {
	return Action{Handler: handle, BodyType: TypeOf[B](), ResponseType: TypeOf[V]()}
}

// TypeOf returns the reflect.Type of T.
func TypeOf[T any]() reflect.Type { return reflect.TypeOf((*T)(nil)).Elem() } //nolint:modernize // TypeFor compiles two more functions per type

// A commandParser reads one type of command from a request's body, path and query.
type commandParser struct {
	Shape  *strictjson.Shape
	fields []urlField
}

// A CommandInput is a typed commandParser, for custom handlers.
type CommandInput[C fsm.Command] struct {
	commandParser
	Complete []func(*Request, *C)
}

// NewCommandInput returns a decoder for C. complete sets the fields that clients do not send.
func NewCommandInput[C fsm.Command](complete ...func(*Request, *C)) CommandInput[C] {
	return CommandInput[C]{newCommandParser(TypeOf[C]()), complete}
}

// A urlField is a command field that the path or query can set.
type urlField struct {
	index    int
	name     string // name in the body and the query
	variable string // name of the path variable
}

// newCommandParser maps path variables to command fields. {id} sets the first field, which names the
// command's subject. Other variables match JSON names.
func newCommandParser(t reflect.Type) commandParser {
	in := commandParser{Shape: strictjson.ShapeOfType(t)}
	for i := range t.NumField() {
		f := t.Field(i)
		name, _, _ := strings.Cut(f.Tag.Get("json"), ",")
		if name == "" || name == "-" || f.Type.Kind() != reflect.String && in.Shape.Fields[name].Shape.Kind != strictjson.ShapeOpaque {
			continue
		}
		variable := name
		switch {
		case i == 0:
			variable = "id"
		case name == "id":
			variable = "" // the id of something other than the subject
		}
		in.fields = append(in.fields, urlField{i, name, variable})
	}
	return in
}

// WithExtraFields makes the input accept the named fields, which the handler reads from the body itself.
func (in CommandInput[C]) WithExtraFields(names ...string) CommandInput[C] {
	in.Shape.Extra = names
	return in
}

// IgnoringFields makes the input accept and ignore the named fields.
func (in CommandInput[C]) IgnoringFields(names ...string) CommandInput[C] {
	in.Shape.Ignored = names
	return in
}

// Decode returns the request's command, after applying more.
func (in CommandInput[C]) Decode(c *Request, more ...func(*C)) (command C, err error) {
	err = in.parse(c, &command, func() {
		for _, complete := range in.Complete {
			complete(c, &command)
		}
		for _, complete := range more {
			complete(&command)
		}
	})
	return command, err
}

// parse fills the command that command points to, calls complete, and validates the result.
func (p commandParser) parse(c *Request, command any, complete func()) error {
	return c.decodeInto(p.Shape, command, func() {
		row := reflect.ValueOf(command).Elem()
		for _, f := range p.fields {
			if id, given := c.Path[f.variable]; given {
				SetFromPath(c, row.Field(f.index), id, f.name)
			} else if text, given := c.Query[f.name]; given {
				setFromQuery(c, row.Field(f.index), text, f.name)
			}
		}
		complete()
	})
}

// SetFromPath sets a field from the path. The body may repeat the same value.
func SetFromPath(c *Request, field reflect.Value, id, name string) {
	if stated := field.String(); stated != "" && stated != id {
		c.FieldErrors = append(c.FieldErrors, strictjson.BodyError("/"+name, "differs", fmt.Sprintf("is %q in the body but %q in the path; omit it from the body", strictjson.TruncateInput(stated), strictjson.TruncateInput(id))))
	}
	field.SetString(id)
}

// setFromQuery sets a field from the query, for methods that often have no body. The body may
// repeat the same value. For a precondition, an empty value means null.
func setFromQuery(c *Request, field reflect.Value, text, name string) {
	requested := reflect.New(field.Type())
	if unmarshaler, ok := requested.Interface().(json.Unmarshaler); ok {
		stated := "null"
		if text != "" {
			stated = strconv.Quote(text)
		}
		if err := unmarshaler.UnmarshalJSON([]byte(stated)); err != nil {
			c.FieldErrors = append(c.FieldErrors, strictjson.BodyError("/"+name, "type", err.Error()))
		}
	} else {
		requested.Elem().SetString(text)
	}
	if !field.IsZero() && !field.Equal(requested.Elem()) {
		c.FieldErrors = append(c.FieldErrors, strictjson.BodyError("/"+name, "differs", "differs from the query parameter; omit it from the body"))
	}
	field.Set(requested.Elem())
}

package contract

import (
	"errors"
	"io"
	"net/http"
	"os"
	"strings"
	"testing"
)

// A fixedTransport always returns the same response.
type fixedTransport struct {
	contentType, index string
	body               io.Reader
}

func (s fixedTransport) RoundTrip(*http.Request) (*http.Response, error) {
	header := http.Header{"Content-Type": {s.contentType}}
	if s.index != "" {
		header.Set("Rondo-Index", s.index)
	}
	return &http.Response{StatusCode: http.StatusOK, Header: header, Body: io.NopCloser(s.body)}, nil
}

// A forbiddenReader fails the test if it is read, because a stream may never end.
type forbiddenReader struct{ t *testing.T }

func (u forbiddenReader) Read([]byte) (int, error) {
	u.t.Error("the stream was read")
	return 0, io.EOF
}

// TestStreamBodyIsNotRead checks that a stream's body is passed on unread, and that everything else is validated.
func TestStreamBodyIsNotRead(t *testing.T) {
	document, err := os.ReadFile("../openapi.yaml")
	if err != nil {
		t.Fatal(err)
	}
	checker, err := New(string(document))
	if err != nil {
		t.Fatal(err)
	}
	for name, test := range map[string]struct{ path, contentType, index, says string }{
		"events":             {"/v1/events?after=1042.0&types=conversation.opened,conversation.closed", "text/event-stream", "7", ""},
		"lines":              {"/v1/events", "application/x-ndjson", "7", ""},
		"a snapshot":         {"/v1/cluster/snapshot?consistency=stale", "application/octet-stream", "7", ""},
		"without an index":   {"/v1/events", "text/event-stream", "", "no Rondo-Index"},
		"of another sort":    {"/v1/cluster/snapshot", "text/event-stream", "7", "a stream of text/event-stream is not documented"},
		"an unknown filter":  {"/v1/events?colour=red", "text/event-stream", "7", "no parameter colour"},
		"an unknown type":    {"/v1/events?types=conversation.eaten", "text/event-stream", "7", "that the document forbids"},
		"no place to go on":  {"/v1/events?after=now", "text/event-stream", "7", "that the document forbids"},
		"a snapshot to come": {"/v1/cluster/snapshot?wait=5s", "application/octet-stream", "7", "no parameter wait"},
	} {
		t.Run(name, func(t *testing.T) {
			request, err := http.NewRequest(http.MethodGet, "http://127.0.0.1:1"+test.path, nil)
			if err != nil {
				t.Fatal(err)
			}
			response, err := checker.Transport(fixedTransport{test.contentType, test.index, forbiddenReader{t}}, nil).RoundTrip(request)
			if err == nil {
				defer response.Body.Close()
			}
			if violation := (*Violation)(nil); test.says != "" && !errors.As(err, &violation) || (err == nil) != (test.says == "") || err != nil && !strings.Contains(err.Error(), test.says) {
				t.Errorf("got %v, want %q", err, test.says)
			}
		})
	}
}

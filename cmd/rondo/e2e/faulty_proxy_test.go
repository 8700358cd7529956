package e2e

import (
	"bufio"
	"bytes"
	"context"
	"fmt"
	"io"
	"maps"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
)

// A faultyProxy stands between a drill and one node, and between that node and the drill's webhook receiver.
type faultyProxy struct {
	proxyFault
	node, receiver string // base URLs

	operations atomic.Int64 // requests of the load
	faults     atomic.Int64 // opportunities for the fault
	memory     sync.Map     // for the fault's own use
}

// A proxyFault replaces how a faultyProxy handles some traffic. A nil function changes nothing.
type proxyFault struct {
	operation, webhook, other proxyHandler

	// stream is called for each event stream. Its result maps each message to the text that is sent instead.
	stream func(p *faultyProxy) func(message string) string
}

// A proxyHandler returns nil to close the connection.
type proxyHandler func(p *faultyProxy, r proxyRequest) *proxyResponse

type proxyRequest struct {
	method, url, body string
	header            http.Header
}

type proxyResponse struct {
	status int
	header http.Header
	body   string
}

func newProblemResponse(status int, code, outcome string) *proxyResponse {
	body := fmt.Sprintf(`{"status":%d,"code":%q,"outcome":%q}`, status, code, outcome)
	return &proxyResponse{status, http.Header{"Content-Type": {"application/problem+json"}}, body}
}

func newErrorPage(status int) *proxyResponse {
	return &proxyResponse{status, http.Header{}, "<h1>Error</h1>"}
}

func (r proxyRequest) send(ctx context.Context) (*http.Response, error) {
	request, err := http.NewRequestWithContext(ctx, r.method, r.url, strings.NewReader(r.body))
	if err != nil {
		return nil, err
	}
	maps.Copy(request.Header, r.header)
	request.Header.Del("Accept-Encoding")
	return http.DefaultClient.Do(request)
}

func (r proxyRequest) forward() *proxyResponse {
	response, err := r.send(context.Background())
	if err != nil {
		return newErrorPage(http.StatusBadGateway)
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	if err != nil {
		return newErrorPage(http.StatusBadGateway)
	}
	response.Header.Del("Content-Length")
	return &proxyResponse{response.StatusCode, response.Header, string(body)}
}

// ServeHTTP implements http.Handler.
func (p *faultyProxy) ServeHTTP(w http.ResponseWriter, in *http.Request) {
	body, _ := io.ReadAll(in.Body) // the node rejects an incomplete body
	body = bytes.ReplaceAll(body, []byte(p.receiver), []byte("http://"+in.Host))
	r := proxyRequest{in.Method, p.node + in.RequestURI, string(body), in.Header}
	handle := p.other
	switch {
	case in.URL.Path == "/v1/events":
		p.relayStream(in.Context(), w, r)
		return
	case in.Header.Get("webhook-id") != "":
		r.url = p.receiver + in.RequestURI
		if !strings.Contains(r.body, "webhook.test") {
			handle = p.webhook
		}
	case strings.Contains(in.Header.Get("Rondo-Actor"), "-op-"):
		p.operations.Add(1)
		handle = p.operation
	}
	if handle == nil {
		handle = forwardRequest
	}
	response := handle(p, r)
	if response == nil {
		panic(http.ErrAbortHandler) // closes the connection
	}
	maps.Copy(w.Header(), response.header)
	w.WriteHeader(response.status)
	_, _ = io.WriteString(w, response.body)
}

// endOfStream, in place of a message, makes a faultyProxy close the stream.
const endOfStream = "end"

func (p *faultyProxy) relayStream(ctx context.Context, w http.ResponseWriter, r proxyRequest) {
	response, err := r.send(ctx)
	if err != nil {
		w.WriteHeader(http.StatusBadGateway)
		return
	}
	defer response.Body.Close()
	w.WriteHeader(response.StatusCode)
	rewrite := func(message string) string { return message }
	if p.stream != nil {
		rewrite = p.stream(p)
	}
	var message strings.Builder
	for lines := bufio.NewScanner(response.Body); lines.Scan(); {
		message.WriteString(lines.Text() + "\n")
		if lines.Text() != "" {
			continue
		}
		text := rewrite(message.String())
		if text == endOfStream {
			return
		}
		message.Reset()
		_, _ = io.WriteString(w, text)
		_ = http.NewResponseController(w).Flush()
	}
}

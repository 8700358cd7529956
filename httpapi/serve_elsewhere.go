package httpapi

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
)

// A node that cannot decrypt a secret forwards the request that needs it to another node.

// maxForwardedBytes is the largest body that fits into a message between nodes, with its
// headers.
const maxForwardedBytes = 900 << 10

type forwardedKey struct{}

// isForwarded reports whether another node forwarded this request. Such a request is not
// forwarded again.
func isForwarded(ctx context.Context) bool {
	marked, _ := ctx.Value(forwardedKey{}).(bool)
	return marked
}

// forwardRequest forwards a request whose body is already read. ok is false if no node could
// serve it.
func (n *peers) forwardRequest(r *http.Request, body []byte) (result *http.Response, ok bool) {
	if n.Neighbours == nil || isForwarded(r.Context()) || len(body) > maxForwardedBytes {
		return nil, false
	}
	question := bytes.NewBufferString(string(peerServeHTTP) + r.RemoteAddr + "\n")
	copied, err := http.NewRequestWithContext(r.Context(), r.Method, "http://"+r.Host+r.URL.RequestURI(), bytes.NewReader(body))
	if err != nil {
		return nil, false
	}
	copied.Header = r.Header.Clone()
	if copied.Write(question) != nil {
		return nil, false
	}
	for _, node := range n.Others() {
		if held, err := n.listPeerKeys(r.Context(), node); err != nil || len(held) == 0 {
			continue
		}
		served, err := n.Ask(r.Context(), node, question.Bytes())
		if err != nil {
			continue
		}
		if result, err = http.ReadResponse(bufio.NewReader(bytes.NewReader(served)), copied); err == nil {
			return result, true
		}
	}
	return nil, false
}

// serveForwarded serves a request forwarded by another node.
func (n *peers) serveForwarded(ctx context.Context, sent []byte) ([]byte, error) {
	from, text, _ := strings.Cut(string(sent), "\n")
	r, err := http.ReadRequest(bufio.NewReader(strings.NewReader(text)))
	if err != nil {
		return nil, fmt.Errorf("read forwarded request: %w", err)
	}
	if !isDeliveryPath(r.URL.Path) {
		return nil, errors.New("only connector deliveries can be forwarded between nodes")
	}
	r.RemoteAddr = from
	w := &forwardedResponse{header: http.Header{}, status: http.StatusOK}
	n.handler.ServeHTTP(w, r.WithContext(context.WithValue(ctx, forwardedKey{}, true)))
	kept := http.Response{
		StatusCode: w.status, ProtoMajor: 1, ProtoMinor: 1, Header: w.header,
		Body: io.NopCloser(&w.body), ContentLength: int64(w.body.Len()),
	}
	var result bytes.Buffer
	if err := kept.Write(&result); err != nil {
		return nil, fmt.Errorf("write response to forwarded request: %w", err)
	}
	return result.Bytes(), nil
}

// forwardedResponse is an http.ResponseWriter that buffers the response to a forwarded request.
type forwardedResponse struct {
	header http.Header
	status int
	begun  bool
	body   bytes.Buffer
}

func (w *forwardedResponse) Header() http.Header { return w.header }

func (w *forwardedResponse) WriteHeader(status int) {
	if !w.begun {
		w.begun, w.status = true, status
	}
}

func (w *forwardedResponse) Write(b []byte) (int, error) {
	w.begun = true
	return w.body.Write(b)
}

// isDeliveryPath reports whether path is a connector's webhook, which providers call without a
// token.
func isDeliveryPath(path string) bool {
	return strings.HasPrefix(path, "/v1/connectors/") && strings.HasSuffix(path, "/deliveries")
}

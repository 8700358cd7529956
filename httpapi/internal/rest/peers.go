package rest

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/auth/keyring"
)

// Neighbours lets this node's API call the other nodes over the cluster port, which only nodes
// can reach. It must be safe for concurrent use.
type Neighbours interface {
	Self() store.NodeID
	Others() []store.NodeID
	Ask(ctx context.Context, node store.NodeID, question []byte) ([]byte, error)

	// Answer sets the handler for requests from other nodes.
	Answer(by func(ctx context.Context, question []byte) ([]byte, error))
}

// The first byte of a request between nodes is its type. These values must never change.
const (
	peerListKeys    = 'w' // returns the ids of the node's encryption keys
	peerExportKeys  = 'k' // takes the address of a keyring.ExchangeKey; returns the packed keys
	peerFetchKeys   = 'f' // takes a node id; fetches that node's keys
	peerServeHTTP   = 's' // takes an HTTP request; returns the response
	peerAdminLedger = 'n' // takes the leader's record of the admins' notifications, or nothing; returns the node's

	peerCheckNotifiers = 'c' // schedules a check of the notifiers
)

// Peers is this node's side of the protocol between APIs.
type Peers struct {
	Neighbours
	Keys    *keyring.Keyring // decrypt the secrets of external systems
	Handler http.Handler     // all routes
	dryRun  bool             // in a dry run, which must not generate a key

	ExchangeAdminLedger   func(newer []byte) []byte // see package adminnotify; it may be nil
	ScheduleNotifierCheck func()                    // likewise
}

// IsDryRun reports whether handlers run against a copy of the state, and so must not call other systems.
func (n *Peers) IsDryRun() bool { return n.dryRun }

// FetchAdminLedger returns another node's record of the admins' notifications.
func (n *Peers) FetchAdminLedger(ctx context.Context, node store.NodeID) ([]byte, error) {
	ctx, cancel := context.WithTimeout(ctx, peerTimeout)
	defer cancel()
	return n.Ask(ctx, node, []byte{peerAdminLedger})
}

// SendAdminLedger gives the record of the admins' notifications to all reachable nodes.
func (n *Peers) SendAdminLedger(ctx context.Context, ledger []byte) {
	forEachNode(ctx, n.Others(), func(ctx context.Context, _ int, node store.NodeID) {
		_, _ = n.Ask(ctx, node, append([]byte{peerAdminLedger}, ledger...)) // an unreachable node fetches it later
	})
}

// RequestNotifierCheck asks the leader to check soon whether the notifiers work.
func (n *Peers) RequestNotifierCheck(ctx context.Context, leader store.NodeID) {
	if n.ScheduleNotifierCheck != nil {
		n.ScheduleNotifierCheck()
	}
	if leader == "" || leader == n.Self() {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, peerTimeout)
	defer cancel()
	_, _ = n.Ask(ctx, leader, []byte{peerCheckNotifiers}) // a new leader begins with a check anyway
}

// handlePeerRequest handles a request from another node.
func (n *Peers) handlePeerRequest(ctx context.Context, question []byte) ([]byte, error) {
	if len(question) == 0 {
		return nil, errors.New("empty request")
	}
	rest := question[1:]
	switch question[0] {
	case peerListKeys:
		var ids []byte
		for _, id := range n.Keys.IDs() {
			ids = append(ids, id[:]...)
		}
		return ids, nil
	case peerExportKeys:
		return n.Keys.ExportFor(string(rest))
	case peerFetchKeys:
		return nil, n.fetchKeys(ctx, store.NodeID(rest))
	case peerServeHTTP:
		return n.serveForwarded(ctx, rest)
	case peerCheckNotifiers:
		if n.ScheduleNotifierCheck != nil {
			n.ScheduleNotifierCheck()
			return nil, nil
		}
	case peerAdminLedger:
		if n.ExchangeAdminLedger != nil {
			return n.ExchangeAdminLedger(rest), nil
		}
	}
	return nil, errors.New("this version of Rondo does not support the request type")
}

// noPeers implements Neighbours for a node that has none.
type noPeers struct{}

func (noPeers) Self() store.NodeID     { return "" }
func (noPeers) Others() []store.NodeID { return nil }

func (noPeers) Ask(context.Context, store.NodeID, []byte) ([]byte, error) {
	return nil, errors.New("there is no other node")
}

func (noPeers) Answer(func(context.Context, []byte) ([]byte, error)) {}

// NewPeers returns peers that serve no requests until startServing is called.
func NewPeers(others Neighbours, keys *keyring.Keyring) Peers {
	if others == nil {
		others = noPeers{}
	}
	if keys == nil {
		keys = new(keyring.Keyring)
	}
	return Peers{Neighbours: others, Keys: keys}
}

// StartServing starts serving requests from other nodes.
func (n *Peers) StartServing(routes http.Handler) {
	n.Handler = routes
	n.Answer(n.handlePeerRequest)
}

// A node that cannot decrypt a secret forwards the request that needs it to another node.

// maxForwardedBytes is the largest body that fits into a message between nodes, with its
// headers.
const maxForwardedBytes = 900 << 10

// ForwardedKey is the context key that marks a request forwarded by another node.
type ForwardedKey struct{}

// IsForwarded reports whether another node forwarded this request. Such a request is not
// forwarded again.
func IsForwarded(ctx context.Context) bool {
	marked, _ := ctx.Value(ForwardedKey{}).(bool)
	return marked
}

// ForwardRequest forwards a request whose body is already read. ok is false if no node could
// serve it.
func (n *Peers) ForwardRequest(r *http.Request, body []byte) (result *http.Response, ok bool) {
	if n.Neighbours == nil || IsForwarded(r.Context()) || len(body) > maxForwardedBytes {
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
func (n *Peers) serveForwarded(ctx context.Context, sent []byte) ([]byte, error) {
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
	n.Handler.ServeHTTP(w, r.WithContext(context.WithValue(ctx, ForwardedKey{}, true)))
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
	header  http.Header
	status  int
	started bool
	body    bytes.Buffer
}

func (w *forwardedResponse) Header() http.Header { return w.header }

func (w *forwardedResponse) WriteHeader(status int) {
	if !w.started {
		w.started, w.status = true, status
	}
}

func (w *forwardedResponse) Write(b []byte) (int, error) {
	w.started = true
	return w.body.Write(b)
}

// isDeliveryPath reports whether path is a connector's webhook, which providers call without a
// token.
func isDeliveryPath(path string) bool {
	return strings.HasPrefix(path, "/v1/connectors/") && strings.HasSuffix(path, "/deliveries")
}

// IsDelivery reports whether r posts a form or a provider's event to a connector.
func IsDelivery(r *http.Request) bool {
	return r.Method == http.MethodPost && isDeliveryPath(r.URL.Path)
}

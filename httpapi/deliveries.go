package httpapi

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"time"

	"github.com/gorilla/mux"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors"
	"github.com/rondohq/rondo/httpapi/connectors/ingest"
)

// Messaging providers call /v1/connectors/{id}/deliveries without a token. Each delivery is
// authenticated by its signature or a shared secret before it is parsed, so the path is not in
// the route table. The response is 2xx only once everything is committed.

const deliveriesPath = "/v1/connectors/{id}/deliveries"

// maxDeliveryBytes limits a delivery's body. A longer email is truncated, because its text is
// not stored anyway.
const maxDeliveryBytes = 768 << 10

// maxMetaDeliveryBytes is the limit for Meta, which batches up to 3 MB. maxHugeBodies bounds the
// memory of such bodies, which are read before their signature can be checked.
const (
	maxMetaDeliveryBytes = 3 << 20
	maxHugeBodies        = 32
)

// deliveryRoute identifies deliveries in metrics and logs.
var deliveryRoute = &route{kind: messages, method: http.MethodPost, path: deliveriesPath}

func serveDeliveries(a *api, r *mux.Router) {
	r.HandleFunc(deliveriesPath, func(w http.ResponseWriter, req *http.Request) {
		started := time.Now()
		status, err := deliver(a, w, req)
		a.meter.answered(deliveryRoute, status, time.Since(started))
		got := answer{status: status}
		if err != nil {
			got.body = &problem{body: problemBody{Code: err.reason}}
		}
		logCall(a, req, deliveryRoute, got, status, time.Since(started))
	})
}

// A deliveryRefusal is the reason a delivery was rejected.
type deliveryRefusal struct {
	status int
	reason string
	detail string
}

// deliver serves a delivery. It returns the status and, if rejected, the reason.
func deliver(a *api, w http.ResponseWriter, r *http.Request) (status int, refused *deliveryRefusal) {
	connector, body, refused := arrive(a, w, r)
	var response *providerResponse
	if refused == nil {
		response, refused = takeDelivery(a, r, connector, body)
	}
	if refused != nil && refused.status == http.StatusUnauthorized && response == nil {
		now, newer, err := newerConnector(a, connector.ID, connector.Revision) // its secrets may have changed
		switch {
		case newer:
			connector = now
			response, refused = takeDelivery(a, r, connector, body)
		case err != nil:
			refused = notNow(err)
		}
	}
	if refused == nil {
		a.meter.delivered(connector, "taken")
		a.heard.note(a, fsm.ConnectorNote{ID: connector.ID, Event: true})
		return response.send(w), nil
	}
	if refused.reason == codeNoSecretKey {
		if status, ok := deliverElsewhere(a, w, r, body); ok {
			return status, nil // the other node has counted it
		}
	}
	if connector.ID != "" {
		if refused.status == http.StatusTooManyRequests {
			a.meter.delivered(connector, "busy")
		} else {
			a.meter.delivered(connector, refused.reason)
			a.heard.note(a, fsm.ConnectorNote{ID: connector.ID, Refused: 1, Reason: refused.reason, Detail: fsm.Fitting(refused.detail, store.MaxAttributeRunes)})
		}
	}
	if response != nil {
		return response.send(w), refused
	}
	if refused.status >= http.StatusInternalServerError || refused.status == http.StatusTooManyRequests {
		w.Header().Set("Retry-After", "5")
	}
	return sendPlain(w, refused.status, "text/plain; charset=utf-8", refused.detail+"\n"), refused
}

func sendPlain(w http.ResponseWriter, status int, contentType, text string) int {
	w.Header().Set("Cache-Control", "no-store")
	w.Header().Set("X-Content-Type-Options", "nosniff")
	if contentType != "" {
		w.Header().Set("Content-Type", contentType)
	}
	w.WriteHeader(status)
	_, _ = io.WriteString(w, text)
	return status
}

// newerConnector looks for a revision of the connector other than known, where 0 means none is
// known. It returns an error if this node cannot tell yet, for example just after starting. That
// distinction matters because a provider may never retry a permanent rejection.
func newerConnector(a *api, id store.ConnectorID, known uint64) (c store.Connector, found bool, err error) {
	if c, found = a.authState.newest().Connectors.ByID(id); found && c.Revision != known {
		return c, true, nil
	}
	v, err := a.authState.confirmed(a.timeout)
	if c, found = v.Connectors.ByID(id); found && c.Revision != known {
		return c, true, nil
	}
	return store.Connector{}, false, err
}

// notNow converts err to a retryable rejection.
func notNow(err error) *deliveryRefusal {
	p := problemOf(err, &call{route: deliveryRoute, conditions: conditions{proposed: true}})
	return &deliveryRefusal{p.body.Status, p.body.Code, p.body.Detail}
}

// arrive looks up the connector and reads the body, if this node has capacity.
func arrive(a *api, w http.ResponseWriter, r *http.Request) (c store.Connector, body []byte, refused *deliveryRefusal) {
	if refused = refuseCrossSiteDelivery(r); refused != nil {
		return c, nil, refused
	}
	if err := a.lanes.precheck(r.Context(), deliveryRoute); err != nil {
		return c, nil, notNow(err)
	}
	if !servedForAnother(r.Context()) { // the forwarding node already counted it
		if late := a.rates.count(r.Context(), Principal{}); late != nil {
			return c, nil, notNow(late)
		}
	}
	id := store.ConnectorID(mux.Vars(r)["id"])
	c, known := a.cluster.View(0).Connectors.ByID(id) // not the cached view, which would miss a relay that was just set
	if !known {
		var err error
		switch c, known, err = newerConnector(a, id, 0); {
		case err != nil:
			return c, nil, notNow(err)
		case !known:
			return c, nil, &deliveryRefusal{http.StatusNotFound, "not_found", "connector not found; use the URL printed by rondo connector show"}
		}
	}
	if store.NotifierChannel(c.Kind) != 0 {
		return store.Connector{}, nil, &deliveryRefusal{http.StatusNotFound, "not_found", "this connector only sends notifications, and has no webhook URL"}
	}
	if r.ContentLength < 0 || r.ContentLength > smallBodyBytes {
		leave, err := a.lanes.enterLarge()
		if err != nil {
			return c, nil, notNow(err)
		}
		defer leave()
	}
	limit := maxDeliveryBytes
	if c.Kind == "whatsapp" && (r.ContentLength < 0 || r.ContentLength > maxDeliveryBytes) {
		select {
		case a.lanes.huge <- struct{}{}:
			defer func() { <-a.lanes.huge }()
		default:
			return c, nil, notNow(crowded(maxHugeBodies, fmt.Sprintf("request bodies over %d bytes", maxDeliveryBytes)))
		}
		limit = maxMetaDeliveryBytes
	}
	body, refused = readDelivery(w, r, c, limit, time.Now().Add(a.timeout))
	return c, body, refused
}

func readDelivery(w http.ResponseWriter, r *http.Request, c store.Connector, limit int, until time.Time) ([]byte, *deliveryRefusal) {
	deadlines := http.NewResponseController(w)
	watched := deadlines.SetReadDeadline(until) == nil
	body, err := io.ReadAll(io.LimitReader(r.Body, int64(limit)+1))
	switch {
	case err != nil || len(body) > limit:
		w.Header().Set("Connection", "close") // otherwise the server waits for the rest
	case watched:
		_ = deadlines.SetReadDeadline(time.Time{})
	}
	switch {
	case err != nil:
		return nil, &deliveryRefusal{http.StatusRequestTimeout, "body_incomplete", "the request body is incomplete"}
	case len(body) <= limit:
		return body, nil
	case c.Kind == "email":
		return body[:limit], nil
	}
	return nil, &deliveryRefusal{http.StatusRequestEntityTooLarge, "body_too_large", fmt.Sprintf("the delivery exceeds the limit of %d bytes", limit)}
}

// takeDelivery verifies, relays, parses and applies a delivery. If it returns both a response
// and a refusal, the provider gets the response and the refusal is only recorded.
func takeDelivery(a *api, r *http.Request, c store.Connector, body []byte) (*providerResponse, *deliveryRefusal) {
	channel, err := ingest.ChannelOf(c)
	if err != nil {
		return nil, &deliveryRefusal{http.StatusServiceUnavailable, string(connectors.NotSetUp), "the connector is not set up: " + err.Error()}
	}
	secrets, err := openSecrets(a, c, channel.Secrets())
	if err != nil {
		return nil, &deliveryRefusal{http.StatusServiceUnavailable, codeNoSecretKey, "cannot decrypt the secrets: " + err.Error()}
	}
	address, others := deliveryAddress(a, c, r)
	d := connectors.Delivery{Method: r.Method, Address: address, Others: others, Query: r.URL.RawQuery, Header: r.Header, Body: body, At: time.Now()}
	relayed, refused := relayDelivery(r.Context(), a, c, channel, d, secrets)
	if refused != nil {
		return relayed, refused
	}
	received, err := connectors.Receive(channel, d, secrets)
	var no *connectors.Refusal
	if errors.As(err, &no) {
		return relayed, &deliveryRefusal{statusOfRefusal(no.Reason), string(no.Reason), no.Detail}
	}
	if err != nil {
		return nil, &deliveryRefusal{http.StatusInternalServerError, codeInternal, "internal error"}
	}
	for _, e := range received.Events {
		a.meter.told(c, e)
	}
	switch refused := commitEvents(a, r, c, received.Events); {
	case refused == nil:
		return cmp.Or(relayed, thanksOf(received.Response)), nil
	case c.Kind == "twilio" && c.Setting("account") != "" && c.Setting("numbers") != "":
		return relayed, refused // the leader fetches the message later, so the other system's TwiML need not be lost
	default:
		return nil, refused
	}
}

// commitEvents returns nil once all events are committed, or a rejection that makes the provider
// retry.
func commitEvents(a *api, r *http.Request, c store.Connector, events []connectors.Event) *deliveryRefusal {
	// The events must be applied even if the provider disconnects first.
	ctx, cancel := context.WithTimeout(context.WithoutCancel(r.Context()), a.timeout)
	defer cancel()
	leave, err := a.lanes.enter(ctx, deliveryRoute)
	if err == nil {
		defer leave()
		err = ingest.TakeMany(ctx, takerOf(a), c, events)
	}
	switch {
	case err == nil:
		return nil
	case errors.Is(err, ingest.ErrLater):
		return &deliveryRefusal{http.StatusServiceUnavailable, "not_committed", err.Error()}
	default:
		return &deliveryRefusal{http.StatusServiceUnavailable, "not_committed", "the cluster cannot accept the delivery now; send it again"}
	}
}

func takerOf(a *api) ingest.Taker { return ingest.Taker{Cluster: a.cluster, Read: withNormalForms} }

// openSecrets decrypts the currently valid secret values.
func openSecrets(a *api, c store.Connector, settings []connectors.Setting) (connectors.Secrets, error) {
	secrets, now := connectors.Secrets{}, time.Now().UnixMilli()
	for _, s := range settings {
		for _, sealed := range c.SecretsAt(s.Name, now) {
			text, err := a.keys.Open(connectorPlace(c.ID, s.Name), sealed)
			if err != nil {
				return nil, fmt.Errorf("decrypt %s: %w", s.Name, err)
			}
			secrets[s.Name] = append(secrets[s.Name], text)
		}
	}
	return secrets, nil
}

func statusOfRefusal(reason connectors.Reason) int {
	switch reason {
	case connectors.NotSetUp:
		return http.StatusServiceUnavailable
	case connectors.WrongMethod, connectors.Unreadable:
		return http.StatusBadRequest
	default:
		return http.StatusUnauthorized
	}
}

// deliverElsewhere forwards the delivery to a node that can decrypt the secrets, if there is
// one, and relays the response.
func deliverElsewhere(a *api, w http.ResponseWriter, r *http.Request, body []byte) (status int, ok bool) {
	from, ok := a.serveElsewhere(r, body)
	if !ok {
		return 0, false
	}
	defer func() { _ = from.Body.Close() }()
	maps.Copy(w.Header(), from.Header)
	w.WriteHeader(from.StatusCode)
	_, _ = io.Copy(w, from.Body)
	return from.StatusCode, true
}

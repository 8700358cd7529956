package integrations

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
	"github.com/rondohq/rondo/httpapi/auth/keyring"
	"github.com/rondohq/rondo/httpapi/connectors"
	"github.com/rondohq/rondo/httpapi/connectors/ingest"
	"github.com/rondohq/rondo/httpapi/internal/operator"
	"github.com/rondohq/rondo/httpapi/internal/rest"
	"github.com/rondohq/rondo/httpapi/internal/visitor"
)

// Messaging providers call /v1/connectors/{id}/deliveries without a token. Each delivery is
// authenticated by its signature or a shared secret before it is parsed, so the path is not in
// the route table. Only a form's URL can be public; see delivery_form.go.
// The response is 2xx only once everything is committed.

const deliveriesPath = "/v1/connectors/{id}/deliveries"

// MaxDeliveryBytes limits a delivery's body. A longer email is truncated, because its text is
// not stored anyway.
const MaxDeliveryBytes = 768 << 10

// MaxMetaDeliveryBytes is the limit for Meta, which batches up to 3 MB.
const MaxMetaDeliveryBytes = 3 << 20

// deliveryRoute identifies deliveries in metrics and logs.
var deliveryRoute = &rest.Route{Kind: rest.KindMessage, Method: http.MethodPost, Path: deliveriesPath}

// RegisterDeliveryRoute adds the route that providers call. It is not in the route table, because a
// signature and not a token authenticates it.
func (h *Handlers) RegisterDeliveryRoute(a *rest.API, r *mux.Router) {
	r.HandleFunc(deliveriesPath, func(w http.ResponseWriter, req *http.Request) {
		started := time.Now()
		status, err := h.serveDelivery(a, w, req)
		a.Metrics.CountRequest(deliveryRoute, status, time.Since(started))
		got := rest.Response{Status: status}
		if err != nil {
			got.Body = &rest.Problem{Body: rest.ProblemBody{Code: err.reason}}
		}
		a.LogRequest(req, deliveryRoute, got, status, time.Since(started))
	})
}

// A deliveryRejection is the reason a delivery was rejected.
type deliveryRejection struct {
	status int
	reason string
	detail string
}

// serveDelivery serves a delivery. It returns the status and, if rejected, the reason.
func (h *Handlers) serveDelivery(a *rest.API, w http.ResponseWriter, r *http.Request) (status int, rejection *deliveryRejection) {
	connector, body, rejection := h.admitDelivery(a, w, r)
	if connector.Kind == fsm.FormKind && r.Method != http.MethodPost {
		return formPreflightResponse(r).send(w), nil
	}
	var response *providerResponse
	if rejection == nil {
		response, rejection = h.processDelivery(a, r, connector, body)
	}
	if rejection != nil && rejection.status == http.StatusUnauthorized && response == nil {
		now, newer, err := findNewerConnector(a, connector.ID, connector.Revision) // its secrets may have changed
		switch {
		case newer:
			connector = now
			response, rejection = h.processDelivery(a, r, connector, body)
		case err != nil:
			rejection = retryableRejection(err)
		}
	}
	if isHTMLForm(connector) {
		response = htmlFormResponse(r, connector, rejection)
	}
	if rejection == nil {
		h.metrics.countDelivery(connector, "taken")
		h.activity.record(a, fsm.ConnectorNote{ID: connector.ID, Event: true})
		if isRejectingByFault(connector) {
			h.activity.flushSoon(a)
		}
		return response.send(w), nil
	}
	if rejection.reason == rest.CodeNoSecretKey {
		if status, ok := forwardDelivery(a, w, r, body); ok {
			return status, nil // the other node has counted it
		}
	}
	if connector.ID != "" {
		h.recordRejection(a, r, connector, rejection)
	}
	mayBeHTMLForm := connector.ID == "" || isHTMLForm(connector) // a node that is busy or starting has not looked it up
	if mayBeHTMLForm && visitor.WantsRetryPage(r, rejection.status) {
		visitor.ServeRetryPage(w, r, rejection.status, body)
		return rejection.status, rejection
	}
	isWrongURL := rejection.status == http.StatusNotFound || rejection.reason == rest.CodeCrossOrigin
	if isWrongURL && visitor.IsFormScript(r) { // the script would take a response without CORS headers for an outage
		response = visitorResponse(r, http.StatusNotFound, "")
	}
	if response != nil {
		return response.send(w), rejection
	}
	if rejection.status >= http.StatusInternalServerError || rejection.status == http.StatusTooManyRequests {
		w.Header().Set("Retry-After", "5")
	}
	return writePlainResponse(w, rejection.status, "text/plain; charset=utf-8", rejection.detail+"\n"), rejection
}

// recordRejection counts a rejection, and notes it on the connector if it can mean a lost message.
func (h *Handlers) recordRejection(a *rest.API, r *http.Request, connector store.Connector, rejection *deliveryRejection) {
	switch {
	case isPageVisit(r):
		h.metrics.countDelivery(connector, string(connectors.Spam))
	case rejection.status == http.StatusTooManyRequests && connector.Kind != fsm.FormKind: // a visitor may not retry
		h.metrics.countDelivery(connector, "busy")
	default:
		h.metrics.countDelivery(connector, rejection.reason)
		h.activity.record(a, fsm.ConnectorNote{ID: connector.ID, Rejected: 1, Reason: rejection.reason,
			Detail: store.SanitizeText(rejection.detail, store.MaxAttributeRunes)})
		if !isRejectingByFault(connector) && operator.IsConnectorFault(connector, rejection.reason, rejection.detail) {
			h.activity.flushSoon(a)
		}
	}
}

func isRejectingByFault(c store.Connector) bool {
	return c.Stats.RejectedMs > c.Stats.EventMs && operator.IsConnectorFault(c, c.Stats.Reason, c.Stats.Detail)
}

func writePlainResponse(w http.ResponseWriter, status int, contentType, text string) int {
	w.Header().Set("Cache-Control", "no-store")
	w.Header().Set("X-Content-Type-Options", "nosniff")
	if contentType != "" {
		w.Header().Set("Content-Type", contentType)
	}
	w.WriteHeader(status)
	_, _ = io.WriteString(w, text)
	return status
}

// findNewerConnector looks for a revision of the connector other than known, where 0 means none is
// known. It returns an error if this node cannot tell yet, for example just after starting. That
// distinction matters because a provider may never retry a permanent rejection.
func findNewerConnector(a *rest.API, id store.ConnectorID, known uint64) (c store.Connector, found bool, err error) {
	if c, found = a.Auth.LocalState().Connectors.ByID(id); found && c.Revision != known {
		return c, true, nil
	}
	v, err := a.Auth.ConfirmedState(a.Timeout)
	if c, found = v.Connectors.ByID(id); found && c.Revision != known {
		return c, true, nil
	}
	return store.Connector{}, false, err
}

// retryableRejection converts err to a retryable rejection.
func retryableRejection(err error) *deliveryRejection {
	p := rest.ToProblem(err, &rest.Request{Route: deliveryRoute, Preconditions: rest.Preconditions{Proposed: true}})
	return &deliveryRejection{p.Body.Status, p.Body.Code, p.Body.Detail}
}

// admitDelivery looks up the connector and reads the body, if this node has capacity.
func (h *Handlers) admitDelivery(
	a *rest.API, w http.ResponseWriter, r *http.Request,
) (c store.Connector, body []byte, rejection *deliveryRejection) {
	if err := a.Lanes.Precheck(r.Context(), deliveryRoute); err != nil {
		return c, nil, retryableRejection(err)
	}
	if !rest.IsForwarded(r.Context()) { // the forwarding node already counted it
		if late := a.RateLimiter.Admit(r.Context(), rest.Principal{}); late != nil {
			return c, nil, retryableRejection(late)
		}
	}
	id := store.ConnectorID(mux.Vars(r)["id"])
	c, known := a.Cluster.View(0).Connectors.ByID(id) // not the cached view, which would miss a relay that was just set
	if !known {
		var err error
		if c, known, err = findNewerConnector(a, id, 0); err != nil {
			return c, nil, retryableRejection(err)
		}
	}
	if rejection = rejectCrossSiteDelivery(r); rejection != nil && c.Kind != fsm.FormKind {
		return store.Connector{}, nil, rejection
	}
	if !known {
		return c, nil, &deliveryRejection{http.StatusNotFound, "not_found", "connector not found; use the URL printed by rondo connector show"}
	}
	if store.ChannelOfNotifierKind(c.Kind) != 0 {
		return store.Connector{}, nil, &deliveryRejection{http.StatusNotFound, "not_found", "this connector only sends notifications, and has no webhook URL"}
	}
	if rejection = h.forms.countOrRejectRequest(r, c); rejection != nil {
		return c, nil, rejection
	}
	if r.ContentLength < 0 || r.ContentLength > rest.SmallBodyBytes {
		if boundary := connectors.MultipartBoundary(r.Header); c.Kind == fsm.FormKind && boundary != "" {
			body, rejection = h.forms.readUpload(w, r, boundary)
			return c, body, rejection
		}
		leave, err := a.Lanes.TryAcquireLargeBodySlot()
		if err != nil {
			return c, nil, retryableRejection(err)
		}
		defer leave()
	}
	limit := MaxDeliveryBytes
	if c.Kind == fsm.FormKind {
		limit = MaxFormTextBytes
	}
	if c.Kind == "whatsapp" && (r.ContentLength < 0 || r.ContentLength > MaxDeliveryBytes) {
		select {
		case a.Lanes.Huge <- struct{}{}:
			defer func() { <-a.Lanes.Huge }()
		default:
			return c, nil, retryableRejection(rest.TooBusyProblem(rest.MaxHugeBodies, fmt.Sprintf("request bodies over %d bytes", MaxDeliveryBytes)))
		}
		limit = MaxMetaDeliveryBytes
	}
	body, rejection = readDelivery(w, r, c, limit, time.Now().Add(a.Timeout))
	return c, body, rejection
}

func readDelivery(w http.ResponseWriter, r *http.Request, c store.Connector, limit int, until time.Time) ([]byte, *deliveryRejection) {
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
		return nil, &deliveryRejection{http.StatusRequestTimeout, "body_incomplete", "the request body is incomplete"}
	case len(body) <= limit:
		return body, nil
	case c.Kind == "email":
		return body[:limit], nil
	}
	return nil, &deliveryRejection{http.StatusRequestEntityTooLarge, "body_too_large", fmt.Sprintf("the delivery exceeds the limit of %d bytes", limit)}
}

// processDelivery verifies, relays, parses and applies a delivery. If it returns both a response
// and a refusal, the provider gets the response and the refusal is only recorded.
func (h *Handlers) processDelivery(a *rest.API, r *http.Request, c store.Connector, body []byte) (*providerResponse, *deliveryRejection) {
	channel, err := ingest.ChannelOf(c)
	if err != nil {
		return nil, &deliveryRejection{http.StatusServiceUnavailable, string(connectors.NotConfigured), "the connector is not set up: " + err.Error()}
	}
	secrets, err := decryptSecrets(a, c, channel.Secrets())
	if err != nil {
		return nil, &deliveryRejection{http.StatusServiceUnavailable, rest.CodeNoSecretKey, "cannot decrypt the secrets: " + err.Error()}
	}
	address, others := WebhookURL(a, c, r)
	d := connectors.Delivery{Method: r.Method, Address: address, OtherAddresses: others, Query: r.URL.RawQuery, Header: r.Header, Body: body, At: time.Now()}
	relayed, rejection := h.relayDelivery(r.Context(), a, c, channel, d, secrets)
	if rejection != nil {
		return relayed, rejection
	}
	isPublic := isPublicRequest(c, channel, d, secrets)
	if isPublic && len(secrets) > 0 { // admitDelivery could not tell whether it has the secret
		if rejection := h.forms.countPublicRequest(r, c); rejection != nil {
			return nil, rejection
		}
		secrets = nil
	}
	received, err := connectors.Receive(channel, d, secrets)
	if no, ok := errors.AsType[*connectors.Rejection](err); ok {
		if no.Item != nil {
			_ = h.commitEvents(a, r, c, []connectors.Event{*no.Item}) // the rejection is counted in any case
		}
		return relayed, &deliveryRejection{rejectionStatus(no.Reason), string(no.Reason), no.Detail}
	}
	if err != nil {
		return nil, &deliveryRejection{http.StatusInternalServerError, rest.CodeInternal, "internal error"}
	}
	if isPublic {
		if rejection := h.checkCaptcha(a, r, c, received.Events); rejection != nil {
			return nil, rejection
		}
	}
	for _, e := range received.Events {
		h.metrics.countProviderEvent(c, e)
	}
	h.learnNumbers(a, c, received.Events)
	switch rejection := h.commitEvents(a, r, c, received.Events); {
	case rejection == nil:
		if c.PollsTickets() {
			requestPoll(a, r, c)
		}
		return cmp.Or(relayed, newProviderResponse(received.Response)), nil
	case rejection.reason == string(connectors.ContactBlocked):
		return cmp.Or(relayed, newProviderResponse(received.Response)), rejection
	case c.Kind == "twilio" && c.Setting("account") != "" && c.Setting("numbers") != "":
		return relayed, rejection // the leader fetches the message later, so the other system's TwiML need not be lost
	default:
		return nil, rejection
	}
}

// commitEvents returns nil once all events are committed, or a rejection that makes the provider
// retry, unless it is for a blocked contact.
func (h *Handlers) commitEvents(a *rest.API, r *http.Request, c store.Connector, events []connectors.Event) *deliveryRejection {
	// The events must be applied even if the provider disconnects first.
	ctx, cancel := context.WithTimeout(context.WithoutCancel(r.Context()), a.Timeout)
	defer cancel()
	leave, err := a.Lanes.Enter(ctx, deliveryRoute)
	if err == nil {
		defer leave()
		err = ingest.IngestConcurrently(ctx, h.activity.newIngester(a), c, events)
	}
	switch {
	case err == nil:
		return nil
	case errors.Is(err, ingest.ErrContactBlocked):
		return &deliveryRejection{http.StatusOK, string(connectors.ContactBlocked), err.Error()}
	case errors.Is(err, ingest.ErrRetryLater):
		return &deliveryRejection{http.StatusServiceUnavailable, "not_committed", err.Error()}
	default:
		return &deliveryRejection{http.StatusServiceUnavailable, "not_committed", operator.ClusterUnavailableDetail}
	}
}

func newIngester(a *rest.API) ingest.Ingester {
	nowMs := func(v *store.State) int64 { return rest.ClusterNowMs(a.Cluster, v) }
	return ingest.Ingester{Cluster: a.Cluster, Normalize: rest.WithNormalizedAddresses, NowMs: nowMs}
}

// decryptSecrets decrypts the currently valid secret values.
func decryptSecrets(a *rest.API, c store.Connector, settings []connectors.SecretSetting) (connectors.Secrets, error) {
	secrets, now := connectors.Secrets{}, time.Now().UnixMilli()
	for _, s := range settings {
		for newer, sealed := range c.SecretsAt(s.Name, now) {
			text, err := a.Keys.Open(connectorSecretContext(c.ID, s.Name), sealed)
			if newer > 0 && errors.Is(err, keyring.ErrNoKey) {
				continue // the value was replaced because its encryption key is lost
			}
			if err != nil {
				return nil, fmt.Errorf("decrypt %s: %w", s.Name, err)
			}
			secrets[s.Name] = append(secrets[s.Name], text)
		}
	}
	return secrets, nil
}

func rejectionStatus(reason connectors.RejectionReason) int {
	switch reason {
	case connectors.NotConfigured:
		return http.StatusServiceUnavailable
	case connectors.WrongMethod, connectors.Unreadable, connectors.EmptyForm, connectors.Spam:
		return http.StatusBadRequest
	default:
		return http.StatusUnauthorized
	}
}

// forwardDelivery forwards the delivery to a node that can decrypt the secrets, if there is
// one, and relays the response.
func forwardDelivery(a *rest.API, w http.ResponseWriter, r *http.Request, body []byte) (status int, ok bool) {
	from, ok := a.ForwardRequest(r, body)
	if !ok {
		return 0, false
	}
	defer func() { _ = from.Body.Close() }()
	maps.Copy(w.Header(), from.Header)
	w.WriteHeader(from.StatusCode)
	_, _ = io.Copy(w, from.Body)
	return from.StatusCode, true
}

// rejectCrossSiteDelivery is rejectCrossSite for providers' webhooks. Some providers send an
// Origin, so only Sec-Fetch-Site marks a browser here. The signature stops the rest.
func rejectCrossSiteDelivery(r *http.Request) *deliveryRejection {
	if r.Header.Get("Sec-Fetch-Site") == "" || rest.SameOrigin.Check(r) == nil {
		return nil
	}
	return &deliveryRejection{http.StatusForbidden, rest.CodeCrossOrigin, "the delivery was rejected because a browser sent it from a page of another origin; send it from a server"}
}

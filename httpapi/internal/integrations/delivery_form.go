package integrations

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors"
	"github.com/rondohq/rondo/httpapi/connectors/ingest"
	"github.com/rondohq/rondo/httpapi/internal/rest"
	"github.com/rondohq/rondo/httpapi/internal/visitor"
	"github.com/rondohq/rondo/httpapi/limit/ratelimit"
)

// A form connector's URL is in a public page, and browsers on any site post to it.
//
// Invariant: the response depends only on the request, the connector's settings, the CAPTCHA's verdict and whether the
// cluster is available. It is the same for a new, a known and a blocked contact, for a duplicate and for spam.

// Limits of form connectors, on each node.
const (
	MaxFormTextBytes   = visitor.MaxTextBytes
	MaxFormUploadBytes = visitor.MaxUploadBytes

	maxFormUploads    = 64 // at a time
	formUploadTimeout = 30 * time.Second
	maxFormVisitors   = 10_000
)

// The rates at which a connector without a secret accepts requests.
var (
	formVisitorRate   = ratelimit.Rate{PerSecond: 1, Burst: 60}
	formConnectorRate = ratelimit.Rate{PerSecond: 10, Burst: 600}
)

const codeFormRateLimited = "too_many_submissions"

// formLimits enforces the limits of a node's form connectors.
type formLimits struct {
	visitors, connectors *ratelimit.Limiter

	// Uploads are slow, so they have their own slots and cannot take those of the API's large bodies.
	uploads chan struct{}
}

func newFormLimits() formLimits {
	return formLimits{ratelimit.New(maxFormVisitors), ratelimit.New(store.MaxConnectors), make(chan struct{}, maxFormUploads)}
}

func isHTMLForm(c store.Connector) bool {
	return c.Kind == fsm.FormKind && connectors.Form{Provider: c.Setting(ingest.ProviderSetting)}.IsHTML()
}

// countOrRejectRequest counts a request to a form that has no signing secret.
func (l formLimits) countOrRejectRequest(r *http.Request, c store.Connector) *deliveryRejection {
	hasSecret := slices.ContainsFunc(c.Secrets, func(s store.ConnectorSecret) bool { return s.Name != store.CaptchaSecret })
	if !isHTMLForm(c) || hasSecret || r.Method != http.MethodPost {
		return nil
	}
	return l.countPublicRequest(r, c)
}

// countPublicRequest checks the visitor's limit first, so that one sender cannot use up the connector's.
func (l formLimits) countPublicRequest(r *http.Request, c store.Connector) *deliveryRejection {
	sender := string(c.ID) + " " + rest.ClientIDOf(r.Context())
	if l.visitors.Reserve(sender, formVisitorRate) == 0 && l.connectors.Reserve(string(c.ID), formConnectorRate) == 0 {
		return nil
	}
	return &deliveryRejection{http.StatusTooManyRequests, codeFormRateLimited,
		"the form exceeded its rate limit; if real visitors are affected, see /manual/forms#spam-and-limits"}
}

// readUpload reads a multipart form and discards its files.
func (l formLimits) readUpload(w http.ResponseWriter, r *http.Request, boundary string) ([]byte, *deliveryRejection) {
	select {
	case l.uploads <- struct{}{}:
		defer func() { <-l.uploads }()
	default:
		return nil, retryableRejection(rest.TooBusyProblem(maxFormUploads, "forms with files"))
	}
	deadlines := http.NewResponseController(w)
	_ = deadlines.SetReadDeadline(time.Now().Add(formUploadTimeout)) // test connections have no deadlines
	limited := http.MaxBytesReader(w, r.Body, MaxFormUploadBytes)
	body, err := connectors.ReadWithoutFiles(limited, boundary, MaxFormTextBytes)
	if err == nil {
		_, err = io.Copy(io.Discard, limited) // whatever follows the last boundary
	}
	if err == nil {
		_ = deadlines.SetReadDeadline(time.Time{})
		return body, nil
	}
	w.Header().Set("Connection", "close")
	if _, tooLarge := errors.AsType[*http.MaxBytesError](err); tooLarge || errors.Is(err, connectors.ErrTextTooLarge) {
		detail := fmt.Sprintf("the form exceeds the limit of %d bytes, or of %d bytes without its files", MaxFormUploadBytes, MaxFormTextBytes)
		return nil, &deliveryRejection{http.StatusRequestEntityTooLarge, "body_too_large", detail}
	}
	return nil, &deliveryRejection{http.StatusBadRequest, "body_incomplete", "the multipart body is incomplete or malformed"}
}

// formPreflightResponse answers any method but POST. Crawlers follow a form's URL, so this is not recorded
// as a rejection.
func formPreflightResponse(r *http.Request) *providerResponse {
	if r.Method == http.MethodGet && r.URL.Query().Has("_probe") { // the printed form's script asks whether Rondo is reachable
		header := http.Header{"Content-Type": {"image/svg+xml"}, "Cache-Control": {"no-store"}}
		return &providerResponse{http.StatusOK, header, `<svg xmlns="http://www.w3.org/2000/svg" width="1" height="1"/>`}
	}
	response := visitorResponse(r, http.StatusMethodNotAllowed, "")
	if r.Method == http.MethodOptions {
		response.status, response.body = http.StatusNoContent, ""
		response.header.Set("Access-Control-Allow-Headers", "Content-Type, X-Requested-With")
		response.header.Set("Access-Control-Max-Age", "600")
	}
	response.header.Set("Allow", "OPTIONS, POST")
	return response
}

// htmlFormResponse returns what a visitor gets for a submission. rejection may be nil. Its detail is for
// the operator, who finds it on the connector.
func htmlFormResponse(r *http.Request, c store.Connector, rejection *deliveryRejection) *providerResponse {
	if rejection != nil && rejection.reason == string(connectors.CaptchaFailed) {
		response := visitor.NewCaptchaResponse(r)
		return &providerResponse{response.Status, response.Header, response.Body}
	}
	if rejection != nil && rejection.reason != string(connectors.Spam) && rejection.reason != string(connectors.ContactBlocked) {
		return visitorResponse(r, rejection.status, "")
	}
	return visitorResponse(r, http.StatusOK, c.Setting(ingest.RedirectSetting))
}

func visitorResponse(r *http.Request, status int, redirect string) *providerResponse {
	response := visitor.NewResponse(r, status, redirect)
	return &providerResponse{response.Status, response.Header, response.Body}
}

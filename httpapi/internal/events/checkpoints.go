package events

import (
	"context"
	"net/http"

	"golang.org/x/mod/sumdb/note"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/render"
	"github.com/rondohq/rondo/httpapi/internal/rest"
	"github.com/rondohq/rondo/httpapi/internal/strictjson"
)

var checkpointRoutes = []rest.Route{
	{Kind: rest.KindAdmin, Method: "POST", Path: "/v1/checkpoints", Permission: "events.read", Action: rest.BodyAction[checkpointRequest, checkpointView](createCheckpoint), RouteDoc: rest.RouteDoc{
		ID: "createCheckpoint", Summary: "Sign a checkpoint of the event history", Tag: "events",
		Description: "Returns a checkpoint that covers every event so far, and signs one if necessary. The first request creates the signing key. " +
			"Needs an unscoped auditor or admin token. See [Signed history](/manual/events#signed-history).",
		Rejections: []store.RejectionReason{store.NotPermitted, store.NotFound, store.UpgradeUnfinished},
	}},
	{Kind: rest.KindRead, Method: "GET", Path: "/v1/checkpoints/latest", Permission: "events.read", Action: rest.ReadAction[checkpointView](getCheckpoint), RouteDoc: rest.RouteDoc{
		ID: "getCheckpoint", Summary: "Get the newest checkpoint", Tag: "events", Rejections: []store.RejectionReason{store.NotFound},
	}},
	{Kind: rest.KindRead, Method: "GET", Path: "/v1/checkpoints/key", Permission: "events.read", Action: rest.ReadAction[signingKeyView](getSigningKey), RouteDoc: rest.RouteDoc{
		ID: "getSigningKey", Summary: "Get the public key that signs the event history", Tag: "events", Rejections: []store.RejectionReason{store.NotFound},
	}},
	{Kind: rest.KindAdmin, Method: "POST", Path: "/v1/checkpoints/key", Permission: "access.write", Action: rest.BodyAction[signingKeyRequest, signingKeyView](replaceSigningKey), RouteDoc: rest.RouteDoc{
		ID: "replaceSigningKey", Summary: "Replace the key that signs the event history", Tag: "events",
		Description: "Replaces a lost or leaked key. New checkpoints still extend the earlier ones, which need the old public key.",
		Rejections:  []store.RejectionReason{store.UpgradeUnfinished},
	}},
}

// A checkpointRequest is an empty request.
type checkpointRequest struct{}

// A checkpointView is a signed statement of the event history.
type checkpointView struct {
	Checkpoint string `json:"checkpoint"` // The checkpoint, as a signed note. Store it unchanged.
	Event      string `json:"event"`      // The id of its `checkpoint.signed` event, which an export must reach.
}

// A signingKeyRequest is a request to replace the signing key.
type signingKeyRequest struct {
	// The current public key. If another key is current, nothing changes, so the request is safe to repeat.
	Replaces string `json:"replaces"`
}

// A signingKeyView is the key that verifies checkpoints and signed events.
type signingKeyView struct {
	PublicKey string `json:"public_key"` // The Ed25519 public key, in the format of signed notes.
}

var (
	checkpointRequestShape = strictjson.ShapeOf[checkpointRequest]()
	signingKeyRequestShape = strictjson.ShapeOf[signingKeyRequest]()
)

func viewCheckpoint(v *store.State) checkpointView {
	return checkpointView{v.Signing.Checkpoint, v.Signing.Event.String()}
}

func createCheckpoint(a *rest.API, c *rest.Request) (rest.Response, error) {
	if _, err := rest.DecodeBody[checkpointRequest](c, checkpointRequestShape); err != nil {
		return rest.Response{}, err
	}
	v, err := a.Cluster.Read(c.Ctx, false, 0)
	if err == nil {
		err = requireEveryEvent(v, c.Principal)
	}
	if err == nil {
		v, err = signAllEvents(c.Ctx, a, v)
	}
	if err != nil {
		return rest.Response{}, err
	}
	return rest.Response{Status: http.StatusOK, Body: viewCheckpoint(v), Index: v.Index, Outcome: rest.OutcomeCommitted}, nil
}

func getCheckpoint(a *rest.API, c *rest.Request) (rest.Response, error) {
	v, err := a.ReadState(c)
	if err != nil {
		return rest.Response{}, err
	}
	if v.Signing.Checkpoint == "" {
		return rest.Response{}, notSignedProblem(v)
	}
	return rest.OKResponse(v, viewCheckpoint(v))
}

func getSigningKey(a *rest.API, c *rest.Request) (rest.Response, error) {
	v, err := a.ReadState(c)
	if err != nil {
		return rest.Response{}, err
	}
	if v.Signing.PublicKey == "" {
		return rest.Response{}, notSignedProblem(v)
	}
	return rest.OKResponse(v, signingKeyView{v.Signing.PublicKey})
}

func replaceSigningKey(a *rest.API, c *rest.Request) (rest.Response, error) {
	body, err := rest.DecodeBody[signingKeyRequest](c, signingKeyRequestShape)
	if err != nil {
		return rest.Response{}, err
	}
	if _, err := note.NewVerifier(body.Replaces); err != nil {
		return rest.Response{}, rest.ValidationProblem(strictjson.BodyError("/replaces", "format", "must be the current public key, from GET /v1/checkpoints/key"))
	}
	v, err := putSigningKey(c.Ctx, a, a.Cluster.View(0), body.Replaces)
	if err != nil {
		return rest.Response{}, err
	}
	if v.Signing.PublicKey == "" {
		return rest.Response{}, notSignedProblem(v)
	}
	return rest.Response{Status: http.StatusOK, Body: signingKeyView{v.Signing.PublicKey}, Index: v.Index, Outcome: rest.OutcomeCommitted}, nil
}

func notSignedProblem(v *store.State) error {
	p := rest.NewProblem(http.StatusNotFound, string(store.NotFound), rest.Rejections[store.NotFound].Title,
		"the event history has not been signed yet; an auditor or admin can start with POST /v1/checkpoints")
	p.Index = v.Index
	return p
}

// requireEveryEvent rejects a caller from whom some events are hidden.
func requireEveryEvent(v *store.State, by rest.Principal) error {
	if by.Token == nil || render.CanSeeEveryEvent(by.Caller(v)) {
		return nil
	}
	return rest.RejectionProblem(&store.Rejection{Reason: store.NotPermitted,
		Detail: "this token cannot see every event, so it cannot have the history signed; use an unscoped auditor or admin token"}, store.IdempotencyKey{})
}

// signerForStream parses the parameter signed. It returns nil for a stream without signatures.
func signerForStream(ctx context.Context, a *rest.API, v *store.State, by rest.Principal, q rest.QueryParams) (note.Signer, error) {
	switch text, given := q["signed"]; {
	case !given || text == "false":
		return nil, nil //nolint:nilnil // nil is a valid result
	case text != "true":
		return nil, rest.ValidationProblem(strictjson.QueryError("signed", "unknown_value", "must be true or false"))
	}
	for _, name := range eventParameters {
		if _, given := q[name]; given && name != "signed" && name != "after" {
			return nil, rest.ValidationProblem(strictjson.QueryError("signed", "ambiguous", "only the whole history can be signed; omit "+name+" or signed"))
		}
	}
	if err := requireEveryEvent(v, by); err != nil {
		return nil, err
	}
	signer, _, err := openSigner(ctx, a, v)
	return signer, err
}

// sendSigned signs an event for this stream alone. previous is the position before it.
func (s *eventStream) sendSigned(e *feedEvent, previous store.RecordID) {
	if previous != s.lastSigned || previous.IsZero() { // a position from the client or a reset need not be an event
		before, _ := store.First(e.view.Records.Before(e.record.ID))
		previous = before.ID
	}
	s.lastSigned = e.record.ID
	shown, err := render.ViewSignedEvent(e.view, e.record, previous, s.signer)
	if err != nil { // the event is still sent, and verification will name it
		s.events.api.Log.Error("cannot sign an event", "error", err)
	}
	s.writer.writeEvent(newEncodedEvent(shown))
}

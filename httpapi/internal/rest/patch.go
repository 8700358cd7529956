package rest

import (
	"encoding/json"
	"fmt"
	"mime"
	"net/http"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/strictjson"
	"github.com/rondohq/rondo/httpapi/omitted"
)

// A PATCH (RFC 7396) is implemented as a PUT of the GET view with the changes merged in. The PUT
// applies only if the resource has not changed since it was read (fsm.Amendment), and is retried
// otherwise. Read-only fields are dropped according to the PUT's shape, so every field that PUT
// accepts can be patched.

// ContentTypeMergePatch is the media type of RFC 7396. Plain JSON is accepted too.
const ContentTypeMergePatch = "application/merge-patch+json"

// A Patchable is a kind of resource that supports PATCH.
type Patchable struct {
	Kind  store.ResourceKind
	Shape *strictjson.Shape // shape of the PUT body

	view   func(v *store.State, id string) (Versioned, bool)
	put    handler // applies the merged body
	replay handler // replays a known idempotency key, ignoring the body
}

// patch is the PATCH handler.
func (n Patchable) patch(a *API, c *Request) (Response, error) {
	requested, err := n.read(c)
	if err != nil {
		return Response{}, err
	}
	canonical, err := json.Marshal(requested)
	if err != nil {
		return Response{}, fmt.Errorf("canonicalise patch: %w", err)
	}
	c.patch = canonical
	if c.Sandbox == nil && c.Sequencer == nil { // a line of a batch waits for other lines, so it must hold no lock
		unlock, err := a.patchLocks.lock(c.Ctx, resourceName{n.Kind, c.Path["id"]})
		if err != nil {
			return Response{}, err
		}
		defer unlock()
	}
	return c.RetryOnConflict(func() (Response, error) { return n.attempt(a, c, requested, canonical) })
}

// StatedValue returns the value of a field in the body that the caller has sent with a PUT or a PATCH, or nil.
func (c *Request) StatedValue(path ...string) any { return omitted.ValueAt(c.statedFields(), path) }

func (c *Request) statedFields() map[string]any {
	if c.sentPut != nil {
		return c.sentPut.fields
	}
	body := c.Body
	if c.patch != nil {
		body = c.patch
	}
	stated, _ := strictjson.DecodeObject(body) // an invalid body states nothing
	return stated
}

// read parses the patch. Null is allowed anywhere, and removes the value or resets it to its
// default.
func (n Patchable) read(c *Request) (map[string]any, error) {
	c.FieldErrors = nil
	if !strictjson.ScanPatch(c.Body, n.Shape, &c.FieldErrors) || len(c.FieldErrors) > 0 {
		return nil, ValidationProblem(c.FieldErrors[:min(len(c.FieldErrors), strictjson.MaxFieldErrors)]...)
	}
	requested, err := strictjson.DecodeObject(c.Body)
	if err != nil {
		return nil, ValidationProblem(strictjson.BodyError("", "malformed", strictjson.TruncateInput(err.Error())))
	}
	return requested, nil
}

// attempt merges the patch into the current resource and proposes the result. If the idempotency
// key is known, it replays the stored outcome, even if the resource has changed since.
func (n Patchable) attempt(a *API, c *Request, requested map[string]any, canonical []byte) (Response, error) {
	id := c.Path["id"]
	v, err := a.ReadState(c)
	if err != nil {
		return Response{}, err
	}
	if _, known := v.Keys.StoredOutcome(c.Key, v.NowMs); known {
		c.Amendment = fsm.PatchMarkerOf(id, canonical, 0)
		return n.replay(a, c)
	}
	current, ok := n.view(v, id)
	if !ok {
		return Response{}, NotFoundError(v, n.Kind.String(), id)
	}
	if c.Body, err = PatchedBody(n.Shape, current, requested); err != nil {
		return Response{}, err
	}
	c.Amendment = fsm.PatchMarkerOf(id, canonical, current.RevisionNumber())
	return n.put(a, c)
}

// DraftRequest returns a request by the same caller, whose body is the PUT that would save a patch.
func (n Patchable) DraftRequest(c *Request, v *store.State, patch []byte) (*Request, error) {
	draft := *c
	draft.Body = patch
	requested, err := n.read(&draft)
	if err != nil {
		return nil, err
	}
	current, ok := n.view(v, c.Path["id"])
	if !ok {
		return nil, NotFoundError(v, n.Kind.String(), c.Path["id"])
	}
	draft.Body, err = PatchedBody(n.Shape, current, requested)
	return &draft, err
}

// PatchedBody returns a PUT body: the writable fields of current, with the patch applied.
func PatchedBody(of *strictjson.Shape, current Versioned, requested map[string]any) ([]byte, error) {
	writable, err := writableFields(of, current)
	if err != nil {
		return nil, err
	}
	data, err := json.Marshal(strictjson.ApplyMergePatch(writable, requested))
	if err != nil {
		return nil, fmt.Errorf("encode patched resource: %w", err)
	}
	return data, nil
}

func writableFields(of *strictjson.Shape, current Versioned) (map[string]any, error) {
	data, err := json.Marshal(current)
	if err != nil {
		return nil, fmt.Errorf("encode patch target: %w", err)
	}
	now, err := strictjson.DecodeObject(data)
	if err != nil {
		return nil, fmt.Errorf("decode patch target: %w", err)
	}
	writable, _ := of.WritableFields(now).(map[string]any)
	return writable, nil
}

// rejectOtherPatchFormats rejects other patch formats, which would be misinterpreted as a merge
// patch.
func rejectOtherPatchFormats(r *http.Request) error {
	declared := r.Header.Get("Content-Type")
	media, _, err := mime.ParseMediaType(declared)
	if declared == "" || err == nil && (media == ContentTypeMergePatch || media == "application/json") {
		return nil
	}
	return NewProblem(http.StatusUnsupportedMediaType, "content_type", "Body is not a merge patch",
		fmt.Sprintf("unsupported content type %q; send a UTF-8 JSON merge patch (RFC 7396) with Content-Type: %s", strictjson.TruncateInput(declared), ContentTypeMergePatch))
}

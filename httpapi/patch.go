package httpapi

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"mime"
	"net/http"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// A PATCH (RFC 7396) is implemented as a PUT of the GET view with the changes merged in. The PUT
// applies only if the resource has not changed since it was read (fsm.Amendment), and is retried
// otherwise. Read-only fields are dropped according to the PUT's shape, so every field that PUT
// accepts can be patched.

// contentTypeMergePatch is the media type of RFC 7396. Plain JSON is accepted too.
const contentTypeMergePatch = "application/merge-patch+json"

// maxAttempts limits the attempts of a PATCH that conflicts with concurrent writes.
const maxAttempts = 5

// A patchable is a noun that supports PATCH.
type patchable struct {
	kind  store.Noun
	shape *shape // shape of the PUT body

	view  func(v *store.State, id string) (versioned, bool)
	put   handler // applies the merged body
	again handler // replays a known idempotency key, ignoring the body
}

// patch is the PATCH handler.
func (n patchable) patch(a *api, c *request) (response, error) {
	requested, err := n.read(c)
	if err != nil {
		return response{}, err
	}
	canonical, err := json.Marshal(requested)
	if err != nil {
		return response{}, fmt.Errorf("canonicalise patch: %w", err)
	}
	return retryOnConflict(func() (response, error) { return n.attempt(a, c, requested, canonical) })
}

// retryOnConflict retries attempt after a concurrent write, up to maxAttempts times in all.
func retryOnConflict(attempt func() (response, error)) (response, error) {
	for n := 1; ; n++ {
		got, err := attempt()
		var p *problem
		if n == maxAttempts || !errors.As(err, &p) || p.body.Code != string(store.Outdated) {
			return got, err
		}
	}
}

// read parses the patch. Null is allowed anywhere, and removes the value or resets it to its
// default.
func (n patchable) read(c *request) (map[string]any, error) {
	c.fieldErrors = nil
	if !scanPatch(c.body, n.shape, &c.fieldErrors) || len(c.fieldErrors) > 0 {
		return nil, validationProblem(c.fieldErrors[:min(len(c.fieldErrors), maxFieldErrors)]...)
	}
	requested, err := decodeObject(c.body)
	if err != nil {
		return nil, validationProblem(bodyError("", "malformed", truncateInput(err.Error())))
	}
	return requested, nil
}

// attempt merges the patch into the current resource and proposes the result. If the idempotency
// key is known, it replays the stored outcome, even if the resource has changed since.
func (n patchable) attempt(a *api, c *request, requested map[string]any, canonical []byte) (response, error) {
	id := c.path["id"]
	v, err := a.readState(c)
	if err != nil {
		return response{}, err
	}
	if _, known := v.Keys.Operation(c.key, v.NowMs); known {
		c.amends = fsm.AmendmentOf(id, canonical, 0)
		return n.again(a, c)
	}
	shown, ok := n.view(v, id)
	if !ok {
		return response{}, notFoundError(v, n.kind.String(), id)
	}
	if c.body, err = patchedBody(n.shape, shown, requested); err != nil {
		return response{}, err
	}
	c.amends = fsm.AmendmentOf(id, canonical, shown.revisionNumber())
	return n.put(a, c)
}

// patchedBody returns a PUT body: the writable fields of shown, with the patch applied.
func patchedBody(of *shape, shown versioned, requested map[string]any) ([]byte, error) {
	data, err := json.Marshal(shown)
	if err != nil {
		return nil, fmt.Errorf("encode patch target: %w", err)
	}
	now, err := decodeObject(data)
	if err != nil {
		return nil, fmt.Errorf("decode patch target: %w", err)
	}
	writable, _ := of.writableFields(now).(map[string]any)
	if data, err = json.Marshal(applyMergePatch(writable, requested)); err != nil {
		return nil, fmt.Errorf("encode patched resource: %w", err)
	}
	return data, nil
}

// writableFields returns the parts of a view that a PUT accepts.
func (s *shape) writableFields(shown any) any {
	switch value := shown.(type) {
	case map[string]any:
		if s.kind != shapeObject {
			return value
		}
		kept := map[string]any{}
		for name, inner := range value {
			if f, known := s.fields[name]; known && inner != nil {
				kept[name] = f.shape.writableFields(inner)
			}
		}
		return kept
	case []any:
		list := make([]any, 0, len(value))
		for _, element := range value {
			list = append(list, s.elem.writableFields(element))
		}
		return list
	default:
		return value
	}
}

// applyMergePatch implements MergePatch (RFC 7396, section 2) for two objects. It does not modify target.
func applyMergePatch(target, patch map[string]any) map[string]any {
	result := make(map[string]any, len(target)+len(patch))
	for name, value := range target {
		result[name] = value
	}
	for name, value := range patch {
		inner, isObject := value.(map[string]any)
		switch {
		case value == nil:
			delete(result, name)
		case isObject:
			old, _ := result[name].(map[string]any)
			result[name] = applyMergePatch(old, inner)
		default:
			result[name] = value
		}
	}
	return result
}

// decodeObject decodes a JSON object, preserving numbers verbatim.
func decodeObject(data []byte) (map[string]any, error) {
	decoder := json.NewDecoder(bytes.NewReader(data))
	decoder.UseNumber()
	value := map[string]any{}
	if err := decoder.Decode(&value); err != nil {
		return nil, fmt.Errorf("decode an object: %w", err)
	}
	return value, nil
}

// rejectOtherPatchFormats rejects other patch formats, which would be misinterpreted as a merge patch.
func rejectOtherPatchFormats(r *http.Request) error {
	declared := r.Header.Get("Content-Type")
	media, _, err := mime.ParseMediaType(declared)
	if declared == "" || err == nil && (media == contentTypeMergePatch || media == "application/json") {
		return nil
	}
	return newProblem(http.StatusUnsupportedMediaType, "content_type", "Body is not a merge patch",
		fmt.Sprintf("unsupported content type %q; send a UTF-8 JSON merge patch (RFC 7396) with Content-Type: %s", truncateInput(declared), contentTypeMergePatch))
}

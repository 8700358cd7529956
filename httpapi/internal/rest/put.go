package rest

import (
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"slices"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/strictjson"
	"github.com/rondohq/rondo/httpapi/omitted"
)

// The PUT of a resource has three steps. The node adds the stored values of the kept fields to the body, fills in the defaults
// (for both, see package omitted), and proposes the command. If it has read a value, the command applies only while the resource
// is unchanged, like a PATCH.
//
// Invariant: a retry is recognised by the body that the client sent, which the first two steps do not affect.

// PutActionWith returns the action for a PUT whose handler decodes and proposes the command.
func (n *Resource[ID, H, R, V, P]) PutActionWith(put handler) Action {
	h := putHandler{resource: n.Patchable(), keptFields: omitted.KeptFieldsOf(TypeOf[P]()), put: put}
	return BodyAction[P, V](h.handlePut)
}

type putHandler struct {
	resource   Patchable
	keptFields omitted.KeptFields
	put        handler
}

// A sentPut is the body of a PUT as its client sent it.
type sentPut struct {
	body      []byte
	fields    map[string]any
	canonical []byte

	level uint32             // the feature level that the node knew when it read the body
	kept  omitted.KeptFields // as far as they follow from the body alone
}

func (h putHandler) handlePut(a *API, c *Request) (Response, error) {
	fields, err := strictjson.DecodeObject(c.Body)
	if err != nil {
		return h.put(a, c) // it reports the error
	}
	if err := a.AwaitFirstLeaderContact(c); err != nil {
		return Response{}, err
	}
	v, release := a.Cluster.Borrow(0)
	c.sentPut = &sentPut{body: c.Body, fields: fields, level: v.FeatureLevel, kept: h.keptFields.KeptBy(fields, nil)}
	release()
	c.sentPut.canonical, _ = json.Marshal([]any{"PUT", fields}) // decoded JSON always encodes
	response, err := h.putKeepingFields(a, c)
	if !hasCode(err, store.KeyReused) {
		return response, err
	}
	// The previous feature level identified a PUT by its amendment, or else by its command. A node of the previous release built
	// that from the body as it was sent, and without today's new defaults.
	c.looksUpKey = true
	c.Amendment = c.amendmentOfPut(0)
	for _, c.actsAsPreviousRelease = range []bool{false, true} {
		response, lookupErr := h.put(a, c)
		if p, isRejected := errors.AsType[*Problem](lookupErr); response.Replayed || isRejected && p.replayed {
			return response, lookupErr
		}
		c.Body = c.sentPut.body
	}
	return Response{}, err
}

func hasCode(err error, reason store.RejectionReason) bool {
	p, isRejected := errors.AsType[*Problem](err)
	return isRejected && p.Body.Code == string(reason)
}

// hashOfSentPut returns what identifies the request under its idempotency key, or zero if its command does. A body can have a
// password, and a snapshot has the hash but not the key, so the key is part of the hash.
func (c *Request) hashOfSentPut(a *API) store.KeyHash {
	if c.sentPut == nil {
		return store.KeyHash{}
	}
	v, release := a.Cluster.Borrow(0)
	defer release()
	if !v.Has(feature.ClientHashes) {
		return store.KeyHash{}
	}
	request := fmt.Appendf(nil, "%q %q %s", c.Key.Text, c.Path["id"], c.sentPut.canonical)
	for _, name := range c.Route.Query {
		request = fmt.Appendf(request, " %q", c.Query[name])
	}
	return store.HashOf(request)
}

func (c *Request) amendmentOfPut(revision uint64) *fsm.Amendment {
	return fsm.PatchMarkerOf(c.Path["id"], c.sentPut.canonical, revision)
}

// LeavesToCommand reports whether a PUT has omitted a field that its command must keep.
func (c *Request) LeavesToCommand(name string) bool {
	if c.sentPut == nil {
		return false
	}
	field, isKept := c.sentPut.kept.Find(name)
	return isKept && field.IsKeptByCommandAt(c.sentPut.level)
}

func (s *sentPut) needsStoredValue(f omitted.KeptField) bool { return f.IsKeptByNodeAt(s.level) }

func (h putHandler) putKeepingFields(a *API, c *Request) (Response, error) {
	if c.Precondition.Kind == fsm.MustNotExist || !h.mayKeepValues(a, c) {
		return h.put(a, c)
	}
	if h.seemsNew(a, c) {
		if response, err := h.proposeCreation(a, c); !hasCode(err, store.Outdated) {
			return response, err
		}
	}
	c.FieldErrors = nil
	if !strictjson.Scan(c.Body, h.resource.Shape, &c.FieldErrors) || len(c.FieldErrors) > 0 {
		return h.put(a, c) // merging would hide errors, such as a duplicate field
	}
	return c.RetryOnConflict(func() (Response, error) { return h.putWithStoredValues(a, c) })
}

// mayKeepValues reports whether the node must read the resource, for which a line of a batch waits for the earlier lines. For a
// field that the command cannot keep until an upgrade is finished, it trusts this node's state, so that imports stay fast.
func (h putHandler) mayKeepValues(a *API, c *Request) bool {
	if !slices.ContainsFunc(c.sentPut.kept, c.sentPut.needsStoredValue) {
		return false
	}
	isLeftToNode := func(field omitted.KeptField) bool {
		return field.CommandKeeps == 0 && c.sentPut.needsStoredValue(field)
	}
	if slices.ContainsFunc(c.sentPut.kept, isLeftToNode) {
		return true
	}
	v, release := a.Cluster.Borrow(0)
	defer release()
	values, _, err := h.listKeptValues(v, c)
	return len(values) > 0 || err != nil
}

// seemsNew spares the creation of a resource a linearizable read. It trusts this node's state only if the request has no
// precondition, and no earlier part.
func (h putHandler) seemsNew(a *API, c *Request) bool {
	v, release := a.Cluster.Borrow(0)
	defer release()
	_, exists := h.resource.view(v, c.Path["id"])
	isAlone := c.Sandbox == nil && c.Sequencer == nil
	return isAlone && !c.isConditional() && !exists
}

// proposeCreation proposes the PUT of a resource that this node does not know. The node may be behind, so a PUT that may get a
// default is rejected as outdated if the resource exists.
func (h putHandler) proposeCreation(a *API, c *Request) (Response, error) {
	if feature.GuardedCreations.ActiveAt(c.sentPut.level) && slices.ContainsFunc(c.sentPut.kept, omitted.KeptField.MayHaveDefault) {
		c.Amendment = c.amendmentOfPut(0)
		c.Amendment.Creates = true
	}
	return h.put(a, c)
}

func (h putHandler) putWithStoredValues(a *API, c *Request) (Response, error) {
	v, err := a.ReadState(c)
	if err != nil {
		return Response{}, err
	}
	c.Body, c.Amendment = c.sentPut.body, nil
	values, revision, err := h.listKeptValues(v, c)
	if err != nil {
		return Response{}, err
	}
	if len(values) == 0 {
		return h.put(a, c)
	}
	if c.Body, err = json.Marshal(strictjson.ApplyMergePatch(c.sentPut.fields, values)); err != nil {
		return Response{}, fmt.Errorf("encode the kept fields: %w", err)
	}
	if c.Sandbox == nil { // a change set can change the revision itself
		c.Amendment = c.amendmentOfPut(revision)
	}
	return h.put(a, c)
}

// listKeptValues returns a merge patch with the stored values of the kept fields. It leaves out a value that an empty resource
// has too, unless the field may have another default.
func (h putHandler) listKeptValues(v *store.State, c *Request) (patch map[string]any, revision uint64, err error) {
	current, exists := h.resource.view(v, c.Path["id"])
	if !exists {
		return nil, 0, nil
	}
	empty, _ := h.resource.view(v, "") // no row has this id
	stored, errStored := writableFields(h.resource.Shape, current)
	implied, errImplied := writableFields(h.resource.Shape, empty)
	for _, field := range h.keptFields.KeptBy(c.sentPut.fields, stored) {
		value := omitted.ValueAt(stored, field.Path)
		isImplied := !field.MayHaveDefault() && reflect.DeepEqual(value, omitted.ValueAt(implied, field.Path))
		hasValue := value != nil && !isImplied
		if hasValue && c.sentPut.needsStoredValue(field) {
			patch = strictjson.ApplyMergePatch(patch, patchAt(field.Path, value))
		}
	}
	return patch, current.RevisionNumber(), errors.Join(errStored, errImplied)
}

// patchAt returns the merge patch that sets one value.
func patchAt(path []string, value any) (patch map[string]any) {
	for _, name := range slices.Backward(path) {
		patch = map[string]any{name: value}
		value = patch
	}
	return patch
}

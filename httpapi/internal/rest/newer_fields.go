package rest

import (
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"reflect"
	"slices"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/strictjson"
)

// A client that reads a resource and writes it back with PUT omits the fields that it does not know.
//
// Invariant: a PUT that omits a field of FirstKeptLevel or later keeps the field's value. The field's since tag is all
// that this needs. If there is such a value, the node adds it to the body, and proposes the result like a PATCH.
//
// The tag put:"keep" does the same for a field of any level, also if it has its zero value. A field needs the tag if
// a reset would do harm, for example because the default for new resources is not the zero value.

// FirstKeptLevel is the first feature level whose fields a PUT keeps. Released programs omit earlier fields to reset them.
const FirstKeptLevel = 13

// KeepNewerFields returns the action for the handler of the resource's PUT.
func (n *Resource[ID, H, R, V, P]) KeepNewerFields(put handler) Action {
	keeper := fieldKeeper{resource: n.Patchable(), keptTogether: n.KeptTogether, listAlsoKept: n.ListAlsoKept, put: put}
	keeper.keptByApply = n.KeptByApply
	action := BodyAction[P, V](keeper.handlePut)
	action.KeepsFields, action.KeptTogether = true, n.KeptTogether
	return action
}

type fieldKeeper struct {
	resource     Patchable
	keptTogether []string
	keptByApply  string
	listAlsoKept func(stated, stored map[string]any) [][]string
	put          handler
}

// handlePut also recognises the retry of a request that was applied at the previous feature level. Its idempotency key is stored
// with another command: no node could mark a field as kept, and the previous release added no defaults either.
func (k fieldKeeper) handlePut(a *API, c *Request) (Response, error) {
	stated := c.Body
	response, err := k.putKeepingFields(a, c)
	if !isKeyReused(err) || !hasRunEarlierRelease(a) {
		return response, err
	}
	c.Body = stated
	c.looksUpKey, c.keepsNothing = true, true
	for _, c.Amendment = range []*fsm.Amendment{fsm.PatchMarkerOf(c.Path["id"], canonicalPut(c.statedFields()), 0), nil} {
		if response, err = k.put(a, c); !isKeyReused(err) {
			return response, err
		}
	}
	c.skipsDefaults = true
	return k.put(a, c)
}

func hasRunEarlierRelease(a *API) bool {
	v, release := a.Cluster.Borrow(0)
	defer release()
	return !feature.GuardedCreations.ActiveAt(v.FoundedAt)
}

func isKeyReused(err error) bool {
	p, isRejected := errors.AsType[*Problem](err)
	return isRejected && p.Body.Code == string(store.KeyReused)
}

func (k fieldKeeper) putKeepingFields(a *API, c *Request) (Response, error) {
	stated, err := strictjson.DecodeObject(c.Body)
	omitted := append(k.listOmittedFields(stated), k.listKeptUntilUpgraded(a, c, stated)...)
	if err != nil || len(omitted) == 0 {
		return k.put(a, c)
	}
	if !k.mayHaveValues(a, c, omitted) {
		if response, isFinal, err := k.tryCreate(a, c, stated, omitted); isFinal {
			return response, err
		}
	}
	c.FieldErrors = nil
	if !strictjson.Scan(c.Body, k.resource.Shape, &c.FieldErrors) || len(c.FieldErrors) > 0 {
		return k.put(a, c) // merging would hide errors, such as a duplicate field
	}
	c.patch = c.Body
	return c.RetryOnConflict(func() (Response, error) { return k.putWithStoredValues(a, c, stated, omitted) })
}

// mayHaveValues spares the creation of a resource a linearizable read. It trusts this node's state only if the request has no
// precondition, and no earlier part.
func (k fieldKeeper) mayHaveValues(a *API, c *Request, omitted []strictjson.OmittedField) bool {
	v, release := a.Cluster.Borrow(0)
	defer release()
	switch {
	case c.Precondition.Kind == fsm.MustNotExist:
		return false
	case a.Cluster.Age() == math.MaxInt64: // see AwaitFirstLeaderContact
		return true
	case !v.Has(feature.WebhookRequests) && !hasTaggedField(omitted): // it added the oldest fields that are kept without a tag
		return false
	}
	_, exists := k.resource.view(v, c.Path["id"])
	return exists || c.isConditional() || c.Sandbox != nil || c.Sequencer != nil
}

func hasTaggedField(fields []strictjson.OmittedField) bool {
	return slices.ContainsFunc(fields, func(field strictjson.OmittedField) bool { return field.IsTagged })
}

// tryCreate proposes the PUT of a resource that this node does not know. The node may be behind, so if a tagged field is at
// stake, the PUT applies only while the resource does not exist. Otherwise the result is not final.
func (k fieldKeeper) tryCreate(
	a *API, c *Request, stated map[string]any, omitted []strictjson.OmittedField,
) (response Response, isFinal bool, err error) {
	v, release := a.Cluster.Borrow(0)
	isGuarded := v.Has(feature.GuardedCreations) && hasTaggedField(omitted) && c.Precondition.Kind != fsm.MustNotExist
	release()
	if isGuarded {
		c.Amendment = fsm.PatchMarkerOf(c.Path["id"], canonicalPut(stated), 0)
		c.Amendment.Creates = true
	}
	response, err = k.put(a, c)
	p, isRejected := errors.AsType[*Problem](err)
	isOutdated := isRejected && p.Body.Code == string(store.Outdated)
	needsStoredValues := isGuarded && (isOutdated || isKeyReused(err))
	return response, !needsStoredValues, err
}

func canonicalPut(stated map[string]any) []byte {
	canonical, _ := json.Marshal([]any{"PUT", stated}) // decoded JSON always encodes
	return canonical
}

func (k fieldKeeper) listOmittedFields(stated map[string]any) []strictjson.OmittedField {
	omitted := k.resource.Shape.ListOmittedFields(stated, FirstKeptLevel)
	var group []strictjson.OmittedField
	for _, name := range k.keptTogether {
		if _, isStated := stated[name]; isStated {
			return omitted
		}
		group = append(group, strictjson.OmittedField{Path: []string{name}})
	}
	return append(omitted, group...)
}

// listKeptUntilUpgraded returns the field keptByApply if Apply cannot keep it yet, and it has a value. Like a tagged field, it then
// is no part of the request that the idempotency key stands for. A resource without a value costs no linearizable read.
func (k fieldKeeper) listKeptUntilUpgraded(a *API, c *Request, stated map[string]any) []strictjson.OmittedField {
	v, release := a.Cluster.Borrow(0)
	defer release()
	if _, isStated := stated[k.keptByApply]; isStated || k.keptByApply == "" || v.Has(feature.OmissionsKeep) {
		return nil
	}
	field := []strictjson.OmittedField{{Path: []string{k.keptByApply}}}
	if merged, _, err := k.addStoredValues(v, c.Path["id"], stated, field); merged == nil && err == nil {
		return nil
	}
	field[0].IsTagged = true
	return field
}

func (k fieldKeeper) putWithStoredValues(a *API, c *Request, stated map[string]any, omitted []strictjson.OmittedField) (Response, error) {
	v, err := a.ReadState(c)
	if err != nil {
		return Response{}, err
	}
	id := c.Path["id"]
	merged, revision, err := k.addStoredValues(v, id, stated, omitted)
	if err != nil {
		return Response{}, err
	}
	send := func(amends bool) (Response, error) {
		c.Body, c.Amendment = c.patch, nil
		if amends && merged != nil {
			c.Body = merged
		}
		if amends && c.Sandbox == nil { // a change set can change the revision itself
			c.Amendment = fsm.PatchMarkerOf(id, canonicalPut(stated), revision)
		}
		return k.put(a, c)
	}
	response, err := send(merged != nil)
	if isKeyReused(err) {
		c.looksUpKey = true
		return send(merged == nil) // the first request with this key may have found other values
	}
	return response, err
}

// addStoredValues returns stated with the values of the omitted fields, or nil if they all have their defaults.
func (k fieldKeeper) addStoredValues(
	v *store.State, id string, stated map[string]any, omitted []strictjson.OmittedField,
) (body []byte, revision uint64, err error) {
	current, exists := k.resource.view(v, id)
	if !exists {
		return nil, 0, nil
	}
	empty, _ := k.resource.view(v, "") // no row has this id
	stored, errStored := writableFields(k.resource.Shape, current)
	defaults, errDefaults := writableFields(k.resource.Shape, empty)
	if err := errors.Join(errStored, errDefaults); err != nil {
		return nil, 0, err
	}
	merged := stated
	for _, field := range omitted {
		value := valueAt(stored, field.Path)
		isImplied := !field.IsTagged && reflect.DeepEqual(value, valueAt(defaults, field.Path))
		if value != nil && !isImplied {
			merged = strictjson.ApplyMergePatch(merged, patchAt(field.Path, value))
		}
	}
	if k.listAlsoKept != nil {
		for _, path := range k.listAlsoKept(stated, stored) {
			merged = strictjson.ApplyMergePatch(merged, patchAt(path, valueAt(stored, path)))
		}
	}
	if reflect.DeepEqual(merged, stated) {
		return nil, 0, nil
	}
	if body, err = json.Marshal(merged); err != nil {
		return nil, 0, fmt.Errorf("encode the kept fields: %w", err)
	}
	return body, current.RevisionNumber(), nil
}

func valueAt(value any, path []string) any {
	for _, name := range path {
		object, _ := value.(map[string]any)
		value = object[name]
	}
	return value
}

// patchAt returns the merge patch that sets one value.
func patchAt(path []string, value any) (patch map[string]any) {
	for _, name := range slices.Backward(path) {
		patch = map[string]any{name: value}
		value = patch
	}
	return patch
}

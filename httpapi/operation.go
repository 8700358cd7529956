package httpapi

import (
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"sync"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

var operationRoutes = []route{
	{kindOperatorRead, "GET", "/v1/operations/{key}", "operations.read", []string{"inbox", "conversation", "form_inbox"}, readAction[operationView](getOperation), routeDoc{
		id: "getOperation", summary: "Get the outcome of a request",
		description: "Use this after a lost response, or a 503 with an unknown outcome. Any node can look up a request by its " +
			"`Idempotency-Key`, by the key given in the response or, with `inbox`, by message id. Keys are scoped to the " +
			"actor, so send the same `Rondo-Actor` header. The lookup changes nothing. A 404 does not mean that the " +
			"request failed, because it may still arrive. Resending the request with the same key also resolves the outcome.",
		parameters: map[string]parameterDoc{
			"form_inbox": {"Treats the key as the id of a form submitted to this inbox.", `{"type":"string","minLength":1,"maxLength":64,"pattern":"^[A-Za-z0-9+.:@_-]+$"}`},
			"inbox":      {"Treats the key as the id of a message to this inbox.", `{"type":"string","minLength":1,"maxLength":64,"pattern":"^[A-Za-z0-9+.:@_-]+$"}`},
			"wait":       {"How long to wait for the outcome, such as `10s`. At most one minute.", "{\"type\":\"string\",\"pattern\":\"^([0-9]+(\\\\.[0-9]+)?(ms|s|m|h))+$\"}"},
		},
		examplePath: "/v1/operations/SM81?inbox=sms",
	}},
}

// An operationView is the outcome of a request.
type operationView struct {
	Key     string  `json:"key"`     // The idempotency key that was looked up.
	Inbox   *string `json:"inbox"`   // The inbox, if the key is a message id.
	Outcome string  `json:"outcome"` // The outcome. `pending` means that the responding node is still processing the request.
	Status  *int    `json:"status"`  // The HTTP status of the original response, even if it was lost; null while pending.
	// When the request was applied or rejected, in cluster time; null while pending.
	At        timestamp    `json:"at"`
	ExpiresAt timestamp    `json:"expires_at"` // When the key expires.
	Index     *uint64      `json:"index"`      // The request's Raft index.
	Subject   *subjectView `json:"subject"`    // The resource that changed, if any.
	Decision  *string      `json:"decision"`   // The id of the resulting decision, if any.
	Problem   *problemBody `json:"problem"`    // The error, if the request was rejected.
}

// A subjectView is the resource that a request affected.
type subjectView struct {
	Noun string `json:"noun"` // The type of resource.
	ID   string `json:"id"`
	Href string `json:"href"` // The resource's path.
}

// outcomePending marks a request that this node is still processing.
const outcomePending = "pending"

// isPending keeps a long poll for the operation open.
func (o operationView) isPending() bool { return o.Outcome == outcomePending }

// getOperation looks up a request's outcome. It works on any node for as long as the key is
// retained, and changes nothing. Resending the request with its key also resolves the outcome,
// and applies the request if it never was.
func getOperation(a *api, c *request) (response, error) {
	key, err := c.operationKey()
	if err != nil {
		return response{}, err
	}
	underWay := a.inFlightKeys.has(key) // check before the read, or a request that completes in between is missed
	v, err := a.readState(c)
	if err != nil {
		return response{}, err
	}
	view := operationView{Key: key.Text}
	if resourceKind, id := messageKeyScope(key); key.Source == store.KeyMessage && resourceKind != "conversation" {
		view.Inbox = &id
	}
	op, known := v.Keys.Operation(key, v.NowMs)
	switch by := c.principal.caller(v); {
	case !canSeeKey(v, by, key):
		return response{}, unknownOperationProblem(v, key)
	case known:
		if !canSeeSubject(v, by, op.Subject) {
			op.Subject = store.Subject{}
		}
		if rec, kept := v.Records.ByID(op.Decision); kept && !by.SeesRecord(v, rec) {
			op.Decision = store.RecordID{}
		}
		view.complete(v, op, key)
		return okResponse(v, view)
	case underWay:
		view.Outcome = outcomePending
		return response{status: http.StatusOK, body: view, index: v.Index, retryAfter: time.Second}, nil
	default:
		return response{}, unknownOperationProblem(v, key)
	}
}

// canSeeKey reports whether the caller may look up a key. A message id belongs to an inbox or a
// conversation, not to its sender, so the caller must see that inbox or conversation.
func canSeeKey(v *store.State, by fsm.Caller, key store.IdempotencyKey) bool {
	if key.Source != store.KeyMessage || by.Unlimited() {
		return true
	}
	place, id := messageKeyScope(key)
	if place == "conversation" {
		row, _ := fsm.EverConversationByID(v, store.ConversationID(id))
		return by.SeesConversation(v, row)
	}
	inbox, _ := v.Inboxes.ByID(store.InboxID(id))
	return by.SeesInbox(v, inbox)
}

// canSeeSubject reports whether the caller may learn what an operation was about.
func canSeeSubject(v *store.State, by fsm.Caller, subject store.Subject) bool {
	switch subject.Noun {
	case store.NounConversation:
		row, _ := store.EverConversation(v, store.ConversationHandle(subject.Handle))
		return by.SeesConversation(v, row)
	case store.NounContact:
		return by.SeesContact(v, store.ContactHandle(subject.Handle))
	default:
		return true
	}
}

// operationKey builds the idempotency key that the original request would have had.
func (c *request) operationKey() (store.IdempotencyKey, error) {
	text := c.path["key"]
	inbox, isMessage := c.query["inbox"]
	conversation, isIn := c.query["conversation"]
	formInbox, isForm := c.query["form_inbox"]
	switch {
	case isForm && (isMessage || isIn):
		return store.IdempotencyKey{}, validationProblem(queryError("form_inbox", "unexpected", "set only one of inbox, conversation and form_inbox: the one that the message or form was sent to"))
	case isForm && !isValidAgentID(formInbox):
		return store.IdempotencyKey{}, validationProblem(queryError("form_inbox", "format", fmt.Sprintf("%q is not a valid inbox id", truncateInput(formInbox))))
	case isMessage && isIn:
		return store.IdempotencyKey{}, validationProblem(queryError("conversation", "unexpected", "set either inbox or conversation: the one that the message was sent to"))
	case isIn && (conversation == "" || len(conversation) > store.MaxLongIDBytes):
		return store.IdempotencyKey{}, validationProblem(queryError("conversation", "format", fmt.Sprintf("%q is not a valid conversation id", truncateInput(conversation))))
	case isMessage && !isValidAgentID(inbox):
		return store.IdempotencyKey{}, validationProblem(queryError("inbox", "format", fmt.Sprintf("%q is not a valid inbox id", truncateInput(inbox))))
	case !isValidKey(text):
		return store.IdempotencyKey{}, newProblem(http.StatusNotFound, codeOperationUnknown, "Operation not found",
			fmt.Sprintf("%q is not a valid idempotency key; keys have 1 to %d visible ASCII characters", truncateInput(text), maxKeyBytes))
	case isForm:
		return store.IdempotencyKey{Source: store.KeyMessage, Scope: formScope + formInbox, Text: text}, nil
	case isIn:
		return store.IdempotencyKey{Source: store.KeyMessage, Scope: conversationScope + conversation, Text: text}, nil
	case isMessage:
		return store.IdempotencyKey{Source: store.KeyMessage, Scope: inbox, Text: text}, nil
	case strings.HasPrefix(text, generatedKeyPrefix):
		return store.IdempotencyKey{Source: store.KeyMinted, Text: text}, nil
	default:
		return store.IdempotencyKey{Source: store.KeyClient, Scope: c.principal.Name, Text: text}, nil
	}
}

// complete fills in the stored outcome.
func (o *operationView) complete(v *store.State, op store.Operation, key store.IdempotencyKey) {
	o.At, o.ExpiresAt, o.Index = formatTimestamp(op.AtMs), formatTimestamp(op.ExpiresMs), &op.Index
	o.Decision = orNull(op.Decision.String())
	if op.Rejection != nil {
		p := rejectionProblem(op.Rejection, key)
		o.Outcome, o.Status, o.Problem = outcomeRejected, &p.body.Status, &p.body
		return
	}
	status := successStatus(op.Outcome)
	o.Outcome, o.Status = outcomeCommitted, &status
	if id := op.Subject.Name(v); id != "" {
		resourceKind := op.Subject.Noun.String()
		o.Subject = &subjectView{resourceKind, id, "/v1/" + resourcePlurals[resourceKind] + "/" + url.PathEscape(id)}
	}
}

var resourcePlurals = map[string]string{
	"view":  "views",
	"rule":  "rules",
	"run":   "runs",
	"agent": "agents", "team": "teams", "inbox": "inboxes", "contact": "contacts", "account": "accounts", "conversation": "conversations",
	"group": "groups", "schedule": "schedules", "connector": "connectors",
}

const codeOperationUnknown = "operation_unknown"

// unknownOperationProblem returns the problem for an unknown key. Its wording must not suggest that the request
// will never be applied.
func unknownOperationProblem(v *store.State, key store.IdempotencyKey) *problem {
	detail := fmt.Sprintf("no request with idempotency key %q was found, but it may still arrive; resend it with the same key", truncateInput(key.Text))
	place, scope := messageKeyScope(key)
	switch key.Source {
	case store.KeyMessage:
		if place == "form_inbox" {
			detail = fmt.Sprintf("no form %q was found in inbox %q, but it may still arrive; send it again", truncateInput(key.Text), truncateInput(scope))
			break
		}
		detail = fmt.Sprintf("no message %q was found in %s %q, but it may still arrive; send it again", truncateInput(key.Text), place, truncateInput(scope))
	case store.KeyMinted:
		detail += fmt.Sprintf("; a generated key is valid for only %s, so check the resource itself if the request is older", maxGeneratedKeyAge)
	default:
		detail += "; keys are scoped to the actor, so send the same " + actorHeader + " header as the original request"
	}
	p := newProblem(http.StatusNotFound, codeOperationUnknown, "Operation not found", detail)
	p.index = v.Index
	return p
}

// operationPath returns the path for looking up a request's outcome.
func operationPath(key store.IdempotencyKey) string {
	path := "/v1/operations/" + url.PathEscape(key.Text)
	if key.Source == store.KeyMessage {
		place, scope := messageKeyScope(key)
		path += "?" + place + "=" + url.QueryEscape(scope)
	}
	return path
}

// messageKeyScope returns the query parameter and id that identify where a message or form was
// sent, given its key.
func messageKeyScope(key store.IdempotencyKey) (resourceKind, id string) {
	if id, in := strings.CutPrefix(key.Scope, conversationScope); in {
		return "conversation", id
	}
	if id, of := strings.CutPrefix(key.Scope, formScope); of {
		return "form_inbox", id
	}
	return "inbox", key.Scope
}

// inFlightKeys counts this node's requests in flight, by idempotency key. It is safe for concurrent
// use.
type inFlightKeys struct {
	mu    sync.Mutex
	calls map[store.KeyHash]int
}

// enter registers a request. The caller must call leave when it ends.
func (u *inFlightKeys) enter(key store.IdempotencyKey) (leave func()) {
	hash := key.Hash()
	u.mu.Lock()
	defer u.mu.Unlock()
	if u.calls == nil {
		u.calls = map[store.KeyHash]int{}
	}
	u.calls[hash]++
	return func() {
		u.mu.Lock()
		defer u.mu.Unlock()
		if u.calls[hash]--; u.calls[hash] == 0 {
			delete(u.calls, hash)
		}
	}
}

func (u *inFlightKeys) has(key store.IdempotencyKey) bool {
	u.mu.Lock()
	defer u.mu.Unlock()
	return u.calls[key.Hash()] > 0
}

package operator

import (
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/input/customertext"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/render"
	"github.com/rondohq/rondo/httpapi/internal/rest"
	"github.com/rondohq/rondo/httpapi/internal/strictjson"
)

var operationParameters = []string{"inbox", "conversation", "form_inbox", "form"}

var operationRoutes = []rest.Route{
	{Kind: rest.KindOperatorRead, Method: "GET", Path: "/v1/operations/{key}", Permission: "operations.read", Query: operationParameters,
		Action: rest.ReadAction[operationView](getOperation), RouteDoc: rest.RouteDoc{
			ID: "getOperation", Summary: "Get the outcome of a request",
			Description: "Use this after a lost response, or a 503 with an unknown outcome. Any node can look up a request by its " +
				"`Idempotency-Key`, by the key given in the response or, with `inbox`, by message id. Keys are scoped to the " +
				"actor, so send the same `Rondo-Actor` header. The lookup changes nothing. A 404 does not mean that the " +
				"request failed, because it may still arrive. Resending the request with the same key also resolves the outcome. " +
				"For a message or form that was retried after a rejection, the lookup returns the latest outcome.",
			Parameters: map[string]rest.ParameterDoc{
				"form_inbox": {Description: "Treats the key as the id of a form submitted to this inbox.",
					Schema: `{"type":"string","minLength":1,"maxLength":64,"pattern":"^[A-Za-z0-9+.:@_-]+$"}`},
				"form": {Description: "With `form_inbox`, the form. Defaults to the first with that id.", Schema: `{"type":"string"}`},
				"inbox": {Description: "Treats the key as the id of a message to this inbox.",
					Schema: `{"type":"string","minLength":1,"maxLength":64,"pattern":"^[A-Za-z0-9+.:@_-]+$"}`},
				"wait": {Description: "How long to wait for the outcome, such as `10s`. At most one minute.",
					Schema: "{\"type\":\"string\",\"pattern\":\"^([0-9]+(\\\\.[0-9]+)?(ms|s|m|h))+$\"}"},
			},
			ExamplePath: "/v1/operations/SM81?inbox=sms",
		}},
}

// An operationView is the outcome of a request.
type operationView struct {
	Key     string  `json:"key"`     // The idempotency key that was looked up.
	Inbox   *string `json:"inbox"`   // The inbox, if the key is a message id.
	Outcome string  `json:"outcome"` // The outcome. `pending` means that the responding node is still processing the request.
	Status  *int    `json:"status"`  // The HTTP status of the original response, even if it was lost; null while pending.
	// When the request was applied or rejected, in cluster time; null while pending.
	At        render.Timestamp  `json:"at"`
	ExpiresAt render.Timestamp  `json:"expires_at"` // When the key expires.
	Index     *uint64           `json:"index"`      // The request's Raft index.
	Subject   *subjectView      `json:"subject"`    // The resource that changed, if any.
	Decision  *string           `json:"decision"`   // The id of the resulting decision, if any.
	Problem   *rest.ProblemBody `json:"problem"`    // The error, if the request was rejected.
}

// A subjectView is the resource that a request affected.
type subjectView struct {
	Noun string `json:"noun"` // The type of resource.
	ID   string `json:"id"`
	Href string `json:"href"` // The resource's path.
}

// OutcomePending marks a request that this node is still processing.
const OutcomePending = "pending"

// IsPending keeps a long poll for the operation open.
func (o operationView) IsPending() bool { return o.Outcome == OutcomePending }

// getOperation looks up a request's outcome. It works on any node for as long as the key is
// retained, and changes nothing. Resending the request with its key also resolves the outcome,
// and applies the request if it never was.
func getOperation(a *rest.API, c *rest.Request) (rest.Response, error) {
	key, err := parseOperationKey(c)
	if err != nil {
		return rest.Response{}, err
	}
	underWay := a.InFlightKeys.Has(key) // check before the read, or a request that completes in between is missed
	v, err := a.ReadState(c)
	if err != nil {
		return rest.Response{}, err
	}
	view := operationView{Key: c.Path["key"]}
	if resourceKind, id := rest.MessageKeyScope(key); key.Source == store.KeyMessage && resourceKind != "conversation" {
		view.Inbox = &id
	}
	op, known := v.Keys.StoredOutcome(keyWithinForm(v, key, c.Query["form"]), v.NowMs)
	switch by := c.Principal.Caller(v); {
	case !canSeeKey(v, by, key):
		return rest.Response{}, unknownOperationProblem(v, key)
	case known && !(underWay && mayBeJudgedAgain(key, op)):
		op.Decision = fsm.DecisionOfForm(v, op.Outcome)
		if !canSeeSubject(v, by, op.Subject) {
			op.Subject = store.ResourceRef{}
		}
		if rec, kept := v.Records.ByID(op.Decision); kept && !by.SeesRecord(v, rec) {
			op.Decision = store.RecordID{}
		}
		view.complete(v, op, key)
		return rest.OKResponse(v, view)
	case underWay:
		view.Outcome = OutcomePending
		return rest.Response{Status: http.StatusOK, Body: view, Index: v.Index, RetryAfter: time.Second}, nil
	default:
		return rest.Response{}, unknownOperationProblem(v, key)
	}
}

// mayBeJudgedAgain reports whether a retry that is in progress could replace a stored outcome.
func mayBeJudgedAgain(key store.IdempotencyKey, op store.StoredOutcome) bool {
	return key.Source == store.KeyMessage && op.Rejection != nil
}

// canSeeKey reports whether the caller may look up a key. A message id belongs to an inbox or a
// conversation, not to its sender, so the caller must see that inbox or conversation.
func canSeeKey(v *store.State, by fsm.Caller, key store.IdempotencyKey) bool {
	if key.Source != store.KeyMessage || by.IsUnrestricted() {
		return true
	}
	scopeParameter, id := rest.MessageKeyScope(key)
	if scopeParameter == "conversation" {
		row, _ := fsm.ConversationOrTombstoneByID(v, store.ConversationID(id))
		return by.SeesConversation(v, row)
	}
	inbox, _ := v.Inboxes.ByID(store.InboxID(id))
	return by.SeesInbox(v, inbox)
}

// canSeeSubject reports whether the caller may learn what an operation was about.
func canSeeSubject(v *store.State, by fsm.Caller, subject store.ResourceRef) bool {
	switch subject.Kind {
	case store.ResourceConversation:
		row, _ := v.ConversationIncludingDeleted(store.ConversationHandle(subject.Handle))
		return by.SeesConversation(v, row)
	case store.ResourceContact:
		return by.SeesContact(v, store.ContactHandle(subject.Handle))
	default:
		return true
	}
}

// parseOperationKey builds the idempotency key that the original request would have had.
func parseOperationKey(c *rest.Request) (store.IdempotencyKey, error) {
	text := c.Path["key"]
	inbox, isMessage := c.Query["inbox"]
	conversation, isIn := c.Query["conversation"]
	formInbox, isForm := c.Query["form_inbox"]
	if isMessage || isIn || isForm {
		text = new(customertext.Cleaner).ChannelID(text)
	}
	switch {
	case !isForm && c.Query["form"] != "":
		return store.IdempotencyKey{}, rest.ValidationProblem(strictjson.QueryError("form", "unexpected", "also set form_inbox, or omit form"))
	case isForm && (isMessage || isIn):
		return store.IdempotencyKey{}, rest.ValidationProblem(strictjson.QueryError("form_inbox", "unexpected", "set only one of inbox, conversation and form_inbox: the one that the message or form was sent to"))
	case isForm && !rest.IsValidAgentID(formInbox):
		return store.IdempotencyKey{}, rest.ValidationProblem(strictjson.QueryError("form_inbox", "format", fmt.Sprintf("%q is not a valid inbox id", strictjson.TruncateInput(formInbox))))
	case isMessage && isIn:
		return store.IdempotencyKey{}, rest.ValidationProblem(strictjson.QueryError("conversation", "unexpected", "set either inbox or conversation: the one that the message was sent to"))
	case isIn && (conversation == "" || len(conversation) > store.MaxLongIDBytes):
		return store.IdempotencyKey{}, rest.ValidationProblem(strictjson.QueryError("conversation", "format", fmt.Sprintf("%q is not a valid conversation id", strictjson.TruncateInput(conversation))))
	case isMessage && !rest.IsValidAgentID(inbox):
		return store.IdempotencyKey{}, rest.ValidationProblem(strictjson.QueryError("inbox", "format", fmt.Sprintf("%q is not a valid inbox id", strictjson.TruncateInput(inbox))))
	case !rest.IsValidKey(text):
		return store.IdempotencyKey{}, rest.NewProblem(http.StatusNotFound, CodeOperationUnknown, "Operation not found",
			fmt.Sprintf("%q is not a valid idempotency key; keys have 1 to %d visible ASCII characters", strictjson.TruncateInput(text), rest.MaxKeyBytes))
	case isForm:
		return store.IdempotencyKey{Source: store.KeyMessage, Scope: rest.FormScope + formInbox, Text: text}, nil
	case isIn:
		return store.IdempotencyKey{Source: store.KeyMessage, Scope: rest.ConversationScope + conversation, Text: text}, nil
	case isMessage:
		return store.IdempotencyKey{Source: store.KeyMessage, Scope: inbox, Text: text}, nil
	case strings.HasPrefix(text, rest.GeneratedKeyPrefix):
		return store.IdempotencyKey{Source: store.KeyGenerated, Text: text}, nil
	default:
		return store.IdempotencyKey{Source: store.KeyClient, Scope: c.Principal.Name, Text: text}, nil
	}
}

// keyWithinForm returns the key of a submission to one form, or key itself if no form is named.
func keyWithinForm(v *store.State, key store.IdempotencyKey, form string) store.IdempotencyKey {
	if form != "" && v.Has(feature.SubmissionIDsPerForm) {
		var clean customertext.Cleaner
		key.Text = fsm.SubmissionKeyText(key.Text, clean.FormName("form", form))
	}
	return key
}

// complete fills in the stored outcome.
func (o *operationView) complete(v *store.State, op store.StoredOutcome, key store.IdempotencyKey) {
	o.At, o.ExpiresAt, o.Index = render.FormatTimestamp(op.AtMs), render.FormatTimestamp(op.ExpiresMs), &op.Index
	o.Decision = render.OrNull(op.Decision.String())
	if op.Rejection != nil {
		p := rest.RejectionProblem(op.Rejection, key)
		o.Outcome, o.Status, o.Problem = rest.OutcomeRejected, &p.Body.Status, &p.Body
		return
	}
	status := rest.SuccessStatus(op.Outcome)
	o.Outcome, o.Status = rest.OutcomeCommitted, &status
	if id := op.Subject.ID(v); id != "" {
		resourceKind := op.Subject.Kind.String()
		o.Subject = &subjectView{resourceKind, id, "/v1/" + rest.ResourcePlurals[resourceKind] + "/" + url.PathEscape(id)}
	}
}

// CodeOperationUnknown is the problem code for an idempotency key without a stored outcome.
const CodeOperationUnknown = "operation_unknown"

// unknownOperationProblem returns the problem for an unknown key. Its wording must not suggest that
// the request will never be applied.
func unknownOperationProblem(v *store.State, key store.IdempotencyKey) *rest.Problem {
	detail := fmt.Sprintf("no request with idempotency key %q was found, but it may still arrive; resend it with the same key", strictjson.TruncateInput(key.Text))
	scopeParameter, scope := rest.MessageKeyScope(key)
	switch key.Source {
	case store.KeyMessage:
		if scopeParameter == "form_inbox" {
			detail = fmt.Sprintf("no form %q was found in inbox %q, but it may still arrive; send it again", strictjson.TruncateInput(key.Text), strictjson.TruncateInput(scope))
			break
		}
		detail = fmt.Sprintf("no message %q was found in %s %q, but it may still arrive; send it again", strictjson.TruncateInput(key.Text), scopeParameter, strictjson.TruncateInput(scope))
	case store.KeyGenerated:
		detail += fmt.Sprintf("; a generated key is valid for only %s, so check the resource itself if the request is older", rest.MaxGeneratedKeyAge)
	default:
		detail += "; keys are scoped to the actor, so send the same " + rest.ActorHeader + " header as the original request"
	}
	p := rest.NewProblem(http.StatusNotFound, CodeOperationUnknown, "Operation not found", detail)
	p.Index = v.Index
	return p
}

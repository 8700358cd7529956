package workload

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"math/rand/v2"
	"net"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/rondohq/rondo/cmd/rondo/check/history"
)

// A client performs one operation at a time.
type client struct {
	load       *Workload
	number     int
	http       *http.Client
	near       []int // indexes of the servers in the client's region
	timeout    context.Context
	random     *rand.Rand
	avoidUntil map[int]time.Time // by node: until when the client avoids it
	saved      savedCopy         // of its previous operation, if that has saved a register or a list
}

// avoidDuration is how long a client avoids a node after a request to it timed out.
const avoidDuration = 3 * time.Second

// pickFirstNode chooses the node for the first attempt of an operation. It usually avoids nodes that just
// timed out, or clients would spend the run waiting for frozen nodes. One operation in ten goes
// to a node in any region.
func (c *client) pickFirstNode() int {
	all := c.load.servers.currentIndexes()
	near := c.near
	if len(near) == 0 {
		near = all
	}
	at := near[c.random.IntN(len(near))]
	if len(near) < len(all) && c.random.IntN(10) == 0 {
		at = all[c.random.IntN(len(all))]
	}
	for range all {
		if !time.Now().Before(c.avoidUntil[at]) || c.random.IntN(10) == 0 {
			break
		}
		at = c.load.servers.nextAfter(at)
	}
	return at
}

// avoidIfTimedOut marks node at as one to avoid if the attempt timed out.
func (c *client) avoidIfTimedOut(ctx context.Context, at int) {
	if ctx.Err() != nil {
		c.avoidUntil[at] = time.Now().Add(avoidDuration)
	}
}

// A request is the HTTP request of an operation.
type request struct {
	method, path string
	body         any
	keyless      bool        // send no Idempotency-Key: the message id serves as one
	lines        []batchLine // a batch: sent in place of body

	header   http.Header                           // additional request headers
	received func(header http.Header, body []byte) // if set, is called with each complete response
}

// responseBody is the union of the response fields that clients read.
type responseBody struct {
	conversationBody
	Outcome      string            `json:"outcome"`
	Code         string            `json:"code"`
	Presence     *presenceBody     `json:"presence"`
	Conversation *conversationBody `json:"conversation"`
	Decision     json.RawMessage   `json:"decision"` // an object, or an id in an error response
	Lead         string            `json:"lead"`
}

type conversationBody struct {
	ID       string    `json:"id"`
	Status   any       `json:"status"`
	Assignee string    `json:"assignee"`
	Revision uint64    `json:"revision"`
	ClosedAt time.Time `json:"closed_at"`

	// Like Status, these are strings in a conversation, but need not be in other responses.
	Inbox     any `json:"inbox"`
	Contact   any `json:"contact"`
	Team      any `json:"team"`
	Direction any `json:"direction"`
	OpenedAt  any `json:"opened_at"`
}

func (c *conversationBody) toDetails() *history.ConversationDetails {
	var details history.ConversationDetails
	details.Inbox, _ = c.Inbox.(string)
	details.Contact, _ = c.Contact.(string)
	details.Team, _ = c.Team.(string)
	details.Direction, _ = c.Direction.(string)
	details.OpenedAt, _ = c.OpenedAt.(string)
	return &details
}

type presenceBody struct {
	Status string    `json:"status"`
	Since  time.Time `json:"since"`
}

const responseMaxBytes = 4 << 20

// perform retries a write until its outcome is known or it times out, and records it.
func (c *client) perform(op *history.Op, r request) {
	c.retry(op, r, opTimeout)
	c.load.endOp(op)
	c.load.announceWrite(op)
}

// retry sends a write to one node after another until its outcome is known or timeout has
// passed, and sets op.Outcome. Invariant: after an attempt with an unknown outcome, only a
// definite response changes the outcome; a later "rejected" says nothing about that attempt.
func (c *client) retry(op *history.Op, r request, timeout time.Duration) {
	ctx, cancel := context.WithTimeout(c.timeout, timeout)
	defer cancel()
	body, err := r.encode()
	if err != nil {
		op.Response.Code = err.Error()
	}
	at := c.pickFirstNode()
	for try := 0; ; try++ {
		if try > 0 && op.Attempts.Unknown == 0 {
			op.Attempts.RejectedUntilUs = c.load.o.Clock()
		}
		op.Outcome = c.sendOnce(ctx, op, at, r, body)
		if op.Outcome == history.OK || op.Outcome == history.Rejected {
			break
		}
		if op.Attempts.Unknown > 0 && c.load.o.Config.Resolves && r.lines == nil && c.random.IntN(4) == 0 {
			c.resolveByIdempotencyKey(ctx, op, at, r)
		}
		wait := 20*time.Millisecond<<min(try, 4) + time.Duration(c.random.IntN(50))*time.Millisecond
		select {
		case <-ctx.Done():
		case <-time.After(wait):
		}
		if ctx.Err() != nil {
			break
		}
		at = c.load.servers.nextAfter(at)
	}
	if op.Outcome != history.OK && op.Outcome != history.Rejected && op.Attempts.Unknown > 0 {
		op.Outcome = history.Unknown
	}
}

// sendOnce sends a request once and returns the outcome of that attempt.
func (c *client) sendOnce(ctx context.Context, op *history.Op, at int, r request, body []byte) string {
	o := &c.load.o
	sample := history.Sample{Node: c.load.servers.at(at).Name, BeginUs: o.Clock(), Write: r.method != http.MethodGet, Kind: op.Kind}
	if op.IsIntake() {
		c.load.intakeWaitingSinceUs.CompareAndSwap(0, sample.BeginUs)
	}
	outcome := c.roundTrip(ctx, op, at, r, body)
	sample.EndUs = o.Clock()
	sample.Status = op.Response.Status
	if op.IsIntake() && outcome == history.OK {
		c.load.intakeWaitingSinceUs.Store(0)
	}
	if outcome == history.Rejected && o.Config.Prefix != "" {
		outcome = classifyDrillRejection(op)
	}
	if outcome == history.Unknown || outcome == history.Unsent || outcome == history.Rejected && !mayBeRejected(op) {
		sample.Error = DescribeFailure(op.Response.Status, op.Response.Code)
	}
	if o.OnSample != nil && c.timeout.Err() == nil {
		o.OnSample(sample)
	}
	return outcome
}

// mayBeRejected reports whether a healthy cluster can reject op as it did. Clients contend for
// conversations, and a node may not have one yet, but nothing conflicts with intake.
func mayBeRejected(op *history.Op) bool {
	if op.IsWrite() {
		return !op.IsIntake()
	}
	return op.Response.Status == http.StatusNotFound
}

// DescribeFailure names a failed request in a few words, without addresses or ids. Without a status, code is a client-side error.
func DescribeFailure(status int, code string) string {
	switch {
	case strings.HasSuffix(code, "has no outcome"):
		return "incomplete batch"
	case status != 0:
		return strings.TrimSpace(fmt.Sprintf("%d %.60s", status, code))
	case strings.Contains(code, "deadline exceeded"), strings.Contains(code, "timeout"):
		return "timeout"
	case strings.Contains(code, "refused"):
		return "connection refused"
	case strings.Contains(code, "tls:"):
		return "TLS error"
	case strings.Contains(code, "dial "):
		return "unreachable"
	}
	return "connection lost"
}

func (c *client) roundTrip(ctx context.Context, op *history.Op, at int, r request, body []byte) string {
	ctx, cancel := context.WithTimeout(ctx, attemptTimeout)
	defer cancel()
	op.Response = history.Response{Node: c.load.servers.at(at).Name}
	req, err := http.NewRequestWithContext(ctx, r.method, c.load.servers.at(at).URL+r.path, bytes.NewReader(body))
	if err != nil {
		op.Response.Code = err.Error()
		return history.Unsent
	}
	req.GetBody = nil // disable automatic retries in net/http
	maps.Copy(req.Header, r.header)
	req.Header.Set("Rondo-Actor", op.Actor)
	if r.lines != nil {
		req.Header.Set("Content-Type", "application/x-ndjson")
	} else if r.method != http.MethodGet {
		req.Header.Set("Content-Type", "application/json")
	}
	if r.method != http.MethodGet && !r.keyless {
		req.Header.Set("Idempotency-Key", op.Actor)
	}
	resp, err := c.http.Do(req)
	if err != nil {
		c.avoidIfTimedOut(ctx, at)
		return c.outcomeWithoutResponse(op, err)
	}
	defer resp.Body.Close()
	op.Attempts.Sent++
	data, err := io.ReadAll(io.LimitReader(resp.Body, responseMaxBytes))
	if err != nil {
		op.Response.Code = err.Error()
		op.Attempts.Unknown++
		return history.Unknown
	}
	if r.received != nil {
		r.received(resp.Header, data)
	}
	if r.lines != nil && resp.StatusCode == http.StatusOK {
		return parseBatchResponse(op, len(r.lines), data)
	}
	return parseResponse(op, resp, data)
}

// outcomeWithoutResponse returns the outcome of an attempt without a response: Unsent if the connection could not
// be opened, otherwise Unknown.
func (c *client) outcomeWithoutResponse(op *history.Op, err error) string {
	op.Response.Code = err.Error()
	if dial, ok := errors.AsType[*net.OpError](err); ok && dial.Op == "dial" {
		return history.Unsent
	}
	op.Attempts.Sent++
	op.Attempts.Unknown++
	return history.Unknown
}

// parseResponse parses a response into op and returns the outcome.
func parseResponse(op *history.Op, resp *http.Response, data []byte) string {
	var s responseBody
	err := json.Unmarshal(data, &s)
	a := &op.Response
	a.Status, a.Code = resp.StatusCode, s.Code
	a.Index, _ = strconv.ParseUint(resp.Header.Get("Rondo-Index"), 10, 64)
	op.Attempts.Replayed = resp.Header.Get("Idempotency-Replayed") == "true"
	switch {
	case resp.StatusCode < 300 && err != nil:
		a.Code = fmt.Sprintf("not JSON: %v", err)
		op.Attempts.Unknown++
		return history.Unknown
	case resp.StatusCode < 300:
		s.copyTo(a)
		if slices.Contains([]string{history.Member, history.Rule, history.Escalation}, op.Kind) {
			a.Conversation = "" // the id is that of a team or a rule
			a.ConversationDetails = nil
		}
		if op.Kind == history.Form {
			a.Conversation = s.Lead
		}
		return history.OK
	case resp.StatusCode >= 500 || resp.StatusCode == http.StatusTooManyRequests:
		if s.Outcome == "rejected" {
			op.Attempts.Rejected++
			return history.Unsent
		}
		op.Attempts.Unknown++
		return history.Unknown
	default:
		return history.Rejected
	}
}

func (s *responseBody) copyTo(a *history.Response) {
	c := &s.conversationBody
	if s.Conversation != nil {
		c = s.Conversation
	}
	a.Conversation, a.Assignee, a.Revision = c.ID, c.Assignee, c.Revision
	if text, ok := c.Status.(string); ok {
		a.State = text
	}
	if !c.ClosedAt.IsZero() {
		a.AtMs = c.ClosedAt.UnixMilli()
	}
	if s.Presence != nil {
		a.Conversation, a.State, a.AtMs = "", s.Presence.Status, s.Presence.Since.UnixMilli()
	}
	if a.Conversation != "" {
		a.ConversationDetails = c.toDetails()
	}
	var decision struct {
		history.DecisionDetails

		ID       string `json:"id"`
		Assignee string `json:"assignee"`
	}
	if json.Unmarshal(s.Decision, &decision) == nil && decision.ID != "" {
		a.Decision = decision.ID
		a.DecidedAssignee = &decision.Assignee
		a.DecisionDetails = &decision.DecisionDetails
	}
}

// resolveByIdempotencyKey looks up the outcome of op by its idempotency key. It records nothing if the key is
// pending or not found, because the request may still take effect.
func (c *client) resolveByIdempotencyKey(ctx context.Context, op *history.Op, at int, r request) {
	ctx, cancel := context.WithTimeout(ctx, attemptTimeout)
	defer cancel()
	path := "/v1/operations/" + url.PathEscape(op.Actor)
	if r.keyless {
		scope := "?inbox="
		if op.Kind == history.Form {
			scope = "?form_inbox="
		}
		path = "/v1/operations/" + url.PathEscape(op.Subject.Message) + scope + url.QueryEscape(op.Subject.Inbox)
	}
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, c.load.servers.at(at).URL+path, nil)
	if err != nil {
		return
	}
	req.Header.Set("Rondo-Actor", op.Actor)
	resp, err := c.http.Do(req)
	if err != nil {
		return
	}
	defer resp.Body.Close()
	var became struct {
		Outcome string `json:"outcome"`
		Problem struct{ Code string }
	}
	if json.NewDecoder(io.LimitReader(resp.Body, responseMaxBytes)).Decode(&became) != nil || resp.StatusCode != http.StatusOK {
		return
	}
	switch became.Outcome {
	case "committed":
		op.Attempts.Resolved = http.StatusOK
	case "rejected":
		if !r.keyless || !isJudgedAgain(became.Problem.Code) {
			op.Attempts.Resolved = http.StatusConflict
		}
	}
}

// isJudgedAgain reports whether a message with this error can still succeed when it is retried.
func isJudgedAgain(code string) bool {
	switch code {
	case "not_signed_in", "not_permitted", "no_access", "not_found", "inbox_removed":
		return true
	}
	return false
}

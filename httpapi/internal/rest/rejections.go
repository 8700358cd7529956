package rest

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"time"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/render"
)

// A rejectionInfo is the HTTP form of a rejection reason.
type rejectionInfo struct {
	Status     int
	Title      string
	retryAfter time.Duration
}

// Rejections maps every reason of package fsm; a test fails if one is missing.
var Rejections = map[store.RejectionReason]rejectionInfo{
	store.Invalid: {http.StatusBadRequest, "Invalid request", 0},

	store.NotSignedIn: {http.StatusUnauthorized, "Not signed in", 0},

	store.NotPermitted: {http.StatusForbidden, "Permission denied", 0},
	store.NoAccess:     {http.StatusForbidden, "No access to the inbox", 0},

	store.NotFound:   {http.StatusNotFound, "Not found", 0},
	store.MergedAway: {http.StatusNotFound, "Contact was merged", 0},

	store.OfferEnded:         {http.StatusConflict, "Offer has ended", 0},
	store.AlreadyAssigned:    {http.StatusConflict, "Already assigned", 0},
	store.AssigneeChanged:    {http.StatusConflict, "Assignee has changed", 0},
	store.IDTaken:            {http.StatusConflict, "Id already in use", 0},
	store.AddressTaken:       {http.StatusConflict, "Address already in use", 0},
	store.ConversationClosed: {http.StatusConflict, "Conversation is closed", 0},
	store.AlreadyClosed:      {http.StatusConflict, "Already closed", 0},
	store.AlreadyOpen:        {http.StatusConflict, "Already open", 0},
	store.AlreadyWaiting:     {http.StatusConflict, "Already queued", 0},
	store.NoRotation:         {http.StatusConflict, "No rotation configured", 0},
	store.NodeRemoved:        {http.StatusConflict, "Node was removed", 0},
	store.InUse:              {http.StatusConflict, "Resource in use", 0},
	store.ThroughGroup:       {http.StatusConflict, "Member through a group", 0},
	store.InboxRemoved:       {http.StatusConflict, "Inbox was deleted", 0},
	store.LastEntry:          {http.StatusConflict, "Cannot remove the last entry", 0},
	store.NoTurn:             {http.StatusConflict, "Decision used no turn", 0},
	store.AlreadyRefunded:    {http.StatusConflict, "Turn already refunded", 0},
	store.RefundTooLate:      {http.StatusConflict, "Too late to refund", 0},
	store.NotAMember:         {http.StatusConflict, "No longer a team member", 0},
	store.AlreadyOwned:       {http.StatusConflict, "Contact already has an owner", 0},
	store.ErasedContact:      {http.StatusConflict, "Contact was erased", 0},
	store.BlockedContact:     {http.StatusConflict, "Contact is blocked", 0},
	store.AtCapacity:         {http.StatusConflict, "Agent is at capacity", 0},
	store.NotForLeads:        {http.StatusConflict, "Not supported for leads", 0},
	store.NotWorkable:        {http.StatusConflict, "Cannot be marked as worked", 0},
	store.InAnotherTeam:      {http.StatusConflict, "Team has changed", 0},
	store.DecisionChanged:    {http.StatusConflict, "Decision has changed", 0},
	store.DecidedByPerson:    {http.StatusConflict, "Decided by a person", 0},
	store.Superseded:         {http.StatusConflict, "Decision was superseded", 0},
	store.UndoTooLate:        {http.StatusConflict, "Too late to undo", 0},
	store.NothingToUndo:      {http.StatusConflict, "Nothing to undo", 0},

	store.ConversationPending: {http.StatusConflict, "Conversation is pending", 0},
	store.NotPending:          {http.StatusConflict, "Conversation is not pending", 0},

	store.AlreadyStarted: {http.StatusConflict, "Access control is already on", 0},
	store.NotStarted:     {http.StatusConflict, "Access control is off", 0},
	store.LinkUsed:       {http.StatusConflict, "Link is no longer valid", 0},

	store.NotPublished: {http.StatusConflict, "Rule is not published", 0},

	store.UpgradeUnfinished: {http.StatusConflict, "Upgrade not finished", 0},

	store.CallsPaused:  {http.StatusConflict, "Outgoing requests are paused", 0},
	store.StillWaiting: {http.StatusConflict, "Delivery is still being retried", 0},

	store.Outdated: {http.StatusServiceUnavailable, "Concurrent modification", time.Second},

	store.RevisionMismatch: {http.StatusPreconditionFailed, "Revision mismatch", 0},

	store.UnknownReference:  {http.StatusUnprocessableEntity, "Referenced resource not found", 0},
	store.KeyReused:         {http.StatusUnprocessableEntity, "Idempotency key reused", 0},
	store.CollationVersion:  {http.StatusUnprocessableEntity, "Collation version mismatch", 0},
	store.TooManyTeams:      {http.StatusUnprocessableEntity, "Member of too many teams", 0},
	store.TeamFull:          {http.StatusUnprocessableEntity, "Team is full", 0},
	store.TooManyGroups:     {http.StatusUnprocessableEntity, "Member of too many groups", 0},
	store.ListFull:          {http.StatusUnprocessableEntity, "List is full", 0},
	store.FallbackCycle:     {http.StatusUnprocessableEntity, "Fallback cycle", 0},
	store.TooManyTags:       {http.StatusUnprocessableEntity, "Too many tags", 0},
	store.TooManyRules:      {http.StatusUnprocessableEntity, "Too many rules", 0},
	store.UnknownRevision:   {http.StatusUnprocessableEntity, "Unknown revision", 0},
	store.TooManyViews:      {http.StatusUnprocessableEntity, "Too many views", 0},
	store.TooManyRefunds:    {http.StatusUnprocessableEntity, "Too many pending refunds", 0},
	store.TooManyFollowers:  {http.StatusUnprocessableEntity, "Too many followers", 0},
	store.TooManyWebhooks:   {http.StatusUnprocessableEntity, "Too many webhooks", 0},
	store.TooManyTokens:     {http.StatusUnprocessableEntity, "Too many tokens", 0},
	store.TooManyConnectors: {http.StatusUnprocessableEntity, "Too many connectors", 0},
	store.LimitReached:      {http.StatusUnprocessableEntity, "Limit reached", 0},
	store.TooManySchedules:  {http.StatusUnprocessableEntity, "Too many schedules", 0},

	store.TooManyAttempts: {http.StatusTooManyRequests, "Too many failed sign-in attempts", 30 * time.Second},

	store.TooManyKeys: {http.StatusTooManyRequests, "Idempotency key limit reached", time.Minute},

	store.Expired:      {http.StatusServiceUnavailable, "Request expired", time.Second},
	store.OtherCluster: {http.StatusServiceUnavailable, "Wrong cluster", time.Second},
}

// RejectionProblem converts a rejection to a problem. An unknown reason from a newer version
// becomes a 409, so that the client checks before it continues.
func RejectionProblem(r *store.Rejection, key store.IdempotencyKey) *Problem {
	as, known := Rejections[r.Reason]
	if !known {
		as = rejectionInfo{http.StatusConflict, "Request rejected", 0}
	}
	if len(r.Fields) == 1 && r.Fields[0].Code == "suspended" {
		as.Title = "Agent is suspended"
	}
	detail := r.Detail
	if r.Reason == store.KeyReused && key.Source == store.KeyMessage {
		noun := "message"
		if strings.HasPrefix(key.Scope, FormScope) {
			noun = "submission"
		}
		detail = fmt.Sprintf("%s %q was already received with different content; give each %[1]s a unique id", noun, key.Text)
	}
	p := NewProblem(as.Status, string(r.Reason), as.Title, detail)
	p.RetryAfter = as.retryAfter
	p.rejection = r
	p.Body.Errors = viewFieldErrors(r)
	p.Body.Resource = findMissingResource(r)
	if r.Assignee != "" || !r.Decision.IsZero() || r.DifferingFields != nil || r.Revision != 0 || r.Contact != "" || r.SinceMs != 0 {
		p.Body.conflictInfo = &conflictInfo{Assignee: r.Assignee, Decision: r.Decision.String(), Differs: r.DifferingFields, Revision: r.Revision,
			Since: render.FormatTimestamp(r.SinceMs), By: r.By, Contact: r.Contact}
	}
	if as.retryAfter > 0 {
		p.Body.RetryInfo = &RetryInfo{Outcome: OutcomeRejected, Key: key.Text}
	}
	if r.Change > 0 {
		return p.InChange(int(r.Change) - 1)
	}
	return p
}

// Values of the Rondo-Outcome header.
const (
	OutcomeCommitted = "committed"
	OutcomeRejected  = "rejected"
	OutcomeUnknown   = "unknown"
)

// Problem codes that do not come from the state machine.
const (
	CodeTooBusy       = "too_busy"
	CodeTooLarge      = "too_large"
	CodeDeadline      = "deadline"
	CodeInternal      = "internal"
	CodeNotUnderstood = "not_understood"
)

// UnavailableTitles are the titles of retryable problems, by code.
var UnavailableTitles = map[string]string{
	"no_leader":       "No leader",
	"not_ready":       "Node not ready",
	"shutting_down":   "Node is shutting down",
	"out_of_touch":    "No contact with the cluster",
	CodeDeadline:      "Request timed out",
	CodeTooBusy:       "Too many concurrent requests",
	CodeTooLarge:      "Request too large",
	CodeNotUnderstood: "Not supported by all nodes yet",
	"disk_full":       "Disk full",
	CodeMemoryFull:    "Memory full",
	"not_member":      "Node is no longer a member",
	CodeNoSecretKey:   "No encryption key on this node",
}

// ToProblem converts any error to a problem. An unexpected error becomes a 500, with the cause
// attached for logging.
func ToProblem(err error, c *Request) (p *Problem) {
	var u Unavailable
	switch {
	case errors.As(err, &p):
		return p.withGrantAdvice(c.Principal)
	case errors.As(err, &u):
		return unavailableProblem(u, c)
	case errors.Is(err, context.DeadlineExceeded), errors.Is(err, context.Canceled):
		return RetryableProblem(http.StatusServiceUnavailable, CodeDeadline, "the cluster did not respond in time", c)
	default:
		p = RetryableProblem(http.StatusInternalServerError, CodeInternal, "internal error; see this node's log for the cause", c)
		p.cause = err
		return p
	}
}

// unavailableProblem converts a cluster error to a problem.
func unavailableProblem(u Unavailable, c *Request) *Problem {
	status := http.StatusServiceUnavailable
	switch u.Code() {
	case CodeTooBusy:
		status = http.StatusTooManyRequests
	case CodeTooLarge:
		status = http.StatusRequestEntityTooLarge
	}
	detail := u.Error()
	if cause := errors.Unwrap(u); cause != nil {
		detail = cause.Error()
	}
	if c.Proposed && u.Outcome() == OutcomeUnknown {
		p := RetryableProblem(status, u.Code(), detail, c)
		p.RetryAfter = max(u.RetryAfter(), time.Second)
		return p
	}
	p := NewProblem(status, u.Code(), UnavailableTitle(u.Code()), detail)
	if status != http.StatusRequestEntityTooLarge { // retrying would not help
		p.RetryAfter = max(u.RetryAfter(), time.Second)
	}
	p.Body.RetryInfo = &RetryInfo{Outcome: u.Outcome(), Key: c.Key.Text}
	if c.Route.IsWrite() { // err may be that of a read, or of an earlier line of a batch
		p.Body.Outcome = OutcomeRejected
	}
	return p
}

// RetryableProblem returns a retryable problem. If the request was proposed, it says that the
// outcome is unknown, and how to resolve it.
func RetryableProblem(status int, code, detail string, c *Request) *Problem {
	outcome := OutcomeRejected
	if c.Proposed {
		outcome = OutcomeUnknown
		detail += "; the request may or may not have been applied"
		switch c.Key.Source {
		case store.KeyMessage:
			detail += ": send the same message again"
		default:
			detail += ": retry with Idempotency-Key " + c.Key.Text
		}
		detail += ", or check GET " + operationPath(c.Key)
	}
	p := NewProblem(status, code, UnavailableTitle(code), detail)
	p.RetryAfter = time.Second
	p.Body.RetryInfo = &RetryInfo{Outcome: outcome, Key: c.Key.Text}
	if outcome == OutcomeUnknown {
		p.Body.Operation = operationPath(c.Key)
	}
	return p
}

// UnavailableTitle returns the title of a retryable problem.
func UnavailableTitle(code string) string {
	if title, ok := UnavailableTitles[code]; ok {
		return title
	}
	return "Service unavailable"
}

// StoppingProblem returns the problem for a request that arrives while the node shuts down.
func StoppingProblem() *Problem {
	const code = "shutting_down"
	p := NewProblem(http.StatusServiceUnavailable, code, UnavailableTitle(code), "this node is shutting down; use another node")
	p.RetryAfter = time.Second
	p.Body.RetryInfo = &RetryInfo{Outcome: OutcomeRejected}
	return p
}

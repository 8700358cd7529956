package rest

import (
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/strictjson"
)

// A resource's ETag is its revision, which identifies a version of its configuration or of a
// conversation's state. Clients send it with a write to detect concurrent changes. It does not
// cover computed fields, such as an agent's open count, so it must not be used for caching.

// The headers of conditional requests.
const (
	IfMatchHeader     = "If-Match"
	IfNoneMatchHeader = "If-None-Match"
)

// A Versioned view has a revision.
type Versioned interface{ RevisionNumber() uint64 }

// ETag returns the response's ETag, or "".
//
// Invariant: the ETag of a successful write covers no later write. The body shows the newest state, which can include one.
// The ETag is then the write's own Seq, which the resource has passed for good, so the next conditional write fails.
func (got *Response) ETag() string {
	revision := uint64(0)
	switch b := got.Body.(type) {
	case Versioned:
		revision = b.RevisionNumber()
		if got.writtenSeq != 0 {
			revision = min(revision, got.writtenSeq)
		}
	case *Problem:
		if b.Body.conflictInfo != nil {
			revision = b.Body.Revision
		}
	}
	if revision == 0 {
		return ""
	}
	return `"` + strconv.FormatUint(revision, 10) + `"`
}

// maxTags limits the ETags in one header.
const maxTags = 16

// parsePreconditions parses a request's preconditions.
func parsePreconditions(r *http.Request) (c Preconditions, err error) {
	match, none := r.Header.Values(IfMatchHeader), r.Header.Values(IfNoneMatchHeader)
	switch {
	case len(match) == 0 && len(none) == 0:
		return c, nil
	case len(match) > 0 && len(none) > 0:
		return c, ValidationProblem(strictjson.HeaderError(IfNoneMatchHeader, "unexpected", "send either If-Match or If-None-Match, not both"))
	case len(none) == 1 && none[0] == "*":
		c.Precondition.Kind = fsm.MustNotExist
		return c, nil
	case len(match) == 1 && match[0] == "*":
		c.Precondition.Kind = fsm.MustExist
		return c, nil
	case len(none) > 0:
		c.ifNoneMatch, err = parseETags(IfNoneMatchHeader, strings.Join(none, ", "))
		return c, err
	}
	revisions, err := parseETags(IfMatchHeader, strings.Join(match, ", "))
	if err != nil {
		return c, err
	}
	c.Precondition = fsm.Precondition{Kind: fsm.MustHaveRevision, Revision: revisions[0]}
	if len(revisions) > 1 {
		c.ifMatch = revisions
	}
	return c, nil
}

// etagPattern matches an ETag sent by a client. Compressing proxies weaken ETags (W/"17") or append
// the encoding ("17-gzip"), but the revision is the same.
var etagPattern = regexp.MustCompile(`^(?:W/)?"([0-9]{1,19})(?:-{1,2}[a-z]+)?"$`)

// parseETags parses a list of ETags.
func parseETags(header, list string) (revisions []uint64, err error) {
	for one := range strings.SplitSeq(list, ",") {
		if one = strings.Trim(one, " \t"); one == "" {
			continue // RFC 9110 requires ignoring empty elements
		}
		found := etagPattern.FindStringSubmatch(one)
		if found == nil {
			return nil, ValidationProblem(strictjson.HeaderError(header, "format",
				fmt.Sprintf(`%s is not valid; send * or ETag values including the quotation marks, such as "17"`, strictjson.TruncateInput(list))))
		}
		revision, err := strconv.ParseUint(found[1], 10, 64)
		if err != nil {
			return nil, ValidationProblem(strictjson.HeaderError(header, "format", fmt.Sprintf("%s is not a valid revision", strictjson.TruncateInput(one))))
		}
		revisions = append(revisions, revision)
	}
	if len(revisions) == 0 || len(revisions) > maxTags {
		return nil, ValidationProblem(strictjson.HeaderError(header, "format", fmt.Sprintf("has %d revisions; send 1 to %d, or *", len(revisions), maxTags)))
	}
	return revisions, nil
}

// resolvePreconditions reduces a list of ETags to preconditions with one revision each, as the log
// requires. The current revision comes first if the client listed it, so that nothing can intervene
// between this read and the write. A retry must use the same revision as the original request. The
// idempotency key accepts no other, so the caller finds it by trying each in turn.
func (a *API) resolvePreconditions(c *Request, command fsm.Command) (preconditions []fsm.Precondition, err error) {
	targeted, ok := command.(fsm.TargetedCommand)
	if len(c.ifMatch) == 0 && len(c.ifNoneMatch) == 0 || !ok {
		return []fsm.Precondition{c.Precondition}, nil
	}
	v, err := a.Cluster.Read(c.Ctx, false, 0)
	if err != nil {
		return nil, fmt.Errorf("read the revision: %w", err)
	}
	now := fsm.TargetOf(v, targeted)
	if _, known := v.Keys.StoredOutcome(c.Key, v.NowMs); !known && now.Exists && slices.Contains(c.ifNoneMatch, now.Revision) {
		return nil, RejectionProblem(&store.Rejection{
			Reason: store.RevisionMismatch, Revision: now.Revision, Detail: fmt.Sprintf("%s %q has revision %d, which matches If-None-Match", now.Resource, now.ID, now.Revision),
		}, c.Key)
	}
	if len(c.ifMatch) == 0 {
		return []fsm.Precondition{c.Precondition}, nil
	}
	for _, revision := range c.ifMatch {
		precondition := fsm.Precondition{Kind: fsm.MustHaveRevision, Revision: revision}
		if revision == now.Revision {
			preconditions = slices.Insert(preconditions, 0, precondition)
			continue
		}
		preconditions = append(preconditions, precondition)
	}
	return preconditions, nil
}

// WithPrecondition adds the request's precondition to an item. A command without an existing target
// cannot have one.
func (c *Request) WithPrecondition(it fsm.Item, command fsm.Command) (fsm.Item, error) {
	it.If, it.Amends = c.Precondition, c.Amendment
	if _, ok := command.(fsm.TargetedCommand); ok || !c.Preconditions.isConditional() {
		return it, nil
	}
	header := IfMatchHeader
	if it.If.Kind == fsm.MustNotExist || len(c.ifNoneMatch) > 0 {
		header = IfNoneMatchHeader
	}
	return it, ValidationProblem(strictjson.HeaderError(header, "unsupported",
		"this request does not target an existing resource; omit the header and rely on the idempotency key or id to prevent duplicates"))
}

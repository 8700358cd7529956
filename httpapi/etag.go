package httpapi

import (
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// A resource's ETag is its revision, which identifies a version of its configuration or of a
// conversation's state. Clients send it with a write to detect concurrent changes. It does not
// cover computed fields, such as an agent's open count, so it must not be used for caching.

const (
	ifMatchHeader     = "If-Match"
	ifNoneMatchHeader = "If-None-Match"
)

// A versioned view has a revision.
type versioned interface{ revisionNumber() uint64 }

func (v agentView) revisionNumber() uint64        { return v.Revision }
func (v teamView) revisionNumber() uint64         { return v.Revision }
func (v inboxView) revisionNumber() uint64        { return v.Revision }
func (v contactView) revisionNumber() uint64      { return v.Revision }
func (v conversationView) revisionNumber() uint64 { return v.Revision }
func (v conversationChangeView) revisionNumber() uint64 {
	if v.Conversation == nil {
		return 0
	}
	return v.Conversation.Revision
}
func (v memberWithRevision) revisionNumber() uint64 { return v.revision }

// A memberWithRevision is a single team member, returned with the team's revision.
type memberWithRevision struct {
	memberView
	revision uint64
}

// etagOf returns the ETag for a response body, or "".
func etagOf(body any) string {
	revision := uint64(0)
	switch b := body.(type) {
	case versioned:
		revision = b.revisionNumber()
	case *problem:
		if b.body.conflictInfo != nil {
			revision = b.body.Revision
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
func parsePreconditions(r *http.Request) (c preconditions, err error) {
	match, none := r.Header.Values(ifMatchHeader), r.Header.Values(ifNoneMatchHeader)
	switch {
	case len(match) == 0 && len(none) == 0:
		return c, nil
	case len(match) > 0 && len(none) > 0:
		return c, validationProblem(headerError(ifNoneMatchHeader, "unexpected", "send either If-Match or If-None-Match, not both"))
	case len(none) == 1 && none[0] == "*":
		c.precondition.Demand = fsm.MustNotExist
		return c, nil
	case len(match) == 1 && match[0] == "*":
		c.precondition.Demand = fsm.MustExist
		return c, nil
	case len(none) > 0:
		c.ifNoneMatch, err = parseETags(ifNoneMatchHeader, strings.Join(none, ", "))
		return c, err
	}
	revisions, err := parseETags(ifMatchHeader, strings.Join(match, ", "))
	if err != nil {
		return c, err
	}
	c.precondition = fsm.Precondition{Demand: fsm.MustHaveRevision, Revision: revisions[0]}
	if len(revisions) > 1 {
		c.ifMatch = revisions
	}
	return c, nil
}

// etagPattern matches an ETag sent by a client. Compressing proxies weaken ETags (W/"17") or append the
// encoding ("17-gzip"), but the revision is the same.
var etagPattern = regexp.MustCompile(`^(?:W/)?"([0-9]{1,19})(?:-{1,2}[a-z]+)?"$`)

// parseETags parses a list of ETags.
func parseETags(header, list string) (revisions []uint64, err error) {
	for one := range strings.SplitSeq(list, ",") {
		if one = strings.Trim(one, " \t"); one == "" {
			continue // RFC 9110 requires ignoring empty elements
		}
		found := etagPattern.FindStringSubmatch(one)
		if found == nil {
			return nil, validationProblem(headerError(header, "format",
				fmt.Sprintf(`%s is not valid; send * or ETag values including the quotation marks, such as "17"`, truncateInput(list))))
		}
		revision, err := strconv.ParseUint(found[1], 10, 64)
		if err != nil {
			return nil, validationProblem(headerError(header, "format", fmt.Sprintf("%s is not a valid revision", truncateInput(one))))
		}
		revisions = append(revisions, revision)
	}
	if len(revisions) == 0 || len(revisions) > maxTags {
		return nil, validationProblem(headerError(header, "format", fmt.Sprintf("has %d revisions; send 1 to %d, or *", len(revisions), maxTags)))
	}
	return revisions, nil
}

// resolvePreconditions reduces a list of ETags to preconditions with one revision each, as the log requires.
// The current revision comes first if the client listed it, so that nothing can intervene
// between this read and the write. A retry must use the same revision as the original request.
// The idempotency key accepts no other, so the caller finds it by trying each in turn.
func resolvePreconditions(a *api, c *request, command fsm.Command) (demands []fsm.Precondition, err error) {
	about, ok := command.(fsm.Targeted)
	if len(c.ifMatch) == 0 && len(c.ifNoneMatch) == 0 || !ok {
		return []fsm.Precondition{c.precondition}, nil
	}
	v, err := a.cluster.Read(c.ctx, false, 0)
	if err != nil {
		return nil, fmt.Errorf("read the revision: %w", err)
	}
	now := fsm.TargetOf(v, about)
	if _, known := v.Keys.Operation(c.key, v.NowMs); !known && now.Exists && slices.Contains(c.ifNoneMatch, now.Revision) {
		return nil, rejectionProblem(&store.Rejection{
			Reason: store.RevisionMismatch, Revision: now.Revision, Detail: fmt.Sprintf("%s %q has revision %d, which matches If-None-Match", now.Noun, now.ID, now.Revision),
		}, c.key)
	}
	if len(c.ifMatch) == 0 {
		return []fsm.Precondition{c.precondition}, nil
	}
	for _, revision := range c.ifMatch {
		demand := fsm.Precondition{Demand: fsm.MustHaveRevision, Revision: revision}
		if revision == now.Revision {
			demands = slices.Insert(demands, 0, demand)
			continue
		}
		demands = append(demands, demand)
	}
	return demands, nil
}

// withPrecondition adds the request's precondition to an item. A command without an existing target
// cannot have one.
func (c *request) withPrecondition(it fsm.Item, command fsm.Command) (fsm.Item, error) {
	it.If, it.Amends = c.precondition, c.amends
	if _, ok := command.(fsm.Targeted); ok || !c.preconditions.isConditional() {
		return it, nil
	}
	header := ifMatchHeader
	if it.If.Demand == fsm.MustNotExist || len(c.ifNoneMatch) > 0 {
		header = ifNoneMatchHeader
	}
	return it, validationProblem(headerError(header, "unsupported",
		"this request does not target an existing resource; omit the header and rely on the idempotency key or id to prevent duplicates"))
}

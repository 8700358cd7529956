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
	matchHeader     = "If-Match"
	noneMatchHeader = "If-None-Match"
)

// A versioned view has a revision.
type versioned interface{ version() uint64 }

func (v agentView) version() uint64        { return v.Revision }
func (v teamView) version() uint64         { return v.Revision }
func (v inboxView) version() uint64        { return v.Revision }
func (v contactView) version() uint64      { return v.Revision }
func (v conversationView) version() uint64 { return v.Revision }
func (v actionView) version() uint64 {
	if v.Conversation == nil {
		return 0
	}
	return v.Conversation.Revision
}
func (v shownSeat) version() uint64 { return v.revision }

// A shownSeat is a single team member, returned with the team's revision.
type shownSeat struct {
	seatView
	revision uint64
}

// etag returns the ETag for a response body, or "".
func etag(body any) string {
	revision := uint64(0)
	switch b := body.(type) {
	case versioned:
		revision = b.version()
	case *problem:
		if b.body.contest != nil {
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

// conditionsOf parses a request's preconditions.
func conditionsOf(r *http.Request) (c conditions, err error) {
	match, none := r.Header.Values(matchHeader), r.Header.Values(noneMatchHeader)
	switch {
	case len(match) == 0 && len(none) == 0:
		return c, nil
	case len(match) > 0 && len(none) > 0:
		return c, invalid(inHeader(noneMatchHeader, "unexpected", "send either If-Match or If-None-Match, not both"))
	case len(none) == 1 && none[0] == "*":
		c.precondition.Demand = fsm.MustNotExist
		return c, nil
	case len(match) == 1 && match[0] == "*":
		c.precondition.Demand = fsm.MustExist
		return c, nil
	case len(none) > 0:
		c.none, err = revisionsOf(noneMatchHeader, strings.Join(none, ", "))
		return c, err
	}
	revisions, err := revisionsOf(matchHeader, strings.Join(match, ", "))
	if err != nil {
		return c, err
	}
	c.precondition = fsm.Precondition{Demand: fsm.MustHaveRevision, Revision: revisions[0]}
	if len(revisions) > 1 {
		c.match = revisions
	}
	return c, nil
}

// tag matches an ETag sent by a client. Compressing proxies weaken ETags (W/"17") or append the
// encoding ("17-gzip"), but the revision is the same.
var tag = regexp.MustCompile(`^(?:W/)?"([0-9]{1,19})(?:-{1,2}[a-z]+)?"$`)

// revisionsOf parses a list of ETags.
func revisionsOf(header, list string) (revisions []uint64, err error) {
	for one := range strings.SplitSeq(list, ",") {
		if one = strings.Trim(one, " \t"); one == "" {
			continue // RFC 9110 requires ignoring empty elements
		}
		found := tag.FindStringSubmatch(one)
		if found == nil {
			return nil, invalid(inHeader(header, "format",
				fmt.Sprintf(`%s is not valid; send * or ETag values including the quotation marks, such as "17"`, clip(list))))
		}
		revision, err := strconv.ParseUint(found[1], 10, 64)
		if err != nil {
			return nil, invalid(inHeader(header, "format", fmt.Sprintf("%s is not a valid revision", clip(one))))
		}
		revisions = append(revisions, revision)
	}
	if len(revisions) == 0 || len(revisions) > maxTags {
		return nil, invalid(inHeader(header, "format", fmt.Sprintf("has %d revisions; send 1 to %d, or *", len(revisions), maxTags)))
	}
	return revisions, nil
}

// settle reduces a list of ETags to preconditions with one revision each, as the log requires.
// The current revision comes first if the client listed it, so that nothing can intervene
// between this read and the write. A retry must use the same revision as the original request.
// The idempotency key accepts no other, so the caller finds it by trying each in turn.
func settle(a *api, c *call, command fsm.Command) (demands []fsm.Precondition, err error) {
	about, ok := command.(fsm.Targeted)
	if len(c.match) == 0 && len(c.none) == 0 || !ok {
		return []fsm.Precondition{c.precondition}, nil
	}
	v, err := a.cluster.Read(c.ctx, false, 0)
	if err != nil {
		return nil, fmt.Errorf("read the revision: %w", err)
	}
	now := fsm.TargetOf(v, about)
	if _, known := v.Keys.Operation(c.key, v.NowMs); !known && now.Exists && slices.Contains(c.none, now.Revision) {
		return nil, refused(&store.Rejection{
			Reason: store.RevisionMismatch, Revision: now.Revision, Detail: fmt.Sprintf("%s %q has revision %d, which matches If-None-Match", now.Noun, now.ID, now.Revision),
		}, c.key)
	}
	if len(c.match) == 0 {
		return []fsm.Precondition{c.precondition}, nil
	}
	for _, revision := range c.match {
		demand := fsm.Precondition{Demand: fsm.MustHaveRevision, Revision: revision}
		if revision == now.Revision {
			demands = slices.Insert(demands, 0, demand)
			continue
		}
		demands = append(demands, demand)
	}
	return demands, nil
}

// conditional adds the request's precondition to an item. A command without an existing target
// cannot have one.
func (c *call) conditional(it fsm.Item, command fsm.Command) (fsm.Item, error) {
	it.If, it.Amends = c.precondition, c.amends
	if _, ok := command.(fsm.Targeted); ok || !c.conditions.any() {
		return it, nil
	}
	header := matchHeader
	if it.If.Demand == fsm.MustNotExist || len(c.none) > 0 {
		header = noneMatchHeader
	}
	return it, invalid(inHeader(header, "unsupported",
		"this request does not target an existing resource; omit the header and rely on the idempotency key or id to prevent duplicates"))
}

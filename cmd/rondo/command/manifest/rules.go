package manifest

import (
	"context"
	"fmt"
	"maps"
	"net/http"

	"github.com/rondohq/rondo/cmd/rondo/internal/catalog"
	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/httpapi/client"
)

// Rule states in manifests.
const (
	statePublished = "published"
	statePaused    = "paused"
)

// stateToCompare returns the cluster state to compare resource with. For a rule that is published and
// should stay so, this is the published version rather than the draft. Otherwise it is view.
func stateToCompare(resource Resource, view cli.Doc) cli.Doc {
	live, published := view["live"].(cli.Doc)
	if resource.Kind != catalog.Rule || !published || resource.Doc["state"] != statePublished || view["state"] != statePublished {
		return view
	}
	view = maps.Clone(view)
	maps.Copy(view, live)
	return view
}

// planRuleState plans the publish or pause request that a rule's state requires. A PUT alone saves a
// draft, and only a published rule needs pausing.
func (s *Step) planRuleState(f catalog.Field, have string, want any) {
	var then string
	switch {
	case f.Pointer == catalog.InitialPresence && s.Operation == Create && want == "available":
		then = followUpAvailable
	case s.resource.Kind != catalog.Rule:
		return // see addMissingSecrets
	case want == statePublished && (have != statePublished || len(s.Fields) > 0):
		then = "publish"
	case want == statePaused && have == statePublished:
		then = "pause"
	default:
		return
	}
	s.followUpAction = then
	if have != want {
		s.Fields = append(s.Fields, FieldChange{f.Pointer, have, f.Format(want)})
	}
}

// sendFollowUp sends the follow-up request, conditional on the revision that the PUT created.
func (s Step) sendFollowUp(ctx context.Context, c *client.Client, raw *[]byte) (*client.Meta, error) {
	put, err := cli.DecodeDoc(*raw)
	if err != nil {
		return &client.Meta{}, fmt.Errorf("decode the response: %w", err)
	}
	r := s.followUpRequest()
	if r.Body != nil {
		return c.Do(ctx, r.Method, r.Path, r.Body, raw)
	}
	return c.Do(ctx, r.Method, r.Path, nil, raw, client.IfMatch(catalog.RevisionOf(put)))
}

// followUpAvailable is the follow-up that makes a new agent available.
const followUpAvailable = "presence"

// followUpRequest returns the request that follows the step's PUT.
func (s Step) followUpRequest() Request {
	r := Request{http.MethodPost, s.resource.path() + "/" + s.followUpAction, nil, s.resource.Where}
	if s.followUpAction == followUpAvailable {
		r.Method, r.Body = http.MethodPut, cli.Doc{"status": "available"}
	}
	return r
}

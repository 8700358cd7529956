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

// inQuestion returns the cluster state to compare thing with. For a rule that is published and
// should stay so, this is the published version rather than the draft. Otherwise it is view.
func inQuestion(thing Thing, view cli.Doc) cli.Doc {
	live, published := view["live"].(cli.Doc)
	if thing.Noun != catalog.Rule || !published || thing.Doc["state"] != statePublished || view["state"] != statePublished {
		return view
	}
	view = maps.Clone(view)
	maps.Copy(view, live)
	return view
}

// becomes plans the publish or pause request that a rule's state requires. A PUT alone saves a
// draft, and only a published rule needs pausing.
func (s *Step) becomes(f catalog.Field, have string, want any) {
	var then string
	switch {
	case f.Pointer == catalog.InitialPresence && s.Act == Create && want == "available":
		then = thenAvailable
	case s.thing.Noun != catalog.Rule:
		return // see bringSecrets
	case want == statePublished && (have != statePublished || len(s.Fields) > 0):
		then = "publish"
	case want == statePaused && have == statePublished:
		then = "pause"
	default:
		return
	}
	s.then = then
	if have != want {
		s.Fields = append(s.Fields, Field{f.Pointer, have, f.Show(want)})
	}
}

// follow sends the follow-up request, conditional on the revision that the PUT created.
func (s Step) follow(ctx context.Context, c *client.Client, raw *[]byte) (*client.Meta, error) {
	put, err := cli.DecodeDoc(*raw)
	if err != nil {
		return &client.Meta{}, fmt.Errorf("decode the response: %w", err)
	}
	r := s.followUp()
	if r.Body != nil {
		return c.Do(ctx, r.Method, r.Path, r.Body, raw)
	}
	return c.Do(ctx, r.Method, r.Path, nil, raw, client.IfMatch(catalog.RevisionOf(put)))
}

// thenAvailable is the follow-up that makes a new agent available.
const thenAvailable = "presence"

// followUp returns the request that follows the step's PUT.
func (s Step) followUp() Request {
	r := Request{http.MethodPost, s.thing.path() + "/" + s.then, nil, s.thing.Where}
	if s.then == thenAvailable {
		r.Method, r.Body = http.MethodPut, cli.Doc{"status": "available"}
	}
	return r
}

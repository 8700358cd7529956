package rest

import (
	"encoding/json"
	"fmt"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/render"
	"github.com/rondohq/rondo/httpapi/internal/strictjson"
)

// A RevisionConverter converts the revisions of one kind of resource to requests and commands.
type RevisionConverter struct {
	Body    func(v *store.State, r store.Revision) (map[string]any, error) // the body of a PUT
	Command func(body []byte) (fsm.Command, error)
}

// NewRevisionConverter returns the converter for a resource. Call it in the package that declares the
// resource, because any other would compile the resource's generic code again.
func NewRevisionConverter[ID ~string, H ~uint32 | ~uint64, R any, V Versioned, P fsm.Command](n *Resource[ID, H, R, V, P]) RevisionConverter {
	return RevisionConverter{
		Body: func(v *store.State, r store.Revision) (map[string]any, error) {
			view, err := n.Revisable().View(v, r)
			if err != nil {
				return nil, err
			}
			doc, err := strictjson.DecodeObject(render.MarshalView(view))
			body, _ := n.Shape.WritableFields(doc).(map[string]any)
			return body, err
		},
		Command: func(body []byte) (fsm.Command, error) {
			var command P
			if err := json.Unmarshal(body, &command); err != nil {
				return nil, fmt.Errorf("decode a revision as a request: %w", err)
			}
			for _, complete := range n.Complete {
				complete(&Request{Body: body}, &command)
			}
			return command, nil
		},
	}
}

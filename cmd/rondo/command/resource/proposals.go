package resource

import (
	"maps"

	"github.com/rondohq/rondo/cmd/rondo/internal/catalog"
	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
)

// proposals adds recommended values for the fields of a new resource that the user did not set.
// They differ from the API's defaults, which existing clients rely on. For example, escalation
// timers count only during the inbox's office hours. The command's output lists the added
// values.
func proposals(n *catalog.Noun, named map[string]any) map[string]any {
	all := maps.Clone(named)
	for _, f := range n.Fields {
		if _, said := all[f.Pointer]; !said && f.Propose != nil {
			all[f.Pointer] = f.Propose
		}
	}
	if steps, ok := all["/escalations"].([]any); ok {
		during := make([]any, len(steps))
		for i, step := range steps {
			doc, _ := step.(cli.Doc)
			doc = maps.Clone(doc)
			if _, said := doc["hours"]; !said {
				doc["hours"] = "inbox"
			}
			during[i] = doc
		}
		all["/escalations"] = during
	}
	return all
}

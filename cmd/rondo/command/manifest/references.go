package manifest

import (
	"encoding/json"
	"slices"

	"github.com/rondohq/rondo/cmd/rondo/internal/catalog"
	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors"
)

// A reference names a resource.
type reference struct {
	kind *catalog.Resource
	id   string
}

func (r reference) resource() Resource { return Resource{Kind: r.kind, ID: r.id} }

func (r Resource) reference() reference { return reference{r.Kind, r.ID} }

// listReferences returns the resources that must exist before a resource can be written or published.
func listReferences(n *catalog.Resource, doc cli.Doc) (list []reference) {
	if n == catalog.Rule {
		return listRuleReferences(doc)
	}
	for _, f := range n.Fields {
		list = append(list, listFieldReferences(f, doc)...)
	}
	return list
}

func listMappedInboxes(connector cli.Doc) (list []reference) {
	if mapping, isSet := cli.Get(connector, "/settings/"+connectors.InboxMapSetting); isSet {
		inboxes, _ := connectors.ParseInboxMap(cli.FormatValue(connector["kind"]), cli.FormatValue(mapping)) // validateStep reports an error
		for _, id := range inboxes.Inboxes("") {
			list = append(list, reference{catalog.Inbox, string(id)})
		}
	}
	return list
}

func listRuleReferences(doc cli.Doc) (list []reference) {
	var body store.RuleBody
	var check store.Validator
	encoded, err := json.Marshal(doc)
	if err != nil || json.Unmarshal(encoded, &body) != nil {
		return nil // the cluster reports an invalid rule
	}
	body.Check(&check, "")
	if check.Err() != nil {
		return nil
	}
	body.VisitReferences(store.ReferenceVisitor{State: store.NewState(), Found: func(found store.Reference) {
		list = append(list, listNestedReferences(found.Kind, found.ID)...)
	}})
	return list
}

func listFieldReferences(f catalog.Field, doc cli.Doc) []reference {
	if f.Pointer == "/settings" {
		return listMappedInboxes(doc)
	}
	if f.Kind == catalog.Mapping { // its keys are the user's
		return nil
	}
	value, _ := cli.Get(doc, f.Pointer)
	if f.Pointer == "/service_level/hours" {
		return listNestedReferences(clockField, value)
	}
	return listNestedReferences(f.CompletesFrom, value)
}

// clockField is the field of a service level or an escalation that holds "always", "inbox" or the id of a schedule.
const clockField = "hours"

// listNestedReferences finds the ids in a value. The API names a nested field that holds an id after its kind, as in {team: sales}.
func listNestedReferences(name string, value any) (list []reference) {
	switch value := value.(type) {
	case string:
		isBuiltInClock := value == store.HoursAlways || value == store.HoursInbox
		if name == clockField && !isBuiltInClock {
			name = catalog.Schedule.Name
		}
		if kind, isKind := catalog.FindResource(name); isKind && value != "" {
			return []reference{{kind, value}}
		}
	case []any:
		for _, item := range value {
			list = append(list, listNestedReferences(name, item)...)
		}
	case cli.Doc:
		for _, inner := range catalog.SortedFieldNames(value) {
			list = append(list, listNestedReferences(inner, value[inner])...)
		}
	}
	return list
}

// listCreationsNeededBy returns the steps whose resources must be created before step i, although they do not precede it.
// The steps in between are included, because the order of creation decides between rules with the same place.
func (p *Plan) listCreationsNeededBy(i int) (indexes []int) {
	step := p.Steps[i]
	kind := step.resource.Kind
	siblings := slices.DeleteFunc(listReferences(kind, step.body), func(r reference) bool { return r.kind != kind })
	needed := 0
	for j := i; j < len(p.Steps) && len(siblings) > 0; j++ {
		if later := p.Steps[j]; later.Operation == Create && later.revision == 0 {
			indexes = append(indexes, j)
			if slices.Contains(siblings, later.resource.reference()) {
				needed = len(indexes)
			}
		}
	}
	return indexes[:needed]
}

// bodyWithoutSiblings returns the step's body without the fields that refer to its own kind. A rule stays whole, because a
// draft may refer to anything.
func (s Step) bodyWithoutSiblings() cli.Doc {
	kind := s.resource.Kind
	body := kind.WritableFields(s.body)
	if s.body["restore"] == true {
		body["restore"] = true
	}
	for _, f := range kind.Fields {
		if kind != catalog.Rule && slices.ContainsFunc(listFieldReferences(f, body), func(r reference) bool { return r.kind == kind }) {
			cli.Set(body, f.Pointer, nil)
		}
	}
	return body
}

package manifest

import (
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/rondohq/rondo/cmd/rondo/internal/catalog"
	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
)

// isManagedElsewhere reports whether --exact keeps an omitted field although a PUT would not. Other systems often manage who an
// agent is, and no export has a view's owner.
func isManagedElsewhere(n *catalog.Resource, pointer string) bool {
	return slices.Contains([]string{"/name", "/email", "/role", "/state"}, pointer) || n == catalog.View && pointer == "/owner"
}

// listAlwaysKept returns the pointers of the fields that the files omit, and that not even --exact resets.
func listAlwaysKept(resource Resource, view cli.Doc) (pointers []string) {
	stated := maps.Clone(resource.Doc)
	maps.DeleteFunc(stated, func(_ string, value any) bool { return value == nil }) // an empty section of YAML states nothing
	for _, field := range resource.Kind.Kept.KeptBy(stated, view) {
		if field.IsAlways {
			pointers = append(pointers, field.Pointer())
		}
	}
	return pointers
}

// keptEntriesOf returns those stored entries of a map that are kept.
func keptEntriesOf(f catalog.Field, have any, kept []string) cli.Doc {
	stored, _ := have.(cli.Doc)
	entries := maps.Clone(stored)
	maps.DeleteFunc(entries, func(name string, _ any) bool { return !slices.Contains(kept, f.Pointer+"/"+name) })
	return entries
}

// handleOmitted resets the settings that a resource omits if the plan is exact, and otherwise records them as drift.
func (p *Plan) handleOmitted(resource Resource, view cli.Doc) {
	kept := listAlwaysKept(resource, view)
	for _, f := range resource.Kind.Fields {
		want, isStated := cli.Get(resource.Doc, f.Pointer)
		have, _ := cli.Get(view, f.Pointer)
		staysPublished := f.Pointer == "/state" && f.Equal(want, nil) // draft withdraws no published version
		initial := defaultFor(f, resource, have)
		if entries := keptEntriesOf(f, have, kept); len(entries) > 0 {
			initial = entries
			if stated, _ := want.(cli.Doc); isStated {
				cli.Set(resource.Doc, f.Pointer, catalog.Merge(entries, stated))
			}
		}
		if isStated && want == nil && f.DefaultFor != nil {
			cli.Set(resource.Doc, f.Pointer, initial)
		}
		if isStated && !staysPublished || f.Pointer == "/place" || f.Equal(have, initial) {
			continue
		}
		isKept := slices.Contains(kept, f.Pointer) || isManagedElsewhere(resource.Kind, f.Pointer)
		switch {
		case p.mode.isExact && isKept:
			p.remarks.addForResource(resource.label(), "", "kept "+cli.DottedPath(f.Pointer)+", which --exact never resets")
		case p.mode.isExact && resource.Kind == catalog.Limits && toInt(have) > toInt(f.Default):
			p.remarks.addForResource(resource.label(), "", "kept "+cli.DottedPath(f.Pointer)+", which --exact lowers only to a stated number")
		case p.mode.isExact:
			cli.Set(resource.Doc, f.Pointer, initial)
		case !isKept:
			p.omitted = append(p.omitted, resource.label()+" "+cli.DottedPath(f.Pointer))
		}
	}
	if _, statesOwner := resource.Doc["owner"]; p.mode.isExact && !statesOwner && isPersonalView(resource.Kind, view) {
		delete(resource.Doc, "team") // a private view cannot have one
	}
	if p.mode.isExact && resource.Kind == catalog.Connector {
		for _, at := range catalog.SortedFieldNames(secretSources(withSecretSources(resource.Kind, view))) {
			if _, hasSource := cli.Get(resource.Doc, at); !hasSource {
				p.remarks.addForResource(resource.label(), "", "kept the secret "+path.Base(at)+", which --exact never deletes")
			}
		}
	}
}

// defaultFor returns the value that an omitted field would have if the resource were created from the files. nil is the field's Default.
func defaultFor(f catalog.Field, resource Resource, have any) any {
	switch {
	case f.Pointer == "/name" && have == resource.ID:
		return have
	case f.DefaultFor != nil:
		return f.DefaultFor(resource.Doc)
	case f.Pointer == "/secret_headers":
		stored, _ := have.([]any)
		return slices.DeleteFunc(slices.Clone(stored), func(header any) bool {
			_, hasSource := cli.Get(resource.Doc, catalog.WebhookSecretHeaders+"/"+cli.FormatValue(header))
			return !hasSource
		})
	default:
		return nil
	}
}

// printRemarks prints what the plan leaves different from the files.
func (p *Plan) printRemarks(out *cli.Printer) {
	p.remarks.print(out)
	var drift []string
	if p.wantedOrder != nil {
		drift = append(drift, "the rules do not run in the files' order ("+joinFirst(p.wantedOrder)+")")
	}
	if len(p.omitted) > 0 {
		drift = append(drift, "settings that the files omit stay in force ("+joinFirst(p.omitted)+")")
	}
	if p.mode.isFromFiles && len(drift) > 0 {
		out.PrintNote(strings.Join(drift, ", and ") + "; pass --exact to make the cluster equal to the files")
	}
}

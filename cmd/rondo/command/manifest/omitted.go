package manifest

import (
	"path"
	"slices"
	"strings"

	"github.com/rondohq/rondo/cmd/rondo/internal/catalog"
	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
)

// isNeverReset reports whether --exact keeps a field that the files omit. Other systems often manage who an agent is, and no
// export has a view's owner.
func isNeverReset(n *catalog.Resource, pointer string) bool {
	kept := []string{"/name", "/email", "/role", "/suspended", "/blocked", inboxAccess, "/state", "/assignment/allow_unassigned_forms"}
	return slices.Contains(kept, pointer) || n == catalog.View && pointer == "/owner"
}

// isNeededByKeptMode reports whether a field is the team or agent to which an inbox assigns, and the files omit the mode.
func isNeededByKeptMode(resource Resource, view cli.Doc, pointer string) bool {
	_, statesMode := cli.Get(resource.Doc, "/assignment/mode")
	mode, _ := cli.Get(view, "/assignment/mode")
	isTeamOfRotation := mode == "rotation" && pointer == "/assignment/team"
	isDefaultAssignee := mode == "default_assignee" && pointer == "/assignment/agent"
	return !statesMode && (isTeamOfRotation || isDefaultAssignee)
}

// handleOmitted resets the settings that a resource omits if the plan is exact, and otherwise records them as drift.
func (p *Plan) handleOmitted(resource Resource, view cli.Doc) {
	for _, f := range resource.Kind.Fields {
		want, isStated := cli.Get(resource.Doc, f.Pointer)
		have, _ := cli.Get(view, f.Pointer)
		staysPublished := f.Pointer == "/state" && f.Equal(want, nil) // draft withdraws no published version
		initial := defaultFor(f, resource, have)
		if isStated && want == nil && f.DefaultFor != nil {
			cli.Set(resource.Doc, f.Pointer, initial)
		}
		if isStated && !staysPublished || f.Pointer == "/place" || f.Equal(have, initial) {
			continue
		}
		isKept := isNeverReset(resource.Kind, f.Pointer) || f.DefaultFor != nil || isNeededByKeptMode(resource, view, f.Pointer)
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

package catalog

import "github.com/rondohq/rondo/cmd/rondo/internal/cli"

// ForcePublish is the field of a manifest that publishes a rule despite its lint errors.
const ForcePublish = "/force"

// Rule is a routing or automation rule. The state field is last so that a manifest applies it
// after all other fields.
var Rule = &Resource{
	Name: "rule", Plural: "rules",
	Fields: []Field{
		{Pointer: "/name", Kind: Text, Flag: "name", Help: "display name"},
		{Pointer: "/place", Kind: Number, Flag: "place", Help: "position in the evaluation order, starting at 1"},
		{Pointer: "/on", Kind: Tree, Help: "trigger"},
		{Pointer: "/even_if_owned", Kind: Bool, Flag: "even-if-owned", Default: false, Help: "apply the rule even if the contact has an owner"},
		{Pointer: "/office_hours", Kind: Text, Flag: "office-hours", Choices: []string{"respect", "ignore"},
			Help: "whether the inbox's office hours hold what the rule assigns (default: respect)"},
		{Pointer: "/when", Kind: Tree, Help: "conditions"},
		{Pointer: "/steps", Kind: Tree, Help: "steps, in order"},
		{Pointer: ForcePublish, Kind: Bool, Default: false, SeparateRequest: true, Help: "publish the rule despite lint errors"},
		{Pointer: "/state", Kind: Choice, Choices: []string{"draft", "published", "paused"}, Default: "draft", SeparateRequest: true, Help: "publication state"},
	},
	Columns: []Column{
		TextColumn("PLACE", "/place"), TextColumn("ID", "/id"), TextColumn("NAME", "/name"), colouredColumn("STATE", "/state", map[string]cli.Colour{"published": cli.Green, "paused": cli.Yellow}),
		{Header: "DRAFT", Cell: func(d cli.Doc) cli.Cell {
			if d["changed"] == true && d["state"] != "draft" {
				return cli.Cell{Text: "changed", Colour: cli.Yellow}
			}
			return cli.Cell{}
		}},
		TextColumn("ON", "/on/on"),
	},
	Filters: []string{"state", "on"}, Sorts: []string{"place", "id", "-id"},
}

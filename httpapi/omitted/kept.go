package omitted

import (
	"reflect"
	"slices"
	"strconv"
	"strings"

	"github.com/rondohq/rondo/fsm/feature"
)

// A program that reads a resource and writes it back with PUT omits the fields that it does not know. Every new field of a
// resource is therefore kept, which the tag keep on the command's field declares. The tag starts with one of these words:
//
//	put     A PUT that omits the field keeps its value. apply --exact resets it.
//	always  apply --exact keeps it too. Use it if a reset would do harm, or if new resources get a default from defaults.go.
//
// These options can follow, after commas:
//
//	group=NAME     The field is kept only if the body omits all the fields of the group.
//	for=FIELD:A|B  It is kept only if that neighbouring field is A or B. If the neighbour is kept too, the body must omit both.
//	key=NAME       Only this entry of a map is kept.
//	command        The command keeps the value by itself, so the node need not read it. With command=N, it does from level N.

// A KeptField is a field with the tag keep.
type KeptField struct {
	Path      []string // the JSON names from the body to the field
	IsAlways  bool
	Group     string
	Condition *Condition // nil: none

	// CommandKeeps is the feature from which the command keeps the value; 0: it never does.
	CommandKeeps feature.Feature

	since         feature.Feature // from the tag since; below it, the field has no value
	optionalDepth int             // how many names of Path the body must state, because omitting an optional object removes it
}

// A Condition is the option for.
type Condition struct {
	Path   []string
	Values []string
	IsKept bool // the field at Path is kept too
}

// KeptFields are the kept fields of one command, in the order of their declaration.
type KeptFields []KeptField

// KeptFieldsOf reads the tags of a command's type.
func KeptFieldsOf(command reflect.Type) KeptFields {
	fields := collectKeptFields(command, KeptField{}, nil)
	for _, field := range fields {
		if field.Condition != nil {
			_, field.Condition.IsKept = fields.Find(field.Condition.Path...)
		}
	}
	return fields
}

// collectKeptFields searches an object. It enters no list, and no tree such as a condition, because they are written whole.
func collectKeptFields(object reflect.Type, parent KeptField, ancestors []reflect.Type) (fields KeptFields) {
	if object.Kind() == reflect.Pointer {
		object = object.Elem()
		parent.optionalDepth = len(parent.Path)
	}
	if object.Kind() != reflect.Struct || slices.Contains(ancestors, object) {
		return nil
	}
	for declared := range object.Fields() {
		field := parent
		if name, _, _ := strings.Cut(declared.Tag.Get("json"), ","); name != "" {
			field.Path = slices.Concat(parent.Path, []string{name})
		}
		if tag := declared.Tag.Get("keep"); tag != "" {
			since, _ := strconv.Atoi(declared.Tag.Get("since"))
			field.since = feature.Feature(since)
			field.parseTag(tag, parent.Path)
			fields = append(fields, field)
		} else {
			fields = append(fields, collectKeptFields(declared.Type, field, append(ancestors, object))...)
		}
	}
	return fields
}

func (f *KeptField) parseTag(tag string, parent []string) {
	for option := range strings.SplitSeq(tag, ",") {
		switch name, value, _ := strings.Cut(option, "="); name {
		case "put":
		case "always":
			f.IsAlways = true
		case "group":
			f.Group = value
		case "for":
			neighbour, values, _ := strings.Cut(value, ":")
			f.Condition = &Condition{Path: slices.Concat(parent, []string{neighbour}), Values: strings.Split(values, "|")}
		case "key":
			f.Path = append(f.Path, value)
		case "command":
			level, _ := strconv.Atoi(value)
			f.CommandKeeps = feature.Feature(max(level, feature.FirstLevel))
		default:
			panic("omitted: the tag keep has the unknown option " + option) //nolint:forbidigo // while a package is initialised
		}
	}
}

// Pointer returns the field's JSON pointer.
func (f KeptField) Pointer() string { return "/" + strings.Join(f.Path, "/") }

// MayHaveDefault reports whether SetDefaults may fill in the field.
func (f KeptField) MayHaveDefault() bool { return f.IsAlways && f.CommandKeeps == 0 }

// IsKeptByCommandAt reports whether the command keeps the value at a feature level.
func (f KeptField) IsKeptByCommandAt(level uint32) bool {
	return f.CommandKeeps != 0 && f.CommandKeeps.ActiveAt(level)
}

// IsKeptByNodeAt reports whether the node must read the stored value at a feature level.
func (f KeptField) IsKeptByNodeAt(level uint32) bool {
	return f.since.ActiveAt(level) && !f.IsKeptByCommandAt(level)
}

// Find returns the field at a path.
func (fields KeptFields) Find(path ...string) (KeptField, bool) {
	i := slices.IndexFunc(fields, func(f KeptField) bool { return slices.Equal(f.Path, path) })
	if i < 0 {
		return KeptField{}, false
	}
	return fields[i], true
}

// KeptBy returns the fields that a body keeps. stored is the resource's view, or nil if it is unknown.
func (fields KeptFields) KeptBy(body, stored map[string]any) KeptFields {
	return slices.DeleteFunc(slices.Clone(fields), func(field KeptField) bool {
		statesGroup := field.Group != "" && slices.ContainsFunc(fields, func(other KeptField) bool {
			return other.Group == field.Group && !other.isOmittedBy(body)
		})
		return statesGroup || !field.isOmittedBy(body) || !field.Condition.isMet(body, stored)
	})
}

// isOmittedBy reports whether a body leaves the field out. A body that removes the field's object does not.
func (f KeptField) isOmittedBy(body map[string]any) bool {
	for depth, name := range f.Path {
		value, isStated := body[name]
		if !isStated {
			return depth >= f.optionalDepth
		}
		var isObject bool
		if body, isObject = value.(map[string]any); !isObject {
			return false
		}
	}
	return false
}

func (c *Condition) isMet(body, stored map[string]any) bool {
	if c == nil {
		return true
	}
	source := stored
	if !(KeptField{Path: c.Path}).isOmittedBy(body) {
		if c.IsKept {
			return false
		}
		source = body
	}
	value, _ := ValueAt(source, c.Path).(string)
	return slices.Contains(c.Values, value)
}

// ValueAt returns the value at a path in decoded JSON, or nil.
func ValueAt(value any, path []string) any {
	for _, name := range path {
		object, _ := value.(map[string]any)
		value = object[name]
	}
	return value
}

// DescribeCondition completes the sentence "PUT keeps the value if you omit the field". It returns "" if that is all.
func (fields KeptFields) DescribeCondition(field KeptField) string {
	if c := field.Condition; c != nil {
		name, values := c.Path[len(c.Path)-1], "`"+strings.Join(c.Values, "` or `")+"`"
		if c.IsKept {
			return " and `" + name + "`, which is stored as " + values
		}
		return " and `" + name + "` is " + values
	}
	var others []string
	for _, other := range fields {
		isInGroup := field.Group != "" && other.Group == field.Group
		if isInGroup && !slices.Equal(other.Path, field.Path) {
			others = append(others, "`"+strings.Join(other.Path, ".")+"`")
		}
	}
	if len(others) == 0 {
		return ""
	}
	return ", and also omit " + strings.Join(others, ", ")
}

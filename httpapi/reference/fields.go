package reference

import (
	"cmp"
	"slices"
	"strings"
)

// A field is a parameter, or a field of a body.
type field struct {
	Name, Type, Description, Default string
	Required, Nullable               bool
	Values                           []string
	Children                         []field
	IsRecursive                      bool // its fields are those of an enclosing object
}

// A fieldLister lists the fields of requests or of responses.
type fieldLister struct {
	*document
	isRequest bool
}

// listFields returns the fields of a body or nested object, given the objects that enclose it.
func (l fieldLister) listFields(s *schema, enclosing []*schema) (fields []field) {
	s = l.findElementSchema(s)
	enclosing = append(slices.Clip(enclosing), s)
	for _, property := range s.Properties {
		if strings.HasPrefix(property.value.Description, "Taken from the path.") {
			continue
		}
		f := l.describeField(property.key, property.value, enclosing)
		f.Required = l.isRequest && slices.Contains(s.Required, property.key)
		fields = append(fields, f)
	}
	return fields
}

func (l fieldLister) describeField(name string, s *schema, enclosing []*schema) field {
	element := l.findElementSchema(s)
	f := field{
		Name:        name,
		Type:        l.describeType(s),
		Description: cmp.Or(s.Description, element.Description),
		Default:     s.Default,
		Nullable:    s.Nullable && !l.isRequest, // every optional field of a request accepts null
		Values:      slices.Concat(element.Enum, element.OpenEnum),
		IsRecursive: slices.Contains(enclosing, element),
	}
	if !f.IsRecursive {
		f.Children = l.listFields(element, enclosing)
	}
	return f
}

// findElementSchema looks through arrays and maps. Of several alternatives, it returns the first, which is the usual one.
func (d *document) findElementSchema(s *schema) *schema {
	s = d.resolveSchema(s)
	if inner := cmp.Or(s.Items, s.MapValues.schema); inner != nil {
		return d.findElementSchema(inner)
	}
	if len(s.OneOf) > 0 {
		return d.findElementSchema(s.OneOf[0])
	}
	return s
}

func (d *document) describeType(s *schema) string {
	s = d.resolveSchema(s)
	switch {
	case s.Items != nil:
		return "array of " + d.describeType(s.Items) + "s"
	case s.MapValues.schema != nil:
		return "map of " + d.describeType(s.MapValues.schema) + "s"
	case s.Format == "date-time":
		return "timestamp"
	}
	return cmp.Or(s.Type, "value")
}

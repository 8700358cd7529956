package reports

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/rondohq/rondo/fsm/input/filter"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/conversations"
	"github.com/rondohq/rondo/httpapi/internal/rest"
	"github.com/rondohq/rondo/httpapi/internal/strictjson"
)

// parseTagsAndLanguages returns the filter for report.WaitQuery.Includes, or nil. It reads the present values, because tags
// are erasable text, which the report's index must not keep.
func parseTagsAndLanguages(query rest.QueryParams, v *store.State) (func(*store.Conversation) bool, error) {
	var tags, languages []string
	if text, given := query[filter.Tag]; given {
		f, err := filter.FromFields(map[string]string{filter.Tag: text})
		if err != nil {
			return nil, conversations.InvalidFilterError(err)
		}
		tags = f[filter.Tag]
	}
	if text, given := query["language"]; given {
		for name := range strings.SplitSeq(text, ",") {
			language := store.ReadLanguage(strings.TrimSpace(name))
			if language == "" {
				problem := fmt.Sprintf("%q is not a known language; use a code or name, such as de or German", strictjson.TruncateInput(name))
				return nil, rest.ValidationProblem(strictjson.QueryError("language", "unknown_value", problem))
			}
			languages = append(languages, language)
		}
	}
	if tags == nil && languages == nil {
		return nil, nil
	}
	return func(c *store.Conversation) bool {
		hasTag := func(tag string) bool { return slices.Contains(c.Tags, tag) }
		return (tags == nil || slices.ContainsFunc(tags, hasTag)) && (languages == nil || isInLanguage(v, c, languages))
	}, nil
}

func isInLanguage(v *store.State, c *store.Conversation, wanted []string) bool {
	language := store.ReadLanguage(cmp.Or(c.Requires.Language, v.ContactOf(*c).Language))
	return slices.ContainsFunc(wanted, func(one string) bool { return store.IncludesLanguage(one, language) })
}

package resource

import (
	"context"
	"encoding/json"
	"fmt"
	"net/url"
	"slices"
	"strings"

	"github.com/rondohq/rondo/cmd/rondo/internal/catalog"
	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/httpapi/client"
)

// warnOfCaseMismatches warns if a published rule tests for a contact's tag, language or region in another letter case.
// The rules come from the API, so the warning reveals none that the user cannot read.
func warnOfCaseMismatches(ctx context.Context, o *cli.Options, p *cli.Printer, change resourceChange) {
	tested := map[string][]string{}
	for _, rule := range fetchPublishedRules(ctx, o) {
		collectTestedValues(rule["live"], tested)
	}
	valuesByKind := map[string][]any{
		"tag":      listAt(change.current, "/tags"),
		"language": {change.current["language"]},
		"region":   {change.current["region"]},
	}
	for _, kind := range []string{"tag", "language", "region"} {
		for _, wanted := range slices.Compact(slices.Sorted(slices.Values(tested[kind]))) {
			if given := findCaseVariant(valuesByKind[kind], wanted); given != "" && !slices.Contains(tested[kind], given) {
				p.Warning(fmt.Sprintf("a rule tests for the %s %q, which %q does not match, because %[1]ss are case-sensitive; "+
					"to match the rule, use %[2]q", kind, wanted, given), "case_mismatch")
			}
		}
	}
}

// findCaseVariant returns the value that differs from wanted only in letter case, or "" if there is none or wanted is among the values.
func findCaseVariant(values []any, wanted string) (variant string) {
	for _, value := range values {
		text, _ := value.(string)
		if text == wanted {
			return ""
		}
		if strings.EqualFold(text, wanted) {
			variant = text
		}
	}
	return variant
}

// fetchPublishedRules follows a successful write, so an error only shortens the result.
func fetchPublishedRules(ctx context.Context, o *cli.Options) (rules []cli.Doc) {
	ctx, cancel := context.WithTimeout(ctx, lookupTimeout)
	defer cancel()
	_ = o.WithClient(ctx, func(ctx context.Context, c *client.Client) error {
		page, err := fetchPages(ctx, c, listRequest{path: catalog.Rule.Path(), query: url.Values{}, limit: maxComparedIDs})
		for _, item := range page.Items {
			var rule cli.Doc
			if json.Unmarshal(item, &rule) == nil && rule["state"] == "published" {
				rules = append(rules, rule)
			}
		}
		return err
	})
	return rules
}

// collectTestedValues adds the values of the case-sensitive comparisons in a part of a rule to tested, by their kind.
func collectTestedValues(part any, tested map[string][]string) {
	switch part := part.(type) {
	case []any:
		for _, child := range part {
			collectTestedValues(child, tested)
		}
	case cli.Doc:
		for _, child := range part {
			collectTestedValues(child, tested)
		}
		kind, values := describeComparison(part)
		for _, value := range values {
			if text, isText := value.(string); isText {
				tested[kind] = append(tested[kind], text)
			}
		}
	}
}

func describeComparison(node cli.Doc) (kind string, values []any) {
	operands := append([]any{node["value"]}, listAt(node, "/values")...)
	switch field := node["field"]; {
	case node["any_case"] == true:
		return "", nil
	case node["on"] == "tag_applied":
		return "tag", []any{node["tag"]}
	case field == "contact.vip":
		return "tag", []any{"vip"}
	case field == "contact.tags":
		return "tag", operands
	case field == "contact.language":
		return "language", operands
	case field == "contact.region":
		return "region", operands
	default:
		return "", nil
	}
}

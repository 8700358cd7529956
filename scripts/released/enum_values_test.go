package released

import (
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"

	"github.com/getkin/kin-openapi/openapi3"

	"github.com/rondohq/rondo/scripts/tier"
)

// TestReleasedEnumValuesStayListed compares the OpenAPI document with those of the two newest releases.
func TestReleasedEnumValuesStayListed(t *testing.T) {
	tier.Require(t, tier.CI)
	current, err := os.ReadFile("../../httpapi/openapi.yaml")
	if err != nil {
		t.Fatal(err)
	}
	today := listEnumValues(t, current)
	for _, release := range Releases[len(Releases)-2:] {
		text, err := exec.CommandContext(t.Context(), "git", "show", release.Commit+":httpapi/openapi.yaml").Output()
		if err != nil {
			t.Skipf("this test needs a full clone: %v", err)
		}
		for field, values := range listEnumValues(t, text) {
			for _, value := range values {
				if value != nil && !slices.Contains(today[field], value) {
					t.Errorf("%s no longer lists %v; add it to retiredValues in httpapi/internal/openapi/open_enums.go", field, value)
				}
			}
		}
	}
}

func listEnumValues(t *testing.T, document []byte) map[string][]any {
	doc, err := openapi3.NewLoader().LoadFromData(document)
	if err != nil {
		t.Fatal(err)
	}
	byField := map[string][]any{}
	for name, schema := range doc.Components.Schemas {
		for property, field := range schema.Value.Properties {
			if field.Value.Items != nil {
				field = field.Value.Items
			}
			open, _ := field.Value.Extensions["x-extensible-enum"].([]any)
			byField[strings.TrimPrefix(name, "Nullable")+"."+property] = slices.Concat(field.Value.Enum, open)
		}
	}
	return byField
}

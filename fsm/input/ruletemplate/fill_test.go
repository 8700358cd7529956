package ruletemplate

import (
	"fmt"
	"strings"
	"testing"
)

func TestSourcesMatchInAnyCaseWhereSupported(t *testing.T) {
	for _, name := range []string{"by-source", "leads-by-source"} {
		filled, invalid := fill(t, name, map[string]string{"sources": "News=care", "team": "sales"})
		if len(invalid) > 0 || strings.Count(fmt.Sprint(filled.Document), "any_case:true") != 2 {
			t.Errorf("%s: %v, %v", name, filled.Document, invalid)
		}
		WithoutKeepOpen(filled.Document)
		if text := fmt.Sprint(filled.Document); strings.Contains(text, "any_case") || strings.Contains(text, "keep_open") {
			t.Errorf("%s for an older cluster: %s", name, text)
		}
	}
}

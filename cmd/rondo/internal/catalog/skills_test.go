package catalog

import (
	"encoding/json"
	"testing"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
)

func TestParseSkills(t *testing.T) {
	f := Field{Kind: Skills, Flag: "skills"}
	value, err := f.Parse("tax,billing=4/2@1m/0@5m")
	const want = `[{"skill":"tax"},{"level":4,"relax":[{"after_seconds":60,"level":2},{"after_seconds":300,"level":0}],"skill":"billing"}]`
	if got, _ := json.Marshal(value); err != nil || string(got) != want {
		t.Errorf("got %s, %v", got, err)
	}
	for _, text := range []string{"=3", "tax=high", "tax=3/2", "tax=3/2@soon", "tax=3/@1m", "tax=3/2@1.5s"} {
		if _, err := f.Parse(text); err == nil {
			t.Errorf("%q was accepted", text)
		}
	}
}

func TestClearingSameCompanyKeepsTheAssignment(t *testing.T) {
	doc := cli.Doc{"assignment": cli.Doc{"mode": "manual", "same_company": cli.Doc{"by": nil, "except": []any{"a.example"}}}}
	Inbox.RemoveNulls(doc)
	if got, _ := json.Marshal(doc); string(got) != `{"assignment":{"mode":"manual"}}` {
		t.Errorf("got %s", got)
	}
}

func TestRequirementsCompareWithoutEmptyValues(t *testing.T) {
	steps, _ := Rule.Field("/steps")
	requiring := func(text string) any {
		doc, err := cli.DecodeDoc([]byte(`{"steps":[{"assign":{"team":"t","requires":` + text + `}}]}`))
		if err != nil {
			t.Fatal(err)
		}
		return doc["steps"]
	}
	stored := requiring(`{"language":"","region":"","skill":"","skills":[{"skill":"tax","level":2,"relax":[{"after_seconds":9,"level":0}]}]}`)
	if !steps.Equal(stored, requiring(`{"not":[],"skills":[{"skill":"tax","level":2,"relax":[{"after_seconds":9}]}]}`)) {
		t.Error("omitting empty values is a change")
	}
	if steps.Equal(stored, requiring(`{"skills":[{"skill":"tax","level":2,"relax":[{"after_seconds":9,"level":1}]}]}`)) {
		t.Error("another level is no change")
	}
}

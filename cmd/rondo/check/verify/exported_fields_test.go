package verify

import (
	"bytes"
	"encoding/json"
	"maps"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

// numberedOnly are the fields that scoped tokens do not get.
var numberedOnly = []string{"number", "configuration", "baseline", "founded_at_level", "feature_level", "owner", "owner_from", "proof"}

// withoutData removes members of data from every line.
func withoutData(lines []string, names ...string) (edited []string) {
	for _, line := range lines {
		event := decodeAny(line)
		data, _ := event["data"].(map[string]any)
		maps.DeleteFunc(data, func(name string, _ any) bool { return slices.Contains(names, name) })
		edited = append(edited, encodeAny(event)+"\n")
	}
	return edited
}

func (c *testCluster) exportedLines() []string {
	return slices.Collect(strings.Lines(string(c.eventLines())))
}

func findMissingField(t *testing.T, line string) string {
	e, err := decodeEvent([]byte(line))
	if err != nil {
		t.Fatal(err)
	}
	return (&fieldCheck{level: int(store.MaxFeatureLevel)}).findMissing(e)
}

// TestEmptyFieldsAreRequired relies on the fact that a field which is sent while null or empty is always sent.
func TestEmptyFieldsAreRequired(t *testing.T) {
	tried := map[string]bool{}
	for _, seed := range []uint64{1, 3, 7} {
		for _, line := range newRandomWorkload(t, seed).run(200).exportedLines() {
			event := decodeAny(line)
			var visit func(path string, value any)
			visit = func(path string, value any) {
				list, _ := value.([]any)
				for _, item := range list {
					visit(path, item)
				}
				object, _ := value.(map[string]any)
				for _, name := range slices.Sorted(maps.Keys(object)) {
					member := object[name]
					if !tried[path+name] && slices.Contains([]string{"null", "[]", `""`}, encodeAny(member)) {
						delete(object, name)
						if got := findMissingField(t, encodeAny(event)); "data."+got != path+name {
							t.Errorf("without %s%s, %q is missing", path, name, got)
						}
						object[name], tried[path+name] = member, true
					}
					visit(path+name+".", member)
				}
			}
			visit("", event)
		}
	}
	if len(tried) < 60 {
		t.Errorf("only %d fields were tried", len(tried))
	}
}

func TestFieldsWithValuesAreRequired(t *testing.T) {
	lines := newTestClusterWithTurns(t).exportedLines()
	for marker, fields := range map[string]string{
		`"conversations/rr4"`: "specversion source time subject seq actor asserted conversation contact priority at event trigger consumed_turn",
		`"team.changed"`:      "feature_level",
		`"term.begun"`:        "actor",
	} {
		for name := range strings.FieldsSeq(fields) {
			for _, replacement := range []string{`"x":`, `"` + name + `":null,"x":`} {
				edited := strings.Join(replaceInLine(lines, marker, `"`+name+`":`, replacement), "")
				out, exit := runVerifyCommand(t, writeTempFile(t, "events", edited))
				if exit != 1 || !strings.Contains(out, name+" is missing") {
					t.Errorf("%s with %s for %s: exit %d:\n%s", marker, replacement, name, exit, out)
				}
			}
		}
	}
}

// TestManualExamplesHaveTheirTypesFields covers the types that no workload produces.
func TestManualExamplesHaveTheirTypesFields(t *testing.T) {
	page, err := os.ReadFile("../../../../httpapi/manual/event-types.md")
	if err != nil {
		t.Fatal(err)
	}
	unseen := maps.Clone(typeFields)
	for _, example := range regexp.MustCompile("(?s)```json\n(.*?)```").FindAllSubmatch(page, -1) {
		var e Event
		if err := json.Unmarshal(example[1], &e); err != nil {
			t.Fatal(err)
		}
		delete(unseen, e.Type)
		if name := (&fieldCheck{level: int(store.MaxFeatureLevel)}).findMissingOfType(e.Type, bytes.TrimSpace(example[1])); name != "" {
			t.Errorf("the example of %s has no %s", e.Type, name)
		}
	}
	if len(unseen) > 0 {
		t.Errorf("unknown event types: %v", unseen)
	}
}

func TestRemovedNumbersAreReported(t *testing.T) {
	n := startNodeToSign(t)
	n.checkpoint()
	n.openConversation("later")
	lines := n.export("0")
	withoutNewerFields := regexp.MustCompile(`"(service_level|wrap_up_seconds|time_zone|period|count_manual|count_owned|max_catch_up)":`)
	asReleased := func(level uint32) []string {
		return []string{withoutNewerFields.ReplaceAllString(string(clusterToSign(t, level).eventLines()), `"x":`)}
	}
	for name, test := range map[string]struct {
		lines []string
		exit  int
		says  string
	}{
		"unchanged":               {withoutData(lines), 0, "1 not checkable (no event number; normal for a cluster's first event)"},
		"no number or proof":      {withoutData(lines, "number", "proof"), 1, "field number is missing"},
		"only proof is left":      {withoutData(lines, numberedOnly[:len(numberedOnly)-1]...), 1, "field number is missing"},
		"posing as level 5":       {withoutData(withoutData(lines, numberedOnly...), "routing"), 1, "field routing is missing"},
		"a scoped token":          {withoutData(lines, numberedOnly...), 0, "the token cannot see"},
		"the first release":       {withoutData(clusterToSign(t, 1).exportedLines(), "webhook"), 0, "before feature level 6"},
		"the release of level 6":  {asReleased(6), 0, "Events: "},
		"level 8 posing as older": {asReleased(8), 1, "configuration.team."},
	} {
		if out, exit := runVerifyCommand(t, writeTempFile(t, "events", strings.Join(test.lines, ""))); exit != test.exit || !strings.Contains(out, test.says) {
			t.Errorf("%s: exit %d, want %d with %q:\n%s", name, exit, test.exit, test.says, out)
		}
	}
}

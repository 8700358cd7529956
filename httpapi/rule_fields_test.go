package httpapi

import (
	"strings"
	"testing"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/rest"
	"github.com/rondohq/rondo/httpapi/internal/strictjson"
)

// A deepBody wraps a rule body so that it is decoded as it would be inside a command.
type deepBody struct {
	store.RuleBody
}

// TestRuleNestingDepthLimit checks that the deepest valid rule decodes, and that deeper nesting does no harm.
func TestRuleNestingDepthLimit(t *testing.T) {
	s := strictjson.ShapeOf[deepBody]()
	leaf := `{"field":"contact.language","op":"in","values":["es"]}`
	when := strings.Repeat(`{"all":[`, store.MaxConditionDepth-1) + leaf + strings.Repeat("]}", store.MaxConditionDepth-1)
	steps := `[{"branch":{"if":` + when + `,"then":[{"assign":{"team":"t","strategy":"least_open"}}]}}]`
	for range store.MaxStepDepth - 2 {
		steps = `[{"branch":{"if":` + when + `,"then":` + steps + `}}]`
	}
	for body, wanted := range map[string]string{
		`{"on":{"on":"rule"},"when":` + when + `,"steps":` + steps + `}`:                                       "",
		`{"when":` + strings.Repeat(`{"not":`, 10_000) + `{}` + strings.Repeat("}", 10_000) + `}`:              "too_deep",
		`{"when":` + strings.Repeat(`{"all":[`, 10_000):                                                        "too_deep",
		`{"steps":` + strings.Repeat(`[{"branch":{"then":`, 5_000) + `[]` + strings.Repeat("}}]", 5_000) + `}`: "too_deep",
	} {
		c := &rest.Request{Route: &routes[0], Body: []byte(body)}
		_, err := rest.DecodeBody[deepBody](c, s)
		code := ""
		if len(c.FieldErrors) > 0 {
			code = c.FieldErrors[0].Code
		}
		if code != wanted || (err != nil) != (wanted != "") {
			t.Errorf("%.60s: %v", body, c.FieldErrors)
		}
	}
}

// TestRuleFields checks that the field catalogue has everything needed to write a condition.
func TestRuleFields(t *testing.T) {
	h := newHandler(t, newFakeCluster(t))
	if r := doRequest(h, "GET", "/v1/rules/fields", ""); r.status != 200 || !strings.Contains(r.body, `"contact.tags"`) || !strings.Contains(r.body, `"has_any"`) {
		t.Errorf("%d %s", r.status, r.body)
	}
	if r := doRequest(h, "POST", "/v1/rules/none/test", `{"contact":"p"}`); r.status != 404 {
		t.Errorf("%d %s", r.status, r.body)
	}
	if r := doRequest(h, "POST", "/v1/rules/none/test", `{"contacts":"p"}`); r.status != 400 || !strings.Contains(r.body, `did you mean \"contact\"`) {
		t.Errorf("%d %s", r.status, r.body)
	}
}

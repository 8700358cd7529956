package rules

import (
	"fmt"
	"maps"
	"slices"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/input/ruletemplate"
	"github.com/rondohq/rondo/fsm/query/rulelint"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/render"
	"github.com/rondohq/rondo/httpapi/internal/rest"
	"github.com/rondohq/rondo/httpapi/internal/strictjson"
)

// templateRoutes is a function, so that only a node parses the templates.
func templateRoutes() []rest.Route {
	return []rest.Route{
		{Kind: rest.KindRead, Method: "GET", Path: "/v1/rules/templates", Permission: "rules.read",
			Action: rest.ListAction[templateView](listTemplates), RouteDoc: rest.RouteDoc{
				ID: "listRuleTemplates", Summary: "List rule templates",
				Description: "Returns all rule templates, with their parameters and prerequisites, on a single page.",
				ExamplePath: "/v1/rules/templates",
			}},
		{Kind: rest.KindRead, Method: "GET", Path: "/v1/rules/templates/{name}", Permission: "rules.read", Query: templateParameters(),
			Action: rest.ReadAction[templateView](getTemplate), RouteDoc: rest.RouteDoc{
				ID: "getRuleTemplate", Summary: "Get a rule template",
				Description: "If you pass the template's parameters, `rule` is a body for `PUT /v1/rules/{id}` and `findings` holds its " +
					"lint results. Nothing is changed. Parameters that the template does not have are rejected.",
				Parameters:  describeTemplateParameters(),
				ExamplePath: "/v1/rules/templates/round-robin?team=sales",
			}},
	}
}

// A templateView is a rule template with parameters.
type templateView struct {
	Name       string          `json:"name"`       // The template's name, as used in paths.
	Title      string          `json:"title"`      // The default name of the rule.
	Sentence   string          `json:"sentence"`   // A description of what the rule does.
	Needs      []string        `json:"needs"`      // The prerequisites for the rule.
	Parameters []parameterView `json:"parameters"` // The template's parameters.

	// The rule with the parameters filled in, ready for `PUT /v1/rules/{id}`; null if the
	// required parameters were not given.
	Rule     any           `json:"rule"`
	Findings []findingView `json:"findings"` // The lint findings for `rule`, if there is one.
}

// A parameterView is a parameter of a rule template.
type parameterView struct {
	Name     string  `json:"name"`     // The name of the query parameter.
	Kind     string  `json:"kind"`     // The type, such as `team`, `agent`, `inbox`, `schedule`, `seconds` or `teams` (pairs such as `de=support-de,fr=support-fr`).
	About    string  `json:"about"`    // A description of the value.
	Default  *string `json:"default"`  // The default value.
	Required bool    `json:"required"` // Whether the parameter is required.
}

func viewTemplate(t ruletemplate.Template) templateView {
	view := templateView{Name: t.Name, Title: t.Title, Sentence: t.Sentence, Needs: append([]string{}, t.Needs...), Parameters: []parameterView{}, Findings: []findingView{}}
	for _, p := range t.Parameters {
		item := parameterView{Name: p.Name, Kind: string(p.Kind), About: p.About, Required: p.Required()}
		if p.Default != "" {
			item.Default = &p.Default
		}
		view.Parameters = append(view.Parameters, item)
	}
	return view
}

// templateParameters returns the parameters of all templates. Each template validates its own
// when it is filled in. If a template file is unreadable, the result is nil and a test fails.
func templateParameters() []string {
	names, err := ruletemplate.ParameterNames()
	if err != nil {
		return nil
	}
	return names
}

func describeTemplateParameters() map[string]rest.ParameterDoc {
	all, err := ruletemplate.All()
	if err != nil {
		return nil
	}
	described := map[string]rest.ParameterDoc{}
	for _, t := range all {
		for _, p := range t.Parameters {
			schema := `{"type":"string","maxLength":2000}`
			if p.Kind == ruletemplate.KindTeams {
				schema = `{"type":"string","maxLength":2000,"pattern":"^[^,]+=[^,]+(,[^,]+=[^,]+)*$"}`
			}
			described[p.Name] = rest.ParameterDoc{Description: "For templates with this parameter: " + p.About + ".", Schema: schema}
		}
	}
	return described
}

func listTemplates(a *rest.API, c *rest.Request) (rest.Response, error) {
	v, err := a.ReadState(c)
	if err != nil {
		return rest.Response{}, err
	}
	all, err := ruletemplate.All()
	if err != nil {
		return rest.Response{}, err
	}
	list := render.ListView{Items: []any{}}
	for _, t := range all {
		list.Items = append(list.Items, viewTemplate(t))
	}
	return rest.OKResponse(v, list)
}

func getTemplate(a *rest.API, c *rest.Request) (rest.Response, error) {
	v, err := a.ReadState(c)
	if err != nil {
		return rest.Response{}, err
	}
	t, ok, err := ruletemplate.ByName(c.Path["name"])
	if err != nil {
		return rest.Response{}, err
	}
	if !ok {
		return rest.Response{}, rest.NotFoundError(v, "template", c.Path["name"])
	}
	view := viewTemplate(t)
	values := maps.Clone(map[string]string(c.Query))
	for _, name := range rest.ReadParameters {
		delete(values, name)
	}
	needed := slices.ContainsFunc(t.Parameters, ruletemplate.Parameter.Required)
	if len(values) == 0 && needed {
		return rest.OKResponse(v, view)
	}
	filled, fieldErrors, err := t.FillForLevel(values, v.FeatureLevel)
	if err != nil {
		return rest.Response{}, fmt.Errorf("fill in template: %w", err)
	}
	if len(fieldErrors) > 0 {
		var list []strictjson.FieldError
		for _, f := range fieldErrors {
			list = append(list, strictjson.QueryError(f.Parameter, f.Code, f.Detail))
		}
		return rest.Response{}, rest.ValidationProblem(list[:min(len(list), strictjson.MaxFieldErrors)]...)
	}
	if !v.Has(feature.OpenLeads) {
		ruletemplate.WithoutKeepOpen(filled.Document)
	}
	if !v.Has(feature.RulesOnReturn) {
		ruletemplate.WithoutReopened(filled.Document)
	}
	view.Rule = filled.Document
	if err := c.RejectHiddenIDs(v, filled.RuleBody); err != nil {
		return rest.Response{}, err
	}
	view.Findings = viewFindings(rulelint.CheckRule(v, store.RuleID(""), filled.RuleBody, lintEnvironment(a, c, v)))
	return rest.OKResponse(v, view)
}

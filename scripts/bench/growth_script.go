package main

import (
	"fmt"
	"maps"
	"os"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"
)

// A growthStep is a request or a shell command. growth.txt explains the syntax.
type growthStep struct {
	line     int
	text     string
	isTimed  bool
	perAgent float64 // the size of a batch; 0: a single step
	token    string
	request  dayRequest // zero for a shell command
}

// A growthSection is a run of steps that are executed once, or in every lap.
type growthSection struct {
	repeats bool
	steps   []*growthStep
}

var (
	requestLine   = regexp.MustCompile(`^(?:([\d.]+)x )?(?:@(\S+) )?([A-Z]+) (/\S*) ?(.*)`)
	curlTarget    = regexp.MustCompile(`http://[^/]+([^\s']+)`)
	curlBody      = regexp.MustCompile(`(?s)--json '(.*)'`)
	pathParameter = regexp.MustCompile(`\{\w+\}`)
)

// readGrowthScript returns the sections of a script, and the routes of the OpenAPI document that it neither times nor excludes.
func readGrowthScript(file, document string) (sections []*growthSection, untimed []string, err error) {
	examples, err := readRouteExamples(document)
	if err != nil {
		return nil, nil, err
	}
	content, err := os.ReadFile(file)
	if err != nil {
		return nil, nil, err
	}
	routes := slices.Sorted(maps.Keys(examples))
	isCovered := map[string]bool{}
	section := &growthSection{}
	sections = append(sections, section)
	var reads *growthSection
	for i, line := range strings.Split(string(content), "\n") {
		text, isSetup := strings.CutPrefix(line, "> ")
		switch {
		case line == "" || line[0] == '#':
		case strings.HasPrefix(line, "- "):
			route, reason, _ := strings.Cut(line[2:], ": ")
			isCovered[route] = reason != ""
		case strings.HasPrefix(line, "== "):
			section = &growthSection{repeats: line != "== once"}
			sections = append(sections, section)
			if line == "== other reads" {
				reads = section
			}
		default:
			step := parseGrowthStep(i+1, text, !isSetup)
			route := findRoute(routes, step.request)
			if step.request.body == "..." {
				step.request.body = examples[route].body
			}
			isCovered[route] = isCovered[route] || step.isTimed
			section.steps = append(section.steps, step)
		}
	}
	for _, route := range routes {
		switch example := examples[route]; {
		case isCovered[route]:
		case example.method == "GET" && reads != nil:
			reads.steps = append(reads.steps, parseGrowthStep(0, "GET "+example.path, true))
		default:
			untimed = append(untimed, route)
		}
	}
	return sections, untimed, nil
}

func parseGrowthStep(line int, text string, isTimed bool) *growthStep {
	step := &growthStep{line: line, text: text, isTimed: isTimed}
	if parts := requestLine.FindStringSubmatch(text); parts != nil {
		step.perAgent, _ = strconv.ParseFloat(parts[1], 64) // 0 without a count
		step.token = parts[2]
		step.request = dayRequest{method: parts[3], path: parts[4], body: parts[5]}
	}
	return step
}

// findRoute returns the route that serves a request, or "". routes must be sorted, which puts a literal segment before a parameter.
func findRoute(routes []string, request dayRequest) string {
	target, _, _ := strings.Cut(request.method+" "+request.path, "?")
	for _, route := range routes {
		if matches, _ := path.Match(pathParameter.ReplaceAllString(route, "*"), target); matches { // a route is a valid pattern
			return route
		}
	}
	return ""
}

// readRouteExamples returns the example request of each route in an OpenAPI document, by method and path.
func readRouteExamples(file string) (map[string]dayRequest, error) {
	content, err := os.ReadFile(file)
	if err != nil {
		return nil, fmt.Errorf("%w: run this in the repository's root", err)
	}
	var document struct {
		Paths map[string]map[string]struct {
			Samples []struct{ Source string } `yaml:"x-codeSamples"`
		}
	}
	if err := yaml.Unmarshal(content, &document); err != nil {
		return nil, fmt.Errorf("read %s: %w", file, err)
	}
	examples := map[string]dayRequest{}
	for route, operations := range document.Paths {
		for method, operation := range operations {
			example := dayRequest{method: strings.ToUpper(method), path: route}
			for _, sample := range operation.Samples {
				example.path = firstSubmatch(curlTarget, sample.Source)
				example.body = firstSubmatch(curlBody, sample.Source)
			}
			examples[example.method+" "+route] = example
		}
	}
	return examples, nil
}

func firstSubmatch(pattern *regexp.Regexp, text string) string {
	if parts := pattern.FindStringSubmatch(text); parts != nil {
		return parts[1]
	}
	return ""
}

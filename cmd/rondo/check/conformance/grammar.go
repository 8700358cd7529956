package conformance

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"
)

// A stepDefinition is a step pattern and its implementation.
type stepDefinition struct {
	pattern     string
	isAssertion bool // the step is an assertion ("then"), and may be retried until it passes
	run         func(context.Context, *caseState, []string) error

	compiled *regexp.Regexp
}

// placeholders are the placeholders that patterns may use in braces.
var placeholders = map[string]string{
	"list":   `(.+?)`,     // names separated by commas or "and"
	"name":   `([^,]+?)`,  // one name, which may contain spaces
	"word":   `(\S+)`,     // no spaces
	"n":      `(\d+|an?)`, // a number; "a" is one
	"status": `(available|away|in break|unavailable)`,
	"conv":   `(it|conversation \d+)`,                    // "it" is the newest
	"convs":  `(nothing|\d+(?:(?:, | and |, and )\d+)*)`, // numbers of conversations
}

// stepDefinitions returns the whole grammar. It is compiled on first use, so that other commands start faster.
var stepDefinitions = sync.OnceValue(func() []*stepDefinition {
	return compileSteps(slices.Concat(givenSteps, capacitySteps, offerSteps, whenSteps, contactSteps, conversationSteps, thenSteps, queueSteps, notificationSteps, ruleSteps))
})

func compileSteps(list []stepDefinition) []*stepDefinition {
	var all []*stepDefinition
	for _, r := range list {
		pattern := r.pattern
		for word, expression := range placeholders {
			pattern = strings.ReplaceAll(pattern, "{"+word+"}", expression)
		}
		r.compiled = regexp.MustCompile("^" + pattern + "$")
		all = append(all, &r)
	}
	return all
}

// withinPattern matches the prefix of an assertion that is retried until a timeout.
var withinPattern = regexp.MustCompile(`^within (\d+) seconds (.+)$`)

// matchStep returns the only rule that matches text, a line without its first word.
func matchStep(text string) (*stepDefinition, []string, error) {
	if m := withinPattern.FindStringSubmatch(text); m != nil {
		inner, args, err := matchStep(m[2])
		if err != nil {
			return nil, nil, err
		}
		seconds, err := strconv.Atoi(m[1])
		if err != nil || !inner.isAssertion {
			return nil, nil, fmt.Errorf(`"within %s seconds" can only precede an assertion`, m[1])
		}
		return &stepDefinition{pattern: inner.pattern, isAssertion: true, run: retryUntilTimeout(inner.run, time.Duration(seconds)*time.Second)}, args, nil
	}
	var found *stepDefinition
	var args []string
	for _, r := range stepDefinitions() {
		m := r.compiled.FindStringSubmatch(text)
		switch {
		case m == nil:
		case found != nil:
			return nil, nil, fmt.Errorf("%q is ambiguous: it matches %q and %q", text, found.pattern, r.pattern)
		default:
			found, args = r, m[1:]
		}
	}
	if found == nil {
		return nil, nil, fmt.Errorf("no step matches %q", text)
	}
	return found, args, nil
}

// retryInterval is the polling interval of a retried assertion.
const retryInterval = 100 * time.Millisecond

// retryUntilTimeout retries assertion until it passes. After limit, it returns the last error.
func retryUntilTimeout(assertion func(context.Context, *caseState, []string) error, limit time.Duration) func(context.Context, *caseState, []string) error {
	return func(ctx context.Context, w *caseState, args []string) error {
		deadline := time.Now().Add(limit)
		for {
			err := assertion(ctx, w, args)
			if err == nil || time.Now().After(deadline) {
				return err
			}
			timer := time.NewTimer(retryInterval)
			select {
			case <-ctx.Done():
				timer.Stop()
				return err
			case <-timer.C:
			}
		}
	}
}

var nameSeparator = regexp.MustCompile(`, and |, | and `)

// splitNames splits "A, B and C". "nobody" and "nothing" give an empty list.
func splitNames(list string) []string {
	if list == "nobody" || list == "nothing" {
		return nil
	}
	return nameSeparator.Split(list, -1)
}

// parseNumber parses a match of {n}.
func parseNumber(text string) int {
	n, err := strconv.Atoi(text)
	if err != nil {
		return 1 // "a" or "an"
	}
	return n
}

package conformance

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
)

// A rule is a step pattern and its implementation.
type rule struct {
	pattern string
	looks   bool // the step is an assertion ("then"), and may be retried until it passes
	run     func(context.Context, *world, []string) error

	compiled *regexp.Regexp
}

// words are the placeholders that patterns may use in braces.
var words = map[string]string{
	"list":   `(.+?)`,     // names separated by commas or "and"
	"name":   `([^,]+?)`,  // one name, which may contain spaces
	"word":   `(\S+)`,     // no spaces
	"n":      `(\d+|an?)`, // a number; "a" is one
	"status": `(available|away|in break|unavailable)`,
	"conv":   `(it|conversation \d+)`,                    // "it" is the newest
	"convs":  `(nothing|\d+(?:(?:, | and |, and )\d+)*)`, // numbers of conversations
}

// rules is the whole grammar.
var rules = compile(slices.Concat(givenRules, capacityRules, offerRules, whenRules, contactRules, talkRules, thenRules, queueRules, toldRules, ruleRules))

func compile(list []rule) []*rule {
	var all []*rule
	for _, r := range list {
		pattern := r.pattern
		for word, expression := range words {
			pattern = strings.ReplaceAll(pattern, "{"+word+"}", expression)
		}
		r.compiled = regexp.MustCompile("^" + pattern + "$")
		all = append(all, &r)
	}
	return all
}

// waits matches the prefix of an assertion that is retried until a timeout.
var waits = regexp.MustCompile(`^within (\d+) seconds (.+)$`)

// understand returns the only rule that matches text, a line without its first word.
func understand(text string) (*rule, []string, error) {
	if m := waits.FindStringSubmatch(text); m != nil {
		inner, args, err := understand(m[2])
		if err != nil {
			return nil, nil, err
		}
		seconds, err := strconv.Atoi(m[1])
		if err != nil || !inner.looks {
			return nil, nil, fmt.Errorf(`"within %s seconds" can only precede an assertion`, m[1])
		}
		return &rule{pattern: inner.pattern, looks: true, run: patiently(inner.run, time.Duration(seconds)*time.Second)}, args, nil
	}
	var found *rule
	var args []string
	for _, r := range rules {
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

// lookAgainAfter is the polling interval of a retried assertion.
const lookAgainAfter = 100 * time.Millisecond

// patiently retries look until it passes. After limit, it returns the last error.
func patiently(look func(context.Context, *world, []string) error, limit time.Duration) func(context.Context, *world, []string) error {
	return func(ctx context.Context, w *world, args []string) error {
		deadline := time.Now().Add(limit)
		for {
			err := look(ctx, w, args)
			if err == nil || time.Now().After(deadline) {
				return err
			}
			timer := time.NewTimer(lookAgainAfter)
			select {
			case <-ctx.Done():
				timer.Stop()
				return err
			case <-timer.C:
			}
		}
	}
}

var between = regexp.MustCompile(`, and |, | and `)

// names splits "A, B and C". "nobody" and "nothing" give an empty list.
func names(list string) []string {
	if list == "nobody" || list == "nothing" {
		return nil
	}
	return between.Split(list, -1)
}

// number parses a match of {n}.
func number(text string) int {
	n, err := strconv.Atoi(text)
	if err != nil {
		return 1 // "a" or "an"
	}
	return n
}

package cli

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
)

// verbSynonyms lists the verbs that people use for the same action.
var verbSynonyms = []string{
	"create add new make open register submit save",
	"delete remove rm del destroy revoke erase clear unlink",
	"set update change modify rename configure",
	"show get describe view info inspect status",
	"list ls search find",
	"assign reassign route transfer move",
	"close resolve finish done worked",
	"test try preview check",
	"rotate renew regenerate exchange",
	"available online",
	"unavailable offline",
	"block ban spam",
	"pause disable deactivate",
	"resume enable activate unpause",
}

// subcommandHints covers the guesses for which the answer is not a sibling command.
var subcommandHints = map[string]string{
	"agent suspend":       "rondo agent set AGENT --suspended",
	"contact reassign":    "rondo contact owner set CONTACT AGENT",
	"conversation delete": "rondo conversation close CONVERSATION",
	"lead assign":         "rondo conversation assign LEAD AGENT",
	"lead reassign":       "rondo conversation assign LEAD AGENT",
	"lead show":           "rondo conversation show LEAD",
	"lead delete":         "rondo conversation close LEAD",
	"lead explain":        "rondo explain LEAD",
	"cluster create":      "rondo init",
	"cluster join":        "rondo join",
	"snapshot restore":    "rondo restore",
	"backup restore":      "rondo restore",
}

// UnknownCommandError returns the error for an unknown subcommand of c.
func UnknownCommandError(c *cobra.Command, word string) error {
	message := fmt.Sprintf("unknown command %q for %q", word, c.CommandPath())
	if near := suggestCommands(c, word); len(near) > 0 {
		return UsageErrorf("%s: did you mean %s?", message, strings.Join(near, " or "))
	}
	return UsageErrorf("%s; see: %s --help", message, c.CommandPath())
}

// suggestCommands prefers commands of the same meaning to those of similar spelling.
func suggestCommands(c *cobra.Command, word string) (names []string) {
	if hint, found := subcommandHints[c.Name()+" "+word]; found {
		return []string{hint}
	}
	for _, sub := range c.Commands() {
		if sub.Hidden || !c.HasParent() { // the top-level commands are nouns
			continue
		}
		if isSynonym(sub.Name(), word) {
			names = append(names, sub.Name())
		} else if sub.Name() == "members" && (word == "add" || word == "remove") {
			names = append(names, "members "+word)
		}
	}
	if len(names) > 0 {
		return names
	}
	c.SuggestionsMinimumDistance = 2
	return c.SuggestionsFor(word)
}

func isSynonym(a, b string) bool {
	return slices.ContainsFunc(verbSynonyms, func(line string) bool {
		verbs := strings.Fields(line)
		return slices.Contains(verbs, a) && slices.Contains(verbs, b)
	})
}

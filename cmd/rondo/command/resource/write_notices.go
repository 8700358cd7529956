package resource

import (
	"fmt"
	"slices"
	"strings"

	"github.com/rondohq/rondo/cmd/rondo/internal/catalog"
	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
)

// printLikelyMistakes points out values that the cluster has accepted, but that may not do what the user expects.
func (w *writeOperation) printLikelyMistakes(p *cli.Printer, given cli.Doc, response []byte) {
	current, _ := cli.DecodeDoc(response) // printing the result reports an invalid response
	switch w.kind {
	case catalog.Contact:
		warnIfNumberIsSplit(p, listAt(given, "/addresses"))
	case catalog.Rule:
		printUnpublishedChanges(p, current)
	case catalog.Team:
		if w.previous != nil && len(listAt(given, "/escalations")) > 0 {
			p.PrintNote("escalations also apply to the team's conversations that are already open")
		}
	case catalog.Schedule:
		for _, item := range listAt(given, "/weekly") {
			hours, _ := item.(cli.Doc)
			from, to := cli.FormatValue(hours["from"]), cli.FormatValue(hours["to"])
			if to < from && to != "00:00" {
				p.PrintNote(fmt.Sprintf("%s-%s runs overnight and ends the next day; times use the 24-hour clock", from, to))
			}
		}
	}
}

func printUnpublishedChanges(p *cli.Printer, rule cli.Doc) {
	if rule["changed"] != true || rule["live"] == nil {
		return
	}
	purpose := "to apply them"
	if rule["state"] == "paused" {
		purpose += " and resume the rule"
	}
	p.PrintNote(fmt.Sprintf("the draft has unpublished changes; %s, run: rondo rule publish %s", purpose, resourceID(rule)))
}

// printRemovedEntries names what a list has lost, because --members ana=2 looks as if it changed only ana.
func (w *writeOperation) printRemovedEntries(p *cli.Printer, flagValues map[string]any, response []byte) {
	current, _ := cli.DecodeDoc(response) // printing the result reports an invalid response
	for _, f := range w.kind.Fields {
		if flagValues[f.Pointer] != nil {
			printShortenedSteps(p, f, w.previous, current)
		}
		kept := listEntryNames(f, current)
		if flagValues[f.Pointer] == nil || len(kept) == 0 { // an empty flag is meant to remove everything
			continue
		}
		removed := slices.DeleteFunc(listEntryNames(f, w.previous), func(name string) bool { return slices.Contains(kept, name) })
		if len(removed) > 0 {
			p.PrintNote(fmt.Sprintf("--%s replaces the whole list, so it removed %s", f.Flag, strings.Join(removed, ", ")))
		}
		if reset := listResetWeights(f, w.previous, current); len(reset) > 0 {
			p.PrintNote(fmt.Sprintf("--%s replaces the whole list, so it reset the weight of %s to 1", f.Flag, strings.Join(reset, ", ")))
		}
	}
}

// printShortenedSteps is for lists whose items have no name. An edited item would look removed, so only a shorter list counts.
func printShortenedSteps(p *cli.Printer, f catalog.Field, previous, current cli.Doc) {
	before, after := listAt(previous, f.Pointer), listAt(current, f.Pointer)
	hasUnnamedItems := slices.Contains([]catalog.Kind{catalog.Escalations, catalog.Targets, catalog.DatedHours, catalog.Shifts}, f.Kind)
	if hasUnnamedItems && len(after) > 0 && len(after) < len(before) {
		p.PrintNote(fmt.Sprintf("--%s replaces the whole list, which was: %s", f.Flag, f.FormatWithUnits(before)))
	}
}

// printImpliedChanges names the settings that have changed without their flag, as --same-company does with --same-company-except.
func (w *writeOperation) printImpliedChanges(p *cli.Printer, flagValues map[string]any, response []byte) {
	current, err := cli.DecodeDoc(response)
	if w.previous == nil || err != nil {
		return
	}
	for _, f := range w.kind.Fields {
		if _, isGiven := flagValues[f.Pointer]; isGiven || f.Flag == "" || f.Kind == catalog.Tree {
			continue
		}
		before, _ := cli.Get(w.previous, f.Pointer)
		after, _ := cli.Get(current, f.Pointer)
		if text := f.FormatWithUnits(after); text != f.FormatWithUnits(before) {
			p.PrintNote(fmt.Sprintf("this also changed --%s, which is now %s", f.Flag, prefixedOrPlaceholder(text, "unset", "")))
		}
	}
}

// listResetWeights returns the members who are still listed, but have lost their weight.
func listResetWeights(f catalog.Field, previous, current cli.Doc) (names []string) {
	if f.Kind != catalog.Members {
		return nil
	}
	readWeight := func(resource cli.Doc, position int) string {
		member, _ := listAt(resource, f.Pointer)[position].(cli.Doc)
		return cli.FormatValue(member["weight"])
	}
	previousNames := listEntryNames(f, previous)
	for position, name := range listEntryNames(f, current) {
		previousPosition := slices.Index(previousNames, name)
		if previousPosition >= 0 && readWeight(current, position) == "1" && readWeight(previous, previousPosition) != "1" {
			names = append(names, name)
		}
	}
	return names
}

// listEntryNames returns the items of a list field without their weights, or the keys of a field of counts.
func listEntryNames(f catalog.Field, resource cli.Doc) (names []string) {
	switch f.Kind {
	case catalog.Counts:
		value, _ := cli.Get(resource, f.Pointer)
		entries, _ := value.(cli.Doc)
		return catalog.SortedFieldNames(entries)
	case catalog.List, catalog.Members, catalog.Agents:
		for _, item := range listAt(resource, f.Pointer) {
			if member, isMember := item.(cli.Doc); isMember {
				item = cli.Doc{"agent": member["agent"], "group": member["group"]}
			}
			names = append(names, cli.FormatValue(item))
		}
		return names
	default:
		return nil
	}
}

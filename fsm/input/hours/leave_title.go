package hours

import (
	"regexp"
	"slices"
	"strings"
)

// A title can name a substitute beside the absent person. Its punctuation shows which is which, so it is read clause by clause:
//
//	Anna Berger, Vertretung: Bernd Köhler, Clara Dubois    the substitutes follow, up to a dash, semicolon or bracket
//	Anna Berger OOO - Bernd Köhler covers                  the substitute precedes a verb
//	Bernd Köhler (cover for Anna Berger)                   the substitute is the clause before

// maxTitleLength leaves room for several names and a status at the end.
const maxTitleLength = 300

// A clause is a part of a title, with the punctuation that ends it.
type clause struct {
	words    phrase
	end      string
	isRemark bool // it is in parentheses
}

var (
	clausePattern = regexp.MustCompile(`(.*?)((?:\s*(?:\s-\s|[,:;/|()\[\]–—]))+|$)`)
	andSigns      = strings.NewReplacer("+", " and ", "&", " and ")
)

func splitClauses(title string) (clauses []clause) {
	depth := 0
	for _, match := range clausePattern.FindAllStringSubmatch(andSigns.Replace(title), -1) {
		if words := parsePhrase(match[1]); len(words) > 0 {
			clauses = append(clauses, clause{words, strings.TrimSpace(match[2]), depth > 0})
		}
		depth += strings.Count(match[2], "(") - strings.Count(match[2], ")")
	}
	return clauses
}

func joinClauses(clauses []clause) (words phrase) {
	for _, c := range clauses {
		words = append(words, c.words...)
	}
	return words
}

// withoutSubstitutes returns the clauses without those who stand in. named are the people in the whole title.
func withoutSubstitutes(clauses []clause, named []personName) (kept []clause) {
	followsLabel, isInList := false, false
	for _, c := range clauses {
		before, cover, after := cutAtCover(c.words, named)
		if followsLabel || isInList && cover == nil && !c.words.hasLeaveWord() {
			followsLabel, isInList = false, c.continuesList()
			continue
		}
		followsLabel, isInList = false, false
		if cover == nil {
			kept = append(kept, c)
			continue
		}
		lead, subject := before.cutAfterLeaveWord()
		isVerb, hasSubject := cover.isOneOf(coverVerbs), len(subject.subject(nil)) > 0
		isLast, namesAbsent := len(after.subject(nil)) == 0, len(after) > 0 && after[:1].hasAny(forWords)
		if namesAbsent {
			after = after[1:]
		}
		pointsBack := isVerb || isLast || namesAbsent
		endsWithColon := strings.HasPrefix(c.end, ":") && (isLast || namesAbsent) && !(isVerb && hasSubject)
		standsAlone := isLast && !hasSubject && c.end != "" && !strings.HasPrefix(c.end, ")")
		switch previous := len(kept) - 1; {
		case endsWithColon, standsAlone:
			c.words, followsLabel = slices.Concat(before, after), true
		case pointsBack && hasSubject:
			c.words = slices.Concat(lead, after)
		case pointsBack && previous >= 0 && !kept[previous].words.hasLeaveWord():
			kept, c.words = kept[:previous], slices.Concat(lead, after)
		default:
			c.words, isInList = before, c.continuesList()
		}
		kept = append(kept, c)
	}
	return kept
}

// coversNobody reports whether a title has no other person for whom name could stand in. Its word for a substitute is then a role,
// as in "Deputy Anna Berger on leave" or "Customer Contact: Anna Berger vacation".
func coversNobody(clauses []clause, name personName) bool {
	title, isAfterName := joinClauses(clauses), false
	before, cover, _ := cutAtCover(title, []personName{name})
	if len(cover) > 1 || cover.isOneOf(coverVerbs) || before.hasLeaveWord() && !before.hasName(name.words) {
		return false // as in "covered by", "covers" and "Vacation, backup: Anna Berger"
	}
	for _, c := range clauses {
		words := c.words.withoutName(name.words)
		isAfterName = isAfterName || len(words) < len(c.words)
		if len(words) < len(c.words) && words.hasLeaveWord() {
			words, _ = words.cutAfterLeaveWord()
		}
		others := words.without(coverPhrases).subject(nil)
		isPartOfRole := len(others) == 1 && words.hasAny(coverPhrases) && title.hasLeaveWord()
		if len(others) > 0 && !isPartOfRole {
			return false
		}
		if isAfterName && words.hasLeaveWord() && c.end != ":" {
			break // the rest says when or where
		}
	}
	return true
}

func (c clause) continuesList() bool { return c.end == "," || c.end == "/" || c.end == ":" }

// cutAtCover splits words at the first phrase for a substitute, if they have one. A surname such as Ask is none.
func cutAtCover(words phrase, named []personName) (before, cover, after phrase) {
	if words.hasAny(noCoverPhrases) {
		return words, nil, nil
	}
	for at, word := range words {
		isName := slices.ContainsFunc(named, func(name personName) bool { return slices.Contains(name.words, word) })
		if length := words[at:].prefixLength(coverPhrases); length > 0 && !isName {
			return words[:at], words[at : at+length], words[at+length:]
		}
	}
	return words, nil, nil
}

// cutAfterLeaveWord splits p after its last word for leave, or else at its start.
func (p phrase) cutAfterLeaveWord() (lead, rest phrase) {
	for at := range slices.Backward(p) {
		if length := p[at:].prefixLength(leavePhrases); length > 0 {
			return p[:at+length], p[at+length:]
		}
	}
	return nil, p
}

// findStatus returns the verdict of a status at either end of a title or in parentheses, as in "Canceled: Ana OOO", or "".
// kept are the clauses without the substitutes, so that "Ana OOO, cover: pending" has none.
func findStatus(all, kept []clause) Verdict {
	for at, c := range all {
		isRemark := strings.HasPrefix(c.end, ")") && at > 0 && strings.HasSuffix(all[at-1].end, "(")
		isLast := len(kept) > 0 && slices.Equal(c.words, kept[len(kept)-1].words)
		switch {
		case at > 0 && !isRemark && !isLast:
		case c.words.isOneOf(cancelledPhrases):
			return Cancelled
		case c.words.isOneOf(requestedPhrases):
			return Tentative
		}
	}
	return ""
}

// listSubjects returns who a title says is on leave: one subject in "Ana OOO - Lisbon", and two in "Ana + Ben OOO".
func listSubjects(clauses []clause, included []phrase) (subjects []phrase) {
	last := slices.IndexFunc(clauses, func(c clause) bool { return c.words.hasLeaveWord() || c.words.hasAny(included) })
	if last >= 0 && len(joinClauses(clauses[:last+1]).subject(included)) > 0 {
		clauses = clauses[:last+1]
	}
	whole := joinClauses(clauses).subject(included)
	if last < 0 || !whole.hasAny(andWords) {
		return []phrase{whole}
	}
	for _, c := range clauses {
		subjects = append(subjects, nil)
		for _, word := range c.words.subject(included) {
			if (phrase{word}).isOneOf(andWords) {
				subjects = append(subjects, nil)
			} else {
				subjects[len(subjects)-1] = append(subjects[len(subjects)-1], word)
			}
		}
	}
	return subjects
}

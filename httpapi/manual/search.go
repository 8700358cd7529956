package manual

import (
	"cmp"
	"math"
	"regexp"
	"slices"
	"strings"

	"github.com/kljensen/snowball/english"
	"github.com/yuin/goldmark/ast"
	table "github.com/yuin/goldmark/extension/ast"
)

const (
	maxQueryRunes = 200
	maxResults    = 20
	snippetWords  = 36
)

// A section is the unit of search: a heading and the text up to the next heading.
type section struct {
	page     *page
	anchor   string
	title    []string // the terms of the page's title
	heading  passage
	passages []passage
	length   int // the number of terms in passages
}

// A passage is a heading, paragraph, list item, table row or code block.
type passage struct {
	text  string
	terms []string
}

func (s *section) add(p passage) {
	s.passages = append(s.passages, p)
	s.length += len(p.terms)
}

func isPassage(n ast.Node) bool {
	return slices.Contains([]ast.NodeKind{ast.KindParagraph, ast.KindTextBlock, ast.KindFencedCodeBlock, table.KindTableRow}, n.Kind())
}

func isTableCell(n ast.Node) bool { return n.Kind() == table.KindTableCell }

var word = regexp.MustCompile(`[\p{L}\p{N}]+`)

// compound matches words that also count as one term. So http.listen, --http-listen and
// RONDO_HTTP_LISTEN match each other.
var compound = regexp.MustCompile(`\b(?:rondo_)?([a-z]+(?:[._-][a-z]+)+)\b`)

var phrasalVerbs = strings.NewReplacer("back up", "backup", "roll back", "rollback", "fail over", "failover")

// synonyms maps words that people search for to the words that the manual uses.
var synonyms = map[string]string{
	"chat": "conversation", "ticket": "conversation", "server": "node", "machine": "node", "dead": "failed", "login": "sign-in",
	"ram": "sizing", "memory": "sizing", "hardware": "sizing", "firewall": "ports", "maximum": "limit", "forgot": "reset",
}

// stopWords carry no meaning in a question. The usual lists do not fit, because they include words
// such as "down", "off" and "no".
var stopWords = strings.Fields(`a about an and any are as at be by can could do does for from get happen happens has have how i if in
	into is it its me mean means much my need of on or our rondo s should so t that the their there this to want was we what when where which who
	will with without would you your`)

// A stemmer reduces words to their stems, or to "" for stop words. It caches them, so that the index
// holds each stem once.
type stemmer map[string]string

func (s stemmer) stem(w string) string {
	w = strings.ToLower(w)
	stem, known := s[w]
	if !known && !slices.Contains(stopWords, w) {
		stem = english.Stem(w, true)
		s[w] = stem
	}
	return stem
}

func (s stemmer) terms(text string) (terms []string) {
	text = phrasalVerbs.Replace(strings.ToLower(text))
	for _, w := range word.FindAllString(text, -1) {
		if stem := s.stem(w); stem != "" {
			terms = append(terms, stem)
		}
	}
	for _, m := range compound.FindAllStringSubmatch(text, -1) {
		if stem := s.stem(strings.Join(word.FindAllString(m[1], -1), "")); stem != "" {
			terms = append(terms, stem)
		}
	}
	return terms
}

func (s stemmer) passage(text string) passage { return passage{text, s.terms(text)} }

// A query maps each of its terms, and each pair of adjacent terms, to a weight. Pairs favour
// phrases.
type query map[[2]string]float64

// countMatches adds the occurrences of the query's terms and pairs in terms to counts.
func (q query) countMatches(counts query, terms []string) query {
	for i, term := range terms {
		if _, ok := q[[2]string{term}]; !ok {
			continue
		}
		counts[[2]string{term}]++
		if i > 0 && q[[2]string{terms[i-1], term}] > 0 {
			counts[[2]string{terms[i-1], term}]++
		}
	}
	return counts
}

// coverage returns the total weight of the query's terms and pairs that occur in terms.
func (q query) coverage(terms []string) (sum float64) {
	for key := range q.countMatches(query{}, terms) {
		sum += q[key]
	}
	return sum
}

func parseQuery(text string) query {
	q, stems := query{}, stemmer{}
	terms := stems.terms(text)
	for i, term := range terms {
		q[[2]string{term}] = 1
		if i > 0 {
			q[[2]string{terms[i-1], term}] = 0.5
		}
	}
	for w, synonym := range synonyms {
		if slices.Contains(terms, stems.stem(w)) {
			for _, term := range stems.terms(synonym) {
				q[[2]string{term}] = 1
			}
		}
	}
	return q
}

type searchResult struct {
	Page, Heading, URL string
	Snippet            []snippetFragment
}

// A snippetFragment is a part of a snippet. The template escapes it.
type snippetFragment struct {
	Text  string
	Match bool
}

// search returns the sections that best match text. A section need not have all the words, because
// people type whole questions.
func (m *manual) search(text string) (results []searchResult) {
	m.searching.Lock()
	defer m.searching.Unlock()
	q := parseQuery(text)
	counts := make([]query, len(m.sections))
	frequency, length := query{}, 0
	for i, s := range m.sections {
		counts[i] = q.countMatches(query{}, s.heading.terms)
		for _, p := range s.passages {
			q.countMatches(counts[i], p.terms)
		}
		for key := range counts[i] {
			frequency[key]++
		}
		length += s.length
	}
	total := float64(len(m.sections))
	for key := range q {
		q[key] *= math.Log(1 + (total-frequency[key]+0.5)/(frequency[key]+0.5)) // BM25's inverse document frequency
	}
	type hit struct {
		*section
		best  passage
		score float64
	}
	var hits []hit
	for i, s := range m.sections {
		if len(counts[i]) > 0 && s.page.Name != "index" {
			best := s.bestPassage(q)
			// Rounded, so that the order of a sum over a map cannot reorder equal sections.
			hits = append(hits, hit{s, best, math.Round(1000 * s.score(q, counts[i], best, float64(length)/total))})
		}
	}
	slices.SortStableFunc(hits, func(a, b hit) int { return cmp.Compare(b.score, a.score) })
	for _, h := range hits[:min(len(hits), maxResults)] {
		results = append(results, searchResult{h.page.Title, h.heading.text, h.page.Name + "#" + h.anchor, buildSnippet(h.best.text, q)})
	}
	return results
}

// score is BM25 with bonuses. The bonus for the best passage keeps one matching row of a long table
// from being outweighed by the table's length.
func (s *section) score(q, counts query, best passage, meanLength float64) (score float64) {
	const k1, b = 1.2, 0.5
	for key, n := range counts {
		score += q[key] * n * (k1 + 1) / (n + k1*(1-b+b*float64(s.length)/max(meanLength, 1)))
	}
	return score + 1.5*q.coverage(s.heading.terms) + 0.5*q.coverage(s.title) + 0.7*q.coverage(slices.Concat(s.heading.terms, best.terms))
}

// bestPassage returns the first passage that covers the most of q.
func (s *section) bestPassage(q query) (best passage) {
	highest := -1.0
	for _, p := range s.passages {
		if covered := q.coverage(p.terms); covered > highest+1e-9 {
			best, highest = p, covered
		}
	}
	return best
}

// buildSnippet returns the part of text around the word with the highest weight, with the matches
// marked.
func buildSnippet(text string, q query) (fragments []snippetFragment) {
	stems := stemmer{}
	weight := func(w string) float64 { return q[[2]string{stems.stem(w)}] }
	fields, center, highest := strings.Fields(text), 0, 0.0
	for i, field := range fields {
		for _, w := range word.FindAllString(field, -1) {
			if weight(w) > highest {
				center, highest = i, weight(w)
			}
		}
	}
	start := max(0, min(center-snippetWords/2, len(fields)-snippetWords))
	end := min(start+snippetWords, len(fields))
	text = strings.Join(fields[start:end], " ")
	if start > 0 {
		text = "… " + text
	}
	if end < len(fields) {
		text += " …"
	}
	done := 0
	for _, at := range word.FindAllStringIndex(text, -1) {
		if weight(text[at[0]:at[1]]) > 0 {
			fragments = append(fragments, snippetFragment{text[done:at[0]], false}, snippetFragment{text[at[0]:at[1]], true})
			done = at[1]
		}
	}
	return append(fragments, snippetFragment{text[done:], false})
}

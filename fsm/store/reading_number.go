package store

import (
	"slices"
	"strings"

	"github.com/rondohq/rondo/fsm/casefold"
	"github.com/rondohq/rondo/fsm/unicode17"
)

// An answer that is read as a number is a range: "500", "501-1,000", "500+" or "under $5k".
//
// Invariant: a word that is not listed here makes the answer unreadable, so "5 billion" is never 5.

// A numberBound is one end of a numberRange.
type numberBound struct {
	value      decimal
	isInfinite bool
	isExcluded bool
}

type numberRange struct{ low, high numberBound }

// unitWords say what is counted, and do not change the number.
var unitWords = unicode17.Fields(`$ € £ ¥ ₹ us$ r$ a$ c$ usd eur gbp chf jpy cny inr cad aud nzd sek nok dkk pln czk brl mxn
	euro euros dollar dollars employees people users seats mitarbeiter mitarbeitende personen`)

// scaleWords gives the zeros that a word adds to the number before it. A word that is listed with a capital needs it, because
// "5m" can be meters or minutes. "Billion" is missing, because it is a thousand times more in German.
var scaleWords = map[string]int{
	"k": 3, "k€": 3, "k$": 3, "thousand": 3, "tausend": 3, "tsd": 3, "tsd.": 3,
	"M": 6, "m€": 6, "m$": 6, "mio": 6, "mio.": 6, "million": 6, "millions": 6, "millionen": 6,
}

// A rangeShape is the way in which the words of an answer make a range of its one number.
type rangeShape uint8

const (
	shapeExact rangeShape = iota + 1
	shapeAtLeast
	shapeMoreThan
	shapeAtMost
	shapeLessThan
)

// rangeShapes is keyed by an answer without its units, in which # stands for the number.
var rangeShapes = map[string]rangeShape{
	"#": shapeExact, "+ #": shapeExact,

	"~ #": shapeExact, "≈ #": shapeExact, "about #": shapeExact, "around #": shapeExact, "approx #": shapeExact, "approx. #": shapeExact,
	"ca #": shapeExact, "ca. #": shapeExact, "circa #": shapeExact, "etwa #": shapeExact,

	"# +": shapeAtLeast, "> = #": shapeAtLeast, "≥ #": shapeAtLeast, "at least #": shapeAtLeast, "# or more": shapeAtLeast,
	"ab #": shapeAtLeast, "mindestens #": shapeAtLeast, "# oder mehr": shapeAtLeast, "# und mehr": shapeAtLeast,

	"> #": shapeMoreThan, "more than #": shapeMoreThan, "over #": shapeMoreThan, "mehr als #": shapeMoreThan, "über #": shapeMoreThan,

	"< = #": shapeAtMost, "≤ #": shapeAtMost, "up to #": shapeAtMost, "# or less": shapeAtMost, "# or fewer": shapeAtMost,
	"bis #": shapeAtMost, "bis zu #": shapeAtMost,

	"< #": shapeLessThan, "less than #": shapeLessThan, "fewer than #": shapeLessThan, "under #": shapeLessThan,
	"weniger als #": shapeLessThan, "unter #": shapeLessThan,
}

var numberSpellings = strings.NewReplacer("\u00a0", " ", "\u202f", " ", "\u2009", " ", "’", "'", "–", "-", "—", "-", "−", "-")

// A typedNumber is a number in an answer.
type typedNumber struct {
	digits decimal
	zeros  int // from the word of scaleWords that follows it
}

func (n typedNumber) value() decimal {
	if n.zeros == 0 {
		return n.digits
	}
	fraction := n.digits.fraction + strings.Repeat("0", n.zeros)
	scaled, _ := parseDecimal(n.digits.whole + fraction[:n.zeros] + "." + fraction[n.zeros:] + "0")
	return scaled
}

// readNumberRange reads an answer as a number or a range.
func readNumberRange(text string) (r numberRange, ok bool) {
	shape, numbers, ok := splitNumberAnswer(text)
	if !ok || len(numbers) == 0 {
		return r, false
	}
	if shape == "# - #" || shape == "# to #" || shape == "# bis #" {
		return rangeBetween(numbers[0], numbers[1])
	}
	bound := numberBound{value: numbers[0].value()}
	if shape == "- #" {
		bound.value.negative = bound.value != decimal{}
		shape = "#"
	}
	kind := rangeShapes[shape]
	bound.isExcluded = kind == shapeMoreThan || kind == shapeLessThan
	switch kind {
	case shapeExact:
		return numberRange{bound, bound}, true
	case shapeAtLeast, shapeMoreThan:
		return numberRange{bound, numberBound{isInfinite: true}}, true
	case shapeAtMost, shapeLessThan:
		return numberRange{numberBound{isInfinite: true}, bound}, true
	default:
		return r, false
	}
}

// rangeBetween applies the k of "10-50k" to both ends, but not that of "500-1k".
func rangeBetween(low, high typedNumber) (numberRange, bool) {
	if low.zeros == 0 && low.digits.compare(high.digits) < 0 {
		low.zeros = high.zeros
	}
	r := numberRange{numberBound{value: low.value()}, numberBound{value: high.value()}}
	return r, r.low.value.compare(r.high.value) <= 0
}

// splitNumberAnswer returns an answer's key in rangeShapes, and its numbers.
func splitNumberAnswer(text string) (shape string, numbers []typedNumber, ok bool) {
	text = strings.Replace(numberSpellings.Replace(text), ",-", "", 1) // 500,- is a German price
	var words []string
	for text = strings.Trim(text, " "); text != ""; text = strings.TrimLeft(text, " ") {
		typed := firstNumberToken(text)
		text = text[len(typed):]
		word := casefold.Text(typed)
		zeros := max(scaleWords[typed], scaleWords[word])
		followsNumber := len(words) > 0 && words[len(words)-1] == "#"
		switch {
		case isDigits(typed[:1]):
			digits, isNumber := parseGroupedDigits(word)
			if !isNumber {
				return "", nil, false
			}
			numbers = append(numbers, typedNumber{digits: digits})
			words = append(words, "#")
		case word == "#":
			return "", nil, false
		case followsNumber && zeros > 0 && numbers[len(numbers)-1].zeros == 0:
			numbers[len(numbers)-1].zeros = zeros
		case !slices.Contains(unitWords, word):
			words = append(words, word)
		}
	}
	return strings.Join(words, " "), numbers, true
}

// firstNumberToken returns the number with its separators, the sign or the word at the start of text.
func firstNumberToken(text string) string {
	const signs, digits = "+-<>=~", "0123456789"
	if strings.ContainsRune(signs, rune(text[0])) {
		return text[:1]
	}
	if !isDigits(text[:1]) {
		if end := strings.IndexAny(text, signs+digits+" "); end > 0 {
			return text[:end]
		}
		return text
	}
	const separators = ".,' "
	end := len(text) - len(strings.TrimLeft(text, digits+separators))
	return strings.TrimRight(text[:end], separators)
}

// parseGroupedDigits reads digits with thousands separators and a decimal point or comma. One separator before exactly three
// digits marks thousands, except after a lone 0.
func parseGroupedDigits(text string) (decimal, bool) {
	last := strings.LastIndexAny(text, ".,' ")
	if last < 0 {
		return parseDecimal(text)
	}
	whole, separator, fraction := text[:last], text[last:last+1], text[last+1:]
	followsOtherSeparator := !isDigits(whole) && !strings.Contains(whole, separator)
	marksFraction := len(fraction) != 3 || whole == "0" || followsOtherSeparator
	switch {
	case !marksFraction:
		whole, fraction = text, "0"
	case separator != "." && separator != ",", strings.Contains(whole, separator):
		return decimal{}, false
	}
	digits, ok := joinDigitGroups(whole)
	if !ok {
		return decimal{}, false
	}
	return parseDecimal(digits + "." + fraction)
}

// joinDigitGroups removes the thousands separators. Groups before the last may have two digits, as in India.
func joinDigitGroups(text string) (digits string, ok bool) {
	at := strings.IndexAny(text, ".,' ")
	if at < 0 {
		return text, true
	}
	groups := strings.Split(text, text[at:at+1])
	for _, group := range groups[1:] {
		if len(group) != 2 && len(group) != 3 {
			return "", false
		}
	}
	return strings.Join(groups, ""), len(groups[len(groups)-1]) == 3
}

// compare orders the end of a range against a number. side is -1 for the low end, and 1 for the high end.
func (b numberBound) compare(number decimal, side int) int {
	if b.isInfinite {
		return side
	}
	order := b.value.compare(number)
	if order == 0 && b.isExcluded {
		return -side
	}
	return order
}

// matches reports whether all of the range compares with the operand as op says.
func (r numberRange) matches(op, operand string) bool {
	number, ok := parseDecimal(operand)
	low, high := r.low.compare(number, -1), r.high.compare(number, 1)
	if op == OpIsNot {
		return ok && (low > 0 || high < 0)
	}
	return ok && matchesOrdering(op, low) && matchesOrdering(op, high)
}

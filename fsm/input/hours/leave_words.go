package hours

import (
	"slices"
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"
)

// A phrase is a text as a list of words, without case, accents and punctuation. Müller, Mueller and Muller are one word.
type phrase []string

var (
	leavePhrases = parsePhrases("out of office", "out of the office", "ooo", "abwesend", "abwesenheit", "absent e du bureau",
		"absente du bureau", "absent du bureau", "absent", "absente", "away", "vacation", "holiday", "pto", "time off", "day off", "off",
		"annual leave", "sick leave", "parental leave", "leave", "leaves", "sick", "urlaub", "krank", "congé", "congés", "vacaciones",
		"ferie", "vakantie")

	// meetingPhrases contain a word for leave, and mean none.
	meetingPhrases = parsePhrases("kick off", "hand off", "sign off", "off site")

	atWorkPhrases = parsePhrases("home", "homeoffice", "wfh", "remote", "birthday", "geburtstag", "anniversary", "on call",
		"company holiday", "public holiday")

	// dutyPhrases mean work only in a title without a word for leave, because an absence can say who takes the duty over.
	dutyPhrases = parsePhrases("rufbereitschaft", "bereitschaft", "bereitschaftsdienst", "oncall", "mobiles arbeiten", "mobile arbeit",
		"telearbeit", "télétravail", "teletrabajo", "jubiläum", "dienstjubiläum", "firmenjubiläum")

	// returnPhrases, before a word for leave, mean that the leave is over.
	returnPhrases = parsePhrases("back from", "returns from", "zurück aus dem", "zurück aus", "zurück vom")

	// coverPhrases say that a colleague in the title is the substitute. A phrase precedes those that it begins with.
	coverPhrases = slices.Concat(parsePhrases("covered by", "vertreten durch", "vertreten von", "es vertritt", "cover", "backup", "deputy",
		"substitute", "stand in", "contact", "ask", "vertretung", "urlaubsvertretung", "stellvertretung", "vertreter", "vertreterin",
		"stellvertreter", "stellvertreterin", "remplacé par", "remplacée par", "remplaçant", "sustituto", "vervanger"), coverVerbs)
	coverVerbs     = parsePhrases("covers", "covering", "stands in", "vertritt", "vertreten")
	noCoverPhrases = parsePhrases("no cover", "without cover", "needs cover", "no backup", "ohne vertretung", "keine vertretung",
		"contact center", "contact centre")
	forWords = parsePhrases("for", "für", "von")
	andWords = parsePhrases("and", "und")

	cancelledPhrases = parsePhrases("canceled", "cancelled", "canceled event", "cancelled event", "declined", "rejected", "abgesagt",
		"storniert", "abgelehnt", "annulé", "refusé")
	requestedPhrases = parsePhrases("requested", "pending", "pending approval", "tentative", "beantragt", "angefragt")

	fillerPhrases = parsePhrases("is", "are", "on", "ist", "sind", "im", "hat", "haben")

	letterVariants = strings.NewReplacer("ß", "ss", "ø", "o", "æ", "a", "ł", "l", "đ", "d", "ı", "i", "ae", "a", "oe", "o", "ue", "u")
)

func parsePhrase(text string) phrase {
	withoutAccents := strings.Map(func(r rune) rune {
		if unicode.Is(unicode.Mn, r) {
			return -1
		}
		return unicode.ToLower(r)
	}, norm.NFKD.String(text))
	isSeparator := func(r rune) bool { return !unicode.In(r, unicode.Letter, unicode.Digit, unicode.Mark, unicode.So) }
	var words phrase
	for _, word := range strings.FieldsFunc(letterVariants.Replace(withoutAccents), isSeparator) {
		words = append(words, splitUnspaced(word)...)
	}
	return words
}

// splitUnspaced makes a word of each emoji, and of each character of a script that is written without spaces.
func splitUnspaced(text string) (words []string) {
	start := 0
	for at, r := range text {
		if unicode.In(r, unicode.Han, unicode.So) {
			words = append(words, text[start:at], string(r))
			start = at + len(string(r))
		}
	}
	return slices.DeleteFunc(append(words, text[start:]), func(word string) bool { return word == "" })
}

func parsePhrases(texts ...string) (list []phrase) {
	for _, text := range texts {
		if p := parsePhrase(text); len(p) > 0 {
			list = append(list, p)
		}
	}
	return list
}

// prefixLength returns the length of the first of the phrases that p begins with, or 0.
func (p phrase) prefixLength(phrases []phrase) int {
	for _, one := range phrases {
		if len(one) <= len(p) && slices.Equal(one, p[:len(one)]) {
			return len(one)
		}
	}
	return 0
}

func (p phrase) isOneOf(phrases []phrase) bool { return len(p) > 0 && len(p.without(phrases)) == 0 }

// without returns p without each occurrence of the phrases.
func (p phrase) without(phrases []phrase) (rest phrase) {
	for len(p) > 0 {
		if length := p.prefixLength(phrases); length > 0 {
			p = p[length:]
			continue
		}
		rest = append(rest, p[0])
		p = p[1:]
	}
	return rest
}

func (p phrase) hasAny(phrases []phrase) bool { return len(p.without(phrases)) < len(p) }

func (p phrase) hasLeaveWord() bool { return p.without(meetingPhrases).hasAny(leavePhrases) }

func (p phrase) saysAtWork() bool {
	for at := range p {
		length := p[at:].prefixLength(returnPhrases)
		if length > 0 && p[at+length:].prefixLength(leavePhrases) > 0 && !p[:at].hasLeaveWord() {
			return true
		}
	}
	return p.hasAny(atWorkPhrases) || p.hasAny(dutyPhrases) && !p.hasLeaveWord()
}

// subject returns the words that say neither "leave" nor when.
func (p phrase) subject(included []phrase) phrase {
	return slices.DeleteFunc(p.without(included).without(leavePhrases).without(fillerPhrases), func(word string) bool {
		return !strings.ContainsFunc(word, unicode.IsLetter)
	})
}

// hasName reports whether p has all words of a name in any order, as in "Weiss, Dan".
func (p phrase) hasName(name phrase) bool {
	return len(name) > 0 && len(p.withoutName(name)) == len(p)-len(name)
}

func (p phrase) withoutName(name phrase) phrase {
	rest := slices.Clone(p)
	for _, word := range name {
		if at := slices.Index(rest, word); at >= 0 {
			rest = slices.Delete(rest, at, at+1)
		}
	}
	return rest
}

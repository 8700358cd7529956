package fsm

import (
	"slices"
	"strings"
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

func init() {
	items := []store.Attribute{{Name: "topics", Value: "Sales, EMEA\nDemo"}}
	laterSamples["later entry of form.submit, list items"] = SubmitForm{Inbox: "i", ID: "s", Form: "f", ListItems: items}
	laterSamples["later entry of criteria.put, reading"] = PutCriteria{
		&store.Condition{Field: "contact.field.seats", Op: store.OpAtLeast, Value: "5", ReadAs: store.ReadAsNumber},
	}
	laterRows["submissions, list items"] = store.Submission{ListItems: items}
}

func TestReadingsOfAnswers(t *testing.T) {
	for _, c := range []struct{ reading, op, operand, met, missed string }{
		{"number", "is", "1000", "1000|1,000|1.000|1 000|1'000|1\u00a0000|1k|1 K|$1,000.00|1.000,00 €|EUR 1000|1.000,-|+1000", "1,00|1000+|1-1k"},
		{"number", "is", "0.5", "0.5|0,5|0.500|0,500", "500|.5"},
		{"number", "is", "1200000", "1,200,000|1.200.000|12,00,000|1200k|1 200 000,000", "1,2,00000|1.200,000"},
		{"number", "is", "2000000", "2M|$2 M|2m€|2 Mio|2,0 Mio. €|2 million|2 Millionen|2000 Tsd.", "2m|2|2kM|2 billion"},
		{"number", "is", "600", "~600|~ $600|≈600|ca. 600|About 600 employees", "600~|1~600"},
		{"number", "at_least", "1000000", "1M+|1-5M|1.5 million|Over 1M", "500k-1M|1k-5M|0.5-2M"},
		{"number", "is", "2500", "2.5k|2,5k€", "2.5"},
		{"number", "is", "-3", "-3|−3|-$3", "3"},
		{"number", "at_least", "500", "500|500+|501-1000|501 – 1,000 employees|>500|over 500|ab 500|1-5k|500 or more", "499|200-600|100+|<1000|"},
		{"number", "more_than", "500", "501|> 500|more than 500", "500|500+|500-600"},
		{"number", "less_than", "50", "49|1-49|<50|under 50|up to 49|25,00", "25.000|1-50|10+|up to 50|10-50k"},
		{"number", "is_not", "500", "499|501+|>500|1-10||many", "500|100-1000|500+"},
		{"number", "not_set", "", "|many|5 billion|5m|2026-12-31|1, 2|500, 600|900-100|#|k|$|5#|1e3", "5|0"},
		{"list", "is", "Demo", "Demo|Demo, Pricing|Pricing, Demo", "Demos|Demo day|demo|"},
		{"list", "is", "Sales, EMEA", "Demo, Sales, EMEA", "Sales|EMEA, Sales"},
		{"list", "is_not", "Demo", "Pricing|", "Pricing, Demo"},
		{"language", "is", "de", "de|DE|de-DE|de_CH|German|deutsch|deu|ger|German (Austria)|Deutsch-Schweiz", "Dutch|Germany|de, en|den|"},
		{"language", "is", "de", "gsw|gsw-CH|Swiss German|Schweizerdeutsch|Deutsch (German)", "Swiss|German (English)"},
		{"language", "is", "gsw", "Swiss German", "de"},
		{"language", "is", "French", "fr|Français|Francais|FRANZÖSISCH|Franzoesisch|Franc\u0327ais", "France"},
		{"language", "is", "pt-BR", "pt_br|Portuguese (Brazil)", "pt|pt-PT"},
		{"language", "is", "no", "NO|nb-NO|Norsk", "no idea|n/a"},
		{"country", "is", "DE", "de|DEU|Germany|Deutschland|DE-BY|DE-BE|de-DE|Germany (DE)|DE (Germany)", "German|Delaware|"},
		{"country", "not_set", "", "de-LU|de-lu|DE-LU|de-BE|pt-BR|sv-SE|es-419|Georgia (US)|Germany (AT)|()", "us-tx|fr-75|CH-FR|ES-MD"},
		{"country", "is", "United Kingdom", "GB|UK|U.K.|United-Kingdom|England|Großbritannien", "Ukraine"},
		{"country", "is", "CI", "Côte d'Ivoire|Cote-d-Ivoire", "Congo"},
		{"country", "not_set", "", "Texas|n/a|EMEA|no-idea", "NO|NA|US-TX"},
		{"yes_no", "is", "yes", "Yes|on|true|1|Ja", "no|NO|0|maybe|-1|"},
		{"yes_no", "is", "false", "No|off|0|Nein", "yes|Norway|"},
	} {
		when := store.Condition{Field: "contact.field.x", Op: c.op, Value: c.operand, ReadAs: c.reading}
		if err := (PutCriteria{&when}).Validate(); err != nil {
			t.Errorf("%s: %v", when.Describe(), err)
		}
		for want, answers := range map[bool]string{true: c.met, false: c.missed} {
			for answer := range strings.SplitSeq(answers, "|") {
				if got := ConditionMatchesText(when, answer, 0); got != want {
					t.Errorf("%s, with %q: got %t, want %t", when.Describe(), answer, got, want)
				}
			}
		}
	}
}

func TestConditionsWithoutReadingKeepTheirResults(t *testing.T) {
	for answer, when := range map[string]store.Condition{
		"1,000":         {Field: "contact.field.x", Op: store.OpAtLeast, Value: "500"},
		"Demo, Pricing": {Field: "contact.field.x", Op: store.OpIs, Value: "Demo"},
		"Deutsch":       {Field: "contact.language", Op: store.OpIs, Value: "de"},
	} {
		if ConditionMatchesText(when, answer, 0) {
			t.Errorf("%s is met by %q", when.Describe(), answer)
		}
	}
}

func TestInvalidReadings(t *testing.T) {
	for text, pointer := range map[string]string{
		`{"field":"contact.field.x","op":"set","read_as":"date"}`:                       "/read_as",
		`{"field":"contact.language","op":"set","read_as":"country"}`:                   "/read_as",
		`{"field":"contact.domain","op":"set","read_as":"list"}`:                        "/read_as",
		`{"not":{"field":"contact.field.x","op":"set"},"read_as":"list"}`:               "/read_as",
		`{"field":"contact.field.x","op":"contains","value":"5","read_as":"number"}`:    "/op",
		`{"field":"contact.field.x","op":"is","value":"1,000","read_as":"number"}`:      "/value",
		`{"field":"contact.field.x","op":"at_least","value":"5k","read_as":"number"}`:   "/value",
		`{"field":"contact.region","op":"in","values":["DE","EU"],"read_as":"country"}`: "/values/1",
	} {
		var check store.Validator
		parseCondition(t, text).Check(&check, "")
		if len(check.Fields) != 1 || check.Fields[0].Pointer != pointer {
			t.Errorf("%s: got %+v, want one error at %s", text, check.Fields, pointer)
		}
	}
}

func FuzzReadings(f *testing.F) {
	f.Add("$1,000.50k - 2 000k")
	f.Add("German (Switzerland)")
	f.Fuzz(func(t *testing.T, answer string) {
		for _, reading := range store.ReadingNames {
			isSet := ConditionMatchesText(store.Condition{Field: "contact.field.x", Op: store.OpSet, ReadAs: reading}, answer, 0)
			isEmpty := ConditionMatchesText(store.Condition{Field: "contact.field.x", Op: store.OpNotSet, ReadAs: reading}, answer, 0)
			if isSet == isEmpty {
				t.Errorf("%q as %s: set is %t, and not_set is %t", answer, reading, isSet, isEmpty)
			}
		}
		met := slices.DeleteFunc([]string{store.OpLessThan, store.OpIs, store.OpMoreThan}, func(op string) bool {
			return !ConditionMatchesText(store.Condition{Field: "contact.field.x", Op: op, Value: "500", ReadAs: store.ReadAsNumber}, answer, 0)
		})
		if len(met) > 1 {
			t.Errorf("%q is %v 500", answer, met)
		}
	})
}

func TestCountryFallsBackToTheAnswer(t *testing.T) {
	for _, c := range []struct {
		region, label, answer string
		wantPlain, wantRead   bool
	}{
		{"", "Country", "Germany", true, true},
		{"", "LAND", "Deutschland", true, true},
		{"", "Land", "Bayern", false, false},
		{"", "Country-of-birth", "Germany", false, false},
		{"FR", "Country", "Germany", false, false},
		{"DE-BY", "Country", "France", true, true},
		{"EMEA", "country", "DE", true, true},
		{"Germany", "", "", true, true},
	} {
		facts := store.ConditionContext{
			State:   newHarness(t).state,
			Contact: store.Contact{Handle: 1},
			Answers: []store.Attribute{{Name: c.label, Value: c.answer}},
		}
		facts.Contact.Region = c.region
		for reading, want := range map[string]bool{"": c.wantPlain, store.ReadAsCountry: c.wantRead} {
			isGerman := store.Condition{Field: "contact.country", Op: store.OpIs, Value: "DE", ReadAs: reading}
			if got := isGerman.IsMet(&facts); got != want {
				t.Errorf("%+v, read as %q: got %t, want %t", c, reading, got, want)
			}
		}
		if region := (store.Condition{Field: "contact.region", Op: store.OpSet}); region.IsMet(&facts) != (c.region != "") {
			t.Errorf("%+v: the answer has changed the region", c)
		}
	}
}

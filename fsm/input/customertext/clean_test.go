package customertext

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

func inputsOf(pairs ...string) (inputs []Input) {
	for pair := range slices.Chunk(pairs, 2) {
		inputs = append(inputs, Input{Label: pair[0], Value: pair[1]})
	}
	return inputs
}

func TestClean(t *testing.T) {
	for _, c := range []struct {
		text, want string
		layout     Layout
		shortened  bool
	}{
		{" a\r\n\r\n\tb\rc ", "a\n\n\tb\nc", MultiLine, false},
		{" a\r\n\r\n\tb\rc ", "a b c", SingleLine, false},
		{"a\x1b[0m\xff\x00", "a [0m", MultiLine, false},
		{"äöüäöüäö", "äöüäöüäö", SingleLine, false},
		{"äöüäöüäöü", "äöüäöüäö", SingleLine, true},
	} {
		if got, shortened := Clean(c.text, c.layout, 8); got != c.want || shortened != c.shortened {
			t.Errorf("%q: got %q, %v", c.text, got, shortened)
		}
	}
}

func TestCleanerKeepsValidValues(t *testing.T) {
	var c Cleaner
	fields := c.Fields("fields", inputsOf("-Plan", " two  spaces ", "gone", ""))
	if !maps.Equal(fields, map[string]string{"-Plan": " two  spaces ", "gone": ""}) ||
		c.FormName("form", "-f-") != "-f-" || c.Warnings != nil {
		t.Errorf("fields %q, warnings %v", fields, c.Warnings)
	}
}

func TestDistinctTextsGetDistinctIDs(t *testing.T) {
	var c Cleaner
	if c.DistinctID("id", "a/b", 64) == c.DistinctID("id", "a b", 64) || c.FormName("form", "お問合せ") == c.FormName("form", "見積") {
		t.Error("two texts share an id")
	}
}

func TestAnswerLimits(t *testing.T) {
	repeated := func(n int, value string) (inputs []Input) {
		for i := range n {
			inputs = append(inputs, Input{Label: fmt.Sprint("q", i), Value: value})
		}
		return inputs
	}
	longest := strings.Repeat("😀", store.MaxAnswerRunes)
	for name, c := range map[string]struct {
		inputs    []Input
		count     int
		last      string
		shortened bool
	}{
		"a list and a blank": {inputsOf("t", "a", "blank", " ", "t", "b"), 1, "a, b", false},
		"the longest answer": {repeated(1, longest), 1, longest, false},
		"a longer answer":    {repeated(1, longest+"x"), 1, longest, true},
		"the most answers":   {repeated(store.MaxAnswers, "x"), store.MaxAnswers, "x", false},
		"more answers":       {repeated(10*store.MaxAnswers, "x"), store.MaxAnswers, "x", true},
		"a long label":       {inputsOf(longest, "x"), 1, "x", true},
		"short after long":   {append(repeated(5, longest), inputsOf("phone", "+15550111")...), 6, "+15550111", true},
	} {
		var clean Cleaner
		answers, shortened := clean.Answers("fields", c.inputs)
		if len(answers) != c.count || answers[c.count-1].Value != c.last || shortened != c.shortened || shortened != (clean.Warnings != nil) {
			t.Errorf("%s: %d answers, shortened %v, warnings %v", name, len(answers), shortened, clean.Warnings)
		}
	}
}

func TestFindPerson(t *testing.T) {
	const kim = "kim@example.com"
	for _, c := range []struct {
		inputs []Input
		want   Person
	}{
		{inputsOf("your-name", "Kim", "contact[email]", " "+kim, "Tel.", "555 0111", "Organisation", "Acme"),
			Person{"Kim", kim, "555 0111", "Acme"}},
		{inputsOf("What's your first name?", "Kim", "LAST_NAME", "Park", "Company size", "50"), Person{Name: "Kim Park"}},
		{inputsOf("Vorname", "Kim", "Name", "Park", "Ihre E-Mail (optional)", kim), Person{Name: "Kim Park", Email: kim}},
		{inputsOf("email", "n/a", "phone", "123456789", "mobile", "1111111", "company", "-", "name", "N/A"), Person{}},
		{inputsOf("email", "none@example.com", "phone", "later", "mobile", "+15550111"), Person{Phone: "+15550111"}},
		{inputsOf("メール", kim), Person{Email: kim}},
		{inputsOf("email", "", "Referred by", kim), Person{}},
		{inputsOf("a", kim, "b", "lou@example.com"), Person{}},
		{[]Input{{"Manager", "lou@example.com", Email}, {"Work email", kim, Email}}, Person{Email: kim}},
	} {
		if got := FindDetails(FieldsOf(c.inputs), nil).Person(); got != c.want {
			t.Errorf("%v: got %+v, want %+v", c.inputs, got, c.want)
		}
	}
}

// FuzzCleanedFormIsValid checks that nothing a customer types makes a form invalid, or too large for a log entry.
func FuzzCleanedFormIsValid(f *testing.F) {
	longEmoji, longASCII := strings.Repeat("😀", 600), strings.Repeat("a", 600)
	for _, seed := range []string{"", "a\r\nb", "\xff\x00", "会社", `{"a":[1,{"b":null}]}`, longEmoji, longASCII} {
		f.Add(seed, seed, uint8(250))
	}
	f.Fuzz(func(t *testing.T, label, value string, count uint8) {
		members, _ := JSONMembers([]byte(value))
		inputs, tags := JSONInputs(members), []string{label, label}
		for i := range count {
			inputs = append(inputs, Input{Label: fmt.Sprint(i, label), Value: value})
			tags = append(tags, fmt.Sprint(i, label))
		}
		var c Cleaner
		form := fsm.SubmitForm{
			Inbox: "i", ID: c.DistinctID("", value+" ", store.MaxLongIDBytes), Form: c.FormName("", label+" "), Region: c.ID("", value),
			Tags: c.Tags("", tags), Fields: c.Fields("", inputs), MintedContact: "c",
		}
		form.From.Name = c.Line("", value, store.MaxNameRunes)
		form.From.Address, _ = c.Address("", value)
		form.Answers, _ = c.Answers("", inputs)
		if err := form.Validate(); err != nil || len(store.Encode(form)) > fsm.MaxEntryBytes*3/4 {
			t.Fatalf("%d bytes: %v", len(store.Encode(form)), err)
		}
		for _, answer := range form.Answers {
			if !utf8.ValidString(answer.Label) || !utf8.ValidString(answer.Value) {
				t.Fatalf("invalid UTF-8: %q", answer)
			}
		}
	})
}

package customertext

import (
	"bytes"
	"cmp"
	"encoding/json"
	"slices"
	"sort"
	"strings"

	"github.com/rondohq/rondo/fsm/store"
)

// An Input is one answer as a form sent it.
type Input struct {
	Label, Value string
	Meaning      Meaning // if the form tool states it; otherwise the label decides
}

// ListSeparator joins the items of an answer that is a list.
const ListSeparator = store.AnswerListSeparator

// Answers returns what a lead keeps of a form's inputs, and whether a limit cost any text. Blank inputs
// are left out, and inputs that share a label become one list.
func (c *Cleaner) Answers(field string, inputs []Input) (answers []store.Answer, shortened bool) {
	lists := map[string][]string{}
	for _, input := range inputs {
		value, _ := Clean(input.Value, MultiLine, len(input.Value))
		if value == "" {
			continue
		}
		label, cut := Clean(input.Label, SingleLine, store.MaxLabelRunes)
		label = cmp.Or(label, "answer")
		if lists[label] == nil {
			answers = append(answers, store.Answer{Label: label})
		}
		lists[label] = append(lists[label], value)
		shortened = shortened || cut
	}
	answers = answersWithinCount(answers, store.MaxSubmissionBytes)
	shortened = shortened || len(answers) < len(lists)
	for i, answer := range answers {
		value, cut := Clean(strings.Join(lists[answer.Label], ListSeparator), MultiLine, store.MaxAnswerRunes)
		answers[i].Value = value
		shortened = shortened || cut
	}
	shortened = shortenLongestAnswers(answers, store.MaxSubmissionBytes) || shortened
	if shortened {
		c.warn(Shortened, field, "the lead keeps at most %d answers, %d characters of each, %d of each label, and %d bytes in all",
			store.MaxAnswers, store.MaxAnswerRunes, store.MaxLabelRunes, store.MaxSubmissionBytes)
	}
	return answers, shortened
}

// ShortenAnswers returns a copy of answers that has at most limit bytes, and whether that cost any text.
func ShortenAnswers(answers []store.Answer, limit int) (kept []store.Answer, shortened bool) {
	kept = slices.Clone(answersWithinCount(answers, limit))
	shortened = shortenLongestAnswers(kept, limit)
	return kept, shortened || len(kept) < len(answers)
}

// answersWithinCount returns the first answers, as long as their labels leave room for the values within limit bytes.
func answersWithinCount(answers []store.Answer, limit int) []store.Answer {
	labelBytes := 0
	for i, answer := range answers {
		labelBytes += len(answer.Label)
		if i == store.MaxAnswers || labelBytes > limit*3/4 {
			return answers[:i]
		}
	}
	return answers
}

// shortenLongestAnswers cuts the longest answers to the length at which all fit, so that a long message
// does not displace the phone number after it. It reports whether it cut any.
func shortenLongestAnswers(answers []store.Answer, limit int) (shortened bool) {
	maxBytes := sort.Search(limit, func(length int) bool {
		size := 0
		for _, answer := range answers {
			size += len(answer.Label) + min(len(answer.Value), length+1)
		}
		return size > limit
	})
	for i, answer := range answers {
		if len(answer.Value) > maxBytes {
			answers[i].Value = strings.ToValidUTF8(answer.Value[:maxBytes], "")
			shortened = true
		}
	}
	return shortened
}

// A Member is one member of a JSON object.
type Member struct {
	Name  string
	Value json.RawMessage
}

// JSONMembers returns the members of a JSON object in their order. ok is false if raw is anything else.
func JSONMembers(raw []byte) (members []Member, ok bool) {
	decoder := json.NewDecoder(bytes.NewReader(raw))
	if start, _ := decoder.Token(); start != json.Delim('{') || !json.Valid(raw) {
		return nil, false
	}
	for decoder.More() {
		var member Member
		name, _ := decoder.Token() // raw is valid
		member.Name, _ = name.(string)
		_ = decoder.Decode(&member.Value)
		members = append(members, member)
	}
	return members, true
}

// JSONInputs returns an input for each member that is not null.
func JSONInputs(members []Member) (inputs []Input) {
	for _, member := range members {
		if string(member.Value) != "null" {
			inputs = append(inputs, Input{Label: member.Name, Value: JSONText(member.Value)})
		}
	}
	return inputs
}

// maxJSONDepth is how deep lists and objects are spelled out. Deeper values stay JSON.
const maxJSONDepth = 3

// JSONText returns a valid JSON value as an answer: a list as "a, b", and an object as "name: value".
func JSONText(raw json.RawMessage) string { return jsonTextWithin(raw, maxJSONDepth) }

func jsonTextWithin(raw json.RawMessage, depth int) string {
	var text string
	if json.Unmarshal(raw, &text) == nil { // also null
		return text
	}
	if depth == 0 || len(raw) == 0 || raw[0] != '[' && raw[0] != '{' {
		return string(raw)
	}
	members, isObject := JSONMembers(raw)
	if !isObject {
		var items []json.RawMessage
		_ = json.Unmarshal(raw, &items)
		for _, item := range items {
			members = append(members, Member{Value: item})
		}
	}
	var parts []string
	for _, member := range members {
		switch value := jsonTextWithin(member.Value, depth-1); {
		case value == "":
		case member.Name == "":
			parts = append(parts, value)
		default:
			parts = append(parts, member.Name+": "+value)
		}
	}
	return strings.Join(parts, ListSeparator)
}

package verify

import (
	"encoding/json"
	"maps"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"

	"golang.org/x/mod/sumdb/note"

	"github.com/rondohq/rondo/httpapi/proof"
	"github.com/rondohq/rondo/scripts/tier"
)

func decodeAny(line string) (event map[string]any) {
	decoder := json.NewDecoder(strings.NewReader(line))
	decoder.UseNumber()
	_ = decoder.Decode(&event) // the line is from a node
	return event
}

func encodeAny(value any) string {
	text, _ := json.Marshal(value) // the value is from decodeAny
	return string(text)
}

// replaceInLine edits the first line that contains marker.
func replaceInLine(lines []string, marker string, oldAndNew ...string) []string {
	i := lineWith(lines, marker)
	lines = slices.Clone(lines)
	lines[i] = strings.NewReplacer(oldAndNew...).Replace(lines[i])
	return lines
}

func lineWith(lines []string, marker string) int {
	return slices.IndexFunc(lines, func(line string) bool { return strings.Contains(line, marker) })
}

// signAgain does what an operator can do who has the signing key.
func signAgain(t *testing.T, n *signingNode, lines []string) (signed []string) {
	private, err := n.keys.Open("history/signing-key", n.c.state.Signing.SealedKey)
	if err != nil {
		t.Fatal(err)
	}
	signer, _ := note.NewSigner(private)
	previous := ""
	for _, line := range lines {
		event := decodeAny(line)
		if data, ok := event["data"].(map[string]any); ok && data["proof"] != nil {
			fields := data["proof"].(map[string]any)
			fields["previous"], previous = previous, event["id"].(string)
			delete(fields, "signature")
			fields["signature"], _ = proof.SignEvent([]byte(encodeAny(event)), signer)
		}
		signed = append(signed, encodeAny(event))
	}
	return signed
}

func TestKnownEditsAreDetected(t *testing.T) {
	n := startNodeToSign(t)
	checkpoint, lines := n.checkpoint(), n.export("0")
	a := newAuditor(t, n.publicKey(), checkpoint)
	a.want("unchanged", lines, SignatureValid, "")
	a.want("unchanged, and signed again", signAgain(t, n, lines), SignatureValid, "")
	const first, second, manual = `"subject":"conversations/c1"`, `"subject":"conversations/c2"`, `"type":"conversation.assigned"`
	at := lineWith(lines, manual)
	swap := func(x, y string) []string { return replaceInLine(replaceInLine(lines, first, x, y), second, y, x) }
	for name, edited := range map[string][]string{
		"swapped assignees":      swap(`"assignee":"ana"`, `"assignee":"cho"`),
		"swapped customers":      swap(erasedAddress, `eve`),
		"a changed actor":        replaceInLine(lines, manual, "system:test", "agent:ben"),
		"a turn as an owner's":   replaceInLine(lines, first, `"kind":"rotation"`, `"kind":"owner"`, `"consumed_turn":true`, `"consumed_turn":false`),
		"a changed outcome":      replaceInLine(lines, "conversation.closed", "conversation.closed", "conversation.service_level_met"),
		"a changed skip reason":  replaceInLine(lines, `"reason":"away"`, `"away"`, `"offline"`),
		"a changed team":         replaceInLine(lines, "team.changed", `"ring":["ana","ben","cho"]`, `"ring":["ana","cho"]`),
		"removed fields":         replaceInLine(lines, first, `"number"`, `"x"`, `"routing"`, `"y"`),
		"a dropped reassignment": slices.Delete(slices.Clone(lines), at, at+1),
		"a reset line":           slices.Insert(slices.Clone(lines), at, `{"type":"reset"}`),
		"a cut end":              lines[:at],
		"a cut last line":        lines[:len(lines)-1],
	} {
		a.want(name, edited, SignatureInvalid, "")
		a.want(name+", signed again", signAgain(t, n, edited), SignatureInvalid, "")
	}
	for name, edited := range map[string][]string{
		"a cut first line":     lines[1:],
		"a cut start":          lines[at:],
		"a pretended erasure":  replaceInLine(lines, first, erasedAddress, "erased-1-1800000000000"),
		"a removed tag":        replaceInLine(lines, "diabetes", `["diabetes"]`, `[]`),
		"a repeated field":     replaceInLine(lines, manual, `"data":{`, `"data":{"actor":"agent:ben",`),
		"a removed signature":  replaceInLine(lines, manual, `"proof"`, `"x"`),
		"a marker with Type":   slices.Insert(slices.Clone(lines), at, strings.Replace(lines[at], `"data"`, `"Type":"stream.comment","Data"`, 1)),
		"a marker with more":   slices.Insert(slices.Clone(lines), at, `{"type":"stream.position","id":"1.0","subject":"conversations/c1"}`),
		"an event as a marker": replaceInLine(lines, manual, manual, `"type":"stream.comment"`),
	} {
		a.want(name, edited, SignatureInvalid, "")
	}
}

// editValue changes, adds or removes one value at a random depth.
func editValue(random *rand.Rand, value any) any {
	replacements := []any{nil, true, false, "", "ana", 0, 1, []any{}, map[string]any{}}
	switch v := value.(type) {
	case map[string]any:
		names := append(slices.Sorted(maps.Keys(v)), "added")
		name := names[random.IntN(len(names))]
		for _, deeper := range []string{"data", "decision", "configuration"} {
			if v[deeper] != nil && random.IntN(3) > 0 {
				name = deeper
			}
		}
		if v[name] = editValue(random, v[name]); random.IntN(8) == 0 {
			delete(v, name)
		}
		return v
	case []any:
		if len(v) > 0 && random.IntN(2) == 0 {
			i := random.IntN(len(v))
			v[i] = editValue(random, v[i])
			return v
		}
		return append(v, "ana")
	case string:
		if text := []byte(v); len(text) > 0 {
			text[random.IntN(len(text))] ^= 1
			return string(text)
		}
	}
	return replacements[random.IntN(len(replacements))]
}

func editExport(random *rand.Rand, lines []string) []string {
	lines = slices.Clone(lines)
	i, j := random.IntN(len(lines)), random.IntN(len(lines))
	switch random.IntN(14) {
	case 0:
		return slices.Delete(lines, i, i+1)
	case 1:
		return slices.Insert(lines, i, lines[j])
	case 2:
		lines[i], lines[j] = lines[j], lines[i]
	case 3:
		return lines[i:]
	case 4:
		return lines[:i]
	case 5, 6:
		text := []byte(lines[i])
		text[random.IntN(len(text))] ^= 1 << random.IntN(7)
		lines[i] = string(text)
	default:
		lines[i] = encodeAny(editValue(random, decodeAny(lines[i])))
	}
	return lines
}

// hasSameContent ignores the case of the digits in an escape such as \u003c, which one flipped bit can change.
func hasSameContent(a, b string) bool {
	escapes := regexp.MustCompile(`\\u[0-9a-fA-F]{4}`)
	return a == b || escapes.ReplaceAllStringFunc(a, strings.ToLower) == escapes.ReplaceAllStringFunc(b, strings.ToLower)
}

func TestNoRandomEditPasses(t *testing.T) {
	tier.Require(t, tier.All)
	n := startNodeToSign(t)
	checkpoint, lines := n.checkpoint(), n.export("0")
	for i, line := range lines { // so that equal content is equal text
		lines[i] = encodeAny(decodeAny(line))
	}
	flags := signatureFlags{keys: []string{writeTempFile(t, "key", n.publicKey())}, checkpoints: []string{writeTempFile(t, "checkpoint", checkpoint)}}
	passes := func(lines []string) bool {
		check, err := flags.newCheck(true)
		if err != nil {
			t.Fatal(err)
		}
		for _, line := range lines {
			e, err := decodeEvent([]byte(line))
			if err != nil {
				return false
			}
			check.add(e)
		}
		return check.buildReport().Status == SignatureValid
	}
	if !passes(lines) {
		t.Fatal("the unchanged export fails")
	}
	random := rand.New(rand.NewPCG(tier.Seed()+57, 0))
	for edits := 0; edits < 1000; {
		edited := editExport(random, lines)
		if slices.EqualFunc(edited, lines, hasSameContent) {
			continue
		}
		if edits++; passes(edited) {
			t.Fatalf("edit %d passes:\n%s", edits, strings.Join(edited, "\n"))
		}
	}
}

package conformance

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/rondohq/rondo/httpapi/client"
)

// A caseState is the state of a running case. It is used by one goroutine at a time.
type caseState struct {
	*clusterClient
	idMapper
	caseConversations
	bodies  map[string]jsonObject // last PUT body by path, for later steps to modify
	created []string              // paths of created resources, oldest first
	inbox   string                // the default inbox for new conversations
	last    writeResponse
	preset  *appliedPreset // nil without a preset
}

func newCaseState(c *clusterClient, prefix string) *caseState {
	return &caseState{clusterClient: c, bodies: map[string]jsonObject{}, idMapper: idMapper{prefix: prefix, ids: map[string]string{}, names: map[string]string{}}}
}

// lastBody returns the last PUT body for path, starting from first if there is none.
func (w *caseState) lastBody(path string, first jsonObject) jsonObject {
	if known, ok := w.bodies[path]; ok {
		return maps.Clone(known)
	}
	return w.preset.initialBody(path, first)
}

// A writeResponse is the response to the last write.
type writeResponse struct {
	body       jsonObject
	status     int
	replayed   bool
	rejection  *client.Problem     // a rejection that the next step must expect
	concurrent []concurrentAttempt // results of a step that sends two concurrent requests
}

// A concurrentAttempt is one of two concurrent requests.
type concurrentAttempt struct {
	agent     string
	body      jsonObject
	rejection *client.Problem
}

// caseConversations are the conversations of a case.
type caseConversations struct {
	ids         []string     // conversation 1 is at 0
	batch       []jsonObject // responses of the last step that opened conversations
	open        int          // messages in the last burst that opened a conversation
	senderCount int          // senders generated so far
}

// rememberConversation records the conversation in a response, unless it is already known.
func (t *caseConversations) rememberConversation(response jsonObject) {
	if id := response.stringAt("conversation.id"); id != "" && !slices.Contains(t.ids, id) {
		t.ids = append(t.ids, id)
	}
}

// setLastBatch stores the responses to messages as the last batch.
func (t *caseConversations) setLastBatch(responses []jsonObject) {
	t.batch, t.open = responses, 0
	for _, response := range responses {
		t.rememberConversation(response)
		if response.valueAt("opened") == true {
			t.open++
		}
	}
}

// conversationNumber returns the number by which the case refers to a conversation id.
func (t *caseConversations) conversationNumber(id string) string {
	if i := slices.Index(t.ids, id); i >= 0 {
		return strconv.Itoa(i + 1)
	}
	return id
}

// conversationID returns the id that "it" or "conversation 2" stands for.
func (t *caseConversations) conversationID(words string) (string, error) {
	at := len(t.ids)
	if word, digits, found := strings.Cut(words, " "); found && word == "conversation" {
		at = parseNumber(digits)
	}
	if at < 1 || at > len(t.ids) {
		return "", fmt.Errorf("there is no %s: %d have been opened", words, len(t.ids))
	}
	return t.ids[at-1], nil
}

// An idMapper maps the names used in a case to cluster ids and back.
type idMapper struct {
	prefix string            // prefix of all ids
	ids    map[string]string // kind and name to id, as "agents/Ann"
	names  map[string]string // kind and id to name, for messages
}

// id returns the id for a name in the case, reduced to valid id characters.
func (w *idMapper) id(kind, name string) string {
	if id, known := w.ids[kind+"/"+name]; known {
		return id
	}
	return w.registerID(kind, name, name)
}

// registerID registers an id for name that is derived from short.
func (w *idMapper) registerID(kind, name, short string) string {
	id := w.prefix + strings.ToLower(strings.Map(func(r rune) rune {
		switch {
		case r >= 'a' && r <= 'z', r >= 'A' && r <= 'Z', r >= '0' && r <= '9':
			return r
		}
		return '-'
	}, short))
	w.ids[kind+"/"+name] = id
	w.names[kind+"/"+id] = name
	return id
}

func (w *idMapper) resourcePath(kind, name string) string {
	return "/v1/" + kind + "/" + w.id(kind, name)
}

// isForeignID reports whether id belongs to a resource that this case did not create.
func (w *idMapper) isForeignID(id string) bool { return id != "" && !strings.HasPrefix(id, w.prefix) }

// agentName returns the name for an agent id, or "nobody" for an empty id.
func (w *idMapper) agentName(id string) string {
	if id == "" {
		return "nobody"
	}
	if name, known := w.names["agents/"+id]; known {
		return name
	}
	return strings.TrimPrefix(id, w.prefix)
}

// replaceIDsWithNames replaces ids with names in a message.
func (w *idMapper) replaceIDsWithNames(text string) string {
	for key, name := range w.names {
		_, id, _ := strings.Cut(key, "/")
		text = strings.ReplaceAll(text, `"`+id+`"`, `"`+name+`"`)
	}
	return text
}

// agentActor returns the actor for an agent of the case.
func (w *idMapper) agentActor(name string) string { return "agent:" + w.id("agents", name) }

// actorName is the inverse of agentActor. It returns "the suite" for the runner.
func (w *idMapper) actorName(principal string) string {
	if id, ok := strings.CutPrefix(principal, "agent:"); ok {
		return w.agentName(id)
	}
	if principal == runnerActor {
		return "the suite"
	}
	return principal
}

// contactAddress returns a contact address that is unique to this run.
func (w *idMapper) contactAddress(name string) string { return "conformance:" + w.id("contacts", name) }

// A jsonObject is a JSON object.
type jsonObject map[string]any

// valueAt returns the value at a dotted path, or nil if there is none.
func (t jsonObject) valueAt(path string) any {
	var v any = map[string]any(t)
	for name := range strings.SplitSeq(path, ".") {
		switch x := v.(type) {
		case map[string]any:
			v = x[name]
		case []any:
			i, err := strconv.Atoi(name)
			if err != nil || i < 0 || i >= len(x) {
				return nil
			}
			v = x[i]
		default:
			return nil
		}
	}
	return v
}

// stringAt returns the value at path as a string, or "" for null.
func (t jsonObject) stringAt(path string) string {
	v := t.valueAt(path)
	if v == nil {
		return ""
	}
	return fmt.Sprint(v)
}

// objectsAt returns the objects of a list.
func (t jsonObject) objectsAt(path string) []jsonObject {
	list, _ := t.valueAt(path).([]any)
	var all []jsonObject
	for _, item := range list {
		if object, ok := item.(map[string]any); ok {
			all = append(all, object)
		}
	}
	return all
}

// stringsAt returns one field of each object of a list.
func stringsAt(list []jsonObject, path string) []string {
	var all []string
	for _, item := range list {
		all = append(all, item.stringAt(path))
	}
	return all
}

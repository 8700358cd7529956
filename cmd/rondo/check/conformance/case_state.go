package conformance

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/rondohq/rondo/httpapi/client"
)

// A world is the state of a running case. It is used by one goroutine at a time.
type world struct {
	*calls
	naming
	talks
	bodies map[string]tree // last PUT body by path, for later steps to modify
	made   []string        // paths of created resources, oldest first
	inbox  string          // the default inbox for new conversations
	last   outcome
	under  *footing // nil without a preset
}

func newWorld(c *calls, prefix string) *world {
	return &world{calls: c, bodies: map[string]tree{}, naming: naming{prefix: prefix, ids: map[string]string{}, names: map[string]string{}}}
}

// body returns the last PUT body for path, starting from first if there is none.
func (w *world) body(path string, first tree) tree {
	if known, ok := w.bodies[path]; ok {
		return maps.Clone(known)
	}
	return w.under.begun(path, first)
}

// An outcome is the response to the last write.
type outcome struct {
	body     tree
	status   int
	replayed bool
	refused  *client.Problem // a rejection that the next step must expect
	race     []attempt       // results of a step that sends two concurrent requests
}

// An attempt is one of two concurrent requests.
type attempt struct {
	who     string
	body    tree
	refused *client.Problem
}

// talks are the conversations of a case.
type talks struct {
	ids     []string // conversation 1 is at 0
	batch   []tree   // responses of the last step that opened conversations
	open    int      // messages in the last burst that opened a conversation
	numbers int      // senders generated so far
}

// remember records the conversation in a response, unless it is already known.
func (t *talks) remember(answer tree) {
	if id := answer.text("conversation.id"); id != "" && !slices.Contains(t.ids, id) {
		t.ids = append(t.ids, id)
	}
}

// received stores the responses to messages as the last batch.
func (t *talks) received(answers []tree) {
	t.batch, t.open = answers, 0
	for _, answer := range answers {
		t.remember(answer)
		if answer.at("opened") == true {
			t.open++
		}
	}
}

// talk returns the number by which the case refers to a conversation id.
func (t *talks) talk(id string) string {
	if i := slices.Index(t.ids, id); i >= 0 {
		return strconv.Itoa(i + 1)
	}
	return id
}

// conversation returns the id that "it" or "conversation 2" stands for.
func (t *talks) conversation(words string) (string, error) {
	at := len(t.ids)
	if word, digits, found := strings.Cut(words, " "); found && word == "conversation" {
		at = number(digits)
	}
	if at < 1 || at > len(t.ids) {
		return "", fmt.Errorf("there is no %s: %d have been opened", words, len(t.ids))
	}
	return t.ids[at-1], nil
}

// A naming maps the names used in a case to cluster ids and back.
type naming struct {
	prefix string            // prefix of all ids
	ids    map[string]string // kind and name to id, as "agents/Ann"
	names  map[string]string // kind and id to name, for messages
}

// id returns the id for a name in the case, reduced to valid id characters.
func (w *naming) id(kind, name string) string {
	if id, known := w.ids[kind+"/"+name]; known {
		return id
	}
	return w.call(kind, name, name)
}

// call registers an id for name that is derived from short.
func (w *naming) call(kind, name, short string) string {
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

func (w *naming) path(kind, name string) string { return "/v1/" + kind + "/" + w.id(kind, name) }

// ofOthers reports whether id belongs to a resource that this case did not create.
func ofOthers(w *naming, id string) bool { return id != "" && !strings.HasPrefix(id, w.prefix) }

// agent returns the name for an agent id, or "nobody" for an empty id.
func (w *naming) agent(id string) string {
	if id == "" {
		return "nobody"
	}
	if name, known := w.names["agents/"+id]; known {
		return name
	}
	return strings.TrimPrefix(id, w.prefix)
}

// plain replaces ids with names in a message.
func (w *naming) plain(text string) string {
	for key, name := range w.names {
		_, id, _ := strings.Cut(key, "/")
		text = strings.ReplaceAll(text, `"`+id+`"`, `"`+name+`"`)
	}
	return text
}

// agentActor returns the actor for an agent of the case.
func (w *naming) agentActor(name string) string { return "agent:" + w.id("agents", name) }

// actor is the inverse of agentActor. It returns "the suite" for the runner.
func (w *naming) actor(principal string) string {
	if id, ok := strings.CutPrefix(principal, "agent:"); ok {
		return w.agent(id)
	}
	if principal == runner {
		return "the suite"
	}
	return principal
}

// address returns a contact address that is unique to this run.
func (w *naming) address(name string) string { return "conformance:" + w.id("contacts", name) }

// A tree is a JSON object.
type tree map[string]any

// at returns the value at a dotted path, or nil if there is none.
func (t tree) at(path string) any {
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

// text returns the value at path as a string, or "" for null.
func (t tree) text(path string) string {
	v := t.at(path)
	if v == nil {
		return ""
	}
	return fmt.Sprint(v)
}

// each returns the objects of a list.
func (t tree) each(path string) []tree {
	list, _ := t.at(path).([]any)
	var all []tree
	for _, item := range list {
		if object, ok := item.(map[string]any); ok {
			all = append(all, object)
		}
	}
	return all
}

// texts returns one field of each object of a list.
func texts(list []tree, path string) []string {
	var all []string
	for _, item := range list {
		all = append(all, item.text(path))
	}
	return all
}

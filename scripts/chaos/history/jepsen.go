package history

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// JepsenDir is the subdirectory of a run that WriteJepsen creates.
const JepsenDir = "jepsen"

// A keyword is a keyword in EDN and a string in JSON.
type keyword string

// An entry is a Jepsen operation: an invocation, a completion, or a step of the nemesis.
type entry struct {
	Index   int     `json:"index"`
	Time    int64   `json:"time"` // nanoseconds
	Type    keyword `json:"type"`
	Process any     `json:"process"` // an int, or the keyword nemesis
	F       keyword `json:"f"`
	Value   any     `json:"value"`
	Node    string  `json:"node,omitempty"`
	Error   string  `json:"error,omitempty"`
}

// A call is a client operation of any workload, before it is split into two entries.
type call struct {
	Span
	f                keyword
	argument, result any
	writes           bool
}

// WriteJepsen writes the history of each workload in Jepsen's format, as EDN and as JSON,
// below dir. scripts/TESTING.md describes the files.
func WriteJepsen(dir string, run *Run) error {
	calls := map[string][]call{"assignment": nil, "register": nil, "append": nil}
	for _, op := range run.Ops {
		if op.Tries.Again == 0 { // a resent request is not a new operation
			calls["assignment"] = append(calls["assignment"], op.call())
		}
	}
	for _, op := range run.KeyOps {
		name := "register"
		if op.OnList() {
			name = "append"
		}
		calls[name] = append(calls[name], op.call())
	}
	dir = filepath.Join(dir, JepsenDir)
	errs := []error{os.MkdirAll(dir, 0o755)}
	for name, list := range calls {
		errs = append(errs, writeEntries(filepath.Join(dir, name), entries(list, run.Faults)))
	}
	if err := errors.Join(errs...); err != nil {
		return fmt.Errorf("write the Jepsen histories: %w", err)
	}
	return nil
}

func (o *Op) call() call {
	return call{Span{o.Client, o.BeginUs, o.EndUs, o.Outcome, o.Answer.Node, o.Answer.Code}, keyword(o.Kind),
		map[string]any{"request": o.Subject}, map[string]any{"request": o.Subject, "response": o.Answer}, o.Writes()}
}

// call shapes register operations for Knossos' cas-register under jepsen.independent, and
// list operations for Elle's list-append.
func (o *KeyOp) call() call {
	c := call{Span: o.Span, writes: o.Writes()}
	switch o.Kind {
	case RegisterRead:
		c.f, c.argument = "read", []any{o.Key, nil}
		if len(o.Read) > 0 {
			c.result = []any{o.Key, o.Read[0]}
		}
	case RegisterWrite:
		c.f, c.argument = "write", []any{o.Key, o.Value}
	case RegisterCAS:
		c.f, c.argument = "cas", []any{o.Key, []int{o.Expect, o.Value}}
	case ListRead:
		c.f, c.argument, c.result = "txn", []any{[]any{keyword("r"), o.Key, nil}}, []any{[]any{keyword("r"), o.Key, o.Read}}
	case ListAppend:
		c.f, c.argument = "txn", []any{[]any{keyword("append"), o.Key, o.Value}}
	}
	if c.result == nil {
		c.result = c.argument
	}
	return c
}

// entries returns the history of calls and faults in time order. Invariant: a process has
// at most one operation in flight, and is never used again after an :info, because that
// operation may take effect at any later time.
func entries(calls []call, faults []Fault) []entry {
	slices.SortStableFunc(calls, func(a, b call) int { return cmp.Compare(a.BeginUs, b.BeginUs) })
	clients := 0
	for _, c := range calls {
		clients = max(clients, c.Client+1)
	}
	var list []entry
	retired := map[int]int{} // by client
	for _, c := range calls {
		invoke := entry{Time: c.BeginUs * 1000, Type: "invoke", Process: c.Client + clients*retired[c.Client], F: c.f, Value: c.argument}
		done := invoke
		done.Time, done.Type, done.Node, done.Error = c.EndUs*1000, "fail", c.Node, c.Code
		switch {
		case c.Outcome == OK:
			done.Type, done.Value = "ok", c.result
		case c.Outcome == Unknown && c.writes:
			done.Type = "info"
			retired[c.Client]++
		}
		list = append(list, invoke, done)
	}
	for _, f := range faults {
		start := entry{Time: f.BeginUs * 1000, Type: "info", Process: keyword("nemesis"), F: keyword("start-" + f.Kind),
			Value: map[string]any{"what": f.What, "nodes": f.Nodes}}
		stop := start
		stop.Time, stop.F = f.EndUs*1000, keyword("stop-"+f.Kind)
		// Jepsen logs each step of a nemesis twice, as its invocation and its completion.
		list = append(list, start, start, stop, stop)
	}
	// The sort is stable so that a client's entries keep their order within a microsecond.
	slices.SortStableFunc(list, func(a, b entry) int { return cmp.Compare(a.Time, b.Time) })
	for i := range list {
		list[i].Index = i
	}
	return list
}

// writeEntries writes base.edn, with one map per line, and base.json, with one array.
func writeEntries(base string, list []entry) error {
	var text bytes.Buffer
	lines := make([]string, len(list))
	for i, e := range list {
		line, err := json.Marshal(e)
		if err != nil {
			return err
		}
		lines[i] = string(line)
		fmt.Fprintf(&text, "{:index %d, :time %d, :type :%s, :process %s, :f :%s, :value %s", e.Index, e.Time, e.Type, edn(e.Process), e.F, edn(e.Value))
		if e.Node != "" {
			text.WriteString(", :node " + edn(e.Node))
		}
		if e.Error != "" {
			text.WriteString(", :error " + edn(e.Error))
		}
		text.WriteString("}\n")
	}
	return errors.Join(os.WriteFile(base+".edn", text.Bytes(), 0o644),
		os.WriteFile(base+".json", []byte("[\n"+strings.Join(lines, ",\n")+"\n]\n"), 0o644))
}

// edn encodes v, which json.Marshal must accept, as EDN. Map keys and field names become
// keywords.
func edn(v any) string {
	var parts []string
	switch v := v.(type) {
	case nil:
		return "nil"
	case keyword:
		return ":" + string(v)
	case []any:
		for _, item := range v {
			parts = append(parts, edn(item))
		}
		return "[" + strings.Join(parts, " ") + "]"
	case map[string]any:
		for _, key := range slices.Sorted(maps.Keys(v)) {
			parts = append(parts, ":"+key+" "+edn(v[key]))
		}
		return "{" + strings.Join(parts, ", ") + "}"
	}
	data, _ := json.Marshal(v) // writeEntries has already marshalled it
	switch v.(type) {
	case int, string, bool, json.Number:
		return string(data) // the same syntax in EDN
	}
	var generic any
	in := json.NewDecoder(bytes.NewReader(data))
	in.UseNumber()
	_ = in.Decode(&generic) // data is valid JSON
	return edn(generic)
}

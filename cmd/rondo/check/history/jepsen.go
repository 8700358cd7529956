package history

import (
	"bufio"
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
)

// JepsenDir is the subdirectory of a run that WriteJepsen creates.
const JepsenDir = "jepsen"

// An ednKeyword is a keyword in EDN and a string in JSON.
type ednKeyword string

// A jepsenEntry is a Jepsen operation: an invocation, a completion, or a step of the nemesis.
type jepsenEntry struct {
	Index   int        `json:"index"`
	Time    int64      `json:"time"` // nanoseconds
	Type    ednKeyword `json:"type"`
	Process any        `json:"process"` // an int, or the keyword nemesis
	F       ednKeyword `json:"f"`
	Value   any        `json:"value"`
	Node    string     `json:"node,omitempty"`
	Error   string     `json:"error,omitempty"`
}

// A jepsenOp is a client operation of any workload, before it is split into two entries.
type jepsenOp struct {
	Span
	f                ednKeyword
	argument, result any
	writes           bool
}

// WriteJepsen writes the history of each workload in Jepsen's format, as EDN and as JSON,
// below dir. The manual's page on drills describes the files.
func WriteJepsen(dir string, run *Run) error {
	ops := map[string][]jepsenOp{"assignment": nil}
	for _, op := range run.Ops {
		if op.Attempts.ResendOf == 0 { // a resent request is not a new operation
			ops["assignment"] = append(ops["assignment"], op.toJepsenOp())
		}
	}
	for _, op := range run.KeyOps {
		if name := op.Workload(); name != PatchWorkload { // no public checker has its model
			ops[name] = append(ops[name], op.toJepsenOp())
		}
	}
	dir = filepath.Join(dir, JepsenDir)
	errs := []error{os.MkdirAll(dir, 0o755), writeSingleRegisters(filepath.Join(dir, RegisterWorkload), run.KeyOps)}
	for name, list := range ops {
		errs = append(errs, writeEntries(filepath.Join(dir, name), jepsenEntries(list, run.Faults)))
	}
	if err := errors.Join(errs...); err != nil {
		return fmt.Errorf("write the Jepsen histories: %w", err)
	}
	return nil
}

// writeSingleRegisters writes one history for each register, without keys or faults. Knossos' model is a single register.
func writeSingleRegisters(dir string, ops []KeyOp) error {
	registers := map[int][]jepsenOp{}
	for _, op := range ops {
		if op.Workload() != RegisterWorkload {
			continue
		}
		single := op.toJepsenOp()
		single.argument = withoutKey(single.argument)
		single.result = withoutKey(single.result)
		registers[op.Key] = append(registers[op.Key], single)
	}
	var errs []error
	for key, list := range registers {
		errs = append(errs, os.MkdirAll(dir, 0o755), writeEntries(filepath.Join(dir, strconv.Itoa(key)), jepsenEntries(list, nil)))
	}
	return errors.Join(errs...)
}

func withoutKey(keyAndValue any) any { return keyAndValue.([]any)[1] }

func (o *Op) toJepsenOp() jepsenOp {
	return jepsenOp{Span{o.Client, o.BeginUs, o.EndUs, o.Outcome, o.Response.Node, o.Response.Code}, ednKeyword(o.Kind),
		map[string]any{"request": o.Subject}, map[string]any{"request": o.Subject, "response": o.Response}, o.IsWrite()}
}

// toJepsenOp shapes register operations for Knossos' cas-register under jepsen.independent, and
// list operations for Elle's list-append.
func (o *KeyOp) toJepsenOp() jepsenOp {
	c := jepsenOp{Span: o.Span, writes: o.IsWrite()}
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
		c.f, c.argument, c.result = "txn", []any{[]any{ednKeyword("r"), o.Key, nil}}, []any{[]any{ednKeyword("r"), o.Key, o.Read}}
	case ListAppend:
		c.f, c.argument = "txn", []any{[]any{ednKeyword("append"), o.Key, o.Value}}
	}
	if c.result == nil {
		c.result = c.argument
	}
	return c
}

// jepsenEntries returns the history of calls and faults in time order. Invariant: a process has
// at most one operation in flight, and is never used again after an :info, because that
// operation may take effect at any later time.
func jepsenEntries(ops []jepsenOp, faults []Fault) []jepsenEntry {
	slices.SortStableFunc(ops, func(a, b jepsenOp) int { return cmp.Compare(a.BeginUs, b.BeginUs) })
	clients := 0
	for _, c := range ops {
		clients = max(clients, c.Client+1)
	}
	list := make([]jepsenEntry, 0, 2*len(ops)+4*len(faults))
	retired := map[int]int{} // by client
	for _, c := range ops {
		invoke := jepsenEntry{Time: c.BeginUs * 1000, Type: "invoke", Process: c.Client + clients*retired[c.Client], F: c.f, Value: c.argument}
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
		start := jepsenEntry{Time: f.BeginUs * 1000, Type: "info", Process: ednKeyword("nemesis"), F: ednKeyword("start-" + f.Kind),
			Value: map[string]any{"what": f.Description, "nodes": f.Nodes}}
		stop := start
		stop.Time, stop.F = f.EndUs*1000, ednKeyword("stop-"+f.Kind)
		// Jepsen logs each step of a nemesis twice, as its invocation and its completion.
		list = append(list, start, start, stop, stop)
	}
	// The sort is stable so that a client's entries keep their order within a microsecond.
	slices.SortStableFunc(list, func(a, b jepsenEntry) int { return cmp.Compare(a.Time, b.Time) })
	for i := range list {
		list[i].Index = i
	}
	return list
}

// writeEntries writes base.edn, with one map per line, and base.json, with one array.
func writeEntries(base string, list []jepsenEntry) error {
	ednFile, err := os.Create(base + ".edn")
	if err != nil {
		return err
	}
	jsonFile, err := os.Create(base + ".json")
	if err != nil {
		return errors.Join(err, ednFile.Close())
	}
	err = encodeEntries(bufio.NewWriter(ednFile), bufio.NewWriter(jsonFile), list)
	return errors.Join(err, ednFile.Close(), jsonFile.Close())
}

// encodeEntries leaves write errors to Flush, which returns the first one.
func encodeEntries(text, array *bufio.Writer, list []jepsenEntry) error {
	fmt.Fprint(array, "[\n")
	for i, e := range list {
		line, err := json.Marshal(e)
		if err != nil {
			return err
		}
		if i > 0 {
			fmt.Fprint(array, ",\n")
		}
		fmt.Fprintf(array, "%s", line)
		fmt.Fprintf(text, "{:index %d, :time %d, :type :%s, :process %s, :f :%s, :value %s",
			e.Index, e.Time, e.Type, encodeEDN(e.Process), e.F, encodeEDN(e.Value))
		if e.Node != "" {
			fmt.Fprint(text, ", :node "+encodeEDN(e.Node))
		}
		if e.Error != "" {
			fmt.Fprint(text, ", :error "+encodeEDN(e.Error))
		}
		fmt.Fprint(text, "}\n")
	}
	fmt.Fprint(array, "\n]\n")
	return errors.Join(text.Flush(), array.Flush())
}

// encodeEDN encodes v, which json.Marshal must accept, as EDN. Map keys and field names become
// keywords.
func encodeEDN(v any) string {
	var parts []string
	switch v := v.(type) {
	case nil:
		return "nil"
	case ednKeyword:
		return ":" + string(v)
	case []any:
		for _, item := range v {
			parts = append(parts, encodeEDN(item))
		}
		return "[" + strings.Join(parts, " ") + "]"
	case map[string]any:
		for _, key := range slices.Sorted(maps.Keys(v)) {
			parts = append(parts, ":"+key+" "+encodeEDN(v[key]))
		}
		return "{" + strings.Join(parts, ", ") + "}"
	}
	data, _ := json.Marshal(v) // encodeEntries has already marshalled it
	switch v.(type) {
	case int, string, bool, json.Number:
		return string(data) // the same syntax in EDN
	}
	var generic any
	in := json.NewDecoder(bytes.NewReader(data))
	in.UseNumber()
	_ = in.Decode(&generic) // data is valid JSON
	return encodeEDN(generic)
}

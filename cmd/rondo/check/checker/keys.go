package checker

import (
	"fmt"
	"maps"
	"math"
	"slices"

	"github.com/anishathalye/porcupine"
	"github.com/dustin/go-humanize/english"

	"github.com/rondohq/rondo/cmd/rondo/check/history"
)

// checkKeyWorkloads returns a check for each workload on contacts that the run has.
func checkKeyWorkloads(run *history.Run) (checks []*Check) {
	if run.Config.HasWorkload(history.PatchWorkload) {
		checks = append(checks, checkEachKey(run, history.PatchWorkload, checkPatches))
	}
	if run.Config.HasWorkload(history.RegisterWorkload) {
		checks = append(checks, checkEachKey(run, history.RegisterWorkload, checkRegister))
	}
	if run.Config.HasWorkload(history.AppendWorkload) {
		checks = append(checks, checkEachKey(run, history.AppendWorkload, checkList))
	}
	if run.Config.ChainedSaves {
		checks = append(checks, checkETags(run))
	}
	return checks
}

// checkEachKey runs checkKey on the history of each key of a workload.
func checkEachKey(run *history.Run, name string, checkKey func(*Check, int, []history.KeyOp)) *Check {
	check := &Check{Name: name}
	keys, outcomes := map[int][]history.KeyOp{}, map[string]int{}
	for _, op := range run.KeyOps {
		if op.Workload() == name {
			keys[op.Key] = append(keys[op.Key], op)
			outcomes[op.Outcome]++
		}
	}
	for _, key := range slices.Sorted(maps.Keys(keys)) {
		checkKey(check, key, keys[key])
	}
	check.Examined = fmt.Sprintf("%s; %d ok, %d fail, %d info", english.Plural(len(keys), "key", ""),
		outcomes[history.OK], outcomes[history.Rejected]+outcomes[history.Unsent], outcomes[history.Unknown])
	return check
}

// registerModel is a compare-and-set register. The state 0 means that it does not exist.
var registerModel = porcupine.Model{
	Init: func() any { return 0 },
	Step: func(state, input, _ any) (bool, any) {
		op, value := input.(history.KeyOp), state.(int)
		switch {
		case op.Kind == history.RegisterRead && value == 0:
			return len(op.Read) == 0, value
		case op.Kind == history.RegisterRead:
			return slices.Equal(op.Read, []int{value}), value
		case op.Kind == history.RegisterCAS && op.Expect != value:
			return op.Outcome == history.Unknown, value
		default:
			return true, op.Value
		}
	},
}

// checkRegister checks that the history of one register is linearizable. Failed operations
// are left out. An indeterminate write never returns, so it can be linearized at any later
// point, including after every read, which is the same as not taking effect.
func checkRegister(check *Check, key int, ops []history.KeyOp) {
	var calls []porcupine.Operation
	for _, op := range ops {
		switch {
		case op.Outcome == history.OK:
			calls = append(calls, porcupine.Operation{Input: op, Call: op.BeginUs, Return: op.EndUs})
		case op.Outcome == history.Unknown && op.IsWrite():
			calls = append(calls, porcupine.Operation{Input: op, Call: op.BeginUs, Return: math.MaxInt64})
		}
	}
	if !porcupine.CheckOperations(registerModel, calls) {
		check.addViolation("the history of register %d is not linearizable", key)
	}
}

// checkList checks that the history of one append-only list is linearizable. Appended values
// are unique, so the longest read gives their order and no search is needed.
func checkList(check *Check, key int, ops []history.KeyOp) {
	appends := map[int]history.KeyOp{}
	var reads []history.KeyOp
	var order []int
	for _, op := range ops {
		switch {
		case op.IsWrite():
			appends[op.Value] = op
		case op.Outcome == history.OK:
			reads = append(reads, op)
			if len(op.Read) > len(order) {
				order = op.Read
			}
		}
	}
	for at, value := range order {
		op, known := appends[value]
		switch {
		case !known:
			check.addViolation("list %d contains %d, which no client appended", key, value)
		case op.Outcome != history.OK && op.Outcome != history.Unknown:
			check.addViolation("list %d contains %d, although its append failed (%s)", key, value, op.Code)
		case slices.Index(order, value) < at:
			check.addViolation("list %d contains a duplicate of %d: %v", key, value, order)
		case op.Outcome == history.OK && slices.ContainsFunc(order[:at], func(v int) bool { return op.EndUs < appends[v].BeginUs }):
			check.addViolation("list %d violates real-time order: %d follows a value appended after it was acknowledged: %v", key, value, order)
		}
	}
	for _, read := range reads {
		if violation := listReadViolation(read, order, ops); violation != "" {
			check.addViolation("list %d: the read on %s at %.3f s returned %v: %s", key, read.Node, float64(read.BeginUs)/1e6, read.Read, violation)
		}
	}
}

// listReadViolation describes how a read contradicts the longest read, order, or another of ops.
// It returns "" if the read is consistent with them.
func listReadViolation(read history.KeyOp, order []int, ops []history.KeyOp) string {
	if !slices.Equal(read.Read, order[:len(read.Read)]) {
		return fmt.Sprintf("not a prefix of %v, which another read returned", order)
	}
	for _, op := range ops {
		before := op.Outcome == history.OK && op.EndUs < read.BeginUs
		visible := op.IsWrite() && slices.Contains(read.Read, op.Value)
		switch {
		case before && op.IsWrite() && !visible:
			return fmt.Sprintf("the acknowledged append of %d is missing", op.Value)
		case before && len(op.Read) > len(read.Read):
			return fmt.Sprintf("an earlier read already returned %v", op.Read)
		case visible && read.EndUs < op.BeginUs:
			return fmt.Sprintf("the append of %d was not yet invoked", op.Value)
		}
	}
	return ""
}

// tooFewKeyOps reports each kind of operation on a key that succeeded too rarely.
func tooFewKeyOps(run *history.Run, minimum int) (list []string) {
	done, chained := map[string]int{}, 0
	for _, op := range run.KeyOps {
		if op.Outcome == history.OK {
			done[op.Kind]++
		}
		if op.Chained {
			chained++
		}
	}
	if run.Config.ChainedSaves && !run.Config.IsDrill() && chained < minimum {
		list = append(list, fmt.Sprintf("%d saves were chained, need %d", chained, minimum))
	}
	for _, kind := range history.KeyKinds {
		op := history.KeyOp{Kind: kind}
		if run.Config.HasWorkload(op.Workload()) && done[kind] < minimum {
			list = append(list, fmt.Sprintf("%d operations of kind %s succeeded, need %d", done[kind], kind, minimum))
		}
	}
	return list
}

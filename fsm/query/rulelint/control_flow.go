package rulelint

import (
	"slices"
	"strconv"

	"github.com/rondohq/rondo/fsm/store"
)

// A stepNode is a step in the rule's control-flow graph.
type stepNode struct {
	step    store.Step
	pointer string
	within  *stepNode   // the enclosing step; nil at the top level
	before  *stepNode   // the previous step in the same list
	out     []*stepNode // successors; a nil entry is the end of the rule
	reached bool
}

// alwaysWaits reports whether the step always waits.
func (n *stepNode) alwaysWaits() bool { return n.step.Wait != nil || n.step.Webhook != nil }

type flowGraph struct {
	all    []*stepNode // in source order
	labels map[string]*stepNode
}

func buildFlowGraph(steps []store.Step) (g flowGraph, first *stepNode) {
	g.labels = map[string]*stepNode{}
	first = g.addSteps(steps, "/steps", nil, nil)
	for _, n := range g.all {
		if n.step.Jump != nil {
			n.out = []*stepNode{g.labels[n.step.Jump.To]}
		}
	}
	return g, first
}

// addSteps adds steps, which are followed by after. It returns the first step, or after if steps is
// empty.
func (g *flowGraph) addSteps(steps []store.Step, pointer string, within, after *stepNode) *stepNode {
	nodes := make([]*stepNode, len(steps)+1)
	nodes[len(steps)] = after
	for i, s := range steps {
		nodes[i] = &stepNode{step: s, pointer: pointer + "/" + strconv.Itoa(i), within: within}
		if i > 0 {
			nodes[i].before = nodes[i-1]
		}
	}
	for i, n := range nodes[:len(steps)] {
		g.all = append(g.all, n)
		if n.step.Label != "" {
			g.labels[n.step.Label] = n
		}
		for _, below := range nestedLists(n.step) {
			if n.step.Branch != nil || len(below.steps) > 0 {
				n.out = append(n.out, g.addSteps(below.steps, n.pointer+below.pointer, n, nodes[i+1]))
			}
		}
		if n.step.Branch == nil {
			n.out = append(n.out, nodes[i+1])
		}
	}
	return nodes[0]
}

// reachableSteps returns the steps reachable from the given ones without passing a step for which stop is
// true. A step in a loop reaches itself.
func reachableSteps(from []*stepNode, stop func(*stepNode) bool) map[*stepNode]bool {
	seen := map[*stepNode]bool{}
	for queue := slices.Clone(from); len(queue) > 0; queue = queue[1:] {
		n := queue[0]
		if n == nil || seen[n] {
			continue
		}
		seen[n] = true
		if !stop(n) {
			queue = append(queue, n.out...)
		}
	}
	return seen
}

// checkControlFlow finds loops without a wait, and unreachable steps.
func checkControlFlow(j *linter) {
	g, first := buildFlowGraph(j.body.Steps)
	for n := range reachableSteps([]*stepNode{first}, func(*stepNode) bool { return false }) {
		n.reached = true
	}
	for _, n := range g.all {
		switch {
		case n.reached && n.step.Jump != nil:
			j.checkJumpLoop(g, n)
		case !n.reached && (n.within == nil || n.within.reached) && (n.before == nil || n.before.reached):
			j.addWarning(StepNeverReached, n.pointer, "this step is unreachable because an earlier step jumps elsewhere: label it and jump to it, or remove it")
		}
	}
}

// checkJumpLoop checks whether a jump can reach itself without a wait.
func (j *linter) checkJumpLoop(g flowGraph, jump *stepNode) {
	ahead := reachableSteps(jump.out, (*stepNode).alwaysWaits)
	if !ahead[jump] {
		return
	}
	for _, n := range g.all[:slices.Index(g.all, jump)] {
		if n.step.Jump != nil && ahead[n] && reachableSteps(n.out, (*stepNode).alwaysWaits)[jump] {
			return // already reported for the loop's first jump
		}
	}
	label := jump.step.Jump.To
	for _, n := range g.all {
		if n != jump && mayLeaveLoop(n, ahead, jump) {
			j.addWarning(LoopWithoutWait, jump.pointer+"/jump/to", "the jump to %q may loop without waiting, and is stopped after 100 steps: add a wait to the loop", label)
			return
		}
	}
	j.addError(LoopWithoutWait, jump.pointer+"/jump/to", "the jump to %q loops endlessly without waiting: add a wait, or a branch that leaves the loop", label)
}

// mayLeaveLoop reports whether execution can leave the loop of jump at step n.
func mayLeaveLoop(n *stepNode, ahead map[*stepNode]bool, jump *stepNode) bool {
	onCircle := func(n *stepNode) bool {
		return n != nil && !n.alwaysWaits() && reachableSteps([]*stepNode{n}, (*stepNode).alwaysWaits)[jump]
	}
	if !ahead[n] || !onCircle(n) {
		return false
	}
	if n.step.Assign != nil && n.step.Assign.WithinSeconds > 0 {
		return true // the step may wait
	}
	return slices.ContainsFunc(n.out, func(next *stepNode) bool { return !onCircle(next) })
}

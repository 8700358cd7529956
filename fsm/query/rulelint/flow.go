package rulelint

import (
	"slices"
	"strconv"

	"github.com/rondohq/rondo/fsm/store"
)

// A node is a step in the rule's control-flow graph.
type node struct {
	step    store.Step
	pointer string
	within  *node   // the enclosing step; nil at the top level
	before  *node   // the previous step in the same list
	out     []*node // successors; a nil entry is the end of the rule
	reached bool
}

// pauses reports whether the step always waits.
func (n *node) pauses() bool { return n.step.Wait != nil || n.step.Webhook != nil }

type graph struct {
	all    []*node // in source order
	labels map[string]*node
}

func graphOf(steps []store.Step) (g graph, first *node) {
	g.labels = map[string]*node{}
	first = g.list(steps, "/steps", nil, nil)
	for _, n := range g.all {
		if n.step.Jump != nil {
			n.out = []*node{g.labels[n.step.Jump.To]}
		}
	}
	return g, first
}

// list adds steps, which are followed by after. It returns the first step, or after if steps is
// empty.
func (g *graph) list(steps []store.Step, pointer string, within, after *node) *node {
	nodes := make([]*node, len(steps)+1)
	nodes[len(steps)] = after
	for i, s := range steps {
		nodes[i] = &node{step: s, pointer: pointer + "/" + strconv.Itoa(i), within: within}
		if i > 0 {
			nodes[i].before = nodes[i-1]
		}
	}
	for i, n := range nodes[:len(steps)] {
		g.all = append(g.all, n)
		if n.step.Label != "" {
			g.labels[n.step.Label] = n
		}
		for _, below := range lists(n.step) {
			if n.step.Branch != nil || len(below.steps) > 0 {
				n.out = append(n.out, g.list(below.steps, n.pointer+below.pointer, n, nodes[i+1]))
			}
		}
		if n.step.Branch == nil {
			n.out = append(n.out, nodes[i+1])
		}
	}
	return nodes[0]
}

// reach returns the steps reachable from the given ones without passing a step for which stop is
// true. A step in a loop reaches itself.
func reach(from []*node, stop func(*node) bool) map[*node]bool {
	seen := map[*node]bool{}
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

// flow finds loops without a wait, and unreachable steps.
func flow(j *judge) {
	g, first := graphOf(j.body.Steps)
	for n := range reach([]*node{first}, func(*node) bool { return false }) {
		n.reached = true
	}
	for _, n := range g.all {
		switch {
		case n.reached && n.step.Jump != nil:
			round(j, g, n)
		case !n.reached && (n.within == nil || n.within.reached) && (n.before == nil || n.before.reached):
			j.warn(StepNeverReached, n.pointer, "this step is unreachable because an earlier step jumps elsewhere: label it and jump to it, or remove it")
		}
	}
}

// round checks whether a jump can reach itself without a wait.
func round(j *judge, g graph, jump *node) {
	ahead := reach(jump.out, (*node).pauses)
	if !ahead[jump] {
		return
	}
	for _, n := range g.all[:slices.Index(g.all, jump)] {
		if n.step.Jump != nil && ahead[n] && reach(n.out, (*node).pauses)[jump] {
			return // already reported for the loop's first jump
		}
	}
	label := jump.step.Jump.To
	for _, n := range g.all {
		if n != jump && mayLeave(n, ahead, jump) {
			j.warn(LoopWithoutWait, jump.pointer+"/jump/to", "the jump to %q may loop without waiting, and is stopped after 100 steps: add a wait to the loop", label)
			return
		}
	}
	j.err(LoopWithoutWait, jump.pointer+"/jump/to", "the jump to %q loops endlessly without waiting: add a wait, or a branch that leaves the loop", label)
}

// mayLeave reports whether execution can leave the loop of jump at step n.
func mayLeave(n *node, ahead map[*node]bool, jump *node) bool {
	onCircle := func(n *node) bool { return n != nil && !n.pauses() && reach([]*node{n}, (*node).pauses)[jump] }
	if !ahead[n] || !onCircle(n) {
		return false
	}
	if n.step.Assign != nil && n.step.Assign.WithinSeconds > 0 {
		return true // the step may wait
	}
	return slices.ContainsFunc(n.out, func(next *node) bool { return !onCircle(next) })
}

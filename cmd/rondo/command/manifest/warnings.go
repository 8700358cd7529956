package manifest

import (
	"slices"
	"strings"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
)

// A warned is a warning and the resources that it applies to.
type warned struct {
	code, detail string
	things       []string
}

// warnings holds the distinct warnings from a plan's responses.
type warnings []warned

func (w *warnings) add(step Step, answer cli.Doc) {
	list, _ := answer["warnings"].([]any)
	for _, item := range list {
		doc, _ := item.(cli.Doc)
		code, detail, thing := cli.Text(doc["code"]), cli.Text(doc["detail"]), step.thing.label()
		at := slices.IndexFunc(*w, func(other warned) bool { return other.code == code && other.detail == detail })
		if at < 0 {
			*w = append(*w, warned{code, detail, []string{thing}})
		} else if !slices.Contains((*w)[at].things, thing) {
			(*w)[at].things = append((*w)[at].things, thing)
		}
	}
}

func (w warnings) tell(out *cli.Printer) {
	for _, one := range w {
		out.Warning(strings.Join(one.things, ", ")+": "+one.detail, one.code)
	}
}

package fsm

import (
	"cmp"
	"iter"
	"slices"
	"strings"

	"github.com/rondohq/rondo/fsm/sentence"
)

// keptBy returns r in the form stored in an idempotency key row. Feature level 1 stores the
// text, as the first release does; later levels store message numbers.
func (r *Rejection) keptBy(semantics uint32) *Rejection {
	if r == nil || semantics < 2 {
		return r.told()
	}
	kept := r.wordless()
	kept.Said = r.Said
	return kept
}

// wordedFor returns r in the wording of a feature level. Level 1 stores the text, so it must be
// the first release's.
func (r *Rejection) wordedFor(semantics uint32) *Rejection {
	if r == nil || semantics >= 2 || len(r.Said) == 0 {
		return r
	}
	return r.rendered(sentence.Kept.FirstWords)
}

// told returns r in the form sent to clients, rendering the text if only message numbers were
// stored.
func (r *Rejection) told() *Rejection {
	if r == nil {
		return nil
	}
	told := *r
	if told.Detail == "" {
		told = *r.rendered(sentence.Kept.Words)
	}
	told.Said = nil
	return &told
}

// rendered returns a copy of r with its messages in the given wording. A message that the wording
// lacks keeps its text. If it has none, only a newer release knows it, and its error code is used.
func (r *Rejection) rendered(wording func(sentence.Kept) (string, bool)) *Rejection {
	words := func(i int, text, code string) string {
		if i < len(r.Said) {
			if worded, ok := wording(r.Said[i]); ok {
				return worded
			}
		}
		return cmp.Or(text, strings.ReplaceAll(code, "_", " ")+"; a node running a newer version can give details")
	}
	out := *r
	out.Fields = slices.Clone(r.Fields)
	for i, field := range r.Fields {
		out.Fields[i].Detail = words(i+1, field.Detail, field.Code)
	}
	if len(r.Fields) > 0 && len(r.Said) > 0 && r.Said[0].Number == 0 {
		out.Detail = joined(out.Fields)
	} else {
		out.Detail = words(0, r.Detail, string(r.Reason))
	}
	return &out
}

// wordless returns a copy of r without the messages, whose wording can differ between releases.
func (r *Rejection) wordless() *Rejection {
	plain := *r
	plain.Detail, plain.Said, plain.Fields = "", nil, slices.Clone(r.Fields)
	for i := range plain.Fields {
		plain.Fields[i].Detail = ""
	}
	return &plain
}

// wordlessKeys strips the messages from idempotency key rows, as yielded by Keys.written, so
// that nodes can compare them.
func wordlessKeys(rows iter.Seq[any]) iter.Seq[any] {
	return func(yield func(any) bool) {
		for row := range rows {
			if key := row.(*KeyRow); key.Rejection != nil {
				plain := *key
				plain.Rejection = key.Rejection.wordless()
				row = &plain
			}
			if !yield(row) {
				return
			}
		}
	}
}

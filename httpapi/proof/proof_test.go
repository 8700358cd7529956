package proof

import (
	"fmt"
	"testing"

	"golang.org/x/mod/sumdb/tlog"
)

func TestCanonicalForm(t *testing.T) {
	for text, want := range map[string]string{
		` { "b" : [ 1 , -2, null, {} , [] ] , "a" : true } `: `{"a":true,"b":[1,-2,null,{},[]]}`,
		`"\u003c\u00e9\/\u2028\u001F\u000a\"\\"`:             "\"<é/\u2028\\u001f\\n\\\"\\\\\"",
		`{"\ufb33":1,"\ud83d\ude00":2,"1":3}`:                "{\"1\":3,\"😀\":2,\"\ufb33\":1}",
		`7`:                                                  `7`,
	} {
		if got, err := AppendCanonical(nil, []byte(text)); err != nil || string(got) != want {
			t.Errorf("%s: %s, want %s", text, got, want)
		}
	}
}

func TestTreeMatchesTlog(t *testing.T) {
	var tree Tree
	var stored []tlog.Hash
	reader := tlog.HashReaderFunc(func(indexes []int64) (list []tlog.Hash, _ error) {
		for _, i := range indexes {
			list = append(list, stored[i])
		}
		return list, nil
	})
	for n := range int64(130) {
		leaf := fmt.Append(nil, n)
		hashes, _ := tlog.StoredHashes(n, leaf, reader)
		stored = append(stored, hashes...)
		tree.Append(tlog.RecordHash(leaf))
		if want, err := tlog.TreeHash(n+1, reader); err != nil || tree.Root() != want {
			t.Fatalf("%d leaves: %s, want %s (%v)", n+1, tree.Root(), want, err)
		}
	}
}

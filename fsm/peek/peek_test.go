package peek

import (
	"testing"

	"github.com/fxamacker/cbor/v2"
)

type sampleRow struct {
	Number uint64      `cbor:"1,keyasint"`
	Text   string      `cbor:"2,keyasint"`
	List   []string    `cbor:"3,keyasint"`
	Inner  sampleInner `cbor:"4,keyasint"`
	Last   uint64      `cbor:"300,keyasint"`
}

type sampleInner struct {
	Bytes []byte `cbor:"1,keyasint"`
	Yes   bool   `cbor:"2,keyasint"`
}

func encodeSample(t *testing.T) []byte {
	t.Helper()
	data, err := cbor.Marshal(sampleRow{70_000, "ann", []string{"a", "b"}, sampleInner{[]byte{1, 2}, true}, 5})
	if err != nil {
		t.Fatal(err)
	}
	return data
}

// TestFields checks that EachField visits each field and value until the callback returns false.
func TestFields(t *testing.T) {
	found := map[uint64]uint64{}
	EachField(encodeSample(t), func(key uint64, value []byte) bool {
		found[key], _, _ = ReadUint(value)
		return key < 300
	})
	if len(found) != 5 || found[1] != 70_000 || found[300] != 5 {
		t.Errorf("found %v", found)
	}
	seen := 0
	EachField(encodeSample(t), func(key uint64, _ []byte) bool { seen++; return key < 2 })
	if seen != 2 {
		t.Errorf("saw %d fields, want 2", seen)
	}
}

// TestTruncatedInput checks that input cut off at any byte is never accepted.
func TestTruncatedInput(t *testing.T) {
	whole := encodeSample(t)
	if rest, ok := SkipItem(append(whole, 7)); !ok || len(rest) != 1 || rest[0] != 7 {
		t.Errorf("what follows is %v, %v", rest, ok)
	}
	for end := range whole {
		if _, ok := SkipItem(whole[:end]); ok {
			t.Errorf("the first %d of %d bytes were taken for all", end, len(whole))
		}
	}
}

package rest

import (
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/rondohq/rondo/fsm/store"
)

func TestIdempotencyKeys(t *testing.T) {
	p := Principal{Name: "agent:a"}
	now := time.Now()
	read := func(values ...string) (store.IdempotencyKey, error) {
		r := httptest.NewRequest("POST", "/", nil)
		if values != nil {
			r.Header[IdempotencyKeyHeader] = values
		}
		return requestIdempotencyKey(r, p, now)
	}
	generated, err := read()
	if err != nil || generated.Source != store.KeyGenerated || generated.Scope != "" {
		t.Fatalf("%+v %v", generated, err)
	}
	if again, err := read(generated.Text); err != nil || again != generated {
		t.Errorf("%+v became %+v, %v", generated, again, err)
	}
	if other, _ := read(); other == generated {
		t.Error("two calls have one key")
	}
	if k, err := read(strings.Repeat("~", MaxKeyBytes)); err != nil || k != (store.IdempotencyKey{Source: store.KeyClient, Scope: "agent:a", Text: strings.Repeat("~", MaxKeyBytes)}) {
		t.Errorf("%+v %v", k, err)
	}
	for _, bad := range [][]string{{""}, {"a b"}, {"a\tb"}, {"ä"}, {"a\x7f"}, {strings.Repeat("a", MaxKeyBytes+1)}, {"a", "b"}, {"minted-"}, {"minted-x"}} {
		if k, err := read(bad...); err == nil {
			t.Errorf("%q became %+v", bad, k)
		}
	}
	for _, age := range []time.Duration{MaxGeneratedKeyAge + 2*time.Second, -MaxGeneratedKeyAge - 2*time.Second} {
		r := httptest.NewRequest("POST", "/", nil)
		r.Header[IdempotencyKeyHeader] = []string{generated.Text}
		if k, err := requestIdempotencyKey(r, p, now.Add(age)); err == nil {
			t.Errorf("after %v it is still %+v", age, k)
		}
	}
}

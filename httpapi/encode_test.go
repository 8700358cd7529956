package httpapi

import (
	"bytes"
	"encoding/json"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"reflect"
	"strings"
	"testing"
	"unsafe"

	"github.com/hashicorp/go-hclog"

	"github.com/rondohq/rondo/httpapi/internal/render"
	"github.com/rondohq/rondo/httpapi/internal/rest"
	"github.com/rondohq/rondo/scripts/tier"
)

// TestListsAreEncodedAsOne checks that a list is encoded as the library would encode it, and that an item
// that cannot be encoded turns the response into an error.
func TestListsAreEncodedAsOne(t *testing.T) {
	token := "<next>"
	list := render.ListView{Items: []any{}, NextPageToken: &token}
	for i := range 3 {
		var want, got bytes.Buffer
		encoder := json.NewEncoder(&want)
		encoder.SetEscapeHTML(false)
		if err := encoder.Encode(list); err != nil {
			t.Fatal(err)
		}
		if err := render.EncodeBody(&got, list); err != nil || got.String() != want.String() {
			t.Errorf("%d items: %v, %s\nwant %s", i, err, got.String(), want.String())
		}
		list.Items = append(list.Items, map[string]any{"n": i, "text": "a < b"})
	}
	list.Items = append(list.Items, func() {})
	a, w := &rest.API{Cluster: newFakeCluster(t), Log: hclog.NewNullLogger()}, httptest.NewRecorder()
	broken := rest.Response{Status: http.StatusOK, Body: list, Outcome: rest.OutcomeCommitted}
	if status := a.WriteResponse(w, broken); status != http.StatusInternalServerError || w.Code != status ||
		!strings.Contains(w.Body.String(), `"code":"internal"`) || w.Header().Get("Rondo-Outcome") != rest.OutcomeCommitted {
		t.Errorf("an item that cannot be written: %d %v %s", status, w.Header(), w.Body)
	}
}

// TestViewsAreEncodedAsTheLibraryDoes covers every route's response type.
func TestViewsAreEncodedAsTheLibraryDoes(t *testing.T) {
	random := rand.New(rand.NewPCG(tier.Seed()+1, 2))
	for _, rt := range routes {
		if rt.Action.ResponseType == nil {
			continue
		}
		for range 50 {
			view := reflect.New(rt.Action.ResponseType).Elem()
			randomizeFields(random, view, 0)
			var want, got bytes.Buffer
			encoder := json.NewEncoder(&want)
			encoder.SetEscapeHTML(false)
			if err := encoder.Encode(view.Interface()); err != nil {
				t.Fatalf("%s %s: %v", rt.Method, rt.Path, err)
			}
			if err := render.EncodeBody(&got, view.Interface()); err != nil || got.String() != want.String() {
				t.Errorf("%s %s: %v, got\n%s\nwant\n%s", rt.Method, rt.Path, err, got.String(), want.String())
				break
			}
		}
	}
}

// randomizeFields gives about half of the fields a value.
func randomizeFields(random *rand.Rand, v reflect.Value, depth int) {
	if !v.CanSet() {
		v = reflect.NewAt(v.Type(), unsafe.Pointer(v.UnsafeAddr())).Elem() // an embedded field
	}
	switch v.Kind() {
	case reflect.Struct:
		for i := range v.NumField() {
			if f := v.Type().Field(i); f.IsExported() || f.Anonymous {
				randomizeFields(random, v.Field(i), depth)
			}
		}
		return
	case reflect.Array:
		for i := range v.Len() {
			randomizeFields(random, v.Index(i), depth)
		}
		return
	}
	if random.IntN(2) == 0 || depth > 8 {
		return
	}
	switch v.Kind() {
	case reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
		randomizeFields(random, v.Elem(), depth+1)
	case reflect.Slice:
		v.Set(reflect.MakeSlice(v.Type(), random.IntN(3), 2))
		for i := range v.Len() {
			randomizeFields(random, v.Index(i), depth+1)
		}
	case reflect.Map:
		v.Set(reflect.MakeMap(v.Type()))
		for range random.IntN(3) {
			key, value := reflect.New(v.Type().Key()).Elem(), reflect.New(v.Type().Elem()).Elem()
			randomizeFields(random, key, depth+1)
			randomizeFields(random, value, depth+1)
			v.SetMapIndex(key, value)
		}
	case reflect.String:
		v.SetString([]string{"a", "b", "<&>", "ü"}[random.IntN(4)])
	case reflect.Bool:
		v.SetBool(true)
	case reflect.Int, reflect.Int32, reflect.Int64:
		v.SetInt(random.Int64N(1 << 30))
	case reflect.Uint8, reflect.Uint16, reflect.Uint32, reflect.Uint64:
		v.SetUint(random.Uint64N(256))
	case reflect.Float64:
		v.SetFloat(random.Float64() * 1e9)
	case reflect.Interface, reflect.Func: // left nil
	default:
		panic("what is " + v.Type().String())
	}
}

package httpapi

import (
	"context"
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"strings"
	"testing"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/auth/keyring"
)

// A street has nodes that reach each other, but for those that are down.
type street struct {
	nodes map[store.NodeID]*house
	down  map[store.NodeID]bool
}

type house struct {
	neighbourhood
	asked func(context.Context, []byte) ([]byte, error)
}

type neighbour struct {
	street *street
	self   store.NodeID
}

func (n neighbour) Self() store.NodeID { return n.self }

func (n neighbour) Others() (ids []store.NodeID) {
	for _, id := range []store.NodeID{"n1", "n2", "n3"} {
		if id != n.self {
			ids = append(ids, id)
		}
	}
	return ids
}

func (n neighbour) Ask(ctx context.Context, node store.NodeID, question []byte) ([]byte, error) {
	if n.street.down[node] {
		return nil, errors.New("it does not answer")
	}
	return n.street.nodes[node].asked(ctx, question)
}

func (n neighbour) Answer(by func(context.Context, []byte) ([]byte, error)) {
	n.street.nodes[n.self].asked = by
}

func newStreet(t *testing.T) *street {
	t.Helper()
	s := &street{nodes: map[store.NodeID]*house{}, down: map[store.NodeID]bool{}}
	for _, id := range []store.NodeID{"n1", "n2", "n3"} {
		keys, err := keyring.Read(filepath.Join(t.TempDir(), "secrets.key"))
		if err != nil {
			t.Fatal(err)
		}
		s.nodes[id] = &house{neighbourhood: newNeighbourhood(Trust{Keys: keys, Neighbours: neighbour{s, id}})}
		s.nodes[id].open(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			body, _ := io.ReadAll(r.Body)
			w.Header().Set("Content-Type", "text/xml")
			w.WriteHeader(http.StatusAccepted)
			_, _ = io.WriteString(w, string(id)+" "+r.URL.RequestURI()+" "+r.Host+" "+r.Header.Get("X-Signature")+" "+string(body))
		}))
	}
	return s
}

func (s *street) states(t *testing.T, by store.NodeID) string {
	t.Helper()
	var states []string
	for _, h := range s.nodes[by].holders(t.Context()) {
		states = append(states, string(h.Node)+" "+h.State)
	}
	return strings.Join(states, ", ")
}

// The first secret has the nodes make a key, and all that answer have it then. One that was
// away gets it by the next spreading.
func TestKeyOfSecretsReachesAll(t *testing.T) {
	t.Parallel()
	s := newStreet(t)
	if got, want := s.states(t, "n1"), "n1 lacks, n2 lacks, n3 lacks"; got != want {
		t.Errorf("before there is a key: %s; want %s", got, want)
	}
	s.down["n3"] = true
	sealed, err := s.nodes["n1"].seal(t.Context(), "webhook/erp", "whsec_x")
	if err != nil {
		t.Fatal(err)
	}
	if got, want := s.states(t, "n1"), "n1 holds, n2 holds, n3 unreachable"; got != want {
		t.Errorf("after the first secret: %s; want %s", got, want)
	}
	if text, err := s.nodes["n2"].keys.Open("webhook/erp", sealed); err != nil || text != "whsec_x" {
		t.Errorf("n2 reads %q (%v)", text, err)
	}
	s.down["n3"] = false
	if got, want := s.states(t, "n3"), "n1 holds, n2 holds, n3 lacks"; got != want {
		t.Errorf("n3 is back: %s; want %s", got, want)
	}
	if _, err := s.nodes["n3"].keys.Open("webhook/erp", sealed); !errors.Is(err, keyring.ErrNoKey) {
		t.Errorf("n3 reads the secret without the key: %v", err)
	}
	if err := s.nodes["n3"].spread(t.Context()); err != nil {
		t.Fatal(err)
	}
	if got, want := s.states(t, "n2"), "n1 holds, n2 holds, n3 holds"; got != want {
		t.Errorf("spread by the one that lacked it: %s; want %s", got, want)
	}
}

// Two nodes that cannot hear each other may each make a key. Later all have both.
func TestKeysOfSecretsAreUnited(t *testing.T) {
	t.Parallel()
	s := newStreet(t)
	s.down["n2"], s.down["n3"] = true, true
	one, err := s.nodes["n1"].seal(t.Context(), "a", "x")
	if err != nil {
		t.Fatal(err)
	}
	s.down["n1"], s.down["n2"], s.down["n3"] = true, false, false
	if _, err := s.nodes["n2"].seal(t.Context(), "a", "x"); err != nil {
		t.Fatal(err)
	}
	s.down["n1"] = false
	if err := s.nodes["n3"].spread(t.Context()); err != nil {
		t.Fatal(err)
	}
	if got, want := s.states(t, "n1"), "n1 holds, n2 holds, n3 holds"; got != want {
		t.Errorf("%s; want %s", got, want)
	}
	if text, err := s.nodes["n3"].keys.Open("a", one); err != nil || text != "x" {
		t.Errorf("n3 reads %q (%v)", text, err)
	}
}

// A node without the key has one that holds it serve a delivery, whole, and only that.
func TestDeliveriesAreServedElsewhere(t *testing.T) {
	t.Parallel()
	s := newStreet(t)
	if _, err := s.nodes["n2"].keys.Add(keyring.New()); err != nil {
		t.Fatal(err)
	}
	body := strings.Repeat("m", 100_000)
	r := httptest.NewRequest(http.MethodPost, "https://desk.example.com/v1/connectors/wa/deliveries?x=1%202", strings.NewReader(body))
	r.Header.Set("X-Signature", "sha256=ab")
	answer, ok := s.nodes["n1"].serveElsewhere(r, []byte(body))
	if !ok {
		t.Fatal("nobody has served it")
	}
	defer answer.Body.Close()
	said, err := io.ReadAll(answer.Body)
	want := "n2 /v1/connectors/wa/deliveries?x=1%202 desk.example.com sha256=ab " + body
	if err != nil || string(said) != want || answer.StatusCode != http.StatusAccepted || answer.Header.Get("Content-Type") != "text/xml" {
		t.Errorf("got %d %s %.200s (%v)", answer.StatusCode, answer.Header, said, err)
	}
	for name, refused := range map[string]*http.Request{
		"another route": httptest.NewRequest(http.MethodPost, "/v1/agents/a", nil),
		"passed on":     r.WithContext(context.WithValue(t.Context(), servedForKey{}, true)),
	} {
		if answer, ok := s.nodes["n1"].serveElsewhere(refused, nil); ok {
			_ = answer.Body.Close()
			t.Errorf("%s: served elsewhere", name)
		}
	}
}

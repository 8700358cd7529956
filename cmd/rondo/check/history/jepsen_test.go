package history

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestWriteJepsen(t *testing.T) {
	span := func(client int, begin, end int64, outcome string) Span {
		return Span{Client: client, BeginUs: begin, EndUs: end, Outcome: outcome}
	}
	run := &Run{
		Faults: []Fault{{Kind: "kill", Description: "kill -9 all", Nodes: []string{"n1"}, BeginUs: 20, EndUs: 21}},
		Ops: []Op{
			{Kind: Close, Subject: OpArguments{Conversation: "c1"}, BeginUs: 1, EndUs: 2, Outcome: OK, Response: Response{Node: "n1", AtMs: 1790000000000}},
			{Kind: Close, BeginUs: 3, EndUs: 4, Outcome: OK, Attempts: Attempts{ResendOf: 1}},
			{Kind: Read, BeginUs: 5, EndUs: 6, Outcome: Unknown, Response: Response{Code: `Get "x": EOF`}},
		},
		KeyOps: []KeyOp{
			{Span: span(1, 2, 3, OK), Kind: RegisterRead},
			{Span: span(0, 1, 4, Unknown), Kind: RegisterWrite, Value: 3},
			{Span: span(0, 4, 5, Rejected), Kind: RegisterCAS, Expect: 1, Value: 2},
			{Span: span(1, 6, 7, OK), Kind: RegisterRead, Read: []int{3}},
			{Span: span(0, 1, 2, OK), Kind: ListRead, Key: 7},
			{Span: span(0, 3, 4, Unsent), Kind: ListAppend, Key: 7, Value: 1},
			{Span: span(0, 5, 6, OK), Kind: ListRead, Key: 7, Read: []int{2, 3}},
		},
	}
	dir := t.TempDir()
	if err := WriteJepsen(dir, run); err != nil {
		t.Fatal(err)
	}
	for file, want := range map[string]string{
		"register.edn": `{:index 0, :time 1000, :type :invoke, :process 0, :f :write, :value [0 3]}
{:index 1, :time 2000, :type :invoke, :process 1, :f :read, :value [0 nil]}
{:index 2, :time 3000, :type :ok, :process 1, :f :read, :value [0 nil]}
{:index 3, :time 4000, :type :info, :process 0, :f :write, :value [0 3]}
{:index 4, :time 4000, :type :invoke, :process 2, :f :cas, :value [0 [1 2]]}
{:index 5, :time 5000, :type :fail, :process 2, :f :cas, :value [0 [1 2]]}
{:index 6, :time 6000, :type :invoke, :process 1, :f :read, :value [0 nil]}
{:index 7, :time 7000, :type :ok, :process 1, :f :read, :value [0 3]}
{:index 8, :time 20000, :type :info, :process :nemesis, :f :start-kill, :value {:nodes ["n1"], :what "kill -9 all"}}
{:index 9, :time 20000, :type :info, :process :nemesis, :f :start-kill, :value {:nodes ["n1"], :what "kill -9 all"}}
{:index 10, :time 21000, :type :info, :process :nemesis, :f :stop-kill,`,
		"register/0.edn": `{:index 0, :time 1000, :type :invoke, :process 0, :f :write, :value 3}
{:index 1, :time 2000, :type :invoke, :process 1, :f :read, :value nil}
{:index 2, :time 3000, :type :ok, :process 1, :f :read, :value nil}
{:index 3, :time 4000, :type :info, :process 0, :f :write, :value 3}
{:index 4, :time 4000, :type :invoke, :process 2, :f :cas, :value [1 2]}`,
		"append.edn": `{:index 0, :time 1000, :type :invoke, :process 0, :f :txn, :value [[:r 7 nil]]}
{:index 1, :time 2000, :type :ok, :process 0, :f :txn, :value [[:r 7 nil]]}
{:index 2, :time 3000, :type :invoke, :process 0, :f :txn, :value [[:append 7 1]]}
{:index 3, :time 4000, :type :fail, :process 0, :f :txn, :value [[:append 7 1]]}
{:index 4, :time 5000, :type :invoke, :process 0, :f :txn, :value [[:r 7 nil]]}
{:index 5, :time 6000, :type :ok, :process 0, :f :txn, :value [[:r 7 [2 3]]]}`,
		"assignment.edn": `{:index 0, :time 1000, :type :invoke, :process 0, :f :close, :value {:request {:conversation "c1"}}}
{:index 1, :time 2000, :type :ok, :process 0, :f :close, :value {:request {:conversation "c1"}, :response {:at_ms 1790000000000, :node "n1"}}, :node "n1"}
{:index 2, :time 5000, :type :invoke, :process 0, :f :read, :value {:request {}}}
{:index 3, :time 6000, :type :fail, :process 0, :f :read, :value {:request {}}, :error "Get \"x\": EOF"}`,
		"append.json": `[
{"index":0,"time":1000,"type":"invoke","process":0,"f":"txn","value":[["r",7,null]]},`,
	} {
		got, err := os.ReadFile(filepath.Join(dir, JepsenDir, file))
		if err != nil || !strings.HasPrefix(string(got), want) {
			t.Errorf("%s: %v\n%s\nwant it to start with\n%s", file, err, got, want)
		}
		if strings.HasSuffix(file, ".json") && !json.Valid(got) {
			t.Errorf("%s is not valid JSON", file)
		}
	}
}

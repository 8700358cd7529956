package catalog

import (
	"encoding/json"
	"reflect"
	"strings"
	"sync"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/omitted"
)

// The catalog takes its kept fields, and their defaults, from the node's own declarations in package omitted.
func init() {
	for resource, command := range map[*Resource]fsm.Command{
		Access: fsm.PutAccessSettings{}, Account: fsm.PutAccount{}, Agent: fsm.PutAgent{}, Connector: fsm.PutConnector{},
		Contact: fsm.PutContact{}, Group: fsm.PutGroup{}, Inbox: fsm.PutInbox{}, Rule: fsm.PutRule{}, Schedule: fsm.PutSchedule{},
		Team: fsm.PutTeam{}, View: fsm.PutView{}, Webhook: fsm.PutWebhook{},
	} {
		resource.deriveKeptFields(reflect.TypeOf(command))
	}
}

func (n *Resource) deriveKeptFields(command reflect.Type) {
	n.Kept = omitted.KeptFieldsOf(command)
	for i := range n.Fields {
		f := &n.Fields[i]
		kept, _ := n.Kept.Find(strings.Split(f.Pointer[1:], "/")...)
		f.clearsToDefault = kept.IsKeptByCommandAt(feature.FirstLevel) && f.Default != nil
		isDefaultOpen := f.Default == nil && f.DefaultFor == nil
		mayHaveNodeDefault := kept.MayHaveDefault() && kept.Condition == nil
		if isDefaultOpen && mayHaveNodeDefault {
			f.DefaultFor = func(doc cli.Doc) any { return f.defaultOfNode(command, doc) }
		}
	}
}

var newestEmptyState = sync.OnceValue(func() *store.State {
	s := store.NewState()
	s.FeatureLevel = store.MaxFeatureLevel
	return s
})

// defaultOfNode returns the value that a node gives the field in a new resource. If the node leaves it empty, that means the first
// of its Choices. The conversions cannot fail, except for invalid fields of doc, which are skipped here and reported elsewhere.
func (f Field) defaultOfNode(command reflect.Type, doc cli.Doc) any {
	put := reflect.New(command).Interface()
	text, _ := json.Marshal(doc)
	_ = json.Unmarshal(text, put)
	omitted.SetDefaults(newestEmptyState(), put, true)
	text, _ = json.Marshal(put)
	completed, _ := cli.DecodeDoc(text)
	value, _ := cli.Get(completed, f.Pointer)
	isEmpty := value == nil || value == ""
	if isEmpty && len(f.Choices) > 0 {
		return f.Choices[0]
	}
	return value
}

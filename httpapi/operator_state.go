package httpapi

import (
	"io"

	"github.com/rondohq/rondo/fsm/store"
)

// operatorConfig holds the parts of a node that the operator routes use. Each may be nil; see
// httpapi.Options.
type operatorConfig struct {
	Operator      Operator
	Backups       Backups
	WriteSnapshot func(io.Writer, *store.State) error
	Insight       Insight
	Authority     Authority
	OpenAPI       string // the document to serve
}

// operatorState is what this package keeps for one node.
type operatorState struct {
	operatorConfig
	exports *snapshotExporter // nil: no snapshot downloads
}

func operatorStateOf(a *api) *operatorState { return stateOf[operatorState](a) }

// setUpOperator must be called once, before a serves requests.
func setUpOperator(a *api, config operatorConfig) {
	s := operatorStateOf(a)
	s.operatorConfig = config
	if config.WriteSnapshot != nil {
		s.exports = newSnapshotExporter(config.WriteSnapshot)
	}
}

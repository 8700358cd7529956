package operator

import (
	"io"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/rest"
)

// Config holds the parts of a node that the operator routes use. Each may be nil; see
// httpapi.Options.
type Config struct {
	Operator      Operator
	Backups       Backups
	WriteSnapshot func(io.Writer, *store.State) error
	Diagnostics   DiagnosticsProvider
	Authority     CertificateAuthority
	OpenAPI       string // the document to serve
}

// nodeState is what this package keeps for one node.
type nodeState struct {
	Config
	exports *snapshotExporter // nil: no snapshot downloads
}

func stateOf(a *rest.API) *nodeState { return rest.PackageStateOf[nodeState](a) }

// SetUp must be called once, before a serves requests.
func SetUp(a *rest.API, config Config) {
	s := stateOf(a)
	s.Config = config
	if config.WriteSnapshot != nil {
		s.exports = newSnapshotExporter(config.WriteSnapshot)
	}
}

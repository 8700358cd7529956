package operator

import (
	"io"

	"github.com/rondohq/rondo/fsm"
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

// Handlers serves this package's routes on one node.
type Handlers struct {
	Config

	// DescribeSetupProblems returns the rest of the list of problems, for the cluster's health. It must be set before serving.
	DescribeSetupProblems func(*rest.API, *store.State, fsm.Caller) []string

	exports *snapshotExporter // nil: no snapshot downloads
}

// NewHandlers returns the handlers of a node.
func NewHandlers(config Config) *Handlers {
	h := &Handlers{Config: config}
	if config.WriteSnapshot != nil {
		h.exports = newSnapshotExporter(config.WriteSnapshot)
	}
	return h
}

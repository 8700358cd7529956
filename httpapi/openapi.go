package httpapi

import (
	_ "embed"
	"net/http"

	"github.com/rondohq/rondo/fsm/store"
)

// openAPI is the OpenAPI document. It is generated from the route table, the request and
// response types, and the handlers' responses to example requests. A test fails if it is
// stale; scripts/generate regenerates it. The generator is in openapi_*.go, behind the build tag
// openapi.
//
//go:embed openapi.yaml
var openAPI string

// A doc is a route's OpenAPI documentation.
type doc struct {
	id, summary, about string // id is the operationId

	tag        string               // "": derived from the path
	answers    []int                // success statuses; nil: 200
	refusals   []store.Reason       // in addition to those of the route's kind
	parameters map[string]parameter // overrides of the shared parameter descriptions

	// call and sent are the path and optional body of the example. The generator executes it and
	// includes the response.
	call, sent string
}

var okOrCreated = []int{http.StatusOK, http.StatusCreated}

// A document is a response body that is sent verbatim.
type document struct{ contentType, text string }

func getOpenAPI(*api, *call) (answer, error) {
	return answer{status: http.StatusOK, body: document{"application/yaml", openAPI}}, nil
}

// OpenAPI returns the document that /openapi.yaml serves.
func OpenAPI() string { return openAPI }

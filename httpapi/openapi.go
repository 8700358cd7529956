package httpapi

import (
	_ "embed"
	"net/http"

	"github.com/rondohq/rondo/fsm/store"
)

// openAPI is the OpenAPI document. It is generated from the route table, the request and
// response types, and the handlers' responses to example requests. A test fails if it is
// stale; scripts/generate regenerates it. The generator is in internal/openapi, behind the build tag
// openapi.
//
//go:embed openapi.yaml
var openAPI string

// A routeDoc is a route's OpenAPI documentation.
type routeDoc struct {
	id, summary, description string // id is the operationId

	tag        string                  // "": derived from the path
	statuses   []int                   // success statuses; nil: 200
	rejections []store.Reason          // in addition to those of the route's kind
	parameters map[string]parameterDoc // overrides of the shared parameter descriptions

	// examplePath and sent are the path and optional body of the example. The generator executes it and
	// includes the response.
	examplePath, exampleBody string
}

var okOrCreated = []int{http.StatusOK, http.StatusCreated}

// A rawBody is a response body that is sent verbatim.
type rawBody struct{ contentType, text string }

func getOpenAPI(a *api, _ *request) (response, error) {
	return response{status: http.StatusOK, body: rawBody{"application/yaml", operatorStateOf(a).OpenAPI}}, nil
}

// OpenAPI returns the document that /openapi.yaml serves.
func OpenAPI() string { return openAPI }

package httpapi

import _ "embed"

// openAPI is the OpenAPI document. It is generated from the route table, the request and
// response types, and the handlers' responses to example requests. A test fails if it is
// stale; scripts/generate regenerates it. The generator is in internal/openapi, behind the build tag
// openapi.
//
//go:embed openapi.yaml
var openAPI string

// OpenAPI returns the document that /openapi.yaml serves.
func OpenAPI() string { return openAPI }

//go:build openapi

// Command openapi prints the OpenAPI document. scripts/generate saves it as httpapi/openapi.yaml.
// Run it from the repository root:
//
//	go run -tags openapi ./scripts/openapi
//
// The generator is in httpapi/internal/openapi.
// The build tag keeps it out of the rondo binary.
package main

import (
	"fmt"
	"os"

	"github.com/rondohq/rondo/httpapi"
)

func main() {
	document, err := httpapi.GenerateOpenAPI()
	if err == nil {
		_, err = fmt.Print(document)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

// Package openapi generates openapi.yaml. The build tag openapi keeps it out of the rondo binary.
//
// Descriptions come from the route table and from comments in the source, request schemas from
// probing the handlers, and examples from executing them. Start with generate.go. vocabulary.go
// lists enum values and schema names by Go type.
package openapi

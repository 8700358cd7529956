// Package omitted says what it means if the body of a PUT omits a field: the field keeps its stored value, or gets its default.
// The node, the API reference, the manual and the CLI all take that from here. Reading the stored values, and proposing the
// command, is left to package rest.
//
// Start with kept.go, which explains the tag keep, and then read defaults.go.
package omitted

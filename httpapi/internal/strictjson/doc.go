// Package strictjson validates JSON request bodies against the shape of a Go type, before they are
// decoded.
//
// It rejects what encoding/json lets pass, such as unknown or duplicate fields, and reports every
// error with a JSON pointer. Start with shape.go and scan.go. merge_patch.go implements RFC 7396.
package strictjson

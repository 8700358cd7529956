// Package manifest implements `rondo apply` and `rondo export`, which manage a cluster's
// configuration as YAML files.
//
// A file lists resources by type and id, with the fields of their PUT request. Omitted fields
// are left unchanged. The package sends only the differences, each conditional on the revision
// that was read. It leaves most validation to the cluster. Applying is not atomic: after a
// failure, earlier changes remain and are reported.
//
// Start with parse.go (files), then plan.go (the diff), apply.go (applying it), show.go,
// command.go and export.go.
package manifest

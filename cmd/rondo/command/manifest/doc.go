// Package manifest implements `rondo apply` and `rondo export`, which manage a cluster's
// configuration as YAML files.
//
// A file lists resources by type and id, with the fields of their PUT request. Omitted fields
// are left unchanged, unless the plan is exact. The package sends only the differences, each
// conditional on the revision that was read. It leaves most validation to the cluster. Applying
// is not atomic: after a failure, earlier changes remain and are reported.
//
// Start with parse.go (files), then plan.go (the diff), apply.go (applying it), show.go,
// command.go and export.go. Before the diff, omitted.go and rule_order.go add what --exact changes,
// and leavers.go and revoked_access.go take back what would restore access. interference.go has
// the steps that affect each other, and responses.go reads many resources at once.
package manifest

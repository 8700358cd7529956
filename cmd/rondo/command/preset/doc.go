// Package preset implements `rondo preset`, which reproduces the assignment behaviour of six
// other products as settings of a team and its inboxes. A preset is a file in presets/ in the
// format of rondo apply, with placeholders for ids. It lists the conformance cases that its
// settings pass, and its rules are instances of rule templates.
//
// Package manifest applies a preset like any other file: settings that the preset does not
// mention are left unchanged, and the cluster does not record that a preset was used.
//
// Start with preset.go (the file format), then fill.go and rules.go (substitution), command.go
// and parameters.go.
package preset

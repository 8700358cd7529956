// Package rehearse tests the packages, the image and the manual by running the
// manual's own commands on isolated machines.
//
// Package page extracts the commands, and package machine provides the machines.
package rehearse

// Package faulttest has the fault-injection test of every connector that calls a provider. It
// runs the leader's tasks against mock providers in virtual time:
//
//	go test ./httpapi/connectors/faulttest -seeds 100
//
// Read faults_test.go, then network_test.go. The other files have one family of providers each.
package faulttest

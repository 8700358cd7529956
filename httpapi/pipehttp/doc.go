// Package pipehttp serves HTTP over in-memory connections, for tests that use testing/synctest.
// A goroutine that waits for a socket keeps a bubble's clock from advancing. One that waits for a
// net.Pipe does not.
//
// Start with server.go.
package pipehttp

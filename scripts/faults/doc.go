// Command faults runs mutation tests: it plants faults in the product one at a time, and checks
// that the expected test catches each.
//
//	go run ./scripts/faults             all faults
//	go run ./scripts/faults -ci         those that the merge check must catch
//	go run ./scripts/faults cursor key  faults whose names contain one of the words
//	go run ./scripts/faults -alone key  the same, without compiling the other faults
//	go run ./scripts/faults -list       list names and tests
//	go run ./scripts/faults -packages "./fsm ./cluster"
//
// A fault is a text replacement inside a function, passed to go test as an overlay, so no file is changed. All faults
// are compiled together, and an environment variable switches one on. The exit
// code is 1 if a fault is not caught, does not compile, or no longer matches the source.
//
// Each entry of faults.txt has a name after "==", what the fault breaks, the package and pattern
// of the test that catches it, the file, and the original and replacement lines between <<<<,
// ==== and >>>>. A test checks that each entry still matches the code. An optional "reports:" line gives
// text that the failure must contain.
//
// An entry also has one "guarantee:" line for each guarantee of httpapi/manual/guarantees.md that the
// fault breaks. The name is the bold text that begins the guarantee, without links or a final
// period. A test requires at least one fault with the line "tier: ci" for every guarantee.
//
// A fault's test first runs as in the merge check. If it passes there, it runs again at full length, unless the
// entry has that line.
//
// Read fault.go (the entry format), overlay.go (planting), then main.go (the runner).
package main
